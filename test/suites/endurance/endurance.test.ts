/**
 * The endurance test: repeats each disruption many times on a real cluster under a write load, and checks each one separately.
 * ENDURANCE_ROUNDS scales the number of rounds. For a quick try, set it to 1 to run each disruption once.
 */
import { writeFileSync } from 'node:fs';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { HOLD_MS } from '../../../src/member/settings/limits.ts';
import { command, createNamespace, installOperator, kubectl, TestCluster, waitFor } from '../../e2e/support/kubernetes.ts';
import { runQuorate } from '../../support/command-line.ts';
import { summarize, verifyWorkload } from '../../support/history/verification.ts';
import { Workload } from '../../support/history/workload.ts';
import type { WorkloadReport } from '../../support/history/workload.ts';
import type { RespAddress } from '../../support/resp-client.ts';
import { figuresFileOf } from '../kind.ts';
import { describeRounds } from './report.ts';
import type { Round } from './report.ts';
import { VERSION } from '../../support/versions.ts';

jest.setTimeout(3 * 60 * 60_000);

const NAMESPACE = 'endurance';

const WRITES_MIN = 300;
/** A planned restart must interrupt writes for less time than a command may wait for a leader. */
const ROLL_GAP_MS_MAX = HOLD_MS;
const counts = scaled({ rolls: 10, leaderKills: 10, nodeKills: 5, scaleCycles: 5 });

const ledger = new TestCluster(NAMESPACE, 'ledger');
const spec = {
  replicas: 3,
  version: VERSION,
  storage: { size: '1Gi', retention: { whenDeleted: 'Delete' } },
  podTemplate: {
    metadata: { annotations: { 'endurance.example/roll': '0' } },
    spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } },
  },
};
const rounds: Round[] = [];
const reports: WorkloadReport[] = [];
let addresses: readonly RespAddress[] = [];
let password = '';

function scaled<Counts extends Readonly<Record<string, number>>>(full: Counts): Counts {
  const most = Number(process.env['ENDURANCE_ROUNDS'] ?? Number.POSITIVE_INFINITY);
  return Object.fromEntries(Object.entries(full).map(([name, count]) => [name, Math.min(count, most)])) as Counts;
}

async function term(): Promise<number> {
  return present((await ledger.get()).status?.term, 'a term in status');
}

/** Right after a kill, the status still describes the time before it, especially if the operator ran on the same node. */
async function untilTermAbove(before: number): Promise<void> {
  await waitFor('the status shows an election', async () => ((await term()) > before ? true : null), 300_000);
}

/** Runs one disruption under its own load and checks it immediately. The first lost write ends the run, and the error names the round. */
async function round(scenario: string, number: number, disrupt: (load: Workload) => Promise<void>): Promise<void> {
  const termBefore = await term();
  const name = `${scenario}-${number}`;
  // If the clients were stalled too, a gap points to the machine rather than to the cluster.
  const stalls = monitorEventLoopDelay();
  stalls.enable();
  const load = Workload.start({ name, addresses, password, seed: number });
  await load.acknowledge(100);
  let report: WorkloadReport;
  try {
    await disrupt(load);
    await load.acknowledge(WRITES_MIN, 300_000);
  } finally {
    stalls.disable();
    report = await load.stop();
  }
  console.log(`${summarize(report)}; longest stall of the clients ${Math.round(stalls.max / 1e6)} ms`);
  reports.push(report);
  expect(await verifyWorkload(report, { addresses, password })).toEqual([]);
  const { acknowledged, refused, unknown, longestWriteGapMs, operations } = report;
  const elections = (await term()) - termBefore;
  rounds.push({ scenario, acknowledged, refused, unknown, longestWriteGapMs, operations: operations.length, elections });
}

beforeAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
  await installOperator();
  await createNamespace(NAMESPACE);
  await ledger.create(spec);
  await ledger.ready(3);
  password = await ledger.password();
  addresses = await ledger.expose();
}, 300_000);

afterAll(async () => {
  writeFileSync(figuresFileOf('endurance'), describeRounds(rounds));
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false');
});

describe('under load, no acknowledged write is lost, and every history is linearizable, after', () => {
  test(`killing the leader's pod, ${counts.leaderKills} times`, async () => {
    for (let number = 1; number <= counts.leaderKills; number += 1) {
      await round('leader-kill', number, async (load) => {
        const before = await term();
        await ledger.kubectl('delete', 'pod', await ledger.leader(), '--grace-period=0', '--force');
        await load.acknowledgeMore(50);
        await untilTermAbove(before);
        await ledger.ready(3);
      });
    }
  });

  test(`updating every member, ${counts.rolls} times`, async () => {
    for (let number = 1; number <= counts.rolls; number += 1) {
      await round('roll', number, async () => {
        const metadata = { annotations: { 'endurance.example/roll': String(number) } };
        const before = await podUids();
        await ledger.patch({ podTemplate: { metadata } });
        await waitFor('every pod is a new one', async () =>
          (await podUids()).some((uid) => before.includes(uid)) ? null : true,
        );
        await ledger.ready(3);
      });
    }
    expect(
      rounds.filter(({ scenario, longestWriteGapMs }) => scenario === 'roll' && longestWriteGapMs > ROLL_GAP_MS_MAX),
    ).toEqual([]);
  });

  test(`scaling 3 → 5 → 3, ${counts.scaleCycles} times`, async () => {
    for (let number = 1; number <= counts.scaleCycles; number += 1) {
      await round('scale', number, async () => {
        await ledger.kubectl('scale', 'stc/ledger', '--replicas=5');
        await ledger.ready(5);
        await ledger.kubectl('scale', 'stc/ledger', '--replicas=3');
        await ledger.ready(3);
      });
    }
  });

  test(`killing the leader's node and restarting it, ${counts.nodeKills} times`, async () => {
    for (let number = 1; number <= counts.nodeKills; number += 1) {
      await round('node-kill', number, async (load) => {
        const node = await nodeToKill();
        const before = await term();
        await command('docker', 'kill', node);
        try {
          await load.acknowledgeMore(100, 120_000);
        } finally {
          await command('docker', 'start', node);
        }
        await untilTermAbove(before);
        await kubectl('wait', '--for=condition=Ready', `node/${node}`, '--timeout=180s');
        await ledger.ready(3, undefined, 300_000);
      });
    }
  });

  test('every write that was acknowledged in any round still exists at the end', async () => {
    for (const report of reports) expect(await verifyWorkload(report, { addresses, password })).toEqual([]);
    expect(rounds).toHaveLength(counts.leaderKills + counts.rolls + counts.scaleCycles + counts.nodeKills);
  });
});

async function podUids(): Promise<readonly string[]> {
  const text = await ledger.kubectl('get', 'pods', '--output=jsonpath={.items[*].metadata.uid}');
  return text.split(' ').filter((uid) => uid !== '');
}

/**
 * Finds a node with exactly one member and makes that member the leader. The others must keep their quorum, or the gap can't be measured.
 */
async function nodeToKill(): Promise<string> {
  const path = '{range .items[*]}{.metadata.name}={.spec.nodeName}{"\\n"}{end}';
  const placed = (await ledger.kubectl('get', 'pods', `--output=jsonpath=${path}`)).trim().split('\n');
  const pods = placed.map((line) => line.split('=') as [string, string]);
  const leader = await ledger.leader();
  const alone = pods.filter(([, node]) => pods.filter(([, other]) => other === node).length === 1);
  const chosen = alone.find(([pod]) => pod === leader) ?? alone[0];
  const [pod, node] = present(chosen, 'a node that runs exactly one member');
  if (pod !== leader) {
    const words = ['promote', pod, '--namespace', NAMESPACE];
    expect(await runQuorate(words, { env: process.env })).toMatchObject({ code: 0, err: '' });
  }
  await waitFor(`${pod} leads`, async () => ((await ledger.leader()) === pod ? true : null));
  return node;
}
