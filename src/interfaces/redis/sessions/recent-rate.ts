/** The rate of a counter, measured between two calls that are at least a second apart. */
const SPAN_MS_MIN = 1000;

export class RecentRate {
  #count = 0;
  #atMs: number;
  #perSecond = 0;

  constructor(nowMs: number) {
    this.#atMs = nowMs;
  }

  perSecond(count: number, nowMs: number): number {
    const spanMs = nowMs - this.#atMs;
    if (spanMs < SPAN_MS_MIN) return this.#perSecond;
    this.#perSecond = Math.max(0, ((count - this.#count) * 1000) / spanMs);
    this.#count = count;
    this.#atMs = nowMs;
    return this.#perSecond;
  }
}
