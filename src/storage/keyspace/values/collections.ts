/** Creates collections from their stored content. */
import { REFERENCES_MAX } from '../../pages/leaf.ts';
import type { Pages } from '../../pages/pages.ts';
import type { Collection, CollectionType, StoredCollection } from './collection.ts';
import { HashValue } from './hash.ts';
import { JSON_TYPE, JsonValue } from './json.ts';
import { ListValue } from './list.ts';
import { SetValue } from './set.ts';
import { SortedSetValue } from './sorted-set.ts';
import { StreamValue } from './stream.ts';
import { VALUE_BYTES_MAX } from '../limits.ts';
import { Packed } from './packed.ts';
import type { Value } from './value.ts';

const NO_BYTES = Buffer.alloc(0);

/** The index is the number in a key's record; 0 is a string. Never change or reuse one. */
export const TYPES = ['string', 'hash', 'list', 'set', 'zset', 'stream', JSON_TYPE] as const;

export type ValueType = (typeof TYPES)[number];

const constructors: Readonly<Partial<Record<CollectionType, new (pages: Pages, stored: StoredCollection) => Collection>>> = {
  hash: HashValue,
  list: ListValue,
  set: SetValue,
  zset: SortedSetValue,
  stream: StreamValue,
  [JSON_TYPE]: JsonValue,
};

/** More than any kind needs, and little enough for the record of a key. */
export const TREES_MAX = REFERENCES_MAX;
const HEADER_BYTES_MAX = 2048;

/** Undefined if this build doesn't know the type, or can't store such a collection. */
export function collectionOf(type: CollectionType, pages: Pages, stored: StoredCollection): Collection | undefined {
  const Kind = constructors[type];
  return Kind && stored.trees.length <= TREES_MAX && stored.header.length <= HEADER_BYTES_MAX
    ? new Kind(pages, stored)
    : undefined;
}

/** A string or a packed collection from its bytes; undefined if they are invalid. It refers to them until it is stored. */
export function storedValue(type: ValueType, bytes: Buffer, pages: Pages): Value | undefined {
  if (type === 'string') return bytes.length <= VALUE_BYTES_MAX ? bytes : undefined;
  return Packed.isValid(bytes)
    ? collectionOf(type, pages, { packed: new Packed(bytes), trees: [], header: NO_BYTES })
    : undefined;
}
