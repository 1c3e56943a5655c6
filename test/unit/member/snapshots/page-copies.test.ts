/** Rule S40: a member that is too far behind gets the pages of another one. */
import { describe, expect, test } from '@jest/globals';
import type { NodeLimits } from '../../../../src/api/node-settings.ts';
import { present } from '../../../../src/base/assert.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import { PAGES_FILE } from '../../../../src/replication/log/data-folder.ts';
import { writeDurably } from '../../../../src/replication/log/durable-file.ts';
import { Page } from '../../../../src/storage/pages/frames.ts';
import { NO_PAGE, PAGE_BYTES, seal, stampOf } from '../../../../src/storage/pages/layout.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember, SentFrame } from '../../../support/node-group.ts';

const KEYS = 30;
const SLOW = { snapshotBytesPerSecond: 32 * 1024 };
const valueOf = (key: number): string => `value of ${key}.`.padEnd(3000, '-');

interface Setup {
  readonly size?: number;
  readonly limits?: Partial<NodeLimits>;
  readonly protocol?: ProtocolName;
  readonly featureLevel?: number;
}

class Scene {
  readonly group: NodeGroup;
  readonly leader: GroupMember;
  readonly laggard: GroupMember;
  readonly follower: GroupMember;
  /** Such as `pages from the follower`. */
  readonly offers: string[] = [];
  readonly offsets: number[] = [];
  passes: (sent: SentFrame) => boolean = () => true;

  constructor(group: NodeGroup) {
    this.group = group;
    this.leader = present(group.leader(), 'elected');
    this.laggard = present(group.followers()[0], 'of three');
    this.follower = present(group.followers()[1], 'of three');
    const roles = { [this.leader.name]: 'the leader', [this.follower.name]: 'the follower' };
    group.passes = (sent) => {
      const { frame, from } = sent;
      if (frame.type === 'snapshot-offer')
        this.offers.push(`${frame.pages ? 'pages' : 'a snapshot'} from ${roles[from] ?? from}`);
      if (frame.type === 'snapshot-chunk') this.offsets.push(frame.offset);
      return this.passes(sent);
    };
  }

  /** The laggard is down. Its checkpoint has only the key `old`, and the others no longer have the log after that. */
  static async create({ size = 3, limits, protocol, featureLevel }: Setup = {}): Promise<Scene> {
    const all = { keptLogBytesMax: 0, trailingEntries: 1, ...limits };
    const scene = new Scene(await NodeGroup.create(size, all, undefined, protocol, featureLevel));
    const { group, leader, laggard } = scene;
    await group.run(leader, 'SET', 'old', 'v');
    await scene.save();
    await group.kill(laggard);
    for (let key = 0; key < KEYS; key += 1) group.begin(leader, 'SET', `k${key}`, valueOf(key), 'EX', '9999');
    for (let write = 0; write < 3; write += 1) await group.run(leader, 'INCR', 'writes');
    await group.until('the leader misses it', () =>
      group.servingOf(leader).replica.status.progress.some(({ active }) => !active),
    );
    await scene.save();
    return scene;
  }

  async save(): Promise<void> {
    await this.group.time.advance(200);
    for (const member of this.group.running()) void this.group.servingOf(member).takeSnapshot();
    await this.group.time.advance(200);
  }

  async begin(): Promise<void> {
    await this.group.start(this.laggard);
    await this.group.until('chunks have arrived', () => this.offsets.length > 5);
  }

  async caughtUp(): Promise<void> {
    const { group, laggard } = this;
    if (!laggard.node) await group.start(laggard);
    const isEqual = (): boolean =>
      laggard.node?.serving?.replica.state.stateHash === group.leader()?.node?.serving?.replica.state.stateHash;
    const serves = (): boolean => laggard.node?.readiness().ready === true && laggard.node.serving?.isLoading === false;
    await group.until('it has caught up', () => serves() && isEqual(), 60_000);
    const keys = Array.from({ length: KEYS }, (_, key) => key);
    expect(await group.run(laggard, 'MGET', ...keys.map((key) => `k${key}`))).toBe(keys.map(valueOf).join(' '));
    expect([laggard.node?.damage.text, laggard.logged.includes('log-rebuilt')]).toEqual([null, false]);
    expect(
      group.members.flatMap(({ fatal, disk }) => [...fatal, ...disk.listing().filter((file) => file.includes('copied'))]),
    ).toEqual([]);
  }
}

/** Changes a page on disk that its member doesn't read by itself. */
function changePage({ disk }: GroupMember, change: (page: Buffer, number: number) => void): void {
  const number = Math.floor(disk.contents(PAGES_FILE).indexOf('value of 7.') / PAGE_BYTES);
  const page = Buffer.from(disk.contents(PAGES_FILE).subarray(number * PAGE_BYTES, (number + 1) * PAGE_BYTES));
  page.write('wrong', page.indexOf('value of 7.'));
  change(page, number);
  disk.overwrite(PAGES_FILE, number * PAGE_BYTES, page);
}

describe('S40: the sender', () => {
  test.each(PROTOCOL_NAMES)('%s: also sends the pages that it has not written yet', async (protocol) => {
    const scene = await Scene.create({ protocol });
    await scene.group.run(scene.leader, 'HSET', 'unsaved', 'field', valueOf(100));
    await scene.group.time.advance(200);
    await scene.caughtUp();
    expect(scene.offers).toEqual([`pages from the ${protocol === 'PrimaryReplica' ? 'leader' : 'follower'}`]);
    expect(await scene.group.run(scene.laggard, 'HGET', 'unsaved', 'field')).toBe(valueOf(100));
    for (const member of scene.group.members) expect(scene.group.servingOf(member).replica.state.pages.counts.pins).toBe(1);
  });

  test.each([2, 3])("is in the receiver's zone, if that has follower %i", async (at) => {
    const scene = await Scene.create({ size: 5 });
    const near = present(scene.group.followers()[at - 1], 'of five');
    const zoneOf = (member: GroupMember): string => (member === near || member === scene.laggard ? 'near' : 'far');
    scene.leader.node?.setZones(scene.group.members.map((member) => ({ name: member.name, zone: zoneOf(member) })));
    await scene.caughtUp();
    expect(scene.offers).toEqual([`pages from ${near.name}`]);
  });

  test('is the leader below feature level 6, with a snapshot', async () => {
    const scene = await Scene.create({ featureLevel: 5 });
    const types = new Set<string>();
    scene.passes = ({ frame }) => Boolean(types.add(frame.type));
    await scene.caughtUp();
    expect([scene.offers, types.has('copy-order'), types.has('copy-report')]).toEqual([
      ['a snapshot from the leader'],
      false,
      false,
    ]);
  });

  test('is the leader if the follower cannot reach the receiver', async () => {
    const scene = await Scene.create();
    await scene.group.start(scene.laggard);
    scene.group.cut(scene.follower, scene.laggard);
    await scene.caughtUp();
    expect(scene.offers).toEqual(['pages from the leader']);
  });

  test('is never a member whose content the last comparison has suspected', async () => {
    const scene = await Scene.create({ size: 5 });
    const { group, leader, follower } = scene;
    scene.passes = ({ frame, from }) =>
      frame.type !== 'digest' || from !== follower.name || Boolean(Object.assign(frame, { digest: 'other' }));
    group.servingOf(leader).check.request();
    await group.until('the leader suspects it', () => leader.logged.includes('state-differs'));
    await scene.caughtUp();
    expect(scene.offers).toEqual([expect.stringMatching(/^pages from node/)]);
  });

  test('is never a member that knows of a damaged page', async () => {
    const scene = await Scene.create();
    const { damage } = present(scene.follower.node, 'it runs');
    Object.defineProperty(damage, 'isKnown', { value: true });
    await scene.caughtUp();
    expect(scene.offers).toEqual(['pages from the leader']);
  });

  test('sends no change that a majority lacks', async () => {
    const scene = await Scene.create();
    const { group, leader, follower, laggard } = scene;
    group.cut(leader, follower);
    group.begin(leader, 'SET', 'old', 'uncommitted');
    await group.start(laggard);
    await group.time.advance(500);
    await group.kill(leader);
    await scene.caughtUp();
    expect(await group.run(laggard, 'GET', 'old')).toBe('v');
  });
});

describe('S40: flawed pages are refused', () => {
  const loseWrite = (page: Buffer, number: number): void => seal(page, number, stampOf(page) - 2);

  test.each([
    ['a wrong checksum', () => undefined],
    ['a lost write', loseWrite],
    ['a misdirected write', (page: Buffer, number: number) => seal(page, number + 1, stampOf(page))],
  ])('with %s', async (_, change) => {
    const scene = await Scene.create();
    changePage(scene.follower, change);
    await scene.caughtUp();
    expect(scene.offers).toEqual(['pages from the follower', 'pages from the leader']);
  });

  test('and the receiver keeps its own, while no member has intact ones', async () => {
    const scene = await Scene.create({ limits: { cacheBytesMax: 1024 * 1024 } });
    const { group, leader, follower, laggard } = scene;
    const before = Buffer.from(laggard.disk.contents(PAGES_FILE));
    for (const member of [leader, follower]) changePage(member, loseWrite);
    scene.passes = ({ frame }) => frame.type !== 'snapshot-offer' || frame.pages !== undefined;
    await group.start(laggard);
    await group.until('all have tried', () => scene.offers.length === 3);
    expect(scene.offers).toEqual(['pages from the follower', 'pages from the leader', 'a snapshot from the leader']);
    expect([laggard.disk.contents(PAGES_FILE).equals(before), laggard.disk.listing().join()]).toEqual([
      true,
      expect.not.stringContaining('copied'),
    ]);
  });

  test('if the sender has leaked some, which a snapshot leaves behind', async () => {
    const scene = await Scene.create();
    for (const member of scene.group.running()) {
      const { pages, offlineKeyspace } = scene.group.servingOf(member).replica.state;
      pages.begin();
      pages.create(new Page(), false, true);
      offlineKeyspace.settle();
    }
    await scene.caughtUp();
    expect(scene.offers.at(-1)).toBe('a snapshot from the leader');
  });
});

describe('S40: a transfer', () => {
  test('continues where the network has interrupted it', async () => {
    const scene = await Scene.create({ limits: SLOW });
    await scene.begin();
    scene.group.isolate(scene.laggard);
    await scene.group.time.advance(20_000);
    const sent = scene.offsets.splice(0);
    scene.group.heal();
    await scene.caughtUp();
    expect(Math.min(...scene.offsets)).toBeGreaterThanOrEqual(sent[4] ?? Infinity);
    expect(new Set(scene.offers)).toEqual(new Set(['pages from the follower']));
  });

  test('outlasts a change of the leader, and the writes and checkpoints meanwhile', async () => {
    const scene = await Scene.create({ size: 5, limits: SLOW });
    const { group, leader } = scene;
    await scene.begin();
    const next = present(group.followers().at(-1), 'of five');
    void group.servingOf(leader).admin.transferLeadership(group.idOf(next));
    await group.until('it leads', () => group.leader() === next);
    await group.time.advance(200);
    for (let key = 0; key < KEYS; key += 1) await group.run(next, 'SET', `k${key}`, valueOf(key));
    await scene.save();
    await scene.caughtUp();
    expect(scene.offers).toEqual(['pages from the follower']);
  });

  test('passes to the leader if the follower dies', async () => {
    const scene = await Scene.create({ size: 5, limits: SLOW });
    await scene.begin();
    for (const member of scene.group.followers()) if (member !== scene.laggard) scene.group.cut(member, scene.laggard);
    await scene.group.kill(scene.follower);
    await scene.caughtUp();
    expect(scene.offers).toEqual(['pages from the follower', 'pages from the leader']);
  });

  test('is not repeated if its last receipt is lost', async () => {
    const scene = await Scene.create();
    scene.passes = ({ frame }) => frame.type !== 'snapshot-receipt' || frame.state !== 'installed' || scene.offers.length > 1;
    await scene.caughtUp();
    expect(scene.offsets.filter((offset) => offset === 0)).toHaveLength(1);
  });

  test('counts as a copy in the account of the sender, which ends it before it refuses writes', async () => {
    const scene = await Scene.create({ limits: SLOW });
    await scene.begin();
    await scene.group.run(scene.leader, 'SET', 'k1', valueOf(1));
    await scene.save();
    expect(scene.group.servingOf(scene.follower).volume.copiesBytes).toBeGreaterThan(0);
  });
});

describe('S40: the receiver', () => {
  test('forgets its damaged pages, whose numbers and stamps the sender may share', async () => {
    const scene = await Scene.create({ limits: SLOW });
    const { laggard, follower } = scene;
    const number = Math.floor(follower.disk.contents(PAGES_FILE).indexOf('value of 7.') / PAGE_BYTES);
    const stamp = stampOf(follower.disk.contents(PAGES_FILE).subarray(number * PAGE_BYTES));
    await scene.begin();
    const note = [{ number, stamp, reason: 'its records are out of order', content: null, isFlawed: true }];
    await writeDurably(laggard.disk, 'current', 'pages-damaged', Buffer.from(JSON.stringify(note)));
    await scene.caughtUp();
    expect([number > NO_PAGE, laggard.logged.includes('pages-reopening')]).toEqual([true, false]);
  });

  test('gives its next pages other stamps than the sender does', async () => {
    const scene = await Scene.create();
    await scene.caughtUp();
    const [own, other] = [scene.laggard, scene.follower].map(
      (member) => scene.group.servingOf(member).replica.state.pages.store.lastStamp,
    );
    expect((own ?? 0) - (other ?? 0)).toBeGreaterThan(1e6);
  });

  test('keeps its ID, its term and its place in the cluster', async () => {
    const scene = await Scene.create();
    const { group, laggard, leader } = scene;
    const { term, configuration } = group.servingOf(leader).replica.status;
    await scene.caughtUp();
    const { id } = present(
      configuration.members.find(({ name }) => name === laggard.name),
      'a member',
    );
    expect(group.servingOf(laggard).replica.status).toMatchObject({ id, term, configuration, healing: false });
  });

  test("gets a snapshot if its volume is shorter than the sender's file", async () => {
    const scene = await Scene.create({ limits: { cacheBytesMax: 1024 * 1024 } });
    const { group, laggard } = scene;
    for (const member of group.running()) {
      const { allocator } = group.servingOf(member).replica.state.pages.store;
      for (let number = allocator.end; number < 2000; number += 1) allocator.take(number);
    }
    await group.run(scene.leader, 'SET', 'far', valueOf(100).repeat(20));
    await group.time.advance(200);
    laggard.disk = laggard.disk.fork({ capacityBytes: 5_000_000 });
    await scene.caughtUp();
    expect([scene.offers.at(-1), laggard.logged.includes('snapshot-reloading')]).toEqual(['a snapshot from the leader', false]);
  });
});
