/** How commands appear in SLOWLOG and MONITOR, which must not reveal passwords. */
import type { CommandArguments } from '../../../storage/keyspace/commands/command.ts';

const REDACTED = Buffer.from('(redacted)');

/** Redacts all arguments of AUTH and ACL SETUSER, and those of HELLO, MIGRATE and CONFIG SET that can be passwords. */
export function withoutSecrets(words: CommandArguments): CommandArguments {
  const wordAt = (at: number): string => words[at]?.toString('latin1', 0, 32).toLowerCase() ?? '';
  const name = wordAt(0);
  if (name === 'auth') return words.map((word, at) => (at === 0 ? word : REDACTED));
  if (name === 'acl' && wordAt(1) === 'setuser') return words.map((word, at) => (at < 2 ? word : REDACTED));
  if (name === 'hello') {
    let option = 2;
    // Skip the client name, which could itself be "auth".
    while (option < words.length && wordAt(option) !== 'auth') option += wordAt(option) === 'setname' ? 2 : 1;
    return words.map((word, at) => (at > option && at <= option + 2 ? REDACTED : word));
  }
  if (name === 'migrate') {
    const follows = (at: number, option: string): boolean => at >= 6 && wordAt(at) === option;
    const isSecret = (at: number): boolean => follows(at - 1, 'auth') || follows(at - 1, 'auth2') || follows(at - 2, 'auth2');
    return words.map((word, at) => (isSecret(at) ? REDACTED : word));
  }
  if (name !== 'config') return words;
  return words.map((word, at) => (at > 2 && /pass|auth/.test(wordAt(at - 1)) ? REDACTED : word));
}

const ESCAPES: Readonly<Record<string, string>> = {
  '\\': '\\\\',
  '"': '\\"',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\u0007': '\\a',
  '\b': '\\b',
};

function quoted(bytes: Buffer): string {
  const text = bytes
    .toString('latin1')
    .replaceAll(/[^ !#-[\]-~]/g, (one) => ESCAPES[one] ?? `\\x${one.charCodeAt(0).toString(16).padStart(2, '0')}`);
  return `"${text}"`;
}

/** A line of MONITOR contains at most this much of a command. */
const MONITORED_BYTES_MAX = 64 * 1024;

/** The words in quotes, as MONITOR shows them. */
export function quotedCommand(words: CommandArguments): string {
  const shown: string[] = [];
  let left = MONITORED_BYTES_MAX;
  for (const word of withoutSecrets(words)) {
    if (left <= 0) return `${shown.join(' ')} "... (${words.length - shown.length} more arguments)"`;
    const rest = word.length - left;
    shown.push(rest > 0 ? `${quoted(word.subarray(0, left))}... (${rest} more bytes)` : quoted(word));
    left -= word.length + 1;
  }
  return shown.join(' ');
}
