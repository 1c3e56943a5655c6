/** Groups pages into as few reads as possible. A network disk counts up to 256 KiB as one operation. */
import type { Reference } from './layout.ts';
import type { PageFile } from './page-file.ts';
import { PAGE_BYTES } from './layout.ts';

export const RUN_PAGES_MAX = 64;
/** Reading this many unwanted pages costs less than another operation. */
const GAP_PAGES_MAX = 4;

export interface ReadRun {
  readonly first: number;
  count: number;
  /** The wanted pages in that part of the file. */
  readonly pages: Reference[];
}

export function runsOf(pages: readonly Reference[]): ReadRun[] {
  const runs: ReadRun[] = [];
  for (const page of pages.toSorted((left, right) => left.number - right.number)) {
    const run = runs.at(-1);
    if (run && page.number - run.first < Math.min(RUN_PAGES_MAX, run.count + GAP_PAGES_MAX + 1)) {
      run.count = page.number - run.first + 1;
      run.pages.push(page);
    } else runs.push({ first: page.number, count: 1, pages: [page] });
  }
  return runs;
}

/** @param bytes what was read for the run */
export function pageIn({ first }: ReadRun, bytes: Buffer, { number }: Reference): Buffer {
  return bytes.subarray((number - first) * PAGE_BYTES, (number - first + 1) * PAGE_BYTES);
}

const spare = Buffer.allocUnsafeSlow(RUN_PAGES_MAX * PAGE_BYTES);

/** Blocks the thread. It skips the runs that fail: reading their pages one by one reports which is damaged. */
export function readTogether(file: PageFile, runs: readonly ReadRun[], use: (run: ReadRun, bytes: Buffer) => void): void {
  for (const run of runs.length > 1 && file.readInParallel ? file.readInParallel(runs, use) : runs) {
    const bytes = spare.subarray(0, run.count * PAGE_BYTES);
    try {
      file.read(run.first, bytes);
    } catch {
      continue;
    }
    use(run, bytes);
  }
}
