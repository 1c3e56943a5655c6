/** Prepares a client's command according to what this member knows about the cluster. */
import { FEATURE_LEVEL_MAX } from '../../base/build.ts';
import type { CommandFacts } from '../../member/calls/command-service.ts';
import { NOT_OPEN } from '../../member/calls/outcome-reply.ts';
import { textOf } from '../../store/arguments.ts';
import type { Command, CommandArguments } from '../../store/command.ts';
import type { User } from '../../users/user.ts';
import { commandNameOf } from '../command-name.ts';
import { prepareCommand, restrictScript } from '../command-table.ts';
import type { RefusedCommand } from '../command-table.ts';

const READING = Buffer.from('evalsha_ro');

export const LEVEL_NOT_LOADED: RefusedCommand = { type: 'unknown', reply: NOT_OPEN };

export function prepareFor(
  facts: CommandFacts | null,
  words: CommandArguments,
  database: number,
  user: User | null,
): Command | RefusedCommand {
  if (!facts) return prepareForAnyLevel(words, database, user);
  const name = words[0];
  const sha = words[1];
  const isReading = sha?.length === 40 && name && commandNameOf(name) === 'evalsha' && facts.onlyReads(textOf(sha));
  const prepared = prepareCommand(isReading ? words.with(0, READING) : words, facts.featureLevel, database);
  return user && prepared.type === 'command' ? restrictScript(prepared, facts.featureLevel, user.permissions) : prepared;
}

/** While the member loads its data, it can only accept a command that means the same at every feature level (rule S16). */
function prepareForAnyLevel(words: CommandArguments, database: number, user: User | null): Command | RefusedCommand {
  const newest = prepareCommand(words, FEATURE_LEVEL_MAX, database);
  if (newest.type !== 'command') return newest;
  // A restricted script carries the level with it.
  if (user && restrictScript(newest, FEATURE_LEVEL_MAX, user.permissions) !== newest) return LEVEL_NOT_LOADED;
  return prepareCommand(words, 1, database).type === 'command' ? newest : LEVEL_NOT_LOADED;
}
