/** XREAD and XREADGROUP. */
import { ownCopy } from '../../../base/bytes.ts';
import { arrayReply, bulkReply, errorReply, integerReply, NULL_ARRAY, releaseReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, clampToSafe, integerAt, narrow, optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { NO_KEYS, dataCommands } from '../command-row.ts';
import type { MovableKeys } from '../command-row.ts';
import { BLOCKED, blocking, invalid, keyAt, read, write } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, KeyspaceView, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import { NOT_AN_INTEGER, noSuchGroup, REPLY_TOO_LONG, SYNTAX_ERROR } from '../../../storage/keyspace/commands/errors.ts';
import { entryBytes } from '../../../storage/keyspace/keys/entry.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { GROUP_NAME_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { FIRST_ID, idText, LAST_ID, nextId, parseId } from '../../../storage/keyspace/values/stream-id.ts';
import type { StreamId } from '../../../storage/keyspace/values/stream-id.ts';
import type { Consumer, Group, PendingEntry } from '../../../storage/keyspace/values/consumer-groups.ts';
import { GroupProgress } from '../../../storage/keyspace/values/group-progress.ts';
import { countAfter, StreamValue } from '../../../storage/keyspace/values/stream.ts';
import type { StreamEntry } from '../../../storage/keyspace/values/stream.ts';
import { keyId } from '../../../storage/keyspace/listeners/waiting-by-key.ts';
import { collectionAt, editable, take } from './collections.ts';
import { deletedEntryReply, endsEarly, entryReply, INVALID_ID, rangeReply } from './stream-ids.ts';
import { ELEMENTS_EXCEEDED, FREE_BYTES, NAME_TOO_LONG } from '../../../storage/keyspace/budgets/old-limits.ts';
import { withNewOptions } from './new-options.ts';
import { FirstItems } from './selection.ts';
import type { Ordering } from './selection.ts';
import { assert } from '../../../base/assert.ts';

const unbalanced = (name: string, sign: string): Reply =>
  errorReply(`ERR Unbalanced '${name}' list of streams: for each stream key an ID or '${sign}' must be specified.`);
const GROUP_OF_XREAD = errorReply('ERR The GROUP option is only supported by XREADGROUP. You called XREAD instead.');
const NOACK_OF_XREAD = errorReply('ERR The NOACK option is only supported by XREADGROUP. You called XREAD instead.');
const NO_GROUP = errorReply('ERR Missing GROUP option for XREADGROUP');
const NEW_OF_XREAD = errorReply(
  'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
);
const CLAIM_OF_XREAD = errorReply('ERR The CLAIM option is only supported by XREADGROUP. You called XREAD instead.');
const meaningless = (sign: string): Reply =>
  errorReply(
    `ERR The ${sign} ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The ${sign} ID would just return an empty result set.`,
  );
const NOT_A_TIMEOUT = errorReply('ERR timeout is not an integer or out of range');
const NEGATIVE_TIMEOUT = errorReply('ERR timeout is negative');

/** How many words each option takes. */
const OPTION_WORDS: Readonly<Record<string, number>> = { BLOCK: 2, CLAIM: 2, COUNT: 2, GROUP: 3, NOACK: 1 };
/** STREAMS must come before this word. All options together need fewer. */
const STREAMS_AT_MAX = 16;

/** The position of the word STREAMS, which ends the options; 0 if there is none. */
function streamsAt(words: CommandArguments): number {
  let at = 1;
  while (at < Math.min(words.length, STREAMS_AT_MAX)) {
    const option = optionAt(words, at);
    if (option === 'STREAMS') return at;
    const count = OPTION_WORDS[option];
    if (count === undefined) return 0;
    at += count;
  }
  return 0;
}

/** The first half of the words after STREAMS. */
const STREAM_KEYS: MovableKeys = {
  find: (words, at, length) => {
    const before = streamsAt(words);
    return before > 0 && at > before && at <= before + (length - before - 1) / 2;
  },
  fixed: NO_KEYS,
};

interface ReadOptions {
  readonly count: number;
  /** Null without BLOCK. */
  readonly timeoutMs: number | null;
  readonly group: Buffer | null;
  readonly consumer: Buffer;
  readonly isAcknowledged: boolean;
  /** With CLAIM, pending entries that have been idle this long come before new ones. */
  readonly idleMsMin: number | null;
  /** The position of the first id. */
  readonly idsAt: number;
}

function parseReadOptions(command: CommandArguments, isGroup: boolean, hasNewOptions: boolean): ReadOptions | Reply {
  let [count, timeoutMs]: [number, number | null] = [Infinity, null];
  let [group, consumer]: [Buffer | null, Buffer] = [null, argumentAt(command, command.length)];
  let isAcknowledged = false;
  let idleMsMin: number | null = null;
  let at = 1;
  for (let option = optionAt(command, at); option !== 'STREAMS'; option = optionAt(command, at)) {
    const words = OPTION_WORDS[option];
    if (words === undefined || at + words > command.length || at >= STREAMS_AT_MAX) return SYNTAX_ERROR;
    if (option === 'GROUP') {
      if (!isGroup) return GROUP_OF_XREAD;
      [group, consumer] = [argumentAt(command, at + 1), argumentAt(command, at + 2)];
    } else if (option === 'CLAIM') {
      if (!hasNewOptions) return SYNTAX_ERROR;
      if (!isGroup) return CLAIM_OF_XREAD;
      const given = integerAt(command, at + 1);
      if (given === null) return errorReply('ERR min-idle-time is not an integer or out of range');
      if (given < 0) return errorReply('ERR min-idle-time must be a positive integer');
      idleMsMin = Math.min(clampToSafe(given), TIMEOUT_MS_MAX);
    } else if (option === 'NOACK') {
      if (!isGroup) return NOACK_OF_XREAD;
      isAcknowledged = true;
    } else {
      const given = integerAt(command, at + 1);
      if (given === null) return option === 'COUNT' ? NOT_AN_INTEGER : NOT_A_TIMEOUT;
      if (option === 'COUNT') count = given > 0 ? clampToSafe(given) : Infinity;
      else if (given < 0) return NEGATIVE_TIMEOUT;
      else timeoutMs = Math.min(clampToSafe(given), TIMEOUT_MS_MAX);
    }
    at += words;
  }
  if (at >= STREAMS_AT_MAX || at + 1 === command.length) return SYNTAX_ERROR;
  if ((command.length - at) % 2 === 0) return isGroup ? unbalanced('xreadgroup', '>') : unbalanced('xread', '$');
  if (isGroup && !group) return NO_GROUP;
  if (Math.max(group?.length ?? 0, consumer.length) > GROUP_NAME_BYTES_MAX) return NAME_TOO_LONG;
  return { count, timeoutMs, group, consumer, isAcknowledged, idleMsMin, idsAt: at + 1 + (command.length - at - 1) / 2 };
}

/** More than a century. Keeps deadlines within the range of safe integers. */
const TIMEOUT_MS_MAX = 2 ** 42;

/** The last entry at the time when the read begins. */
const LAST = 'last';
/** Entries that were not delivered to the group yet. */
const NEW = 'new';
/** The last entry itself. */
const LATEST = 'latest';

type ReadId = StreamId | typeof LAST | typeof NEW | typeof LATEST;

function parseReadIds(
  command: CommandArguments,
  idsAt: number,
  isGroup: boolean,
  hasNewOptions: boolean,
): readonly ReadId[] | Reply {
  const ids: ReadId[] = [];
  for (let at = idsAt; at < command.length; at += 1) {
    const bytes = argumentAt(command, at);
    const text = bytes.length === 1 ? textOf(bytes) : '';
    const isLatest = text === '+' && hasNewOptions;
    if ((text === '$' || isLatest) && isGroup) return meaningless(text);
    if (text === '>' && !isGroup) return NEW_OF_XREAD;
    const id = text === '$' ? LAST : text === '>' ? NEW : isLatest ? LATEST : parseId(bytes);
    if (!id) return INVALID_ID;
    // The command may block for ever.
    ids.push(Buffer.isBuffer(id) ? ownCopy(id) : id);
  }
  return ids;
}

/** The entries after an id. */
function entriesAfter(stream: StreamValue, id: StreamId): { readonly count: number; readonly entries: Iterable<StreamEntry> } {
  const next = nextId(id);
  if (!next) return { count: 0, entries: [] };
  const rank = stream.countBefore(next);
  return { count: stream.size - rank, entries: stream.entriesFrom(rank) };
}

function parseXread(command: CommandArguments, keys: readonly Key[], hasNewOptions: boolean): Action {
  const options = parseReadOptions(command, false, hasNewOptions);
  if ('type' in options) return invalid(options);
  const { count, timeoutMs, idsAt } = options;
  const ids = parseReadIds(command, idsAt, false, hasNewOptions);
  if ('type' in ids) return invalid(ids);
  const lastIdOf = (view: KeyspaceView, key: Key): StreamId => collectionAt(view, key, StreamValue).summary.lastId;
  const run = (view: KeyspaceView): Reply => {
    const found: [Reply, Reply][] = [];
    const whole: Reply = { type: 'keyed', entries: found };
    let isWhole = false;
    try {
      for (const [at, key] of keys.entries()) {
        const id = ids[at];
        // There is nothing after the last entry.
        if (!Buffer.isBuffer(id) && id !== LATEST) continue;
        const stream = collectionAt(view, key, StreamValue);
        const unread = id === LATEST ? Math.min(1, stream.size) : entriesAfter(stream, id).count;
        if (unread === 0) continue;
        const reply = rangeReply(view, stream, stream.size - unread, Math.min(unread, count));
        if (reply.type === 'error') return reply;
        found.push([bulkReply(key.bytes), reply]);
      }
      isWhole = true;
      return found.length > 0 ? whole : NULL_ARRAY;
    } finally {
      // The entries of an earlier stream may hold a fork.
      if (!isWhole) releaseReply(whole);
    }
  };
  if (timeoutMs === null) return read(run);
  const repeated = (view: KeyspaceView): CommandArguments =>
    command.map((word, at) =>
      ids[at - idsAt] === LAST || ids[at - idsAt] === LATEST
        ? Buffer.from(idText(lastIdOf(view, keyAt(keys, at - idsAt))))
        : word,
    );
  return read(run, { timeoutMs, repeated });
}

/** Approximate size of a pending entry. */
export const PENDING_BYTES = 192;

/** A blocked read with a shorter CLAIM time looks for idle entries at this interval, unless it knows one that is due earlier. */
const CLAIM_RETRY_MS_MIN = 250;

/** The work for each further stream of XREADGROUP, in elements. Long names of the group and the consumer add to it. */
const STREAM_WORK = { elements: 4, nameBytesPerElement: 512 };

/** What XREADGROUP does with one stream. Nothing is changed before all of it is known to succeed. */
interface Delivery {
  readonly key: Key;
  readonly reply: Reply;
  /** Ids that are delivered for the first time. */
  readonly fresh: readonly StreamId[];
  /** Ids that were pending before. */
  readonly repeated: readonly StreamId[];
}

function parseXreadgroup(command: CommandArguments, keys: readonly Key[], hasNewOptions: boolean): Action {
  const options = parseReadOptions(command, true, hasNewOptions);
  if ('type' in options) return invalid(options);
  const ids = parseReadIds(command, options.idsAt, true, hasNewOptions);
  if ('type' in ids) return invalid(ids);
  const groupName = options.group ?? options.consumer;
  const streamWork =
    STREAM_WORK.elements + Math.floor((groupName.length + options.consumer.length) / STREAM_WORK.nameBytesPerElement);
  const retry = { atMs: 0 };
  const run = (writer: KeyspaceWriter): Reply => {
    // An entry that is delivered from now on can't become idle earlier.
    retry.atMs = writer.nowMs + Math.max(options.idleMsMin ?? 0, CLAIM_RETRY_MS_MIN);
    if (keys.length > 1 && !writer.budget.spendElements((keys.length - 1) * streamWork)) return ELEMENTS_EXCEEDED;
    const deliveries: Delivery[] = [];
    const growth = { bytes: 0 };
    const readKeys = new Set<string>();
    for (const [at, key] of keys.entries()) {
      const stream = collectionAt(writer, key, StreamValue);
      const group = stream.groups.find(groupName);
      if (!group) return noSuchGroup(key.bytes, groupName, ' in XREADGROUP with GROUP option');
      const id = ids[at] ?? LAST_ID;
      if (id === NEW) {
        // A stream that is named twice has no new entries the second time.
        const name = keyId(key);
        if (readKeys.has(name)) continue;
        readKeys.add(name);
      }
      const delivery = Buffer.isBuffer(id)
        ? readHistory(writer, key, stream, group, id, options)
        : options.idleMsMin === null
          ? readNew(writer, key, stream, group, options, growth)
          : readIdleAndNew(writer, key, stream, group, options, growth, retry);
      if (
        delivery === REPLY_TOO_LONG &&
        id === NEW &&
        endsEarly(
          writer,
          deliveries.filter((each) => !isEmpty(each)),
        )
      )
        continue;
      if (delivery && 'type' in delivery) return delivery;
      if (delivery) deliveries.push(delivery);
    }
    // Streams without entries only get the consumer if there is still room, so they come last.
    for (const delivery of deliveries) if (!isEmpty(delivery)) deliver(writer, delivery, groupName, options);
    for (const delivery of deliveries) if (isEmpty(delivery)) deliver(writer, delivery, groupName, options);
    // A waiting command has done this when it began to wait.
    const served = new Set(deliveries.map(({ key }) => key));
    for (const key of writer.isServingWaiter ? [] : keys)
      if (!served.has(key)) deliver(writer, { key, reply: NULL_ARRAY, fresh: [], repeated: [] }, groupName, options);
    if (deliveries.length === 0) return options.timeoutMs === null ? NULL_ARRAY : BLOCKED;
    return { type: 'keyed', entries: deliveries.map(({ key, reply }) => [bulkReply(key.bytes), reply]) };
  };
  const endsAt = (view: KeyspaceView, key: Key): boolean => {
    const stream = view.find(key)?.type === 'stream' ? collectionAt(view, key, StreamValue) : null;
    const group = stream?.groups.find(groupName);
    return !stream || !group || entriesAfter(stream, group.lastId).count > 0;
  };
  const { timeoutMs, idleMsMin } = options;
  if (timeoutMs === null) return write(run);
  const wait = { type: 'stream', timeoutMs, group: keyId({ database: 0, bytes: groupName }), nothing: NULL_ARRAY } as const;
  return blocking(idleMsMin === null ? { ...wait, endsAt } : { ...wait, group: `${idleMsMin}/${wait.group}`, retry }, false, run);
}

/** An entry takes at least this many elements of a reply: its id, a field, a value and two arrays. */
const ENTRY_ELEMENTS_MIN = 5;

/** No reply can hold more entries than this. */
function entriesMax({ budget }: KeyspaceView): number {
  return budget.isFormat2 ? Infinity : Math.ceil(budget.collectedItemsMax / ENTRY_ELEMENTS_MIN);
}

function isEmpty({ fresh, repeated }: Delivery): boolean {
  return fresh.length + repeated.length === 0;
}

/**
 * Null if there are no new entries.
 *
 * @param growth what the command will add to its earlier streams. This stream's share is added.
 */
function readNew(
  writer: KeyspaceWriter,
  key: Key,
  stream: StreamValue,
  group: Group,
  { count, consumer, isAcknowledged }: ReadOptions,
  growth: { bytes: number },
): Delivery | Reply | null {
  const after = entriesAfter(stream, group.lastId);
  let wanted = Math.min(after.count, count, entriesMax(writer));
  const ownBytes = stream.groups.consumer(group, consumer) ? 0 : consumerBytes(consumer);
  // A worker that asks for more entries than can be pending gets fewer. With an error, it would never get any.
  if (!isAcknowledged && !writer.budget.isFormat2)
    while (wanted > 1 && !writer.budget.hasRoom(growth.bytes + ownBytes + wanted * PENDING_BYTES)) wanted >>>= 1;
  if (wanted === 0) return null;
  if (!writer.budget.spendElements(wanted)) return ELEMENTS_EXCEEDED;
  const bytes = (isAcknowledged ? 0 : wanted * PENDING_BYTES) + ownBytes;
  growth.bytes += bytes;
  // With NOACK, a new consumer may exceed the memory limit a little, so that it can work off the entries that fill it.
  const isTolerated = isAcknowledged && growth.bytes <= FREE_BYTES && writer.budget.hasRoom(growth.bytes - FREE_BYTES);
  if (bytes > 0 && !isTolerated && !(writer.budget.hasRoom(growth.bytes) && writer.budget.spendGeneratedBytes(bytes)))
    return writer.budget.noRoomForResult;
  const items: Reply[] = [];
  const fresh: StreamId[] = [];
  for (const entry of take(after.entries, wanted)) {
    const item = entryReply(writer, entry);
    if (!item && endsEarly(writer, items)) break;
    if (!item) return REPLY_TOO_LONG;
    items.push(item);
    fresh.push(entry.id);
  }
  return { key, reply: arrayReply(items), fresh, repeated: [] };
}

const LONGEST_IDLE_FIRST: Ordering<PendingEntry> = {
  compare: (left, right) => left.deliveredMs - right.deliveredMs,
  bytesOf: ({ id }) => id.length,
  copy: (pending, kept) => ({ ...pending, id: kept.keep(pending.id) }),
};

function withHistory(entry: Reply, idleMs: number, deliveries: bigint): Reply {
  assert(entry.type === 'array', 'an entry is an array');
  return arrayReply([...entry.items, integerReply(idleMs), integerReply(narrow(deliveries))]);
}

/**
 * With CLAIM: the pending entries that have been idle for longest, and then new ones. Each comes with its idle time and earlier deliveries.
 *
 * @param retry is moved to the time when another entry will have been idle for long enough
 */
function readIdleAndNew(
  writer: KeyspaceWriter,
  key: Key,
  stream: StreamValue,
  group: Group,
  options: ReadOptions,
  growth: { bytes: number },
  retry: { atMs: number },
): Delivery | Reply | null {
  const { nowMs, budget } = writer;
  const idle = new FirstItems(Math.min(options.count, entriesMax(writer)), LONGEST_IDLE_FIRST, budget);
  for (const pending of stream.groups.pendingFrom(group, FIRST_ID)) {
    budget.spendElements(1);
    const dueMs = pending.deliveredMs === 0 ? 0 : pending.deliveredMs + (options.idleMsMin ?? 0);
    if (dueMs > nowMs) retry.atMs = Math.min(retry.atMs, dueMs);
    else if (stream.has(pending.id)) idle.add({ ...pending, id: Buffer.from(pending.id) });
  }
  const claimed = idle.sorted();
  if (claimed.length > 0 && !hasRoomForConsumer(writer, stream, group, options.consumer)) return budget.noRoomForResult;
  const items: Reply[] = [];
  const repeated: StreamId[] = [];
  const onlyClaimed = (): Delivery | Reply =>
    endsEarly(writer, items) ? { key, reply: arrayReply(items), fresh: [], repeated } : REPLY_TOO_LONG;
  for (const { id, deliveredMs, deliveries } of claimed) {
    const entry = stream.entry(id);
    const item = entry && entryReply(writer, entry);
    if (!item) return onlyClaimed();
    items.push(withHistory(item, nowMs - deliveredMs, deliveries));
    repeated.push(id);
  }
  const unread = readNew(writer, key, stream, group, { ...options, count: options.count - claimed.length }, growth);
  if (unread && 'type' in unread) return unread === REPLY_TOO_LONG ? onlyClaimed() : unread;
  if (unread?.reply.type === 'array') for (const item of unread.reply.items) items.push(withHistory(item, 0, 0n));
  return items.length === 0 ? null : { key, reply: arrayReply(items), fresh: unread?.fresh ?? [], repeated };
}

/** XNACK can set the highest count, which must not overflow. */
export function deliveriesAfter({ budget }: KeyspaceWriter, deliveries: bigint): bigint {
  return budget.isFormat2 ? deliveries + 1n : countAfter(deliveries);
}

/** The entries after an id that the consumer has received and not acknowledged. For deleted ones, only the id is left. */
function readHistory(
  writer: KeyspaceWriter,
  key: Key,
  stream: StreamValue,
  group: Group,
  id: StreamId,
  { consumer: name, count }: ReadOptions,
): Delivery | Reply {
  const consumer = stream.groups.consumer(group, name);
  const next = nextId(id);
  const items: Reply[] = [];
  const repeated: StreamId[] = [];
  for (const pending of consumer && next ? take(stream.groups.pendingFrom(group, next, consumer), count) : []) {
    if (!writer.budget.spendElements(1)) return ELEMENTS_EXCEEDED;
    const entry = stream.entry(pending.id);
    const item = entry ? entryReply(writer, entry) : deletedEntryReply(writer, pending.id);
    // With COUNT, the consumer reads its history in parts anyway.
    if (!item && count < Infinity && endsEarly(writer, items)) break;
    if (!item) return REPLY_TOO_LONG;
    items.push(item);
    if (entry) repeated.push(pending.id);
  }
  return { key, reply: arrayReply(items), fresh: [], repeated };
}

function deliver(
  writer: KeyspaceWriter,
  delivery: Delivery,
  groupName: Buffer,
  { consumer: name, isAcknowledged }: ReadOptions,
): void {
  const { key, fresh, repeated } = delivery;
  const before = collectionAt(writer, key, StreamValue);
  const group = before.groups.find(groupName);
  if (!group) return;
  if (isEmpty(delivery) && !hasRoomForConsumer(writer, before, group, name)) return;
  const { value: stream, deadlineMs } = editable(writer, key, StreamValue);
  const { groups } = stream;
  const consumer = seenConsumer(writer, key, stream, group, name);
  const deliveredMs = writer.nowMs;
  const progress = new GroupProgress(stream);
  for (const id of fresh) {
    progress.deliver(group, id, writer.budget.isFormat2);
    if (!isAcknowledged) groups.setPending(group, { id, consumer: consumer.number, deliveredMs, deliveries: 1n });
  }
  for (const id of repeated) {
    const deliveries = deliveriesAfter(writer, groups.pendingEntry(group, id)?.deliveries ?? 0n);
    groups.setPending(group, { id, consumer: consumer.number, deliveredMs, deliveries });
  }
  if (fresh.length > 0) {
    groups.save(group);
    if (!isAcknowledged) groups.saveConsumer(group, { ...consumer, activeMs: deliveredMs });
  }
  writer.putQuietly(key, stream, deadlineMs);
}

/** The name is stored twice. */
function consumerBytes(name: Buffer): number {
  return entryBytes(name.length, name.length, false);
}

/** While the memory is full, consumers with ever new names must not add to it (rule S17). */
export function hasRoomForConsumer(writer: KeyspaceWriter, { groups }: StreamValue, group: Group, name: Buffer): boolean {
  return writer.budget.hasRoom(consumerBytes(name)) || groups.consumer(group, name) !== undefined;
}

/** The consumer, which is created if it doesn't exist. */
export function seenConsumer(writer: KeyspaceWriter, key: Key, { groups }: StreamValue, group: Group, name: Buffer): Consumer {
  const before = groups.consumer(group, name);
  if (!before) {
    writer.notify('t', 'xgroup-createconsumer', key);
    return groups.createConsumer(group, name, writer.nowMs);
  }
  const consumer = { ...before, seenMs: writer.nowMs };
  groups.saveConsumer(group, consumer);
  return consumer;
}

// prettier-ignore
export const streamReadCommands = dataCommands('stream', [
  { name: 'xread', syntax: '[COUNT:count:int] [BLOCK:milliseconds:int] STREAMS:(key... id...)', since: '5.0.0',
    summary: 'Reads the entries after an ID from streams, and can wait for them',
    opcode: 215, arity: -4, flags: ['readonly', 'blocking'], keys: STREAM_KEYS, valueType: 'stream', ...withNewOptions(parseXread) },
  { name: 'xreadgroup',
    syntax: 'GROUP:(group consumer) [COUNT:count:int] [BLOCK:milliseconds:int] [CLAIM:min-idle-time:int] [NOACK] STREAMS:(key... id...)',
    since: '5.0.0', summary: 'Delivers entries to a consumer of a group, and can wait for them',
    opcode: 216, arity: -7, flags: ['write', 'blocking'], keys: STREAM_KEYS, access: 'R', valueType: 'stream',
    ...withNewOptions(parseXreadgroup) },
]);
