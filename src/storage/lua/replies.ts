/** Converts between the replies of commands and Lua's values, as Redis documents it for RESP2 and RESP3. */
import { assertNever } from '../../base/assert.ts';
import { BufferView } from '../../base/bytes.ts';
import { decimalText } from '../../base/double-text.ts';
import { errorReply, integerReply, NULL, materialize } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { repliedText } from './command-numbers.ts';
import { newString } from './language/memory.ts';
import { beforeZeroByte, toInteger } from './language/numbers.ts';
import { rawSet } from './language/operations.ts';
import { charge, chargeIfOnce, run, ScriptStopped } from './language/run-state.ts';
import { Table } from './language/table.ts';
import type { Value } from './language/values.ts';

const DEPTH_MAX = 100;
/** A table can contain another one many times, and each element becomes an object. */
const ELEMENTS_MAX = 512 * 1024;
/** For a script that runs once, elements count as memory instead. */
const ELEMENT_BYTES = 100;
/** Up to this length, a loop is faster than a call of Node.js. */
const SHORT_BYTES = 12;
const COPIED_BYTES_MAX = 64;
const BLOCK_BYTES = 8192;

export type Protocol = 2 | 3;

export function stringOfBytes(bytes: Uint8Array): string {
  if (bytes.length > SHORT_BYTES)
    return newString(
      (Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)).toString('latin1'),
    );
  let text = '';
  for (let at = 0; at < bytes.length; at += 1) text += String.fromCharCode(bytes[at] ?? 0);
  return text;
}

/** Short strings share a block, like those of `Buffer.from`; a loop fills it faster. */
let block = { memory: new ArrayBuffer(0), bytes: new Uint8Array(0), used: 0 };

export function bytesOfString(text: string): Buffer {
  const { length } = text;
  if (length > COPIED_BYTES_MAX) return Buffer.from(text, 'latin1');
  if (block.used + length > block.bytes.length) {
    const memory = new ArrayBuffer(BLOCK_BYTES);
    block = { memory, bytes: new Uint8Array(memory), used: 0 };
  }
  const { memory, bytes, used } = block;
  for (let at = 0; at < length; at += 1) bytes[used + at] = text.charCodeAt(at);
  block.used += length;
  return new BufferView(memory, used, length);
}

function isAscii(text: string): boolean {
  return !/[^ -~]/.test(text);
}

function stringOfText(text: string): string {
  return newString(isAscii(text) ? text : Buffer.from(text, 'utf8').toString('latin1'));
}

export function textOfString(text: string): string {
  return isAscii(text) ? text : Buffer.from(text, 'latin1').toString('utf8');
}

/** The text of a reply that has one line. */
export function lineOf(text: string): string {
  return isAscii(text) ? text : textOfString(beforeZeroByte(text).replaceAll(/[\r\n]/g, ' '));
}

/** Sizes decide the order of `pairs`, and the order in which tables are created decides their numbers. */
function wrapped(name: string, value: () => Value, size = 1): Table {
  const table = new Table(0, size);
  table.set(name, value());
  return table;
}

function errorTable(message: string): Table {
  const table = wrapped('err', () => stringOfText(message), 4);
  table.set('ignore_error_stats_update', true);
  return table;
}

function arrayOf(items: readonly Reply[], protocol: Protocol): Table {
  const table = new Table(items.length);
  for (let at = 0; at < items.length; at += 1) table.items[at] = valueOfReply(items[at] ?? NULL, protocol);
  charge(items.length >> 1);
  return table;
}

function mapOf(entries: readonly (readonly [Reply, Reply])[]): Table {
  const table = new Table();
  for (const [key, value] of entries) rawSet(table, valueOfReply(key, 3), valueOfReply(value, 3));
  return table;
}

export function valueOfReply(reply: Reply, protocol: Protocol): Value {
  switch (reply.type) {
    case 'bulk':
      return stringOfBytes(reply.bytes);
    case 'integer':
      return Number(reply.value);
    case 'null':
    case 'null-array':
      return protocol === 3 ? undefined : false;
    case 'simple':
      return wrapped('ok', () => stringOfText(reply.text));
    case 'error':
      return errorTable(reply.message);
    case 'boolean':
      return protocol === 3 ? reply.value : Number(reply.value);
    case 'double':
    case 'decimal':
      return protocol === 3
        ? wrapped('double', () => reply.value)
        : (reply.type === 'double' ? repliedText : decimalText)(reply.value);
    case 'big-number':
      return protocol === 3 ? wrapped('big_number', () => reply.text) : reply.text;
    case 'verbatim':
      if (protocol === 2) return stringOfText(reply.text);
      return wrapped('verbatim_string', () => {
        const parts = wrapped('string', () => stringOfText(reply.text), 2);
        parts.set('format', 'txt');
        return parts;
      });
    case 'encoded':
      throw new Error('only a run has encoded replies');
    case 'by-protocol':
      return valueOfReply(protocol === 3 ? reply.resp3 : reply.resp2, protocol);
    case 'lazy':
      return valueOfReply(materialize(reply), protocol);
    case 'array':
    case 'push':
      return arrayOf(reply.items, protocol);
    case 'set':
      if (protocol === 2) return arrayOf(reply.items, protocol);
      return wrapped('set', () => mapOf(reply.items.map((item) => [item, { type: 'boolean', value: true }])));
    case 'map':
    case 'pairs':
    case 'keyed':
      if (reply.type === (protocol === 3 ? 'pairs' : 'keyed'))
        return arrayOf(
          reply.entries.map((items) => ({ type: 'array', items })),
          protocol,
        );
      return protocol === 3 ? wrapped('map', () => mapOf(reply.entries)) : arrayOf(reply.entries.flat(), protocol);
    default:
      return assertNever(reply);
  }
}

/** Converts the result of a script. It reads tables without their metamethods. */
export class ReplyBuilder {
  readonly #protocol: Protocol;
  #elements = 0;
  #bytes = 0;

  constructor(protocol: Protocol) {
    this.#protocol = protocol;
  }

  /** @throws ScriptStopped */
  replyOf(value: Value, depth = 0): Reply {
    if (run.isOnce) this.#count(ELEMENT_BYTES);
    else if (++this.#elements > ELEMENTS_MAX) throw new ScriptStopped('reply');
    charge(8);
    if (depth > DEPTH_MAX) return errorReply('ERR reached lua stack limit');
    if (typeof value === 'string') return { type: 'bulk', bytes: bytesOfString(this.#counted(value)) };
    if (typeof value === 'number') return integerReply(Math.abs(value) < 2 ** 53 ? toInteger(value) : BigInt(toInteger(value)));
    if (typeof value === 'boolean') return this.#protocol === 3 ? { type: 'boolean', value } : value ? integerReply(1) : NULL;
    if (!(value instanceof Table)) return NULL;
    const special = value.nodeCount > 0 ? this.#specialReply(value, depth + 1) : undefined;
    if (special) return special;
    const items: Reply[] = [];
    for (let item = value.get(1); item !== undefined; item = value.get(items.length + 1))
      items.push(this.replyOf(item, depth + 1));
    return { type: 'array', items };
  }

  #count(bytes: number): void {
    if ((this.#bytes += bytes) > run.bytesMax) throw new ScriptStopped('memory');
  }

  #counted(text: string): string {
    this.#count(text.length);
    chargeIfOnce(text.length >> 6);
    return text;
  }

  #specialReply(table: Table, depth: number): Reply | undefined {
    const textAt = (name: string, from: Value = table): string | undefined => {
      const value = from instanceof Table ? from.get(name) : undefined;
      return typeof value === 'string' ? this.#counted(value) : undefined;
    };
    const error = textAt('err');
    if (error !== undefined) return errorReply(lineOf(error));
    const status = textAt('ok');
    if (status !== undefined) return { type: 'simple', text: lineOf(status) };
    const [double, big, verbatim] = [table.get('double'), textAt('big_number'), table.get('verbatim_string') ?? false];
    if (typeof double === 'number') return { type: 'double', value: double };
    if (big !== undefined) return { type: 'big-number', text: beforeZeroByte(big).replaceAll(/[\r\n]/g, ' ') };
    const text = textAt('format', verbatim) === undefined ? undefined : textAt('string', verbatim);
    if (text !== undefined) return { type: 'verbatim', text: textOfString(text) };
    const [map, set] = [table.get('map'), table.get('set')];
    if (map instanceof Table) {
      const entries = Array.from(
        slotsOf(map),
        (slot) => [this.replyOf(map.keyAt(slot), depth), this.replyOf(map.valueAt(slot), depth)] as const,
      );
      return { type: 'map', entries };
    }
    return set instanceof Table
      ? { type: 'set', items: Array.from(slotsOf(set), (slot) => this.replyOf(set.keyAt(slot), depth)) }
      : undefined;
  }
}

export function* slotsOf(table: Table): Generator<number, void, undefined> {
  for (let slot = table.slotAfter(0); slot !== 0; slot = table.slotAfter(slot)) yield slot;
}
