/** Measures how long writes stop when the leader fails, which writes are lost, and how often the leader changes without a reason. */
import { PROTOCOL_NAMES } from '../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../src/base/protocol-name.ts';
import { table } from '../support/report.ts';
import type { Row } from '../support/report.ts';
import { chosen, countOf, PROGRAM, UsageError } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';
import { countElections, DISRUPTIONS, measureGaps, spreadOf } from './failover/gaps.ts';
import type { Disruption } from './failover/gaps.ts';
import { CLIENTS, countLosses, LINK_MS } from './failover/losses.ts';
import { preparePrograms } from './load/programs.ts';
import { Etcd, Quorate, Valkey } from './load/systems.ts';

const OUTAGE_MS = 500;

const GAPS = `Three members and three clients, each client with one write in flight. \`kill\` is SIGKILL for the leader's process,
\`stop\` is SIGTERM, \`freeze\` is SIGSTOP, and \`transfer\` is the admin call that transfers leadership. The first gap is the time from the
disruption until any member acknowledges a write that was sent after it. The second is the longest time that one client had no
acknowledgement, with its reconnects and retries.`;

const LOSSES = `Three members ${LINK_MS} ms apart, and ${CLIENTS} clients that write to the leader. In the second kind of failover, the network between the
members drops everything for ${OUTAGE_MS} ms before the leader is killed. Valkey's replica with the most data is promoted, as Sentinel would do.`;

async function reportGaps(run: Run, disruptions: readonly Disruption[], protocol: ProtocolName): Promise<void> {
  const gaps: Row[] = [];
  for (const disruption of disruptions) {
    const rounds = disruption === 'freeze' ? countOf('FREEZES', 10) : countOf('ROUNDS', 100);
    console.log(`${disruption}: ${rounds} rounds`);
    const { anyClientMs, eachClientMs } = await measureGaps(PROGRAM, disruption, rounds, protocol);
    gaps.push([disruption, rounds, spreadOf(anyClientMs), spreadOf(eachClientMs)]);
  }
  const head = ['disruption', 'rounds', 'until the next write, ms: p50 / p99 / max', 'gap of one client, ms: p50 / p99 / max'];
  if (gaps.length > 0) run.report(`${GAPS}\n\n${table(head, gaps)}`);
}

async function reportLosses(run: Run, protocol: ProtocolName): Promise<void> {
  const rounds = countOf('LOSS_ROUNDS', 5);
  const programs = await preparePrograms(run);
  const quorate = new Quorate(programs, 'Quorate', { protocol });
  const rows: Row[] = [];
  for (const system of [quorate, new Valkey(programs), new Valkey(programs, { waitsForReplica: true }), new Etcd(programs)]) {
    run.defer(() => system.stop());
    for (const outageMs of [0, OUTAGE_MS]) {
      const total = { acknowledged: 0, lost: 0 };
      for (let round = 0; round < rounds; round += 1) {
        const { acknowledged, lost } = await countLosses(system, outageMs);
        total.acknowledged += acknowledged;
        total.lost += lost;
      }
      const failure = outageMs > 0 ? 'is cut off, then killed' : 'is killed';
      console.log(`${system.name}, the leader ${failure}: ${total.lost} of ${total.acknowledged} writes lost`);
      rows.push([system.name, failure, rounds, total.acknowledged, total.lost]);
      if (system === quorate && quorate.guarantee.keepsWritesInFailover && total.lost > 0) run.fail('Quorate lost writes');
    }
  }
  run.report(`${LOSSES}\n\n${table(['system', 'the leader', 'failovers', 'acknowledged writes', 'lost'], rows)}`);
}

async function reportElections(run: Run): Promise<void> {
  const seconds = countOf('IDLE_SECONDS', 120);
  const rests: Row[] = [];
  for (const busyPerCore of [0, 2]) {
    console.log(`idle for ${seconds} s, ${busyPerCore} busy processes per core`);
    const { busyProcesses, elections } = await countElections(PROGRAM, seconds, busyPerCore);
    rests.push([seconds, busyProcesses, elections]);
  }
  run.report(table(['seconds without a disruption', 'busy processes', 'elections'], rests));
}

export async function main(run: Run): Promise<void> {
  const wanted = process.env['PROTOCOL'] || 'Raft';
  const protocol = PROTOCOL_NAMES.find((name) => name === wanted);
  if (!protocol) throw new UsageError(`PROTOCOL must be one of ${PROTOCOL_NAMES.join(', ')} (got ${wanted})`);
  // The losses need the competitors, so they must be asked for.
  const parts = chosen([...DISRUPTIONS, 'losses', 'rest'] as const).filter((part) => part !== 'losses' || process.env['ONLY']);
  const disruptions = DISRUPTIONS.filter((each) => parts.includes(each));
  await reportGaps(run, disruptions, protocol);
  if (parts.includes('losses')) await reportLosses(run, protocol);
  if (parts.includes('rest')) await reportElections(run);
}
