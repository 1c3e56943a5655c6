/** Commands on sorted sets. */
import { arrayReply, bulkReply, errorReply, integerReply, NULL, NULL_ARRAY } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { countedKeys, FAST_GROW, FAST_READ, FAST_WRITE, ONE_KEY, READ, WRITE } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { BLOCKED, blocking, growingWrite, invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import type {
  Action,
  CommandArguments,
  CommandDefinition,
  KeyspaceView,
  KeyspaceWriter,
} from '../../../storage/keyspace/commands/command.ts';
import {
  NOT_A_FLOAT,
  NOT_POSITIVE,
  REPLY_TOO_LONG,
  SYNTAX_ERROR,
  WRONG_TYPE,
} from '../../../storage/keyspace/commands/errors.ts';
import { hashOf } from '../../../storage/keyspace/keys/key.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { SortedSetValue } from '../../../storage/keyspace/values/sorted-set.ts';
import type { Scanned, Scored } from '../../../storage/keyspace/values/sorted-set.ts';
import {
  choiceAt,
  collectionAt,
  countAt,
  editable,
  indexAt,
  parseCollectionScan,
  parseFloat64,
  take,
  mapped,
} from './collections.ts';
import type { Scannable } from './collections.ts';
import { parseMpopOptions } from './lists.ts';
import { scoredReply, scoreReply, scoreText } from './scores.ts';
import { drawRanks, repeatedly } from './sets.ts';
import { parseTimeout } from './timeout.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';
import { withNewOptions } from './new-options.ts';
import { directAddition } from './direct-collections.ts';

const NOT_A_NUMBER = errorReply('ERR resulting score is not a number (NaN)');
const OPTIONS_CLASH = errorReply('ERR GT, LT, and/or NX options at the same time are not compatible');
const XX_AND_NX = errorReply('ERR XX and NX options at the same time are not compatible');
const ONE_INCREMENT = errorReply('ERR INCR option supports a single increment-element pair');

type AddOption = 'NX' | 'XX' | 'GT' | 'LT' | 'CH' | 'INCR';
const ADD_OPTIONS: readonly AddOption[] = ['NX', 'XX', 'GT', 'LT', 'CH', 'INCR'];

function parseZadd(command: CommandArguments, keys: readonly Key[]): Action {
  const options = new Set<AddOption>();
  let first = 2;
  for (let option = choiceAt(command, first, ADD_OPTIONS); option; option = choiceAt(command, first, ADD_OPTIONS)) {
    options.add(option);
    first += 1;
  }
  const count = (command.length - first) / 2;
  if (count === 0 || !Number.isInteger(count)) return invalid(SYNTAX_ERROR);
  if (options.has('NX') && options.has('XX')) return invalid(XX_AND_NX);
  if ([options.has('GT'), options.has('LT'), options.has('NX')].filter(Boolean).length > 1) return invalid(OPTIONS_CLASH);
  if (options.has('INCR') && count > 1) return invalid(ONE_INCREMENT);
  const given: Scored[] = [];
  for (let at = first; at < command.length; at += 2) {
    const score = parseFloat64(argumentAt(command, at));
    if (score === null) return invalid(NOT_A_FLOAT);
    given.push({ score, member: argumentAt(command, at + 1) });
  }
  return growingWrite((writer) => add(writer, keyAt(keys, 0), given, options));
}

function parseZincrby(command: CommandArguments, keys: readonly Key[]): Action {
  const score = parseFloat64(argumentAt(command, 2));
  if (score === null) return invalid(NOT_A_FLOAT);
  const given = [{ score, member: argumentAt(command, 3) }];
  return growingWrite((writer) => add(writer, keyAt(keys, 0), given, new Set(['INCR'])));
}

/** @param given scores, or the amounts to add for INCR */
export function add(writer: KeyspaceWriter, key: Key, given: readonly Scored[], options: ReadonlySet<AddOption>): Reply {
  const { value: set, deadlineMs } = editable(writer, key, SortedSetValue);
  if (given.length > 1) set.expect(given.map(({ member }) => member));
  const isIncrement = options.has('INCR');
  let [added, updated] = [0, 0];
  let last: number | null = null;
  for (const { member, score: amount } of given) {
    const before = set.score(member);
    const score = isIncrement ? (before ?? 0) + amount : amount;
    if (Number.isNaN(score)) return NOT_A_NUMBER;
    last = null;
    if (before === undefined ? options.has('XX') : options.has('NX')) continue;
    if (before !== undefined && ((options.has('GT') && score <= before) || (options.has('LT') && score >= before))) continue;
    last = score;
    if (before === score) continue;
    set.set(member, score);
    if (before === undefined) added += 1;
    else updated += 1;
  }
  if (added + updated > 0) {
    writer.put(key, set, deadlineMs);
    writer.notify('z', isIncrement ? 'zincr' : 'zadd', key);
  }
  if (isIncrement) return last === null ? NULL : scoreReply(last);
  return integerReply(options.has('CH') ? added + updated : added);
}

function parseZrem(command: CommandArguments, keys: readonly Key[]): Action {
  const key = keyAt(keys, 0);
  return write((writer) => {
    const { value: set, deadlineMs } = editable(writer, key, SortedSetValue);
    const members = command.slice(2);
    set.expect(members);
    const removed = members.filter((member) => set.delete(member) !== undefined).length;
    if (removed > 0) {
      writer.notify('z', 'zrem', key);
      writer.putOrRemove(key, set, deadlineMs);
    }
    return integerReply(removed);
  });
}

/** ZSCORE and ZMSCORE. */
function parseZscore(isMany: boolean): CommandDefinition['parse'] {
  return (command, keys) =>
    read((view) => {
      const set = collectionAt(view, keyAt(keys, 0), SortedSetValue);
      const members = command.slice(2);
      set.expect(members);
      const scores = members.map((member) => set.score(member));
      const replies = scores.map((score) => (score === undefined ? NULL : scoreReply(score)));
      return isMany ? arrayReply(replies) : (replies[0] ?? NULL);
    });
}

function parseZcard(_command: CommandArguments, keys: readonly Key[]): Action {
  return read((view) => integerReply(collectionAt(view, keyAt(keys, 0), SortedSetValue).size));
}

/** ZRANK and ZREVRANK. */
function parseZrank(isReversed: boolean): CommandDefinition['parse'] {
  return (command, keys) => {
    const withScore = command.length > 3;
    if (command.length > 4 || (withScore && optionAt(command, 3) !== 'WITHSCORE')) return invalid(SYNTAX_ERROR);
    return read((view) => {
      const set = collectionAt(view, keyAt(keys, 0), SortedSetValue);
      const member = argumentAt(command, 2);
      const before = set.rankOf(member);
      if (before === undefined) return withScore ? NULL_ARRAY : NULL;
      const rank = integerReply(isReversed ? set.size - 1 - before : before);
      return withScore ? arrayReply([rank, scoreReply(set.score(member) ?? 0)]) : rank;
    });
  };
}

type Side = 'MIN' | 'MAX';

/** Removes up to `count` members from one side. Returns null, without removing any, if they don't fit into the reply. */
function pop(writer: KeyspaceWriter, key: Key, side: Side, count: number): readonly (readonly [Reply, Reply])[] | null {
  const { value: set, deadlineMs } = editable(writer, key, SortedSetValue);
  const popped: Buffer[] = [];
  const pairs: (readonly [Reply, Reply])[] = [];
  for (const { member, score } of take(set.from(side === 'MIN' ? 0 : set.size - 1, side === 'MAX'), count)) {
    if (!writer.budget.spendReplyBytes(member.length, 2)) return null;
    const own = set.packed ? Buffer.from(member) : member;
    popped.push(own);
    pairs.push([bulkReply(own), scoreReply(score)]);
  }
  set.expect(popped);
  for (const member of popped) set.delete(member);
  if (popped.length > 0) {
    writer.notify('z', side === 'MIN' ? 'zpopmin' : 'zpopmax', key);
    writer.putOrRemove(key, set, deadlineMs);
  }
  return pairs;
}

/** ZPOPMIN and ZPOPMAX. */
function parseZpop(side: Side): CommandDefinition['parse'] {
  return (command, keys) => {
    const key = keyAt(keys, 0);
    const count = command.length > 2 ? countAt(command, 2) : 1;
    if (count === null) return invalid(NOT_POSITIVE);
    if (command.length > 3) return invalid(SYNTAX_ERROR);
    return write((writer) => {
      const size = Math.min(count, collectionAt(writer, key, SortedSetValue).size);
      if (!writer.budget.spendElements(size)) return ELEMENTS_EXCEEDED;
      const pairs = pop(writer, key, side, count);
      if (!pairs) return REPLY_TOO_LONG;
      return command.length > 2 ? { type: 'pairs', entries: pairs } : arrayReply(pairs.flat());
    });
  };
}

/** Pops from the first key that has members. */
function popFirst(
  writer: KeyspaceWriter,
  keys: readonly Key[],
  side: Side,
  count: number,
  reply: (key: Key, pairs: readonly (readonly [Reply, Reply])[]) => Reply,
): Reply {
  for (const key of keys) {
    const entry = writer.find(key);
    if (!entry) continue;
    if (entry.type !== 'zset') return WRONG_TYPE;
    if (!writer.budget.spendElements(Math.min(count, collectionAt(writer, key, SortedSetValue).size))) return ELEMENTS_EXCEEDED;
    const pairs = pop(writer, key, side, count);
    return pairs ? reply(key, pairs) : REPLY_TOO_LONG;
  }
  return BLOCKED;
}

/** BZPOPMIN and BZPOPMAX. */
function parseBzpop(side: Side): CommandDefinition['parse'] {
  return (command, keys) => {
    const timeoutMs = parseTimeout(argumentAt(command, command.length - 1));
    if (typeof timeoutMs !== 'number') return invalid(timeoutMs);
    return blocking({ type: 'zset', timeoutMs, nothing: NULL_ARRAY }, false, (writer) =>
      popFirst(writer, keys, side, 1, (key, pairs) => arrayReply([bulkReply(key.bytes), ...pairs.flat()])),
    );
  };
}

/** ZMPOP and BZMPOP. */
function parseZmpop(canWait: boolean): CommandDefinition['parse'] {
  return (command, keys) => {
    const timeoutMs = canWait ? parseTimeout(argumentAt(command, 1)) : 0;
    if (typeof timeoutMs !== 'number') return invalid(timeoutMs);
    const options = parseMpopOptions(command, canWait ? 2 : 1, ['MIN', 'MAX']);
    if ('type' in options) return invalid(options);
    const run = (writer: KeyspaceWriter): Reply =>
      popFirst(writer, keys, options.choice, options.count, (key, pairs) =>
        arrayReply([bulkReply(key.bytes), arrayReply(pairs.map((pair) => arrayReply(pair)))]),
      );
    if (canWait) return blocking({ type: 'zset', timeoutMs, nothing: NULL_ARRAY }, false, run);
    return write((writer) => {
      const reply = run(writer);
      return reply === BLOCKED ? NULL_ARRAY : reply;
    });
  };
}

function parseZrandmember(command: CommandArguments, keys: readonly Key[]): Action {
  const count = command.length > 2 ? indexAt(command, 2) : 1;
  if (typeof count !== 'number') return invalid(count);
  const withScores = command.length > 3;
  if (command.length > 4 || (withScores && optionAt(command, 3) !== 'WITHSCORES')) return invalid(SYNTAX_ERROR);
  if (Math.abs(count) > Number.MAX_SAFE_INTEGER / 2) return invalid(errorReply('ERR value is out of range'));
  return read((view) => {
    const set = collectionAt(view, keyAt(keys, 0), SortedSetValue);
    if (command.length === 2) {
      return set.size === 0 ? NULL : bulkReply(set.at(view.draw(set.size)).member);
    }
    if (set.size === 0) return arrayReply([]);
    if (count < 0) {
      return scoredReply(
        view,
        repeatedly(-count, () => set.at(view.draw(set.size))),
        withScores,
      );
    }
    if (count < set.size && !view.budget.spendElements(count)) return ELEMENTS_EXCEEDED;
    if (count < set.size && count > view.budget.collectedItemsMax) return REPLY_TOO_LONG;
    const ranks = count >= set.size ? null : drawRanks(view, set.size, count);
    return scoredReply(view, ranks ? mapped(ranks, (rank) => set.at(rank)) : set.from(), withScores);
  });
}

function parseZscan(command: CommandArguments, keys: readonly Key[], hasNewOptions: boolean): Action {
  return parseCollectionScan(
    command,
    (view, position) => {
      const set = collectionAt(view, keyAt(keys, 0), SortedSetValue);
      return { isPacked: set.packed !== null, elements: scannable(view, set.byPosition(position)) };
    },
    hasNewOptions ? 'NOSCORES' : null,
  );
}

function* scannable(view: KeyspaceView, members: Iterable<Scanned>): Generator<Scannable, void, undefined> {
  for (const { member, score, isDeleted = false } of members)
    yield { position: hashOf(member), name: member, rest: { value: Buffer.from(scoreText(view, score), 'latin1') }, isDeleted };
}

const BLOCKING = ['write', 'blocking'];
const FAST_BLOCKING = ['write', 'fast', 'blocking'];
const KEYS_BEFORE_TIMEOUT = [1, -2, 1] as const;

// prettier-ignore
export const sortedSetCommands = dataCommands('sorted-set', [
  { name: 'zadd', syntax: 'key [NX | XX] [GT | LT] [CH] [INCR] (score:float member)...', since: '1.2.0',
    summary: 'Stores members with their scores in a sorted set',
    opcode: 160, arity: -4, flags: FAST_GROW, keys: ONE_KEY, access: 'W', valueType: 'zset', parse: parseZadd,
    direct: directAddition('zset', parseZadd) },
  { name: 'zincrby', syntax: 'key increment:int member', since: '1.2.0', summary: 'Adds a number to the score of a member',
    opcode: 161, arity: 4, flags: FAST_GROW, keys: ONE_KEY, valueType: 'zset', parse: parseZincrby },
  { name: 'zrem', syntax: 'key member...', since: '1.2.0', summary: 'Removes members from a sorted set',
    opcode: 162, arity: -3, flags: FAST_WRITE, keys: ONE_KEY, access: 'W', valueType: 'zset', parse: parseZrem },
  { name: 'zscore', syntax: 'key member', since: '1.2.0', summary: 'Reads the score of a member',
    opcode: 163, arity: 3, flags: FAST_READ, keys: ONE_KEY, valueType: 'zset', parse: parseZscore(false) },
  { name: 'zmscore', syntax: 'key member...', since: '6.2.0', summary: 'Reads the scores of several members',
    opcode: 164, arity: -3, flags: FAST_READ, keys: ONE_KEY, valueType: 'zset', parse: parseZscore(true) },
  { name: 'zcard', syntax: 'key', since: '1.2.0', summary: 'Counts the members of a sorted set',
    opcode: 165, arity: 2, flags: FAST_READ, keys: ONE_KEY, access: '-', valueType: 'zset', parse: parseZcard },
  { name: 'zrank', syntax: 'key member', since: '2.0.0',
    summary: 'Tells the position of a member, counted from the lowest score',
    opcode: 168, arity: -3, flags: FAST_READ, keys: ONE_KEY, valueType: 'zset', parse: parseZrank(false) },
  { name: 'zrevrank', syntax: 'key member', since: '2.0.0',
    summary: 'Tells the position of a member, counted from the highest score',
    opcode: 169, arity: -3, flags: FAST_READ, keys: ONE_KEY, valueType: 'zset', parse: parseZrank(true) },
  { name: 'zpopmin', syntax: 'key [count:int]', since: '5.0.0', summary: 'Takes the members with the lowest scores',
    opcode: 180, arity: -2, flags: FAST_WRITE, keys: ONE_KEY, valueType: 'zset', parse: parseZpop('MIN') },
  { name: 'zpopmax', syntax: 'key [count:int]', since: '5.0.0', summary: 'Takes the members with the highest scores',
    opcode: 181, arity: -2, flags: FAST_WRITE, keys: ONE_KEY, valueType: 'zset', parse: parseZpop('MAX') },
  { name: 'bzpopmin', syntax: 'key... timeout:float', since: '5.0.0',
    summary: 'Takes the member with the lowest score, and waits if all sorted sets are empty',
    opcode: 182, arity: -3, flags: FAST_BLOCKING, keys: KEYS_BEFORE_TIMEOUT, parse: parseBzpop('MIN') },
  { name: 'bzpopmax', syntax: 'key... timeout:float', since: '5.0.0',
    summary: 'Takes the member with the highest score, and waits if all sorted sets are empty',
    opcode: 183, arity: -3, flags: FAST_BLOCKING, keys: KEYS_BEFORE_TIMEOUT, parse: parseBzpop('MAX') },
  { name: 'zmpop', syntax: 'numkeys:int key... (MIN | MAX) [COUNT:count:int]', since: '7.0.0',
    summary: 'Takes members from the first of several sorted sets that has any',
    opcode: 184, arity: -4, flags: WRITE, keys: countedKeys(1), parse: parseZmpop(false) },
  { name: 'bzmpop', syntax: 'timeout:float numkeys:int key... (MIN | MAX) [COUNT:count:int]', since: '7.0.0',
    summary: 'Like ZMPOP, but waits for a member',
    opcode: 185, arity: -5, flags: BLOCKING, keys: countedKeys(2), parse: parseZmpop(true) },
  { name: 'zrandmember', syntax: 'key [count:int [WITHSCORES]]', since: '6.2.0',
    summary: 'Picks members of a sorted set at random',
    opcode: 186, arity: -2, flags: READ, keys: ONE_KEY, valueType: 'zset', parse: parseZrandmember },
  { name: 'zscan', syntax: 'key cursor:int [MATCH:pattern:pattern] [COUNT:count:int] [NOSCORES]', since: '2.8.0',
    summary: 'Reads a sorted set a page at a time',
    opcode: 187, arity: -3, flags: READ, keys: ONE_KEY, valueType: 'zset', ...withNewOptions(parseZscan) },
]);
