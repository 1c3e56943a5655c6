/**
 * Consecutive entries in memory. All but the newest are packed into blocks, because a log can hold millions of short entries. As three
 * objects each, the garbage collector would have to move and visit them all, which pauses the member.
 */
import { present } from '../../../base/assert.ts';
import type { Entry } from '../core.ts';

export const BLOCK_ENTRIES = 128;
/** Longer payloads aren't copied: a log holds few of them. */
export const SHORT_PAYLOAD_BYTES_MAX = 1024;

class Block {
  readonly firstIndex: number;
  /** The term of all packed entries. */
  readonly #term: number;
  /** The payload at position i is between the offsets i and i + 1. */
  readonly #offsets = new Uint32Array(BLOCK_ENTRIES + 1);
  readonly #payloads: Buffer;
  /** By index: the entries that aren't short commands of `#term`. */
  readonly #others = new Map<number, Entry>();

  constructor(entries: readonly Entry[]) {
    this.firstIndex = present(entries[0], 'a block has entries').index;
    this.#term = present(entries.at(-1), 'a block has entries').term;
    let bytes = 0;
    entries.forEach((entry, position) => {
      if (this.#isPacked(entry)) bytes += entry.payload.length;
      else this.#others.set(entry.index, entry);
      this.#offsets[position + 1] = bytes;
    });
    this.#payloads = Buffer.allocUnsafeSlow(bytes);
    entries.forEach((entry, position) => {
      if (this.#isPacked(entry)) this.#payloads.set(entry.payload, this.#offsets[position]);
    });
  }

  at(index: number): Entry {
    const other = this.#others.get(index);
    if (other) return other;
    return {
      index,
      term: this.#term,
      kind: 'command',
      payload: this.#payloads.subarray(this.#start(index), this.#start(index + 1)),
    };
  }

  termAt(index: number): number {
    return this.#others.get(index)?.term ?? this.#term;
  }

  payloadBytesAt(index: number): number {
    return this.#others.get(index)?.payload.length ?? this.#start(index + 1) - this.#start(index);
  }

  /** Frees the long payloads up to `through`. These entries can't be read afterwards. */
  release(through: number): void {
    for (const index of this.#others.keys()) if (index <= through) this.#others.delete(index);
  }

  #isPacked({ term, kind, payload, ballot }: Entry): boolean {
    return term === this.#term && kind === 'command' && payload.length <= SHORT_PAYLOAD_BYTES_MAX && ballot === undefined;
  }

  #start(index: number): number {
    return this.#offsets[index - this.firstIndex] ?? 0;
  }
}

/** Every `index` must be that of an entry in the list. */
export class EntryList {
  #firstIndex: number;
  readonly #blocks: Block[] = [];
  /** The entries after the blocks. Those that are still being written, sent or applied are usually among them. */
  #newest: Entry[] = [];
  #newestFrom: number;

  /** @param firstIndex of the first entry that is pushed */
  constructor(firstIndex: number) {
    this.#firstIndex = firstIndex;
    this.#newestFrom = firstIndex;
  }

  /** The index before the first one, if the list is empty. */
  get lastIndex(): number {
    return this.#newestFrom + this.#newest.length - 1;
  }

  at(index: number): Entry {
    if (index < this.#newestFrom) return this.#blockOf(index).at(index);
    return present(this.#newest[index - this.#newestFrom], 'only entries in the list can be read');
  }

  termAt(index: number): number {
    return index < this.#newestFrom ? this.#blockOf(index).termAt(index) : this.at(index).term;
  }

  payloadBytesAt(index: number): number {
    return index < this.#newestFrom ? this.#blockOf(index).payloadBytesAt(index) : this.at(index).payload.length;
  }

  push(entry: Entry): void {
    if (this.#newest.push(entry) < 2 * BLOCK_ENTRIES) return;
    this.#blocks.push(new Block(this.#newest.splice(0, BLOCK_ENTRIES)));
    this.#newestFrom += BLOCK_ENTRIES;
  }

  /** Drops this entry and all later ones. */
  truncateFrom(index: number): void {
    if (index >= this.#newestFrom) {
      this.#newest.length = index - this.#newestFrom;
      return;
    }
    const block = this.#blockOf(index);
    const from = Math.max(block.firstIndex, this.#firstIndex);
    this.#newest = Array.from({ length: index - from }, (_, position) => block.at(from + position));
    this.#newestFrom = from;
    this.#blocks.length = this.#blocks.indexOf(block);
  }

  /** Drops this entry and all earlier ones. */
  dropThrough(index: number): void {
    this.#firstIndex = index + 1;
    if (this.#firstIndex < this.#newestFrom) {
      const block = this.#blockOf(this.#firstIndex);
      this.#blocks.splice(0, this.#blocks.indexOf(block));
      block.release(index);
      return;
    }
    this.#blocks.length = 0;
    this.#newest = this.#newest.slice(this.#firstIndex - this.#newestFrom);
    this.#newestFrom = this.#firstIndex;
  }

  #blockOf(index: number): Block {
    const position = Math.floor((index - (this.#blocks[0]?.firstIndex ?? 0)) / BLOCK_ENTRIES);
    return present(this.#blocks[position], 'only entries in the list can be read');
  }
}
