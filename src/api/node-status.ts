/**
 * The status document of a storage node, from `GET /status`. Apart from the admin calls, it is the only interface between the
 * operator and the node. Fields may be added but are never renamed; readers ignore unknown fields.
 */
import * as z from 'zod';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import { clusterId, generation, memberId } from './identity.ts';
import type { DeepReadonly } from './schema.ts';
import { shardReport } from './shards.ts';
import { nodeTls } from './tls.ts';
import { boundedList, printableText } from './untrusted.ts';
import { zoneList } from './zones.ts';

/** Why a node is halted, with the rule. */
export const HALT_REASONS = [
  'LogCorrupt', // S11
  'OutdatedVolume', // S12
  'PoisonEntry', // S15
  'StateDiverged', // S15
  'UnknownFormat', // S16
  'ForeignFolder', // S5
  'HigherGeneration', // S5
] as const;

/** As in src/replication/consensus/core.ts. The longest list is that of the removed members. */
const MEMBERS_MAX = 16;
const ITEMS_MAX = 1024;

const list = <Item>(item: z.ZodType<Item>) => boundedList(item, ITEMS_MAX);
const index = z.int().min(0);
const count = z.number().min(0);

export const nodeMember = z.object({ id: memberId(), name: printableText, role: z.enum(['voter', 'learner']) });

const halt = z.object({
  reason: z.enum(HALT_REASONS),
  message: printableText,
  /** True if this member must be replaced by a new one with a new id (S9, S11, S12). */
  needsReplacement: z.boolean(),
});

export const configuration = z.object({
  index,
  members: boundedList(nodeMember, MEMBERS_MAX),
  removed: list(z.object({ id: memberId(), index })),
});

/** A member that is far behind gets the log from the leader's disk, if necessary after a snapshot. `totalBytes` is an estimate. */
const catchUp = z.object({
  source: z.enum(['snapshot', 'log']),
  doneBytes: count,
  totalBytes: count,
  /** Of this source. Absent while the member isn't getting closer. */
  secondsLeft: count.optional(),
});
export type CatchUpProgress = Readonly<z.output<typeof catchUp>>;

/** The order defines their codes in peer frames. */
export const WRITE_LIMIT_REASONS = ['memory', 'cooling', 'catch-up'] as const;

/** `member` is short of memory, has data to cool, or is behind. Release 0.6.0 names no reason. */
const writeLimit = z.object({ member: memberId(), bytesPerSecond: count, reason: z.enum(WRITE_LIMIT_REASONS).optional() });
export type WriteLimit = DeepReadonly<z.output<typeof writeLimit>>;

const replication = z.object({
  role: z.enum(['follower', 'pre-candidate', 'candidate', 'leader']),
  term: index,
  leader: nodeMember.nullable(),
  firstIndex: index,
  lastIndex: index,
  durableIndex: index,
  commitIndex: index,
  appliedIndex: index,
  /** Only on the leader: true once an entry of its own term is committed. */
  settled: z.boolean(),
  configuration,
  /** The latest committed configuration, the only one to act on outside of consensus (S1). */
  committedConfiguration: configuration,
  /** Only on the leader, otherwise empty. */
  progress: list(
    z.object({
      id: memberId(),
      matchIndex: index,
      active: z.boolean(),
      caughtUp: z.boolean(),
      state: z.enum(['probe', 'replicate', 'snapshot']),
      catchUp: catchUp.optional(),
    }),
  ),
  /** Set while writes are slowed, and for ten seconds afterwards. */
  writeLimit: writeLimit.nullable().optional(),
  /** Elections that this node has started and won since its start. */
  electionsStarted: count,
  leadershipsWon: count,
  /**
   * Log entries with commands that this member has discarded since it opened its data, because a new primary lacked them. Always 0 if the protocol
   * loses nothing.
   */
  discardedCommands: count.optional(),
});

/**
 * The guarantees of the replication protocol (rule S22), as text for people. `canLose` is empty if no acknowledged write can be
 * lost.
 */
const guarantees = z.object({
  protocol: printableText,
  acknowledgedWhen: printableText,
  acknowledgement: printableText,
  consistency: printableText,
  duringPartition: printableText,
  canLose: list(printableText),
  /** Present if the member reads under a lease when it leads. */
  assumes: printableText.optional(),
});

/** A period in which clients of a member waited for writes, and none was acknowledged. */
const writeGap = z.object({
  /** Unix time. */
  startedAtMs: z.number(),
  durationMs: count,
  /** Writes that ended with `LOADING` or `UNKNOWNOUTCOME`. The others were only delayed. */
  failedWrites: count,
});

/** The objects of the S3 API, as far as the member has applied the log (S26). */
const objects = z.object({
  buckets: count,
  objects: count,
  /** Multipart uploads that are not completed. */
  uploads: count,
  chunks: count,
  /** Of one copy. */
  chunkBytes: count,
  /** Their part of `dataBytes`: names, and the content of small objects. */
  memoryBytes: count.optional(),
  /** Chunks that this member does not hold. */
  missingChunks: count,
  /** Chunks that no majority of the voters holds. */
  chunksLackingCopies: count,
  /** Those of them that no member holds. */
  chunksWithoutCopies: count,
  /** Members that must not be removed, with the number of chunks that would lack copies without them. */
  needed: boundedList(z.object({ id: memberId(), chunks: count }), MEMBERS_MAX),
  /** Deleted blobs whose files some member may still have. */
  garbageBlobs: count,
  /** Whether the disk of this member has no room for chunks. */
  isFull: z.boolean(),
});

/** The data of the etcd API, as far as the member has applied the log. */
const etcd = z.object({
  keys: index,
  revision: index,
  compactedRevision: index,
  leases: index,
  /** Its part of `dataBytes`, including the history. */
  memoryBytes: index,
  /** Only those on this member. */
  watches: index,
});

const cache = z.object({
  /** Of the pages that commands and entries used in the last minute; 1 if there were none. */
  hitRatio: count,
  /** The share of that minute in which any of them waited for a page. */
  waitShare: count,
  /** They have waited most of the time for ten minutes, and not because the cache was cold. */
  isTooSmall: z.boolean(),
  /** It determines the size of the cache; 0 if there is none. */
  memoryLimitBytes: count,
});

const checkReport = z.object({
  /** False on a standby, where each member only checks its own pages. */
  compares: z.boolean(),
  /** Of the running pass, or else of the last one. */
  startedAt: z.iso.datetime().nullable(),
  endedAt: z.iso.datetime().nullable(),
  /** The end of the last pass in which all voters had the same content. */
  comparedAt: z.iso.datetime().nullable(),
  running: z.object({ doneBytes: count, totalBytes: count }).nullable(),
});
export type CheckReport = Readonly<z.output<typeof checkReport>>;

const damageReport = z.object({
  /** Names the pages, and what they hold once that is known. */
  message: printableText,
  /** `waiting`: for its turn, for a quorum without it, or for a voter that may be intact. With `no-intact-member`, a person has to act. */
  step: z.enum(['waiting', 'repairing', 'no-intact-member']),
  /** It serves nothing, because its pages are missing or the next entry needs a damaged one. */
  isStopped: z.boolean(),
});
export type DamageReport = Readonly<z.output<typeof damageReport>>;

const nodeStatus = z.object({
  formatVersion: z.literal(1),
  name: printableText,
  memberId: memberId(),
  formerIds: list(memberId()),
  /**
   * `awaiting-membership`: formatted, but not part of a cluster yet. `joining`: knows its cluster, but is not in its
   * configuration yet. `member`: in the latest configuration. `halted`: running but not serving; `halt` gives the reason.
   * `stopping`: draining before exit.
   */
  state: z.enum(['awaiting-membership', 'joining', 'member', 'halted', 'stopping']),
  halt: halt.nullable(),
  /** The same as `/readyz` (S21). */
  ready: z.boolean(),
  readyReason: printableText,
  version: printableText,
  featureLevelMax: index,
  /** The active feature level; 0 if no data is open. */
  featureLevel: index,
  clusterId: clusterId().nullable(),
  generation: generation.nullable(),
  bootstrap: z.object({ epoch: z.int().positive(), members: boundedList(nodeMember, MEMBERS_MAX) }).nullable(),
  replication: replication.nullable(),
  guarantees,
  /**
   * Only on the leader, and only with `?confirm=true`: true if a quorum confirmed its leadership after the request arrived, so
   * that it is safe to act on `committedConfiguration` (S1). False if that took too long.
   */
  confirmed: z.boolean(),
  keys: count,
  dataBytes: count,
  /** What the data takes on disk. Absent below feature level 5. */
  storedBytes: count.optional(),
  dataBytesMax: count,
  /** Set while this member is far behind. */
  catchUp: catchUp.optional(),
  /** A larger volume would raise that limit. */
  isLimitedByVolume: z.boolean().optional(),
  /** The part of `dataBytes` that may be evicted. Missing unless eviction is in force. */
  evictableBytes: count.optional(),
  /** The memory budget (S17), in bytes: its two shares, what each part holds, and what may still be taken. */
  memory: z
    .object({
      dataBytesMax: count,
      poolBytes: count,
      data: count,
      log: count,
      requests: count,
      replies: count,
      connections: count,
      copies: count,
      reserved: count,
      free: count,
    })
    .optional(),
  /** Only with `reads: Lease`: the reads of clients in the last minute, and those that needed no round trip. */
  reads: z.object({ holdsLease: z.boolean(), all: count, local: count }).optional(),
  /** The cache of pages. Absent if no data is open. */
  cache: cache.optional(),
  diskFreeBytes: count.nullable(),
  diskTotalBytes: count.nullable(),
  /** The free space that objects don't use. */
  diskReserveBytes: count.optional(),
  /** What is full; while it is, writes that need more space are rejected (S17). `memory`: the data is at its limit. */
  full: z.enum(['no', 'memory', 'disk']),
  /** Why the member can't write at all, not even deletes, such as `its volume has no room for the log`. Absent while it can. */
  writesStopped: z.string().optional(),
  /** Offset of this member's clock from the cluster's log time; null if unknown (S13). */
  clockOffsetMs: z.number().nullable(),
  /** Name of an old data folder that was moved aside on the volume (S3); null if there is none. */
  asideFolder: printableText.nullable(),
  /** Describes a divergence of the members' states (S15). Null or absent if none was detected. */
  divergence: printableText.nullable().optional(),
  /** Results of disk scrubs (S11): completed passes since the start, and damage that is not repaired yet. */
  scrub: z.object({ passes: count, damagesFound: count, damaged: printableText.nullable() }).nullable().optional(),
  /** The passes through all data (S33). */
  check: checkReport.optional(),
  /** Set while it has damaged pages (S32). */
  damage: damageReport.optional(),
  /** Set while a damaged log is restored from other members; until then, the member does not vote (S11). */
  healing: printableText.nullable().optional(),
  /** Set while a command has blocked the member with the disk for this long. The other fields are from before that (S18). */
  blockedMs: z.int().min(0).optional(),
  /** It rejects the writes of clients, and all earlier ones have ended (S29). */
  isFrozen: z.boolean().optional(),
  /** Only while it is frozen. No write has a later time. */
  logTimeMs: z.int().min(0).max(Date.UTC(9999, 0)).optional(),
  /** While it leads fewer voters than this, it rejects the writes of clients (S37). Absent up to 0.6.0. */
  votersMin: count.optional(),
  /** The zones that it was told for the members of its shard. Absent up to 0.6.0. */
  zones: zoneList.optional(),
  /** The latest since the process started, oldest first. */
  writeGaps: list(writeGap).optional(),
  /** Absent if the member has no certificate. */
  tls: nodeTls.optional(),
  clients: count,
  /** The APIs that it serves besides the Redis protocol; absent if there are none. */
  interfaces: list(printableText).optional(),
  /** Absent in a cluster without the S3 API. */
  objects: objects.optional(),
  /** Absent if this member has no open data, or neither serves the etcd API nor has keys of it. */
  etcd: etcd.optional(),
  /** Present if the cluster takes no writes, because another site is the primary (S28). */
  isStandby: z.boolean().optional(),
  /** Null if no data is open, or a new leader is still applying its log. */
  shard: shardReport.nullable().optional(),
  /** Commands with keys in several slots since the process started. They fail once there are several shards. */
  crossSlotCommands: count.optional(),
  /** The users in effect, and why the users file was not loaded. Absent without such a file. */
  users: z
    .object({ loaded: list(z.object({ name: printableText, revision: printableText })), error: printableText.nullable() })
    .optional(),
  startedAt: printableText,
});

export type NodeStatus = DeepReadonly<z.output<typeof nodeStatus>>;
export type NodeObjects = DeepReadonly<z.output<typeof objects>>;
export type NodeCache = Readonly<z.output<typeof cache>>;
export type WriteGap = Readonly<z.output<typeof writeGap>>;
export type NodeState = NodeStatus['state'];
export type Halt = NonNullable<NodeStatus['halt']>;
export type NodeMember = DeepReadonly<z.output<typeof nodeMember>>;
export type NodeReplication = NonNullable<NodeStatus['replication']>;
export type NodeConfiguration = NodeReplication['configuration'];

/**
 * Parses a status document. The operator makes decisions about volumes based on it, so all fields are validated. The reason names
 * the invalid fields.
 */
export function readNodeStatus(value: unknown): Result<NodeStatus, string> {
  const parsed = nodeStatus.safeParse(value);
  if (parsed.success) return succeed(parsed.data);
  return refuse(parsed.error.issues.map((issue) => `${issue.path.map(String).join('.')}: ${issue.message}`).join('; '));
}
