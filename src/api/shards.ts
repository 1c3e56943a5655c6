/** What members report about their shard, and the admin calls that change shards (docs/how-it-works/shards.md). */
import * as z from 'zod';
import { SLOTS } from '../base/slots.ts';
import type { SlotClaim, SlotRange } from '../base/slots.ts';
import { SHARDS_MAX } from './constants.ts';
import type { DeepReadonly } from './schema.ts';
import { boundedList, printableText } from './untrusted.ts';

const shardNumber = z.int().min(0).lt(SHARDS_MAX);
const slot = z.int().min(0).lt(SLOTS);
const epoch = z.int().min(0).max(0xffff_ffff);
const count = z.number().min(0);

const range = z.object({ first: slot, last: slot });

function listOf<Range extends SlotRange>(item: z.ZodType<Range>) {
  return boundedList(
    item.refine(({ first, last }) => first <= last, 'first must not exceed last'),
    SLOTS,
  );
}

/** The part of a member's status about its shard. It contains only what a majority of the shard has on disk. */
export const shardReport = z.object({
  number: shardNumber,
  /** The `id` of the last directory that the shard has stored; null if it never got one. */
  directory: printableText.nullable(),
  /** The slots that the shard owns. */
  owned: listOf(range.extend({ epoch })),
  /** Of all claims that it knows, including those of other shards. */
  highestEpoch: epoch.optional(),
  /** The same slots in parts of similar weight. A slot with a large share of the bytes or writes is a part of its own. */
  load: listOf(range.extend({ bytes: count, writesPerSecond: count })),
  /** The slots that are moving to another shard. They count as owned until the other shard has taken them over. */
  outgoing: z
    .object({
      target: shardNumber,
      slots: listOf(range),
      /** `throttled`: writes to the slots are slowed down. `sealed`: their commands wait for the new owner. */
      phase: z.enum(['copying', 'throttled', 'sealed', 'cancelling']),
      /** Only on the leader: why the last attempt failed. The leader keeps trying. */
      problem: printableText.nullable(),
    })
    .nullable(),
  /**
   * The other shards that store content of objects or may get some. They must not be removed (S26). `blobs` includes running uploads and
   * unconfirmed drops. Only shard 0 reports this, and only if it has a directory and objects.
   */
  objectShards: boundedList(z.object({ number: shardNumber, blobs: count }), SHARDS_MAX).optional(),
});
export type ShardReport = DeepReadonly<z.output<typeof shardReport>>;

/** Sent to the leader of a shard: where the other shards are, and who owns the slots. Claims with an outdated epoch are ignored. */
export const directoryRequest = z.object({
  id: z.string().min(1).max(64),
  shards: boundedList(
    z.object({
      number: shardNumber,
      members: z.array(z.string().min(1).max(253)).min(1).max(16),
      /** The shard is being removed: it gets no new content of objects, and shard 0 moves its content away. */
      isLeaving: z.literal(true).optional(),
    }),
    SHARDS_MAX,
  ),
  slots: listOf(range.extend({ shard: shardNumber, epoch })),
});
export type DirectoryRequest = DeepReadonly<z.output<typeof directoryRequest>>;

/** Sent to the leader of the shard that owns the slots. It responds once the move is in its log, and completes it by itself. */
export const moveSlotsRequest = z.object({ target: shardNumber, slots: listOf(range) });
export type MoveSlotsRequest = DeepReadonly<z.output<typeof moveSlotsRequest>>;

/** Sent to the same leader: keeps the slots, unless the target has already taken them over. */
export const cancelMoveRequest = z.object({ target: shardNumber });
export type CancelMoveRequest = DeepReadonly<z.output<typeof cancelMoveRequest>>;

/** Sent to the leader of a shard: it takes slots that no shard owns, without keys. `epoch` must be above all earlier claims to them. */
export const assignSlotsRequest = z.object({
  slots: listOf(range).refine(({ length }) => length > 0, 'must not be empty'),
  epoch,
});
export type AssignSlotsRequest = DeepReadonly<z.output<typeof assignSlotsRequest>>;

/** What all new shards of a restored cluster must agree on. */
export interface RestorePoint {
  readonly shards: number;
  readonly timeMs: number;
  /** Of the cluster that wrote the archive. */
  readonly clusterId: string;
}

/** Shard 0 is restored first. Its own data then names the restore, until all shards have theirs and the operator sends a directory. */
export function restoredDirectoryId({ shards, timeMs, clusterId }: RestorePoint): string {
  return `restored/${shards}/${timeMs}/${clusterId}`;
}

export function restorePointIn(directoryId: string | null | undefined): RestorePoint | null {
  const [, shards, timeMs, clusterId] = /^restored\/(\d{1,4})\/(\d{1,14})\/([-.\w]{1,63})$/.exec(directoryId ?? '') ?? [];
  return clusterId === undefined || Number(shards) > SHARDS_MAX
    ? null
    : { shards: Number(shards), timeMs: Number(timeMs), clusterId };
}

/** Each claim as `FIRST-LAST:SHARD@EPOCH`, separated by commas. */
export function claimsText(claims: readonly SlotClaim[]): string {
  return claims.map(({ first, last, shard, epoch }) => `${first}-${last}:${shard}@${epoch}`).join(',');
}

export const claimsInText = z
  .string()
  .transform((text) =>
    (text === '' ? [] : text.split(',')).map((claim) => {
      const [, ...numbers] = /^(\d+)-(\d+):(\d+)@(\d+)$/.exec(claim)?.map(Number) ?? [];
      return { first: numbers[0], last: numbers[1], shard: numbers[2], epoch: numbers[3] };
    }),
  )
  .transform((claims): unknown => claims)
  .pipe(directoryRequest.shape.slots);
