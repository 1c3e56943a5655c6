/**
 * Keeps the paused scripts of a member within one working memory (rule S17). Each may grow to all of it. So once they hold more than
 * a little, only one continues: a script that writes, because all writes wait for it, or else the largest.
 */
import type { MemoryBudget } from '../../base/memory/budget.ts';
import type { PausedMemory } from '../../storage/lua/engine.ts';

/** The scripts all take turns while they hold less than this share of what a command may always use. */
const SHARED_PART = 1 / 4;

type Budget = Pick<MemoryBudget, 'grantedBytes' | 'overrunBytes'>;

export interface ScriptShare {
  readonly isWrite: boolean;
}

export class ScriptMemory {
  readonly #budget: Budget;
  readonly #paused = new Map<ScriptShare, PausedMemory>();
  #mostBytes = 0;
  #preferred: ScriptShare | null = null;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /** Whether the garbage of a script could now delay another one, or hide that it has to end. */
  get needsMeasurements(): boolean {
    return this.#paused.size > 1 || this.#budget.overrunBytes > 0;
  }

  mayResume(script: ScriptShare): boolean {
    return script.isWrite || script === this.#preferred || this.#mostBytes <= SHARED_PART * this.#budget.grantedBytes;
  }

  /** What a script may use was free at its start, and only by the plan. */
  mustEnd(script: ScriptShare): boolean {
    return this.#budget.overrunBytes > 0 && (this.#paused.get(script)?.keptBytes ?? 0) > this.#budget.grantedBytes;
  }

  /** @param memory null after its end */
  note(script: ScriptShare, memory: PausedMemory | null): void {
    if (memory === null) this.#paused.delete(script);
    else this.#paused.set(script, memory);
    let highest = -1;
    [this.#mostBytes, this.#preferred] = [0, null];
    for (const [each, { mostBytes }] of this.#paused) {
      this.#mostBytes += mostBytes;
      const rank = each.isWrite ? Infinity : mostBytes;
      if (rank > highest) [this.#preferred, highest] = [each, rank];
    }
  }
}
