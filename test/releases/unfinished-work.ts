/** A checkpoint from the middle of the work that a member does in the background: freeing garbage, and sweeping sorted sets. */
import { execFileSync } from 'node:child_process';
import { assert } from '../../src/base/assert.ts';
import type { LocalMember } from '../support/local-cluster.ts';
import { connectTo } from './contents.ts';
import { withSources } from './releases.ts';
import type { Release } from './releases.ts';

/** The member `m<n>` has the score n, and the first ones are removed. `resting` has too few leftovers for a sweep. */
export const TRIMMED_SETS = [
  { key: 'resting', members: 34_000, removed: 513 },
  { key: 'sweeping', members: 12_000, removed: 11_000 },
] as const;

const ADD_MEMBERS = "for n = 0, ARGV[1] - 1 do redis.call('ZADD', KEYS[1], n, 'm' .. n) end";
const PUSH_ELEMENTS = "for n = 1, 12000 do redis.call('RPUSH', KEYS[1], string.rep('x', 1000)) end";

export async function saveUnfinishedWork(member: LocalMember): Promise<void> {
  const client = await connectTo(member);
  for (const { key, members } of TRIMMED_SETS) await client.ask('EVAL', ADD_MEMBERS, 1, key, members);
  await client.ask('EVAL', PUSH_ELEMENTS, 1, 'garbage');
  await client.ask('SAVE');
  for (const { key, removed } of TRIMMED_SETS) await client.ask('ZREMRANGEBYRANK', key, 0, removed - 1);
  // In one entry with the ranges, the list would be freed at once.
  await Promise.all([client.ask('DEL', 'garbage'), client.ask('SAVE')]);
  client.close();
}

/** It runs in the sources of the release. */
const COUNT = `
import { readdirSync, readFileSync } from 'node:fs';
import { CATALOG } from './src/catalog.ts';
import { MemoryPageFile } from './src/disk/memory-page-file.ts';
import { ChecksummedReader, readChunks, readHeader } from './src/disk/snapshot-codec.ts';
import { PageStore } from './src/pages/page-store.ts';
import { openCheckpoint } from './src/store/checkpoint.ts';
import { Key } from './src/store/key.ts';
const [folder, lastIndex, ...keys] = process.argv.slice(2);
process.chdir(folder + '/current');
const bytes = readFileSync('snapshots/' + readdirSync('snapshots').findLast((name) => name.endsWith('.checkpoint')));
let taken = 0;
const reader = new ChecksummedReader(async (length) => bytes.subarray(taken, (taken += length)), bytes.length);
const { base } = await readHeader(reader);
const [file, pages] = [new MemoryPageFile(), readFileSync('pages')];
for (let at = 0; at < pages.length; at += 4096) file.pages.set(at / 4096, pages.subarray(at, at + 4096));
const checkpoint = Buffer.concat(await Array.fromAsync(readChunks(reader), (chunk) => Buffer.from(chunk)));
const { keyspace } = openCheckpoint(CATALOG, new PageStore(file, { bytesMax: 2 ** 24 }), checkpoint);
const counts = { 'entries to replay': lastIndex - base.index, 'references to garbage': keyspace.pages.garbage.count };
for (const key of keys) {
  const [scores, members] = keyspace.held(new Key(Buffer.from(key), 0)).value.trees;
  counts['leftovers in ' + key] = members.size - scores.size;
}
console.log(JSON.stringify(counts));`;

/** What the newest checkpoint of a stopped member leaves to do. @throws if a kind of work is missing */
export function countUnfinishedWork(release: Release, folder: string, lastIndex: number): Readonly<Record<string, number>> {
  const words = ['--input-type=module', '-', folder, String(lastIndex), ...TRIMMED_SETS.map(({ key }) => key)];
  const output = withSources(release, (cwd) => execFileSync(process.execPath, words, { cwd, input: COUNT, encoding: 'utf8' }));
  const counts = JSON.parse(output) as Record<string, number>;
  assert(Math.min(...Object.values(counts)) > 0, `the member finished its work before the checkpoint; try again: ${output}`);
  return counts;
}
