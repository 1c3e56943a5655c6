/**
 * Checks what asynchronous replication promises. Histories need not be linearizable, but:
 *
 * - An acknowledged write is lost only if a member that didn't have it became leader afterwards, or shortly before: the former leader may still
 *   hold its lease. If a majority has to acknowledge writes, none are lost.
 * - Reads return what the committed log contains, at most STALE_MS old, or what was lost recently.
 * - No write takes effect twice, and no write appears that no client sent.
 *
 * The committed log, replayed from the beginning, says which value a key had at each index.
 */
import type { Entry } from '../../src/replication/consensus/core.ts';
import { Collection } from '../../src/storage/keyspace/values/collection.ts';
import type { Key } from '../../src/storage/keyspace/keys/key.ts';
import { Keyspace } from '../../src/storage/keyspace/keyspace.ts';
import { StateMachine } from '../../src/storage/keyspace/state-machine.ts';
import { valueBytes } from '../../src/storage/keyspace/values/value.ts';
import type { Value } from '../../src/storage/keyspace/values/value.ts';
import type { RecordedOperation } from '../support/history/history.ts';
import { describeOperation } from '../support/history/linearizability.ts';
import { CATALOG } from '../../src/catalog.ts';
import { isColdKey } from './cold-keys.ts';
import { isCacheKey } from './cache.ts';
import { memoryPages } from '../support/memory-pages.ts';

/** An election timeout of 1 s on a slow clock, plus the interval between two ticks. */
const STALE_MS = 1500;
/** Three quarters of an election timeout on a slow clock, plus the time in which a reply is on its way. */
const LEASE_MS = 1200;

interface Acknowledged {
  readonly entry: Entry;
  readonly atMs: number;
  /** When a member without the entry became leader. */
  lostAtMs: number | null;
}

/** The value that a key had from this index until the next change; null if it didn't exist. */
interface Version {
  readonly index: number;
  readonly value: string | null;
}

const MISSING: Version = { index: 0, value: null };

/** A string that was stored, or a key that was removed. */
interface Effect {
  readonly key: string;
  readonly before: string | null;
  readonly value: string | null;
}

/** Notes what entries do to strings, whether they hold commands or changes. */
class ObservedKeyspace extends Keyspace {
  effects: Effect[] = [];

  /** Every value has to pass `store`. */
  override get storesInPlace(): boolean {
    return false;
  }

  override store(key: Key, value: Value, deadlineMs: number | null): boolean {
    if (!(value instanceof Collection)) this.#note(key, valueBytes(value).toString('latin1'));
    return super.store(key, value, deadlineMs);
  }

  override discard(key: Key, kind?: number): ReturnType<Keyspace['discard']> {
    this.#note(key, null);
    return super.discard(key, kind);
  }

  #note(key: Key, value: string | null): void {
    const held = this.held(key);
    const before = held?.type === 'string' ? valueBytes(held.string).toString('latin1') : null;
    this.effects.push({ key: key.bytes.toString('latin1'), before, value });
  }
}

export class AsynchronousChecker {
  readonly #entries = new Map<string, Entry>();
  /** The entry before each one. */
  readonly #previous = new Map<string, string>();
  readonly #effects = new Map<string, readonly Effect[]>();
  readonly #acknowledged = new Map<string, Acknowledged>();
  readonly #elections: { readonly term: number; readonly atMs: number }[] = [];
  readonly #losesNothing: boolean;

  /** @param losesNothing writes are acknowledged only once a majority has them */
  constructor(losesNothing: boolean) {
    this.#losesNothing = losesNothing;
  }

  applied(entry: Entry, previousTerm: number | null, byLeader: boolean, nowMs: number): void {
    const key = keyOf(entry);
    this.#entries.set(key, entry);
    if (previousTerm !== null) this.#previous.set(key, `${entry.index - 1}@${previousTerm}`);
    if (byLeader && !this.#acknowledged.has(key)) this.#acknowledged.set(key, { entry, atMs: nowMs, lostAtMs: null });
  }

  /** @param log of the new leader */
  elected(term: number, log: { termAt(index: number): number | null; readonly firstIndex: number }, nowMs: number): void {
    this.#elections.push({ term, atMs: nowMs });
    for (const acknowledged of this.#acknowledged.values()) {
      const { entry } = acknowledged;
      if (entry.index >= log.firstIndex && log.termAt(entry.index) !== entry.term) acknowledged.lostAtMs ??= nowMs;
    }
  }

  /** Acknowledged entries with commands that are not in the committed log. */
  lost(termOfCommitted: (index: number) => number | null): readonly Acknowledged[] {
    return [...this.#acknowledged.values()].filter(
      ({ entry }) => entry.kind === 'command' && termOfCommitted(entry.index) !== entry.term,
    );
  }

  /** Returns what is wrong; null if nothing is. */
  check(operations: readonly RecordedOperation[], termOfCommitted: (index: number) => number | null): string | null {
    const lost = this.lost(termOfCommitted);
    for (const each of lost) {
      const { entry, atMs, lostAtMs } = each;
      const name = `entry ${entry.index} of term ${entry.term}`;
      if (this.#losesNothing) return `${name} was lost, although a majority had acknowledged it`;
      const newer = this.#elections.find(({ term }) => term > entry.term);
      each.lostAtMs ??= newer && atMs - newer.atMs < LEASE_MS ? atMs : null;
      if (lostAtMs === null && each.lostAtMs === null) return `${name} was lost, although every later leader had it`;
    }
    const committed = this.#committed(termOfCommitted);
    this.#replay(committed);
    for (const { entry } of lost.toReversed())
      if (!this.#effects.has(keyOf(entry))) this.#replay(this.#logUpTo(entry, committed));
    return this.#checkWrites(operations, committed, lost) ?? this.#checkReads(operations, committed, lost);
  }

  /** The log that ended with a lost entry. */
  #logUpTo(last: Entry, committed: readonly Entry[]): readonly Entry[] {
    const lost: Entry[] = [];
    let entry: Entry | undefined = last;
    while (entry && committed[entry.index - 1]?.term !== entry.term) {
      lost.unshift(entry);
      entry = this.#entries.get(this.#previous.get(keyOf(entry)) ?? '');
    }
    return [...committed.slice(0, last.index - lost.length), ...lost];
  }

  #replay(log: readonly Entry[]): void {
    const keyspace = new ObservedKeyspace(CATALOG, memoryPages());
    const state = new StateMachine(keyspace);
    for (const entry of log) {
      this.#effects.set(keyOf(entry), (keyspace.effects = []));
      if (entry.kind === 'command') state.apply(entry.index, entry.payload);
    }
  }

  #effectsOf(entry: Entry): readonly Effect[] {
    return this.#effects.get(keyOf(entry)) ?? [];
  }

  /** The values that SET has stored. A new deadline keeps the value, and INCR adds one. */
  #valuesOf(entry: Entry): readonly string[] {
    return this.#effectsOf(entry).flatMap(({ key, before, value }) =>
      value === null || value === before || value === String(Number(before) + 1) || isCacheKey(key) || isColdKey(key)
        ? []
        : [value],
    );
  }

  #versionsOf(committed: readonly Entry[]): ReadonlyMap<string, readonly Version[]> {
    const versions = new Map<string, Version[]>();
    for (const entry of committed) {
      for (const { key, value } of this.#effectsOf(entry)) {
        const known = versions.get(key) ?? [MISSING];
        known.push({ index: entry.index, value });
        versions.set(key, known);
      }
    }
    return versions;
  }

  #committed(termOfCommitted: (index: number) => number | null): readonly Entry[] {
    const entries: Entry[] = [];
    for (let index = 1; termOfCommitted(index) !== null; index += 1) {
      const entry = this.#entries.get(`${index}@${termOfCommitted(index) ?? 0}`);
      if (!entry) throw new Error(`nobody applied the committed entry ${index}`);
      entries.push(entry);
    }
    return entries;
  }

  /** Every value is written by one SET, so the log must contain it once if it was acknowledged, and never twice. */
  #checkWrites(
    operations: readonly RecordedOperation[],
    committed: readonly Entry[],
    lost: readonly Acknowledged[],
  ): string | null {
    const written = new Set<string>();
    for (const value of committed.flatMap((entry) => this.#valuesOf(entry))) {
      if (written.has(value)) return `the write of ${value} took effect twice`;
      written.add(value);
    }
    const sent = new Set(
      operations
        .flatMap(({ call }) => (call.type === 'command' ? [call.words] : call.type === 'watch' ? [] : call.commands))
        .flatMap(valueOf),
    );
    const invented = [...written].find((value) => !sent.has(value));
    if (invented !== undefined) return `nobody sent the write of ${invented}`;
    for (const { entry } of lost) for (const value of this.#valuesOf(entry)) written.add(value);
    const missing = operations.find(
      ({ call, outcome }) =>
        call.type === 'command' &&
        outcome.type === 'ok' &&
        outcome.answer.type === 'simple' &&
        valueOf(call.words).some((value) => !written.has(value)),
    );
    return missing ? `an acknowledged write is in no log:\n  ${describeOperation(missing)}` : null;
  }

  #checkReads(
    operations: readonly RecordedOperation[],
    committed: readonly Entry[],
    lost: readonly Acknowledged[],
  ): string | null {
    const reads = operations.filter(
      ({ call, outcome }) => call.type === 'command' && call.words[0] === 'GET' && outcome.type === 'ok',
    );
    const versions = this.#versionsOf(committed);
    const times = committed.map((entry) => this.#acknowledged.get(keyOf(entry))?.atMs ?? Number.POSITIVE_INFINITY);
    for (const read of reads) {
      const key = read.call.type === 'command' ? (read.call.words[1] ?? '') : '';
      const answer = read.outcome.type === 'ok' ? read.outcome.answer : null;
      const value = answer?.type === 'bulk' ? answer.text : null;
      const oldest = times.findLastIndex((atMs) => atMs < read.invokedAtMs - STALE_MS) + 1;
      const own = versions.get(key) ?? [MISSING];
      const isRight = own.some((version, at) => version.value === value && (own[at + 1]?.index ?? Infinity) > oldest);
      const isExcused = lost.some(
        ({ entry, atMs, lostAtMs }) =>
          atMs <= read.returnedAtMs &&
          (lostAtMs ?? 0) + STALE_MS + LEASE_MS >= read.invokedAtMs &&
          this.#effectsOf(entry).some((effect) => effect.key === key),
      );
      if (!isRight && !isExcused)
        return `a read is more than ${STALE_MS} ms old:\n  ${describeOperation(read)}\n  the log had up to entry ${oldest}: ${JSON.stringify(own.slice(-8))}`;
    }
    return null;
  }
}

function keyOf({ index, term }: Entry): string {
  return `${index}@${term}`;
}

function valueOf(words: readonly string[]): readonly string[] {
  return words[0]?.toUpperCase() === 'SET' ? [words[2] ?? ''] : [];
}
