/**
 * The operator process: caches of Kubernetes objects, a queue of clusters to reconcile, and a lease, so that only one process is
 * active. The caches are also updated without the lease, so that a standby can take over immediately. Reconciles start when all
 * caches are complete.
 */
import { collectDefaultMetrics } from 'prom-client';
import type { Registry } from 'prom-client';
import { GROUP, LABELS } from '../api/constants.ts';
import { parseStorageCluster, parseSpec } from '../api/storage-cluster.ts';
import { sameAddress } from '../base/address-book.ts';
import type { ResolveAddress } from '../base/address-book.ts';
import { BUILD_VERSION } from '../base/build.ts';
import type { Clock } from '../base/clock.ts';
import type { Random } from '../base/random.ts';
import { pause } from '../base/timing.ts';
import { PodDeletionNotifier } from './observe/gone-pods.ts';
import { HttpNodeClient } from './observe/http-node-client.ts';
import type { KubernetesApi, KubernetesObject, KubernetesTransport, Resource } from '../system/kubernetes/api.ts';
import type { ObjectCache, StoredObject, ObjectChange } from '../system/kubernetes/object-store.ts';
import { kubeConfigCredentials } from '../system/kubernetes/credentials.ts';
import { loadKubeConfig } from '../system/kubernetes/load-kube-config.ts';
import { ApiEventRecorder } from '../system/kubernetes/events.ts';
import { HttpTransport } from '../system/kubernetes/http-transport.ts';
import { joinedCache } from '../system/kubernetes/object-store.ts';
import { Reflector } from '../system/kubernetes/reflector.ts';
import type { PersistentVolumeClaim, Pod, StorageShard, StoredStorageCluster } from '../system/kubernetes/objects.ts';
import {
  BACKUPS,
  CLAIMS,
  DEPLOYMENTS,
  DISRUPTION_BUDGETS,
  NETWORK_POLICIES,
  PODS,
  SCHEDULED_BACKUPS,
  SERVICES,
  STATEFUL_SETS,
  STORAGE_CLUSTERS,
  STORAGE_SHARDS,
} from '../system/kubernetes/resources.ts';
import { LeaseElector, LeaseLostError } from '../system/kubernetes/lease.ts';
import type { OperatorLog } from './world.ts';
import { registerOperatorMetrics, registerPartMetrics } from './metrics.ts';
import type { MeasuredReflector, OperatorMetrics } from './metrics.ts';
import type { NodeClient } from './observe/node-client.ts';
import type { ClusterKey, OperatorCaches } from './observe/objects.ts';
import { eventSubject } from './execute/execute.ts';
import { deletionWarning } from './plan/backups/last-writes.ts';
import { createReconciler } from './reconcile.ts';
import type { Reconciler } from './reconcile.ts';
import { ReconcileCounters } from './reconcile-counters.ts';
import type { HealthCheck } from './server.ts';
import type { OperatorSettings } from './settings.ts';
import { WorkQueue } from '../system/kubernetes/work-queue.ts';
import type { WorkQueueOptions, WorkOutcome } from '../system/kubernetes/work-queue.ts';
import { reconcileBackups } from './backups/reconcile-backups.ts';
import type { BackupsWorld } from './backups/reconcile-backups.ts';
import { ArchiverClient } from './observe/archiver.ts';
import { listShards } from './observe/shard-list.ts';
import { operatorServer } from './server.ts';
import { InheritanceReconciler, InheritingClient } from './inherited-metadata.ts';
import { WritesInFlight } from './writes-in-flight.ts';
import type { DeletedCluster } from './execute/volumes.ts';
import { followRelease, giveBackWithClaim, sweepReleasedVolumes } from './released-volumes.ts';
import { hasScratchClaim, makeScratchDisposable } from './scratch-volumes.ts';
import { listen } from '../system/listen.ts';

export interface OperatorParts {
  readonly settings: OperatorSettings;
  readonly log: OperatorLog;
  readonly clock: Clock;
  readonly random: Random;
  readonly transport: KubernetesTransport;
  readonly nodes: NodeClient;
  /** Without it, as in the simulation, backups are not managed. */
  readonly archivers?: BackupsWorld['archivers'] | undefined;
  readonly links?: Pick<ArchiverClient, 'linkReport'> | undefined;
  readonly registry: Registry;
  /** Tests observe or replace the reconciler. */
  readonly createReconciler?: typeof createReconciler | undefined;
}

export interface RunOperatorOptions extends Omit<OperatorParts, 'transport' | 'nodes' | 'archivers' | 'links'> {
  /** Aborted on SIGTERM and SIGINT. */
  readonly signal: AbortSignal;
  /** Translates addresses to addresses on this machine; by default, they are used unchanged. */
  readonly addresses?: ResolveAddress | undefined;
  /** For the proxy and the credential plugin of a kubeconfig. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Called with the actual port, which the system chooses if the configured port is 0. */
  readonly onListening?: ((port: number) => void) | undefined;
}

/**
 * Runs until `signal` is aborted, then stops all work, releases the lease and resolves. @throws KubeConfigError without a usable
 * configuration, and when the port cannot be opened.
 */
export async function runOperator(options: RunOperatorOptions): Promise<void> {
  const { settings, clock, log, signal, addresses = sameAddress } = options;
  const credentials = kubeConfigCredentials(await loadKubeConfig(settings.kubeconfigPath, options.env), clock);
  const transport = new HttpTransport({ credentials, clock, userAgent: `quorate-operator/${BUILD_VERSION}` });
  const nodes = new HttpNodeClient(clock, addresses);
  const archivers = new ArchiverClient(clock, addresses);
  const operator = new Operator({ ...options, transport, nodes, archivers, links: archivers });
  const { registry } = options;
  // Memory and event loop lag: a blocked event loop cannot renew the lease.
  collectDefaultMetrics({ register: registry });
  const server = operatorServer({ registry, health: () => operator.health(), readiness: () => operator.readiness() });
  try {
    const { host, port: wanted } = settings;
    const port = await listen(server, host === null ? { port: wanted } : addresses({ host, port: wanted }));
    log.info(
      { event: 'started', port, version: BUILD_VERSION, namespaces: settings.watchNamespaces ?? 'all' },
      'operator started',
    );
    options.onListening?.(port);
    await operator.run(signal);
    log.info({ event: 'stopped' }, 'operator stopped');
  } finally {
    server.close().closeAllConnections();
    await Promise.all([nodes.close(), archivers.close(), transport.close()]);
  }
}

const GIVE_BACK_ATTEMPTS_MAX = 10;
const GIVE_BACK_RETRY_MS = 2000;

const WATCHED_CHILDREN: readonly Resource<StoredObject>[] = [SERVICES, NETWORK_POLICIES, DISRUPTION_BUDGETS];

/** A reflector of any kind of object. */
const ALL_VOLUMES = 'all';

type RunningReflector = Pick<Reflector<StoredObject>, 'run' | 'untilSynced'> & MeasuredReflector;

/** The operator without its HTTP server, as run by the simulation. */
export class Operator {
  readonly #parts: OperatorParts;
  readonly #api: KubernetesApi;
  readonly #reflectors: RunningReflector[] = [];
  readonly #queue: WorkQueue;
  /** Clusters with claims that were just deleted. */
  readonly #claimDeletions: WorkQueue;
  /** Claims that were just deleted after their cluster, as `<volume>/<UID of the claim>`. */
  readonly #freedClaims: WorkQueue;
  /** `ALL_VOLUMES`, and volumes that have just lost their claim, as `<volume>/<UID of the claim>`. */
  readonly #releasedVolumes: WorkQueue;
  /** Pods that have a scratch claim. */
  readonly #scratch: WorkQueue;
  /** Clusters are managed even if these never complete, for example because the CRDs of backups are missing. */
  readonly #optionalReflectors: RunningReflector[] = [];
  readonly #backups: WorkQueue | null;
  readonly #inheritance: WorkQueue;
  /** The caches of all objects that the operator generates and can patch. */
  readonly #children = new Map<Resource<KubernetesObject>, ObjectCache<StoredObject>>();
  readonly #elector: LeaseElector;
  readonly #caches: OperatorCaches;
  readonly #gonePods: PodDeletionNotifier;
  readonly #events: ApiEventRecorder;
  readonly #reconciler: Reconciler;
  #shards: ObjectCache<StorageShard> | null = null;
  #shardWatches: readonly Promise<void>[] = [];
  readonly #stopped = new AbortController();
  readonly #writes: WritesInFlight;
  #lastWrites = Promise.resolve();

  constructor(parts: OperatorParts) {
    this.#parts = parts;
    const { clock, random, log, settings } = parts;
    const metrics = registerOperatorMetrics(parts.registry);
    this.#writes = new WritesInFlight(clock, () => this.isLeader);
    const nodes = this.#writes.nodes(parts.nodes);
    this.#api = new InheritingClient(
      {
        transport: this.#writes.transport(parts.transport),
        clock,
        random: random.split(),
        observeCall: metrics.observeCall,
      },
      (namespace, name) => this.#caches.clusters.get(namespace, name)?.spec,
    );
    this.#queue = this.#makeQueue((key, signal) => this.#work(key, signal), metrics);
    this.#claimDeletions = this.#makeQueue((key, signal) => this.#reconciler.retainVolumes(clusterKeyOf(key), signal));
    this.#gonePods = new PodDeletionNotifier({
      api: this.#api,
      nodes,
      pods: () => this.#caches.pods,
      usesTls: (namespace, name) => {
        const spec = parseSpec(this.#caches.clusters.get(namespace, name)?.spec);
        return !spec.ok || spec.value.tls.http !== 'Disabled';
      },
      log,
      isLeader: () => this.isLeader,
    });
    this.#caches = {
      clusters: this.#cacheOf(
        STORAGE_CLUSTERS,
        (cluster) => cluster.metadata.name,
        (change) => this.#followDeletion(change),
      ),
      statefulSets: this.#cacheOf(STATEFUL_SETS, clusterNameOf),
      pods: this.#cacheOf(PODS, clusterNameOf, (change) => {
        this.#gonePods.onChange(change);
        if (change.type !== 'deleted' && this.isLeader) this.#checkScratchOf(change.object);
      }),
      claims: this.#cacheOf(CLAIMS, clusterNameOf, (change) => this.#followClaimDeletion(change)),
    };
    const { namespace, leaseName: name, identity } = settings;
    const lease = { namespace, name, identity, mayRelease: () => this.#writes.areOver };
    this.#elector = new LeaseElector({ api: this.#api, clock, random: random.split(), log, ...lease });
    const events = new ApiEventRecorder({
      api: this.#api,
      clock,
      random: random.split(),
      log,
      controller: 'quorate.io/operator',
      instance: identity,
    });
    this.#events = events;
    const { archivers, registry } = parts;
    this.#backups = archivers ? this.#makeBackupsQueue({ archivers, events, clock, operatorName: `${namespace}/${name}` }) : null;
    this.#reconciler = (parts.createReconciler ?? createReconciler)({
      api: this.#api,
      nodes,
      archivers,
      links: parts.links,
      caches: this.#caches,
      shards: () => (this.#shards ??= this.#watchShards()),
      deployments: archivers && this.#cacheOf(DEPLOYMENTS, clusterNameOf, undefined, this.#optionalReflectors),
      watchedChildren: new Map(
        WATCHED_CHILDREN.map((resource) => [
          resource.kind,
          this.#cacheOf<StoredObject>(resource, clusterNameOf, undefined, this.#optionalReflectors),
        ]),
      ),
      events,
      clock,
      random: random.split(),
      log,
      settings,
      metrics: new ReconcileCounters(registry),
      operatorName: `${namespace}/${name}`,
    });
    const inheritance = new InheritanceReconciler({
      api: this.#api,
      caches: this.#caches,
      watched: this.#children,
      clock,
      events,
      operatorName: `${namespace}/${name}`,
    });
    this.#inheritance = this.#makeQueue((key, signal) => inheritance.reconcile(clusterKeyOf(key), signal));
    const volumes = { api: this.#api, clock, log, settings, operatorName: `${namespace}/${name}` };
    this.#releasedVolumes = this.#makeQueue((key, signal) => {
      const [volume = '', claimUid = ''] = key.split('/');
      return key === ALL_VOLUMES ? sweepReleasedVolumes(volumes, signal) : followRelease(volumes, volume, claimUid, signal);
    });
    this.#freedClaims = this.#makeQueue(async (key, signal) => {
      const [volume = '', claimUid = ''] = key.split('/');
      await giveBackWithClaim(volumes, volume, claimUid, signal);
      return { requeueAfterMs: null };
    });
    this.#scratch = this.#makeQueue((key, signal) => {
      const pod = clusterKeyOf(key);
      return makeScratchDisposable(this.#api, this.#caches.pods.get(pod.namespace, pod.name), signal);
    });
    registerPartMetrics(registry, {
      clock,
      elector: this.#elector,
      events,
      queue: this.#queue,
      reflectors: this.#reflectors,
    });
  }

  get isLeader(): boolean {
    return this.#elector.isLeader;
  }

  get synced(): boolean {
    return this.#reflectors.every((reflector) => reflector.synced);
  }

  health(): HealthCheck {
    if (this.#queue.stuck) return { ok: false, reason: 'a reconcile is still running long after its deadline' };
    return { ok: true, reason: 'ok' };
  }

  readiness(): HealthCheck {
    const missing = this.#reflectors.filter((reflector) => !reflector.synced).map(({ resource }) => resource.plural);
    if (missing.length > 0) return { ok: false, reason: `waiting for the initial list of ${[...new Set(missing)].join(', ')}` };
    return { ok: true, reason: this.isLeader ? 'active' : 'standby' };
  }

  /** Resolves after `signal` is aborted and all work has finished. */
  async run(signal: AbortSignal): Promise<void> {
    const lifetime = new AbortController();
    const stop = (): void => {
      if (lifetime.signal.aborted) return;
      const reason = new Error('the operator is stopping');
      this.#lastWrites = this.#writes.stop(reason);
      lifetime.abort(reason);
    };
    if (signal.aborted) stop();
    signal.addEventListener('abort', stop, { once: true });
    const tasks = [
      ...[...this.#reflectors, ...this.#optionalReflectors].map((reflector) => reflector.run(lifetime.signal)),
      this.#elector.run(lifetime.signal, (tenure) => this.#lead(tenure)),
    ];
    try {
      await Promise.all(tasks);
    } finally {
      // This only happens because of a bug; then everything must stop.
      signal.removeEventListener('abort', stop);
      stop();
      this.#stopped.abort();
      await Promise.allSettled([...tasks, ...this.#shardWatches]);
    }
  }

  async #lead(leaseHeld: AbortSignal): Promise<void> {
    const aborted = new Promise<'aborted'>((resolve) => {
      if (leaseHeld.aborted) resolve('aborted');
      else leaseHeld.addEventListener('abort', () => resolve('aborted'), { once: true });
    });
    const synced = Promise.all(this.#reflectors.map((reflector) => reflector.untilSynced()));
    // The caches never complete if a watched namespace was deleted.
    this.#releasedVolumes.add(ALL_VOLUMES);
    this.#releasedVolumes.start();
    const queues = [this.#claimDeletions, this.#freedClaims, this.#queue, this.#backups, this.#inheritance, this.#scratch].filter(
      (queue) => queue !== null,
    );
    if ((await Promise.race([synced, aborted])) !== 'aborted') {
      for (const { metadata } of this.#caches.clusters.all()) this.#wake(metadata.namespace ?? '', metadata.name);
      for (const pod of this.#caches.pods.all()) this.#checkScratchOf(pod);
      for (const queue of queues) queue.start();
    }
    await aborted;
    const reason = new LeaseLostError('the lease was lost, or the operator is stopping');
    await Promise.all([...[...queues, this.#releasedVolumes].map((queue) => queue.stop(reason)), this.#lastWrites]);
  }

  #makeQueue(work: WorkQueueOptions['work'], metrics?: OperatorMetrics): WorkQueue {
    const { clock, random, log } = this.#parts;
    return new WorkQueue({ clock, random: random.split(), log, observeWork: metrics?.observeWork, work });
  }

  #watchShards(): ObjectCache<StorageShard> {
    const reflectors: RunningReflector[] = [];
    const cache = this.#cacheOf(STORAGE_SHARDS, clusterNameOf, undefined, reflectors);
    this.#shardWatches = reflectors.map((reflector) => reflector.run(this.#stopped.signal));
    return cache;
  }

  #makeBackupsQueue(parts: Pick<BackupsWorld, 'archivers' | 'events' | 'clock' | 'operatorName'>): WorkQueue {
    const world = {
      ...parts,
      api: this.#api,
      caches: this.#caches,
      backups: this.#cacheOf(BACKUPS, ({ spec }) => spec.cluster, undefined, this.#optionalReflectors),
      schedules: this.#cacheOf(SCHEDULED_BACKUPS, ({ spec }) => spec.cluster, undefined, this.#optionalReflectors),
    };
    return this.#makeQueue((key, signal) => reconcileBackups(world, clusterKeyOf(key), signal));
  }

  /** Best effort: without an operator, the kept volumes of a deleted cluster stay for some days, and the newest claims stay. */
  #followDeletion({ type, object }: ObjectChange<StoredStorageCluster>): void {
    const parsed = type === 'deleted' && this.isLeader ? parseStorageCluster(object) : null;
    if (parsed?.ok !== true) return;
    // Some of its volumes may have lost their claims already.
    this.#releasedVolumes.add(ALL_VOLUMES);
    const warning = deletionWarning(parsed.value);
    if (warning !== null) this.#events.event(eventSubject(parsed.value), warning);
    const { namespace, name } = parsed.value.metadata;
    const { shards } = listShards(parsed.value, this.#shards?.ofCluster(namespace, name) ?? [], []);
    void this.#giveVolumesBack({ cluster: parsed.value, shards });
  }

  /** No reconcile repeats this, because the resource is gone. Never throws. */
  async #giveVolumesBack(deleted: DeletedCluster): Promise<void> {
    const { namespace, name } = deleted.cluster.metadata;
    const { signal } = this.#stopped;
    for (let attempt = 0; attempt < GIVE_BACK_ATTEMPTS_MAX; attempt += 1) {
      try {
        await this.#reconciler.giveVolumesBack(deleted, signal);
        return;
      } catch (error) {
        this.#parts.log.warn(
          { event: 'volumes-not-released', namespace, name, err: error },
          'failed to restore the reclaim policy of volumes',
        );
      }
      // A new StorageCluster of this name may have adopted the volumes in the meantime.
      if (!(await pause(this.#parts.clock, GIVE_BACK_RETRY_MS, signal)) || this.#caches.clusters.get(namespace, name) !== null)
        return;
    }
  }

  #followClaimDeletion(change: ObjectChange<PersistentVolumeClaim>): void {
    const isDeleted = ({ metadata }: PersistentVolumeClaim): boolean => metadata.deletionTimestamp !== undefined;
    const isNew = change.type === 'updated' && isDeleted(change.object) && !isDeleted(change.previous);
    const { namespace = '' } = change.object.metadata;
    const name = clusterNameOf(change.object);
    if (name === null || !this.isLeader) return;
    const { metadata, spec } = change.object;
    const binding = spec?.volumeName === undefined ? null : `${spec.volumeName}/${metadata.uid}`;
    if (change.type === 'deleted' && binding !== null) this.#releasedVolumes.add(binding);
    if (!isNew) return;
    if (this.#caches.clusters.get(namespace, name) !== null) this.#claimDeletions.add(`${namespace}/${name}`);
    else if (binding !== null) this.#freedClaims.add(binding);
  }

  #checkScratchOf(pod: Pod): void {
    if (hasScratchClaim(pod)) this.#scratch.add(`${pod.metadata.namespace ?? ''}/${pod.metadata.name}`);
  }

  async #work(key: string, signal: AbortSignal): Promise<WorkOutcome> {
    const { namespace, name } = clusterKeyOf(key);
    const { requeueAfterMs } = await this.#reconciler.reconcile({ namespace, name }, signal);
    // A deleted cluster is not reconciled again unless one of its objects changes.
    return { requeueAfterMs: this.#caches.clusters.get(namespace, name) === null ? null : requeueAfterMs };
  }

  #wake(namespace: string, clusterName: string | null): void {
    if (clusterName === null) return;
    this.#backups?.add(`${namespace}/${clusterName}`);
    this.#inheritance.add(`${namespace}/${clusterName}`);
    if (!this.#queue.add(`${namespace}/${clusterName}`)) {
      this.#parts.log.error(
        { event: 'queue-full', namespace, name: clusterName },
        'the queue is full; the change is handled by the next periodic reconcile',
      );
    }
  }

  #cacheOf<Kind extends StoredObject>(
    resource: Resource<Kind>,
    nameOf: (object: Kind) => string | null,
    alsoNotify: (change: ObjectChange<Kind>) => void = () => undefined,
    reflectors = this.#reflectors,
  ): ReturnType<typeof joinedCache<Kind>> {
    const { transport, clock, random, log, settings } = this.#parts;
    const parts = (settings.watchNamespaces ?? [null]).map((namespace) => {
      return new Reflector<Kind>({
        api: this.#api,
        transport,
        resource,
        namespace,
        labelSelector: resource.group === GROUP ? undefined : LABELS.cluster,
        clock,
        random: random.split(),
        log,
        onChange: (change) => {
          alsoNotify(change);
          this.#wake(change.object.metadata.namespace ?? '', nameOf(change.object));
          // If the cluster label of a child changed, the previous cluster is affected as well.
          if (change.type === 'updated') this.#wake(change.previous.metadata.namespace ?? '', nameOf(change.previous));
        },
      });
    });
    reflectors.push(...parts);
    const cache = joinedCache(parts);
    if (resource.group !== GROUP || resource.kind === STORAGE_SHARDS.kind) this.#children.set(resource, cache);
    return cache;
  }
}

function clusterNameOf(object: StoredObject): string | null {
  return object.metadata.labels?.[LABELS.cluster] ?? null;
}

function clusterKeyOf(key: string): ClusterKey {
  const slash = key.indexOf('/');
  return { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}
