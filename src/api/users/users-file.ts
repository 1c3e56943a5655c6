/** The file from which a member reads its users. It has the format of Redis' `aclfile`: `user NAME on >password RULES…`. */
import { createHash } from 'node:crypto';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { ALL_PERMISSIONS, describeRules, parseRules, wordsOf } from './rules.ts';
import type { Rules } from './rules.ts';

export const DEFAULT_USER = 'default';
export const FILE_USERS_MAX = 256;

/** Stands for bytes that are not valid UTF-8. */
const INVALID_BYTES = '\uFFFD';

export interface DeclaredUser {
  readonly name: string;
  readonly isEnabled: boolean;
  /** Null if any password is accepted (`nopass`). */
  readonly passwordHashes: readonly string[] | null;
  readonly rules: Rules;
}

/** SHA-256 in hex, as in Redis. */
export function passwordHash(password: Buffer | string): string {
  return createHash('sha256').update(password).digest('hex');
}

export function userLine({ name, isEnabled, passwordHashes }: Omit<DeclaredUser, 'rules'>, rules: string): string {
  const passwords = passwordHashes?.map((hash) => `#${hash}`) ?? ['nopass'];
  return ['user', name, isEnabled ? 'on' : 'off', ...passwords, rules].join(' ');
}

/**
 * Members report it for each user, so that the operator can tell whether they have the current passwords and rules. Anyone can
 * read their status, so it includes the admin token: otherwise, it would allow guessing passwords offline.
 */
export function revisionOf(line: string, adminToken: string): string {
  return createHash('sha256').update(`${adminToken}\n${line}`).digest('hex').slice(0, 16);
}

/** The reason names the first invalid line, but never a password. */
export function parseUsersFile(text: string): Result<readonly DeclaredUser[], string> {
  const users = new Map<string, DeclaredUser>();
  for (const [at, line] of text.split(/\r\n?|\n/).entries()) {
    const [keyword, name, ...words] = wordsOf(line);
    if (keyword === undefined || keyword.startsWith('#')) continue;
    if (keyword !== 'user' || name === undefined) return refuse(`line ${at + 1}: expected \`user NAME on >PASSWORD RULES\``);
    if (line.includes(INVALID_BYTES))
      return refuse(`line ${at + 1}: the text is not valid UTF-8; save the file in that encoding`);
    if (users.has(name)) return refuse(`line ${at + 1}: user ${name} is declared twice`);
    if (users.size === FILE_USERS_MAX) return refuse(`line ${at + 1}: there can be at most ${FILE_USERS_MAX} users`);
    const user = parseUser(name, words);
    if (!user.ok) return refuse(`line ${at + 1}: ${user.reason}`);
    users.set(name, user.value);
  }
  return succeed([...users.values()]);
}

function parseUser(name: string, words: readonly string[]): Result<DeclaredUser, string> {
  let isEnabled = false;
  let passwordHashes: string[] | null = [];
  const permissions: string[] = [];
  for (const word of words) {
    if (/^(on|off)$/i.test(word)) isEnabled = /^on$/i.test(word);
    else if (/^nopass$/i.test(word)) passwordHashes = null;
    else if (word === '>') return refuse('the password after > is empty; to accept any password, use nopass');
    else if (word.startsWith('>')) (passwordHashes ??= []).push(passwordHash(word.slice(1)));
    else if (/^#[0-9a-f]{64}$/.test(word)) (passwordHashes ??= []).push(word.slice(1));
    else if (word.startsWith('#')) return refuse('a password hash must have 64 lower-case hex digits');
    // Redis writes these flags to its file. Here, RESTORE always checks its payload.
    else if (!/^(skip-)?sanitize-payload$/i.test(word)) permissions.push(word);
  }
  const rules = parseRules(permissions.join(' '));
  if (!rules.ok) return rules;
  if (name === DEFAULT_USER && (!isEnabled || passwordHashes === null || describeRules(rules.value) !== ALL_PERMISSIONS))
    return refuse(`the default user can only get further passwords: \`user default on >PASSWORD ${ALL_PERMISSIONS}\``);
  return succeed({ name, isEnabled, passwordHashes, rules: rules.value });
}
