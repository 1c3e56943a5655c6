/** S20: status may only report what members answered in the same pass, and only if it was true at that time. */
import { field } from '../support/model-api.ts';
import { textOf } from './scene.ts';

/** What was true about a member when it answered the operator in this pass. */
export interface MemberAnswer {
  readonly name: string;
  /** Whether it was running and listed as a voter in the committed configuration. */
  readonly isVoter: boolean;
  readonly isLeader: boolean;
  /** Whether a majority of the committed configuration's voters was running. */
  readonly isQuorumThere: boolean;
}

/**
 * @param status as stored after the write
 * @param heard the members that answered in this pass, by name
 */
export function checkStatus(
  status: unknown,
  replicas: number,
  cluster: string,
  heard: ReadonlyMap<string, MemberAnswer>,
): string | null {
  const said = (type: string): unknown => {
    const conditions = field(status, 'conditions');
    return Array.isArray(conditions)
      ? field(
          conditions.find((each) => field(each, 'type') === type),
          'status',
        )
      : undefined;
  };
  const shards = Number(field(status, 'sharding.shards') ?? 1);
  const asked = Array.from(
    { length: shards * replicas },
    (_, at) => `${cluster}-shard-${Math.floor(at / replicas)}-${at % replicas}`,
  );
  const takingPart = asked.filter((name) => heard.get(name)?.isVoter === true);
  if (said('Ready') === 'True' && takingPart.length < asked.length) {
    const lacking = asked.filter((name) => !takingPart.includes(name));
    return `S20: Ready is True, although ${lacking.join(', ')} did not answer as a voter in this reconcile`;
  }
  const ready = Number(textOf(field(status, 'ready')).split('/')[0]);
  const voters = [...heard.values()].filter(({ isVoter }) => isVoter).length;
  if (ready > voters) return `S20: ${textOf(field(status, 'ready'))} ready, but only ${voters} answered`;
  if (said('QuorumAvailable') === 'True' && ![...heard.values()].some(({ isQuorumThere }) => isQuorumThere))
    return 'S20: QuorumAvailable is True, although there was no quorum whenever a member answered';
  const leader = field(status, 'leader');
  if (typeof leader === 'string' && heard.get(leader)?.isLeader !== true)
    return `S20: ${leader} is reported as leader, but was not leading when it answered`;
  return null;
}
