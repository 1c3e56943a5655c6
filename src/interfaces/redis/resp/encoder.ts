/**
 * Encodes replies as RESP2 or RESP3 (RESP specification, "RESP protocol description"). Types that RESP2 lacks are encoded as in
 * Redis: a map as a flat array, a boolean as an integer, a double or verbatim text as a bulk string.
 */
import { assertNever } from '../../../base/assert.ts';
import { copyBytes, SHARED_BYTES_MIN } from '../../../base/bytes.ts';
import type { BytePart } from '../../../base/bytes.ts';
import { freeMemory, OWN_MEMORY_BYTES_MIN } from '../../../base/free-memory.ts';
import { willAllocate } from '../../../base/memory/allocations.ts';
import { decimalText, doubleText } from '../../../base/double-text.ts';
import { bytesIn, isPaired, itemsOf } from '../../../base/reply.ts';
import type { LazyReply, Reply, ReplyHold } from '../../../base/reply.ts';
import { LAZY_PIECE_BYTES, copiedBytes } from '../../../base/reply-size.ts';
import { BLOCK_BYTES } from '../../../base/block-pool.ts';
import type { BlockPool } from '../../../base/block-pool.ts';
import type { ReplySink } from '../../../base/words.ts';

export type RespVersion = 2 | 3;

/** Receives the output that doesn't lie in the encoder's last buffer, in order. */
export interface OutputSink {
  sendPart(part: BytePart): void;
  /** Sends the start of a buffer, which is overwritten after this call. */
  sendBorrowed(bytes: Buffer, length: number): void;
  sendLazy(pieces: LazyOutput): void;
}

/** Each step of the iteration encodes one more piece. A sink that takes it must release its hold. */
export type LazyOutput = Iterable<BytePart> & { readonly hold?: ReplyHold | undefined };

const CAPACITY_MIN = 64;
/** The next buffer starts with the size of the last output, up to this limit, so that it rarely has to grow. */
const EXPECTED_BYTES_MAX = 16 * 1024;
const EMPTY = Buffer.alloc(0);
const OK_LINE = Buffer.from('+OK\r\n');
const COLON = 0x3a;
const DOLLAR = 0x24;
const ASTERISK = 0x2a;
const NULL_LINE = { 2: Buffer.from('$-1\r\n'), 3: Buffer.from('_\r\n') } as const;
const NULL_ARRAY_LINE = { 2: Buffer.from('*-1\r\n'), 3: Buffer.from('_\r\n') } as const;
/** Length of `-9223372036854775808` with its type and line break, rounded up. */
const NUMBER_BYTES_MAX = 32;

export function encodeReply(reply: Reply, protocol: RespVersion): Buffer {
  const encoder = new ReplyEncoder();
  encoder.write(reply, protocol);
  return encoder.take();
}

/**
 * Appends replies to one buffer, so that all replies of a batch are sent in one write. A long bulk string or a lazy reply ends the
 * buffer, and is kept by reference.
 */
export class ReplyEncoder implements ReplySink {
  #buffer: Buffer = EMPTY;
  #expectedBytes = 0;
  #length = 0;
  /** The output before `#buffer`; null if there is none. */
  #earlier: (BytePart | LazyOutput)[] | null = null;
  #earlierBytes = 0;
  readonly #blocks: BlockPool | null;
  readonly #sinkProtocol: RespVersion;
  /** The pool that `#buffer` belongs to; null if it is not a block. */
  #lender: BlockPool | null = null;

  /**
   * @param blocks for short output. The encoder must then end with `take` or `discard`
   * @param sinkProtocol for the replies of direct commands
   */
  constructor(blocks: BlockPool | null = null, sinkProtocol: RespVersion = 2) {
    this.#blocks = blocks;
    this.#sinkProtocol = sinkProtocol;
  }

  get length(): number {
    return this.#earlierBytes + this.#length;
  }

  /**
   * Returns everything written so far, and starts with a new buffer. The caller may free the result.
   *
   * @param sink gets a block, or everything up to the last long or lazy reply, which then needs no copy
   */
  take(sink?: OutputSink): Buffer {
    if (sink && this.#lender && this.#earlier === null) {
      sink.sendBorrowed(this.#buffer, this.#length);
      this.#dropBuffer();
    }
    if (this.#earlier === null) return this.#takeBuffer();
    if (!sink) return Buffer.concat(Array.from(this.#takePieces(), ({ bytes }) => bytes));
    for (const output of this.#takeEarlier()) {
      if ('bytes' in output) sink.sendPart(output);
      else sink.sendLazy(output);
    }
    return this.#takeBuffer();
  }

  /** Frees everything written so far. */
  discard(): void {
    for (const output of this.#takeEarlier()) {
      if (!('bytes' in output)) output.hold?.release();
      else if (!output.isShared) freeMemory(output.bytes);
    }
    this.#dropBuffer();
  }

  #dropBuffer(): void {
    if (this.#lender) this.#lender.give(this.#buffer);
    else freeMemory(this.#buffer);
    this.#buffer = EMPTY;
    this.#length = 0;
    this.#lender = null;
  }

  #takeEarlier(): (BytePart | LazyOutput)[] {
    const earlier = this.#earlier ?? [];
    this.#earlier = null;
    this.#earlierBytes = 0;
    return earlier;
  }

  *#takePieces(): Generator<BytePart, void, undefined> {
    for (const output of this.#takeEarlier()) {
      if ('bytes' in output) yield output;
      else yield* output;
    }
    if (this.#length > 0) yield { bytes: this.#takeBuffer(), isShared: false };
  }

  #refer(output: BytePart | LazyOutput, bytes: number): void {
    this.#earlierBytes += this.#length + bytes;
    this.#earlier ??= [];
    if (this.#length > 0) this.#earlier.push({ bytes: this.#takeBuffer(), isShared: false });
    this.#earlier.push(output);
  }

  /** Encodes a lazy reply. Only for an encoder that has no other use. */
  *#stream(reply: LazyReply, protocol: RespVersion): Generator<BytePart, void, undefined> {
    const { shape, length: count } = reply;
    if (shape === 'bulk') {
      yield* this.#streamString(reply);
      return;
    }
    if (protocol === 2) this.#count(ASTERISK, isPaired(reply) ? 2 * count : count);
    else this.#number(shape === 'map' ? '%' : shape === 'set' ? '~' : '*', count);
    let position = 0;
    for (const item of itemsOf(reply)) {
      // A buffer of this size can be freed as soon as it is sent.
      if (this.#buffer === EMPTY) this.#makeRoom(OWN_MEMORY_BYTES_MIN);
      if (shape === 'pairs' && protocol === 3 && position % 2 === 0) this.#count(ASTERISK, 2);
      position += 1;
      this.#write(item, protocol);
      if (this.length >= LAZY_PIECE_BYTES) yield* this.#takePieces();
    }
    yield* this.#takePieces();
  }

  *#streamString(reply: LazyReply): Generator<BytePart, void, undefined> {
    this.#makeRoom(SHARED_BYTES_MIN);
    this.#count(DOLLAR, reply.length);
    for (const piece of itemsOf(reply)) {
      const bytes = bytesIn(piece);
      if (this.#length + bytes.length + NUMBER_BYTES_MAX > SHARED_BYTES_MIN) {
        yield* this.#takePieces();
        this.#makeRoom(SHARED_BYTES_MIN);
      }
      this.#raw(bytes);
    }
    this.#reserve(2);
    this.#endLine();
    yield* this.#takePieces();
  }

  /** Appends encoded bytes that other encoders have, too. */
  share(part: BytePart): void {
    this.#refer(part, part.bytes.length);
  }

  #takeBuffer(): Buffer {
    if (this.#length === 0) return EMPTY;
    if (this.#lender) {
      const copy = Buffer.allocUnsafe(this.#length);
      copyBytes(this.#buffer, 0, copy, 0, this.#length);
      this.#dropBuffer();
      return copy;
    }
    const taken = this.#buffer.subarray(0, this.#length);
    this.#buffer = EMPTY;
    this.#expectedBytes = Math.min(this.#length + NUMBER_BYTES_MAX, EXPECTED_BYTES_MAX);
    this.#length = 0;
    return taken;
  }

  ok(): void {
    this.#shortRaw(OK_LINE);
  }

  null(): void {
    this.#shortRaw(NULL_LINE[this.#sinkProtocol]);
  }

  integer(value: number | bigint): void {
    if (typeof value === 'number' && value === (value & 0x7fff_ffff)) this.#count(COLON, value);
    else this.#shortLine(':', value.toString());
  }

  bulk(bytes: Buffer, start: number, end: number): void {
    this.#makeRoom(end - start + NUMBER_BYTES_MAX);
    this.#count(DOLLAR, end - start);
    copyBytes(bytes, start, this.#buffer, this.#length, end - start);
    this.#length += end - start + 2;
    this.#endLine();
  }

  reply(reply: Reply): void {
    this.#write(reply, this.#sinkProtocol);
  }

  write(reply: Reply, protocol: RespVersion): void {
    // Growing in steps would leave behind garbage of the same size.
    if (reply.type === 'array') this.#makeRoom(copiedBytes(reply) + NUMBER_BYTES_MAX);
    this.#write(reply, protocol);
  }

  #write(reply: Reply, protocol: RespVersion): void {
    switch (reply.type) {
      case 'simple':
        if (reply.text === 'OK') this.#shortRaw(OK_LINE);
        else this.#line('+', reply.text);
        return;
      case 'error':
        this.#line('-', reply.message);
        return;
      case 'integer':
        this.integer(reply.value);
        return;
      case 'bulk':
        this.#bulk(reply.bytes);
        return;
      case 'encoded': {
        const at = this.#reserve(reply.end - reply.start);
        copyBytes(reply.bytes, reply.start, this.#buffer, at, reply.end - reply.start);
        return;
      }
      case 'lazy':
        this.#refer(Object.assign(new ReplyEncoder().#stream(reply, protocol), { hold: reply.hold }), streamingBytesOf(reply));
        return;
      case 'null':
        this.#shortRaw(NULL_LINE[protocol]);
        return;
      case 'null-array':
        this.#shortRaw(NULL_ARRAY_LINE[protocol]);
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
      case 'by-protocol':
        this.write(protocol === 3 ? reply.resp3 : reply.resp2, protocol);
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
    if (this.#length + count > this.#buffer.length) this.#grow(this.#length + count);
  }

  #grow(needed: number): void {
    const length = this.#length;
    const block = length === 0 && needed <= BLOCK_BYTES ? (this.#blocks?.take() ?? null) : null;
    if (!block) willAllocate(needed);
    const grown = block ?? Buffer.allocUnsafe(Math.max(needed, this.#buffer.length * 2, this.#expectedBytes, CAPACITY_MIN));
    if (length > 0) this.#buffer.copy(grown, 0, 0, length);
    if (this.#buffer !== EMPTY) this.#dropBuffer();
    this.#buffer = grown;
    this.#length = length;
    this.#lender = block && this.#blocks;
  }

  #raw(bytes: Uint8Array): void {
    // Reserve first, because growing replaces the buffer.
    const at = this.#reserve(bytes.length);
    this.#buffer.set(bytes, at);
  }

  /** For a few bytes, a loop is faster than `set`. */
  #shortRaw(bytes: Buffer): void {
    const start = this.#reserve(bytes.length);
    for (let at = 0; at < bytes.length; at += 1) this.#buffer[start + at] = bytes[at] ?? 0;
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

  #number(mark: string, value: number): void {
    this.#count(mark.charCodeAt(0), value);
  }

  /** Writes a line with an integer from 0 to 2^31 - 1, without creating a string. */
  #count(mark: number, value: number): void {
    let digits = 1;
    for (let bound = 10; bound <= value; bound *= 10) digits += 1;
    const start = this.#reserve(digits + 3);
    const buffer = this.#buffer;
    buffer[start] = mark;
    for (let at = start + digits, rest = value; at > start; at -= 1, rest = (rest / 10) | 0) buffer[at] = 0x30 + (rest % 10);
    this.#endLine();
  }

  /** For a few ASCII characters, a loop is faster than `Buffer.write`. */
  #shortLine(mark: string, text: string): void {
    const start = this.#reserve(text.length + 3);
    this.#buffer[start] = mark.charCodeAt(0);
    for (let at = 0; at < text.length; at += 1) this.#buffer[start + 1 + at] = text.charCodeAt(at);
    this.#endLine();
  }

  #bulk(bytes: Uint8Array): void {
    if (bytes.length >= SHARED_BYTES_MIN) {
      this.#count(DOLLAR, bytes.length);
      this.#refer({ bytes, isShared: true }, bytes.length);
      this.#reserve(2);
      this.#endLine();
      return;
    }
    this.#makeRoom(bytes.length + NUMBER_BYTES_MAX);
    this.#count(DOLLAR, bytes.length);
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

/** What a lazy reply takes once it is being sent. If it counted less until then, more of them would begin than fit. */
function streamingBytesOf({ shape }: LazyReply): number {
  return LAZY_PIECE_BYTES + (shape === 'bulk' ? SHARED_BYTES_MIN : LAZY_PIECE_BYTES);
}
