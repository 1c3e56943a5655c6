/** Tells the members their zones. The downward API can't: most versions of Kubernetes don't give it the labels of a node. */
import { answerOf } from '../observation.ts';
import type { Observation } from '../observation.ts';
import { proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import type { Step } from '../step.ts';

/** A member without a node causes no call, so a pod that comes back in the same zone costs none. */
export function planZones({ members, zones: zonesOfNodes }: Observation): Proposal {
  const placed = members.flatMap(({ name, pod }) =>
    pod?.nodeName ? [{ name, zone: zonesOfNodes?.get(pod.nodeName) || null }] : [],
  );
  const zones = placed.flatMap(({ name, zone }) => (zone === null ? [] : [{ name, zone }]));
  const steps = members.flatMap((member): readonly Step[] => {
    const status = answerOf(member);
    // Release 0.6.0 has neither this field nor the call.
    if (status?.zones === undefined || status.state === 'stopping') return [];
    const known = new Map(status.zones.map(({ name, zone }) => [name, zone]));
    const outdated = placed.find(({ name, zone }) => (known.get(name) ?? null) !== zone);
    if (outdated === undefined) return [];
    const because = `${outdated.name} runs ${outdated.zone === null ? 'on a node without a zone' : `in ${outdated.zone}`}`;
    return [{ type: 'tell-zones', member: member.name, zones, because }];
  });
  return proposal({ steps });
}
