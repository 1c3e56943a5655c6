import { tmpdir } from 'node:os';
import { expect, test } from '@jest/globals';
import { Spool } from '../../../../src/tools/import/spool.ts';

test('a spool returns everything in order, also what did not fit into memory', async () => {
  const spool = new Spool(tmpdir());
  const chunk = (index: number): Buffer => Buffer.alloc(1024 * 1024, index);
  let [written, read] = [0, 0];
  for (const count of [20, 3, 30]) {
    for (let index = 0; index < count; index += 1) spool.write(chunk((written += 1)));
    // Leave something, so that the next turn writes behind it.
    while (spool.bytes > 2 * 1024 * 1024) {
      const bytes = await spool.read();
      for (let at = 0; at < (bytes?.length ?? 0); at += 1024) {
        expect(bytes?.[at]).toBe(Math.floor((read + at) / (1024 * 1024)) + 1);
      }
      read += bytes?.length ?? 0;
    }
  }
  spool.end(new Error('lost'));
  while (spool.bytes > 0) read += (await spool.read())?.length ?? 0;
  expect(read).toBe(53 * 1024 * 1024);
  await expect(spool.read()).rejects.toThrow('lost');
  spool.close();
});
