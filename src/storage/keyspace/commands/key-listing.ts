/**
 * The streamed reply of KEYS, from a fork. Its length is sent first, so it takes one walk to count the keys, and another one unless they
 * are few. A connection lets both advance in slices between its pieces. Any other consumer runs them as it needs them.
 */
import { bulkReply } from '../../../base/reply.ts';
import type { LazyReply, Reply, ReplyHold } from '../../../base/reply.ts';
import { LAZY_PIECE_BYTES } from '../../../base/reply-size.ts';
import { readPatiently } from '../../pages/attempts.ts';
import { PAGE_BYTES } from '../../pages/layout.ts';
import { INDEX_BYTES } from '../../pages/record.ts';
import { ownCopies } from '../../../base/bytes.ts';
import { Entry } from '../keys/entry.ts';
import type { Keyspace } from '../keyspace.ts';

/** A slice reads records of this size, or of this share of the cache. */
const SLICE_BYTES_MAX = 128 * PAGE_BYTES;
const SLICE_SHARE = 1 / 32;
/** What the protocol adds to a key, at least. */
const FRAME_BYTES = 6;

interface Slice {
  readonly keys: readonly Buffer[];
  /** The position of the next one; null at the end. */
  readonly next: number | null;
}

/** Keys that were found and not yet sent. */
class Found {
  next: number | null = 0;
  bytes = 0;
  /** The last one is next. */
  #keys: Buffer[] = [];

  add({ keys, next }: Slice): void {
    this.next = next;
    if (keys.length > 0) this.#keys = keys.toReversed().concat(this.#keys);
    for (const { length } of keys) this.bytes += length + FRAME_BYTES;
  }

  take(): Buffer | undefined {
    const key = this.#keys.pop();
    if (key) this.bytes -= key.length + FRAME_BYTES;
    return key;
  }
}

export class KeyListing implements LazyReply {
  readonly type = 'lazy';
  readonly shape = 'array';
  readonly hold: ReplyHold;
  readonly #fork: Keyspace;
  readonly #database: number;
  readonly #matches: (key: Buffer) => boolean;
  #count = 0;
  #uncounted: number | null = 0;
  #found = new Found();
  #wasIterated = false;

  /** @param fork it belongs to the reply from now on */
  constructor(fork: Keyspace, database: number, matches: (key: Buffer) => boolean) {
    this.#fork = fork;
    this.#database = database;
    this.#matches = matches;
    this.hold = { ...fork.pages.store.leases.add(fork.pages), prepare: () => this.#prepare() };
  }

  get length(): number {
    while (this.#uncounted !== null) this.#countFrom(this.#uncounted);
    return this.#count;
  }

  readonly iterate = (): Iterator<Reply> => {
    if (this.#wasIterated) this.#found = new Found();
    this.#wasIterated = true;
    return this.#items(this.#found);
  };

  *#items(found: Found): Generator<Reply, void, undefined> {
    for (;;) {
      const key = found.take();
      if (key) yield bulkReply(key);
      else if (found.next === null) return;
      else found.add(this.#slice(found.next));
    }
  }

  #prepare(): Promise<boolean> {
    return readPatiently(this.#fork.pages.store, () => this.#advance(), true);
  }

  /** Reads one slice. True if the next piece needs no further one. */
  #advance(): boolean {
    const found = this.#found;
    if (this.#uncounted !== null) this.#countFrom(this.#uncounted);
    else if (found.next !== null && found.bytes <= LAZY_PIECE_BYTES) found.add(this.#slice(found.next));
    return this.#uncounted === null && (found.next === null || found.bytes > LAZY_PIECE_BYTES);
  }

  #countFrom(position: number): void {
    const slice = this.#slice(position);
    this.#count += slice.keys.length;
    this.#uncounted = slice.next;
    if (this.#found.next === position && this.#found.bytes <= LAZY_PIECE_BYTES) this.#found.add(slice);
  }

  #slice(position: number): Slice {
    const fork = this.#fork;
    const keys: Buffer[] = [];
    const end = this.#endOfSlice(position);
    for (const place of fork.databaseAt(this.#database).recordsFrom(position, fork.shard?.served)) {
      if (place.order === end) break;
      const key = place.key(fork.pages);
      fork.pace.count(1);
      if (this.#matches(key) && !fork.isExpired(new Entry(place, fork.pages))) keys.push(key);
    }
    // A few matches would otherwise keep the memory of all the keys around them.
    return { keys: ownCopies(keys), next: end };
  }

  /** It copies nothing, so an attempt that is abandoned here has cost little. Keys with the same position stay together. */
  #endOfSlice(position: number): number | null {
    const fork = this.#fork;
    let left = Math.min(SLICE_BYTES_MAX, SLICE_SHARE * fork.pages.cache.bytesMax);
    let last = -1;
    for (const { order, keyLength, payloadStart, end } of fork
      .databaseAt(this.#database)
      .recordsFrom(position, fork.shard?.served)) {
      if (left <= 0 && order !== last) return order;
      left -= INDEX_BYTES + keyLength + end - payloadStart;
      last = order;
    }
    return null;
  }
}
