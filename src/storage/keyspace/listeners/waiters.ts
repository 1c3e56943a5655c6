/**
 * Blocked commands, such as a BLPOP on an empty list. They are part of the state, so that they keep their order when the leader
 * changes. When a key gets a new element, the commands that wait for it are served, the oldest first.
 */
import type { WaiterId } from './announcement.ts';
import type { ValueType } from '../values/collections.ts';
import { waitOf } from '../commands/command.ts';
import type { Command } from '../commands/command.ts';
import { Key } from '../keys/key.ts';
import { keyId, WaitingByKey } from './waiting-by-key.ts';

export interface Waiter {
  readonly id: WaiterId;
  readonly command: Command;
  /** Log time in milliseconds; null to wait indefinitely. */
  readonly deadlineMs: number | null;
}

function nameOf({ member, process, request }: WaiterId): string {
  return `${member} ${process} ${request}`;
}

/** The order in which they began to wait, for when the end of a wait is undone. */
const ranks = new WeakMap<Waiter, number>();
let lastRank = 0;

/** A command doesn't run if an earlier one of its group has found nothing. It then has its next turn after this time. */
const SKIPPED_RETRY_MS = 1000;

/** A command whose element has arrived in time gets this much longer for its turn. */
const POSTPONED_GRACE_MS = 30_000;

export class Waiters {
  #isUnsorted = false;
  /** In the order in which they began to wait. */
  readonly #all = new Map<string, Waiter>();
  readonly #byKey = new WaitingByKey<Waiter>();
  /** Keys with waiters that changed since the last call of `serveChanged`, in order. */
  #changed = new Map<string, { readonly key: Key; readonly type: ValueType | null }>();

  /** Only on the leader: keys whose waiters get their turn in a later entry, and its time. */
  #postponed: { readonly keys: Map<string, Key>; readonly atMs: number } | null = null;

  get size(): number {
    return this.#all.size;
  }

  get keyCount(): number {
    return this.#byKey.keyCount;
  }

  all(): Iterable<Waiter> {
    return this.#all.values();
  }

  get(id: WaiterId): Waiter | undefined {
    return this.#all.get(nameOf(id));
  }

  hasRoomFor(command: Command): boolean {
    return this.#byKey.hasRoomFor(command);
  }

  /** Undoes `remove`. Call `forgetChanges` afterwards. */
  putBack(waiter: Waiter): void {
    this.add(waiter);
    this.#isUnsorted = true;
  }

  /** For changes that have already served their waiters, or were undone. */
  forgetChanges(): void {
    if (this.#changed.size > 0) this.#changed = new Map();
    if (!this.#isUnsorted) return;
    this.#isUnsorted = false;
    for (const waiter of [...this.all()].sort((left, right) => (ranks.get(left) ?? 0) - (ranks.get(right) ?? 0))) {
      this.remove(waiter);
      this.add(waiter);
    }
  }

  add(waiter: Waiter): void {
    if (!ranks.has(waiter)) ranks.set(waiter, (lastRank += 1));
    this.#all.set(nameOf(waiter.id), waiter);
    this.#byKey.add(waiter);
  }

  remove({ id }: Waiter): void {
    const waiter = this.get(id);
    if (!waiter) return;
    this.#all.delete(nameOf(id));
    this.#byKey.remove(waiter);
  }

  /** Waiters that have timed out, the earliest deadline first. */
  dueAt(timeMs: number): readonly Waiter[] {
    if (this.#all.size === 0) return [];
    const graceMs = ({ command }: Waiter): number =>
      command.keys.some((key) => this.#postponed?.keys.has(keyId(key))) ? POSTPONED_GRACE_MS : 0;
    const isDue = (waiter: Waiter, atMs = waiter.deadlineMs ?? Infinity): boolean =>
      atMs <= timeMs && atMs + graceMs(waiter) <= timeMs;
    const due = [...this.#all.values()].filter((waiter) => isDue(waiter));
    return due.sort((left, right) => (left.deadlineMs ?? 0) - (right.deadlineMs ?? 0));
  }

  nextDeadlineMs(): number | null {
    let next = this.#postponed?.atMs ?? Infinity;
    for (const { deadlineMs, command } of this.#all.values())
      next = Math.min(next, deadlineMs ?? Infinity, waitOf(command).retry?.atMs ?? Infinity);
    return next === Infinity ? null : next;
  }

  /** Makes `serveChanged` run the commands that wait for this time. */
  retryAt(timeMs: number): void {
    for (const { command } of this.#all.values()) {
      const { retry, type } = waitOf(command);
      if (!retry || retry.atMs > timeMs) continue;
      retry.atMs = timeMs + SKIPPED_RETRY_MS;
      for (const key of command.keys) this.keyChanged(key, type);
    }
  }

  /** The first entry from this time on runs the waiters of this key, unless others are postponed until later. */
  postpone(key: Key, atMs: number): void {
    (this.#postponed ??= { keys: new Map(), atMs }).keys.set(keyId(key), key);
  }

  /** The keys whose turn has come. The caller reports them as changed. */
  takePostponed(timeMs: number): Iterable<Key> {
    const postponed = this.#postponed;
    if (!postponed || postponed.atMs > timeMs) return [];
    this.#postponed = null;
    return postponed.keys.values();
  }

  /** @param type the type of the key's new value; null if the key was removed */
  keyChanged(key: Key, type: ValueType | null): void {
    if (this.#all.size === 0) return;
    const place = keyId(key);
    // The key's bytes may be part of a page that changes.
    if (this.#byKey.get(place))
      this.#changed.set(place, { key: new Key(Buffer.from(key.bytes), key.database, key.position), type });
  }

  /** The keys of a database that commands wait for. */
  keysIn(database: number): readonly Key[] {
    return [...this.#all.values()].flatMap(({ command }) => command.keys.filter((key) => key.database === database));
  }

  /**
   * Runs the waiters of keys that changed since the last call: by key in the order of the changes, then the oldest first.
   * XREADGROUP also runs if its stream is gone, and then fails.
   *
   * @param run returns false if the command has to wait longer
   * @param blockedUntilMs a time if no further command may run now
   */
  serveChanged(run: (waiter: Waiter, changed: Key) => boolean, blockedUntilMs?: () => number | null): void {
    while (this.#changed.size > 0) {
      const changed = this.#changed;
      this.#changed = new Map();
      /** A key that has used up the allowance goes behind those that had no turn. */
      let last: { readonly key: Key; readonly untilMs: number } | null = null;
      for (const [place, { key, type }] of changed) {
        let hasRun = false;
        // Once a waiter finds nothing, the key is empty for its group, so skip the others.
        const emptyFor = new Set<string | undefined>();
        for (const waiter of this.#byKey.get(place) ?? []) {
          const { type: waitsFor, group } = waitOf(waiter.command);
          if (emptyFor.has(group) || (waitsFor !== 'stream' && waitsFor !== type)) continue;
          const untilMs = blockedUntilMs?.() ?? null;
          if (untilMs !== null) {
            if (hasRun) last = { key, untilMs };
            else this.postpone(key, untilMs);
            break;
          }
          hasRun = true;
          if (!run(waiter, key)) emptyFor.add(group);
        }
      }
      if (last) this.postpone(last.key, last.untilMs);
    }
  }

  clone(): Waiters {
    const copy = new Waiters();
    for (const waiter of this.#all.values()) copy.add(waiter);
    return copy;
  }
}
