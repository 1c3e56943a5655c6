/**
 * The header of a sorted set whose tree of members still has some that were deleted with a range. It says where the sweep continues,
 * and which scores they may have. It only saves work: the tree of scores decides who is a member.
 */

/** More ranges are joined into one. */
const RANGES_MAX = 16;
const NUMBER_BYTES = 8;

type ScoreRange = readonly [lowest: number, highest: number];

export interface Leftovers {
  /** The hash at which the sweep continues; 0 if none has begun. */
  readonly position: number;
  readonly ranges: readonly ScoreRange[];
}

export const NO_LEFTOVERS: Leftovers = { position: 0, ranges: [] };

export function withRange({ position, ranges }: Leftovers, range: ScoreRange): Leftovers {
  const all = [...ranges, range];
  return { position, ranges: all.length <= RANGES_MAX ? all : [[Math.min(...all.flat()), Math.max(...all.flat())]] };
}

export function encodeLeftovers({ position, ranges }: Leftovers): Buffer {
  const numbers = [position, ...ranges.flat()];
  const header = Buffer.alloc(numbers.length * NUMBER_BYTES);
  numbers.forEach((number, at) => header.writeDoubleBE(number, at * NUMBER_BYTES));
  return header;
}

/** A set that arrives from another shard loses its header if it is swept before its last part. */
export function decodeLeftovers(header: Buffer): Leftovers {
  const length = Math.floor((header.length / NUMBER_BYTES - 1) / 2);
  if (length < 1) return { position: 0, ranges: [[-Infinity, Infinity]] };
  const numberAt = (at: number): number => header.readDoubleBE(at * NUMBER_BYTES);
  return { position: numberAt(0), ranges: Array.from({ length }, (_, at) => [numberAt(2 * at + 1), numberAt(2 * at + 2)]) };
}
