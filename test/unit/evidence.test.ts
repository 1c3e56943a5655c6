import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { environmentOfParts } from '../evidence/environment.ts';
import { PARTS } from '../evidence/parts.ts';
import type { Part } from '../evidence/parts.ts';
import { Results } from '../evidence/results.ts';
import { runParts } from '../evidence/run-parts.ts';
import type { Surroundings } from '../evidence/run-parts.ts';

const parts: readonly Part[] = ['a', 'b', 'c'].map((name) => ({ name, kind: 'simulation', command: `sim NAME=${name}` }));
let results: Results;

beforeEach(() => {
  results = new Results(mkdtempSync(join(tmpdir(), 'quorate-evidence-')));
});
afterEach(() => rmSync(results.folder, { recursive: true }));

/** Returns the parts that were started. */
async function run(outcomes: Record<string, 'failed' | 'interrupted'>, more: Partial<Surroundings> = {}, all = parts) {
  const started: string[] = [];
  const make: Surroundings['make'] = async ({ name }) => {
    started.push(name);
    const outcome = outcomes[name] ?? 'passed';
    return outcome === 'interrupted' ? null : { outcome, report: `report of ${name}` };
  };
  const around = {
    commit: 'c1',
    machine: 'here',
    env: {},
    isRoot: false,
    make,
    say: () => undefined,
    ...more,
  };
  await runParts(all, results, around, false);
  return started.join('');
}

test('a run continues where it was interrupted, and repeats what has failed', async () => {
  expect(await run({ b: 'interrupted' })).toBe('ab');
  expect(await run({ c: 'failed' })).toBe('bc');
  expect(await run({})).toBe('c');
  expect(await run({})).toBe('');
});

test('a result counts only for its commit, its machine and its command', async () => {
  await run({});
  expect(await run({}, {}, [{ name: 'a', kind: 'simulation', command: 'sim NAME=a SEEDS=2' }])).toBe('a');
  expect(await run({}, { commit: 'c2' })).toBe('abc');
  expect(await run({}, { commit: 'c2', machine: 'there' })).toBe('abc');
  await run({}, { commit: 'c2 with uncommitted changes' });
  expect(await run({}, { commit: 'c2 with uncommitted changes' })).toBe('abc');
});

test('repeating the failed files of a part does not count as a run with the new code', async () => {
  await run({ b: 'failed' });
  const make: Surroundings['make'] = async () => ({ outcome: 'passed', report: 'Repeated after a failure: x.ts\n' });
  const fixed = { commit: 'c2' };
  await run({}, { ...fixed, env: { ONLY_FAILED: 'yes' }, make });
  expect(parts.map((part) => results.of(part))).toMatchObject([
    { report: 'report of a' },
    { outcome: 'passed', commit: 'c1', report: 'Repeated after a failure: x.ts, at commit c2. The others ran at c1.\n' },
    { report: 'report of c' },
  ]);
  expect(await run({}, fixed)).toBe('abc');
});

test('a result counts the earlier failures of its part until the commit changes', async () => {
  const failures = () => parts.map((part) => results.of(part)?.earlierFailures ?? 0);
  await run({ b: 'failed', c: 'failed' });
  await run({ b: 'failed' });
  await run({});
  expect(failures()).toEqual([0, 2, 1]);
  expect(results.overview(parts)).toContain('passed (earlier failures: 2)');
  await run({}, { commit: 'c2' });
  expect(failures()).toEqual([0, 0, 0]);
});

test('benchmarks run first and alone, and simulations beside the suites', async () => {
  const kinds = { a: 'simulation', b: 'suite', c: 'benchmark', d: 'suite', e: 'benchmark' } as const;
  const all = Object.entries(kinds).map(([name, kind]) => ({ name, kind, command: name }));
  const events: string[] = [];
  const make: Surroundings['make'] = async ({ name }) => {
    events.push(`+${name}`);
    await new Promise(setImmediate);
    events.push(`-${name}`);
    return { outcome: 'passed', report: '' };
  };
  await run({}, { make }, all);
  expect(events.join(' ')).toBe('+c -c +e -e +b +a -b +d -a -d');
});

test("a part gets no variable that changes its sample or names the caller's cluster", () => {
  const kept = { PATH: '/bin', GOPROXY: 'direct', https_proxy: 'proxy', NODE_EXTRA_CA_CERTS: 'file', REDIS_SOURCE: 'folder' };
  const others = { KUBECONFIG: 'file', SERVER: 'redis', ONLY: 'one', PROGRAM: 'other', MAKEFLAGS: '-- SEEDS=1' };
  expect(environmentOfParts({ ...kept, ...others })).toEqual(kept);
});

test('results can only be published if all parts have passed at one commit, on one machine', async () => {
  const missing = () =>
    results
      .missingOf(parts)
      .map(({ name }) => name)
      .join('');
  expect(missing()).toBe('abc');
  await run({ b: 'failed' });
  expect(missing()).toBe('b');
  for (const other of [{ commit: 'c2' }, { machine: 'there' }]) {
    await run({}, other, parts.slice(1, 2));
    expect(missing()).toBe('b');
  }
  await run({});
  expect(missing()).toBe('');
  await run({}, { commit: 'c1 with uncommitted changes' });
  expect(missing()).toBe('abc');
});

test('the page says which parts did not run, and why', async () => {
  const all = [{ ...parts[0]!, folders: ['SOURCE'] }, { ...parts[1]!, needsRoot: true }, parts[2]!];
  expect(await run({}, {}, all)).toBe('c');
  results.writePage(all);
  const page = readFileSync(`${results.folder}/README.md`, 'utf8');
  for (const text of ['not run: needs SOURCE=FOLDER', 'not run: needs root', 'Commit c1', 'report of c'])
    expect(page).toContain(text);
  expect(await run({}, { env: { SOURCE: '/folder' }, isRoot: true }, all)).toBe('ab');
});

test.each(PARTS)('the part $name names an existing job', ({ command }) => {
  const [, target = '', job = ''] = /^(\w+) NAME=(\S+)/.exec(command) ?? [];
  const lists: Record<string, string> = {
    bench: 'test/bench/run.ts',
    suite: 'test/suites/run.ts',
    sim: 'test/simulation/runner/main.ts',
    mutants: 'test/mutants/runner/main.ts',
  };
  expect(readFileSync(lists[target]!, 'utf8')).toMatch(new RegExp(`^ +'?${job}'?: \\{`, 'm'));
});
