/** The Redis protocol, which every member serves. */
import type { Metrics, Measurements } from '../../member/status/metric.ts';
import type { ClientRegistry } from './sessions/client-state.ts';
import { isSubscribed, answerOtherMember } from './server-commands/client-command.ts';
import type { Interface, InterfaceParts } from '../../member/interface.ts';
import type { StorageNode } from '../../member/storage-node.ts';
import { ClientServer } from './sessions/client-server.ts';
import { clientPasswords } from '../../member/settings/secrets.ts';
import { NodeService } from '../../member/calls/node-service.ts';
import { Copies } from './replication/copies.ts';
import { pauseQuestion } from './server-commands/pause-command.ts';
import { RoutedCalls } from './shards/routed-calls.ts';
import type { NodeStatus } from '../../api/node-status.ts';
import type { User } from '../../member/users/user.ts';
import { findUser } from './sessions/authentication.ts';
import { measure } from '../../member/status/metric.ts';
import type { Address } from '../../base/address-book.ts';
import { answerFailover, FAILOVER_CALL, SentinelServer } from './sentinel/sentinel-server.ts';
import { replicaPortOf, SentinelViews } from './sentinel/view.ts';

const CLIENT_ID_PREFIXES = 1_000_000;
const CLIENT_IDS_PER_PREFIX = 1_000_000_000;

// prettier-ignore
export const REDIS_METRICS: Metrics<ClientRegistry> = {
  quorate_clients: { kind: 'gauge', help: 'Connected clients.', check: 'near `limits.clientsMax`', read: ({ count }) => count },
  quorate_blocked_clients: { kind: 'gauge', help: 'Clients that wait in a blocking command.',
    read: (clients) => clients.all().filter(({ isBlocked }) => isBlocked).length },
  quorate_subscribed_clients: { kind: 'gauge', help: 'Clients with at least one subscription.',
    read: (clients) => clients.all().filter(isSubscribed).length },
  quorate_tracking_clients: { kind: 'gauge', help: 'Clients that use client-side caching.',
    read: ({ tracking }) => tracking?.clients ?? 0 },
  quorate_tracked_keys: { kind: 'gauge', help: 'Keys that those clients may have cached.', read: ({ tracking }) => tracking?.keys ?? 0 },
  quorate_reads_total: { kind: 'counter', help: 'Commands that read data, from clients of this member.',
    read: ({ commands }) => commands.totals.reads },
  quorate_writes_total: { kind: 'counter', help: 'Commands that can change data, from clients of this member.',
    read: ({ commands }) => commands.totals.writes },
  quorate_cross_slot_commands_total: { kind: 'counter',
    help: 'Commands and transactions that would fail with several shards, mostly because their keys are in several slots.',
    check: 'above 0: use [hash tags](compatibility.md#with-several-shards) before you add shards',
    read: ({ commands }) => commands.totals.crossSlot },
};

export class RedisInterface implements Interface {
  readonly registry: ClientRegistry;
  readonly #node: StorageNode;
  readonly #service: NodeService;
  readonly #server: ClientServer;
  readonly #copies: Copies;
  readonly #sentinel: { readonly server: SentinelServer; readonly address: Address } | null;
  readonly #passwords: ReturnType<typeof clientPasswords> | (() => null);

  constructor({ node, log, addresses, tls }: Omit<InterfaceParts, 'memberTls' | 'registry' | 'findUser'>) {
    const { config } = node;
    const { clock, random } = node.ports;
    const service = new NodeService(node, process.pid);
    this.#node = node;
    this.#service = service;
    this.#passwords = config.clientPasswordFile ? clientPasswords(config.clientPasswordFile, clock) : () => null;
    this.#copies = new Copies(node, log, () => service.connectLocally());
    const views = new SentinelViews(node, addresses);
    const master = (): Address => views.current().master.asMaster;
    const replicaPort = replicaPortOf(config);
    this.#server = new ClientServer({
      ...addresses({ host: config.host, port: config.clientPort }),
      cluster: config.clusterPort === undefined ? undefined : addresses({ host: config.host, port: config.clusterPort }),
      replica: replicaPort === undefined ? undefined : { ...addresses({ host: config.host, port: replicaPort }), master },
      // CLIENT LIST shows the clients of all members, and CLIENT KILL must not mistake one for another.
      idOffset: random.below(CLIENT_ID_PREFIXES) * CLIENT_IDS_PER_PREFIX,
      connect: (clusterHost) => new RoutedCalls(service, clusterHost),
      limits: config.limits,
      memory: node.memory,
      copies: this.#copies,
      tlsGate: tls?.gates.clients,
      clientCertificates: config.clientCertificates,
      expectWork: (ms) => node.serving?.watchdog.onWork(ms),
      passwords: this.#passwords,
      clock,
      events: {
        disconnected: (address, reason) => log.info({ event: 'client-disconnected', address, reason }, 'disconnected a client'),
        failed: (error) => log.error({ event: 'client-server-failed', error: error.message }, 'the client server failed'),
      },
    });
    this.registry = this.#server.registry;
    this.registry.hidesPasswordHashes = config.s3Port !== undefined;
    node.subscriptions.firstQuestion = pauseQuestion(this.registry);
    node.subscriptions.answerClientsCall = (call) =>
      call.words[1]?.toString() === FAILOVER_CALL ? answerFailover(node) : answerOtherMember(this.registry, call);
    this.#sentinel =
      config.sentinelPort === undefined
        ? null
        : {
            server: new SentinelServer({ node, log, tls, views, findUser: (name) => this.findUser(name) }),
            address: addresses({ host: config.host, port: config.sentinelPort }),
          };
  }

  /** It differs from the configuration if that is 0. */
  get port(): number {
    return this.#server.port;
  }

  /** See `InterfaceParts.findUser`. */
  findUser(name: string): User | undefined {
    return findUser({ environment: { registry: this.registry, passwords: this.#passwords } }, name);
  }

  async listen(): Promise<void> {
    await this.#server.listen();
    await this.#sentinel?.server.listen(this.#sentinel.address);
  }

  async close(drainMsMax: number): Promise<void> {
    this.#copies.replicas.close();
    this.#sentinel?.server.close();
    await this.#server.close(drainMsMax);
  }

  /** Returns a function that answers INFO and PING with the facts of this moment (early-answers.ts). */
  prepareEarlyAnswers(): () => void {
    const facts = this.#service.facts();
    return () => this.#server.answerEarly(facts);
  }

  describe(): Partial<NodeStatus> {
    const fromScripts = this.#node.serving?.replica.state.crossSlotCalls ?? 0;
    return { clients: this.registry.count, crossSlotCommands: this.registry.commands.totals.crossSlot + fromScripts };
  }

  measure(): Measurements {
    return measure(REDIS_METRICS, this.registry);
  }
}
