/** Our client server on a free port, with the real keyspace of a single member. */
import { ClientServer } from '../../../src/interfaces/redis/sessions/client-server.ts';
import type { ClientServerOptions } from '../../../src/interfaces/redis/sessions/client-server.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { SingleMemberService } from '../../support/single-member-service.ts';

const MIB = 1024 * 1024;

export interface LocalClientServer {
  readonly port: number;
  readonly server: ClientServer;
  readonly service: SingleMemberService;
  /** Addresses and reasons, in order of disconnection. */
  readonly disconnections: readonly string[];
  readonly failures: readonly Error[];
  stop(): Promise<void>;
}

export async function startClientServer(
  given: Partial<Pick<ClientServerOptions, 'passwords' | 'clock' | 'tlsGate'>> & {
    limits?: Partial<ClientServerOptions['limits']>;
  } = {},
): Promise<LocalClientServer> {
  const service = new SingleMemberService();
  const disconnections: string[] = [];
  const failures: Error[] = [];
  const server = new ClientServer({
    host: '127.0.0.1',
    port: 0,
    connect: () => service,
    clock: given.clock ?? systemClock,
    passwords: given.passwords ?? (() => null),
    tlsGate: given.tlsGate,
    limits: {
      clientsMax: 1000,
      clientUnreadBytesMax: 64 * MIB,
      unreadBytesMax: 256 * MIB,
      requestBytesMax: 64 * MIB,
      ...given.limits,
    },
    events: {
      disconnected: (_address, reason) => disconnections.push(reason),
      failed: (error) => failures.push(error),
    },
  });
  await server.listen();
  return { port: server.port, server, service, disconnections, failures, stop: () => server.close(100) };
}
