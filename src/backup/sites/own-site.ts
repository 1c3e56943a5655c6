/** The cluster of a link, as the source for the other site. It sends no entry before the standby has those that it depends on (rule S28). */
import { PAGE_BYTES } from '../../api/site-calls.ts';
import type { Page, Position, ShardAddresses, SiteState } from '../../api/site-calls.ts';
import { present } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { ShardPosition } from '../../base/primary-site.ts';
import type { Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import type { PageLimits } from './log-buffer.ts';
import { OwnShard } from './own-shard.ts';
import type { SiteMember } from './own-shard.ts';
import { usedShards } from './shard-states.ts';
import type { ShardStates } from './shard-states.ts';

/** A page has at least one entry, so many shards could exceed the limit for an answer. */
const ANSWER_BYTES = 2 * PAGE_BYTES;

export class OwnSite {
  /** As the operator has named it. */
  scratchBytes = Infinity;
  readonly #shards = new Map<number, OwnShard>();
  readonly #clock: Clock;
  readonly #memberAt: ((address: string) => SiteMember) | undefined;
  /** By shard, as the operator has named them. */
  readonly #addresses = new Map<number, string>();
  #knowsFurtherShards = false;
  readonly #updating = new Set<OwnShard>();
  /** Why the last update of a shard has failed. */
  readonly #failures = new WeakMap<OwnShard, string>();
  /** The member that sent the last chunk of a shard comes first, so that one that is down delays only one call. */
  readonly #chunkSources = new WeakMap<OwnShard, SiteMember>();

  /** @param members those of shard 0 */
  constructor(members: readonly SiteMember[], clock: Clock, memberAt?: (address: string) => SiteMember) {
    [this.#clock, this.#memberAt] = [clock, memberAt];
    this.#shards.set(0, new OwnShard(members, clock));
  }

  get numbers(): readonly number[] {
    return [...this.#shards.keys()];
  }

  /** What the other site is told. A shard is missing until its leader has answered. */
  get states(): ShardStates {
    return new Map([...this.#shards].flatMap(([number, { state }]) => (state ? [[number, state] as const] : [])));
  }

  get isBuffering(): boolean {
    return [...this.#shards.values()].some(({ isBuffering }) => isBuffering);
  }

  /** @throws if there is no such shard */
  shard(number: number): OwnShard {
    const shard = this.#shards.get(number);
    if (!shard) throw new Error(`this site has no shard ${number}`);
    return shard;
  }

  /** Why the members of the shard don't answer; null if they do, or haven't been asked yet. */
  failureOf(number: number): string | null {
    return this.#failures.get(this.shard(number)) ?? null;
  }

  setFurtherShards(shards: ShardAddresses): void {
    this.#knowsFurtherShards = true;
    const staying = new Set([0, ...shards.map(({ shard }) => shard)]);
    for (const number of this.numbers) if (!staying.has(number)) this.#shards.delete(number);
    for (const { shard, addresses } of shards) this.setMembers(shard, addresses);
  }

  /** A shard that is known keeps its entries. */
  setMembers(shard: number, addresses: readonly string[]): void {
    const known = this.#shards.get(shard);
    if (known && this.#addresses.get(shard) === addresses.join()) return;
    const members = addresses.map(present(this.#memberAt, 'a link can reach the members that the operator names'));
    if (known) known.members = members;
    else this.#shards.set(shard, new OwnShard(members, this.#clock));
    this.#addresses.set(shard, addresses.join());
  }

  /** Begins to read the new entries of each shard, unless that is still running. So a shard without a leader delays no other. */
  update(keepsEntries: boolean): void {
    for (const shard of this.#shards.values()) {
      if (this.#updating.has(shard)) continue;
      this.#updating.add(shard);
      void shard
        .update(keepsEntries, this.#shards.size, this.scratchBytes)
        .then(
          () => this.#failures.delete(shard),
          (error: unknown) => this.#failures.set(shard, errorMessage(error)),
        )
        .then(() => this.#updating.delete(shard));
    }
  }

  /** Each page is safe to apply whatever happens to the others. Without a page, the standby has to copy the shard. */
  pagesAfter(positions: ReadonlyMap<number, Position>): ReadonlyMap<number, Page> {
    const indexes = new Map([...positions].map(([number, position]) => [number, this.#shards.get(number)?.indexOf(position)]));
    const heldFor: PageLimits['heldFor'] = ({ needs, knownAtMs }) =>
      needs.find(({ shard, event }) => {
        const index = indexes.get(shard) ?? null;
        return index === null || (event !== undefined && !this.shard(shard).includes(index, event, knownAtMs));
      })?.shard ?? null;
    const pages = new Map<number, Page>();
    let bytes = 0;
    for (const [number, position] of positions) {
      const bytesMax = bytes < ANSWER_BYTES ? PAGE_BYTES / positions.size : 0;
      const page = this.#shards.get(number)?.pageAfter(position, { bytesMax, heldFor });
      if (!page || (page.payloads.length === 0 && page.heldFor !== undefined && this.#wasRemoved(page.heldFor))) continue;
      pages.set(number, page);
      bytes += page.payloads.reduce((sum, { length }) => sum + length, 0);
    }
    return pages;
  }

  #wasRemoved(number: number): boolean {
    return this.#knowsFurtherShards && !this.#shards.has(number) && !usedShards(this.states).includes(number);
  }

  snapshot(number = 0): Promise<AsyncIterable<Buffer>> {
    return this.shard(number).snapshot();
  }

  /** They include every entry that was committed before this call. @throws if a shard has no leader */
  async positions(): Promise<readonly ShardPosition[]> {
    const read = async (number: number): Promise<readonly [number, SiteState]> => [
      number,
      (await this.shard(number).read()).state,
    ];
    const states = await Promise.all(usedShards(this.states).map(read));
    return states.map(([shard, { timeMs, link }]) => ({ shard, timeMs, count: link.count }));
  }

  /**
   * Null if a majority of the members lacks it: it has probably been deleted.
   *
   * @param needsAll null only if all of them lack it. After a restore or a scale-out, one that is down may have the only copy.
   */
  async chunk(number: number, chunk: Chunk, needsAll: boolean): Promise<Buffer | null> {
    const shard = this.shard(number);
    if (!shard.state) throw new Error(`shard ${number} has no leader`);
    const [{ id }, last] = [shard.state.cluster, this.#chunkSources.get(shard)];
    const failures: string[] = [];
    for (const member of shard.members.toSorted((left, right) => Number(right === last) - Number(left === last))) {
      const bytes = await member.chunk(id, chunk).catch((error: unknown) => void failures.push(errorMessage(error)));
      if (!bytes) continue;
      this.#chunkSources.set(shard, member);
      return bytes;
    }
    if (needsAll ? failures.length === 0 : 2 * failures.length < shard.members.length) return null;
    throw new Error(`failed to read the content of an object: ${failures.join('; ')}`);
  }
}
