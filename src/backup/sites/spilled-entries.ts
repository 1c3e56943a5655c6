/** Consecutive entries, of which only the newest are in memory. The others are in blocks in a temporary file. */
import { deserialize, serialize } from 'node:v8';
import { crc32 } from 'node:zlib';
import { freeMemory } from '../../base/free-memory.ts';
import { DiskError } from '../../replication/log/disk.ts';
import type { OpenPageFile } from '../../replication/log/disk.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';

const BLOCK_ENTRIES = 1024;
const BLOCK_BYTES = 1024 * 1024;
/** A standby that follows only needs these. */
const RESIDENT_BLOCKS = 4;

interface HashedEntry {
  readonly stateHash: string;
  readonly payload: Buffer;
}

interface Block<Entry> {
  readonly firstIndex: number;
  /** Of each hash, so that a search reads few blocks. */
  readonly digests: Uint32Array;
  content: readonly Entry[] | { readonly runs: readonly number[]; readonly checksum: number };
}

/** Blocks are stored in runs of this many pages. */
const RUN_PAGES = 32;
const RUN_BYTES = RUN_PAGES * PAGE_BYTES;

export class SpilledEntries<Entry extends HashedEntry> {
  /** Whether the file has refused the last block, so that the entries in memory pile up. */
  isUnwritable = false;
  readonly #file: OpenPageFile;
  readonly #freeRuns: number[] = [];
  #runs = 0;
  readonly #blocks: Block<Entry>[] = [];
  #open: Entry[] = [];
  #openBytes = 0;
  #openIndex: number;
  /** The blocks that were read last: usually the oldest one, and those at the standby's position. */
  #loaded: { readonly block: Block<Entry>; readonly entries: readonly Entry[] }[] = [];

  constructor(firstIndex: number, file: OpenPageFile) {
    this.#openIndex = firstIndex;
    this.#file = file;
  }

  get lastIndex(): number {
    return this.#openIndex + this.#open.length - 1;
  }

  push(entry: Entry): void {
    this.#openBytes += entry.payload.length;
    if (this.#open.push(entry) < BLOCK_ENTRIES && this.#openBytes < BLOCK_BYTES) return;
    const digests = Uint32Array.from(this.#open, ({ stateHash }) => crc32(stateHash));
    this.#blocks.push({ firstIndex: this.#openIndex, digests, content: this.#open });
    [this.#openIndex, this.#open, this.#openBytes] = [this.lastIndex + 1, [], 0];
    const old = this.#blocks.at(-1 - RESIDENT_BLOCKS);
    if (old) this.#spill(old);
  }

  /** @throws DiskError */
  get(index: number): Entry | undefined {
    if (index >= this.#openIndex) return this.#open[index - this.#openIndex];
    const has = ({ firstIndex, digests }: Block<Entry>): boolean => index >= firstIndex && index < firstIndex + digests.length;
    const block = this.#loaded.find((each) => has(each.block))?.block ?? this.#blocks.findLast(has);
    return block && this.#entriesOf(block)[index - block.firstIndex];
  }

  /** The last entry up to `through` with this hash; -1 if there is none. @throws DiskError */
  lastIndexOf(stateHash: string, through: number): number {
    const matches = (index: number): boolean => index <= through && this.get(index)?.stateHash === stateHash;
    for (let index = this.lastIndex; index >= this.#openIndex; index -= 1) if (matches(index)) return index;
    const digest = crc32(stateHash);
    for (const { firstIndex, digests } of this.#blocks.toReversed())
      for (let at = digests.lastIndexOf(digest); at >= 0; at -= 1) if (matches(firstIndex + at)) return firstIndex + at;
    return -1;
  }

  /** Some earlier entries may stay. */
  dropBefore(index: number): void {
    for (let oldest = this.#blocks[0]; oldest && oldest.firstIndex + oldest.digests.length <= index; oldest = this.#blocks[0]) {
      if ('runs' in oldest.content) this.#freeRuns.push(...oldest.content.runs);
      this.#blocks.shift();
    }
  }

  #spill(block: Block<Entry>): void {
    const serialized = serialize(block.content);
    const runs = Array.from({ length: Math.ceil(serialized.length / RUN_BYTES) }, () => this.#freeRuns.pop() ?? this.#runs++);
    const bytes = Buffer.concat([serialized], runs.length * RUN_BYTES);
    const pageAt = (page: number): Buffer => bytes.subarray(page * PAGE_BYTES, (page + 1) * PAGE_BYTES);
    try {
      for (const [at, run] of runs.entries())
        this.#file.write(
          run * RUN_PAGES,
          Array.from({ length: RUN_PAGES }, (_, page) => pageAt(at * RUN_PAGES + page)),
        );
      [block.content, this.isUnwritable] = [{ runs, checksum: crc32(bytes) }, false];
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#freeRuns.push(...runs);
      this.isUnwritable = true;
    }
    freeMemory(bytes);
  }

  #entriesOf(block: Block<Entry>): readonly Entry[] {
    const { content } = block;
    if (!('runs' in content)) return content;
    const known = this.#loaded.find((each) => each.block === block);
    if (known) return known.entries;
    const bytes = Buffer.allocUnsafeSlow(content.runs.length * RUN_BYTES);
    for (const [at, run] of content.runs.entries())
      this.#file.read(run * RUN_PAGES, bytes.subarray(at * RUN_BYTES, (at + 1) * RUN_BYTES));
    if (crc32(bytes) !== content.checksum) throw new DiskError('EIO', "the link's temporary file is damaged; delete its pod");
    const entries = deserialize(bytes) as readonly Entry[];
    this.#loaded = [{ block, entries }, ...this.#loaded.slice(0, 2)];
    return entries;
  }
}
