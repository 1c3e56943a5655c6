/** The status of each member, from its pod, its own report and the leader's. Without an answer, it is `Unknown` (S20). */
import { MEMBERS_MAX } from '../../api/storage-cluster.ts';
import type { MemberRole, MemberStatus } from '../../api/storage-cluster.ts';
import { discardedWrites } from '../plan/members/discarded-writes.ts';
import { volumeUidToRecord } from '../plan/members/evidence.ts';
import type { Facts } from '../plan/facts.ts';
import { answerOf } from '../plan/observation.ts';
import type { MemberObservation } from '../plan/observation.ts';
import { truncate } from './text.ts';
import { catchUpText } from '../../api/catch-up-text.ts';
import { damageOf, damagesFound } from '../plan/members/disk-damage.ts';

const MESSAGE_CHARACTERS_MAX = 1024;
const SLOWED_UNTIL = {
  memory: 'all members have enough memory',
  cooling: 'the compression of data has caught up',
  'catch-up': 'a member has caught up',
} as const;

/** Members that have a pod, are desired, or are listed. A leftover claim alone is not a member. */
export function memberStatuses(facts: Facts): readonly MemberStatus[] {
  const listed = new Set((facts.configuration?.members ?? []).map(({ name }) => name));
  return facts.observation.members
    .filter(
      ({ name, ordinal, pod }) => pod !== null || listed.has(name) || (ordinal < facts.target && !facts.cluster.spec.hibernate),
    )
    .slice(0, MEMBERS_MAX)
    .map((member) => memberStatus(facts, member));
}

function memberStatus(facts: Facts, member: MemberObservation): MemberStatus {
  const status = answerOf(member);
  const memberId = status?.memberId ?? facts.configuration?.members.find(({ name }) => name === member.name)?.id;
  const lag = lagOf(facts, member);
  const volumeUid = memberId === undefined ? null : volumeUidToRecord(facts, member, memberId);
  const message = messageOf(facts, member);
  const discarded = discardedWrites(member);
  const damages = damagesFound(facts, member);
  return {
    name: member.name,
    ...(memberId === undefined ? {} : { memberId }),
    role: roleOf(facts, member),
    ready: member.pod?.ready === true && !member.pod.terminating,
    ...(status === null ? {} : { version: truncate(status.version, 64) }),
    ...(lag === null ? {} : { lag }),
    ...(discarded === 0 ? {} : { discardedWrites: discarded }),
    ...(damages === 0 ? {} : { damagesFound: damages }),
    ...(member.pod?.nodeName ? { node: member.pod.nodeName } : {}),
    ...(volumeUid === null ? {} : { volumeUid }),
    ...(member.claim?.capacity ? { volumeSize: truncate(member.claim.capacity, 64) } : {}),
    ...(message === null ? {} : { message: truncate(message, MESSAGE_CHARACTERS_MAX) }),
  };
}

/** Only a confirmed leader is shown as leader. Without one, a member's own report makes it a follower or learner at most. */
function roleOf(facts: Facts, member: MemberObservation): MemberRole {
  const status = answerOf(member);
  if (status === null) return 'Unknown';
  const { leader } = facts;
  const configuration = leader?.replication.committedConfiguration ?? status.replication?.committedConfiguration;
  const listed = configuration?.members.find(({ id }) => id === status.memberId);
  if (listed === undefined || (leader === null && status.state !== 'member')) return 'NonMember';
  if (listed.role === 'learner') return 'Learner';
  return leader?.member.id === status.memberId ? 'Leader' : 'Follower';
}

/**
 * Entries behind the leader: 0 while caught up according to the leader, else rounded up to a power of ten, so that client writes
 * do not cause status writes (S20). Null if unknown.
 */
function lagOf(facts: Facts, member: MemberObservation): number | null {
  const { leader } = facts;
  const id = answerOf(member)?.memberId;
  if (leader === null || id === undefined) return null;
  if (id === leader.member.id) return 0;
  const progress = leader.replication.progress.find((candidate) => candidate.id === id);
  if (progress === undefined) return null;
  return progress.caughtUp ? 0 : coarse(leader.replication.lastIndex - progress.matchIndex);
}

export function coarse(entries: number): number {
  let step = 10;
  while (step < entries) step *= 10;
  return step;
}

/** Uses constant text where the original message changes with each attempt. */
function messageOf(facts: Facts, member: MemberObservation): string | null {
  const { pod } = member;
  const status = answerOf(member);
  if (facts.cluster.spec.hibernate && pod === null) return null;
  if (pod === null) return 'has no pod';
  if (pod.terminating) return 'is terminating';
  if (pod.problem !== null && status === null) return `${pod.problem.kind}: ${pod.problem.message}`;
  if (status === null) return 'does not answer';
  if (status.halt !== null) return `${status.halt.reason}: ${status.halt.message}`;
  if (pod.sidecarProblem !== undefined) return pod.sidecarProblem;
  const damage = damageOf(member);
  if (damage !== null) return damage;
  if (status.writesStopped) return `cannot write: ${status.writesStopped}`;
  const catchUp = facts.leader?.replication.progress.find(({ id }) => id === status.memberId)?.catchUp ?? status.catchUp;
  if (catchUp) return catchUpText(catchUp);
  if (status.full !== 'no')
    return `${status.isLimitedByVolume === true ? 'disk' : status.full} full: writes that add data are rejected`;
  const { role, writeLimit } = status.replication ?? {};
  if (role === 'leader' && writeLimit?.reason) return `writes are slowed until ${SLOWED_UNTIL[writeLimit.reason]}`;
  if (status.asideFolder !== null) return `an older data folder is kept on its volume: ${status.asideFolder}`;
  return null;
}
