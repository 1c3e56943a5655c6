/** The default limit for data: how much would fit on the volume if further data compressed like the data so far. */
import { DATA_SHARE_OF_FILE_SYSTEM, STORED_SHARE } from '../../api/sizing.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { DataSize } from '../../api/sizing.ts';

/** The limit changes in steps of this share of the file system. Much less data than that says little about compression. */
const STEP_SHARE = 1 / 256;
/** With eviction, one measurement lowers the limit by at most this share. */
const FALL_SHARE_MAX = 1 / 512;

export interface Usage {
  readonly totalBytes: number;
  /** What further pages may take once all merges are done. */
  readonly spareBytes: number;
  readonly dataBytes: number;
  readonly storedBytes: number;
}

/** What the data takes on disk, without the outdated records that a merge will drop. */
export function storedBytesOf(
  { pages, tables }: Pick<StateMachine, 'pages' | 'tables'>,
  pageBytes = pages.counts.own * PAGE_BYTES,
): number {
  let bytes = pageBytes;
  for (const { directory } of tables) bytes -= directory.outdated.storedBytes;
  return Math.max(0, Math.ceil(bytes));
}

/** For reports to other processes. */
export function dataSizeOf(state: StateMachine): DataSize {
  return { dataBytes: state.dataBytes, storedBytes: storedBytesOf(state) };
}

/** How much data there would be when its pages take this share of the file system, or when the disk is full. */
export function dataBytesAt(share: number, { totalBytes, spareBytes, dataBytes, storedBytes }: Usage): number {
  const stepBytes = Math.max(1, Math.floor(STEP_SHARE * totalBytes));
  const ratio = (dataBytes + (stepBytes * DATA_SHARE_OF_FILE_SYSTEM) / STORED_SHARE.full) / (storedBytes + stepBytes);
  const stepsWith = (roomBytes: number): number => (dataBytes + ratio * roomBytes) / stepBytes;
  // The second one is rounded up, so that a full disk is reported as such, and evicts nothing.
  return (
    stepBytes * Math.min(Math.floor(stepsWith(share * totalBytes - storedBytes)), Math.ceil(stepsWith(Math.max(0, spareBytes))))
  );
}

/** It rises at once, but tolerates some growth before it falls, because reads and merges also change the number of pages. */
export class CompressedLimit {
  bytes: number;
  #targetBytes = 0;
  /** The most room that there was since the target was last set. */
  #roomBytes = 0;

  /** @param dataBytes what the member already holds */
  constructor(dataBytes: number) {
    this.bytes = dataBytes;
  }

  measured(usage: Usage, evicts: boolean, mayFall: boolean): void {
    const { totalBytes, spareBytes, dataBytes, storedBytes } = usage;
    const mostBytes = dataBytesAt(STORED_SHARE.tolerated, usage);
    const leastBytes = Math.max(dataBytesAt(STORED_SHARE.full, usage), Math.min(dataBytes, mostBytes));
    const roomBytes = Math.min(spareBytes, STORED_SHARE.full * totalBytes - storedBytes);
    // Deletes may leave pages half empty. If that lowered the limit, each eviction would cause the next one.
    const hasLostRoom = mayFall && roomBytes < this.#roomBytes - STEP_SHARE * totalBytes;
    if (hasLostRoom || leastBytes > this.#targetBytes) {
      this.#targetBytes = Math.max(leastBytes, Math.min(this.#targetBytes, mostBytes));
      this.#roomBytes = roomBytes;
    } else this.#roomBytes = Math.max(this.#roomBytes, roomBytes);
    const keptBytes = evicts ? Math.floor((1 - FALL_SHARE_MAX) * Math.min(this.bytes, dataBytes)) : 0;
    this.bytes = Math.max(this.#targetBytes, keptBytes);
  }
}
