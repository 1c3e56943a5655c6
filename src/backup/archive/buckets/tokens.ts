/** Access tokens from a vendor's library, which caches and renews them. */
import { errorMessage } from '../../../base/error-message.ts';
import { CredentialsUnavailableError, isTransient } from './calls.ts';

/** Clients get it too, so that they close their sockets. */
export const TOKEN_CALL_MS = 20_000;

export interface TokenSource {
  /** For errors: what has failed, and what to check. */
  readonly failure: string;
  readonly advice: string;
  /** Returns the call of a new client, which has no token yet. If an answer has caused its error, that has the `status`. */
  connect(): () => Promise<string | null | undefined>;
}

export class Tokens {
  readonly #source: TokenSource;
  #client: ReturnType<TokenSource['connect']> | undefined;

  constructor(source: TokenSource) {
    this.#source = source;
  }

  /** @throws CredentialsUnavailableError */
  async get(): Promise<string> {
    const source = this.#source;
    let timer: NodeJS.Timeout | undefined;
    // A client can still wait for ever, and so would all later calls of the same client.
    const deadline = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(new Error(`no answer within ${TOKEN_CALL_MS / 1000} s`)), TOKEN_CALL_MS);
    });
    try {
      const token = await Promise.race([(this.#client ??= source.connect())(), deadline]);
      if (!token) throw new Error('the answer has no token');
      return token;
    } catch (cause) {
      this.forget();
      // Microsoft's times and IDs would change the status at each attempt.
      const [reason] = errorMessage(cause)
        .replace(/ - Timestamp: .*? - /, ' - ')
        .split(/\r?\n| Trace ID:| - Correlation ID:/);
      const { status = 0 } = cause as { readonly status?: number };
      throw new CredentialsUnavailableError(
        `${source.failure}: ${reason || `HTTP ${status}`}; ${source.advice}`,
        isTransient(status),
        { cause },
      );
    } finally {
      clearTimeout(timer);
    }
  }

  /** After the storage has rejected a token. */
  forget(): void {
    this.#client = undefined;
  }
}
