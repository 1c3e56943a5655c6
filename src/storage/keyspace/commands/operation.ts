/** What the leader runs. An entry of format 2 is a batch of operations, and so is what members forward to each other. */
import type { SpaceName } from '../../../base/space.ts';
import type { WaiterId } from '../listeners/announcement.ts';
import type { Command } from './command.ts';
import type { Key } from '../keys/key.ts';
import type { ShardStep } from '../shard/steps.ts';
import type { Reply } from '../../../base/reply.ts';
import type { QueuedCommands } from './queued-commands.ts';

/** A watched key, and the revision that had last changed it when WATCH ran (rule S14). */
export interface WatchedKey {
  readonly key: Key;
  readonly modRevision: number;
}

/** EXEC: the commands run as one unit, or not at all if a watched key has changed. */
export interface TransactionOperation {
  readonly type: 'transaction';
  readonly watches: readonly WatchedKey[];
  readonly commands: QueuedCommands;
}

/** Unblocks a command: its client has disconnected, or CLIENT UNBLOCK has requested the timeout reply or an error. */
export interface StopWaitingOperation {
  readonly type: 'stop-waiting';
  readonly waiter: WaiterId;
  readonly reply: 'none' | 'timeout' | 'error';
}

export interface ShardOperation {
  readonly type: 'shard';
  readonly step: ShardStep;
  readonly payload: Buffer;
}

/** Changes a space. Only the function of that space understands the payload. */
export interface SpaceOperation {
  readonly type: 'space';
  readonly space: SpaceName;
  readonly payload: Buffer;
}

/** Changes the role of this site (rule S28). */
export interface PrimarySiteOperation {
  readonly type: 'primary-site';
  /** The record, as JSON. */
  readonly text: string;
  /** An operation of the etcd API that must take effect together with it; empty for none. */
  readonly payload: Buffer;
}

/** Each operation gets its own revision. */
export type Operation =
  /** Was checked before it was proposed (rule S15). */
  | Command
  | TransactionOperation
  /** A command that may have to wait, such as BLPOP. */
  | { readonly type: 'blocking'; readonly waiter: WaiterId; readonly command: Command }
  | StopWaitingOperation
  /** A member's process has exited, so nobody waits for the replies any more. */
  | { readonly type: 'forget-waiters'; readonly member: string; readonly currentProcess: number }
  /** CONFIG SET notify-keyspace-events */
  | { readonly type: 'notify-events'; readonly flags: string }
  /** CONFIG SET maxmemory and maxmemory-policy; see `EvictionSettings.with`. */
  | { readonly type: 'eviction'; readonly text: string }
  | ShardOperation
  | SpaceOperation
  | PrimarySiteOperation
  /** Only in entries that were migrated from data format 1 (src/old-data/format-1). */
  | { readonly type: 'forget-history' }
  /** Only advances log time, so that keys expire (rule S13). */
  | {
      readonly type: 'tick';
      /** Only from the leader itself: it is announced. */
      readonly check?: string;
    }
  /** Raises the feature level. Levels that are not higher than the current one change nothing (rule S16). */
  | { readonly type: 'raise-feature-level'; readonly level: number };

/** Who forwarded an operation to the leader. That member learns the outcome from the log if the leader fails (rule S14). */
export interface Origin {
  readonly member: string;
  /** The member's number for it. */
  readonly request: number;
}

export interface ForwardedOutcome extends Origin {
  readonly reply: () => Reply;
}

export interface Batch {
  /**
   * Log time in milliseconds since the Unix epoch. If it is earlier than that of the previous batch, the previous time applies.
   */
  readonly timeMs: number;
  /** The leader's limit for the data (rule S17). It is part of the batch, so that every member rejects the same commands. */
  readonly dataBytesMax?: number;
  readonly operations: readonly Operation[];
}

/** The commands whose keys it uses. */
export function commandsOf(operation: Operation): Iterable<Command> {
  if (operation.type === 'command') return [operation];
  if (operation.type === 'transaction') return operation.commands;
  return operation.type === 'blocking' ? [operation.command] : [];
}

/** What restores and recoveries apply to a state that no member runs. */
export type OfflineOperation = SpaceOperation | PrimarySiteOperation;
