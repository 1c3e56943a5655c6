/**
 * Counts the recent changes in each slot, for rebalancing. The counts are part of the replicated state and move with their slots.
 * Otherwise a shard would look idle after a restart or a move, and get more slots.
 */
import type { ByteReader, ByteWriter } from '../../../base/bytes.ts';
import { SLOTS } from '../../../base/slots.ts';

/** All counts are halved whenever log time passes a multiple of this. */
const PERIOD_MS = 60_000;
const COUNT_BITS = 32;

export class SlotWrites {
  /** For keyspaces without a directory, which count nothing. */
  static readonly unused = new SlotWrites();

  counts = new Uint32Array(SLOTS);
  #period = 0;

  add(slot: number): void {
    this.counts[slot] = (this.counts[slot] ?? 0) + 1;
  }

  advanceTo(timeMs: number): void {
    const passed = Math.floor(timeMs / PERIOD_MS) - this.#period;
    if (passed <= 0) return;
    this.#period += passed;
    this.counts = this.counts.map((count) => (passed < COUNT_BITS ? count >>> passed : 0));
  }

  /** The factor that turns a count into changes per second. At a steady rate, a count covers this period and one more. */
  rateFactor(nowMs: number): number {
    const passed = Math.max(0, Math.floor(nowMs / PERIOD_MS) - this.#period);
    return 1000 / (PERIOD_MS + (nowMs % PERIOD_MS)) / 2 ** passed;
  }

  clone(): SlotWrites {
    const copy = new SlotWrites();
    copy.counts.set(this.counts);
    copy.#period = this.#period;
    return copy;
  }

  write(writer: ByteWriter): void {
    writer.uint53(this.#period);
    for (const count of this.counts) writer.uint32(count);
  }

  static read(reader: ByteReader): SlotWrites {
    const writes = new SlotWrites();
    writes.#period = reader.uint53();
    writes.counts = writes.counts.map(() => reader.uint32());
    return writes;
  }
}
