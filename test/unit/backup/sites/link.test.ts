/** What test/simulation/sites doesn't reach. */
import { expect, test } from '@jest/globals';
import type { SiteRequest, SiteState } from '../../../../src/api/site-calls.ts';
import { ContentTransfer } from '../../../../src/backup/sites/content-transfer.ts';
import { Follower } from '../../../../src/backup/sites/follower.ts';
import { Link } from '../../../../src/backup/sites/link.ts';
import type { SiteMember } from '../../../../src/backup/sites/own-shard.ts';
import { OwnSite } from '../../../../src/backup/sites/own-site.ts';
import type { Peer } from '../../../../src/backup/sites/peer.ts';
import { roleOf } from '../../../../src/backup/sites/roles.ts';
import type { Clock } from '../../../../src/base/clock.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { systemClock } from '../../../../src/system/clock.ts';
import { eventually } from '../../../support/system.ts';
import { stateAt as emptyStateAt } from '../../storage/keyspace/driver.ts';

const EAST = { id: 'east', generation: '1-0' };
const stateAt = (count: number): SiteState => ({
  ...{ cluster: { id: 'west', generation: '1-0' }, record: { history: 'h', epoch: 0, site: 'east', cluster: EAST } },
  ...{ stateHash: `hash-${count}`, link: { term: 1, count }, timeMs: 1000 * count },
  ...{ isEmpty: false, dataBytes: 100, featureLevel: 2, obstacle: null },
});

test('a standby that has lost entries in a recovery no longer claims to have them', async () => {
  let [state, isConnected] = [stateAt(9), true];
  const lost = (): Promise<never> => Promise.reject(new Error('the primary is lost'));
  const post = async () => ({ state, dataBytesMax: 1000, featureLevelMax: 2, confirmed: { index: 1, timeMs: 1 } });
  const answer = {
    greeting: { site: 'east', state: { ...state, cluster: EAST }, wants: 'nothing', lagMs: null },
    page: { payloads: [], end: { stateHash: state.stateHash }, throughMs: 9500, behindMs: 0, behindBytes: 0 },
  } as const;
  const peer: Peer = { isDirect: true, pollMs: 10, read: async () => (isConnected ? answer : lost()), copy: lost };
  const [say, aborter] = [(): void => undefined, new AbortController()];
  const link = new Link({
    ...{ site: 'west', own: new OwnSite([{ post, snapshot: lost, chunk: lost }], systemClock), peer, clock: systemClock },
    ...{ random: new SeededRandom(1), log: { debug: say, info: say, warn: say, error: say } },
  });
  const running = link.run(aborter.signal);
  try {
    await eventually('it follows', async () => link.report(null).throughMs === 9500);
    [state, isConnected] = [stateAt(5), false];
    await eventually('it reports what it has', async () => link.report(null).throughMs !== 9500);
    expect(link.report(null).throughMs).toBe(4999);
  } finally {
    aborter.abort();
    await running;
  }
});

const unused = (): Promise<never> => Promise.reject(new Error('unused'));
const SPEED = 20;
const clock: Clock = {
  wallMs: () => systemClock.wallMs(),
  monotonicMs: () => SPEED * systemClock.monotonicMs(),
  schedule: (delayMs, callback) => systemClock.schedule(delayMs / SPEED, callback),
};

test('a standby that cannot store a copy says why, and copies once it can', async () => {
  const source = { ...stateAt(9), cluster: EAST };
  let [state, isFull] = [{ ...stateAt(1), isEmpty: true }, true];
  const post = async (_path: string, request: unknown) => {
    if ((request as SiteRequest).type === 'follow') {
      if (isFull) throw new Error('the disk is full');
      state = stateAt(9);
    }
    return { state, dataBytesMax: 1000, featureLevelMax: 2, confirmed: { index: 1, timeMs: 1 } };
  };
  const page = { payloads: [], end: { stateHash: source.stateHash }, throughMs: 9500, behindMs: 0, behindBytes: 0 };
  const peer: Peer = {
    ...{ isDirect: true, pollMs: 10, copy: async () => ({ state: emptyStateAt(2), described: source }) },
    read: async ({ after }) => ({
      greeting: { site: 'east', state: source, wants: 'nothing', lagMs: null },
      page: after?.stateHash === source.stateHash ? page : null,
    }),
  };
  const [say, aborter] = [(): void => undefined, new AbortController()];
  const link = new Link({
    ...{ site: 'west', own: new OwnSite([{ post, snapshot: unused, chunk: unused }], clock), peer, clock },
    ...{ random: new SeededRandom(1), log: { debug: say, info: say, warn: say, error: say } },
  });
  const running = link.run(aborter.signal);
  try {
    await eventually('it reports the failure', async () => link.report(null).state === 'Failing');
    expect(link.report(null).message).toBe('the disk is full');
    isFull = false;
    await eventually('it follows', async () => link.report(null).state === 'Connected');
  } finally {
    aborter.abort();
    await running;
  }
});

const SOURCE = { ...stateAt(9), cluster: EAST };
const GREETING = { site: 'east', state: SOURCE, wants: 'nothing', lagMs: null } as const;

/** Runs the link of a standby whose disk is full, until it reports `Failing`, and then `check`. */
async function whenFailing(own: SiteState, peer: Peer, check: (link: Link) => Promise<void>): Promise<void> {
  let state = own;
  const post = async (_path: string, body: unknown) => {
    const request = body as SiteRequest;
    if (request.type === 'follow') throw new Error('the disk is full');
    if (request.type === 'record') state = { ...state, record: request.record };
    return { state, dataBytesMax: 1000, featureLevelMax: 2, confirmed: { index: 1, timeMs: 1 } };
  };
  const [say, aborter] = [(): void => undefined, new AbortController()];
  const link = new Link({
    ...{ site: 'west', own: new OwnSite([{ post, snapshot: unused, chunk: unused }], clock), peer, clock },
    ...{ random: new SeededRandom(1), log: { debug: say, info: say, warn: say, error: say } },
  });
  const running = link.run(aborter.signal);
  try {
    await eventually('it reports the failure', async () => link.report(null).state === 'Failing');
    await check(link);
  } finally {
    aborter.abort();
    await running;
  }
}

test('a standby keeps its data if its disk has filled up during the download of a copy', async () => {
  const record = { history: 'h.a_1', epoch: 0, site: 'east', cluster: EAST };
  const [source, room] = [{ ...SOURCE, record, dataBytes: 900 }, { diskSpareBytes: 10_000 }];
  const leader = leaderWith({ ...stateAt(1), record }, room);
  const copy: Peer['copy'] = async () => {
    room.diskSpareBytes = 500;
    return { state: emptyStateAt(2), described: source };
  };
  const read: Peer['read'] = async () => ({ greeting: { ...GREETING, state: source }, page: null });
  const [say, aborter] = [(): void => undefined, new AbortController()];
  const link = new Link({
    ...{ site: 'west', own: new OwnSite([leader], clock), peer: { isDirect: true, pollMs: 10, read, copy }, clock },
    ...{ random: new SeededRandom(1), log: { debug: say, info: say, warn: say, error: say } },
  });
  const running = link.run(aborter.signal);
  try {
    await eventually('it gives up', async () => ['Failing', 'Diverged'].includes(link.report(null).state));
    expect(room.diskSpareBytes).toBe(500);
    expect(leader.requests.filter(({ type }) => type === 'follow')).toHaveLength(0);
    expect(link.report(null).message).toContain('spec.storage.size');
  } finally {
    aborter.abort();
    await running;
  }
});

test('a standby that cannot download a copy says why', async () => {
  const peer: Peer = {
    ...{ isDirect: true, pollMs: 10, copy: () => Promise.reject(new Error('the download broke off')) },
    read: async () => ({ greeting: GREETING, page: null }),
  };
  await whenFailing({ ...stateAt(1), isEmpty: true }, peer, async (link) => {
    expect(link.report(null).message).toBe('the download broke off');
  });
});

test.each([
  ['holds a copy', true, null],
  [
    'has unread entries in an archive',
    false,
    { payloads: ['AA=='], end: { stateHash: 'hash-9' }, throughMs: 9500, behindMs: 0, behindBytes: 0 },
  ],
])('a standby with a full disk can be promoted while its link %s', async (_, isDirect, page) => {
  const peer: Peer = {
    ...{ isDirect, pollMs: 10, copy: async () => ({ state: emptyStateAt(2), described: SOURCE }) },
    read: async () => ({ greeting: GREETING, page }),
  };
  await whenFailing({ ...stateAt(1), isEmpty: isDirect }, peer, async (link) => {
    link.report({ primary: 'west', promote: link.report(null).confirmation });
    await eventually('it is the primary', async () => link.report(null).role === 'Primary');
    expect(link.report(null).lostAfterMs).toBe(999);
  });
});

/** The leader of a shard, which only changes its record. */
function leaderWith(state: SiteState, rest: object = {}) {
  const leader = {
    ...{ state, isDown: false, requests: [] as SiteRequest[], snapshot: unused, chunk: unused },
    post: async (_path: string, body: unknown): Promise<unknown> => {
      const request = body as SiteRequest;
      if (leader.isDown) throw new Error('not the leader');
      leader.requests.push(request);
      if (request.type === 'record') leader.state = { ...leader.state, record: request.record };
      return { state: leader.state, dataBytesMax: 100_000, featureLevelMax: 2, confirmed: { index: 1, timeMs: 1 }, ...rest };
    },
  };
  return leader;
}

const WEST = stateAt(1).cluster;
const PROMOTED: SiteState = { ...stateAt(9), record: { history: 'new', epoch: 5000, site: 'west', cluster: WEST } };
const NO_LOG = { log: { after: 0, stateHash: 'hash-0', entries: [], lastIndex: 0 } };
const UNREACHABLE: Peer = { isDirect: true, pollMs: 10, read: unused, copy: unused };

function eastLink(own: OwnSite, peer: Peer): Link {
  const say = (): void => undefined;
  return new Link({
    site: 'east',
    own,
    peer,
    clock,
    random: new SeededRandom(1),
    log: { debug: say, info: say, warn: say, error: say },
  });
}

test('S28: an old primary fences its other shards while shard 0 has no leader, and then shard 0', async () => {
  const [first, second] = [leaderWith(SOURCE, NO_LOG), leaderWith(SOURCE, NO_LOG)];
  const greeting = { ...GREETING, site: 'west', state: PROMOTED };
  const read: Peer['read'] = async () => (first.isDown ? { greeting, page: null } : unused());
  const [link, aborter] = [eastLink(new OwnSite([first], clock, () => second), { ...UNREACHABLE, read }), new AbortController()];
  link.report({ primary: 'east' }, [{ shard: 1, addresses: ['second'] }]);
  const running = link.run(aborter.signal);
  try {
    await eventually('it is the primary', async () => link.report(null).role === 'Primary');
    first.isDown = true;
    await eventually('shard 1 is fenced', async () => roleOf(second.state) === 'Fenced');
    first.isDown = false;
    await eventually('shard 0 is fenced', async () => roleOf(first.state) === 'Fenced');
    expect(second.requests.filter(({ type }) => type === 'record')).toHaveLength(1);
  } finally {
    aborter.abort();
    await running;
  }
});

test('a link uses the members of shard 0 that the operator names', async () => {
  const [gone, named] = [leaderWith(SOURCE, NO_LOG), leaderWith(SOURCE, NO_LOG)];
  const own = new OwnSite([gone], clock, () => named);
  gone.isDown = true;
  eastLink(own, UNREACHABLE).report(null, [], ['named']);
  expect((await own.shard(0).read()).state).toEqual(SOURCE);
});

/** Runs a new link of east, which has two shards, until `act` ends. */
async function withLink(
  [first, second]: readonly [SiteMember, SiteMember],
  peer: Peer,
  act: (link: Link) => Promise<void>,
): Promise<void> {
  const [link, aborter] = [eastLink(new OwnSite([first], clock, () => second), peer), new AbortController()];
  link.report({ primary: 'east' }, [{ shard: 1, addresses: ['second'] }]);
  const running = link.run(aborter.signal);
  try {
    await act(link);
  } finally {
    aborter.abort();
    await running;
  }
}

test('S28: a fence outlasts a restart of the link while shard 0 has no leader, but not a promotion', async () => {
  const source = { ...SOURCE, layout: { listed: [0, 1], slots: '', hasObjects: false } };
  const [first, second] = [leaderWith(source, NO_LOG), leaderWith(source, NO_LOG)];
  // The clock of the other site is ahead.
  const state = { ...PROMOTED, record: { ...PROMOTED.record!, epoch: clock.wallMs() + 3_600_000 } };
  const read: Peer['read'] = async () =>
    first.isDown ? { greeting: { ...GREETING, site: 'west', state }, page: null } : unused();
  const roles = (): string => [first, second].map((each) => roleOf(each.state)).join();
  await withLink([first, second], { ...UNREACHABLE, read }, async (link) => {
    await eventually('it is the primary', async () => link.report(null).role === 'Primary');
    first.isDown = true;
    await eventually('shard 1 is fenced', async () => roles() === 'Primary,Fenced');
  });
  first.isDown = false;
  await withLink([first, second], UNREACHABLE, async (link) => {
    await eventually('it has tried the other site', async () => link.report(null).state === 'Disconnected');
    expect([roles(), link.report(null).epoch]).toEqual(['Fenced,Fenced', 0]);
    link.report({ primary: 'east', promote: link.report(null).confirmation });
    await eventually('it is promoted', async () => roles() === 'Primary,Primary');
  });
});

test('a shard that needed a copy before its promotion follows without one after a switchover', async () => {
  const leader = leaderWith(stateAt(1));
  const own = new OwnSite([leader], clock);
  const follower = new Follower(0, own.shard(0), new ContentTransfer(own, UNREACHABLE, clock), clock);
  const page = { payloads: ['AA=='], end: { stateHash: 'hash-9' }, throughMs: 9500, behindMs: 0, behindBytes: 0 };
  for (let miss = 0; miss < 3; miss += 1) await follower.follow(await follower.read(), page, 0);
  expect(follower.position).toBeNull();
  for (const record of [PROMOTED.record!, { history: 'new', epoch: 5001, site: 'east', cluster: null }]) {
    await follower.changeRole(leader.state, record);
    await follower.read();
  }
  expect(follower.position).toEqual({ stateHash: 'hash-1' });
});

test('S16: the links tell each other which level their members support, and the primary reports it', async () => {
  const state = { ...stateAt(9), cluster: EAST };
  const post = async () => ({ state, dataBytesMax: 1000, featureLevelMax: 3, confirmed: { index: 1, timeMs: 1 } });
  let told: number | undefined;
  let featureLevelMax: number | undefined = 4;
  const read: Peer['read'] = async ({ greeting }) => {
    told = greeting.featureLevelMax;
    return { greeting: { site: 'west', state: stateAt(9), wants: 'nothing', lagMs: 0, featureLevelMax }, page: null };
  };
  const say = (): void => undefined;
  const aborter = new AbortController();
  const link = new Link({
    site: 'east',
    own: new OwnSite([{ post, snapshot: unused, chunk: unused }], clock),
    peer: { isDirect: true, pollMs: 10, read, copy: unused },
    clock,
    random: new SeededRandom(1),
    log: { debug: say, info: say, warn: say, error: say },
  });
  const running = link.run(aborter.signal);
  try {
    await eventually('it reports the level', () => link.report(null).peerFeatureLevelMax === 4);
    expect(told).toBe(3);
    featureLevelMax = undefined;
    await eventually('it notices a rollback', () => link.report(null).peerFeatureLevelMax === undefined);
  } finally {
    aborter.abort();
    await running;
  }
});
