/** Which clients of this member have to hear of a change of which key. As in Redis, the database of a key doesn't matter. */
import type { ChangeListener, KeyChanges } from '../../../member/channels/key-changes.ts';
import type { KeyNames } from '../../../storage/keyspace/listeners/changed-keys.ts';
import type { PendingNames } from './pending-names.ts';
import type { Tracker } from './tracker.ts';
import type { MemoryBudget } from '../../../base/memory/budget.ts';

/** Approximate memory for a key and one of its clients, besides the name. */
const ITEM_OVERHEAD_BYTES = 256;
/** A full table invalidates its oldest keys down to this share of its limit. */
const AFTER_FULL_FRACTION = 15 / 16;

/** The table may have this size even if the member has no memory for it. */
const GRANTED_BYTES = 1024 * 1024;

const itemBytes = (name: string): number => name.length + ITEM_OVERHEAD_BYTES;

export class TrackingTable implements ChangeListener {
  /** The number of pairs of a key and a client. */
  items = 0;
  readonly #bytesMax: number;
  readonly #memory: MemoryBudget | undefined;
  readonly #changes: KeyChanges;
  /** With the keys of each. */
  readonly #trackers = new Map<Tracker, Set<string>>();
  /** Oldest first. */
  readonly #byKey = new Map<string, Set<Tracker>>();
  readonly #broadcast = new Set<Tracker>();
  /** See `collectChanges`. */
  readonly #collected = new Map<PendingNames, Tracker>();
  #plainClients = 0;
  #bytes = 0;

  constructor(changes: KeyChanges, bytesMax: number, memory?: MemoryBudget) {
    this.#memory = memory;
    this.#changes = changes;
    this.#bytesMax = bytesMax;
  }

  get clients(): number {
    return this.#trackers.size;
  }

  get keys(): number {
    return this.#byKey.size;
  }

  get prefixes(): number {
    return new Set([...this.#broadcast].flatMap(({ options }) => options.prefixes)).size;
  }

  add(tracker: Tracker): void {
    this.#trackers.set(tracker, new Set());
    if (tracker.options.mode === 'bcast') this.#broadcast.add(tracker);
    if (tracker.usesAllShards) this.#plainClients += 1;
    this.#changes.listen(this, this.#plainClients > 0);
  }

  remove(tracker: Tracker): void {
    this.#forgetKeysOf(tracker);
    this.#trackers.delete(tracker);
    this.#broadcast.delete(tracker);
    for (const [names, owner] of this.#collected) if (owner === tracker) this.#collected.delete(names);
    if (tracker.usesAllShards) this.#plainClients -= 1;
    if (this.#trackers.size > 0) this.#changes.listen(this, this.#plainClients > 0);
    else this.#changes.forget(this);
  }

  /** The tracker hears of the next change of the key. */
  remember(tracker: Tracker, name: string): void {
    const own = this.#trackers.get(tracker);
    if (!own || own.has(name)) return;
    own.add(name);
    this.#byKey.set(name, (this.#byKey.get(name) ?? new Set()).add(tracker));
    this.items += 1;
    this.#bytes += itemBytes(name);
    this.#memory?.add('connections', itemBytes(name));
    if (this.#bytes > this.#bytesMax || (this.#bytes > GRANTED_BYTES && this.#memory?.hasRoomToKeep(0) === false))
      this.#makeRoom();
  }

  forget(tracker: Tracker, name: string): void {
    if (!this.#trackers.get(tracker)?.delete(name)) return;
    const trackers = this.#byKey.get(name);
    trackers?.delete(tracker);
    if (trackers?.size === 0) this.#byKey.delete(name);
    this.items -= 1;
    this.#bytes -= itemBytes(name);
    this.#memory?.add('connections', -itemBytes(name));
  }

  has(tracker: Tracker, name: string): boolean {
    return this.#trackers.get(tracker)?.has(name) === true;
  }

  /** Adds the keys that change to `names`, until `stopCollecting` or the tracker's end. */
  collectChanges(tracker: Tracker, names: PendingNames): void {
    if (this.#trackers.has(tracker)) this.#collected.set(names, tracker);
  }

  stopCollecting(names: PendingNames): void {
    this.#collected.delete(names);
  }

  changed(names: KeyNames, isOwnShard: boolean): void {
    const concerns = (tracker: Tracker): boolean => isOwnShard || tracker.usesAllShards;
    for (const [collected, tracker] of this.#collected) if (concerns(tracker)) collected.add(names);
    if (names === null) {
      for (const tracker of [...this.#trackers.keys()].filter(concerns)) {
        this.#forgetKeysOf(tracker);
        tracker.invalidateAll();
      }
      return;
    }
    for (const name of names)
      for (const tracker of this.#byKey.get(name) ?? [])
        if (concerns(tracker) && !tracker.isOwnChange(name)) tracker.invalidate([name]);
    for (const tracker of this.#broadcast) if (concerns(tracker)) tracker.broadcast(names);
  }

  #forgetKeysOf(tracker: Tracker): void {
    for (const name of this.#trackers.get(tracker) ?? []) this.forget(tracker, name);
  }

  #makeRoom(): void {
    const keptBytes = Math.min(this.#bytes, this.#bytesMax) * AFTER_FULL_FRACTION;
    for (const [name, trackers] of this.#byKey) {
      if (this.#bytes <= keptBytes) return;
      for (const tracker of trackers) tracker.invalidate([name]);
    }
  }
}
