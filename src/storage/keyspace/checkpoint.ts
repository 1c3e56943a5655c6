/**
 * What a checkpoint stores beside the pages (docs/how-it-works/pages.md#checkpoints): its version, the head of a snapshot with its parts,
 * the roots of the databases and tables, the garbage, and the pages in use.
 */
import { ByteReader, ByteWriter, MalformedBytesError } from '../../base/bytes.ts';
import { SLOTS } from '../../base/slots.ts';
import { SPACE_NAMES } from '../../base/space.ts';
import { Bitmap } from '../pages/bitmap.ts';
import type { Journal } from '../pages/journal.ts';
import type { Reference } from '../pages/layout.ts';
import type { PageStore } from '../pages/page-store.ts';
import { Pages } from '../pages/pages.ts';
import type { PagesImage, Pin, PinHolder } from '../pages/pages.ts';
import type { Tree, TreeRoot } from '../pages/tree.ts';
import type { Catalog } from './catalog.ts';
import type { DatabaseRoots } from './keys/database.ts';
import { Keyspace } from './keyspace.ts';
import { SNAPSHOT_CHUNK_BYTES } from './limits.ts';
import { decodeHeader, decodeLink, encodeHead, LEVEL_OFFSET } from './snapshot/head.ts';
import { PAGE_BYTES } from '../pages/layout.ts';
import type { Steps } from '../../base/steps.ts';
import { runAtOnce } from '../../base/steps.ts';
import { cachedPages, warmUp } from '../pages/warm-up.ts';
import type { Table } from '../layers/table.ts';
import { BUCKET_BYTES, readLayers, writeLayers } from '../layers/table-codec.ts';
import { rootWithoutLayers } from '../layers/table.ts';

const CHECKPOINT_VERSION = 1;
/** A checkpoint that was stored below this feature level lacks the layers, the looseness of its pages, and those that were cached. */
const LAYERS_LEVEL = 5;
const SLOT_BYTES = 10 + BUCKET_BYTES;
/** For the garbage, the blocked commands, and the file system's own needs. */
const OTHER_BYTES_MAX = 1024 * 1024;

/** The state between two entries. Its owner must release the pin. */
export class Checkpoint {
  readonly pin: Pin;
  readonly featureLevel: number;
  readonly #image: PagesImage;
  readonly #head: Buffer;
  readonly #parts: readonly Buffer[];
  readonly #roots: Buffer;
  readonly #cached: Bitmap;
  /** That of the last entry that took effect. It is only known once that entry is committed. */
  index: number;

  /**
   * @param journals those of the entries that the keyspace has, and that aren't committed yet
   * @param holder `reader` if it is only sent to another member
   */
  constructor(keyspace: Keyspace, journals: readonly Journal[], holder: PinHolder) {
    keyspace.settle();
    this.pin = keyspace.pages.pin(holder);
    this.#image = keyspace.pages.image(journals);
    this.featureLevel = keyspace.featureLevel;
    this.index = keyspace.index;
    this.#head = encodeHead(keyspace, 0, journals.length > 0 ? 0 : keyspace.parts.length);
    // Any parts belong to one of these entries.
    this.#parts = journals.length > 0 ? [] : [...keyspace.parts];
    this.#roots = encodeRoots(keyspace);
    this.#cached = cachedPages(keyspace.pages.cache, this.#image.used);
  }

  /** Its pages, including the garbage. */
  get used(): Bitmap {
    return this.#image.used;
  }

  /** Whether this page has to be on disk. */
  needs(number: number): boolean {
    return this.#image.used.has(number);
  }

  *chunks(): Generator<Uint8Array, void, undefined> {
    const { stamp, used, garbage } = this.#image;
    const start = [new ByteWriter().uint8(CHECKPOINT_VERSION).uint53(stamp).view(), ...piecesOf(used)];
    const end = piecesOf(this.#cached);
    const image = new ByteWriter().uint32(garbage.length);
    for (const reference of garbage) writeReference(image, reference);
    const parts = this.#parts.flatMap((part) => [new ByteWriter(4).uint32(part.length).view(), part]);
    for (const bytes of [...start, image.uint53(this.index).view(), this.#head, ...parts, this.#roots, ...end])
      for (let at = 0; at < bytes.length; at += SNAPSHOT_CHUNK_BYTES) yield bytes.subarray(at, at + SNAPSHOT_CHUNK_BYTES);
  }
}

function piecesOf(bitmap: Bitmap): Uint8Array[] {
  return [new ByteWriter(4).uint32(bitmap.byteLength).view(), ...bitmap.pieces()];
}

export interface OpenedCheckpoint {
  readonly keyspace: Keyspace;
  /** Keeps the checkpoint intact on disk. */
  readonly pin: Pin;
  /** Its pages, until the keyspace changes. */
  readonly used: Bitmap;
  /** Reads the pages that were cached. */
  readonly warmUp: () => Promise<void>;
}

/** @param store it must have no pages yet. @throws MalformedBytesError */
export function openCheckpoint(catalog: Catalog, store: PageStore, bytes: Buffer): OpenedCheckpoint {
  return runAtOnce(openingCheckpoint(catalog, store, bytes));
}

/** The same in steps, because it takes a third of a second for each TiB. */
export function* openingCheckpoint(catalog: Catalog, store: PageStore, bytes: Buffer): Steps<OpenedCheckpoint> {
  const reader = new ByteReader(bytes);
  const version = reader.uint8();
  if (version !== CHECKPOINT_VERSION) throw new MalformedBytesError(`unsupported checkpoint format ${version}`);
  const [stamp, used] = [reader.uint53(), yield* Bitmap.decode(reader.bytes())];
  const garbage = Array.from({ length: reader.uint32() }, () => readReference(reader));
  const { pages, pin } = yield* Pages.open(store, { stamp, used, garbage });
  const [keyspace, index] = [new Keyspace(catalog, pages), reader.uint53()];
  const headAt = reader.offset;
  decodeHeader(reader, keyspace);
  const hasLayers = bytes.readUInt32LE(headAt + LEVEL_OFFSET) >= LAYERS_LEVEL;
  keyspace.index = index;
  keyspace.parts = Array.from({ length: decodeLink(reader, keyspace) }, () => Buffer.from(reader.bytes()));
  for (let left = reader.uint32(); left > 0; left -= 1)
    keyspace.openDatabase(reader.uint8(), readDatabase(reader, keyspace, hasLayers));
  for (let left = reader.uint32(); left > 0; left -= 1) {
    const space = SPACE_NAMES[reader.uint8()];
    if (!space) throw new MalformedBytesError('the checkpoint contains an unsupported space');
    keyspace.spaces.open(space, reader.text(), readRoot(reader));
  }
  const excessBytes = Math.max(0, used.count * PAGE_BYTES - keyspace.dataBytes);
  pages.looseness.slackBytes = hasLayers ? reader.float64() : excessBytes;
  pages.looseness.releasedBytes = hasLayers ? reader.float64() : excessBytes;
  const fitting = used.count * PAGE_BYTES <= store.cache.bytesMax ? used.clone() : new Bitmap();
  const cached = hasLayers ? yield* Bitmap.decode(reader.bytes()) : fitting;
  reader.end();
  return { keyspace, pin, used, warmUp: () => warmUp(pages, cached, stamp) };
}

/** The trees from which all pages of a keyspace are reached, apart from the garbage. */
export function rootsOf(keyspace: Keyspace): readonly Tree[] {
  return [...keyspace.allDatabases.flatMap(({ trees }) => trees), ...keyspace.spaces.stored().map(({ tree }) => tree.records)];
}

export function tablesOf({ allDatabases }: Keyspace): readonly Table[] {
  return allDatabases.map(({ records }) => records);
}

/** The most that the two files of a checkpoint take, without the parts of a long entry. */
export function checkpointBytesMaxOf({ pages, scripts, allDatabases }: Keyspace): number {
  const slots = allDatabases.reduce((sum, { records }) => sum + Math.min(SLOTS, records.size), 0);
  return OTHER_BYTES_MAX + 2 * (2 * Math.ceil(pages.store.allocator.end / 8) + scripts.bytes + slots * SLOT_BYTES);
}

function encodeRoots(keyspace: Keyspace): Buffer {
  const { databases, spaces, pages } = keyspace;
  const writer = new ByteWriter().uint32(databases.length);
  for (const { number, roots } of databases) writeDatabase(writer.uint8(number), roots, keyspace);
  const tables = spaces.stored();
  writer.uint32(tables.length);
  for (const { space, name, tree } of tables) writeRoot(writer.uint8(SPACE_NAMES.indexOf(space)).text(name), tree.records);
  return writer.float64(pages.looseness.slackBytes).float64(pages.looseness.releasedBytes).view();
}

function writeDatabase(
  writer: ByteWriter,
  { records, deadlines, fieldDeadlines, tombstones, slotBytes, matching }: DatabaseRoots,
  { eviction }: Keyspace,
): void {
  for (const root of [records.top, deadlines, fieldDeadlines, tombstones.young, tombstones.old]) writeRoot(writer, root);
  writer.uint53(tombstones.floor).uint32(slotBytes?.reduce((count, bytes) => count + Number(bytes > 0), 0) ?? 0);
  slotBytes?.forEach((bytes, slot) => {
    if (bytes > 0) writer.uint16(slot).uint53(bytes);
  });
  writeLayers(writer, records);
  const counted = matching?.filter.text === eviction.filter.text ? matching : { end: 0, bytes: 0 };
  writer.uint53(counted.end).float64(counted.bytes);
}

function readDatabase(reader: ByteReader, { eviction }: Keyspace, hasLayers: boolean): DatabaseRoots {
  const [top, deadlines, fieldDeadlines] = [readRoot(reader), readRoot(reader), readRoot(reader)];
  const tombstones = { young: readRoot(reader), old: readRoot(reader), floor: reader.uint53() };
  const slotBytes = new Float64Array(SLOTS);
  for (let left = reader.uint32(); left > 0; left -= 1) slotBytes[reader.uint16()] = reader.uint53();
  const dataBytes = slotBytes.reduce((sum, bytes) => sum + bytes, 0);
  const records = hasLayers ? readLayers(reader, top) : rootWithoutLayers(top);
  const matching = hasLayers ? { filter: eviction.filter, end: reader.uint53(), bytes: reader.float64() } : null;
  return { records, deadlines, fieldDeadlines, tombstones, dataBytes, slotBytes, matching };
}

function writeReference(writer: ByteWriter, { number, stamp }: Reference): ByteWriter {
  return writer.uint32(number).uint53(stamp);
}

function readReference(reader: ByteReader): Reference {
  return { number: reader.uint32(), stamp: reader.uint53() };
}

function writeRoot(writer: ByteWriter, root: TreeRoot): void {
  writeReference(writer, root).uint53(root.size).uint53(root.weight);
}

function readRoot(reader: ByteReader): TreeRoot {
  return { ...readReference(reader), size: reader.uint53(), weight: reader.uint53() };
}
