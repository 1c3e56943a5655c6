/** Reads streams: packed entries, then counters, then consumer groups with their pending entries. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { parseInteger } from '../../../storage/keyspace/commands/arguments.ts';
import { DELIVERIES_MAX } from './events.ts';
import type { PendingMessage, StreamMessage, ValuePart } from './events.ts';
import type { RdbInput } from './input.ts';
import { readListpack } from './packed.ts';
import type { ValueReader } from './values.ts';

const DELETED = 1;
const SAME_FIELDS = 2;
const ID_BYTES = 16;
const PENDING_PART_MAX = 512;
/** An unknown number of entries is stored as -1. */
const UNKNOWN = 0xffff_ffff_ffff_ffffn;

type Step = (input: RdbInput) => ValuePart | null;

interface Delivery {
  readonly deliveredMs: number;
  readonly deliveries: number;
}

/**
 * @param version of the encoding. 2 added counters, 3 the time when a consumer was last active, 4 idempotent producers, and 5 pending
 * messages without a consumer.
 */
export function streamReader(version: 1 | 2 | 3 | 4 | 5): ValueReader {
  const reader = new StreamReader(version);
  return (input) => reader.next(input);
}

/** Each step reads something and then changes the state. Steps without a part are followed by the next one. */
class StreamReader {
  readonly #version: number;
  #step: Step | null;
  #groupsLeft = 0;
  #consumersLeft = 0;
  #pendingLeft = 0;
  #group: Buffer = Buffer.alloc(0);
  #consumer: Buffer = Buffer.alloc(0);
  /** The pending entries of the current group, by ID. The file lists them before the consumers that they belong to. */
  #deliveries = new Map<string, Delivery>();

  constructor(version: number) {
    this.#version = version;
    this.#step = (input) => {
      const packs = input.length();
      this.#step = this.#messages(packs);
      return null;
    };
  }

  next(input: RdbInput): ValuePart | null {
    while (this.#step !== null) {
      const part = this.#step(input);
      input.mark();
      if (part !== null) return part;
    }
    return null;
  }

  #messages(packs: number): Step {
    let left = packs;
    return (input) => {
      if (left === 0) {
        this.#step = (from) => this.#state(from);
        return null;
      }
      const firstId = input.string();
      const messages = messagesIn(firstId, input.pack(readListpack));
      left -= 1;
      return { kind: 'messages', messages };
    };
  }

  #state(input: RdbInput): ValuePart {
    const length = input.length();
    const lastId = idFrom(input);
    let counters = null;
    if (this.#version >= 2) {
      // The first ID is known from the entries.
      idFrom(input);
      counters = { maxDeletedId: idFrom(input), entriesAdded: input.number() };
    }
    this.#groupsLeft = input.length();
    this.#step = (from) => this.#nextGroup(from);
    return { kind: 'stream', length, lastId, counters };
  }

  #nextGroup(input: RdbInput): ValuePart | null {
    if (this.#groupsLeft === 0) {
      this.#step = this.#version >= 4 ? (from) => this.#idempotence(from) : null;
      return null;
    }
    const group = input.string();
    const lastId = idFrom(input);
    const entriesRead = this.#version >= 2 ? input.number() : UNKNOWN;
    this.#pendingLeft = input.length();
    input.checkCount(this.#pendingLeft);
    this.#groupsLeft -= 1;
    this.#group = group;
    this.#deliveries = new Map();
    this.#step = (from) => this.#delivery(from);
    return { kind: 'group', group, lastId, entriesRead: entriesRead === UNKNOWN ? null : entriesRead };
  }

  #delivery(input: RdbInput): null {
    if (this.#pendingLeft === 0) {
      this.#consumersLeft = input.length();
      this.#step = (from) => this.#nextConsumer(from);
      return null;
    }
    const id = rawId(input.raw(ID_BYTES));
    const delivery = { deliveredMs: input.time(), deliveries: Math.min(Number(input.number()), DELIVERIES_MAX) };
    this.#deliveries.set(id, delivery);
    this.#pendingLeft -= 1;
    return null;
  }

  #nextConsumer(input: RdbInput): ValuePart | null {
    if (this.#consumersLeft === 0) {
      this.#step = (from) => (this.#version >= 5 ? this.#released(from) : this.#nextGroup(from));
      return null;
    }
    const consumer = input.string();
    const seenMs = input.time();
    if (this.#version >= 3) input.time();
    this.#pendingLeft = input.length();
    this.#consumersLeft -= 1;
    this.#consumer = consumer;
    this.#step = (from) => this.#pending(from, (next) => this.#nextConsumer(next));
    return { kind: 'consumer', group: this.#group, consumer, seenMs, pending: [] };
  }

  /** Messages that XNACK has released. XPENDING shows an empty name as their consumer. */
  #released(input: RdbInput): null {
    this.#pendingLeft = input.length();
    this.#consumer = Buffer.alloc(0);
    this.#step = (from) => this.#pending(from, (next) => this.#nextGroup(next));
    return null;
  }

  /** Skips two settings, then what each idempotent producer has sent recently, then two counters. */
  #idempotence(input: RdbInput): null {
    input.number();
    input.number();
    let producersLeft = input.length();
    let sentLeft = 0;
    this.#step = (from) => {
      if (sentLeft > 0) {
        from.string();
        idFrom(from);
        sentLeft -= 1;
      } else if (producersLeft > 0) {
        from.string();
        sentLeft = from.length();
        producersLeft -= 1;
      } else {
        from.number();
        from.number();
        this.#step = null;
      }
      return null;
    };
    return null;
  }

  #pending(input: RdbInput, afterwards: Step): ValuePart | null {
    if (this.#pendingLeft === 0) {
      this.#step = afterwards;
      return null;
    }
    const count = Math.min(this.#pendingLeft, PENDING_PART_MAX);
    const ids = input.raw(count * ID_BYTES);
    const pending = Array.from({ length: count }, (_, index): PendingMessage => {
      const id = rawId(ids.subarray(index * ID_BYTES));
      const delivery = this.#deliveries.get(id);
      if (delivery === undefined) throw new MalformedBytesError('a consumer has a pending message that its group lacks');
      return { id, ...delivery };
    });
    this.#pendingLeft -= count;
    return { kind: 'consumer', group: this.#group, consumer: this.#consumer, pending };
  }
}

function idFrom(input: RdbInput): string {
  const milliseconds = input.number();
  return `${milliseconds}-${input.number()}`;
}

function rawId(bytes: Buffer): string {
  return `${bytes.readBigUInt64BE(0)}-${bytes.readBigUInt64BE(8)}`;
}

/**
 * A pack starts with the number of entries, the number of deleted entries, and the field names of the first entry. Each entry consists
 * of flags, the difference between its ID and the pack's ID, its fields (without names if they are those of the first entry), and the
 * number of elements that it uses.
 */
function messagesIn(packId: Buffer, pack: readonly Buffer[]): readonly StreamMessage[] {
  if (packId.length !== ID_BYTES) throw new MalformedBytesError('a stream has an invalid ID');
  const [baseMs, baseSequence] = [packId.readBigUInt64BE(0), packId.readBigUInt64BE(8)];
  let at = 0;
  const take = (): Buffer => {
    const item = pack[at];
    if (item === undefined) throw new MalformedBytesError('a stream has an incomplete message');
    at += 1;
    return item;
  };
  const integer = (): number | bigint => {
    const value = parseInteger(take());
    if (value === null) throw new MalformedBytesError('a stream has an invalid number');
    return value;
  };
  const number = (): number => Number(integer());
  const takeSome = (count: number): Buffer[] => Array.from({ length: Math.min(count, pack.length) }, take);
  const plusDifference = (base: bigint): bigint => BigInt.asUintN(64, base + BigInt(integer()));

  const total = number() + number();
  const sharedFields = takeSome(number());
  take();
  const messages: StreamMessage[] = [];
  for (let index = 0; index < total; index += 1) {
    const flags = number();
    const id = `${plusDifference(baseMs)}-${plusDifference(baseSequence)}`;
    const fields = (flags & SAME_FIELDS) === 0 ? takeSome(number() * 2) : sharedFields.flatMap((field) => [field, take()]);
    take();
    if ((flags & DELETED) === 0) messages.push({ id, fields });
  }
  return messages;
}
