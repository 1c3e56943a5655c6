/**
 * Authentication and authorization for the etcd API. It shares its users with the Redis protocol, and applies their rules for GET,
 * SET and DEL to its own keys. A token is a signature of a user's name and password, so every member accepts it until that password
 * is removed.
 */
import { createHmac } from 'node:crypto';
import { READ_ACCESS, WRITE_ACCESS } from '../../../api/users/commands.ts';
import { DEFAULT_USER, passwordHash } from '../../../api/users/users-file.ts';
import type { TxnRequest } from '../messages/messages.ts';
import { operationsIn, transactionsIn } from '../store/checks.ts';
import {
  AUTH_FAILED,
  AUTH_NOT_ENABLED,
  CODES,
  EtcdError,
  INVALID_TOKEN,
  PERMISSION_DENIED,
  USER_EMPTY,
} from '../store/errors.ts';
import { covers, prefixRange, rangeOf } from '../store/key-range.ts';
import type { KeyRange } from '../store/key-range.ts';
import { matchesGlob } from '../../../base/glob.ts';
import type { Clock } from '../../../base/clock.ts';
import type { Result } from '../../../base/result.ts';
import { equalsInConstantTime } from '../../../system/constant-time.ts';
import { PASSWORD_REUSE_MS } from '../../../member/settings/secrets.ts';
import type { User } from '../../../member/users/user.ts';

type Action = 'get' | 'set' | 'del';

interface AccessParts {
  readonly clock: Clock;
  /** @throws SecretError */
  readonly findUser: (name: string) => User | undefined;
  /** The same on all members, and unknown to clients. @throws SecretError */
  readonly signingKey: () => string;
}

export class Access {
  readonly #parts: AccessParts;
  /** Caches only existing users and valid tokens, so clients can't make it grow. */
  #known = { atMs: -Infinity, key: '', users: new Map<string, User>(), tokens: new Map<string, string>() };

  constructor(parts: AccessParts) {
    this.#parts = parts;
  }

  get isEnabled(): boolean {
    return this.#find(DEFAULT_USER)?.passwordHashes !== null;
  }

  #find(name: string): User | undefined {
    const nowMs = this.#parts.clock.monotonicMs();
    if (nowMs - this.#known.atMs >= PASSWORD_REUSE_MS)
      this.#known = { atMs: nowMs, key: this.#parts.signingKey(), users: new Map(), tokens: new Map() };
    const user = this.#known.users.get(name) ?? this.#parts.findUser(name);
    if (user) this.#known.users.set(name, user);
    return user?.isEnabled ? user : undefined;
  }

  #tokenOf(name: string, hash: string): string {
    const signature = createHmac('sha256', this.#known.key).update(`etcd token\n${hash}\n${name}`).digest('base64url');
    return `${Buffer.from(name).toString('base64url')}.${signature}`;
  }

  /** Returns a token. @throws EtcdError */
  authenticate(name: string, password: string): string {
    if (!this.isEnabled) throw AUTH_NOT_ENABLED;
    const hashes = this.#find(name)?.passwordHashes;
    const given = passwordHash(password);
    if (hashes === null) return this.#tokenOf(name, '');
    if (!hashes?.some((hash) => equalsInConstantTime(hash, given))) throw AUTH_FAILED;
    return this.#tokenOf(name, given);
  }

  /**
   * Returns the name of the user. As in etcd, a token takes precedence over a certificate.
   *
   * @param commonName from the client's certificate, or why that was rejected; null if it sent none
   * @throws EtcdError
   */
  identify(token: string | undefined, commonName: Result<string, string> | null): string {
    if (!this.isEnabled) return DEFAULT_USER;
    if (token) return this.#ownerOf(token);
    if (commonName === null) throw USER_EMPTY;
    if (commonName.ok && this.#find(commonName.value)) return commonName.value;
    const reason = commonName.ok ? `there is no user ${JSON.stringify(commonName.value)}` : commonName.reason;
    throw new EtcdError(CODES.unauthenticated, `quorate: client certificate rejected: ${reason}`);
  }

  #ownerOf(token: string): string {
    const known = this.#known.tokens.get(token);
    if (known !== undefined) return known;
    const name = Buffer.from(token.split('.', 1)[0] ?? '', 'base64url').toString();
    const user = this.#find(name);
    if (!user || !(user.passwordHashes ?? ['']).some((hash) => equalsInConstantTime(this.#tokenOf(name, hash), token)))
      throw INVALID_TOKEN;
    this.#known.tokens.set(token, name);
    return name;
  }

  /** @param range null if the action concerns no keys */
  allows(name: string, action: Action, range: KeyRange | null): boolean {
    if (name === DEFAULT_USER) return true;
    const needed = action === 'get' ? READ_ACCESS : WRITE_ACCESS;
    return (this.#find(name)?.rules.selectors ?? []).some(
      ({ commands, keys }) =>
        commands.has(action) &&
        (!range || [...keys].some(([pattern, access]) => (access & needed) !== 0 && includes(pattern, range))),
    );
  }

  /** @throws EtcdError */
  check(name: string, action: Action, range: KeyRange | null): void {
    if (!this.allows(name, action, range)) throw PERMISSION_DENIED;
  }

  /** As in etcd, the user needs the permissions of both branches. @throws EtcdError */
  checkTxn(name: string, txn: TxnRequest): void {
    if (name === DEFAULT_USER) return;
    for (const compare of transactionsIn(txn).flatMap((each) => each.compare)) this.check(name, 'get', rangeOf(compare));
    for (const { requestRange, requestPut, requestDeleteRange } of operationsIn(txn)) {
      const write = requestPut ?? requestDeleteRange;
      if (requestRange) this.check(name, 'get', rangeOf(requestRange));
      if (write) this.check(name, requestPut ? 'set' : 'del', rangeOf(write));
      if (write?.prevKv) this.check(name, 'get', rangeOf(write));
    }
  }
}

/** Only a pattern of the form `prefix*` includes a range of several keys. */
function includes(pattern: string, range: KeyRange): boolean {
  const bytes = Buffer.from(pattern);
  if (/^[^*?[\\]*\*$/.test(pattern)) return covers(prefixRange(bytes.subarray(0, -1)), range);
  return range.isSingle && matchesGlob(bytes.toString('latin1'), range.from.toString('latin1'));
}
