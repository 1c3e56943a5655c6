/**
 * Admin calls of a storage node: `POST` with a JSON body and `Authorization: Bearer <token>`, or the token in
 * `ADMIN_TOKEN_HEADER`. The response is 200 with a JSON body, or an `AdminRefusal` with status 401 (token), 400 (body), 409
 * (rejected: nothing was done) or 503 (timeout: read the status before you retry).
 */
import * as z from 'zod';
import { clusterId, generation, memberId } from './identity.ts';
import { nodeMember } from './node-status.ts';
import { PROTOCOL_NAMES } from '../base/protocol-name.ts';
import type { DeepReadonly } from './schema.ts';
import { directoryRequest } from './shards.ts';
import { printableText } from './untrusted.ts';

export const ADMIN_PATHS = {
  bootstrap: '/admin/bootstrap',
  join: '/admin/join',
  changeConfiguration: '/admin/configuration',
  transferLeadership: '/admin/transfer-leadership',
  raiseFeatureLevel: '/admin/feature-level',
  setTimeBack: '/admin/set-time-back',
  podGone: '/admin/pod-gone',
  /** `GET`: what the member's data folder contains, to decide how to recover from the loss of a quorum. */
  folder: '/admin/folder',
  recover: '/admin/recover',
  /** `GET`: a copy of the state as a file (`quorate snapshot save`), with everything that was acknowledged before the call. */
  snapshot: '/admin/snapshot',
  log: '/admin/log',
  chunk: '/admin/chunk',
  keepGarbage: '/admin/keep-garbage',
  restoreChunk: '/admin/restore-chunk',
  restoreData: '/admin/restore-data',
  restoreState: '/admin/restore-state',
  /** These two are described in replay-calls.ts. */
  restoreReplay: '/admin/restore-replay',
  restoreReplayBytes: '/admin/restore-replay-bytes',
  restore: '/admin/restore',
  freeze: '/admin/freeze',
  awaitVoters: '/admin/await-voters',
  /** Described in zones.ts. */
  zones: '/admin/zones',
  check: '/admin/check',
  giveUp: '/admin/give-up-damaged-keys',
  emptyShard: '/admin/empty-shard',
  /** These three are described in shards.ts. */
  directory: '/admin/directory',
  moveSlots: '/admin/move-slots',
  cancelMove: '/admin/cancel-move',
  assignSlots: '/admin/assign-slots',
  /** These three are described in site-calls.ts. */
  site: '/admin/site',
  siteChunks: '/admin/site-chunks',
  siteChunk: '/admin/site-chunk',
  stop: '/admin/stop',
} as const;

/**
 * Contains the bare token, as an alternative to `Authorization`: the API server's proxy to pods drops that header, but forwards
 * this one.
 */
export const ADMIN_TOKEN_HEADER = 'quorate-admin-token';

/** Headers of a snapshot: its last entry, and the state hash that the member had there. */
export const SNAPSHOT_HEADERS = { index: 'quorate-index', stateHash: 'quorate-state-hash' } as const;
/** With `digest=true`, the digest of its content follows it, from release 0.6.0 and feature level 4 on (rule S33). */
export const DIGEST_TRAILER = 'quorate-digest';

const name = z.string().min(1).max(253);
const peer = z.object({ id: memberId(), name });
/** The replication protocol of the cluster. If absent, a new node uses the one in its configuration. */
const protocol = z.enum(PROTOCOL_NAMES).optional();

/**
 * Creates a cluster. A node durably accepts one list of initial members: the same request again returns 200, a different one 409
 * (S6). The lists must be equal on all initial members.
 */
export const bootstrapRequest = z.object({
  clusterId: clusterId(),
  generation,
  epoch: z.int().positive(),
  /** All are voters; the list must contain this node's id. */
  members: z
    .array(peer)
    .min(1)
    .max(16)
    .refine((members) => new Set(members.map(({ id }) => id)).size === members.length, 'IDs must be unique')
    .refine((members) => new Set(members.map((member) => member.name)).size === members.length, 'names must be unique'),
  protocol,
  /** The feature level to start with (S16). A new shard gets that of its cluster. If absent, it is `NEW_CLUSTER_FEATURE_LEVEL`. */
  featureLevel: z.int().positive().optional(),
});
export type BootstrapRequest = DeepReadonly<z.output<typeof bootstrapRequest>>;

/**
 * Tells a new node which cluster it belongs to; it then waits for the leader to contact it (S6). A node that already belongs to
 * this cluster asks `leader` whether it was removed, because all peers that it knows may be gone (S3).
 */
export const joinRequest = z.object({
  clusterId: clusterId(),
  generation,
  /** Null or absent if no leader is known. */
  leader: peer.nullable().default(null),
  protocol,
});
export type JoinRequest = DeepReadonly<z.output<typeof joinRequest>>;

/** Only one change at a time: either to one member or to the protocol (S1). */
const configurationChange = z.discriminatedUnion('type', [
  z.object({ type: z.literal('add-learner'), id: memberId(), name }),
  z.object({ type: z.literal('promote'), id: memberId() }),
  z.object({ type: z.literal('remove'), id: memberId() }),
  /** The members stay the same, but replicate with another protocol from this entry on (S23). */
  z.object({ type: z.literal('switch-protocol'), protocol: z.enum(PROTOCOL_NAMES) }),
]);
export type ConfigurationChange = DeepReadonly<z.output<typeof configurationChange>>;

/** Sent to the leader, which responds once the change is committed. */
export const changeConfigurationRequest = z.object({
  change: configurationChange,
  /** Compare-and-set: the index of the configuration that the change is based on (S1). */
  expectedIndex: z.int().min(0),
  /** Removes the member even if chunks of objects then lack copies (S26). */
  ignoresChunkCopies: z.boolean().optional(),
});
export type ChangeConfigurationRequest = DeepReadonly<z.output<typeof changeConfigurationRequest>>;

/** `index` is the index of the committed configuration. */
export const changeConfigurationAnswer = z.object({ index: z.int().min(0) });

/** Sent to the leader, which responds when another member has taken over. `to: null` selects the most up-to-date voter. */
export const transferLeadershipRequest = z.object({ to: memberId().nullable() });
export type TransferLeadershipRequest = DeepReadonly<z.output<typeof transferLeadershipRequest>>;

/** Sent to the leader: raises the active feature level to `level` (S16). */
export const raiseFeatureLevelRequest = z.object({ level: z.int().positive() });
export type RaiseFeatureLevelRequest = DeepReadonly<z.output<typeof raiseFeatureLevelRequest>>;

/** Sent to the leader: sets log time back to the members' clocks, if they agree with `nowMs`, the time of the caller (S13). */
export const setTimeBackRequest = z.object({ nowMs: z.int().min(0) });
export type SetTimeBackRequest = DeepReadonly<z.output<typeof setTimeBackRequest>>;

/**
 * Sent to any member: the pod of member `id` is gone. If that was the leader, the receiver starts an election immediately instead
 * of waiting for a timeout; the election still needs a quorum. This is only a hint, and the response does not wait for its
 * effect.
 */
export const podDeletedRequest = z.object({ id: memberId() });
export type PodDeletedRequest = DeepReadonly<z.output<typeof podDeletedRequest>>;

/** Every member records at most this many removals, and a recovery removes the members of the old generation. */
const DROPPED_MAX = 4096;

/**
 * Sent to a member that has no leader, once someone has decided that the quorum is permanently lost. The member continues alone
 * with everything in its log, under a new id and in a higher generation (S5).
 */
export const recoverRequest = z.object({
  clusterId: clusterId(),
  /** The end of the member's log when the decision was made. */
  last: z.object({ index: z.int().min(0), term: z.int().min(0) }),
  /** Members of the old generation, as the other members know them. */
  dropped: z.array(memberId()).max(DROPPED_MAX),
  /** If the log is damaged, use its undamaged beginning (S11). */
  acceptsDamage: z.boolean(),
  /** Required for a halted member. It has no connection to the others, so the caller must ask them for the leader first. */
  quorumIsLost: z.boolean().optional(),
  /** Other members that are still running. The member copies the chunks of objects from them that it lacks. */
  survivors: z.array(peer).max(16).optional(),
});
export type RecoverRequest = DeepReadonly<z.output<typeof recoverRequest>>;

const logReader = z.enum(['archiver', 'link']);
export type LogReader = z.output<typeof logReader>;
const logIndex = z.int().min(0).nullable();

/** Sent to any member: returns the committed entries after this index; with null, none. */
export const logRequest = z.object({
  after: logIndex,
  /** The member keeps the entries after this index on its disk, while it has room. Null ends that. Releases up to 0.6.0 ignore it. */
  hold: z.object({ reader: logReader, after: logIndex }).optional(),
});
export type LogRequest = DeepReadonly<z.output<typeof logRequest>>;

export const logPage = z.object({
  clusterId: clusterId(),
  generation,
  /** The last entry that this member can send. */
  lastIndex: z.int(),
  /** Only from a leader that a quorum has confirmed: no write that was acknowledged by this log time has a higher index. On a standby, this is about the writes of the primary. */
  confirmed: z.object({ index: z.int(), timeMs: z.int() }).nullable(),
  /** Set once the cluster has had a bucket. From then on, entries may refer to chunks. */
  hasObjects: z.boolean().optional(),
  /** Null if this member no longer has them. Payloads are in base64, and empty unless the entry is a command. `isCopying`: after it, a standby has only a part of a copy. */
  entries: z
    .array(z.object({ timeMs: z.int(), stateHash: z.string(), payload: z.string(), isCopying: z.boolean().optional() }))
    .nullable(),
});
export type LogPage = DeepReadonly<z.output<typeof logPage>>;

/** The ID becomes the name of a folder. */
const chunkFolder = clusterId().refine((id) => !/^\.+$/.test(id), 'must not be only dots');
const blob = z.string().regex(/^[0-9a-f]{32}$/);
/** `CHUNK_BYTES` of src/interfaces/s3/objects, which this folder may not import. */
const CHUNK_BYTES_MAX = 4 * 1024 * 1024;
/** With its checksums. */
export const CHUNK_BODY_BYTES_MAX = CHUNK_BYTES_MAX + 1024;

/** Sent to any member: returns its file of a chunk of an object, if that is intact. */
export const chunkRequest = z.object({
  clusterId: chunkFolder,
  blob,
  index: z.coerce.number().int().min(0),
  size: z.coerce.number().int().min(1).max(CHUNK_BYTES_MAX),
});
export type ChunkRequest = DeepReadonly<z.output<typeof chunkRequest>>;

/** Sent to any member: for an hour, all members keep the chunks of objects that were deleted at this log time or later. */
export const keepGarbageRequest = z.object({ sinceMs: z.int().min(0) });
export type KeepGarbageRequest = DeepReadonly<z.output<typeof keepGarbageRequest>>;

/** Sent to an empty member, as the query of the URL. The body is the file of the chunk. `clusterId` is that of the new cluster. */
export const restoreChunkRequest = chunkRequest.extend({ memberId: memberId() });
export type RestoreChunkRequest = DeepReadonly<z.output<typeof restoreChunkRequest>>;

export const RESTORE_STATE_BYTES_MAX = 1024 * 1024;

/**
 * Sent to an empty member, as the query of the URL. The body has the next bytes of a state, and offset 0 starts over. `dataBytes` is the size
 * of all its data. Further states may follow the first one, and add their keys to it.
 */
export const restoreStateRequest = z.object({
  memberId: memberId(),
  dataBytes: z.coerce.number().int().min(0),
  offset: z.coerce.number().int().min(0),
});
/** Release 0.6.0 checks with this call whether the data fits, before it sends the content of objects. */
export const restoreDataRequest = restoreStateRequest.extend({ bytes: z.literal('') });
export type RestoreStateRequest = DeepReadonly<z.output<typeof restoreStateRequest>>;

/** Makes the member the only one of a new cluster, with the state that it has received, which ends at `index`. */
export const restoreRequest = z.object({
  memberId: memberId(),
  clusterId: clusterId(),
  index: z.int().min(0),
  /** Of the data from `restoreState`. SHA-256 would take a fifth of the CPU time of a restore. */
  crc32: z.int().optional(),
  /** The `crc32` of the last replay (replay-calls.ts). The state gets the keys that the member has kept. */
  replayed: z.int().optional(),
  protocol,
  /** Set if the member replaces a lost shard, whose cluster ID it keeps. */
  generation: generation.optional(),
});
export type RestoreRequest = DeepReadonly<z.output<typeof restoreRequest>>;

/** Sent to an empty member of a lost shard: it starts the next generation alone, and without keys. `slots` has the owners of all slots. */
export const emptyShardRequest = restoreRequest
  .pick({ memberId: true, clusterId: true, protocol: true })
  .extend({ generation, featureLevel: z.int().positive(), slots: directoryRequest.shape.slots });
export type EmptyShardRequest = DeepReadonly<z.output<typeof emptyShardRequest>>;

/** Sent to every member. While it is frozen, it rejects the writes of clients if it leads, also after a restart (S29). */
export const freezeRequest = z.object({ isFrozen: z.boolean() });
export type FreezeRequest = DeepReadonly<z.output<typeof freezeRequest>>;

/** Sent to every member. While it leads fewer voters than this, it rejects the writes of clients, also after a restart (S37). */
export const awaitVotersRequest = z.object({ votersMin: z.int().min(0).max(16) });
export type AwaitVotersRequest = DeepReadonly<z.output<typeof awaitVotersRequest>>;

export const adminRefusal = z.object({
  /** A stable code such as `not-leader`; docs/reference/errors.md lists them all. */
  code: printableText,
  message: printableText,
  leader: nodeMember.nullable(),
});
export type AdminRefusal = DeepReadonly<z.output<typeof adminRefusal>>;
