/** Chooses the slots to move, so that the shards get similar shares of the slots, the bytes and the writes. */
import type { ShardReport } from '../api/shards.ts';
import { countSlots, joinRanges, SLOTS } from '../shared/slots.ts';
import type { SlotRange } from '../shared/slots.ts';
import type { ShardObservation } from './plan.ts';

const MIB = 1024 * 1024;

/** A move starts over after a failure, so it has at most this many bytes, unless a single slot has more. */
export const MOVE_BYTES_MAX = 32 * MIB;
/** Slots stay where they are while no shard differs from the average by more than this fraction. */
export const TOLERANCE = 0.1;
/** With fewer bytes or writes per shard, an uneven distribution does no harm, and they count less. */
const RELEVANT_BYTES = 8 * MIB;
const RELEVANT_WRITES_PER_SECOND = 1000;
/** Slots count, too, because that is where new keys go. */
const SLOTS_IMPORTANCE = 0.25;
/** So few bytes may as well move several times. */
const PASSED_ON_BYTES_MAX = MIB;
/** No move fills a shard beyond this fraction of its limit. */
const FILL_MAX = 0.9;

type Part = ShardReport['load'][number];

export interface Move {
  readonly source: number;
  readonly target: number;
  readonly slots: readonly SlotRange[];
  readonly because: string;
}

export interface Balance {
  /** The most urgent first. No shard takes part in two. */
  readonly moves: readonly Move[];
  readonly slotsLeft: number;
  readonly withoutRoom: readonly number[];
}

interface Weighed {
  readonly number: number;
  readonly parts: readonly Part[];
  readonly weight: number;
  readonly bytes: number;
  readonly isLeaving: boolean;
  readonly isFree: boolean;
  /** Weight above its share; negative if it has less. */
  readonly surplus: number;
  readonly roomBytes: number;
}

/**
 * @param shards with reports that cover all slots
 * @param busy shards that take part in a move
 */
export function balance(shards: readonly ShardObservation[], wanted: number, busy: ReadonlySet<number>): Balance {
  const weigh = scaleFor(
    shards.flatMap(({ report }) => report?.load ?? []),
    wanted,
  );
  const share = 1 / wanted;
  const weighed = shards.map(({ number, report, dataBytesMax, isSettled }): Weighed => {
    const parts = report?.load ?? [];
    const weight = sum(parts, weigh);
    const isLeaving = number >= wanted;
    const bytes = sum(parts, (part) => part.bytes);
    const roomBytes = dataBytesMax * FILL_MAX - bytes;
    const isFree = isSettled && !busy.has(number);
    return { number, parts, weight, bytes, isLeaving, isFree, surplus: isLeaving ? weight : weight - share, roomBytes };
  });
  const sources = weighed
    .filter(({ surplus, parts }) => surplus > 0 && parts.length > 0)
    .sort((left, right) => Number(right.isLeaving) - Number(left.isLeaving) || right.surplus - left.surplus);
  const targets = weighed.filter(({ isLeaving }) => !isLeaving).sort((left, right) => left.surplus - right.surplus);
  const isOff = ({ surplus }: Weighed): boolean => Math.abs(surplus) > share * TOLERANCE;
  const moves: Move[] = [];
  const taken = new Set<Weighed>();
  const withoutRoom: number[] = [];
  let slotsLeft = 0;
  for (const source of sources) {
    const slotsFor = (target: Weighed): readonly SlotRange[] => {
      if (source.isLeaving) return choose(source, target, Math.max(-target.surplus, share * TOLERANCE), weigh);
      if (!isOff(source) && !isOff(target)) return [];
      // A new shard takes half of the shares and passes them on, so that the first shard isn't the source of every move.
      const shares = Math.round(source.weight / share);
      if (shares >= 4 && target.parts.length === 0 && source.bytes <= PASSED_ON_BYTES_MAX)
        return choose(source, target, (source.weight * Math.floor(shares / 2)) / shares, weigh);
      return choose(source, target, Math.min(source.surplus, -target.surplus), weigh);
    };
    const fits = (target: Weighed): boolean => slotsFor(target).length > 0;
    const isMovable = targets.some(fits);
    if (isMovable || source.isLeaving) slotsLeft += Math.ceil((countSlots(source.parts) * source.surplus) / source.weight);
    if (!isMovable && source.isLeaving) withoutRoom.push(source.number);
    if (!isMovable || !source.isFree || taken.has(source)) continue;
    const target = targets.find((each) => each.isFree && !taken.has(each) && fits(each));
    if (!target) continue;
    taken.add(source).add(target);
    const because = source.isLeaving
      ? `shard ${source.number} is being removed`
      : `shard ${source.number} has ${percent(source.weight)} of the load, and shard ${target.number} has ${percent(target.weight)}`;
    moves.push({ source: source.number, target: target.number, slots: slotsFor(target), because });
  }
  return { moves, slotsLeft, withoutRoom };
}

/** Returns the function that gives a part's share of the whole load, from 0 to 1. */
function scaleFor(parts: readonly Part[], shards: number): (part: Part) => number {
  const bytes = sum(parts, (part) => part.bytes);
  const writes = sum(parts, (part) => part.writesPerSecond);
  const perByte = 1 / Math.max(bytes, RELEVANT_BYTES * shards);
  const perWrite = 1 / Math.max(writes, RELEVANT_WRITES_PER_SECOND * shards);
  const total = SLOTS_IMPORTANCE + bytes * perByte + writes * perWrite;
  return (part) =>
    ((countSlots([part]) / SLOTS) * SLOTS_IMPORTANCE + part.bytes * perByte + part.writesPerSecond * perWrite) / total;
}

/**
 * Takes slots from the end of the source, up to a weight. Staying below it makes every move an improvement, so a hot slot is never
 * passed back and forth. A shard that is being removed gives up at least one slot, however heavy.
 */
function choose(source: Weighed, target: Weighed, weightMax: number, weigh: (part: Part) => number): readonly SlotRange[] {
  const chosen: SlotRange[] = [];
  let [weight, bytes] = [0, 0];
  for (const part of source.parts.toReversed()) {
    const slots = countSlots([part]);
    const [slotWeight, slotBytes] = [weigh(part) / slots, part.bytes / slots];
    const within = (bytesMax: number): number => (slotBytes === 0 ? slots : Math.floor((bytesMax - bytes) / slotBytes));
    const least = chosen.length === 0 ? 1 : 0;
    const byWeight = Math.max(Math.floor((weightMax - weight) / slotWeight + 1e-6), source.isLeaving ? least : 0);
    const count = Math.min(slots, byWeight, within(target.roomBytes), Math.max(within(MOVE_BYTES_MAX), least));
    if (count <= 0) continue;
    chosen.push({ first: part.last - count + 1, last: part.last });
    weight += count * slotWeight;
    bytes += count * slotBytes;
  }
  return joinRanges(chosen);
}

function sum(parts: readonly Part[], valueOf: (part: Part) => number): number {
  return parts.reduce((total, part) => total + valueOf(part), 0);
}

function percent(fraction: number): string {
  return `${Number((fraction * 100).toPrecision(2))}%`;
}
