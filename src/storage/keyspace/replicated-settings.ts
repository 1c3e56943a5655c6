/** The single values of the replicated state: its position in the log, its time, and the settings that entries can change. */
import { ACTIVE_LEVEL_MIN } from '../../base/build.ts';
import type { PrimarySite } from '../../base/primary-site.ts';
import { NO_LINK } from './changes/entry.ts';
import { CHANGE } from './changes/kinds.ts';
import type { ChangeRecorder } from './changes/recorder.ts';
import { EvictionSettings } from './eviction/settings.ts';
import { NotifiedEvents } from './listeners/notifications.ts';
import type { ShardState } from './shard/shard-state.ts';
import { SlotWrites } from './shard/slot-writes.ts';
import { StateHash } from './changes/state-hash.ts';

export class ReplicatedSettings {
  hash = new StateHash();
  link = NO_LINK;
  /** That of the last entry that took effect. */
  index = 0;
  /** Writes use the time of their log entry (rule S13). */
  nowMs = 0;
  /** Increases with every operation that changes a key. */
  revision = 0;
  slotWrites = SlotWrites.unused;
  /** The cluster of this member, which is not part of the state. */
  clusterId = '';
  /** Set while the leader records its changes for the log. */
  protected changes: ChangeRecorder | null = null;
  #notifiedEvents = NotifiedEvents.none;
  #eviction = EvictionSettings.none;
  #shard: ShardState | null = null;
  #featureLevel = ACTIVE_LEVEL_MIN;
  #primarySite: PrimarySite | null = null;

  get featureLevel(): number {
    return this.#featureLevel;
  }

  /** The states and entries of earlier releases name lower levels, which have no effect (rule S16). */
  set featureLevel(level: number) {
    this.#featureLevel = Math.max(ACTIVE_LEVEL_MIN, level);
    this.changes?.record(CHANGE.featureLevel, this.#featureLevel);
  }

  /** Null unless the cluster is one of two sites. */
  get primarySite(): PrimarySite | null {
    return this.#primarySite;
  }

  set primarySite(record: PrimarySite | null) {
    this.changes?.text(CHANGE.primarySite, JSON.stringify(record && { ...record, awaits: undefined }));
    const awaits = record?.awaits ?? this.#primarySite?.awaits;
    this.#primarySite = record && awaits ? { ...record, awaits } : record;
  }

  /** Only entries of the other site may change the data (rule S28). */
  get isStandby(): boolean {
    return this.#primarySite !== null && this.#primarySite.cluster?.id !== this.clusterId;
  }

  get notifiedEvents(): NotifiedEvents {
    return this.#notifiedEvents;
  }

  set notifiedEvents(events: NotifiedEvents) {
    this.changes?.text(CHANGE.notifiedEvents, events.text);
    this.#notifiedEvents = events;
  }

  get eviction(): EvictionSettings {
    return this.#eviction;
  }

  set eviction(settings: EvictionSettings) {
    this.changes?.text(CHANGE.eviction, settings.text);
    this.#eviction = settings;
  }

  /** Null if this is the only shard, and always was. */
  get shard(): ShardState | null {
    return this.#shard;
  }

  set shard(shard: ShardState | null) {
    if (shard && !this.#shard) this.slotWrites = new SlotWrites();
    if (shard && shard !== this.#shard) this.changes?.text(CHANGE.shard, shard.toText());
    this.#shard = shard;
  }

  /** For what follows from another change, so that the log needn't say it. */
  protected setShardUnrecorded(shard: ShardState | null): void {
    this.#shard = shard;
  }

  /** The counts only guide rebalancing, so they are never undone. */
  setSlotWrites(first: number, counts: readonly number[]): void {
    this.changes?.record(CHANGE.slotWrites, first, counts.length, ...counts);
    this.slotWrites.counts.set(counts, first);
  }

  /** Returns a function that gives another instance the values that this one has now. */
  protected savedSettings(): (other: ReplicatedSettings) => void {
    const { index, link, nowMs, revision, featureLevel, notifiedEvents, eviction, shard, primarySite } = this;
    const hash = this.hash.clone();
    return (other) => {
      other.index = index;
      other.link = link;
      other.hash = hash.clone();
      other.nowMs = nowMs;
      other.revision = revision;
      other.#featureLevel = featureLevel;
      other.#shard = shard;
      other.#notifiedEvents = notifiedEvents;
      other.#eviction = eviction;
      other.#primarySite = primarySite;
    };
  }

  /** Prepares for the keys of another shard during a restore. None may be newer than the keyspace. */
  catchUpWith({ nowMs, revision, featureLevel }: ReplicatedSettings): void {
    this.nowMs = Math.max(this.nowMs, nowMs);
    this.revision = Math.max(this.revision, revision);
    this.#featureLevel = Math.max(this.#featureLevel, featureLevel);
  }
}
