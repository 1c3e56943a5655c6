/** Compares new results with those that they replace. */
import { figuresOf } from './figures.ts';
import type { Figure } from './figures.ts';
import type { Part } from './parts.ts';
import type { Results } from './results.ts';

/** A rate is a third worse if the same work takes a third longer. */
function isAThirdWorse(before: Figure, after: Figure): boolean {
  const [low, high] = after.better === 'lower' ? [before.value, after.value] : [after.value, before.value];
  return high > low && 3 * high >= 4 * low;
}

/** One line for each cell or sentence. Figures in the same place are paired in their order. */
export function worseFigures(oldReport: string, newReport: string): readonly string[] {
  const unpaired = [...figuresOf(oldReport)];
  const lines = figuresOf(newReport).flatMap((after) => {
    const at = unpaired.findIndex(({ place, better }) => place === after.place && better === after.better);
    const [before] = at < 0 ? [] : unpaired.splice(at, 1);
    return before && isAThirdWorse(before, after) ? [`${after.place}: ${before.text} → ${after.text}`] : [];
  });
  return [...new Set(lines)];
}

/** Lists what is worse in each part, and what else has changed that could explain it. */
export function regressions(published: Results, latest: Results, parts: readonly Part[]): readonly string[] {
  return parts.flatMap((part) => {
    const [before, after] = [published.withAnyCommand(part), latest.of(part)];
    if (before === null || after === null) return [];
    const worse = worseFigures(before.report, after.report);
    if (worse.length === 0) return [];
    const changes = (['machine', 'command'] as const)
      .filter((key) => before[key] !== after[key])
      .map((key) => ` (the ${key} was ${before[key]})`);
    return [`${part.name}${changes.join('')}`, ...worse.map((line) => `  ${line}`)];
  });
}
