/** The resources of an archiver or a link: what the user has chosen, and otherwise defaults that follow from those of a member. */
import * as z from 'zod';
import { COMPANION_REQUESTS } from '../../api/companion-resources.ts';
import type { CompanionResources } from '../../api/companion-resources.ts';
import { compareQuantities } from '../../api/quantity.ts';
import { jsonOrText } from '../../base/json.ts';
import type { PodTemplateSpec } from '../../system/kubernetes/objects.ts';

/** On the pod: the resources of a member from which its defaults follow. */
export const SIZED_FOR_ANNOTATION = 'quorate.io/sized-for';
/** More memory doesn't let a member accept longer commands. */
const MEMORY_FOR_LONGEST_COMMAND = '4Gi';

const quantities = z
  .record(
    z.string(),
    z.string().refine((text) => compareQuantities(text, '0') !== null),
  )
  .optional();
const memberResources = z.object({ requests: quantities, limits: quantities });
export type MemberResources = Readonly<z.output<typeof memberResources>>;

/**
 * A new pod has to load all data again. So it only follows a resize of the members with its next image, or if they now accept values
 * that it has no memory for.
 */
export function sizedFor(
  { image, resources = {} }: { readonly image?: string | undefined; readonly resources?: MemberResources | undefined },
  current: PodTemplateSpec,
): MemberResources {
  const before = memberResources.safeParse(jsonOrText(current.metadata?.annotations?.[SIZED_FOR_ANNOTATION] ?? '')).data;
  if (before === undefined || current.spec?.containers[0]?.image !== image) return resources;
  const has = (memory = ''): boolean => (compareQuantities(before.limits?.['memory'] ?? '', memory) ?? -1) >= 0;
  return has(resources.limits?.['memory']) || has(MEMORY_FOR_LONGEST_COMMAND) ? before : resources;
}

type Quantities = Readonly<Record<string, string>>;
type Resources = Readonly<Record<'requests' | 'limits', Quantities>>;

/** A default gives way to what the user has chosen, so that no request exceeds its limit. */
export function resourcesOf(member: MemberResources, chosen: CompanionResources): Resources {
  const [requests, limits]: [Record<string, string>, Record<string, string>] = [{}, {}];
  const sorted = (...all: readonly (string | undefined)[]): string[] =>
    all.flatMap((each) => each ?? []).sort((left, right) => compareQuantities(left, right) ?? 0);
  const small: Quantities = COMPANION_REQUESTS;
  for (const name of ['cpu', 'memory', 'ephemeral-storage'] as const) {
    // What suits a member, which writes nothing there, would get this pod evicted.
    const inherited = name === 'ephemeral-storage' ? {} : member;
    const usual = sorted(inherited.requests?.[name], small[name])[0];
    const request = chosen.requests?.[name] ?? (usual && sorted(usual, chosen.limits?.[name])[0]);
    const limit = chosen.limits?.[name] ?? (inherited.limits?.[name] && sorted(request, inherited.limits[name]).at(-1));
    if (request !== undefined) requests[name] = request;
    if (limit !== undefined) limits[name] = limit;
  }
  return { requests, limits };
}
