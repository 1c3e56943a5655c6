/**
 * Reads many pages at once while the thread is blocked. Node.js runs a read in its thread pool, but only reports the end in the event loop.
 * So this watches the buffers instead: a page has arrived when its number, stamp and checksum match (rule S32).
 */
import { read } from 'node:fs';
import { THREAD_SHARES } from '../../base/thread-shares.ts';
import { damageOf, PAGE_BYTES } from '../../storage/pages/layout.ts';
import type { ReadRun } from '../../storage/pages/read-runs.ts';
import { pageIn, RUN_PAGES_MAX } from '../../storage/pages/read-runs.ts';
import { allocateAligned } from './aligned-buffers.ts';

const READS_AT_ONCE = THREAD_SHARES.parallelReads;
const POLL_MS = 0.05;
/** A damaged page never arrives. */
const PATIENCE_MS = 250;
/** Each read takes some memory until the event loop runs again. */
const UNREPORTED_READS_MAX = 32_768;

const sleeper = new Int32Array(new SharedArrayBuffer(4));
const copy = Buffer.allocUnsafeSlow(RUN_PAGES_MAX * PAGE_BYTES);
let buffers: Buffer[] | null = null;
let unreported = 0;

/** Returns the runs that it has not read. A late read may overwrite a buffer at any time, so `use` gets a copy, and must check it. */
export function readInParallel(
  descriptor: number,
  runs: readonly ReadRun[],
  use: (run: ReadRun, bytes: Buffer) => void,
): readonly ReadRun[] {
  if (unreported + runs.length > UNREPORTED_READS_MAX) return runs;
  const [waiting, open] = [runs.toReversed(), new Map<Buffer, ReadRun>()];
  const startNext = (buffer: Buffer): void => {
    const run = waiting.pop();
    if (!run) return;
    open.set(buffer, run);
    unreported += 1;
    read(descriptor, buffer, 0, run.count * PAGE_BYTES, run.first * PAGE_BYTES, () => (unreported -= 1));
  };
  for (const buffer of (buffers ??= allocateAligned(READS_AT_ONCE))) startNext(buffer);
  for (let progressMs = performance.now(); open.size > 0 && performance.now() - progressMs < PATIENCE_MS;) {
    Atomics.wait(sleeper, 0, 0, POLL_MS);
    for (const [buffer, run] of open) {
      if (run.pages.some((page) => damageOf(pageIn(run, buffer, page), page.number, page.stamp) !== null)) continue;
      open.delete(buffer);
      use(run, copy.subarray(0, buffer.copy(copy, 0, 0, run.count * PAGE_BYTES)));
      startNext(buffer);
      progressMs = performance.now();
    }
  }
  return [...open.values(), ...waiting];
}
