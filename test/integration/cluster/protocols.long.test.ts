/**
 * Protocols other than Raft with real processes: the leader is killed repeatedly under load, and every history must be
 * linearizable.
 */
import { expect, test } from '@jest/globals';
import { PROTOCOLS } from '../../../src/replication/consensus/protocols.ts';
import { PROTOCOL_NAMES } from '../../../src/base/protocol-name.ts';
import { verifyWorkload } from '../../support/history/verification.ts';
import { Workload } from '../../support/history/workload.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';

const LEADERS = 3;

test.each(PROTOCOL_NAMES.filter((name) => name !== 'Raft'))(
  '%s: killing three leaders in a row under load loses no write, and the history is linearizable',
  async (protocol) => {
    const { isAsynchronous: readsMayBeStale = false } = PROTOCOLS[protocol];
    // One replica and the primary are a majority, so nothing is lost.
    const cluster = await LocalCluster.create({ program: buildProgram(), protocol, minReplicasToAck: 1 });
    try {
      const addresses = cluster.members.map(({ clientPort }) => ({ host: '127.0.0.1', port: clientPort }));
      const target = { addresses, password: PASSWORD };
      const load = Workload.start({
        name: 'leaders-killed',
        ...target,
        readsMayBeStale,
        writeIntervalMs: 2,
        sharedIntervalMs: 10,
      });
      for (let killed = 0; killed < LEADERS; killed += 1) {
        await load.acknowledgeMore(100);
        const leader = await cluster.leader();
        expect((await cluster.status(leader))?.guarantees).toEqual(PROTOCOLS[protocol].guarantees);
        await cluster.kill(leader);
        await load.acknowledgeMore(100);
        await cluster.start(leader);
      }
      const report = await load.stop();
      expect(report.acknowledged).toBeGreaterThanOrEqual(2 * LEADERS * 100);
      expect(await verifyWorkload(report, target)).toEqual([]);
    } finally {
      await cluster.stop();
    }
  },
);
