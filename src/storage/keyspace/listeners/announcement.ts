/**
 * Effects of an applied entry on clients other than the one that sent the command. Every member gets the same announcements, and
 * passes them to the clients that are connected to it. A member that installs a snapshot misses the announcements of earlier
 * entries.
 */
import type { Reply } from '../../../base/reply.ts';
import type { SpaceName } from '../../../base/space.ts';

/** Identifies a blocked command. */
export interface WaiterId {
  /** The member that the client is connected to: 16 hex digits. */
  readonly member: string;
  /** Chosen at random when the member's process started. */
  readonly process: number;
  /** Unique in that process. */
  readonly request: number;
}

export type Announcement =
  /** A keyspace notification, if `notify-keyspace-events` enables it. */
  | { readonly type: 'event'; readonly database: number; readonly event: string; readonly key: Buffer }
  /** PUBLISH or SPUBLISH in a transaction or script. */
  | { readonly type: 'message'; readonly channel: Buffer; readonly message: Buffer; readonly isSharded: boolean }
  /** A blocked command has run, timed out or was cancelled. */
  | { readonly type: 'served'; readonly waiter: WaiterId; readonly reply: Reply }
  /** A blocked command was removed because its member seemed to have failed. */
  | { readonly type: 'forgotten'; readonly waiter: WaiterId }
  /** The shard serves other slots than before, or is no longer the only one. */
  | { readonly type: 'slots' }
  /** An operation has changed rows of a space, which may concern its watchers. */
  | { readonly type: 'space'; readonly space: SpaceName }
  /** See content/check-note.ts. */
  | { readonly type: 'check'; readonly text: string }
  /** A stream has changed, and may have entries that XREAD is waiting for. Null: any stream of the database, after SWAPDB. */
  | { readonly type: 'stream'; readonly database: number; readonly key: Buffer | null };
