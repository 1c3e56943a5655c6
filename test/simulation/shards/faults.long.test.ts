/** A sample of the cases with faults. `make sim NAME=shards` runs all of them. */
import { expect, test } from '@jest/globals';
import { failuresOf, missingIn, runCases } from './run-cases.ts';

test('a move completes or is rolled back after a fault at any step, and no slot has two owners', async () => {
  // This stride reaches every moment of every step, and alternates between the faults and the protocols.
  const reports = await runCases('^crash/', { every: 15 });
  expect(failuresOf(reports)).toEqual([]);
  const events = ['completed', 'rolled back', 'move-interrupted', 'errors', 'snapshot-taken during a move'];
  expect(missingIn(reports, events)).toEqual([]);
});

test('a member that stops gracefully during a move causes no errors on other members', async () => {
  const reports = await runCases('^stop/', { every: 5 });
  expect(failuresOf(reports)).toEqual([]);
  expect(missingIn(reports, ['leadership-handed-over'])).toEqual([]);
});

test('resizing and repeated moves survive random faults, and a seed always has the same run', async () => {
  const reports = await runCases('^random/');
  expect(failuresOf(reports)).toEqual([]);
  expect(missingIn(reports, ['faults during a move', 'snapshot-taken during a move', 'snapshot-received'])).toEqual([]);
  expect(reports).toContainEqual((await runCases('^random/resize/Raft'))[0]);
});
