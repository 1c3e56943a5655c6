/**
 * JSON in canonical form: valid, without white space or repeated names, and with one spelling for each string and number. Each character
 * is one byte of UTF-8. Values stay text, so members keep their order, integers stay exact, and `1.0` stays a float.
 */
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';

/** An index of an array, or a name of an object as a canonical string, with its quotes. */
export type Step = number | string;

export type JsonKind = 'object' | 'array' | 'string' | 'integer' | 'number' | 'boolean' | 'null';

/** Ends a command before it has changed anything. */
export class JsonError extends Error {
  override readonly name = 'JsonError';
  readonly code = 'JSON';
  readonly reply: Reply;

  constructor(reason: string | Reply) {
    super(typeof reason === 'string' ? reason : 'a limit was reached');
    this.reply = typeof reason === 'string' ? errorReply(`ERR ${reason}`) : reason;
  }
}

export const [QUOTE, COMMA, BACKSLASH] = [0x22, 0x2c, 0x5c];
const [OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];

const KINDS: Readonly<Record<string, JsonKind>> = {
  '{': 'object',
  '[': 'array',
  '"': 'string',
  t: 'boolean',
  f: 'boolean',
  n: 'null',
};

export function kindOfText(text: string): JsonKind {
  return KINDS[text.charAt(0)] ?? (/[.e]/.test(text) ? 'number' : 'integer');
}

export function isContainer(text: string): boolean {
  return text.charCodeAt(0) === OPEN_ARRAY || text.charCodeAt(0) === OPEN_OBJECT;
}

/** The bytes of a canonical string. */
export function unquoted(text: string): string {
  return text.includes('\\') ? (JSON.parse(text) as string) : text.slice(1, -1);
}

/** The canonical form of an ordinary string. */
export function quoted(unicode: string): string {
  return JSON.stringify(Buffer.from(unicode).toString('latin1'));
}

/** The shortest text that reads back as the same finite number, and not as an integer. */
export function floatText(value: number): string {
  const size = Math.abs(value);
  if (size !== 0 && (size < 1e-5 || size >= 1e16)) return value.toExponential().replace('+', '');
  if (Object.is(value, -0)) return '-0.0';
  return Number.isInteger(value) ? `${value}.0` : String(value);
}

/** The position after the string that starts at `start`. */
export function endOfString(text: string, start: number): number {
  let at = start + 1;
  while (at < text.length && text.charCodeAt(at) !== QUOTE) at += text.charCodeAt(at) === BACKSLASH ? 2 : 1;
  return at + 1;
}

/** The position of the comma or bracket after the child that starts at `start`. */
function endOfChild(text: string, start: number): number {
  let depth = 0;
  for (let at = start; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) at = endOfString(text, at) - 1;
    else if (code === OPEN_ARRAY || code === OPEN_OBJECT) depth += 1;
    else if (code === CLOSE_ARRAY || code === CLOSE_OBJECT) depth -= 1;
    if (depth < 0 || (depth === 0 && code === COMMA)) return at;
  }
  return text.length;
}

/** The elements of an array or the members of an object. Other values have none. */
export function* childrenOfText(text: string): Generator<readonly [Step, string], void, undefined> {
  if (!isContainer(text)) return;
  const isArray = text.charCodeAt(0) === OPEN_ARRAY;
  for (let at = 1, index = 0; at < text.length - 1; index += 1) {
    const start = isArray ? at : endOfString(text, at) + 1;
    const end = endOfChild(text, start);
    yield [isArray ? index : text.slice(at, start - 1), text.slice(start, end)];
    at = end + 1;
  }
}

export function objectText(members: Iterable<readonly [Step, string]>): string {
  return `{${Array.from(members, ([name, text]) => `${name}:${text}`).join(',')}}`;
}

export function arrayText(elements: Iterable<string>): string {
  return `[${[...elements].join(',')}]`;
}

/** A container with one child replaced, added, or, for null, removed. */
export function withChild(text: string, step: Step, child: string | null): string {
  const children = new Map(childrenOfText(text));
  if (child === null) children.delete(step);
  else children.set(step, child);
  return typeof step === 'number' ? arrayText(children.values()) : objectText(children);
}

/** The same text for values that differ only in the order of members. */
export function sortedText(text: string): string {
  if (!isContainer(text)) return text;
  const children = Array.from(childrenOfText(text), ([step, child]) => [step, sortedText(child)] as const);
  if (text.charCodeAt(0) === OPEN_ARRAY) return arrayText(children.map(([, child]) => child));
  return objectText(children.sort(([left], [right]) => (left < right ? -1 : 1)));
}
