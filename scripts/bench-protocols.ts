/**
 * `make bench-protocols`: measures the replication protocols under the same load and with the same failures. Writes the results to
 * docs/how-it-works/protocols.md.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PROTOCOL_NAMES } from '../src/base/protocol-name.ts';
import type { Case } from '../test/bench/cases.ts';
import { protocolTables } from '../test/bench/protocols.ts';
import { measureAll } from '../test/bench/run.ts';
import { Quorate } from '../test/bench/systems.ts';
import { measureGaps } from '../test/endurance/failover.ts';

const PAGE = 'docs/how-it-works/protocols.md';
const BEGIN = '<!-- measured by `make bench-protocols` -->\n';
const END = '\n<!-- end -->';
const [load = '', etcd = ''] = process.argv.slice(2);
const rounds = Number(process.env['ROUNDS'] || 3);
const kills = Number(process.env['KILLS'] || 20);

const cases: readonly Case[] = [0, 1, 30].flatMap((linkMs): Case[] => [
  { name: `SET, ${linkMs} ms`, operation: 'set', connections: 50, linkMs },
  { name: `SET, ${linkMs} ms, 1 connection`, operation: 'set', connections: 1, linkMs },
  { name: `GET, ${linkMs} ms`, operation: 'get', connections: 50, linkMs },
]);

const folder = mkdtempSync(join(tmpdir(), 'quorate-bench-'));
process.env['TMPDIR'] = folder;
const programs = { load, etcd, quorate: 'dist/quorate.cjs' };
const systems = PROTOCOL_NAMES.map((protocol) => new Quorate(programs, protocol));
const interrupted = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => interrupted.abort());
const say = (text: string): void => console.log(text);
try {
  const results = await measureAll({ load, systems, cases, rounds, seconds: 3, signal: interrupted.signal, say });
  const gaps = [];
  for (const protocol of PROTOCOL_NAMES) {
    interrupted.signal.throwIfAborted();
    say(`${protocol}: killing ${kills} leaders`);
    gaps.push({ protocol, ...(await measureGaps(programs.quorate, 'kill', kills, protocol)) });
  }
  const page = readFileSync(PAGE, 'utf8');
  const before = page.slice(0, page.indexOf(BEGIN) + BEGIN.length);
  writeFileSync(PAGE, `${before}\n${protocolTables(results, gaps, rounds)}\n${page.slice(page.indexOf(END))}`);
  say(`wrote ${PAGE}`);
} finally {
  await Promise.all(systems.map((system) => system.stop()));
  rmSync(folder, { recursive: true, force: true });
}
