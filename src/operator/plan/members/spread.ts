/**
 * Over how many nodes and zones the members are spread. The scheduler counts members that leave later, so those that stay can end up
 * together. With a required spread, such a member couldn't even restart.
 */
import type { Spread } from '../../../api/volume-change.ts';
import type { MemberObservation, Observation } from '../observation.ts';

function placeOf({ zones }: Observation, { pod }: MemberObservation, kind: keyof Spread): string | null {
  const node = pod?.nodeName ?? null;
  return kind === 'nodes' || node === null ? node : (zones?.get(node) ?? null);
}

/** The widest spread so far that `spec.replicas` members can have. */
export function widestSpread(observation: Observation, before: Spread | undefined): Spread {
  const widest = (kind: keyof Spread): number => {
    const places = new Set(observation.members.flatMap((member) => placeOf(observation, member, kind) ?? []));
    return Math.min(observation.shard.cluster.spec.replicas, Math.max(places.size, before?.[kind] ?? 0));
  };
  return { nodes: widest('nodes'), zones: widest('zones') };
}

/** The staying members in the fullest place, if they are known to be in fewer places than that. */
export function crowdedMembers(observation: Observation, spread: Spread): readonly MemberObservation[] {
  const staying = observation.members.filter(({ ordinal }) => ordinal < observation.shard.cluster.spec.replicas);
  for (const kind of ['zones', 'nodes'] as const) {
    const places = new Set(staying.map((member) => placeOf(observation, member, kind)));
    if (places.has(null) || places.size >= spread[kind]) continue;
    const groups = [...places].map((place) => staying.filter((member) => placeOf(observation, member, kind) === place));
    return groups.reduce((fullest, group) => (group.length > fullest.length ? group : fullest));
  }
  return [];
}
