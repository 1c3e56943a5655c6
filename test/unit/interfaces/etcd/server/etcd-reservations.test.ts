import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { Reservations } from '../../../../../src/interfaces/etcd/server/reservations.ts';

test('tasks wait for memory in order, and release it even if they fail', async () => {
  const reservations = new Reservations(10);
  const fail = new Map<number, (error: Error) => void>();
  for (const bytes of [6, 8, 1, 0])
    reservations.run(bytes, async () => new Promise((_resolve, reject) => fail.set(bytes, reject))).catch(() => undefined);
  await nextTurn();
  expect([...fail.keys()].sort()).toEqual([0, 6]);
  fail.get(6)!(new Error('no leader'));
  await nextTurn();
  expect([...fail.keys()].slice(2)).toEqual([8, 1]);
});
