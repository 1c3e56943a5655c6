/**
 * All limits of the keyspace, and what happens when they are reached. The single commands of an entry share the limits per entry. Each
 * script and transaction has them for itself (entry-budget.ts).
 */
const KIB = 1024;
const MIB = 1024 * KIB;

/** Longer keys are rejected before the command is proposed. */
export const KEY_BYTES_MAX = 64 * KIB;

/**
 * Longer values are rejected: before the command is proposed if the length is known, otherwise (APPEND, SETRANGE) when it is
 * applied.
 */
export const VALUE_BYTES_MAX = 8 * MIB;

/**
 * Longer names of channels are rejected, because each message compares the name with every pattern that has subscribers. Also, V8 gives
 * all strings of one length the same hash if they have 16 Ki characters or more.
 */
export const CHANNEL_BYTES_MAX = 8 * KIB;

/** KEYS and SCAN reject longer patterns. */
export const PATTERN_BYTES_MAX = KIB;

/** All arguments of a command or transaction, plus ARGUMENT_BYTES_OVERHEAD for each. Larger ones are rejected. */
export const TRANSACTION_BYTES_MAX = 16 * MIB;

/** Added to the length of each argument, because it needs an object in memory and every member has to process it. */
export const ARGUMENT_BYTES_OVERHEAD = 96;

/**
 * Maximum number of expired keys that one entry removes, in addition to those in its commands' arguments. The rest wait for the
 * next entry.
 */
export const EXPIRIES_PER_ENTRY_MAX = 200;

/** The same for an entry that contains a tick. Only the writes in the same entry are delayed by this. */
export const EXPIRIES_PER_TICK_MAX = 10_000;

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
 * Bytes that the commands of one entry may generate on top of what clients sent: SETRANGE's zeros, COPY's values, and copies of
 * values that change after the same entry returned them. Beyond this limit, commands reply -OOM. Otherwise a log entry of 1 MiB
 * could need 100 GiB, and every member would run out of memory at the same index (rule S17).
 */
export const GENERATED_BYTES_PER_ENTRY_MAX = 64 * MIB;

/** Messages and keyspace notifications of one entry, which stay in memory until it is applied. Further notifications are dropped. */
export const ANNOUNCED_BYTES_PER_ENTRY_MAX = 32 * MIB;

/**
 * A script or transaction that has changed a key may exceed the limit for data by twice this share. Otherwise, one that moves a job
 * between two keys would lose it when the memory is full. A script only begins to write while one share is left.
 */
export const HEADROOM_SHARE = 1 / 32;

/**
 * Digits that all INCRBYFLOAT commands of one entry may read and write. Beyond this limit, they return an error. `1e300` is five
 * characters in a request but 301 digits in the reply, and takes longer than any other command of its size. Ordinary numbers
 * never reach the limit.
 */
export const FLOAT_DIGITS_PER_ENTRY_MAX = 4 * MIB;

/**
 * Elements of collections that the commands of one entry may read or copy, in addition to those in their arguments. Beyond this
 * limit, they fail and change nothing. Otherwise a short command such as SUNIONSTORE could block every member for seconds.
 */
export const ELEMENTS_PER_ENTRY_MAX = 1024 * 1024;

/** Each command may always use, generate, announce or return this much, so that ordinary ones don't fail because of other clients. */
export const FREE_ELEMENTS = 128;
export const FREE_FLOAT_DIGITS = 128;
export const FREE_BYTES = 64 * KIB;

/**
 * An element of a reply needs about 150 bytes on every member that applies the write. So the reply to a write may have one element for
 * each DATA_BYTES_PER_REPLY_ELEMENT of the limit for data, and at least REPLY_ELEMENTS_MIN.
 */
export const DATA_BYTES_PER_REPLY_ELEMENT = 400;
export const REPLY_ELEMENTS_MIN = 512 * 1024;

/**
 * Keys and values in the reply to one command or transaction. A command that would exceed the limit returns an error and changes
 * nothing.
 */
export const REPLY_BYTES_MAX = 48 * MIB;

/** After this many replies that were too long, the further commands of a script or transaction fail without running. */
export const WASTED_REPLIES_MAX = 4;

/** Elements that all commands of a script may put into their replies, including those that they then leave out. */
export const SCRIPT_CALL_ELEMENTS_MAX = 8 * 1024 * 1024;

/** Added to the length of each key or value in a reply. */
export const REPLY_BYTES_OVERHEAD = 16;

/**
 * Steps that KEYS, SCAN, DBSIZE and RANDOMKEY may take in the transactions of one entry, and in the scripts of one operation.
 * Beyond this limit, they return an error. Each key costs KEY_STEPS plus its length, so the limit is about 100,000 ordinary keys.
 */
export const WALK_STEPS_PER_ENTRY_MAX = 4 * MIB;
export const KEY_STEPS = 16;

/** The cost of a key that KEYS skips because it lacks the pattern's prefix. It is charged again for every SKIPPED_BYTES that match. */
export const SKIPPED_KEY_STEPS = 4;
export const SKIPPED_BYTES = 8;

/** Less than the real cost, so that a script can skip 4 million keys. Unlike a transaction, it has no other way to run KEYS. */
export const SCRIPT_SKIPPED_KEY_STEPS = 1;

/** The scans of scripts also count as elements, which limits an entry to eight scans of the greatest length. */
export const WALK_STEPS_PER_ELEMENT = 8;

/**
 * Values up to this length are stored in the key's record. Longer values get their own buffer, so that a page can hold many
 * records.
 */
export const COMPACT_VALUE_BYTES_MAX = KIB;

/**
 * Reads copy parts of a long value up to this length. A longer part shares the value's buffer, and the next change copies the
 * value.
 */
export const COPIED_PART_BYTES_MAX = 64 * KIB;

/** Approximate size of a snapshot chunk: a chunk ends with the first item that exceeds it. */
export const SNAPSHOT_CHUNK_BYTES = 64 * KIB;

/** Operations of Lua that a script may run: a fraction of a second. It then ends with an error. */
export const SCRIPT_STEPS_MAX = 20_000_000;

/** After this many steps, the further scripts of a transaction or an entry don't start. */
export const SCRIPT_STEPS_TOTAL_MAX = 5 * SCRIPT_STEPS_MAX;

/** After this many steps of scans (see KEY_STEPS), further calls of a script that only reads fail: about 8 million elements. */
export const READING_SCRIPT_WALK_STEPS_MAX = 128 * MIB;

/** Memory that a script may use. It then ends with an error. */
export const SCRIPT_MEMORY_BYTES_MAX = 32 * MIB;

/** Size of all stored scripts and libraries. Beyond this, the oldest scripts from EVAL are evicted, and others are rejected. */
export const SCRIPT_BYTES_MAX = 16 * MIB;
export const EVALUATED_SCRIPTS_MAX = 500;

/** Libraries in one FUNCTION RESTORE. Each may use an equal share of SCRIPT_STEPS_MAX while it loads. */
export const RESTORED_LIBRARIES_MAX = 256;
