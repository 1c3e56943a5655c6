/** Knows when the keys of a keyspace expire, and removes them once their time has come (rule S13). */
import { hashIn, removeExpiredFields, removeExpiredFieldsIn } from './field-expiry.ts';
import { Key, slotAt } from '../keys/key.ts';
import type { Keyspace } from '../keyspace.ts';
import { EXPIRIES_PER_ENTRY_MAX, EXPIRIES_PER_SLICE, EXPIRIES_PER_TICK_MAX } from '../limits.ts';
import type { ScanBudget } from '../budgets/walk.ts';
import { unlessDamaged } from '../../pages/page-file.ts';
import { missingFor } from '../../pages/attempts.ts';

/** A tick waits for the pages of this many keys, so that it makes progress with any cache. */
const COLD_KEYS_PER_TICK = 8;

export class Expiry {
  /** False if no key has expired and wasn't removed yet. */
  mayBeBehind = false;
  /** Whether a member sends further ticks while keys are due, and reads their pages ahead. */
  isSliced = false;
  /** The upkeep of the leader has met damage, so entries only remove the expired keys that they name. */
  isPaused = false;
  /** Since the last tick, or the last entry that left no expired key. */
  #newDeadlines = 0;
  readonly #keyspace: Keyspace;
  /** Null until it is needed. */
  #nextDeadlineMs: number | null = null;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** Call this when the keys or the time have been replaced. */
  reset(mayBeBehind = true): void {
    this.mayBeBehind = mayBeBehind;
    this.#nextDeadlineMs = null;
  }

  onTimeAdvanced(): void {
    if (this.#nextDeadlineMs !== null && this.#nextDeadlineMs <= this.#keyspace.nowMs) this.#nextDeadlineMs = null;
  }

  /** Call this when a key gets a deadline. */
  expect(deadlineMs: number): void {
    this.#newDeadlines += 1;
    if (deadlineMs <= this.#keyspace.nowMs) this.mayBeBehind = true;
    else if (this.#nextDeadlineMs !== null && deadlineMs < this.#nextDeadlineMs) this.#nextDeadlineMs = deadlineMs;
  }

  /** The same for the earliest deadline of a key's fields. */
  expectField(deadlineMs: number): void {
    this.expect(deadlineMs);
    if (deadlineMs <= this.#keyspace.nowMs) this.#nextDeadlineMs = null;
  }

  /** No key that exists now expires before this time. Every read asks for it. */
  get nextDeadlineMs(): number {
    return (this.#nextDeadlineMs ??= this.#findNextDeadline());
  }

  #findNextDeadline(): number {
    const { nowMs } = this.#keyspace;
    return unlessDamaged(nowMs + 1, () => this.deadlineAfter(nowMs) ?? Infinity);
  }

  /** The deadline that the next tick is for, which may be in the past; null if there is none. */
  get dueMs(): number | null {
    return this.isPaused ? null : unlessDamaged(null, () => this.deadlineAfter(-1));
  }

  /** No key or field that exists at a time expires before the result; null if none expires. */
  deadlineAfter(momentMs: number): number | null {
    let first: number | null = null;
    for (const { deadlines, fieldDeadlines } of this.#keyspace.allDatabases) {
      const next = deadlines.size > 0 ? deadlines.after(momentMs) : null;
      if (next !== null && (first === null || next < first)) first = next;
      // While a hash has expired fields, its next deadline isn't listed, and could be any time.
      const field = fieldDeadlines.size > 0 ? fieldDeadlines.after(-1) : null;
      if (field !== null) first = Math.min(first ?? Infinity, Math.max(field, momentMs + 1));
    }
    return first;
  }

  /** Whether a key or one of its fields exists now and will have expired at a later time. */
  expiresBefore(key: Key, laterMs: number): boolean {
    const entry = this.#keyspace.find(key);
    if (!entry) return false;
    const fieldMs = (entry.fieldDeadlineMs ?? Infinity) <= laterMs ? hashIn(entry).deadlineAfter(this.#keyspace.nowMs) : null;
    return Math.min(entry.deadlineMs ?? Infinity, fieldMs ?? Infinity) <= laterMs;
  }

  /** Whether a key or one of its fields has expired at a given time and wasn't removed yet. */
  containsExpired(key: Key, momentMs: number): boolean {
    const entry = this.#keyspace.held(key);
    return Math.min(entry?.deadlineMs ?? Infinity, entry?.fieldDeadlineMs ?? Infinity) <= momentMs;
  }

  /** The number of keys in a database that haven't expired. */
  liveKeys(number: number, walk: ScanBudget): number {
    const keyspace = this.#keyspace;
    const { nowMs, shard } = keyspace;
    const [database, slots] = [keyspace.databaseAt(number), shard?.served];
    const keys = slots ? database.keysIn(slots) : database.records.size;
    const emptied = database.fieldDeadlines.expiredAt(nowMs, Infinity).filter((bytes) => {
      const key = new Key(bytes, number);
      const isCounted = (keyspace.held(key)?.deadlineMs ?? Infinity) > nowMs && shard?.serves(slotAt(key.position)) !== false;
      return isCounted && !keyspace.find(key);
    });
    return keys - emptied.length - database.deadlines.countUntil(nowMs, () => walk.step(0), slots);
  }

  /** How many keys of each database the next tick removes at most. That keeps up with any rate of writes. */
  get sliceCount(): number {
    return Math.min(EXPIRIES_PER_TICK_MAX, EXPIRIES_PER_SLICE + this.#newDeadlines);
  }

  /** Removes the share of one entry. If every member runs the entry, that must not depend on its cache. */
  removeForEntry(hasTick: boolean): void {
    const isSliced = this.isSliced && !this.#keyspace.budget.isFormat2;
    if (isSliced && this.isPaused) this.mayBeBehind = true;
    else if (!hasTick) this.removeExpired(EXPIRIES_PER_ENTRY_MAX, isSliced ? 0 : Infinity);
    else if (isSliced) this.removeExpired(this.sliceCount, COLD_KEYS_PER_TICK);
    else this.removeExpired(EXPIRIES_PER_TICK_MAX);
    if (hasTick || !this.mayBeBehind) this.#newDeadlines = 0;
  }

  /**
   * Removes up to `wantedCount` expired keys from each database, the earliest deadline first, and as many fields.
   *
   * @param coldMax after this many keys, it stops at one that isn't cached
   */
  removeExpired(wantedCount: number, coldMax = Infinity): void {
    const keyspace = this.#keyspace;
    this.mayBeBehind = false;
    for (const { number, deadlines, fieldDeadlines } of keyspace.allDatabases) {
      if (deadlines.size + fieldDeadlines.size === 0) continue;
      const countMax = keyspace.budget.isFormat2 ? wantedCount : Math.min(wantedCount, keyspace.entrySpace.upkeepCountMax + 1);
      const due = deadlines.expiredAt(keyspace.nowMs, countMax);
      const hasRemovedAll = this.#removeAll(number, due, keyspace.pages.isCached ? Infinity : coldMax);
      const hasMoreFields = fieldDeadlines.size > 0 && removeExpiredFieldsIn(keyspace, number, countMax);
      this.mayBeBehind ||= due.length === countMax || !hasRemovedAll || hasMoreFields || deadlines.hasSkipped;
    }
  }

  #removeAll(database: number, names: readonly Buffer[], coldMax: number): boolean {
    const { pages, budget } = this.#keyspace;
    const { records, deadlines } = this.#keyspace.databaseAt(database);
    const maySkip = pages.cache.damaged.size > 0 && this.isSliced && !budget.isFormat2;
    for (const [at, name] of names.entries()) {
      const key = new Key(name, database);
      if (at >= coldMax && missingFor(pages.store, () => records.locate(key.position, name)).length > 0) return false;
      if (maySkip && !unlessDamaged(false, () => records.probeRemoval(key.position, name))) deadlines.skipFirst();
      else this.#keyspace.expire(key);
    }
    return true;
  }

  /** Removes the expired keys among a command's arguments, so that they count as changed before the command runs (rule S14). */
  removeExpiredAmong(keys: readonly Key[]): void {
    const keyspace = this.#keyspace;
    if (!this.mayBeBehind) return;
    for (const key of keys) {
      if (keyspace.readAhead.isAttempting && !keyspace.readAhead.hasKey(key, false)) continue;
      const entry = keyspace.held(key);
      if ((entry?.deadlineMs ?? Infinity) <= keyspace.nowMs) keyspace.expire(key);
      else if ((entry?.fieldDeadlineMs ?? Infinity) <= keyspace.nowMs) removeExpiredFields(keyspace, key, EXPIRIES_PER_ENTRY_MAX);
    }
  }
}
