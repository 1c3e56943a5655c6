/** Names and words of users as text that shows every byte. Readable characters stay as they are. */
import { isUtf8 } from 'node:buffer';
import { quote } from '../inspect/view/reply-text.ts';
import { CONSOLE_LIMITS } from './limits.ts';

const UNCLEAR = /[\p{C}\p{Z}"\\]/gu;

/** For a word among others. */
export function shownText(bytes: Buffer): string {
  return shown(bytes, /^[^\p{C}\p{Z}"\\]+$/u);
}

/** For a name that stands alone, where single spaces need no quotes. */
export function shownName(bytes: Buffer): string {
  return shown(bytes, /^[^\p{C}\p{Z}"\\]+( [^\p{C}\p{Z}"\\]+)*$/u);
}

function shown(bytes: Buffer, plain: RegExp): string {
  const start = bytes.subarray(0, CONSOLE_LIMITS.shownBytesMax);
  if (!isUtf8(bytes)) return withRest(quote(start), bytes.length - start.length);
  // A stream keeps back a character that is cut off.
  const text = new TextDecoder('utf-8', { ignoreBOM: true }).decode(start, { stream: true });
  const quoted = `"${text.replaceAll(UNCLEAR, (character) => quote(Buffer.from(character)).slice(1, -1))}"`;
  return withRest(plain.test(text) ? text : quoted, bytes.length - Buffer.byteLength(text));
}

function withRest(text: string, bytes: number): string {
  return bytes > 0 ? `${text}… (${bytes} more bytes)` : text;
}
