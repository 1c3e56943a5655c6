/** Reads the users file regularly, so that users change without a restart. While it is invalid, the previous users stay. */
import { parseUsersFile, revisionOf, userLine } from '../api/users/users-file.ts';
import type { DeclaredUser } from '../api/users/users-file.ts';
import type { NodeStatus } from '../api/node-status.ts';
import type { Clock } from '../base/clock.ts';
import { errorMessage } from '../base/error-message.ts';
import type { Log } from '../member/status/log.ts';
import { readTextFile } from '../system/text-file.ts';

export const USERS_CHECK_MS = 1000;

export class UsersWatch {
  readonly #file: string;
  #text: string | null = null;
  #users: readonly DeclaredUser[] = [];
  #error: string | null = null;
  #cancel: () => void = () => undefined;

  constructor(file: string) {
    this.#file = file;
    this.#read();
  }

  get error(): string | null {
    return this.#error;
  }

  status(adminToken: string | null): NonNullable<NodeStatus['users']> {
    const loaded = this.#users.map((user) => ({
      name: user.name,
      revision: adminToken === null ? '' : revisionOf(userLine(user, user.rules.text), adminToken),
    }));
    return { loaded, error: this.#error };
  }

  /** Calls `apply` now, and after each change. */
  start(clock: Clock, log: Pick<Log, 'info' | 'error'>, apply: (users: readonly DeclaredUser[]) => void): void {
    const check = (): void => {
      const [users, error] = [this.#users, this.#error];
      this.#read();
      if (this.#users !== users) {
        apply(this.#users);
        log.info({ event: 'users-loaded', count: this.#users.length }, 'loaded the users');
      } else if (this.#error !== error)
        log.error({ event: 'users-invalid', error: this.#error }, 'failed to load the users; keeping the previous ones');
      this.#cancel = clock.schedule(USERS_CHECK_MS, check);
    };
    apply(this.#users);
    check();
  }

  stop(): void {
    this.#cancel();
  }

  #read(): void {
    const before = this.#text;
    try {
      this.#text = readTextFile(this.#file);
    } catch (error) {
      this.#text = null;
      this.#error = `the users file cannot be read: ${errorMessage(error)}`;
      return;
    }
    if (this.#text === before) return;
    const parsed = parseUsersFile(this.#text);
    if (parsed.ok) this.#users = parsed.value;
    this.#error = parsed.ok ? null : `the users file ${this.#file} is invalid: ${parsed.reason}`;
  }
}
