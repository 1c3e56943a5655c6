/** SORT and SORT_RO, whose BY and GET patterns read further keys. */
import { present } from '../../base/assert.ts';
import { bulkReply, errorReply, NULL } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { argumentAt } from '../../store/arguments.ts';
import { dataCommands, ONE_KEY, GROW, READ } from '../command-row.ts';
import { growingWrite, invalid, keyAt, read } from '../../store/command.ts';
import type { Action, CommandArguments, CommandDefinition, KeyspaceView } from '../../store/command.ts';
import { REPLY_TOO_LONG, SYNTAX_ERROR, WRONG_TYPE } from '../../store/errors.ts';
import { Key } from '../../store/key.ts';
import { HashValue } from '../../store/values/hash.ts';
import { ListValue } from '../../store/values/list.ts';
import { SetValue } from '../../store/values/set.ts';
import { SortedSetValue } from '../../store/values/sorted-set.ts';
import { valueBytes } from '../../store/value.ts';
import { choiceAt, indexAt, parseFloat64, store } from './collections.ts';
import { ELEMENTS_EXCEEDED } from '../../store/format-2/limits.ts';
import type { MovableKeys } from '../command-row.ts';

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
function lookUp(view: KeyspaceView, pattern: Buffer, element: Buffer, database: number): Buffer | undefined {
  if (pattern.length === 1 && pattern[0] === 0x23) return element;
  const star = pattern.indexOf(STAR);
  if (star < 0) return undefined;
  const arrow = pattern.indexOf(ARROW, star + 1);
  const hasField = arrow >= 0 && arrow + ARROW.length < pattern.length;
  const name = Buffer.concat([pattern.subarray(0, star), element, pattern.subarray(star + 1, hasField ? arrow : pattern.length)]);
  const entry = view.find(new Key(name, database));
  if (!entry) return undefined;
  if (!hasField) return entry.type === 'string' ? valueBytes(entry.string) : undefined;
  const { value } = entry;
  return value instanceof HashValue ? value.asOf(view.nowMs).get(pattern.subarray(arrow + ARROW.length)) : undefined;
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

/** The elements of the key, or the error to reply. */
function elementsAt(view: KeyspaceView, key: Key, { by, get }: Options): readonly Buffer[] | Reply {
  const value = view.find(key)?.value ?? new ListValue(view.pages);
  if (!(value instanceof ListValue || value instanceof SetValue || value instanceof SortedSetValue)) return WRONG_TYPE;
  // Each pattern is combined with each element.
  const patternBytes = get.reduce((bytes, { length }) => bytes + length, by?.length ?? 0);
  const bytes = value.length * (1 + get.length) + value.size * patternBytes;
  if (!view.budget.spendElements(value.size * (2 + get.length) + Math.floor(bytes / BYTES_PER_ELEMENT))) return ELEMENTS_EXCEEDED;
  if (value.size > view.budget.collectedItemsMax) return REPLY_TOO_LONG;
  return value instanceof SortedSetValue ? [...value.from()].map(({ member }) => member) : [...value.from()];
}

/** One at a time, because there can be far more than the limits allow. */
function* valuesOf(
  view: KeyspaceView,
  elements: readonly Buffer[],
  { get }: Options,
  database: number,
): Generator<Buffer | undefined> {
  if (get.length === 0) yield* elements;
  else for (const element of elements) for (const pattern of get) yield lookUp(view, pattern, element, database);
}

/** The sorted elements, or the error to reply. */
function sorted(view: KeyspaceView, elements: readonly Buffer[], options: Options, database: number): readonly Buffer[] | Reply {
  const { by, isAlphabetic, isDescending } = options;
  if (keepsOrder(options)) return isDescending ? elements.toReversed() : elements;
  const weighted: { readonly element: Buffer; readonly text: Buffer; readonly number: number }[] = [];
  for (const element of elements) {
    const text = by ? (lookUp(view, by, element, database) ?? (isAlphabetic ? Buffer.alloc(0) : Buffer.from('0'))) : element;
    const number = isAlphabetic ? 0 : parseFloat64(text);
    if (number === null) return NOT_NUMBERS;
    // The values of other keys stay in memory like a reply.
    if (by && isAlphabetic && !view.budget.spendReplyBytes(text.length)) return REPLY_TOO_LONG;
    weighted.push({ element, text: isAlphabetic ? text : element, number });
  }
  const direction = isDescending ? -1 : 1;
  weighted.sort((left, right) => {
    if (isAlphabetic) return direction * Buffer.compare(left.text, right.text);
    // Equal numbers are ordered by element, as in Redis.
    return direction * (left.number - right.number || Buffer.compare(left.element, right.element));
  });
  return weighted.map(({ element }) => element);
}

/** SORT and SORT_RO. */
function parseSort(canStore: boolean): CommandDefinition['parse'] {
  return (command, keys, database): Action => {
    const options = parseOptions(command, canStore);
    if ('type' in options) return invalid(options);
    const run = (view: KeyspaceView): Generator<Buffer | undefined> | Reply => {
      const key = keyAt(keys, 0);
      const elements = elementsAt(view, key, options);
      if ('type' in elements) return elements;
      // Sets have no order. Redis also sorts them like this in scripts and with STORE.
      const isSet = view.find(key)?.value instanceof SetValue;
      const ordered = isSet && keepsOrder(options) ? elements.toSorted((left, right) => Buffer.compare(left, right)) : elements;
      const result = sorted(view, ordered, options, database);
      if ('type' in result) return result;
      return valuesOf(view, result.slice(options.offset, options.offset + options.count), options, database);
    };
    const { storeTo } = options;
    if (!storeTo) {
      return read((view) => {
        const result = run(view);
        if ('type' in result) return result;
        const items: Reply[] = [];
        for (const element of result) {
          if (!view.budget.spendReplyBytes(element?.length ?? 0)) return REPLY_TOO_LONG;
          items.push(element ? bulkReply(element) : NULL);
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
      let spentBytes = 0;
      for (const found of result) {
        const element = found ?? Buffer.alloc(0);
        if (!writer.budget.spendGeneratedBytes(element.length)) return writer.budget.noRoomForResult;
        spentBytes += element.length;
        list.push('right', element);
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
