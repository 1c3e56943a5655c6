/** Gives space back without a command: it decides when a pass through all pages is worthwhile, and runs its steps (storage/pages/tidy.ts). */
import type { Clock } from '../../base/clock.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { isPageError } from '../../storage/pages/page-file.ts';
import { missingForTidying, tidy } from '../../storage/pages/tidy.ts';
import type { Bookmark, TidyStep } from '../../storage/pages/tidy.ts';
import { weighElement } from '../../storage/keyspace/values/element-tree.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { TICK_MS } from '../settings/limits.ts';
import type { Log } from '../status/log.ts';
import type { Replica } from '../replica/replica.ts';
import type { Leader } from '../writes/leader.ts';
import { PAGES_SHARE } from './account.ts';
import type { VolumeAccount } from './account.ts';
import type { VolumeKeeper } from './volume-keeper.ts';

/** A step takes a few milliseconds, and its pages fit into the frames that scans take turns in. */
const STEP_PAGES_MAX = 256;
const STEP_PAGES_MIN = 8;
const STEP_SHARE_OF_CACHE = 1 / 32;
/** Each round of reading ahead reaches one more level. */
const READ_ROUNDS_MAX = 8;
/** While clients use the member, a step is followed by a pause of this many times its length. */
const PAUSE_FACTOR = 2;
/** Leaves are packed once this share of all pages is unused room in them. */
const SLACK_SHARE = 0.3;
/** A pass reads nearly all pages, so it has to gain at least this share of them. */
const GAIN_SHARE = 1 / 16;
/** The file keeps room for the pages that clients replace in this time, at their recent rate. */
const CHURN_SECONDS = 120;
/** A page is only replaced once after each checkpoint. So steady writes soon seem to have ended, and then cause the next checkpoint. */
const SAMPLED_SECONDS = 30;
const LONG_SECONDS_MIN = 10;
/** After a pass that has gained nothing, the pause before the next one doubles, up to this length. */
const REST_MS_MIN = 1000;
const REST_MS_MAX = 120_000;
const BUSY_REST_FACTOR = 6;
/** See `#unmovableBytes`. The rest of the room is for the branches above those pages, and for clients. */
const COPIED_SHARE = 1 / 2;

export interface TidierParts {
  readonly replica: Replica;
  readonly leader: Pick<Leader, 'whenDrained'>;
  readonly account: VolumeAccount;
  readonly keeper: VolumeKeeper;
  readonly clock: Clock;
  readonly log: Log;
}

export class Tidier {
  readonly #parts: TidierParts;
  /** The pages that commands have replaced up to each of the last seconds. */
  #samples: number[] = [];
  #movedCount = 0;
  #longSeconds = 0;
  #isRunning = false;
  #restMs = REST_MS_MIN;
  #restsUntilMs = 0;
  #yieldsUntilMs = 0;
  /** The current pass moves no page before this. */
  #keptBytes = 0;

  constructor(parts: TidierParts) {
    this.#parts = parts;
  }

  onTick(): void {
    const { account, replica } = this.#parts;
    const { store } = replica.state.pages;
    store.allocator.extentsEnd = Math.min(this.#wantedFileBytes, store.usedBytes + account.pageRoomBytes / 4) / PAGE_BYTES;
  }

  onSecond(nowMs: number): void {
    const { replica, account, keeper } = this.#parts;
    const { pages } = replica.state;
    this.#samples = [...this.#samples.slice(-SAMPLED_SECONDS), pages.store.retiredCount - this.#movedCount];
    if (this.#isRunning || this.#isHeldUp) return;
    const isLong =
      pages.store.allocator.end * PAGE_BYTES > Math.min(account.fileBytesMax, this.#wantedFileBytes + this.#gainBytes / 4);
    // The pages at the end may only wait for a checkpoint.
    if (isLong && (account.replacedBytes > this.#gainBytes / 2 || pages.ownEnd < pages.store.allocator.end)) keeper.save();
    const mustMove = isLong && pages.ownEnd * PAGE_BYTES > this.#wantedFileBytes && account.pageRoomBytes >= account.stepBytes;
    this.#longSeconds = mustMove ? this.#longSeconds + 1 : 0;
    // Merges move pages too, and new layers fill the holes. So the file has to stay long for a while, unless space is short.
    const isLasting = this.#longSeconds > (account.growthBytes > pages.store.fileBytes ? LONG_SECONDS_MIN : 0);
    // Under heavy writes, the file soon grows back, and passes would follow each other without a break.
    const yields = nowMs < this.#yieldsUntilMs && this.#churnBytes > this.#gainBytes && !account.isFull;
    if (nowMs >= this.#restsUntilMs && ((isLasting && !yields) || this.#isSparse)) void this.#run(replica.state);
  }

  /** A copy keeps each page that moves, and a second state has pages that no pass reaches. */
  get #isHeldUp(): boolean {
    const { account, replica } = this.#parts;
    const foreignBytes = account.liveBytes - replica.state.pages.counts.own * PAGE_BYTES;
    return account.copiesBytes + foreignBytes > this.#gainBytes / 4;
  }

  /** All that the file may waste: half as room for changes, a quarter before it counts as long, and a quarter in leaves. */
  get #gainBytes(): number {
    const { reserveBytes, liveBytes } = this.#parts.account;
    return Math.max(reserveBytes, GAIN_SHARE * liveBytes);
  }

  get #churnBytes(): number {
    const perSecond = (((this.#samples.at(-1) ?? 0) - (this.#samples[0] ?? 0)) * PAGE_BYTES) / SAMPLED_SECONDS;
    const { account, replica } = this.#parts;
    // While a checkpoint is written, the previous one may hold as many pages as the data has, and this one those that were cached.
    const mostBytes = account.liveBytes + Math.min(account.liveBytes, replica.state.pages.cache.bytesMax);
    return Math.min(mostBytes, CHURN_SECONDS * perSecond);
  }

  get #wantedFileBytes(): number {
    const { liveBytes, spareBytes } = this.#parts.account;
    return liveBytes + Math.min(this.#churnBytes + this.#gainBytes / 2, PAGES_SHARE * Math.max(0, spareBytes));
  }

  /** If the file system keeps what is overwritten, a moved page takes new space until the whole pass has ended. So a pass moves only what fits. */
  get #unmovableBytes(): number {
    const { account, replica } = this.#parts;
    if (!account.keepsOverwritten) return 0;
    const movedShare = (COPIED_SHARE * account.pageRoomBytes) / Math.max(1, account.liveBytes);
    return (1 - movedShare) * replica.state.pages.ownEnd * PAGE_BYTES;
  }

  /** Data that only grows would soon split packed leaves again. */
  get #isSparse(): boolean {
    const { account, replica } = this.#parts;
    const { slackBytes, releasedBytes } = replica.state.pages.looseness;
    if (slackBytes < Math.max(this.#gainBytes / 4, SLACK_SHARE * account.liveBytes)) return false;
    return releasedBytes >= this.#gainBytes / 4 || account.isFull;
  }

  async #run(state: StateMachine): Promise<void> {
    const { clock, log, keeper, replica } = this.#parts;
    const { pages } = state;
    const [startedMs, before, endBefore] = [clock.monotonicMs(), pages.counts.own, pages.ownEnd];
    const earlier = { ...pages.looseness };
    this.#isRunning = true;
    this.#keptBytes = this.#unmovableBytes;
    let slackBytes = 0;
    for (let position = 0; this.#isCurrent(state) && position < state.trees.length; position += 1)
      slackBytes += await this.#tidyTree(state, position);
    this.#isRunning = false;
    if (replica.isStopped) return;
    const { own } = pages.counts;
    // Few leaves in each branch only become neighbours once their branches are joined, so such a tree needs another pass.
    if (own >= before / 8) {
      pages.looseness.slackBytes =
        Math.max(0, pages.looseness.slackBytes - earlier.slackBytes) + Math.min(slackBytes, (own * PAGE_BYTES) / 4);
      pages.looseness.releasedBytes -= earlier.releasedBytes;
    }
    const hasGained = Math.max(before - own, endBefore - pages.ownEnd) * PAGE_BYTES >= this.#gainBytes / 4;
    const ms = Math.round(clock.monotonicMs() - startedMs);
    this.#restMs = hasGained ? REST_MS_MIN : Math.max(ms, Math.min(REST_MS_MAX, 2 * this.#restMs));
    this.#restsUntilMs = clock.monotonicMs() + this.#restMs;
    this.#yieldsUntilMs = clock.monotonicMs() + Math.min(REST_MS_MAX, BUSY_REST_FACTOR * ms);
    log.info({ event: 'pages-tidied', bytesBefore: before * PAGE_BYTES, bytes: own * PAGE_BYTES, ms }, 'tidied the pages');
    keeper.save();
  }

  #isCurrent(state: StateMachine): boolean {
    const { replica } = this.#parts;
    return !replica.isStopped && replica.state === state;
  }

  /** Returns the slack that is left in its leaves. */
  async #tidyTree(state: StateMachine, position: number): Promise<number> {
    const { clock, leader, account } = this.#parts;
    const { cache } = state.pages;
    let from: Bookmark | null = null;
    let slackBytes = 0;
    const stepNow = (): TidyStep | null => {
      const tree = this.#isCurrent(state) ? state.trees[position] : undefined;
      const pagesMax = Math.min(
        STEP_PAGES_MAX,
        Math.min(STEP_SHARE_OF_CACHE * cache.bytesMax, account.stepBytes / 2) / PAGE_BYTES,
      );
      const limits = {
        end: Math.max(this.#wantedFileBytes, this.#keptBytes) / PAGE_BYTES,
        pagesMax: Math.max(STEP_PAGES_MIN, pagesMax),
      };
      return tree && tree.size > 0 ? { tree, weighNested: weighElement, from, ...limits } : null;
    };
    for (let { hits } = cache.counts; stepNow();) {
      while (this.#isCurrent(state) && !this.#mayStep()) await this.#pause(TICK_MS);
      const startedMs = clock.monotonicMs();
      await this.#readAhead(stepNow);
      const result = await leader.whenDrained(() => this.#step(stepNow()));
      // Otherwise the next reads would have to evict the moved pages with the thread blocked.
      await state.pages.store.background.writePassing();
      slackBytes += result?.slackBytes ?? 0;
      from = result?.next ?? null;
      if (!from) break;
      const isUrgent = account.growthBytes < account.reserveBytes;
      const pauseMs = cache.counts.hits > hits && !isUrgent ? PAUSE_FACTOR * (clock.monotonicMs() - startedMs) : 0;
      hits = cache.counts.hits;
      await this.#pause(Math.max(1, pauseMs));
    }
    return slackBytes;
  }

  #mayStep(): boolean {
    const { account, keeper, replica } = this.#parts;
    if (this.#isHeldUp || !keeper.mayTidy()) return false;
    const hasPlace = replica.state.pages.store.allocator.lowestFree * PAGE_BYTES < this.#wantedFileBytes;
    if (hasPlace || account.replacedBytes < this.#gainBytes / 4) return true;
    keeper.save();
    return false;
  }

  async #readAhead(stepNow: () => TidyStep | null): Promise<void> {
    for (let round = 0; round < READ_ROUNDS_MAX; round += 1) {
      const step = stepNow();
      const missing = step?.tree.pages.cache.uncounted(() => missingForTidying(step)) ?? [];
      if (missing.length === 0) return;
      await step?.tree.pages.store.background.load(missing, true);
    }
  }

  #step(step: TidyStep | null): ReturnType<typeof tidy> | null {
    if (!step) return null;
    const { store, cache } = step.tree.pages;
    const { retiredCount } = store;
    try {
      return cache.uncounted(() => tidy(step));
    } catch (error) {
      if (!isPageError(error)) throw error;
      this.#parts.replica.onPagesFailed(error);
      return null;
    } finally {
      this.#movedCount += store.retiredCount - retiredCount;
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.#parts.clock.schedule(ms, resolve));
  }
}
