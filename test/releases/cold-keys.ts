/** A checkpoint with several layers of cold keys, and with marks of deleted keys in the layers and above them. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalMember } from '../support/local-cluster.ts';
import { countInCheckpoint } from './checkpoint-counts.ts';
import type { Counts } from './checkpoint-counts.ts';
import { writeRedis } from './contents.ts';
import type { Words } from './redis-data.ts';
import type { Release } from './releases.ts';

const KEYS = 2400;
const FAR_FUTURE_MS = 4_000_000_000_000;
const COOLING_MS = 2000;

const coldKey = (number: number): string => `cold:${number}`;

/** Every type that fits into a layer, and strings of up to four pages. */
function* store(number: number, round: string): Iterable<Words> {
  const key = coldKey(number);
  const text = (length: number): string => `${round} ${number} `.repeat(length).slice(0, length);
  const writes: readonly Words[] = [
    ['SET', key, text(500)],
    ['SET', key, text(3000 + 5 * number)],
    ['HSET', key, round, text(60), 'number', number],
    ['RPUSH', key, round, text(60)],
    ['SADD', key, round, text(60)],
    ['ZADD', key, number, text(60), -1, round],
    ['JSON.SET', key, '$', JSON.stringify({ round, number, text: text(450) })],
  ];
  yield* writes.slice(number % writes.length).slice(0, 1);
  if (number % 5 === 0) yield ['PEXPIREAT', key, FAR_FUTURE_MS + number];
}

const numbers = (first: number, step: number, end: number): readonly number[] =>
  Array.from({ length: Math.ceil((end - first) / step) }, (_, at) => first + at * step);
const stores = (keys: readonly number[], round: string): readonly Words[] => keys.flatMap((key) => [...store(key, round)]);
const deletes = (keys: readonly number[]): readonly Words[] => keys.map((key) => ['DEL', coldKey(key)]);

/** The member needs a cache that is much smaller than this data. */
export async function saveColdKeys(member: LocalMember): Promise<void> {
  await writeRedis(member, stores(numbers(0, 1, KEYS), 'first'));
  await sleep(COOLING_MS);
  await writeRedis(member, [...deletes(numbers(0, 40, KEYS)), ...stores(numbers(1, 40, KEYS), 'second')]);
  await writeRedis(member, stores(numbers(KEYS, 1, 1.25 * KEYS), 'second'));
  await sleep(COOLING_MS);
  await writeRedis(member, [...deletes(numbers(2, 200, KEYS)), ['SAVE']]);
  // The log deletes cold keys, and brings back keys that have marks.
  await writeRedis(member, [...deletes(numbers(3, 200, KEYS)), ...stores(numbers(0, 400, KEYS), 'third')]);
}

const COUNT = `
const { DELETED, showInBlock } = await import('./src/layers/block.ts');
const { layerAt } = await import('./src/layers/directory.ts');
const { blockCountOf, readBlock } = await import('./src/layers/layer.ts');
const { Place } = await import('./src/pages/place.ts');
const { top, directory } = keyspace.allDatabases[0].records;
const all = (tree, read) => Array.from({ length: tree.size }, (_, rank) => read(tree.locateRank(rank)));
const [layers, tags, place] = [all(directory.tree, (each) => layerAt(each, true)), [], new Place()];
for (const layer of layers)
  for (let number = 0; number < blockCountOf(layer); number += 1)
    for (let at = 0, block = readBlock(keyspace.pages, layer, number); at < block.length; at = place.end)
      tags.push(showInBlock(place, block, at).tag);
counts['layers above others'] = layers.filter(({ depth }) => depth > 0).length;
counts['records in layers'] = tags.length;
counts['marks in layers'] = tags.filter((tag) => tag === DELETED).length;
counts['marks in the top'] = all(top, ({ tag }) => tag).filter((tag) => tag === DELETED).length;`;

/** @throws if the newest checkpoint of this stopped member lacks layers or marks */
export function countColdKeys(release: Release, folder: string, lastIndex: number): Counts {
  return countInCheckpoint(release, folder, lastIndex, COUNT);
}
