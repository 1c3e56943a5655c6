/** What test/simulation/sites doesn't reach. */
import { expect, test } from '@jest/globals';
import type { SiteRequest, SiteState } from '../../../../src/api/site-calls.ts';
import { Link } from '../../../../src/backup/sites/link.ts';
import { OwnSite } from '../../../../src/backup/sites/own-site.ts';
import type { Peer } from '../../../../src/backup/sites/peer.ts';
import type { Clock } from '../../../../src/base/clock.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { systemClock } from '../../../../src/system/clock.ts';
import { eventually } from '../../../support/system.ts';
import { stateAt as emptyStateAt } from '../../store/driver.ts';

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
