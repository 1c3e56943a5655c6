/** SORT and SORT_RO, whose BY and GET patterns read further keys. */
import { present } from '../../../base/assert.ts';
import { bulkReply, errorReply, NULL } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt } from '../../../storage/keyspace/commands/arguments.ts';
import { dataCommands, ONE_KEY, GROW, READ } from '../command-row.ts';
import { growingWrite, invalid, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, CommandDefinition, KeyspaceView } from '../../../storage/keyspace/commands/command.ts';
import { REPLY_TOO_LONG, SYNTAX_ERROR, WRONG_TYPE, NO_MEMORY_TO_SORT } from '../../../storage/keyspace/commands/errors.ts';
import { Key } from '../../../storage/keyspace/keys/key.ts';
import { HashValue } from '../../../storage/keyspace/values/hash.ts';
import { ListValue } from '../../../storage/keyspace/values/list.ts';
import { SetValue } from '../../../storage/keyspace/values/set.ts';
import { SortedSetValue } from '../../../storage/keyspace/values/sorted-set.ts';
import { valueBytes, LargeValue, EMPTY_VALUE } from '../../../storage/keyspace/values/value.ts';
import { choiceAt, indexAt, parseFloat64, store, mapped, take } from './collections.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';
import type { MovableKeys } from '../command-row.ts';
import { FirstItems, KeptBytes } from './selection.ts';
import type { Ordering } from './selection.ts';
import { storedLimit } from './result-limits.ts';
import type { StringValue } from '../../../storage/keyspace/values/value.ts';

interface Options {
  readonly by: Buffer | null;
  readonly get: readonly Buffer[];
  readonly offset: number;
  readonly count: number;
  readonly isDescending: boolean;
  readonly isAlphabetic: boolean;
  readonly storeTo: Buffer | null;
}

const NOT_NUMBERS = errorReply("ERR One or more scores can't be converted into double");

function parseOptions(command: CommandArguments, canStore: boolean): Options | Reply {
  const get: Buffer[] = [];
  let by: Buffer | null = null;
  let storeTo: Buffer | null = null;
  let [offset, count] = [0, Infinity];
  let [isDescending, isAlphabetic] = [false, false];
  for (let at = 2; at < command.length; at += 1) {
    const option = choiceAt(command, at, ['ASC', 'DESC', 'ALPHA', 'LIMIT', 'BY', 'GET', 'STORE']);
    const left = command.length - 1 - at;
    if (option === 'ASC' || option === 'DESC') isDescending = option === 'DESC';
    else if (option === 'ALPHA') isAlphabetic = true;
    else if (option === 'LIMIT' && left >= 2) {
      const [skipped, limit] = [indexAt(command, at + 1), indexAt(command, at + 2)];
      if (typeof skipped !== 'number') return skipped;
      if (typeof limit !== 'number') return limit;
      [offset, count] = [Math.max(0, skipped), limit < 0 ? Infinity : limit];
      at += 2;
    } else if (option === 'BY' && left >= 1) by = argumentAt(command, (at += 1));
    else if (option === 'GET' && left >= 1) get.push(argumentAt(command, (at += 1)));
    else if (option === 'STORE' && left >= 1 && canStore) storeTo = argumentAt(command, (at += 1));
    else return SYNTAX_ERROR;
  }
  return { by, get, offset, count, isDescending, isAlphabetic, storeTo };
}

const STAR = 0x2a;
const ARROW = Buffer.from('->');

/** The value that a pattern names: `#` is the element itself, `key_*` a string, `key_*->field` a field of a hash. */
function lookUp(view: KeyspaceView, pattern: Buffer, element: Buffer, database: number): StringValue | undefined {
  if (pattern.length === 1 && pattern[0] === 0x23) return element;
  const star = pattern.indexOf(STAR);
  if (star < 0) return undefined;
  const arrow = pattern.indexOf(ARROW, star + 1);
  const hasField = arrow >= 0 && arrow + ARROW.length < pattern.length;
  const name = Buffer.concat([pattern.subarray(0, star), element, pattern.subarray(star + 1, hasField ? arrow : pattern.length)]);
  const entry = view.find(new Key(name, database));
  if (!entry) return undefined;
  if (!hasField) return entry.type === 'string' ? entry.string : undefined;
  const { value } = entry;
  return value instanceof HashValue ? value.asOf(view.nowMs).getStored(pattern.subarray(arrow + ARROW.length)) : undefined;
}

/** As in Redis, a pattern without a star leaves the elements in their order. */
function keepsOrder({ by }: Options): boolean {
  return by !== null && !by.includes(STAR);
}

/** The option with which the command reads keys that are not among its arguments. As in Redis 7.0, even `GET #` counts. */
function sortPatternOption(command: CommandArguments): 'BY' | 'GET' | null {
  const options = parseOptions(command, true);
  if ('type' in options) return null;
  if (options.by !== null && !keepsOrder(options)) return 'BY';
  return options.get.length > 0 ? 'GET' : null;
}

/** Copying or hashing this many bytes counts as one element. */
const BYTES_PER_ELEMENT = 256;

type Sortable = ListValue | SetValue | SortedSetValue;

/** The elements of the key that LIMIT selects, in order, or the error to reply. */
function selectedAt(view: KeyspaceView, key: Key, options: Options): Iterable<Buffer> | Reply {
  const { budget } = view;
  const { by, get, offset, count, isDescending } = options;
  const value = view.find(key)?.value ?? new ListValue(view.pages);
  if (!(value instanceof ListValue || value instanceof SetValue || value instanceof SortedSetValue)) return WRONG_TYPE;
  if (budget.isFormat2) {
    // Each pattern is combined with each element.
    const patternBytes = get.reduce((bytes, { length }) => bytes + length, by?.length ?? 0);
    const bytes = value.length * (1 + get.length) + value.size * patternBytes;
    if (!budget.spendElements(value.size * (2 + get.length) + Math.floor(bytes / BYTES_PER_ELEMENT))) return ELEMENTS_EXCEEDED;
    if (value.size > budget.collectedItemsMax) return REPLY_TOO_LONG;
  }
  if (!keepsOrder(options)) return sorted(view, value, options, key.database);
  // Sets have no order. Redis also sorts them like this in scripts and with STORE.
  if (value instanceof SetValue) return sorted(view, value, { ...options, by: null, isAlphabetic: true }, key.database);
  return offset >= value.size
    ? []
    : take(elementsFrom(value, isDescending ? value.size - 1 - offset : offset, isDescending), count);
}

function elementsFrom(value: Sortable, rank: number, isBackwards: boolean): Iterable<Buffer> {
  if (value instanceof SortedSetValue) return mapped(value.from(rank, isBackwards), ({ member }) => member);
  return value.from(rank, isBackwards);
}

/** Entries of format 2 have paid for all their work in advance. */
function countWork({ budget }: KeyspaceView, elements: number, bytes = 0): void {
  if (!budget.isFormat2) budget.spendElements(elements + Math.floor(bytes / BYTES_PER_ELEMENT));
}

/** One at a time, because there can be far more than the limits allow. */
function* valuesOf(
  view: KeyspaceView,
  elements: Iterable<Buffer>,
  { get }: Options,
  database: number,
): Generator<StringValue | undefined> {
  for (const element of elements) {
    countWork(view, 1, element.length);
    if (get.length === 0) yield element;
    for (const pattern of get) {
      countWork(view, 1, element.length + pattern.length);
      yield lookUp(view, pattern, element, database);
    }
  }
}

interface Weighted {
  readonly element: Buffer;
  /** With ALPHA, this is 0 for all elements. */
  readonly number: number;
  /** Decides between equal numbers. If it is null, the element does, as in Redis. */
  readonly text: Buffer | null;
}

function orderingOf({ isDescending }: Options): Ordering<Weighted> {
  const direction = isDescending ? -1 : 1;
  return {
    compare: (left, right) =>
      direction * (left.number - right.number || Buffer.compare(left.text ?? left.element, right.text ?? right.element)),
    bytesOf: ({ element, text }) => element.length + (text?.length ?? 0),
    copy: ({ element, number, text }, kept) => ({ element: kept.keep(element), number, text: text && kept.keep(text) }),
  };
}

function weigh(view: KeyspaceView, element: Buffer, { by, isAlphabetic }: Options, database: number): Weighted | Reply {
  const weight = by ? lookUp(view, by, element, database) : element;
  countWork(view, 2, element.length + (by?.length ?? 0));
  if (!isAlphabetic) {
    const number = weight instanceof LargeValue ? null : weight ? parseFloat64(weight) : 0;
    return number === null ? NOT_NUMBERS : { element, number, text: null };
  }
  if (!by) return { element, number: 0, text: null };
  const [{ budget }, text] = [view, weight ?? EMPTY_VALUE];
  if (budget.isFormat2 && !budget.spendReplyBytes(text.length)) return REPLY_TOO_LONG;
  countWork(view, 0, text.length);
  return budget.hasMemory?.(2 * text.length) === false ? NO_MEMORY_TO_SORT : { element, number: 0, text: valueBytes(text) };
}

/** Reads all elements, but keeps only those up to the end of LIMIT. */
function sorted(view: KeyspaceView, value: Sortable, options: Options, database: number): readonly Buffer[] | Reply {
  const { offset, count } = options;
  const needed = offset >= value.size || count === 0 ? 0 : Math.min(value.size, offset + count);
  if (needed > view.budget.collectedItemsMax) return NO_MEMORY_TO_SORT;
  const first = new FirstItems(needed, orderingOf(options), view.budget);
  for (const element of elementsFrom(value, 0, false)) {
    const weighted = weigh(view, element, options, database);
    if ('type' in weighted) return weighted;
    if (!first.add(weighted)) return NO_MEMORY_TO_SORT;
  }
  return first
    .sorted()
    .slice(offset)
    .map(({ element }) => element);
}

/** SORT and SORT_RO. */
function parseSort(canStore: boolean): CommandDefinition['parse'] {
  return (command, keys, database): Action => {
    const options = parseOptions(command, canStore);
    if ('type' in options) return invalid(options);
    const run = (view: KeyspaceView): Generator<StringValue | undefined> | Reply => {
      const elements = selectedAt(view, keyAt(keys, 0), options);
      return 'type' in elements ? elements : valuesOf(view, elements, options, database);
    };
    const { storeTo } = options;
    if (!storeTo) {
      return read((view) => {
        const result = run(view);
        if ('type' in result) return result;
        const kept = new KeptBytes();
        const items: Reply[] = [];
        for (const element of result) {
          if (!view.budget.spendReplyBytes(element?.length ?? 0)) return REPLY_TOO_LONG;
          items.push(element ? bulkReply(kept.keep(valueBytes(element))) : NULL);
        }
        return { type: 'array', items };
      });
    }
    const target = present(
      keys.findLast(({ bytes }) => bytes.equals(storeTo)),
      'what follows STORE is a key',
    );
    return growingWrite((writer) => {
      const result = run(writer);
      if ('type' in result) return result;
      const list = new ListValue(writer.pages);
      const fits = storedLimit(writer);
      let spentBytes = 0;
      for (const found of result) {
        const element = found ?? Buffer.alloc(0);
        if (!fits(list.length + element.length) || !writer.budget.spendGeneratedBytes(element.length))
          return writer.budget.noRoomForResult;
        spentBytes += element.length;
        list.push('right', valueBytes(element));
      }
      return store(writer, target, list, 'l', 'sortstore', spentBytes);
    });
  };
}

/** The key to sort, and each one after STORE, of which the last counts. */
const SORT_KEYS: MovableKeys = {
  find: (words: CommandArguments, at: number) => at === 1 || (at > 2 && choiceAt(words, at - 1, ['STORE']) !== null),
  fixed: ONE_KEY,
  patternOptionOf: sortPatternOption,
};

// prettier-ignore
export const sortCommands = dataCommands('generic', [
  { name: 'sort',
    syntax: 'key [BY:pattern:pattern] [LIMIT:(offset:int count:int)] [GET:pattern:pattern]+ [ASC | DESC] [ALPHA] [STORE:destination:key]',
    since: '1.0.0', summary: 'Orders the elements of a collection, and replies with them or stores them',
    opcode: 323, arity: -2, flags: GROW, categories: ['set', 'sortedset', 'list', 'dangerous'], keys: SORT_KEYS, access: 'R W',
    parse: parseSort(true) },
  { name: 'sort_ro',
    syntax: 'key [BY:pattern:pattern] [LIMIT:(offset:int count:int)] [GET:pattern:pattern]+ [ASC | DESC] [ALPHA]',
    since: '7.0.0', summary: 'Like SORT, but never stores',
    opcode: 324, arity: -2, flags: READ, categories: ['set', 'sortedset', 'list', 'dangerous'],
    keys: { ...SORT_KEYS, find: (_words, at) => at === 1 }, parse: parseSort(false) },
]);
