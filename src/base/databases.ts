/** How many Redis databases there are. */

/** By default. The hashes and entries of format 2 depend on this number. */
export const DATABASES_MIN = 16;

/** A snapshot counts its databases and spaces in one byte. */
export const DATABASES_MAX = 254;
