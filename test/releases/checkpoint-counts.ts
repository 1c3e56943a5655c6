/** Looks into a checkpoint with the code of the release that wrote it, to prove that a sample has what it is meant to have. */
import { execFileSync } from 'node:child_process';
import { assert } from '../../src/base/assert.ts';
import { withSources } from './releases.ts';
import type { Release } from './releases.ts';

export type Counts = Readonly<Record<string, number>>;

const OPEN = `
import { readdirSync, readFileSync } from 'node:fs';
import { CATALOG } from './src/catalog.ts';
import { MemoryPageFile } from './src/disk/memory-page-file.ts';
import { ChecksummedReader, readChunks, readHeader } from './src/disk/snapshot-codec.ts';
import { PageStore } from './src/pages/page-store.ts';
import { openCheckpoint } from './src/store/checkpoint.ts';
const [folder, lastIndex] = process.argv.slice(2);
const snapshots = folder + '/current/snapshots/';
const bytes = readFileSync(snapshots + readdirSync(snapshots).findLast((name) => name.endsWith('.checkpoint')));
let taken = 0;
const reader = new ChecksummedReader(async (length) => bytes.subarray(taken, (taken += length)), bytes.length);
const { base } = await readHeader(reader);
const [file, pages] = [new MemoryPageFile(), readFileSync(folder + '/current/pages')];
for (let at = 0; at < pages.length; at += 4096) file.pages.set(at / 4096, pages.subarray(at, at + 4096));
const checkpoint = Buffer.concat(await Array.fromAsync(readChunks(reader), (chunk) => Buffer.from(chunk)));
const { keyspace } = openCheckpoint(CATALOG, new PageStore(file, { bytesMax: 2 ** 24 }), checkpoint);
const counts = { 'entries to replay': lastIndex - base.index };`;

/**
 * Opens the newest checkpoint of a stopped member.
 * @param script runs in the sources of the release, reads `keyspace`, and adds to `counts`
 * @throws if a count is 0
 */
export function countInCheckpoint(release: Release, folder: string, lastIndex: number, script: string): Counts {
  const words = ['--input-type=module', '-', folder, String(lastIndex)];
  const input = `${OPEN}${script}\nconsole.log(JSON.stringify(counts));`;
  const output = withSources(release, (cwd) => execFileSync(process.execPath, words, { cwd, input, encoding: 'utf8' }));
  const counts = JSON.parse(output) as Counts;
  assert(Math.min(...Object.values(counts)) > 0, `the checkpoint lacks something; try again: ${output}`);
  return counts;
}
