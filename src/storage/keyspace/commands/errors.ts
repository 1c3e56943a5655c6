/** Error replies, worded as in Redis 7 where Redis has the same error. */
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { CHANNEL_BYTES_MAX, PATTERN_BYTES_MAX, VALUE_BYTES_MAX } from '../limits.ts';
import type { CommandArguments } from './command.ts';

export const SYNTAX_ERROR = errorReply('ERR syntax error');
export const NOT_AN_INTEGER = errorReply('ERR value is not an integer or out of range');
export const INTEGER_OUT_OF_RANGE = errorReply('ERR value is out of range, value must between -2147483648 and 2147483647');
export const NOT_A_FLOAT = errorReply('ERR value is not a valid float');
export const INVALID_CURSOR = errorReply('ERR invalid cursor');
export const OVERFLOW = errorReply('ERR increment or decrement would overflow');
export const DECREMENT_OVERFLOW = errorReply('ERR decrement would overflow');
export const NOT_FINITE = errorReply('ERR increment would produce NaN or Infinity');
export const NO_SUCH_KEY = errorReply('ERR no such key');
export const NOT_POSITIVE = errorReply('ERR value is out of range, must be positive');
export const INDEX_OUT_OF_RANGE = errorReply('ERR index out of range');
export const WRONG_TYPE = errorReply('WRONGTYPE Operation against a key holding the wrong kind of value');
export const UNBLOCKED = errorReply('UNBLOCKED client unblocked via CLIENT UNBLOCK');
export const SAME_OBJECT = errorReply('ERR source and destination objects are the same');
export const DATABASE_OUT_OF_RANGE = errorReply('ERR DB index is out of range');
export const OFFSET_OUT_OF_RANGE = errorReply('ERR offset is out of range');
export const BIT_OFFSET_OUT_OF_RANGE = errorReply('ERR bit offset is not an integer or out of range');
export const NOT_A_BIT = errorReply('ERR bit is not an integer or out of range');
export const STRING_TOO_LONG = errorReply('ERR string exceeds maximum allowed size (proto-max-bulk-len)');
export const EXPIRE_OPTIONS_CLASH = errorReply('ERR NX and XX, GT or LT options at the same time are not compatible');
export const GREATER_AND_LESS_CLASH = errorReply('ERR GT and LT options at the same time are not compatible');

export const NEEDS_FEATURE_LEVEL = errorReply(
  'ERR this command or option needs a higher feature level; finish the upgrade of all members, and raise the feature level',
);
export const READ_ONLY = errorReply("READONLY You can't write against a read only replica. This site is not the primary.");
export const COPYING = errorReply('LOADING this standby is copying the data of the primary site');
export const ROLE_CHANGED = errorReply('UNBLOCKED force unblock from blocking operation, the role of this site changed');
export const ARGUMENT_TOO_LONG = errorReply(`ERR an argument exceeds the limit of ${VALUE_BYTES_MAX / 2 ** 20} MiB`);
export const TOO_MANY_WAIT = errorReply('ERR too many keys that blocked commands wait for');
export const CHANNEL_TOO_LONG = errorReply(`ERR name of a channel exceeds the limit of ${CHANNEL_BYTES_MAX} bytes`);
export const DISK_FULL = errorReply(
  'OOM the disk is full; nothing was changed; it is safe to retry once there is space; deletes are accepted',
);
export const NO_DISK_FOR_CHANGE = errorReply(
  'OOM the disk has no room to change this much at once; nothing was changed; change less at a time',
);
export const OUT_OF_MEMORY = errorReply("OOM command not allowed when used memory > 'maxmemory'.");
export const NO_ROOM_FOR_ARGUMENT = errorReply(
  'OOM a key, field or member of this size needs up to eight times as much below the limit for data; nothing was changed',
);
export const TOO_MANY_TO_DELETE = errorReply(
  'ERR a member has no memory to delete this many elements at once; nothing was changed; delete smaller parts',
);
export const NO_MEMORY_FOR_COMMAND = errorReply(
  'ERR a member has no memory for a command of this size; nothing was changed; send less at a time, or raise the memory limit',
);
export const NO_MEMORY_FOR_VALUE = errorReply(
  'ERR a member has no memory to work on a value of this size; nothing was changed; use smaller values, or raise the memory limit',
);
export const NO_MEMORY_TO_SORT = errorReply(
  'ERR a member has no memory to sort this much; nothing was changed; ask only for the first elements, or raise the memory limit',
);
export const TOO_MANY_CHANGES = errorReply(
  'ERR the changes of this command, script or transaction exceed the available memory; nothing was changed; change less at a time, or raise the memory limit',
);
export const TOO_MANY_MESSAGES = errorReply('ERR the messages of this script or transaction exceed the available memory');
export const TRANSACTION_OUT_OF_MEMORY = errorReply(
  "EXECABORT Transaction discarded because of: OOM command not allowed when used memory > 'maxmemory'.",
);
export const REPLY_TOO_LONG = errorReply(
  'ERR reply exceeds the memory that is available for it; request less data at a time, or raise the memory limit',
);

/** Clients never get this: see `Drafts.run`. */
export const REPLY_UNWANTED = errorReply('ERR there is no room for the reply; nothing was changed');

export const PATTERN_TOO_LONG = errorReply(`ERR pattern exceeds the limit of ${PATTERN_BYTES_MAX} bytes`);

/** More working memory would avoid these. */
export const MEMORY_ERRORS: ReadonlySet<Reply> = new Set([NO_MEMORY_FOR_VALUE, NO_MEMORY_TO_SORT, REPLY_TOO_LONG]);

/** A transaction or script that gets one of these can't do what it was meant to. */
export const LIMIT_ERRORS: ReadonlySet<Reply> = new Set([OUT_OF_MEMORY, NO_ROOM_FOR_ARGUMENT, ...MEMORY_ERRORS]);

export function damagedDisk(cause: Error): Reply {
  return errorReply(`ERR the disk of this member is damaged: ${cause.message}`);
}

export function wrongNumberOfArguments(name: string): Reply {
  return errorReply(`ERR wrong number of arguments for '${name}' command`);
}

export function invalidExpireTime(name: string): Reply {
  return errorReply(`ERR invalid expire time in '${name}' command`);
}

export function unsupportedOption(option: string): Reply {
  return errorReply(`ERR Unsupported option ${option}`);
}

/** As Redis does, errors quote at most this many characters of the command's name and of its arguments. */
const SHOWN_CHARACTERS_MAX = 128;

export function unknownCommand(command: CommandArguments): Reply {
  const [name = new Uint8Array(), ...rest] = command;
  let shown = '';
  for (const argument of rest) {
    if (shown.length >= SHOWN_CHARACTERS_MAX) break;
    shown += `'${printable(argument, SHOWN_CHARACTERS_MAX - shown.length)}' `;
  }
  return errorReply(`ERR unknown command '${printable(name, SHOWN_CHARACTERS_MAX)}', with args beginning with: ${shown}`);
}

/** @param rest what follows the names of the key and the group */
export function noSuchGroup(key: Buffer, group: Buffer, rest = ''): Reply {
  const [keyName, groupName] = [printable(key, SHOWN_CHARACTERS_MAX), printable(group, SHOWN_CHARACTERS_MAX)];
  return errorReply(`NOGROUP No such key '${keyName}' or consumer group '${groupName}'${rest}`);
}

export function noSuchGroupOfKey(key: Buffer, group: Buffer): Reply {
  const [keyName, groupName] = [printable(key, SHOWN_CHARACTERS_MAX), printable(group, SHOWN_CHARACTERS_MAX)];
  return errorReply(`NOGROUP No such consumer group '${groupName}' for key name '${keyName}'`);
}

/** For commands such as XINFO. */
export function unknownSubcommand(container: string, subcommand: Buffer): Reply {
  return errorReply(`ERR unknown subcommand '${printable(subcommand, SHOWN_CHARACTERS_MAX)}'. Try ${container} HELP.`);
}

export function subcommandSyntaxError(container: string, subcommand: Buffer): Reply {
  const name = printable(subcommand, SHOWN_CHARACTERS_MAX);
  return errorReply(`ERR unknown subcommand or wrong number of arguments for '${name}'. Try ${container} HELP.`);
}

/** An error reply is a single line: line breaks become spaces, and the text ends at the first zero byte. */
function printable(argument: Uint8Array, length: number): string {
  const text = Buffer.from(argument.subarray(0, length)).toString('latin1');
  const zero = text.indexOf('\0');
  return (zero < 0 ? text : text.slice(0, zero)).replaceAll(/[\r\n]/g, ' ');
}
