/** Keeps a connection to another shard while it is needed: to its leader if possible, and otherwise to any member. */
import type { Clock } from '../../base/clock.ts';
import { TICK_MS } from '../settings/limits.ts';
import type { PeerNetwork } from '../ports.ts';
import { IDLE_MS, OUTAGE_MS, REDIAL_MS } from './limits.ts';
import { LinkClient } from './link-client.ts';
import type { Notice } from './requests.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import type { KeyChanges } from '../channels/key-changes.ts';

export interface RemoteShardParts {
  readonly clock: Clock;
  readonly catalog: Catalog;
  readonly changes: KeyChanges;
  readonly network: () => PeerNetwork;
  readonly membersOf: (shard: number) => readonly string[];
  readonly learn: (notice: Notice) => void;
  /** Requests now go to another member. */
  readonly rerouted: () => void;
}

export class RemoteShard {
  readonly #number: number;
  readonly #parts: RemoteShardParts;
  #current: LinkClient | null = null;
  /** Replaces the current one once it is open. */
  #candidate: LinkClient | null = null;
  /** Replaced connections whose requests are still open. */
  #retired: LinkClient[] = [];
  #turn = 0;
  /** Connections that failed since one last worked. */
  #failures = 0;
  #dialAtMs = 0;
  #usedAtMs = 0;
  /** Ticks instead of time, so that a stall of this member doesn't count. */
  #leaderlessTicks = 0;

  constructor(number: number, parts: RemoteShardParts) {
    this.#number = number;
    this.#parts = parts;
  }

  /** The connection for new requests. If there is none, it is being opened. */
  link(): LinkClient | null {
    this.#usedAtMs = Number.POSITIVE_INFINITY;
    if (!this.#current) this.#improve();
    this.#current?.updateWatch();
    return this.#current;
  }

  /** No member could be reached at the last attempt. */
  get isDown(): boolean {
    return !this.#current && this.#failures >= this.#parts.membersOf(this.#number).length;
  }

  /** Whether no leader has been found for OUTAGE_MS. */
  get hasOutage(): boolean {
    return this.#leaderlessTicks * TICK_MS >= OUTAGE_MS && !this.#current?.notice?.leader;
  }

  /** Called on every tick. Returns false once nothing is left. */
  expire(nowMs: number): boolean {
    this.#usedAtMs = Math.min(this.#usedAtMs, nowMs);
    this.#leaderlessTicks = this.#current?.notice?.leader ? 0 : this.#leaderlessTicks + 1;
    for (const link of this.#retired) if (link.isIdle) link.close();
    this.#retired = this.#retired.filter(({ isClosed }) => !isClosed);
    for (const link of this.#links) link.expire(nowMs);
    this.#current?.updateWatch();
    const isWanted = nowMs - this.#usedAtMs < IDLE_MS && this.#parts.membersOf(this.#number).length > 0;
    if (isWanted) this.#improve();
    else if (this.#links.every(({ isIdle }) => isIdle)) this.close();
    return isWanted || this.#links.length > 0;
  }

  close(): void {
    const links = this.#links;
    [this.#current, this.#candidate, this.#retired] = [null, null, []];
    if (links.length > 0) this.#parts.rerouted();
    for (const link of links) link.close();
  }

  get #links(): readonly LinkClient[] {
    return [this.#current, this.#candidate, ...this.#retired].filter((link) => link !== null);
  }

  #improve(): void {
    const { clock, network, membersOf, catalog, changes } = this.#parts;
    const leader = this.#current?.notice?.leader ?? null;
    const nowMs = clock.monotonicMs();
    if (this.#candidate || leader === this.#current?.member || nowMs < this.#dialAtMs) return;
    const others = membersOf(this.#number).filter((member) => member !== this.#current?.member);
    const member = leader ?? others[(this.#turn += 1) % others.length];
    if (member === undefined) return;
    if (this.#current || this.isDown) this.#dialAtMs = nowMs + REDIAL_MS;
    const link: LinkClient = new LinkClient(member, { network: network(), clock, catalog, changes }, (notice) =>
      this.#onChange(link, notice),
    );
    if (link.isClosed) this.#failures += 1;
    else this.#candidate = link;
  }

  #onChange(link: LinkClient, notice: Notice | null): void {
    const isUsable = link.isUsable && notice?.shard === this.#number;
    if (notice?.shard === this.#number) this.#parts.learn(notice);
    if (link === this.#candidate) {
      this.#candidate = null;
      this.#failures = isUsable ? 0 : this.#failures + 1;
      if (isUsable && (!this.#current || notice.leader !== null)) this.#use(link);
      else this.#retired.push(link);
    } else if (link === this.#current && !isUsable) this.#use(null);
    else if (link !== this.#current) return;
    this.#improve();
  }

  #use(link: LinkClient | null): void {
    if (this.#current) this.#retired.push(this.#current);
    if (!this.#current || !link) this.#dialAtMs = 0;
    this.#current = link;
    link?.updateWatch();
    // Changes between two connections are lost.
    this.#parts.changes.publish(null, false);
    this.#parts.rerouted();
  }
}
