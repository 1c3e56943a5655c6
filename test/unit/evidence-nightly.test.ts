import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { PARTS } from '../evidence/parts.ts';
import { PUBLISHED, Results } from '../evidence/results.ts';

/** What GitHub promises for a hosted runner. */
const RUNNER = { minutes: 360, diskMib: 14e9 / 2 ** 20 };
/** Three members, each with room for a second copy. */
const COPIES = 6;

const { jobs } = load(readFileSync('.github/workflows/evidence.yaml', 'utf8')) as {
  jobs: { evidence: { 'timeout-minutes': number } };
};
const output = execFileSync(process.execPath, ['test/evidence/nightly.ts'], { encoding: 'utf8' });
const names = JSON.parse(output.replace('parts=', '')) as string[];
const nightly = PARTS.filter(({ name }) => names.includes(name));

test('every part has a nightly job, or says what the runner lacks', () => {
  expect(PARTS.filter((part) => nightly.includes(part) === Boolean(part.folders ?? part.runnerLacks))).toEqual([]);
});

test('each nightly job has time for one and a half times its published duration', () => {
  const minutes = jobs.evidence['timeout-minutes'];
  const published = new Results(PUBLISHED);
  expect(minutes).toBeLessThanOrEqual(RUNNER.minutes);
  expect(nightly.filter((part) => 1.5 * (published.of(part)?.seconds ?? 0) > 60 * minutes)).toEqual([]);
});

test("no nightly command asks for more data than the runner's disk holds", () => {
  const tooLarge = nightly.filter(({ command }) => {
    const [, unit, size = 0] = /([MG])IB=(\d+)/.exec(command) ?? [];
    return COPIES * Number(size) * (unit === 'G' ? 1024 : 1) > RUNNER.diskMib;
  });
  expect(tooLarge).toEqual([]);
});
