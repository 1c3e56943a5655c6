/** Commands with subcommands, such as XINFO. */
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { fitsArity } from '../../../storage/keyspace/commands/command.ts';
import type { CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { unknownSubcommand, wrongNumberOfArguments } from '../../../storage/keyspace/commands/errors.ts';
import type { CommandRow } from '../command-row.ts';

/** Returns the name of the subcommand in upper case, or the error. @param container in upper case */
export function subcommandOf(command: CommandArguments, container: string, subcommands: readonly CommandRow[]): string | Reply {
  const given = optionAt(command, 1);
  const name = given.toLowerCase();
  const row = subcommands.find((each) => each.name === name);
  if (!row) return unknownSubcommand(container, argumentAt(command, 1));
  return fitsArity(row.arity, command.length) ? given : wrongNumberOfArguments(`${container.toLowerCase()}|${name}`);
}
