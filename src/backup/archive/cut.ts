/**
 * Which shard's archive has each slot at a time, and so the times to which a cluster with several shards can be restored
 * (docs/how-it-works/shards.md).
 *
 * Each log is cut at the same time. A take-over never has an earlier time than its seal, so no two shards serve a slot at the cut. But
 * the source may give the slot up at an earlier time than the take-over, if its clock is behind. Nothing changes a sealed slot, so its
 * keys then come from the source's last entry before that.
 */
import { ALL_SLOTS, joinRanges, otherSlots, rangeAround, SLOTS, slotsWithout } from '../../base/slots.ts';
import type { SlotRange } from '../../base/slots.ts';
import { commonPeriods, covers, includes, joinPeriods, periodsWithout } from './periods.ts';
import type { Period } from './periods.ts';
import type { History, Holding, Summary } from './shard-summary.ts';

/** Uploads carry no time from shard to shard. So the archive of a shard with content must reach this far to both sides of a cut. */
export const CONTENT_MARGIN_MS = 5000;

/** Slots to read from one state of one shard. */
export interface Piece {
  readonly shard: number;
  readonly folder: string;
  readonly slots: readonly SlotRange[];
  /** The state has the entries up to this time. With `lastIndex`, it only selects the backup to start from. */
  readonly timeMs: number;
  readonly lastIndex: number | null;
}

export interface PlacedHolding extends Holding {
  readonly shard: number;
  readonly history: History;
}

/** At these times, the holding has the keys of its slots. */
interface Source extends Period {
  readonly holding: PlacedHolding;
}

export function historiesOf(summaries: readonly Summary[], shard: number): readonly History[] {
  return summaries.filter(({ number }) => number === shard).flatMap(({ histories }) => histories);
}

/** The latest first. */
export function holdingsOf(summaries: readonly Summary[]): readonly PlacedHolding[] {
  return summaries
    .flatMap(({ number, histories }) =>
      histories.flatMap((history) => history.holdings.map((holding) => ({ ...holding, shard: number, history }))),
    )
    .sort(
      (left, right) =>
        right.epoch - left.epoch || right.fromMs - left.fromMs || Number(right.move !== null) - Number(left.move !== null),
    );
}

/** Each slot goes to the first item that has it. Items that get none are left out. */
export function firstForEachSlot<Item extends Pick<Holding, 'slots'>>(
  items: readonly Item[],
  slots: readonly SlotRange[],
): readonly Item[] {
  let left = slots;
  return items.flatMap((item) => {
    const before = left;
    left = slotsWithout(left, item.slots);
    const taken = slotsWithout(before, left);
    return taken.length === 0 ? [] : [{ ...item, slots: taken }];
  });
}

/** Joins the pieces of the same state, and orders them by shard. */
export function joinPieces(pieces: readonly Piece[]): readonly Piece[] {
  const joined = new Map<string, Piece>();
  for (const piece of pieces.toSorted((left, right) => left.shard - right.shard)) {
    const state = `${piece.folder} ${piece.timeMs} ${piece.lastIndex}`;
    joined.set(state, { ...piece, slots: joinRanges([...(joined.get(state)?.slots ?? []), ...piece.slots]) });
  }
  return [...joined.values()];
}

/** The state at this time, or the last one in which the shard still had the slots. */
export function pieceOf({ shard, history: { folder }, slots, end }: PlacedHolding, timeMs: number): Piece {
  if (end === null || end.index === null || timeMs < end.timeMs) return { shard, folder, slots, timeMs, lastIndex: null };
  return { shard, folder, slots, timeMs: end.timeMs - 1, lastIndex: end.index - 1 };
}

export class Cuts {
  /** The times that have all shards, oldest first. */
  readonly periods: readonly Period[];
  /** Those of them that are not known to have lost objects. Only these count as recoverable; the others need `damagedObjects: Skip`. */
  readonly intactPeriods: readonly Period[];
  readonly #summaries: readonly Summary[];
  readonly #holdings: readonly PlacedHolding[];
  readonly #sources: readonly Source[];
  /** The times at which the archive may lack the content that a shard had. */
  readonly #contentGaps: readonly (Period & { readonly shard: number })[];

  constructor(summaries: readonly Summary[]) {
    this.#summaries = summaries;
    this.#holdings = holdingsOf(summaries);
    this.#sources = this.#holdings.flatMap((holding) => this.#timesOf(holding).map((period) => ({ ...period, holding })));
    const first = historiesOf(summaries, 0);
    this.#contentGaps = first.flatMap(({ content, periods }) =>
      content.flatMap(({ shard, fromMs, toMs }) => {
        const needed = { fromMs, toMs: toMs ?? Infinity };
        const archived = historiesOf(summaries, shard).flatMap((history) => contentPeriodsOf(history, shard, needed));
        return periodsWithout(commonPeriods([needed], periods), archived).map((gap) => ({ ...gap, shard }));
      }),
    );
    const withNames = commonPeriods(
      timesWithAllSlots(this.#sources),
      first.flatMap(({ periods }) => periods),
    );
    this.periods = joinPeriods([
      ...summaries.flatMap(({ unsharded }) => unsharded),
      ...periodsWithout(withNames, this.#contentGaps),
    ]);
    const losses = summaries.flatMap(({ audit }) => audit?.losses ?? []);
    this.intactPeriods = periodsWithout(
      this.periods,
      losses.map(({ fromMs, toMs }) => ({ fromMs, toMs: toMs ?? Infinity })),
    );
  }

  /** Each slot once. The first piece is shard 0 at that time, even if it has no slots. Null unless `periods` has a sharded state then. */
  piecesAt(timeMs: number): readonly Piece[] | null {
    const first = historiesOf(this.#summaries, 0).findLast(({ periods }) => covers(periods, timeMs));
    if (!first || !covers(this.periods, timeMs)) return null;
    const pieces = firstForEachSlot(this.#availableAt(timeMs), [ALL_SLOTS]).map((holding) => pieceOf(holding, timeMs));
    return joinPieces([{ shard: 0, folder: first.folder, slots: [], timeMs, lastIndex: null }, ...pieces]);
  }

  /** Whether objects may have had content outside of shard 0. */
  hasContentAt(timeMs: number): boolean {
    return historiesOf(this.#summaries, 0).some(({ content }) =>
      content.some(({ fromMs, toMs }) => includes({ fromMs, toMs: toMs ?? Infinity }, timeMs)),
    );
  }

  /** For a time that cannot be restored: a shard whose archive would be needed. Null if that is unknown. */
  lackingShardAt(timeMs: number): number | null {
    const first = historiesOf(this.#summaries, 0).findLast(({ periods }) => covers(periods, timeMs));
    if (!first) return 0;
    const [lacking] = otherSlots(this.#availableAt(timeMs).flatMap(({ slots }) => slots));
    if (!lacking) return this.#contentGaps.find((gap) => includes(gap, timeMs))?.shard ?? null;
    const last = this.#holdings.find(({ slots, fromMs }) => fromMs <= timeMs && rangeAround(slots, lacking.first) !== null);
    if (last?.move && (last.end !== null || covers(last.history.periods, timeMs))) return last.move.target;
    const isUncovered = (shard: number): boolean =>
      !historiesOf(this.#summaries, shard).some(({ periods }) => covers(periods, timeMs));
    return last?.end === null ? last.shard : (first.directory?.shards.find(isUncovered) ?? null);
  }

  #availableAt(timeMs: number): readonly PlacedHolding[] {
    return this.#sources.filter((source) => includes(source, timeMs)).map(({ holding }) => holding);
  }

  #timesOf(holding: PlacedHolding): readonly Period[] {
    const { history, fromMs, end, move } = holding;
    const held = commonPeriods([{ fromMs, toMs: (end?.timeMs ?? Infinity) - 1 }], history.periods);
    if (move === null) return held;
    const hasLastState = end !== null && end.index !== null && covers(history.periods, end.timeMs - 1);
    const after = hasLastState ? [{ fromMs: end.timeMs, toMs: Infinity }] : [];
    return commonPeriods([...held, ...after], [{ fromMs, toMs: this.#sealedThroughMs(holding, move) }]);
  }

  /** The archive proves that nobody has served the sealed slots up to this time. */
  #sealedThroughMs({ slots, fromMs, isLogged }: Holding, move: NonNullable<Holding['move']>): number {
    const slot = slots[0]?.first ?? 0;
    const next = this.#holdings.findLast((each) => each.epoch >= move.epoch && rangeAround(each.slots, slot) !== null);
    // The take-over may have expired, while a later seal in the same epoch has not.
    if (next?.isLogged === true && next.epoch === move.epoch && next.move === null) return next.fromMs - 1;
    // The take-over can't be earlier than the seal. So the target's log from then on would show it.
    const periods = isLogged ? historiesOf(this.#summaries, move.target).flatMap((history) => history.periods) : [];
    const watchedMs = periods.find((period) => includes(period, fromMs))?.toMs ?? -Infinity;
    return Math.min(watchedMs, (next?.fromMs ?? Infinity) - 1);
  }
}

/** A shard has no content before its first directory, and after one that doesn't list it. */
function contentPeriodsOf({ periods, emptyAtMs, directory }: History, shard: number, needed: Period): readonly Period[] {
  const isRemoved = directory?.shards.includes(shard) === false;
  return periods.flatMap((period) => {
    const { fromMs, toMs } = period;
    if (toMs < needed.fromMs - CONTENT_MARGIN_MS || fromMs > needed.toMs + CONTENT_MARGIN_MS) return [];
    return {
      fromMs: fromMs === emptyAtMs ? needed.fromMs : fromMs + CONTENT_MARGIN_MS,
      toMs: isRemoved && period === periods.at(-1) ? needed.toMs : toMs - CONTENT_MARGIN_MS,
    };
  });
}

function timesWithAllSlots(sources: readonly Source[]): readonly Period[] {
  const changes = sources
    .flatMap(({ fromMs, toMs, holding: { slots } }) => [
      { atMs: fromMs, slots, added: 1 },
      { atMs: toMs + 1, slots, added: -1 },
    ])
    .sort((left, right) => left.atMs - right.atMs);
  const counts = new Int32Array(SLOTS);
  const periods: Period[] = [];
  let lacking = SLOTS;
  for (const [at, { atMs, slots, added }] of changes.entries()) {
    for (const { first, last } of slots) {
      for (let slot = first; slot <= last; slot += 1) {
        const before = counts[slot] ?? 0;
        counts[slot] = before + added;
        lacking += Number(before + added === 0) - Number(before === 0);
      }
    }
    if (lacking === 0) periods.push({ fromMs: atMs, toMs: (changes[at + 1]?.atMs ?? atMs) - 1 });
  }
  return joinPeriods(periods);
}
