/** Recovers a StorageCluster: its members report their data through the API server, and the best one recovers itself. */
import { generationPatch } from '../../api/generation-file.ts';
import type { NodeStatus } from '../../api/node-status.ts';
import { LABELS, parseStatus } from '../../api/storage-cluster.ts';
import { errorMessage } from '../../base/error-message.ts';
import { generationNumberIn } from '../../base/ids.ts';
import type { JsonObject } from '../../base/json.ts';
import { CLAIMS, SECRETS, STORAGE_SHARDS } from '../../system/kubernetes/resources.ts';
import { claimName, ordinalOfClaim, shardNamed, statefulSetName } from '../../operator/render/names.ts';
import { tlsSecretName } from '../../operator/render/tls.ts';
import type { NodeAnswers } from '../../operator/observe/nodes.ts';
import { emptyFolder } from '../../backup/recovery/folder-report.ts';
import type { FolderReport } from '../../backup/recovery/folder-report.ts';
import { chooseFolder } from '../../backup/recovery/judge.ts';
import { CommandError, EXIT_FAILED, EXIT_NOT_FOUND } from '../../system/command.ts';
import type { Access } from './access.ts';
import { queryMembers } from './look.ts';
import { MemberAdmin } from './member-admin.ts';
import { clusterView } from './view/cluster-view.ts';
import type { RemainingMembers } from '../../backup/recovery/remaining-folders.ts';

/** @throws CommandError if a member leads with a quorum, or if no member answers */
export async function remainingMembers(
  access: Access,
  cluster: string,
  shard: number,
  warn: (message: string) => void,
): Promise<RemainingMembers> {
  const stored = await access.resolveCluster(cluster);
  const { metadata } = stored;
  const { name } = metadata;
  const key = { namespace: access.namespace, name: statefulSetName(shardNamed(name, shard)) };
  const holder = shard === 0 ? stored : await access.api.find(STORAGE_SHARDS, key);
  if (holder === null) throw new CommandError(EXIT_NOT_FOUND, `${name} has no shard ${shard}`);
  const isSharded = shard > 0 || clusterView(stored, access.clock.wallMs()).sharding !== undefined;
  const group = isSharded ? `shard ${shard} of ${name}` : name;
  const recorded = parseStatus(holder.status);
  if (!recorded.ok) throw new CommandError(EXIT_FAILED, `the status of ${name} cannot be read: ${recorded.reason}`);
  // The member that was recovered last may be down, and the others may not know of it yet (rule S5).
  const claims = await access.all(CLAIMS, metadata.namespace ?? null, `${LABELS.cluster}=${name}`);
  const generations = claims
    .filter((claim) => ordinalOfClaim(shardNamed(name, shard), claim.metadata.name) !== null)
    .map(({ metadata: { labels } }) => generationNumberIn(labels?.[LABELS.generation]));
  const newestGeneration = Math.max(recorded.value.generation?.number ?? 0, ...generations);
  const query = async (): Promise<NodeAnswers['nodes']> => {
    const pods = await access.pods(name, shard);
    const { leader, nodes } = await queryMembers(access.proxy, pods, new AbortController().signal);
    if (leader !== null)
      throw new CommandError(
        EXIT_FAILED,
        `${group} still has a quorum: ${leader.member.name} is the leader${group === name ? '' : '; --shard selects another shard'}`,
      );
    return nodes;
  };
  const nodes = await query();
  const running = answering(nodes);
  if (running.length === 0)
    throw new CommandError(
      EXIT_FAILED,
      `no member of ${group} responds, but at least one must be running: ${noAnswerReason(nodes)}`,
    );
  const admin = await MemberAdmin.of(access, name);
  return {
    next: `The operator replaces the other members; see \`kubectl quorate status ${name} --watch\`.`,
    inspect: async (options) => {
      const reports: FolderReport[] = [];
      for (const [member, status] of running) {
        if (isEmpty(status)) {
          reports.push(emptyFolder(member, status.memberId));
          continue;
        }
        const report = await admin.folder(member);
        if (!report.ok) throw new CommandError(EXIT_FAILED, `failed to inspect the data of ${member}: ${report.reason.message}`);
        reports.push(report.value);
      }
      return { reports, verdict: chooseFolder(reports, { ...options, newestGeneration }) };
    },
    recover: async ({ best, dropped }, { acceptsDamage }) => {
      // The other members may have come back while the user was deciding.
      const holders = answering(await query()).filter(([, status]) => !isEmpty(status));
      const [returned] = holders.find(([, { memberId }]) => running.every(([, seen]) => seen.memberId !== memberId)) ?? [];
      if (returned !== undefined)
        throw new CommandError(
          EXIT_FAILED,
          `${returned} has come back, and may have newer data; nothing was changed, so run the command again`,
        );
      const { path, clusterId } = best.folder;
      const survivors = holders.flatMap(([member, { memberId }]) => (member === path ? [] : [{ id: memberId, name: member }]));
      const request = { clusterId, last: best.facts.last, dropped, acceptsDamage, quorumIsLost: true, survivors };
      const answer = await admin.recover(path, request);
      if (answer.ok) {
        const { number } = answer.value.generation;
        try {
          await labelClaim(access, path, number);
        } finally {
          await announce(access, name, generationPatch(clusterId, number), warn);
        }
        return answer.value;
      }
      const { kind, message } = answer.reason;
      const outcome =
        kind === 'refused' ? 'nothing was changed' : `run \`kubectl quorate members ${name}\` to check whether it did`;
      throw new CommandError(EXIT_FAILED, `failed to recover ${path}: ${message}; ${outcome}`);
    },
  };
}

function answering(nodes: NodeAnswers['nodes']): readonly (readonly [string, NodeStatus])[] {
  return [...nodes].flatMap(([member, node]) => (node.kind === 'answered' ? [[member, node.status] as const] : []));
}

/** The operator may delete such a pod at any moment, to give it back its old volume. So a recovery must not depend on it. */
function isEmpty({ clusterId, halt }: NodeStatus): boolean {
  return clusterId === null && halt === null;
}

/** The operator does this too, so a user may lack the permission. */
async function announce(
  { api, namespace }: Access,
  cluster: string,
  patch: JsonObject,
  warn: (message: string) => void,
): Promise<void> {
  try {
    await api.mergePatch(SECRETS, { namespace, name: tlsSecretName(cluster, 'members-tls') }, patch);
  } catch (error) {
    warn(`old members that start could serve until the operator has seen the recovery: ${errorMessage(error)}`);
  }
}

/**
 * Without an operator, nothing else would record the new generation. If the other members came back first, they would serve again, and
 * the operator would replace the recovered member (rule S5).
 */
async function labelClaim({ api, namespace }: Access, member: string, generation: number): Promise<void> {
  const name = claimName(member);
  const labels = { [LABELS.generation]: String(generation) };
  try {
    await api.mergePatch(CLAIMS, { namespace, name }, { metadata: { labels } });
  } catch (error) {
    const command = `kubectl -n ${namespace} label pvc ${name} --overwrite ${LABELS.generation}=${generation}`;
    const message = `${member} has recovered, but its claim could not be labelled: ${errorMessage(error)}. Run this before other members start: ${command}`;
    throw new CommandError(EXIT_FAILED, message, { cause: error });
  }
}

function noAnswerReason(nodes: NodeAnswers['nodes']): string {
  const reasons = [...nodes].map(([member, node]) => `${member}: ${node.kind === 'silent' ? node.reason : 'it has no address'}`);
  return reasons.length === 0 ? 'it has no pods' : reasons.join('; ');
}
