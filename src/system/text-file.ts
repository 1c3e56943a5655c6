/** Reads the text files that people write. Windows PowerShell and Notepad can save them in UTF-16. */
import { readFileSync } from 'node:fs';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/**
 * A byte order mark names the encoding, and otherwise it is UTF-8. Invalid bytes become U+FFFD, because they do no harm in a comment.
 *
 * @throws if the file is unreadable, or in another encoding
 */
export function readTextFile(path: string): string {
  const text = legacyHookDecode(readFileSync(path));
  if (text.includes('\0'))
    throw new Error('the file contains NUL characters, as in UTF-32 or in UTF-16 without a byte order mark; save it as UTF-8');
  return text;
}

/** Reads a password or token, without the white space around it. @throws like `readTextFile`, and if no client could send it */
export function readSecretText(path: string): string {
  const text = readTextFile(path).trim();
  if (text.includes('\uFFFD')) throw new Error('the file is not valid UTF-8 or UTF-16; save it as UTF-8');
  return text;
}
