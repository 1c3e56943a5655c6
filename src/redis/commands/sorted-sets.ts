/** Commands on sorted sets. */
import { arrayReply, bulkReply, errorReply, integerReply, NULL, NULL_ARRAY } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { argumentAt, optionAt } from '../../store/arguments.ts';
import { countedKeys, FAST_GROW, FAST_READ, FAST_WRITE, ONE_KEY, READ, WRITE } from '../command-row.ts';
import type { Row } from '../command-row.ts';
import { BLOCKED, blocking, growingWrite, invalid, keyAt, read, write } from '../../store/command.ts';
import type { Action, CommandArguments, CommandDefinition, KeyspaceWriter } from '../../store/command.ts';
import { NOT_A_FLOAT, NOT_POSITIVE, REPLY_TOO_LONG, SYNTAX_ERROR, WRONG_TYPE } from '../../store/errors.ts';
import { hashOf } from '../../store/key.ts';
import type { Key } from '../../store/key.ts';
import { SortedSetValue } from '../../store/values/sorted-set.ts';
import type { Scored } from '../../store/values/sorted-set.ts';
import { choiceAt, collectionAt, countAt, editable, indexAt, parseCollectionScan, parseFloat64, take } from './collections.ts';
import type { Scannable } from './collections.ts';
import { parseMpopOptions } from './lists.ts';
import { scoredReply, scoreReply, scoreText } from './scores.ts';
import { drawRanks, repeatedly } from './sets.ts';
import { parseTimeout } from './timeout.ts';
import { ELEMENTS_EXCEEDED } from '../../store/format-2/limits.ts';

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
    const removed = command.slice(2).filter((member) => set.delete(member) !== undefined).length;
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
      const scores = command.slice(2).map((member) => set.score(member));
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
  const popped = [...take(set.from(side === 'MIN' ? 0 : set.size - 1, side === 'MAX'), count)];
  const pairs: (readonly [Reply, Reply])[] = [];
  for (const { member, score } of popped) {
    if (!writer.budget.spendReplyBytes(member.length, 2)) return null;
    pairs.push([bulkReply(Buffer.from(member)), scoreReply(score)]);
  }
  for (const { member } of popped) set.delete(member);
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
    return scoredReply(view, ranks ? ranks.map((rank) => set.at(rank)) : set.from(), withScores);
  });
}

function parseZscan(command: CommandArguments, keys: readonly Key[]): Action {
  return parseCollectionScan(command, (view, position) => {
    const set = collectionAt(view, keyAt(keys, 0), SortedSetValue);
    return { isPacked: set.packed !== null, elements: scannable(set.byPosition(position)) };
  });
}

function* scannable(members: Iterable<Scored>): Generator<Scannable, void, undefined> {
  for (const { member, score } of members)
    yield { position: hashOf(member), name: member, rest: Buffer.from(scoreText(score), 'latin1') };
}

const SORTED_SET = ['sortedset'];
const BLOCKING_SET = ['sortedset', 'blocking'];
const BLOCKING = ['write', 'blocking'];
const FAST_BLOCKING = ['write', 'fast', 'blocking'];
const KEYS_BEFORE_TIMEOUT = [1, -2, 1] as const;

export const sortedSetCommands: readonly Row[] = [
  [160, 'zadd', -4, FAST_GROW, SORTED_SET, ONE_KEY, 'zset', parseZadd],
  [161, 'zincrby', 4, FAST_GROW, SORTED_SET, ONE_KEY, 'zset', parseZincrby],
  [162, 'zrem', -3, FAST_WRITE, SORTED_SET, ONE_KEY, 'zset', parseZrem],
  [163, 'zscore', 3, FAST_READ, SORTED_SET, ONE_KEY, 'zset', parseZscore(false)],
  [164, 'zmscore', -3, FAST_READ, SORTED_SET, ONE_KEY, 'zset', parseZscore(true)],
  [165, 'zcard', 2, FAST_READ, SORTED_SET, ONE_KEY, 'zset', parseZcard],
  [168, 'zrank', -3, FAST_READ, SORTED_SET, ONE_KEY, 'zset', parseZrank(false)],
  [169, 'zrevrank', -3, FAST_READ, SORTED_SET, ONE_KEY, 'zset', parseZrank(true)],
  [180, 'zpopmin', -2, FAST_WRITE, SORTED_SET, ONE_KEY, 'zset', parseZpop('MIN')],
  [181, 'zpopmax', -2, FAST_WRITE, SORTED_SET, ONE_KEY, 'zset', parseZpop('MAX')],
  [182, 'bzpopmin', -3, FAST_BLOCKING, BLOCKING_SET, KEYS_BEFORE_TIMEOUT, null, parseBzpop('MIN')],
  [183, 'bzpopmax', -3, FAST_BLOCKING, BLOCKING_SET, KEYS_BEFORE_TIMEOUT, null, parseBzpop('MAX')],
  [184, 'zmpop', -4, WRITE, SORTED_SET, countedKeys(1), null, parseZmpop(false)],
  [185, 'bzmpop', -5, BLOCKING, BLOCKING_SET, countedKeys(2), null, parseZmpop(true)],
  [186, 'zrandmember', -2, READ, SORTED_SET, ONE_KEY, 'zset', parseZrandmember],
  [187, 'zscan', -3, READ, SORTED_SET, ONE_KEY, 'zset', parseZscan],
];
