/** `make bench`: compares Quorate, Redis and etcd under the same load. A run of all cases writes docs/benchmarks.md. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { choose } from '../test/bench/cases.ts';
import { describeMachine } from '../test/bench/machine.ts';
import { latencyChart, throughputChart } from '../test/bench/charts.ts';
import { describeBenchmarks, latencyTable, throughputTable } from '../test/bench/report.ts';
import { measureAll } from '../test/bench/run.ts';
import { Etcd, Quorate, Redis } from '../test/bench/systems.ts';

const { ONLY = '', QUICK = '', REPORT = '', ROUNDS = '' } = process.env;
const [load = '', etcd = ''] = process.argv.slice(2);
const programs = { load, etcd, quorate: 'dist/quorate.cjs' };
const { cases, systems } = choose(ONLY, QUICK !== '', [
  new Quorate(programs),
  new Redis(programs),
  new Etcd(programs),
  ...(QUICK === '' ? [new Quorate(programs, undefined, false)] : []),
]);
const [rounds, seconds] = QUICK === '' ? [Number(ROUNDS || 3), 3] : [1, 1];
if (!Number.isSafeInteger(rounds) || rounds < 1) throw new Error('ROUNDS must be a whole number above 0');

// All systems write below this folder, so nothing is left when it is removed.
const folder = mkdtempSync(join(tmpdir(), 'quorate-bench-'));
process.env['TMPDIR'] = folder;
const interrupted = new AbortController();
const interruption = new Promise<never>((_, reject) => {
  interrupted.signal.addEventListener('abort', () => reject(new Error('interrupted')));
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => interrupted.abort());

async function bench(): Promise<void> {
  const machine = describeMachine(etcd);
  const minutes = (cases.length * rounds * systems.length * (seconds + 2)) / 60 + 0.3;
  console.log(`${cases.length} cases, ${systems.length} systems, ${rounds} rounds: about ${minutes.toFixed(1)} minutes`);
  const plan = { load, systems, cases, rounds, seconds, signal: interrupted.signal, say: (text: string) => console.log(text) };
  const results = await measureAll(plan);
  if (REPORT === '') console.log(`\n${throughputTable(results)}\n\n${latencyTable(results)}`);
  else {
    writeFileSync(REPORT, describeBenchmarks({ machine, rounds, seconds, results }));
    writeFileSync(REPORT.replace('.md', '-throughput.svg'), throughputChart(results));
    writeFileSync(REPORT.replace('.md', '-latency.svg'), latencyChart(results));
    console.log(`wrote ${REPORT}`);
  }
}

let status = 0;
try {
  await Promise.race([bench(), interruption]);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  status = interrupted.signal.aborted ? 130 : 1;
} finally {
  await Promise.all(systems.map((system) => system.stop()));
  rmSync(folder, { recursive: true, force: true });
}
// Exit explicitly, because an interrupted run may still be waiting for something.
process.exit(status);
