/** Describes the subcommands of the keyspace's commands for COMMAND, as Redis 7.0 does. */
import type { CommandInformation } from '../../store/command.ts';
import { information } from './local-command.ts';

const KEY = [2, 2, 1] as const;

const subcommands = [
  information('function|delete', 3, ['write', 'noscript'], ['scripting']),
  information('function|dump', 2, ['noscript'], ['scripting']),
  information('function|flush', -2, ['write', 'noscript'], ['scripting']),
  information('function|help', 2, ['loading', 'stale'], ['scripting']),
  information('function|kill', 2, ['noscript', 'allow_busy'], ['scripting']),
  information('function|list', -2, ['noscript'], ['scripting']),
  information('function|load', -3, ['write', 'denyoom', 'noscript'], ['scripting']),
  information('function|restore', -3, ['write', 'denyoom', 'noscript'], ['scripting']),
  information('function|stats', 2, ['noscript', 'allow_busy'], ['scripting']),
  information('object|encoding', 3, ['readonly'], ['keyspace'], KEY),
  information('object|freq', 3, ['readonly'], ['keyspace'], KEY),
  information('object|help', 2, ['loading', 'stale'], ['keyspace']),
  information('object|idletime', 3, ['readonly'], ['keyspace'], KEY),
  information('object|refcount', 3, ['readonly'], ['keyspace'], KEY),
  information('script|exists', -3, ['noscript'], ['scripting']),
  information('script|flush', -2, ['noscript'], ['scripting']),
  information('script|help', 2, ['loading', 'stale'], ['scripting']),
  information('script|kill', 2, ['noscript', 'allow_busy'], ['scripting']),
  information('script|load', 3, ['noscript', 'stale'], ['scripting']),
  information('xgroup|create', -5, ['write', 'denyoom'], ['stream'], KEY),
  information('xgroup|createconsumer', 5, ['write', 'denyoom'], ['stream'], KEY),
  information('xgroup|delconsumer', 5, ['write'], ['stream'], KEY),
  information('xgroup|destroy', 4, ['write'], ['stream'], KEY),
  information('xgroup|help', 2, ['loading', 'stale'], ['stream']),
  information('xgroup|setid', -5, ['write'], ['stream'], KEY),
  information('xinfo|consumers', 4, ['readonly'], ['stream'], KEY),
  information('xinfo|groups', 3, ['readonly'], ['stream'], KEY),
  information('xinfo|help', 2, ['loading', 'stale'], ['stream']),
  information('xinfo|stream', -3, ['readonly'], ['stream'], KEY),
];

export function dataSubcommandsOf(command: string): readonly CommandInformation[] {
  return subcommands.filter(({ name }) => name.startsWith(`${command}|`));
}
