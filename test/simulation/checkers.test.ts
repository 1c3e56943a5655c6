/** Tests each check of the simulator with an invented violation of its rule, and with a similar case that is correct. */
import { describe, expect, test } from '@jest/globals';
import type { Configuration, CoreStatus, Entry, Member } from '../../src/replication/consensus/core.ts';
import { present } from '../../src/base/assert.ts';
import { parseMemberId } from '../../src/base/ids.ts';
import type { MemberId } from '../../src/base/ids.ts';
import type { BootstrapRecord } from '../../src/replication/log/types.ts';
import { CoreChecker } from '../support/core-checker.ts';
import type { DurableView, Observed, ObservedCore } from '../support/core-checker.ts';
import type { RecordedOperation } from '../support/history/history.ts';
import { ConfigurationChecker } from './configuration-checker.ts';
import { BootstrapChecker } from './bootstrap-checker.ts';
import { PromiseChecker } from './promise-checker.ts';
import { checkRest } from './final-state-checker.ts';
import type { FinalMember } from './final-state-checker.ts';
import { checkSessions } from './session-checker.ts';
import { LeadershipChecker } from './leadership-checker.ts';

const idOf = (digit: number): MemberId => present(parseMemberId(String(digit).repeat(16)), 'an id');
const A = idOf(1);
const B = idOf(2);
const C = idOf(3);

const voter = (id: MemberId): Member => ({ id, name: `m-${id.slice(0, 1)}`, role: 'voter' });

function configurationOf(index: number, ids: readonly MemberId[], removed: readonly MemberId[] = []): Configuration {
  return { index, members: ids.map(voter), removed: removed.map((id) => ({ id, index })) };
}

const INITIAL = configurationOf(0, [A, B, C]);

function statusOf(changes: Partial<CoreStatus> = {}): CoreStatus {
  return {
    id: A,
    role: 'follower',
    term: 2,
    leader: null,
    firstIndex: 1,
    lastIndex: 10,
    position: { term: 2, index: 10 },
    durableIndex: 10,
    commitIndex: 10,
    settled: false,
    configuration: INITIAL,
    committedConfiguration: INITIAL,
    progress: [],
    uncommittedBytes: 0,
    logMemoryBytes: 0,
    transferTarget: null,
    healing: false,
    discardedCommands: 0,
    ...changes,
  };
}

/** A log whose entries have these terms, from index 1 on, after a base of term 0. */
function coreOf(terms: readonly number[], changes: Partial<CoreStatus> = {}): ObservedCore {
  return {
    status: () => statusOf({ lastIndex: terms.length, durableIndex: terms.length, commitIndex: 0, ...changes }),
    termAt: (index) => (index === 0 ? 0 : (terms[index - 1] ?? null)),
  };
}

const observed = (core: ObservedCore): Observed => ({ core, commitIndex: 0, emittedIndex: 0, term: 0 });

const holdingAll: DurableView = { hardState: { term: 9, vote: null }, lastIndex: 99, baseIndex: 100, termAt: () => null };

const entryOf = (index: number, term: number, payload = ''): Entry => ({
  index,
  term,
  kind: 'command',
  payload: Buffer.from(payload),
});

/** A disk whose log has these terms, from index 1 on. */
function diskOf(terms: readonly number[]): DurableView {
  return {
    hardState: { term: 9, vote: null },
    lastIndex: terms.length,
    baseIndex: 0,
    termAt: (index) => (index === 0 ? 0 : (terms[index - 1] ?? null)),
  };
}

describe("Raft's safety properties", () => {
  test('log matching: logs that agree on an entry agree on all earlier ones, including the base', () => {
    const checker = new CoreChecker();
    expect(() => checker.checkLogMatching([coreOf([1, 1, 2]), coreOf([1, 1, 2, 2])])).not.toThrow();
    expect(() => checker.checkLogMatching([coreOf([1, 1, 2]), coreOf([2, 1, 2])])).toThrow('log matching');
    const compacted: ObservedCore = {
      status: () => statusOf({ firstIndex: 3, lastIndex: 3 }),
      termAt: (index) => ({ 2: 9, 3: 2 })[index] ?? null,
    };
    expect(() => checker.checkLogMatching([coreOf([1, 1, 2]), compacted])).toThrow('log matching at index 2');
  });

  test('log matching: a base has the term of the entry that it replaces', () => {
    const checker = new CoreChecker();
    checker.emitted(observed(coreOf([1])), entryOf(1, 1));
    const wrong: ObservedCore = { status: () => statusOf({ firstIndex: 2, lastIndex: 2, durableIndex: 1 }), termAt: () => 7 };
    expect(() => checker.afterTurn(observed(wrong), () => null)).toThrow('the base at index 1 has another term');
  });

  test('leader append-only: a leader never truncates its log', () => {
    const checker = new CoreChecker();
    let lastIndex = 5;
    const core: ObservedCore = {
      status: () => statusOf({ role: 'leader', commitIndex: 0, durableIndex: 0, lastIndex }),
      termAt: () => 2,
    };
    const seen = observed(core);
    checker.afterTurn(seen, () => holdingAll);
    checker.afterTurn(seen, () => holdingAll);
    lastIndex = 4;
    expect(() => checker.afterTurn(seen, () => holdingAll)).toThrow('a leader never cuts its own log');
  });

  test('election safety: a term has one leader', () => {
    const checker = new CoreChecker();
    const leads = (id: MemberId, term: number): void =>
      checker.afterTurn(observed(coreOf([1, 1], { id, term, role: 'leader' })), () => holdingAll);
    leads(A, 2);
    leads(A, 2);
    leads(B, 3);
    expect(() => leads(C, 2)).toThrow('election safety: two leaders in term 2');
  });

  test('leader completeness: later leaders have every entry committed in an earlier term', () => {
    const checker = new CoreChecker();
    checker.emitted(observed(coreOf([1])), entryOf(1, 1));
    const leads = (terms: readonly number[], term: number): void =>
      checker.afterTurn(observed(coreOf(terms, { term, role: 'leader' })), () => holdingAll);
    leads([1, 2], 2);
    expect(() => leads([2, 2], 3)).toThrow('leader completeness: term 3 lacks committed index 1');
    expect(() => leads([], 4)).toThrow('leader completeness: term 4 lacks committed index 1');
  });

  test('state machine safety: all members apply the same entry at an index', () => {
    const checker = new CoreChecker();
    checker.emitted(observed(coreOf([1])), entryOf(1, 1, 'a'));
    expect(() => checker.emitted(observed(coreOf([1])), entryOf(1, 1, 'a'))).not.toThrow();
    expect(() => checker.emitted(observed(coreOf([1])), entryOf(1, 1, 'b'))).toThrow('state machine safety at index 1');
    expect(() => checker.emitted(observed(coreOf([2])), entryOf(1, 2, 'a'))).toThrow('state machine safety at index 1');
  });

  test('each committed entry is applied once, in order, and a snapshot never rolls back the state', () => {
    const checker = new CoreChecker();
    const seen = observed(coreOf([1, 1, 1]));
    checker.emitted(seen, entryOf(1, 1));
    expect(() => checker.emitted(seen, entryOf(1, 1))).toThrow('neither repeat nor skip');
    expect(() => checker.emitted(seen, entryOf(3, 1))).toThrow('neither repeat nor skip');
    expect(() => checker.installed(seen, 0)).toThrow('never rolls back');
    checker.installed(seen, 2);
    expect(() => checker.emitted(seen, entryOf(3, 1))).not.toThrow();
  });

  test('terms and commit indexes never decrease', () => {
    const checker = new CoreChecker();
    const at = (term: number, commitIndex: number): ObservedCore => coreOf([1, 1, 1], { term, commitIndex });
    expect(() => checker.afterTurn({ ...observed(at(1, 0)), term: 2 }, () => null)).toThrow('a term never falls');
    expect(() => checker.afterTurn({ ...observed(at(2, 1)), commitIndex: 2 }, () => null)).toThrow('commit index never falls');
  });

  test('S10: a leader commits only what a majority has on disk', () => {
    const leads = (disks: ReadonlyMap<MemberId, DurableView>): void =>
      new CoreChecker().afterTurn(observed(coreOf([2], { role: 'leader', commitIndex: 1 })), (id) => disks.get(id) ?? null);
    expect(() =>
      leads(
        new Map([
          [A, diskOf([2])],
          [B, diskOf([2])],
        ]),
      ),
    ).not.toThrow();
    expect(() => leads(new Map([[A, diskOf([2])]]))).toThrow('S10: index 1 is committed without a majority of disks');
    expect(() =>
      leads(
        new Map([
          [A, diskOf([2])],
          [B, diskOf([1])],
          [C, diskOf([])],
        ]),
      ),
    ).toThrow('without a majority of disks');
  });

  test('S10: what a member considers durable is on its disk, and is the same entry', () => {
    const checker = new CoreChecker();
    const seen = (): Observed => observed(coreOf([1, 2]));
    expect(() => checker.afterTurn(seen(), () => diskOf([1, 2]))).not.toThrow();
    expect(() => checker.afterTurn(seen(), () => diskOf([1, 1]))).toThrow('the disk has another entry there');
    expect(() => checker.afterTurn(seen(), () => diskOf([1]))).toThrow('the disk has another entry there');
  });

  test('S10: terms, votes and acknowledgements are sent only when they are on disk', () => {
    const checker = new CoreChecker();
    const disk = { ...diskOf([1, 1]), hardState: { term: 2, vote: B } };
    const vote = { type: 'vote-response', term: 2, granted: true } as const;
    expect(() => checker.messageLeaves(disk, B, vote)).not.toThrow();
    expect(() => checker.messageLeaves(disk, C, vote)).toThrow('a vote leaves only when it is on disk');
    expect(() => checker.messageLeaves(disk, B, { ...vote, term: 3 })).toThrow('under a term that is not on disk');
    const acknowledgement = { type: 'append-response', term: 2, accepted: true, matchIndex: 2 } as const;
    expect(() => checker.messageLeaves(disk, B, acknowledgement)).not.toThrow();
    expect(() => checker.messageLeaves(disk, B, { ...acknowledgement, matchIndex: 3 })).toThrow('its entries are on disk');
  });
});

describe('configurations', () => {
  const log = (configurations: readonly Configuration[], terms: (index: number) => number) => ({
    configurationAt: (index: number) => present(configurations.findLast((each) => each.index <= index) ?? INITIAL, 'one'),
    termAt: terms,
  });
  const second = configurationOf(11, [A, B]);
  const third = configurationOf(12, [A]);

  test('S1: only one change at a time', () => {
    const checker = new ConfigurationChecker();
    const appended = statusOf({ role: 'leader', lastIndex: 11, configuration: second });
    checker.afterTurn(
      'm-1',
      log([INITIAL, second], () => 2),
      statusOf(),
      appended,
      10,
    );
    const again = statusOf({ role: 'leader', lastIndex: 12, configuration: third });
    expect(() =>
      checker.afterTurn(
        'm-1',
        log([INITIAL, second, third], () => 2),
        appended,
        again,
        10,
      ),
    ).toThrow('S1: m-1 has a second');
    expect(() =>
      checker.afterTurn(
        'm-1',
        log([INITIAL, second, third], () => 2),
        appended,
        again,
        11,
      ),
    ).not.toThrow();
  });

  test('S1: no change before an entry of the term is committed', () => {
    const checker = new ConfigurationChecker();
    const appended = statusOf({ role: 'leader', lastIndex: 11, configuration: second });
    const unsettled = log([INITIAL, second], (index) => (index <= 10 ? 1 : 2));
    expect(() => checker.afterTurn('m-1', unsettled, statusOf(), appended, 10)).toThrow(
      'before an entry of its term is committed',
    );
  });

  test('S1: truncation restores the previous configuration', () => {
    const checker = new ConfigurationChecker();
    const cut = statusOf({ lastIndex: 10, configuration: second });
    expect(() =>
      checker.afterTurn(
        'm-1',
        log([second], () => 2),
        statusOf({ lastIndex: 11 }),
        cut,
        10,
      ),
    ).toThrow('does not have');
  });

  test('S1: a base contains the configuration that was active at its index', () => {
    const checker = new ConfigurationChecker();
    expect(() => checker.checkBase('m-1', { index: 10, term: 2, configuration: second })).toThrow(
      'S1: m-1 has the configuration',
    );
    const committed = statusOf({ lastIndex: 11, commitIndex: 11, configuration: second, committedConfiguration: second });
    checker.afterTurn(
      'm-1',
      log([INITIAL, second], () => 2),
      statusOf(),
      committed,
      11,
    );
    expect(() => checker.checkBase('m-1', { index: 11, term: 2, configuration: INITIAL })).toThrow(
      'S1: m-1 lacks the configuration',
    );
    expect(() => checker.checkBase('m-1', { index: 11, term: 2, configuration: second })).not.toThrow();
  });

  test('S2: a removed id never becomes a member again', () => {
    const checker = new ConfigurationChecker();
    const turn = (configuration: Configuration, lastIndex: number): void => {
      const now = statusOf({ lastIndex, commitIndex: lastIndex, configuration, committedConfiguration: configuration });
      checker.afterTurn(
        'm-1',
        log([INITIAL, configuration], () => 2),
        statusOf({ lastIndex }),
        now,
        lastIndex,
      );
    };
    turn(INITIAL, 10);
    turn(configurationOf(11, [A, B], [C]), 11);
    expect(checker.wasRemoved(C)).toBe(true);
    expect(() => turn(configurationOf(12, [A, B, C], [C]), 12)).toThrow('S2: the removed id');
  });
});

test('S11, S12: a member that lost acknowledged entries does not take part in elections', () => {
  const committed = { leaderCommit: 0, termOfCommitted: (index: number) => (index <= 3 ? 1 : null), termWhenCommitted: () => 2 };
  const checker = new PromiseChecker(committed);
  checker.acknowledged(A, { term: 1, index: 3 }, 2);
  // The leader of term 2 committed the entry without an answer from this member, which may have dropped it for another leader.
  checker.acknowledged(B, { term: 1, index: 3 }, 1);
  // An acknowledgement of uncommitted entries does not bind the member.
  expect(() => checker.speaksInElection(A, coreOf([1]))).not.toThrow();
  committed.leaderCommit = 3;
  expect(() => checker.speaksInElection(A, coreOf([1, 1, 1]))).not.toThrow();
  expect(() => checker.speaksInElection(A, coreOf([1]))).toThrow('without entry 3');
  expect(checker.keeps(A, coreOf([], { firstIndex: 5 }))).toBe(true);
  expect(() => checker.speaksInElection(B, coreOf([1]))).not.toThrow();
});

test('S14: a read pipelined after a write never returns an older value', () => {
  const call = (words: string[], invoked: number, returned: number, text: string | null): RecordedOperation => ({
    client: 1,
    call: { type: 'command', words },
    invoked,
    invokedAtMs: invoked,
    returned,
    returnedAtMs: returned,
    outcome: { type: 'ok', answer: text === null ? { type: 'simple', text: 'OK' } : { type: 'bulk', text } },
  });
  const old = call(['SET', 'k', '1'], 1, 2, null);
  const write = call(['SET', 'k', '2'], 3, 5, null);
  expect(checkSessions([old, write, call(['GET', 'k'], 4, 6, '2')])).toBeNull();
  expect(checkSessions([old, write, call(['GET', 'k'], 4, 6, '1')])).toMatch('S14: a read did not see an earlier write');
  const later = call(['SET', 'k', '3'], 5, 7, null);
  expect(checkSessions([old, later, call(['GET', 'k'], 4, 6, '3')])).toMatch('S14: a read returned a later write');
  // Allowed over another connection.
  expect(checkSessions([old, write, { ...call(['GET', 'k'], 4, 6, '1'), client: 2 }])).toBeNull();
  // Written while the pipeline was running.
  expect(checkSessions([call(['SET', 'k', '1'], 1, 7, null), write, call(['GET', 'k'], 4, 6, '1')])).toBeNull();
});

describe('leaders', () => {
  const leading = statusOf({ role: 'leader' });

  test('thesis §6.2: a leader without a majority steps down', () => {
    const checker = new LeadershipChecker();
    const seat = {};
    for (let nowMs = 0; nowMs < 20_000; nowMs += 250) checker.look(nowMs, seat, 'm-1', leading, ({ id }) => id === B);
    for (let nowMs = 20_000; nowMs < 24_000; nowMs += 250) checker.look(nowMs, seat, 'm-1', leading, () => false);
    expect(() => checker.look(24_000, seat, 'm-1', leading, () => false)).toThrow('no majority was reachable');
  });

  test('S18: a leader that has work but commits nothing steps down', () => {
    const checker = new LeadershipChecker();
    const seat = {};
    const stuck = { ...leading, lastIndex: 11 };
    for (let nowMs = 0; nowMs < 12_000; nowMs += 250) checker.look(nowMs, seat, 'm-1', stuck, () => true);
    checker.reset(seat);
    for (let nowMs = 12_000; nowMs < 24_000; nowMs += 250) checker.look(nowMs, seat, 'm-1', stuck, () => true);
    expect(() => checker.look(24_000, seat, 'm-1', stuck, () => true)).toThrow('S18: m-1 leads term 2, has work');
  });
});

describe('after all faults', () => {
  const memberOf = (id: MemberId, changes: Partial<FinalMember> = {}): FinalMember => ({
    id,
    name: voter(id).name,
    halt: null,
    status: statusOf({ id, role: id === A ? 'leader' : 'follower' }),
    appliedIndex: 10,
    stateHash: 'same',
    digest: 'same',
    openCalls: 0,
    ...changes,
  });
  const whole = [memberOf(A), memberOf(B), memberOf(C)];

  test('all members are healthy, equal and idle', () => {
    expect(() => checkRest(INITIAL, 3, whole)).not.toThrow();
  });

  test.each<readonly [string, Partial<FinalMember>]>([
    ['is halted', { halt: 'LogCorrupt' }],
    ['does not serve', { status: null }],
    ['still lacks entries that its damaged disk lost', { status: statusOf({ healing: true }) }],
    ['has 10 entries, of which 10 are durable, 10 committed and 9 applied', { appliedIndex: 9 }],
    ['has 10 entries, of which 10 are durable, 9 committed', { status: statusOf({ commitIndex: 9 }) }],
    ['ends at entry 9', { status: statusOf({ lastIndex: 9, durableIndex: 9, commitIndex: 9 }), appliedIndex: 9 }],
    ['ends at entry 10 in term 1', { status: statusOf({ term: 1 }) }],
    ['has a different state', { stateHash: 'other' }],
    ['has other content', { digest: 'other' }],
    ['has 1 unanswered commands', { openCalls: 1 }],
  ])('a member that %s is a violation', (sentence, changes) => {
    expect(() => checkRest(INITIAL, 3, [memberOf(A), memberOf(B, changes), memberOf(C)])).toThrow(sentence);
  });

  test('the cluster has the desired size and one leader', () => {
    expect(() => checkRest(INITIAL, 5, whole)).toThrow('expected 5 voters');
    expect(() => checkRest(INITIAL, 3, [memberOf(B), memberOf(C)])).toThrow('0 members lead');
  });
});

describe('creating a cluster', () => {
  const record = (epoch: number, ids: readonly MemberId[]): BootstrapRecord => ({
    epoch,
    configuration: configurationOf(0, ids),
  });

  test('S6: a member accepts one list of initial members and keeps it', () => {
    const checker = new BootstrapChecker();
    checker.accepted('m-1', A, record(1, [A, B, C]));
    checker.accepted('m-1', A, record(1, [A, B, C]));
    expect(() => checker.accepted('m-1', A, record(2, [A, B, C]))).toThrow(/^S6: m-1 .* now reports a different one/);
    expect(() => checker.accepted('m-1', A, null)).toThrow(/^S6: m-1 .* now reports a different one: none/);
    checker.accepted('m-2', B, null);
    expect(() => checker.accepted('m-2', B, record(1, [A, B, C]))).toThrow(/^S6: m-2/);
  });

  test('S6: all initial members start with the same list, which contains them', () => {
    const checker = new BootstrapChecker();
    checker.accepted('m-1', A, record(1, [A, B, C]));
    expect(() => checker.accepted('m-2', B, record(1, [A, B]))).toThrow(
      'S6: m-1 and m-2 start from different lists of initial members',
    );
    expect(() => new BootstrapChecker().accepted('m-3', C, record(1, [A, B]))).toThrow('that does not contain it');
  });

  test('S6: a cluster is formed by a majority of the listed members', () => {
    const checker = new BootstrapChecker();
    checker.accepted('m-1', A, record(1, [A, B, C]));
    checker.accepted('m-2', B, null);
    expect(() => checker.formed('m-1', INITIAL.members)).toThrow('S6: m-1 leads a cluster that 1 of 3 initial members accepted');
    checker.accepted('m-3', C, record(1, [A, B, C]));
    expect(() => checker.formed('m-1', INITIAL.members)).not.toThrow();
  });
});
