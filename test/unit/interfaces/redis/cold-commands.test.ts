import { expect, test } from '@jest/globals';
import { commandTable } from '../../../../src/interfaces/redis/command-table.ts';
import { COLD_CASES, LAST_COMMAND } from '../../../support/cold-commands.ts';

test('every writing command has a case for the test of writes on cold values', () => {
  const writing = [...commandTable.values()]
    .flatMap((command) => (command.subcommands.length > 0 ? command.subcommands : [command]))
    .filter(({ flags, name }) => flags.includes('write') || ['eval', 'evalsha', 'fcall'].includes(name))
    .map(({ name }) => name);
  expect(new Set([...COLD_CASES.map(({ name }) => name), LAST_COMMAND])).toEqual(new Set(writing));
});
