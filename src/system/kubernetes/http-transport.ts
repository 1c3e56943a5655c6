/**
 * Kubernetes over HTTP/1.1, with one connection pool for calls and one for watches, since each watch occupies a connection while
 * it is open. Both pools belong to a TLS identity and are replaced when it rotates. Unknown JSON fields are preserved.
 */
import { WebSocket, request as undiciRequest } from 'undici';
import type { Dispatcher, buildConnector } from 'undici';
import { errorMessage } from '../../base/error-message.ts';
import type { Clock } from '../../base/clock.ts';
import { agentThrough } from '../proxy.ts';
import type { KubernetesObject } from './objects.ts';
import type { KubernetesRequest, KubernetesTransport, RequestVerb, Resource, WatchEvent, WatchRequest } from './api.ts';
import type { CredentialSource, Credentials, TlsIdentity } from './credentials.ts';
import { KubernetesApiError, errorOfResponse, malformed } from './errors.ts';
import { jsonOrText } from '../../base/json.ts';

export const HTTP_LIMITS = {
  callConnectionsMax: 8,
  connectMs: 5_000,
  /** Shorter than the API server's idle timeout, so that we close first. */
  keepAliveMs: 20_000,
  /** A page of 500 objects at most; a larger answer fails. */
  answerBytesMax: 64 * 1024 * 1024,
  /** One event holds one object. */
  watchLineBytesMax: 16 * 1024 * 1024,
} as const;

export interface HttpTransportOptions {
  readonly credentials: CredentialSource;
  readonly clock: Clock;
  readonly userAgent: string;
  /** Replaces the default limit, and also applies to streams, which otherwise have none. */
  readonly answerBytesMax?: number | undefined;
}

export interface OpenCall {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  /** With every segment percent-encoded. */
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  /** Plain JSON. */
  readonly body?: object;
  readonly signal: AbortSignal;
}

export class HttpTransport implements KubernetesTransport {
  readonly #options: HttpTransportOptions;
  #pools: Pools | null = null;

  constructor(options: HttpTransportOptions) {
    this.#options = options;
  }

  async request(request: KubernetesRequest): Promise<unknown> {
    const what = `${request.verb} ${pathOf(request)}`;
    return this.#guarded(what, request.signal, async (credentials, pools) => {
      const answer = await undiciRequest(urlOf(credentials.server, pathOf(request), request.query), {
        dispatcher: pools.calls,
        method: methods[request.verb],
        headers: this.#headers(credentials, request.body === null ? null : request.contentType),
        body: request.body === null ? null : JSON.stringify(request.body),
        signal: request.signal,
      });
      return this.#read(what, answer);
    });
  }

  async watch(request: WatchRequest): Promise<AsyncIterable<WatchEvent>> {
    const path = pathOf({ ...request, name: null, subresource: null });
    const what = `watch ${path}`;
    return this.#guarded(what, request.signal, async (credentials, pools) => {
      const answer = await undiciRequest(urlOf(credentials.server, path, { ...request.query, watch: 'true' }), {
        dispatcher: pools.watches,
        method: 'GET',
        headers: this.#headers(credentials, null),
        signal: request.signal,
      });
      if (answer.statusCode !== 200) {
        await this.#read(what, answer);
        throw new KubernetesApiError({ kind: 'other', status: answer.statusCode, reason: '', message: `${what}: no stream` });
      }
      return watchEvents(what, answer.body, request.signal);
    });
  }

  /**
   * Requests any path of the API server, for example a pod's log, and returns the response regardless of its status. The caller
   * must read or destroy its body. @throws KubernetesApiError if there is no response
   */
  async open(call: OpenCall): Promise<Dispatcher.ResponseData> {
    return this.#guarded(`${call.method} ${call.path}`, call.signal, async (credentials, pools) =>
      undiciRequest(urlOf(credentials.server, call.path, call.query ?? {}), {
        // Like a watch, it may stay open for a long time.
        dispatcher: pools.watches,
        method: call.method,
        headers: { ...this.#headers(credentials, null), accept: '*/*', ...call.headers },
        body: call.body === undefined ? null : JSON.stringify(call.body),
        signal: call.signal,
      }),
    );
  }

  /**
   * Like `open`, but upgrades to a WebSocket, which may still be connecting when this resolves. If the server rejects it, the
   * socket emits an error event without the reason.
   */
  async webSocket(
    path: string,
    query: Readonly<Record<string, string>>,
    protocol: string,
    signal: AbortSignal,
  ): Promise<WebSocket> {
    return this.#guarded(`GET ${path}`, signal, async (credentials, pools) => {
      const url = urlOf(credentials.server, path, query);
      url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
      // Subresource streams have no media type; asking for one fails with 406.
      const headers = { ...this.#headers(credentials, null), accept: '*/*' };
      // WebSocket itself would join the values of a header, such as the groups of a user.
      const dispatcher = pools.watches.compose(
        (dispatch) => (options, handler) =>
          dispatch({ ...options, headers: Object.assign({}, options.headers, headers) }, handler),
      );
      return new WebSocket(url, { protocols: [protocol], dispatcher });
    });
  }

  /** Converts a response other than 2xx into an error. */
  async errorOf(what: string, answer: Dispatcher.ResponseData): Promise<KubernetesApiError> {
    const body = jsonOrText(await answer.body.text());
    return errorOfResponse(what, answer.statusCode, body, retryAfterMsOf(answer.headers['retry-after'], this.#options.clock));
  }

  /** Waits for running calls; abort watches first. */
  async close(): Promise<void> {
    const pools = this.#pools;
    this.#pools = null;
    if (pools !== null) await Promise.all([pools.calls.close(), pools.watches.destroy()]);
  }

  async #guarded<Value>(
    what: string,
    signal: AbortSignal,
    attempt: (credentials: Credentials, pools: Pools) => Promise<Value>,
  ): Promise<Value> {
    try {
      signal.throwIfAborted();
      const credentials = await this.#options.credentials.read();
      return await attempt(credentials, this.#poolsFor(credentials));
    } catch (error) {
      throw errorOfConnection(what, error, signal);
    }
  }

  async #read(what: string, answer: Dispatcher.ResponseData): Promise<unknown> {
    const status = answer.statusCode;
    if (status === 401) this.#options.credentials.forget();
    if (status < 200 || status >= 300) throw await this.errorOf(what, answer);
    const body = jsonOrText(await answer.body.text());
    if (typeof body === 'object') return body;
    throw new KubernetesApiError({ kind: 'other', status, reason: '', message: `${what}: the response is not JSON` });
  }

  #headers(credentials: Credentials, contentType: string | null): Record<string, string | string[]> {
    const headers: Record<string, string | string[]> = {
      ...credentials.headers,
      accept: 'application/json',
      'user-agent': this.#options.userAgent,
    };
    if (contentType !== null) headers['content-type'] = contentType;
    return headers;
  }

  #poolsFor(credentials: Credentials): Pools {
    const current = this.#pools;
    if (current?.fingerprint === credentials.tlsFingerprint) return current;
    const connect = connectOptions(credentials.tls);
    const shared = { keepAliveTimeout: HTTP_LIMITS.keepAliveMs, pipelining: 1 };
    const { answerBytesMax } = this.#options;
    const fresh: Pools = {
      fingerprint: credentials.tlsFingerprint,
      calls: agentThrough(credentials.proxy, connect, {
        ...shared,
        connections: HTTP_LIMITS.callConnectionsMax,
        maxResponseSize: answerBytesMax ?? HTTP_LIMITS.answerBytesMax,
      }),
      // No limit here: there are as many watches as reflectors. Callers set deadlines on their own clock.
      watches: agentThrough(credentials.proxy, connect, {
        ...shared,
        headersTimeout: 0,
        bodyTimeout: 0,
        maxResponseSize: answerBytesMax ?? -1,
      }),
    };
    this.#pools = fresh;
    // Calls on the old identity finish normally; its watches end at the latest when the server closes them.
    void current?.calls.close();
    void current?.watches.close();
    return fresh;
  }
}

interface Pools {
  readonly fingerprint: string;
  readonly calls: Dispatcher;
  readonly watches: Dispatcher;
}

function connectOptions(tls: TlsIdentity): buildConnector.BuildOptions {
  return {
    timeout: HTTP_LIMITS.connectMs,
    keepAlive: true,
    ...(tls.ca === undefined ? {} : { ca: tls.ca }),
    ...(tls.cert === undefined ? {} : { cert: tls.cert }),
    ...(tls.key === undefined ? {} : { key: tls.key }),
    ...(tls.servername === undefined ? {} : { servername: tls.servername }),
    ...(tls.rejectUnauthorized === undefined ? {} : { rejectUnauthorized: tls.rejectUnauthorized }),
  };
}

const methods: Readonly<Record<RequestVerb, Dispatcher.HttpMethod>> = {
  get: 'GET',
  list: 'GET',
  create: 'POST',
  apply: 'PATCH',
  patch: 'PATCH',
  delete: 'DELETE',
};

/** The URL path of an object or a list. */
export function pathOf(place: {
  readonly resource: Resource<KubernetesObject>;
  readonly namespace: string | null;
  readonly name: string | null;
  readonly subresource: string | null;
}): string {
  const { group, version, plural } = place.resource;
  const root = group === '' ? ['api', version] : ['apis', group, version];
  const namespace = place.namespace === null ? [] : ['namespaces', place.namespace];
  const tail = [plural, place.name, place.subresource].filter((part) => part !== null);
  return `/${[...root, ...namespace, ...tail].map(encodeURIComponent).join('/')}`;
}

function urlOf(server: URL, path: string, query: Readonly<Record<string, string>>): URL {
  const url = new URL(server);
  url.pathname = `${server.pathname.replace(/\/+$/, '')}${path}`;
  for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
  return url;
}

/** RFC 9110, section 10.2.3: seconds, or a date. */
function retryAfterMsOf(header: string | string[] | undefined, clock: Clock): number | null {
  if (typeof header !== 'string') return null;
  if (/^\d+$/.test(header)) return Number(header) * 1_000;
  const date = Date.parse(header);
  return Number.isNaN(date) ? null : Math.max(0, date - clock.wallMs());
}

function errorOfConnection(what: string, error: unknown, signal: AbortSignal): KubernetesApiError {
  if (error instanceof KubernetesApiError) return error;
  const cause = signal.aborted && signal.reason instanceof Error ? signal.reason : error;
  const message = `${what}: ${errorMessage(cause)}`;
  return new KubernetesApiError({ kind: signal.aborted ? 'timeout' : 'unreachable', status: 0, reason: '', message, cause });
}

async function* watchEvents(what: string, body: AsyncIterable<Buffer>, signal: AbortSignal): AsyncGenerator<WatchEvent> {
  let pieces: Buffer[] = [];
  let piecesBytes = 0;
  try {
    for await (const chunk of body) {
      let rest = chunk;
      for (let end = rest.indexOf(newline); end !== -1; end = rest.indexOf(newline)) {
        const line = Buffer.concat([...pieces, rest.subarray(0, end)]).toString('utf8');
        pieces = [];
        piecesBytes = 0;
        rest = rest.subarray(end + 1);
        if (line.trim() !== '') yield watchEventOf(what, line);
      }
      pieces.push(rest);
      piecesBytes += rest.length;
      if (piecesBytes > HTTP_LIMITS.watchLineBytesMax) throw malformed(`${what}: an event exceeds the maximum object size`);
    }
  } catch (error) {
    throw errorOfConnection(what, error, signal);
  }
  if (piecesBytes > 0) throw malformed(`${what}: the stream ended in the middle of an event`);
}

const newline = 0x0a;
const watchEventTypes = ['ADDED', 'MODIFIED', 'DELETED', 'BOOKMARK', 'ERROR'] as const;

function watchEventOf(what: string, line: string): WatchEvent {
  const value = jsonOrText(line);
  if (typeof value !== 'object' || value === null || !('type' in value) || !('object' in value)) {
    throw malformed(`${what}: a line of the stream is not an event`);
  }
  const type = watchEventTypes.find((known) => known === value.type);
  if (type === undefined) throw malformed(`${what}: an event of an unknown type: ${String(value.type)}`);
  return { type, object: value.object };
}
