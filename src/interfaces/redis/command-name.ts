/** Longer names are unknown commands, and are not converted to strings. */
const NAME_BYTES_MAX = 32;
const SLOTS = 512;

/** Recently used names, by a hash. Comparing a few bytes avoids creating and hashing a string for each command. */
const recent = new Array<string>(SLOTS).fill('');

const lowerCase = (byte: number): number => (byte >= 0x41 && byte <= 0x5a ? byte + 0x20 : byte);

/** The first word of a command in lower case; empty if it is too long for a name, or has characters that would break a line of INFO or CLIENT LIST. */
export function commandNameOf(word: Buffer): string {
  const { length } = word;
  if (length > NAME_BYTES_MAX) return '';
  let slot = 0;
  for (let at = 0; at < length; at += 1) slot = (slot * 31 + lowerCase(word[at] ?? 0)) & (SLOTS - 1);
  const known = recent[slot] ?? '';
  let isSame = known.length === length;
  for (let at = 0; isSame && at < length; at += 1) isSame = known.charCodeAt(at) === lowerCase(word[at] ?? 0);
  if (isSame) return known;
  const name = word.toString('latin1').toLowerCase();
  return /[^!-~]/.test(name) ? '' : (recent[slot] = name);
}
