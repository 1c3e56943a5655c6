/** COMMAND DOCS. */
import { commandDocs } from '../command-docs.ts';
import { arrayReply, bulkReply, integerReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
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

function describe(name: string): Reply | undefined {
  const command = commandDocs.get(name);
  if (command === undefined) return undefined;
  const subcommands = [...commandDocs.keys()].filter((other) => other.startsWith(`${name}|`));
  return mapOf([
    ['summary', bulkReply(command.summary)],
    ['since', bulkReply(command.since)],
    ['group', bulkReply(command.group)],
    ['arguments', argumentsReply(argumentsOf(command.syntax))],
    ['subcommands', subcommands.length === 0 ? undefined : documentation(subcommands)],
  ]);
}

/** @param names commands and subcommands such as `client|list`, in lower case; none for all commands */
export function documentation(names: readonly string[]): Reply {
  const wanted = names.length === 0 ? [...commandDocs.keys()].filter((name) => !name.includes('|')) : names;
  return mapOf(wanted.map((name) => [name, describe(name)]));
}
