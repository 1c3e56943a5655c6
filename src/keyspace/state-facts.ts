/** What the rest of a member may ask the state machine, apart from running commands. Nothing here changes the state. */
import type { SlotRange } from '../shared/slots.ts';
import type { Announcement, WaiterId } from './announcement.ts';
import type { Command } from './command.ts';
import type { Key } from './key.ts';
import type { Keyspace } from './keyspace.ts';
import type { NotifiedEvents } from './notifications.ts';
import { onlyReads } from './reading-scripts.ts';
import { loadOf } from './shard/load.ts';
import type { LoadPart } from './shard/load.ts';
import type { ShardState } from './shard/shard-state.ts';
import { keysIn } from './shard/steps.ts';
import type { Spaces } from './spaces/spaces.ts';
import type { Value } from './value.ts';
import { ScanBudget } from './walk.ts';

export interface KeyContent {
  readonly database: number;
  readonly key: Buffer;
  readonly value: Value;
  /** Milliseconds since the Unix epoch; null if the key doesn't expire. */
  readonly deadlineMs: number | null;
}

export class StateFacts {
  readonly #keyspace: Keyspace;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** Log time in milliseconds since the Unix epoch; 0 before the first batch. */
  get timeMs(): number {
    return this.#keyspace.nowMs;
  }

  /** Accounted size of all keys and values (rule S17); the same on every member. */
  get dataBytes(): number {
    return this.#keyspace.dataBytes;
  }

  get scriptBytes(): number {
    return this.#keyspace.scripts.bytes;
  }

  /** Number of keys in all databases, including expired keys that weren't removed yet. */
  get keys(): number {
    return this.#keyspace.size;
  }

  get keysWithDeadline(): number {
    return this.#keyspace.keysWithDeadline;
  }

  /** The databases with keys. */
  get databases(): readonly { readonly number: number; readonly keys: number; readonly keysWithDeadline: number }[] {
    const used = this.#keyspace.databases.filter(({ records }) => records.size > 0);
    return used.map(({ number, records, deadlines }) => ({
      number,
      keys: records.size,
      keysWithDeadline: deadlines.size,
    }));
  }

  get spaces(): Pick<Spaces, 'view' | 'bytes'> {
    return this.#keyspace.spaces;
  }

  /** What the last entry announced to other clients. */
  get announcements(): readonly Announcement[] {
    return this.#keyspace.announcements;
  }

  /** The value of `notify-keyspace-events`. */
  get notifiedEvents(): NotifiedEvents {
    return this.#keyspace.notifiedEvents;
  }

  /** Whether a blocked command is still waiting. */
  isWaiting(waiter: WaiterId): boolean {
    return this.#keyspace.waiters.get(waiter) !== undefined;
  }

  /** Whether commands are blocked that clients of an earlier process of this member have sent. */
  hasEarlierWaiters(member: string, process: number): boolean {
    for (const { id } of this.#keyspace.waiters.all()) if (id.member === member && id.process !== process) return true;
    return false;
  }

  /** The members whose clients have blocked commands. */
  get waitingMembers(): ReadonlySet<string> {
    return new Set([...this.#keyspace.waiters.all()].map(({ id }) => id.member));
  }

  /**
   * Whether the read involves a key that has expired by now. If so, log time must advance before the read is answered (rule S13).
   */
  mustTickFirst({ action, keys, definition }: Command, nowMs: number): boolean {
    const next = this.#keyspace.deadlineAfter(this.timeMs);
    if (next === null || next > nowMs) return false;
    if (action.type !== 'read') return false;
    // A script can read keys that it doesn't name.
    return (
      action.wholeKeyspace ||
      definition.categories.includes('scripting') ||
      keys.some((key) => this.#keyspace.expiresBefore(key, nowMs))
    );
  }

  /**
   * For WATCH: whether one of the keys has expired and wasn't removed yet. It must be removed before WATCH records the keys'
   * revisions. Otherwise its later removal would count as a change.
   */
  mustTickBeforeWatch(keys: readonly Key[], nowMs: number): boolean {
    return keys.some((key) => this.#keyspace.containsExpired(key, nowMs));
  }

  /** Whether EVALSHA can run this script like EVALSHA_RO. */
  onlyReads(sha: string): boolean {
    return onlyReads(this.#keyspace.scripts, sha);
  }

  /** The earliest deadline of all keys and blocked commands, which may be in the past. */
  nextDeadlineMs(): number | null {
    const [key, waiter] = [this.#keyspace.deadlineAfter(-1), this.#keyspace.waiters.nextDeadlineMs()];
    return key === null || waiter === null ? (key ?? waiter) : Math.min(key, waiter);
  }

  /** For WATCH: the revision of the key's last write, deletion, expiry or flush, whether or not the key exists (rule S14). */
  modRevision(key: Key): number {
    return this.#keyspace.modRevision(key);
  }

  /** All keys with their values, except those that had expired by the last entry. */
  *contents(): Generator<KeyContent, void, undefined> {
    const copy = this.#keyspace.clone();
    // Sealed slots still count, because the other shard may not have them yet.
    copy.shard = copy.shard?.with({ outgoing: null }) ?? null;
    for (const { number } of copy.databases) {
      for (const { key, value, deadlineMs } of copy.entriesFrom(number, 0, new ScanBudget()))
        yield { database: number, key, value, deadlineMs };
    }
  }

  /** Null if this is the only shard, and always was. */
  get shard(): ShardState | null {
    return this.#keyspace.shard;
  }

  /** Whether keys of slots that have moved away are still to be deleted. */
  get needsSweep(): boolean {
    return this.shard !== null && keysIn(this.#keyspace, this.shard.abandoned, 1).length > 0;
  }

  loadOf(slots: readonly SlotRange[], nowMs: number): readonly LoadPart[] {
    return loadOf(this.#keyspace, slots, nowMs);
  }

  /** The current keys, for copying them to another shard. Takes constant time. */
  frozenKeys(): Keyspace {
    return this.#keyspace.clone();
  }
}
