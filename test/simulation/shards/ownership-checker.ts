/**
 * Checks rule S25 whenever a member adopts another state of its shard. A follower may lag behind, so a shard counts with the newest state
 * that any of its members has taken for committed.
 */
import type { ShardState } from '../../../src/storage/keyspace/shard/shard-state.ts';
import { ALL_SLOTS, otherSlots, slotsText, slotsWithout } from '../../../src/base/slots.ts';
import type { SlotClaim, SlotRange } from '../../../src/base/slots.ts';
import { hold } from '../../support/core-checker.ts';

export type Ownership = Pick<ShardState, 'owned' | 'served' | 'outgoing' | 'map'>;

export class OwnershipChecker {
  readonly #newest = new Map<number, { index: number; readonly state: Ownership }>();
  /** Every claim that any member has had. */
  readonly #claims = new Map<string, SlotClaim>();

  get isMoving(): boolean {
    return [...this.#newest.values()].some(({ state }) => state.outgoing !== null);
  }

  stateOf(shard: number): Ownership | null {
    return this.#newest.get(shard)?.state ?? null;
  }

  /** @param index the last entry that the member has applied and knows to be committed */
  observe(shard: number, index: number, state: Ownership | null): void {
    const known = this.#newest.get(shard);
    if (!state || (known && index <= known.index)) return;
    this.#newest.set(shard, { index, state });
    if (known?.state === state) return;
    for (const claim of state.map.claims) this.#addClaim(claim);
    for (const [other, newest] of this.#newest) {
      const both = other === shard ? [] : overlap(state.served, newest.state.served);
      hold(both.length === 0, `S25: shards ${other} and ${shard} both serve slots ${slotsText(both)}`);
    }
    this.#checkOwners();
  }

  /** The shard is deleted with its data. */
  remove(shard: number): void {
    this.#newest.delete(shard);
    this.#checkOwners();
  }

  #checkOwners(): void {
    const owned = [...this.#newest.values()].flatMap(({ state }) => state.owned);
    // Without a directory, the first shard owns everything.
    const orphans = otherSlots(this.#newest.has(0) ? owned : [ALL_SLOTS]);
    hold(orphans.length === 0, `S25: no shard owns slots ${slotsText(orphans)}`);
  }

  #addClaim(claim: SlotClaim): void {
    for (const other of this.#claims.values()) {
      const both = other.epoch === claim.epoch && other.shard !== claim.shard ? overlap([claim], [other]) : [];
      hold(
        both.length === 0,
        `S25: shards ${other.shard} and ${claim.shard} both got slots ${slotsText(both)} in epoch ${claim.epoch}`,
      );
    }
    this.#claims.set(JSON.stringify(claim), claim);
  }
}

function overlap(left: readonly SlotRange[], right: readonly SlotRange[]): readonly SlotRange[] {
  return slotsWithout(left, otherSlots(right));
}
