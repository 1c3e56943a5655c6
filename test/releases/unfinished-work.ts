/** A checkpoint from the middle of the work that a member does in the background: freeing garbage, and sweeping sorted sets. */
import type { LocalMember } from '../support/local-cluster.ts';
import { countInCheckpoint } from './checkpoint-counts.ts';
import type { Counts } from './checkpoint-counts.ts';
import { connectTo } from './contents.ts';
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

const COUNT = `
const { Key } = await import('./src/store/key.ts');
counts['references to garbage'] = keyspace.pages.garbage.count;
for (const key of ${JSON.stringify(TRIMMED_SETS.map(({ key }) => key))}) {
  const [scores, members] = keyspace.held(new Key(Buffer.from(key), 0)).value.trees;
  counts['leftovers in ' + key] = members.size - scores.size;
}`;

/** What the newest checkpoint of a stopped member leaves to do. @throws if a kind of work is missing */
export function countUnfinishedWork(release: Release, folder: string, lastIndex: number): Counts {
  return countInCheckpoint(release, folder, lastIndex, COUNT);
}
