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
}

/** Only this program writes the text, and the admin call has validated the record. */
export function primarySiteFrom(text: string): PrimarySite | null {
  return JSON.parse(text) as PrimarySite | null;
}
