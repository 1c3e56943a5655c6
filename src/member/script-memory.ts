/**
 * Keeps the paused scripts of a member within one working memory (rule S17). Each may grow to all of it. So once they hold more than
 * a little, only one continues: a script that writes, because all writes wait for it, or else the largest.
 */
import type { MemoryBudget } from '../base/memory/budget.ts';

/** The scripts all take turns while they hold less than this share of what a command may always use. */
const SHARED_PART = 1 / 4;

type Budget = Pick<MemoryBudget, 'grantedBytes' | 'commandBytes' | 'overrunBytes'>;

export interface ScriptShare {
  readonly isWrite: boolean;
}

export class ScriptMemory {
  readonly #budget: Budget;
  readonly #held = new Map<ScriptShare, number>();
  #heldBytes = 0;
  #preferred: ScriptShare | null = null;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  /** What the paused scripts leave for the command that runs now. */
  get commandBytes(): number {
    const { commandBytes, grantedBytes } = this.#budget;
    return Math.max(grantedBytes, commandBytes - this.#heldBytes);
  }

  mayResume(script: ScriptShare): boolean {
    return script.isWrite || script === this.#preferred || this.#heldBytes <= SHARED_PART * this.#budget.grantedBytes;
  }

  /** Memory that was free by the plan can be missing, because the C library keeps that of freed buffers, and scripts can't use it. */
  mustEnd(script: ScriptShare): boolean {
    return this.#budget.overrunBytes > 0 && (this.#held.get(script) ?? 0) > this.#budget.grantedBytes;
  }

  /** @param bytes what it holds while it is paused; null while it runs, and after its end */
  note(script: ScriptShare, bytes: number | null): void {
    if (bytes === null) this.#held.delete(script);
    else this.#held.set(script, bytes);
    let mostBytes = -1;
    [this.#heldBytes, this.#preferred] = [0, null];
    for (const [each, heldBytes] of this.#held) {
      this.#heldBytes += heldBytes;
      const weight = each.isWrite ? Infinity : heldBytes;
      if (weight > mostBytes) [this.#preferred, mostBytes] = [each, weight];
    }
  }
}
