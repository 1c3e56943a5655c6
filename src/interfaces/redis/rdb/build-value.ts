/** Builds a value from the parts of a payload of RESTORE. Clients can send anything, so all that our types rely on is checked. */
import { assertNever } from '../../../base/assert.ts';
import { MalformedBytesError } from '../../../base/bytes.ts';
import { INT64_MAX } from '../../../storage/keyspace/commands/arguments.ts';
import { Collection } from '../../../storage/keyspace/values/collection.ts';
import { treeBytesOf } from '../../../storage/keyspace/json/branch.ts';
import { parseJson, TOO_LARGE } from '../../../storage/keyspace/json/parser.ts';
import { JsonError } from '../../../storage/keyspace/json/text.ts';
import { GROUP_NAME_BYTES_MAX, JSON_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { isAfter, parseId } from '../../../storage/keyspace/values/stream-id.ts';
import type { StreamId } from '../../../storage/keyspace/values/stream-id.ts';
import type { Value } from '../../../storage/keyspace/values/value.ts';
import { NO_CONSUMER, UNKNOWN_COUNT } from '../../../storage/keyspace/values/consumer-groups.ts';
import { HashValue } from '../../../storage/keyspace/values/hash.ts';
import { JsonValue } from '../../../storage/keyspace/values/json.ts';
import { ListValue } from '../../../storage/keyspace/values/list.ts';
import { SetValue } from '../../../storage/keyspace/values/set.ts';
import { SortedSetValue } from '../../../storage/keyspace/values/sorted-set.ts';
import { place } from '../../../storage/keyspace/values/stream-nodes.ts';
import { encodeFields, StreamValue } from '../../../storage/keyspace/values/stream.ts';
import { DELIVERIES_MAX } from './events.ts';
import type { HashField, StreamConsumer, StreamMessage, StreamState, ValuePart } from './events.ts';
import { unknownTypeReason } from './restore.ts';
import type { Pages } from '../../../storage/pages/pages.ts';

/** Streams store times in six bytes, and so does Redis for the deadlines of fields. */
const TIME_MS_MAX = 2 ** 48 - 1;

/** The payload is intact, but Quorate doesn't have its type. */
export class UnsupportedValueError extends Error {
  override readonly name = 'UnsupportedValueError';
  readonly code = 'UNSUPPORTED_VALUE';
}

/**
 * A string is a view of its part.
 *
 * @param grow called before each element with the size that the value will have; throws to end the work
 * @throws MalformedBytesError, UnsupportedValueError
 */
export function buildValue(pages: Pages, parts: Iterable<ValuePart>, grow: (bytes: number) => void): Value {
  const builder = new ValueBuilder(pages, grow);
  for (const part of parts) builder.add(part);
  const { value } = builder;
  check(value !== null && (!(value instanceof Collection) || value.size > 0 || value.type === 'stream'), 'a collection is empty');
  return value;
}

function check(isValid: boolean, problem: string): asserts isValid {
  if (!isValid) throw new MalformedBytesError(problem);
}

function idOf(text: string): StreamId {
  const id = parseId(Buffer.from(text));
  check(id !== null, 'a stream has an invalid ID');
  return id;
}

function inSixBytes(milliseconds: number): number {
  return Math.max(0, Math.min(milliseconds, TIME_MS_MAX));
}

class ValueBuilder {
  value: Value | null = null;
  readonly #grow: (bytes: number) => void;

  readonly #pages: Pages;

  constructor(pages: Pages, grow: (bytes: number) => void) {
    this.#pages = pages;
    this.#grow = grow;
  }

  add(part: ValuePart): void {
    switch (part.kind) {
      case 'string':
        this.#grow(part.value.length);
        this.value = part.value;
        return;
      case 'list':
        for (const item of part.items) this.#growing(ListValue, item).push('right', item);
        return;
      case 'set':
        for (const member of part.members) check(this.#growing(SetValue, member).add(member), 'a set has a member twice');
        return;
      case 'sorted-set':
        for (const { member, score } of part.members) {
          check(!Number.isNaN(score), 'a score is no number');
          check(this.#growing(SortedSetValue, member, member).set(member, score) === undefined, 'a set has a member twice');
        }
        return;
      case 'hash':
        for (const field of part.fields) this.#addField(field);
        return;
      case 'messages':
        for (const message of part.messages) this.#addMessage(message);
        return;
      case 'stream':
        this.#setSummary(part);
        return;
      case 'group': {
        const { groups } = this.#growing(StreamValue, part.group, part.group);
        check(part.group.length <= GROUP_NAME_BYTES_MAX && !groups.find(part.group), 'a group has an invalid name');
        check((part.entriesRead ?? 0n) <= INT64_MAX, 'a group has an invalid counter');
        groups.create(part.group, idOf(part.lastId), part.entriesRead ?? UNKNOWN_COUNT);
        return;
      }
      case 'consumer':
        this.#addConsumer(part);
        return;
      case 'json':
        this.#setJson(part.text);
        return;
      case 'module':
        throw new UnsupportedValueError(unknownTypeReason(part));
      default:
        assertNever(part);
    }
  }

  /** The collection, which is about to store these words. */
  #growing<Kind extends Collection>(kind: new (pages: Pages) => Kind, first?: Buffer, second?: Buffer): Kind {
    const collection = this.value instanceof kind ? this.value : new kind(this.#pages);
    this.value = collection;
    this.#grow(collection.length + (first?.length ?? 0) + (second?.length ?? 0));
    return collection;
  }

  #setJson(bytes: Buffer): void {
    this.#grow(bytes.length);
    const keepTime = (): void => this.#grow(bytes.length);
    try {
      const { text } = parseJson(bytes, keepTime);
      const storedBytes = treeBytesOf(text);
      if (storedBytes > JSON_BYTES_MAX) throw new UnsupportedValueError(TOO_LARGE);
      this.#grow(storedBytes);
      this.value = JsonValue.of(this.#pages, text, () => this.#grow(storedBytes));
    } catch (error) {
      throw error instanceof JsonError ? new MalformedBytesError(error.message) : error;
    }
  }

  #addField({ field, value, deadlineMs }: HashField): void {
    const hash = this.#growing(HashValue, field, value);
    check(hash.set(field, value), 'a hash has a field twice');
    if (deadlineMs === null) return;
    check(Number.isInteger(deadlineMs) && deadlineMs >= 0, 'a field has an invalid deadline');
    this.#growing(HashValue, field, field).setDeadline(field, Math.max(1, inSixBytes(deadlineMs)));
  }

  #addMessage({ id: text, fields }: StreamMessage): void {
    const [stream, id] = [this.#growing(StreamValue), idOf(text)];
    const { lastId, lastNode } = stream.summary;
    check(fields.length > 0 && isAfter(id, lastId), 'a stream has an empty entry, or its IDs do not increase');
    this.#grow(fields.reduce((sum, { length }) => sum + length, stream.length));
    stream.add(place({ id, fields }, lastNode), encodeFields(fields));
  }

  #setSummary({ length, lastId: text, counters }: StreamState): void {
    const [stream, lastId] = [this.#growing(StreamValue), idOf(text)];
    const { summary } = stream;
    const entriesAdded = counters?.entriesAdded ?? summary.entriesAdded;
    check(length === stream.size && !isAfter(summary.lastId, lastId), 'the length or last ID of a stream is wrong');
    check(entriesAdded >= length && entriesAdded <= INT64_MAX, 'a stream has an invalid counter');
    stream.summary = { ...summary, lastId, entriesAdded, maxDeletedId: idOf(counters?.maxDeletedId ?? '0-0') };
  }

  #addConsumer({ group: groupName, consumer: name, seenMs = 0, pending }: StreamConsumer): void {
    const { groups } = this.#growing(StreamValue, name, name);
    const group = groups.find(groupName);
    check(group !== undefined && name.length <= GROUP_NAME_BYTES_MAX, 'a consumer has an invalid name');
    const numberOf = (): number =>
      (groups.consumer(group, name) ?? groups.createConsumer(group, name, inSixBytes(seenMs))).number;
    if (pending.length === 0 && (name.length > 0 || seenMs !== 0)) numberOf();
    for (const { id: text, deliveredMs, deliveries } of pending) {
      const id = idOf(text);
      check(!this.#growing(StreamValue, id).groups.pendingEntry(group, id), 'a pending entry has two consumers');
      const isReleased = name.length === 0 && deliveredMs === 0;
      groups.setPending(group, {
        id,
        consumer: isReleased ? NO_CONSUMER : numberOf(),
        deliveredMs: inSixBytes(deliveredMs),
        deliveries: deliveries === DELIVERIES_MAX ? INT64_MAX : BigInt(deliveries),
      });
    }
  }
}
