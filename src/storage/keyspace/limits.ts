/** The limits of the keyspace. The replay of old entries uses some of them (src/old-data/format-2). */

const KIB = 1024;
const MIB = 1024 * KIB;

/** As in Redis, for values, keys, members and fields. */
export const VALUE_BYTES_MAX = 512 * MIB;

/** An operation with a longer argument gets an entry of its own. Entries of format 2 have none that long. */
export const LONG_ARGUMENT_BYTES_MIN = 8 * MIB;

/** The names of a stream's groups and consumers. */
export const GROUP_NAME_BYTES_MAX = 64 * KIB;

/**
 * Longer names of channels are rejected, because each message compares the name with every pattern that has subscribers. Also, V8 gives
 * all strings of one length the same hash if they have 16 Ki characters or more.
 */
export const CHANNEL_BYTES_MAX = 8 * KIB;

/** KEYS and SCAN reject longer patterns. */
export const PATTERN_BYTES_MAX = KIB;

/** Added to the length of each argument, because it needs an object in memory. */
export const ARGUMENT_BYTES_OVERHEAD = 96;

/**
 * Maximum number of expired keys that one entry removes, in addition to those in its commands' arguments. The rest wait for the
 * next entry.
 */
export const EXPIRIES_PER_ENTRY_MAX = 200;

/** The same for an entry that contains a tick. Only the writes in the same entry are delayed by this. */
export const EXPIRIES_PER_TICK_MAX = 10_000;

/** On a member, ticks follow each other while keys are due. Each removes this many, and one more for each new deadline. */
export const EXPIRIES_PER_SLICE = 1000;

/** The records of a sorted set that a tick checks for leftovers. */
export const SWEPT_PER_TICK = 2048;

/** After the limit for data was lowered, a tick evicts this many keys at most. */
export const EVICTIONS_PER_TICK_MAX = 5_000;

/**
 * FLUSHALL records a tombstone for each key up to this number. With more keys, it marks every key as changed, even keys that
 * don't exist.
 */
export const FLUSH_TOMBSTONES_MAX = 10_000;

/**
 * A generation holds this many tombstones. Only the newest two generations are kept. For all older tombstones, the keyspace remembers a
 * single revision (rule S14).
 */
export const TOMBSTONES_PER_GENERATION_MAX = 32_768;

/**
 * A script or transaction that has changed a key may exceed the limit for data by twice this share. Otherwise, a queue whose scripts move
 * jobs between keys couldn't be emptied when the memory is full. So may any operation for which keys can be evicted afterwards.
 */
export const HEADROOM_SHARE = 1 / 32;

/** The memory that an element of a reply needs until it is encoded. */
export const REPLY_ELEMENT_BYTES = 200;

/** The longest reply in format 2. As the limit for a reply in other formats, it stands for all that the memory allows. */
export const REPLY_BYTES_MAX = 48 * MIB;

/** As the limit for the reply of a read: the reply goes to a connection of this member, which sends it as the client reads it. */
export const STREAMED = Infinity;

/** Where that is possible, a reply is streamed if it has more elements than this, or more bytes. */
export const UNSTREAMED_ELEMENTS_MAX = 4096;
export const UNSTREAMED_BYTES_MAX = MIB;

/** A reply that isn't streamed has to fit into a message between members. */
export const LONG_REPLY_BYTES_MAX = 960 * MIB;

/** The log doesn't store a reply of this length if its operation has changed nothing. */
export const UNLOGGED_REPLY_BYTES_MIN = 4 * KIB;

/** Added to the length of each key or value in a reply. */
export const REPLY_BYTES_OVERHEAD = 16;

/** A scan counts this many steps for each key, plus its length. */
export const KEY_STEPS = 16;

/** The cost of a key that KEYS skips because it lacks the pattern's prefix. It is charged again for every SKIPPED_BYTES that match. */
export const SKIPPED_KEY_STEPS = 4;
export const SKIPPED_BYTES = 8;

/**
 * Values up to this length are stored in the key's record. Longer values get their own buffer, so that a page can hold many
 * records.
 */
export const COMPACT_VALUE_BYTES_MAX = KIB;

/** Where that is possible, a longer string is sent from its blocks as the client reads it. */
export const UNSTREAMED_STRING_BYTES_MAX = 256 * KIB;

/** Approximate size of a snapshot chunk: a chunk ends with the first item that exceeds it. */
export const SNAPSHOT_CHUNK_BYTES = 64 * KIB;

export const SCRIPT_MEMORY_BYTES_MAX = 1024 * MIB;

/** Values, changes and messages up to this size always fit into the memory. */
export const UNCHECKED_BYTES = MIB;

/** What a command may use outside of a member, however much data there is. */
export const COMMAND_BYTES_MIN = 128 * MIB;

/** Size of all stored scripts and libraries. Beyond this, the oldest scripts from EVAL are evicted, and others are rejected. */
export const SCRIPT_BYTES_MAX = 16 * MIB;
export const EVALUATED_SCRIPTS_MAX = 500;

/** Libraries in one FUNCTION RESTORE. They share the steps that loading one library may take. */
export const RESTORED_LIBRARIES_MAX = 256;

/** The text of a JSON document, and what it counts for. So the text always fits into one string and one command. */
export const JSON_BYTES_MAX = 128 * MIB;
export const JSON_DEPTH_MAX = 128;
export const JSON_PATH_BYTES_MAX = 64 * KIB;
export const JSON_FILTER_DEPTH_MAX = 32;

/** The work for the paths of one command in one document. A step is about one visited value. */
export const JSON_SEARCH_STEPS_MIN = 1_000_000;
export const JSON_SEARCH_STEPS_PER_BYTE = 4;
