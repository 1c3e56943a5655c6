/**
 * Makes Services reachable, like kube-proxy, but only for TCP. It listens on each port of a Service's address, and on its node
 * ports on 127.0.0.1. It distributes connections over the ready endpoints round-robin.
 */
import { connect, createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import type { Address } from '../../base/address-book.ts';
import { listAt, numberAt, stringAt, valueAt } from '../../base/json.ts';
import type { Service } from '../model/kinds.ts';
import type { ModelClient } from '../model/controllers/client.ts';
import { PODS, SERVICES } from '../model/controllers/kind-places.ts';
import { keyText } from '../model/objects.ts';
import type { StoredObject } from '../model/objects.ts';
import type { PodNetwork } from '../runtime/pod-network.ts';
import { slicesByService } from './names.ts';

export interface ServiceProxyOptions {
  readonly client: ModelClient;
  readonly network: PodNetwork;
}

interface ListenerSpec {
  readonly service: Service;
  /** Null for a node port. */
  readonly address: string | null;
  readonly port: number;
  /** The name of the port in EndpointSlices. */
  readonly portName: string;
}

interface Listener {
  readonly close: () => Promise<void>;
}

const NODE_PORT_HOST = '127.0.0.1';

export class ServiceProxy {
  readonly #options: ServiceProxyOptions;
  readonly #listeners = new Map<string, Listener>();
  readonly #closing = new Set<Promise<void>>();
  #turn = 0;

  constructor(options: ServiceProxyOptions) {
    this.#options = options;
  }

  /** Opens new listeners and closes outdated ones. */
  update(): void {
    const wanted = new Map(this.#desiredListeners().map((listener) => [idOf(listener), listener]));
    for (const [id, listener] of this.#listeners) {
      if (wanted.has(id)) continue;
      this.#listeners.delete(id);
      const closing = listener.close().finally(() => this.#closing.delete(closing));
      this.#closing.add(closing);
    }
    for (const [id, listener] of wanted) if (!this.#listeners.has(id)) this.#listeners.set(id, this.#open(listener));
  }

  async close(): Promise<void> {
    const all = [...this.#listeners.values()].map((listener) => listener.close());
    this.#listeners.clear();
    await Promise.all([...all, ...this.#closing]);
  }

  #desiredListeners(): readonly ListenerSpec[] {
    return this.#options.client.list(SERVICES, null).flatMap((service) => {
      const { clusterIP = '', ports = [], selector } = service.spec;
      if (clusterIP === '' || clusterIP === 'None' || selector === undefined) return [];
      return ports.flatMap((port) => {
        if (port.protocol !== 'TCP') return [];
        const nodePort = numberAt(port, 'nodePort') ?? 0;
        const inside = { service, address: clusterIP, port: port.port, portName: port.name ?? '' };
        return nodePort === 0 ? [inside] : [inside, { ...inside, address: null, port: nodePort }];
      });
    });
  }

  #open(listener: ListenerSpec): Listener {
    const sockets = new Set<Socket>();
    const server = createServer({ noDelay: true }, (socket) => {
      sockets.add(socket);
      socket.on('close', () => sockets.delete(socket));
      this.#serve(listener, socket);
    });
    const opened = this.#listen(server, listener);
    return {
      close: async () => {
        await opened;
        for (const socket of sockets) socket.destroy();
        if (server.listening) await new Promise<void>((resolve) => server.close(() => resolve()));
        if (listener.address !== null && this.#options.network.mode === 'own-ports')
          this.#options.network.release(listener.address);
      },
    };
  }

  async #listen(server: Server, { service, address, port }: ListenerSpec): Promise<void> {
    const { client, network } = this.#options;
    const place: Address = address === null ? { host: NODE_PORT_HOST, port } : await network.openPort(address, port);
    await new Promise<void>((resolve) => {
      server.once('error', (error) => {
        client.event(service, 'Warning', 'FailedToListen', `failed to listen on port ${port}: ${error.message}`);
        resolve();
      });
      server.listen(place, () => resolve());
    });
  }

  #serve({ service, portName }: ListenerSpec, socket: Socket): void {
    socket.on('error', () => undefined);
    const target = this.#endpoint(service, portName);
    // Reset the connection if no endpoint of the Service is ready.
    if (target === null) {
      socket.resetAndDestroy();
      return;
    }
    const upstream = connect({ ...this.#options.network.place(target), noDelay: true });
    upstream.on('error', () => socket.resetAndDestroy());
    socket.on('close', () => upstream.destroy());
    upstream.on('close', () => socket.destroy());
    socket.pipe(upstream).pipe(socket);
  }

  #endpoint(service: Service, portName: string): Address | null {
    const { client } = this.#options;
    const targetPort = service.spec.ports?.find(({ name = '' }) => name === portName)?.targetPort;
    // Kubernetes puts pods without the named port into another slice. The model has one slice for all.
    const hasPort = (name: string): boolean => {
      const pod = client.find(PODS, { namespace: service.metadata.namespace ?? '', name });
      if (typeof targetPort !== 'string' || pod === null) return true;
      return pod.spec.containers.some(({ ports = [] }) => ports.some((port) => port.name === targetPort));
    };
    const targets = (slicesByService(client).get(keyText(service)) ?? []).flatMap((slice) => targetsOf(slice, portName, hasPort));
    this.#turn += 1;
    return targets[this.#turn % Math.max(1, targets.length)] ?? null;
  }
}

function idOf({ service, address, port, portName }: ListenerSpec): string {
  return [service.metadata.uid, address ?? 'node', port, portName].join('/');
}

function targetsOf(slice: StoredObject, portName: string, hasPort: (pod: string) => boolean): readonly Address[] {
  const port = listAt(slice, 'ports').find((one) => (stringAt(one, 'name') ?? '') === portName);
  const number = port === undefined ? undefined : numberAt(port, 'port');
  if (number === undefined) return [];
  return listAt(slice, 'endpoints').flatMap((endpoint) => {
    const address = listAt(endpoint, 'addresses')[0];
    const isReady = valueAt(endpoint, 'conditions', 'ready') === true;
    return typeof address === 'string' && isReady && hasPort(stringAt(endpoint, 'targetRef', 'name') ?? '')
      ? [{ host: address, port: number }]
      : [];
  });
}
