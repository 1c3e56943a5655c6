/** The encoding of changes: bytes, numbers as varints, and byte strings with their length. Every write passes through here. */
import { BufferView, MalformedBytesError } from '../../../base/bytes.ts';
import { copyBytes } from '../../../base/bytes.ts';

/** Longer byte strings aren't copied until the entry is built, so they must not change before. */
const COPIED_BYTES_MAX = 16 * 1024 - 1;
const BUFFER_BYTES_MAX = 256 * 1024;
const NUMBER_BYTES_MAX = 8;
const NO_BYTES = Buffer.alloc(0);

const TWO_TO_28 = 2 ** 28;

/** Divides at most once, because most of the digits fit into integers. */
function writeNumber(buffer: Buffer, start: number, value: number): number {
  let at = start;
  let rest = value | 0;
  if (value >= TWO_TO_28) {
    for (; at < start + 4; rest >>>= 7) buffer[at++] = rest | 0x80;
    rest = (value / TWO_TO_28) | 0;
  }
  for (; rest >= 0x80; rest >>>= 7) buffer[at++] = rest | 0x80;
  buffer[at] = rest;
  return at + 1;
}

export class ChangeWriter {
  #pieces: Buffer[] = [];
  #piecesBytes = 0;
  /** Its bytes from `#start` to `#end` follow the pieces. */
  #buffer = NO_BYTES;
  #start = 0;
  #end = 0;

  get length(): number {
    return this.#piecesBytes + this.#end - this.#start;
  }

  byte(value: number): this {
    this.#reserve(1);
    this.#buffer[this.#end++] = value;
    return this;
  }

  /** @param value an integer from 0 to 2^53 - 1 */
  number(value: number): this {
    this.#reserve(NUMBER_BYTES_MAX);
    this.#end = writeNumber(this.#buffer, this.#end, value);
    return this;
  }

  /** Like `bytes`, for a part that is always copied. */
  part(bytes: Buffer, start: number, end: number): this {
    this.#reserve(NUMBER_BYTES_MAX + end - start);
    const at = writeNumber(this.#buffer, this.#end, end - start);
    copyBytes(bytes, start, this.#buffer, at, end - start);
    this.#end = at + end - start;
    return this;
  }

  bytes(bytes: Buffer): this {
    return this.number(bytes.length).#raw(bytes);
  }

  /** The same for bytes that lie in several buffers. */
  inPieces(length: number, pieces: Iterable<Buffer>): this {
    this.number(length);
    for (const piece of pieces) this.#raw(piece);
    return this;
  }

  text(text: string): this {
    return this.bytes(Buffer.from(text));
  }

  /** The same as `text`, and quicker for a short one that is all ASCII. */
  ascii(text: string): this {
    this.number(text.length).#reserve(text.length);
    for (let at = 0; at < text.length; at += 1) this.#buffer[this.#end++] = text.charCodeAt(at);
    return this;
  }

  /** Adds all that another writer has. That one must not be used afterwards. */
  append(other: ChangeWriter): this {
    for (const piece of other.#pieces) this.#raw(piece);
    const length = other.#end - other.#start;
    this.#reserve(length);
    copyBytes(other.#buffer, other.#start, this.#buffer, this.#end, length);
    this.#end += length;
    return this;
  }

  /** Copies all that was written, and returns where it ends. */
  copyTo(target: Buffer, start: number): number {
    let at = start;
    for (const piece of this.#pieces) at += piece.copy(target, at);
    copyBytes(this.#buffer, this.#start, target, at, this.#end - this.#start);
    return at + this.#end - this.#start;
  }

  /** Drops what was written after `length` had this value. */
  truncate(length: number): void {
    this.#endPiece();
    for (let last = this.#pieces.at(-1); last && this.#piecesBytes > length; last = this.#pieces.at(-1)) {
      this.#pieces.pop();
      this.#piecesBytes -= last.length;
      if (this.#piecesBytes < length) this.#addPiece(last.subarray(0, length - this.#piecesBytes));
    }
  }

  /** Valid until `clear`. */
  pieces(): readonly Buffer[] {
    this.#endPiece();
    return this.#pieces;
  }

  clear(): void {
    if (this.#pieces.length > 0) this.#pieces = [];
    this.#piecesBytes = this.#start = this.#end = 0;
  }

  #raw(bytes: Buffer): this {
    const { length } = bytes;
    if (length > COPIED_BYTES_MAX) {
      this.#endPiece();
      this.#addPiece(bytes);
    } else {
      this.#reserve(length);
      copyBytes(bytes, 0, this.#buffer, this.#end, length);
      this.#end += length;
    }
    return this;
  }

  #reserve(count: number): void {
    if (this.#end + count > this.#buffer.length) this.#grow(count);
  }

  #grow(count: number): void {
    this.#endPiece();
    this.#buffer = Buffer.allocUnsafe(Math.max(count, Math.min(BUFFER_BYTES_MAX, 2 * (this.#buffer.length + count) + 64)));
    this.#start = this.#end = 0;
  }

  #endPiece(): void {
    if (this.#end > this.#start) this.#addPiece(this.#buffer.subarray(this.#start, this.#end));
    this.#start = this.#end;
  }

  #addPiece(piece: Buffer): void {
    this.#pieces.push(piece);
    this.#piecesBytes += piece.length;
  }
}

/** Every method throws MalformedBytesError if the bytes end too early. */
export class ChangeReader {
  readonly #buffer: Buffer;
  /** Null until a view needs it, because finding it is a call into the runtime. */
  #memory: ArrayBufferLike | null = null;
  #memoryAt = 0;
  #at = 0;

  constructor(buffer: Buffer) {
    this.#buffer = buffer;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#buffer.length;
  }

  byte(): number {
    return this.#buffer[this.#take(1)] ?? 0;
  }

  number(): number {
    let low = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.byte();
      low |= (byte & 0x7f) << shift;
      if (byte < 0x80) return low;
    }
    let high = 0;
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.byte();
      high |= (byte & 0x7f) << shift;
      if (byte < 0x80 && high < 2 ** 25) return high * TWO_TO_28 + low;
    }
    throw new MalformedBytesError('a number in a change is larger than 2^53-1');
  }

  get input(): Buffer {
    return this.#buffer;
  }

  get offset(): number {
    return this.#at;
  }

  /** Passes over a byte string, and returns its start. It ends at `offset`. */
  skip(): number {
    return this.#take(this.number());
  }

  /** A view of the input. */
  bytes(): Buffer {
    return this.view(this.skip(), this.#at);
  }

  view(start: number, end: number): Buffer {
    if (this.#memory === null) {
      this.#memory = this.#buffer.buffer;
      this.#memoryAt = this.#buffer.byteOffset;
    }
    return new BufferView(this.#memory, this.#memoryAt + start, end - start);
  }

  text(): string {
    return this.bytes().toString();
  }

  /** The same as `text`, and quicker if that is `expected`, which is all ASCII. */
  textLike(expected: string): string {
    const start = this.skip();
    let isSame = this.#at - start === expected.length;
    for (let at = 0; isSame && at < expected.length; at += 1) isSame = this.#buffer[start + at] === expected.charCodeAt(at);
    return isSame ? expected : this.#buffer.toString('utf8', start, this.#at);
  }

  #take(count: number): number {
    const start = this.#at;
    if (count > this.#buffer.length - start) throw new MalformedBytesError(`changes end early, at byte ${this.#buffer.length}`);
    this.#at = start + count;
    return start;
  }
}
