/** MODULE and LOLWUT, with which tools find out what a server is. */
import { BUILD_VERSION } from '../../base/build.ts';
import { arrayReply } from '../../base/reply.ts';
import { COMPATIBLE_REDIS_VERSION } from '../version.ts';
import { container, localCommand } from './local-command.ts';

// prettier-ignore
export const moduleCommand = container('server', {
  name: 'module', since: '4.0.0', summary: 'Subcommands for modules', arity: -2, helpSince: '5.0.0',
}, [
  { name: 'list', since: '4.0.0', summary: 'Lists the loaded modules; there are none',
    arity: 2, flags: ['admin', 'noscript'], run: () => arrayReply([]) },
]);

// prettier-ignore
export const lolwutCommand = localCommand('server', {
  name: 'lolwut', syntax: '[VERSION:version:int]', since: '5.0.0', summary: 'Tells the version', arity: -1, flags: ['readonly', 'fast'],
  run: () => ({ type: 'verbatim', text: `Quorate ${BUILD_VERSION}, compatible with Redis ver. ${COMPATIBLE_REDIS_VERSION}\n` }),
});
