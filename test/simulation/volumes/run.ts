/** Runs `make sim NAME=volumes`. Variables: SEEDS, FIRST, CYCLES, TRACE=yes, ROOMY=yes, and JSON=yes for one line of JSON per seed. */
import { NEW_CLUSTER_FEATURE_LEVEL } from '../../../src/base/build.ts';
import { countOf } from '../../support/runner.ts';
import { describeError } from '../world.ts';
import { MIB, VolumeCluster } from './cluster.ts';
import type { Shape } from './cluster.ts';
import { checkShrinking } from './shrinking.ts';
import { Workload } from './workload.ts';

export interface VolumeReport {
  /** It ends with the command that replays the run. */
  readonly failure: string | null;
  readonly traceHash: string;
  readonly counts: Readonly<Record<string, number>>;
}

const { TRACE, ROOMY, JSON: AS_JSON } = process.env;
const CYCLES = countOf('CYCLES', 2);
/** Of virtual time. Only a backup that hangs can reach it. */
const CYCLE_MS_MAX = 3_600_000;

/** Six consecutive seeds have each feature level with one and with three members. */
function shapeOf(seed: number): Shape {
  return {
    members: seed % 2 === 1 ? 1 : 3,
    featureLevel: seed % 3 === 0 ? 5 : NEW_CLUSTER_FEATURE_LEVEL,
    volumeBytes: ([8, 32, 16, 24][seed % 5] ?? 16) * MIB,
    isRoomy: ROOMY === 'yes',
  };
}

async function script(cluster: VolumeCluster, { volumeBytes, isRoomy }: Shape): Promise<void> {
  cluster.scheduler.after(CYCLES * CYCLE_MS_MAX, () => cluster.failed(null, new Error('the run does not end')));
  const workload = new Workload(cluster, cluster.random.split(), volumeBytes);
  await cluster.create();
  for (let cycle = 0; cycle < CYCLES; cycle += 1) await workload.cycle();
  if (isRoomy) return;
  await checkShrinking(cluster, workload.client.values, volumeBytes);
  await workload.client.verifyAll();
  await workload.shortenAll();
  await checkShrinking(cluster, workload.client.values, volumeBytes);
  cluster.announce('restart from the shrunken files');
  await Promise.all(cluster.names.map((name) => workload.client.kill(name, 0)));
  await workload.client.verifyAll();
}

async function runSeed(seed: number): Promise<VolumeReport> {
  const shape = shapeOf(seed);
  const cluster = new VolumeCluster(shape, seed, TRACE === 'yes' ? console.log : null);
  const onRejection = (error: unknown): void => cluster.failed(null, error);
  process.on('unhandledRejection', onRejection);
  let failure: string | null = null;
  try {
    await cluster.run(() => script(cluster, shape));
  } catch (error) {
    failure = [
      `seed ${seed} (${shape.members} × ${shape.volumeBytes / MIB} MiB, level ${shape.featureLevel}) at ${cluster.nowMs.toFixed(0)} ms: ${cluster.step}`,
      describeError(error),
      ...cluster.usage(),
      `make sim NAME=volumes SEEDS=1 FIRST=${seed} CYCLES=${CYCLES}${shape.isRoomy ? ' ROOMY=yes' : ''} TRACE=yes`,
    ].join('\n  ');
  }
  process.off('unhandledRejection', onRejection);
  return { failure, traceHash: cluster.scheduler.traceHash, counts: cluster.counts };
}

async function main(): Promise<void> {
  const [first, seeds] = [countOf('FIRST', 1), countOf('SEEDS', 12)];
  let failed = 0;
  for (let seed = first; seed < first + seeds; seed += 1) {
    const report = await runSeed(seed);
    if (report.failure !== null) failed += 1;
    console.log(AS_JSON === 'yes' ? JSON.stringify(report) : (report.failure ?? `seed ${seed} passed`));
  }
  if (AS_JSON === 'yes') return;
  console.log(`${seeds - failed} passed, ${failed} failed`);
  if (failed > 0) process.exitCode = 1;
}

main().catch((error: unknown) => {
  console.error(describeError(error));
  process.exitCode = 1;
});
