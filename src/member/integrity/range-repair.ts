/**
 * If no member is intact, one replaces its damaged ranges with what the others can read of them (rule S32). That is the leader, or a member
 * that has stopped applying: both stay at one entry. The others then get a copy from it.
 */
import { Semaphore } from '../../base/semaphore.ts';
import { surveyDamage } from '../../storage/keyspace/content/find-loss.ts';
import type { Survey } from '../../storage/keyspace/content/find-loss.ts';
import { refill } from '../../storage/keyspace/content/refill.ts';
import type { Keyspace } from '../../storage/keyspace/keyspace.ts';
import { isPageError } from '../../storage/pages/page-file.ts';
import type { Log } from '../status/log.ts';
import type { DamageKeeper } from './damage-keeper.ts';
import type { Damage } from './damage.ts';
import type { ExcerptFetch } from './excerpt-fetch.ts';
import { ForkReading } from './fork-reading.ts';
import type { ForkReadingParts } from './fork-reading.ts';

/** The names of lost keys that have deadlines are kept in memory. */
const NAME_BYTES_MAX = 16 * 1024 * 1024;
/** While the damage and the other members stay the same, the pause between attempts doubles. Each attempt reads all data. */
const RETRY_MS_MIN = 5000;
const RETRY_MS_MAX = 86_400_000;

export interface RangeRepairParts extends ForkReadingParts {
  readonly damage: Damage;
  readonly damageKeeper: DamageKeeper;
  readonly fetch: ExcerptFetch;
  /** Writes a new checkpoint. */
  readonly save: () => Promise<void>;
  readonly log: Log;
}

export class RangeRepair {
  /** Giving up keys waits for an attempt, and the reverse. */
  readonly turns = new Semaphore(1);
  readonly #parts: RangeRepairParts;
  #isRunning = false;
  /** Only the end of the damage shows that this has helped: a key that is renamed meanwhile takes its damaged pages out of the range. */
  #replacedRanges = 0;
  #last = { situation: '', pauseMs: 0, endedAtMs: 0 };

  constructor(parts: RangeRepairParts) {
    this.#parts = parts;
  }

  onTick(nowMs: number): void {
    const { damage, damageKeeper, log } = this.#parts;
    if (this.#replacedRanges > 0 && !damage.isKnown) {
      log.info(
        { event: 'ranges-repaired', repaired: this.#replacedRanges },
        'replaced damaged ranges with those of other members',
      );
      this.#replacedRanges = 0;
    }
    if (this.#isRunning || !damageKeeper.needsRanges) return;
    const { situation, pauseMs, endedAtMs } = this.#last;
    const isNew = situation !== this.#situation;
    if (nowMs - endedAtMs >= (isNew ? Math.min(pauseMs, RETRY_MS_MIN) : pauseMs)) void this.#run(isNew ? 0 : pauseMs);
  }

  get #situation(): string {
    const { damage, damageKeeper } = this.#parts;
    return [damage.foundCount, ...damageKeeper.sources.map(({ id }) => id)].join();
  }

  async #run(pausedMs: number): Promise<void> {
    const { clock } = this.#parts;
    const [situation, startedMs] = [this.#situation, clock.monotonicMs()];
    this.#isRunning = true;
    await this.turns.run(() => this.#attempt());
    const endedAtMs = clock.monotonicMs();
    const pauseMs = Math.min(RETRY_MS_MAX, Math.max(RETRY_MS_MIN, 2 * pausedMs, endedAtMs - startedMs));
    [this.#last, this.#isRunning] = [{ situation, pauseMs, endedAtMs }, false];
  }

  /** Null if it had to end. */
  async survey(nameBytesMax: number): Promise<Survey | null> {
    let reading: ForkReading | null = null;
    try {
      reading = new ForkReading(this.#parts);
      return await reading.read(surveyDamage(reading.fork, nameBytesMax));
    } catch (error) {
      if (isPageError(error)) return null;
      throw error;
    } finally {
      reading?.end();
    }
  }

  async #attempt(): Promise<void> {
    const { replica, damageKeeper, fetch } = this.#parts;
    const needsRanges = (): boolean => !replica.isStopped && damageKeeper.needsRanges;
    const survey = needsRanges() ? await this.survey(NAME_BYTES_MAX) : null;
    if (!survey || survey.gaps.length === 0 || !needsRanges()) return;
    await fetch.withExcerpts(damageKeeper.sources, survey.gaps, (excerpts) => this.#install(survey, excerpts));
  }

  async #install(survey: Survey, excerpts: readonly Keyspace[]): Promise<void> {
    const { replica, damage, save, log } = this.#parts;
    const found = { index: replica.appliedIndex, ranges: survey.gaps.length, members: excerpts.length };
    try {
      const repaired = refill(replica.state.offlineKeyspace, survey, excerpts);
      if (repaired < found.ranges)
        log.warn(
          { event: 'ranges-not-repaired', ...found, repaired },
          'the other members have not sent all of the damaged ranges',
        );
      if (repaired === 0) return;
      this.#replacedRanges += repaired;
    } catch (error) {
      if (!isPageError(error)) throw error;
      replica.onPagesFailed(error);
      return;
    }
    // No entry has the ranges, so a replay from the old checkpoint would stop at the next write to them.
    await save();
    damage.stoppedAtIndex = null;
  }
}
