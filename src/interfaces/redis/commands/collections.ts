/** Functions that commands for several collection types share. */
import { arrayReply, bulkReply, integerReply, NULL } from '../../../base/reply.ts';
import type { LazyReply, Reply } from '../../../base/reply.ts';
import { argumentAt, integerAt, optionAt, parseInteger, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import type { Collection } from '../../../storage/keyspace/values/collection.ts';
import { invalid, read } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, KeyspaceView, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import type { Entry } from '../../../storage/keyspace/keys/entry.ts';
import { INVALID_CURSOR, NOT_AN_INTEGER, REPLY_TOO_LONG } from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { UNSTREAMED_BYTES_MAX, UNSTREAMED_ELEMENTS_MAX } from '../../../storage/keyspace/limits.ts';
import type { EventClass } from '../../../storage/keyspace/listeners/notifications.ts';
import { globOf, parseCursor, parseScanOptions } from './scan-options.ts';
import { ELEMENTS_EXCEEDED } from '../../../storage/keyspace/budgets/old-limits.ts';
import type { Pages } from '../../../storage/pages/pages.ts';
import { expectValue, valueBytes } from '../../../storage/keyspace/values/value.ts';
import type { StringValue } from '../../../storage/keyspace/values/value.ts';
import { KeptBytes } from './selection.ts';

type Kind<Value extends Collection> = new (pages: Pages) => Value;

/** The collection at a key; an empty one if the key doesn't exist. The command table requires that other keys have this type. */
export function collectionAt<Value extends Collection>(view: KeyspaceView, key: Key, kind: Kind<Value>): Value {
  const value = view.find(key)?.value;
  return value instanceof kind ? value : new kind(view.pages);
}

/** Returns a collection that may be changed, and its current entry. After a change, pass the collection to `putOrRemove`. */
export function editable<Value extends Collection>(
  writer: KeyspaceWriter,
  key: Key,
  kind: Kind<Value>,
): { readonly value: Value; readonly entry: Entry | undefined; readonly deadlineMs: number | null } {
  const entry = writer.find(key);
  const value = entry?.value;
  return {
    value: value instanceof kind ? writer.changeable(value) : new kind(writer.pages),
    entry,
    deadlineMs: entry?.deadlineMs ?? null,
  };
}

/** Returns REPLY_TOO_LONG if the element doesn't fit into the reply. */
export function elementReply(view: KeyspaceView, element: Buffer | undefined): Reply {
  if (!element) return NULL;
  return view.budget.spendReplyBytes(element.length) ? bulkReply(element) : REPLY_TOO_LONG;
}

/** The values with these names; null if they don't fit into the reply. No long value is read until all of them are known to fit. */
export function valueReplies(
  { budget }: KeyspaceView,
  names: readonly Buffer[],
  find: (name: Buffer) => StringValue | undefined,
): Reply[] | null {
  const values: (StringValue | undefined)[] = [];
  for (const name of names) {
    const value = find(name);
    if (!value || budget.spendReplyBytes(value.length)) values.push(value);
    // In format 2, the remaining values still count against the entry's budget (rule S16).
    else if (!budget.isFormat2) return null;
  }
  if (values.length < names.length) return null;
  for (const value of values) expectValue(value);
  return values.map((value) => (value ? bulkReply(valueBytes(value)) : NULL));
}

/** Returns REPLY_TOO_LONG if the elements don't fit into the reply. */
export function elementsReply(view: KeyspaceView, elements: Iterable<Buffer>, type: 'array' | 'set' = 'array'): Reply {
  const items: Reply[] = [];
  for (const element of elements) {
    if (!view.budget.spendReplyBytes(element.length)) return REPLY_TOO_LONG;
    items.push(bulkReply(element));
  }
  return { type, items };
}

/**
 * A reply for `length` elements of a collection that is created while it is sent, from a fork. Null if the reply is short, or can't be
 * streamed.
 */
export function streamedReply<Value extends Collection>(
  view: KeyspaceView,
  collection: Value,
  shape: LazyReply['shape'],
  length: number,
  itemsOf: (frozen: Value) => Iterator<Reply>,
): Reply | null {
  if (!(view.mayStream || view.prefersRetry) || collection.packed || length <= 0) return null;
  const encodedBytes = Math.ceil((collection.length / collection.size) * length);
  if (length <= UNSTREAMED_ELEMENTS_MAX && encodedBytes <= UNSTREAMED_BYTES_MAX) return null;
  if (!view.mayStream) return REPLY_TOO_LONG;
  if (view.budget.spendLazyBytes?.(encodedBytes) === false) return null;
  const fork = collection.pages.fork();
  const frozen = collection.openIn(fork);
  return { type: 'lazy', shape, length, encodedBytes, iterate: () => itemsOf(frozen), hold: fork.store.leases.add(fork) };
}

export function* bulkReplies(elements: Iterable<Buffer>): Generator<Reply, void, undefined> {
  for (const element of elements) yield bulkReply(element);
}

/** Limits an iterable to its first elements. */
export function* take<Element>(elements: Iterable<Element>, count: number): Generator<Element, void, undefined> {
  if (count <= 0) return;
  let left = count;
  for (const element of elements) {
    yield element;
    left -= 1;
    if (left === 0) return;
  }
}

/** Like `Array.map`, but each result is only computed when it is needed. */
export function* mapped<From, To>(elements: Iterable<From>, convert: (element: From) => To): Generator<To, void, undefined> {
  for (const element of elements) yield convert(element);
}

/** An element that HSCAN, SSCAN and ZSCAN return, with its hash. */
export interface Scannable {
  readonly position: number;
  /** The part that MATCH compares. */
  readonly name: Buffer;
  /** The value or score. It is only read for elements that are returned. */
  readonly rest: { readonly value: Buffer } | null;
  /** It only counts towards COUNT, which would otherwise not limit the work. */
  readonly isDeleted?: boolean;
}

/** Like Redis, HSCAN, SSCAN and ZSCAN ignore COUNT if a collection has no more elements than this, and no longer ones. */
const UNCOUNTED_ELEMENTS_MAX = 128;
const UNCOUNTED_BYTES_MAX = 64;

/** A pattern takes one step for each 32 of its characters and each byte of a name (glob.ts). */
const MATCH_STEPS_PER_ELEMENT = 256;

function isShort({ name, rest }: Scannable): boolean {
  return name.length <= UNCOUNTED_BYTES_MAX && (rest?.value.length ?? 0) <= UNCOUNTED_BYTES_MAX;
}

/**
 * HSCAN, SSCAN and ZSCAN. As for SCAN, the cursor is the hash of the next element. A small collection is returned in one reply.
 *
 * @param elementsFrom elements ordered by hash, starting at a position
 * @param namesOption the option with which the reply has only names
 */
export function parseCollectionScan(
  command: CommandArguments,
  elementsFrom: (
    view: KeyspaceView,
    position: number,
    onlyNames: boolean,
  ) => { readonly isPacked: boolean; readonly elements: Iterable<Scannable> },
  namesOption: 'NOVALUES' | 'NOSCORES' | null = null,
): Action {
  const cursor = parseCursor(argumentAt(command, 2));
  if (cursor === null) return invalid(INVALID_CURSOR);
  const options = parseScanOptions(command, 3, namesOption);
  if (!('count' in options)) return invalid(options);
  return read((view) => {
    const glob = globOf(options.pattern);
    const found: Reply[] = [];
    const { isPacked, elements: scanned } = elementsFrom(view, cursor, options.onlyNames);
    let elements = scanned;
    let isWhole = false;
    if (isPacked) {
      const all = [...scanned];
      isWhole = all.length <= UNCOUNTED_ELEMENTS_MAX && all.every(isShort);
      // A packed collection is not ordered by hash.
      elements = isWhole
        ? all
        : all.filter(({ position }) => position >= cursor).sort((one, other) => one.position - other.position);
    }
    const kept = glob && new KeptBytes();
    let [looked, last, next] = [0, -1, 0];
    for (const { position, name, rest: stored, isDeleted } of elements) {
      if (!isWhole && looked >= options.count && position !== last) {
        next = position;
        break;
      }
      looked += 1;
      last = position;
      const matchSteps = glob ? name.length * Math.ceil((options.pattern?.length ?? 0) / 32) : 0;
      if (!view.budget.spendElements(1 + Math.floor(matchSteps / MATCH_STEPS_PER_ELEMENT))) return ELEMENTS_EXCEEDED;
      if (isDeleted || (glob && !glob.matches(name))) continue;
      const rest = options.onlyNames ? undefined : stored?.value;
      if (!view.budget.spendReplyBytes(name.length + (rest?.length ?? 0), rest ? 2 : 1)) return REPLY_TOO_LONG;
      found.push(bulkReply(kept?.keep(name) ?? name));
      if (rest) found.push(bulkReply(kept?.keep(rest) ?? rest));
    }
    return arrayReply([bulkReply(String(next)), arrayReply(found)]);
  });
}

/** An integer argument; null if it isn't one, or is not between `min` and `max`. */
export function countAt(command: CommandArguments, at: number, min = 0, max = Number.MAX_SAFE_INTEGER): number | null {
  const count = integerAt(command, at);
  return typeof count === 'number' && count >= min && count <= max ? count : null;
}

/** The options LEFT and RIGHT, MIN and MAX; null for others. */
export function choiceAt<Choice extends string>(
  command: CommandArguments,
  at: number,
  choices: readonly Choice[],
): Choice | null {
  const first = argumentAt(command, at)[0] ?? 0;
  // Most other words are numbers, which need no text.
  if (first >= 0x30 && first <= 0x39) return null;
  const option = optionAt(command, at);
  return choices.find((choice) => choice === option) ?? null;
}

/** A positive or negative index as an offset from the start, which may be outside of the collection, or the error to reply. */
export function indexAt(command: CommandArguments, at: number): number | Reply {
  const index = integerAt(command, at);
  if (index === null) return NOT_AN_INTEGER;
  return typeof index === 'number' ? index : index > 0n ? Number.MAX_SAFE_INTEGER : Number.MIN_SAFE_INTEGER;
}

/** Converts inclusive indexes to a range that includes `start` but not `end`. Negative indexes count from the end. */
export function rangeOf(size: number, first: number, last: number): { readonly start: number; readonly end: number } {
  const start = Math.min(size, Math.max(0, first < 0 ? size + first : first));
  const end = Math.min(size, (last < 0 ? size + last : last) + 1);
  return { start, end: Math.max(start, end) };
}

/** A number as C's `strtod` reads it; null if the text is something else, or NaN. */
export function parseFloat64(bytes: Buffer): number | null {
  // Most scores are integers, which need none of the regular expressions.
  const integer = parseInteger(bytes);
  if (typeof integer === 'number') return integer;
  const given = bytes.length > 1024 ? '' : textOf(bytes);
  if (/^-?[0-9]{1,20}(\.[0-9]{1,20})?$/.test(given)) return Number(given);
  const text = given.toLowerCase();
  const infinite = /^([+-]?)inf(inity)?$/.exec(text);
  if (infinite) return infinite[1] === '-' ? -Infinity : Infinity;
  if (/^[+-]?0x[0-9a-f]+$/.test(text)) return text.startsWith('-') ? -Number(text.slice(1)) : Number(text.replace('+', ''));
  if (!/^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)(e[+-]?[0-9]+)?$/.test(text)) return null;
  const value = Number(text);
  // A number that is too large, or too close to 0, for its digits.
  return Number.isFinite(value) && (value !== 0 || /^[^1-9e]*(e|$)/.test(text)) ? value : null;
}

export type Combination = 'union' | 'intersection' | 'difference';

/** Hashing and comparing this many bytes takes about as long as copying a short element. */
const BYTES_PER_ELEMENT = 1024;

/** The number of elements to examine for a combination of sets or sorted sets. Long ones count several times. */
export function elementsOf(kind: Combination, sets: readonly Pick<Collection, 'size' | 'length'>[]): number {
  const sizes = sets.map(({ size, length }) => Math.max(size, Math.floor(length / BYTES_PER_ELEMENT)));
  if (kind === 'union') return sizes.reduce((sum, size) => sum + size, 0);
  return (kind === 'difference' ? (sizes[0] ?? 0) : sizes.reduce((least, size) => Math.min(least, size), Infinity)) * sets.length;
}

/** Replies to SINTERCARD and ZINTERCARD. It stops at `limit` common members, unless that is 0, and spends only what it has compared. */
export function intersectionSize(view: KeyspaceView, sets: readonly Members[], limit: number): Reply {
  const [smallest, ...larger] = sets.toSorted((left, right) => left.size - right.size);
  let count = 0;
  for (const member of smallest?.from() ?? []) {
    if (!view.budget.spendElements(sets.length * (1 + Math.floor(member.length / BYTES_PER_ELEMENT)))) return ELEMENTS_EXCEEDED;
    if (!larger.every((other) => other.has(member))) continue;
    count += 1;
    if (count === limit) break;
  }
  return integerReply(count);
}

export interface Members {
  readonly size: number;
  from(): Iterable<Buffer>;
  has(member: Buffer): boolean;
}

/**
 * Replaces a key with the result of a command, and replies with its size. An empty result removes the key.
 *
 * @param spentBytes the part of the result for which the command has already called `spendGeneratedBytes`
 */
export function store(
  writer: KeyspaceWriter,
  key: Key,
  result: Collection,
  eventClass: EventClass,
  event: string,
  spentBytes = 0,
): Reply {
  if (!writer.budget.hasRoom(result.length) || !writer.budget.spendGeneratedBytes(Math.max(0, result.length - spentBytes)))
    return writer.budget.noRoomForResult;
  if (result.size > 0) {
    writer.put(key, result, null);
    writer.notify(eventClass, event, key);
  } else if (writer.remove(key)) writer.notify('g', 'del', key);
  return integerReply(result.size);
}
