/**
 * An HTTP server for ports that unauthenticated clients can reach. It handles one request per connection at a time. By default,
 * Node.js starts every request that it finds in one read of up to 64 KiB before anything else runs: a client could keep a leader
 * busy for seconds, until the others elect a new one (rule S19). Kubelet, Prometheus and our own clients wait for each response,
 * so clients that don't are disconnected.
 */
import { createServer } from 'node:http';
import type { RequestListener, Server, ServerOptions } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { Server as SecureServer, ServerOptions as SecureServerOptions } from 'node:https';
import type { Socket } from 'node:net';
import { countStreamed } from './garbage.ts';

const PIECE_BYTES = 1024;

/** Connections of authenticated clients that send long bodies. */
export const trustedConnections = new WeakSet<Socket>();

export function createHttpServer(options: ServerOptions, handle: RequestListener): Server {
  const handleOne = oneAtATime(handle);
  // Without `requireHostHeader: false` and `checkExpectation`, Node.js would respond to some requests itself.
  const server = createServer({ ...options, requireHostHeader: false }, handleOne);
  server.on('checkExpectation', handleOne);
  server.on('connection', parseInPieces);
  return server;
}

export function createHttpsServer(options: SecureServerOptions, handle: RequestListener): SecureServer {
  const handleOne = oneAtATime(handle);
  const server = createSecureServer({ ...options, requireHostHeader: false }, handleOne);
  return server.on('checkExpectation', handleOne).on('secureConnection', parseInPieces);
}

function oneAtATime(handle: RequestListener): RequestListener {
  /** With the request that waits, if there is one. */
  const busy = new WeakMap<Socket, (() => void) | null>();
  const start: RequestListener = (request, response) => {
    const { socket } = request;
    // A client has a streamed body before its response is closed here, so one further request may wait.
    if (busy.get(socket) === null && trustedConnections.has(socket)) {
      busy.set(socket, () => start(request, response));
      return;
    }
    if (busy.has(socket)) socket.destroy();
    if (socket.destroyed) return;
    busy.set(socket, null);
    response.once('close', () => {
      const waiting = busy.get(socket);
      busy.delete(socket);
      waiting?.();
    });
    handle(request, response);
  };
  return start;
}

/** Node.js parses a read to its end even if the connection is closed meanwhile, so this passes on small pieces. */
function parseInPieces(socket: Socket): void {
  const parsers = socket.listeners('data');
  socket.removeAllListeners('data');
  socket.on('data', (bytes: Buffer<ArrayBuffer>) => {
    // The parser copies the body.
    if (trustedConnections.has(socket)) countStreamed(2 * bytes.length);
    for (let at = 0; at < bytes.length && !socket.destroyed;) {
      const piece = bytes.subarray(at, trustedConnections.has(socket) ? bytes.length : at + PIECE_BYTES);
      for (const parse of parsers) parse.call(socket, piece);
      at += piece.length;
    }
  });
}
