/**
 * Runs many StorageClusters under one production operator, on the Kubernetes model. Members answer the admin API as in
 * test/support/operator-model.ts. Calls take virtual time, and their contents are copied as over a network, so the operator's
 * queue, memory use and calls are as in production.
 */
import { Registry } from 'prom-client';
import { DISRUPTIONS_MAX } from '../../../src/api/sharding-fields.ts';
import type { ModelApi } from '../../../src/devcluster/model/api.ts';
import { Store } from '../../../src/devcluster/model/store.ts';
import type { KubernetesRequest, KubernetesTransport, WatchEvent, WatchRequest } from '../../../src/system/kubernetes/api.ts';
import { NODE_CALL_LIMITS } from '../../../src/operator/observe/http-node-client.ts';
import type { NodeClient } from '../../../src/operator/observe/node-client.ts';
import type { Reconciler } from '../../../src/operator/reconcile.ts';
import type { Clock } from '../../../src/base/clock.ts';
import { field } from '../../support/model-api.ts';
import { OperatorModel } from '../../support/operator-model.ts';
import type { RunningOperator } from '../../support/operator-model.ts';

/** Round-trip times in virtual time, as on a fast network without load. */
export const LATENCY = { apiMs: 5, nodeMs: 2 } as const;
export const MEMBERS_PER_CLUSTER = 3;

export const ZONES = ['a', 'b', 'c'] as const;

const clustersPerNamespace = 10;
/** Machines have 16 GiB, members 512 MiB, and some memory stays free. */
const membersPerMachine = 28;
/** Limits the watch history, as the real API server does. */
const historyEvents = 5_000;
const sampleMs = 1_000;

const WRITES: readonly string[] = ['create', 'apply', 'patch', 'delete'];

/** Number of calls since the last `takeCalls`, by `verb resource` or `verb resource/subresource`. */
export type Calls = ReadonlyMap<string, number>;

export interface QueueSample {
  readonly ready: number;
  readonly running: number;
}

export class Fleet {
  readonly model: OperatorModel;
  readonly size: number;
  /** Of each cluster. */
  readonly shards: number;
  /** The duration of each reconcile since the last `takeReconciles`, in virtual time. */
  #reconcilesMs: number[] = [];
  #queue: QueueSample[] = [];
  #calls = new Map<string, number>();
  #registry: Registry | null = null;
  #running: RunningOperator | null = null;

  #memberCalls = 0;
  /** The addresses of members whose machines have no power. Calls to them time out. */
  #unreachable = new Set<string>();
  readonly #machinesPerZone: number;

  constructor(size: number, shards = 1) {
    this.size = size;
    this.shards = shards;
    this.#machinesPerZone = Math.ceil((size * shards) / membersPerMachine) + 1;
    this.model = new OperatorModel({ machines: 0, store: new Store(historyEvents) });
    for (const zone of ZONES) this.model.cluster.addNodes(this.#machinesPerZone, zone, { 'topology.kubernetes.io/zone': zone });
  }

  /** Cuts the power of all machines in a zone. Returns the function that restores it. */
  loseZone(zone: string): () => void {
    const { cluster, nodes } = this.model;
    const machines = Array.from({ length: this.#machinesPerZone }, (_, at) => cluster.node(`${zone}-${at + 1}`));
    const before = [...nodes.running.keys()];
    for (const machine of machines) machine.cutPower();
    this.#unreachable = new Set(before.filter((address) => !nodes.running.has(address)));
    return () => {
      this.#unreachable = new Set();
      for (const machine of machines) machine.recover();
    };
  }

  get #api(): ModelApi {
    return this.model.api;
  }

  /** Creates all clusters at once, as a restore or a GitOps tool does. */
  apply(): void {
    for (let number = 0; number < this.size; number += 1) {
      const { namespace, name } = placeOf(number);
      if (number % clustersPerNamespace === 0) this.model.namespace(namespace);
      this.model.apply(
        `/apis/quorate.io/v1alpha1/namespaces/${namespace}/storageclusters/${name}`,
        {
          apiVersion: 'quorate.io/v1alpha1',
          kind: 'StorageCluster',
          metadata: { name, namespace },
          spec: { version: '0.1.0', replicas: MEMBERS_PER_CLUSTER, shards: this.shards, disruptionsMax: DISRUPTIONS_MAX },
        },
        'kubectl',
      );
    }
  }

  startOperator(): void {
    const { clock, nodes } = this.model;
    const registry = new Registry();
    const count = (what: string): void => void this.#calls.set(what, (this.#calls.get(what) ?? 0) + 1);
    const around = (reconciler: Reconciler): Reconciler => ({
      ...reconciler,
      reconcile: async (key, signal) => {
        const startedMs = clock.monotonicMs();
        const outcome = await reconciler.reconcile(key, signal);
        this.#reconcilesMs.push(clock.monotonicMs() - startedMs);
        return outcome;
      },
    });
    this.#registry = registry;
    this.#running = this.model.run('one', (transport) => new DistantTransport(transport, clock, count), {
      registry,
      nodes: distant(nodes.client(), (host) => {
        this.#memberCalls += 1;
        return passed(clock, this.#unreachable.has(host) ? NODE_CALL_LIMITS.statusMs : LATENCY.nodeMs);
      }),
      around,
    });
  }

  /** Stops the operator and releases all references to it. */
  async stopOperator(): Promise<void> {
    await this.#running?.stop();
    this.#running = null;
    this.#registry = null;
  }

  /** The objects of a kind of Quorate, such as `storageclusters`. */
  list(plural: string): readonly object[] {
    return this.#api.store.list(`quorate.io/${plural}`, null);
  }

  /** Advances time, and samples the queue every second. */
  async advance(durationMs: number): Promise<void> {
    for (let passedMs = 0; passedMs < durationMs; passedMs += sampleMs) {
      await this.model.clock.advance(Math.min(sampleMs, durationMs - passedMs));
      this.#queue.push(await this.#queueNow());
    }
  }

  /** @returns virtual milliseconds until every cluster is Ready */
  untilReady(deadlineMs: number): Promise<number> {
    const isReady = (cluster: object): boolean => field(cluster, 'status.phase') === 'Ready';
    return this.until('all clusters are Ready', () => this.list('storageclusters').every(isReady), deadlineMs);
  }

  /** @returns the virtual milliseconds that it took */
  async until(what: string, holds: () => boolean, deadlineMs: number): Promise<number> {
    let passedMs = 0;
    for (; !holds(); passedMs += sampleMs) {
      const status = (): string => JSON.stringify(field(this.list('storageclusters')[0], 'status.conditions'));
      if (passedMs >= deadlineMs) throw new Error(`timed out after ${passedMs} ms: ${what}; ${status()}`);
      await this.advance(sampleMs);
    }
    return passedMs;
  }

  takeCalls(): Calls {
    const taken = this.#calls;
    this.#calls = new Map();
    return taken;
  }

  takeMemberCalls(): number {
    const taken = this.#memberCalls;
    this.#memberCalls = 0;
    return taken;
  }

  takeReconciles(): readonly number[] {
    return this.#reconcilesMs.splice(0);
  }

  takeQueue(): readonly QueueSample[] {
    return this.#queue.splice(0);
  }

  async stop(): Promise<void> {
    await this.stopOperator();
    await this.model.stop();
  }

  async #queueNow(): Promise<QueueSample> {
    const found = await this.#registry?.getSingleMetric('quorate_operator_queue_keys')?.get();
    const inState = (state: string): number => found?.values.find(({ labels }) => labels['state'] === state)?.value ?? 0;
    return { ready: inState('ready'), running: inState('running') };
  }
}

export function writesOf(calls: Calls): ReadonlyMap<string, number> {
  return new Map([...calls].filter(([what]) => WRITES.includes(what.split(' ')[0] ?? '')));
}

export function placeOf(number: number): { readonly namespace: string; readonly name: string } {
  const team = Math.floor(number / clustersPerNamespace) + 1;
  return { namespace: `team-${String(team).padStart(2, '0')}`, name: `orders-${(number % clustersPerNamespace) + 1}` };
}

/** Delays calls and copies their contents, as a network does. */
class DistantTransport implements KubernetesTransport {
  readonly #near: KubernetesTransport;
  readonly #clock: Clock;
  readonly #count: (what: string) => void;

  constructor(near: KubernetesTransport, clock: Clock, count: (what: string) => void) {
    this.#near = near;
    this.#clock = clock;
    this.#count = count;
  }

  async request(request: KubernetesRequest): Promise<unknown> {
    const { verb, resource, subresource } = request;
    this.#count(`${verb} ${resource.plural}${subresource === null ? '' : `/${subresource}`}`);
    await passed(this.#clock, LATENCY.apiMs);
    return copied(await this.#near.request(request));
  }

  async watch(request: WatchRequest): Promise<AsyncIterable<WatchEvent>> {
    this.#count(`watch ${request.resource.plural}`);
    await passed(this.#clock, LATENCY.apiMs);
    return copies(await this.#near.watch(request));
  }
}

async function* copies(events: AsyncIterable<WatchEvent>): AsyncGenerator<WatchEvent> {
  for await (const { type, object } of events) yield { type, object: copied(object) };
}

function copied(value: unknown): unknown {
  return value === undefined ? value : (JSON.parse(JSON.stringify(value)) as unknown);
}

function passed(clock: Clock, delayMs: number): Promise<void> {
  return new Promise((resolve) => void clock.schedule(delayMs, resolve));
}

function distant(near: NodeClient, travel: (host: string) => Promise<void>): NodeClient {
  const later =
    <Call extends [{ readonly host: string }, ...unknown[]], Value>(method: (...call: Call) => Promise<Value>) =>
    async (...call: Call): Promise<Value> => {
      await travel(call[0].host);
      return method(...call);
    };
  return {
    status: later(near.status.bind(near)),
    admin: later(near.admin.bind(near)),
  };
}
