const RECORDS_MAX = 1024;

/** Records that follow each other in one buffer, in ascending order. A tree copies them a page at a time. */
export class RecordRun {
  bytes: Buffer = Buffer.alloc(0);
  count = 0;
  /** How much of each page stays free. */
  spareBytes = 0;
  readonly #orders = new Float64Array(RECORDS_MAX);
  /** Followed by the end of the last record. */
  readonly #starts = new Uint32Array(RECORDS_MAX + 1);

  get isFull(): boolean {
    return this.count === RECORDS_MAX;
  }

  begin(bytes: Buffer, start: number): void {
    this.bytes = bytes;
    this.count = 0;
    this.#starts[0] = start;
  }

  add(order: number, end: number): void {
    this.#orders[this.count] = order;
    this.count += 1;
    this.#starts[this.count] = end;
  }

  orderAt(at: number): number {
    return this.#orders[at] ?? 0;
  }

  /** At `count`, the end of the run. */
  startAt(at: number): number {
    return this.#starts[at] ?? 0;
  }
}
