import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { prepareCommand } from '../../../../../src/interfaces/redis/command-table.ts';
import { keepCommand } from '../../../../../src/interfaces/redis/sessions/packed-command.ts';
import { Transaction } from '../../../../../src/interfaces/redis/sessions/transaction.ts';

test('a command that had to wait has the same arguments, keys and database', () => {
  const words = ['MGET', 'a', '', 'long key'].map((word) => Buffer.from(word));
  const command = prepareCommand(words, 1, 3);
  if (command.type !== 'command') throw new Error(command.type);
  const { definition, arguments: restored, keys, database } = keepCommand(command, true)();
  expect([definition, restored, keys, database]).toEqual([command.definition, words, command.keys, 3]);
});

test('a transaction with many queued keys needs less memory than it counts', () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const usedBytes = (): number => {
    collect();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    return heapUsed + arrayBuffers;
  };
  const keys = Array.from({ length: 10_000 }, (_, number) => Buffer.from(`k${number}`));
  const command = prepareCommand([Buffer.from('MGET'), ...keys], 1, 0);
  if (command.type !== 'command') throw new Error(command.type);
  const transaction = new Transaction();
  const before = usedBytes();
  for (let count = 0; count < 10; count += 1) transaction.queueData(command);
  expect(usedBytes() - before).toBeLessThan(transaction.bytes);
});
