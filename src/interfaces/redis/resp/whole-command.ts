/** The usual input: a short command that has arrived completely. Anything else is left to the parser. */
import { WORDS_MAX } from '../../../base/words.ts';
import type { Words } from '../../../base/words.ts';

const CARRIAGE_RETURN = 0x0d;
const ASTERISK = 0x2a;
const DOLLAR = 0x24;
const ZERO = 0x30;

/** With this limit and WORDS_MAX, no such command can exceed a limit of the parser. */
const DIGITS_MAX = 5;
export const WHOLE_BYTES_MAX = 10 ** DIGITS_MAX - 1;

/** Where the line ends that `shortLength` has just read. */
export let afterLength = 0;

/** Reads a line with `mark` and a short number without leading zeros; -1 if something else follows. */
function shortLength(bytes: Buffer, start: number, mark: number): number {
  const first = start + 1;
  const end = Math.min(bytes.length - 1, first + DIGITS_MAX + 1);
  if (first >= end || bytes[start] !== mark) return -1;
  for (let at = first, value = 0; at < end; at += 1) {
    const digit = (bytes[at] ?? 0) - ZERO;
    if (digit === CARRIAGE_RETURN - ZERO && at > first) {
      afterLength = at + 2;
      return value;
    }
    if (digit < 0 || digit > 9 || (value === 0 && at > first)) break;
    value = value * 10 + digit;
  }
  return -1;
}

/** The length of the argument at `start`, whose bytes begin at `afterLength`; -1 unless it is short and complete. */
export function wholeArgumentAt(bytes: Buffer, start: number): number {
  const length = shortLength(bytes, start, DOLLAR);
  return length >= 0 && afterLength + length + 2 <= bytes.length ? length : -1;
}

/** Finds the words of the command at `start`, and returns its end; -1 unless it is short and complete. */
export function wholeCommandAt(bytes: Buffer, start: number, words: Words): number {
  const count = shortLength(bytes, start, ASTERISK);
  if (count < 0 || count > WORDS_MAX) return -1;
  words.begin(bytes);
  let at = afterLength;
  for (let left = count; left > 0; left -= 1) {
    const length = wholeArgumentAt(bytes, at);
    if (length < 0) return -1;
    words.add(afterLength, afterLength + length);
    at = afterLength + length + 2;
  }
  return at;
}
