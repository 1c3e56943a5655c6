/**
 * Runs a Kubernetes cluster in one process: the model runs in real time, serves its API over HTTP, and starts pods as local
 * processes (docs/how-it-works/kubernetes-model.md). Use it for experiments and tests, not for data that matters.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';
import { present } from '../base/assert.ts';
import { systemClock } from '../system/clock.ts';
import { systemRandom } from '../system/random.ts';
import type { KubernetesTransport } from '../kubernetes/api.ts';
import { lockFolder } from '../disk/folder-lock.ts';
import { ApiHttpServer } from './http/server.ts';
import { API_HOST, Identity } from './identity/identity.ts';
import { ModelCluster } from './model/cluster.ts';
import { collectionAt, VOLUMES } from './model/controllers/kind-places.ts';
import { stringAt } from '../base/json.ts';
import type { Pod } from './model/kinds.ts';
import type { NodeDescription } from './model/kubelet/kubelet.ts';
import { ADMIN } from './model/request.ts';
import type { Store } from './model/store.ts';
import { ModelTransport } from './model-transport.ts';
import { ClusterFolders } from './runtime/folders.ts';
import { PodNetwork } from './runtime/pod-network.ts';
import type { AddressMode } from './runtime/pod-network.ts';
import { ProcessRuntime } from './runtime/process-runtime.ts';
import type { ImageProgram } from './runtime/process-runtime.ts';
import { ClusterNetwork } from './services/cluster-network.ts';
import { afterPowerCut } from './storage/after-power-cut.ts';
import { ObjectLog } from './storage/object-log.ts';
import { removeLeftovers } from './supervision/leftovers.ts';
import { killRecorded, Supervisor } from './supervision/supervisor.ts';

export interface DevclusterOptions {
  /**
   * Keeps objects and volumes for the next start. If null, they are stored in a temporary folder that is deleted when the
   * cluster stops.
   */
  readonly dataFolder: string | null;
  /** If null, the cluster uses `own-addresses` if this machine supports it, and `own-ports` otherwise. */
  readonly addresses: AddressMode | null;
  /** Port of the API server on 127.0.0.1, or 0 for any free port. */
  readonly port: number;
  /** Number of worker nodes, named `node-1` and so on. */
  readonly nodes: number;
  /** Returns the local program to run for an image, or null if the image does not exist. */
  readonly image: (image: string) => ImageProgram | null;
  /** Called with messages for the user that are not recorded on any object in the cluster. */
  readonly notify: (sentence: string) => void;
}

export interface Devcluster {
  readonly url: string;
  /** The contents of `kubeconfigFile`, which only its owner can read. */
  readonly kubeconfig: string;
  readonly kubeconfigFile: string;
  /** Calls the API as an administrator, from within this process and without HTTP. */
  readonly transport: KubernetesTransport;
  /**
   * The model itself, for the live view and for fault injection. It gives access to all objects, and can cut the power or the
   * connection of nodes.
   */
  readonly cluster: ModelCluster;
  /** The running containers and the names of their pods. */
  readonly processes: ProcessRuntime['processes'];
  /** Stops all processes, closes all ports and removes temporary files. */
  stop(): Promise<void>;
}

/** Thrown if another devcluster is using the data folder. */
export class FolderInUseError extends Error {
  override readonly name = 'FolderInUseError';
  readonly code = 'DEVCLUSTER_FOLDER_IN_USE';
}

const NODE_GIBIBYTES_MIN = 4;
const GIBIBYTE = 1024 ** 3;
const TEMPORARY_PREFIX = 'quorate-devcluster-';

/** @throws FolderInUseError, or an error if the port cannot be opened */
export async function startDevcluster(options: DevclusterOptions): Promise<Devcluster> {
  const started = new RunningDevcluster(options);
  try {
    await started.begin();
    return started;
  } catch (error) {
    await started.stop();
    throw error;
  }
}

/** Keeps track of everything that has been started, so that it can be stopped in reverse order. */
class RunningDevcluster implements Devcluster {
  readonly #options: DevclusterOptions;
  readonly #undo: (() => Promise<void> | void)[] = [];
  #url = '';
  #kubeconfig = '';
  #folders: ClusterFolders | null = null;
  #cluster: ModelCluster | null = null;
  #runtime: ProcessRuntime | null = null;
  #transport: KubernetesTransport | null = null;
  #stopping: Promise<void> | null = null;

  constructor(options: DevclusterOptions) {
    this.#options = options;
  }

  get url(): string {
    return this.#url;
  }

  get kubeconfig(): string {
    return this.#kubeconfig;
  }

  get kubeconfigFile(): string {
    return present(this.#folders, 'the devcluster has started').kubeconfig;
  }

  get transport(): KubernetesTransport {
    return present(this.#transport, 'the devcluster has started');
  }

  get cluster(): ModelCluster {
    return present(this.#cluster, 'the devcluster has started');
  }

  readonly processes = (): ReturnType<ProcessRuntime['processes']> => this.#runtime?.processes() ?? [];

  readonly stop = (): Promise<void> => (this.#stopping ??= this.#stop());

  async begin(): Promise<void> {
    const { addresses, port, nodes, image } = this.#options;
    const clock = systemClock;
    await this.#cleanUp();
    const folders = await this.#takeFolder();
    this.#folders = folders;
    const identity = new Identity(folders.keys, clock.wallMs());
    let names: ClusterNetwork | null = null;
    const networkBefore = readIfThere(folders.network);
    const network = await PodNetwork.open(addresses, networkBefore, () => names?.updateSoon());
    this.#undo.push(() => network.close());
    const store = this.#openStore(folders, networkBefore, network.prefix);
    writeFileSync(folders.network, network.prefix, { mode: 0o600 });
    const supervisor = new Supervisor(folders.processes, this.#options.dataFolder === null ? folders.root : null);
    this.#undo.push(() => supervisor.stop());
    const apiAddress = { host: API_HOST, port: 0 };
    const runtime = new ProcessRuntime({
      ...{ clock, folders, network, supervisor, image },
      environment: (pod, address) => environmentOf(folders, pod, address, apiAddress),
      prepareFolder: (pod, folder) => {
        const text = identity.kubeconfig(this.#url, pod.metadata.namespace, identity.tokenOf(pod));
        writeFileSync(join(folder, CREDENTIALS_FILE), text, { mode: 0o600 });
      },
    });
    this.#runtime = runtime;
    this.#undo.push(() => runtime.stop());
    const { serviceAddress, nodePort } = network;
    const { tokenOf, userOf, server: secure } = identity;
    const rootCertificate = secure.certificate;
    const cluster = new ModelCluster({
      clock,
      random: systemRandom,
      store,
      runtime,
      tokenOf,
      serviceAddress,
      nodePort,
      rootCertificate,
    });
    this.#cluster = cluster;
    this.#undo.push(() => cluster.halt());
    this.#undo.push(removeVolumesOf(cluster, folders));
    names = new ClusterNetwork({ clock, client: cluster.client, network, addressBookFile: folders.addressBook });
    const clusterNetwork = names;
    this.#undo.push(() => clusterNetwork.stop());
    this.#transport = new ModelTransport({ api: cluster.api, user: ADMIN, userAgent: 'quorate-dev' });
    const http = new ApiHttpServer({ api: cluster.api, clock, secure, userOf, podAccess: runtime, authorizes: true });
    apiAddress.port = await http.listen(port);
    this.#undo.push(() => http.close());
    this.#url = `https://${API_HOST}:${apiAddress.port}`;
    this.#kubeconfig = identity.kubeconfig(this.#url);
    writeFileSync(folders.kubeconfig, this.#kubeconfig, { mode: 0o600 });
    this.#undo.push(() => rmSync(folders.kubeconfig, { force: true }));
    for (let index = 1; index <= nodes; index += 1) cluster.addNode(nodeOf(index));
  }

  async #takeFolder(): Promise<ClusterFolders> {
    const { dataFolder } = this.#options;
    const root = dataFolder ?? mkdtempSync(join(tmpdir(), TEMPORARY_PREFIX));
    mkdirSync(root, { recursive: true, mode: 0o700 });
    const lock = await lockFolder(root);
    if (!lock.ok) throw new FolderInUseError(`cannot use ${root}: ${lock.reason.message}`);
    this.#undo.push(() => lock.value.release());
    if (dataFolder === null) this.#undo.push(() => rmSync(root, { recursive: true, force: true, maxRetries: 3 }));
    const folders = new ClusterFolders(root);
    await killRecorded(folders.processes);
    return folders;
  }

  async #cleanUp(): Promise<void> {
    const { folders, processes } = await removeLeftovers(tmpdir(), TEMPORARY_PREFIX);
    if (folders === 0) return;
    this.#options.notify(`cleaned up after a killed devcluster: ${count(folders, 'folder')}, ${count(processes, 'process')}`);
  }

  /** Returns undefined if the cluster has no data folder. */
  #openStore(folders: ClusterFolders, networkBefore: string | null, network: string): Store | undefined {
    if (this.#options.dataFolder === null) return undefined;
    const log = new ObjectLog(folders.objects, (place) => afterPowerCut(place, networkBefore, network));
    this.#undo.push(() => log.close());
    return log.store;
  }

  async #stop(): Promise<void> {
    for (let undo = this.#undo.pop(); undo !== undefined; undo = this.#undo.pop()) await undo();
  }
}

/** Removes the folder of a deleted volume, unless its policy is `Retain`. */
function removeVolumesOf(cluster: ModelCluster, folders: ClusterFolders): () => void {
  return cluster.api.store.onChange(({ collection, type, object }) => {
    if (collection !== collectionAt(VOLUMES) || type !== 'DELETED') return;
    if (stringAt(object, 'spec', 'persistentVolumeReclaimPolicy') !== 'Delete') return;
    rmSync(folders.volume(object.metadata.name), { recursive: true, force: true, maxRetries: 3 });
  });
}

function readIfThere(file: string): string | null {
  return existsSync(file) ? readFileSync(file, 'utf8') : null;
}

function count(number: number, word: string): string {
  return number === 1 ? `1 ${word}` : `${number} ${word}${word.endsWith('s') ? 'es' : 's'}`;
}

const CREDENTIALS_FILE = 'kubeconfig';
const SEARCH_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

function environmentOf(
  folders: ClusterFolders,
  pod: Pod,
  address: string,
  api: { readonly host: string; readonly port: number },
): Readonly<Record<string, string>> {
  return {
    PATH: SEARCH_PATH,
    HOME: folders.home(pod),
    HOSTNAME: pod.spec.hostname ?? pod.metadata.name,
    KUBERNETES_SERVICE_HOST: api.host,
    KUBERNETES_SERVICE_PORT: String(api.port),
    // Local processes have no /var/run/secrets, so point them to their credentials.
    KUBECONFIG: join(folders.pod(pod), CREDENTIALS_FILE),
    QUORATE_HOST: address,
    QUORATE_ADDRESS_BOOK: folders.addressBook,
  };
}

/** All nodes share this machine, and each one reports its full capacity. */
function nodeOf(index: number): NodeDescription {
  const memory = Math.max(NODE_GIBIBYTES_MIN, Math.floor(totalmem() / GIBIBYTE));
  const capacity = { cpu: String(Math.max(4, availableParallelism())), memory: `${memory}Gi`, pods: '110' };
  return { name: `node-${index}`, address: API_HOST, capacity };
}
