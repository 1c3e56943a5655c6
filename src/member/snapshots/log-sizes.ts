/** Estimates the size of the log after any index, from a list that stays short. It counts as the write limit does. */
import { ENTRY_MEMORY_BYTES } from '../../replication/consensus/core.ts';
import type { Entry } from '../../replication/consensus/core.ts';

const MARKS_MAX = 4096;

export class LogSizes {
  /** Of all entries since the start. */
  totalBytes = 0;
  #lastIndex: number;
  #marks: { readonly index: number; readonly totalBytes: number }[] = [];

  constructor(index: number) {
    this.#lastIndex = index;
    this.mark();
  }

  add({ index, payload }: Entry): void {
    this.totalBytes += payload.length + ENTRY_MEMORY_BYTES;
    this.#lastIndex = index;
  }

  /** The entries between two marks count as equally long. */
  mark(): void {
    if (this.#marks.at(-1)?.index === this.#lastIndex) return;
    if (this.#marks.length >= MARKS_MAX) this.#marks = this.#marks.filter((_, at) => at % 2 === 0);
    this.#marks.push({ index: this.#lastIndex, totalBytes: this.totalBytes });
  }

  bytesAfter(index: number): number {
    const at = this.#marks.findLastIndex((mark) => mark.index <= index);
    const [before, after] = [this.#marks[at], this.#marks[at + 1]];
    if (!before || !after) return this.totalBytes - (before?.totalBytes ?? 0);
    const share = (index - before.index) / (after.index - before.index);
    return Math.round(this.totalBytes - before.totalBytes - share * (after.totalBytes - before.totalBytes));
  }
}
