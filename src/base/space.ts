/**
 * Spaces are replicated state next to the Redis databases: named tables in byte order. Each space belongs to one interface, which
 * changes it with a pure function. The log, snapshots and backups cover spaces like any other data.
 */
import type { TimeShift } from './time-shift.ts';

/** The order defines their codes in the log and in snapshots. */
export const SPACE_NAMES = ['etcd', 'objects'] as const;
export type SpaceName = (typeof SPACE_NAMES)[number];

/** A space must reject longer keys and values before it stores them. */
export const TABLE_KEY_BYTES_MAX = 64 * 1024;
export const TABLE_VALUE_BYTES_MAX = 8 * 1024 * 1024;

/** Later changes to the table don't affect these buffers. Don't modify them. */
export interface Row {
  readonly key: Buffer;
  readonly value: Buffer;
}

/** Lookups take O(log n). */
export interface TableView {
  readonly size: number;
  get(key: Buffer): Buffer | undefined;
  has(key: Buffer): boolean;
  /** The number of rows before this key, whether or not it exists. */
  rankOf(key: Buffer): number;
  /** The row with `rank` rows before it. */
  at(rank: number): Row | undefined;
  /**
   * The rows with `from <= key < to`, in order; null means no limit. Don't change the table during the iteration.
   *
   * @param valueBytesMax truncates the values, which saves copying them
   */
  range(from: Buffer | null, to: Buffer | null, valueBytesMax?: number): Iterable<Row>;
}

export interface Table extends TableView {
  /** Copies the key and the value. */
  set(key: Buffer, value: Buffer): void;
  /** True if the key existed. */
  delete(key: Buffer): boolean;
}

export interface SpaceView {
  /** What the tables count towards the memory limit; the same on every member (rule S17). */
  readonly bytes: number;
  /** A table that was never written is empty. */
  table(name: string): TableView;
}

/** A space while an operation is applied. */
export interface SpaceWriter extends SpaceView {
  table(name: string): Table;
  /** The log time of the entry (rule S13). */
  readonly timeMs: number;
  /** Whether the data may grow by this much (rule S17). */
  hasRoom(bytes: number): boolean;
  /** Whether the directory lists this shard, and it isn't being removed. */
  isShardOpen(shard: number): boolean;
  /** False if nobody reads the reply, as in most replays of old entries. It may save work, but must never affect the tables. */
  readonly isAnswered: boolean;
}

export type SpaceTables = Pick<SpaceWriter, 'table'>;

/** What a `SpaceMachine` gets. */
export interface SpaceCopier extends SpaceWriter {
  /** Gives the row `to` the value of the row `from`, if that exists. Not for `watchedTables`. */
  copyRow(from: RowName, to: RowName): void;
  /** The memory that every member needs for `copyRow` until the entry is committed; 0 if the row doesn't exist. */
  bytesToCopy(row: RowName): number;
  /** The limit for the sum of `bytesToCopy` in one operation (rule S17). */
  readonly workingBytes: number;
  /** Whether work that can continue in a later operation should end now, because the disk has little room for this entry (rule S17). */
  readonly isEntryLarge: boolean;
}

export interface RowName {
  readonly table: string;
  readonly key: Buffer;
}

/** A row that an entry has added to one of the `watchedTables`, or removed from it. */
export interface WatchedRow {
  readonly table: string;
  readonly key: string;
  /** Null if it was removed. */
  readonly value: string | null;
}

export interface SpaceMachine {
  /** Their rows refer to files or to other shards, so the link of a site has to know which entries add and remove them (rule S28). */
  readonly watchedTables?: ReadonlySet<string>;
  /** Returns the reply. Must be bounded, never throw, and be deterministic for entries of format 2. `payload` is only valid during the call. */
  apply(space: SpaceCopier, payload: Buffer): Buffer;
  /** Whether a leader with a full disk should reject the operation (rule S17). */
  addsData(payload: Buffer): boolean;
  /** Adjusts the times in its rows (rule S13). Every member runs it, so it must be deterministic. */
  setTimeBack?(space: SpaceTables, shift: TimeShift): void;
  /** The other shards that hold content of this space, each with its number of blobs. */
  usedShards?(view: SpaceView): ReadonlyMap<number, number>;
}
