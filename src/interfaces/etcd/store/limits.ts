/** The limits of the etcd store (docs/reference/limits.md). Those for writes affect how entries are applied (rule S15). */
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

/** Keys that one write may compare, read or delete, and keys attached to one lease. A write blocks the member while it runs. */
export const KEYS_PER_WRITE_MAX = 50_000;
export const KEYS_PER_READ_MAX = 200_000;

/** A key counts towards those limits once for every this many bytes that are read from it. */
export const BYTES_PER_VISIT = 256;
/** Reading doesn't copy longer values, so they count as this long. */
export const VISITED_VALUE_BYTES_MAX = KIB;

/** Keys and values in the response to a read or a watch. */
export const RESPONSE_BYTES_MAX = 48 * MIB;
/** The same for a write. It is lower because the leader also builds the responses for its followers. */
export const WRITE_RESPONSE_BYTES_MAX = 8 * MIB;

/** A delete adds history. Once the data exceeds its limit by this much, further deletes require a compaction first. */
export const DELETE_RESERVE_BYTES = 8 * MIB;

/** Changes that one step of a compaction removes. */
export const COMPACTION_STEP_CHANGES = 2000;

/** An expiry step stops once it has handled this many leases and keys. */
export const EXPIRY_STEP_ROWS = 2000;

/** After an election, a lease gets its full TTL again, up to this limit. Otherwise long leases might never expire. */
export const LEASE_GRACE_MS_MAX = 300_000;
