/**
 * Keeps requests from waiting for the disk with the thread blocked (docs/how-it-works/pages.md#reading-ahead). Their keys are looked up first.
 * Then they run as an attempt. A request that misses a page has no effect, and runs again once its pages are cached.
 */
import { commandsOf } from '../commands/operation.ts';
import { readKey, readLikely, readRemoved, readSwept, REMOVES_KEYS } from './lookups.ts';
import { attempt, Attempts, missingFor } from '../../pages/attempts.ts';
import { drawFrom, Key } from './key.ts';
import type { Operation } from '../commands/operation.ts';
import { nextToSweep } from '../expiry/sweeps.ts';
import { EXPIRIES_PER_ENTRY_MAX, SWEPT_PER_TICK } from '../limits.ts';
import { ABANDONED } from '../../pages/cache.ts';
import type { DirectCall } from '../commands/direct.ts';
import { errorReply } from '../../../base/reply.ts';
import type { Keyspace } from '../keyspace.ts';
import type { Lookup } from '../../pages/attempts.ts';
import type { Command } from '../commands/command.ts';
import { isPageError } from '../../pages/page-file.ts';
import type { Purpose } from '../../pages/background.ts';
import type { Run } from '../commands/run.ts';

/** What a request returns if it has missed a page. Clients never get it. */
export const COLD = errorReply('ERR the pages of this command are not cached');

/** One attempt notes at most this many cold keys. A script could otherwise loop forever on one that it takes for missing. */
const LOOKUPS_MAX = 32_768;
/** That is enough for a few elements of any collection. */
const TRIED_READS_MAX = 6;

/** The work that trial reads may still do for one connection, in elements. */
export interface Trials {
  elementsLeft: number;
}

export class ReadAhead {
  /** Whether the current request can wait for pages. If not, it reads them with the thread blocked. */
  isPatient = false;
  /** Whether the current request is running as an attempt. */
  isAttempting = false;
  /** See `Reader.tryRead`. */
  tryRead: (command: Command) => void = () => undefined;
  readonly #keyspace: Keyspace;
  #attempts: Attempts | undefined;
  #hasMissed = false;
  #requests = 0;
  #seed = 0;
  #draws = 0;
  /** The work of the current request's lookups, outside of its attempt. */
  #lookupSteps = 0;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** False while all data is cached. */
  get isNeeded(): boolean {
    return !this.#keyspace.pages.isCached;
  }

  /**
   * Runs one request, which calls the methods below. If it has missed pages, the result is its attempts: load them, and call this again.
   * @param attempts from the last call for this request
   */
  patiently<Value>(attempts: Attempts | undefined, request: () => Value): Value | Attempts {
    if (!this.isNeeded || attempts?.areSpent) return request();
    this.#attempts = attempts;
    this.#seed = attempts?.seed ?? this.#keyspace.nowMs + (this.#requests += 1);
    this.#draws = this.#lookupSteps = 0;
    this.isPatient = true;
    try {
      const value = request();
      if (!this.#hasMissed) return value;
      const missed = this.#miss();
      missed.addLookupSteps(this.#lookupSteps);
      return missed;
    } finally {
      this.isPatient = this.#hasMissed = false;
      this.#attempts = undefined;
    }
  }

  /** Loads what a search looks up. Null if all of it is cached. The promise never rejects. */
  load(search: () => void, purpose: Purpose = 'command'): Promise<void> | null {
    const result = this.isNeeded && this.#keyspace.pages.isOpen ? this.patiently(undefined, search) : undefined;
    return result instanceof Attempts ? result.load(false, purpose) : null;
  }

  /** Whether the current request has missed pages, now or in an earlier attempt. */
  get isCold(): boolean {
    return this.#attempts !== undefined;
  }

  /** How many lookups of the current request have missed. */
  get coldCount(): number {
    return this.#attempts?.lookupCount ?? 0;
  }

  #miss(): Attempts {
    this.#hasMissed = true;
    return (this.#attempts ??= new Attempts(this.#keyspace.pages.store, this.#seed));
  }

  /** True if the lookup needs no disk, or if the request can't wait. Otherwise it is completed before the next attempt. */
  has(lookup: Lookup): boolean {
    if (!this.isPatient) return true;
    const { store, cache } = this.#keyspace.pages;
    const { step } = cache;
    const isCached = missingFor(store, lookup).length === 0;
    if (!this.isAttempting) this.#lookupSteps += cache.step - step;
    if (isCached) return true;
    if (this.coldCount < LOOKUPS_MAX) this.#miss().addLookup(lookup);
    else if (this.isAttempting) throw ABANDONED;
    return false;
  }

  hasKey(key: Key, isWrite: boolean, isRemoval = false): boolean {
    let kept = key;
    if (this.has(() => (isRemoval ? readRemoved(this.#keyspace, kept) : readKey(this.#keyspace, kept, isWrite)))) return true;
    // A script reuses the memory of its arguments.
    if (this.isAttempting) kept = new Key(Buffer.from(key.bytes), key.database, key.position);
    return false;
  }

  /** For WATCH. */
  hasRevision(key: Key): boolean {
    return this.hasKey(key, false) && this.has(() => this.#keyspace.modRevision(key));
  }

  hasKeyOf({ words, database, position, command }: DirectCall): boolean {
    return !this.isPatient || this.hasKey(new Key(words.viewOf(1), database, position), command.isWrite);
  }

  /** Like `has`, for all keys that an operation names. */
  hasKeys(operation: Operation): boolean {
    if (!this.isPatient) return true;
    let hasAll = true;
    for (const { keys, action, definition } of commandsOf(operation)) {
      const isRemoval = REMOVES_KEYS.has(definition.name);
      for (const key of keys) {
        this.#keyspace.pace.count(1);
        hasAll = this.hasKey(key, action.type === 'write', isRemoval) && hasAll;
      }
    }
    for (const { key } of operation.type === 'transaction' ? operation.watches : []) hasAll = this.hasKey(key, false) && hasAll;
    return hasAll;
  }

  /** Looks up what a command will probably need, for one that can't be attempted yet. */
  expect(command: Command, trials: Trials): void {
    for (const key of command.keys) this.has(this.#likelyFor(command, key, trials));
  }

  /** Like `expect`. Most values are in their key's record, and then the command needn't be parsed. */
  expectInRun(run: Run, place: number, trials: Trials): void {
    const key = run.keyAt(place);
    let likely: Lookup | undefined;
    this.has(() => {
      const record = readKey(this.#keyspace, key, run.at(place).definition.isWrite);
      if (record?.exists && !record.isInRecord) (likely ??= this.#likelyFor(run.commandAt(place), key, trials))();
    });
  }

  #likelyFor(command: Command, key: Key, trials: Trials): Lookup {
    let triesLeft = command.keys.length === 1 ? TRIED_READS_MAX : 0;
    const tryRead = (): void => {
      if (triesLeft-- <= 0 || trials.elementsLeft <= 0) return;
      const { pace } = this.#keyspace;
      const { total } = pace;
      try {
        this.tryRead(command);
      } finally {
        trials.elementsLeft -= pace.total - total;
      }
    };
    return () => readLikely(this.#keyspace, command, key, tryRead);
  }

  /**
   * Runs an operation as an attempt. To find many misses at once, it takes cold keys for missing and continues.
   * @returns null if it has missed a page. The caller must then undo its changes
   */
  attempt<Value>(work: () => Value, discard?: (value: Value) => void): Value | null {
    const { store, cache } = this.#keyspace.pages;
    const { step } = cache;
    this.isAttempting = true;
    try {
      const result = attempt(store, work);
      if ('value' in result && !this.#hasMissed) return result.value;
      if ('value' in result) discard?.(result.value);
      this.#miss().addAbandoned('missing' in result ? result.missing : [], cache.step - step);
    } catch (error) {
      // After a wrong guess, any error may be wrong too. A real one happens again.
      if (!this.#hasMissed || isPageError(error)) throw error;
    } finally {
      this.isAttempting = false;
    }
    return null;
  }

  /** Each attempt makes the same choices. Otherwise cached elements would be more likely than others. */
  draw(count: number): number {
    return drawFrom(count, this.#seed, (this.#draws += 1));
  }

  /** Like `load`, for the keys that a tick at this time removes, and the set that it sweeps. */
  loadForTick(nowMs: number): Promise<void> | null {
    const keyspace = this.#keyspace;
    const countMax = Math.min(keyspace.expiry.sliceCount, 4 * keyspace.pages.cache.expectedCountMax);
    const search = (): void => {
      this.has(() => {
        const swept = nextToSweep(keyspace);
        if (swept) readSwept(keyspace, swept, SWEPT_PER_TICK);
      });
      for (const { number } of keyspace.databases) {
        let due: readonly Buffer[] = [];
        this.has(() => {
          const { deadlines, fieldDeadlines } = keyspace.databaseAt(number);
          due = [...deadlines.expiredAt(nowMs, countMax), ...fieldDeadlines.expiredAt(nowMs, EXPIRIES_PER_ENTRY_MAX)];
        });
        for (const name of due) this.has(() => readRemoved(keyspace, new Key(name, number)));
      }
    };
    // The first search may only have found the deadlines.
    return this.load(search)?.then(() => this.load(search) ?? undefined) ?? null;
  }
}
