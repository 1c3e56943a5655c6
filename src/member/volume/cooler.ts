/** Runs the hand (storage/layers/hand.ts) for a member's data in the background, and slows or holds up the changes that outrun it (rule S17). */
import type { WriteLimit } from '../../api/node-status.ts';
import type { Room } from '../../storage/layers/policy.ts';
import type { Replica } from '../replica/replica.ts';
import { deflateOf } from '../ports.ts';
import { Warmth } from '../../storage/layers/warmth.ts';
import type { Leader } from '../writes/leader.ts';
import type { VolumeKeeper } from './volume-keeper.ts';
import type { NodePorts } from '../ports.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { nextWork, warmBytesMaxOf } from '../../storage/layers/policy.ts';
import { Hand } from '../../storage/layers/hand.ts';
import type { HandParts } from '../../storage/layers/hand.ts';
import type { VolumeAccount } from './account.ts';
import { BLOCK_BYTES } from '../../storage/layers/block.ts';
import { isPageError } from '../../storage/pages/page-file.ts';

/** From this multiple of the top's limit on, writes are slowed, and at the second one they reach their lowest rate. */
const SLOWED_FILL = 1.1;
const SLOWEST_FILL = 1.35;
const COPYING_FILL_MAX = 1.7;
const WRITE_BYTES_PER_SECOND_MIN = 256 * 1024;
/** After whole laps that have gained nothing, for example because of damage. */
const REST_MS = 2000;
/**
 * A replay has to cool again, and to read each cold key that was changed. That counts less than it takes, because checkpoints compete
 * with it for the disk. With 3,000 operations a second, a replay then takes about ten seconds at most.
 */
const REPLAYED_COOLING_SHARE = 1 / 4;
const REPLAYED_COLD_CHANGE_MS = 0.05;
/** The notes on the use of records take one byte for this much of the cache. */
const CACHE_BYTES_PER_USE = 128;
const USE_SLOTS_MAX = 2 ** 24;

export interface CoolerParts {
  readonly replica: Replica;
  readonly leader: Pick<Leader, 'whenDrained'>;
  readonly account: VolumeAccount;
  readonly keeper: VolumeKeeper;
  readonly ports: Pick<NodePorts, 'clock' | 'deflate'>;
}

export class Cooler {
  /** See `WriteRate`. */
  writeLimit: WriteLimit | null = null;
  readonly #parts: CoolerParts;
  #current: { readonly state: StateMachine; readonly hand: Hand } | null = null;
  #isRunning = false;
  #restsUntilMs = 0;
  /** Of the recent rounds; older ones count less. */
  readonly #recent = { bytes: 0, ms: 1 };
  /** The part of `Warmth.changedBytes` that has cooled, or that the top has room for. The rest is the backlog. */
  #settledBytes = 0;
  #isAwaited = false;

  constructor(parts: CoolerParts) {
    this.#parts = parts;
  }

  /** Of the member's data. */
  get totals(): Hand['totals'] {
    return this.#hand.totals;
  }

  /**
   * Whether the next entry may run or be applied. The backlog may take half of the room beyond the reserve. After that, changes only advance
   * as fast as the hand does, on a follower and in a replay too.
   */
  mayChange(): boolean {
    const { account, replica, ports } = this.#parts;
    const { changedBytes } = Warmth.of(replica.state.pages);
    const fits = (): boolean => changedBytes - this.#settledBytes <= Math.max(account.stepBytes, account.growthBytes);
    if (this.#current?.state === replica.state && fits()) return true;
    this.#settle(0);
    if (fits()) return true;
    this.#maybeRun(ports.clock.monotonicMs());
    this.#isAwaited = this.#isRunning;
    return !this.#isAwaited;
  }

  #settle(cooledBytes: number): void {
    const [{ totals }, { changedBytes }] = [this.#hand, Warmth.of(this.#parts.replica.state.pages)];
    const excessBytes = Math.max(0, totals.warmBytes - warmBytesMaxOf(totals, this.#room));
    this.#settledBytes = Math.min(changedBytes, Math.max(this.#settledBytes + cooledBytes, changedBytes - excessBytes));
  }

  #maybeRun(nowMs: number): void {
    if (!this.#isRunning && nowMs >= this.#restsUntilMs && nextWork(this.totals, this.#room))
      void this.#run(this.#parts.replica.state, this.#hand);
  }

  #wakeIfAwaited(): void {
    if (this.#isAwaited) this.#parts.replica.wake();
    this.#isAwaited = false;
  }

  onTick(nowMs: number): void {
    const { state } = this.#parts.replica;
    this.writeLimit = null;
    const [{ totals }, room, warmth] = [this.#hand, this.#room, Warmth.of(state.pages)];
    this.#parts.replica.applyingMs += REPLAYED_COLD_CHANGE_MS * warmth.coldChanges;
    warmth.coldChanges = 0;
    const warmBytesMax = warmBytesMaxOf(totals, room);
    const fill = totals.warmBytes / warmBytesMax;
    if (warmBytesMax === Infinity) return;
    warmth.nextMoment(Math.min(USE_SLOTS_MAX, Math.ceil(room.cacheBytes / CACHE_BYTES_PER_USE)));
    warmth.mayCopy = fill < COPYING_FILL_MAX && this.#hasRoomForCopies();
    state.pages.store.afterLookup();
    this.#settle(0);
    this.#maybeRun(nowMs);
    if (!this.#isRunning || fill <= SLOWED_FILL || this.#recent.bytes === 0) return;
    const share = Math.max(1 / 5, (SLOWEST_FILL - fill) / (SLOWEST_FILL - SLOWED_FILL));
    const bytesPerSecond = Math.round(
      Math.max(WRITE_BYTES_PER_SECOND_MIN, (1000 * share * this.#recent.bytes) / this.#recent.ms),
    );
    this.writeLimit = { member: this.#parts.replica.status.id, bytesPerSecond, reason: 'cooling' };
  }

  /** Copies must neither make the volume full, nor take the room that entries and checkpoints need (rule S17). */
  readonly #hasRoomForCopies = (): boolean => {
    const { growthBytes, pageRoomBytes, reserveBytes } = this.#parts.account;
    return growthBytes > reserveBytes / 2 && pageRoomBytes > reserveBytes;
  };

  get #hand(): Hand {
    const { replica, leader, ports, account } = this.#parts;
    const { state } = replica;
    if (this.#current?.state === state) return this.#current.hand;
    const { pages } = state;
    const warmth = Warmth.of(pages);
    this.#settledBytes = 0;
    const copyFound = (): void => warmth.copyFound(this.#hasRoomForCopies);
    pages.store.afterLookup = () => void this.#change(state, copyFound);
    const whenSettled: HandParts['whenSettled'] = (work) => leader.whenDrained(() => this.#change(state, work));
    this.#current = {
      state,
      hand: new Hand({
        pages,
        tables: () => state.tables,
        deflate: deflateOf(ports),
        whenSettled,
        roomBytes: () => account.pageRoomBytes - account.stepBytes / 2,
      }),
    };
    return this.#current.hand;
  }

  get #room(): Room {
    const { replica, account } = this.#parts;
    const { cache, counts } = replica.state.pages;
    // A copy keeps every layer that is merged meanwhile, so large merges wait for its end.
    const isHeld = account.copiesBytes > account.spareBytes / 8;
    return {
      cacheBytes: cache.bytesMax,
      volumeBytes: Math.max(1, account.liveBytes + account.spareBytes),
      pageBytes: counts.own * PAGE_BYTES,
      freeBytes: account.pageRoomBytes / 3,
      isHeld,
    };
  }

  #isCurrent(state: StateMachine): boolean {
    const { replica } = this.#parts;
    return !replica.isStopped && replica.state === state;
  }

  #change<Value>(state: StateMachine, work: () => Value): Value | null {
    try {
      return this.#isCurrent(state) ? work() : null;
    } catch (error) {
      if (!isPageError(error)) throw error;
      this.#parts.replica.onPagesFailed(error);
      return null;
    }
  }

  async #run(state: StateMachine, hand: Hand): Promise<void> {
    const {
      keeper,
      ports: { clock },
    } = this.#parts;
    this.#isRunning = true;
    try {
      for (let usefulLap = hand.laps; this.#isCurrent(state);) {
        const [{ totals }, startedMs] = [hand, clock.monotonicMs()];
        const work = nextWork(totals, this.#room);
        if (hand.laps > usefulLap + 2) {
          this.#restsUntilMs = startedMs + REST_MS;
          // A large merge may lack the room that replaced pages hold.
          if (this.#parts.account.replacedBytes > this.#parts.account.pageRoomBytes / 4) keeper.save();
        }
        if (!work || startedMs < this.#restsUntilMs || !keeper.mayTidy()) return;
        if (work === 'count') await hand.countMore();
        const bytes = work === 'count' ? 0 : await hand.round(work);
        if (bytes > 0 || hand.totals.deadBytes < totals.deadBytes) usefulLap = hand.laps;
        // Even a round that gains nothing lets some changes through, so that deletes get past a hand that has no room.
        if (this.#isCurrent(state)) this.#settle(Math.max(BLOCK_BYTES, bytes));
        this.#wakeIfAwaited();
        await new Promise<void>((resolve) => clock.schedule(0, resolve));
        const ms = clock.monotonicMs() - startedMs;
        this.#parts.replica.applyingMs += REPLAYED_COOLING_SHARE * ms;
        this.#recent.bytes = 0.9 * this.#recent.bytes + bytes;
        this.#recent.ms = 0.9 * this.#recent.ms + Math.max(1, ms);
      }
    } catch (error) {
      if (!isPageError(error)) throw error;
    } finally {
      this.#isRunning = false;
      this.#wakeIfAwaited();
    }
  }
}
