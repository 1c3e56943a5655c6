/** Derives the table of commands that rules can name. `make generate` writes it to src/api/users/commands.json. */
import type { AclRow } from '../../api/users/commands.ts';
import { categoriesOf } from './command-row.ts';
import { catalogue } from './server-commands/local-commands.ts';

/** Further commands of Redis 7.0, so that rules written for Redis stay valid. The definition of a command takes precedence. */
const OTHER_COMMANDS: readonly AclRow[] = [
  {
    names: `cluster|addslots cluster|addslotsrange cluster|bumpepoch cluster|count-failure-reports
      cluster|delslots cluster|delslotsrange cluster|failover cluster|flushslots cluster|forget cluster|meet
      cluster|replicate cluster|reset cluster|saveconfig cluster|set-config-epoch cluster|setslot debug failover
      latency|graph module|load module|loadex module|unload replicaof shutdown
      slaveof`,
    categories: 'admin slow dangerous',
  },
  { names: 'pfdebug', categories: 'write hyperloglog admin slow dangerous', keys: 'R' },
  { names: 'pfselftest', categories: 'hyperloglog admin slow dangerous' },
  { names: 'script|debug', categories: 'slow scripting' },
];

/** Commands with the same categories and access share a row. */
export function aclTable(): readonly AclRow[] {
  const commands = new Map<string, Omit<AclRow, 'names'>>();
  for (const { names, ...row } of OTHER_COMMANDS) for (const name of names.split(/\s+/)) commands.set(name, row);
  for (const command of [...catalogue.values()].flatMap((each) => [each, ...each.subcommands]))
    commands.set(command.name, { categories: categoriesOf(command).join(' '), ...command.access });
  const rows = new Map<string, AclRow>();
  for (const [name, row] of [...commands].sort(([left], [right]) => (left < right ? -1 : 1))) {
    const earlier = rows.get(JSON.stringify(row));
    rows.set(JSON.stringify(row), { names: earlier ? `${earlier.names} ${name}` : name, ...row });
  }
  return [...rows.values()];
}
