import { expect, test } from '@jest/globals';
import { positionOf, slotOf } from '../../../../../src/storage/keyspace/keys/key.ts';

test('slots match Redis Cluster, and keys with the same hash tag share a slot', () => {
  const slot = (key: string): number => slotOf(Buffer.from(key));
  expect([slot('123456789'), slot('foo')]).toEqual([12_739, 12_182]);
  expect(slot('{foo}.a')).toBe(slot('foo'));
  expect(slot('{}foo')).not.toBe(slot('foo'));
});

test('keys are ordered by slot, so that each slot is one range of the keyspace', () => {
  const keys = Array.from({ length: 1000 }, (_, at) => Buffer.from(`key:${at}`));
  const slots = keys.sort((left, right) => positionOf(left) - positionOf(right)).map(slotOf);
  expect(slots).toEqual([...slots].sort((left, right) => left - right));
});
