/** Chooses the slots to move, so that the shards get similar shares of the slots, the bytes and the writes. */
import type { ShardReport } from '../../../api/shards.ts';
import { countSlots, joinRanges, SLOTS } from '../../../base/slots.ts';
import type { SlotRange } from '../../../base/slots.ts';
import type { ShardObservation } from './slot-moves.ts';

const MIB = 1024 * 1024;

/** A move starts over after a failure, so it has at most this many bytes, unless a single slot has more. */
export const MOVE_BYTES_MAX = 32 * MIB;
/** Slots stay where they are while no shard differs from the average by more than this fraction. */
const TOLERANCE = 0.1;
/** With fewer bytes or writes per shard, an uneven distribution does no harm, and they count less. */
const RELEVANT_BYTES = 8 * MIB;
const RELEVANT_WRITES_PER_SECOND = 1000;
/** Slots count, too, because that is where new keys go. */
const SLOTS_IMPORTANCE = 0.25;
/** The data of a shard with at most this many bytes may move several times. */
const PASSED_ON_BYTES_MAX = MIB;
/** No move fills a shard beyond this fraction of its limit. */
const FILL_MAX = 0.9;
/** Balancing fills a shard to this fraction, or further if all are that full. */
const FILL_BALANCED = 0.75;
/** A shard that is fuller by this fraction gives up data, even if it has few writes. The gap keeps the data from moving back. */
const FILL_MARGIN = 0.05;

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
  readonly belowLevel: readonly number[];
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
  readonly dataBytesMax: number;
  readonly featureLevel: number;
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
  const weighed = shards.map(({ number, report, dataBytesMax, featureLevel, isSettled }): Weighed => {
    const parts = report?.load ?? [];
    const weight = sum(parts, weigh);
    const isLeaving = number >= wanted;
    const bytes = sum(parts, (part) => part.bytes);
    const isFree = isSettled && !busy.has(number);
    return {
      number,
      parts,
      weight,
      bytes,
      isLeaving,
      isFree,
      surplus: isLeaving ? weight : weight - share,
      dataBytesMax,
      featureLevel,
    };
  });
  const targets = weighed.filter(({ isLeaving }) => !isLeaving).sort((left, right) => left.surplus - right.surplus);
  const meanFill =
    sum(weighed, ({ bytes }) => bytes) /
    Math.max(
      1,
      sum(targets, ({ dataBytesMax }) => dataBytesMax),
    );
  const fill = Math.min(FILL_MAX, Math.max(FILL_BALANCED, meanFill + FILL_MARGIN));
  const isFull = ({ bytes, dataBytesMax }: Weighed): boolean => bytes > dataBytesMax * (fill + FILL_MARGIN);
  const urgencyOf = (shard: Weighed): number => (shard.isLeaving ? 2 : Number(isFull(shard)));
  const sources = weighed
    .filter((shard) => (shard.surplus > 0 || isFull(shard)) && shard.parts.length > 0)
    .sort((left, right) => urgencyOf(right) - urgencyOf(left) || right.surplus - left.surplus);
  const isOff = ({ surplus }: Weighed): boolean => Math.abs(surplus) > share * TOLERANCE;
  const moves: Move[] = [];
  const taken = new Set<Weighed>();
  const withoutRoom: number[] = [];
  const belowLevel = new Set<number>();
  let slotsLeft = 0;
  for (const source of sources) {
    const excessBytes = source.bytes - source.dataBytesMax * fill;
    const slotsFor = (target: Weighed): readonly SlotRange[] => {
      const roomBytes = target.dataBytesMax * (source.isLeaving ? FILL_MAX : fill) - target.bytes;
      const upTo = (weight: number): readonly SlotRange[] => choose(source, roomBytes, weight, weigh);
      if (source.isLeaving) return upTo(Math.max(-target.surplus, share * TOLERANCE));
      // A new shard takes half of the shares and passes them on, so that the first shard isn't the source of every move.
      const shares = Math.round(source.weight / share);
      if (shares >= 4 && target.parts.length === 0 && source.bytes <= PASSED_ON_BYTES_MAX)
        return upTo((source.weight * Math.floor(shares / 2)) / shares);
      const slots = isOff(source) || isOff(target) ? upTo(Math.min(source.surplus, -target.surplus)) : [];
      if (slots.length > 0 || !isFull(source)) return slots;
      return choose(
        { ...source, parts: source.parts.filter(({ bytes }) => bytes > 0) },
        roomBytes,
        excessBytes,
        ({ bytes }) => bytes,
      );
    };
    const fits = (target: Weighed): boolean => slotsFor(target).length > 0;
    const isMovable = targets.some(fits);
    if (isMovable || source.isLeaving)
      slotsLeft += Math.ceil(
        countSlots(source.parts) * Math.max(source.surplus / source.weight, isFull(source) ? excessBytes / source.bytes : 0),
      );
    if (!isMovable && source.isLeaving) withoutRoom.push(source.number);
    // S16: the members of a shard with a lower level may not be able to read the keys.
    const canRead = (target: Weighed): boolean => target.featureLevel >= source.featureLevel;
    for (const target of targets) if (!canRead(target) && fits(target)) belowLevel.add(target.number);
    if (!isMovable || !source.isFree || taken.has(source)) continue;
    const target = targets.find((each) => each.isFree && !taken.has(each) && canRead(each) && fits(each));
    if (!target) continue;
    taken.add(source).add(target);
    const because = source.isLeaving
      ? `shard ${source.number} is being removed`
      : isFull(source)
        ? `shard ${source.number} is ${percent(source.bytes / source.dataBytesMax)} full`
        : `shard ${source.number} has ${percent(source.weight)} of the load, and shard ${target.number} has ${percent(target.weight)}`;
    moves.push({ source: source.number, target: target.number, slots: slotsFor(target), because });
  }
  return { moves, slotsLeft, withoutRoom, belowLevel: [...belowLevel] };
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
function choose(source: Weighed, roomBytes: number, weightMax: number, weigh: (part: Part) => number): readonly SlotRange[] {
  const chosen: SlotRange[] = [];
  let [weight, bytes] = [0, 0];
  for (const part of source.parts.toReversed()) {
    const slots = countSlots([part]);
    const [slotWeight, slotBytes] = [weigh(part) / slots, part.bytes / slots];
    const within = (bytesMax: number): number => (slotBytes === 0 ? slots : Math.floor((bytesMax - bytes) / slotBytes));
    const least = chosen.length === 0 ? 1 : 0;
    const byWeight = Math.max(Math.floor((weightMax - weight) / slotWeight + 1e-6), source.isLeaving ? least : 0);
    const count = Math.min(slots, byWeight, within(roomBytes), Math.max(within(MOVE_BYTES_MAX), least));
    if (count <= 0) continue;
    chosen.push({ first: part.last - count + 1, last: part.last });
    weight += count * slotWeight;
    bytes += count * slotBytes;
  }
  return joinRanges(chosen);
}

function sum<Item>(items: readonly Item[], valueOf: (item: Item) => number): number {
  return items.reduce((total, item) => total + valueOf(item), 0);
}

function percent(fraction: number): string {
  return `${Number((fraction * 100).toPrecision(2))}%`;
}
