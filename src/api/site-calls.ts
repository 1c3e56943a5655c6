/**
 * The calls for two sites (docs/how-it-works/shards.md, "Two sites"). Each cluster has a link pod, which calls its own leader, and
 * the link of the other site. The operator gives it its orders, in a call that is signed like that to an archiver.
 */
import * as z from 'zod';
import type { PrimarySite } from '../base/primary-site.ts';
import { chunkRequest } from './admin-calls.ts';
import { SHARDS_MAX } from './constants.ts';
import type { DeepReadonly } from './schema.ts';
import { printableText } from './untrusted.ts';

/** Of the payloads in one call, in base64, unless there is only one. */
export const PAGE_BYTES = 4 * 1024 * 1024;
export const PAGE_BODY_BYTES_MAX = 4 * PAGE_BYTES;

const count = z.int().min(0);
const name = z.string().regex(/^[-.\w]{0,128}$/);
const shardNumber = count.lt(SHARDS_MAX);
const byShard = <Item extends z.ZodType>(item: Item) => z.array(item).max(SHARDS_MAX);

export const shardPositions = byShard(z.object({ shard: shardNumber, timeMs: count, count }));

const primarySite: z.ZodType<PrimarySite> = z.object({
  history: name,
  epoch: count,
  site: name.nullable(),
  cluster: z.object({ id: name, generation: name }).nullable(),
  lostAfterMs: count.optional(),
  isCopying: z.boolean().optional(),
  awaits: shardPositions.optional(),
});

/** The committed state of one shard. */
export const siteState = z.object({
  cluster: z.object({ id: name, generation: name }),
  record: primarySite.nullable(),
  /** Two sites that have applied the same entries have the same hash, link and time. */
  stateHash: name,
  link: z.object({ term: count, count }),
  timeMs: count,
  isEmpty: z.boolean(),
  dataBytes: count,
  /** What the data takes on disk. */
  storedBytes: count.optional(),
  /** A standby that is a cache wouldn't evict this data after a promotion. Absent up to release 0.6.0. */
  keepsLimit: z.boolean().optional(),
  featureLevel: count,
  /** Why a standby that reads an archive can't follow it; null if it can. */
  obstacle: printableText.nullable(),
  /** `listed`: the shards in its directory. `slots`: a hash of what it knows about the slots. Absent from an archive. */
  layout: z.object({ listed: byShard(shardNumber), slots: name, hasObjects: z.boolean() }).optional(),
});
export type SiteState = DeepReadonly<z.output<typeof siteState>>;

/** With this hash, a standby has every write that the primary had acknowledged by this time. */
const completeness = z.object({ stateHash: name, throughMs: count });
export type Completeness = DeepReadonly<z.output<typeof completeness>>;

export const followFields = z.object({
  type: z.literal('follow'),
  stateHash: name,
  /** A majority of these has the chunks of the entries. Rejected if the voters have changed. */
  voters: z.array(name).optional(),
});
export type FollowRequest = DeepReadonly<z.output<typeof followFields>> & { readonly payloads: readonly Buffer[] };

/** The `Content-Type` of a `follow` request that isn't JSON (backup/sites/follow-body.ts). */
export const FOLLOW_BYTES_TYPE = 'application/vnd.quorate.follow';

/** Sent to the leader. */
export const siteRequest = z.discriminatedUnion('type', [
  /** Also returns the entries after this index, or from the oldest one that it has. With null, none. */
  z.object({ type: z.literal('read'), after: count.nullable(), complete: completeness.optional() }),
  /** Logs entries of the other site. Rejected unless the cluster is a standby whose state has this hash. */
  followFields.extend({ payloads: z.array(z.string().min(1)).min(1) }),
  /** Replaces the record, if it still is the expected one. */
  z.object({ type: z.literal('record'), expected: primarySite.nullable(), record: primarySite }),
]);
export type SiteRequest = DeepReadonly<z.output<typeof siteRequest>>;

const chunk = chunkRequest.omit({ clusterId: true });
const blob = z.object({ id: chunk.shape.blob, size: count });

/** Something that an entry has done. Two events are the same if they have the same name and, if they have slots, share one. */
const shardEvent = z.object({ name, slots: z.array(z.object({ first: count, last: count })).optional() });
export type ShardEvent = DeepReadonly<z.output<typeof shardEvent>>;

/** How an entry relates to those of other shards, and to content (backup/sites/dependencies.ts). */
const dependencies = z.object({
  events: z.array(shardEvent),
  /** A standby must follow these shards, and have these events of theirs, before it gets the entry. */
  needs: z.array(z.object({ shard: shardNumber, event: shardEvent.optional() })),
  /** And it must have the chunks of these blobs. */
  blobs: z.array(blob),
});
export type Dependencies = DeepReadonly<z.output<typeof dependencies>>;

/** The payload is in base64, and empty unless the entry is a command. The hash is that of the state after it. */
const loggedEntry = z.object({ timeMs: count, stateHash: name, payload: z.string(), dependencies: dependencies.optional() });

export const siteAnswer = z.object({
  state: siteState,
  dataBytesMax: count,
  /** More data fits if its `storedBytes` are below this. */
  storedBytesMax: count.optional(),
  /** Set on a cache: its limit for data without `keepsLimit`. */
  cacheBytesMax: count.optional(),
  /** A chosen limit that the volume can't promise. No more data fits, however well it compresses. */
  chosenBytesMax: count.optional(),
  /** Free disk space for data and its snapshots; negative on a full disk. Absent if it is unknown. */
  diskSpareBytes: z.number().optional(),
  featureLevelMax: count,
  /** Without it, a link of release 0.6.0 doesn't use `FOLLOW_BYTES_TYPE`. */
  acceptsBytes: z.boolean().optional(),
  /** The IDs of the voters. */
  voters: z.array(name).optional(),
  /** No write that was acknowledged by this log time has a higher index. */
  confirmed: z.object({ index: count, timeMs: count }),
  log: z.object({ after: count, stateHash: name, entries: z.array(loggedEntry), lastIndex: count }).optional(),
});
export type SiteAnswer = DeepReadonly<z.output<typeof siteAnswer>>;

export const CHUNKS_PER_CALL_MAX = 64;

/** Sent to any member of a standby: which of these chunks does it lack? `isForCopy`: it may take long until an entry names them. */
export const siteChunksRequest = z.object({ chunks: z.array(chunk).max(CHUNKS_PER_CALL_MAX), isForCopy: z.boolean() });
export type SiteChunksRequest = DeepReadonly<z.output<typeof siteChunksRequest>>;
export const siteChunksAnswer = z.object({ memberId: name, isLacking: z.array(z.boolean()) });
export type SiteChunksAnswer = DeepReadonly<z.output<typeof siteChunksAnswer>>;

/** Sent to the same member, as the query of the URL. The body is the file of the chunk. */
export const siteChunkRequest = chunk;
export type SiteChunkRequest = DeepReadonly<z.output<typeof siteChunkRequest>>;

/** A point in the log of the other site. The index is only a hint: it differs between sites, and is unknown after a start. */
const position = z.object({ stateHash: name, index: count.optional() });
export type Position = DeepReadonly<z.output<typeof position>>;

/** What a link tells the other one about its site, in every call and every answer. */
const greeting = z.object({
  site: name,
  /** That of shard 0. */
  state: siteState,
  /** The other shards that have answered. */
  shards: byShard(z.object({ shard: shardNumber, state: siteState })).optional(),
  /** `switchover`: its spec names it as the primary. `promotion`: a person has also confirmed that writes may be lost. */
  wants: z.enum(['nothing', 'switchover', 'promotion']),
  /** Null unless it is a standby that follows. */
  lagMs: count.nullable(),
  /** The highest level that the members of all its shards support. Absent while a shard doesn't answer. */
  featureLevelMax: count.optional(),
});
export type Greeting = DeepReadonly<z.output<typeof greeting>>;

export const LINK_PATHS = {
  read: '/read',
  snapshot: '/snapshot',
  chunk: '/chunk',
  positions: '/positions',
  report: '/report',
} as const;

export const snapshotRequest = z.object({ shard: shardNumber.default(0) });
export const linkChunkRequest = z.object({ shard: shardNumber, chunk, needsAll: z.boolean() });

/** `after` is for shard 0, and `shards` for the others. */
export const linkRequest = z.object({
  greeting,
  after: position.nullable(),
  shards: byShard(z.object({ shard: shardNumber, after: position })).optional(),
});
export type LinkRequest = DeepReadonly<z.output<typeof linkRequest>>;

const page = z.object({
  payloads: z.array(z.string()),
  end: position,
  /** With these entries, the standby has every write that was acknowledged by this time. */
  throughMs: count,
  /** How long ago that was, and the size of the later entries. */
  behindMs: count,
  behindBytes: count,
  /** The standby needs their chunks before it logs the entries. */
  blobs: z.array(blob).optional(),
  /** The next entry is held back until the standby has more of this shard. */
  heldFor: shardNumber.optional(),
});
export type Page = DeepReadonly<z.output<typeof page>>;

/** Without a page, the link doesn't know the position. */
export const linkAnswer = z.object({
  greeting,
  page: page.nullable(),
  shards: byShard(z.object({ shard: shardNumber, page })).optional(),
});
export type LinkAnswer = DeepReadonly<z.output<typeof linkAnswer>>;

/** `spec.sites.primary`, and the values of the annotations that confirm a loss. */
const linkOrders = z.object({
  primary: name,
  promote: z.string().optional(),
  discard: z.string().optional(),
  /** The cluster was restored in place, and was the primary of this epoch before. */
  restoredEpoch: count.optional(),
});
export type LinkOrders = DeepReadonly<z.output<typeof linkOrders>>;

/** The HTTP addresses of the members of each shard other than 0. */
const shardAddresses = byShard(z.object({ shard: shardNumber.min(1), addresses: z.array(z.string()).min(1) }));
export type ShardAddresses = DeepReadonly<z.output<typeof shardAddresses>>;

/** Null keeps the previous orders. */
export const ordersRequest = z.object({
  orders: linkOrders.nullable(),
  shards: shardAddresses.optional(),
  /** Those of shard 0. They replace the addresses of `--address`. */
  members: z.array(z.string()).min(1).optional(),
  /** The size of the link's scratch space, if that is known. Releases up to 0.6.0 ignore it. */
  scratchBytes: count.optional(),
});

export const SITE_ROLES = ['Primary', 'Standby', 'Fenced'] as const;
export const SITE_STATES = [
  'Starting',
  'Connected',
  'ArchiveOnly',
  'Copying',
  'SwitchingOver',
  'Disconnected',
  'Diverged',
  'TwoPrimaries',
  'Failing',
] as const;

export const linkReport = z.object({
  /** Absent until the link has read the state of its cluster. */
  role: z.enum(SITE_ROLES).optional(),
  state: z.enum(SITE_STATES),
  message: printableText.optional(),
  /** The value with which an annotation confirms a loss. It changes with every change of a role, and when an incident ends. */
  confirmation: name.optional(),
  /** Of its record. Absent before it has one. */
  epoch: count.optional(),
  lagMs: count.optional(),
  lagBytes: count.optional(),
  throughMs: count.optional(),
  lostAfterMs: count.optional(),
  /** On a primary: the `featureLevelMax` of the other site's last answer. */
  peerFeatureLevelMax: count.optional(),
  /** On a primary whose standby follows: the shards that it follows. */
  followedShards: byShard(shardNumber).optional(),
  /** On a standby that follows: its shards that neither site uses. */
  unusedShards: byShard(shardNumber).optional(),
});
export type LinkReport = DeepReadonly<z.output<typeof linkReport>>;
