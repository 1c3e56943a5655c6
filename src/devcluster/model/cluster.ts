/**
 * Simulates a whole cluster: the API, its controllers, and nodes whose pods run in the given runtime. The caller provides time
 * and randomness, and code runs only in calls, timers and runtime callbacks.
 */
import { DEVELOPMENT_PROVISIONER } from '../../api/constants.ts';
import type { Clock } from '../../base/clock.ts';
import { assert, present } from '../../base/assert.ts';
import { SeededRandom } from '../../base/random.ts';
import type { Random } from '../../base/random.ts';
import { ModelApi } from './api.ts';
import { ModelClient } from './controllers/client.ts';
import { ControllerHost } from './controllers/controller.ts';
import type { Controller } from './controllers/controller.ts';
import { DeploymentController } from './controllers/deployment.ts';
import { DisruptionController } from './controllers/disruption.ts';
import { EndpointsController } from './controllers/endpoints.ts';
import { GarbageCollector } from './controllers/garbage.ts';
import { CLASSES, NAMESPACES, SERVICES } from './controllers/kind-places.ts';
import { DefinitionController, EventExpiry, NamespaceController } from './controllers/namespace.ts';
import { NodeLifecycleController } from './controllers/node-lifecycle.ts';
import { EphemeralVolumeController } from './controllers/ephemeral-volumes.ts';
import { ReplicaSetController } from './controllers/replica-set.ts';
import { Scheduler } from './controllers/scheduler.ts';
import { StatefulSetController } from './controllers/stateful-set.ts';
import { VolumeController } from './controllers/volumes.ts';
import type { VolumeSettings } from './controllers/volumes.ts';
import { Kubelet, NODE_LEASES } from './kubelet/kubelet.ts';
import type { NodeDescription } from './kubelet/kubelet.ts';
import type { TokenOf } from './kubelet/container-request.ts';
import type { ContainerRuntime } from './kubelet/runtime.ts';
import type { Store } from './store.ts';
import { KUBERNETES_VERSION } from './types/builtin.ts';

export const LOCAL_PROVISIONER: string = DEVELOPMENT_PROVISIONER;
export const DEFAULT_CLASS = 'standard';

export interface ClusterOptions {
  readonly clock: Clock;
  readonly random?: Random | undefined;
  readonly runtime: ContainerRuntime;
  readonly store?: Store | undefined;

  readonly volumes?: VolumeSettings | undefined;
  /** Returns the delay between a change and the controller's reconcile. */
  readonly delayMs?: ((controller: string) => number) | undefined;
  /** Creates the token of the service account that a pod runs as. */
  readonly tokenOf?: TokenOf | undefined;
  /** Returns the address of the Service with this index. The default range is 10.96.0.0/16. */
  readonly serviceAddress?: ((index: number) => string) | undefined;
  readonly nodePort?: ((index: number) => number) | undefined;
  /** A certificate in PEM format, for pods that connect to the API. */
  readonly rootCertificate?: string | undefined;
}

/** Like local disks, volumes can grow, but stay on the node where they were created. */
const localVolumes: VolumeSettings = { provisioners: new Map([[LOCAL_PROVISIONER, { nodeBound: true, resizes: true }]]) };

export class ModelCluster {
  readonly api: ModelApi;
  readonly client: ModelClient;
  readonly controllers: ControllerHost;
  readonly #options: ClusterOptions;
  readonly #kubelets = new Map<string, Kubelet>();

  constructor(options: ClusterOptions) {
    const { clock, random = new SeededRandom(1), store, serviceAddress, nodePort } = options;
    this.#options = options;
    this.api = new ModelApi({ clock, random, store, serviceAddress, nodePort });
    this.client = new ModelClient(this.api, clock, 'cluster');
    this.controllers = new ControllerHost(this.#controllers(), { clock, client: this.client, delayMs: options.delayMs });
    this.#createDefaults();
    // Reconcile everything that a restored store contains.
    if (store !== undefined) this.controllers.resync();
  }

  addNode(node: NodeDescription): Kubelet {
    assert(!this.#kubelets.has(node.name), `node names are unique: ${node.name}`);
    const { clock, runtime, tokenOf } = this.#options;
    const kubernetesVersion = `v${KUBERNETES_VERSION}`;
    const kubelet = new Kubelet({ clock, client: this.client, runtime, node, kubernetesVersion, tokenOf });
    this.#kubelets.set(node.name, kubelet);
    kubelet.start();
    return kubelet;
  }

  /** Adds workers with 4 processors and 16 GiB each, named `name-1` and so on. */
  addNodes(count: number, name = 'worker', labels?: NodeDescription['labels']): void {
    const capacity = { cpu: '4', memory: '16Gi', pods: '110' };
    for (let index = 1; index <= count; index += 1)
      this.addNode({ name: `${name}-${index}`, address: `10.0.0.${index}`, labels, capacity });
  }

  node(name: string): Kubelet {
    return present(this.#kubelets.get(name), `node ${name} exists`);
  }

  /** Permanently powers off the machine. Its Node object remains until somebody deletes it. */
  destroyNode(name: string): void {
    this.node(name).stop();
    this.#kubelets.delete(name);
  }

  /** Stops everything, including containers, and cancels all timers. */
  stop(): void {
    this.controllers.stop();
    for (const kubelet of this.#kubelets.values()) kubelet.stop();
    this.api.watches.endAll();
  }

  /** Like `stop`, but leaves the containers running. They exit when the runtime is stopped. */
  halt(): void {
    this.controllers.stop();
    for (const kubelet of this.#kubelets.values()) kubelet.detach();
    this.api.watches.endAll();
  }

  #controllers(): readonly Controller[] {
    const { client } = this;
    return [
      new NamespaceController(client, this.#options.rootCertificate ?? ''),
      new DefinitionController(client),
      new GarbageCollector(client),
      new StatefulSetController(client),
      new DeploymentController(client),
      new ReplicaSetController(client),
      new EphemeralVolumeController(client),
      new VolumeController(client, this.#options.volumes ?? localVolumes),
      new Scheduler(client),
      new EndpointsController(client),
      new DisruptionController(client),
      new NodeLifecycleController(client),
      new EventExpiry(client),
    ];
  }

  /** Creates the namespaces, the Service and the StorageClass that every cluster has. */
  #createDefaults(): void {
    for (const name of ['default', 'kube-system', 'kube-public', NODE_LEASES]) {
      if (this.client.find(NAMESPACES, { namespace: null, name }) === null)
        this.client.create(NAMESPACES, { metadata: { name } });
    }
    if (this.client.find(SERVICES, { namespace: 'default', name: 'kubernetes' }) === null) {
      this.client.create(SERVICES, {
        metadata: { name: 'kubernetes', namespace: 'default' },
        spec: { ports: [{ name: 'https', port: 443, targetPort: 6443 }] },
      });
    }
    if (this.client.find(CLASSES, { namespace: null, name: DEFAULT_CLASS }) !== null) return;
    this.client.create(CLASSES, {
      metadata: { name: DEFAULT_CLASS, annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
      provisioner: LOCAL_PROVISIONER,
      reclaimPolicy: 'Delete',
      volumeBindingMode: 'WaitForFirstConsumer',
      allowVolumeExpansion: true,
    });
  }
}
