/**
 * Accepts simulated clients: production sessions over simulated links, instead of src/interfaces/redis/sessions/client-server.ts with its
 * sockets.
 */
import type { StorageNode } from '../../src/member/storage-node.ts';
import type { LinkEvents, PeerLink } from '../../src/replication/peers/link.ts';
import type { ClientPort } from './client-connection.ts';
import type { NodeProcess } from './machine.ts';
import type { Endpoint, Network } from './network.ts';

const LIMITS = {
  clientsMax: 1000,
  clientUnreadBytesMax: 8 * 1024 * 1024,
  commandsInFlightMax: 64,
  pipelineBytesMax: 1024 * 1024,
  requestBytesMax: 16 * 1024 * 1024,
};

const PORTS: readonly ClientPort[] = ['client', 'cluster'];
const DRAIN_CHECK_MS = 10;

type Session = InstanceType<NodeProcess['build']['ClientSession']>;

export class ClientListener {
  readonly #process: NodeProcess;
  readonly #node: StorageNode;
  readonly #network: Network;
  readonly #sessions = new Map<Session, PeerLink>();

  constructor(process: NodeProcess, node: StorageNode, network: Network) {
    this.#process = process;
    this.#node = node;
    this.#network = network;
  }

  open(): void {
    const { build, clock } = this.#process;
    const registry = new build.ClientRegistry(clock, undefined, undefined, this.#node.memory);
    const service = new build.NodeService(this.#node, 1);
    const shared = {
      registry,
      passwords: () => null,
      limits: LIMITS,
    };
    const accept = (port: ClientPort, link: PeerLink, from: Endpoint): LinkEvents => {
      const state = registry.open(from.host, this.#process.host, true);
      const session = new build.ClientSession(
        state,
        { ...shared, service: new build.RoutedCalls(service, port === 'cluster' ? this.#process.host : null) },
        {
          ready: () => queueMicrotask(() => this.#flush(session, link)),
          unreadBytes: () => link.waitingBytes,
          disconnect: () => link.destroy(),
        },
      );
      this.#sessions.set(session, link);
      const events: LinkEvents = {
        onConnected: () => undefined,
        onData: (chunk) => session.receive(Buffer.from(chunk)),
        onClosed: () => {
          this.#sessions.delete(session);
          session.disconnect();
          registry.close(state);
        },
      };
      return events;
    };
    for (const port of PORTS) this.#network.listen(this.#process, port, (link, from) => accept(port, link, from));
  }

  /** Like `ClientServer.close`: accepts nothing more, and answers what it has received. */
  async close(graceMs: number): Promise<void> {
    const { clock } = this.#process;
    for (const port of PORTS) this.#network.unlisten(this.#process, port);
    for (const session of this.#sessions.keys()) session.drain();
    for (let waitedMs = 0; this.#sessions.size > 0 && waitedMs < graceMs; waitedMs += DRAIN_CHECK_MS)
      await new Promise<void>((resolve) => clock.schedule(DRAIN_CHECK_MS, resolve));
    for (const link of this.#sessions.values()) link.destroy();
  }

  #flush(session: Session, link: PeerLink): void {
    const output = session.takeOutput();
    if (session.isOver) {
      link.end(output);
      return;
    }
    if (output.length > 0) link.write(output);
    session.resume();
  }
}
