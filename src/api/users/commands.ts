/**
 * The commands that rules can name. `make generate` writes commands.json from their definitions (src/interfaces/redis/acl-table.ts). Scripts in
 * the log are checked against this table, so the categories and access of a released command must never change (rule S15).
 */
import table from './commands.json' with { type: 'json' };

/** In the order of ACL CAT. */
export const CATEGORIES: readonly string[] =
  'keyspace read write set sortedset list hash string bitmap hyperloglog geo stream pubsub admin fast slow blocking dangerous connection transaction scripting json'.split(
    ' ',
  );

/** Bits. A command that needs neither, such as EXISTS, accepts a key pattern with either. */
export const READ_ACCESS = 1;
export const WRITE_ACCESS = 2;
export const FULL_ACCESS = READ_ACCESS | WRITE_ACCESS;

export function accessOf(letters: string): number {
  return (/r/i.test(letters) ? READ_ACCESS : 0) | (/w/i.test(letters) ? WRITE_ACCESS : 0);
}

/** What a user needs for a command, besides the permission to run it. */
export interface Access {
  /** `R`, `W`, `RW` or `-` (either) for each key, such as `W R`. The last one applies to all further keys. */
  readonly keys?: string;
  /** With one of these options at or after this position, it needs full access to its keys. */
  readonly fullWith?: { readonly options: readonly string[]; readonly from: number };
  /** Which arguments are channels: the first, all, or all as patterns. */
  readonly channels?: 'first' | 'all' | 'patterns';
  /** It shows the keys and values of other clients, so unlike in Redis, it needs read access to all keys. */
  readonly revealsData?: boolean;
}

/** Names and categories are separated by spaces. */
export interface AclRow extends Access {
  readonly names: string;
  readonly categories: string;
}

export interface AclCommand extends Omit<Access, 'keys'> {
  readonly categories: readonly string[];
  /** `Access.keys` as bits. */
  readonly keyAccess: readonly number[];
}

/** By lower-case name, sorted; subcommands as `config|get`. */
export const aclCommands: ReadonlyMap<string, AclCommand> = new Map(
  (table as readonly AclRow[])
    .flatMap(({ names, categories, keys, ...access }) => {
      const command = { categories: categories.split(' '), keyAccess: keys?.split(' ').map(accessOf) ?? [], ...access };
      return names.split(' ').map((name) => [name, command] as const);
    })
    .sort(([left], [right]) => (left < right ? -1 : 1)),
);

/** Commands with subcommands. */
export const containers: ReadonlySet<string> = new Set([...aclCommands.keys()].flatMap((name) => name.split('|').slice(0, -1)));

export function commandsIn(category: string): readonly string[] {
  return [...aclCommands]
    .filter(([, { categories }]) => category === 'all' || categories.includes(category))
    .map(([name]) => name);
}
