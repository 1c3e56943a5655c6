import { createHash } from 'node:crypto';
import { inflateRawSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { deflateInPool } from '../../../../src/replication/log/node-deflate.ts';

test('each block is complete and independent, however many are compressed at once by reused streams', async () => {
  const lengths = [1, 100, 16_384, 32_763, 32_768, 300_000];
  for (let round = 0; round < 3; round += 1) {
    const blocks = Array.from({ length: 60 }, (_, at) => {
      const noise = createHash('shake128', { outputLength: lengths[(at + round) % lengths.length] }).update(String(at));
      return at % 5 === 0 ? Buffer.from(noise.digest('hex')) : noise.digest();
    });
    const deflated = await Promise.all(blocks.map(deflateInPool));
    expect(blocks.filter((block, at) => !inflateRawSync(deflated[at] ?? '').equals(block))).toHaveLength(0);
  }
});
