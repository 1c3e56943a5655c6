/**
 * When Kubernetes reports that a member's pod was deleted or has terminated, the operator immediately notifies the other members,
 * so that its followers do not have to wait for a timeout. This is best effort: failures are only logged, because failover does
 * not depend on the operator.
 */
import { LABEL_VALUES, LABELS } from '../../api/constants.ts';
import { parseMemberId } from '../../base/ids.ts';
import type { OperatorLog } from '../world.ts';
import { adminToken } from './admin-token.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import type { ObjectCache, ObjectChange } from '../../system/kubernetes/object-store.ts';
import type { Pod } from '../../system/kubernetes/objects.ts';
import { addressOfPod } from './node-client.ts';
import type { NodeAddress, NodeClient, AdminCall } from './node-client.ts';
import { publishedAuthorities } from './tls.ts';

export interface GonePodsParts {
  readonly api: KubernetesApi;
  readonly nodes: NodeClient;
  readonly pods: () => ObjectCache<Pod>;
  /** False if `spec.tls.http` of this cluster is `Disabled`. */
  readonly usesTls: (namespace: string, cluster: string) => boolean;
  readonly log: OperatorLog;
  /** True if this operator holds the lease; others make no calls. */
  readonly isLeader: () => boolean;
}

/** Whether the pod's containers have terminated permanently. */
export function isGone(change: ObjectChange<Pod>): boolean {
  if (change.type === 'deleted') return true;
  return hasTerminated(change.object) && (change.type === 'added' || !hasTerminated(change.previous));
}

function hasTerminated({ status }: Pod): boolean {
  return status?.phase === 'Failed' || status?.phase === 'Succeeded';
}

export class PodDeletionNotifier {
  readonly #parts: GonePodsParts;

  constructor(parts: GonePodsParts) {
    this.#parts = parts;
  }

  /** Returns immediately and never throws. */
  onChange(change: ObjectChange<Pod>): void {
    if (!this.#parts.isLeader() || !isGone(change)) return;
    this.#tell(change.object).catch((error: unknown) => {
      this.#parts.log.debug(
        { event: 'pod-gone-unreported', pod: change.object.metadata.name, err: error },
        'failed to notify the other members that a pod is gone',
      );
    });
  }

  async #tell(gone: Pod): Promise<void> {
    const { name, namespace = '', labels = {} } = gone.metadata;
    const cluster = labels[LABELS.cluster];
    const id = parseMemberId(labels[LABELS.memberId] ?? '');
    if (cluster === undefined || id === null) return;
    const others = this.#parts
      .pods()
      .ofCluster(namespace, cluster)
      .filter(({ metadata }) => metadata.labels?.[LABELS.shard] === labels[LABELS.shard]);
    const { api, usesTls } = this.#parts;
    const ca = usesTls(namespace, cluster) ? await publishedAuthorities(api, { namespace, name: cluster }) : null;
    const addresses = await this.#addressesOf(
      others.filter(
        ({ metadata }) => metadata.name !== name && metadata.labels?.[LABELS.component] !== LABEL_VALUES.componentArchiver,
      ),
      ca,
    );
    if (addresses.length === 0) return;
    const token = await adminToken(api, { namespace, name: cluster });
    if (token === null) return;
    const call: AdminCall = { type: 'pod-gone', request: { id } };
    const answers = await Promise.all(addresses.map((address) => this.#parts.nodes.admin(address, call, { token })));
    const told = answers.filter(({ ok }) => ok).length;
    this.#parts.log.info(
      { event: 'pod-gone-reported', namespace, name: cluster, pod: name, id, told },
      'notified the other members that a pod is gone',
    );
  }

  /** S19: a cached address may belong to another pod now, so check the identity of the member before sending the token. */
  async #addressesOf(pods: readonly Pod[], ca: string | null): Promise<readonly NodeAddress[]> {
    const found = await Promise.all(
      pods.map(async (pod) => {
        const address = addressOfPod(pod, ca);
        if (address === null) return [];
        const answer = await this.#parts.nodes.status(address, { token: '' });
        const isMember = answer.ok && answer.value.name === pod.metadata.name;
        return isMember && answer.value.memberId === pod.metadata.labels?.[LABELS.memberId] ? [address] : [];
      }),
    );
    return found.flat();
  }
}
