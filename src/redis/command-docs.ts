/** What COMMAND DOCS and HELP say. command-docs.json has, by group and name, the Redis version of a command, its syntax and a summary. */
import type { Reply } from '../base/reply.ts';
import groups from './command-docs.json' with { type: 'json' };

export interface CommandDocs {
  readonly summary: string;
  readonly since: string;
  readonly group: string;
  /** redis/server-commands/command-syntax.ts explains it. */
  readonly syntax: string;
}

/** By the name of a command, or of a subcommand such as `client|list`. */
export const commandDocs: ReadonlyMap<string, CommandDocs> = new Map(
  Object.entries<Readonly<Record<string, readonly string[]>>>(groups).flatMap(([group, commands]) =>
    Object.entries(commands).map(([name, [since = '', syntax = '', summary = '']]) => [name, { summary, since, group, syntax }]),
  ),
);

/** The reply to HELP: two lines for each subcommand. */
export function helpReply(container: string): Reply {
  const lines = [...commandDocs].flatMap(([name, { syntax, summary }]) => {
    const [parent, subcommand] = name.split('|');
    const usage = syntax.replaceAll(/(?<=[-_a-z]):[a-z]+/g, '').replaceAll(':', ' ');
    return parent === container && subcommand ? [`${subcommand.toUpperCase()} ${usage}`.trim(), `    ${summary}.`] : [];
  });
  const title = `${container.toUpperCase()} <subcommand> [<argument> ...], with these subcommands:`;
  return { type: 'array', items: [title, ...lines].map((text) => ({ type: 'simple', text })) };
}
