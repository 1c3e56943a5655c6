/** The direct versions (storage/keyspace/commands/direct.ts) of the usual commands on strings and counters. */
import { wordCode } from '../../../base/words.ts';
import type { ReplySink, Words } from '../../../base/words.ts';
import { shortIntegerAt, shortIntegerIn } from '../../../storage/keyspace/commands/arguments.ts';
import type { KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import { DIRECT_BYTES_MAX, directRead, directWrite, keyOf } from '../../../storage/keyspace/commands/direct.ts';
import type { DirectCommand } from '../../../storage/keyspace/commands/direct.ts';
import type { KeyCursor } from '../../../storage/keyspace/keys/key-cursor.ts';
import { COMPACT_VALUE_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { LargeValue } from '../../../storage/keyspace/values/value.ts';

const EX = wordCode('ex');
const PX = wordCode('px');
const NX = wordCode('nx');
const XX = wordCode('xx');

export const directGet = directRead((_words, key, out) => {
  if (!key.exists) out.null();
  else if (key.isShortOrMissing) out.bulk(key.bytes, key.valueStart, key.valueEnd);
  else {
    const value = key.type === 'string' ? key.entry().string : null;
    if (!(value instanceof LargeValue) || value.length > DIRECT_BYTES_MAX) return false;
    value.writeTo(out);
  }
  return true;
});

/** SET with a condition on the key's existence, a relative expiry time, both or neither. */
export const directSet = directWrite((words, key, out, writer) => {
  let condition = 0;
  let deadlineMs: number | null = null;
  for (let at = 3; at < words.count; at += 1) {
    const option = words.codeOf(at);
    if ((option === NX || option === XX) && condition === 0) condition = option;
    else if ((option === EX || option === PX) && deadlineMs === null && at + 1 < words.count) {
      at += 1;
      deadlineMs = deadlineAfter(words, at, option === EX ? 1000 : 1, writer);
      if (deadlineMs === null) return false;
    } else return false;
  }
  // A hash may have expired with its last field.
  if (key.exists && key.type !== 'string') return false;
  if (condition === (key.exists ? NX : XX)) out.null();
  else store(words, 2, key, deadlineMs, out, writer);
  return true;
});

/** SETEX and PSETEX. */
export function directSetWithTime(unitMs: number): DirectCommand {
  return directWrite((words, key, out, writer) => {
    const deadlineMs = deadlineAfter(words, 2, unitMs, writer);
    if (deadlineMs === null || (key.exists && key.type !== 'string')) return false;
    store(words, 3, key, deadlineMs, out, writer);
    return true;
  });
}

/** Null unless the word is a valid time of a usual length. */
function deadlineAfter(words: Words, word: number, unitMs: number, { nowMs }: KeyspaceWriter): number | null {
  const time = shortIntegerAt(words, word);
  const deadlineMs = nowMs + time * unitMs;
  return time > 0 && deadlineMs <= Number.MAX_SAFE_INTEGER ? deadlineMs : null;
}

function store(
  words: Words,
  word: number,
  key: KeyCursor,
  deadlineMs: number | null,
  out: ReplySink,
  writer: KeyspaceWriter,
): void {
  const named = writer.notifies ? keyOf(words, key) : null;
  if (key.isShortOrMissing && words.lengthOf(word) <= COMPACT_VALUE_BYTES_MAX) {
    const isNew = !key.exists;
    writer.storeShort(key, words.bytes, words.startOf(word), words.endOf(word), deadlineMs);
    if (named && isNew) writer.notify('n', 'new', named);
  } else writer.put(keyOf(words, key), words.viewOf(word), deadlineMs);
  if (named) writer.notify('$', 'set', named);
  if (named && deadlineMs !== null) writer.notify('g', 'expire', named);
  out.ok();
}

/** Room for the sum of two numbers with 15 digits, and its sign. */
const digits = Buffer.alloc(17);

/** INCR and DECR, and their versions with an amount. */
export function directIncrement(sign: 1 | -1): DirectCommand {
  return directWrite((words, key, out, writer) => {
    if (!key.isShortOrMissing) return false;
    const before = key.exists ? shortIntegerIn(key.bytes, key.valueStart, key.valueEnd) : 0;
    const sum = before + sign * (words.count === 2 ? 1 : shortIntegerAt(words, 2));
    if (Number.isNaN(sum)) return false;
    let start = digits.length;
    let rest = Math.abs(sum);
    do {
      const tens = Math.floor(rest / 10);
      digits[--start] = 0x30 + rest - 10 * tens;
      rest = tens;
    } while (rest > 0);
    if (sum < 0) digits[--start] = 0x2d;
    const isNew = !key.exists;
    writer.storeShort(key, digits, start, digits.length, key.deadlineMs);
    if (writer.notifies && isNew) writer.notify('n', 'new', keyOf(words, key));
    if (writer.notifies) writer.notify('$', 'incrby', keyOf(words, key));
    out.integer(sum);
    return true;
  });
}
