/**
 * Parses inline commands, such as those typed in telnet: words separated by whitespace, in double quotes with backslash escapes, or in
 * single quotes. The rules are exactly those of Redis, including its definition of whitespace.
 */
const SPACE = 0x20;
const DOUBLE_QUOTE = 0x22;
const SINGLE_QUOTE = 0x27;
const BACKSLASH = 0x5c;

const escapes = new Map<number, number>([
  [0x6e, 0x0a],
  [0x72, 0x0d],
  [0x74, 0x09],
  [0x62, 0x08],
  [0x61, 0x07],
]);

/** Null if a quote isn't closed, or isn't followed by whitespace. */
export function splitInline(line: Buffer): Buffer[] | null {
  const words: Buffer[] = [];
  // One buffer is enough for all words: unescaped text is never longer than the line.
  const unescaped = Buffer.allocUnsafe(line.length);
  let at = 0;
  let length = 0;
  for (;;) {
    while (at < line.length && isSpace(line[at])) at += 1;
    if (at >= line.length || line[at] === 0) return words;
    const end = readWord(line, at, unescaped, length);
    if (end === null) return null;
    words.push(unescaped.subarray(length, end.length));
    ({ at, length } = end);
  }
}

interface WordEnd {
  /** Where parsing continues. */
  readonly at: number;
  /** The end of the unescaped bytes. */
  readonly length: number;
}

function readWord(line: Buffer, start: number, unescaped: Buffer, lengthBefore: number): WordEnd | null {
  let at = start;
  let length = lengthBefore;
  while (at < line.length) {
    const byte = line[at] ?? 0;
    if (isSpace(byte) || byte === 0) break;
    if (byte === DOUBLE_QUOTE || byte === SINGLE_QUOTE) {
      const read = byte === DOUBLE_QUOTE ? readDoubleQuoted : readSingleQuoted;
      const quoted = read(line, at + 1, unescaped, length);
      // A closing quote must be followed by whitespace or the end of the line.
      if (quoted === null || (quoted.at < line.length && !isSpace(line[quoted.at]))) return null;
      return quoted;
    }
    unescaped[length] = byte;
    length += 1;
    at += 1;
  }
  return { at, length };
}

function readDoubleQuoted(line: Buffer, start: number, unescaped: Buffer, lengthBefore: number): WordEnd | null {
  let at = start;
  let length = lengthBefore;
  while (at < line.length) {
    const byte = line[at] ?? 0;
    if (byte === DOUBLE_QUOTE) return { at: at + 1, length };
    const escaped = byte === BACKSLASH ? line[at + 1] : undefined;
    const hex = escaped === 0x78 ? hexByte(line[at + 2], line[at + 3]) : null;
    if (hex !== null) {
      unescaped[length] = hex;
      at += 4;
    } else if (escaped !== undefined) {
      unescaped[length] = escapes.get(escaped) ?? escaped;
      at += 2;
    } else {
      unescaped[length] = byte;
      at += 1;
    }
    length += 1;
  }
  return null;
}

function readSingleQuoted(line: Buffer, start: number, unescaped: Buffer, lengthBefore: number): WordEnd | null {
  let at = start;
  let length = lengthBefore;
  while (at < line.length) {
    const byte = line[at] ?? 0;
    if (byte === SINGLE_QUOTE) return { at: at + 1, length };
    const isEscapedQuote = byte === BACKSLASH && line[at + 1] === SINGLE_QUOTE;
    unescaped[length] = isEscapedQuote ? SINGLE_QUOTE : byte;
    at += isEscapedQuote ? 2 : 1;
    length += 1;
  }
  return null;
}

function hexByte(high: number | undefined, low: number | undefined): number | null {
  const [left, right] = [hexDigit(high), hexDigit(low)];
  return left === null || right === null ? null : left * 16 + right;
}

/** A regular expression would take much longer, and anyone can send us such lines (rule S19). */
function hexDigit(byte = 0): number | null {
  if (byte >= 0x30 && byte <= 0x39) return byte - 0x30;
  const letter = byte | 0x20;
  return letter >= 0x61 && letter <= 0x66 ? letter - 0x57 : null;
}

function isSpace(byte: number | undefined): boolean {
  return byte === SPACE || (byte !== undefined && byte >= 0x09 && byte <= 0x0d);
}
