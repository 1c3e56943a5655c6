/**
 * Scripts of users other than `default`. Members learn about changed users at different times, and replay their log later, but
 * must all allow the same commands (rule S15). So such a script has another opcode and two more arguments: the feature level and
 * the user's rules when it arrived. Clients cannot send these variants, because they are not in the table of names.
 */
import { parseRules } from '../../api/users/rules.ts';
import { FILE_USERS_MAX } from '../../api/users/users-file.ts';
import { argumentAt, textOf } from '../../storage/keyspace/commands/arguments.ts';
import { invalid } from '../../storage/keyspace/commands/command.ts';
import type { Command, CommandArguments, CommandDefinition } from '../../storage/keyspace/commands/command.ts';
import { SYNTAX_ERROR } from '../../storage/keyspace/commands/errors.ts';
import { Permissions } from '../../member/users/permissions.ts';
import type { Parse } from './command-row.ts';

export const RESTRICTED_OPCODES: ReadonlyMap<string, number> = new Map([
  ['eval', 400],
  ['evalsha', 401],
  ['eval_ro', 402],
  ['evalsha_ro', 403],
  ['fcall', 404],
  ['fcall_ro', 405],
]);
const ADDED_ARGUMENTS = 2;

export interface ScriptCaller {
  readonly permissions: Permissions;
  /** Finds only commands that every member has. */
  readonly find: (words: CommandArguments) => CommandDefinition | undefined;
}

export function restrictedArguments(words: CommandArguments, featureLevel: number, { source }: Permissions): CommandArguments {
  return [...words, Buffer.from(String(featureLevel)), source];
}

/** The command as the client sent it. */
export function sentArguments({ definition, arguments: words }: Command): CommandArguments {
  return RESTRICTED_OPCODES.get(definition.name) === definition.opcode ? words.slice(0, -ADDED_ARGUMENTS) : words;
}

export function restrictedDefinitions(
  definitions: readonly (CommandDefinition & { readonly parse: Parse })[],
  find: (words: CommandArguments, featureLevel: number) => CommandDefinition | undefined,
): readonly (CommandDefinition & { readonly parse: Parse })[] {
  return definitions.flatMap((definition) => {
    const opcode = RESTRICTED_OPCODES.get(definition.name);
    if (opcode === undefined) return [];
    const parse: Parse = (words, keys, database, _caller, keysReadBy) => {
      const featureLevel = Number(textOf(argumentAt(words, words.length - 2)));
      const permissions = permissionsOf(argumentAt(words, words.length - 1).toString());
      if (permissions === null) return invalid(SYNTAX_ERROR);
      const caller: ScriptCaller = { permissions, find: (called) => find(called, featureLevel) };
      return definition.parse(words.slice(0, -ADDED_ARGUMENTS), keys, database, caller, keysReadBy);
    };
    return [{ ...definition, opcode, arity: definition.arity - ADDED_ARGUMENTS, parse }];
  });
}

const compiled = new Map<string, Permissions>();

function permissionsOf(text: string): Permissions | null {
  const known = compiled.get(text);
  if (known) return known;
  const rules = parseRules(text);
  if (!rules.ok) return null;
  if (compiled.size >= FILE_USERS_MAX) compiled.clear();
  const permissions = new Permissions(rules.value);
  compiled.set(text, permissions);
  return permissions;
}
