/** Tells users of damage on a member's disk. The status keeps the count, so that there is one event even if the repair was quick. */
import type { DamageReport } from '../../../api/node-status.ts';
import type { Facts } from '../facts.ts';
import { answerOf } from '../observation.ts';
import type { MemberObservation } from '../observation.ts';
import { proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';

const STEPS: Readonly<Record<DamageReport['step'], string>> = {
  waiting: 'its repair waits for its turn, or for the members that are down',
  repairing: 'it is being repaired',
  'no-intact-member':
    'no intact member exists; unless the members can combine their data, restore a backup, or give up the damaged keys as in the runbook QuorateDiskDamaged',
};

/** Since its start. A member that is being repaired doesn't report the count. */
export function damagesFound({ shard }: Facts, member: MemberObservation): number {
  return (
    answerOf(member)?.scrub?.damagesFound ?? shard.status.members?.find(({ name }) => name === member.name)?.damagesFound ?? 0
  );
}

/** Null unless it has damage now. */
export function damageOf(member: MemberObservation): string | null {
  const { damage, scrub } = answerOf(member) ?? {};
  return damage ? `${damage.message}; ${STEPS[damage.step]}` : (scrub?.damaged ?? null);
}

export function planDiskDamage(facts: Facts): Proposal {
  const known = new Map(facts.shard.status.members?.map(({ name, damagesFound: count = 0 }) => [name, count]));
  const events = facts.observation.members.flatMap((member) => {
    if (damagesFound(facts, member) <= (known.get(member.name) ?? 0)) return [];
    const note = `${member.name} has found damage on its disk: ${damageOf(member) ?? 'it is already repaired'}.`;
    return [{ type: 'Warning', reason: 'DiskDamaged', action: 'CheckDisk', note } as const];
  });
  return proposal({ events });
}
