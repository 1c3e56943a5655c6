/**
 * A manual recovery starts a new generation of the cluster without the operator (S5). Status follows a confirmed leader of a
 * higher generation. Members of a lower one are notified, permanently stops serving, and are replaced (replacing.ts). Reports from a
 * lower generation are ignored.
 */
import { generationFileName } from '../../../api/generation-file.ts';
import { FIRST_GENERATION, generationNumberIn, parseClusterId, sameGeneration } from '../../../base/ids.ts';
import type { Facts } from '../facts.ts';
import { answerOf } from '../observation.ts';
import type { MemberObservation } from '../observation.ts';
import { hasExistingData } from './past.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import { protocolInUse } from './protocol.ts';
import type { Step } from '../step.ts';

export function planGeneration(facts: Facts): Proposal {
  const { identity, observation } = facts;
  if (identity === null) return proposal({ steps: notifyOlder(facts) });
  const found = observation.leader?.status;
  if (!found || found.clusterId !== identity.clusterId || found.generation === null)
    return proposal({ steps: notifyOlder(facts) });
  const { clusterId, generation } = found;
  if (generation.number === identity.generation.number && !sameGeneration(generation, identity.generation)) {
    const message = `${found.name} leads generation ${generation.number} of cluster ${clusterId}, but a different recovery also created a generation with this number.`;
    return proposal({
      blockedBy: [gate('ForeignVolumes', found.name, message, 'Choose one of the two: see docs/guides/recover.md.')],
    });
  }
  if (generation.number <= identity.generation.number) return proposal({ steps: notifyOlder(facts) });
  const because = `cluster ${clusterId} was recovered manually: ${found.name} leads generation ${generation.number} (previous generation: ${identity.generation.number})`;
  const kept = (facts.shard.status.retainedVolumes ?? []).map((volume): Step => ({
    type: 'release-volume',
    kept: volume,
    keepForever: true,
    because,
  }));
  return proposal({
    steps: [...kept, ...retainOlderVolumes(facts), { type: 'record-identity', clusterId, generation, because }],
    activity: { reason: 'Starting', message: because },
    events: [{ type: 'Warning', reason: 'GenerationRaised', action: 'RecordIdentity', note: because }],
  });
}

/** Members read the announced generation when they start, so that an old majority can't serve before it is notified. */
export function planAnnouncement(facts: Facts): Proposal {
  const { generationFiles } = facts.observation;
  const clusterId = parseClusterId(facts.expectedClusterId);
  if (clusterId === null || generationFiles === undefined) return NOTHING;
  const announced = generationNumberIn(generationFiles[generationFileName(clusterId)]);
  const number = Math.max(facts.newestGeneration, FIRST_GENERATION.number);
  // `recover` writes the file too, and we may not have seen its claim yet. It is only lowered for members that are new or already serve.
  const mayLower = facts.leader !== null || (facts.identity === null && !hasExistingData(facts));
  if (announced === number || (announced > number && !mayLower)) return NOTHING;
  const because = `the cluster is at generation ${number}, and members of older ones must not serve`;
  return proposal({ steps: [{ type: 'announce-generation', clusterId, number, because }] });
}

/**
 * Volumes of the older generation may hold writes that the recovery lost, so they are kept until the user deletes them. This
 * happens before status names the new generation: a member that does not answer cannot report its generation later.
 */
export function retainOlderVolumes({ observation, shard }: Facts): readonly Step[] {
  // A restore in place has already replaced all volumes.
  if (shard.status.restoreInPlace?.state === 'Restoring') return [];
  const { leader, members } = observation;
  const generation = leader?.status.generation ?? null;
  if (leader === null || generation === null || generation.number <= FIRST_GENERATION.number) return [];
  const listed = leader.replication.committedConfiguration.members;
  return members.flatMap(({ name, claim }): Step[] => {
    if (claim === null || claim.volumeName === null || listed.some((member) => member.name === name)) return [];
    const because = `the volume of ${name} may have writes from before generation ${generation.number}, so it is kept`;
    return [{ type: 'retain-volume', volumeName: claim.volumeName, forGood: true, because }];
  });
}

/**
 * Generation of the member's volume if it is a lower one of this cluster; null otherwise, and while the member does not answer.
 */
export function olderGenerationOf({ expectedClusterId, newestGeneration }: Facts, member: MemberObservation): number | null {
  const status = answerOf(member);
  if (status?.clusterId !== expectedClusterId || status.generation === null) return null;
  return status.generation.number < newestGeneration ? status.generation.number : null;
}

function notifyOlder(facts: Facts): readonly Step[] {
  const { identity, expectedClusterId, newestGeneration } = facts;
  const clusterId = parseClusterId(expectedClusterId);
  if (clusterId === null) return [];
  const isRecorded = identity?.generation.number === newestGeneration;
  // A claim only has the number, and members compare nothing else.
  const generation = isRecorded ? identity.generation : { ...FIRST_GENERATION, number: newestGeneration };
  const protocol = protocolInUse(facts);
  return facts.observation.members.flatMap((member): Step[] => {
    const older = olderGenerationOf(facts, member);
    if (older === null || member.pod?.terminating !== false || answerOf(member)?.halt !== null) return [];
    const because = `${member.name} belongs to generation ${older}, but the cluster is at generation ${newestGeneration}, so it is stopped`;
    return [{ type: 'join-node', member: member.name, clusterId, generation, leader: null, protocol, because }];
  });
}
