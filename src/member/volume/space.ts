/**
 * What the rest of a member may ask about its disk space (rule S17). The answers combine the account of the volume, the limit for data, the
 * reports of the other members and the cooling of data. volume-keeper.ts gives them.
 */
import type { EntryStart } from '../../storage/keyspace/changes/drafts.ts';
import type { Fullness } from './fullness.ts';

/** What to free for an operation that didn't fit: the old log and pages, or also what copies hold. */
export type Relief = 'checkpoint' | 'copies';

/**
 * - `kept-log`: the log that stays on disk for others. `kept-log-at-most` is the same on a volume with enough free space.
 * - `replaced-pages`: the further pages that a snapshot may keep from being freed while it is sent.
 * - `received-pages`: those of a snapshot that arrives.
 */
export type BackgroundWork = 'kept-log' | 'kept-log-at-most' | 'replaced-pages' | 'received-pages';

/** May the data grow? */
export interface DataSpace {
  /** The limit for data that is in force. */
  readonly dataBytesMax: number;
  /** Why the leader refuses writes that add data, although they are below that limit; null if it doesn't. */
  readonly fullReason: string | null;
  /** Why this member can't write at all; null if it can. */
  readonly stopReason: string | null;
  /** For the status: whether writes have lately been refused for either reason. */
  readonly fullness: Fullness;
}

/** How large may the leader's next entry be? */
export interface EntrySpace {
  /** Whether it may begin at all. If not, space is being freed. */
  mayRun(): boolean;
  readonly entryLimits: Required<Pick<EntryStart, 'dataBytesMax' | 'evictionBytes' | 'room'>>;
  /** The leader begins no entry until that is done. It must have no drafts. */
  relieve(relief: Relief): void;
}

/** What may background work take? */
export interface BackgroundSpace {
  /** In bytes. */
  roomFor(work: BackgroundWork): number;
  /** Frees what is dispensable if this many bytes of pages would leave little room, and measures the volume. */
  prepareFor(pageBytes: number): Promise<void>;
}

export type Space = DataSpace & EntrySpace & BackgroundSpace;
