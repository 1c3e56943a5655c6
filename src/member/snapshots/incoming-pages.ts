/** Where the pages of another member go (outgoing-pages.ts). Each one is checked, and written under its own number to a new file (rule S40). */
import { present } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { runInTurns } from '../../base/steps.ts';
import { ARRIVING_PAGES_FILE, commitCopy, dropCopy } from '../../replication/log/copied-pages.ts';
import type { Disk, OpenPageFile } from '../../replication/log/disk.ts';
import { MemoryPageFile } from '../../replication/log/memory-page-file.ts';
import { ChecksummedReader, readChunks, readHeader } from '../../replication/log/snapshot-codec.ts';
import { SnapshotDamagedError } from '../../replication/log/snapshot-files.ts';
import type { SnapshotHeader } from '../../replication/log/types.ts';
import type { OfferedPages } from '../../replication/peers/frame.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import { openingCheckpoint, rootsOf } from '../../storage/keyspace/checkpoint.ts';
import { CACHE_BYTES_MIN } from '../../storage/pages/cache.ts';
import { NO_PAGE, PAGE_BYTES } from '../../storage/pages/layout.ts';
import { EXTENT_BYTES, extentsIn, StampBalance } from '../../storage/pages/page-copy.ts';
import { PageStore } from '../../storage/pages/page-store.ts';
import type { DurableCopy, IncomingCopy } from './incoming.ts';

/** The disk has the next write while it ends one. */
const WRITES_AT_ONCE = 2;
/** Without direct I/O, the last sync would otherwise have to write the whole file, and the log would wait for it. */
const SYNCED_EXTENTS = 256;

/** These pages are of no use to this member. Those of another sender may be, or a snapshot. */
export class UnusablePagesError extends Error {
  override readonly name = 'UnusablePagesError';
  readonly code: 'PAGES_FLAWED' | 'PAGES_TOO_LONG';

  constructor(code: UnusablePagesError['code'], message: string) {
    super(message);
    this.code = code;
  }

  static lacking(bytes: number): UnusablePagesError {
    return new UnusablePagesError('PAGES_TOO_LONG', `the volume lacks ${bytes} bytes for the sender's file of pages`);
  }
}

/** What the volume lacks for the file, its two checkpoints, and the segment of the start that follows; 0 if they fit. @throws DiskError */
export async function missingBytesFor(
  { fileBytes, notesBytes }: OfferedPages,
  disk: Disk,
  segmentBytes: number,
): Promise<number> {
  return Math.max(0, fileBytes + 2 * notesBytes + segmentBytes - (await disk.space()).freeBytes);
}

export interface IncomingPagesParts {
  readonly disk: Disk;
  readonly catalog: Catalog;
  readonly clock: Clock;
}

interface Notes {
  readonly header: SnapshotHeader;
  readonly chunks: readonly Buffer[];
  readonly balance: StampBalance;
  readonly extents: Iterator<readonly number[], void>;
}

export class IncomingPages implements IncomingCopy {
  receivedBytes = 0;
  isComplete = false;
  readonly #parts: IncomingPagesParts;
  readonly #notesBytes: number;
  readonly #isTrial: boolean;
  #noted: Buffer[] = [];
  #notes: Notes | null = null;
  /** The pages of the extent that is arriving, and how many of their bytes are here. */
  #numbers: readonly number[] = [];
  #filledBytes = 0;
  readonly #extent = Buffer.alloc(EXTENT_BYTES);
  readonly #pages = Array.from({ length: EXTENT_BYTES / PAGE_BYTES }, (_, at) =>
    this.#extent.subarray(at * PAGE_BYTES, (at + 1) * PAGE_BYTES),
  );
  #file: OpenPageFile | null = null;
  #writes: Promise<void>[] = [];
  #writtenExtents = 0;
  #call: Promise<unknown> = Promise.resolve();
  #leftovers: 'none' | 'file' | 'copy' = 'none';

  /** @param isTrial the pages are only checked */
  constructor(parts: IncomingPagesParts, { notesBytes }: OfferedPages, isTrial = false) {
    [this.#parts, this.#notesBytes, this.#isTrial] = [parts, notesBytes, isTrial];
  }

  write(bytes: Uint8Array): Promise<void> {
    return (this.#call = this.#write(bytes));
  }

  complete(): Promise<DurableCopy> {
    return (this.#call = this.#complete());
  }

  async abandon(): Promise<void> {
    const { disk } = this.#parts;
    await Promise.allSettled([this.#call]);
    const leftovers = this.#leftovers;
    this.#leftovers = 'none';
    await this.#close();
    if (leftovers !== 'none') await disk.remove(ARRIVING_PAGES_FILE);
    if (leftovers === 'copy') await dropCopy(disk);
  }

  async #write(bytes: Uint8Array): Promise<void> {
    let at = this.#notes ? 0 : await this.#addNotes(bytes);
    while (at < bytes.length) {
      const numbers = this.#numbers;
      const [first = NO_PAGE, number] = [numbers[0], numbers[Math.floor(this.#filledBytes / PAGE_BYTES)]];
      if (number === undefined) throw new SnapshotDamagedError('bytes follow the last page');
      const inPage = this.#filledBytes % PAGE_BYTES;
      const part = bytes.subarray(at, at + PAGE_BYTES - inPage);
      this.#extent.set(part, (number - first) * PAGE_BYTES + inPage);
      at += part.length;
      this.#filledBytes += part.length;
      if (this.#filledBytes === numbers.length * PAGE_BYTES) await this.#endExtent(first);
    }
    this.receivedBytes += bytes.length;
  }

  /** Returns how many of the bytes belong to the notes. */
  async #addNotes(bytes: Uint8Array): Promise<number> {
    const part = Buffer.from(bytes.subarray(0, this.#notesBytes - this.receivedBytes));
    this.#noted.push(part);
    if (this.receivedBytes + part.length < this.#notesBytes) return part.length;
    this.#notes = await readNotes(Buffer.concat(this.#noted.splice(0)), this.#parts).catch((error: unknown) => {
      throw new UnusablePagesError('PAGES_FLAWED', `their checkpoint cannot be opened: ${errorMessage(error)}`);
    });
    this.#beginExtent(this.#notes);
    return part.length;
  }

  #beginExtent({ extents, balance }: Notes): void {
    const next = extents.next();
    [this.#numbers, this.#filledBytes] = [next.done ? [] : next.value, 0];
    if (!next.done) return;
    if (!balance.isEven) throw new UnusablePagesError('PAGES_FLAWED', 'the stamps of the pages do not match their references');
    this.isComplete = true;
  }

  async #endExtent(first: number): Promise<void> {
    const notes = present(this.#notes, 'the pages follow the notes');
    let count = 0;
    for (const number of this.#numbers) {
      // One write with zeros in its gaps costs less than several.
      this.#extent.fill(0, count * PAGE_BYTES, (number - first) * PAGE_BYTES);
      count = number - first + 1;
      const damage = notes.balance.add(present(this.#pages[count - 1], 'an extent has this page'), number);
      if (damage !== null) throw new UnusablePagesError('PAGES_FLAWED', `page ${number} has arrived damaged: ${damage}`);
    }
    if (!this.#isTrial) await this.#store(first, this.#pages.slice(0, count));
    this.#beginExtent(notes);
  }

  async #store(first: number, pages: readonly Buffer[]): Promise<void> {
    const file = await this.#open();
    if (this.#writes.length >= WRITES_AT_ONCE) await this.#writes.shift();
    const write = file.writeLater(first, pages);
    // Whoever waits for it later gets its error.
    write.catch(() => undefined);
    this.#writes.push(write);
    if ((this.#writtenExtents += 1) % SYNCED_EXTENTS === 0) await file.sync();
  }

  async #open(): Promise<OpenPageFile> {
    if (this.#file) return this.#file;
    const { disk } = this.#parts;
    this.#leftovers = 'file';
    await disk.remove(ARRIVING_PAGES_FILE);
    return (this.#file = await disk.openPages(ARRIVING_PAGES_FILE));
  }

  async #complete(): Promise<DurableCopy> {
    const { header, chunks } = present(this.isComplete ? this.#notes : null, 'only a whole copy is completed');
    if (!this.#isTrial) {
      const file = await this.#open();
      await Promise.all(this.#writes);
      await file.sync();
      await this.#close();
      this.#leftovers = 'copy';
      await commitCopy(this.#parts.disk, header, chunks);
      this.#leftovers = 'none';
    }
    return { base: header.base, state: null };
  }

  async #close(): Promise<void> {
    const file = this.#file;
    this.#file = null;
    await Promise.allSettled(this.#writes.splice(0));
    await file?.close();
  }
}

/** Opens the checkpoint without its pages, so that one that the next start couldn't open is refused. @throws MalformedBytesError */
async function readNotes(bytes: Buffer, { catalog, clock }: IncomingPagesParts): Promise<Notes> {
  let taken = 0;
  const reader = new ChecksummedReader(async (length) => bytes.subarray(taken, (taken += length)), bytes.length);
  const header = await readHeader(reader);
  const chunks: Buffer[] = [];
  for await (const chunk of readChunks(reader)) chunks.push(chunk);
  const store = new PageStore(new MemoryPageFile(), { bytesMax: CACHE_BYTES_MIN });
  const { keyspace, used } = await runInTurns(openingCheckpoint(catalog, store, Buffer.concat(chunks)), clock);
  const balance = new StampBalance([...rootsOf(keyspace), ...keyspace.pages.garbage.list()]);
  return { header, chunks, balance, extents: extentsIn(used) };
}
