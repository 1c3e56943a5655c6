/** Runs the benchmark: creates a number of clusters, waits until all are Ready, and then watches them idle for half an hour. */
import { Fleet } from './fleet.ts';
import type { Calls, QueueSample } from './fleet.ts';

export const IDLE_MINUTES = 30;
const readyWithinMs = 3_600_000;
/** Time for queued reconciles and events that are left after the clusters were created. */
const settlingMs = 60_000;

export interface Memory {
  readonly rssBytes: number;
  readonly heapBytes: number;
}

export interface Phase {
  readonly virtualMs: number;
  readonly wallMs: number;
  readonly calls: Calls;
  /** The duration of each reconcile in virtual time. */
  readonly reconcilesMs: readonly number[];
  readonly queue: readonly QueueSample[];
}

export interface BenchResult {
  readonly clusters: number;
  readonly bootstrap: Phase;
  readonly rest: Phase;
  readonly memory: {
    readonly atReady: Memory;
    readonly afterIdle: Memory;
    /** After the operator was stopped and garbage-collected. */
    readonly withoutOperator: Memory;
  };
}

export interface BenchWorld {
  readonly say: (progress: string) => void;
  /** Measured after a garbage collection. */
  readonly memory: () => Promise<Memory>;
  readonly wallMs: () => number;
}

export async function runBench(
  clusters: number,
  { say, memory, wallMs }: BenchWorld,
  idleMinutes = IDLE_MINUTES,
): Promise<BenchResult> {
  const fleet = new Fleet(clusters);
  const phase = (virtualMs: number, startedMs: number): Phase => ({
    virtualMs,
    wallMs: wallMs() - startedMs,
    calls: fleet.takeCalls(),
    reconcilesMs: fleet.takeReconciles(),
    queue: fleet.takeQueue(),
  });
  try {
    fleet.apply();
    say(`${clusters} clusters are applied`);
    const creationMs = wallMs();
    fleet.startOperator();
    const bootstrap = phase(await fleet.untilReady(readyWithinMs), creationMs);
    say(`all are Ready after ${bootstrap.virtualMs / 1_000} s of virtual time`);
    await fleet.advance(settlingMs);
    phase(settlingMs, creationMs);
    const atReady = await memory();
    const restMs = wallMs();
    for (let minute = 1; minute <= idleMinutes; minute += 1) {
      await fleet.advance(60_000);
      if (minute % 5 === 0) say(`${minute} of ${idleMinutes} minutes idle`);
    }
    const rest = phase(idleMinutes * 60_000, restMs);
    const afterIdle = await memory();
    await fleet.stopOperator();
    return { clusters, bootstrap, rest, memory: { atReady, afterIdle, withoutOperator: await memory() } };
  } finally {
    await fleet.stop();
  }
}
