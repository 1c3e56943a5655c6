import { expect, test } from '@jest/globals';
import { startQuorate } from '../import/import-servers.ts';

test('used_memory is the size that maxmemory limits', async () => {
  const server = await startQuorate();
  expect(await server.run('INFO memory')).not.toMatch(/NaN|Infinity/);
  await server.run('SET name ann');
  expect(await server.run('INFO memory')).toContain(`used_memory:${await server.run('MEMORY USAGE name')}\r\n`);
});
