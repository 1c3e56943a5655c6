/** The newest entries of a site, from which its standby is served. If the standby needs an older one, it copies all data. */
import { PAGE_BYTES } from '../../api/site-calls.ts';
import type { Dependencies, Page, Position, ShardEvent } from '../../api/site-calls.ts';
import type { Blob } from '../../interfaces/s3/objects/records.ts';
import type { ArchivedEntry } from '../archive/archive.ts';
import { isSameEvent } from './dependencies.ts';
import { tmpdir } from 'node:os';
import type { OpenPageFile } from '../../replication/log/disk.ts';
import { ScratchFile } from '../../replication/log/scratch-pages.ts';
import { SpilledEntries } from './spilled-entries.ts';

/** Each entry takes four bytes of memory. */
const ENTRIES_MAX = 8 * 1024 * 1024;
/** While the temporary folder is full. */
const UNWRITABLE_BYTES_MAX = 16 * 1024 * 1024;
const ENTRY_OVERHEAD_BYTES = 512;
/** A page ends with the entry whose blobs exceed this size, so that a standby makes progress while content arrives. */
const PAGE_CONTENT_BYTES = 64 * 1024 * 1024;

export interface BufferedEntry extends ArchivedEntry {
  /** With the time at which the link got them, on its monotonic clock. */
  readonly dependencies?: (Dependencies & { readonly knownAtMs: number }) | undefined;
}

export interface PageLimits {
  /** In base64. */
  readonly bytesMax: number;
  /** The shard that an entry has to wait for; null if there is none. */
  readonly heldFor: (dependencies: NonNullable<BufferedEntry['dependencies']>) => number | null;
}

const ONLY_SHARD: PageLimits = { bytesMax: PAGE_BYTES, heldFor: () => null };

interface KeptEntry extends BufferedEntry {
  /** The size of all payloads up to this one. */
  readonly endBytes: number;
}

/** How much of the buffer may be sent. */
export interface BufferEnd {
  readonly index: number;
  /** All writes that were acknowledged by this time are included; null if that isn't known. */
  readonly throughMs: number | null;
  /** The time of the site now. */
  readonly nowMs: number;
}

export class LogBuffer {
  bytesMax: number;
  /** The limit instead, while the standby needs the oldest entry. */
  neededBytesMax = 0;
  /** The standby has the entries up to this index. Until it has called, it may need all. */
  neededAfter: number;
  /** The first one is the base: only its hash and time count. */
  readonly #entries: SpilledEntries<KeptEntry>;
  /** By name, oldest first. */
  readonly #events = new Map<string, { readonly index: number; readonly event: ShardEvent }[]>();
  #baseIndex: number;
  #last: KeptEntry;
  #bytes = 0;

  constructor(
    base: Required<Position> & { readonly index: number },
    bytesMax: number,
    file: OpenPageFile = new ScratchFile(tmpdir()),
  ) {
    this.bytesMax = bytesMax;
    this.#baseIndex = this.neededAfter = base.index;
    this.#last = { timeMs: 0, stateHash: base.stateHash, payload: Buffer.alloc(0), endBytes: 0 };
    this.#entries = new SpilledEntries(base.index, file);
    this.#entries.push(this.#last);
  }

  get end(): { readonly index: number; readonly stateHash: string } {
    return { index: this.#entries.lastIndex, stateHash: this.#last.stateHash };
  }

  add(entries: readonly BufferedEntry[]): void {
    for (const entry of entries) {
      this.#last = { ...entry, endBytes: this.#last.endBytes + entry.payload.length };
      this.#entries.push(this.#last);
      const index = this.#entries.lastIndex;
      this.#bytes += sizeOf(entry);
      for (const event of entry.dependencies?.events ?? [])
        this.#events.set(event.name, [...(this.#events.get(event.name) ?? []), { index, event }]);
    }
    while (this.#bytes > this.#limitBytes || this.#entries.lastIndex - this.#baseIndex > ENTRIES_MAX) {
      this.#entries.dropBefore((this.#baseIndex += 1));
      const base = this.#entries.get(this.#baseIndex) ?? this.#last;
      this.#bytes -= sizeOf(base);
      for (const { name } of base.dependencies?.events ?? []) {
        const later = this.#events.get(name)?.filter(({ index }) => index > this.#baseIndex) ?? [];
        if (later.length > 0) this.#events.set(name, later);
        else this.#events.delete(name);
      }
    }
  }

  get #limitBytes(): number {
    const bytes = Math.max(this.bytesMax, this.#baseIndex === this.neededAfter ? this.neededBytesMax : 0);
    return Math.min(bytes, this.#entries.isUnwritable ? UNWRITABLE_BYTES_MAX : Infinity);
  }

  /** Whether an entry after this index has the event. */
  hasAfter(after: number, wanted: ShardEvent): boolean {
    return this.#events.get(wanted.name)?.some(({ index, event }) => index > after && isSameEvent(event, wanted)) === true;
  }

  /** Null if the position isn't here. */
  pageAfter(position: Position, end: BufferEnd, limits = ONLY_SHARD): Page | null {
    let index = this.find(position, end.index);
    let last = index === null ? undefined : this.#entries.get(index);
    if (index === null || !last) return null;
    const [payloads, endBytesMax] = [[] as string[], last.endBytes + (limits.bytesMax * 3) / 4];
    const blobs: Blob[] = [];
    let [contentBytes, heldFor]: [number, number | null] = [0, null];
    for (; index < end.index && last.endBytes < endBytesMax && contentBytes < PAGE_CONTENT_BYTES; index += 1) {
      const entry: KeptEntry = this.#entries.get(index + 1) ?? last;
      heldFor = entry.dependencies ? limits.heldFor(entry.dependencies) : null;
      if (heldFor !== null) break;
      last = entry;
      if (last.payload.length > 0) payloads.push(last.payload.toString('base64'));
      for (const blob of last.dependencies?.blobs ?? []) {
        blobs.push(blob);
        contentBytes += blob.size;
      }
    }
    // The next entry may have the same time as the last one.
    const next = index < end.index ? this.#entries.get(index + 1) : undefined;
    const throughMs = Math.max(0, next ? next.timeMs - 1 : (end.throughMs ?? last.timeMs - 1));
    const behindBytes = (this.#entries.get(end.index)?.endBytes ?? last.endBytes) - last.endBytes;
    const behindMs = Math.max(0, Math.round(end.nowMs - throughMs));
    const further = { ...(blobs.length > 0 && { blobs }), ...(heldFor !== null && { heldFor }) };
    return { payloads, end: { index, stateHash: last.stateHash }, throughMs, behindMs, behindBytes, ...further };
  }

  /** The parts of a long entry leave the hash as it is. So without an index, all of them are sent again. */
  find({ stateHash, index }: Position, endIndex = this.end.index): number | null {
    const hasHash = (at: number): boolean => at >= this.#baseIndex && this.#entries.get(at)?.stateHash === stateHash;
    if (index !== undefined && index <= endIndex && hasHash(index)) return index;
    let at = this.#entries.lastIndexOf(stateHash, endIndex);
    if (at < this.#baseIndex) return null;
    while (hasHash(at - 1)) at -= 1;
    return at;
  }
}

function sizeOf({ payload, dependencies }: BufferedEntry): number {
  const { events = [], needs = [], blobs = [] } = dependencies ?? {};
  return payload.length + ENTRY_OVERHEAD_BYTES * (1 + events.length + needs.length + blobs.length);
}
