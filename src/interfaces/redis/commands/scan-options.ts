/** Cursors, patterns and options of SCAN, HSCAN, SSCAN and ZSCAN. */
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, clampToSafe, integerAt, optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import type { CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { NOT_AN_INTEGER, PATTERN_TOO_LONG, SYNTAX_ERROR } from '../../../storage/keyspace/commands/errors.ts';
import { Glob } from '../../../base/glob.ts';
import { PATTERN_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { SORT_KEYS } from '../../../storage/pages/slots.ts';

/** Null if the pattern matches everything. */
export function globOf(pattern: Buffer | null): Glob | null {
  const text = pattern === null ? '*' : textOf(pattern);
  return text === '*' ? null : new Glob(text);
}

const SCAN_COUNT_DEFAULT = 10;
const UINT64_MAX = 2n ** 64n - 1n;
const CURSOR_CHARACTERS_MAX = 64;

/**
 * Accepts the same text as Redis, which uses C's strtoul. Null if it is not a number. All cursors after the last position are
 * equal: no key follows.
 */
export function parseCursor(bytes: Buffer): number | null {
  const text = bytes.length > CURSOR_CHARACTERS_MAX ? '?' : textOf(bytes);
  if (text === '') return 0;
  const [, sign, digits = ''] = /^([+-]?)([0-9]+)$/.exec(text) ?? [];
  if (digits === '') return null;
  const value = BigInt(digits);
  if (value > UINT64_MAX) return null;
  return sign === '-' && value > 0n ? SORT_KEYS : Number(value > BigInt(SORT_KEYS) ? BigInt(SORT_KEYS) : value);
}

export interface ScanOptions {
  readonly count: number;
  readonly pattern: Buffer | null;
  readonly type: string | null;
  readonly onlyNames: boolean;
}

/**
 * @param first the index of the first option
 * @param extra the option that only this command has, if any
 */
export function parseScanOptions(
  command: CommandArguments,
  first: number,
  extra: 'TYPE' | 'NOVALUES' | 'NOSCORES' | null,
): ScanOptions | Reply {
  let count = SCAN_COUNT_DEFAULT;
  let pattern: Buffer | null = null;
  let type: string | null = null;
  let onlyNames = false;
  for (let at = first; at < command.length; at += 2) {
    const option = optionAt(command, at);
    if (option === extra && extra !== 'TYPE') [onlyNames, at] = [true, at - 1];
    else if (at + 1 >= command.length) return SYNTAX_ERROR;
    else if (option === 'COUNT') {
      const asked = integerAt(command, at + 1);
      if (asked === null) return NOT_AN_INTEGER;
      if (asked < 1) return SYNTAX_ERROR;
      count = clampToSafe(asked);
    } else if (option === 'MATCH') {
      pattern = argumentAt(command, at + 1);
      if (pattern.length > PATTERN_BYTES_MAX) return PATTERN_TOO_LONG;
    } else if (option === extra) type = textOf(argumentAt(command, at + 1)).toLowerCase();
    else return SYNTAX_ERROR;
  }
  return { count, pattern, type, onlyNames };
}
