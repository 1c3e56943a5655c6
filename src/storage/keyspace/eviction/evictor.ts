/**
 * Makes room on the leader. No key is evicted while an operation runs, so a script never sees one vanish. Instead, an operation may borrow
 * memory beyond the limit, and as much is evicted right after it, in the same entry.
 */
import type { Reply } from '../../../base/reply.ts';
import type { CommandBudget } from '../budgets/budget.ts';
import type { Keyspace } from '../keyspace.ts';
import { EVICTIONS_PER_TICK_MAX, HEADROOM_SHARE } from '../limits.ts';
import { Victims } from './victims.ts';
import { COLD } from '../keys/read-ahead.ts';

export class Evictor {
  /** The last write that wouldn't fit below the limit even without the evictable keys. */
  lastShortage: { readonly neededBytes: number } | null = null;
  readonly #keyspace: Keyspace;
  readonly #budget: CommandBudget;
  /** By how much the data exceeded the limit before the operation, because the limit was lowered. Only ticks reduce that. */
  #excessBytes = 0;
  /** The operation has failed because it needs this much, which is more than it may borrow. */
  #wantedBytes = 0;
  /** The last loan could not be repaid. */
  #isInDebt = false;
  #victims: Victims | null = null;

  constructor(keyspace: Keyspace, budget: CommandBudget) {
    this.#keyspace = keyspace;
    this.#budget = budget;
    keyspace.onStored = (key, hasDeadline) => this.#victims?.stored(key, hasDeadline);
    budget.mayBorrow = (missingBytes) => {
      if (keyspace.eviction.isEnabled && this.#mayBorrow(missingBytes)) return true;
      if (missingBytes > keyspace.evictableBytes)
        this.lastShortage = { neededBytes: missingBytes + budget.dataBytesMax - keyspace.dataBytes };
      return false;
    };
  }

  /**
   * If the operation needs much room and has changed nothing, that room is made, and it runs again.
   *
   * @param neededBytes for an operation that can't run twice: room for them is made first
   */
  around(run: () => Reply, neededBytes = 0): Reply {
    const keyspace = this.#keyspace;
    this.begin();
    if (neededBytes > 0 && !this.#budget.hasRoom(neededBytes)) this.#makeWantedRoom();
    const [revision, announced] = [keyspace.revision, keyspace.announcements.length];
    let reply = run();
    if (reply === COLD) return reply;
    if (
      this.#wantedBytes > 0 &&
      neededBytes === 0 &&
      keyspace.revision === revision &&
      keyspace.announcements.length === announced
    ) {
      this.#makeWantedRoom();
      reply = run();
    }
    this.repay();
    return reply;
  }

  #makeWantedRoom(): void {
    if (this.#wantedBytes > 0) this.#evictUntil(this.#keyspace.dataBytes - this.#wantedBytes);
  }

  begin(): void {
    this.#excessBytes = Math.max(0, this.#keyspace.dataBytes - this.#budget.dataBytesMax);
    this.#wantedBytes = 0;
    this.#isInDebt &&= this.#excessBytes > 0;
  }

  repay(): void {
    if (this.#keyspace.dataBytes > this.#allowedBytes) this.#isInDebt = !this.#evictUntil(this.#allowedBytes) && !this.#mayWait;
  }

  /** Ticks repay a small loan once the search has found victims. */
  get #mayWait(): boolean {
    return this.isSearching && this.#keyspace.dataBytes <= (1 + HEADROOM_SHARE) * this.#budget.dataBytesMax;
  }

  /** Whether it needs calls of `search` to find the few keys that may be evicted. */
  get isSearching(): boolean {
    return this.#victims?.settings === this.#keyspace.eviction && this.#victims.isSearching;
  }

  /** Looks at about this many more keys. It can run as an attempt. */
  search(count: number): void {
    if (this.#keyspace.eviction.isEnabled && this.#currentVictims.isSearching) this.#currentVictims.search(count);
  }

  onTick(): void {
    this.#evictUntil(this.#budget.dataBytesMax, Math.min(EVICTIONS_PER_TICK_MAX, this.#keyspace.entrySpace.upkeepCountMax + 1));
  }

  get #currentVictims(): Victims {
    const keyspace = this.#keyspace;
    return this.#victims?.settings === keyspace.eviction ? this.#victims : (this.#victims = new Victims(keyspace));
  }

  get #allowedBytes(): number {
    return this.#budget.dataBytesMax + this.#excessBytes;
  }

  /** A write that can't fit even without all evictable keys evicts none. */
  #mayBorrow(missingBytes: number): boolean {
    if (this.#isInDebt || missingBytes > this.#keyspace.evictableBytes) return false;
    const addedBytes = missingBytes - this.#excessBytes;
    if (addedBytes <= 2 * HEADROOM_SHARE * this.#budget.dataBytesMax) return true;
    this.#wantedBytes = addedBytes;
    return false;
  }

  /** False if it has run out of keys. */
  #evictUntil(dataBytes: number, countMax = Infinity): boolean {
    const keyspace = this.#keyspace;
    const victims = this.#currentVictims;
    // With the revision of the previous operation, WATCH wouldn't notice (rule S14).
    keyspace.beginOperation();
    for (let count = 0; count < countMax && keyspace.dataBytes > dataBytes; count += 1) {
      const key = victims.next();
      if (!key) return false;
      keyspace.evict(key);
    }
    return true;
  }
}
