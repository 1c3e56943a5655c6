/** What replicas outside the cluster may see of a member that applies entries before their commit, as with PrimaryReplica (rule S27). */
import { expect, test } from '@jest/globals';
import type { CoreStatus, Entry } from '../../../../../src/replication/consensus/core.ts';
import type { Replica } from '../../../../../src/member/replica/replica.ts';
import { CommittedEntries } from '../../../../../src/interfaces/redis/replication/committed-entries.ts';
import { stateAt } from '../../../storage/keyspace/driver.ts';

function following(waitingBytesMax = 100) {
  const replica = { appliedIndex: 5, state: stateAt(5), register: () => undefined, wake: () => undefined };
  const entries = CommittedEntries.of(replica as unknown as Replica);
  const seen: (string | number)[] = [];
  const listener = {
    onFork: () => void seen.push('clone'),
    onEntry: ({ index }: Entry) => seen.push(index) > 0 && index === 7,
    onGap: () => void seen.push('gap'),
  };
  const stop = entries.follow(listener, waitingBytesMax);
  const apply = (): void =>
    entries.applied({ index: ++replica.appliedIndex, kind: 'command', term: 1, payload: Buffer.alloc(10) });
  const commit = (commitIndex: number): readonly (string | number)[] => {
    entries.settle({ commitIndex } as CoreStatus);
    return seen.splice(0);
  };
  return { entries, apply, commit, stop };
}

test('clones and entries are passed on in order, and only after their commit', () => {
  const { apply, commit, stop } = following();
  for (let count = 0; count < 3; count += 1) apply();
  expect([commit(4), commit(5), commit(7)]).toEqual([[], ['clone'], [6, 7]]);
  apply();
  // Entry 7 has asked for a clone, which has entry 8 already.
  expect([commit(7), commit(9)]).toEqual([[], [8, 'clone', 9]]);
  stop();
  apply();
  expect(commit(10)).toEqual([]);
});

test('an installed snapshot is a gap, and so are too many uncommitted entries', () => {
  const { entries, apply, commit } = following(15);
  entries.installed();
  apply();
  expect(commit(0)).toEqual(['gap']);
  apply();
  expect(commit(0)).toEqual(['gap']);
});
