/** If log records contradict each other, replay reports an error: guessing could lose acknowledged data. */
import { expect, test } from '@jest/globals';
import { errnoOf } from '../../../../src/replication/log/errno.ts';
import { PEER_RECORDS_MAX, rememberPeers, Replay } from '../../../../src/replication/log/replay.ts';
import type { PeerRecord } from '../../../../src/replication/log/types.ts';
import { present } from '../../../../src/base/assert.ts';
import { parseMemberId } from '../../../../src/base/ids.ts';
import { baseAt, entry } from './member.ts';

const ofMember = (number: number): PeerRecord => ({
  id: present(parseMemberId(number.toString(16).padStart(16, '0')), 'a member id'),
  term: 1,
  position: { term: 1, index: number },
});

function threeEntries(): Replay {
  const replay = new Replay(10);
  expect(replay.apply({ type: 'entries', entries: [entry(11, 1), entry(12, 1), entry(13, 2)] })).toBeNull();
  return replay;
}

test('entries that leave a gap or overlap others are rejected', () => {
  expect(threeEntries().apply({ type: 'entries', entries: [entry(15, 2)] })).toBe('entry 15 follows entry 13');
  expect(threeEntries().apply({ type: 'entries', entries: [entry(13, 2)] })).toBe('entry 13 follows entry 13');
});

test('a truncation after the end is rejected; one exactly at the end removes nothing', () => {
  expect(threeEntries().apply({ type: 'truncate', from: 15 })).toBe(
    'a truncation from index 15 is beyond the end of the log (13)',
  );
  const replay = threeEntries();
  expect(replay.apply({ type: 'truncate', from: 14 })).toBeNull();
  expect(replay.lastIndex).toBe(13);
});

test('a truncation removes all entries from its index on, even all of them, and the log continues there', () => {
  const replay = threeEntries();
  expect(replay.apply({ type: 'truncate', from: 12 })).toBeNull();
  expect(replay.entries.map(({ index }) => index)).toEqual([11]);
  expect(replay.apply({ type: 'truncate', from: 8 })).toBeNull();
  expect([replay.floor, replay.lastIndex]).toEqual([7, 7]);
  expect(replay.apply({ type: 'entries', entries: [entry(8, 3)] })).toBeNull();
  expect(replay.lastIndex).toBe(8);
});

test('a snapshot continues a matching log, resets a conflicting one, and is rejected if it leaves a gap', () => {
  const replay = threeEntries();
  expect(replay.after(baseAt(12, 1))).toMatchObject({ entries: [{ index: 13 }], reset: false });
  expect(replay.after(baseAt(10, 1))).toMatchObject({ entries: [{ index: 11 }, { index: 12 }, { index: 13 }], reset: false });
  expect(replay.after(baseAt(12, 2))).toEqual({ entries: [], reset: true });
  expect(replay.after(baseAt(20, 2))).toEqual({ entries: [], reset: true });
  expect(replay.after(baseAt(9, 1))).toBeNull();
});

test('the number of remembered peers is limited, and the least recently updated is dropped', () => {
  const memory = new Map<PeerRecord['id'], PeerRecord>();
  rememberPeers(
    memory,
    Array.from({ length: PEER_RECORDS_MAX }, (_, number) => ofMember(number)),
  );
  rememberPeers(memory, [ofMember(0)]);
  rememberPeers(memory, [ofMember(PEER_RECORDS_MAX)]);
  expect(memory.size).toBe(PEER_RECORDS_MAX);
  expect([memory.has(ofMember(0).id), memory.has(ofMember(1).id), memory.has(ofMember(PEER_RECORDS_MAX).id)]).toEqual([
    true,
    false,
    true,
  ]);
});

test.each([
  ['a word', 'ENOENT', null],
  ['nothing', null, null],
  ['an error of our own', new Error('x'), null],
  ['an error with a number', Object.assign(new Error('x'), { code: 2 }), null],
  ['an error of the system', Object.assign(new Error('x'), { code: 'ENOSPC' }), 'ENOSPC'],
])('the errno name of %s', (_, thrown, name) => {
  expect(errnoOf(thrown)).toBe(name);
});
