/** ZUNION, ZINTER, ZDIFF and the commands that store their results. The sources may be sets too, whose members have the score 1. */
import { errorReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { countedKeys, GROW, READ } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { growingWrite, invalid, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, KeyspaceView, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import { SYNTAX_ERROR, WRONG_TYPE, REPLY_TOO_LONG } from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { SetValue } from '../../../storage/keyspace/values/set.ts';
import { SortedSetValue } from '../../../storage/keyspace/values/sorted-set.ts';
import type { Scored } from '../../../storage/keyspace/values/sorted-set.ts';
import { choiceAt, countAt, indexAt, intersectionSize, parseFloat64, elementsOf, store, editable } from './collections.ts';
import type { Combination, Members } from './collections.ts';
import { scoredReply } from './scores.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';
import { withNewOptions } from './new-options.ts';
import { combinedBytesMin, isSmallEdit, openSources, repliedLimit, storedLimit } from './result-limits.ts';
import type { ResultLimit } from './result-limits.ts';
import { portions } from '../../../storage/keyspace/values/collection.ts';

type Aggregate = 'SUM' | 'MIN' | 'MAX' | 'COUNT';

const NOT_A_WEIGHT = errorReply('ERR weight value is not a float');

interface Options {
  /** One for each source. */
  readonly weights: readonly number[];
  readonly aggregate: Aggregate;
  readonly withScores: boolean;
}

/** How many keys follow, or the error. */
function keyCountAt(command: CommandArguments, at: number): number | Reply {
  const count = indexAt(command, at);
  if (typeof count !== 'number' || count > 0) return count;
  return errorReply(
    `ERR at least 1 input key is needed for '${argumentAt(command, 0).toString('latin1').toLowerCase()}' command`,
  );
}

function parseOptions(
  command: CommandArguments,
  countIndex: number,
  kind: Combination,
  isStored: boolean,
  hasCount: boolean,
): Options | Reply {
  const keyCount = keyCountAt(command, countIndex);
  if (typeof keyCount !== 'number') return keyCount;
  const first = countIndex + 1 + keyCount;
  if (first > command.length) return SYNTAX_ERROR;
  let weights: readonly number[] = Array.from({ length: keyCount }, () => 1);
  let aggregate: Aggregate = 'SUM';
  let withScores = false;
  for (let at = first; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (option === 'WITHSCORES' && !isStored) withScores = true;
    else if (option === 'WEIGHTS' && kind !== 'difference' && at + keyCount < command.length) {
      const given = command.slice(at + 1, at + 1 + keyCount).map(parseFloat64);
      if (given.includes(null)) return NOT_A_WEIGHT;
      weights = given.map((weight) => weight ?? 0);
      at += keyCount;
    } else if (option === 'AGGREGATE' && kind !== 'difference' && at + 1 < command.length) {
      const chosen = choiceAt(command, at + 1, ['SUM', 'MIN', 'MAX', 'COUNT']);
      if (!chosen || (chosen === 'COUNT' && !hasCount)) return SYNTAX_ERROR;
      aggregate = chosen;
      at += 1;
    } else return SYNTAX_ERROR;
  }
  return { weights, aggregate, withScores };
}

interface Source {
  readonly size: number;
  /** In bytes. */
  readonly length: number;
  readonly value: SortedSetValue | SetValue;
  members(): Iterable<Scored>;
  score(member: Buffer): number | undefined;
}

function sourceOf(value: SortedSetValue | SetValue): Source {
  if (value instanceof SortedSetValue)
    return {
      size: value.size,
      length: value.length,
      value,
      members: () => value.from(),
      score: (member) => value.score(member),
    };
  return {
    size: value.size,
    length: value.length,
    value,
    members: () => scored(value),
    score: (member) => (value.has(member) ? 1 : undefined),
  };
}

function* scored(set: SetValue): Generator<Scored, void, undefined> {
  for (const member of set.from()) yield { member, score: 1 };
}

/** Or the error to reply. */
function sourcesAt(view: KeyspaceView, keys: readonly Key[]): readonly Source[] | Reply {
  const values = openSources(view, keys, (key) => {
    const value = view.find(key)?.value ?? new SortedSetValue(view.pages);
    return value instanceof SortedSetValue || value instanceof SetValue ? value : WRONG_TYPE;
  });
  return 'type' in values ? values : values.map(sourceOf);
}

/** As in Redis, infinities that cancel each other out become 0, and so does an infinite score with the weight 0. */
function orZero(score: number): number {
  return Number.isNaN(score) ? 0 : score;
}

const aggregates: Readonly<Record<Aggregate, (left: number, right: number) => number>> = {
  SUM: (left, right) => orZero(left + right),
  MIN: Math.min,
  MAX: Math.max,
  COUNT: (left, right) => orZero(left + right),
};

/** A union clones a larger first source, which saves adding each member. The clone of a smaller one might keep trees that it doesn't need. */
const UNCLONED_MEMBERS_MAX = 1024;

/** A sorted set has each member in two trees. */
const TREES = 2;

interface WeightedSource extends Source {
  readonly weight: number;
}

/**
 * A sum of three scores depends on their order, and Redis begins with the smallest set. Entries of format 2 keep the order of the
 * keys (rule S16).
 */
function inOrder(
  view: KeyspaceView,
  kind: Combination,
  sources: readonly Source[],
  { weights }: Options,
): readonly WeightedSource[] {
  const all = sources.map((source, at) => ({ ...source, weight: weights[at] ?? 1 }));
  return kind === 'difference' || all.length < 3 || view.budget.isFormat2 ? all : all.sort((one, other) => one.size - other.size);
}

/** Adds a source's score to what the earlier sources have given, if anything. */
function withScore(before: number | undefined, score: number, weight: number, aggregate: Aggregate): number {
  const weighted = orZero((aggregate === 'COUNT' ? 1 : score) * weight);
  return before === undefined ? weighted : aggregates[aggregate](before, weighted);
}

function combinedScore(member: Buffer, sources: readonly WeightedSource[], aggregate: Aggregate): number {
  let combined: number | undefined;
  for (const source of sources) {
    const score = source.score(member);
    if (score !== undefined) combined = withScore(combined, score, source.weight, aggregate);
  }
  return combined ?? 0;
}

/** Whether a member that only this source has keeps its score. */
function keepsScores(weight: number | undefined, aggregate: Aggregate): boolean {
  return weight === 1 && aggregate !== 'COUNT';
}

/** Returns null as soon as the result is known to exceed the limit. */
function combine(
  view: KeyspaceView,
  kind: Combination,
  given: readonly Source[],
  options: Options,
  fits: ResultLimit,
): SortedSetValue | null {
  if (
    !fits(
      TREES *
        combinedBytesMin(
          kind,
          given.map(({ value }) => value),
        ),
    )
  )
    return null;
  const { aggregate } = options;
  const sources = inOrder(view, kind, given, options);
  const [first, ...others] = sources;
  const isCloned = kind === 'union' && first && keepsScores(first.weight, aggregate) && first.size > UNCLONED_MEMBERS_MAX;
  const clone = isCloned && first.value instanceof SortedSetValue ? first.value.temporaryCopy() : null;
  const result = clone ?? new SortedSetValue(view.pages);
  const put = (member: Buffer, score: number): boolean => {
    result.set(member, score);
    return fits(TREES * (result.trees[0]?.bytes ?? 0));
  };
  if (kind === 'union') {
    for (const source of clone ? others : sources) {
      for (const { member, score } of source.members()) {
        const before = source === first ? undefined : result.score(member);
        if (!put(member, withScore(before, score, source.weight, aggregate))) return null;
      }
    }
  } else if (kind === 'difference') {
    for (const { member, score } of first?.members() ?? [])
      if (others.every((other) => other.score(member) === undefined) && !put(member, score)) return null;
  } else for (const member of common(sources)) if (!put(member, combinedScore(member, sources, aggregate))) return null;
  return result;
}

/**
 * See `isSmallEdit`. Nothing changes until all edits are known to fit.
 *
 * @param scoreOf gives the new score of a member of the other sources; null if those members are removed
 */
function combineInPlace(
  writer: KeyspaceWriter,
  key: Key,
  others: readonly Source[],
  scoreOf: ((member: Buffer) => number) | null,
  event: string,
): Reply {
  const { value: set } = editable(writer, key, SortedSetValue);
  const [changed, fits] = [new SortedSetValue(writer.pages), storedLimit(writer)];
  for (const other of others) {
    for (const members of portions(withoutScores(other).from(), ({ length }) => length)) {
      writer.budget.spendElements(members.length * (others.length + 2));
      set.expect(members);
      for (const member of members) {
        const score = scoreOf?.(member);
        if (score !== set.score(member)) changed.set(member, score ?? 0);
      }
      if (!fits(changed.length)) return writer.budget.noRoomForResult;
    }
  }
  if (scoreOf && !writer.budget.spendGeneratedBytes(changed.length)) return writer.budget.noRoomForResult;
  for (const { member, score } of changed.from()) {
    writer.budget.spendElements(TREES);
    if (scoreOf) set.set(member, score);
    else set.delete(member);
  }
  writer.put(key, set, null);
  writer.notify('z', event, key);
  return integerReply(set.size);
}

/** The members that all sources have. */
function* common(sources: readonly Source[]): Generator<Buffer, void, undefined> {
  const [smallest, ...larger] = sources.toSorted((left, right) => left.size - right.size);
  for (const { member } of smallest?.members() ?? [])
    if (larger.every((other) => other.score(member) !== undefined)) yield member;
}

/** ZUNION, ZINTER and ZDIFF. */
function parseCombination(kind: Combination): ReturnType<typeof withNewOptions> {
  return withNewOptions((command, keys, hasNewOptions) => {
    const options = parseOptions(command, 1, kind, false, hasNewOptions);
    if ('type' in options) return invalid(options);
    return read((view) => {
      const sources = sourcesAt(view, keys);
      if ('type' in sources) return sources;
      if (!view.budget.spendElements(elementsOf(kind, sources))) return ELEMENTS_EXCEEDED;
      const result = combine(view, kind, sources, options, repliedLimit(view, TREES));
      return result ? scoredReply(view, result.from(), options.withScores) : REPLY_TOO_LONG;
    });
  });
}

/** ZUNIONSTORE, ZINTERSTORE and ZDIFFSTORE. */
function parseStoredCombination(kind: Combination): ReturnType<typeof withNewOptions> {
  return withNewOptions((command, keys, hasNewOptions) => {
    const options = parseOptions(command, 2, kind, true, hasNewOptions);
    if ('type' in options) return invalid(options);
    const event = argumentAt(command, 0).toString('latin1').toLowerCase();
    return growingWrite((writer) => {
      const sources = sourcesAt(writer, keys.slice(1));
      if ('type' in sources) return sources;
      const [target, sets] = [keyAt(keys, 0), sources.map(({ value }) => value)];
      const at = keys.slice(1).findIndex(({ bytes }) => bytes.equals(target.bytes));
      if (
        sets[at]?.type === 'zset' &&
        keepsScores(options.weights[at], options.aggregate) &&
        isSmallEdit(writer, kind, sets, at)
      ) {
        const ordered = inOrder(writer, kind, sources, options);
        const scoreOf = (member: Buffer): number => combinedScore(member, ordered, options.aggregate);
        return combineInPlace(writer, target, sources.toSpliced(at, 1), kind === 'union' ? scoreOf : null, event);
      }
      if (!writer.budget.spendElements(elementsOf(kind, sources))) return ELEMENTS_EXCEEDED;
      const result = combine(writer, kind, sources, options, storedLimit(writer));
      return result ? store(writer, target, result, 'z', event) : writer.budget.noRoomForResult;
    });
  });
}

function parseZintercard(command: CommandArguments, keys: readonly Key[]): Action {
  const keyCount = keyCountAt(command, 1);
  if (typeof keyCount !== 'number') return invalid(keyCount);
  if (keyCount > command.length - 2) return invalid(SYNTAX_ERROR);
  let limit = 0;
  for (let at = 2 + keyCount; at < command.length; at += 2) {
    if (optionAt(command, at) !== 'LIMIT' || at + 1 >= command.length) return invalid(SYNTAX_ERROR);
    const given = countAt(command, at + 1);
    if (given === null) return invalid(errorReply("ERR LIMIT can't be negative"));
    limit = given;
  }
  return read((view) => {
    const sources = sourcesAt(view, keys);
    if ('type' in sources) return sources;
    return intersectionSize(view, sources.map(withoutScores), limit);
  });
}

function withoutScores(source: Source): Members {
  return {
    size: source.size,
    *from() {
      for (const { member } of source.members()) yield member;
    },
    has: (member) => source.score(member) !== undefined,
  };
}

// prettier-ignore
export const sortedSetCombinationCommands = dataCommands('sorted-set', [
  { name: 'zunion', syntax: 'numkeys:int key... [WEIGHTS:weight:int]... [AGGREGATE:(SUM | MIN | MAX | COUNT)] [WITHSCORES]',
    since: '6.2.0', summary: 'Lists the members that are in any of the sorted sets, with combined scores',
    opcode: 188, arity: -3, flags: READ, keys: countedKeys(1), ...parseCombination('union') },
  { name: 'zinter', syntax: 'numkeys:int key... [WEIGHTS:weight:int]... [AGGREGATE:(SUM | MIN | MAX | COUNT)] [WITHSCORES]',
    since: '6.2.0', summary: 'Lists the members that are in all of the sorted sets, with combined scores',
    opcode: 189, arity: -3, flags: READ, keys: countedKeys(1), ...parseCombination('intersection') },
  { name: 'zdiff', syntax: 'numkeys:int key... [WITHSCORES]', since: '6.2.0',
    summary: 'Lists the members that only the first sorted set has',
    opcode: 190, arity: -3, flags: READ, keys: countedKeys(1), ...parseCombination('difference') },
  { name: 'zunionstore', syntax: 'destination:key numkeys:int key... [WEIGHTS:weight:int]... [AGGREGATE:(SUM | MIN | MAX | COUNT)]',
    since: '2.0.0', summary: 'Stores the result of ZUNION',
    opcode: 191, arity: -4, flags: GROW, keys: countedKeys(2, true), access: 'W R', ...parseStoredCombination('union') },
  { name: 'zinterstore', syntax: 'destination:key numkeys:int key... [WEIGHTS:weight:int]... [AGGREGATE:(SUM | MIN | MAX | COUNT)]',
    since: '2.0.0', summary: 'Stores the result of ZINTER',
    opcode: 192, arity: -4, flags: GROW, keys: countedKeys(2, true), access: 'W R',
    ...parseStoredCombination('intersection') },
  { name: 'zdiffstore', syntax: 'destination:key numkeys:int key...', since: '6.2.0', summary: 'Stores the result of ZDIFF',
    opcode: 193, arity: -4, flags: GROW, keys: countedKeys(2, true), access: 'W R',
    ...parseStoredCombination('difference') },
  { name: 'zintercard', syntax: 'numkeys:int key... [LIMIT:limit:int]', since: '7.0.0',
    summary: 'Counts the members that are in all of the sorted sets',
    opcode: 194, arity: -3, flags: READ, keys: countedKeys(1), parse: parseZintercard },
]);
