/**
 * Decides what the shards of a cluster have to do next: store a directory, move slots, or be removed. It keeps no state, so the operator
 * can stop at any time. Members complete a move by themselves.
 */
import { createHash } from 'node:crypto';
import type {
  AssignSlotsRequest,
  CancelMoveRequest,
  DirectoryRequest,
  MoveSlotsRequest,
  ShardReport,
} from '../../../api/shards.ts';
import { otherSlots, SlotMap } from '../../../base/slots.ts';
import type { SlotRange } from '../../../base/slots.ts';
import { balance } from './slot-balance.ts';

export interface ShardObservation {
  readonly number: number;
  /** The names of its voters; the last known ones if it has no leader, and none if it was never formed. */
  readonly members: readonly string[];
  /** From a leader that a quorum has just confirmed; otherwise null. */
  readonly report: ShardReport | null;
  /** Its volumes have belonged to a member, even if no member is known now. */
  readonly hasVolumes?: boolean;
  /** Limit for the data of a member, in bytes. */
  readonly dataBytesMax: number;
  /** The active one, according to the same leader. */
  readonly featureLevel: number;
  /** False while the shard is busy with something disruptive: no new move involves it. */
  readonly isSettled: boolean;
}

export interface ShardGoal {
  /** Shards 0 to `shards` - 1 share the slots. */
  readonly shards: number;
  /** How many moves may run at the same time; 0 starts none. */
  readonly movesMax: number;
}

/** An admin call to the leader of `shard`. */
export type ShardCall = { readonly shard: number } & (
  | { readonly type: 'directory'; readonly request: DirectoryRequest }
  | { readonly type: 'move-slots'; readonly request: MoveSlotsRequest; readonly because: string }
  | { readonly type: 'assign-slots'; readonly request: AssignSlotsRequest }
  | { readonly type: 'cancel-move'; readonly request: CancelMoveRequest; readonly because: string }
);

export interface ShardPlan {
  /** Independent of each other. */
  readonly calls: readonly ShardCall[];
  /** Shards that own no slots, have no content of objects, and that no other shard refers to. They can be deleted with their data. */
  readonly removable: readonly number[];
  /** Approximately how many slots still have to move; null if a shard didn't report. */
  readonly slotsLeft: number | null;
  /** Slots for which no shard that reported is the owner. */
  readonly unclaimed: readonly SlotRange[];
  /** Shards that aren't wanted any more, but whose data doesn't fit into the others. */
  readonly withoutRoom: readonly number[];
  /** Shards that should get slots, but have a lower feature level than their owner. */
  readonly belowLevel: readonly number[];
  /** Shards that aren't wanted any more, but still have this many blobs of objects. `isGone` if the shard was deleted anyway. */
  readonly withObjects: readonly { readonly number: number; readonly blobs: number; readonly isGone: boolean }[];
  /** Nothing is left to do. */
  readonly isDone: boolean;
}

/** @param shards all that exist. Leave out those whose deletion has begun, and never add such a shard again with its old data. */
export function planShards(shards: readonly ShardObservation[], goal: ShardGoal): ShardPlan {
  const claims = shards.flatMap(({ number, report }) => report?.owned.map((range) => ({ ...range, shard: number })) ?? []);
  const map = SlotMap.initial.merge(claims);
  const unclaimed = otherSlots(claims);
  const isComplete = unclaimed.length === 0;
  const moves = shards.flatMap(({ number, report }) => (report?.outgoing ? [{ source: number, ...report.outgoing }] : []));
  const busy = new Set(moves.flatMap(({ source, target }) => [source, target]));
  // S26: only shard 0 knows where content is. Without its report, no shard is removable, because it must confirm the directory.
  const listed = shards.find(({ number }) => number === 0)?.report?.objectShards;
  const objectShards = listed ?? [];
  const inUse = new Set([...map.claims.map(({ shard }) => shard), ...busy, ...objectShards.map(({ number }) => number)]);
  // A shard that doesn't report may own slots, even if another one claims them: that one may have been restored to an earlier time.
  const isNeeded = ({ number, report, members, hasVolumes = false }: ShardObservation): boolean =>
    number < goal.shards || inUse.has(number) || (report === null && (!isComplete || members.length > 0 || hasVolumes));
  const directory = directoryOf(shards.filter(isNeeded), map, listed === undefined ? Infinity : goal.shards);

  const wanted = shards.filter(({ number }) => number < goal.shards);
  const reported = shards.filter(({ report }) => report !== null);
  const isFormed = wanted.length === goal.shards && wanted.every(({ report }) => report !== null);
  const knows = ({ report }: ShardObservation, part: string): boolean => report?.directory?.startsWith(part) === true;
  const listId = directory.id.slice(0, HASH_DIGITS);
  const balanced = isComplete && isFormed ? balance(reported, goal.shards, busy) : null;
  const started = (balanced?.moves ?? [])
    .filter(({ source, target }) => reported.every((shard) => ![source, target].includes(shard.number) || knows(shard, listId)))
    .slice(0, Math.max(0, goal.movesMax - moves.length));

  // Members redirect each other, so the owners of slots are sent only after the last move. That saves a call to every shard per move.
  const isResting = isComplete && moves.length === 0 && started.length === 0;
  const isUnsharded = shards.length === 1 && shards[0]?.report?.directory === null;
  const outdated = isUnsharded ? [] : reported.filter((shard) => !knows(shard, isResting ? directory.id : listId));
  const calls: ShardCall[] = [
    ...outdated.map(({ number }): ShardCall => ({ type: 'directory', shard: number, request: directory })),
    ...moves.filter(({ target, phase }) => target >= goal.shards && phase !== 'cancelling').map(cancellationOf),
    ...started.map(({ source, because, ...request }): ShardCall => ({ type: 'move-slots', shard: source, request, because })),
  ];
  const isForgotten = isComplete && shards.every((shard) => !isNeeded(shard) || knows(shard, directory.id));
  const withObjects = objectShards
    .filter(({ number, blobs }) => number >= goal.shards && blobs > 0)
    .map((used) => ({ ...used, isGone: !shards.some(({ number }) => number === used.number) }));
  return {
    calls,
    removable: isForgotten ? shards.filter((shard) => !isNeeded(shard)).map(({ number }) => number) : [],
    slotsLeft: balanced?.slotsLeft ?? null,
    unclaimed,
    withoutRoom: balanced?.withoutRoom ?? [],
    belowLevel: balanced?.belowLevel ?? [],
    withObjects,
    isDone: balanced?.slotsLeft === 0 && calls.length + moves.length + withObjects.length === 0 && shards.length === goal.shards,
  };
}

function cancellationOf({ source, target }: { readonly source: number; readonly target: number }): ShardCall {
  return { type: 'cancel-move', shard: source, request: { target }, because: `shard ${target} is being removed` };
}

const HASH_DIGITS = 12;

/**
 * The id is a hash of the list of shards, followed by a hash of the owners.
 * @param firstLeaving the shards from this number on must give up the content of objects
 */
function directoryOf(listed: readonly ShardObservation[], { claims }: SlotMap, firstLeaving: number): DirectoryRequest {
  const shards = listed
    .filter(({ members }) => members.length > 0)
    .map(({ number, members }) => ({
      number,
      members: members.toSorted(),
      ...(number >= firstLeaving && { isLeaving: true as const }),
    }))
    .sort((left, right) => left.number - right.number);
  const hash = (part: object): string => createHash('sha256').update(JSON.stringify(part)).digest('hex').slice(0, HASH_DIGITS);
  return { id: hash(shards) + hash(claims), shards, slots: claims };
}
