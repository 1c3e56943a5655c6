import { expect, test } from '@jest/globals';
import { FeatureLevelSoak, upgradeObstacle } from '../../../../src/tools/standalone/feature-level.ts';

const HOUR_MS = 3_600_000;
const member = (featureLevel: number, featureLevelMax: number) => ({
  name: 'member-1',
  version: '',
  featureLevel,
  featureLevelMax,
});
const [OLD, NEW] = [member(5, 5), member(5, 6)];

test('the level is due an hour after all members support it', () => {
  const soak = new FeatureLevelSoak();
  expect([soak.dueLevel(5, [NEW, OLD], 0), soak.dueLevel(5, [NEW, OLD], HOUR_MS)]).toEqual([null, null]);
  expect([2 * HOUR_MS, 3 * HOUR_MS - 1, 3 * HOUR_MS].map((nowMs) => soak.dueLevel(5, [NEW, NEW], nowMs))).toEqual([
    null,
    null,
    6,
  ]);
});

test.each([OLD, null])('the hour starts over after a member was %j', (other) => {
  const soak = new FeatureLevelSoak();
  soak.dueLevel(5, [NEW, NEW], 0);
  soak.dueLevel(5, [NEW, other], 1);
  expect([HOUR_MS, 2 * HOUR_MS].map((nowMs) => soak.dueLevel(5, [NEW, NEW], nowMs))).toEqual([null, 6]);
});

test.each([
  ['no other machine that runs', [], null],
  ['0.6.0 at level 5', [OLD, NEW], null],
  ['a member that is still empty', [member(0, 5)], null],
  ['a member that is catching up', [member(1, 5), OLD], null],
  ['0.6.0 at level 4', [member(4, 5)], expect.stringContaining('raise the level to 5')],
  ['0.5.0', [OLD, member(4, 4)], expect.stringContaining('upgrade all machines to 0.6.0 first')],
])('a start beside %s', (_name, others, expected) => {
  expect(upgradeObstacle(others)).toEqual(expected);
});
