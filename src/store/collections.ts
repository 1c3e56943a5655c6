/** Creates collections from their stored content. */
import type { Collection, CollectionType, StoredCollection } from './collection.ts';
import { HashValue } from './values/hash.ts';
import { JSON_TYPE, JsonValue } from './values/json.ts';
import { ListValue } from './values/list.ts';
import { SetValue } from './values/set.ts';
import { SortedSetValue } from './values/sorted-set.ts';
import { StreamValue } from './values/stream.ts';
import { VALUE_BYTES_MAX } from './limits.ts';
import { Packed } from './packed.ts';
import { valueOf } from './value.ts';
import type { Value } from './value.ts';

const NO_BYTES = Buffer.alloc(0);

/** The index is the number in a key's record; 0 is a string. Never change or reuse one. */
export const TYPES = ['string', 'hash', 'list', 'set', 'zset', 'stream', JSON_TYPE] as const;

export type ValueType = (typeof TYPES)[number];

const constructors: Readonly<Partial<Record<CollectionType, new (stored: StoredCollection) => Collection>>> = {
  hash: HashValue,
  list: ListValue,
  set: SetValue,
  zset: SortedSetValue,
  stream: StreamValue,
  [JSON_TYPE]: JsonValue,
};

/** Undefined if this build doesn't know the type. */
export function collectionOf(type: CollectionType, stored: StoredCollection): Collection | undefined {
  const Kind = constructors[type];
  return Kind && new Kind(stored);
}

/** A string or a packed collection from its bytes; undefined if they are invalid. */
export function storedValue(type: ValueType, bytes: Buffer, owner: object): Value | undefined {
  if (type === 'string') return bytes.length <= VALUE_BYTES_MAX ? valueOf(bytes, owner) : undefined;
  if (!Packed.isValid(bytes)) return undefined;
  return collectionOf(type, { packed: new Packed(Buffer.from(bytes)), trees: [], header: NO_BYTES });
}
