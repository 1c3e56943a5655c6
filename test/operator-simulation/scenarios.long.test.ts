import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { undisturbed } from './trials.ts';
import { Bundle, failuresOf } from './run-trials.ts';
import { SCENARIOS } from './scenarios/all.ts';

let bundle: Bundle;
beforeAll(async () => {
  bundle = await Bundle.make();
});
afterAll(async () => bundle.remove());

test('the operator reaches the goal of every scenario, violates no rule, and limits its calls', async () => {
  const reports = await bundle.run(SCENARIOS.map(({ name }) => undisturbed(name, 'short')));
  expect(failuresOf(reports)).toEqual([]);
});
