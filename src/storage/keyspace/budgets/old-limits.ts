/**
 * The limits of release 0.2.0 that commands name. They apply while its log entries are replayed (src/old-data/format-2). Scripts can
 * store the texts, so never change one.
 */
import { errorReply } from '../../../base/reply.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

/** Also for members and fields. */
export const KEY_BYTES_MAX = 64 * KIB;
/** Digits that INCRBYFLOAT reads and writes. */
export const FLOAT_DIGITS_PER_ENTRY_MAX = 4 * MIB;
/** Elements of collections that commands read or copy, in addition to those in their arguments. */
export const ELEMENTS_PER_ENTRY_MAX = 1024 * 1024;
/** Each command may always generate, announce or return this much, so that ordinary ones don't fail because of other clients. */
export const FREE_BYTES = 64 * KIB;
/** Libraries are still loaded within them. */
export const SCRIPT_LIMITS = { stepsMax: 20_000_000, bytesMax: 32 * MIB } as const;

export const NAME_TOO_LONG = errorReply(
  `ERR name of a field, member, group or consumer exceeds the limit of ${KEY_BYTES_MAX} bytes`,
);
export const ELEMENTS_EXCEEDED = errorReply(
  `ERR commands sent together exceed the limit of ${ELEMENTS_PER_ENTRY_MAX} elements; use smaller collections`,
);
export const FLOAT_DIGITS_EXCEEDED = errorReply(
  `ERR INCRBYFLOAT commands sent together exceed the limit of ${FLOAT_DIGITS_PER_ENTRY_MAX} digits; send fewer at a time`,
);
