/** The JSON commands that change numbers, booleans, strings and arrays. */
import { arrayReply, bulkReply, integerReply, NULL } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, INT64_MAX, INT64_MIN, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { growingWrite, invalid, keyAt, write } from '../../../storage/keyspace/commands/command.ts';
import type { CommandArguments, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import { wrongNumberOfArguments } from '../../../storage/keyspace/commands/errors.ts';
import { childOf, kindOf, sizeOf, textOfJson } from '../../../storage/keyspace/json/nodes.ts';
import { UINT64_MAX } from '../../../storage/keyspace/json/parser.ts';
import { arrayText, floatText, JsonError, unquoted } from '../../../storage/keyspace/json/text.ts';
import type { JsonKind } from '../../../storage/keyspace/json/text.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import type { Parse } from '../command-row.ts';
import { parsePath } from './path.ts';
import { inEditOrder, isWithin, jsonAt, Plan } from './plan.ts';
import type { Target } from './plan.ts';
import {
  documentAt,
  indexOr,
  NO_DOCUMENT,
  noPathOr,
  numberReply,
  replying,
  spendReply,
  TextReply,
  wrongKind,
} from './replies.ts';
import { isNumber, numberOf, Search } from './search.ts';

/** One command, with its arguments. */
class Update {
  readonly writer: KeyspaceWriter;
  readonly command: CommandArguments;
  readonly #key: Key;
  isLegacy = false;

  constructor(writer: KeyspaceWriter, command: CommandArguments, key: Key) {
    this.writer = writer;
    this.command = command;
    this.#key = key;
  }

  /** Changes each selected value once. Returns a result for each match: null if the value is of another kind. */
  run<Result>(
    kinds: readonly JsonKind[],
    change: (target: Target, plan: Plan) => Result,
    hasPath = true,
  ): readonly (Result | null)[] {
    const { writer, command } = this;
    const [path, document] = [parsePath(hasPath ? command[2] : undefined), documentAt(writer, this.#key)];
    if (!document) throw new JsonError(NO_DOCUMENT);
    this.isLegacy = path.isLegacy;
    const [plan, matches] = [new Plan(writer, this.#key), new Search(document, writer.budget).find(path.segments)];
    spendReply(writer.budget, 0, matches.length);
    const results = matches.map((): Result | null => null);
    let previous: Target | null = null;
    for (const target of inEditOrder(matches)) {
      if (previous && isWithin(target.path, previous.path)) results[target.rank] = results[previous.rank] ?? null;
      else if (kinds.includes(kindOf(target.value))) results[target.rank] = change(target, plan);
      previous = target;
    }
    plan.check().apply(nameOf(command));
    return results;
  }

  /** A legacy path gets the last result. */
  reply(results: readonly (Reply | null)[], problem: string): Reply {
    if (!this.isLegacy) return arrayReply(results.map((result) => result ?? NULL));
    return results.findLast((result) => result !== null) ?? noPathOr(problem);
  }

  arrays(change: (target: Target, plan: Plan, size: number) => Reply): Reply {
    return this.reply(
      this.run(['array'], (target, plan) => change(target, plan, sizeOf(target.value))),
      'not an array',
    );
  }
}

function nameOf(command: CommandArguments): string {
  return textOf(argumentAt(command, 0)).toLowerCase();
}

function updating(kind: typeof write, run: (update: Update) => Reply, wordsMax = Infinity): Parse {
  return (command, keys) => {
    if (command.length > wordsMax) return invalid(wrongNumberOfArguments(nameOf(command)));
    return kind(replying((writer) => run(new Update(writer, command, keyAt(keys, 0)))));
  };
}

/** @param onIntegers returns null if the result is no integer of 64 bits */
function arithmetic(
  onIntegers: (left: bigint, right: bigint) => bigint | null,
  onFloats: (left: number, right: number) => number,
): Parse {
  const calculate = (left: number | bigint, right: number | bigint, isElement: boolean): string => {
    if (typeof left === 'bigint' && typeof right === 'bigint') {
      // As in RedisJSON, an element of an array may become an integer without a sign.
      const max = isElement || left > INT64_MAX || right > INT64_MAX ? UINT64_MAX : INT64_MAX;
      const exact = onIntegers(left, right);
      if (exact === null || exact > max || exact < INT64_MIN) throw new JsonError('numeric overflow');
      return String(exact);
    }
    const result = onFloats(Number(left), Number(right));
    if (!Number.isFinite(result)) throw new JsonError('result is not a number');
    return floatText(result);
  };
  return updating(growingWrite, (update) => {
    const { text: operand } = jsonAt(update.writer, update.command, 3);
    const results = update.run(['integer', 'number'], ({ path, value }, plan) => {
      if (!isNumber(operand)) throw new JsonError('bad input number');
      const text = calculate(numberOf(textOfJson(value)), numberOf(operand), typeof path.at(-1) === 'number');
      plan.set(path, { text, depth: 0 });
      return text;
    });
    const resp2 = update.isLegacy
      ? update.reply(
          results.map((text) => (text === null ? null : bulkReply(text))),
          'does not contains a number',
        )
      : bulkReply(arrayText(results.map((text) => text ?? 'null')));
    if (resp2.type === 'error') return resp2;
    return { type: 'by-protocol', resp2, resp3: arrayReply(results.map((text) => (text === null ? NULL : numberReply(text)))) };
  });
}

export const parseNumincrby = arithmetic(
  (left, right) => left + right,
  (left, right) => left + right,
);
export const parseNummultby = arithmetic(
  (left, right) => left * right,
  (left, right) => left * right,
);
export const parseNumpowby = arithmetic(
  (left, right) => (right < 0n || (right > 64n && left * left > 1n) ? null : left ** (right > 64n ? 2n + (right % 2n) : right)),
  (left, right) => left ** right,
);

export const parseToggle = updating(write, (update) => {
  const results = update.run(['boolean'], ({ path, value }, plan) => {
    const isTrue = value === 'false';
    plan.replace(path, String(isTrue));
    return update.isLegacy ? bulkReply(String(isTrue)) : integerReply(Number(isTrue));
  });
  return update.reply(results, 'not a bool');
});

export const parseStrappend = updating(
  growingWrite,
  (update) => {
    const { writer, command } = update;
    const { text: suffix } = jsonAt(writer, command, command.length - 1);
    const append = ({ path, value }: Target, plan: Plan): Reply => {
      if (kindOf(suffix) !== 'string') throw new JsonError(wrongKind('string'));
      const text = textOfJson(value).slice(0, -1) + suffix.slice(1);
      plan.set(path, { text, depth: 0 });
      return integerReply(unquoted(text).length);
    };
    return update.reply(update.run(['string'], append, command.length === 4), 'not a string');
  },
  4,
);

/** @param index null to append */
function insert(update: Update, index: number | null, firstAt: number): Reply {
  const { writer, command } = update;
  const values = command.slice(firstAt).map((_, at) => jsonAt(writer, command, firstAt + at));
  return update.arrays(({ path }, plan, size) => {
    const start = index === null ? size : index < 0 ? size + index : index;
    if (start < 0 || start > size) throw new JsonError('index out of bounds');
    plan.splice(path, start, 0, values);
    return integerReply(size + values.length);
  });
}

export const parseArrappend = updating(growingWrite, (update) => insert(update, null, 3));
export const parseArrinsert = updating(growingWrite, (update) => insert(update, indexOr(0, update.command, 3), 4));

/** The nearest element. Negative indexes count from the end. */
function nearest(index: number, size: number): number {
  return Math.max(0, index < 0 ? size + index : Math.min(index, size - 1));
}

export const parseArrpop = updating(
  write,
  (update) => {
    const index = indexOr(-1, update.command, 3);
    return update.arrays(({ path, value }, plan, size) => {
      const element = childOf(value, nearest(index, size));
      if (element === undefined) return NULL;
      plan.splice(path, nearest(index, size), 1);
      return new TextReply(update.writer.budget).value(element).end();
    });
  },
  4,
);

export const parseArrtrim = updating(write, (update) => {
  const [first, last] = [indexOr(0, update.command, 3), indexOr(0, update.command, 4)];
  return update.arrays(({ path }, plan, size) => {
    const start = first >= size ? size : nearest(first, size);
    const end = Math.max(start, Math.min(size, nearest(last, size) + 1));
    plan.splice(path, end, size - end);
    plan.splice(path, 0, start);
    return integerReply(end - start);
  });
});
