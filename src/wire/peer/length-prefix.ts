/** Each unit of a peer connection starts with its length in four bytes. */
import { MalformedBytesError } from '../../shared/bytes.ts';

export function lengthPrefixed(unit: Uint8Array): Buffer {
  const framed = Buffer.allocUnsafe(4 + unit.length);
  framed.writeUInt32LE(unit.length, 0);
  framed.set(unit, 4);
  return framed;
}

const EMPTY = Buffer.alloc(0);
/** A buffer up to this size is used again. That is enough for a full entry, so a follower creates no garbage while it receives. */
const KEPT_BYTES_MAX = 4 * 1024 * 1024;

/**
 * Splits a byte stream into length-prefixed units of limited size. A unit is valid until the next call. A chunk may be overwritten
 * once `next` has returned null.
 */
export class FrameSplitter {
  readonly #bytesMax: number;
  /** Holds a unit that is split across chunks. */
  #own: Buffer = EMPTY;
  /** The unread bytes are those from `#at` to `#end`, either in the last chunk or in `#own`. */
  #source: Buffer = EMPTY;
  #at = 0;
  #end = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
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
    const start = this.#at + 4;
    const length = start <= this.#end ? this.#source.readUInt32LE(this.#at) : 0;
    if (length > this.#bytesMax)
      throw new MalformedBytesError(`a frame of ${length} bytes exceeds the limit of ${this.#bytesMax}`);
    if (start + length <= this.#end) {
      this.#at = start + length;
      return this.#source.subarray(start, this.#at);
    }
    if (this.#at < this.#end) this.#keep(0);
    else if (this.#own.length > KEPT_BYTES_MAX) this.#own = this.#source = EMPTY;
    return null;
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
