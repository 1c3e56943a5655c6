import { expect, test } from '@jest/globals';
import { buildProgram, devProgramOf } from '../../support/program.ts';
import { runProgram } from '../../support/run-program.ts';

test.each([
  ['dev --help', '--help', 0],
  ['dev chaos --help', 'chaos --help', 0],
  ['dev --members 4', '--members 4', 2],
  ['dev chaos --beat 1 --for=2 --what leader --what pod', 'chaos --interval 1 --duration 2 --targets pod', 2],
  ['kubectl --help', 'kubectl --help', 0],
])('quorate %s is quorate-dev %s', async (words, devWords, code) => {
  const program = buildProgram();
  const run = await runProgram(program, words.split(' '));
  expect(run).toEqual(await runProgram(devProgramOf(program), devWords.split(' ')));
  expect(run.code).toBe(code);
});
