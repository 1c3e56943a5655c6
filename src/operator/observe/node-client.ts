/**
 * The operator's interface to the members: their status, and admin calls. Nothing is retried here. The next reconcile observes
 * the members again, which also shows whether an admin call without a response took effect (S14).
 */
import type {
  AdminRefusal,
  ChangeConfigurationRequest,
  BootstrapRequest,
  EmptyShardRequest,
  AwaitVotersRequest,
  FreezeRequest,
  JoinRequest,
  PodDeletedRequest,
  RaiseFeatureLevelRequest,
  TransferLeadershipRequest,
} from '../../api/admin-calls.ts';
import type { NodeStatus } from '../../api/node-status.ts';
import type { ZonesRequest } from '../../api/zones.ts';
import { LABELS, PORTS } from '../../api/constants.ts';
import type { Result } from '../../base/result.ts';
import type { Pod } from '../../system/kubernetes/objects.ts';
import { memberHost } from '../render/tls.ts';
import type { ShardCall } from '../plan/shards/slot-moves.ts';

export interface NodeAddress {
  readonly host: string;
  readonly port: number;
  /** The trusted authorities, and the name that the member must prove. Absent: connect in plain text. */
  readonly tls?: { readonly ca: string; readonly servername: string };
}

/** No response, or an invalid one. The member's state is then `unknown`, never zero, and no decision may depend on it (S20). */
export interface NodeUnreachable {
  readonly kind: 'unreachable';
  readonly code: 'deadline' | 'connection' | 'malformed';
  readonly message: string;
}

/** The member rejected the call. */
export interface NodeRefusal extends AdminRefusal {
  readonly kind: 'refused';
  /** 401: wrong token, 400: invalid body, 409: nothing was changed, 503: unknown outcome. */
  readonly status: number;
}

export type NodeFailure = NodeUnreachable | NodeRefusal;

export interface NodeCallOptions {
  /** Read from its Secret on every use, so that it can be rotated (S19). */
  readonly token: string;
  readonly signal?: AbortSignal | undefined;
}

/** A `ShardCall` goes to the leader of the shard that it names. */
export type AdminCall =
  | { readonly type: 'bootstrap'; readonly request: BootstrapRequest }
  | { readonly type: 'join'; readonly request: JoinRequest }
  | { readonly type: 'change-configuration'; readonly request: ChangeConfigurationRequest }
  | { readonly type: 'transfer-leadership'; readonly request: TransferLeadershipRequest }
  | { readonly type: 'raise-feature-level'; readonly request: RaiseFeatureLevelRequest }
  | { readonly type: 'pod-gone'; readonly request: PodDeletedRequest }
  | { readonly type: 'freeze'; readonly request: FreezeRequest }
  | { readonly type: 'await-voters'; readonly request: AwaitVotersRequest }
  | { readonly type: 'zones'; readonly request: ZonesRequest }
  | { readonly type: 'empty-shard'; readonly request: EmptyShardRequest }
  | ShardCall;

export interface NodeClient {
  /** Timeout: 1 s, or 3 s with `confirm`, for which a leader first confirms itself with a quorum (S1). */
  status(
    address: NodeAddress,
    options: NodeCallOptions & { readonly confirm?: boolean | undefined },
  ): Promise<Result<NodeStatus, NodeFailure>>;
  /** Timeout: 10 s. */
  admin(address: NodeAddress, call: AdminCall, options: NodeCallOptions): Promise<Result<null, NodeFailure>>;
}

/**
 * The pod's IP address, since a DNS name may still resolve to the previous pod. Null while the pod has none.
 * @param ca the cluster's authorities in PEM format; null for plain text
 */
export function addressOfPod(pod: Pod, ca: string | null = null): NodeAddress | null {
  const host = pod.status?.podIP;
  if (host === undefined || host === '') return null;
  const { name, namespace = '', labels } = pod.metadata;
  const servername = memberHost({ name: labels?.[LABELS.cluster] ?? '', namespace }, name);
  return { host, port: PORTS.http, ...(ca !== null && { tls: { ca, servername } }) };
}
