/** JSON documents as values of the modules RedisJSON and valkey-json. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { piecesOf } from '../../../storage/keyspace/json/nodes.ts';
import { arrayText, objectText } from '../../../storage/keyspace/json/text.ts';
import { JSON_DEPTH_MAX } from '../../../storage/keyspace/limits.ts';
import type { JsonValue } from '../../../storage/keyspace/values/json.ts';
import { finiteText, textOfCbor } from './cbor.ts';
import { PIECE_BYTES } from './output.ts';
import type { RdbOutput } from './output.ts';

/** An integer, a double or a string. */
export type ModuleItem = bigint | number | Buffer;

/** The name ReJSON-RL with version 3, which all versions of both modules since RedisJSON 2.0 read. */
const TEXT_ID = 0x45e25238df912c03n;
const [END, STRING] = [0, 5];

export const JSON_VERSIONS: readonly number[] = [0, 2, 3, 4];
/** Converting more than this could exceed the longest string. */
const CBOR_BYTES_MAX = 64 * 1024 * 1024;

export function* writeJson(out: RdbOutput, document: JsonValue): Iterable<void> {
  // The length comes first.
  const pieces: Buffer[] = [];
  let open = '';
  for (const piece of piecesOf(document.root)) {
    open += piece;
    if (open.length < PIECE_BYTES) continue;
    pieces.push(Buffer.from(open, 'latin1'));
    open = '';
    yield;
  }
  out.number(TEXT_ID).number(STRING);
  out.number(pieces.reduce((sum, { length }) => sum + length, open.length));
  for (const piece of pieces) {
    out.raw(piece);
    yield;
  }
  out.raw(Buffer.from(open, 'latin1')).number(END);
}

/** The text is not checked yet. @param version one of JSON_VERSIONS. @throws MalformedBytesError */
export function jsonOfItems(version: number, items: readonly ModuleItem[]): Buffer {
  if (version === 0) return Buffer.from(nodeText(items.values(), 0), 'latin1');
  const bytes = stringIn(items[0]);
  if (version < 4) return bytes;
  if (bytes.length > CBOR_BYTES_MAX)
    throw new MalformedBytesError(`a JSON document has more than ${CBOR_BYTES_MAX} bytes of CBOR`);
  return Buffer.from(textOfCbor(bytes), 'latin1');
}

function damaged(): MalformedBytesError {
  return new MalformedBytesError('a JSON document is damaged');
}

function stringIn(item: ModuleItem | undefined): Buffer {
  if (!Buffer.isBuffer(item)) throw damaged();
  return item;
}

/** The tags of version 0, in which RedisJSON 1 stores each node. */
const NODE = { null: 1n, string: 2n, number: 4n, integer: 8n, boolean: 16n, object: 32n, array: 64n, member: 128n } as const;

function nodeText(items: Iterator<ModuleItem, undefined>, depth: number): string {
  const tag = items.next().value;
  if (tag === NODE.null) return 'null';
  const item = items.next().value;
  if (tag === NODE.string) return JSON.stringify(stringIn(item).toString('latin1'));
  if (tag === NODE.boolean) return String(stringIn(item).toString('latin1', 0, 1) === '1');
  if (tag === NODE.number && typeof item === 'number') return finiteText(item);
  if (typeof item !== 'bigint') throw damaged();
  if (tag === NODE.integer) return String(BigInt.asIntN(64, item));
  if ((tag !== NODE.array && tag !== NODE.object) || depth === JSON_DEPTH_MAX) throw damaged();
  const children: (readonly [string, string])[] = [];
  while (children.length < item) {
    if (tag === NODE.object && items.next().value !== NODE.member) throw damaged();
    const name = tag === NODE.object ? JSON.stringify(stringIn(items.next().value).toString('latin1')) : '';
    children.push([name, nodeText(items, depth + 1)]);
  }
  return tag === NODE.object ? objectText(children) : arrayText(children.map(([, text]) => text));
}
