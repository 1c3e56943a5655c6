/** A record where it lies in its leaf. Its bytes are valid until the next use of the pages (rule S30). */
import { copyBytes } from '../../base/bytes.ts';
import { readBlob } from './blob.ts';
import type { Page } from './frames.ts';
import { COPY, flagsAt, KEY_HEAD_BYTES, leafOrderAt, LONG_KEY, REFERENCES_MAX, restOfKey, startAt } from './leaf.ts';
import type { Pages } from './pages.ts';
import { copyOfRange, lengthBytes, readLength } from './record.ts';

const NO_BYTES: Buffer = Buffer.alloc(0);

export class Place {
  bytes = NO_BYTES;
  order = 0;
  /** Where the record begins, with the caller's byte. */
  start = 0;
  /** Only the first bytes of a long key are here. */
  keyStart = 0;
  payloadStart = 0;
  end = 0;
  flags = 0;
  /** A lookup has found it in a layer (src/storage/layers), and not in a leaf. */
  isCold = false;

  show(page: Page, at: number): this {
    return this.showRecord(page.bytes, startAt(page, at), leafOrderAt(page, at), flagsAt(page, at));
  }

  /** The same record with bytes of its own. */
  copy(): Place {
    return new Place().showRecord(copyOfRange(this.bytes, this.start, this.end), 0, this.order, this.flags);
  }

  /** For a record outside of a leaf. */
  showRecord(bytes: Buffer, start: number, order: number, flags = 0): this {
    const keyLength = readLength(bytes, start + 1);
    const lengthAt = start + 1 + lengthBytes(keyLength);
    const payloadLength = readLength(bytes, lengthAt);
    if (this.bytes !== bytes) this.bytes = bytes;
    this.order = order;
    this.flags = flags;
    this.start = start;
    this.keyStart = lengthAt + lengthBytes(payloadLength);
    this.payloadStart = this.keyStart + keyLength;
    this.end = this.payloadStart + payloadLength;
    return this;
  }

  /** The caller's byte. */
  get tag(): number {
    return this.bytes[this.start] ?? 0;
  }

  /** How many references the payload ends with. */
  get references(): number {
    return this.flags & REFERENCES_MAX;
  }

  /** See `COPY`. */
  get isCopy(): boolean {
    return (this.flags & COPY) !== 0;
  }

  get hasLongKey(): boolean {
    return (this.flags & LONG_KEY) !== 0;
  }

  get keyLength(): number {
    return this.hasLongKey ? KEY_HEAD_BYTES + restOfKey(this.bytes, this.keyStart).length : this.payloadStart - this.keyStart;
  }

  /** Returns a copy. For a long key, that uses the pages, so read the rest of the record first. */
  key(pages: Pages): Buffer {
    const { bytes, keyStart, payloadStart } = this;
    if (this.hasLongKey) return longKeyAt(pages, bytes, keyStart);
    return keyStart === payloadStart ? NO_BYTES : copyOfRange(bytes, keyStart, payloadStart);
  }
}

export function longKeyAt(pages: Pages, bytes: Buffer, keyStart: number): Buffer {
  const rest = restOfKey(bytes, keyStart);
  const key = Buffer.allocUnsafe(KEY_HEAD_BYTES + rest.length);
  copyBytes(bytes, keyStart, key, 0, KEY_HEAD_BYTES);
  readBlob(pages, rest, 0, rest.length, key, KEY_HEAD_BYTES);
  return key;
}
