/** The calls that were too large or too new for a script in an entry of format 2. */
import type { Reply } from '../../base/reply.ts';
import { argumentAt, integerAt } from '../../storage/keyspace/commands/arguments.ts';
import { Command, commandBytes, fitsArity, isKeyAt } from '../../storage/keyspace/commands/command.ts';
import type { CommandArguments, CommandDefinition } from '../../storage/keyspace/commands/command.ts';
import { STRING_TOO_LONG } from '../../storage/keyspace/commands/errors.ts';
import { definitionOf } from '../../interfaces/redis/command-table.ts';
import { KEY_BYTES_MAX, NAME_TOO_LONG } from '../../storage/keyspace/budgets/old-limits.ts';
import { COMMAND_BYTES_MAX, COMMAND_TOO_LONG, KEY_TOO_LONG, VALUE_BYTES_MAX, VALUE_TOO_LONG } from './limits.ts';

/** The commands whose arguments tell how long the value will be. */
const LENGTHENING = new Set(['xadd', 'setrange', 'setbit']);

/** The error that release 0.2.0 gave a script for this call, and that today's commands don't give; null if there is none. */
export function callError(words: CommandArguments, database: number): Reply | null {
  const definition = definitionOf(words, 1);
  if (!definition || !fitsArity(definition.arity, words.length)) return null;
  const tooLong = sizeError(definition, words);
  if (tooLong || !(definition.parseAtLevel1 || LENGTHENING.has(definition.name))) return tooLong;
  const command = Command.arrived(definition, words, database);
  const older = definition.parseAtLevel1?.(words, command.keys, database);
  return older?.type === 'invalid' ? older.reply : resultError(command);
}

/** Checked before the command is parsed. */
function sizeError(definition: CommandDefinition, words: CommandArguments): Reply | null {
  const bytes = commandBytes(words);
  if (bytes <= KEY_BYTES_MAX) return null;
  if (words.some((word, at) => word.length > KEY_BYTES_MAX && isKeyAt(definition, at, words.length, words))) return KEY_TOO_LONG;
  if (words.some((word, at) => word.length > KEY_BYTES_MAX && definition.isNameAt(at))) return NAME_TOO_LONG;
  if (words.some((word) => word.length > VALUE_BYTES_MAX)) return VALUE_TOO_LONG;
  return bytes > COMMAND_BYTES_MAX ? COMMAND_TOO_LONG : null;
}

/** For a valid command whose arguments say that the value will be too long. */
function resultError({ definition: { name }, arguments: words, action }: Command): Reply | null {
  if (action.type !== 'write' || !LENGTHENING.has(name)) return null;
  if (name === 'xadd') return (action.addedBytes ?? 0) >= VALUE_BYTES_MAX ? VALUE_TOO_LONG : null;
  const offset = Number(integerAt(words, 2));
  const length = name === 'setbit' ? Math.floor(offset / 8) + 1 : offset + argumentAt(words, 3).length;
  return length > VALUE_BYTES_MAX ? STRING_TOO_LONG : null;
}
