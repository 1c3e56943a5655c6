/**
 * The commands that rules can name (scripts/acl-commands.mjs). They include those that Quorate lacks, so that rules written for
 * Redis stay valid. Scripts in the log are checked against this table: never change an existing row (rule S15).
 */
import table from './commands.json' with { type: 'json' };

/** In the order of ACL CAT. */
export const CATEGORIES: readonly string[] =
  'keyspace read write set sortedset list hash string bitmap hyperloglog geo stream pubsub admin fast slow blocking dangerous connection transaction scripting'.split(
    ' ',
  );

/** Bits. A command that needs neither, such as EXISTS, accepts a key pattern with either. */
export const READ_ACCESS = 1;
export const WRITE_ACCESS = 2;
export const FULL_ACCESS = READ_ACCESS | WRITE_ACCESS;

export function accessOf(letters: string): number {
  return (/r/i.test(letters) ? READ_ACCESS : 0) | (/w/i.test(letters) ? WRITE_ACCESS : 0);
}

export interface AclCommand {
  readonly categories: readonly string[];
  /** What it needs for each of its keys. The last item applies to all further keys. */
  readonly keyAccess: readonly number[];
}

/** By lower-case name; subcommands as `config|get`. */
export const aclCommands: ReadonlyMap<string, AclCommand> = new Map(
  Object.entries(table).map(([name, [categories = '', keys = '']]) => [
    name,
    { categories: categories.split(' '), keyAccess: keys === '' ? [] : keys.split(' ').map(accessOf) },
  ]),
);

/** Commands with subcommands. */
export const containers: ReadonlySet<string> = new Set([...aclCommands.keys()].flatMap((name) => name.split('|').slice(0, -1)));

export function commandsIn(category: string): readonly string[] {
  return [...aclCommands]
    .filter(([, { categories }]) => category === 'all' || categories.includes(category))
    .map(([name]) => name);
}
