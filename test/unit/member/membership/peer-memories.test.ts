import { describe, expect, test } from '@jest/globals';
import { isOutdatedVolume, PeerRecords } from '../../../../src/member/membership/peer-memories.ts';
import { configurationOf, idOf, member, RaftMember } from '../../../support/raft-member.ts';

describe('S12: an old copy of a disk', () => {
  const own = { term: 6, termAtStart: 5, last: { term: 4, index: 100 } };
  test.each([
    ['the same position', { term: 5, position: { term: 4, index: 100 } }, false],
    ['an older position', { term: 5, position: { term: 4, index: 99 } }, false],
    ['a higher index of an older term: it was truncated since', { term: 5, position: { term: 3, index: 500 } }, false],
    ['a higher index of the same term', { term: 5, position: { term: 4, index: 101 } }, true],
    ['a higher entry term', { term: 5, position: { term: 5, index: 1 } }, true],
    ['a higher position before the term that the disk had at the start', { term: 4, position: { term: 4, index: 101 } }, false],
    ['a higher current term', { term: 7, position: { term: 1, index: 1 } }, true],
  ])('is detected if a peer remembers %s', (_what, remembered, expected) => {
    expect(isOutdatedVolume(own, remembered)).toBe(expected);
  });
});

test('S12: what a member acknowledged in an earlier term is forgotten when it leads a later one', () => {
  const memories = new PeerRecords([]);
  const one = new RaftMember(1, { configuration: configurationOf([1, 2, 3]) }).lead(2);
  memories.observe(one.status);
  expect(memories.of(idOf(2))).toEqual({ term: 1, position: { term: 1, index: 1 } });
  one.receive(2, { type: 'heartbeat-request', term: 2, commit: 0, context: 0 });
  expect(one.status.leader).toEqual(member(2));
  memories.observe(one.status);
  expect(memories.of(idOf(2))).toEqual({ term: 2, position: { term: 0, index: 0 } });
});
