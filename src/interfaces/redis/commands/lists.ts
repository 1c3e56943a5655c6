/** Commands on lists. */
import { arrayReply, bulkReply, errorReply, integerReply, NULL, NULL_ARRAY, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import {
  argumentAt,
  clampToSafe,
  INT64_MAX,
  INT64_MIN,
  integerAt,
  optionAt,
} from '../../../storage/keyspace/commands/arguments.ts';
import { countedKeys, FAST_GROW, FAST_WRITE, GROW, ONE_KEY, READ, TWO_KEYS, WRITE, FAST_READ } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import {
  BLOCKED,
  blocking,
  growingWrite,
  rearrangingWrite,
  invalid,
  keyAt,
  read,
  write,
} from '../../../storage/keyspace/commands/command.ts';
import type {
  Action,
  CommandArguments,
  CommandDefinition,
  KeyspaceView,
  KeyspaceWriter,
} from '../../../storage/keyspace/commands/command.ts';
import {
  INDEX_OUT_OF_RANGE,
  NO_SUCH_KEY,
  NOT_AN_INTEGER,
  NOT_POSITIVE,
  REPLY_TOO_LONG,
  SYNTAX_ERROR,
  WRONG_TYPE,
  wrongNumberOfArguments,
} from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { ListValue } from '../../../storage/keyspace/values/list.ts';
import type { End } from '../../../storage/keyspace/values/list.ts';
import {
  bulkReplies,
  choiceAt,
  collectionAt,
  countAt,
  editable,
  elementReply,
  elementsReply,
  indexAt,
  rangeOf,
  streamedReply,
  take,
} from './collections.ts';
import { parseTimeout } from './timeout.ts';
import { ELEMENTS_EXCEEDED, ELEMENTS_PER_ENTRY_MAX } from '../../../storage/keyspace/budgets/old-limits.ts';
import { directAddition } from './direct-collections.ts';
import { TOO_MANY_TO_DELETE } from '../../../storage/keyspace/commands/errors.ts';

/** LPUSH, RPUSH, LPUSHX and RPUSHX. */
function parsePush(end: End, needsKey = false): CommandDefinition['parse'] {
  return (command, keys) => {
    const key = keyAt(keys, 0);
    return growingWrite((writer) => {
      const { value: list, entry, deadlineMs } = editable(writer, key, ListValue);
      if (needsKey && !entry) return integerReply(0);
      for (const element of command.slice(2)) list.push(end, element);
      writer.put(key, list, deadlineMs);
      writer.notify('l', end === 'left' ? 'lpush' : 'rpush', key);
      return integerReply(list.size);
    });
  };
}

/** Removes up to `count` elements. Returns REPLY_TOO_LONG, without removing any, if they don't fit into the reply. */
function pop(writer: KeyspaceWriter, key: Key, end: End, count: number): Reply {
  const { value: list, deadlineMs } = editable(writer, key, ListValue);
  if (!writer.budget.spendElements(Math.min(count, list.size))) return ELEMENTS_EXCEEDED;
  const reply = elementsReply(writer, take(list.from(end === 'left' ? 0 : list.size - 1, end === 'right'), count));
  if (reply.type === 'array' && reply.items.length > 0) {
    const left = list.size - reply.items.length;
    if (end === 'left') list.trim(list.size - left, list.size);
    else list.trim(0, left);
    writer.notify('l', end === 'left' ? 'lpop' : 'rpop', key);
    writer.putOrRemove(key, list, deadlineMs);
  }
  return reply;
}

/** LPOP and RPOP. */
function parsePop(end: End): CommandDefinition['parse'] {
  return (command, keys) => {
    const key = keyAt(keys, 0);
    const count = command.length > 2 ? countAt(command, 2) : 1;
    if (count === null) return invalid(NOT_POSITIVE);
    if (command.length > 3) return invalid(wrongNumberOfArguments(end === 'left' ? 'lpop' : 'rpop'));
    return write((writer) => {
      if (!writer.find(key)) return command.length > 2 ? NULL_ARRAY : NULL;
      const popped = pop(writer, key, end, count);
      return command.length > 2 || popped.type !== 'array' ? popped : (popped.items[0] ?? NULL);
    });
  };
}

function parseLlen(_command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => integerReply(collectionAt(view, keyAt(keys, 0), ListValue).size));
}

function parseLindex(command: CommandArguments, keys: readonly Key[]): Action {
  const index = indexAt(command, 2);
  if (typeof index !== 'number') return invalid(index);
  return read((view) => {
    const list = collectionAt(view, keyAt(keys, 0), ListValue);
    return elementReply(view, list.at(index < 0 ? list.size + index : index));
  });
}

function parseLset(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  return growingWrite((writer) => {
    const { value: list, entry, deadlineMs } = editable(writer, key, ListValue);
    if (!entry) return NO_SUCH_KEY;
    const requested = indexAt(command, 2);
    if (typeof requested !== 'number') return requested;
    const index = requested < 0 ? list.size + requested : requested;
    if (index < 0 || index >= list.size) return INDEX_OUT_OF_RANGE;
    list.replace(index, argumentAt(command, 3));
    writer.put(key, list, deadlineMs);
    writer.notify('l', 'lset', key);
    return OK;
  });
}

function parseLrange(command: CommandArguments, keys: readonly Key[]): Action {
  const [first, last] = [indexAt(command, 2), indexAt(command, 3)];
  if (typeof first !== 'number') return invalid(first);
  if (typeof last !== 'number') return invalid(last);
  return read((view) => {
    const list = collectionAt(view, keyAt(keys, 0), ListValue);
    const { start, end } = rangeOf(list.size, first, last);
    const elementsOf = (source: ListValue): Iterable<Buffer> => take(source.from(start), end - start);
    const streamed = streamedReply(view, list, 'array', end - start, (clone) => bulkReplies(elementsOf(clone)));
    return streamed ?? elementsReply(view, elementsOf(list));
  });
}

function parseLtrim(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const [first, last] = [indexAt(command, 2), indexAt(command, 3)];
  if (typeof first !== 'number') return invalid(first);
  if (typeof last !== 'number') return invalid(last);
  return write((writer) => {
    const { value: list, entry, deadlineMs } = editable(writer, key, ListValue);
    if (!entry) return OK;
    const { start, end } = rangeOf(list.size, first, last);
    const kept = end - start;
    if (!writer.budget.spendElements(Math.min(kept, list.size - kept))) return ELEMENTS_EXCEEDED;
    list.trim(start, end);
    writer.notify('l', 'ltrim', key);
    writer.putOrRemove(key, list, deadlineMs);
    return OK;
  });
}

/** Comparing elements in place is this much faster than copying them. */
const COMPARISONS_PER_ELEMENT = 16;

interface ListSearch {
  readonly end: End;
  /** The number of matches to leave out, and to return. */
  readonly skipped?: number;
  readonly count: number;
  readonly lengthMax?: number;
}

/** The indexes of an element, in the order of the search; null if that exceeds the limit for elements. */
function search(view: KeyspaceView, list: ListValue, element: Buffer, options: ListSearch): readonly number[] | null {
  const { end, skipped = 0, count, lengthMax = Infinity } = options;
  if (!view.budget.hasElementsLeft(list.size / COMPARISONS_PER_ELEMENT)) return null;
  const foundMax = view.budget.isFormat2 ? ELEMENTS_PER_ENTRY_MAX : Infinity;
  const found: number[] = [];
  let [matches, compared] = [0, Math.min(list.size, lengthMax)];
  for (const index of list.indexesOf(element, end, lengthMax)) {
    matches += 1;
    if (matches <= skipped || found.push(index) < Math.min(count, foundMax + 1)) continue;
    compared = end === 'left' ? index + 1 : list.size - index;
    break;
  }
  view.budget.countElements(Math.floor(compared / COMPARISONS_PER_ELEMENT));
  return found.length > foundMax ? null : found;
}

/** Its index, twice, and its part of the log entry. */
const LREM_BYTES_PER_MATCH = 24;

function parseLrem(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const count = indexAt(command, 2);
  if (typeof count !== 'number') return invalid(count);
  return write((writer) => {
    const { value: list, deadlineMs } = editable(writer, key, ListValue);
    const matchesMax = Math.floor((writer.budget.workingBytes ?? Infinity) / LREM_BYTES_PER_MATCH);
    const found = search(writer, list, argumentAt(command, 3), {
      end: count < 0 ? 'right' : 'left',
      count: Math.min(Math.abs(count) || Infinity, matchesMax + 1),
    });
    if (!found || !writer.budget.spendElements(found.length)) return ELEMENTS_EXCEEDED;
    if (found.length > matchesMax) return TOO_MANY_TO_DELETE;
    list.deleteAll(count < 0 ? found : found.toReversed());
    if (found.length > 0) {
      writer.notify('l', 'lrem', key);
      writer.putOrRemove(key, list, deadlineMs);
    }
    return integerReply(found.length);
  });
}

function parseLinsert(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  const side = choiceAt(command, 2, ['BEFORE', 'AFTER']);
  if (!side) return invalid(SYNTAX_ERROR);
  return growingWrite((writer) => {
    const { value: list, entry, deadlineMs } = editable(writer, key, ListValue);
    if (!entry) return integerReply(0);
    const found = search(writer, list, argumentAt(command, 3), { end: 'left', count: 1 });
    if (!found) return ELEMENTS_EXCEEDED;
    const [index] = found;
    if (index === undefined) return integerReply(-1);
    list.insert(side === 'BEFORE' ? index : index + 1, argumentAt(command, 4));
    writer.put(key, list, deadlineMs);
    writer.notify('l', 'linsert', key);
    return integerReply(list.size);
  });
}

const NOT_A_RANK = {
  type: 'error',
  message:
    "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list",
} as const;

const RANK_OUT_OF_RANGE = errorReply(`ERR value is out of range, value must between ${-INT64_MAX} and ${INT64_MAX}`);

function parseLpos(command: CommandArguments, keys: readonly Key[]): Action {
  let [rank, count, lengthMax] = [1, 1, Infinity];
  let isCounted = false;
  for (let at = 3; at < command.length; at += 2) {
    const option = choiceAt(command, at, ['RANK', 'COUNT', 'MAXLEN']);
    if (!option || at + 1 >= command.length) return invalid(SYNTAX_ERROR);
    const given = integerAt(command, at + 1);
    if (given === null) return invalid(NOT_AN_INTEGER);
    const number = clampToSafe(given);
    if (option === 'RANK') {
      if (given === INT64_MIN) return invalid(RANK_OUT_OF_RANGE);
      if (number === 0) return invalid(NOT_A_RANK);
      rank = number;
    } else if (number < 0) {
      return invalid({ type: 'error', message: `ERR ${option} can't be negative` });
    } else if (option === 'COUNT') {
      isCounted = true;
      count = number || Infinity;
    } else lengthMax = number || Infinity;
  }
  const wanted = argumentAt(command, 2);
  return read((view) => {
    const list = collectionAt(view, keyAt(keys, 0), ListValue);
    const found = search(view, list, wanted, { end: rank < 0 ? 'right' : 'left', skipped: Math.abs(rank) - 1, count, lengthMax });
    if (!found) return ELEMENTS_EXCEEDED;
    const indexes = found.map((index) => integerReply(index));
    return isCounted ? arrayReply(indexes) : (indexes[0] ?? NULL);
  });
}

/** Null if the source has no elements. */
function move(writer: KeyspaceWriter, from: Key, to: Key, fromEnd: End, toEnd: End): Reply | null {
  const source = editable(writer, from, ListValue);
  if (source.entry && source.entry.type !== 'list') return WRONG_TYPE;
  const element = source.value.at(fromEnd === 'left' ? 0 : source.value.size - 1);
  if (!element) return null;
  const isSame = from.bytes.equals(to.bytes);
  const current = writer.find(to);
  if (current && current.type !== 'list') return WRONG_TYPE;
  if (!writer.budget.spendReplyBytes(element.length)) return REPLY_TOO_LONG;
  source.value.pop(fromEnd);
  const target = isSame ? source : editable(writer, to, ListValue);
  target.value.push(toEnd, element);
  writer.put(to, target.value, target.deadlineMs);
  writer.notify('l', toEnd === 'left' ? 'lpush' : 'rpush', to);
  writer.notify('l', fromEnd === 'left' ? 'lpop' : 'rpop', from);
  if (!isSame) writer.putOrRemove(from, source.value, source.deadlineMs);
  return bulkReply(element);
}

const ENDS = ['LEFT', 'RIGHT'] as const;

function endAt(command: CommandArguments, at: number): End | null {
  const end = choiceAt(command, at, ENDS);
  return end && (end === 'LEFT' ? 'left' : 'right');
}

/** LMOVE and BLMOVE. */
function parseLmove(canWait: boolean): CommandDefinition['parse'] {
  return (command, keys) => {
    const [fromEnd, toEnd] = [endAt(command, 3), endAt(command, 4)];
    return fromEnd && toEnd ? movement(command, keys, fromEnd, toEnd, canWait ? 5 : null) : invalid(SYNTAX_ERROR);
  };
}

/** RPOPLPUSH and BRPOPLPUSH. */
function parseRpoplpush(canWait: boolean): CommandDefinition['parse'] {
  return (command, keys) => movement(command, keys, 'right', 'left', canWait ? 3 : null);
}

function movement(command: CommandArguments, keys: readonly Key[], fromEnd: End, toEnd: End, timeoutAt: number | null): Action {
  const run = (writer: KeyspaceWriter): Reply | null => move(writer, keyAt(keys, 0), keyAt(keys, 1), fromEnd, toEnd);
  if (timeoutAt === null) return rearrangingWrite((writer) => run(writer) ?? NULL);
  const timeoutMs = parseTimeout(argumentAt(command, timeoutAt));
  if (typeof timeoutMs !== 'number') return invalid(timeoutMs);
  return blocking({ type: 'list', timeoutMs, keys: keys.slice(0, 1), nothing: NULL }, true, (writer) => run(writer) ?? BLOCKED);
}

/** BLPOP and BRPOP. */
function parseBlockingPop(end: End): CommandDefinition['parse'] {
  return (command, keys) => {
    const timeoutMs = parseTimeout(argumentAt(command, command.length - 1));
    if (typeof timeoutMs !== 'number') return invalid(timeoutMs);
    return blocking({ type: 'list', timeoutMs, nothing: NULL_ARRAY }, false, (writer) =>
      popFirst(writer, keys, end, 1, (key, elements) => arrayReply([bulkReply(key.bytes), elements[0] ?? NULL])),
    );
  };
}

/** Pops from the first key that has elements. Keys after it may have values of any type, as in Redis. */
function popFirst(
  writer: KeyspaceWriter,
  keys: readonly Key[],
  end: End,
  count: number,
  reply: (key: Key, elements: readonly Reply[]) => Reply,
): Reply {
  for (const key of keys) {
    const entry = writer.find(key);
    if (!entry) continue;
    if (entry.type !== 'list') return WRONG_TYPE;
    const popped = pop(writer, key, end, count);
    return popped.type === 'array' ? reply(key, popped.items) : popped;
  }
  return BLOCKED;
}

/** LMPOP and BLMPOP. */
function parseLmpop(canWait: boolean): CommandDefinition['parse'] {
  return (command, keys) => {
    const first = canWait ? 2 : 1;
    const timeoutMs = canWait ? parseTimeout(argumentAt(command, 1)) : 0;
    if (typeof timeoutMs !== 'number') return invalid(timeoutMs);
    const options = parseMpopOptions(command, first, ENDS);
    if ('type' in options) return invalid(options);
    const end = options.choice === 'LEFT' ? 'left' : 'right';
    const run = (writer: KeyspaceWriter): Reply =>
      popFirst(writer, keys, end, options.count, (key, elements) => arrayReply([bulkReply(key.bytes), arrayReply(elements)]));
    if (canWait) return blocking({ type: 'list', timeoutMs, nothing: NULL_ARRAY }, false, run);
    return write((writer) => {
      const reply = run(writer);
      return reply === BLOCKED ? NULL_ARRAY : reply;
    });
  };
}

/** The end of LMPOP and ZMPOP: `numkeys key [key …] <choice> [COUNT count]`. */
export function parseMpopOptions<Choice extends string>(
  command: CommandArguments,
  first: number,
  choices: readonly Choice[],
): { readonly choice: Choice; readonly count: number } | Reply {
  const keyCount = countAt(command, first, 1);
  if (keyCount === null) return { type: 'error', message: 'ERR numkeys should be greater than 0' };
  const at = first + 1 + keyCount;
  const choice = at < command.length ? choiceAt(command, at, choices) : null;
  if (!choice) return SYNTAX_ERROR;
  if (at + 1 === command.length) return { choice, count: 1 };
  if (at + 3 !== command.length || optionAt(command, at + 1) !== 'COUNT') return SYNTAX_ERROR;
  const count = countAt(command, at + 2, 1);
  return count === null ? { type: 'error', message: 'ERR count should be greater than 0' } : { choice, count };
}

const BLOCKING = ['write', 'blocking'];
const BLOCKING_POP = ['write', 'blocking'];
const BLOCKING_GROW = ['write', 'denyoom', 'blocking'];
const BLOCKING_KEYS = [1, -2, 1] as const;

// prettier-ignore
export const listCommands = dataCommands('list', [
  { name: 'lpush', syntax: 'key element...', since: '1.0.0', summary: 'Adds elements at the head of a list',
    opcode: 96, arity: -3, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'list', parse: parsePush('left'),
    direct: directAddition('list', parsePush('left')) },
  { name: 'rpush', syntax: 'key element...', since: '1.0.0', summary: 'Adds elements at the tail of a list',
    opcode: 97, arity: -3, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'list', parse: parsePush('right'),
    direct: directAddition('list', parsePush('right')) },
  { name: 'lpushx', syntax: 'key element...', since: '2.2.0', summary: 'Adds elements at the head of a list that exists',
    opcode: 98, arity: -3, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'list', parse: parsePush('left', true) },
  { name: 'rpushx', syntax: 'key element...', since: '2.2.0', summary: 'Adds elements at the tail of a list that exists',
    opcode: 99, arity: -3, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'list', parse: parsePush('right', true) },
  { name: 'lpop', syntax: 'key [count:int]', since: '1.0.0', summary: 'Takes elements from the head of a list',
    opcode: 100, arity: -2, flags: FAST_WRITE, keys: ONE_KEY, valueType: 'list', parse: parsePop('left') },
  { name: 'rpop', syntax: 'key [count:int]', since: '1.0.0', summary: 'Takes elements from the tail of a list',
    opcode: 101, arity: -2, flags: FAST_WRITE, keys: ONE_KEY, valueType: 'list', parse: parsePop('right') },
  { name: 'llen', syntax: 'key', since: '1.0.0', summary: 'Counts the elements of a list',
    opcode: 102, arity: 2, flags: FAST_READ, keys: ONE_KEY, access: '-', valueType: 'list', parse: parseLlen },
  { name: 'lindex', syntax: 'key index:int', since: '1.0.0', summary: 'Reads the element at a position of a list',
    opcode: 103, arity: 3, flags: READ, keys: ONE_KEY, valueType: 'list', parse: parseLindex },
  { name: 'lset', syntax: 'key index:int element', since: '1.0.0', summary: 'Replaces the element at a position of a list',
    opcode: 104, arity: 4, flags: GROW, keys: ONE_KEY, access: 'W', valueType: 'list', parse: parseLset },
  { name: 'lrange', syntax: 'key start:int stop:int', since: '1.0.0',
    summary: 'Reads the elements between two positions of a list',
    opcode: 105, arity: 4, flags: READ, keys: ONE_KEY, valueType: 'list', parse: parseLrange },
  { name: 'ltrim', syntax: 'key start:int stop:int', since: '1.0.0',
    summary: 'Keeps only the elements between two positions of a list',
    opcode: 106, arity: 4, flags: WRITE, keys: ONE_KEY, access: 'W', valueType: 'list', parse: parseLtrim },
  { name: 'lrem', syntax: 'key count:int element', since: '1.0.0', summary: 'Removes the elements of a list that equal a value',
    opcode: 107, arity: 4, flags: WRITE, keys: ONE_KEY, access: 'W', valueType: 'list', parse: parseLrem },
  { name: 'linsert', syntax: 'key (BEFORE | AFTER) pivot element', since: '2.2.0',
    summary: 'Adds an element next to another one in a list',
    opcode: 108, arity: 5, flags: GROW, keys: ONE_KEY, access: 'W', valueType: 'list', parse: parseLinsert },
  { name: 'lpos', syntax: 'key element [RANK:rank:int] [COUNT:num-matches:int] [MAXLEN:len:int]', since: '6.0.6',
    summary: 'Finds the positions of a value in a list',
    opcode: 109, arity: -3, flags: READ, keys: ONE_KEY, valueType: 'list', parse: parseLpos },
  { name: 'lmove', syntax: 'source:key destination:key (LEFT | RIGHT) (LEFT | RIGHT)', since: '6.2.0',
    summary: 'Takes an element from one end of a list, and adds it to a list',
    opcode: 110, arity: 5, flags: GROW, keys: TWO_KEYS, access: 'RW W', parse: parseLmove(false) },
  { name: 'rpoplpush', syntax: 'source:key destination:key', since: '1.2.0',
    summary: 'Moves the last element of a list to the head of a list',
    opcode: 111, arity: 3, flags: GROW, keys: TWO_KEYS, access: 'RW W', parse: parseRpoplpush(false) },
  { name: 'lmpop', syntax: 'numkeys:int key... (LEFT | RIGHT) [COUNT:count:int]', since: '7.0.0',
    summary: 'Takes elements from the first of several lists that has any',
    opcode: 112, arity: -4, flags: WRITE, keys: countedKeys(1), parse: parseLmpop(false) },
  { name: 'blpop', syntax: 'key... timeout:float', since: '2.0.0',
    summary: 'Takes the first element of a list, and waits if all lists are empty',
    opcode: 113, arity: -3, flags: BLOCKING_POP, keys: BLOCKING_KEYS, parse: parseBlockingPop('left') },
  { name: 'brpop', syntax: 'key... timeout:float', since: '2.0.0',
    summary: 'Takes the last element of a list, and waits if all lists are empty',
    opcode: 114, arity: -3, flags: BLOCKING_POP, keys: BLOCKING_KEYS, parse: parseBlockingPop('right') },
  { name: 'blmove', syntax: 'source:key destination:key (LEFT | RIGHT) (LEFT | RIGHT) timeout:float', since: '6.2.0',
    summary: 'Like LMOVE, but waits for an element',
    opcode: 115, arity: 6, flags: BLOCKING_GROW, keys: TWO_KEYS, access: 'RW W', parse: parseLmove(true) },
  { name: 'brpoplpush', syntax: 'source:key destination:key timeout:float', since: '2.2.0',
    summary: 'Like RPOPLPUSH, but waits for an element',
    opcode: 116, arity: 4, flags: BLOCKING_GROW, keys: TWO_KEYS, access: 'RW W', parse: parseRpoplpush(true) },
  { name: 'blmpop', syntax: 'timeout:float numkeys:int key... (LEFT | RIGHT) [COUNT:count:int]', since: '7.0.0',
    summary: 'Like LMPOP, but waits for an element',
    opcode: 117, arity: -5, flags: BLOCKING, keys: countedKeys(2), parse: parseLmpop(true) },
]);
