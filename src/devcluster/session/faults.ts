/** Injects faults into the development cluster: it kills processes and cuts the power of nodes, without a graceful shutdown. */
import { signalGroup } from '../supervision/process-identity.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import { NODES, PODS } from '../../system/kubernetes/resources.ts';
import type { Access } from '../../tools/inspect/access.ts';
import type { ModelCluster } from '../model/cluster.ts';

/** Containers of the development cluster are local processes, and their container ids contain the process id. */
const CONTAINER_ID = /^process:\/\/(\d+)$/;

/**
 * Kills every container of the pod with SIGKILL. Returns false if none is running. If the pod has restarted before, it is also
 * deleted: a new pod starts immediately, but the restart back-off of the old one would grow each time.
 */
export async function killPod(access: Access, name: string): Promise<boolean> {
  const key = { namespace: access.namespace, name };
  const pod = await access.api.find(PODS, key);
  const statuses = pod?.status?.containerStatuses ?? [];
  const ids = statuses.flatMap((status) => {
    const { containerID = '', state } = status as { readonly containerID?: string; readonly state?: object };
    const found = CONTAINER_ID.exec(containerID)?.[1];
    return found === undefined || state === undefined || !('running' in state) ? [] : [Number(found)];
  });
  const isKilled = ids.map((pid) => signalGroup(pid, 'SIGKILL')).some((killed) => killed);
  const wasRestarted = statuses.some(({ restartCount }) => restartCount > 0);
  if (!isKilled || !wasRestarted || pod === null) return isKilled;
  try {
    await access.api.delete(PODS, key, { gracePeriodSeconds: 0, preconditions: { uid: pod.metadata.uid } });
  } catch (error) {
    // The pod was already deleted.
    if (!isKubernetesApiError(error, 'not-found') && !isKubernetesApiError(error, 'conflict')) throw error;
  }
  return true;
}

/** Switches a node off or on. Returns false if the node does not exist. */
export async function setNodePower(access: Access, name: string, power: 'off' | 'on'): Promise<boolean> {
  const annotations = { [POWER_ANNOTATION]: power === 'off' ? POWER_OFF : null };
  try {
    await access.api.mergePatch(NODES, { namespace: null, name }, { metadata: { annotations } });
    return true;
  } catch (error) {
    if (isKubernetesApiError(error, 'not-found')) return false;
    throw error;
  }
}

const POWER_ANNOTATION = 'dev.quorate.io/power';
const POWER_OFF = 'off';

/**
 * Switches nodes off and on according to an annotation, which any Kubernetes client can set. `off` cuts the power immediately.
 * If the annotation is removed or has another value, the node restarts with its disks.
 */
export class NodePower {
  readonly #cluster: ModelCluster;
  readonly #access: Access;
  readonly #off = new Set<string>();

  constructor(cluster: ModelCluster, access: Access) {
    this.#cluster = cluster;
    this.#access = access;
  }

  /** Switches nodes according to their current annotations. */
  async follow(): Promise<void> {
    for (const { metadata } of await this.#access.all(NODES, null)) {
      const { name } = metadata;
      const isOff = metadata.annotations?.[POWER_ANNOTATION] === POWER_OFF;
      if (isOff === this.#off.has(name)) continue;
      if (isOff) {
        this.#off.add(name);
        this.#cluster.node(name).cutPower();
      } else {
        this.#off.delete(name);
        this.#cluster.node(name).recover();
      }
    }
  }
}
