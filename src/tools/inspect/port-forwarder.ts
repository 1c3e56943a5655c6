/** Forwards a local port. Each connection chooses its target, so the port survives the loss of a member. */
import { createServer } from 'node:net';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { errorMessage } from '../../base/error-message.ts';
import { startsLikeTls } from '../../system/tls/gate.ts';
import { listen } from '../../system/listen.ts';

const HOST = '127.0.0.1';

/** Called once the client has sent its first bytes, which show whether it uses TLS. */
export type OpenTarget = (clientUsesTls: boolean) => Promise<Duplex>;

export interface PortForwarder {
  readonly port: number;
  /** Closes the port and all connections. */
  close(): Promise<void>;
}

/**
 * If forwarding a connection fails, only that one is closed and `note` gets the reason. Rejects if the port is taken.
 * @param port 0: any free port
 */
export async function forwardPort(port: number, open: OpenTarget, note: (message: string) => void): Promise<PortForwarder> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
    const fail = (error: unknown): void => {
      socket.destroy();
      if (!isNormalClose(error)) note(errorMessage(error));
    };
    // Ignore clients that disconnect while the target is being opened.
    socket.on('error', () => socket.destroy());
    const join = async (stream: Duplex) => Promise.all([pipeline(socket, stream), pipeline(stream, socket)]);
    socket.once('data', (first: Buffer) => {
      socket.pause().unshift(first);
      open(startsLikeTls(first)).then(join).catch(fail);
    });
  });
  const opened = await listen(server, { host: HOST, port });
  return {
    port: opened,
    close: async () => {
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

/** Errors that only mean that the other side closed the connection. */
function isNormalClose(error: unknown): boolean {
  const code = error instanceof Error && 'code' in error ? error.code : '';
  return code === 'ERR_STREAM_PREMATURE_CLOSE' || code === 'ECONNRESET' || code === 'EPIPE';
}
