/** Rule S17 under real memory limits: the kernel kills no member during the soak test. SOAK_SEED and SOAK_MINUTES change the run. */
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { MEMORY_LIMIT_MIN } from '../../../src/api/sizing.ts';
import { createNamespace, installOperator, kubectl, TestCluster, waitFor } from '../../e2e/support/kubernetes.ts';
import { runSoak } from '../../support/soak/soak.ts';
import { VERSION } from '../../support/versions.ts';
import { RespClient } from '../../support/resp-client.ts';
import { table } from '../../support/report.ts';
import { figuresFileOf } from '../kind.ts';

const { SOAK_SEED = '1', SOAK_MINUTES = '30' } = process.env;
const DURATION_MS = Number(SOAK_MINUTES) * 60_000;
const NAMESPACE = 'soak';
const cache = new TestCluster(NAMESPACE, 'cache');

beforeAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
  await installOperator();
  await createNamespace(NAMESPACE);
  const resources = { requests: { cpu: '20m', memory: '128Mi' }, limits: { memory: MEMORY_LIMIT_MIN } };
  const storage = { size: '2Gi', retention: { whenDeleted: 'Delete' } };
  await cache.create({ replicas: 3, version: VERSION, storage, podTemplate: { spec: { resources } } });
  await cache.ready(3);
});

afterAll(() => kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false'));

function podsAndRestarts(): Promise<string> {
  const container = '.status.containerStatuses[0]';
  const line = `{.metadata.uid} {${container}.restartCount} {${container}.lastState.terminated.reason}{"\\n"}`;
  return cache.kubectl('get', 'pods', '-o', `jsonpath={range .items[*]}${line}{end}`);
}

/** The most that the kernel has counted for any member's process, with the pages of its program. */
async function peakMib(): Promise<number> {
  const peaksKib: number[] = [];
  for (const pod of (await cache.kubectl('get', 'pods', '-o', 'name')).trim().split('\n')) {
    const lines = await cache.kubectl('exec', pod, '--', 'sh', '-c', 'grep -sh VmHWM /proc/[0-9]*/status; true');
    peaksKib.push(...(lines.match(/\d+/g) ?? []).map(Number));
  }
  return Math.round(Math.max(...peaksKib) / 1024);
}

test(
  `S17: no member with ${MEMORY_LIMIT_MIN} restarts in ${SOAK_MINUTES} minutes of random workloads: seed ${SOAK_SEED}`,
  async () => {
    const before = await podsAndRestarts();
    const [addresses, password] = [await cache.expose(), await cache.password()];
    for (const address of addresses)
      (await waitFor('the port is open', () => RespClient.connect({ ...address, password }).catch(() => null))).close();
    const report = await runSoak({
      addresses,
      password,
      seed: Number(SOAK_SEED),
      durationMs: DURATION_MS,
      onEpisode: async (names) => {
        process.stderr.write(`${names.join(', ')}\n`);
        expect(await podsAndRestarts()).toBe(before);
      },
    });
    process.stderr.write(`${JSON.stringify(report, null, 1)}\n`);
    const figures = {
      minutes: SOAK_MINUTES,
      'short writes': report.acknowledged,
      faults: report.faults.length,
      'median wait, ms': report.medianWaitMs,
      '99th percentile of the slowest member, ms': Math.max(...report.p99WaitMsByMember),
      'longest wait, ms': report.longestWaitMs,
      'peak, MiB': await peakMib(),
    };
    writeFileSync(figuresFileOf('soak'), table(Object.keys(figures), [Object.values(figures)]));
    expect(report.faults).toEqual([]);
  },
  DURATION_MS + 20 * 60_000,
);
