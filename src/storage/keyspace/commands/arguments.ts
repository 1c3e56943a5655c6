/** Parses command arguments: integers as strictly as Redis does, options in any case. */
import type { CommandArguments } from './command.ts';
import type { Words } from '../../../base/words.ts';

export const INT64_MAX = 2n ** 63n - 1n;
export const INT64_MIN = -(2n ** 63n);

const EMPTY = Buffer.alloc(0);

export function argumentAt(command: CommandArguments, at: number): Buffer {
  return command[at] ?? EMPTY;
}

/** Latin-1: one character per byte. */
export function textOf(bytes: Buffer): string {
  return bytes.toString('latin1');
}

const OPTION_BYTES_MAX = 16;

/** The option in upper case; empty if it is longer than any known option. */
export function optionAt(command: CommandArguments, at: number): string {
  const bytes = argumentAt(command, at);
  return bytes.length > OPTION_BYTES_MAX ? '' : textOf(bytes).toUpperCase();
}

/** Length of the longest 64-bit integer, with its sign. */
const INTEGER_BYTES_MAX = 20;
const SAFE_INTEGER_DIGITS = 15;

const MINUS = 0x2d;
const ZERO = 0x30;

/**
 * Parses an integer as strictly as Redis: no `+`, leading zeros or spaces. Returns a bigint if it is not a safe integer, and null
 * if it is invalid.
 */
export function parseInteger(bytes: Buffer): number | bigint | null {
  const isNegative = bytes[0] === MINUS;
  const from = isNegative ? 1 : 0;
  const digits = bytes.length - from;
  if (digits < 1 || bytes.length > INTEGER_BYTES_MAX) return null;
  if (bytes[from] === ZERO) return bytes.length === 1 ? 0 : null;
  let value = 0;
  for (let at = from; at < bytes.length; at += 1) {
    const digit = (bytes[at] ?? 0) - ZERO;
    if (digit < 0 || digit > 9) return null;
    value = value * 10 + digit;
  }
  if (digits <= SAFE_INTEGER_DIGITS) return isNegative ? -value : value;
  const exact = BigInt(textOf(bytes));
  return exact > INT64_MAX || exact < INT64_MIN ? null : narrow(exact);
}

/** Like `parseInteger`, for a part of some bytes. NaN if it is invalid, and also if it has more than 15 digits. */
export function shortIntegerIn(bytes: Buffer, start: number, end: number): number {
  const isNegative = end > start && bytes[start] === MINUS;
  const from = isNegative ? start + 1 : start;
  if (end <= from || end - from > SAFE_INTEGER_DIGITS) return NaN;
  if (bytes[from] === ZERO) return end - start === 1 ? 0 : NaN;
  let value = 0;
  for (let at = from; at < end; at += 1) {
    const digit = (bytes[at] ?? 0) - ZERO;
    if (digit < 0 || digit > 9) return NaN;
    value = value * 10 + digit;
  }
  return isNegative ? -value : value;
}

export function shortIntegerAt(words: Words, word: number): number {
  return shortIntegerIn(words.bytes, words.startOf(word), words.endOf(word));
}

export function integerAt(command: CommandArguments, at: number): number | bigint | null {
  return parseInteger(argumentAt(command, at));
}

/** Converts to a number if that is exact. */
export function narrow(value: bigint): number | bigint {
  return value >= BigInt(Number.MIN_SAFE_INTEGER) && value <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(value) : value;
}

/** The nearest safe integer. Enough for offsets, because no value is anywhere near that long. */
export function clampToSafe(value: number | bigint): number {
  if (typeof value === 'number') return value;
  return value > 0n ? Number.MAX_SAFE_INTEGER : Number.MIN_SAFE_INTEGER;
}
