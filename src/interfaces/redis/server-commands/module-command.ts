/** MODULE and LOLWUT, with which tools find out what a server is. */
import { BUILD_VERSION } from '../../../base/build.ts';
import { arrayReply, bulkReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { COMPATIBLE_REDIS_VERSION } from '../version.ts';
import { container, localCommand } from './local-command.ts';

/** Libraries look for this name before they send JSON commands. The version means 2.8.0. */
const JSON_MODULE = { name: bulkReply('ReJSON'), ver: integerReply(20_800), path: bulkReply(''), args: arrayReply([]) };
const MODULES: Reply = arrayReply([
  { type: 'map', entries: Object.entries(JSON_MODULE).map(([name, value]) => [bulkReply(name), value]) },
]);

// prettier-ignore
export const moduleCommand = container('server', {
  name: 'module', since: '4.0.0', summary: 'Subcommands for modules', arity: -2, helpSince: '5.0.0',
}, [
  { name: 'list', since: '4.0.0', summary: 'Lists the modules whose commands are built in',
    arity: 2, flags: ['admin', 'noscript'], run: () => MODULES },
]);

// prettier-ignore
export const lolwutCommand = localCommand('server', {
  name: 'lolwut', syntax: '[VERSION:version:int]', since: '5.0.0', summary: 'Tells the version', arity: -1, flags: ['readonly', 'fast'],
  run: () => ({ type: 'verbatim', text: `Quorate ${BUILD_VERSION}, compatible with Redis ver. ${COMPATIBLE_REDIS_VERSION}\n` }),
});
