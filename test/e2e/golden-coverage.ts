/**
 * Reads the API server's audit log of a test run from stdin, and fails if the calls in test/golden do not cover what the
 * operator, kubectl, the plugin and Helm requested in the tests of TIER. `GOLDEN=record` writes the requests to test/golden/used.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { uncovered, usedIn } from '../support/golden/coverage.ts';
import { callLists, USED_FOLDER } from '../support/golden/steps.ts';

const tier = process.env['TIER'] ?? '';
if (!/^[-a-z0-9]+$/.test(tier)) throw new Error(`TIER must be the tier of the tests, such as e2e (got ${tier})`);
const used = usedIn(readFileSync(0, 'utf8'));
if (used.size === 0) throw new Error('the audit log contains no requests of the tested programs');
if (process.env['GOLDEN'] === 'record') {
  const head = `# API requests of the ${tier} tests, and the programs that sent them; written by \`make e2e E2E_TIER=${tier} GOLDEN=record\`.\n`;
  writeFileSync(
    join(USED_FOLDER, `${tier}.txt`),
    head + [...used].map(([line, programs]) => `${line}\t${programs.join(' ')}\n`).join(''),
  );
}
const missing = uncovered(used.keys(), callLists());
console.log(
  `${used.size} kinds of API requests by the operator, kubectl, the plugin and Helm; not covered by test/golden: ${missing.length}`,
);
for (const line of missing) console.log(`  ${line} (${used.get(line)?.join(' ') ?? ''})`);
process.exitCode = missing.length === 0 ? 0 : 1;
