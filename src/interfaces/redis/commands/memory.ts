/** MEMORY USAGE. The other subcommands are about the member (src/interfaces/redis/server-commands/memory-command.ts). */
import { errorReply, integerReply, NULL } from '../../../base/reply.ts';
import { argumentAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { invalid, keyAt, read } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { entryBytes } from '../../../storage/keyspace/keys/entry.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, wrongNumberOfArguments } from '../../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { countAt } from './collections.ts';
import type { CommandRow } from '../command-row.ts';
import { READ, AFTER_SUBCOMMAND, dataCommands } from '../command-row.ts';

function parseMemory(command: CommandArguments, keys: readonly Key[]): Action {
  if (optionAt(command, 1) !== 'USAGE') {
    const given = argumentAt(command, 1).toString('latin1', 0, 128);
    return invalid(errorReply(`ERR unknown subcommand '${given}'. Try MEMORY HELP.`));
  }
  if (command.length < 3) return invalid(wrongNumberOfArguments('memory|usage'));
  for (let at = 3; at < command.length; at += 2) {
    if (optionAt(command, at) !== 'SAMPLES' || at + 1 >= command.length) return invalid(SYNTAX_ERROR);
    // The size of a collection is always known, so nothing is sampled.
    if (countAt(command, at + 1) === null) return invalid(NOT_AN_INTEGER);
  }
  const key = keyAt(keys, 0);
  return read((view) => {
    const entry = view.find(key);
    return entry ? integerReply(entryBytes(key.bytes.length, entry.length, entry.deadlineMs !== null)) : NULL;
  });
}

// prettier-ignore
export const MEMORY: CommandRow = {
  name: 'memory', since: '4.0.0', summary: 'Subcommands about memory', arity: -2,
  subcommands: [
    { name: 'usage', syntax: 'key [SAMPLES:count:int]', since: '4.0.0',
      summary: 'Tells how many bytes a key and its value count for',
      arity: -3, flags: READ, keys: AFTER_SUBCOMMAND, access: '-' },
  ],
};

export const memoryCommands = dataCommands('server', [{ ...MEMORY, opcode: 325, keys: AFTER_SUBCOMMAND, parse: parseMemory }]);
