/** Each unit of a peer connection starts with its length in four bytes. */
import { asBuffer, MalformedBytesError } from '../../base/bytes.ts';

/** @param restBytes how many bytes of the unit follow these */
export function lengthPrefixed(unit: Uint8Array, restBytes = 0): Buffer {
  const framed = Buffer.allocUnsafe(4 + unit.length);
  framed.writeUInt32LE(unit.length + restBytes, 0);
  framed.set(unit, 4);
  return framed;
}

const EMPTY = Buffer.alloc(0);
/** A buffer up to this size is used again. That is enough for a full entry, so a follower creates no garbage while it receives. */
const KEPT_BYTES_MAX = 4 * 1024 * 1024;
/** A longer unit gets a buffer of exactly its length, which is not used again. */
const SHORT_UNIT_BYTES_MAX = KEPT_BYTES_MAX / 2;

const longUnits = new WeakSet<ArrayBufferLike>();

/** Returns bytes of a received unit in a form that stays valid. Only those of a short unit have to be copied. */
export function keepReceived(bytes: Uint8Array): Buffer {
  return bytes.length > SHORT_UNIT_BYTES_MAX / 2 && longUnits.has(bytes.buffer) ? asBuffer(bytes) : Buffer.from(bytes);
}

/**
 * Splits a byte stream into length-prefixed units of limited size. A unit is valid until the next call: see `keepReceived`. A chunk
 * may be overwritten once `next` has returned null.
 */
export class FrameSplitter {
  readonly #bytesMax: number;
  /** Holds a unit that is split across chunks. */
  #own: Buffer = EMPTY;
  /** The unread bytes are those from `#at` to `#end`, either in the last chunk or in `#own`. */
  #source: Buffer = EMPTY;
  #at = 0;
  #end = 0;
  /** The long unit that is arriving. The unread bytes continue it. */
  #long: Buffer | null = null;
  #longEnd = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get isInLongUnit(): boolean {
    return this.#long !== null;
  }

  push(chunk: Buffer): void {
    if (this.#at === this.#end) {
      this.#source = chunk;
      this.#at = 0;
      this.#end = chunk.length;
      return;
    }
    this.#keep(chunk.length);
    this.#own.set(chunk, this.#end);
    this.#end += chunk.length;
  }

  /** The next unit without its length; null until it is complete. @throws MalformedBytesError if it exceeds the limit. */
  next(): Buffer | null {
    if (this.#long) return this.#continueLong(this.#long);
    const start = this.#at + 4;
    const length = start <= this.#end ? this.#source.readUInt32LE(this.#at) : 0;
    if (length > this.#bytesMax)
      throw new MalformedBytesError(`a frame of ${length} bytes exceeds the limit of ${this.#bytesMax}`);
    if (length > SHORT_UNIT_BYTES_MAX) {
      this.#at = start;
      this.#long = Buffer.allocUnsafeSlow(length);
      this.#longEnd = 0;
      return this.#continueLong(this.#long);
    }
    if (start + length <= this.#end) {
      this.#at = start + length;
      return this.#source.subarray(start, this.#at);
    }
    if (this.#at < this.#end) this.#keep(0);
    else if (this.#own.length > KEPT_BYTES_MAX) this.#own = this.#source = EMPTY;
    return null;
  }

  #continueLong(unit: Buffer): Buffer | null {
    const copied = this.#source.copy(unit, this.#longEnd, this.#at, this.#end);
    this.#at += copied;
    this.#longEnd += copied;
    if (this.#longEnd < unit.length) return null;
    this.#long = null;
    longUnits.add(unit.buffer);
    return unit;
  }

  /** Returns and removes the bytes after the last complete unit. */
  rest(): Buffer {
    const rest = Buffer.from(this.#source.subarray(this.#at, this.#end));
    this.#at = this.#end;
    return rest;
  }

  /** Moves the unread bytes to the start of `#own`, and makes room for `moreBytes` after them. */
  #keep(moreBytes: number): void {
    const unread = this.#end - this.#at;
    if (this.#own.length < unread + moreBytes) this.#own = Buffer.allocUnsafeSlow(2 * (unread + moreBytes));
    if (this.#source !== this.#own || this.#at > 0) this.#source.copy(this.#own, 0, this.#at, this.#end);
    this.#source = this.#own;
    this.#at = 0;
    this.#end = unread;
  }
}
