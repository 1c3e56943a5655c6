/** The probes that one peer hasn't answered yet. Time counts in ticks, which stand still while this member is too busy to read answers. */
import { TICK_MS } from '../settings/limits.ts';

/** How long a probe may take, in addition to the peer's last round trip. */
export const PROBE_TICKS = 250 / TICK_MS;
/** A later answer says nothing about the round trip. */
const ROUND_TRIP_TICKS_MAX = 1000 / TICK_MS;

export type ProbeCallback = (isAlive: boolean) => void;

interface Probe {
  readonly patienceTicks: number;
  ticks: number;
  /** Null once it is overdue. */
  done: ProbeCallback | null;
}

export class OpenProbes {
  readonly #open = new Map<number, Probe>();
  /** A distant peer would otherwise never be in time. */
  #roundTripTicks = 0;

  get isAwaited(): boolean {
    return [...this.#open.values()].some(({ done }) => done !== null);
  }

  add(request: number, done: ProbeCallback, patienceTicks = PROBE_TICKS): void {
    this.#open.set(request, { patienceTicks: patienceTicks + this.#roundTripTicks, ticks: 0, done });
  }

  answer(request: number, isAlive: boolean): void {
    const probe = this.#open.get(request);
    if (!probe) return;
    this.#open.delete(request);
    this.#roundTripTicks = probe.ticks;
    probe.done?.(isAlive);
  }

  tick(): void {
    for (const [request, probe] of this.#open) {
      probe.ticks += 1;
      if (probe.ticks < probe.patienceTicks) continue;
      const { done } = probe;
      probe.done = null;
      if (probe.ticks >= ROUND_TRIP_TICKS_MAX) this.#open.delete(request);
      done?.(false);
    }
  }

  /** The connection is lost, and with it the answers. */
  failAll(): void {
    const probes = [...this.#open.values()];
    this.#open.clear();
    for (const { done } of probes) done?.(false);
  }
}
