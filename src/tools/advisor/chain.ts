/**
 * Markov chains: states, how long each lasts on average, and which state follows with which probability.
 *
 * Both functions remove the states one by one. Transitions to the removed state then lead to its successors, and include its duration
 * (Grassmann, Taksar and Heyman, "Regenerative analysis and steady state distributions for Markov chains", 1985). Nothing is ever
 * subtracted, so a probability of 1e-20 is as exact as one of 0.5.
 */
import { present } from '../../base/assert.ts';

export interface ChainState {
  /** Mean duration, in the same unit for all states. */
  readonly time: number;
  /** The probability of each next state. The probabilities add up to 1. A state without a next state ends the chain. */
  readonly next: Readonly<Record<string, number>>;
}

export type Chain = Readonly<Record<string, ChainState>>;

export const END: ChainState = { time: 0, next: {} };

/** A state that ends when the first of several independent events occurs. Each event has a rate and a next state. */
export function firstOf(rates: Readonly<Record<string, number>>): ChainState {
  const possible = Object.entries(rates).filter(([, rate]) => rate > 0);
  const total = sum(possible.map(([, rate]) => rate));
  return { time: 1 / total, next: Object.fromEntries(possible.map(([name, rate]) => [name, rate / total])) };
}

/** Mean time from the beginning of `start` until the chain ends. */
export function timeToEnd(chain: Chain, start: string): number {
  const { time, next } = reduceTo(chain, start, () => false);
  next.delete(start);
  return time / sum(next.values());
}

/** For a chain that never ends: the share of the time that it spends in the counted states. */
export function shareOfTime(chain: Chain, isCounted: (name: string) => boolean): number {
  const start = present(Object.keys(chain)[0], 'a chain has a state');
  const { time, countedTime } = reduceTo(chain, start, isCounted);
  return countedTime / time;
}

interface ReducedState {
  time: number;
  countedTime: number;
  readonly next: Map<string, number>;
}

/** Removes all states except `kept` and those in which the chain ends. */
function reduceTo(chain: Chain, kept: string, isCounted: (name: string) => boolean): ReducedState {
  const states = new Map<string, ReducedState>();
  for (const [name, { time, next }] of Object.entries(chain))
    states.set(name, { time, countedTime: isCounted(name) ? time : 0, next: new Map(Object.entries(next)) });
  for (const [name, removed] of states) {
    if (name === kept || removed.next.size === 0) continue;
    states.delete(name);
    removed.next.delete(name);
    const leaving = sum(removed.next.values());
    for (const state of states.values()) {
      const visits = (state.next.get(name) ?? 0) / leaving;
      if (visits === 0) continue;
      state.next.delete(name);
      state.time += visits * removed.time;
      state.countedTime += visits * removed.countedTime;
      for (const [to, probability] of removed.next) state.next.set(to, (state.next.get(to) ?? 0) + visits * probability);
    }
  }
  return present(states.get(kept), 'the first state is part of the chain');
}

export function sum(values: Iterable<number>): number {
  let total = 0;
  for (const value of values) total += value;
  return total;
}

/** The whole numbers from `from` to `through`; none if `through` is smaller. */
export function range(from: number, through: number): number[] {
  return Array.from({ length: Math.max(0, through - from + 1) }, (_, at) => from + at);
}
