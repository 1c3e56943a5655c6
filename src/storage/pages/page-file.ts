/** The port to the file of pages, and the errors that reach the callers of the engine. */
import type { ReadRun } from './read-runs.ts';

/**
 * Page n is at byte n × PAGE_BYTES. The methods throw or reject if the disk fails. A write has taken its bytes when the call returns, and is
 * durable after the next `sync` that begins once it has ended.
 */
export interface PageFile {
  /** Blocks the thread. Fills the target with consecutive pages; those beyond the end of the file are zeros. */
  read(first: number, target: Buffer): void;
  /** Blocks the thread. Returns the runs that it has not read. */
  readInParallel?(runs: readonly ReadRun[], use: (run: ReadRun, bytes: Buffer) => void): readonly ReadRun[];
  /** Blocks the thread. */
  write(first: number, pages: readonly Buffer[]): void;
  /** @param use gets bytes that are only valid during the call */
  readLater(first: number, count: number, use: (pages: Buffer) => void): Promise<void>;
  writeLater(first: number, pages: readonly Buffer[]): Promise<void>;
  sync(): Promise<void>;
  /** Blocks the thread. Gives back the space of all pages from this one on. */
  truncate(count: number): void;
}

/** A page can't be read, or isn't what was written (rule S32). */
export class PageDamagedError extends Error {
  override readonly name = 'PageDamagedError';
  readonly code = 'PAGE_DAMAGED';
  readonly page: number;
  readonly stamp: number;
  readonly reason: string;

  constructor(page: number, stamp: number, reason: string) {
    super(`page ${page} is damaged: ${reason}`);
    [this.page, this.stamp, this.reason] = [page, stamp, reason];
  }
}

/** For work that can do without a damaged page. The cache has reported that. */
export function unlessDamaged<Value>(otherwise: Value, act: () => Value): Value {
  try {
    return act();
  } catch (error) {
    if (error instanceof PageDamagedError) return otherwise;
    throw error;
  }
}

/** The cache is full of changes that the disk doesn't take. */
export class PagesUnwritableError extends Error {
  override readonly name = 'PagesUnwritableError';
  readonly code = 'PAGES_UNWRITABLE';
}

/** The data was read after its pin, its fork or its file had ended (rule S30). */
export class PagesClosedError extends Error {
  override readonly name = 'PagesClosedError';
  readonly code = 'PAGES_CLOSED';

  constructor() {
    super('the data that was being read is no longer available');
  }
}

/** Whether the pages have failed, not the code that used them. */
export function isPageError(error: unknown): error is PageDamagedError | PagesUnwritableError | PagesClosedError {
  return error instanceof PageDamagedError || error instanceof PagesUnwritableError || error instanceof PagesClosedError;
}
