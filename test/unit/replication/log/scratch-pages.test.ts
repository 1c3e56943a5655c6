import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, jest, test } from '@jest/globals';
import { DiskError } from '../../../../src/replication/log/disk.ts';
import { NodePageFile } from '../../../../src/replication/log/node-page-file.ts';
import { ScratchFile, showScratchFiles } from '../../../../src/replication/log/scratch-pages.ts';
import { PAGE_BYTES } from '../../../../src/storage/pages/layout.ts';

const folder = mkdtempSync(join(tmpdir(), 'scratch-test-'));
const sizes = (): readonly number[] => readdirSync(folder).map((name) => statSync(join(folder, name)).size);

afterAll(() => rmSync(folder, { recursive: true }));

test('a file has no name, unless files are shown: then until it is closed or another process starts', async () => {
  const page = Buffer.alloc(PAGE_BYTES, 7);
  const [hidden, closed, left] = [new ScratchFile(folder), new ScratchFile(folder), new ScratchFile(folder)];
  hidden.write(0, [page]);
  expect(sizes()).toEqual([]);
  showScratchFiles(folder);
  for (const file of [closed, left]) file.write(0, [page]);
  expect(sizes()).toEqual([PAGE_BYTES, PAGE_BYTES]);
  await closed.close();
  expect(sizes()).toEqual([PAGE_BYTES]);
  writeFileSync(join(folder, 'foreign'), '');
  showScratchFiles(folder);
  expect(readdirSync(folder)).toEqual(['foreign']);
  const read = Buffer.alloc(PAGE_BYTES);
  left.read(0, read);
  expect(read.equals(page)).toBe(true);
  await Promise.all([hidden.close(), left.close()]);
});

test('a full scratch space names the field that enlarges it', async () => {
  showScratchFiles(folder);
  const [file, pages, full] = [new ScratchFile(folder), [Buffer.alloc(PAGE_BYTES)], new DiskError('ENOSPC', 'write')];
  jest.spyOn(NodePageFile.prototype, 'writeLater').mockRejectedValueOnce(full);
  jest.spyOn(NodePageFile.prototype, 'write').mockImplementationOnce(() => {
    throw full;
  });
  await expect(file.writeLater(0, pages)).rejects.toMatchObject({
    code: 'ENOSPC',
    message: expect.stringContaining('scratch.size'),
  });
  expect(() => file.write(0, pages)).toThrow('scratch.size');
  await file.close();
});
