/** Runs the operator's planner with the user's permissions, to tell what it will do next. */
import type { Access } from './access.ts';
import type { StoredStorageCluster } from '../../system/kubernetes/objects.ts';
import type { ExplainView } from './view/explain-text.ts';
import { clusterView } from './view/cluster-view.ts';
import type { ClusterView } from './view/cluster-view.ts';
import { parseStorageCluster } from '../../api/storage-cluster.ts';
import { isOperatorRunning } from '../../operator/observe/other-operator.ts';
import { hasShards } from '../../operator/render/shards.ts';
import { observeFirstShard } from './look.ts';
import { permissionText, MissingPermissionError } from './rights.ts';
import { plannedView, withChanges } from './view/explain-text.ts';
import { drillText, restoreInPlaceText } from './view/restore-text.ts';
import { LEASE_ASSUMPTION } from '../../base/lease-assumption.ts';
import { BUILD_VERSION } from '../../base/build.ts';
import { hasNoMembers } from '../../operator/plan/backups/restore-in-place.ts';
import { NO_CHANGES, plannedChanges } from './planned-changes.ts';

export async function explain(access: Access, stored: StoredStorageCluster, nowMs: number): Promise<ExplainView> {
  const status = clusterView(stored, nowMs);
  const planned = await explainPlan(access, stored, status, nowMs);
  const parsed = parseStorageCluster(stored);
  const changes = parsed.ok ? await plannedChanges(access, parsed.value, nowMs, new AbortController().signal) : NO_CHANGES;
  const view = withChanges({ ...planned, notes: [...planned.notes, ...restoreNotes(status)] }, changes);
  const problem = unplannedProblem(status);
  if (problem === null) return view;
  return view.activity === null ? { ...view, activity: problem } : { ...view, notes: [...view.notes, problem.message] };
}

/** What no plan shows: the state of the archiver and the link, and steps that fail when the operator executes them. */
function unplannedProblem({ conditions, backup, sites }: ClusterView): ExplainView['activity'] {
  const failure = conditions.find(({ reason }) =>
    ['ArchivingFailed', 'RestoreFailed', 'SiteFailing', 'ReconcileFailed'].includes(reason),
  );
  if (failure) return { reason: failure.reason, message: failure.message };
  if (sites?.message !== undefined && sites.state !== 'Stopped') return { reason: sites.state, message: sites.message };
  return backup?.state === 'Starting' ? { reason: 'Starting', message: backup.message ?? 'the archiver is starting' } : null;
}

async function explainPlan(
  access: Access,
  stored: StoredStorageCluster,
  status: ClusterView,
  nowMs: number,
): Promise<ExplainView> {
  const parsed = parseStorageCluster(stored);
  if (!parsed.ok)
    return recordedView(status, true, [], [`the resource is invalid, so the operator ignores it: ${parsed.reason}`]);
  const { signal } = new AbortController();
  const operator = parsed.value.status?.operator;
  const operatorRunning =
    operator === undefined || (await isOperatorRunning(access.api, operator, nowMs, signal).catch(assumeRunning));
  if (hasNoMembers(parsed.value)) return recordedView(status, operatorRunning, [], []);
  if (hasShards(parsed.value))
    return recordedView(
      status,
      operatorRunning,
      [],
      ['the cluster has several shards; for their members, this is what the operator recorded'],
    );
  try {
    const { observation, planAt, missing } = await observeFirstShard(access, parsed.value, signal);
    const named = {
      namespace: status.namespace,
      name: status.name,
      operatorRunning,
      unseen: missing.map(permissionText),
      notes: [...status.notes, ...readNotes(status), ...versionNotes(status)],
    };
    const planned = plannedView(named, planAt(nowMs), status.blockedBy);
    // The operator calls the members directly, but kubectl needs the API server to reach them. So if none responds here, only the
    // operator knows their state.
    const running = observation.members.filter(({ pod }) => pod !== null);
    const silent = running.flatMap(({ node }) => (node.kind === 'silent' ? [node.reason] : []));
    if (silent[0] === undefined || silent.length < running.length || !operatorRunning || status.stale) return planned;
    const note = `your terminal can't reach the members through the API server (${silent[0]}); the operator recorded what it waits for`;
    return { ...recordedView(status, operatorRunning, planned.unseen, [note]), source: 'planned', steps: planned.steps };
  } catch (error) {
    if (!(error instanceof MissingPermissionError)) throw error;
    return recordedView(status, operatorRunning, [error.message], ['no plan available; this is what the operator recorded']);
  }
}

/** The Lease is in the operator's namespace, to which the users of a cluster usually have no access. */
function assumeRunning(error: unknown): true {
  if (!(error instanceof MissingPermissionError)) throw error;
  return true;
}

/** What to show without a plan: the condition Progressing and the blockers from the status. */
function recordedView(
  status: ClusterView,
  operatorRunning: boolean,
  unseen: readonly string[],
  notes: readonly string[],
): ExplainView {
  const progressing = status.conditions.find(({ type, status: value }) => type === 'Progressing' && value === 'True');
  return {
    namespace: status.namespace,
    name: status.name,
    source: 'recorded',
    operatorRunning,
    activity: progressing === undefined ? null : { reason: progressing.reason, message: progressing.message },
    steps: [],
    later: [],
    blockedBy: status.blockedBy,
    unseen,
    notes: [...status.notes, ...readNotes(status), ...notes],
  };
}

function restoreNotes({ restoreInPlace, restoreDrill }: ClusterView): readonly string[] {
  return [
    ...(restoreInPlace?.state === 'Refused' ? [`restore in place: ${restoreInPlaceText(restoreInPlace)}`] : []),
    ...(restoreDrill?.result === 'Failed' ? [`restore drill: ${drillText(restoreDrill)}`] : []),
  ];
}

/** Rule S22. */
function readNotes({ reads }: ClusterView): readonly string[] {
  if (reads === undefined) return [];
  return reads === 'Lease'
    ? [`members read under leases, so reads are up to date only if ${LEASE_ASSUMPTION}`]
    : ['spec.replication.reads is Lease, but the leader uses no lease: its pod is not updated yet'];
}

function versionNotes({ version }: ClusterView): readonly string[] {
  return version === null || version === BUILD_VERSION
    ? []
    : [`this plan is from version ${BUILD_VERSION}; the members run ${version}, and the operator may plan differently`];
}
