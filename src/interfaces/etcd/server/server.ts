/** The port of the etcd API. The first bytes of a connection show whether it uses HTTP/2, which gRPC needs, or HTTP/1.1. */
import { once } from 'node:events';
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import { performServerHandshake } from 'node:http2';
import type { ServerHttp2Session, ServerHttp2Stream } from 'node:http2';
import { createServer } from 'node:net';
import type { Socket } from 'node:net';
import type { Readable, Writable } from 'node:stream';
import { TLSSocket } from 'node:tls';
import { CODES, EtcdError, NO_LEADER, STOPPED, TOO_MANY_REQUESTS } from '../store/errors.ts';
import { errorMessage } from '../../../base/error-message.ts';
import type { Result } from '../../../base/result.ts';
import { createHttpServer } from '../../../system/http-server.ts';
import { commonNameOf } from '../../../system/tls/client-authorities.ts';
import { UnauthenticatedClients } from '../../../system/connections/strangers.ts';
import type { InterfaceParts } from '../../../member/interface.ts';
import type { RequestMetrics } from '../../../member/status/request-metrics.ts';
import { TICK_MS } from '../../../member/settings/limits.ts';
import { readPeerSecret } from '../../../member/settings/secrets.ts';
import { Access } from './access.ts';
import { Backend } from './backend.ts';
import { errorFor, ServerCall } from './call.ts';
import type { Load } from './call.ts';
import { clusterMethods, COMPATIBLE_ETCD_VERSION } from './cluster-methods.ts';
import { keyMethods, leaseMethods } from './data-methods.ts';
import { ANONYMOUS_CALLS_MAX, LEADERLESS_STREAM_MS_MAX, OPEN_ANONYMOUS_CALLS_MAX, STREAMS_PER_CONNECTION_MAX } from './limits.ts';
import type { Client, Method } from './method.ts';
import { snapshotMethods } from './snapshot-method.ts';
import { GrpcTransport, JsonTransport } from './transports.ts';
import type { Transport } from './transports.ts';
import { unsupportedCall } from './method.ts';
import { Upkeep } from './upkeep.ts';
import { WatchService } from './watch-method.ts';
import type { Holder } from '../../../base/memory/holders.ts';
import { bufferedBytes, closeAndDiscard } from '../../../system/socket-buffers.ts';
import { connectionBytes } from '../../../system/connections/connection-memory.ts';

/** RFC 9113, 3.4. No HTTP/1.1 method starts with these bytes. */
const HTTP2_START = Buffer.from('PRI ');
const HTTP2_OPTIONS = {
  settings: { maxConcurrentStreams: STREAMS_PER_CONNECTION_MAX, maxHeaderListSize: 16 * 1024 },
  // In MB. Node.js counts unread responses towards it, which `ServerCall` limits for all connections together.
  maxSessionMemory: 256,
  // By default, Node.js ends a connection after 1,000 cancelled calls. For clients without credentials, ANONYMOUS_CALLS_MAX is the limit.
  streamResetBurst: 2 ** 31,
  streamResetRate: 2 ** 31,
};
const CONNECTION_WINDOW_BYTES = 4 * 1024 * 1024;
const HTTP2_SESSION_BYTES = 48 * 1024;
const CODE_NAMES = new Map<number, string>(Object.entries(CODES).map(([name, code]) => [code, name]));
const CHECK_MS = 500;
const TCP_KEEP_ALIVE_MS = 60_000;
const TLS_REQUIRED = 'HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\nthis port requires TLS\n';
/** A member refuses to start with this protocol, but an admin call can switch to it later. */
const UNSAFE_PROTOCOL = new EtcdError(
  CODES.failedPrecondition,
  'quorate: the etcd API cannot be used with the protocol PrimaryReplica',
);

interface Connection {
  readonly socket: Socket;
  session: ServerHttp2Session | null;
  /** From the client's certificate, or why that was rejected; null if it sent none. */
  readonly commonName: Result<string, string> | null;
  /** Null once the client has presented valid credentials. */
  anonymousCalls: number | null;
  refuse(): void;
}

/** A request over either version of HTTP. */
interface Exchange {
  readonly verb: string;
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly input: Readable;
  readonly output: Writable;
  /** Sends the headers of a JSON response. */
  readonly respond: (status: number) => void;
  readonly grpc: ServerHttp2Stream | null;
}

export interface EtcdActivity {
  readonly watches: number;
  readonly slowWatches: number;
}

export class EtcdServer {
  readonly #parts: InterfaceParts;
  readonly #requests: RequestMetrics;
  readonly #backend: Backend;
  readonly #access: Access;
  readonly #watch: WatchService;
  readonly #upkeep: Upkeep;
  readonly #load: Load;
  readonly #methods = new Map<string, Method>();
  readonly #connections = new Map<Socket, Connection>();
  /** Oldest first. */
  readonly #anonymousCalls = new Map<Writable, Connection>();
  readonly #strangers: UnauthenticatedClients;
  readonly #listener = createServer({ noDelay: true, keepAlive: true, keepAliveInitialDelay: TCP_KEEP_ALIVE_MS });
  readonly #http = createHttpServer({ keepAliveTimeout: 0, requestTimeout: 0 }, (request, response) =>
    this.#onRequest(request, response),
  );
  readonly #stops: (() => void)[] = [];
  #cancelCheck: () => void = () => undefined;
  #isClosing = false;

  constructor(parts: InterfaceParts, requests: RequestMetrics) {
    const { node, log, findUser } = parts;
    const { clock } = node.ports;
    const { limits, peerSecretFile } = node.config;
    this.#parts = parts;
    this.#requests = requests;
    const backend = (this.#backend = new Backend(node));
    const access = (this.#access = new Access({ clock, findUser, signingKey: () => readPeerSecret(peerSecretFile) }));
    this.#watch = new WatchService(backend, access);
    this.#upkeep = new Upkeep(node, log);
    this.#strangers = new UnauthenticatedClients(clock, limits.clientsMax);
    const onBug = (error: unknown): void =>
      log.error({ event: 'etcd-failed', error: errorMessage(error) }, 'the etcd API failed');
    this.#load = { clock, limits, memory: node.memory, calls: new Set(), requestBytes: 0, onBug };
    const methods = [keyMethods, leaseMethods, clusterMethods, snapshotMethods].flatMap((methodsOf) =>
      methodsOf(backend, access),
    );
    for (const each of [...methods, this.#watch.method]) {
      this.#methods.set(`grpc /etcdserverpb.${each.grpcPath}`, each);
      for (const path of each.jsonPaths)
        for (const prefix of ['v3', 'v3beta']) this.#methods.set(`POST /${prefix}/${path}`, each);
    }
  }

  async listen(port: number): Promise<void> {
    const { node, addresses, tls } = this.#parts;
    this.#listener.on('connection', (socket) => this.#accept(socket));
    const gate = tls?.addGate(
      'clients',
      { refusal: TLS_REQUIRED, alpnProtocols: ['h2', 'http/1.1'] },
      node.config.etcdClientCaFile,
    );
    gate?.guard(this.#listener);
    await once(this.#listener.listen(addresses({ host: node.config.host, port })), 'listening');
    this.#listener.on('error', this.#load.onBug);
    this.#upkeep.start();
    this.#stops.push(node.memory.holders.addClients(() => this.#holders()));
    this.#stops.push(this.#backend.spaces.onChange(() => this.#watch.onChange()));
    this.#stops.push(() => gate?.closeWaiting());
    this.#check();
  }

  *#holders(): Generator<Holder, void, undefined> {
    for (const socket of this.#connections.keys())
      if (!socket.destroyed)
        yield {
          bytes: connectionBytes(socket) + HTTP2_SESSION_BYTES,
          socketBytes: () => bufferedBytes(socket),
          end: () => closeAndDiscard(socket),
        };
    for (const call of this.#load.calls) yield call.holder;
  }

  get activity(): EtcdActivity {
    const { watches } = this.#watch;
    return { watches: watches.size, slowWatches: watches.slowCount };
  }

  async close(drainMsMax: number): Promise<void> {
    const { clock, calls } = this.#load;
    this.#isClosing = true;
    this.#listener.close();
    this.#upkeep.stop();
    this.#cancelCheck();
    for (const stop of this.#stops) stop();
    for (const { session } of this.#connections.values()) session?.close();
    for (const call of calls) if (call.isStream) call.end(STOPPED);
    const deadlineMs = clock.monotonicMs() + drainMsMax;
    do await new Promise<void>((resolve) => clock.schedule(TICK_MS, resolve));
    while ([...calls].some((call) => !call.isStream) && clock.monotonicMs() < deadlineMs);
    for (const socket of this.#connections.keys()) socket.destroy();
  }

  #check(): void {
    const { clock, calls } = this.#load;
    this.#cancelCheck = clock.schedule(CHECK_MS, () => this.#check());
    const nowMs = clock.monotonicMs();
    const isLeaderless = this.#isLeaderless;
    for (const call of calls) {
      call.closeIfStalled(nowMs);
      if (isLeaderless && call.isStream && call.client.requiresLeader) call.end(NO_LEADER);
    }
    try {
      this.#watch.check(nowMs);
    } catch (error) {
      // Logs unexpected errors. The client gets its error with its first call.
      errorFor(error, this.#load);
    }
  }

  get #isLeaderless(): boolean {
    return (this.#parts.node.serving?.leaderlessMs ?? Infinity) >= LEADERLESS_STREAM_MS_MAX;
  }

  #accept(socket: Socket): void {
    socket.on('error', () => socket.destroy());
    const { memory, limits } = this.#load;
    const bytes = connectionBytes(socket) + HTTP2_SESSION_BYTES;
    if ((this.#connections.size >= limits.clientsMax || !memory.hasRoomToKeep(bytes)) && !this.#strangers.refuseOldest()) {
      socket.destroy();
      return;
    }
    const connection: Connection = {
      socket,
      commonName: commonNameOf(socket),
      session: null,
      anonymousCalls: 0,
      refuse: () => void socket.destroy(),
    };
    this.#connections.set(socket, connection);
    if (this.#parts.node.config.clientPasswordFile) this.#strangers.arrived(connection);
    else connection.anonymousCalls = null;
    if (connection.commonName?.ok) this.#trustIfKnown(connection);
    memory.add('connections', bytes);
    socket.once('close', () => {
      memory.add('connections', -bytes);
      this.#connections.delete(socket);
      this.#strangers.left(connection);
    });
    let received = Buffer.alloc(0);
    const onData = (bytes: Buffer): void => {
      received = Buffer.concat([received, bytes]);
      if (received.length < HTTP2_START.length) return;
      socket.off('data', onData).pause().unshift(received);
      const isHttp2 = received.subarray(0, HTTP2_START.length).equals(HTTP2_START);
      // The other listeners would keep it for as long as the connection lasts.
      received = Buffer.alloc(0);
      if (isHttp2) this.#startHttp2(connection);
      else this.#http.emit('connection', socket.resume());
    };
    socket.on('data', onData);
  }

  /** gRPC clients connect before they need to, and a certificate is all they present until their first call. */
  #trustIfKnown(connection: Connection): void {
    try {
      this.#access.identify(undefined, connection.commonName);
      this.#trust(connection);
    } catch (error) {
      errorFor(error, this.#load);
    }
  }

  #trust(connection: Connection): void {
    connection.anonymousCalls = null;
    this.#strangers.left(connection);
  }

  #startHttp2(connection: Connection): void {
    const session = performServerHandshake(connection.socket, HTTP2_OPTIONS);
    connection.session = session;
    session.on('error', () => session.destroy());
    session.setLocalWindowSize(CONNECTION_WINDOW_BYTES);
    session.on('stream', (stream: ServerHttp2Stream, headers) => {
      // The stream is closed after an error, which ends its call.
      stream.on('error', () => undefined);
      this.#countAnonymous(connection, stream);
      if (stream.closed || stream.destroyed) return;
      this.#serve(connection, {
        verb: headers[':method'] ?? '',
        path: headers[':path'] ?? '',
        headers,
        input: stream,
        output: stream,
        respond: (status) => stream.respond({ ':status': status, 'content-type': 'application/json' }),
        grpc: headers['content-type']?.startsWith('application/grpc') && headers[':method'] === 'POST' ? stream : null,
      });
    });
  }

  #onRequest(request: IncomingMessage, response: ServerResponse): void {
    const connection = this.#connections.get(request.socket);
    if (!connection) return;
    response.on('error', () => undefined);
    this.#countAnonymous(connection, response);
    this.#serve(connection, {
      verb: request.method ?? '',
      path: request.url ?? '',
      headers: request.headers,
      input: request,
      output: response,
      respond: (status) => void response.writeHead(status, { 'content-type': 'application/json' }),
      grpc: null,
    });
  }

  #serve(connection: Connection, exchange: Exchange): void {
    const { verb, headers, input, output, respond, grpc } = exchange;
    if (connection.socket.destroyed) return;
    const [path = ''] = exchange.path.split('?', 1);
    if (verb === 'GET' && (path === '/version' || path === '/health')) {
      this.#describe(path, exchange);
      return;
    }
    const method = this.#methods.get(`${grpc ? 'grpc' : verb} ${path}`);
    const transport: Transport = grpc
      ? new GrpcTransport(grpc)
      : new JsonTransport(output, respond, method?.stream !== undefined);
    const onEnded = this.#measure(method);
    try {
      if (!method) throw unsupportedCall(verb, path);
      const identify = (): string => this.#identify(method, connection, headers);
      const trust = (): void => this.#trust(connection);
      const user = identify();
      if (user !== '') trust();
      const requiresLeader = (headers['hasleader'] ?? headers['grpc-metadata-hasleader']) === 'true';
      if (this.#isClosing) throw STOPPED;
      if (this.#parts.node.serving?.replica.protocol.isAsynchronous) throw UNSAFE_PROTOCOL;
      if (requiresLeader && this.#isLeaderless) throw NO_LEADER;
      if (this.#load.calls.size >= this.#load.limits.requestsMax) throw TOO_MANY_REQUESTS;
      const client = {
        user,
        isTls: connection.socket instanceof TLSSocket,
        requiresLeader,
        trust,
        onEnded,
        checkCredentials: identify,
      };
      this.#load.calls.add(new ServerCall(method, input, transport, client, this.#load));
    } catch (error) {
      const failure = errorFor(error, this.#load);
      onEnded(failure);
      transport.end(failure);
      input.resume();
    }
  }

  #measure(method: Method | undefined): Client['onEnded'] {
    const { clock } = this.#load;
    const startedMs = clock.monotonicMs();
    return (outcome) => {
      const code = outcome instanceof EtcdError ? (CODE_NAMES.get(outcome.code) ?? 'unknown') : (outcome ?? 'ok');
      this.#requests.record(method?.grpcPath ?? 'other', code, method?.stream ? null : clock.monotonicMs() - startedMs);
    };
  }

  /** Unauthenticated clients must not use up memory or the limits that all calls share (rule S19). */
  #countAnonymous(connection: Connection, output: Writable): void {
    if (connection.anonymousCalls === null) return;
    connection.anonymousCalls += 1;
    if (connection.anonymousCalls > ANONYMOUS_CALLS_MAX) connection.refuse();
    this.#anonymousCalls.set(output, connection);
    output.once('close', () => this.#anonymousCalls.delete(output));
    for (const [oldest, owner] of this.#anonymousCalls) {
      if (this.#anonymousCalls.size <= OPEN_ANONYMOUS_CALLS_MAX) return;
      this.#anonymousCalls.delete(oldest);
      if (owner.anonymousCalls !== null) owner.refuse();
    }
  }

  /** Empty if the client has no valid credentials and the method needs none. @throws EtcdError */
  #identify({ isAnonymous }: Method, { commonName }: Connection, headers: IncomingHttpHeaders): string {
    const token = headers['token'] ?? headers.authorization;
    try {
      return this.#access.identify(typeof token === 'string' ? token : undefined, commonName);
    } catch (error) {
      if (isAnonymous && error instanceof EtcdError) return '';
      throw error;
    }
  }

  #describe(path: '/version' | '/health', { input, output, respond }: Exchange): void {
    const { ready, reason } = this.#parts.node.readiness();
    const isHealthy = ready && Boolean(this.#backend.spaces.status?.leader) && !this.#backend.isFull;
    const health = { health: String(isHealthy), reason: isHealthy ? '' : this.#backend.isFull ? 'ALARM NOSPACE' : reason };
    respond(path === '/health' && !isHealthy ? 503 : 200);
    output.end(
      JSON.stringify(path === '/health' ? health : { etcdserver: COMPATIBLE_ETCD_VERSION, etcdcluster: COMPATIBLE_ETCD_VERSION }),
    );
    input.resume();
  }
}
