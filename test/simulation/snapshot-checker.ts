/**
 * Checks that a snapshot with its final name is completely on disk, and not only in the page cache. The log before it is deleted
 * based on this.
 */
import { PropertyBroken } from '../support/core-checker.ts';
import type { DurableFile } from '../support/simulated-disk.ts';
import type { Build } from './builds.ts';
import type { LogBase } from '../../src/consensus/core.ts';

export interface DurableSnapshot {
  readonly base: LogBase;
  readonly chunks: readonly Buffer[];
}

/** Returns the newest snapshot that would be there after a power failure; null if there is none. @throws if it is incomplete */
export async function readNewestSnapshot(build: Build, files: readonly DurableFile[]): Promise<DurableSnapshot | null> {
  const newest = files.filter(({ name }) => name.endsWith('.snapshot')).at(-1);
  if (!newest) return null;
  const bytes = Buffer.from(newest.bytes);
  let taken = 0;
  const reader = new build.ChecksummedReader(async (length) => bytes.subarray(taken, (taken += length)), bytes.length);
  try {
    const { base } = await build.readSnapshotHeader(reader);
    const chunks: Buffer[] = [];
    for await (const chunk of build.readSnapshotChunks(reader)) chunks.push(Buffer.from(chunk));
    return { base, chunks };
  } catch (error) {
    throw new PropertyBroken(`S10: ${newest.name} has its final name but is not completely on disk`, { cause: error });
  }
}
