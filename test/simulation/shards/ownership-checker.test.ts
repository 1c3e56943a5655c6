import { expect, test } from '@jest/globals';
import { ShardState } from '../../../src/storage/keyspace/shard/shard-state.ts';
import { SlotMap } from '../../../src/base/slots.ts';
import { OwnershipChecker } from './ownership-checker.ts';

const SLOTS = { first: 100, last: 199 };

/** @param owner the shard that got the slots in epoch 1, as far as this one knows */
function stateOf(number: number, owner?: number): ShardState {
  const map = SlotMap.initial.merge(owner === undefined ? [] : [{ ...SLOTS, shard: owner, epoch: 1 }]);
  return new ShardState({ number, directory: { id: 'id', shards: [] }, map, outgoing: null, incoming: null });
}

const sealed = stateOf(0).with({ outgoing: { target: 1, slots: [SLOTS], epoch: 1, phase: 'sealed' } });

function observing(...states: readonly ShardState[]): OwnershipChecker {
  const checker = new OwnershipChecker();
  for (const [index, state] of states.entries()) checker.observe(state.number, index + 1, state);
  return checker;
}

test.each([
  ['a take-over without a seal', [stateOf(0), stateOf(1, 1)], 'shards 0 and 1 both serve slots 100-199'],
  ['slots that are given up before the take-over', [stateOf(1), stateOf(0, 1)], 'no shard owns slots 100-199'],
  ['two decisions for one epoch', [sealed, stateOf(1, 1), stateOf(0, 0)], 'both got slots 100-199 in epoch 1'],
])('the checker reports %s', (_, states, message) => {
  expect(() => observing(...states)).toThrow(message);
});

test('the checker reports the removal of a shard that owns slots', () => {
  const checker = observing(sealed, stateOf(1, 1), stateOf(0, 1));
  expect(() => checker.remove(1)).toThrow('no shard owns slots 100-199');
});

test('the checker accepts a follower that has not applied the seal yet', () => {
  const checker = observing(stateOf(0), sealed, stateOf(1, 1));
  checker.observe(0, 1, stateOf(0));
  expect(checker.stateOf(0)).toBe(sealed);
});
