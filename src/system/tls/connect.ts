/** The client's side of a TLS connection to a member. */
import { isIP } from 'node:net';
import { duplexPair } from 'node:stream';
import type { Duplex } from 'node:stream';
import { checkServerIdentity, connect, createServer } from 'node:tls';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { errorMessage } from '../../base/error-message.ts';
import { contextOptionsOf } from './files.ts';
import type { TlsSettings } from './files.ts';

export const HANDSHAKE_MS_MAX = 10_000;

/** Options that accept only a certificate for `host`, whichever address the connection goes to. */
export function expectingHost(host: string): ConnectionOptions {
  return isIP(host) ? { checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate) } : { servername: host };
}

/** Starts TLS on an open stream. If the handshake fails or takes too long, closes the stream and rejects. */
export function startTls(stream: Duplex, options: ConnectionOptions): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ ...options, socket: stream });
    const timer = setTimeout(() => fail(new Error(`no answer within ${HANDSHAKE_MS_MAX / 1000} s`)), HANDSHAKE_MS_MAX);
    const fail = (error: Error): void => {
      clearTimeout(timer);
      socket.destroy();
      stream.destroy();
      reject(new Error(`TLS handshake failed: ${tlsErrorText(error)}`, { cause: error }));
    };
    socket.on('error', fail);
    socket.once('secureConnect', () => {
      clearTimeout(timer);
      resolve(socket);
    });
  });
}

/** The messages of OpenSSL start with addresses and end with source files, so this prefers its short reason. */
export function tlsErrorText(error: Error): string {
  return 'reason' in error && typeof error.reason === 'string' ? error.reason : error.message;
}

/**
 * Why two members with these settings could not connect to each other; null if they can. A handshake in memory finds everything
 * that OpenSSL rejects, such as a missing intermediate, an expired authority or a weak key.
 */
export async function handshakeProblem(settings: TlsSettings, host: string): Promise<string | null> {
  const [near, far] = duplexPair();
  try {
    const options = contextOptionsOf(settings);
    const server = createServer({ ...options, requestCert: true, rejectUnauthorized: false, handshakeTimeout: HANDSHAKE_MS_MAX });
    const verdict = new Promise<string | null>((resolve) => {
      server.on('tlsClientError', (error) => resolve(tlsErrorText(error)));
      server.on('secureConnection', (socket) => {
        socket.on('error', () => socket.destroy());
        const reason = String(socket.authorizationError);
        resolve(
          socket.authorized ? null : `tls.crt is not valid as a client certificate (${reason}); add the usage "client auth"`,
        );
      });
    });
    server.emit('connection', far);
    await startTls(near, { ...options, ...expectingHost(host) });
    return await verdict;
  } catch (error) {
    return errorMessage(error);
  } finally {
    near.destroy();
    far.destroy();
  }
}
