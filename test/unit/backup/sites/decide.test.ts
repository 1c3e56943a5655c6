/** The decisions that test/simulation/sites doesn't reach. */
import { expect, test } from '@jest/globals';
import type { SiteState } from '../../../../src/api/site-calls.ts';
import { decide } from '../../../../src/backup/sites/decide.ts';
import type { Orders, Situation } from '../../../../src/backup/sites/decide.ts';

const EAST = { id: 'east', generation: '1-0' };
const RECORD = { history: 'h.a_1', epoch: 0, site: 'east', cluster: EAST };
const PRIMARY: SiteState = {
  ...{ cluster: EAST, record: RECORD, stateHash: 'later', link: { term: 1, count: 20 }, timeMs: 5000 },
  ...{ isEmpty: false, dataBytes: 100, featureLevel: 2, obstacle: null },
};
const STANDBY: SiteState = {
  ...PRIMARY,
  cluster: { id: 'west', generation: '1-0' },
  stateHash: 'earlier',
  link: { term: 1, count: 10 },
};

const ordering = (primary: string): Orders => ({ primary, mayPromote: false, mayDiscard: false });

function decided(own: SiteState, other: Partial<SiteState>, changes: Partial<Situation> = {}) {
  const site = own.cluster.id;
  const decision = decide({
    ...{
      site,
      orders: ordering('east'),
      page: null,
      isDirect: true,
      promotingMs: 0,
      troubleMs: 0,
      throughMs: 1,
      nowMs: 9000,
      newHistory: 'new',
    },
    own: { state: own, dataBytesMax: 1000, featureLevelMax: 2, confirmed: { index: 1, timeMs: 1 } },
    peer: { site: site === 'east' ? 'west' : 'east', state: { ...PRIMARY, ...other }, wants: 'nothing', lagMs: null },
    ...changes,
  });
  return decision.type === 'wait'
    ? `${decision.state}: ${decision.message}`
    : decision.type === 'record'
      ? decision.record
      : decision.type;
}

test.each<[string, Partial<SiteState>, RegExp]>([
  ['a later state of its history', {}, /^copy/],
  ['an earlier state', { link: { term: 1, count: 9 } }, /^Diverged/],
  ['a later term', { record: { ...RECORD, history: 'h.a-a.b_2' }, link: { term: 2, count: 20 } }, /^copy/],
  [
    'a later term that began before its last entry',
    { record: { ...RECORD, history: 'h.a-9.b_2' }, link: { term: 2, count: 20 } },
    /^Diverged/,
  ],
  ['more entries in another term with the same number', { record: { ...RECORD, history: 'h.b_1' } }, /^Diverged/],
  ['a later term of a leader that began no branch', { link: { term: 2, count: 20 } }, /^Diverged/],
  ['another history', { record: { ...RECORD, history: 'other' } }, /^Diverged/],
  ['a recovered cluster', { cluster: { ...EAST, generation: '2-a' } }, /^Disconnected/],
  ['another standby', { cluster: { id: 'north', generation: '1-0' } }, /^Disconnected/],
  ['too much data', { dataBytes: 2000 }, /^Failing.*spec.limits.dataBytesMax/],
  ['a later feature level', { featureLevel: 3 }, /^Failing.*spec.version/],
  ['shards', { obstacle: 'it has several shards' }, /^Failing.*several shards/],
  ['its own cluster ID', { cluster: STANDBY.cluster }, /^Failing.*spec.adoptClusterId/],
])('a standby without entries finds %s', (_, other, expected) => {
  expect(decided(STANDBY, other)).toMatch(expected);
});

test('a site that reaches itself, or one of the same name, changes nothing', () => {
  expect(decided(STANDBY, {}, { site: 'east' })).toMatch(/^Failing.*spec.sites.self/);
});

test('a recovered primary begins a new history, so that its standby keeps what the recovery lost', () => {
  const cluster = { ...EAST, generation: '2-a' };
  expect(decided({ ...PRIMARY, cluster }, STANDBY)).toEqual({ ...RECORD, history: 'new', cluster });
});

test('a standby keeps its writes if a recovery took the primary back to the switchover, which it accepts again', () => {
  const cluster = { ...EAST, generation: '2-a' };
  const standby = { ...STANDBY, record: { ...RECORD, history: 'h.west-5.lost_1', epoch: 2 } };
  const accepted = { ...standby.record, history: 'h.west-5.again_1', cluster };
  const handedBack = { ...accepted, epoch: 3, site: 'west', cluster: null };
  const orders = { ...ordering('east'), mayDiscard: true };
  for (const record of [accepted, handedBack]) {
    expect(decided(standby, { cluster, record })).toBe('Diverged: the other site may lack writes that it had sent here');
    expect(decided(standby, { cluster, record }, { orders })).toBe('copy');
  }
  expect(decided(standby, { record: { ...handedBack, history: standby.record.history } })).toBe('copy');
});

test('a promotion waits for the end of a short failure, so that the primary can still hand over', () => {
  const orders = { ...ordering('west'), mayPromote: true };
  const after = (troubleMs: number, promotingMs = 0) =>
    decided(STANDBY, {}, { orders, peer: 'no answer', troubleMs, promotingMs });
  expect([after(0), after(4999)]).toEqual(['Disconnected: no answer', 'Disconnected: no answer']);
  for (const promoted of [after(5000), after(0, 30_000)]) expect(promoted).toMatchObject({ site: 'west', lostAfterMs: 1 });
});

test('the archive of a lost primary is no second primary, unless it has later writes and still grows', () => {
  const promoted = { ...STANDBY, record: { history: 'new', epoch: 6000, site: 'west', cluster: STANDBY.cluster } };
  const stateAt = (timeMs: number, silentMs = 0) =>
    decided(promoted, { timeMs }, { isDirect: false, silentMs, orders: ordering('west') });
  expect([stateAt(5000), stateAt(7000)]).toEqual([expect.stringMatching(/^ArchiveOnly/), expect.stringMatching(/^TwoPrimaries/)]);
  expect(stateAt(7000, 601_000)).toMatch(/^ArchiveOnly: .*1970-01-01T00:00:07/);
});

test.each<[string, number | undefined, Partial<SiteState>, RegExp]>([
  ['has room for the data in pages', 1250, {}, /^copy/],
  ['lacks one byte', 1249, {}, /^Failing.*spec\.storage\.size/],
  ['is unknown', undefined, {}, /^copy/],
  ['lacks room, but has no data to lose', 0, { isEmpty: true }, /^copy/],
  ['lacks room, but has already lost its data to a copy', 0, { record: { ...RECORD, isCopying: true } }, /^copy/],
])('a copy of 900 bytes over 100, when the disk of the standby %s', (_, diskSpareBytes, changes, expected) => {
  const state = { ...STANDBY, ...changes };
  const own = { state, diskSpareBytes, dataBytesMax: 1000, featureLevelMax: 2, confirmed: { index: 1, timeMs: 1 } };
  expect(decided(state, { dataBytes: 900 }, { own })).toMatch(expected);
});

test.each([
  [800, 850, 800, /^copy/],
  [900, 850, 900, /^Failing.*the limit here/],
  [800, 0, 800, /^Failing.*the limit here/],
  [800, 850, 700, /^Failing.*50 more bytes/],
])(
  'data above the limit takes %d bytes on disk; the standby allows %d, and has %d free',
  (storedBytes, storedBytesMax, diskSpareBytes, expected) => {
    const state = { ...STANDBY, storedBytes: 50 };
    const own = {
      state,
      diskSpareBytes,
      dataBytesMax: 430,
      storedBytesMax,
      featureLevelMax: 5,
      confirmed: { index: 1, timeMs: 1 },
    };
    expect(decided(state, { dataBytes: 5000, storedBytes, featureLevel: 5 }, { own })).toMatch(expected);
  },
);
