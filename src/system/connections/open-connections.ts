/**
 * Limits the number of connections to the HTTP port. Anyone can connect to it, because the kubelet and Prometheus have no token.
 * When there are too many connections, the oldest is closed, so that unauthenticated clients can't exhaust the memory or lock out
 * the kubelet (rule S19). Connections with an active admin call are never closed.
 */
import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

export const OPEN_CONNECTIONS_MAX = 128;

export class OpenConnections {
  /** Oldest first. */
  readonly #sockets = new Set<Socket>();

  add(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
    this.#closeOldest();
  }

  /** Protects the connection until `response` is sent. */
  protect(socket: Socket, response: ServerResponse): void {
    this.#sockets.delete(socket);
    response.once('close', () => {
      if (socket.destroyed) return;
      this.#sockets.add(socket);
      this.#closeOldest();
    });
  }

  #closeOldest(): void {
    const [oldest] = this.#sockets;
    if (this.#sockets.size > OPEN_CONNECTIONS_MAX) oldest?.destroy();
  }
}
