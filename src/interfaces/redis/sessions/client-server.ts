/**
 * The TCP server for client sessions. The replies of a turn are sent in one write. If a client does not read its replies, the
 * server first stops reading from it, and disconnects it at `clientUnreadBytesMax`. A password is optional (rule S19).
 */
import { createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import type { NodeLimits, NodeSettings } from '../../../api/node-settings.ts';
import { seenFrom } from '../../../base/address-book.ts';
import type { Address } from '../../../base/address-book.ts';
import { assert } from '../../../base/assert.ts';
import type { Clock } from '../../../base/clock.ts';
import { localAddressOf, localHostOf, remoteAddressOf } from '../../../system/socket-addresses.ts';
import { KeptInput, PIECE_BYTES_MAX, readBorrowed, readNow } from '../../../system/socket-input.ts';
import { CROWDED_STALLED_CLIENT_MS, STALLED_CLIENT_BYTES, STALLED_CLIENT_MS } from '../../../member/settings/limits.ts';
import type { CommandService, NodeFacts } from '../../../member/calls/command-service.ts';
import { logInByCertificate } from './authentication.ts';
import { admit } from './certificates.ts';
import { ClientRegistry } from './client-state.ts';
import { EARLY_REQUEST_BYTES_MAX, earlyAnswer } from './early-answers.ts';
import { InputTurns } from './input-turns.ts';
import type { SessionEnvironment } from '../server-commands/local-command.ts';
import { ClientSession } from './session.ts';
import type { DisconnectReason } from './session.ts';
import { SocketOutput } from './socket-output.ts';
import { UnauthenticatedClients } from '../../../system/connections/strangers.ts';
import type { UnauthenticatedClient } from '../../../system/connections/strangers.ts';
import { UNREAD_CHECK_MS } from '../../../base/memory/reply-room.ts';
import { bufferedBytes, closeAndDiscard } from '../../../system/socket-buffers.ts';
import type { TlsGate } from '../../../system/tls/gate.ts';
import { willAllocate } from '../../../base/memory/allocations.ts';
import type { MemoryBudget } from '../../../base/memory/budget.ts';
import type { Holder } from '../../../base/memory/holders.ts';
import { connectionBytes } from '../../../system/connections/connection-memory.ts';
import { StuckPipeline } from './stuck-pipeline.ts';

const KEEP_ALIVE_MS = 300_000;
const LISTEN_BACKLOG = 511;
const COMMANDS_IN_FLIGHT_MAX = 1024;
const PIPELINE_BYTES_MAX = 16 * 1024 * 1024;
/** After we end a connection, the client has this long to close it; then we do. */
const LINGER_MS = 1000;
/** When the server closes, clients have this long to finish a transaction that they have begun. */
const OPEN_TRANSACTION_MS_MAX = 1000;
/** Maximum number of rejected connections that are still being sent the error; further ones are closed without it. */
const REJECTED_CONNECTIONS_MAX = 128;
/** `answerEarly` looks at this many connections each time, which takes a few milliseconds. */
const EARLY_CONNECTIONS_MAX = 256;
/** Its callbacks cost less than `queueMicrotask`. */
const RESOLVED = Promise.resolve();
const TOO_MANY_CLIENTS = '-ERR max number of clients reached\r\n';
const NO_MEMORY_FOR_CLIENT = '-ERR max number of clients reached: this member has no memory for more\r\n';

/** Events for logs and metrics; they never contain secrets or values (rule S19). */
export interface ClientServerEvents {
  disconnected(address: string, reason: DisconnectReason | 'too-many-clients' | 'certificate'): void;
  failed(error: Error): void;
}

export interface ClientServerOptions {
  readonly host: string;
  /** 0 selects any free port. */
  readonly port: number;
  /** The address for clients of Redis Cluster, if there is one. */
  readonly cluster?: Address | undefined;
  /** The address that Sentinel announces for replicas, if there is one, and how to find their master. */
  readonly replica?: (Address & { readonly master: () => Address }) | undefined;
  /** See ClientRegistry. */
  readonly idOffset?: number;
  /** Creates the service for a new connection. A cluster client comes with the host that it has connected to. */
  readonly connect: (clusterHost: string | null) => CommandService;
  readonly clock: Clock;
  /** Called for each connection and each AUTH; null if clients need no password. If it throws, authentication fails. */
  readonly passwords: () => readonly string[] | null;
  readonly limits: Pick<NodeLimits, 'clientsMax' | 'clientUnreadBytesMax' | 'unreadBytesMax' | 'requestBytesMax'>;
  readonly events: ClientServerEvents;
  readonly memory?: MemoryBudget;
  readonly expectWork?: SessionEnvironment['expectWork'];
  readonly copies?: SessionEnvironment['copies'];
  readonly tlsGate?: TlsGate | undefined;
  readonly clientCertificates?: NodeSettings['clientCertificates'];
}

export class ClientServer {
  readonly registry: ClientRegistry;
  readonly #options: ClientServerOptions;
  readonly #environment: Omit<SessionEnvironment, 'service'>;
  readonly #server: Server;
  /** For cluster clients, and for those of replicas. */
  readonly #furtherServers: readonly (readonly [Server, Address])[];
  readonly #connections = new Set<Connection>();
  readonly #unauthenticated: UnauthenticatedClients;
  readonly #inputTurns: InputTurns;
  readonly #stopHolding: () => void;
  #cancelCheck: () => void = () => undefined;
  #unflushed: Connection[] = [];
  /** The position of the connection with which `answerEarly` continues. */
  #nextToAnswer = 0;
  #rejected = 0;
  #closing = false;
  #whenEmpty: (() => void) | null = null;

  constructor(options: ClientServerOptions) {
    this.#options = options;
    this.registry = new ClientRegistry(options.clock, options.limits.unreadBytesMax, options.idOffset, options.memory);
    this.#stopHolding = this.registry.memory.holders.addClients(() => this.#connections);
    this.#unauthenticated = new UnauthenticatedClients(options.clock, options.limits.clientsMax);
    this.#inputTurns = new InputTurns(options.clock);
    this.#environment = {
      registry: this.registry,
      passwords: () => this.#passwords(),
      expectWork: options.expectWork,
      copies: options.copies,
      limits: {
        commandsInFlightMax: COMMANDS_IN_FLIGHT_MAX,
        pipelineBytesMax: PIPELINE_BYTES_MAX,
        ...options.limits,
      },
    };
    const sockets = { noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS, allowHalfOpen: true };
    this.#server = createServer(sockets, (socket) => this.#accept(socket));
    options.tlsGate?.guard(this.#server);
    // Their sockets take the same path, and are recognized by their port.
    this.#furtherServers = [options.cluster, options.replica].flatMap((address) =>
      address ? [[createServer(sockets, (socket) => this.#server.emit('connection', socket)), address] as const] : [],
    );
  }

  /** Number of open connections. */
  get count(): number {
    return this.#connections.size;
  }

  /** The actual port. */
  get port(): number {
    const address = this.#server.address();
    assert(address !== null && typeof address === 'object', 'a port is known once the server listens');
    return (address satisfies AddressInfo).port;
  }

  /** Rejects with the system error, for example `EADDRINUSE`. */
  async listen(): Promise<void> {
    await this.#listenOn(this.#server, this.#options);
    for (const [server, address] of this.#furtherServers) await this.#listenOn(server, address);
    this.#checkUnread();
  }

  async #listenOn(server: Server, { host, port }: Address): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen({ host, port, backlog: LISTEN_BACKLOG }, () => {
        server.off('error', reject);
        server.on('error', (error) => this.#options.events.failed(error));
        resolve();
      });
    });
  }

  /** Stops accepting connections and commands, and closes each connection after its last reply, or after `graceMs`. */
  async close(graceMs: number): Promise<void> {
    if (this.#closing) return;
    this.#closing = true;
    for (const [server] of this.#furtherServers) if (server.listening) server.close();
    const stopped = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    const emptied = new Promise<void>((resolve) => {
      this.#whenEmpty = resolve;
    });
    this.#options.tlsGate?.closeWaiting();
    for (const connection of this.#connections) connection.drainAfterTransaction();
    this.#checkEmpty();
    const cancelDrain = this.#options.clock.schedule(OPEN_TRANSACTION_MS_MAX, () => {
      for (const connection of this.#connections) connection.drain();
    });
    const cancel = this.#options.clock.schedule(graceMs, () => {
      for (const connection of this.#connections) connection.destroy();
    });
    await emptied;
    this.registry.pause.end();
    cancelDrain();
    cancel();
    this.#cancelCheck();
    this.#stopHolding();
    await stopped;
  }

  /** See early-answers.ts. */
  answerEarly(facts: NodeFacts | null): void {
    const first = this.#nextToAnswer < this.#connections.size ? this.#nextToAnswer : 0;
    this.#nextToAnswer = first + EARLY_CONNECTIONS_MAX;
    for (const connection of [...this.#connections].slice(first, this.#nextToAnswer)) connection.answerEarly(facts);
  }

  #checkUnread(): void {
    this.registry.unread.check();
    this.#cancelCheck = this.#options.clock.schedule(UNREAD_CHECK_MS, () => this.#checkUnread());
  }

  /** If the passwords cannot be read, none is valid, so that no client can authenticate (rule S19). */
  #passwords(): readonly string[] | null {
    try {
      return this.#options.passwords();
    } catch (error) {
      this.#options.events.failed(error instanceof Error ? error : new Error(String(error)));
      return [];
    }
  }

  /** One task flushes all connections, because creating a task costs about as much as encoding a reply. */
  #flushSoon(connection: Connection): void {
    if (this.#unflushed.push(connection) === 1) void RESOLVED.then(this.#flushAll);
  }

  readonly #flushAll = (): void => {
    const unflushed = this.#unflushed;
    this.#unflushed = [];
    for (const each of unflushed) each.flush();
  };

  #checkEmpty(): void {
    if (this.#connections.size === 0) this.#whenEmpty?.();
  }

  #accept(socket: Socket): void {
    const address = remoteAddressOf(socket);
    const { clientsMax } = this.#environment.limits;
    const admitted = admit(socket, this.#options.clientCertificates);
    if (this.#closing) {
      socket.destroy();
    } else if (!admitted.ok) {
      this.registry.connectionsRefused += 1;
      this.#options.events.disconnected(address, 'certificate');
      this.#reject(socket, admitted.reason);
    } else if (this.#connections.size >= clientsMax && !this.#unauthenticated.refuseOldest()) {
      this.registry.connectionsRefused += 1;
      this.#options.events.disconnected(address, 'too-many-clients');
      this.#reject(socket, TOO_MANY_CLIENTS);
    } else if (!this.registry.memory.hasRoomToKeep(connectionBytes(socket)) && !this.#unauthenticated.refuseOldest()) {
      this.registry.connectionsRefused += 1;
      this.#options.events.disconnected(address, 'memory');
      this.#reject(socket, NO_MEMORY_FOR_CLIENT);
    } else {
      const { cluster, replica } = this.#options;
      const environment: SessionEnvironment = {
        ...this.#environment,
        takeOver: (onInput) => connection.takeOver(onInput),
        service: this.#options.connect(socket.localPort === cluster?.port ? localHostOf(socket) : null),
        master: replica && socket.localPort === replica.port ? () => seenFrom(localHostOf(socket), replica.master()) : undefined,
      };
      const connection = new Connection(socket, admitted.value, environment, this.#options.clock, this.#inputTurns, {
        authenticated: () => this.#unauthenticated.left(connection),
        ready: () => this.#flushSoon(connection),
        closed: () => {
          this.#unauthenticated.left(connection);
          this.#connections.delete(connection);
          this.#checkEmpty();
        },
        disconnected: (reason) => this.#options.events.disconnected(address, reason),
      });
      this.#connections.add(connection);
      if (!connection.isAuthenticated) this.#unauthenticated.arrived(connection);
    }
  }

  #reject(socket: Socket, reply: string): void {
    socket.on('error', () => socket.destroy());
    if (this.#rejected >= REJECTED_CONNECTIONS_MAX) {
      socket.destroy();
      return;
    }
    this.#rejected += 1;
    socket.on('close', () => {
      this.#rejected -= 1;
    });
    socket.write(reply);
    closeGracefully(socket, this.#options.clock);
  }
}

/**
 * Ends our side and discards further input. Closing a socket with unread input would reset the connection, and the client might
 * lose our last reply.
 */
function closeGracefully(socket: Socket, clock: Clock): void {
  const cancel = clock.schedule(LINGER_MS, () => socket.destroy());
  socket.on('close', cancel);
  socket.end();
  socket.resume();
}

interface ConnectionEvents {
  /** Called when the client authenticates for the first time. */
  authenticated(): void;
  /** There is something to flush. */
  ready(): void;
  closed(): void;
  disconnected(reason: DisconnectReason): void;
}

/** A socket and its session. */
class Connection implements UnauthenticatedClient, Holder {
  readonly #socket: Socket;
  readonly #events: ConnectionEvents;
  readonly #environment: SessionEnvironment;
  readonly #registry: ClientRegistry;
  readonly #output: SocketOutput;
  readonly #session: ClientSession;
  readonly #clock: Clock;
  readonly #pipeline: StuckPipeline;
  #ended = false;
  #isReading = true;
  readonly #turns: InputTurns;
  /** Input that waits for its turn. */
  #waitingPieces: Buffer[] = [];
  #waitingBytes = 0;
  /** What the budget counts for the connection itself. */
  #ownBytes: number;
  #isThrottled = false;
  #drainsAfterTransaction = false;
  #isAuthenticated: boolean;
  #receivedBytes = 0;
  /** Null unless a long command is arriving. */
  #cancelInputCheck: (() => void) | null = null;
  /** Gets the input in place of the session, once the client has become a replica. */
  #divertInput: ((bytes: Buffer) => void) | null = null;

  constructor(
    socket: Socket,
    certificateName: string | null,
    environment: SessionEnvironment,
    clock: Clock,
    turns: InputTurns,
    events: ConnectionEvents,
  ) {
    this.#socket = socket;
    this.#output = new SocketOutput(socket, environment.registry, () => this.#resume(), {
      clock,
      holders: environment.registry.memory.holders,
      stalled: () => this.#session.client.disconnectSlowReader(),
    });
    this.#events = events;
    this.#clock = clock;
    this.#turns = turns;
    const { registry } = environment;
    this.#environment = environment;
    this.#registry = registry;
    const client = registry.open(remoteAddressOf(socket), localAddressOf(socket), environment.passwords() === null);
    if (certificateName !== null) logInByCertificate({ client, environment }, certificateName);
    this.#isAuthenticated = client.authenticated;
    this.#session = new ClientSession(client, environment, {
      ready: () => events.ready(),
      unreadBytes: () => this.#output.unreadBytes,
      resumed: () => this.#updateFlowControl(),
      disconnect: (reason) => {
        if (reason === 'slow-reader') registry.slowReadersDisconnected += 1;
        events.disconnected(reason);
        if (reason === 'slow-reader' || reason === 'memory') closeAndDiscard(socket);
        else socket.destroy();
        this.#giveMemory();
      },
    });
    this.#pipeline = new StuckPipeline(clock, {
      unreadBytes: () => client.unreadBytes(),
      changed: () => this.#updateFlowControl(),
      end: () => client.disconnectSlowReader(),
    });
    client.flush = () => this.flush();
    this.#ownBytes = connectionBytes(socket);
    registry.memory.add('connections', this.#ownBytes);
    const input = new KeptInput();
    // Commands keep views of their input until they are answered.
    readBorrowed(
      socket,
      (bytes) => this.#receive(input.keep(bytes)),
      () => registry.memory.isShort && !this.#session.awaitsLongCommand,
    );
    socket.on('drain', () => this.#resume());
    socket.on('end', () => turns.run(() => this.#session.finishInput()));
    // A reset or broken pipe means that the client is gone; `close` follows every error.
    socket.on('error', () => socket.destroy());
    socket.on('close', () => {
      this.#session.disconnect();
      this.#cancelInputCheck?.();
      this.#pipeline.stop();
      this.#giveMemory();
      registry.close(client);
      events.closed();
    });
  }

  get isAuthenticated(): boolean {
    return this.#isAuthenticated;
  }

  get bytes(): number {
    return this.#ownBytes === 0 ? 0 : this.#ownBytes + this.#waitingBytes + this.#session.heldBytes;
  }

  socketBytes(): number {
    return bufferedBytes(this.#socket);
  }

  end(): void {
    this.#session.evict();
  }

  #giveMemory(): void {
    this.#registry.memory.add('connections', -this.#ownBytes);
    this.#ownBytes = 0;
    this.#countWaiting(-this.#waitingBytes);
    this.#waitingPieces = [];
  }

  #countWaiting(bytes: number): void {
    this.#waitingBytes += bytes;
    this.#registry.memory.add('requests', bytes);
  }

  /** Disconnects a client that did not authenticate in time, or to make room for others. */
  refuse(): void {
    this.#events.disconnected('unauthenticated');
    this.#socket.destroy();
  }

  drain(): void {
    this.#drainsAfterTransaction = false;
    this.#session.drain();
  }

  /** Clients can reconnect, but not between WATCH and EXEC: JuiceFS would fail with EIO. `flush` repeats this check. */
  drainAfterTransaction(): void {
    const { queuedCommands, watchedKeys, lastCommand } = this.#session.client;
    this.#drainsAfterTransaction = queuedCommands >= 0 || watchedKeys > 0 || lastCommand === 'watch';
    if (!this.#drainsAfterTransaction) this.drain();
  }

  destroy(): void {
    this.#socket.destroy();
  }

  /** See `TakeOver`. */
  takeOver(onInput: (bytes: Buffer) => void): Promise<Socket> {
    this.flush();
    this.#ended = true;
    this.#pipeline.stop();
    this.#divertInput = onInput;
    this.#socket.resume();
    return new Promise((resolve) => {
      this.#output.finish(() => resolve(this.#socket));
      this.#socket.once('close', () => resolve(this.#socket));
    });
  }

  /** The client has read replies. */
  #resume(): void {
    this.#registry.unread.proceed();
    this.#session.resume();
    this.#updateFlowControl();
  }

  /** Sends all replies since the last flush in one write. */
  flush(): void {
    if (this.#socket.destroyed || this.#ended) return;
    if (this.#drainsAfterTransaction) this.drainAfterTransaction();
    const output = this.#session.takeOutput(this.#output);
    if (output.length > 0) this.#output.send(output);
    if (this.#session.isOver) {
      this.#ended = true;
      this.#pipeline.stop();
      this.#output.finish(() => closeGracefully(this.#socket, this.#clock));
    } else this.#updateFlowControl();
  }

  /** Answers INFO or PING. It keeps other input until the command that blocks has ended, which is before Node.js reads the socket again. */
  answerEarly(facts: NodeFacts | null): void {
    if (this.#ended || this.#waitingPieces.length > 0 || this.#output.unreadBytes > 0 || !this.#session.isIdle) return;
    const input = readNow(this.#socket, EARLY_REQUEST_BYTES_MAX);
    if (!input) return;
    this.#receivedBytes += input.length;
    const answer = earlyAnswer({ client: this.#session.client, environment: this.#environment }, input, facts);
    if (answer) this.#output.send(answer);
    else {
      this.#waitingPieces.push(input);
      this.#countWaiting(input.length);
      void RESOLVED.then(() => this.#turns.run(() => this.#takeWaiting()));
    }
  }

  #receive(piece: Buffer): void {
    this.#receivedBytes += piece.length;
    willAllocate(piece.length);
    if (this.#turns.isSpent) {
      this.#waitingPieces.push(piece);
      this.#countWaiting(piece.length);
      this.#turns.run(() => this.#takeWaiting());
    } else this.#turns.run(() => this.#take(piece));
    // Node.js reads from all sockets before it runs any timer.
    this.#registry.memory.relieve();
    // Most clients send nothing after a short piece, so they need no system calls to pause and resume.
    const sendsMore = piece.length >= PIECE_BYTES_MAX || this.#waitingPieces.length > 1;
    if (!sendsMore || !this.#turns.isSpent || this.#isThrottled) return;
    this.#setThrottled(true);
    this.#turns.run(() => this.#setThrottled(false));
  }

  #takeWaiting(): void {
    const piece = this.#waitingPieces.shift();
    if (!piece) return;
    this.#countWaiting(-piece.length);
    this.#take(piece);
  }

  #take(piece: Buffer): void {
    if (this.#divertInput) this.#divertInput(piece);
    else this.#session.receive(piece);
    this.#updateFlowControl();
  }

  #setThrottled(isThrottled: boolean): void {
    this.#isThrottled = isThrottled;
    this.#updateFlowControl();
  }

  /** A client that stops in the middle of a long command would keep its memory from all others. */
  #watchInput(): void {
    const isArriving = this.#session.awaitsLongCommand && !this.#session.awaitsRoom;
    if (isArriving === (this.#cancelInputCheck !== null)) return;
    this.#cancelInputCheck?.();
    this.#cancelInputCheck = null;
    if (isArriving) this.#checkInput(this.#receivedBytes, CROWDED_STALLED_CLIENT_MS);
  }

  #checkInput(bytesBefore: number, passedMs: number): void {
    this.#cancelInputCheck = this.#clock.schedule(CROWDED_STALLED_CLIENT_MS, () => {
      const isSlow = this.#receivedBytes - bytesBefore < (STALLED_CLIENT_BYTES * passedMs) / STALLED_CLIENT_MS;
      // It isn't read while its earlier commands wait. That is its own fault if it doesn't read their replies.
      const isHeldUp = !this.#isReading && this.#output.unreadBytes === 0;
      if (!isSlow || isHeldUp) this.#checkInput(this.#receivedBytes, CROWDED_STALLED_CLIENT_MS);
      else if (passedMs < STALLED_CLIENT_MS && this.#registry.memory.claims.waiting === 0)
        this.#checkInput(bytesBefore, passedMs + CROWDED_STALLED_CLIENT_MS);
      else {
        this.#events.disconnected('slow-sender');
        this.#socket.destroy();
      }
    });
  }

  /** Pauses reading while earlier input is unprocessed, so that TCP slows the client down. */
  #updateFlowControl(): void {
    if (!this.#isAuthenticated && this.#session.client.authenticated) {
      this.#isAuthenticated = true;
      this.#events.authenticated();
    }
    this.#watchInput();
    if (this.#ended) return;
    const session = this.#session;
    const hasRoom = session.wantsInput || (this.#pipeline.isStuck && session.hasRoomForPipeline);
    if (!hasRoom || this.#pipeline.isWatching) this.#pipeline.update(session.isBehind, !hasRoom);
    const wantsInput = hasRoom && !this.#isThrottled;
    if (wantsInput === this.#isReading) return;
    this.#isReading = wantsInput;
    if (wantsInput) this.#socket.resume();
    else this.#socket.pause();
  }
}
