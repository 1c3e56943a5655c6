/** Changes to a cluster that a user asks for: a transfer of leadership and a restart. */
import type { ConfirmedLeader } from '../../operator/plan/observation.ts';
import type { NodeFailure } from '../../operator/observe/node-client.ts';
import { CommandError, EXIT_FAILED, EXIT_NOT_FOUND, EXIT_UNREACHABLE, UsageError } from '../../system/command.ts';
import type { Access } from './access.ts';
import { queryMembers } from './look.ts';
import { MemberAdmin } from './member-admin.ts';
import { shardOfMember } from '../../operator/render/names.ts';
import { parseStorageCluster } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { STORAGE_CLUSTERS } from '../../system/kubernetes/resources.ts';

/** Returns the name of the member's cluster. @throws UsageError */
export function clusterOfMember(member: string): string {
  const cluster = /^(.+)-shard-\d+-\d+$/.exec(member)?.[1];
  if (cluster === undefined) throw new UsageError(`MEMBER must be a name like orders-shard-0-1 (got ${member})`);
  return cluster;
}

export async function promote(access: Access, member: string): Promise<string> {
  const { metadata } = await access.cluster(clusterOfMember(member));
  const shard = shardOfMember(metadata.name, member) ?? 0;
  const group = shard === 0 ? metadata.name : `shard ${shard} of ${metadata.name}`;
  const pods = await access.pods(metadata.name, shard);
  const { leader } = await queryMembers(access.proxy, pods, new AbortController().signal);
  if (leader === null) {
    throw new CommandError(EXIT_FAILED, `${group} has no leader with a quorum; see \`kubectl quorate status ${metadata.name}\``);
  }
  const id = voterNamed(leader, member, group);
  if (id === leader.member.id) return `${member} is already the leader of ${group}`;
  const admin = await MemberAdmin.of(access, metadata.name);
  const answer = await admin.transferLeadership(leader.member.name, { to: id });
  if (!answer.ok) throw failureOf(answer.reason, leader.member.name, member);
  return `${member} is now the leader of ${group}; the previous leader was ${leader.member.name}`;
}

function voterNamed({ replication }: ConfirmedLeader, name: string, cluster: string) {
  const { members } = replication.committedConfiguration;
  const found = members.find((member) => member.name === name);
  if (found === undefined) {
    const names = members.map((member) => member.name).join(', ');
    throw new CommandError(EXIT_NOT_FOUND, `${cluster} has no member ${name}; its members are ${names}`);
  }
  if (found.role !== 'voter') {
    throw new CommandError(EXIT_FAILED, `${name} is a learner and cannot lead until it is a voter`);
  }
  return found.id;
}

function failureOf(failure: NodeFailure, leader: string, member: string): CommandError {
  if (failure.kind === 'unreachable') {
    const what = `no answer from ${leader} (${failure.message}); run \`kubectl quorate members\` to check whether ${member} is the leader now`;
    return new CommandError(EXIT_UNREACHABLE, what);
  }
  return new CommandError(EXIT_FAILED, `${leader} rejected the request: ${failure.message} (${failure.code})`);
}

/** `kubectl rollout restart` sets the same annotation. */
export const RESTARTED_ANNOTATION = 'kubectl.kubernetes.io/restartedAt';

interface RequestedRestart {
  readonly name: string;
  /** Generation of the changed spec. */
  readonly generation: number;
}

export async function requestRestart(access: Access, name: string, nowMs: number): Promise<RequestedRestart> {
  const stored = await access.resolveCluster(name);
  const parsed = parseStorageCluster(stored);
  if (!parsed.ok) throw new CommandError(EXIT_FAILED, `${stored.metadata.name} is invalid: ${parsed.reason}`);
  const hindrance = blockerOf(parsed.value);
  if (hindrance !== null) throw new CommandError(EXIT_FAILED, hindrance);
  const annotations = { [RESTARTED_ANNOTATION]: new Date(nowMs).toISOString() };
  const patch = { metadata: { uid: stored.metadata.uid }, spec: { podTemplate: { metadata: { annotations } } } };
  const key = { namespace: access.namespace, name: stored.metadata.name };
  const changed = await access.api.mergePatch(STORAGE_CLUSTERS, key, patch);
  return { name: stored.metadata.name, generation: changed.metadata.generation ?? 0 };
}

/** Why the operator would not restart the members, or null. */
function blockerOf({ metadata, spec }: StorageCluster): string | null {
  const { name } = metadata;
  if (spec.paused) return `spec.paused stops the operator from changing ${name}; unset it first`;
  if (spec.hibernate) return `${name} is hibernating and has no pods`;
  if (spec.update.strategy === 'Paused') return `updates of ${name} are paused; set spec.update.strategy to Rolling first`;
  if (spec.update.strategy === 'OnDelete') {
    return `${name} has spec.update.strategy OnDelete; delete its pods one by one, the leader last`;
  }
  return null;
}
