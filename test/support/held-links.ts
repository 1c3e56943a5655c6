/** Forwards connections to local ports, and can hold back what is sent to one of them, as a congested network does. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import { freePorts } from './ports.ts';

export class HeldLinks {
  readonly #servers: Server[] = [];
  /** Each accepted connection, and the port that it leads to. */
  readonly #sockets = new Map<Socket, number>();
  readonly #held = new Set<number>();

  /** Returns a port that leads to each of these. */
  async open(targets: readonly number[]): Promise<readonly number[]> {
    const ports = await freePorts(targets.length);
    for (const [at, target] of targets.entries()) {
      const server = createServer({ noDelay: true }, (socket) => this.#forward(socket, target));
      this.#servers.push(server);
      await once(server.listen(ports[at], '127.0.0.1'), 'listening');
    }
    return ports;
  }

  hold(target: number): void {
    this.#held.add(target);
    for (const [socket, port] of this.#sockets) if (port === target) socket.pause();
  }

  release(target: number): void {
    this.#held.delete(target);
    for (const [socket, port] of this.#sockets) if (port === target) socket.resume();
  }

  close(): void {
    for (const socket of this.#sockets.keys()) socket.destroy();
    for (const server of this.#servers) server.close();
  }

  #forward(from: Socket, target: number): void {
    const to = connect({ host: '127.0.0.1', port: target, noDelay: true });
    this.#sockets.set(from, target);
    // `pipe` would resume a held connection.
    from.on('data', (bytes) => to.write(bytes));
    to.pipe(from);
    if (this.#held.has(target)) from.pause();
    const close = (): void => {
      this.#sockets.delete(from);
      from.destroy();
      to.end();
    };
    for (const socket of [from, to]) socket.on('error', close).on('close', close);
  }
}
