/**
 * Reads the primitives of the RDB format from input that arrives in pieces. If bytes are missing, a method throws MISSING_BYTES. The
 * caller then goes back to the last mark and reads again after the next piece.
 */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { Crc64 } from './crc64.ts';
import { decompressLzf } from './lzf.ts';

class MissingBytes extends Error {}
export const MISSING_BYTES = new MissingBytes('the input ends here for now');

/** The longest string that Redis accepts by default, with some room for packed collections. */
export const STRING_BYTES_MAX = 1024 * 1024 * 1024;
export const LENGTH_32 = 0x80;
const LENGTH_64 = 0x81;
/** Marks a specially encoded string, in place of its length. */
const ENCODED = -1;
const EMPTY = Buffer.alloc(0);

/** Protects a member from input that needs far more memory than its own size. */
export interface InputLimits {
  /** The elements that are in memory at once: those of a pack, or the pending entries of a group. */
  readonly elementsMax: number;
  /** Called before a compressed string is unpacked. It may throw. */
  readonly reserveString: (bytes: number) => void;
}

const NO_LIMITS: InputLimits = { elementsMax: Infinity, reserveString: () => undefined };

export class RdbInput {
  readonly #limits: InputLimits;
  readonly #crc = new Crc64();
  #chunks: Buffer[] = [];
  #waitingBytes = 0;
  #bytes: Buffer = EMPTY;
  #at = 0;
  #mark = 0;
  #readBefore = 0;
  /** Number of bytes after the mark that the interrupted reader needs at least. */
  #needed = 0;

  constructor(limits = NO_LIMITS) {
    this.#limits = limits;
  }

  /** Number of bytes before the last mark. */
  get position(): number {
    return this.#readBefore + this.#mark;
  }

  get hasUnread(): boolean {
    return this.#bytes.length + this.#waitingBytes > this.#mark;
  }

  push(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#waitingBytes += chunk.length;
  }

  /** Joins the received pieces. Returns false if too few bytes have arrived, so that a long string is copied only once. */
  refill(): boolean {
    if (this.#bytes.length - this.#mark + this.#waitingBytes < this.#needed) return false;
    if (this.#waitingBytes === 0) return true;
    const rest = this.#bytes.subarray(this.#mark);
    const [first = EMPTY] = this.#chunks;
    this.#readBefore += this.#mark;
    this.#bytes = rest.length === 0 && this.#chunks.length === 1 ? first : Buffer.concat([rest, ...this.#chunks]);
    this.#chunks = [];
    this.#waitingBytes = 0;
    this.#at = 0;
    this.#mark = 0;
    return true;
  }

  /** Marks everything read so far as processed, and adds it to the checksum. */
  mark(): void {
    this.#crc.update(this.#bytes.subarray(this.#mark, this.#at));
    this.#mark = this.#at;
    this.#needed = 0;
  }

  rewind(): void {
    this.#at = this.#mark;
  }

  /** The checksum of everything before the last mark. */
  checksum(): Buffer {
    return this.#crc.digest();
  }

  raw(length: number): Buffer {
    const end = this.#at + length;
    if (end > this.#bytes.length) {
      this.#needed = end - this.#mark;
      throw MISSING_BYTES;
    }
    const bytes = this.#bytes.subarray(this.#at, end);
    this.#at = end;
    return bytes;
  }

  byte(): number {
    const byte = this.#bytes[this.#at];
    if (byte === undefined) {
      this.#needed = this.#at + 1 - this.#mark;
      throw MISSING_BYTES;
    }
    this.#at += 1;
    return byte;
  }

  /** Milliseconds since the Unix epoch. -1 means never. */
  time(): number {
    return Number(this.raw(8).readBigInt64LE());
  }

  double(): number {
    return this.raw(8).readDoubleLE();
  }

  /** A length or small number. */
  length(): number {
    const first = this.byte();
    const value = this.#lengthAfter(first);
    if (value === ENCODED) throw new MalformedBytesError(`expected a number (got byte ${first})`);
    return value;
  }

  /** An unsigned 64-bit number. */
  number(): bigint {
    const at = this.#at;
    if (this.byte() === LENGTH_64) return this.raw(8).readBigUInt64BE();
    this.#at = at;
    return BigInt(this.length());
  }

  #lengthAfter(first: number): number {
    switch (first >> 6) {
      case 0:
        return first;
      case 1:
        return ((first & 0x3f) << 8) | this.byte();
      case 2: {
        if (first === LENGTH_32) return this.raw(4).readUInt32BE();
        const value = first === LENGTH_64 ? Number(this.raw(8).readBigUInt64BE()) : Infinity;
        if (!Number.isSafeInteger(value)) throw new MalformedBytesError(`a length is impossible (byte ${first})`);
        return value;
      }
      default:
        return ENCODED;
    }
  }

  /** A string with packed elements (packed.ts). */
  pack(read: (bytes: Buffer, checkCount: (count: number) => void) => Buffer[]): Buffer[] {
    return read(this.string(), (count) => this.checkCount(count));
  }

  /** Call this before so many elements are kept in memory. */
  checkCount(count: number): void {
    const { elementsMax } = this.#limits;
    if (count > elementsMax) throw new MalformedBytesError(`a part of a value has more than ${elementsMax} elements`);
  }

  string(bytesMax = STRING_BYTES_MAX): Buffer {
    const first = this.byte();
    const length = this.#lengthAfter(first);
    if (length !== ENCODED) return this.raw(checked(length, bytesMax));
    switch (first & 0x3f) {
      case 0:
        return Buffer.from(String(this.raw(1).readInt8()));
      case 1:
        return Buffer.from(String(this.raw(2).readInt16LE()));
      case 2:
        return Buffer.from(String(this.raw(4).readInt32LE()));
      case 3: {
        const compressedBytes = checked(this.length(), bytesMax);
        const bytes = checked(this.length(), bytesMax);
        const compressed = this.raw(compressedBytes);
        this.#limits.reserveString(bytes);
        return decompressLzf(compressed, bytes);
      }
      default:
        throw new MalformedBytesError(`a string has an unknown encoding (byte ${first})`);
    }
  }
}

function checked(length: number, bytesMax: number): number {
  if (length > bytesMax) throw new MalformedBytesError(`a string has ${length} bytes (at most ${bytesMax})`);
  return length;
}
