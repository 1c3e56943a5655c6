/** Reads the state of a cluster for the live view, the writer and the client port. */
import { parseSpec, parseStatus, parseStorageCluster } from '../../api/storage-cluster.ts';
import type { Pod, StoredStorageCluster } from '../../system/kubernetes/objects.ts';
import { EVENTS, NODES, STORAGE_CLUSTERS } from '../../system/kubernetes/resources.ts';
import type { Access } from '../../tools/inspect/access.ts';
import { observeFirstShard } from '../../tools/inspect/look.ts';
import { openMemberPort } from '../../tools/inspect/tunnel.ts';
import type { RedisServer } from '../../interfaces/redis/client/server.ts';
import { clusterView } from '../../tools/inspect/view/cluster-view.ts';
import type { ClusterView } from '../../tools/inspect/view/cluster-view.ts';
import { eventRows } from '../../tools/inspect/view/events-table.ts';
import type { EventRow } from '../../tools/inspect/view/events-table.ts';
import { plannedView } from '../../tools/inspect/view/explain-text.ts';
import type { ExplainView } from '../../tools/inspect/view/explain-text.ts';
import { memberRow } from '../../tools/inspect/view/members-table.ts';
import type { MemberRow } from '../../tools/inspect/view/members-table.ts';
import type { NodeView } from '../live-view/scene.ts';
import type { WriteTarget } from './writer.ts';
import { hasShards } from '../../operator/render/shards.ts';
import { explain } from '../../tools/inspect/explain.ts';
import { membersOf } from '../../tools/inspect/look.ts';

/** Number of events to keep, which is more than a terminal can show. */
const EVENTS_KEPT = 50;
const LOOK_MS = 5_000;

export interface ClusterSnapshot {
  readonly cluster: ClusterView | null;
  readonly members: readonly MemberRow[];
  readonly nodes: readonly NodeView[];
  readonly plan: ExplainView | null;
  readonly events: readonly EventRow[];
  readonly pods: readonly Pod[];
  /** Null while there is no cluster to write to. */
  readonly target: WriteTarget | null;
}

/** @throws KubernetesApiError */
export async function readSnapshot(access: Access, name: string, nowMs: number): Promise<ClusterSnapshot> {
  const [stored, nodes] = await Promise.all([
    access.api.find(STORAGE_CLUSTERS, { namespace: access.namespace, name }),
    nodesOf(access),
  ]);
  const events = eventRows(await access.all(EVENTS, access.namespace), name).slice(-EVENTS_KEPT);
  const nothing: ClusterSnapshot = { cluster: null, members: [], nodes, plan: null, events, pods: [], target: null };
  if (stored === null) return nothing;
  const [pods, planned] = await Promise.all([access.pods(name), plannedOf(access, stored, nowMs)]);
  const cluster = clusterView(stored, nowMs);
  return {
    ...nothing,
    cluster,
    ...planned,
    pods,
    target: await targetOf(access, stored, pods),
  };
}

async function nodesOf(access: Access): Promise<readonly NodeView[]> {
  return (await access.all(NODES, null)).map(({ metadata, status }) => {
    const ready = status?.conditions?.find(({ type }) => type === 'Ready')?.status;
    return { name: metadata.name, ready: ready === 'True' };
  });
}

async function plannedOf(
  access: Access,
  stored: StoredStorageCluster,
  nowMs: number,
): Promise<Pick<ClusterSnapshot, 'plan' | 'members'>> {
  const parsed = parseStorageCluster(stored);
  if (!parsed.ok) return { plan: null, members: [] };
  // The plan for shard 0 alone would not be what the operator does.
  if (hasShards(parsed.value))
    return {
      plan: await explain(access, stored, nowMs),
      members: (await membersOf(access, stored, nowMs)).map(({ row }) => row),
    };
  const { observation, planAt } = await observeFirstShard(access, parsed.value, AbortSignal.timeout(LOOK_MS));
  const { name, namespace = 'default' } = stored.metadata;
  const view = clusterView(stored, nowMs);
  const members = observation.members
    .filter((member) => member.pod !== null || view.members.some(({ name: known }) => known === member.name))
    .map((member) => memberRow({ namespace, cluster: name, name: member.name }, member.node, observation.leader));
  const named = { operatorRunning: true, namespace, name, unseen: [], notes: [] };
  return { plan: plannedView(named, planAt(nowMs), view.blockedBy), members };
}

/** Includes members that are not ready. They reject writes, and the writer then tries the next member. */
async function targetOf(access: Access, cluster: StoredStorageCluster, pods: readonly Pod[]): Promise<WriteTarget | null> {
  const { metadata, spec, status } = cluster;
  const [parsed, seen] = [parseSpec(spec), parseStatus(status)];
  const id = seen.ok ? seen.value.clusterId : undefined;
  if (!parsed.ok || id === undefined) return null;
  return {
    id,
    servers: pods.filter((pod) => pod.metadata.deletionTimestamp === undefined).map((pod) => serverOf(access, cluster, pod)),
    password: parsed.value.auth.enabled ? await access.secret(metadata.name, 'client') : null,
  };
}

function serverOf(access: Access, cluster: StoredStorageCluster, pod: Pod): RedisServer {
  return { label: pod.metadata.name, open: () => openMemberPort(access.server, cluster, pod, 'client') };
}
