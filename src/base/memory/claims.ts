/**
 * Long requests take their memory before they are read, and wait in order if there is none (rule S17). Their length is often only known
 * piece by piece, so they could all wait for each other. Therefore all but the oldest one share half of what is free.
 */
import type { Clock } from '../clock.ts';
import type { MemoryBudget } from './budget.ts';

const RETRY_MS = 2;
/** Each retry looks at all waiting claims, so it comes later if there are many. */
const CLAIMS_PER_MS = 200;
/** Claims are refused when they have waited this long, and none of their kind, short or long, was granted meanwhile. */
export const CLAIM_WAIT_MS_MAX = 10_000;
/** Claims always get this much unless requests pile up, so that those of a usual size proceed whatever else holds the memory. */
const GRANTED_BYTES = 4 * 1024 * 1024;

/** While more than that is running, a new long request begins only this often. */
const BACKLOG_PAUSE_MS = 500;

function kindOf(neededBytes: number): 'short' | 'long' {
  return 2 * neededBytes <= GRANTED_BYTES ? 'short' : 'long';
}

/** `wait`: ask again after the callback. */
export type Verdict = boolean | 'wait';

export class Claim {
  /** What it has been granted. */
  bytes = 0;
  /** What it waits for; 0 if it doesn't. */
  wantedBytes = 0;
  waitingSinceMs = 0;
  /** The end of its wait, until it asks again. */
  verdict: boolean | null = null;
  /** The memory that it needs for each byte, including the copies that follow. */
  readonly factor: number;
  readonly mayGrow: boolean;
  readonly onDecided: () => void;

  constructor(factor: number, onDecided: () => void, mayGrow = true) {
    this.mayGrow = mayGrow;
    this.factor = factor;
    this.onDecided = onDecided;
  }
}

export class Claims {
  /** Since the start of the process. */
  refused = 0;
  /** While writes are slowed, long requests are read no faster (member/writes/write-rate.ts). */
  bytesPerSecondMax = Infinity;
  readonly #budget: MemoryBudget;
  readonly #clock: Clock;
  /** Those that may still grow, oldest first. */
  readonly #open = new Set<Claim>();
  readonly #waiting = new Set<Claim>();
  #grantedBytes = 0;
  readonly #grantedAtMs = { short: 0, long: 0 };
  /** While writes are slowed: what was granted ahead of their pace, and when that was calculated. */
  #ahead = { bytes: 0, atMs: 0 };
  #begunAtMs = -Infinity;
  #isScheduled = false;

  constructor(budget: MemoryBudget, clock: Clock) {
    this.#budget = budget;
    this.#clock = clock;
  }

  get waiting(): number {
    return this.#waiting.size;
  }

  /** Asks for more. After `wait`, call it again with the same size. */
  grow(claim: Claim, bytes: number): Verdict {
    const { verdict } = claim;
    claim.verdict = null;
    if (verdict !== null) return verdict;
    if (claim.wantedBytes > 0) return 'wait';
    const { spareBytes, othersSpareBytes } = this.#budget;
    if ((claim.bytes + bytes) * claim.factor > Math.max(GRANTED_BYTES, Math.min(spareBytes, othersSpareBytes))) {
      this.refused += 1;
      return false;
    }
    if (claim.mayGrow) this.#open.add(claim);
    if (this.#tryToGrant(claim, bytes, claim.bytes === 0 && this.#isBehindOthers(bytes * claim.factor))) return true;
    claim.wantedBytes = bytes;
    claim.waitingSinceMs = this.#clock.monotonicMs();
    this.#waiting.add(claim);
    this.#scheduleRetry();
    return 'wait';
  }

  /** Runs a task that needs a fixed amount. Resolves with false, without running it, if that doesn't become free. */
  async run(bytes: number, task: () => Promise<void>): Promise<boolean> {
    let decided = (): void => undefined;
    const claim = new Claim(1, () => decided(), false);
    try {
      let verdict = this.grow(claim, bytes);
      if (verdict === 'wait') {
        await new Promise<void>((resolve) => (decided = resolve));
        verdict = this.grow(claim, bytes);
      }
      if (verdict === true) await task();
      return verdict === true;
    } finally {
      this.release(claim);
    }
  }

  /** Gives back all that it has, and ends its wait. It may be used again. */
  release(claim: Claim): void {
    this.#count(claim, -claim.bytes);
    claim.wantedBytes = 0;
    claim.verdict = null;
    this.#open.delete(claim);
    this.#waiting.delete(claim);
  }

  #count(claim: Claim, bytes: number): void {
    claim.bytes += bytes;
    this.#grantedBytes += bytes * claim.factor;
    this.#budget.add('requests', bytes);
    this.#budget.add('reserved', bytes * (claim.factor - 1));
  }

  #tryToGrant(claim: Claim, bytes: number, isBehindOthers: boolean): boolean {
    const budget = this.#budget;
    const neededBytes = bytes * claim.factor;
    const aheadBytes = this.#aheadBytes();
    // Long requests wait here and not in the leader's queue, where short ones would wait behind them.
    const isNew = claim.mayGrow && claim.bytes === 0;
    if (isNew && (aheadBytes > 0 || this.#isBacklogged)) return false;
    const [oldest] = this.#open;
    const grantedBytes = budget.runningBytes <= GRANTED_BYTES ? GRANTED_BYTES : 0;
    const othersBytes = this.#grantedBytes - (oldest ? oldest.bytes * oldest.factor : 0);
    // The entries of a long command take the place of older ones.
    const fits =
      oldest === claim
        ? neededBytes <= Math.max(budget.freeBytes + budget.bytesOf('log'), grantedBytes - claim.bytes * claim.factor)
        : !isBehindOthers && othersBytes + 2 * neededBytes <= Math.max(grantedBytes, budget.freeBytes);
    if (!fits) return false;
    if (isNew) this.#begunAtMs = this.#clock.monotonicMs();
    this.#count(claim, bytes);
    if (claim.mayGrow && this.bytesPerSecondMax < Infinity)
      this.#ahead = { bytes: aheadBytes + bytes, atMs: this.#clock.monotonicMs() };
    return true;
  }

  get #isBacklogged(): boolean {
    return this.#budget.runningBytes > GRANTED_BYTES && this.#clock.monotonicMs() - this.#begunAtMs < BACKLOG_PAUSE_MS;
  }

  #aheadBytes(): number {
    const { bytesPerSecondMax } = this;
    if (bytesPerSecondMax === Infinity) this.#ahead.bytes = 0;
    if (this.#ahead.bytes === 0) return 0;
    return Math.max(0, this.#ahead.bytes - (bytesPerSecondMax * (this.#clock.monotonicMs() - this.#ahead.atMs)) / 1000);
  }

  /** A short request may pass a long one. */
  #isBehindOthers(neededBytes: number): boolean {
    const [first] = this.#waiting;
    return first !== undefined && !(kindOf(neededBytes) === 'short' && kindOf(first.wantedBytes * first.factor) === 'long');
  }

  #scheduleRetry(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#clock.schedule(RETRY_MS + Math.floor(this.#waiting.size / CLAIMS_PER_MS), () => {
      this.#isScheduled = false;
      this.#retry();
      if (this.#waiting.size > 0) this.#scheduleRetry();
    });
  }

  #retry(): void {
    const [nowMs, grantedAtMs] = [this.#clock.monotonicMs(), this.#grantedAtMs];
    // A slow pace ends by itself, so it refuses nobody.
    if (this.#aheadBytes() > 0) grantedAtMs.short = grantedAtMs.long = nowMs;
    const [oldest] = this.#open;
    const decided: Claim[] = [];
    const isBlocked = { short: false, long: false };
    // These aren't running yet. If all that fit began now, they would be the next backlog.
    const grantedBytesMax = this.#grantedBytes + GRANTED_BYTES;
    for (const claim of this.#waiting) {
      if (this.#grantedBytes > grantedBytesMax) break;
      const kind = kindOf(claim.wantedBytes * claim.factor);
      // One that has begun frees its memory only by finishing.
      const mayTry = claim === oldest || claim.bytes > 0 || !isBlocked[kind];
      if (mayTry && this.#tryToGrant(claim, claim.wantedBytes, false)) {
        grantedAtMs[kind] = nowMs;
        claim.verdict = true;
      } else if (nowMs - Math.max(claim.waitingSinceMs, grantedAtMs[kind]) >= CLAIM_WAIT_MS_MAX) {
        this.refused += 1;
        claim.verdict = false;
      } else {
        isBlocked.long = isBlocked[kind] = true;
        continue;
      }
      claim.wantedBytes = 0;
      this.#waiting.delete(claim);
      decided.push(claim);
    }
    for (const claim of decided) claim.onDecided();
  }
}
