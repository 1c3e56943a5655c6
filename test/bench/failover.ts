/** Measures how long writes stop when the leader fails, and how often the leader changes without a reason. */
import { table } from '../support/report.ts';
import type { Row } from '../support/report.ts';
import { chosen, countOf, PROGRAM } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';
import { countElections, DISRUPTIONS, measureGaps, spreadOf } from './failover/gaps.ts';

const METHOD = `Three members and three clients, each client with one write in flight. \`kill\` is SIGKILL for the leader's process,
\`stop\` is SIGTERM, \`freeze\` is SIGSTOP, and \`transfer\` is the admin call that transfers leadership. The first gap is the time from the
disruption until any member acknowledges a write that was sent after it. The second is the longest time that one client had no
acknowledgement, with its reconnects and retries.`;

export async function main(run: Run): Promise<void> {
  const seconds = countOf('IDLE_SECONDS', 120);
  const parts = chosen([...DISRUPTIONS, 'rest'] as const);
  const gaps: Row[] = [];
  for (const disruption of parts.filter((part) => part !== 'rest')) {
    const rounds = disruption === 'freeze' ? countOf('FREEZES', 10) : countOf('ROUNDS', 100);
    console.log(`${disruption}: ${rounds} rounds`);
    const { anyClientMs, eachClientMs } = await measureGaps(PROGRAM, disruption, rounds);
    gaps.push([disruption, rounds, spreadOf(anyClientMs), spreadOf(eachClientMs)]);
  }
  const head = ['disruption', 'rounds', 'until the next write, ms: p50 / p99 / max', 'gap of one client, ms: p50 / p99 / max'];
  if (gaps.length > 0) run.report(`${METHOD}\n\n${table(head, gaps)}`);
  if (!parts.includes('rest')) return;
  const rests: Row[] = [];
  for (const busyPerCore of [0, 2]) {
    console.log(`idle for ${seconds} s, ${busyPerCore} busy processes per core`);
    const { busyProcesses, elections } = await countElections(PROGRAM, seconds, busyPerCore);
    rests.push([seconds, busyProcesses, elections]);
  }
  run.report(table(['seconds without a disruption', 'busy processes', 'elections'], rests));
}
