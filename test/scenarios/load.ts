/**
 * Runs changes of a cluster under a write load. Afterwards, no acknowledged write may be lost, and both checkers must find the
 * history linearizable.
 */
import { expect } from '@jest/globals';
import { stringAt } from '../../src/base/json.ts';
import type { ClusterAccess } from '../support/history/cluster-connection.ts';
import { compareCheckers } from '../support/history/porcupine.ts';
import { summarize, verifyWorkload } from '../support/history/verification.ts';
import { Workload } from '../support/history/workload.ts';
import type { WorkloadReport } from '../support/history/workload.ts';
import type { RespAddress } from '../support/resp-client.ts';
import type { TestCluster } from './test-cluster.ts';

export class LoadedCluster {
  readonly reports: WorkloadReport[] = [];
  readonly #access: { readonly addresses: readonly RespAddress[]; readonly password: string };
  readonly #writesMin: number;
  readonly #readsMayBeStale: boolean;

  private constructor(addresses: readonly RespAddress[], password: string, writesMin: number, readsMayBeStale: boolean) {
    this.#access = { addresses, password };
    this.#writesMin = writesMin;
    this.#readsMayBeStale = readsMayBeStale;
  }

  /** The cluster has to be ready. @param writesMin acknowledged writes without which a load has shown nothing */
  static async connect(cluster: TestCluster, writesMin: number, readsMayBeStale = false): Promise<LoadedCluster> {
    const tls = stringAt(await cluster.get(), 'spec', 'tls', 'clients') === 'Require' ? { ca: await cluster.authorities() } : {};
    const addresses = (await cluster.expose()).map((address) => ({ ...address, ...tls }));
    return new LoadedCluster(addresses, await cluster.password(), writesMin, readsMayBeStale);
  }

  async underLoad(name: string, act: (load: Workload) => Promise<void>, cluster?: ClusterAccess): Promise<void> {
    const load = Workload.start({ name, ...this.#access, cluster, seed: 11, readsMayBeStale: this.#readsMayBeStale });
    await load.acknowledge(50);
    let report: WorkloadReport;
    try {
      await act(load);
      await load.acknowledge(this.#writesMin, 300_000);
    } finally {
      report = await load.stop();
    }
    console.log(summarize(report));
    this.reports.push(report);
    expect(await verifyWorkload(report, this.#access)).toEqual([]);
    const history = { name, initial: {}, logTimeErrorMs: null, operations: report.operations };
    expect(await compareCheckers([history])).toEqual({ linearizable: 1, notLinearizable: 0, disagreements: [] });
  }

  /** Checks the acknowledged writes of all loads again. */
  async verify(): Promise<void> {
    for (const report of this.reports) expect(await verifyWorkload(report, this.#access)).toEqual([]);
  }
}
