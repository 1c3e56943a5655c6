/** The inverses of the changes that the leader has made for one entry, until that entry is committed (rule S27). */
import type { Key } from '../key.ts';
import type { Keyspace } from '../keyspace.ts';
import { copyBytes } from '../record.ts';
import type { RecordLocation } from '../record-tree.ts';
import type { ExternalValue } from '../value.ts';

/** It may run more than once, on clones, so it must change nothing but the keyspace that it gets. */
type Inverse = (keyspace: Keyspace) => void;

/** The value outside a key's record before a change; or, if the change reused its memory, how to get it from the value afterwards. */
export type EarlierValue = ExternalValue | null | ((current: ExternalValue | null, owner: object) => ExternalValue | null);

const NO_RECORD = -1;
const KEPT_BYTES_MAX = 1024 * 1024;

export class UndoLog {
  /** Parallel lists, so that a change creates no object. A key comes with the start of its earlier record in `#records`. */
  #steps: (Key | Inverse)[] = [];
  #starts: number[] = [];
  #values: EarlierValue[] = [];
  #records = Buffer.alloc(0);
  #recordsEnd = 0;

  /** A position to which `revert` can go back. */
  get length(): number {
    return this.#steps.length;
  }

  /** The memory of the copied records. */
  get bytes(): number {
    return this.#recordsEnd;
  }

  add(inverse: Inverse): void {
    this.#push(inverse, NO_RECORD, null);
  }

  /** Call before a key's record changes. @param place null if there is none yet */
  addRecord(key: Key, place: RecordLocation | null, value: EarlierValue): void {
    if (!place) {
      this.#push(key, NO_RECORD, null);
      return;
    }
    const { page, at } = place;
    const [start, length] = [this.#recordsEnd, page.lengthAt(at)];
    if (start + length > this.#records.length) {
      const grown = Buffer.allocUnsafeSlow(Math.max(start + length, 2 * start, 4096));
      this.#records.copy(grown, 0, 0, start);
      this.#records = grown;
    }
    copyBytes(page.bytes, page.startAt(at), this.#records, start, length);
    this.#recordsEnd += length;
    this.#push(key, start, value);
  }

  /** Undoes the changes after a position, the last one first. The log stays as it is. */
  revert(keyspace: Keyspace, position = 0): void {
    for (let at = this.length - 1; at >= position; at -= 1) {
      const [step, start = NO_RECORD] = [this.#steps[at], this.#starts[at]];
      keyspace.pace.count(1);
      if (typeof step === 'function') step(keyspace);
      else if (step) keyspace.revertRecord(step, start === NO_RECORD ? null : this.#records, start, this.#values[at] ?? null);
    }
  }

  truncate(position: number): void {
    this.#steps.length = this.#starts.length = this.#values.length = position;
  }

  /** For the next entry. The lists are new, because old ones would move all that they refer to into the old generation of the heap. */
  clear(): void {
    [this.#steps, this.#starts, this.#values, this.#recordsEnd] = [[], [], [], 0];
    if (this.#records.length > KEPT_BYTES_MAX) this.#records = Buffer.alloc(0);
  }

  #push(step: Key | Inverse, start: number, value: EarlierValue): void {
    this.#steps.push(step);
    this.#starts.push(start);
    this.#values.push(value);
  }
}
