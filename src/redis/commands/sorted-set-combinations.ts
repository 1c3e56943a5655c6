/** ZUNION, ZINTER, ZDIFF and the commands that store their results. The sources may be sets too, whose members have the score 1. */
import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { argumentAt, optionAt } from '../../store/arguments.ts';
import { countedKeys, GROW, READ } from '../command-row.ts';
import { dataCommands } from '../command-row.ts';
import { growingWrite, invalid, keyAt, read } from '../../store/command.ts';
import type { Action, CommandArguments, KeyspaceView } from '../../store/command.ts';
import { SYNTAX_ERROR, WRONG_TYPE } from '../../store/errors.ts';
import type { Key } from '../../store/key.ts';
import { SetValue } from '../../store/values/set.ts';
import { SortedSetValue } from '../../store/values/sorted-set.ts';
import type { Scored } from '../../store/values/sorted-set.ts';
import { choiceAt, countAt, indexAt, intersectionSize, parseFloat64, elementsOf, store } from './collections.ts';
import type { Combination, Members } from './collections.ts';
import { scoredReply } from './scores.ts';
import { ELEMENTS_EXCEEDED } from '../../store/format-2/limits.ts';
import { withNewOptions } from './new-options.ts';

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
  /** Missing for a set. */
  readonly sortedSet?: SortedSetValue;
  members(): Iterable<Scored>;
  score(member: Buffer): number | undefined;
}

/** Null if the key has another type. */
function sourceAt(view: KeyspaceView, key: Key): Source | null {
  const value = view.find(key)?.value ?? new SortedSetValue(view.pages);
  if (value instanceof SortedSetValue)
    return {
      size: value.size,
      length: value.length,
      sortedSet: value,
      members: () => value.from(),
      score: (member) => value.score(member),
    };
  if (!(value instanceof SetValue)) return null;
  return {
    size: value.size,
    length: value.length,
    members: () => scored(value),
    score: (member) => (value.has(member) ? 1 : undefined),
  };
}

function* scored(set: SetValue): Generator<Scored, void, undefined> {
  for (const member of set.from()) yield { member, score: 1 };
}

/** Null if a key has another type. */
function sourcesAt(view: KeyspaceView, keys: readonly Key[]): readonly Source[] | null {
  const sources: Source[] = [];
  for (const key of keys) {
    const source = sourceAt(view, key);
    if (!source) return null;
    sources.push(source);
  }
  return sources;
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

/**
 * A sum of three scores depends on their order, and Redis begins with the smallest set. Entries of format 2 keep the order of the
 * keys (rule S16).
 */
function combine(view: KeyspaceView, kind: Combination, sources: readonly Source[], options: Options): SortedSetValue {
  if (kind === 'difference' || sources.length < 3 || view.budget.isFormat2) return combineInOrder(view, kind, sources, options);
  const bySize = sources
    .map((source, at) => ({ source, weight: options.weights[at] ?? 1 }))
    .sort((one, other) => one.source.size - other.source.size);
  const [ordered, weights] = [bySize.map(({ source }) => source), bySize.map(({ weight }) => weight)];
  return combineInOrder(view, kind, ordered, { ...options, weights });
}

function combineInOrder(
  { pages }: KeyspaceView,
  kind: Combination,
  sources: readonly Source[],
  { weights, aggregate }: Options,
): SortedSetValue {
  const weighted = (score: number, at: number): number => orZero((aggregate === 'COUNT' ? 1 : score) * (weights[at] ?? 1));
  const merge = aggregates[aggregate];
  const [first, ...others] = sources;
  const clone =
    kind === 'union' && aggregate !== 'COUNT' && weights[0] === 1 && first && first.size > UNCLONED_MEMBERS_MAX
      ? first.sortedSet?.temporaryCopy()
      : null;
  const result = clone ?? new SortedSetValue(pages);
  if (kind === 'union') {
    for (const [at, source] of sources.entries()) {
      if (at === 0 && clone) continue;
      for (const { member, score } of source.members()) {
        const before = at === 0 ? undefined : result.score(member);
        result.set(member, before === undefined ? weighted(score, at) : merge(before, weighted(score, at)));
      }
    }
  } else if (kind === 'difference') {
    for (const { member, score } of first?.members() ?? [])
      if (others.every((other) => other.score(member) === undefined)) result.set(member, score);
  } else {
    for (const member of common(sources)) {
      const scores = sources.map((source, at) => weighted(source.score(member) ?? 0, at));
      result.set(
        member,
        scores.reduce((left, right) => merge(left, right)),
      );
    }
  }
  return result;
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
      if (!sources) return WRONG_TYPE;
      if (!view.budget.spendElements(elementsOf(kind, sources))) return ELEMENTS_EXCEEDED;
      return scoredReply(view, combine(view, kind, sources, options).from(), options.withScores);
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
      if (!sources) return WRONG_TYPE;
      if (!writer.budget.spendElements(elementsOf(kind, sources))) return ELEMENTS_EXCEEDED;
      return store(writer, keyAt(keys, 0), combine(writer, kind, sources, options), 'z', event);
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
    if (!sources) return WRONG_TYPE;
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
