/** The format in which replies pass between TypeScript and Lua: a tag, then the value (see scripts/lua/engine.c). */
import { assertNever } from '../shared/assert.ts';
import { NULL, decimalText, doubleText } from '../shared/reply.ts';
import type { Reply } from '../shared/reply.ts';

const TAG = {
  null: 0,
  integer: 1,
  bulk: 2,
  simple: 3,
  error: 4,
  double: 5,
  true: 6,
  false: 7,
  verbatim: 8,
  array: 9,
  map: 10,
  set: 11,
  'big-number': 12,
  pairs: 13,
  keyed: 14,
  'null-array': 15,
} as const;

const TRUE: Reply = { type: 'boolean', value: true };
const FALSE: Reply = { type: 'boolean', value: false };

export function replyBytes(reply: Reply): number {
  switch (reply.type) {
    case 'null':
    case 'null-array':
    case 'boolean':
      return 1;
    case 'integer':
      return 9;
    case 'bulk':
      return 5 + reply.bytes.length;
    case 'simple':
    case 'big-number':
    case 'verbatim':
      return 5 + Buffer.byteLength(reply.text);
    case 'error':
      return 5 + Buffer.byteLength(reply.message);
    case 'decimal':
      return 13 + decimalText(reply.value).length;
    case 'double':
      return 13 + doubleText(reply.value).length;
    case 'array':
    case 'set':
    case 'push':
      return reply.items.reduce((sum, item) => sum + replyBytes(item), 5);
    case 'map':
    case 'pairs':
    case 'keyed':
      return reply.entries.reduce((sum, [key, value]) => sum + replyBytes(key) + replyBytes(value), 5);
    default:
      return assertNever(reply);
  }
}

/** @returns the position after the reply */
export function writeReply(reply: Reply, memory: Buffer, at: number): number {
  switch (reply.type) {
    case 'null':
    case 'null-array':
      memory[at] = TAG[reply.type];
      return at + 1;
    case 'boolean':
      memory[at] = reply.value ? TAG.true : TAG.false;
      return at + 1;
    case 'integer':
      memory[at] = TAG.integer;
      return memory.writeDoubleLE(Number(reply.value), at + 1);
    case 'bulk':
      memory[at] = TAG.bulk;
      memory.writeUInt32LE(reply.bytes.length, at + 1);
      memory.set(reply.bytes, at + 5);
      return at + 5 + reply.bytes.length;
    case 'simple':
    case 'big-number':
    case 'verbatim':
      memory[at] = TAG[reply.type];
      return writeText(reply.text, memory, at + 1);
    case 'error':
      memory[at] = TAG.error;
      return writeText(reply.message, memory, at + 1);
    case 'decimal':
    case 'double':
      memory[at] = TAG.double;
      return writeText(
        reply.type === 'decimal' ? decimalText(reply.value) : doubleText(reply.value),
        memory,
        memory.writeDoubleLE(reply.value, at + 1),
      );
    case 'array':
    case 'set':
    case 'push':
      memory[at] = reply.type === 'set' ? TAG.set : TAG.array;
      return reply.items.reduce((next, item) => writeReply(item, memory, next), memory.writeUInt32LE(reply.items.length, at + 1));
    case 'map':
    case 'pairs':
    case 'keyed':
      memory[at] = TAG[reply.type];
      return reply.entries.reduce(
        (next, [key, value]) => writeReply(value, memory, writeReply(key, memory, next)),
        memory.writeUInt32LE(reply.entries.length, at + 1),
      );
    default:
      return assertNever(reply);
  }
}

function writeText(text: string, memory: Buffer, at: number): number {
  const length = memory.write(text, at + 4, 'utf8');
  memory.writeUInt32LE(length, at);
  return at + 4 + length;
}

/** Reads the reply at `input.at`, and advances `input.at`. Its strings are views of the input. */
export function readReply(input: { readonly bytes: Buffer; at: number }): Reply {
  const { bytes } = input;
  const tag = bytes[input.at++];
  switch (tag) {
    case TAG.integer: {
      const value = bytes.readDoubleLE(input.at);
      input.at += 8;
      return { type: 'integer', value: Number.isSafeInteger(value) ? value : BigInt(value) };
    }
    case TAG.double: {
      const value = bytes.readDoubleLE(input.at);
      input.at += 8;
      return { type: 'double', value };
    }
    case TAG.true:
      return TRUE;
    case TAG.false:
      return FALSE;
    case TAG.bulk:
      return { type: 'bulk', bytes: takeBytes(input) };
    case TAG.simple:
      return { type: 'simple', text: takeBytes(input).toString('utf8') };
    case TAG.error:
      return { type: 'error', message: takeBytes(input).toString('utf8') };
    case TAG['big-number']:
      return { type: 'big-number', text: takeBytes(input).toString('latin1') };
    case TAG.verbatim:
      return { type: 'verbatim', text: takeBytes(input).toString('utf8') };
    case TAG.array:
    case TAG.set: {
      const items: Reply[] = [];
      for (let left = takeCount(input); left > 0; left -= 1) items.push(readReply(input));
      return { type: tag === TAG.set ? 'set' : 'array', items };
    }
    case TAG.map:
      return {
        type: 'map',
        entries: Array.from({ length: takeCount(input) }, () => [readReply(input), readReply(input)] as const),
      };
    default:
      return NULL;
  }
}

function takeCount(input: { readonly bytes: Buffer; at: number }): number {
  const count = input.bytes.readUInt32LE(input.at);
  input.at += 4;
  return count;
}

function takeBytes(input: { readonly bytes: Buffer; at: number }): Buffer {
  const length = takeCount(input);
  input.at += length;
  return input.bytes.subarray(input.at - length, input.at);
}
