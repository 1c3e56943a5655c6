/**
 * A log without gaps in memory: a base, the entries after it, and the configurations among them.
 *
 * A configuration is active as soon as it is appended (rule S1, thesis §4.1). They are kept in a stack, so that truncation
 * restores the previous one. Every operation takes constant time, or time proportional to the entries that it handles.
 */
import { assert, present } from '../../../base/assert.ts';
import { EntryList } from './entry-list.ts';
import { configurationOf, entryBytes, memoryBytes } from './log.ts';
import type { Log } from './log.ts';
import { comparePositions, ENTRY_MEMORY_BYTES } from '../core.ts';
import type { Configuration, Entry, LogBase, LogPosition } from '../core.ts';

export class GaplessLog implements Log {
  #base: LogBase;
  #entries: EntryList;
  #memoryBytes = 0;
  /** The configuration of the base, followed by those of the entries, oldest first. */
  #configurations: Configuration[];
  #highestPosition: LogPosition;

  constructor(base: LogBase, entries: readonly Entry[]) {
    this.#base = base;
    this.#entries = new EntryList(base.index + 1);
    this.#configurations = [base.configuration];
    this.#highestPosition = { term: base.term, index: base.index };
    this.append(entries);
  }

  get base(): LogBase {
    return this.#base;
  }

  /** Approximate memory used by the entries. */
  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  get lastIndex(): number {
    return this.#entries.lastIndex;
  }

  get lastTerm(): number {
    return this.termAt(this.lastIndex) ?? this.#base.term;
  }

  get position(): LogPosition {
    return { term: this.lastTerm, index: this.lastIndex };
  }

  /** The highest position of this log since the start, although a new leader may have replaced the tail with older entries. */
  get highestPosition(): LogPosition {
    return this.#highestPosition;
  }

  #updateHighest(): void {
    if (comparePositions(this.position, this.#highestPosition) > 0) this.#highestPosition = this.position;
  }

  /** The latest configuration, committed or not. */
  get configuration(): Configuration {
    return present(this.#configurations.at(-1), 'a log has a configuration');
  }

  configurationAt(index: number): Configuration {
    assert(index >= this.#base.index && index <= this.lastIndex, 'a configuration is known from the base to the end of the log');
    for (let position = this.#configurations.length - 1; position > 0; position -= 1) {
      const configuration = this.#configurations[position];
      if (configuration && configuration.index <= index) return configuration;
    }
    return this.#base.configuration;
  }

  /** Null before the base and after the end. */
  termAt(index: number): number | null {
    if (index === this.#base.index) return this.#base.term;
    return index > this.#base.index && index <= this.lastIndex ? this.#entries.termAt(index) : null;
  }

  /** The entries from `from` to `through`. */
  slice(from: number, through: number): Entry[] {
    assert(from > this.#base.index && through <= this.lastIndex, 'only entries in the log can be read');
    const taken: Entry[] = [];
    for (let index = from; index <= through; index += 1) taken.push(this.#entries.at(index));
    return taken;
  }

  /** The entries from `from` on that fit into `bytesMax`. With `atLeastOne`, an entry that is too large is returned alone. */
  sliceBytes(from: number, bytesMax: number, atLeastOne: boolean, countMax = Number.POSITIVE_INFINITY): Entry[] {
    assert(from > this.#base.index, 'only entries in the log can be read');
    const taken: Entry[] = [];
    let bytes = 0;
    for (let index = from; index <= this.lastIndex && taken.length < countMax; index += 1) {
      const entry = this.#entries.at(index);
      bytes += entryBytes(entry);
      if (bytes > bytesMax && !(atLeastOne && taken.length === 0)) break;
      taken.push(entry);
    }
    return taken;
  }

  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      assert(entry.index === this.lastIndex + 1, 'a log has no gaps');
      assert(entry.term >= this.lastTerm, 'terms never decrease along a log');
      if (entry.kind === 'configuration') this.#configurations.push(configurationOf(entry));
      this.#entries.push(entry);
      this.#memoryBytes += memoryBytes(entry);
    }
    this.#updateHighest();
  }

  truncateFrom(index: number): void {
    assert(index > this.#base.index && index <= this.lastIndex, 'only entries in the log can be truncated');
    this.#memoryBytes -= this.#memoryBytesOf(index, this.lastIndex);
    this.#entries.truncateFrom(index);
    while (this.#configurations.length > 1 && this.configuration.index >= index) this.#configurations.pop();
  }

  /** Drops the entries up to `through`, which becomes the base. */
  compact(through: number): void {
    const term = present(this.termAt(through), 'a log is compacted at an entry that it holds');
    const configuration = this.configurationAt(through);
    const rest = this.#configurations.filter((each, position) => position > 0 && each.index > through);
    this.#memoryBytes -= this.#memoryBytesOf(this.#base.index + 1, through);
    this.#entries.dropThrough(through);
    this.#configurations = [configuration, ...rest];
    this.#base = { index: through, term, configuration };
  }

  /** The index up to which entries must be dropped to use at most `bytesMax`. */
  excessThrough(bytesMax: number): number {
    let index = this.#base.index;
    for (let bytes = this.#memoryBytes; bytes > bytesMax; bytes -= this.#memoryBytesOf(index, index)) index += 1;
    return index;
  }

  /** What `memoryBytes` counted for these entries, without unpacking them. */
  #memoryBytesOf(from: number, through: number): number {
    let bytes = 0;
    for (let index = from; index <= through; index += 1) bytes += this.#entries.payloadBytesAt(index) + ENTRY_MEMORY_BYTES;
    return bytes;
  }

  /** Replaces everything with a snapshot. */
  restore(base: LogBase): void {
    this.#base = base;
    this.#entries = new EntryList(base.index + 1);
    this.#memoryBytes = 0;
    this.#configurations = [base.configuration];
    this.#updateHighest();
  }

  /**
   * The highest index, at most `index`, whose entry has at most `term`: the last index at which two logs may agree (Raft paper
   * §5.3, skipping whole terms). Returns the index before the base if not even the base qualifies.
   */
  lastIndexWithTermAtMost(index: number, term: number): number {
    if (index < this.#base.index) return index;
    let candidate = Math.min(index, this.lastIndex);
    while (candidate >= this.#base.index && (this.termAt(candidate) ?? 0) > term) candidate -= 1;
    return candidate;
  }
}
