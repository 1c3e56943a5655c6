/** The replies and errors that JSON commands share, as RedisJSON words them. */
import { bulkReply, errorReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { INT64_MAX, narrow } from '../../../storage/keyspace/commands/arguments.ts';
import type { Budget } from '../../../storage/keyspace/budgets/budget.ts';
import type { KeyspaceView } from '../../../storage/keyspace/commands/command.ts';
import { NOT_AN_INTEGER, REPLY_TOO_LONG } from '../../../storage/keyspace/commands/errors.ts';
import type { Json } from '../../../storage/keyspace/json/branch.ts';
import { piecesOf } from '../../../storage/keyspace/json/nodes.ts';
import { endOfString, JsonError } from '../../../storage/keyspace/json/text.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { JSON_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { JsonValue } from '../../../storage/keyspace/values/json.ts';
import { indexAt } from '../commands/collections.ts';
import { numberOf } from './search.ts';
import { KeptBytes } from '../commands/selection.ts';

export const NO_DOCUMENT = errorReply("ERR could not perform this operation on a key that doesn't exist");
export const NO_PATH = errorReply('ERR Path does not exist');

export function noPathOr(problem: string): Reply {
  return errorReply(`ERR Path does not exist or ${problem}`);
}

export function wrongKind(expected: string): Reply {
  return errorReply(`WRONGTYPE wrong type of path value - expected ${expected}`);
}

/** Turns a JsonError into the reply. */
export function replying<View>(run: (view: View) => Reply): (view: View) => Reply {
  return (view) => {
    try {
      return run(view);
    } catch (error) {
      if (error instanceof JsonError) return error.reply;
      throw error;
    }
  };
}

export function documentAt(view: KeyspaceView, key: Key): JsonValue | null {
  const value = view.find(key)?.value;
  return value instanceof JsonValue ? value : null;
}

/** @param absent the result if the command ends before `at` */
export function indexOr(absent: number, command: readonly Buffer[], at: number): number {
  const index = at < command.length ? indexAt(command, at) : absent;
  if (typeof index !== 'number') throw new JsonError(NOT_AN_INTEGER);
  return index;
}

export function spendReply(budget: Budget, bytes: number, elements = 1): void {
  if (!budget.spendReplyBytes(bytes, elements)) throw new JsonError(REPLY_TOO_LONG);
}

/** A search reads values between the short items of its reply, which must not keep those in memory. */
const kept = new KeptBytes();

/** @param text one character for each byte */
export function bytesReply(budget: Budget, text: string): Reply {
  spendReply(budget, text.length);
  return bulkReply(kept.keep(Buffer.from(text, 'latin1')));
}

export function numberReply(text: string): Reply {
  const value = numberOf(text);
  return typeof value === 'bigint' && value <= INT64_MAX ? integerReply(narrow(value)) : { type: 'double', value: Number(value) };
}

/** The options of JSON.GET. */
export interface Layout {
  INDENT: string;
  NEWLINE: string;
  SPACE: string;
}

/** Shorter texts are joined, because each one needs more memory than its characters. */
const JOINED_BYTES = 16 * 1024;

/** Builds a reply that is JSON text. */
export class TextReply {
  readonly #budget: Budget;
  readonly #layout: Layout | null;
  readonly #joined: Buffer[] = [];
  #open = '';
  #bytes = 0;
  #depth = 0;

  constructor(budget: Budget, layout: Layout | null = null) {
    this.#budget = budget;
    this.#layout = layout;
  }

  value(value: Json): this {
    for (const piece of piecesOf(value)) this.text(piece);
    return this;
  }

  /** @param piece as from `piecesOf` */
  text(piece: string): this {
    if (this.#layout) this.#layOut(piece, this.#layout);
    else this.#add(piece);
    return this;
  }

  end(): Reply {
    spendReply(this.#budget, 0);
    return bulkReply(Buffer.concat([...this.#joined, Buffer.from(this.#open, 'latin1')]));
  }

  #layOut(piece: string, layout: Layout): void {
    for (let at = 0; at < piece.length;) {
      const isEmpty = piece.startsWith('[]', at) || piece.startsWith('{}', at);
      const end = piece.charAt(at) === '"' ? endOfString(piece, at) : at + (isEmpty ? 2 : 1);
      const token = piece.slice(at, end);
      at = end;
      if (token === ']' || token === '}') this.#breakLine(-1, layout);
      this.#add(token);
      if (token === ':') this.#add(layout.SPACE);
      else if (token === ',') this.#breakLine(0, layout);
      else if (token === '[' || token === '{') this.#breakLine(1, layout);
    }
  }

  #breakLine(levels: number, { NEWLINE, INDENT }: Layout): void {
    this.#depth += levels;
    this.#add(NEWLINE);
    for (let level = 0; level < this.#depth && INDENT !== ''; level += 1) this.#add(INDENT);
  }

  #add(text: string): void {
    this.#bytes += text.length;
    if (this.#bytes > 2 * JSON_BYTES_MAX) throw new JsonError(REPLY_TOO_LONG);
    spendReply(this.#budget, text.length, 0);
    this.#budget.spendElements(1);
    this.#open += text;
    if (this.#open.length < JOINED_BYTES) return;
    this.#joined.push(Buffer.from(this.#open, 'latin1'));
    this.#open = '';
  }
}
