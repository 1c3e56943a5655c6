/** The zone in which leaders should run, and the operator's record of it. */
import * as z from 'zod';
import { field } from './schema.ts';
import type { DeepReadonly } from './schema.ts';

export const preferredLeaderZoneField = field(
  z
    .string()
    .max(63)
    .regex(/^[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$/)
    .optional(),
  "Zone in which the leader of each shard should run, as in the nodes' label topology.kubernetes.io/zone. The operator transfers leadership to a healthy member there while nothing else is changing. Failovers ignore it, and a change restarts no member.",
);

const leaderZoneSchema = z.object({
  zone: field(z.string().max(63), 'The preferred zone.'),
  state: field(
    z.enum(['Met', 'Waiting', 'Blocked']),
    'Met: the last confirmed leader runs there. Waiting: a member there can take over. Blocked: none can.',
  ),
  since: field(z.iso.datetime({ offset: true }), 'When this state began. An election restarts the state Waiting.', {
    format: 'date-time',
  }),
  attempts: field(z.int().min(0), 'Recent transfers to this zone. Each one makes the pause before the next one longer.', {
    format: 'int32',
  }),
  notBefore: field(z.iso.datetime({ offset: true }).optional(), 'The end of that pause.', { format: 'date-time' }),
});
export type LeaderZoneStatus = DeepReadonly<z.output<typeof leaderZoneSchema>>;

export const leaderZoneStatusField = field(
  leaderZoneSchema.optional(),
  'Whether the leader of this shard runs in spec.replication.preferredLeaderZone.',
);

export const leaderZoneWarningField = field(
  z.string().max(1024).optional(),
  'Present while a leader runs outside of spec.replication.preferredLeaderZone, and says why.',
);
