/** Sets of times. A period includes both of its ends, which are whole milliseconds. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

export function includes({ fromMs, toMs }: Period, timeMs: number): boolean {
  return fromMs <= timeMs && timeMs <= toMs;
}

export function covers(periods: readonly Period[], timeMs: number): boolean {
  return periods.some((period) => includes(period, timeMs));
}

/** The same times as ordered periods that are not empty, and neither overlap nor touch. */
export function joinPeriods(periods: readonly Period[]): readonly Period[] {
  const joined: { fromMs: number; toMs: number }[] = [];
  for (const { fromMs, toMs } of periods.toSorted((left, right) => left.fromMs - right.fromMs)) {
    const before = joined.at(-1);
    if (toMs < fromMs) continue;
    if (before && fromMs <= before.toMs + 1) before.toMs = Math.max(before.toMs, toMs);
    else joined.push({ fromMs, toMs });
  }
  return joined;
}

export function commonPeriods(left: readonly Period[], right: readonly Period[]): readonly Period[] {
  return left
    .flatMap(({ fromMs, toMs }) =>
      right.map((each) => ({ fromMs: Math.max(fromMs, each.fromMs), toMs: Math.min(toMs, each.toMs) })),
    )
    .filter(({ fromMs, toMs }) => fromMs <= toMs);
}

export function periodsWithout(periods: readonly Period[], removed: readonly Period[]): readonly Period[] {
  const joined = joinPeriods(removed);
  const between = [...joined, null].map((next, at) => ({
    fromMs: (joined[at - 1]?.toMs ?? -Infinity) + 1,
    toMs: (next?.fromMs ?? Infinity) - 1,
  }));
  return commonPeriods(periods, between);
}
