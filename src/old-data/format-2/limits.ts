/**
 * The limits of data format 2, and their errors. They are part of that format: never change one. The single commands of an entry share the
 * limits per entry, and each script and transaction has them for itself.
 */
import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import {
  ELEMENTS_EXCEEDED,
  FLOAT_DIGITS_EXCEEDED,
  KEY_BYTES_MAX,
  SCRIPT_LIMITS,
} from '../../storage/keyspace/budgets/old-limits.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

export const VALUE_BYTES_MAX = 8 * MIB;
/** All arguments of a command or transaction, as `commandBytes` counts them. */
export const COMMAND_BYTES_MAX = 16 * MIB;

/** What commands generate on top of what clients sent: SETRANGE's zeros, COPY's values, and copies of values that a reply shares. */
export const GENERATED_BYTES_PER_ENTRY_MAX = 64 * MIB;
/** Messages and keyspace notifications. */
export const ANNOUNCED_BYTES_PER_ENTRY_MAX = 32 * MIB;

/** Each command may always use this much, so that ordinary ones don't fail because of other clients. */
export const FREE_ELEMENTS = 128;
export const FREE_FLOAT_DIGITS = 128;

/** After this many replies that were too long, the further commands of a script or transaction fail without running. */
export const WASTED_REPLIES_MAX = 4;
/** Elements that all commands of a script may put into their replies, including those that they then leave out. */
export const SCRIPT_CALL_ELEMENTS_MAX = 8 * 1024 * 1024;

/** Steps (walk.ts) that KEYS, SCAN, DBSIZE and RANDOMKEY may take in the transactions of one entry, and in the scripts of one operation. */
export const WALK_STEPS_PER_ENTRY_MAX = 4 * MIB;
export const SCRIPT_SKIPPED_KEY_STEPS = 1;
/** The scans of scripts also count as elements. */
export const WALK_STEPS_PER_ELEMENT = 8;

/** After this many steps, the further scripts of a transaction or an entry don't start. */
export const SCRIPT_STEPS_TOTAL_MAX = 5 * SCRIPT_LIMITS.stepsMax;

// Scripts can store these texts, so they must not change either.
export const KEY_TOO_LONG = errorReply(`ERR key exceeds the limit of ${KEY_BYTES_MAX} bytes`);
export const VALUE_TOO_LONG = errorReply(`ERR value exceeds the limit of ${VALUE_BYTES_MAX / MIB} MiB`);
export const COMMAND_TOO_LONG = errorReply(
  `ERR command exceeds the limit of ${COMMAND_BYTES_MAX} bytes, counting 96 extra bytes per argument`,
);
export const ENTRY_EXHAUSTED = errorReply(
  'TRYAGAIN the writes of all clients that were replicated together exceed a limit; nothing was changed, so it is safe to retry',
);
export const ANNOUNCED_BYTES_EXCEEDED = errorReply(
  `ERR commands sent together publish more than ${ANNOUNCED_BYTES_PER_ENTRY_MAX} bytes; publish outside of scripts and transactions`,
);
export const SCRIPT_STEPS_EXCEEDED = errorReply(
  `ERR the scripts of this transaction exceed the limit of ${SCRIPT_STEPS_TOTAL_MAX} steps; send fewer at a time`,
);
export const GENERATED_BYTES_EXCEEDED = errorReply(
  `OOM no room for the result, or commands sent together would add more than ${GENERATED_BYTES_PER_ENTRY_MAX} bytes`,
);
/** What a command of a script or transaction gets instead of REPLY_TOO_LONG. A script can store the text. */
export const CALL_REPLY_TOO_LONG = errorReply(
  'ERR reply exceeds the limit of 50331648 bytes, or another limit for replies; request less data at a time',
);
export const SCRIPT_REPLY_TOO_LONG = errorReply('ERR the script has run, but its reply is too long; return less data at a time');
export const SKIPPED_AFTER_LIMIT = errorReply('ERR skipped, because an earlier command of this transaction exceeded a limit');
export const WALK_TOO_LONG = errorReply('ERR too many keys to scan in a transaction; run this command outside MULTI');
export const SCRIPT_WALK_TOO_LONG = errorReply(
  'ERR too many keys to scan in a script; give this application its own database, or use SCAN and continue in another call',
);

/** After one of these, a transaction skips its remaining writes. */
export const BUDGET_ERRORS: ReadonlySet<Reply> = new Set([
  GENERATED_BYTES_EXCEEDED,
  ELEMENTS_EXCEEDED,
  FLOAT_DIGITS_EXCEEDED,
  ANNOUNCED_BYTES_EXCEEDED,
  SCRIPT_REPLY_TOO_LONG,
  SCRIPT_STEPS_EXCEEDED,
  SCRIPT_WALK_TOO_LONG,
]);

/** A reply may have one element for this much of the limit for data, and at least the minimum. */
export const DATA_BYTES_PER_REPLY_ELEMENT = 400;
export const REPLY_ELEMENTS_MIN = 512 * 1024;
