/** For commands of release 0.2.0 that have gained options since. */
import type { Action, CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import type { Parse } from '../command-row.ts';

/** @param parse without `hasNewOptions`, it must reject the new ones with the errors of that release (rule S16) */
export function withNewOptions(
  parse: (words: CommandArguments, keys: readonly Key[], hasNewOptions: boolean, database: number) => Action,
): {
  readonly parse: Parse;
  readonly parseAtLevel1: Parse;
} {
  return {
    parse: (words, keys, database) => parse(words, keys, true, database),
    parseAtLevel1: (words, keys, database) => parse(words, keys, false, database),
  };
}
