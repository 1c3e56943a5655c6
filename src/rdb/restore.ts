/** Turns the parts of a value into the Redis commands that create it. Large collections become several commands of bounded size. */
import { assertNever } from '../shared/assert.ts';
import type { HashField, StreamConsumer, StreamGroup, StreamMessage, StreamState, ValuePart } from './events.ts';

export type Word = string | Buffer;
export type Words = readonly Word[];

/** Arguments and bytes of one command. A single element can be larger. */
export const COMMAND_ARGUMENTS_MAX = 1_000;
export const COMMAND_BYTES_MAX = 512 * 1024;

/** Creates one key, which must not exist yet. */
export class KeyRestorer {
  readonly #key: Buffer;
  readonly #deadlineMs: number | null;
  #hasMessages = false;
  #hasDeadline = false;
  #isEmpty = true;

  constructor(key: Buffer, deadlineMs: number | null) {
    this.#key = key;
    this.#deadlineMs = deadlineMs;
  }

  /** Null if the value belongs to a module. */
  part(part: ValuePart): readonly Words[] | null {
    const key = this.#key;
    this.#isEmpty = false;
    switch (part.kind) {
      case 'string':
        this.#hasDeadline = true;
        return [['SET', key, part.value, ...(this.#deadlineMs === null ? [] : ['PXAT', String(this.#deadlineMs)])]];
      case 'list':
        return inPortions(['RPUSH', key], part.items, (item) => [item]);
      case 'set':
        return inPortions(['SADD', key], part.members, (member) => [member]);
      case 'sorted-set':
        return inPortions(['ZADD', key], part.members, ({ member, score }) => [scoreText(score), member]);
      case 'hash':
        return [
          ...inPortions(['HSET', key], part.fields, ({ field, value }) => [field, value]),
          ...part.fields.flatMap((field) => this.#fieldDeadline(field)),
        ];
      case 'messages':
        this.#hasMessages ||= part.messages.length > 0;
        return part.messages.map(({ id, fields }: StreamMessage) => ['XADD', key, id, ...fields]);
      case 'stream':
        return this.#streamState(part);
      case 'group':
        return [this.#group(part)];
      case 'consumer':
        return this.#consumer(part);
      case 'module':
        return null;
      default:
        return assertNever(part);
    }
  }

  /** The commands after the last part. */
  end(): readonly Words[] {
    if (this.#deadlineMs === null || this.#hasDeadline || this.#isEmpty) return [];
    return [['PEXPIREAT', this.#key, String(this.#deadlineMs)]];
  }

  #fieldDeadline({ field, deadlineMs }: HashField): readonly Words[] {
    return deadlineMs === null ? [] : [['HPEXPIREAT', this.#key, String(deadlineMs), 'FIELDS', '1', field]];
  }

  #streamState({ lastId, counters }: StreamState): readonly Words[] {
    // Only adding an entry creates a stream, and no entry can have the ID 0-0.
    const firstId = lastId === '0-0' ? '0-1' : lastId;
    const created = this.#hasMessages ? [] : [['XADD', this.#key, 'MAXLEN', '0', firstId, '-', '-']];
    const added = counters === null ? [] : ['ENTRIESADDED', String(counters.entriesAdded), 'MAXDELETEDID', counters.maxDeletedId];
    return [...created, ['XSETID', this.#key, lastId, ...added]];
  }

  #group({ group, lastId, entriesRead }: StreamGroup): Words {
    const read = entriesRead === null ? [] : ['ENTRIESREAD', String(entriesRead)];
    return ['XGROUP', 'CREATE', this.#key, group, lastId, ...read];
  }

  #consumer({ group, consumer, pending }: StreamConsumer): readonly Words[] {
    if (pending.length === 0) return [['XGROUP', 'CREATECONSUMER', this.#key, group, consumer]];
    return pending.map(({ id, deliveredMs, deliveries }) => [
      ...['XCLAIM', this.#key, group, consumer, '0', id],
      ...['TIME', String(deliveredMs), 'RETRYCOUNT', String(deliveries), 'FORCE', 'JUSTID'],
    ]);
  }
}

/**
 * Explains an empty reply to a command of KeyRestorer; null if that is no failure. XCLAIM returns no error for a deleted message.
 * Forwarded commands, whose names are buffers, never match: there, an empty reply means that the source removed the message too.
 */
export function emptyReplyReason([name, , group, , , id]: Words): string | null {
  if (name !== 'XCLAIM') return null;
  return `the pending message ${String(id)} of the group ${JSON.stringify(String(group))} was deleted from the stream`;
}

function inPortions<Item>(start: Words, items: readonly Item[], wordsOf: (item: Item) => Words): readonly Words[] {
  const commands: Words[] = [];
  let words: Word[] = [...start];
  let bytes = 0;
  for (const item of items) {
    const more = wordsOf(item);
    const moreBytes = more.reduce((sum, word) => sum + word.length, 0);
    const isFull = words.length + more.length > COMMAND_ARGUMENTS_MAX || bytes + moreBytes > COMMAND_BYTES_MAX;
    if (isFull && words.length > start.length) {
      commands.push(words);
      words = [...start];
      bytes = 0;
    }
    words.push(...more);
    bytes += moreBytes;
  }
  if (words.length > start.length) commands.push(words);
  return commands;
}

export function scoreText(score: number): string {
  if (score === Infinity) return 'inf';
  if (score === -Infinity) return '-inf';
  return Object.is(score, -0) ? '-0' : String(score);
}
