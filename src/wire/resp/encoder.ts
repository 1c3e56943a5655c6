/**
 * Encodes replies as RESP2 or RESP3 (RESP specification, "RESP protocol description"). Types that RESP2 lacks are encoded as in
 * Redis: a map as a flat array, a boolean as an integer, a double or verbatim text as a bulk string.
 */
import { assertNever } from '../../shared/assert.ts';
import { freeMemory } from '../../shared/free-memory.ts';
import { decimalText, doubleText } from '../../shared/reply.ts';
import type { Reply } from '../../shared/reply.ts';

export type RespVersion = 2 | 3;

const CAPACITY_MIN = 64;
/** The next buffer starts with the size of the last output, up to this limit, so that it rarely has to grow. */
const EXPECTED_BYTES_MAX = 16 * 1024;
const EMPTY = Buffer.alloc(0);
const NULL_LINE = { 2: Buffer.from('$-1\r\n'), 3: Buffer.from('_\r\n') } as const;
const NULL_ARRAY_LINE = { 2: Buffer.from('*-1\r\n'), 3: Buffer.from('_\r\n') } as const;
/** Length of `-9223372036854775808` with its type and line break, rounded up. */
const NUMBER_BYTES_MAX = 32;

export function encodeReply(reply: Reply, protocol: RespVersion): Buffer {
  const encoder = new ReplyEncoder();
  encoder.write(reply, protocol);
  return encoder.take();
}

/** A lower bound for the encoded size, computed without encoding: the strings, plus a few bytes for each part. */
export function replyBytes(reply: Reply): number {
  switch (reply.type) {
    case 'bulk':
      return reply.bytes.length + 16;
    case 'array':
    case 'push':
    case 'set': {
      let bytes = 16;
      for (const item of reply.items) bytes += replyBytes(item);
      return bytes;
    }
    case 'map':
    case 'pairs':
    case 'keyed': {
      let bytes = 16;
      for (const [key, value] of reply.entries) bytes += replyBytes(key) + replyBytes(value);
      return bytes;
    }
    case 'verbatim':
    case 'big-number':
    case 'simple':
      return reply.text.length + 16;
    case 'error':
      return reply.message.length + 16;
    default:
      return 16;
  }
}

/** Appends replies to one buffer, so that all replies of a batch are sent in one write. */
export class ReplyEncoder {
  #buffer: Buffer = EMPTY;
  #expectedBytes = 0;
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** Returns everything written so far, and starts with a new buffer. */
  take(): Buffer {
    if (this.#length === 0) return EMPTY;
    const taken = this.#buffer.subarray(0, this.#length);
    this.#buffer = EMPTY;
    this.#expectedBytes = Math.min(this.#length + NUMBER_BYTES_MAX, EXPECTED_BYTES_MAX);
    this.#length = 0;
    return taken;
  }

  write(reply: Reply, protocol: RespVersion): void {
    // Growing in steps would leave behind garbage of the same size.
    if (reply.type === 'array') this.#makeRoom(replyBytes(reply) + NUMBER_BYTES_MAX);
    this.#write(reply, protocol);
  }

  #write(reply: Reply, protocol: RespVersion): void {
    switch (reply.type) {
      case 'simple':
        if (reply.text === 'OK') this.#shortLine('+', 'OK');
        else this.#line('+', reply.text);
        return;
      case 'error':
        this.#line('-', reply.message);
        return;
      case 'integer':
        this.#number(':', reply.value);
        return;
      case 'bulk':
        this.#bulk(reply.bytes);
        return;
      case 'null':
        this.#raw(NULL_LINE[protocol]);
        return;
      case 'null-array':
        this.#raw(NULL_ARRAY_LINE[protocol]);
        return;
      case 'array':
        this.#number('*', reply.items.length);
        if (reply.memory) this.#writeAndFree(reply.items, reply.memory, protocol);
        else for (const item of reply.items) this.#write(item, protocol);
        return;
      case 'push':
        this.#number(protocol === 3 ? '>' : '*', reply.items.length);
        for (const item of reply.items) this.write(item, protocol);
        return;
      case 'set':
        this.#number(protocol === 3 ? '~' : '*', reply.items.length);
        for (const item of reply.items) this.#write(item, protocol);
        return;
      case 'map':
        this.#number(protocol === 3 ? '%' : '*', protocol === 3 ? reply.entries.length : reply.entries.length * 2);
        for (const [key, value] of reply.entries) {
          this.#write(key, protocol);
          this.#write(value, protocol);
        }
        return;
      case 'pairs':
        this.#number('*', protocol === 3 ? reply.entries.length : reply.entries.length * 2);
        for (const pair of reply.entries) {
          if (protocol === 3) this.#number('*', 2);
          for (const part of pair) this.write(part, protocol);
        }
        return;
      case 'keyed':
        this.#number(protocol === 3 ? '%' : '*', reply.entries.length);
        for (const pair of reply.entries) {
          if (protocol === 2) this.#number('*', 2);
          for (const part of pair) this.write(part, protocol);
        }
        return;
      case 'decimal':
        if (protocol === 3) this.#text(`,${decimalText(reply.value)}\r\n`);
        else this.#bulk(Buffer.from(decimalText(reply.value)));
        return;
      case 'double':
        if (protocol === 3) this.#text(`,${doubleText(reply.value)}\r\n`);
        else this.#bulk(Buffer.from(doubleText(reply.value)));
        return;
      case 'big-number':
        if (protocol === 3) this.#line('(', reply.text);
        else this.#bulk(Buffer.from(reply.text));
        return;
      case 'boolean':
        if (protocol === 3) this.#text(reply.value ? '#t\r\n' : '#f\r\n');
        else this.#number(':', reply.value ? 1 : 0);
        return;
      case 'verbatim':
        this.#verbatim(reply.text, protocol);
        return;
      default:
        assertNever(reply);
    }
  }

  /** Frees each chunk as soon as its values are encoded, so that a long reply isn't in memory twice. */
  #writeAndFree(items: readonly Reply[], memory: readonly Buffer[], protocol: RespVersion): void {
    const chunks = [...memory];
    for (const item of items) {
      if (item.type === 'bulk' && item.bytes.buffer === chunks[1]?.buffer) chunks.splice(0, 1).forEach(freeMemory);
      this.#write(item, protocol);
    }
    chunks.forEach(freeMemory);
  }

  #reserve(count: number): number {
    const start = this.#length;
    this.#makeRoom(count);
    this.#length = start + count;
    return start;
  }

  #makeRoom(count: number): void {
    const needed = this.#length + count;
    if (needed <= this.#buffer.length) return;
    const grown = Buffer.allocUnsafe(Math.max(needed, this.#buffer.length * 2, this.#expectedBytes, CAPACITY_MIN));
    if (this.#length > 0) {
      this.#buffer.copy(grown, 0, 0, this.#length);
      freeMemory(this.#buffer);
    }
    this.#buffer = grown;
  }

  #raw(bytes: Uint8Array): void {
    // Reserve first, because growing replaces the buffer.
    const at = this.#reserve(bytes.length);
    this.#buffer.set(bytes, at);
  }

  #text(text: string): void {
    const length = Buffer.byteLength(text);
    const at = this.#reserve(length);
    this.#buffer.write(text, at, length);
  }

  /** The first line break would end the reply, so line breaks in the text become spaces, as in Redis. */
  #line(mark: '+' | '-' | '(', text: string): void {
    this.#text(`${mark}${/[\r\n]/.test(text) ? text.replace(/[\r\n]/g, ' ') : text}\r\n`);
  }

  #number(mark: string, value: number | bigint): void {
    this.#shortLine(mark, value.toString());
  }

  /** For a few ASCII characters, a loop is faster than `Buffer.write`. */
  #shortLine(mark: string, text: string): void {
    const start = this.#reserve(text.length + 3);
    this.#buffer[start] = mark.charCodeAt(0);
    for (let at = 0; at < text.length; at += 1) this.#buffer[start + 1 + at] = text.charCodeAt(at);
    this.#endLine();
  }

  #bulk(bytes: Uint8Array): void {
    this.#makeRoom(bytes.length + NUMBER_BYTES_MAX);
    this.#number('$', bytes.length);
    const start = this.#reserve(bytes.length + 2);
    this.#buffer.set(bytes, start);
    this.#endLine();
  }

  /** Fills the last two reserved bytes. */
  #endLine(): void {
    this.#buffer[this.#length - 2] = 0x0d;
    this.#buffer[this.#length - 1] = 0x0a;
  }

  #verbatim(text: string, protocol: RespVersion): void {
    const bytes = Buffer.from(text);
    if (protocol === 2) this.#bulk(bytes);
    else {
      this.#number('=', bytes.length + 4);
      this.#text('txt:');
      this.#raw(bytes);
      this.#text('\r\n');
    }
  }
}
