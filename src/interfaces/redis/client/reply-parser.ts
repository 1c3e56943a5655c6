/**
 * Parses the replies of a server in RESP2 or RESP3 (RESP specification, "RESP protocol description"). This is the client's
 * counterpart of `resp/parser.ts`. The input may be split anywhere, each byte is read at most twice, and every size is checked before
 * memory is allocated.
 */
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';

/**
 * A received reply. Doubles and big numbers stay text, so that they are shown exactly as received. Both nulls of RESP2 become
 * `null`.
 */
export type ReceivedReply =
  | { readonly type: 'simple'; readonly text: string }
  /** The whole line without the `-`. */
  | { readonly type: 'error'; readonly message: string }
  | { readonly type: 'integer'; readonly value: bigint }
  | { readonly type: 'big-number'; readonly text: string }
  | { readonly type: 'double'; readonly text: string }
  | { readonly type: 'boolean'; readonly value: boolean }
  | { readonly type: 'null' }
  | { readonly type: 'bulk'; readonly bytes: Buffer }
  | { readonly type: 'verbatim'; readonly bytes: Buffer }
  | { readonly type: 'array'; readonly items: readonly ReceivedReply[] }
  | { readonly type: 'set'; readonly items: readonly ReceivedReply[] }
  /** Sent by the server on its own; not the reply to a command. */
  | { readonly type: 'push'; readonly items: readonly ReceivedReply[] }
  | { readonly type: 'map'; readonly entries: readonly (readonly [ReceivedReply, ReceivedReply])[] };

export const REPLY_LIMITS = {
  bulkBytesMax: 512 * 1024 * 1024,
  itemsMax: 64 * 1024 * 1024,
  lineBytesMax: 64 * 1024,
  depthMax: 32,
} as const;

type Kind = 'array' | 'set' | 'push' | 'map';

interface Frame {
  readonly kind: Kind | 'attribute';
  /** Number of parts that haven't arrived yet; a map has two per entry. */
  missing: number;
  readonly items: ReceivedReply[];
}

type Part = { readonly frame: Frame } | { readonly reply: ReceivedReply };

const kinds: Readonly<Partial<Record<string, Frame['kind']>>> = {
  '*': 'array',
  '~': 'set',
  '>': 'push',
  '%': 'map',
  '|': 'attribute',
};

/** After an error, the rest of the stream can't be interpreted: close the connection. */
export class RespReplyParser {
  #chunks: Buffer[] = [];
  #bytes = 0;
  /** Minimum number of bytes before parsing can continue. */
  #needed = 1;
  #stack: Frame[] = [];
  #refusal: string | null = null;

  push(chunk: Buffer): void {
    if (this.#refusal !== null) return;
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
  }

  /** Returns the next complete reply; null if more bytes are needed; or the error if the input is invalid. */
  next(): Result<ReceivedReply | null, string> {
    if (this.#refusal === null && this.#bytes >= this.#needed) {
      const bytes = this.#chunks.length === 1 ? (this.#chunks[0] ?? Buffer.alloc(0)) : Buffer.concat(this.#chunks);
      const { reply, at } = this.#advance(bytes);
      this.#chunks = [bytes.subarray(at)];
      this.#bytes = bytes.length - at;
      if (reply !== null) {
        this.#needed = 1;
        return succeed(reply);
      }
    }
    return this.#refusal === null ? succeed(null) : refuse(this.#refusal);
  }

  #advance(bytes: Buffer): { readonly reply: ReceivedReply | null; readonly at: number } {
    let at = 0;
    for (;;) {
      const part = this.#part(bytes, at);
      if (part === null) return { reply: null, at };
      at = part.end;
      let complete = this.#open(part.value);
      // A part may complete the aggregate that contains it, and that may complete the next one.
      while (complete !== null) {
        const frame = this.#stack.at(-1);
        if (frame === undefined) return { reply: complete, at };
        frame.items.push(complete);
        frame.missing -= 1;
        complete = frame.missing === 0 ? this.#close() : null;
      }
      if (this.#refusal !== null) return { reply: null, at };
    }
  }

  /** Returns null if the part starts an aggregate that isn't complete yet. */
  #open(part: Part): ReceivedReply | null {
    if ('reply' in part) return part.reply;
    if (this.#stack.length >= REPLY_LIMITS.depthMax) {
      this.#refuse('the reply is nested too deeply');
      return null;
    }
    this.#stack.push(part.frame);
    return part.frame.missing === 0 ? this.#close() : null;
  }

  /** Attributes are metadata about the next reply. Clients may ignore them. */
  #close(): ReceivedReply | null {
    const frame = this.#stack.pop();
    if (frame === undefined || frame.kind === 'attribute') return null;
    if (frame.kind !== 'map') return { type: frame.kind, items: frame.items };
    const entries: (readonly [ReceivedReply, ReceivedReply])[] = [];
    for (let at = 0; at + 1 < frame.items.length; at += 2) {
      const [key, value] = [frame.items[at], frame.items[at + 1]];
      if (key !== undefined && value !== undefined) entries.push([key, value]);
    }
    return { type: 'map', entries };
  }

  #part(bytes: Buffer, start: number): { readonly value: Part; readonly end: number } | null {
    const lineEnd = bytes.indexOf('\r\n', start, 'latin1');
    if (lineEnd < 0) {
      if (bytes.length - start > REPLY_LIMITS.lineBytesMax) return this.#refuse('a line is too long');
      this.#needed = bytes.length - start + 1;
      return null;
    }
    const mark = bytes.toString('latin1', start, start + 1);
    const line = bytes.toString('utf8', start + 1, lineEnd);
    const end = lineEnd + 2;
    if (mark === '$' || mark === '=' || mark === '!') return this.#bulk(bytes, start, mark, line, end);
    const kind = kinds[mark];
    if (kind !== undefined) return this.#aggregate(kind, line, end);
    const reply = simpleReply(mark, line);
    return reply === null ? this.#refuse(`"${(mark + line).slice(0, 40)}" is not a valid reply`) : { value: { reply }, end };
  }

  #aggregate(kind: Frame['kind'], line: string, end: number): { readonly value: Part; readonly end: number } | null {
    if (line === '-1') return { value: { reply: { type: 'null' } }, end };
    const count = countOf(line, REPLY_LIMITS.itemsMax);
    if (count === null) return this.#refuse(`invalid ${kind} length ${line.slice(0, 40)}`);
    const missing = kind === 'map' || kind === 'attribute' ? count * 2 : count;
    return { value: { frame: { kind, missing, items: [] } }, end };
  }

  #bulk(
    bytes: Buffer,
    start: number,
    mark: '$' | '=' | '!',
    line: string,
    end: number,
  ): { readonly value: Part; readonly end: number } | null {
    if (line === '-1') return { value: { reply: { type: 'null' } }, end };
    const length = countOf(line, REPLY_LIMITS.bulkBytesMax);
    if (length === null) return this.#refuse(`invalid string length ${line.slice(0, 40)}`);
    const after = end + length + 2;
    if (bytes.length < after) {
      this.#needed = after - start;
      return null;
    }
    const content = bytes.subarray(end, end + length);
    if (mark === '!') return { value: { reply: { type: 'error', message: content.toString('utf8') } }, end: after };
    // The first four bytes, `txt:` or `mkd:`, are the format of the text.
    if (mark === '=') return { value: { reply: { type: 'verbatim', bytes: content.subarray(4) } }, end: after };
    return { value: { reply: { type: 'bulk', bytes: content } }, end: after };
  }

  #refuse(reason: string): null {
    this.#refusal = `Protocol error: ${reason}`;
    this.#chunks = [];
    this.#bytes = 0;
    this.#stack = [];
    return null;
  }
}

function simpleReply(mark: string, line: string): ReceivedReply | null {
  switch (mark) {
    case '+':
      return { type: 'simple', text: line };
    case '-':
      return { type: 'error', message: line };
    case ':':
      return /^[+-]?\d{1,20}$/.test(line) ? { type: 'integer', value: BigInt(line.replace(/^\+/, '')) } : null;
    case '(':
      return { type: 'big-number', text: line };
    case ',':
      return { type: 'double', text: line };
    case '#':
      return line === 't' || line === 'f' ? { type: 'boolean', value: line === 't' } : null;
    case '_':
      return line === '' ? { type: 'null' } : null;
    default:
      return null;
  }
}

function countOf(line: string, max: number): number | null {
  if (!/^\d{1,10}$/.test(line)) return null;
  const count = Number(line);
  return count <= max ? count : null;
}

/** Encodes a command as an array of bulk strings. */
export function encodeCommand(words: readonly (string | Uint8Array)[]): Buffer {
  const parts: Buffer[] = [Buffer.from(`*${words.length}\r\n`)];
  for (const word of words) {
    const bytes = typeof word === 'string' ? Buffer.from(word, 'utf8') : Buffer.from(word);
    parts.push(Buffer.from(`$${bytes.length}\r\n`), bytes, LINE_END);
  }
  return Buffer.concat(parts);
}

const LINE_END = Buffer.from('\r\n');
