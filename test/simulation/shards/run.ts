/**
 * Runs simulations of several shards for `make sim NAME=shards` and for the tests. Variables: ONLY (a regular expression for the names of the
 * cases), EVERY (runs every nth of them), SEEDS, FIRST, TRACE=yes, and JSON=yes for one line of JSON per run.
 */
import { crc32 } from 'node:zlib';
import { describeError } from '../world.ts';
import { CASES } from './cases.ts';
import type { Case } from './cases.ts';
import { ShardedCluster } from './cluster.ts';

export interface CaseReport {
  readonly name: string;
  /** It ends with the command that replays the run. */
  readonly failure: string | null;
  readonly traceHash: string;
  readonly counts: Readonly<Record<string, number>>;
}

const { ONLY, EVERY, SEEDS, FIRST, TRACE, JSON: AS_JSON } = process.env;

async function runCase({ name, protocol, script }: Case, seed: number): Promise<CaseReport> {
  const cluster = new ShardedCluster(protocol, crc32(`${name} ${seed}`), TRACE === 'yes' ? console.log : null);
  // In production, an unhandled rejection ends the process. Node.js reports it once the pending promises have settled.
  const onRejection = (error: unknown): void => cluster.failed(null, error);
  process.on('unhandledRejection', onRejection);
  let failure: string | null = null;
  try {
    await cluster.run(() => script(cluster));
  } catch (error) {
    const replay = `make sim NAME=shards ONLY=${name} FIRST=${seed} TRACE=yes`;
    failure = `${name} at ${cluster.nowMs.toFixed(1)} ms: ${describeError(error)}\n  ${replay}`;
  }
  process.off('unhandledRejection', onRejection);
  return { name, failure, traceHash: cluster.scheduler.traceHash, counts: cluster.counts };
}

async function main(): Promise<void> {
  const pattern = new RegExp(ONLY ?? '');
  const cases = CASES.filter(({ name }) => pattern.test(name)).filter((_, at) => at % Number(EVERY || 1) === 0);
  const [first, seeds] = [Number(FIRST || 1), Number(SEEDS || 1)];
  let failed = 0;
  for (let seed = first; seed < first + seeds; seed += 1) {
    for (const each of cases) {
      const report = await runCase(each, seed);
      if (report.failure !== null) failed += 1;
      if (AS_JSON === 'yes') console.log(JSON.stringify(report));
      else if (report.failure !== null) console.log(report.failure);
    }
  }
  if (AS_JSON === 'yes') return;
  console.log(`${cases.length * seeds - failed} passed, ${failed} failed`);
  if (failed > 0 || cases.length === 0) process.exitCode = 1;
}

main().catch((error: unknown) => {
  console.error(describeError(error));
  process.exitCode = 1;
});
