/**
 * Runs a Kubernetes cluster in one process: the model runs in real time, serves its API over HTTP, and starts pods as local
 * processes (docs/guides/development-cluster.md). Use it for experiments and tests, not for data that matters.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';
import { systemClock } from '../system/clock.ts';
import { systemRandom } from '../system/random.ts';
import type { KubernetesTransport } from '../system/kubernetes/api.ts';
import { lockFolder } from '../replication/log/folder-lock.ts';
import { ApiHttpServer } from './http/server.ts';
import { API_HOST, Identity } from './identity.ts';
import { ModelCluster } from './model/cluster.ts';
import { collectionAt, VOLUMES } from './model/controllers/kind-places.ts';
import { stringAt } from '../base/json.ts';
import type { Pod } from './model/kinds.ts';
import type { NodeDescription } from './model/kubelet/kubelet.ts';
import { ADMIN } from './model/request.ts';
import { ModelTransport } from './model-transport.ts';
import { ClusterFolders } from './runtime/folders.ts';
import { PodNetwork } from './runtime/pod-network.ts';
import type { AddressMode } from './runtime/pod-network.ts';
import { ProcessRuntime } from './runtime/process-runtime.ts';
import type { ImageProgram } from './runtime/process-runtime.ts';
import { ClusterNetwork } from './services/cluster-network.ts';
import { afterPowerCut } from './storage/after-power-cut.ts';
import { ObjectLog } from './storage/object-log.ts';
import { removeLeftovers, killRecorded, Supervisor } from './supervision/supervisor.ts';
import { counted } from '../tools/inspect/view/time.ts';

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
  const undo: Undo = [];
  const undoAll = async (): Promise<void> => {
    for (let last = undo.pop(); last !== undefined; last = undo.pop()) await last();
  };
  let stopping: Promise<void> | null = null;
  try {
    return { ...(await startParts(options, undo)), stop: () => (stopping ??= undoAll()) };
  } catch (error) {
    await undoAll();
    throw error;
  }
}

/** Stops everything that has been started, if it is run in reverse order. */
type Undo = (() => Promise<void> | void)[];

async function startParts(options: DevclusterOptions, undo: Undo): Promise<Omit<Devcluster, 'stop'>> {
  const { addresses, port, nodes, image, dataFolder, notify } = options;
  const clock = systemClock;
  await cleanUp(notify);
  const folders = await takeFolder(dataFolder, undo);
  const identity = new Identity(folders.keys, clock.wallMs());
  let names: ClusterNetwork | null = null;
  const networkBefore = readIfThere(folders.network);
  const network = await PodNetwork.open(addresses, networkBefore, () => names?.updateSoon());
  undo.push(() => network.close());
  const log =
    dataFolder === null ? null : new ObjectLog(folders.objects, (place) => afterPowerCut(place, networkBefore, network.prefix));
  undo.push(() => log?.close());
  writeFileSync(folders.network, network.prefix, { mode: 0o600 });
  const supervisor = new Supervisor(folders.processes, dataFolder === null ? folders.root : null);
  undo.push(() => supervisor.stop());
  let url = '';
  const apiAddress = { host: API_HOST, port: 0 };
  const runtime = new ProcessRuntime({
    ...{ clock, folders, network, supervisor, image },
    environment: (pod, address) => environmentOf(folders, pod, address, apiAddress),
    prepareFolder: (pod, folder) => {
      const text = identity.kubeconfig(url, pod.metadata.namespace, identity.tokenOf(pod));
      writeFileSync(join(folder, CREDENTIALS_FILE), text, { mode: 0o600 });
    },
  });
  undo.push(() => runtime.stop());
  const { serviceAddress, nodePort } = network;
  const { tokenOf, userOf, server: secure } = identity;
  const rootCertificate = secure.certificate;
  const cluster = new ModelCluster({
    clock,
    random: systemRandom,
    store: log?.store,
    runtime,
    tokenOf,
    serviceAddress,
    nodePort,
    rootCertificate,
  });
  undo.push(() => cluster.halt());
  undo.push(removeVolumesOf(cluster, folders));
  names = new ClusterNetwork({ clock, client: cluster.client, network, addressBookFile: folders.addressBook });
  const clusterNetwork = names;
  undo.push(() => clusterNetwork.stop());
  const transport = new ModelTransport({ api: cluster.api, user: ADMIN, userAgent: 'quorate-dev' });
  const http = new ApiHttpServer({ api: cluster.api, clock, secure, userOf, podAccess: runtime, authorizes: true });
  apiAddress.port = await http.listen(port);
  undo.push(() => http.close());
  url = `https://${API_HOST}:${apiAddress.port}`;
  const kubeconfig = identity.kubeconfig(url);
  writeFileSync(folders.kubeconfig, kubeconfig, { mode: 0o600 });
  undo.push(() => rmSync(folders.kubeconfig, { force: true }));
  for (let index = 1; index <= nodes; index += 1) cluster.addNode(nodeOf(index));
  return { url, kubeconfig, kubeconfigFile: folders.kubeconfig, transport, cluster, processes: () => runtime.processes() };
}

async function takeFolder(dataFolder: string | null, undo: Undo): Promise<ClusterFolders> {
  const root = dataFolder ?? mkdtempSync(join(tmpdir(), TEMPORARY_PREFIX));
  mkdirSync(root, { recursive: true, mode: 0o700 });
  const lock = await lockFolder(root);
  if (!lock.ok) throw new FolderInUseError(`cannot use ${root}: ${lock.reason.message}`);
  undo.push(() => lock.value.release());
  if (dataFolder === null) undo.push(() => rmSync(root, { recursive: true, force: true, maxRetries: 3 }));
  const folders = new ClusterFolders(root);
  await killRecorded(folders.processes);
  return folders;
}

async function cleanUp(notify: DevclusterOptions['notify']): Promise<void> {
  const { folders, processes } = await removeLeftovers(tmpdir(), TEMPORARY_PREFIX);
  if (folders === 0) return;
  notify(`cleaned up after a killed devcluster: ${counted(folders, 'folder')}, ${counted(processes, 'process', 'processes')}`);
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
