/** Servers that a Redis client can connect to, and the handshake. */
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import type { ReceivedReply } from './reply-parser.ts';
import { CommandError, EXIT_FAILED, EXIT_UNREACHABLE } from '../../../system/command.ts';
import { RespConnection } from './connection.ts';
import { errorMessage } from '../../../base/error-message.ts';
import { expectingHost, startTls } from '../../../system/tls/connect.ts';

export const CONNECT_TIMEOUT_MS = 5_000;

export interface RedisServer {
  /** Shown in the prompt: `127.0.0.1:6379` or the name of the member. */
  readonly label: string;
  /** Opens a stream. @throws CommandError if that fails */
  readonly open: () => Promise<Duplex>;
}

export interface HandshakeOptions {
  /** Absent for the default user. */
  readonly user?: string | undefined;
  /** Null: connect without a password. */
  readonly password: string | null;
  readonly protocol: 2 | 3;
}

/** Whom a TLS client trusts: the authorities in `ca` (PEM), or else the public ones. */
export interface Trust {
  readonly ca?: string | undefined;
  /** The client's own certificate and its key (PEM). */
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
}

/** @param trust null: connect in plain text */
export function tcpServer(host: string, port: number, trust: Trust | null = null): RedisServer {
  const label = host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
  const open = async (): Promise<Duplex> => {
    const stream = await openTcp(host, port, label);
    if (trust === null) return stream;
    return startTls(stream, { ...trust, ...expectingHost(host) }).catch((error: unknown) => {
      throw new CommandError(EXIT_UNREACHABLE, `${label}: ${errorMessage(error)}${trustHint(error)}`, { cause: error });
    });
  };
  return { label, open };
}

function trustHint(error: unknown): string {
  const cause = error instanceof Error ? error.cause : null;
  const code = typeof cause === 'object' && cause !== null && 'code' in cause ? String(cause.code) : '';
  return /SELF_SIGNED_CERT|UNABLE_TO_(VERIFY_LEAF|GET_ISSUER)/.test(code)
    ? "; pass the server's CA certificate (see --help). For a StorageCluster, it is in the Secret <cluster>-ca"
    : '';
}

function openTcp(host: string, port: number, label: string): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, noDelay: true, timeout: CONNECT_TIMEOUT_MS });
    const fail = (error: Error): void => {
      socket.destroy();
      reject(new CommandError(EXIT_UNREACHABLE, `${label} cannot be reached: ${error.message}`, { cause: error }));
    };
    const giveUp = (): void => fail(new Error(`no connection within ${CONNECT_TIMEOUT_MS / 1000} s`));
    socket.once('error', fail);
    socket.once('timeout', giveUp);
    socket.once('connect', () => {
      socket.off('error', fail);
      socket.off('timeout', giveUp);
      socket.setTimeout(0);
      resolve(socket);
    });
  });
}

/** Connects and authenticates. @throws CommandError if the server is unreachable or rejects the handshake */
export async function connectAndAuthenticate(
  server: RedisServer,
  { user, password, protocol }: HandshakeOptions,
  onPush?: (push: ReceivedReply) => void,
): Promise<RespConnection> {
  const connection = new RespConnection(await server.open(), onPush);
  const auth =
    password === null
      ? []
      : protocol === 3
        ? ['AUTH', user ?? 'default', password]
        : [...(user === undefined ? [] : [user]), password];
  const words = protocol === 3 ? ['HELLO', '3', ...auth] : auth.length > 0 ? ['AUTH', ...auth] : null;
  if (words === null) return connection;
  const reply = await connection.ask(words);
  if (reply.type !== 'error') return connection;
  connection.close();
  throw new CommandError(EXIT_FAILED, `${server.label} rejected the connection: ${reply.message}`);
}
