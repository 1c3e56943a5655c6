import { describe, expect, test } from '@jest/globals';
import type { Configuration, LogPosition } from '../../../../src/replication/consensus/core.ts';
import { present } from '../../../../src/base/assert.ts';
import { FIRST_GENERATION, parseClusterId } from '../../../../src/base/ids.ts';
import type { FolderReport, LogFacts, MemberFolder } from '../../../../src/backup/recovery/folder-report.ts';
import { chooseFolder } from '../../../../src/backup/recovery/judge.ts';
import type { JudgeRefusalCode, RecoveryChoice } from '../../../../src/backup/recovery/judge.ts';
import { verdictText } from '../../../../src/backup/recovery/report-text.ts';
import { memberId } from '../../replication/log/member.ts';

const CLUSTER = present(parseClusterId('orders'), 'a cluster id');

function configurationOf(count: number, learners: readonly number[] = []): Configuration {
  const members = Array.from({ length: count }, (_, at) => ({
    id: memberId(at + 1),
    name: `orders-${at}`,
    role: learners.includes(at + 1) ? ('learner' as const) : ('voter' as const),
  }));
  return { index: 5, members, removed: [] };
}

const THREE = configurationOf(3);

interface Given extends Partial<Omit<MemberFolder, 'type' | 'log'>> {
  readonly facts?: Partial<LogFacts>;
  readonly damage?: string;
  /** The last position before the damage. */
  readonly salvaged?: LogPosition;
}

function folder(digit: number, last: LogPosition, { facts, damage, salvaged, ...given }: Given = {}): MemberFolder {
  const whole: LogFacts = {
    hardState: { term: last.term, vote: null },
    last,
    syncedIndex: last.index,
    snapshotIndex: null,
    committedAtLeast: 5,
    tornBytes: 0,
    configuration: THREE,
    knownIds: [1, 2, 3].map(memberId),
    peerMemory: [],
    ...facts,
  };
  return {
    type: 'member',
    path: `/data/${digit}`,
    memberId: memberId(digit),
    name: `orders-${digit - 1}`,
    clusterId: CLUSTER,
    generation: FIRST_GENERATION,
    formerIds: [],
    fenced: null,
    lostThroughTerm: null,
    protocol: 'Raft',
    damagedSnapshots: [],
    log:
      damage === undefined
        ? { type: 'whole', facts: whole }
        : { type: 'damaged', message: damage, salvaged: salvaged ? { ...whole, last: salvaged } : null },
    ...given,
  };
}

function at(term: number, index: number): LogPosition {
  return { term, index };
}

function verdictOf(...reports: readonly FolderReport[]): RecoveryChoice {
  const verdict = chooseFolder(reports, { acceptsDamage: false });
  expect(verdict).toMatchObject({ ok: true });
  return present(verdict.ok ? verdict.value : null, 'just seen');
}

const five = { facts: { configuration: configurationOf(5), knownIds: [1, 2, 3, 4, 5].map(memberId) } };

describe('§5.4.1: the most up-to-date log is chosen', () => {
  test.each([
    ['a longer log of the same term', [folder(1, at(3, 40), five), folder(2, at(3, 41), five)], 2],
    ['a shorter log of a later term', [folder(1, at(3, 90), five), folder(2, at(4, 12), five)], 2],
    ['of equal logs, the first one given', [folder(2, at(3, 40), five), folder(1, at(3, 40), five)], 2],
    ['a damaged log is never chosen, whatever it contained', [folder(1, at(9, 99), { damage: 'rot' }), folder(2, at(3, 4))], 2],
    [
      'a log of an older generation is never chosen',
      [folder(1, at(9, 99)), folder(2, at(3, 4), { generation: { number: 2, id: 'a'.repeat(16) } })],
      2,
    ],
    [
      'a log whose own configuration does not contain its member is never chosen',
      [folder(4, at(9, 99), { name: null }), folder(2, at(3, 4))],
      2,
    ],
    [
      'a fenced member with the newest log is chosen, because it gets a new id',
      [folder(1, at(9, 99), { fenced: 'LogCorrupt: …' }), folder(2, at(3, 4))],
      1,
    ],
  ])('%s', (_what, reports, best) => {
    const verdict = verdictOf(...reports);
    expect(verdict.best.folder.memberId).toBe(memberId(best));
    expect(verdict.ranking.length + verdict.excluded.length).toBe(reports.length);
  });
});

describe('members that do not belong together or need no recovery are rejected', () => {
  test.each<[string, readonly FolderReport[], JudgeRefusalCode]>([
    ['no member at all', [{ type: 'unusable', path: '/data/1', message: 'empty' }], 'none-recoverable'],
    ['only a damaged member', [folder(1, at(1, 1), { damage: 'rot' })], 'none-recoverable'],
    [
      'folders of two clusters',
      [folder(1, at(3, 4)), folder(2, at(3, 4), { clusterId: present(parseClusterId('payments'), 'an id') })],
      'different-clusters',
    ],
    ['two copies of one member', [folder(1, at(3, 4)), folder(1, at(3, 5))], 'duplicate-member'],
    [
      'two recoveries that created the same generation',
      [
        folder(1, at(3, 4), { generation: { number: 2, id: 'a'.repeat(16) } }),
        folder(2, at(3, 4), { generation: { number: 2, id: 'b'.repeat(16) } }),
      ],
      'conflicting-recoveries',
    ],
    [
      'a member that was fenced by a newer generation, and one that does not know of it',
      [folder(1, at(3, 4), { fenced: 'HigherGeneration: …' }), folder(2, at(3, 5))],
      'already-recovered',
    ],
    ['two of three that only need to be started', [folder(1, at(3, 4)), folder(2, at(3, 4))], 'quorum-not-lost'],
    ['the only member', [folder(1, at(3, 4), { facts: { configuration: configurationOf(1) } })], 'quorum-not-lost'],
    [
      'the only voter next to a lost learner',
      [folder(1, at(3, 4), { facts: { configuration: configurationOf(2, [2]) } })],
      'quorum-not-lost',
    ],
  ])('%s', (_what, reports, code) => {
    expect(chooseFolder(reports, { acceptsDamage: false })).toMatchObject({ ok: false, reason: { code } });
  });

  test('S5: members of a generation older than the newest one known', () => {
    const judged = (newestGeneration: number) => chooseFolder([folder(1, at(3, 4))], { acceptsDamage: false, newestGeneration });
    expect(judged(1).ok).toBe(true);
    expect(judged(2)).toMatchObject({ ok: false, reason: { code: 'already-recovered' } });
  });

  test('a quorum with a damaged or fenced member is not a quorum', () => {
    expect(verdictOf(folder(1, at(3, 4)), folder(2, at(3, 4), { damage: 'rot' })).best.folder.memberId).toBe(memberId(1));
    expect(verdictOf(folder(1, at(3, 4)), folder(2, at(3, 4), { fenced: 'OutdatedVolume: …' })).loss.type).toBe('unknown');
  });
});

describe('S11: the undamaged part of a damaged log counts only if the user accepts the loss', () => {
  const damaged = folder(1, at(9, 99), { damage: 'rot', salvaged: at(3, 30) });

  test('otherwise, the error says how much is undamaged and which option accepts it', () => {
    const verdict = chooseFolder([damaged], { acceptsDamage: false });
    expect(verdict).toMatchObject({
      ok: false,
      reason: {
        excluded: [{ path: '/data/1', reason: expect.stringMatching(/rot; .* up to index 30, add --accept-damage/) }],
      },
    });
  });

  test('then it is ranked by its undamaged part, and the member counts as missing', () => {
    const verdict = chooseFolder([damaged, folder(2, at(3, 4))], { acceptsDamage: true });
    expect(verdict).toMatchObject({ ok: true, value: { best: { folder: { path: '/data/1' } }, loss: { type: 'unknown' } } });
  });

  test('a log without an undamaged part cannot be used in any case', () => {
    expect(chooseFolder([folder(1, at(9, 99), { damage: 'rot' })], { acceptsDamage: true }).ok).toBe(false);
  });

  test('a healing member does not count towards a quorum that could be started', () => {
    const healing = folder(2, at(3, 9), { lostThroughTerm: 3 });
    expect(chooseFolder([folder(1, at(3, 4)), healing], { acceptsDamage: false })).toMatchObject({
      ok: true,
      value: { best: { folder: { path: '/data/2' } }, loss: { type: 'unknown' } },
    });
  });
});

describe('the report says whether acknowledged writes may be lost', () => {
  const two = { facts: { configuration: configurationOf(2), knownIds: [1, 2].map(memberId) } };
  const four = { facts: { configuration: configurationOf(4), knownIds: [1, 2, 3, 4].map(memberId) } };
  const paxos = (given: Given): Given => ({ ...given, protocol: 'MultiPaxos' });
  test.each<[string, readonly FolderReport[], RecoveryChoice['loss']['type'], number]>([
    ['1 of 3: the other two may have acknowledged writes without it', [folder(1, at(3, 4))], 'unknown', 2],
    [
      '2 of 5: the other three may have acknowledged writes, too',
      [folder(1, at(3, 4), five), folder(2, at(3, 4), five)],
      'unknown',
      3,
    ],
    ['1 of 2: the missing member is not a quorum by itself', [folder(1, at(3, 4), two)], 'none-under-this-configuration', 1],
    [
      '2 of 4: the two missing members are not a quorum',
      [folder(1, at(3, 4), four), folder(2, at(3, 9), four)],
      'none-under-this-configuration',
      2,
    ],
    [
      '2 of 4 with Multi-Paxos: three may have acknowledged an entry without the best one, although one of them survived',
      [folder(1, at(3, 4), paxos(four)), folder(2, at(3, 9), paxos(four))],
      'unknown',
      2,
    ],
    [
      '1 of 2 with Multi-Paxos: the missing member is not a quorum by itself',
      [folder(1, at(3, 4), paxos(two))],
      'none-under-this-configuration',
      1,
    ],
    ['1 of 4: the three missing members are a quorum', [folder(1, at(3, 4), four)], 'unknown', 3],
    [
      '1 of 2, fenced: it does not know what it acknowledged',
      [folder(1, at(3, 4), { ...two, fenced: 'OutdatedVolume' })],
      'unknown',
      1,
    ],
    [
      'only a learner, of 1 voter and 1 learner',
      [folder(2, at(3, 4), { facts: { configuration: configurationOf(2, [2]) } })],
      'unknown',
      1,
    ],
  ])('%s', (_what, reports, loss, missing) => {
    const verdict = verdictOf(...reports);
    expect(verdict.loss.type).toBe(loss);
    expect(verdict.missingVoters).toHaveLength(missing);
  });

  test('entries that a member remembers as acknowledged, but that no folder contains, are lost', () => {
    const remembered = { id: memberId(2), term: 4, position: at(4, 77) };
    const old = { id: memberId(3), term: 4, position: at(3, 30) };
    const verdict = verdictOf(folder(1, at(3, 40), { facts: { peerMemory: [remembered, old] } }));
    expect(verdict.knownLosses).toEqual([{ id: memberId(2), name: 'orders-1', position: at(4, 77) }]);
  });

  test('entries that may never have been acknowledged are kept, and reported', () => {
    expect(verdictOf(folder(1, at(3, 40))).keptUncertain).toEqual({ from: 6, to: 40 });
    expect(verdictOf(folder(1, at(3, 40), { facts: { committedAtLeast: 40 } })).keptUncertain).toBeNull();
  });
});

test('S5: all members known to any folder are removed, including the old id of the best one', () => {
  const verdict = verdictOf(
    folder(1, at(3, 40), five),
    folder(7, at(2, 3), { facts: { configuration: THREE, knownIds: [memberId(7), memberId(8)] } }),
  );
  expect([...verdict.dropped].sort()).toEqual([1, 2, 3, 4, 5, 7, 8].map(memberId));
});

test('the report as text', () => {
  const remembered = { id: memberId(2), term: 4, position: at(4, 77) };
  const damaged = folder(1, at(9, 99), { damage: 'rot', salvaged: at(3, 40), facts: { peerMemory: [remembered] } });
  const verdict = chooseFolder([damaged], { acceptsDamage: true });
  expect(verdict.ok && verdictText(verdict.value)).toBe(
    [
      'Best: orders-0 in /data/1: its log ends at index 40 of term 3.',
      'Missing voters: orders-1=2222222222222222, orders-2=3333333333333333.',
      'Definitely lost: orders-1 acknowledged entries through index 77 of term 4, which are in none of these folders.',
      'orders-0 may lack entries that it acknowledged itself: its log is damaged: rot.',
      'Possibly lost: acknowledged writes that orders-0 did not receive, or no longer has. Their number is unknown.',
      'Kept: entries 6 to 40, although they may never have been acknowledged.',
      '',
    ].join('\n'),
  );
});
