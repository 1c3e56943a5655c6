/** `make etcd-suite`: runs etcd clients against Quorate. Each part replaces only its own section of docs/maintainers/reports/etcd.md. */
import { readFileSync, writeFileSync } from 'node:fs';
import { table } from '../support/report-page.ts';
import { compareCommands, compareRequests } from './compare.ts';
import { runApiServer } from './kubernetes.ts';
import { runLargeRequests } from './large.ts';
import { measureMemory, measureSpeed } from './measure.ts';
import { runPatroni } from './patroni.ts';
import { Suite } from './suite.ts';

const PAGE = 'docs/maintainers/reports/etcd.md';
const PARTS: Readonly<Record<string, (suite: Suite) => Promise<void>>> = {
  requests: compareRequests,
  etcdctl: compareCommands,
  patroni: runPatroni,
  apiserver: runApiServer,
  large: runLargeRequests,
  speed: measureSpeed,
  memory: measureMemory,
};

const [program = '', tools = ''] = process.argv.slice(2);
for (const name of process.env['ONLY']?.match(/[^,]+/g) ?? Object.keys(PARTS)) {
  const part = PARTS[name];
  if (!part) throw new Error(`ONLY must name some of ${Object.keys(PARTS).join(', ')} (got ${name})`);
  const suite = new Suite(program, tools);
  try {
    await part(suite);
  } catch (error) {
    console.error(error);
    suite.report(name, 'did not finish', false);
  }
  await suite.close();
  if (suite.problems.length > 0) process.exitCode = 1;
  // These variables select only some tests, or another setup than the report describes.
  if (process.env['TEST'] || process.env['MEMBERS']) continue;
  const section = new RegExp(`(<!-- measured by \`make etcd-suite ONLY=${name}\` -->\n)[^]*?(<!-- end -->)`);
  const measured = table(['Check', 'Result'], suite.rows);
  writeFileSync(
    PAGE,
    readFileSync(PAGE, 'utf8').replace(section, (_all, begin: string, end: string) => `${begin}\n${measured}\n\n${end}`),
  );
}
