/** After a restore or recovery, the leader rejects writes until a majority of `spec.replicas` has the data (S37). */
import { belongsTo, quorumOf, votersOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { answerOf } from '../observation.ts';
import { NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import type { Step } from '../step.ts';

/** Learners get the number too, because they may lead before the wait is over. */
export function planVotersWait(facts: Facts): Proposal {
  const { leader, identity, cluster, observation } = facts;
  if (leader === null || identity === null) return NOTHING;
  const planned = quorumOf(cluster.spec.replicas);
  const votersMin = isWaiting(facts) && voterCount(facts) < planned ? planned : 0;
  const because =
    votersMin === 0
      ? 'a majority of the members has the data'
      : `spec.replicas is ${cluster.spec.replicas}, and fewer have the data`;
  const steps = observation.members.flatMap((member): readonly Step[] => {
    const status = answerOf(member);
    const isToBeTold = status?.state === 'member' && belongsTo(identity, status) && (status.votersMin ?? votersMin) !== votersMin;
    return isToBeTold ? [{ type: 'await-voters', member: member.name, votersMin, because }] : [];
  });
  return proposal({ steps });
}

/** Otherwise a promotion could end the wait too early. */
export function isEveryMemberTold(facts: Facts): boolean {
  return !isWaiting(facts) || planVotersWait(facts).steps.length === 0;
}

/** Null unless the leader rejects writes for this reason. */
export function votersWaitText(facts: Facts): string | null {
  if (!isWaiting(facts)) return null;
  const { replicas } = facts.cluster.spec;
  const [count, planned] = [voterCount(facts), quorumOf(replicas)];
  if (count >= planned) return 'Clients can read, and writes are about to resume.';
  return (
    `Clients can read, but writes are rejected until ${planned} of ${replicas} members have the data (now ${count}). ` +
    'To accept writes with fewer copies, lower spec.replicas.'
  );
}

function isWaiting(facts: Facts): boolean {
  return voterCount(facts) < (facts.leader?.status.votersMin ?? 0);
}

function voterCount({ leader }: Facts): number {
  return leader === null ? 0 : votersOf(leader.replication.committedConfiguration).length;
}
