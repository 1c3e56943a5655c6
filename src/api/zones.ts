/** The availability zones of members. Clients use them to read from a member nearby. */
import * as z from 'zod';
import type { DeepReadonly } from './schema.ts';
import { boundedList, printableText } from './untrusted.ts';

/** What Kubernetes allows as the value of a label. */
export const ZONE_NAME = /^[A-Za-z0-9]([-\w.]{0,61}[A-Za-z0-9])?$/;
export const zoneName = z.string().regex(ZONE_NAME);

/** The most pods of one shard that the operator observes. */
const MEMBERS_MAX = 64;

export const zoneList = boundedList(z.object({ name: printableText, zone: zoneName }), MEMBERS_MAX);
export type ZoneList = DeepReadonly<z.output<typeof zoneList>>;

/** Sent to every member: the zones of the members of its shard, including its own. It replaces the previous list. */
export const zonesRequest = z.object({ zones: zoneList });
export type ZonesRequest = DeepReadonly<z.output<typeof zonesRequest>>;
