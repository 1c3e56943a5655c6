/** Commands on ranges of sorted sets: ZRANGE and its family, ZRANGESTORE, ZCOUNT, ZREMRANGEBYSCORE … */
import { bulkReply, errorReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { FAST_READ, GROW, ONE_KEY, READ, TWO_KEYS, WRITE } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { growingWrite, invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, CommandDefinition } from '../../../storage/keyspace/commands/command.ts';
import { SYNTAX_ERROR, WRONG_TYPE } from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { SortedSetValue } from '../../../storage/keyspace/values/sorted-set.ts';
import type { Scored } from '../../../storage/keyspace/values/sorted-set.ts';
import { choiceAt, collectionAt, editable, indexAt, take, store, streamedReply } from './collections.ts';
import { parseRange } from './score-ranges.ts';
import type { FindRange, RangeKind } from './score-ranges.ts';
import { scoredReply, scoreReply } from './scores.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';
import { storedLimit } from './result-limits.ts';

/** ZCOUNT and ZLEXCOUNT. */
function parseZcount(kind: RangeKind): CommandDefinition['parse'] {
  return (command, keys) => {
    const find = parseRange(kind, command, 2, 3);
    if (typeof find !== 'function') return invalid(find);
    return read((view) => {
      const { start, end } = find(collectionAt(view, keyAt(keys, 0), SortedSetValue));
      return integerReply(end - start);
    });
  };
}

interface RangeOptions {
  readonly find: FindRange;
  readonly isReversed: boolean;
  readonly offset: number;
  /** Infinity: no limit. */
  readonly count: number;
  readonly withScores: boolean;
}

const LIMIT_WITHOUT_RANGE = errorReply('ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX');
const SCORES_WITH_MEMBERS = errorReply('ERR syntax error, WITHSCORES not supported in combination with BYLEX');

/** What the command's name determines; null if it is an option, as in ZRANGE. */
interface RangeForm {
  readonly kind: RangeKind | null;
  readonly isReversed: boolean | null;
  readonly canHaveScores: boolean;
}

/** @param first the position of the lower limit */
function parseRangeOptions(command: CommandArguments, first: number, form: RangeForm): RangeOptions | Reply {
  let kind = form.kind ?? 'index';
  let isReversed = form.isReversed ?? false;
  let [offset, count] = [0, Infinity];
  let [withScores, hasLimit] = [false, false];
  for (let at = first + 2; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (option === 'WITHSCORES' && form.canHaveScores) withScores = true;
    else if (option === 'LIMIT' && at + 2 < command.length && form.kind !== 'index') {
      const [skipped, limit] = [indexAt(command, at + 1), indexAt(command, at + 2)];
      if (typeof skipped !== 'number') return skipped;
      if (typeof limit !== 'number') return limit;
      [offset, count, hasLimit] = [skipped, limit < 0 ? Infinity : limit, true];
      at += 2;
    } else if (option === 'BYSCORE' && form.kind === null) kind = 'score';
    else if (option === 'BYLEX' && form.kind === null) kind = 'member';
    else if (option === 'REV' && form.isReversed === null) isReversed = true;
    else return SYNTAX_ERROR;
  }
  if (hasLimit && kind === 'index') return LIMIT_WITHOUT_RANGE;
  if (withScores && kind === 'member') return SCORES_WITH_MEMBERS;
  // A reversed range of scores or members starts with the upper limit.
  const isHighFirst = isReversed && kind !== 'index';
  const find = parseRange(kind, command, isHighFirst ? first + 1 : first, isHighFirst ? first : first + 1);
  return typeof find === 'function' ? { find, isReversed, offset, count, withScores } : find;
}

/** The members of a range, their number, and the rank of the first. */
function membersIn(
  set: SortedSetValue,
  { find, isReversed, offset, count }: RangeOptions,
): { readonly size: number; readonly first: number; readonly members: Iterable<Scored> } {
  const range = find(set);
  const size = offset < 0 ? 0 : Math.min(count, Math.max(0, range.end - range.start - offset));
  const first = isReversed ? range.end - 1 - offset : range.start + offset;
  return { size, first, members: take(set.from(first, isReversed), size) };
}

/** For an index range, the reversed order counts indexes from the end. */
function reversedIndexes(options: RangeOptions, kindIsIndex: boolean): RangeOptions {
  if (!options.isReversed || !kindIsIndex) return options;
  return {
    ...options,
    find: (set) => {
      const { start, end } = options.find(set);
      return { start: set.size - end, end: set.size - start };
    },
  };
}

function isIndexRange(command: CommandArguments, first: number, form: RangeForm): boolean {
  if (form.kind !== null) return form.kind === 'index';
  for (let at = first + 2; at < command.length; at += 1) if (choiceAt(command, at, ['BYSCORE', 'BYLEX'])) return false;
  return true;
}

/** ZRANGE and its older forms. */
function parseZrange(kind: RangeKind | null, isReversed: boolean | null): CommandDefinition['parse'] {
  const form = { kind, isReversed, canHaveScores: kind !== 'member' };
  return (command, keys) => {
    const parsed = parseRangeOptions(command, 2, form);
    if ('type' in parsed) return invalid(parsed);
    const options = reversedIndexes(parsed, isIndexRange(command, 2, form));
    return read((view) => {
      const set = collectionAt(view, keyAt(keys, 0), SortedSetValue);
      const { size, first, members } = membersIn(set, options);
      const { withScores, isReversed: isBackwards } = options;
      const streamed = streamedReply(view, set, withScores ? 'pairs' : 'array', size, function* (clone) {
        for (const { member, score } of take(clone.from(first, isBackwards), size)) {
          yield bulkReply(member);
          if (withScores) yield scoreReply(score);
        }
      });
      return streamed ?? scoredReply(view, members, withScores);
    });
  };
}

function parseZrangestore(command: CommandArguments, keys: readonly Key[]): Action {
  const form = { kind: null, isReversed: null, canHaveScores: false };
  const parsed = parseRangeOptions(command, 3, form);
  if ('type' in parsed) return invalid(parsed);
  const options = reversedIndexes(parsed, isIndexRange(command, 3, form));
  const [target, source] = [keyAt(keys, 0), keyAt(keys, 1)];
  return growingWrite((writer) => {
    const entry = writer.find(source);
    if (entry && entry.type !== 'zset') return WRONG_TYPE;
    const { size, members } = membersIn(collectionAt(writer, source, SortedSetValue), options);
    if (!writer.budget.spendElements(size)) return ELEMENTS_EXCEEDED;
    const result = new SortedSetValue(writer.pages);
    const fits = storedLimit(writer);
    for (const { member, score } of members) {
      result.set(member, score);
      if (!fits(result.length)) return writer.budget.noRoomForResult;
    }
    return store(writer, target, result, 'z', 'zrangestore');
  });
}

/** ZREMRANGEBYRANK, ZREMRANGEBYSCORE and ZREMRANGEBYLEX. */
function parseZremrange(kind: RangeKind, event: string): CommandDefinition['parse'] {
  return (command, keys) => {
    const key = keyAt(keys, 0);
    const find = parseRange(kind, command, 2, 3);
    if (typeof find !== 'function') return invalid(find);
    return write((writer) => {
      const { value: set, deadlineMs } = editable(writer, key, SortedSetValue);
      const { start, end } = find(set);
      if (!writer.budget.spendElements(writer.budget.isFormat2 ? end - start : set.searchesToDelete(end - start)))
        return ELEMENTS_EXCEEDED;
      if (end > start) {
        set.deleteRange(start, end);
        writer.notify('z', event, key);
        writer.putOrRemove(key, set, deadlineMs);
      }
      return integerReply(end - start);
    });
  };
}

// prettier-ignore
export const sortedSetRangeCommands = dataCommands('sorted-set', [
  { name: 'zcount', syntax: 'key min:float max:float', since: '2.0.0', summary: 'Counts the members between two scores',
    opcode: 166, arity: 4, flags: FAST_READ, keys: ONE_KEY, valueType: 'zset', parse: parseZcount('score') },
  { name: 'zlexcount', syntax: 'key min max', since: '2.8.9', summary: 'Counts the members between two names',
    opcode: 167, arity: 4, flags: FAST_READ, keys: ONE_KEY, valueType: 'zset', parse: parseZcount('member') },
  { name: 'zrange', syntax: 'key start stop [BYSCORE | BYLEX] [REV] [LIMIT:(offset:int count:int)] [WITHSCORES]',
    since: '1.2.0', summary: 'Reads the members between two positions, scores or names',
    opcode: 170, arity: -4, flags: READ, keys: ONE_KEY, valueType: 'zset', parse: parseZrange(null, null) },
  { name: 'zrevrange', syntax: 'key start:int stop:int [WITHSCORES]', since: '1.2.0',
    summary: 'Reads the members between two positions, counted from the highest score',
    opcode: 171, arity: -4, flags: READ, keys: ONE_KEY, valueType: 'zset', parse: parseZrange('index', true) },
  { name: 'zrangebyscore', syntax: 'key min:float max:float [WITHSCORES] [LIMIT:(offset:int count:int)]', since: '1.0.5',
    summary: 'Reads the members between two scores, lowest first',
    opcode: 172, arity: -4, flags: READ, keys: ONE_KEY, valueType: 'zset', parse: parseZrange('score', false) },
  { name: 'zrevrangebyscore', syntax: 'key max:float min:float [WITHSCORES] [LIMIT:(offset:int count:int)]', since: '2.2.0',
    summary: 'Reads the members between two scores, highest first',
    opcode: 173, arity: -4, flags: READ, keys: ONE_KEY, valueType: 'zset', parse: parseZrange('score', true) },
  { name: 'zrangebylex', syntax: 'key min max [LIMIT:(offset:int count:int)]', since: '2.8.9',
    summary: 'Reads the members between two names, in byte order',
    opcode: 174, arity: -4, flags: READ, keys: ONE_KEY, valueType: 'zset', parse: parseZrange('member', false) },
  { name: 'zrevrangebylex', syntax: 'key max min [LIMIT:(offset:int count:int)]', since: '2.8.9',
    summary: 'Reads the members between two names, in reverse byte order',
    opcode: 175, arity: -4, flags: READ, keys: ONE_KEY, valueType: 'zset', parse: parseZrange('member', true) },
  { name: 'zrangestore', syntax: 'dst:key src:key min max [BYSCORE | BYLEX] [REV] [LIMIT:(offset:int count:int)]',
    since: '6.2.0', summary: 'Stores the result of ZRANGE',
    opcode: 176, arity: -5, flags: GROW, keys: TWO_KEYS, access: 'W R', parse: parseZrangestore },
  { name: 'zremrangebyrank', syntax: 'key start:int stop:int', since: '2.0.0',
    summary: 'Removes the members between two positions',
    opcode: 177, arity: 4, flags: WRITE, keys: ONE_KEY, access: 'W', valueType: 'zset',
    parse: parseZremrange('index', 'zremrangebyrank') },
  { name: 'zremrangebyscore', syntax: 'key min:float max:float', since: '1.2.0',
    summary: 'Removes the members between two scores',
    opcode: 178, arity: 4, flags: WRITE, keys: ONE_KEY, access: 'W', valueType: 'zset',
    parse: parseZremrange('score', 'zremrangebyscore') },
  { name: 'zremrangebylex', syntax: 'key min max', since: '2.8.9', summary: 'Removes the members between two names',
    opcode: 179, arity: 4, flags: WRITE, keys: ONE_KEY, access: 'W', valueType: 'zset',
    parse: parseZremrange('member', 'zremrangebylex') },
]);
