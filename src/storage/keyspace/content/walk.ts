/**
 * The one walk through a keyspace (rule S33). It checks all pages, and digests keys, values and deadlines, including those that have expired.
 * The digest and the end of a range depend neither on the pages nor on revisions. Of a sorted set's leftovers, which every copy keeps, only the size counts.
 * Members of different releases compare digests, so changing them takes a feature level.
 */
import { crc32 } from 'node:zlib';
import type { Blob } from '../../pages/blob.ts';
import { KEY_HEAD_BYTES, restOfKey } from '../../pages/leaf.ts';
import type { Place } from '../../pages/place.ts';
import { Tree } from '../../pages/tree.ts';
import { TREE_START, walkBlob, walkTree } from '../../pages/walk.ts';
import type { BadPage, Gap, Reading, TreeMark, TreeVisitor } from '../../pages/walk.ts';
import { Collection } from '../values/collection.ts';
import { OUTSIDE } from '../values/element-tree.ts';
import { KeyRecord } from '../keys/entry.ts';
import { finalMix, slotAt } from '../keys/key.ts';
import type { Keyspace } from '../keyspace.ts';
import { StateHash } from '../changes/state-hash.ts';
import { blobLengthOf, LargeValue } from '../values/value.ts';
import { contentParts, isDigested } from './parts.ts';
import type { ContentPart } from './parts.ts';
import type { Table } from '../../layers/table.ts';
import { LAST_ORDER } from '../../layers/layer.ts';
import { walkTable } from '../../layers/checked-walk.ts';
import { BLOB_PAGE_BYTES } from '../../pages/blob.ts';
import { NO_KEY } from '../../pages/branch.ts';
import { REPLACES_LEVEL } from '../changes/kinds.ts';
import { Recount } from './recount.ts';
import type { Miscount } from './recount.ts';

/** A range has about this much content. A record counts at least for the second size, which limits their number. */
export const RANGE_BYTES = 4 * 1024 * 1024;
const RECORD_BYTES_MIN = 256;
/** A queue may grow faster than it is walked, so a walk ends after this many times the records that its tree had at first. */
const GROWTH_FACTOR = 2;
const SHOWN_KEY_BYTES_MAX = 100;
/** Below it, members of release 0.6.0 take part. If a range begins after the only page of a blob, their digests depend on the layout. */
const SHRUNK_BLOBS_LEVEL = 6;

/** A `TreeMark` with its key in Base64, or with `skip` alone, a page of a blob. */
export interface Mark {
  readonly order: number;
  readonly key: string;
  readonly skip: number;
  /** See GROWTH_FACTOR. */
  readonly left: number;
  /** If the walk continues within the record: in which of its blobs and trees, and where. */
  readonly within?: { readonly piece: number; readonly mark: Mark | null } | undefined;
}

/** Where a range begins. It can be stored as JSON. */
export interface ContentMark {
  readonly part: string;
  readonly mark: Mark | null;
}

export const CONTENT_START: ContentMark = { part: '', mark: null };

/** Records of a part that can't be read. */
export interface ContentGap extends Gap {
  readonly part: ContentPart;
  /** If true, it is one record, whose key begins with that of `from`. The bad page belongs to its value, or to the rest of a long key. */
  readonly isInRecord: boolean;
}

export interface ContentObserver {
  /** Called after each record of a part, with the checksum of what the walk has seen of it. The place is valid during the call. */
  record?(part: ContentPart, place: Place, checksum: number): void;
  gap?(gap: ContentGap): void;
  /** The digest covers it, too. */
  miscount?(miscount: Miscount): void;
}

export interface WalkedContent {
  /** 16 hex digits; null if there was a gap. */
  readonly digest: string | null;
  /** If false, another member may have another digest for the same content. */
  readonly isComparable: boolean;
  /** Null at the end of the keyspace. */
  readonly next: ContentMark | null;
}

/** One range, which ends with its part at the latest. The keyspace must not change meanwhile. */
export function* walkRange(
  keyspace: Keyspace,
  from: ContentMark,
  observer: ContentObserver = {},
  bytesMax = RANGE_BYTES,
): Reading<WalkedContent> {
  const parts = contentParts(keyspace);
  const walk = new ContentWalk(keyspace, parts, observer, bytesMax);
  const part = parts.find(({ id }) => id === from.part);
  const mark = part ? yield* walk.part(part, from.mark) : null;
  const nextPart = mark ? part : parts.find(({ id }) => id > from.part);
  const isComparable = keyspace.featureLevel >= SHRUNK_BLOBS_LEVEL || !walk.hasSkippedOnlyPage;
  return { digest: walk.digest, isComparable, next: nextPart ? { part: nextPart.id, mark } : null };
}

/** Returns the digest of all content; null if there was a gap. */
export function* walkContent(keyspace: Keyspace, observer: ContentObserver = {}): Reading<string | null> {
  const parts = contentParts(keyspace);
  const walk = new ContentWalk(keyspace, parts, observer, Infinity);
  for (const part of parts) yield* walk.part(part, null);
  return walk.digest;
}

/** For people: the start of a key in quotes, with every unusual byte escaped. */
export function shownKey(key: Buffer): string {
  const text = key
    .toString('latin1', 0, SHOWN_KEY_BYTES_MAX)
    .replaceAll(/[^ -~]|["\\]/g, (each) => `\\x${Buffer.from(each, 'latin1').toString('hex')}`);
  return `"${text}${key.length > SHOWN_KEY_BYTES_MAX ? '...' : ''}"`;
}

export function describeGap({ part, isInRecord, count, from, to }: ContentGap): string {
  if (isInRecord) return `${shownKey(from.key)} among ${part.name}`;
  const slots = part.kind === 'keys' ? `, in the slots from ${slotAt(from.order)} ${to ? `to ${slotAt(to.order)}` : 'on'}` : '';
  const isEstimate = !(part.tree instanceof Tree) && part.tree.hasLayers;
  return `${isEstimate ? 'about ' : ''}${count} ${part.kind === 'rows' ? 'rows ' : ''}of ${part.name}${slots}`;
}

/** A result of `describeGap` for those without credentials. Names are data: they often hold a token (rule S19). */
export function withoutKey(description: string): string {
  return description.replace(/^"[^"]*"/, "a key, which the member's log names,");
}

/** The whole of a short key, and the head of a long one. */
export function keyHeadOf({ bytes, keyStart, payloadStart, hasLongKey }: Place): Buffer {
  return bytes.subarray(keyStart, hasLongKey ? keyStart + KEY_HEAD_BYTES : payloadStart);
}

/** What a record refers to. */
type Piece = Blob | Buffer | Tree | { readonly withLeftovers: Tree };

class ContentWalk {
  hasSkippedOnlyPage = false;
  readonly #keyspace: Keyspace;
  readonly #observer: ContentObserver;
  readonly #hash = new StateHash();
  #bytesLeft: number;
  #hasGap = false;
  #recount: Recount | null = null;
  /** Where the walk through the part has stopped, also if it won't continue there. */
  #endOrder: number | null = null;
  /** For the record of a part that is being walked. */
  #checksum = 0;
  #bad: BadPage | null = null;

  constructor(keyspace: Keyspace, parts: readonly ContentPart[], observer: ContentObserver, bytesMax: number) {
    this.#keyspace = keyspace;
    this.#observer = observer;
    this.#bytesLeft = bytesMax;
    for (const { id, tree } of parts.filter(isDigested)) for (const value of [crc32(id), tree.size]) this.#hash.add(value);
  }

  get digest(): string | null {
    return this.#hasGap ? null : this.#hash.toString();
  }

  *part(part: ContentPart, from: Mark | null): Reading<Mark | null> {
    const { kind, database, tree } = part;
    const isRecounted = kind === 'keys' && database !== null && this.#keyspace.featureLevel >= REPLACES_LEVEL;
    const recount = (this.#recount = isRecounted ? new Recount(this.#keyspace.databaseAt(database), from?.order ?? null) : null);
    const end = yield* this.#tree(tree, from, part);
    const miscount = recount && !this.#hasGap ? yield* recount.finish(this.#endOrder) : null;
    if (miscount) {
      for (const excess of [miscount.keys, miscount.bytes]) this.#hash.add(Math.abs(excess));
      this.#observer.miscount?.(miscount);
    }
    return end;
  }

  /** @param part null for the tree of a collection */
  *#tree(tree: Tree | Table, from: Mark | null, part: ContentPart | null): Reading<Mark | null> {
    const progress = { left: from?.left ?? GROWTH_FACTOR * tree.size, within: from?.within };
    const end = yield* walkRecords(tree, from ? { ...from, key: Buffer.from(from.key, 'base64') } : TREE_START, {
      gap: (gap) => (part ? this.#onGap({ ...gap, part, isInRecord: false }) : void (this.#bad ??= gap)),
      record: (place, rank) => {
        if (place.order !== from?.order) progress.within = undefined;
        if (progress.left <= 0 || (this.#bytesLeft <= 0 && !progress.within)) return false;
        const pieces = part?.kind === 'keys' ? this.#addKey(tree, place) : this.#addElement(tree, place);
        const finish = (within: Mark['within']): boolean => {
          if (part) this.#endRecord(part, place, rank);
          progress.within = within;
          progress.left -= within ? 0 : 1;
          return !within;
        };
        return pieces.length === 0 ? finish(undefined) : this.#pieces(pieces, progress.within, finish);
      },
    });
    if (part) this.#endOrder = end?.order ?? null;
    return end && progress.left > 0 ? { ...end, key: end.key.toString('base64'), ...progress } : null;
  }

  *#pieces(pieces: readonly Piece[], from: Mark['within'], finish: (within: Mark['within']) => boolean): Reading<boolean> {
    for (const [at, piece] of pieces.entries()) {
      if (at < (from?.piece ?? 0)) continue;
      const start = at === from?.piece ? from.mark : null;
      const mark = yield* piece instanceof Tree
        ? this.#tree(piece, start, null)
        : !('withLeftovers' in piece)
          ? this.#blob(piece, start)
          : this.#undigested(piece.withLeftovers, start);
      if (mark) return finish({ piece: at, mark });
    }
    return finish(undefined);
  }

  /** A range ends after it, so that its size doesn't affect what else the range covers. */
  *#undigested(tree: Tree, from: Mark | null): Reading<Mark | null> {
    const checksum = this.#checksum;
    const mark = yield* this.#tree(tree, from, null);
    this.#checksum = checksum;
    if (this.#bytesLeft < Infinity) this.#bytesLeft = 0;
    return mark;
  }

  *#blob(blob: Blob | Buffer, from: Mark | null): Reading<Mark | null> {
    this.hasSkippedOnlyPage ||= (from?.skip ?? 0) > 0 && blob.length <= BLOB_PAGE_BYTES;
    const piece = (bytes: Buffer): boolean => {
      if (this.#bytesLeft <= 0) return false;
      this.#addBytes(bytes);
      return true;
    };
    const skip =
      'root' in blob
        ? yield* walkBlob(blob, from?.skip ?? 0, { gap: (bad) => void (this.#bad ??= bad), piece })
        : walkLikeBlob(blob, from?.skip ?? 0, piece);
    return skip === null ? null : { order: 0, key: '', skip, left: 0 };
  }

  #addKey({ pages }: Tree | Table, place: Place): Piece[] {
    const record = new KeyRecord(place.tag, place.bytes, place.payloadStart, place.end, place.references);
    const pieces = this.#addName(place);
    this.#addNumber(record.tag >>> 4);
    this.#addNumber(record.deadlineMs ?? -1);
    if (record.type === 'hash') this.#addNumber(record.fieldDeadlineMs ?? -1);
    const value = record.hasTrees ? record.storedValue(pages) : record.storedBytes(pages);
    if (!(value instanceof Collection)) return this.#addValue(value, pieces);
    // The header of a sorted set only describes its leftovers, which make its second tree larger than the first.
    const isSorted = value.type === 'zset';
    if (!isSorted) this.#addBytes(value.header);
    for (const { records } of value.trees) {
      const hasLeftovers = isSorted && records.size > value.size;
      if (!hasLeftovers) this.#addNumber(records.size);
      pieces.push(hasLeftovers ? { withLeftovers: records } : records);
    }
    return pieces;
  }

  #addElement({ pages }: Tree | Table, place: Place): Piece[] {
    const { tag, bytes, payloadStart, end } = place;
    const value = tag === OUTSIDE ? LargeValue.decode(pages, bytes, payloadStart, end) : bytes.subarray(payloadStart, end);
    return this.#addValue(value, this.#addName(place));
  }

  #addName(place: Place): Piece[] {
    this.#bytesLeft -= RECORD_BYTES_MIN;
    this.#addNumber(place.order);
    this.#addBytes(keyHeadOf(place));
    return place.hasLongKey ? [restOfKey(place.bytes, place.keyStart)] : [];
  }

  #addValue(value: Buffer | LargeValue, pieces: Piece[]): Piece[] {
    this.#addNumber(value.length);
    // A value from a layer counts like the same one in pages.
    const pagedLength = value instanceof LargeValue && value.lacksPages ? blobLengthOf(value.length) : 0;
    const end = value instanceof LargeValue ? value.end : value;
    this.#addBytes(pagedLength > 0 ? end.subarray(pagedLength) : end);
    if (pagedLength > 0) pieces.push(end.subarray(0, pagedLength));
    if (value instanceof LargeValue && value.blob.length > 0) pieces.push(value.blob);
    return pieces;
  }

  #addBytes(bytes: Buffer): void {
    this.#bytesLeft -= bytes.length;
    this.#addNumber(bytes.length);
    if (bytes.length > 0) this.#checksum = crc32(bytes, this.#checksum);
  }

  #addNumber(value: number): void {
    this.#checksum = finalMix(finalMix(~this.#checksum ^ value) + Math.floor(value / 2 ** 32)) >>> 0;
  }

  #endRecord(part: ContentPart, place: Place, rank: number): void {
    const [checksum, bad] = [this.#checksum, this.#bad];
    [this.#checksum, this.#bad] = [0, null];
    if (bad) {
      const from = { order: place.order, key: Buffer.from(keyHeadOf(place)) };
      this.#onGap({ page: bad.page, reason: bad.reason, part, isInRecord: true, rank, count: 1, from, to: from });
      return;
    }
    if (isDigested(part)) this.#hash.add(checksum);
    this.#recount?.add(place);
    this.#observer.record?.(part, place, checksum);
  }

  #onGap(gap: ContentGap): void {
    this.#hasGap = true;
    this.#observer.gap?.(gap);
  }
}

/** The records of a table have no ranks. */
export function walkRecords(tree: Tree | Table, from: TreeMark, visitor: TreeVisitor): Reading<TreeMark | null> {
  if (tree instanceof Tree) return walkTree(tree, from, visitor);
  return walkTable(tree, from, {
    record: (place) => visitor.record(place, 0),
    gap: ({ page, reason, count, first, last }) =>
      visitor.gap({
        page,
        reason,
        count,
        rank: 0,
        from: { order: first, key: NO_KEY },
        to: last < LAST_ORDER ? { order: last + 1, key: NO_KEY } : null,
      }),
  });
}

function walkLikeBlob(bytes: Buffer, from: number, piece: (bytes: Buffer) => boolean): number | null {
  for (let page = from; page * BLOB_PAGE_BYTES < bytes.length; page += 1)
    if (!piece(bytes.subarray(page * BLOB_PAGE_BYTES, (page + 1) * BLOB_PAGE_BYTES))) return page;
  return null;
}
