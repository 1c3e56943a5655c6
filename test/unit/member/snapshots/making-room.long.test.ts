/** A member whose disk can't hold its old data and a copy (rule S17). */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

const MIB = 1024 * 1024;
const LIMITS = { keptLogBytesMax: 0, logMemoryBytesMax: 32 * 1024, segmentBytes: 32 * 1024, snapshotLogBytes: 1 };
/** It takes a whole page, which is more than a sender estimates. */
const VALUE = 'v'.repeat(2050);

/** A snapshot is loaded beside the reserve of the volume, so it needs more free space than pages do. */
const COPIES = [
  ...PROTOCOL_NAMES.map((protocol) => ({ protocol, level: 6, freeBytes: 1.5 * MIB })),
  { protocol: 'Raft', level: 5, freeBytes: 2.5 * MIB },
] as const;

interface Scene {
  readonly group: NodeGroup;
  readonly leader: GroupMember;
  readonly laggard: GroupMember;
}

/** The laggard has 300 of the fields. A large hash doesn't cool, so its size on disk is known. */
async function returned(
  keys: number,
  freeBytes: number,
  protocol: ProtocolName,
  featureLevel: number,
  limits = {},
): Promise<Scene> {
  const capacities = new Map<number, number>();
  const group = await NodeGroup.create(
    3,
    { ...LIMITS, ...limits },
    (position) => ({
      get capacityBytes() {
        return capacities.get(position) ?? 2 ** 40;
      },
    }),
    protocol,
    featureLevel,
  );
  const [leader, laggard] = [present(group.leader(), 'elected'), present(group.followers()[0], 'of three')];
  const fill = async (from: number, to: number): Promise<void> => {
    for (let first = from; first < to; first += 100)
      await group.run(leader, 'HSET', 'fields', ...Array.from({ length: 100 }, (_, at) => [`k${first + at}`, VALUE]).flat());
    await group.run(leader, 'SET', 'last', String(to));
    await group.time.advance(3000);
  };
  await fill(0, 300);
  await group.stop(laggard);
  await fill(300, keys);
  capacities.set(group.members.indexOf(laggard), laggard.disk.usedBytes + freeBytes);
  await group.start(laggard);
  return { group, leader, laggard };
}

test('it deletes its old data once the snapshot turns out larger than estimated', async () => {
  const { group, leader, laggard } = await returned(5000, 19 * MIB, 'Raft', 5);
  const { dataBytes } = group.servingOf(leader).replica.state;
  const failures = (): number => laggard.logged.filter((event) => event === 'snapshot-not-received').length;
  await group.until('it has the data', () => laggard.node?.serving?.replica.state.dataBytes === dataBytes || failures() > 3);
  expect([failures(), laggard.node?.serving?.replica.state.dataBytes, laggard.fatal]).toEqual([2, dataBytes, []]);
});

test.each(COPIES)(
  '$protocol, level $level: without its old data, it survives a crash and the loss of the leader',
  async ({ protocol, level, freeBytes }) => {
    const { group, leader, laggard } = await returned(500, freeBytes, protocol, level);
    group.passes = ({ frame }) => frame.type !== 'snapshot-chunk' || frame.offset === 0;
    await group.until('it asks for a snapshot', () => laggard.logged.includes('pages-repairing'));
    await group.time.advance(500);
    await group.kill(laggard);
    await group.kill(leader);
    group.passes = () => true;
    await Promise.all([group.start(laggard), group.time.advance(15_000)]);
    expect([await group.run(laggard, 'INCR', 'last'), await group.run(laggard, 'HGET', 'fields', 'k0')]).toEqual(['501', VALUE]);
    expect(laggard.logged).not.toContain('log-rebuilt');
  },
);

test.each(COPIES)(
  '$protocol, level $level: it needs only one copy, although writes and checkpoints continue',
  async ({ protocol, level, freeBytes }) => {
    const { group, leader, laggard } = await returned(500, freeBytes, protocol, level, {
      trailingEntries: 1,
      snapshotBytesPerSecond: 128 * 1024,
    });
    await group.until('it asks for a snapshot', () => laggard.logged.includes('pages-repairing'));
    for (let round = 0; round < 20; round += 1) {
      // The laggard's disk is full, so only deletes are accepted.
      expect(await group.run(leader, 'HDEL', 'fields', `k${round}`)).toBe('1');
      void group.servingOf(leader).takeSnapshot();
      await group.time.advance(1000);
    }
    expect(laggard.logged.filter((event) => event === 'snapshot-reloading')).toHaveLength(1);
    expect(await group.run(laggard, 'HLEN', 'fields')).toBe('480');
  },
);
