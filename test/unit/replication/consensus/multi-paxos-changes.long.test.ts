import { expect, test } from '@jest/globals';
import { InterruptedChanges } from '../../../support/interrupted-changes.ts';

/** Each of these found a defect of an earlier version. */
const KNOWN_SEEDS = [3534, 6938, 13_038, 14_552, 82_217, 147_164, 174_126];
const SEEDS = Number(process.env['SEEDS'] ?? 2000);

test('S1: after interrupted changes of members, nothing chosen is lost, and a majority elects a leader', () => {
  const failures = [...KNOWN_SEEDS, ...Array.from({ length: SEEDS }, (_, at) => at + 1)].flatMap((seed) => {
    try {
      return new InterruptedChanges(seed).run() ? [] : `seed ${seed}: no leader`;
    } catch (error) {
      return `seed ${seed}: ${String(error)}`;
    }
  });
  expect(failures).toEqual([]);
});
