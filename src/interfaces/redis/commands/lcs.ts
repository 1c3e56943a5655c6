/** LCS: the longest common subsequence of two strings. */
import { arrayReply, bulkReply, errorReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { integerAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { READ, TWO_KEYS } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { invalid, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { NOT_AN_INTEGER, REPLY_TOO_LONG, SYNTAX_ERROR } from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';

/** Maximum product of the lengths, which determines the time and memory needed. */
const CELLS_MAX = 16 * 1024 * 1024;
const CELLS_PER_ELEMENT = 32;

const NOT_STRINGS = errorReply('ERR The specified keys must contain string values');
const TOO_LONG = errorReply(`ERR the product of the lengths exceeds the limit of ${CELLS_MAX} for LCS`);
const LENGTH_AND_INDEXES = errorReply('ERR If you want both the length and indexes, please just use IDX.');

interface Match {
  readonly left: readonly [start: number, end: number];
  readonly right: readonly [start: number, end: number];
  readonly length: number;
}

interface Subsequence {
  readonly bytes: Buffer;
  /** Common parts, from the last one to the first. */
  readonly matches: readonly Match[];
}

function longestCommon(left: Buffer, right: Buffer): Subsequence {
  const width = right.length + 1;
  // The length of the subsequence of the first `row` and `column` bytes.
  const lengths = new Uint32Array((left.length + 1) * width);
  const lengthAt = (row: number, column: number): number => lengths[row * width + column] ?? 0;
  for (let row = 1; row <= left.length; row += 1) {
    for (let column = 1; column <= right.length; column += 1) {
      lengths[row * width + column] =
        left[row - 1] === right[column - 1]
          ? lengthAt(row - 1, column - 1) + 1
          : Math.max(lengthAt(row - 1, column), lengthAt(row, column - 1));
    }
  }
  const bytes = Buffer.alloc(lengthAt(left.length, right.length));
  const matches: Match[] = [];
  let [row, column, missing] = [left.length, right.length, bytes.length];
  while (row > 0 && column > 0) {
    let length = 0;
    while (row > 0 && column > 0 && left[row - 1] === right[column - 1]) {
      row -= 1;
      column -= 1;
      missing -= 1;
      length += 1;
      bytes[missing] = left[row] ?? 0;
    }
    if (length > 0) matches.push({ left: [row, row + length - 1], right: [column, column + length - 1], length });
    else if (lengthAt(row - 1, column) > lengthAt(row, column - 1)) row -= 1;
    else column -= 1;
  }
  return { bytes, matches };
}

function parseLcs(command: CommandArguments, keys: readonly Key[]): Action {
  let [wantsLength, wantsIndexes, withLengths, lengthMin] = [false, false, false, 0];
  for (let at = 3; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (option === 'IDX') wantsIndexes = true;
    else if (option === 'LEN') wantsLength = true;
    else if (option === 'WITHMATCHLEN') withLengths = true;
    else if (option === 'MINMATCHLEN' && at + 1 < command.length) {
      at += 1;
      const given = integerAt(command, at);
      if (given === null) return invalid(NOT_AN_INTEGER);
      lengthMin = Number(given);
    } else return invalid(SYNTAX_ERROR);
  }
  if (wantsLength && wantsIndexes) return invalid(LENGTH_AND_INDEXES);
  return read((view) => {
    const entries = [view.find(keyAt(keys, 0)), view.find(keyAt(keys, 1))];
    if (entries.some((entry) => entry && entry.type !== 'string')) return NOT_STRINGS;
    if (entries.some((entry) => (entry?.length ?? 0) > CELLS_MAX) && entries.every((entry) => entry?.length)) return TOO_LONG;
    // Nothing is common with an empty string, however long the other one is. Format 2 still counts its length (rule S16).
    const needsBytes = view.budget.isFormat2 || entries.every((entry) => entry?.length);
    const [left = Buffer.alloc(0), right = Buffer.alloc(0)] = entries.map((entry) =>
      entry && needsBytes ? view.bytesOf(entry.string) : Buffer.alloc(0),
    );
    if (left.length * right.length > CELLS_MAX) return TOO_LONG;
    if (!view.budget.spendElements(Math.ceil(((left.length + 1) * (right.length + 1)) / CELLS_PER_ELEMENT)))
      return ELEMENTS_EXCEEDED;
    const { bytes, matches } = longestCommon(left, right);
    if (wantsLength) return integerReply(bytes.length);
    if (!wantsIndexes) return view.budget.spendReplyBytes(bytes.length) ? bulkReply(bytes) : REPLY_TOO_LONG;
    const shown = matches.filter(({ length }) => length >= lengthMin);
    const range = (ends: readonly number[]): Reply => arrayReply(ends.map(integerReply));
    const replies = shown.map((match) =>
      arrayReply([range(match.left), range(match.right), ...(withLengths ? [integerReply(match.length)] : [])]),
    );
    return {
      type: 'map',
      entries: [
        [bulkReply('matches'), arrayReply(replies)],
        [bulkReply('len'), integerReply(bytes.length)],
      ],
    };
  });
}

// prettier-ignore
export const lcsCommands = dataCommands('string', [
  { name: 'lcs', syntax: 'key1:key key2:key [LEN] [IDX] [MINMATCHLEN:len:int] [WITHMATCHLEN]', since: '7.0.0',
    summary: 'Finds the longest subsequence that two strings share',
    opcode: 333, arity: -3, flags: READ, keys: TWO_KEYS, parse: parseLcs },
]);
