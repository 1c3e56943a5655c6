/**
 * The API server for users: the client of the operator, and calls that it does not support, such as logs and the proxy of a pod.
 */
import { BUILD_VERSION } from '../../base/build.ts';
import type { Clock } from '../../base/clock.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import { KubernetesClient } from '../../system/kubernetes/client.ts';
import { kubeConfigCredentials } from '../../system/kubernetes/credentials.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import { HttpTransport } from '../../system/kubernetes/http-transport.ts';
import { DeadlineExceededError, deadline } from '../../base/timing.ts';
import { systemRandom } from '../../system/random.ts';
import type { KubeConfig } from '@kubernetes/client-node';
import { PermissionsTransport } from './rights.ts';
import type { OpenCall } from '../../system/kubernetes/http-transport.ts';
import { jsonOrText } from '../../base/json.ts';

/** Field manager for changes that users make with our commands. */
export const USER_FIELD_MANAGER = 'kubectl-quorate';

export interface RawRequest extends Omit<OpenCall, 'signal'> {
  readonly deadlineMs: number;
}

export interface RawResponse {
  readonly status: number;
  /** Parsed JSON, or the text if it is not JSON. */
  readonly body: unknown;
}

export class ApiServer {
  readonly api: KubernetesApi;
  readonly #transport: HttpTransport;
  readonly #clock: Clock;

  constructor(config: KubeConfig, clock: Clock, answerBytesMax?: number) {
    const credentials = kubeConfigCredentials(config, clock);
    this.#transport = new HttpTransport({ credentials, clock, answerBytesMax, userAgent: `kubectl-quorate/${BUILD_VERSION}` });
    this.#clock = clock;
    this.api = new KubernetesClient({
      transport: new PermissionsTransport(this.#transport),
      clock,
      random: systemRandom,
      fieldManager: USER_FIELD_MANAGER,
    });
  }

  /** Returns the response with any HTTP status. Fails only without a response. */
  async ask(
    call: RawRequest,
  ): Promise<Result<RawResponse, { readonly code: 'deadline' | 'connection'; readonly message: string }>> {
    const limit = deadline(this.#clock, call.deadlineMs, `${call.method} ${call.path}`);
    try {
      const answer = await this.#transport.open({ ...call, signal: limit.signal });
      return succeed({ status: answer.statusCode, body: jsonOrText(await answer.body.text()) });
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      const isLate = limit.signal.aborted && limit.signal.reason instanceof DeadlineExceededError;
      return refuse({ code: isLate ? 'deadline' : 'connection', message: error.message });
    } finally {
      limit.release();
    }
  }

  /** Streams the body of the response. @throws KubernetesApiError unless the status is 2xx */
  async stream(
    path: string,
    query: Readonly<Record<string, string>>,
    signal: AbortSignal,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<AsyncIterable<Buffer>> {
    const answer = await this.#transport.open({ method: 'GET', path, query, headers, signal });
    if (answer.statusCode >= 200 && answer.statusCode < 300) return answer.body;
    throw await this.#transport.errorOf(`GET ${path}`, answer);
  }

  /** Returns a socket that is still connecting. */
  async webSocket(path: string, query: Readonly<Record<string, string>>, protocol: string, signal: AbortSignal) {
    return this.#transport.webSocket(path, query, protocol, signal);
  }

  async close(): Promise<void> {
    await this.#transport.close();
  }
}

/** Whether the API server could not be reached at all. */
export function isUnreachable(error: unknown): boolean {
  return isKubernetesApiError(error, 'unreachable') || isKubernetesApiError(error, 'timeout');
}
