import { expect, test } from '@jest/globals';
import { siteState } from '../../../../../src/api/site-calls.ts';
import { continues, withBranch } from '../../../../../src/storage/keyspace/changes/site-history.ts';
import type { SitePosition } from '../../../../../src/storage/keyspace/changes/site-history.ts';

const RECORD = { history: '0123456789abcdef', epoch: 1_800_000_000_000, site: 'east', cluster: null };
const RELEASED: SitePosition = { record: RECORD, link: { term: 1, count: 50_000_000_000 } };

function nextTerm({ record, link }: SitePosition): SitePosition {
  const term = link.term + 1;
  return { record: withBranch(record!, link, term, 2_000_000_000 + term), link: { term, count: link.count + 10 } };
}

test('a history proves five changes of the leader, and stays short enough for release 0.3.0', () => {
  const first = nextTerm(RELEASED);
  const later = [first];
  for (let count = 0; count < 12; count += 1) later.push(nextTerm(later.at(-1)!));
  expect(later.findIndex((each) => !continues(each, first))).toBeGreaterThanOrEqual(6);
  for (const { record } of later)
    expect(siteState.shape.stateHash.safeParse(`${record?.history}-${record?.epoch}`).success).toBe(true);
});

test('nothing is proven about entries of a leader that began no branch', () => {
  expect(continues(nextTerm(RELEASED), RELEASED)).toBe(false);
  const first = nextTerm(RELEASED);
  const rolledBack = { ...first, link: { term: first.link.term + 1, count: first.link.count + 10 } };
  expect(continues(nextTerm(rolledBack), first)).toBe(false);
});
