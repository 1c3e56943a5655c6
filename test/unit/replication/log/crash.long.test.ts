import { describe, expect, test } from '@jest/globals';
import { asideLife, fullLife, secondLife, sweepKills, sweepPowerCuts } from './crash-sweep.ts';

describe('a power failure at every operation', () => {
  test('S10: everything that the log acknowledged survives, whatever else is lost, torn or reordered', async () => {
    expect(await sweepPowerCuts(fullLife)).toBeNull();
  });

  test('S2, S3: a folder that is being moved aside is either the old one, or a new one that knows the old id', async () => {
    expect(await sweepPowerCuts(asideLife)).toBeNull();
  });

  test('S10: nothing is lost if the process was killed before, and continued from the page cache', async () => {
    expect(await sweepKills(fullLife, secondLife)).toBeNull();
  });
});
