/** The HTTP server of the console: a few static files, and read-only queries below `/api/`. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { Server as HttpsServer } from 'node:https';
import type { Socket } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import { gunzipSync } from 'node:zlib';
import { CONSOLE_FILES } from '../../base/build.ts';
import { createHttpServer, createHttpsServer } from '../../system/http-server.ts';
import { OpenConnections } from '../../system/connections/open-connections.ts';
import { HttpError, httpErrorOf } from './http-error.ts';
import { CONSOLE_LIMITS } from './limits.ts';
import { answerQuery } from './queries.ts';
import type { SignIn } from './sign-in.ts';
import { listen } from '../../system/listen.ts';

export interface ConsoleServerOptions {
  readonly signIn: SignIn;
  /** Names under which browsers may reach it, besides those of the loopback address. */
  readonly hosts?: readonly string[];
  readonly tls?: SecureContextOptions | undefined;
}

type Files = Readonly<Record<string, { readonly type: string; readonly text: string }>>;

const LOOPBACK_HOSTS = ['127.0.0.1', 'localhost', '[::1]'];

const HEADERS = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'cache-control': 'no-store',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

export class ConsoleServer {
  readonly #options: ConsoleServerOptions;
  readonly #server;
  readonly #files = (CONSOLE_FILES === null ? {} : JSON.parse(String(gunzipSync(Buffer.from(CONSOLE_FILES, 'base64'))))) as Files;
  /** The user of each running query. */
  readonly #running: string[] = [];

  constructor(options: ConsoleServerOptions) {
    this.#options = options;
    const { headersMs } = CONSOLE_LIMITS;
    const limits = { headersTimeout: headersMs, requestTimeout: headersMs };
    const handle = (request: IncomingMessage, response: ServerResponse): void => void this.#handle(request, response);
    this.#server = options.tls
      ? createHttpsServer({ ...limits, ...options.tls, handshakeTimeout: headersMs }, handle)
      : createHttpServer(limits, handle);
    const connections = new OpenConnections();
    this.#server.on('connection', (socket: Socket) => connections.add(socket));
  }

  /** Resolves with the open port. Without TLS, it listens on the loopback address only, so no token crosses a network unencrypted. */
  listen(port: number): Promise<number> {
    return listen(this.#server, this.#options.tls ? { port } : { port, host: '127.0.0.1' });
  }

  /** @throws if the certificate is invalid; the previous one then stays in use */
  renewCertificate(tls: SecureContextOptions): void {
    if (this.#server instanceof HttpsServer) this.#server.setSecureContext(tls);
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve));
    this.#server.closeAllConnections();
    await closed;
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const send = (status: number, type: string, text: string): void =>
      void response.writeHead(status, { ...HEADERS, 'content-type': `${type}; charset=utf-8` }).end(text);
    try {
      const url = this.#urlOf(request);
      const file = this.#files[url.pathname];
      if (file) send(200, file.type, file.text.replace('{{mode}}', this.#options.signIn.mode));
      else send(200, 'application/json', JSON.stringify(await this.#query(request, url)));
    } catch (error) {
      const { status, message } = httpErrorOf(error);
      send(status, 'text/plain', message);
    }
  }

  #urlOf({ method, url = '', headers }: IncomingMessage): URL {
    // Against DNS rebinding: another site can point its own name at our address, but the browser still sends that name.
    const host = (headers.host ?? '').replace(/:\d+$/, '').toLowerCase();
    if (![...LOOPBACK_HOSTS, ...(this.#options.hosts ?? [])].includes(host))
      throw new HttpError(421, `the console is not served as ${host}; use localhost, or a name in the chart value console.hosts`);
    if (method !== 'GET') throw new HttpError(405, 'the console is read-only');
    if (!url.startsWith('/')) throw new HttpError(400, 'invalid path');
    return new URL(`http://localhost${url}`);
  }

  async #query({ headers }: IncomingMessage, { pathname, searchParams }: URL): Promise<unknown> {
    if (!pathname.startsWith('/api/')) throw new HttpError(404, 'not found');
    // Against CSRF, if a login proxy turns a cookie into the token: other sites can't set this header, because we allow no CORS.
    if (headers['x-quorate-console'] === undefined || (headers['sec-fetch-site'] ?? 'same-origin') !== 'same-origin')
      throw new HttpError(403, 'only the page of the console may call this path');
    const bearer = /^Bearer ([!-~]+)$/.exec(headers.authorization ?? '')?.[1];
    if (bearer === undefined) throw new HttpError(401, 'you are not signed in');
    return this.#options.signIn.as(bearer, async (access, session) => {
      const name = pathname.slice('/api/'.length);
      return name === 'session' ? session : this.#limited(session.user, () => answerQuery(access, name, searchParams));
    });
  }

  async #limited(user: string, query: () => Promise<unknown>): Promise<unknown> {
    const own = this.#running.filter((each) => each === user);
    if (own.length >= CONSOLE_LIMITS.queriesPerUserMax || this.#running.length >= CONSOLE_LIMITS.queriesMax)
      throw new HttpError(429, 'too many requests at once');
    this.#running.push(user);
    try {
      return await query();
    } finally {
      this.#running.splice(this.#running.indexOf(user), 1);
    }
  }
}
