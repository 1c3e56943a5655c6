/** Prepares a client's command according to what this member knows about the cluster. */
import { textOf } from '../../store/arguments.ts';
import type { Command, CommandArguments } from '../../store/command.ts';
import { commandNameOf } from '../command-name.ts';
import { prepareCommand, restrictScript } from '../command-table.ts';
import type { RefusedCommand } from '../command-table.ts';
import type { CommandFacts } from '../../member/calls/command-service.ts';
import type { User } from '../../users/user.ts';

const READING = Buffer.from('evalsha_ro');

export function prepareFor(
  facts: CommandFacts | null,
  words: CommandArguments,
  database: number,
  user: User | null,
): Command | RefusedCommand {
  const name = words[0];
  const sha = words[1];
  const isReading = sha?.length === 40 && name && commandNameOf(name) === 'evalsha' && facts?.onlyReads(textOf(sha));
  const featureLevel = facts?.featureLevel ?? 1;
  const prepared = prepareCommand(isReading ? words.with(0, READING) : words, featureLevel, database);
  return user && prepared.type === 'command' ? restrictScript(prepared, featureLevel, user.permissions) : prepared;
}
