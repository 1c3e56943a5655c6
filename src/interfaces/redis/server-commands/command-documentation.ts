/** COMMAND DOCS. */
import type { CommandDescription } from '../command-row.ts';
import { arrayReply, bulkReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentsOf } from './command-syntax.ts';
import type { Argument } from './command-syntax.ts';

/** Leaves out what is undefined. */
function mapOf(fields: readonly (readonly [string, Reply | undefined])[]): Reply {
  return { type: 'map', entries: fields.flatMap(([name, value]) => (value ? [[bulkReply(name), value] as const] : [])) };
}

function argumentsReply(all: readonly Argument[] = []): Reply | undefined {
  const replies = all.map(({ name, type, key_spec_index: keySpec, token, flags, arguments: inner }) =>
    mapOf([
      ['name', bulkReply(name)],
      ['type', bulkReply(type)],
      ['key_spec_index', keySpec === undefined ? undefined : integerReply(keySpec)],
      ['token', token === undefined ? undefined : bulkReply(token)],
      ['flags', flags && { type: 'set', items: flags.map((text) => ({ type: 'simple', text })) }],
      ['arguments', argumentsReply(inner)],
    ]),
  );
  return replies.length === 0 ? undefined : arrayReply(replies);
}

function describe({ summary, since, group, syntax, subcommands }: CommandDescription): Reply {
  return mapOf([
    ['summary', bulkReply(summary)],
    ['since', bulkReply(since)],
    ['group', bulkReply(group)],
    ['arguments', argumentsReply(argumentsOf(syntax))],
    ['subcommands', subcommands.length === 0 ? undefined : documentation(subcommands)],
  ]);
}

export function documentation(commands: readonly CommandDescription[]): Reply {
  return mapOf(commands.map((command) => [command.name, describe(command)]));
}
