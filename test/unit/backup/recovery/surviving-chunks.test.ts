import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { sealBlocks } from '../../../../src/interfaces/s3/chunks/blocks.ts';
import { ChunkStore } from '../../../../src/interfaces/s3/chunks/chunk-store.ts';
import type { ObjectOperation } from '../../../../src/interfaces/s3/objects/operations.ts';
import { collectChunks } from '../../../../src/backup/recovery/surviving-chunks.ts';
import { ByteSource } from '../../../../src/system/byte-source.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import { Driver } from '../../storage/keyspace/driver.ts';

test('a running member replaces the file of a blob that it has reported as damaged (S26)', async () => {
  const [memberId, id, bucket, size] = ['a'.repeat(16), '1'.repeat(32), 'files', 2000];
  const chunk = { blob: id, index: 0, size };
  const intact = () => sealBlocks(chunk, new ByteSource(Readable.from([Buffer.alloc(size, 1)])));
  const driver = new Driver();
  const apply = (operation: ObjectOperation) =>
    driver.apply({ type: 'space', space: 'objects', payload: Buffer.from(JSON.stringify(operation)) });
  apply({ type: 'create-bucket', bucket });
  apply({ type: 'begin', bucket, id, size });
  const content = { id, holders: [memberId], epoch: 0 };
  apply({ type: 'put', bucket, key: 'photo', description: { headers: [] }, conditions: {}, etag: 'etag', content });
  const parts = { disk: new SimulatedDisk(), clusterId: 'cluster', memberId, reserveBytes: 0 };
  await (await ChunkStore.open({ ...parts, reserveBytes: () => 0 })).write(chunk, intact());
  await (await parts.disk.open(`chunks/cluster/${memberId}/11/${id}.0`)).write(100, [Buffer.of(0)]);
  const collect = () => collectChunks({ ...parts, state: driver.state, sources: [intact] });

  expect(await collect()).toMatchObject({ value: { copiedChunks: 0 } });
  apply({ type: 'release', member: memberId, blobs: [id] });
  expect(await collect()).toMatchObject({ value: { copiedChunks: 1, lost: 0 } });
  expect(await (await ChunkStore.inspect(parts.disk, 'cluster')).damageOf(chunk)).toBeNull();
});
