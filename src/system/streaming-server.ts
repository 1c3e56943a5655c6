/**
 * An HTTP server for large bodies, on a port that unauthenticated clients can reach (rule S19). Until a connection has sent an
 * authenticated request, it is parsed in small pieces, and it is the first to be closed when there are too many.
 */
import type { IncomingMessage, OutgoingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Address } from '../base/address-book.ts';
import { createHttpServer, trustedConnections } from './http-server.ts';
import { countStreamed } from './garbage.ts';

export const STREAMING_CONNECTIONS_MAX = 1024;
/** A connection without any traffic for this long is closed, even during a request. */
export const IDLE_CONNECTION_MS = 120_000;
const HEADERS_MS_MAX = 30_000;

/** The gate for TLS, if there is one. */
interface Gate {
  guard(server: Server): void;
  closeWaiting(): void;
}

/** Trusted connections that can still be closed to make room. */
const guestConnections = new WeakSet<Socket>();

/** @param isGuest the request has a signature that may have been given to a stranger */
export function trustConnection(socket: Socket, isGuest = false): void {
  if (!isGuest) guestConnections.delete(socket);
  else if (!trustedConnections.has(socket)) guestConnections.add(socket);
  trustedConnections.add(socket);
}

/** Waits while the receiver is behind. False if the connection is closed. */
export async function writePieces(message: OutgoingMessage, pieces: readonly Buffer[]): Promise<boolean> {
  if (message.destroyed) return false;
  for (const { length } of pieces) countStreamed(length);
  if (pieces.map((piece) => message.write(piece)).at(-1) !== false) return true;
  return new Promise((resolve) => {
    const done = (): void => {
      message.off('drain', done).off('close', done);
      resolve(!message.destroyed);
    };
    message.on('drain', done).on('close', done);
  });
}

export class StreamingServer {
  readonly #server: Server;
  readonly #gate: Gate | undefined;
  /** Oldest first. */
  readonly #sockets = new Set<Socket>();
  readonly #busy = new Set<ServerResponse>();
  #onIdle: (() => void) | null = null;

  /** `answer` must call `writeContinue` if the client expects that. If it rejects, the connection is closed. */
  constructor(
    answer: (request: IncomingMessage, response: ServerResponse) => Promise<void>,
    onError: (error: unknown) => void,
    gate: Gate | undefined,
  ) {
    const timeouts = { requestTimeout: 0, headersTimeout: HEADERS_MS_MAX, keepAliveTimeout: IDLE_CONNECTION_MS };
    const server = createHttpServer(timeouts, (request, response) => {
      const { socket } = request;
      this.#track(response);
      answer(request, response).catch((error: unknown) => {
        // Clients may disconnect at any time.
        if (!socket.destroyed) onError(error);
        response.destroy();
      });
    });
    server.timeout = IDLE_CONNECTION_MS;
    server.on('checkContinue', (request, response) => server.emit('request', request, response));
    server.on('connection', (socket) => this.#admit(socket));
    gate?.guard(server);
    [this.#server, this.#gate] = [server, gate];
  }

  /** @throws the error of the socket */
  async listen({ host, port }: Address, onError: (error: Error) => void): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', reject).listen(port, host, () => {
        this.#server.off('error', reject).on('error', onError);
        resolve();
      });
    });
  }

  /** Stops listening, and waits at most this long for open requests. */
  async close(drainMsMax: number): Promise<void> {
    this.#server.close();
    this.#gate?.closeWaiting();
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, this.#busy.size === 0 ? 0 : drainMsMax);
      this.#onIdle = () => {
        clearTimeout(timer);
        resolve();
      };
    });
    for (const socket of this.#sockets) socket.destroy();
  }

  #track(response: ServerResponse): void {
    if (this.#onIdle) response.setHeader('connection', 'close');
    this.#busy.add(response);
    response.once('close', () => {
      this.#busy.delete(response);
      if (this.#busy.size === 0) this.#onIdle?.();
    });
  }

  #admit(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    if (this.#sockets.size <= STREAMING_CONNECTIONS_MAX) return;
    const older = [...this.#sockets].slice(0, -1);
    const closed =
      older.find((each) => !trustedConnections.has(each)) ?? older.find((each) => guestConnections.has(each)) ?? socket;
    this.#sockets.delete(closed);
    closed.destroy();
  }
}
