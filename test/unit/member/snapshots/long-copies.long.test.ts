/** Members that lack more than the leader has in memory, and whose snapshots take long. */
import { describe, expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import type { NodeStatus } from '../../../../src/api/node-status.ts';
import { describeNode } from '../../../../src/member/status/describe.ts';
import { TRANSFER_STALL_MS } from '../../../../src/member/snapshots/sender.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

const KIB = 1024;
const KEYS = 40;
const LIMITS = { logMemoryBytesMax: 32 * KIB, segmentBytes: 32 * KIB, snapshotLogBytes: 1, snapshotBytesPerSecond: 64 * KIB };

class Absence {
  readonly group: NodeGroup;
  readonly away: GroupMember;
  /** The offsets of all chunks of snapshots. */
  readonly offsets: number[] = [];

  constructor(group: NodeGroup, away: GroupMember | null | undefined) {
    this.group = group;
    this.away = present(away, 'one of three');
    group.passes = ({ frame }) => frame.type !== 'snapshot-chunk' || this.offsets.push(frame.offset) > 0;
  }

  /** Returns once the member has a part of its snapshot. */
  static async duringSnapshot(protocol?: ProtocolName, snapshotBytesPerSecond = LIMITS.snapshotBytesPerSecond): Promise<Absence> {
    const group = await NodeGroup.create(
      3,
      { ...LIMITS, snapshotBytesPerSecond, keptLogBytesMax: 256 * KIB },
      undefined,
      protocol,
    );
    const absence = new Absence(group, group.followers()[0]);
    await group.kill(absence.away);
    await absence.write('a');
    await group.start(absence.away);
    await group.until('chunks have arrived', () => absence.offsets.length > 6);
    return absence;
  }

  get leader(): GroupMember {
    return present(this.group.leader(), 'elected');
  }

  get keptFiles(): string[] {
    return (
      this.leader.disk
        .listing()
        .join(' ')
        .match(/\S+\.wal\.\S+/g) ?? []
    );
  }

  async write(letter: string, keys = KEYS): Promise<void> {
    for (let key = 0; key < keys; key += 1) await this.group.run(this.leader, 'SET', `k${key}`, letter.repeat(10 * KIB));
    await this.group.time.advance(2100);
  }

  async caughtUp(): Promise<void> {
    const { group, away } = this;
    const { stateHash } = group.servingOf(this.leader).replica.state;
    await group.until('it has caught up', () => away.node?.serving?.replica.state.stateHash === stateHash);
    expect(group.members.flatMap(({ fatal }) => fatal)).toEqual([]);
  }
}

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  test.each(['follower', 'leader'])('a %s that was away gets the log from the disk, which is then deleted', async (role) => {
    const group = await NodeGroup.create(3, LIMITS, undefined, protocol);
    const absence = new Absence(group, role === 'leader' ? group.leader() : group.followers()[0]);
    await absence.write('a', 10);
    await group.kill(absence.away);
    await group.time.advance(4000);
    await absence.write('b');
    expect(absence.keptFiles.length).toBeGreaterThan(8);
    await group.start(absence.away);
    await absence.caughtUp();
    expect(absence.offsets).toEqual([]);
    await group.until('the log is deleted', () => absence.keptFiles.length <= 1);
  });

  test('a snapshot that outlasts several terms ends, although nothing is committed without it', async () => {
    const absence = await Absence.duringSnapshot(protocol, 16 * KIB);
    const { group, leader, away } = absence;
    await group.kill(
      present(
        group.members.find((member) => member !== leader && member !== away),
        'the third',
      ),
    );
    group.begin(leader, 'SET', 'stalled', 'v');
    await group.time.advance(35_000);
    expect([await group.run(away, 'SET', 'later', 'v'), await group.run(away, 'GETRANGE', 'k0', '0', '1')]).toEqual(['OK', 'aa']);
    expect(away.logged.filter((event) => event === 'snapshot-received')).toHaveLength(1);
  });

  test('one snapshot is enough although more is written meanwhile than fits into memory', async () => {
    const absence = await Absence.duringSnapshot(protocol);
    await absence.write('b', 10);
    expect(absence.group.members.flatMap(({ disk }) => disk.listing()).join()).not.toContain('.snapshot');
    await absence.caughtUp();
    expect(absence.offsets.filter((offset) => offset === 0)).toHaveLength(1);
    await absence.group.kill(absence.away);
    await absence.group.start(absence.away);
    await absence.caughtUp();
    await absence.group.until('it knows the leader', () => Boolean(absence.away.node?.serving?.replica.status.leader));
    expect(await absence.group.run(absence.away, 'GETRANGE', `k${KEYS - 1}`, '0', '1')).toBe('aa');
  });
});

test('a member gets a snapshot if the kept log is damaged', async () => {
  const group = await NodeGroup.create(3, LIMITS);
  const absence = new Absence(group, group.followers()[0]);
  await group.kill(absence.away);
  await absence.write('a');
  absence.leader.disk.flipBit(present(absence.keptFiles[2], 'kept'), 5000, 1);
  await group.start(absence.away);
  await absence.caughtUp();
  expect(absence.leader.logged).toContain('log-not-kept');
});

test('a stream continues where the network has interrupted it', async () => {
  const absence = await Absence.duringSnapshot();
  const { group, away, offsets } = absence;
  const { passes } = group;
  group.isolate(away);
  await group.time.advance(TRANSFER_STALL_MS + 3000);
  const sent = offsets.splice(0);
  group.heal();
  group.passes = passes;
  await absence.caughtUp();
  expect(Math.min(...offsets)).toBeGreaterThan(sent[4] ?? Infinity);
});

test('S30: a stream starts again for a member that has restarted, and leaves no pin', async () => {
  const absence = await Absence.duringSnapshot();
  await absence.group.kill(absence.away);
  await absence.group.start(absence.away);
  await absence.group.time.advance(TRANSFER_STALL_MS);
  await absence.caughtUp();
  await absence.group.time.advance(2000);
  for (const member of [absence.leader, absence.away]) {
    const { counts, store } = absence.group.servingOf(member).replica.state.pages;
    expect([counts.pins, store.allocator.count]).toEqual([1, counts.own + counts.held]);
  }
});

test('the member and its leader report the progress and the time left', async () => {
  const absence = await Absence.duringSnapshot();
  const { group, away, leader } = absence;
  const statusOf = ({ node }: GroupMember): NodeStatus => describeNode(present(node, 'running'), false);
  await group.time.advance(800);
  const { catchUp, ready, readyReason } = statusOf(away);
  expect([catchUp?.source, ready, readyReason]).toEqual(['snapshot', false, expect.stringMatching(/\d+%/)]);
  expect(statusOf(leader).replication?.progress.flatMap((each) => each.catchUp ?? [])).toEqual([catchUp]);
  const startMs = group.time.monotonicMs();
  await absence.caughtUp();
  expect(Math.abs((group.time.monotonicMs() - startMs) / 1000 - (catchUp?.secondsLeft ?? NaN))).toBeLessThan(2);
  await group.time.advance(200);
  expect(statusOf(away)).toMatchObject({ catchUp: undefined, ready: true });
});
