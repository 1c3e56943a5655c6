/** INFO for scripts. The keyspace knows no member, so it has only the fields with which scripts find out what they run on. */
import type { Reply } from '../../../base/reply.ts';
import { optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import type { CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { COMPATIBLE_REDIS_VERSION } from '../version.ts';

const SECTIONS = {
  Server: [`redis_version:${COMPATIBLE_REDIS_VERSION}`, 'redis_mode:standalone', 'arch_bits:64'],
  Replication: ['role:master'],
  Cluster: ['cluster_enabled:0'],
};

export function infoForScript(words: CommandArguments): Reply {
  const wanted = new Set(words.slice(1).map((_, at) => optionAt(words, at + 1)));
  const isAll = wanted.size === 0 || ['ALL', 'EVERYTHING', 'DEFAULT'].some((name) => wanted.has(name));
  const chosen = Object.entries(SECTIONS).filter(([title]) => isAll || wanted.has(title.toUpperCase()));
  return { type: 'verbatim', text: chosen.map(([title, lines]) => [`# ${title}`, ...lines, ''].join('\r\n')).join('\r\n') };
}
