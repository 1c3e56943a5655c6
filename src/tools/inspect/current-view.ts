/**
 * A status stays as it is when the operator stops, even if the cluster fails afterwards. So it counts as current only while the operator
 * holds its Lease. Users who may not read that get the members' word for it (S20).
 */
import type { StoredStorageCluster } from '../../system/kubernetes/objects.ts';
import { parseStatus } from '../../api/storage-cluster.ts';
import { mapConcurrently } from '../../base/semaphore.ts';
import { LEASES, PODS } from '../../system/kubernetes/resources.ts';
import { LEASE_ABANDONED_AFTER_MS } from '../../operator/observe/other-operator.ts';
import { archiverLabels, selectorText } from '../../operator/render/names.ts';
import type { Access } from './access.ts';
import { readyPod } from './connection-target.ts';
import { queryShards } from './look.ts';
import { MissingPermissionError } from './rights.ts';
import { clusterView } from './view/cluster-view.ts';
import type { ClusterView } from './view/cluster-view.ts';

const CLUSTERS_AT_ONCE = 16;

type OperatorState = 'running' | 'stopped' | 'unknown';

export function currentViews(
  access: Access,
  clusters: readonly StoredStorageCluster[],
  nowMs: number,
): Promise<readonly ClusterView[]> {
  const operators = new Map<string, Promise<OperatorState>>();
  return mapConcurrently(clusters, CLUSTERS_AT_ONCE, async (stored) => {
    const view = clusterView(stored, nowMs);
    const status = parseStatus(stored.status);
    if (view.stale || !status.ok) return view;
    const { operator = '' } = status.value;
    if (!operators.has(operator)) operators.set(operator, operatorState(access, operator, nowMs));
    const state = await operators.get(operator);
    if (state === 'stopped') return clusterView(stored, nowMs, 'no operator is running');
    if (state === 'running' || view.leader === null) return view;
    const doubt = await unlessForbidden(doubtOfMembers(access.inNamespace(view.namespace), view));
    if (doubt === undefined) return { ...view, unconfirmed: true };
    return doubt === null ? view : clusterView(stored, nowMs, doubt);
  });
}

/** @param operator namespace and name of its Lease */
async function operatorState({ api }: Access, operator: string, nowMs: number): Promise<OperatorState> {
  const [namespace = '', name = ''] = operator.split('/');
  const lease = name === '' ? undefined : await unlessForbidden(api.find(LEASES, { namespace, name }));
  if (lease === undefined) return 'unknown';
  const { holderIdentity, renewTime, leaseDurationSeconds } = lease?.spec ?? {};
  const ageMs = nowMs - Date.parse(renewTime ?? '');
  if (!holderIdentity || ageMs >= LEASE_ABANDONED_AFTER_MS) return 'stopped';
  // In between, the clock of this machine may be wrong.
  return ageMs < 1000 * (leaseDurationSeconds ?? 0) ? 'running' : 'unknown';
}

/** What contradicts the status; null if nothing does. Undefined if no member answers, which a firewall of the API server may cause. */
async function doubtOfMembers(access: Access, view: ClusterView): Promise<string | null | undefined> {
  const pods = await access.pods(view.name);
  const [lost] = view.members.filter(({ name, ready }) => ready && readyPod(pods, name)?.metadata.name !== name);
  if (lost) return `${lost.name} is no longer ready`;
  if (view.backup?.state === 'Archiving') {
    const archivers = await access.all(PODS, access.namespace, selectorText(archiverLabels(view.name)));
    if (!readyPod(archivers, null)) return 'the archiver is no longer ready';
  }
  const shards = await queryShards(access, view.name);
  const nodes = [...shards.values()].flatMap((shard) => [...shard.nodes]);
  if (nodes.every(([, { kind }]) => kind !== 'answered')) return undefined;
  if (shards.get(0)?.leader?.member.name !== view.leader) return `${view.leader} no longer leads`;
  const [silent] = nodes.find(([, { kind }]) => kind !== 'answered') ?? [];
  return view.phase === 'Ready' && silent !== undefined ? `${silent} does not answer` : null;
}

function unlessForbidden<Value>(reading: Promise<Value>): Promise<Value | undefined> {
  return reading.catch((error: unknown) => {
    if (error instanceof MissingPermissionError) return undefined;
    throw error;
  });
}
