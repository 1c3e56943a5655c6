/**
 * With several shards, each slot has its own transactions, and so its own marker. A transaction adds the number of its batch to it, so
 * the sum shows which ones were executed. WATCH can't guard thousands of slots at once. So a transaction that arrives long after its
 * connection broke can run a second time, but then the sum is wrong, and the import fails.
 */
import { IMPORT_KEY_PREFIX } from '../../base/import-keys.ts';
import { SLOTS } from '../../base/slots.ts';
import type { ReceivedReply } from '../../interfaces/redis/client/reply-parser.ts';
import type { Words } from '../../interfaces/redis/rdb/restore.ts';
import { slotOf } from '../../storage/keyspace/keys/key.ts';

/** If the import is killed, its markers expire after this time. */
export const MARKER_MS = 24 * 60 * 60 * 1000;
export const WRONG_MARKER =
  'a delayed write was applied twice, or keys were evicted or deleted, so the copy may be wrong; empty the target and import again';

/** Runs commands in the database of the markers. */
export type AskAll = (commands: readonly Words[]) => Promise<readonly ReceivedReply[]>;

let tags: readonly string[] | null = null;

function tagOf(slot: number): string {
  if (tags === null) {
    const found = Array.from({ length: SLOTS }, () => '');
    for (let number = 0, missing = SLOTS; missing > 0; number += 1) {
      const tag = number.toString(36);
      const own = slotOf(Buffer.from(tag));
      if (found[own] !== '') continue;
      found[own] = tag;
      missing -= 1;
    }
    tags = found;
  }
  return tags[slot] ?? '';
}

/** A missing marker counts as 0. */
export function sumIn(reply: ReceivedReply | undefined): number {
  if (reply?.type === 'integer') return Number(reply.value);
  return reply?.type === 'bulk' ? Number(reply.bytes.toString()) : reply?.type === 'null' ? 0 : NaN;
}

/** The markers of one writer in one database. */
export class SlotMarkers {
  /** On the monotonic clock; no marker is older. */
  readonly sinceMs: number;
  readonly #id: string;
  readonly #sums = new Map<number, number>();

  constructor(id: string, sinceMs: number) {
    this.#id = id;
    this.sinceMs = sinceMs;
  }

  keyOf(slot: number): string {
    return `${IMPORT_KEY_PREFIX}{${tagOf(slot)}}${this.#id}`;
  }

  /** What the marker must have after the transactions that are known to be executed. */
  sumOf(slot: number): number {
    return this.#sums.get(slot) ?? 0;
  }

  /** The commands that end a transaction. The first one returns the new sum. */
  end(slot: number, batch: number): readonly Words[] {
    const [key, sum] = [this.keyOf(slot), this.sumOf(slot)];
    this.#sums.set(slot, sum);
    return [['INCRBY', key, String(batch)], ...(sum === 0 ? [['PEXPIRE', key, String(MARKER_MS)]] : [])];
  }

  executed(slot: number, batch: number): void {
    this.#sums.set(slot, this.sumOf(slot) + batch);
  }

  async areIntact(askAll: AskAll): Promise<boolean> {
    const replies = await askAll([...this.#sums.keys()].map((slot) => ['GET', this.keyOf(slot)]));
    return [...this.#sums.values()].every((sum, at) => sumIn(replies[at]) === sum);
  }

  async delete(askAll: AskAll): Promise<void> {
    await askAll([...this.#sums.keys()].map((slot) => ['DEL', this.keyOf(slot)]));
  }
}
