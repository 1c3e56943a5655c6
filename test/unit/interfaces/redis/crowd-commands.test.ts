import { expect, test } from '@jest/globals';
import { catalogue } from '../../../../src/interfaces/redis/server-commands/local-commands.ts';
import { commandsOf, CROWD_CALLS, UNCALLED } from '../../../support/crowd-commands.ts';

test('S17: every command has a call in test/support/crowd-commands.ts', () => {
  const covered = new Set([...CROWD_CALLS.flatMap(commandsOf).map(([name]) => name), ...Object.values(UNCALLED).flat()]);
  expect([...catalogue.keys()].filter((name) => !covered.has(name))).toEqual([]);
});
