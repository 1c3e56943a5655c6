/** Checks after every event that a site which may be promoted has each slot once, and no object without its blob (rule S28). */
import { mismatchIn, usedShards } from '../../../src/backup/sites/shard-states.ts';
import { describeSite, layoutOf } from '../../../src/backup/sites/site-state.ts';
import type { SiteState } from '../../../src/api/site-calls.ts';
import { ALL_SLOTS, countSlots, joinRanges, otherSlots, slotsText } from '../../../src/base/slots.ts';
import { rowOf, rowsOf } from '../../../src/interfaces/s3/objects/records.ts';
import type { StateMachine } from '../../../src/storage/keyspace/state-machine.ts';
import { hold } from '../../support/core-checker.ts';
import type { Site } from './world.ts';
import { copyOf } from '../../support/state-contents.ts';

interface Newest {
  readonly index: number;
  readonly state: StateMachine;
  readonly described: SiteState;
}

export class CutChecker {
  /** How often the shards of a standby did not fit together, and how often they did while a slot was moving. */
  readonly counts = { mismatches: 0, moving: 0 };
  readonly #site: Site;
  /** The newest committed state of each shard. */
  readonly #newest = new Map<number, Newest>();

  constructor(site: Site) {
    this.#site = site;
  }

  /** Whether a shard with slots or content takes writes. */
  get isWritable(): boolean {
    return usedShards(this.#states).some((shard) => {
      const { record, cluster } = this.#newest.get(shard)?.described ?? {};
      return cluster !== undefined && record?.cluster?.id === cluster.id;
    });
  }

  get #states(): ReadonlyMap<number, SiteState> {
    return new Map([...this.#newest].map(([shard, { described }]) => [shard, described]));
  }

  observe(): void {
    let hasChanged = false;
    for (const machine of this.#site.machines) {
      const serving = machine.touched?.node?.serving;
      machine.touched = null;
      if (!serving) continue;
      const { appliedIndex: index, status, state } = serving.replica;
      if (index > status.commitIndex || index <= (this.#newest.get(machine.shard)?.index ?? 0)) continue;
      const described = { ...describeSite(state, serving.identity()), layout: layoutOf(state) };
      this.#newest.set(machine.shard, { index, state: copyOf(state), described });
      hasChanged = true;
    }
    if (hasChanged) this.#check();
  }

  #check(): void {
    const [states, { name, shards }] = [this.#states, this.#site];
    for (const shard of this.#newest.keys()) if (!shards.includes(shard)) this.#newest.delete(shard);
    const first = this.#newest.get(0)?.state;
    if (!first || first.primarySite?.isCopying) return;
    if (mismatchIn(states) !== null) {
      this.counts.mismatches += 1;
      return;
    }
    const used = usedShards(states).flatMap((shard) => this.#newest.get(shard)?.state.shard ?? []);
    const [owned, served] = first.shard
      ? [used.flatMap((each) => each.owned), used.flatMap((each) => each.served)]
      : [[ALL_SLOTS], []];
    hold(otherSlots(owned).length === 0, `in ${name}, no shard owns slots ${slotsText(otherSlots(owned))}`);
    hold(countSlots(served) === countSlots(joinRanges(served)), `in ${name}, two shards serve a slot: ${slotsText(served)}`);
    if (!this.isWritable && used.some(({ outgoing }) => outgoing)) this.counts.moving += 1;
    for (const [, [, , shard, copy]] of rowsOf(first.spaces.view('objects'), 'locations')) {
      const view = this.#newest.get(shard)?.state.spaces.view('objects');
      hold(view !== undefined && rowOf(view, 'blobs', copy) !== undefined, `in ${name}, shard ${shard} lacks the blob ${copy}`);
    }
  }
}
