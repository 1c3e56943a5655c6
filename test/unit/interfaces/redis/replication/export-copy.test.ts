import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { createRdbFile, exportState } from '../../../../../src/tools/import/export.ts';
import { rdbFile } from '../../../../../src/interfaces/redis/rdb/write-file.ts';
import { Driver, stateAt } from '../../../storage/keyspace/driver.ts';

const folder = mkdtempSync(join(tmpdir(), 'export-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['REDIS0009', 'valkey', 'SADD s a'],
  ['REDIS0010', 'redis', 'XADD s * a 1'],
  ['REDIS0012', 'redis', 'HSETEX h EX 100 FIELDS 1 a 1'],
  ['VALKEY080', 'valkey', 'HSETEX h EX 100 FIELDS 1 a 1'],
  ['REDIS0009', 'common', 'HSETEX h EX 100 FIELDS 1 a 1'],
] as const)('an export reads the data once, and writes %s for %s after %s', async (format, dialect, line) => {
  const driver = new Driver(stateAt(5));
  driver.run('MSET', ...Array.from({ length: 2000 }, (_, at) => String(at).padEnd(400)));
  driver.line(line);
  const [{ counts }, path] = [driver.state.pages.cache, join(folder, 'dump.rdb')];
  const start = counts.misses;
  driver.read('SCAN 0 COUNT 5000');
  const scanned = counts.misses;
  const exported = await createRdbFile(path, (file) => exportState(driver.state, { dialect }, file));
  expect(counts.misses - scanned).toBeLessThan(1.3 * (scanned - start));
  const ordinary = Buffer.concat([...rdbFile(driver.state.fork(), { dialect, hasKeys: true, hasFunctions: true })]);
  expect(readFileSync(path).equals(ordinary)).toBe(true);
  expect(exported).toMatchObject({ format, keys: 1001, fileBytes: ordinary.length });
  // That is what an older member sends.
  expect(await createRdbFile(path, (file) => file.writeFile(ordinary))).toEqual(exported);
});
