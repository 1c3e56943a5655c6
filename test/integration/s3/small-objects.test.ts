/** Objects of up to 64 KiB are stored in pages, while the data has room. */
import { randomBytes } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { chunkFiles, S3Client } from '../../support/s3-client.ts';

test('small objects need no files until they take a quarter of the limit for data, and survive a kill', async () => {
  const limits = { dataBytesMax: 4 * 1024 * 1024, cacheBytesMax: 512 * 1024 };
  const cluster = await LocalCluster.create({ program: buildProgram(), members: 1, interfaces: ['s3'], limits });
  try {
    const member = present(cluster.members[0], 'there is one');
    const s3 = new S3Client(member);
    const contents = Array.from({ length: 16 }, () => randomBytes(65_536));
    await s3.ask('PUT /files');
    for (const [at, content] of contents.entries()) {
      const headers = { 'x-amz-meta-note': 'n'.repeat(at % 2 === 0 ? 2000 : 1) };
      expect((await s3.ask(`PUT /files/${at}`, content, headers)).outcome).toBe(200);
    }
    expect(chunkFiles(member)).toHaveLength(4);
    await cluster.kill(member);
    await cluster.start(member);
    await cluster.leader();
    for (const listing of ['GET /files', 'GET /files?versions'])
      expect((await s3.ask(listing)).all('Size')).toEqual(contents.map(() => '65536'));
    for (const [at, content] of contents.entries()) expect((await s3.ask(`GET /files/${at}`)).bytes.equals(content)).toBe(true);
  } finally {
    await cluster.stop();
  }
});
