/** All limits of the etcd API; docs/reference/limits.md lists them. Those of writes decide what an entry does (rule S15). */
const KIB = 1024;
const MIB = 1024 * KIB;

/** The defaults of etcd. */
export const REQUEST_BYTES_MAX = 1.5 * MIB;
export const TXN_OPERATIONS_MAX = 128;
export const LEASE_SECONDS_MIN = 2;
export const LEASE_SECONDS_MAX = 9_000_000_000;

/** Comparisons and operations of a transaction, including those of nested ones. */
export const TXN_PARTS_MAX = 1024;

export const KEY_BYTES_MAX = 16 * KIB;

/** Keys that one write may compare, read or delete, and keys of one lease. A member does nothing else in the meantime. */
export const KEYS_PER_WRITE_MAX = 50_000;
export const KEYS_PER_READ_MAX = 200_000;

/** Keys and values in one response. */
export const RESPONSE_BYTES_MAX = 48 * MIB;

/** Changes that one step of a compaction removes. */
export const COMPACTION_STEP_CHANGES = 2000;

/** One step expires no further lease once it has handled this many leases and keys. */
export const EXPIRY_STEP_ROWS = 2000;

/** After an election, a lease lasts for its whole TTL again, but at most this long. Otherwise long leases might never expire. */
export const LEASE_GRACE_MS_MAX = 300_000;
