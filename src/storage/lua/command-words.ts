/** Passes a short command of a script to its host, and takes the reply of a direct command, without an object for each word. */
import type { ReplySink } from '../../base/words.ts';
import { Words, WORDS_MAX } from '../../base/words.ts';
import { newString } from './language/memory.ts';
import { Table } from './language/table.ts';
import type { Value } from './language/values.ts';
import type { Protocol } from './replies.ts';
import type { Reply } from '../../base/reply.ts';
import { valueOfReply } from './replies.ts';

const BLOCK_BYTES = 16 * 1024;
const COMMAND_BYTES_MAX = BLOCK_BYTES / 4;
/** Up to these lengths, a loop is faster than a call of Node.js. */
const WRITTEN_BYTES_MAX = 64;
const READ_BYTES_MAX = 12;

const words = new Words();
/** Commands share a block. It is never overwritten, because the host may keep them. */
let block = Buffer.alloc(0);
let used = 0;

/** Valid until the next call; null for a long command. @param length of all texts together */
export function wordsOf(texts: readonly string[], length: number): Words | null {
  if (texts.length > WORDS_MAX || length > COMMAND_BYTES_MAX) return null;
  if (used + length > block.length) {
    block = Buffer.allocUnsafeSlow(BLOCK_BYTES);
    used = 0;
  }
  const bytes = block;
  let start = used;
  words.begin(bytes);
  for (const text of texts) {
    if (text.length > WRITTEN_BYTES_MAX) bytes.write(text, start, 'latin1');
    else for (let at = 0; at < text.length; at += 1) bytes[start + at] = text.charCodeAt(at);
    words.add(start, start + text.length);
    start += text.length;
  }
  used = start;
  return words;
}

/** Converts a reply as `valueOfReply` does. */
export class ValueSink implements ReplySink {
  protocol: Protocol = 2;
  #value: Value = undefined;

  take(): Value {
    const value = this.#value;
    this.#value = undefined;
    return value;
  }

  ok(): void {
    const table = (this.#value = new Table(0, 1));
    table.set('ok', 'OK');
  }

  null(): void {
    this.#value = this.protocol === 3 ? undefined : false;
  }

  integer(value: number): void {
    this.#value = value;
  }

  bulk(bytes: Buffer, start: number, end: number): void {
    let text = '';
    if (end - start > READ_BYTES_MAX) text = newString(bytes.toString('latin1', start, end));
    else for (let at = start; at < end; at += 1) text += String.fromCharCode(bytes[at] ?? 0);
    this.#value = text;
  }

  reply(reply: Reply): void {
    this.#value = valueOfReply(reply, this.protocol);
  }
}
