import { createHash } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { MemberClient } from '../../support/member-client.ts';
import { NodeGroup } from '../../support/node-group.ts';

const valueOf = (key: string): string => createHash('shake128', { outputLength: 300 }).update(key).digest('base64');

test('beside many durable keys on disk, an eviction reads only a few pages', async () => {
  const group = await NodeGroup.create(1, { cacheBytesMax: 1024 * 1024 });
  const member = present(group.leader(), 'a leader');
  const { state } = group.servingOf(member).replica;
  let count = 0;
  const add = async (prefix: string, batches: number, size: number, ...options: string[]): Promise<void> => {
    for (let batch = 0; batch < batches; batch += 1) {
      const keys = Array.from({ length: size }, () => `${prefix}${(count += 1)}`);
      const words = keys.flatMap((key) => [key, valueOf(key)]);
      expect(await group.run(member, size === 1 ? 'SET' : 'MSET', ...words, ...options)).toBe('OK');
    }
  };
  await add('order:', 80, 100);
  await add('cache:', 150, 1, 'EX', '9999');
  await new MemberClient(group, member).send(`CONFIG SET maxmemory-policy volatile-lru maxmemory ${state.dataBytes}`);
  await add('cache:', 200, 1, 'EX', '9999');
  const { counts } = state.pages.cache;
  const before = counts.misses + counts.readAhead;
  await add('cache:', 200, 1, 'EX', '9999');
  expect(state.keys).toBeLessThan(8000 + 160);
  expect((counts.misses + counts.readAhead - before) / 200).toBeLessThan(3);
});
