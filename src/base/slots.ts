/** Hash slots, and which shard owns them (rule S25). */

export const SLOTS = 16_384;

/** Both ends are included. */
export interface SlotRange {
  readonly first: number;
  readonly last: number;
}

/** The shard owned these slots in this epoch. Every attempt to move a slot ends with a higher epoch, so the highest claim is the latest. */
export interface SlotClaim extends SlotRange {
  readonly shard: number;
  readonly epoch: number;
}

export const ALL_SLOTS: SlotRange = { first: 0, last: SLOTS - 1 };

/** Before the first move, the first shard owns everything. */
const FIRST_CLAIM: SlotClaim = { ...ALL_SLOTS, shard: 0, epoch: 0 };

/** The latest known claim for every slot. Immutable. */
export class SlotMap {
  static readonly initial = new SlotMap([FIRST_CLAIM]);

  /** In order, without gaps. Neighbours differ in their shard or epoch. */
  readonly claims: readonly SlotClaim[];

  private constructor(claims: readonly SlotClaim[]) {
    this.claims = claims;
  }

  claimOf(slot: number): SlotClaim {
    return this.claims[indexOf(this.claims, slot)] ?? FIRST_CLAIM;
  }

  /** The claims for a range, cut to its ends. */
  claimsIn({ first, last }: SlotRange): readonly SlotClaim[] {
    return this.claims
      .slice(indexOf(this.claims, first), indexOf(this.claims, last) + 1)
      .map((claim) => ({ ...claim, first: Math.max(first, claim.first), last: Math.min(last, claim.last) }));
  }

  /** The slots of a shard, regardless of their epochs. */
  rangesOf(shard: number): readonly SlotRange[] {
    return joinRanges(this.claims.filter((claim) => claim.shard === shard));
  }

  /** Adds the claims with a higher epoch than the known ones. Returns the same object if there are none. */
  merge(claims: readonly SlotClaim[]): SlotMap {
    const newer = claims.filter((claim) => this.claimsIn(claim).some(({ epoch }) => epoch < claim.epoch));
    if (newer.length === 0) return this;
    const bySlot = new Array<SlotClaim>(SLOTS).fill(FIRST_CLAIM);
    for (const claim of [...this.claims, ...newer].toSorted((left, right) => left.epoch - right.epoch))
      bySlot.fill(claim, claim.first, claim.last + 1);
    const merged: { -readonly [Field in keyof SlotClaim]: number }[] = [];
    let open = { ...FIRST_CLAIM, shard: -1 };
    bySlot.forEach(({ shard, epoch }, slot) => {
      if (open.shard === shard && open.epoch === epoch) open.last = slot;
      else merged.push((open = { first: slot, last: slot, shard, epoch }));
    });
    return new SlotMap(merged);
  }
}

/** The index of the last range that starts at or before the slot; 0 if there is none. */
function indexOf(ranges: readonly SlotRange[], slot: number): number {
  let [low, high] = [0, ranges.length - 1];
  while (low < high) {
    const middle = (low + high + 1) >>> 1;
    if ((ranges[middle]?.first ?? 0) <= slot) low = middle;
    else high = middle - 1;
  }
  return low;
}

/** The range that contains a slot. The ranges must be in order. */
export function rangeAround(ranges: readonly SlotRange[], slot: number): SlotRange | null {
  const range = ranges[indexOf(ranges, slot)];
  return range && range.first <= slot && slot <= range.last ? range : null;
}

/** The same slots as ordered ranges that neither overlap nor touch. */
export function joinRanges(ranges: readonly SlotRange[]): readonly SlotRange[] {
  const joined: { first: number; last: number }[] = [];
  for (const { first, last } of ranges.toSorted((left, right) => left.first - right.first)) {
    const before = joined.at(-1);
    if (before && first <= before.last + 1) before.last = Math.max(before.last, last);
    else joined.push({ first, last });
  }
  return joined;
}

/** All slots that are in none of the ranges. */
export function otherSlots(ranges: readonly SlotRange[]): readonly SlotRange[] {
  const others: SlotRange[] = [];
  let next = 0;
  for (const { first, last } of joinRanges(ranges)) {
    if (first > next) others.push({ first: next, last: first - 1 });
    next = last + 1;
  }
  return next < SLOTS ? [...others, { first: next, last: SLOTS - 1 }] : others;
}

/** The slots of `ranges` that are not in `removed`. */
export function slotsWithout(ranges: readonly SlotRange[], removed: readonly SlotRange[]): readonly SlotRange[] {
  return otherSlots([...otherSlots(ranges), ...removed]);
}

/** A slot counts twice if two ranges contain it. */
export function countSlots(ranges: readonly SlotRange[]): number {
  return ranges.reduce((sum, { first, last }) => sum + last - first + 1, 0);
}

/** For example `0-99,512`. */
export function slotsText(ranges: readonly SlotRange[]): string {
  return ranges.map(({ first, last }) => (first === last ? String(first) : `${first}-${last}`)).join(',');
}

/** A lost shard may have rolled back moves that no other shard knows of, and each of them has raised its epoch. */
export const LOST_EPOCHS = 1000;

export function highestEpoch(claims: readonly SlotClaim[]): number {
  return claims.reduce((highest, claim) => Math.max(highest, claim.epoch), 0);
}

/** Adds the claims of a shard that replaces a lost one. They win over every claim of the lost shard, and end its moves (rule S25). */
export function withLostSlots(
  others: readonly SlotClaim[],
  shard: number,
  slots: readonly SlotRange[],
  knownEpoch: number,
): readonly SlotClaim[] {
  const epoch = Math.max(highestEpoch(others), knownEpoch) + LOST_EPOCHS;
  return [...others, ...joinRanges(slots).map((range) => ({ ...range, shard, epoch }))];
}
