/** Reads the text files that people write. Windows PowerShell and Notepad can save them in UTF-16. */
import { readFileSync } from 'node:fs';

/**
 * Keeps the byte order mark and the line ends. Bytes that are not valid UTF-8 become U+FFFD, because they do no harm in a comment.
 *
 * @throws if the file is unreadable, or in another encoding
 */
export function readTextFile(path: string): string {
  const bytes = readFileSync(path);
  const order = utf16OrderOf(bytes);
  if (order !== null && bytes.length % 2 !== 0) throw new Error('the file is not valid UTF-16; save it as UTF-8');
  const text = order === null ? bytes.toString() : (order === 'big-endian' ? bytes.swap16() : bytes).toString('utf16le');
  if (text.includes('\0')) throw new Error('the file contains NUL characters, as in UTF-32 or binary data; save it as UTF-8');
  return text;
}

/** Reads a password or token, without the white space around it. @throws like `readTextFile`, and if no client could send it */
export function readSecretText(path: string): string {
  const text = readTextFile(path).trim();
  if (text.includes('\uFFFD')) throw new Error('the file is not valid UTF-8; save it in that encoding');
  return text;
}

/** By the byte order mark, or else by a first character in ASCII. Null for other encodings. */
function utf16OrderOf([first, second]: Uint8Array): 'little-endian' | 'big-endian' | null {
  if ((first === 0xff && second === 0xfe) || second === 0) return 'little-endian';
  return (first === 0xfe && second === 0xff) || first === 0 ? 'big-endian' : null;
}
