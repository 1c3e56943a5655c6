/** Acknowledged writes that a failover of the protocol PrimaryReplica loses. */

/**
 * Mean number of acknowledged writes that no replica has received when the primary's machine fails. The primary sends a write while
 * it syncs it to its own disk, so the write is at risk only if the disk is faster than the network. Sync times are exponentially
 * distributed.
 */
export function writesLostInCrash(writesPerMs: number, oneWayMs: number, syncMs: number): number {
  return writesPerMs * (oneWayMs + syncMs * Math.expm1(-oneWayMs / syncMs));
}
