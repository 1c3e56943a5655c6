/**
 * Turns the parts of a stream into commands. A message can be pending after it was deleted, but XCLAIM needs the message. So a stand-in
 * is added in its place, claimed and deleted. The file has the messages before the groups, so all parts are held back until the end.
 */
import { assertNever } from '../../../base/assert.ts';
import { DELIVERIES_MAX } from './events.ts';
import type { StreamConsumer, StreamMessage, StreamPart, StreamState } from './events.ts';
import type { Words } from './restore.ts';

/** A larger stream is written as it is read, and its pending messages that were deleted are reported. */
export const HELD_STREAM_BYTES_MAX = 64 * 1024 * 1024;
const WORD_OVERHEAD_BYTES = 100;
const STAND_IN_FIELDS = [Buffer.from('-'), Buffer.from('-')];

export class StreamRestorer {
  readonly #key: Buffer;
  /** Null once the stream is too large. */
  #held: StreamPart[] | null = [];
  #heldBytes = 0;
  #hasMessages = false;

  constructor(key: Buffer) {
    this.#key = key;
  }

  part(part: StreamPart): readonly Words[] {
    const held = this.#held;
    if (held === null) return this.#commandsOf(part);
    held.push(part);
    for (const { fields } of part.kind === 'messages' ? part.messages : [])
      for (const { length } of fields) this.#heldBytes += length + WORD_OVERHEAD_BYTES;
    if (this.#heldBytes <= HELD_STREAM_BYTES_MAX) return [];
    this.#held = null;
    return held.flatMap((each) => this.#commandsOf(each));
  }

  end(): readonly Words[] {
    const held = this.#held ?? [];
    const messages = held.flatMap((part) => (part.kind === 'messages' ? part.messages : []));
    const missing = new Set(held.flatMap((part) => (part.kind === 'consumer' ? part.pending.map(({ id }) => id) : [])));
    for (const { id } of messages) missing.delete(id);
    const all = [...messages, ...Array.from(missing, (id): StreamMessage => ({ id, fields: STAND_IN_FIELDS }))];
    if (missing.size > 0) all.sort((left, right) => compareIds(left.id, right.id));
    // Unlike XDEL, trimming leaves the highest deleted ID as the source has it.
    const trimmed = messages[0] ? all.indexOf(messages[0]) : all.length;
    const parts: StreamPart[] = [{ kind: 'messages', messages: all }, ...held.filter(({ kind }) => kind !== 'messages')];
    return [
      ...parts.flatMap((part) => this.#commandsOf(part)),
      ...(trimmed > 0 ? [['XTRIM', this.#key, 'MAXLEN', String(all.length - trimmed)]] : []),
      ...all.slice(trimmed).flatMap(({ id }) => (missing.has(id) ? [['XDEL', this.#key, id]] : [])),
    ];
  }

  #commandsOf(part: StreamPart): readonly Words[] {
    switch (part.kind) {
      case 'messages':
        this.#hasMessages ||= part.messages.length > 0;
        return part.messages.map(({ id, fields }) => ['XADD', this.#key, id, ...fields]);
      case 'stream':
        return this.#state(part);
      case 'group': {
        const read = part.entriesRead === null ? [] : ['ENTRIESREAD', String(part.entriesRead)];
        return [['XGROUP', 'CREATE', this.#key, part.group, part.lastId, ...read]];
      }
      case 'consumer':
        return this.#consumer(part);
      default:
        return assertNever(part);
    }
  }

  #state({ lastId, counters }: StreamState): readonly Words[] {
    // Only adding an entry creates a stream, and no entry can have the ID 0-0.
    const firstId = lastId === '0-0' ? '0-1' : lastId;
    const created = this.#hasMessages ? [] : [['XADD', this.#key, 'MAXLEN', '0', firstId, ...STAND_IN_FIELDS]];
    const added = counters === null ? [] : ['ENTRIESADDED', String(counters.entriesAdded), 'MAXDELETEDID', counters.maxDeletedId];
    return [...created, ['XSETID', this.#key, lastId, ...added]];
  }

  #consumer({ group, consumer, pending }: StreamConsumer): readonly Words[] {
    if (pending.length === 0) return [['XGROUP', 'CREATECONSUMER', this.#key, group, consumer]];
    return pending.map(({ id, deliveredMs, deliveries }) => {
      const count = ['RETRYCOUNT', String(deliveries === DELIVERIES_MAX ? 2n ** 63n - 1n : deliveries), 'FORCE'];
      const isReleased = consumer.length === 0 && deliveredMs === 0;
      if (isReleased) return ['XNACK', this.#key, group, 'FAIL', 'IDS', '1', id, ...count];
      return ['XCLAIM', this.#key, group, consumer, '0', id, 'TIME', String(deliveredMs), ...count, 'JUSTID'];
    });
  }
}

function compareIds(left: string, right: string): number {
  const numberOf = (id: string): bigint => id.split('-').reduce((number, part) => (number << 64n) + BigInt(part), 0n);
  return Number(numberOf(left) - numberOf(right));
}
