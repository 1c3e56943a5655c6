/** See replication/consensus/common/lease.ts. A lease lasts less than 250 ms, and a promise at least 350 ms. */
export const LEASE_ASSUMPTION =
  "no member's clock runs more than 25% faster than another's, or stops while its machine is paused";
