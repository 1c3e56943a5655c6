/** The archiver is away while clients write far more than members keep in memory. The members are real, and run on virtual time. */
import { expect, test } from '@jest/globals';
import { pino } from 'pino';
import { logPage, logRequest } from '../../../../src/api/admin-calls.ts';
import type { NodeLimits } from '../../../../src/api/node-settings.ts';
import { Archive } from '../../../../src/backup/archive/archive.ts';
import { LogShipper, SILENT_MEMBER_MS_MAX } from '../../../../src/backup/archive/log-shipper.ts';
import type { MemberClient } from '../../../../src/backup/archive/member-client.ts';
import { runsOf } from '../../../../src/backup/archive/timeline.ts';
import { present } from '../../../../src/base/assert.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { WAL_FOLDER } from '../../../../src/replication/log/data-folder.ts';
import { NodeHttpBackend } from '../../../../src/server/http-backend.ts';
import type { HttpBackendParts } from '../../../../src/server/http-backend.ts';
import { storeOfMap } from '../../../support/buckets/archive-place.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

const KIB = 1024;
const LIMITS = { trailingBytesMax: 8 * KIB, trailingEntries: 1, snapshotLogBytes: 64 * KIB };

class Outage {
  readonly group: NodeGroup;
  readonly #store = storeOfMap(new Map());
  /** By index: what the leader has offered right after each write. */
  readonly #expected = new Map<number, unknown>();

  constructor(group: NodeGroup) {
    this.group = group;
  }

  /** An archiver has run, and is gone. */
  static async begin(
    size: number,
    limits: Partial<NodeLimits> = {},
    protocol?: ProtocolName,
    capacityBytes?: number,
  ): Promise<Outage> {
    const disk = () => (capacityBytes === undefined ? {} : { capacityBytes });
    const outage = new Outage(await NodeGroup.create(size, { ...LIMITS, ...limits }, disk, protocol));
    await outage.ship();
    await outage.group.time.advance(200);
    return outage;
  }

  get leader(): GroupMember {
    return present(this.group.leader(), 'there is a leader');
  }

  async write(count: number, bytes = 4 * KIB): Promise<void> {
    for (let at = 0; at < count; at += 1) {
      expect(await this.group.run(this.leader, 'SET', 'key', String(this.#expected.size).padEnd(bytes, 'x'))).toBe('OK');
      const { appliedIndex, state } = this.group.servingOf(this.leader).replica;
      this.#expected.set(appliedIndex, { stateHash: state.stateHash, timeMs: state.timeMs, hasValue: true });
      await this.group.time.advance(20);
    }
  }

  async checkpoint(): Promise<void> {
    for (const member of this.group.running()) await this.#answered(this.group.servingOf(member).takeSnapshot());
    await this.group.time.advance(200);
  }

  async restart(member: GroupMember, how: 'stop' | 'kill' | 'power loss'): Promise<void> {
    await (how === 'stop' ? this.group.stop(member) : this.group.kill(member));
    if (how === 'power loss') member.disk = member.disk.afterCrash(new SeededRandom(this.#expected.size));
    await this.group.start(member);
    await this.group.time.advance(3000);
  }

  async #answered<Value>(call: Promise<Value>): Promise<Value> {
    let isDone = false;
    call.then(
      () => (isDone = true),
      () => (isDone = true),
    );
    await this.group.until('the call ends', () => isDone);
    return call;
  }

  shipper(members = this.group.members): LogShipper {
    const clientOf = (member: GroupMember): Pick<MemberClient, 'log' | 'post'> => {
      const post = async (_path: string, body: object): Promise<unknown> => {
        const node = present(member.node, 'the member runs');
        const outcome = await new NodeHttpBackend({ node } as HttpBackendParts).log(logRequest.parse(body));
        return outcome.ok && outcome.body;
      };
      return { post, log: async (after) => logPage.parse(await post('', { after })) };
    };
    const parts = { archive: new Archive(this.#store), clock: this.group.time, log: pino({ enabled: false }) };
    return new LogShipper({ ...parts, members: members.map((member) => clientOf(member) as MemberClient), logIntervalMs: 1000 });
  }

  async ship(shipper = this.shipper()): Promise<void> {
    await this.#answered(shipper.ship(true));
  }

  /** The number of gaps. Without any, the archive must have each write as the leader has applied it. */
  async gaps(): Promise<number> {
    const archive = new Archive(this.#store);
    await archive.refresh();
    const timeline = present(archive.timelines[0], 'there is a log');
    if (runsOf(timeline).length > 1) return runsOf(timeline).length - 1;
    const found = new Map<number, unknown>();
    for (const span of timeline.segments)
      for (const [at, { stateHash, timeMs, payload }] of (await archive.readSegment(timeline.folder, span)).entries())
        if (this.#expected.has(span.after + 1 + at))
          found.set(span.after + 1 + at, { stateHash, timeMs, hasValue: payload.length > 0 });
    expect(found).toEqual(this.#expected);
    return 0;
  }

  keptFiles(member: GroupMember): readonly string[] {
    const paths = member.disk.listing().map((line) => line.split(' ')[0] ?? '');
    return paths.filter((path) => path.startsWith(WAL_FOLDER) && /\.(wal\..+|notes)\.new$/.test(path));
  }
}

test.each(PROTOCOL_NAMES)('%s: the archive has no gap after an outage in which every member has restarted', async (protocol) => {
  const outage = await Outage.begin(3, {}, protocol);
  for (const how of ['stop', 'kill', 'power loss'] as const) {
    await outage.write(40);
    await outage.checkpoint();
    await outage.write(5);
    await outage.group.time.advance(200);
    await outage.restart(present(outage.group.members[['stop', 'kill', 'power loss'].indexOf(how)], 'a member'), how);
  }
  await outage.write(40);
  await outage.ship();
  expect(await outage.gaps()).toBe(0);
});

test.each(['stop', 'kill', 'power loss'] as const)(
  'a single member keeps the log beyond a %s, until it is archived',
  async (how) => {
    const outage = await Outage.begin(1);
    for (let round = 0; round < 2; round += 1) {
      await outage.write(50);
      await outage.checkpoint();
      await outage.write(5);
      await outage.restart(outage.leader, how);
    }
    expect(outage.keptFiles(outage.leader)).not.toEqual([]);
    const shipper = outage.shipper();
    await outage.ship(shipper);
    expect(await outage.gaps()).toBe(0);
    await outage.group.time.advance(5000);
    await outage.ship(shipper);
    await outage.group.time.advance(200);
    expect(outage.keptFiles(outage.leader)).toEqual([]);
  },
);

test('the archiver gets all parts of an entry that is longer than the log in memory', async () => {
  const outage = await Outage.begin(1);
  await outage.write(1, 3000 * KIB);
  await outage.ship();
  expect(await outage.gaps()).toBe(0);
});

test('a member without an archiver keeps nothing for one', async () => {
  const outage = new Outage(await NodeGroup.create(1, LIMITS));
  await outage.write(50);
  await outage.checkpoint();
  expect(outage.keptFiles(outage.leader)).toEqual([]);
});

test('S17: the log for an absent archiver gives way, so that as much data fits as without one', async () => {
  const capacityBytes = 12 * 1024 * KIB;
  const fill = async (outage: Outage): Promise<number> => {
    const random = new SeededRandom(1);
    await outage.write(30, 32 * KIB);
    await outage.checkpoint();
    let count = 0;
    for (; ; count += 1) {
      const reply = await outage.group.run(outage.leader, 'SET', `fill-${count}`, random.hex(64 * KIB));
      if (reply !== 'OK') return count;
      await outage.group.time.advance(100);
    }
  };
  const [held, alone] = [
    await Outage.begin(1, {}, 'Raft', capacityBytes),
    new Outage(await NodeGroup.create(1, LIMITS, () => ({ capacityBytes }))),
  ];
  const [withHold, without] = [await fill(held), await fill(alone)];
  expect(without).toBeGreaterThan(100);
  expect(withHold).toBeGreaterThanOrEqual(without);
  expect(held.keptFiles(held.leader)).toEqual([]);
  await held.ship();
  expect(await held.gaps()).toBe(1);
});

test.each([/\.wal\..+\.new$/, /\.notes\.new$/])(
  'a damaged file like %s is never archived, and another member fills in',
  async (pattern) => {
    const outage = await Outage.begin(3);
    await outage.write(60);
    await outage.checkpoint();
    const { leader, group } = outage;
    const path = present(
      outage.keptFiles(leader).findLast((each) => pattern.test(each)),
      'the leader has such a file',
    );
    leader.disk.flipBit(path, Math.floor(leader.disk.lengthOf(path) / 2), 1);
    await outage.ship();
    expect([await outage.gaps(), leader.logged.includes('log-not-kept'), group.leader()]).toEqual([0, true, leader]);
  },
);

test.each([
  ['returns', 0],
  ['stays away', 1],
])('if only a member that is down has the entries, the archiver waits a while: it %s', async (outcome, gaps) => {
  const outage = await Outage.begin(3);
  const { leader, group } = outage;
  const keeper = present(group.followers()[0], 'there is a follower');
  for (const member of group.members) if (member !== keeper) group.servingOf(member).tail.hold('archiver', null);
  await outage.write(60);
  await outage.checkpoint();
  await group.stop(keeper);
  const shipper = outage.shipper();
  await expect(outage.ship(shipper)).rejects.toThrow('waiting for a member');
  if (outcome === 'returns') await group.start(keeper);
  await group.time.advance(outcome === 'returns' ? 2000 : SILENT_MEMBER_MS_MAX);
  await outage.ship(shipper);
  expect([await outage.gaps(), group.leader()]).toEqual([gaps, leader]);
});
