/**
 * Replies in the formats of `redis-cli`: for people with types, numbers and quotes; for programs raw, one value per line. Bytes
 * that are not printable ASCII are escaped for people and unchanged for programs.
 */
import { assertNever } from '../../../base/assert.ts';
import type { ReceivedReply } from '../../../interfaces/redis/client/reply-parser.ts';

/** The format for terminals; ends with a line break. */
export function replyText(reply: ReceivedReply): string {
  return formatReply(reply, '');
}

/** @param prefix indentation of all lines but the first */
function formatReply(reply: ReceivedReply, prefix: string): string {
  switch (reply.type) {
    case 'simple':
      return `${reply.text}\n`;
    case 'error':
      return `(error) ${reply.message}\n`;
    case 'integer':
      return `(integer) ${reply.value}\n`;
    case 'big-number':
      return `(big number) ${reply.text}\n`;
    case 'double':
      return `(double) ${reply.text}\n`;
    case 'boolean':
      return reply.value ? '(true)\n' : '(false)\n';
    case 'null':
      return '(nil)\n';
    case 'bulk':
      return `${quote(reply.bytes)}\n`;
    case 'verbatim':
      return `${reply.bytes.toString('utf8')}\n`;
    case 'array':
      return formatList(reply.items, ')', 'array', prefix);
    case 'set':
      return formatList(reply.items, '~', 'set', prefix);
    case 'push':
      return formatList(reply.items, ')', 'push', prefix);
    case 'map':
      return formatMap(reply.entries, prefix);
    default:
      return assertNever(reply);
  }
}

function formatList(items: readonly ReceivedReply[], mark: string, kind: string, prefix: string): string {
  if (items.length === 0) return `(empty ${kind})\n`;
  const width = String(items.length).length;
  return items
    .map((item, at) => {
      const number = `${String(at + 1).padStart(width)}${mark} `;
      const inner = prefix + ' '.repeat(number.length);
      return `${at === 0 ? '' : prefix}${number}${formatReply(item, inner)}`;
    })
    .join('');
}

function formatMap(entries: readonly (readonly [ReceivedReply, ReceivedReply])[], prefix: string): string {
  if (entries.length === 0) return '(empty hash)\n';
  const width = String(entries.length).length;
  return entries
    .map(([key, value], at) => {
      const number = `${String(at + 1).padStart(width)}# `;
      const inner = prefix + ' '.repeat(number.length);
      const name = formatReply(key, inner).replace(/\n$/, '');
      return `${at === 0 ? '' : prefix}${number}${name} => ${formatReply(value, inner)}`;
    })
    .join('');
}

const escapes: Readonly<Partial<Record<number, string>>> = {
  0x07: '\\a',
  0x08: '\\b',
  0x09: '\\t',
  0x0a: '\\n',
  0x0d: '\\r',
  0x22: '\\"',
  0x5c: '\\\\',
};

/** Adds double quotes and escapes, so that the text can be pasted into a command. */
export function quote(bytes: Uint8Array): string {
  let text = '"';
  for (const byte of bytes) {
    const isPrintable = byte >= 0x20 && byte < 0x7f;
    text += escapes[byte] ?? (isPrintable ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, '0')}`);
  }
  return `${text}"`;
}

/** The format for pipes and files: unchanged bytes, a line break after each value, an empty line for null. */
export function rawReply(reply: ReceivedReply): Buffer {
  return Buffer.concat([...rawLines(reply)].flatMap((line) => [line, LINE_BREAK]));
}

const LINE_BREAK = Buffer.from('\n');

function* rawLines(reply: ReceivedReply): Generator<Buffer> {
  switch (reply.type) {
    case 'bulk':
    case 'verbatim':
      yield reply.bytes;
      return;
    case 'simple':
    case 'big-number':
    case 'double':
      yield Buffer.from(reply.text);
      return;
    case 'error':
      yield Buffer.from(reply.message);
      return;
    case 'integer':
    case 'boolean':
      yield Buffer.from(String(reply.value));
      return;
    case 'null':
      yield Buffer.alloc(0);
      return;
    case 'array':
    case 'set':
    case 'push':
      if (reply.items.length === 0) yield Buffer.alloc(0);
      for (const item of reply.items) yield* rawLines(item);
      return;
    case 'map':
      if (reply.entries.length === 0) yield Buffer.alloc(0);
      for (const [key, value] of reply.entries) {
        yield* rawLines(key);
        yield* rawLines(value);
      }
      return;
    default:
      assertNever(reply);
  }
}

/** Explains errors that Redis does not have or that need an action by the user (S14); null for all others. */
export function errorHint(message: string): string | null {
  const [code] = message.split(' ');
  switch (code) {
    case 'LOADING':
      return 'the command was not executed; try again';
    case 'UNKNOWNOUTCOME':
      return 'the command may or may not have been executed; check before you retry';
    case 'OOM':
      return 'the data is at its limit, or the disks are full; delete keys, or raise the volume size or limits.dataBytesMax';
    case 'NOAUTH':
      return 'pass the password with -a, or run AUTH PASSWORD';
    default:
      return null;
  }
}
