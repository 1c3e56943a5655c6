/**
 * The consumer groups of a stream. Groups and consumers have numbers, so that a pending entry doesn't repeat their names. Each
 * pending entry has two records: by group, with its details, and by consumer.
 */
import { SORT_KEYS } from '../../pages/slots.ts';
import { idText, STREAM_ID_BYTES } from './stream-id.ts';
import type { StreamId } from './stream-id.ts';
import { present } from '../../../base/assert.ts';
import type { SortedRecords } from './sorted-records.ts';

/** Each kind of record has its own range of orders. In it, the order is the number of a group or consumer. */
export const KIND_ORDERS = SORT_KEYS / 8;
/** The groups by name. Order 0 is the summary of the stream. */
export const GROUPS = 1;
/** By the number of their group, then by name. */
export const CONSUMERS = KIND_ORDERS;
/** The names of groups and consumers, by number. */
const NAMES = 2 * KIND_ORDERS;
/** By the number of the group, then by id. */
export const PENDING = 3 * KIND_ORDERS;
/** By the number of the consumer, then by id. */
const OWNED = 4 * KIND_ORDERS;

const NUMBER_BYTES = 6;
const TIME_BYTES = 6;
const NO_KEY: Buffer = Buffer.alloc(0);

/** The value of `entriesRead` if the number is unknown. */
export const UNKNOWN_COUNT = -1n;

/** In place of the number of a consumer, for a pending entry that XNACK has released. */
export const NO_CONSUMER = 0;

export interface Group {
  readonly name: Buffer;
  readonly number: number;
  /** The last entry that was delivered. */
  lastId: StreamId;
  /** How many entries of the stream the group has read, or UNKNOWN_COUNT. */
  entriesRead: bigint;
}

export interface Consumer {
  readonly name: Buffer;
  readonly number: number;
  seenMs: number;
  /** When it last received or claimed an entry; 0 if it never did. */
  activeMs: number;
}

/** An entry that was delivered and not acknowledged. */
export interface PendingEntry {
  readonly id: StreamId;
  /** The number of the consumer, or NO_CONSUMER. */
  readonly consumer: number;
  readonly deliveredMs: number;
  readonly deliveries: bigint;
}

export class ConsumerGroups {
  readonly #records: SortedRecords;

  constructor(records: SortedRecords) {
    this.#records = records;
  }

  get count(): number {
    return this.#countIn(GROUPS);
  }

  /** Ordered by name. */
  *all(): Generator<Group, void, undefined> {
    for (const { key, value } of this.#within(GROUPS)) yield decodeGroup(key, value);
  }

  find(name: Buffer): Group | undefined {
    const value = this.#records.get(GROUPS, name);
    return value && decodeGroup(name, value);
  }

  create(name: Buffer, lastId: StreamId, entriesRead: bigint): void {
    this.save({ name, number: this.#newNumber(name), lastId, entriesRead });
  }

  save({ name, number, lastId, entriesRead }: Group): void {
    const value = Buffer.allocUnsafe(NUMBER_BYTES + STREAM_ID_BYTES + 8);
    value.writeUIntBE(number, 0, NUMBER_BYTES);
    lastId.copy(value, NUMBER_BYTES);
    value.writeBigInt64BE(entriesRead, NUMBER_BYTES + STREAM_ID_BYTES);
    this.#records.set(GROUPS, name, value);
  }

  /** The number of records that `destroy` removes. */
  sizeOf(group: Group): number {
    return 2 * (this.consumerCount(group) + this.pendingCount(group)) + 2;
  }

  destroy(group: Group): void {
    this.#records.deleteFrom(this.#records.rankOf(PENDING + group.number), this.pendingCount(group));
    for (const consumer of [...this.consumers(group)]) this.deleteConsumer(group, consumer);
    this.#records.delete(NAMES + group.number);
    this.#records.delete(GROUPS, group.name);
  }

  consumerCount(group: Group): number {
    return this.#countIn(CONSUMERS + group.number);
  }

  /** Ordered by name. */
  *consumers(group: Group): Generator<Consumer, void, undefined> {
    for (const { key, value } of this.#within(CONSUMERS + group.number)) yield decodeConsumer(key, value);
  }

  consumer(group: Group, name: Buffer): Consumer | undefined {
    const value = this.#records.get(CONSUMERS + group.number, name);
    return value && decodeConsumer(name, value);
  }

  createConsumer(group: Group, name: Buffer, nowMs: number): Consumer {
    const consumer = { name, number: this.#newNumber(name), seenMs: nowMs, activeMs: 0 };
    this.saveConsumer(group, consumer);
    return consumer;
  }

  saveConsumer(group: Group, { name, number, seenMs, activeMs }: Consumer): void {
    const value = Buffer.allocUnsafe(NUMBER_BYTES + 2 * TIME_BYTES);
    value.writeUIntBE(number, 0, NUMBER_BYTES);
    value.writeUIntBE(seenMs, NUMBER_BYTES, TIME_BYTES);
    value.writeUIntBE(activeMs, NUMBER_BYTES + TIME_BYTES, TIME_BYTES);
    this.#records.set(CONSUMERS + group.number, name, value);
  }

  /** Also removes the consumer's pending entries. */
  deleteConsumer(group: Group, consumer: Consumer): void {
    const order = OWNED + consumer.number;
    if (this.#countIn(order) >= this.pendingCount(group))
      this.#records.deleteFrom(this.#records.rankOf(PENDING + group.number), this.pendingCount(group));
    while (this.#countIn(order) > 0 && this.pendingCount(group) > 0) {
      const batch: Buffer[] = [];
      for (const { key } of this.#within(order)) if (batch.push(key) === DELETED_BATCH) break;
      this.#deletePending(group, batch);
      this.#records.deleteFrom(this.#records.rankOf(order), batch.length);
    }
    this.#records.deleteFrom(this.#records.rankOf(order), this.#countIn(order));
    this.#records.delete(NAMES + consumer.number);
    this.#records.delete(CONSUMERS + group.number, consumer.name);
  }

  /** A consumer reads entries in batches, and those go as ranges. @param keys in order */
  #deletePending(group: Group, keys: readonly Buffer[]): void {
    const order = PENDING + group.number;
    if (keys.length < DELETED_RANGE_MIN) {
      for (const key of keys) this.#records.delete(order, key);
      return;
    }
    const [first, last] = [this.#records.rankOf(order, keys[0]), this.#records.rankOf(order, keys.at(-1))];
    if (last - first === keys.length - 1) this.#records.deleteFrom(first, keys.length);
    else for (const half of [keys.slice(0, keys.length >>> 1), keys.slice(keys.length >>> 1)]) this.#deletePending(group, half);
  }

  consumerName(number: number): Buffer {
    return this.#records.get(NAMES + number) ?? NO_KEY;
  }

  pendingCount(group: Group): number {
    return this.#countIn(PENDING + group.number);
  }

  /** The first and last pending id of a group that has any. */
  pendingEnds(group: Group): readonly [first: StreamId, last: StreamId] {
    const order = PENDING + group.number;
    const ends = [this.#records.at(this.#records.rankOf(order)), this.#records.at(this.#records.rankOf(order + 1) - 1)];
    const [first, last] = ends.map((record) => present(record, 'the group has pending entries').key);
    return [first ?? NO_KEY, last ?? NO_KEY];
  }

  pendingCountOf(consumer: Consumer): number {
    return this.#countIn(OWNED + consumer.number);
  }

  pendingEntry(group: Group, id: StreamId): PendingEntry | undefined {
    const value = this.#records.get(PENDING + group.number, id);
    return value && decodePending(id, value);
  }

  /** Pending entries from an id on, of one consumer or of the whole group. Don't change the stream during the iteration. */
  *pendingFrom(group: Group, id: StreamId, consumer: Consumer | null = null): Generator<PendingEntry, void, undefined> {
    if (consumer) {
      for (const { key } of this.#within(OWNED + consumer.number, id)) {
        yield present(this.pendingEntry(group, key), 'a pending entry of a consumer is one of its group');
      }
    } else for (const { key, value } of this.#within(PENDING + group.number, id)) yield decodePending(key, value);
  }

  /** Adds a pending entry. If another consumer has it, it moves to this one. */
  setPending(group: Group, { id, consumer, deliveredMs, deliveries }: PendingEntry): void {
    const before = this.pendingEntry(group, id);
    if (before && before.consumer !== consumer) this.#records.delete(OWNED + before.consumer, id);
    if (before?.consumer !== consumer && consumer !== NO_CONSUMER) this.#records.set(OWNED + consumer, id);
    const value = Buffer.allocUnsafe(NUMBER_BYTES + TIME_BYTES + 8);
    value.writeUIntBE(consumer, 0, NUMBER_BYTES);
    value.writeUIntBE(deliveredMs, NUMBER_BYTES, TIME_BYTES);
    value.writeBigInt64BE(BigInt.asIntN(64, deliveries), NUMBER_BYTES + TIME_BYTES);
    this.#records.set(PENDING + group.number, id, value);
  }

  removePending(group: Group, id: StreamId): boolean {
    const entry = this.pendingEntry(group, id);
    if (!entry) return false;
    this.#records.delete(OWNED + entry.consumer, id);
    return this.#records.delete(PENDING + group.number, id);
  }

  /** One more than the highest number in use. A number whose owner was deleted has no records left. */
  #newNumber(name: Buffer): number {
    const last = this.#records.at(this.#records.rankOf(PENDING) - 1);
    const number = last && last.order > NAMES ? last.order - NAMES + 1 : 1;
    this.#records.set(NAMES + number, NO_KEY, name);
    return number;
  }

  #countIn(order: number): number {
    return this.#records.rankOf(order + 1) - this.#records.rankOf(order);
  }

  /** The records of one order, from a key on. */
  *#within(order: number, key = NO_KEY): Generator<{ readonly key: Buffer; readonly value: Buffer }, void, undefined> {
    for (const record of this.#records.from(this.#records.rankOf(order, key))) {
      if (record.order !== order) return;
      yield record;
    }
  }
}

function decodeGroup(name: Buffer, value: Buffer): Group {
  return {
    name,
    number: value.readUIntBE(0, NUMBER_BYTES),
    lastId: value.subarray(NUMBER_BYTES, NUMBER_BYTES + STREAM_ID_BYTES),
    entriesRead: value.readBigInt64BE(NUMBER_BYTES + STREAM_ID_BYTES),
  };
}

function decodeConsumer(name: Buffer, value: Buffer): Consumer {
  return {
    name,
    number: value.readUIntBE(0, NUMBER_BYTES),
    seenMs: value.readUIntBE(NUMBER_BYTES, TIME_BYTES),
    activeMs: value.readUIntBE(NUMBER_BYTES + TIME_BYTES, TIME_BYTES),
  };
}

function decodePending(id: StreamId, value: Buffer): PendingEntry {
  return {
    id,
    consumer: value.readUIntBE(0, NUMBER_BYTES),
    deliveredMs: value.readUIntBE(NUMBER_BYTES, TIME_BYTES),
    deliveries: value.readBigInt64BE(NUMBER_BYTES + TIME_BYTES),
  };
}

/** @param exists whether the stream still has an entry */
export function* recreateGroup(
  groups: ConsumerGroups,
  group: Group,
  key: Buffer,
  exists: (id: StreamId) => boolean,
): Generator<readonly (string | Buffer)[], void, undefined> {
  const { name, lastId, entriesRead } = group;
  yield ['XGROUP', 'CREATE', key, name, idText(lastId), 'ENTRIESREAD', String(entriesRead)];
  for (const consumer of groups.consumers(group)) {
    yield ['XGROUP', 'CREATECONSUMER', key, name, consumer.name];
    for (const { id, deliveredMs, deliveries } of groups.pendingFrom(group, Buffer.alloc(STREAM_ID_BYTES), consumer)) {
      if (!exists(id)) continue;
      const details = ['TIME', String(deliveredMs), 'RETRYCOUNT', String(deliveries), 'FORCE', 'JUSTID'];
      yield ['XCLAIM', key, name, consumer.name, '0', idText(id), ...details];
    }
  }
  for (const { id, consumer, deliveries } of groups.pendingFrom(group, Buffer.alloc(STREAM_ID_BYTES)))
    if (consumer === NO_CONSUMER)
      yield ['XNACK', key, name, 'FAIL', 'IDS', '1', idText(id), 'RETRYCOUNT', String(deliveries), 'FORCE'];
}

/** The records must not change while they are read. */
const DELETED_BATCH = 1024;
const DELETED_RANGE_MIN = 16;
