/** Goes through all tables of one version of the data, again and again, and cools their ranges. Its owner decides when, and how much. */
import { isComplete, countMore } from './tally.ts';
import { PageDamagedError, unlessDamaged } from '../pages/page-file.ts';
import { placesFrom } from '../pages/cursor.ts';
import { attempt, readPatiently } from '../pages/attempts.ts';
import { SKIPPED_ORDERS_MIN, skippingDamage } from './walks.ts';
import { mapConcurrently } from '../../base/semaphore.ts';
import { NO_TOTALS, TOTAL_NAMES } from './directory.ts';
import type { CoolingLimits } from './cooling.ts';
import { Cooling, VISITED_RECORDS_MAX } from './cooling.ts';
import type { Pages } from '../pages/pages.ts';
import type { Deflate } from './block.ts';
import type { LayerTotals } from './directory.ts';
import type { Table } from './table.ts';

/** A round takes several small steps together, so that their reads overlap, and changes pause only twice for all. */
const STEPS_MAX = 32;
const COUNTED_RECORDS = 2048;
const STEPS_AT_ONCE = 4;

export interface HandParts {
  readonly pages: Pages;
  /** As they are now. */
  readonly tables: () => readonly Table[];
  readonly deflate: Deflate;
  /** What further pages may take now. There is no limit by default. */
  readonly roomBytes?: () => number;
  /** Runs work between commands, while no change can be undone. Null if the data is no longer in use. */
  readonly whenSettled: <Value>(work: () => Value) => Promise<Value | null>;
}

export class Hand {
  /** How often it has gone through all tables. */
  laps = 0;
  readonly #parts: HandParts;
  #table = 0;
  #order = 0;
  /** The layers of one round are written while the next one is built. */
  #writing = Promise.resolve();
  #skippedOrders = SKIPPED_ORDERS_MIN;

  constructor(parts: HandParts) {
    this.#parts = parts;
  }

  /** Of all tables. `warmBytes` only covers what has been counted, and `outdatedBytes` is what `deadBytes` take on disk. */
  get totals(): LayerTotals & { warmBytes: number; isCounted: boolean; outdatedBytes: number; needsSample: boolean } {
    const totals = { ...NO_TOTALS, warmBytes: 0, isCounted: true, outdatedBytes: 0, needsSample: false };
    for (const { directory, warm } of this.#parts.tables()) {
      for (const name of TOTAL_NAMES) totals[name] += directory.totals[name];
      totals.warmBytes += warm.bytes;
      totals.isCounted &&= isComplete(warm);
      totals.outdatedBytes += directory.outdated.storedBytes;
      totals.needsSample ||= directory.outdated.needsSample;
    }
    return totals;
  }

  /** Counts more of a top from an earlier release. The hand stays behind the count, so it finds those pages in the cache. */
  async countMore(): Promise<void> {
    await this.#read(() => {
      const table = this.#parts.tables().find(({ warm }) => !isComplete(warm));
      if (!table) return;
      const { top, warm } = table;
      const count = Math.min(COUNTED_RECORDS, top.pages.cache.expectedCountMax);
      countMore(
        warm,
        skippingDamage(warm.end, (order) => placesFrom(top, top.rankOf(order))),
        count,
        (place) => table.weigh(place),
      );
    });
  }

  /** Returns about how much has left the top. @throws PagesUnwritableError, and the data is unusable; PagesClosedError */
  async round(limits: CoolingLimits): Promise<number> {
    const { pages, whenSettled, deflate, roomBytes = () => Infinity } = this.#parts;
    let steps = await whenSettled(() => this.#plan(limits, false));
    if (steps?.length === 0) {
      await this.#read(() => this.#nextStep(limits));
      steps = await whenSettled(() => this.#plan(limits, true));
    }
    const planned = steps ?? [];
    await mapConcurrently(planned, STEPS_AT_ONCE, (step) =>
      step.build(deflate).catch((error: unknown) => {
        if (!(error instanceof PageDamagedError)) throw error;
      }),
    );
    await this.#writing;
    let leftBytes = 0;
    await whenSettled(() =>
      pages.cache.uncounted(() => {
        for (const step of planned) if (unlessDamaged(false, () => step.install(roomBytes))) leftBytes += step.warmBytes;
        pages.garbage.free(VISITED_RECORDS_MAX, false);
      }),
    );
    this.#writing = pages.store.background.writePassing();
    return leftBytes;
  }

  /** It ends before a step whose pages aren't cached. @param mayBlock applies to the first step */
  #plan(limits: CoolingLimits, mayBlock: boolean): Cooling[] {
    const { pages, tables } = this.#parts;
    const steps: Cooling[] = [];
    const next = (): Cooling | null => pages.cache.uncounted(() => this.#nextStep(limits));
    const { laps } = this;
    for (let [rawBytes, count] = [0, 0]; steps.length < STEPS_MAX && laps === this.laps;) {
      const result = mayBlock && steps.length === 0 ? { value: next() } : attempt(pages.store, next);
      if (!('value' in result)) break;
      const step = result.value;
      this.#order = step?.end ?? this.#order + this.#skippedOrders;
      this.#skippedOrders = step ? SKIPPED_ORDERS_MIN : 2 * this.#skippedOrders;
      if (this.#order >= (tables()[this.#table]?.warm.end ?? 0)) this.#nextTable();
      if (!step) continue;
      steps.push(step);
      rawBytes += step.rawBytes;
      count += step.visitedCount;
      if (step.isPartial || 2 * rawBytes >= (limits.roundBytesMax ?? limits.rangeBytesMax) || count >= VISITED_RECORDS_MAX) break;
    }
    return steps;
  }

  #nextTable(): void {
    [this.#table, this.#order] = [(this.#table + 1) % this.#parts.tables().length, 0];
    this.#skippedOrders = SKIPPED_ORDERS_MIN;
    if (this.#table === 0) this.laps += 1;
  }

  /** Null at a damaged page, or at the end of the table. */
  #nextStep(limits: CoolingLimits): Cooling | null {
    const table = this.#parts.tables()[this.#table];
    return table && this.#order < table.warm.end ? unlessDamaged(null, () => new Cooling(table, this.#order, limits)) : null;
  }

  async #read(read: () => unknown): Promise<void> {
    const { store, cache } = this.#parts.pages;
    await readPatiently(store, () => cache.uncounted(read), false, 'cooling');
  }
}
