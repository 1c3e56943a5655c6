/**
 * The slots in memory: a base, and the values accepted after it, in any order and with gaps. A slot can get another value in a later
 * ballot until its value is chosen. After that, every ballot proposes the same value.
 */
import { assert, present } from '../../../base/assert.ts';
import { configurationOf, memoryBytes } from '../common/log.ts';
import type { Log } from '../common/log.ts';
import type { Configuration, Entry, LogBase } from '../core.ts';

/** The ballot in which the entry was accepted. */
export function ballotOf({ term, ballot }: Entry): number {
  return ballot ?? term;
}

/** The same value in another ballot. */
export function withBallot({ index, term, kind, payload }: Entry, ballot: number): Entry {
  return term === ballot ? { index, term, kind, payload } : { index, term, kind, payload, ballot };
}

export class Slots implements Log {
  #base: LogBase;
  readonly #entries = new Map<number, Entry>();
  /** Keyed by slot. There are only a few. */
  readonly #configurations = new Map<number, Configuration>();
  #memoryBytes = 0;
  #topIndex: number;
  #contiguousIndex: number;

  constructor(base: LogBase, entries: readonly Entry[]) {
    this.#base = base;
    this.#topIndex = base.index;
    this.#contiguousIndex = base.index;
    for (const entry of entries) this.set(entry);
  }

  get base(): LogBase {
    return this.#base;
  }

  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  /** The highest slot with a value. */
  get topIndex(): number {
    return this.#topIndex;
  }

  /** Every slot up to this one has a value from some ballot. Never decreases. */
  get contiguousIndex(): number {
    return this.#contiguousIndex;
  }

  get(index: number): Entry | null {
    return this.#entries.get(index) ?? null;
  }

  /** Null before the base and for slots without a value. */
  termAt(index: number): number | null {
    if (index === this.#base.index) return this.#base.term;
    return this.#entries.get(index)?.term ?? null;
  }

  set(entry: Entry): void {
    assert(entry.index > this.#base.index, 'only slots after the base take values');
    const before = this.#entries.get(entry.index);
    if (before) this.#forget(before);
    this.#entries.set(entry.index, entry);
    this.#memoryBytes += memoryBytes(entry);
    if (entry.kind === 'configuration') this.#configurations.set(entry.index, configurationOf(entry));
    this.#topIndex = Math.max(this.#topIndex, entry.index);
    while (this.#entries.has(this.#contiguousIndex + 1)) this.#contiguousIndex += 1;
  }

  /** The last configuration up to `index`. */
  configurationAt(index: number): Configuration {
    assert(index >= this.#base.index, 'a configuration is known from the base on');
    let latest = this.#base.configuration;
    for (const [slot, configuration] of this.#configurations) if (slot <= index && slot > latest.index) latest = configuration;
    return latest;
  }

  /** The values from `from` to `through`. There must be no gap. */
  slice(from: number, through: number): Entry[] {
    const entries: Entry[] = [];
    for (let index = from; index <= through; index += 1) {
      entries.push(present(this.get(index), 'a slice has no gaps'));
    }
    return entries;
  }

  /** The values from `from` on, in order. Skips gaps. */
  *after(from: number): Generator<Entry> {
    const contiguousIndex = this.#contiguousIndex;
    for (let index = Math.max(from, this.#base.index + 1); index <= contiguousIndex; index += 1)
      yield present(this.get(index), 'there is no gap up to the contiguous index');
    if (contiguousIndex === this.#topIndex) return;
    // Not slot by slot: on a new member, the gap is as long as the history of the cluster.
    const later = [...this.#entries.values()].filter(({ index }) => index >= from && index > contiguousIndex);
    yield* later.sort((left, right) => left.index - right.index);
  }

  /** Drops the values up to `through`, which becomes the base. */
  compact(through: number): void {
    const term = present(this.termAt(through), 'compaction must end at a slot that has a value');
    this.#dropThrough({ index: through, term, configuration: this.configurationAt(through) });
  }

  /** The index up to which values must be dropped to use at most `bytesMax`. Values after a gap can't be dropped. */
  excessThrough(bytesMax: number): number {
    let bytes = this.#memoryBytes;
    let index = this.#base.index;
    while (bytes > bytesMax && index < this.#contiguousIndex) {
      index += 1;
      bytes -= memoryBytes(present(this.get(index), 'there is no gap up to the contiguous index'));
    }
    return index;
  }

  /** Replaces everything up to the snapshot's index. Later values stay, because they may have been chosen. */
  restore(base: LogBase): void {
    this.#dropThrough(base);
    this.#topIndex = Math.max(this.#topIndex, base.index);
    this.#contiguousIndex = Math.max(this.#contiguousIndex, base.index);
    while (this.#entries.has(this.#contiguousIndex + 1)) this.#contiguousIndex += 1;
  }

  #dropThrough(base: LogBase): void {
    for (const entry of this.after(0)) {
      if (entry.index > base.index) break;
      this.#forget(entry);
      this.#entries.delete(entry.index);
    }
    this.#base = base;
  }

  #forget(entry: Entry): void {
    this.#memoryBytes -= memoryBytes(entry);
    this.#configurations.delete(entry.index);
  }
}
