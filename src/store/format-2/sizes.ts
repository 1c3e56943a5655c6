/** The commands that are too large or too new for an entry of format 2. */
import { DATABASES_MIN } from '../../base/databases.ts';
import type { Reply } from '../../base/reply.ts';
import { argumentAt, integerAt } from '../arguments.ts';
import { commandBytes, isKeyAt } from '../command.ts';
import type { Command, CommandArguments, CommandDefinition } from '../command.ts';
import { NEEDS_FEATURE_LEVEL, STRING_TOO_LONG } from '../errors.ts';
import type { Operation } from '../operation.ts';
import {
  COMMAND_BYTES_MAX,
  COMMAND_TOO_LONG,
  KEY_BYTES_MAX,
  KEY_TOO_LONG,
  NAME_TOO_LONG,
  VALUE_BYTES_MAX,
  VALUE_TOO_LONG,
} from './limits.ts';

/** Checked before the command is parsed. */
export function sizeError(definition: CommandDefinition, words: CommandArguments): Reply | null {
  const bytes = commandBytes(words);
  if (bytes <= KEY_BYTES_MAX) return null;
  if (words.some((word, at) => word.length > KEY_BYTES_MAX && isKeyAt(definition, at, words.length, words))) return KEY_TOO_LONG;
  if (words.some((word, at) => word.length > KEY_BYTES_MAX && definition.isNameAt(at))) return NAME_TOO_LONG;
  if (words.some((word) => word.length > VALUE_BYTES_MAX)) return VALUE_TOO_LONG;
  return bytes > COMMAND_BYTES_MAX ? COMMAND_TOO_LONG : null;
}

/** For a valid command whose arguments say that the value will be too long. */
export function resultError({ definition: { name }, arguments: words, action }: Command): Reply | null {
  if (action.type !== 'write') return null;
  if (name === 'xadd') return (action.addedBytes ?? 0) >= VALUE_BYTES_MAX ? VALUE_TOO_LONG : null;
  if (name !== 'setrange' && name !== 'setbit') return null;
  const offset = Number(integerAt(words, 2));
  const length = name === 'setbit' ? Math.floor(offset / 8) + 1 : offset + argumentAt(words, 3).length;
  return length > VALUE_BYTES_MAX ? STRING_TOO_LONG : null;
}

function levelError({ definition, arguments: words, keys, database }: Command): Reply | null {
  const isNew =
    definition.sinceFeatureLevel > 1 ||
    database >= DATABASES_MIN ||
    definition.parseAtLevel1?.(words, keys, database).type === 'invalid';
  return isNew ? NEEDS_FEATURE_LEVEL : null;
}

/** The member that received the operation has checked this, unless it belongs to a shard with a higher feature level. */
export function operationSizeError(operation: Operation): Reply | null {
  if (operation.type === 'blocking') return operationSizeError(operation.command);
  if (operation.type === 'command')
    return levelError(operation) ?? sizeError(operation.definition, operation.arguments) ?? resultError(operation);
  if (operation.type !== 'transaction') return operation.type === 'eviction' ? NEEDS_FEATURE_LEVEL : null;
  if (operation.watches.some(({ key }) => key.database >= DATABASES_MIN)) return NEEDS_FEATURE_LEVEL;
  const bytes = operation.commands.reduce((sum, command) => sum + commandBytes(command.arguments), 0);
  if (bytes > COMMAND_BYTES_MAX) return COMMAND_TOO_LONG;
  return operation.commands.reduce<Reply | null>((error, command) => error ?? operationSizeError(command), null);
}
