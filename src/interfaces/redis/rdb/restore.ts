/** Turns the parts of a value into the Redis commands that create it. Large collections become several commands of bounded size. */
import { assertNever } from '../../../base/assert.ts';
import { ARRAY_TYPE } from './events.ts';
import type { HashField, ValuePart } from './events.ts';
import { StreamRestorer } from './restore-stream.ts';

export type Word = string | Buffer;
export type Words = readonly Word[];

/** Arguments and bytes of one command. A single element can be larger. */
export const COMMAND_ARGUMENTS_MAX = 1_000;
export const COMMAND_BYTES_MAX = 512 * 1024;

/** Creates one key, which must not exist yet. */
export class KeyRestorer {
  readonly #key: Buffer;
  readonly #deadlineMs: number | null;
  #stream: StreamRestorer | null = null;
  #hasDeadline = false;
  #isEmpty = true;

  constructor(key: Buffer, deadlineMs: number | null) {
    this.#key = key;
    this.#deadlineMs = deadlineMs;
  }

  /** Null if Quorate doesn't have the type. */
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
      case 'stream':
      case 'group':
      case 'consumer':
        return (this.#stream ??= new StreamRestorer(key)).part(part);
      case 'json':
        return [['JSON.SET', key, '$', part.text]];
      case 'module':
        return null;
      default:
        return assertNever(part);
    }
  }

  /** The commands after the last part. */
  end(): readonly Words[] {
    const held = this.#stream?.end() ?? [];
    if (this.#deadlineMs === null || this.#hasDeadline || this.#isEmpty) return held;
    return [...held, ['PEXPIREAT', this.#key, String(this.#deadlineMs)]];
  }

  #fieldDeadline({ field, deadlineMs }: HashField): readonly Words[] {
    return deadlineMs === null ? [] : [['HPEXPIREAT', this.#key, String(deadlineMs), 'FIELDS', '1', field]];
  }
}

/** Why `KeyRestorer.part` returned null. */
export function unknownTypeReason(part: ValuePart): string {
  const module = part.kind === 'module' ? part.module : '';
  return module === ARRAY_TYPE ? 'Quorate has no arrays' : `its type belongs to the module ${module}`;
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
