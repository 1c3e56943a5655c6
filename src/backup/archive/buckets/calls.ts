/** The deadline and the retries of calls to a bucket. They are the same for every cloud, so the libraries' own retries are off. */
import type { Clock } from '../../../base/clock.ts';
import { refuse } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import { backoffMs } from '../../../base/timing.ts';
import { systemRandom } from '../../../system/random.ts';
import { StorageRefusedError, StorageUnavailableError } from '../store.ts';
import type { Page } from '../store.ts';

const CALL_MS = 60_000;
const BACKOFF = { firstMs: 200, maxMs: 8000 };
const ATTEMPTS_MIN = 3;
const READ_RETRY_MS = 90_000;

export type Method = 'GET' | 'PUT' | 'DELETE';

export interface Failure {
  readonly text: string;
  readonly mayPass: boolean;
  /** The storage itself has answered, so its address is right. The error page of a proxy doesn't show that. */
  readonly isAnswer?: boolean;
  /** The source of the credentials has said that it is busy, so its address is right. */
  readonly isBusy?: boolean;
}

export type Attempt<Value> = (deadline: AbortSignal) => Promise<Result<Value, Failure>>;

export interface BucketOptions {
  /** Without a slash at either end; empty for the whole bucket. */
  readonly prefix: string;
  readonly endpoint: string | undefined;
  readonly clock: Clock;
  /** Names in each page of a list; PAGE_NAMES by default. */
  readonly pageSize?: number;
  /** For each attempt; a minute by default. */
  readonly callMs?: number;
}

/** The source of temporary credentials has failed in a way that a retry may fix. */
export class CredentialsUnavailableError extends Error {
  override readonly name = 'CredentialsUnavailableError';
  readonly code = 'CREDENTIALS_UNAVAILABLE';
  /** The source has said so. Otherwise, the configuration may be wrong. */
  readonly isBusy: boolean;

  constructor(message: string, isBusy: boolean, options?: ErrorOptions) {
    super(message, options);
    this.isBusy = isBusy;
  }
}

/** The statuses that Amazon, Microsoft and Google all ask clients to retry. */
export function isTransient(status: number): boolean {
  return status >= 500 || status === 429 || status === 408;
}

/** A call that got no answer. @param field the one in `storage` that names the bucket */
export function unreachable(reason: string, field: string): Failure {
  const advice = reason.includes('certificate') ? 'caSecret (NODE_EXTRA_CA_CERTS)' : 'endpoint (--endpoint), and any proxy';
  return { text: `${reason}; check storage.${field}.${advice}`, mayPass: true };
}

export interface BucketPage {
  readonly names: readonly string[];
  /** Asks for the next page; empty after the last one. A page can be short or empty without being the last. */
  readonly token: string;
}

export async function* bucketPages(read: (token: string) => Promise<BucketPage>): AsyncGenerator<Page, void, undefined> {
  let page: BucketPage = { names: [], token: '' };
  do {
    page = await read(page.token);
    // A slice of the answer would keep all of it in memory.
    const names = page.names.map((name) => Buffer.from(name).toString());
    const isSorted = names.every((name, at) => name > (names[at - 1] ?? ''));
    yield { names, isContinued: page.token !== '' && isSorted };
  } while (page.token !== '');
}

export class BucketCalls {
  readonly #location: string;
  readonly #options: BucketOptions;
  #hasAnswered = false;

  constructor(location: string, options: BucketOptions) {
    this.#location = location;
    this.#options = options;
  }

  async run<Value>(method: Method, attempt: Attempt<Value>): Promise<Value> {
    const { clock } = this.#options;
    const startedAtMs = clock.monotonicMs();
    for (let failures = 1; ; failures += 1) {
      const outcome = await this.#attempt(attempt);
      this.#hasAnswered ||= outcome.ok || outcome.reason.isAnswer === true;
      if (outcome.ok) return outcome.value;
      // A restore must outlast a busy server. But a wrong endpoint needs a quick error, and the archiver repeats its writes itself.
      const isPatient = method === 'GET' && (this.#hasAnswered || outcome.reason.isBusy === true);
      const hasTimeLeft = isPatient ? clock.monotonicMs() - startedAtMs < READ_RETRY_MS : failures < ATTEMPTS_MIN;
      const message = `${method} in ${this.#location} failed: ${outcome.reason.text}`;
      if (!outcome.reason.mayPass) throw new StorageRefusedError(message);
      if (!hasTimeLeft) throw new StorageUnavailableError(message);
      await new Promise<void>((resolve) => clock.schedule(backoffMs(BACKOFF, failures, systemRandom), resolve));
    }
  }

  async #attempt<Value>(attempt: Attempt<Value>): Promise<Result<Value, Failure>> {
    const { callMs = CALL_MS } = this.#options;
    const deadline = AbortSignal.timeout(callMs);
    const outcome = await attempt(deadline).catch(failureOfCredentials);
    if (outcome.ok || !deadline.aborted) return outcome;
    return refuse({
      text: `no complete answer within ${callMs / 1000} s; check the network, the endpoint and any proxy`,
      mayPass: true,
    });
  }
}

function failureOfCredentials(error: unknown): Result<never, Failure> {
  if (!(error instanceof CredentialsUnavailableError)) throw error;
  return refuse({ text: error.message, mayPass: true, isBusy: error.isBusy });
}
