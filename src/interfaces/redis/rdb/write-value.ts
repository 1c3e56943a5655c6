/** Writes values as Redis does, each in the oldest format that can hold it. A new type needs a case in `formOf`. */
import { assertNever } from '../../../base/assert.ts';
import { Collection } from '../../../storage/keyspace/values/collection.ts';
import { valuePieces } from '../../../storage/keyspace/values/value.ts';
import type { StringValue, Value } from '../../../storage/keyspace/values/value.ts';
import { HashValue } from '../../../storage/keyspace/values/hash.ts';
import { JSON_TYPE } from '../../../storage/keyspace/values/json.ts';
import type { JsonValue } from '../../../storage/keyspace/values/json.ts';
import type { ListValue } from '../../../storage/keyspace/values/list.ts';
import type { SetValue } from '../../../storage/keyspace/values/set.ts';
import type { SortedSetValue } from '../../../storage/keyspace/values/sorted-set.ts';
import type { StreamValue } from '../../../storage/keyspace/values/stream.ts';
import { Crc64 } from './crc64.ts';
import { writeJson } from './json.ts';
import { RdbOutput } from './output.ts';
import { writeStream } from './write-stream.ts';

/**
 * Who will read the data. It only matters for the deadlines of hash fields: Redis 7.4 and Valkey 9 can't read each other's, and `common`
 * leaves them out.
 */
export const DIALECTS = ['redis', 'valkey', 'common'] as const;
export type Dialect = (typeof DIALECTS)[number];

/** Versions of the format, by the first server that reads them. */
export const RDB_VERSION = { redis5: 9, redis7: 10, redis74: 12, valkey9: 80 } as const;

/** The type of JSON documents. Only a server with a JSON module reads them. */
export const MODULE_TYPE = 7;

/** Pauses now and then, so that the caller can take the output and let other work run. */
export type Writing = Iterable<void>;

export interface RdbForm {
  /** As in `rdb.h`. */
  readonly type: number;
  readonly version: number;
  readonly write: (out: RdbOutput) => Writing;
}

/** The value must not change until it is written. */
export function formOf(value: Value, dialect: Dialect): RdbForm {
  if (!(value instanceof Collection)) {
    return { type: 0, version: RDB_VERSION.redis5, write: (out) => writeString(out, value) };
  }
  const { type } = value;
  switch (type) {
    case 'list':
      return counted(1, value as ListValue, (out, element: Buffer) => out.string(element));
    case 'set':
      return counted(2, value as SetValue, (out, member: Buffer) => out.string(member));
    case 'zset':
      return counted(5, value as SortedSetValue, (out, { member, score }) => out.string(member).double(score));
    case 'hash':
      return hashForm(value as HashValue, dialect);
    case 'stream':
      return { type: 19, version: RDB_VERSION.redis7, write: (out) => writeStream(out, value as StreamValue) };
    case JSON_TYPE:
      return { type: MODULE_TYPE, version: RDB_VERSION.redis5, write: (out) => writeJson(out, value as JsonValue) };
    default:
      return assertNever(type);
  }
}

function* writeString(out: RdbOutput, value: StringValue): Writing {
  out.number(value.length);
  for (const piece of valuePieces(value)) if (out.raw(piece).isFull) yield;
}

function hashForm(hash: HashValue, dialect: Dialect): RdbForm {
  const earliestMs = hash.firstDeadlineMs;
  if (earliestMs === null || dialect === 'common')
    return counted(4, hash, (out, [field, value]) => out.string(field).string(value));
  if (dialect === 'valkey') {
    const form = counted(22, hash, (out, [field, value]) =>
      out
        .string(field)
        .string(value)
        .time(hash.deadlineOf(field) ?? -1),
    );
    return { ...form, version: RDB_VERSION.valkey9 };
  }
  // Redis stores the earliest deadline, and for each field the distance from it plus one, or 0.
  const { type, write } = counted(24, hash, (out, [field, value]) => {
    out.number((hash.deadlineOf(field) ?? earliestMs - 1) - earliestMs + 1);
    out.string(field).string(value);
  });
  return { type, version: RDB_VERSION.redis74, write: (out) => write(out.time(earliestMs)) };
}

/** The value without the fields that have expired at this time. */
export function visibleAt(nowMs: number, value: Value): Value {
  return value instanceof HashValue ? value.asOf(nowMs) : value;
}

/** The number of elements, and then each of them. */
function counted<Element>(
  type: number,
  collection: { readonly size: number; from(): Iterable<Element> },
  writeElement: (out: RdbOutput, element: Element) => unknown,
): RdbForm {
  function* write(out: RdbOutput): Writing {
    out.number(collection.size);
    for (const element of collection.from()) {
      writeElement(out, element);
      if (out.isFull) yield;
    }
  }
  return { type, version: RDB_VERSION.redis5, write };
}

/**
 * The payload of DUMP: the type and the value, then the version and a checksum.
 *
 * @param spend called for each piece; if it returns false, the result is null
 */
export function dumpOf(value: Value, dialect: Dialect, spend: (bytes: number) => boolean): Buffer | null {
  const { type, version, write } = formOf(value, dialect);
  const [out, checksum] = [new RdbOutput().byte(type), new Crc64()];
  const pieces: Buffer[] = [];
  const keepPieces = (): boolean =>
    out.take().every((piece) => {
      checksum.update(piece);
      pieces.push(piece);
      return spend(piece.length);
    });
  for (const _pause of write(out)) if (!keepPieces()) return null;
  out.byte(version).byte(0);
  return keepPieces() ? Buffer.concat([...pieces, checksum.digest()]) : null;
}
