import { describe, expect, test } from '@jest/globals';
import { ForwardTable } from '../../../../src/node/writes/forward-table.ts';
import { FORMER_LEADER_WAIT_MS, FORWARD_TIMEOUT_MS, ORPHAN_WAIT_MS } from '../../../../src/node/limits.ts';
import { RequestNumbers } from '../../../../src/node/writes/request-numbers.ts';
import { SeededRandom } from '../../../../src/shared/random.ts';
import { Proposals } from '../../../../src/node/writes/proposals.ts';
import type { Outcome } from '../../../../src/node/clients/command-service.ts';
import { present } from '../../../../src/shared/assert.ts';
import { parseMemberId } from '../../../../src/shared/ids.ts';
import { OK } from '../../../../src/shared/reply.ts';

const LEADER = present(parseMemberId('a'.repeat(16)), 'an id');
const OTHER = present(parseMemberId('b'.repeat(16)), 'an id');

function proposed(index: number, term: number): { readonly proposals: Proposals; readonly outcomes: Outcome[] } {
  const proposals = new Proposals({ isGapless: true });
  const outcomes: Outcome[] = [];
  proposals.request(1, { waiters: [(outcome) => outcomes.push(outcome)], reads: [null] });
  proposals.accepted(1, index, term);
  return { proposals, outcomes };
}

describe('S14: the outcome of a proposal', () => {
  test('an entry of the same term at its index is the proposal, and returns its reply', () => {
    const { proposals, outcomes } = proposed(7, 3);
    proposals.applied(7, 3, [OK]);
    expect(outcomes).toEqual([{ type: 'replied', reply: OK }]);
    expect(proposals.waiting).toBe(0);
  });

  test('an entry of another term at its index replaced it: nothing was done, and a retry is safe', () => {
    const { proposals, outcomes } = proposed(7, 3);
    proposals.applied(7, 4, [OK]);
    expect(outcomes).toMatchObject([{ type: 'refused', code: 'LOADING' }]);
  });

  test('proposals after an entry of a later term can never be committed, and are rejected at once', () => {
    const proposals = new Proposals({ isGapless: true });
    const refused: number[] = [];
    for (const index of [7, 8, 9]) {
      proposals.request(index, { waiters: [({ type }) => type === 'refused' && refused.push(index)], reads: [null] });
      proposals.accepted(index, index, 3);
    }
    proposals.orphan(0);
    proposals.applied(7, 3, [OK]);
    expect(refused).toEqual([]);
    proposals.applied(8, 4, null);
    expect(refused).toEqual([8, 9]);
  });

  test('after a re-election, a proposal at the same index does not decide the old one (paper, figure 8)', () => {
    const again = (): { readonly proposals: Proposals; readonly told: string[] } => {
      const proposals = new Proposals({ isGapless: true });
      const told: string[] = [];
      for (const term of [3, 5]) {
        proposals.request(term, { waiters: [({ type }) => void told.push(`term ${term} ${type}`)], reads: [null] });
        proposals.accepted(term, 7, term);
        proposals.orphan(0);
      }
      expect(told).toEqual([]);
      return { proposals, told };
    };
    const older = again();
    expect(older.proposals.awaits(7, 3)?.reads).toEqual([null]);
    older.proposals.applied(7, 3, [OK]);
    expect(older.told).toEqual(['term 5 refused', 'term 3 replied']);
    const newer = again();
    newer.proposals.applied(7, 5, [OK]);
    expect(newer.told).toEqual(['term 3 refused', 'term 5 replied']);
    const neither = again();
    neither.proposals.applied(6, 4, null);
    expect(neither.told).toEqual(['term 3 refused']);
    neither.proposals.applied(7, 6, null);
    expect(neither.told).toEqual(['term 3 refused', 'term 5 refused']);
  });

  test('a former leader still replies if the next one commits its entry', () => {
    const { proposals, outcomes } = proposed(7, 3);
    proposals.orphan(1000);
    proposals.expire(1000 + ORPHAN_WAIT_MS - 1);
    expect(outcomes).toEqual([]);
    proposals.applied(7, 3, [OK]);
    expect(outcomes).toEqual([{ type: 'replied', reply: OK }]);
  });

  test('an entry that is neither committed nor replaced in time is unknown, never failed', () => {
    const { proposals, outcomes } = proposed(7, 3);
    proposals.orphan(1000);
    proposals.expire(1000 + ORPHAN_WAIT_MS);
    expect(outcomes).toMatchObject([{ type: 'unknown' }]);
  });

  test('a snapshot that covers its index hides the outcome', () => {
    const { proposals, outcomes } = proposed(7, 3);
    proposals.covered(6);
    expect(outcomes).toEqual([]);
    proposals.covered(7);
    expect(outcomes).toMatchObject([{ type: 'unknown' }]);
  });

  test('a batch that the core did not accept is returned', () => {
    const proposals = new Proposals({ isGapless: true });
    const batch = { waiters: [null], reads: [null] };
    proposals.request(5, batch);
    expect(proposals.refused(5)).toEqual(batch);
    expect(proposals.refused(5)).toBeNull();
    expect(proposals.accepted(5, 1, 1)).toBe(false);
  });
});

describe('S14: the outcome of a forwarded command', () => {
  function begin(): { readonly table: ForwardTable; readonly outcomes: Outcome[]; readonly requests: number[] } {
    const table = new ForwardTable(new RequestNumbers(new SeededRandom(1)));
    const outcomes: Outcome[] = [];
    const note = (outcome: Outcome): void => void outcomes.push(outcome);
    const requests = [1, 2].map(() => table.begin({ type: 'tick' }, LEADER, 3, 0, note).request);
    return { table, outcomes, requests };
  }

  test('is decided by the log if the connection is lost', () => {
    const { table, outcomes, requests } = begin();
    table.unreachable(LEADER, 0);
    table.passed(3);
    expect(outcomes).toEqual([]);
    table.applied(present(requests[0], 'a request'), OK);
    table.passed(4);
    expect(outcomes).toMatchObject([{ type: 'replied', reply: OK }, { type: 'refused' }]);
  });

  test('is unknown if the connection is lost and the log does not decide it in time, or a snapshot replaces the log', () => {
    const { table, outcomes } = begin();
    table.unreachable(OTHER, 0);
    table.expire(ORPHAN_WAIT_MS);
    expect(outcomes).toEqual([]);
    table.unreachable(LEADER, 0);
    table.covered();
    table.passed(4);
    expect(outcomes).toEqual([]);
    table.expire(ORPHAN_WAIT_MS);
    expect(outcomes).toMatchObject([{ type: 'unknown' }, { type: 'unknown' }]);
  });

  test('is a rejection if it was never sent', () => {
    const { table, outcomes, requests } = begin();
    table.notSent(present(requests[0], 'a request'));
    expect(outcomes).toMatchObject([{ type: 'refused', code: 'LOADING' }]);
  });

  test('can only come from the member that was asked, and only once', () => {
    const { table, outcomes, requests } = begin();
    const request = present(requests[0], 'a request');
    table.answered(OTHER, request, { type: 'replied', reply: OK });
    expect(outcomes).toEqual([]);
    table.answered(LEADER, request, { type: 'replied', reply: OK });
    table.answered(LEADER, request, { type: 'unknown', message: 'late' });
    expect(outcomes).toEqual([{ type: 'replied', reply: OK }]);
  });

  test('does not come from an answer to an earlier process: numbers start differently each time', () => {
    const [before, after] = [1, 2].map((seed) => new ForwardTable(new RequestNumbers(new SeededRandom(seed))));
    const asked = (table?: ForwardTable) => table?.begin({ type: 'tick' }, LEADER, 3, 0, () => undefined).request;
    expect(asked(before)).not.toBe(asked(after));
  });

  test('is awaited for FORMER_LEADER_WAIT_MS once there is a new leader', () => {
    const { table, outcomes } = begin();
    table.followed(3, 1000);
    table.expire(1000 + FORMER_LEADER_WAIT_MS);
    expect(outcomes).toEqual([]);
    table.followed(4, 2000);
    table.followed(5, 2500);
    table.expire(2000 + FORMER_LEADER_WAIT_MS - 1);
    expect(outcomes).toEqual([]);
    table.expire(2000 + FORMER_LEADER_WAIT_MS);
    expect(outcomes.map(({ type }) => type)).toEqual(['unknown', 'unknown']);
  });

  test('is awaited for ORPHAN_WAIT_MS if the log of the new leader will tell it', () => {
    const { table, outcomes } = begin();
    table.followed(4, 2000, true);
    table.expire(2000 + ORPHAN_WAIT_MS - 1);
    expect(outcomes).toEqual([]);
    table.passed(4);
    expect(outcomes.map(({ type }) => type)).toEqual(['refused', 'refused']);
  });

  test('is unknown after the deadline', () => {
    const { table, outcomes } = begin();
    table.expire(FORWARD_TIMEOUT_MS - 1);
    expect(outcomes).toEqual([]);
    table.expire(FORWARD_TIMEOUT_MS);
    expect(outcomes.map(({ type }) => type)).toEqual(['unknown', 'unknown']);
  });
});
