import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';

const linesOf = (program: string, ...words: string[]) => execFileSync(program, words, { encoding: 'utf8' }).trim().split('\n');
const turns = Array.from({ length: 12 }, (_, turn) => linesOf('.ci/long-tests.sh', String(1000 + turn)));
const slowTurns = Array.from({ length: 4 }, (_, turn) => linesOf('.ci/long-tests.sh', String(turn), 'slow'));
const runsOf = (file: string): number => turns.flat().filter((each) => each === file).length;
const files = linesOf('find', 'test', '-name', '*.test.ts').filter((file) => /\.long\.|^test\/(scenarios|pages)\//.test(file));

test('in twelve commits, CI runs each long file once or every time, except for the largest', () => {
  expect(files.length).toBeGreaterThan(100);
  expect(files.filter((file) => ![1, turns.length].includes(runsOf(file)))).toEqual([
    'test/integration/cli/large-data.long.test.ts',
  ]);
});

test('a slow machine runs fewer files, but covers the listed ones and those on kind in four turns', () => {
  const always = files.filter((file) => runsOf(file) === turns.length);
  const slow = slowTurns.flat();
  for (const turn of slowTurns) expect(turn).not.toEqual(expect.arrayContaining(always));
  expect(always.filter((file) => !slow.includes(file))).toEqual([]);
  const named = readFileSync('.ci/run', 'utf8')
    .match(/^.*e2e_turns.*$/gm)
    ?.join()
    .split(/\W+/);
  const onKind = linesOf('ls', 'test/e2e').flatMap((name) => /^(.*)\.test\.ts$/.exec(name)?.[1] ?? []);
  expect(named).toEqual(expect.arrayContaining(onKind));
});

test('the crash tests of the engine run every time', () => {
  const engine = files.filter((file) =>
    /^test\/unit\/(pages|disk)\/|recovery\/pages|power-loss|durability|making-room|cli\/kills/.test(file),
  );
  expect(engine).toContain('test/unit/pages/model.long.test.ts');
  expect(engine.filter((file) => runsOf(file) < turns.length)).toEqual([]);
  for (const turn of slowTurns) expect(turn).toEqual(expect.arrayContaining(engine));
});
