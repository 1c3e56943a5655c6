/**
 * Which of two sites takes writes (rule S28). The record is part of the replicated state, so a standby receives it in order with the data.
 * Every cluster that it doesn't name is read-only.
 */
export interface PrimarySite {
  /** A name, which changes whenever a site begins to write without having all writes of the previous primary, and its branches (site-history.ts). */
  readonly history: string;
  /** Of two primaries, the one with the higher epoch stays. A switchover adds to it; a promotion sets it to the Unix time in ms. */
  readonly epoch: number;
  /** The name of the site. Null if this cluster has stopped writing without a successor that continues its history. */
  readonly site: string | null;
  /** Null until the site has accepted its role. */
  readonly cluster: { readonly id: string; readonly generation: string } | null;
  /** After a promotion: later writes of the previous primary may be missing. */
  readonly lostAfterMs?: number | undefined;
  /** The data is being replaced, and is incomplete. */
  readonly isCopying?: boolean | undefined;
  /**
   * Where the other shards of the primary were after this one was copied. Until the standby's shards have got that far, they may not fit
   * together. Only a copy sets this, and no entry passes it on.
   */
  readonly awaits?: readonly ShardPosition[] | undefined;
}

/** The log time of a shard, and its number of entries of changes. The time decides, because another history counts differently. */
export interface ShardPosition {
  readonly shard: number;
  readonly timeMs: number;
  readonly count: number;
}

/** Only this program writes the text, and the admin call has validated the record. */
export function primarySiteFrom(text: string): PrimarySite | null {
  return JSON.parse(text) as PrimarySite | null;
}
