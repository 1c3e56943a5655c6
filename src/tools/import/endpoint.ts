/** Addresses such as `redis://user:password@old-redis:6379`, and connections to them. */
import type { Duplex } from 'node:stream';
import { PORTS } from '../../api/constants.ts';
import { CommandError, EXIT_FAILED, EXIT_UNREACHABLE, UsageError } from '../../system/command.ts';
import { ConnectionLostError, RespConnection } from '../../interfaces/redis/client/connection.ts';
import { tcpServer } from '../../interfaces/redis/client/server.ts';
import type { Trust } from '../../interfaces/redis/client/server.ts';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
  /** Null: connect in plain text. */
  readonly trust: Trust | null;
  readonly user: string | null;
  readonly password: string | null;
  /** Host and port for messages, such as `old-redis:6379`. Never contains the password. */
  readonly label: string;
  /** Where the user can put a missing password. */
  readonly passwordPlaces?: string;
}

export function isAddress(text: string): boolean {
  return /^[a-z]+:\/\//i.test(text);
}

/**
 * @param password used unless the address contains one
 * @param ca the authorities to trust with `rediss://`; by default the public ones
 */
export function endpointOf(text: string, password: string | null, ca?: string): Endpoint {
  let url: URL;
  try {
    // URL drops the default port of schemes that it knows, but not ours.
    url = new URL(text);
  } catch {
    // Don't repeat the text: it may contain a password.
    throw new UsageError('an address must look like redis://old-redis:6379');
  }
  if (url.protocol === 'redis:' && ca !== undefined)
    throw new UsageError('with a certificate authority, the address must start with rediss://');
  if (!/^rediss?:$/.test(url.protocol) || url.hostname === '')
    throw new UsageError('an address must look like redis://old-redis:6379');
  if (!['', '/', '/0'].includes(url.pathname)) {
    throw new UsageError(`an address names no database (got ${url.pathname}); use --database to select some`);
  }
  const host = url.hostname.replace(/^\[(.*)\]$/, '$1');
  const port = url.port === '' ? PORTS.client : Number(url.port);
  return {
    host,
    port,
    trust: url.protocol === 'rediss:' ? { ca } : null,
    user: url.username === '' ? null : decoded(url.username),
    password: url.password === '' ? password : decoded(url.password),
    label: tcpServer(host, port).label,
  };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new UsageError('in an address, write % as %25; or pass the password in the environment or a file (see --help)');
  }
}

export function openStream({ host, port, trust }: Endpoint): Promise<Duplex> {
  return tcpServer(host, port, trust).open();
}

/** The command that authenticates; null without a password. */
export function authentication({ user, password }: Endpoint): readonly string[] | null {
  if (password === null) return null;
  return user === null ? ['AUTH', password] : ['AUTH', user, password];
}

/** Connects and authenticates. @throws CommandError if the server can't be reached or rejects the password */
export async function connectTo(endpoint: Endpoint): Promise<RespConnection> {
  const connection = new RespConnection(await openStream(endpoint));
  const words = authentication(endpoint);
  // Without a password, use PING to find out whether the server requires one.
  const reply = await connection.ask(words ?? ['PING']).catch((error: unknown) => {
    if (!(error instanceof ConnectionLostError)) throw error;
    const advice = 'check that this is its Redis port, and whether it needs rediss://';
    throw new CommandError(EXIT_UNREACHABLE, `${endpoint.label} sent no Redis reply (${error.reason}); ${advice}`, {
      cause: error,
    });
  });
  if (reply.type !== 'error' || /^(LOADING|MASTERDOWN|CLUSTERDOWN) /.test(reply.message)) return connection;
  connection.close();
  if (reply.message.startsWith('NOAUTH') && endpoint.passwordPlaces !== undefined) {
    throw new CommandError(EXIT_FAILED, `${endpoint.label} requires a password (NOAUTH); pass it in ${endpoint.passwordPlaces}`);
  }
  throw new CommandError(EXIT_FAILED, `${endpoint.label} refused: ${reply.message}`);
}
