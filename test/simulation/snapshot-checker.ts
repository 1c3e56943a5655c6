/**
 * Checks that a snapshot or checkpoint with its final name is completely on disk, and not only in the page cache. The log before it is deleted
 * based on this.
 */
import { PropertyBroken } from '../support/core-checker.ts';
import type { SimulatedDisk } from '../support/simulated-disk.ts';
import type { Build } from './builds.ts';
import type { LogBase } from '../../src/replication/consensus/core.ts';
import { PAGE_BYTES } from '../../src/storage/pages/layout.ts';
import { SMALL_CACHE_BYTES } from '../support/memory-pages.ts';
import { durableFilesIn } from './durable-log.ts';
import { MemoryPageFile } from '../../src/replication/log/memory-page-file.ts';

export interface DurableSnapshot {
  readonly base: LogBase;
  /** Those of a snapshot of the same state. */
  readonly chunks: readonly Buffer[];
  readonly isCheckpoint: boolean;
}

/** Returns the newest snapshot that would be there after a power failure; null if there is none. @throws if it is incomplete */
export async function readNewestSnapshot(build: Build, disk: SimulatedDisk): Promise<DurableSnapshot | null> {
  const newest = durableFilesIn(disk, '/snapshots').findLast(({ name }) => /\.(snapshot|checkpoint)$/.test(name));
  if (!newest) return null;
  const isCheckpoint = newest.name.endsWith('.checkpoint');
  const pages = Buffer.from((isCheckpoint && durableFilesIn(disk, '').find(({ name }) => name === 'pages')?.bytes) || []);
  const bytes = Buffer.from(newest.bytes);
  let taken = 0;
  const reader = new build.ChecksummedReader(async (length) => bytes.subarray(taken, (taken += length)), bytes.length);
  try {
    const { base } = await build.readSnapshotHeader(reader);
    const chunks: Buffer[] = [];
    for await (const chunk of build.readSnapshotChunks(reader)) chunks.push(Buffer.from(chunk));
    return { base, isCheckpoint, chunks: isCheckpoint ? contentOf(build, Buffer.concat(chunks), pages) : chunks };
  } catch (error) {
    throw new PropertyBroken(`S10: ${newest.name} has its final name but is not completely on disk`, { cause: error });
  }
}

function contentOf(build: Build, checkpoint: Buffer, pages: Buffer): Buffer[] {
  const file = new MemoryPageFile();
  for (let at = 0; at < pages.length; at += PAGE_BYTES) file.pages.set(at / PAGE_BYTES, pages.subarray(at, at + PAGE_BYTES));
  const store = new build.PageStore(file, { bytesMax: SMALL_CACHE_BYTES });
  return [...build.keyspaceChunks(build.openCheckpoint(build.CATALOG, store, checkpoint).keyspace, false)];
}
