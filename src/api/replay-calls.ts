/**
 * Calls with which an empty member replays a backup and its log for a restore, so that the archiver decodes no keys. For each old shard
 * that it needs: `begin`, the bytes of the backup and the log, `end`, and `head` until the answer is empty.
 *
 * The member keeps the keys. The head is the rest: a state with the settings and the S3 objects. The archiver adapts it to the new
 * cluster, and sends it back with `restoreState`.
 */
import * as z from 'zod';
import { SLOTS } from '../base/slots.ts';
import { memberId } from './identity.ts';
import type { DeepReadonly } from './schema.ts';

/** The member has no room for the replay, although the result may fit. */
export const REPLAY_TOO_LARGE = 'replay-too-large';
/** The bytes don't lead to the state that the archived members had. */
export const REPLAY_DAMAGED = 'replay-damaged';

const slot = z
  .int()
  .min(0)
  .max(SLOTS - 1);

export const replayRequest = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('begin'),
    memberId: memberId(),
    /** The `crc32` of the replay whose keys stay; null to start over. */
    after: z.int().nullable(),
    /** These three describe the backup. */
    index: z.int().min(0),
    stateHash: z.string(),
    bytes: z.int().min(0),
  }),
  z.object({
    type: z.literal('end'),
    memberId: memberId(),
    /** Of all bytes, starting from `after`. */
    crc32: z.int(),
    /** The keys to keep. */
    slots: z.array(z.object({ first: slot, last: slot })),
    keepsEtcd: z.boolean(),
  }),
  z.object({ type: z.literal('head'), memberId: memberId() }),
]);
export type ReplayRequest = DeepReadonly<z.output<typeof replayRequest>>;

/**
 * The query of the URL; the body has the bytes. A backup is an encoded state. In the log, each entry is a length of 4 bytes, followed by
 * the state hash after the entry as a text, and the payload.
 */
export const replayBytesRequest = z.object({
  memberId: memberId(),
  type: z.enum(['backup', 'log']),
  /** Counted over both types. */
  offset: z.coerce.number().int().min(0),
});
export type ReplayBytesRequest = DeepReadonly<z.output<typeof replayBytesRequest>>;

export const REPLAY_BYTES_MAX = 1024 * 1024;
