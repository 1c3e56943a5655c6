/** Checks commands of clients against the rules of their user, and records what is denied. */
import { fitsArity } from '../../../storage/keyspace/commands/command.ts';
import type { CommandArguments, CommandInformation } from '../../../storage/keyspace/commands/command.ts';
import { commandTable } from '../command-table.ts';
import type { Denial } from '../../../member/users/permissions.ts';
import { clientLine } from '../server-commands/client-command.ts';
import type { LocalContext } from '../server-commands/local-command.ts';
import type { AclLogEntry } from '../server-commands/acl-log.ts';
import type { User } from '../../../member/users/user.ts';

/** Clients choose their names, which can be long. */
const CLIENT_LINE_BYTES_MAX = 1024;

/** Null if the command is allowed, or if it fails anyway because of its number of arguments. */
export function denialOf({ permissions }: User, command: CommandInformation, words: CommandArguments): Denial | null {
  if (!fitsArity(command.arity, words.length) || command.flags.includes('no_auth')) return null;
  // MEMORY is in both tables, but only that of the keyspace has its key.
  return permissions.denial(command.name, commandTable.get(command.name) ?? command, words);
}

export function logDenial(
  { client, environment: { registry } }: LocalContext,
  denied: Pick<AclLogEntry, 'reason' | 'object' | 'username'>,
): void {
  registry.aclLog.add({
    ...denied,
    context: client.queuedCommands >= 0 ? 'multi' : 'toplevel',
    atMs: registry.nowMs(),
    client: Buffer.from(clientLine(registry, client, [])).toString('utf8', 0, CLIENT_LINE_BYTES_MAX),
  });
}
