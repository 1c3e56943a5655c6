/** The ports of a member of `quorate serve`. They follow from its Redis port, so that one address is enough to join it. */
import { createServer } from 'node:net';
import * as z from 'zod';
import { addressText } from '../../base/address-book.ts';
import { errorMessage } from '../../base/error-message.ts';
import { errnoOf } from '../../replication/log/errno.ts';
import { listen } from '../../system/listen.ts';

const port = z.int().min(1).max(65_535);
export const memberPorts = z.object({
  client: port,
  peer: port,
  http: port,
  discovery: port,
  chunk: port.optional(),
  s3: port.optional(),
  etcd: port.optional(),
  cluster: port.optional(),
  sentinel: port.optional(),
  replica: port.optional(),
});
export type MemberPorts = Readonly<z.output<typeof memberPorts>>;

const OFFSETS = { peer: 10_000, http: 11_000, discovery: 12_000, chunk: 13_000, replica: 14_000 } as const;
/** From this port on, the offsets are subtracted, which keeps the results valid. */
const HIGH_PORT = 20_000;

export function derivedPort(clientPort: number, purpose: keyof typeof OFFSETS): number {
  return clientPort < HIGH_PORT ? clientPort + OFFSETS[purpose] : clientPort - OFFSETS[purpose];
}

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d+){3}$/.test(host);
}

export interface ChosenPorts {
  readonly client: number;
  readonly s3: number | undefined;
  readonly etcd: number | undefined;
  readonly cluster?: number | undefined;
  readonly sentinel?: number | undefined;
}

/** @throws if a port is in use. On loopback, no other machine relies on the derived ports, so any free one will do for them. */
export async function availablePorts(host: string, { client, s3, etcd, cluster, sentinel }: ChosenPorts): Promise<MemberPorts> {
  const derived = (purpose: keyof typeof OFFSETS): Promise<number> =>
    available(host, derivedPort(client, purpose), '--port').catch((error: unknown) => {
      if (isLoopback(host)) return available(host, 0, '--port');
      throw error;
    });
  return {
    client: await available(host, client, '--port'),
    peer: await derived('peer'),
    http: await derived('http'),
    discovery: await derived('discovery'),
    ...(s3 !== undefined && { s3: await available(host, s3, '--s3-port'), chunk: await derived('chunk') }),
    ...(etcd !== undefined && { etcd: await available(host, etcd, '--etcd-port') }),
    ...(cluster !== undefined && { cluster: await available(host, cluster, '--cluster-port') }),
    ...(sentinel !== undefined && {
      sentinel: await available(host, sentinel, '--sentinel-port'),
      replica: await derived('replica'),
    }),
  };
}

async function available(host: string, wanted: number, flag: string): Promise<number> {
  const server = createServer();
  const opened = await listen(server, { host, port: wanted }).catch((error: unknown) => {
    const why = errnoOf(error) === 'EADDRINUSE' ? `the port is in use; choose another ${flag}` : errorMessage(error);
    throw new Error(`cannot listen on ${addressText({ host, port: wanted })}: ${why}`, { cause: error });
  });
  await new Promise((resolve) => server.close(resolve));
  return opened;
}
