import { expect, test } from '@jest/globals';
import { runModel } from './model.ts';

test('a table with layers matches a plain map through cooling, undos, forks, crashes and failed reads', async () => {
  for (const count of Object.values(await runModel(1, 400))) expect(count).toBeGreaterThan(1);
}, 120_000);
