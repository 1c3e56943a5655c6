/** What the logs of all protocols have in common, and the size of their entries. */
import { assert } from '../../../base/assert.ts';
import { decodeConfiguration } from '../configuration.ts';
import { ENTRY_MEMORY_BYTES } from '../core.ts';
import type { Configuration, Entry, LogBase } from '../core.ts';

/** The log in memory: a base, and the entries after it. */
export interface Log {
  readonly base: LogBase;
  readonly memoryBytes: number;
  /** Null before the base, and where there is no entry. */
  termAt(index: number): number | null;
  /** The last configuration up to `index`. */
  configurationAt(index: number): Configuration;
  /** The entries from `from` to `through`. All must be there. */
  slice(from: number, through: number): Entry[];
  /** The index up to which entries must be dropped to use at most `bytesMax`. */
  excessThrough(bytesMax: number): number;
  /** Drops the entries up to `through`, which becomes the base. */
  compact(through: number): void;
  /** Replaces the entries that a snapshot covers. */
  restore(base: LogBase): void;
}

/**
 * Entries in one message of a leader's window. It fills the window in one step, so with small entries, a limit in bytes alone would
 * let it encode a backlog of hundreds of thousands while its clients wait.
 */
export const ENTRIES_PER_APPEND_MAX = 16;

/** Approximate size of an entry without its payload, on the network. */
const ENTRY_OVERHEAD_BYTES = 32;

export function entryBytes({ payload }: Entry): number {
  return payload.length + ENTRY_OVERHEAD_BYTES;
}

export function totalBytes(entries: readonly Entry[]): number {
  return entries.reduce((bytes, entry) => bytes + entryBytes(entry), 0);
}

export function memoryBytes({ payload }: Entry): number {
  return payload.length + ENTRY_MEMORY_BYTES;
}

export function configurationOf(entry: Entry): Configuration {
  const configuration = decodeConfiguration(entry.payload);
  assert(configuration.index === entry.index, 'the index in a configuration equals the index of its entry');
  return configuration;
}
