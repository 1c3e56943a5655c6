/** The timeouts between shards, in milliseconds. */

/** How long a command waits while its slot changes the owner. */
export const MOVING_HOLD_MS = 10_000;
/** How long CLUSTER waits for other shards before it answers with what this member knows. ioredis gives up after one second. */
export const DESCRIBE_MS = 400;
export const PING_MS = 500;
/** A connection to another shard is closed if nothing arrives for this long. Its open writes then have an unknown outcome. */
export const SILENCE_MS = 3000;
/** The same until the first message arrives. Less than HOLD_MS, so that there is time to try another member. */
export const CONNECT_MS = 1000;
/** Delay before connecting again after all members of a shard were tried, or while a connection works but isn't to the leader. */
export const REDIAL_MS = 100;
/** An unused connection to another shard is closed after this time. */
export const IDLE_MS = 60_000;
/** While a move is throttled, writes to its slots start only in the first quarter of each such period. */
export const THROTTLE_PERIOD_MS = 200;
/** Delay before a failed attempt to move slots is repeated. */
export const MOVE_RETRY_MS = 500;

/**
 * If another shard has had no leader for this long, requests for it fail at once. Holding them would delay the replies of all other
 * shards on the same connection.
 */
export const OUTAGE_MS = 5000;
/** How long a standby keeps the claims that it has learned from other shards. */
export const STANDBY_CLAIMS_MS = 1000;
/** During such an outage, one shard is asked this often which slots it has. */
export const ASK_FOR_CLAIMS_MS = 250;
