/** What a leader sends to a member that is far behind. */
import { expect, test } from '@jest/globals';
import { ENTRIES_PER_APPEND_MAX } from '../../../../../src/replication/consensus/common/log.ts';
import { idOf, OPTIONS, RaftMember } from '../../../../support/raft-member.ts';

/** Member 3 has the first entry, and the next ones are only on the leader's disk. */
function withEntriesOnDisk(): RaftMember {
  const one = new RaftMember(1).lead(2);
  for (let count = 0; count < 5; count += 1) one.propose();
  one.persist();
  one.acknowledge(2, 6);
  one.step({ type: 'log-kept', after: 0 });
  one.step({ type: 'compact', through: 6 });
  expect(one.acknowledge(3, 1)).toMatchObject({ entriesToRead: [{ to: idOf(3), from: 2 }], snapshotsToSend: [] });
  return one;
}

test('an entry from the disk is only sent if it is the one that was committed', () => {
  const one = withEntriesOnDisk();
  const { term } = one.status;
  const entries = [term, term - 1].map(
    (its, at) => ({ index: 2 + at, term: its, kind: 'command', payload: Buffer.of(at) }) as const,
  );
  expect(one.step({ type: 'entries-read', to: idOf(3), from: 2, entries })).toMatchObject({
    messages: [{ message: { previous: { term, index: 1 }, entries: [entries[0]] } }],
    entriesToRead: [{ from: 3 }],
  });
});

test('a member gets a snapshot if its next entry is unreadable', () => {
  const { snapshotsToSend } = withEntriesOnDisk().step({ type: 'entries-read', to: idOf(3), from: 2, entries: [] });
  expect(snapshotsToSend).toMatchObject([{ to: { id: idOf(3) }, indexMin: 2 }]);
});

test('a backlog of small entries is sent in parts, so that no step of the leader takes long', () => {
  const one = new RaftMember(1, { options: { appendBytesMax: 1_000_000, uncommittedBytesMax: 1_000_000 } }).lead(2);
  for (let count = 0; count < 1000; count += 1) one.propose();
  const sent = one.acknowledge(3, 1).messages.filter(({ to }) => to.id === idOf(3));
  const lengths = sent.flatMap(({ message }) => (message.type === 'append-request' ? [message.entries.length] : []));
  expect(lengths).toEqual(Array.from({ length: OPTIONS.inflightAppendsMax }, () => ENTRIES_PER_APPEND_MAX));
});
