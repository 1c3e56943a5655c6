/** Runs test/scenarios/large-data.ts on a real cluster, or with DEVCLUSTER=yes on a devcluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe } from '@jest/globals';
import { KIND } from '../../e2e/support/kubernetes.ts';
import { startedDevcluster } from '../../scenarios/devcluster/kubernetes.ts';
import { largeData, NAMESPACE } from '../../scenarios/large-data.ts';
import { MIB } from './data-set.ts';
import { ownProcesses } from './steps.ts';
import type { Usage } from './steps.ts';

/** A kubelet measures about every ten seconds. */
const PAUSE_MS = 3000;

interface PodStatistics {
  readonly podRef: { readonly name: string; readonly namespace: string; readonly uid: string };
  readonly cpu?: { readonly usageCoreNanoSeconds?: number };
  readonly memory?: { readonly workingSetBytes?: number };
}

/** The memory is the working set, which includes the files that the kernel has cached for the pod and recently used. */
async function podUsage(): Promise<Usage[]> {
  await sleep(PAUSE_MS);
  const nodes = (await KIND.kubectl('get', 'nodes', '--output=name')).match(/(?<=node\/)\S+/g) ?? [];
  const summaries = await Promise.all(nodes.map((node) => KIND.raw(`/api/v1/nodes/${node}/proxy/stats/summary`)));
  return summaries
    .flatMap((text) => (JSON.parse(text) as { readonly pods?: readonly PodStatistics[] }).pods ?? [])
    .filter(({ podRef }) => podRef.namespace === NAMESPACE)
    .map(({ podRef, cpu, memory }) => ({
      id: podRef.uid,
      role: podRef.name.includes('-archiver') ? 'archive' : 'member',
      residentMib: (memory?.workingSetBytes ?? NaN) / MIB,
      cpuMs: (cpu?.usageCoreNanoSeconds ?? NaN) / 1e6,
    }));
}

const isLocal = process.env['DEVCLUSTER'] === 'yes';
const kubernetes = isLocal ? startedDevcluster() : KIND;

describe('a cluster with much data', () => {
  largeData(kubernetes, async () => (isLocal ? ownProcesses() : podUsage().catch(() => [])));
});
