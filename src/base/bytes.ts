import { assert } from './assert.ts';

/** A frame or file has an invalid format. Thrown by readers, and caught where the source of the bytes is known. */
export class MalformedBytesError extends Error {
  override readonly name = 'MalformedBytesError';
  readonly code = 'MALFORMED_BYTES';
}

/** The same bytes, with a Buffer's methods. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** For bytes that are kept for long. A short copy by `Buffer.from` would keep all 64 KiB of Node's pool in memory (rule S17). */
export function ownCopy(bytes: Uint8Array): Buffer<ArrayBuffer> {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}

/** The same in one allocation, which has an overhead of hundreds of bytes. */
export function ownCopies(all: readonly Buffer[]): Buffer[] {
  const memory = Buffer.allocUnsafeSlow(all.reduce((sum, { length }) => sum + length, 0));
  let end = 0;
  return all.map((bytes) => {
    copyBytes(bytes, 0, memory, end, bytes.length);
    end += bytes.length;
    return memory.subarray(end - bytes.length, end);
  });
}

const KEPT_SLAB_BYTES = 8 * 1024;
let [keptSlab, keptEnd] = [Buffer.alloc(0), 0];

/**
 * For the many short copies that stay until their entry is committed. They only share memory with each other. In Node's pool, each could
 * keep 64 KiB of the records that were read around it (rule S17).
 */
export function keptCopy(bytes: Buffer): Buffer {
  if (bytes.length > KEPT_SLAB_BYTES / 8) return ownCopy(bytes);
  if (keptEnd + bytes.length > keptSlab.length) [keptSlab, keptEnd] = [Buffer.allocUnsafeSlow(KEPT_SLAB_BYTES), 0];
  copyBytes(bytes, 0, keptSlab, keptEnd, bytes.length);
  keptEnd += bytes.length;
  return keptSlab.subarray(keptEnd - bytes.length, keptEnd);
}

type ViewClass = new (memory: ArrayBufferLike, byteOffset: number, length: number) => Buffer;

/**
 * Creates a Buffer for a part of some memory. `subarray` calls into the runtime each time to find that memory, so parsers
 * look it up once and use this class.
 */
export const BufferView = Reflect.get(Buffer, Symbol.species) as ViewClass;

/** For fewer bytes, a loop is faster than a call of `Buffer.copy`. */
const SHORT_COPY_BYTES = 32;

export function copyBytes(source: Buffer, from: number, target: Buffer, to: number, length: number): void {
  if (length <= SHORT_COPY_BYTES) for (let at = 0; at < length; at += 1) target[to + at] = source[from + at] ?? 0;
  else if (length === source.length) target.set(source, to);
  else source.copy(target, to, from, from + length);
}

/** Unlike the methods of Buffer, these don't check their arguments, which would take most of their time. */
function setUint32(buffer: Buffer, at: number, value: number): void {
  buffer[at] = value;
  buffer[at + 1] = value >>> 8;
  buffer[at + 2] = value >>> 16;
  buffer[at + 3] = value >>> 24;
}

function uint32At(buffer: Buffer, at: number): number {
  return ((buffer[at] ?? 0) | ((buffer[at + 1] ?? 0) << 8) | ((buffer[at + 2] ?? 0) << 16) | ((buffer[at + 3] ?? 0) << 24)) >>> 0;
}

function hexValue(digit: number): number {
  return (digit & 0xf) + 9 * (digit >>> 6);
}

/** Appends little-endian numbers, length-prefixed bytes and text to a growing buffer. */
export class ByteWriter {
  #buffer: Buffer;
  #length = 0;

  /** @param initial a capacity in bytes, or a buffer to overwrite from its start */
  constructor(initial: number | Buffer = 256) {
    this.#buffer = typeof initial === 'number' ? Buffer.allocUnsafe(initial) : initial;
  }

  get length(): number {
    return this.#length;
  }

  /** May replace the buffer: read `#buffer` only after this call. */
  #reserve(count: number): number {
    const start = this.#length;
    const needed = start + count;
    if (needed > this.#buffer.length) this.#grow(needed);
    this.#length = needed;
    return start;
  }

  #grow(needed: number): void {
    const grown = Buffer.allocUnsafe(Math.max(needed, this.#buffer.length * 2));
    this.#buffer.copy(grown, 0, 0, this.#length);
    this.#buffer = grown;
  }

  uint8(value: number): this {
    assert(value === (value & 0xff), 'a uint8 is an integer from 0 to 255');
    const at = this.#reserve(1);
    this.#buffer[at] = value;
    return this;
  }

  uint16(value: number): this {
    const at = this.#reserve(2);
    this.#buffer.writeUInt16LE(value, at);
    return this;
  }

  uint32(value: number): this {
    assert(value === value >>> 0, 'a uint32 is an integer from 0 to 2^32-1');
    const at = this.#reserve(4);
    setUint32(this.#buffer, at, value);
    return this;
  }

  /** An integer from 0 to 2^53 - 1, as 8 bytes. */
  uint53(value: number): this {
    assert(Number.isSafeInteger(value) && value >= 0, 'a uint53 is a safe integer that is not negative');
    const at = this.#reserve(8);
    setUint32(this.#buffer, at, value | 0);
    setUint32(this.#buffer, at + 4, (value / 0x1_0000_0000) | 0);
    return this;
  }

  float64(value: number): this {
    const at = this.#reserve(8);
    this.#buffer.writeDoubleLE(value, at);
    return this;
  }

  boolean(value: boolean): this {
    return this.uint8(value ? 1 : 0);
  }

  /** Raw bytes, without a length. */
  raw(value: Uint8Array): this {
    const at = this.#reserve(value.length);
    this.#buffer.set(value, at);
    return this;
  }

  /** Like `raw`, for a short part of a buffer that may be reused. */
  copy(source: Buffer, length: number, start = 0): this {
    const at = this.#reserve(length);
    copyBytes(source, start, this.#buffer, at, length);
    return this;
  }

  zeros(count: number): this {
    for (let at = this.#reserve(count); at < this.#length; at += 1) this.#buffer[at] = 0;
    return this;
  }

  /** The bytes that pairs of hex digits stand for, without a length. */
  hex(digits: string): this {
    const at = this.#reserve(digits.length / 2);
    for (let digit = 0; digit < digits.length; digit += 2)
      this.#buffer[at + (digit >>> 1)] = (hexValue(digits.charCodeAt(digit)) << 4) | hexValue(digits.charCodeAt(digit + 1));
    return this;
  }

  /** A 32-bit length, then the bytes. */
  bytes(value: Uint8Array): this {
    return this.uint32(value.length).raw(value);
  }

  /** A 32-bit length in bytes, then UTF-8. */
  text(value: string): this {
    const length = Buffer.byteLength(value, 'utf8');
    this.uint32(length);
    const at = this.#reserve(length);
    this.#buffer.write(value, at, length, 'utf8');
    return this;
  }

  /** Overwrites four bytes that were already written, for lengths and checksums that are only known at the end. */
  patchUint32(at: number, value: number): this {
    assert(at + 4 <= this.#length, 'only bytes that were written can be patched');
    setUint32(this.#buffer, at, value);
    return this;
  }

  /** A view of the bytes written so far; valid until the next write. */
  view(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  /** A copy of the bytes written so far. */
  toBuffer(): Buffer {
    return Buffer.from(this.view());
  }

  /** Returns the bytes written so far, and continues in a new buffer. */
  protected take(): Buffer {
    const taken = this.view();
    this.#buffer = NO_BYTES;
    this.#length = 0;
    return taken;
  }
}

const NO_BYTES = Buffer.alloc(0);

/** Values of this length or more are sent by reference. Shorter ones are copied, which costs less than a write of their own. */
export const SHARED_BYTES_MIN = 256 * 1024;

/** A part of a message. Whoever sends it may free its memory afterwards, unless it is shared. */
export interface BytePart {
  readonly bytes: Uint8Array;
  /** Others use these bytes, too, and don't change them. */
  readonly isShared: boolean;
}

export function partsLength(parts: readonly BytePart[]): number {
  let length = 0;
  for (const { bytes } of parts) length += bytes.length;
  return length;
}

/** All parts in one buffer, which may be the only part itself. */
export function joinParts(parts: readonly BytePart[]): Buffer {
  const [first] = parts;
  return first && parts.length === 1 ? asBuffer(first.bytes) : Buffer.concat(parts.map(({ bytes }) => bytes));
}

/** A PartsWriter begins a new part instead of growing a buffer beyond this. */
const PART_BYTES = 1024 * 1024;

/**
 * Writes a message of any length without copying its long values, which must not change afterwards. `length`, `view` and
 * `patchUint32` refer to the current part.
 */
export class PartsWriter extends ByteWriter {
  readonly #parts: BytePart[] = [];
  readonly #sharedBytesMin: number;

  constructor(initial?: number, sharedBytesMin = SHARED_BYTES_MIN) {
    super(initial);
    this.#sharedBytesMin = sharedBytesMin;
  }

  override raw(value: Uint8Array): this {
    const isShared = value.length >= this.#sharedBytesMin;
    if (isShared || this.length + value.length > PART_BYTES) this.#endPart();
    if (!isShared) return super.raw(value);
    this.#parts.push({ bytes: value, isShared });
    return this;
  }

  override copy(source: Buffer, length: number, start = 0): this {
    if (this.length + length > PART_BYTES) this.#endPart();
    return super.copy(source, length, start);
  }

  finish(): BytePart[] {
    this.#endPart();
    return this.#parts;
  }

  #endPart(): void {
    if (this.length > 0) this.#parts.push({ bytes: this.take(), isShared: false });
  }
}

/** Reads what ByteWriter wrote. Every method throws MalformedBytesError when the bytes end too early. */
export class ByteReader {
  readonly #buffer: Buffer;
  #offset: number;

  constructor(bytes: Uint8Array, offset = 0) {
    this.#buffer = asBuffer(bytes);
    this.#offset = offset;
  }

  get offset(): number {
    return this.#offset;
  }

  get remaining(): number {
    return this.#buffer.length - this.#offset;
  }

  #take(count: number): number {
    if (count > this.remaining)
      throw new MalformedBytesError(`expected ${count} more bytes, but only ${this.remaining} are left`);
    const at = this.#offset;
    this.#offset += count;
    return at;
  }

  uint8(): number {
    return this.#buffer[this.#take(1)] ?? 0;
  }

  uint16(): number {
    return this.#buffer.readUInt16LE(this.#take(2));
  }

  uint32(): number {
    return uint32At(this.#buffer, this.#take(4));
  }

  /** A view of the bytes that aren't read yet. */
  rest(): Buffer {
    return this.#buffer.subarray(this.offset);
  }

  uint53(): number {
    const at = this.#take(8);
    const high = uint32At(this.#buffer, at + 4);
    if (high > 0x1f_ffff) throw new MalformedBytesError('a number is larger than 2^53-1');
    return high * 0x1_0000_0000 + uint32At(this.#buffer, at);
  }

  float64(): number {
    return this.#buffer.readDoubleLE(this.#take(8));
  }

  boolean(): boolean {
    const value = this.uint8();
    if (value > 1) throw new MalformedBytesError(`invalid boolean ${value}`);
    return value === 1;
  }

  skip(length: number): void {
    this.#take(length);
  }

  /** A view into the input: copy it before keeping it longer than the input. */
  raw(length: number): Buffer {
    const at = this.#take(length);
    return this.#buffer.subarray(at, at + length);
  }

  /** Like `raw`, but fills a buffer with the bytes. */
  copyTo(target: Buffer): void {
    copyBytes(this.#buffer, this.#take(target.length), target, 0, target.length);
  }

  /** A view into the input, as `raw`. */
  bytes(): Buffer {
    return this.raw(this.uint32());
  }

  text(): string {
    return this.bytes().toString('utf8');
  }

  /** @throws MalformedBytesError if bytes are left over */
  end(): void {
    if (this.remaining !== 0) throw new MalformedBytesError(`${this.remaining} unexpected bytes at the end`);
  }
}

/** @throws MalformedBytesError unless the bytes are a JSON object or array */
export function parseJson(bytes: Buffer): object {
  try {
    const value: unknown = JSON.parse(bytes.toString());
    if (typeof value === 'object' && value !== null) return value;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw new MalformedBytesError('expected a JSON object');
}
