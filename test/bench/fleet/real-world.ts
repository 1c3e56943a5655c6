import type { BenchWorld } from './measure.ts';

/** Prints progress, and measures this process. @throws unless Node.js runs with `--expose-gc` */
export function realWorld(): BenchWorld {
  if (gc === undefined) throw new Error('run node with --expose-gc, because memory is measured after a garbage collection');
  const collect = gc;
  return {
    say: (progress) => console.log(`${(performance.now() / 1_000).toFixed(0).padStart(4)} s  ${progress}`),
    heapBytes: async () => {
      // Objects of one turn of the event loop are released in the next.
      for (let turn = 0; turn < 3; turn += 1) {
        await new Promise<void>((resolve) => setImmediate(resolve));
        collect();
      }
      return process.memoryUsage().heapUsed;
    },
    cpuMs: () => (process.cpuUsage().user + process.cpuUsage().system) / 1000,
  };
}
