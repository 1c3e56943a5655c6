/**
 * How long the leader is usually silent, as this member sees it, and how long to wait before an election.
 *
 * On a quiet network, a leader that sends nothing for half a second is gone. On an overloaded machine, the same silence is normal, and an
 * election would only interrupt the clients. So members wait longer than the longest recent silence, within fixed bounds. Their own pauses
 * don't count, because time is counted in ticks.
 */
import type { MemberId } from '../../../base/ids.ts';
import type { CoreOptions } from '../options.ts';

/** A silence is remembered for one to two of these periods: 10 to 20 s with the default ticks. */
const PERIOD_TICKS = 200;

export class LeaderSilence {
  readonly #ticksMin: number;
  readonly #ticksMax: number;
  #leader: MemberId | null = null;
  #heardAt = 0;
  #periodSince = 0;
  /** The longest silences of this period and of the previous one. */
  #longest = 0;
  #longestBefore = 0;

  constructor({ electionTicks, adaptiveTicks = { min: electionTicks, max: electionTicks } }: CoreOptions) {
    this.#ticksMin = adaptiveTicks.min;
    this.#ticksMax = adaptiveTicks.max;
  }

  /** The shortest election timeout. */
  get timeoutTicks(): number {
    const longest = Math.max(this.#longest, this.#longestBefore);
    return Math.min(this.#ticksMax, Math.max(this.#ticksMin, longest + Math.ceil(longest / 4) + 4));
  }

  /** The silence up to `now` says nothing about the network. */
  excuse(now: number): void {
    this.#heardAt = now;
  }

  /** A message from the leader has arrived. */
  heard(leader: MemberId, now: number): void {
    const silence = now - this.#heardAt;
    if (now - this.#periodSince >= PERIOD_TICKS) {
      this.#longestBefore = this.#longest;
      this.#longest = 0;
      this.#periodSince = now;
    }
    // A longer silence is an outage: waiting for its end would take too long.
    if (leader === this.#leader) this.#longest = Math.max(this.#longest, silence <= this.#ticksMax ? silence : 0);
    // An election replaced a silent leader. That leader may only have been slow, so wait longer next time.
    else if (this.#leader !== null && silence >= this.timeoutTicks) this.#longest = Math.max(this.#longest, this.#ticksMin);
    this.#leader = leader;
    this.#heardAt = now;
  }
}
