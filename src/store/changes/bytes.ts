/** The encoding of changes: bytes, numbers as varints, and byte strings with their length. Every write passes through here. */
import { BufferView, MalformedBytesError } from '../../base/bytes.ts';
import { copyBytes } from '../record.ts';

/** Longer byte strings aren't copied until the entry is built, so they must not change before. */
const COPIED_BYTES_MAX = 16 * 1024;
const BUFFER_BYTES_MAX = 256 * 1024;
const NUMBER_BYTES_MAX = 8;
const NO_BYTES = Buffer.alloc(0);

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
    const buffer = this.#buffer;
    let [at, rest] = [this.#end, value];
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) buffer[at++] = (rest & 0x7f) | 0x80;
    buffer[at] = rest;
    this.#end = at + 1;
    return this;
  }

  bytes(bytes: Buffer): this {
    return this.number(bytes.length).#raw(bytes);
  }

  text(text: string): this {
    return this.bytes(Buffer.from(text));
  }

  /** Adds all that another writer has. That one must not be used afterwards. */
  append(other: ChangeWriter): this {
    for (const piece of other.pieces()) this.#raw(piece);
    return this;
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
    this.#pieces = [];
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
    if (this.#end + count <= this.#buffer.length) return;
    this.#endPiece();
    this.#buffer = Buffer.allocUnsafe(Math.min(BUFFER_BYTES_MAX, 2 * (this.#buffer.length + count) + 64));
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
  readonly #memory: ArrayBufferLike;
  readonly #memoryAt: number;
  #at = 0;

  constructor(buffer: Buffer) {
    this.#buffer = buffer;
    this.#memory = buffer.buffer;
    this.#memoryAt = buffer.byteOffset;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#buffer.length;
  }

  byte(): number {
    return this.#buffer[this.#take(1)] ?? 0;
  }

  number(): number {
    let value = 0;
    for (let factor = 1; factor <= Number.MAX_SAFE_INTEGER; factor *= 0x80) {
      const byte = this.byte();
      value += (byte & 0x7f) * factor;
      if (byte < 0x80 && value <= Number.MAX_SAFE_INTEGER) return value;
    }
    throw new MalformedBytesError('a number in a change is larger than 2^53-1');
  }

  /** A view of the input. */
  bytes(): Buffer {
    const length = this.number();
    return new BufferView(this.#memory, this.#memoryAt + this.#take(length), length);
  }

  text(): string {
    return this.bytes().toString();
  }

  #take(count: number): number {
    const start = this.#at;
    if (count > this.#buffer.length - start) throw new MalformedBytesError(`changes end early, at byte ${this.#buffer.length}`);
    this.#at = start + count;
    return start;
  }
}
