/** Long work that yields wherever it can pause. */
import type { Clock } from './clock.ts';
export type Steps<Value> = Generator<void, Value, undefined>;

const TURN_MS_MAX = 10;

export function runAtOnce<Value>(steps: Steps<Value>): Value {
  for (;;) {
    const next = steps.next();
    if (next.done) return next.value;
  }
}

/** Lets other work run every few milliseconds. */
export async function runInTurns<Value>(steps: Steps<Value>, clock: Clock): Promise<Value> {
  for (let startMs = clock.monotonicMs(); ;) {
    const next = steps.next();
    if (next.done) return next.value;
    if (clock.monotonicMs() - startMs < TURN_MS_MAX) continue;
    await new Promise<void>((resolve) => clock.schedule(0, resolve));
    startMs = clock.monotonicMs();
  }
}
