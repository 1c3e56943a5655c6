/** surface.txt has everything of the releases up to 0.6.0. To record additions before a release: `RECORD=yes make only FILES=test/unit/surface`. Never remove a line from the file. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { currentSurface } from '../releases/surface.ts';

const FILE = 'test/releases/surface.txt';

test('every released command, opcode, permission, flag, route, field, setting and metric still exists', () => {
  const recorded = readFileSync(FILE, 'utf8').trimEnd().split('\n');
  const current = currentSurface();
  if (process.env['RECORD'] === 'yes') writeFileSync(FILE, `${[...new Set([...recorded, ...current])].toSorted().join('\n')}\n`);
  expect(recorded.length).toBeGreaterThan(1000);
  expect(recorded.filter((line) => !current.has(line))).toEqual([]);
});
