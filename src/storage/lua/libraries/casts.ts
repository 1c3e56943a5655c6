/**
 * Casts from a double to the integers of C, which leaves open what a number becomes that doesn't fit. The results are those of x86-64,
 * where most Redis servers run. In old logs, it became the nearest integer that fits, and NaN became 0 (rule S16).
 */
import { toInteger } from '../language/numbers.ts';
import { run } from '../language/run-state.ts';

function clamped(number: number, least: bigint, most: bigint): bigint {
  return Number.isNaN(number) ? 0n : number < least ? least : number > most ? most : BigInt(Math.trunc(number));
}

export function toInt(number: number): number {
  if (Math.abs(number) < 2 ** 31) return number | 0;
  return run.isOnce ? -(2 ** 31) : Number(clamped(number, -(2n ** 31n), 2n ** 31n - 1n));
}

export function toLong(number: number): bigint {
  return run.isOnce ? BigInt(toInteger(number)) : clamped(number, -(2n ** 63n), 2n ** 63n - 1n);
}

export function toUnsignedLong(number: number): bigint {
  if (!run.isOnce) return clamped(number, 0n, 2n ** 64n - 1n);
  return number >= 2 ** 64 ? 0n : number >= 2 ** 63 ? BigInt(number) : BigInt.asUintN(64, toLong(number));
}
