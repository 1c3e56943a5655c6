/** Replies of the session itself. Texts that exist in Redis 7 are copied exactly. */
import { ARGUMENT_BYTES_OVERHEAD } from '../../store/limits.ts';
import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { QUEUED_COMMANDS_MAX, WATCHED_KEYS_MAX } from './transaction.ts';
import { COMMAND_BYTES_MAX } from '../../store/format-2/limits.ts';

/** Client libraries authenticate with one of their first commands. A flood of others must not slow down the leader (rule S19). */
export const UNAUTHENTICATED_COMMANDS_MAX = 32;

export const QUEUED: Reply = { type: 'simple', text: 'QUEUED' };
export const NO_PUBSUB = errorReply('ERR PUBSUB asks all members, which a transaction cannot wait for; run it outside MULTI');
export const NO_MONITOR = errorReply("ERR MONITOR isn't allowed for DENY BLOCKING client");
export const WRONG_EXEC = errorReply("EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command");
export const RESET_DONE: Reply = { type: 'simple', text: 'RESET' };
export const ABORTED = errorReply('EXECABORT Transaction discarded because of previous errors.');
export const NESTED_MULTI = errorReply('ERR MULTI calls can not be nested');
export const WATCH_INSIDE_MULTI = errorReply('ERR WATCH inside MULTI is not allowed');
export const EXEC_WITHOUT_MULTI = errorReply('ERR EXEC without MULTI');
export const DISCARD_WITHOUT_MULTI = errorReply('ERR DISCARD without MULTI');
export const TRANSACTION_FULL = errorReply(
  `ERR a transaction can have at most ${QUEUED_COMMANDS_MAX} commands and ${COMMAND_BYTES_MAX} bytes, counting ${ARGUMENT_BYTES_OVERHEAD} extra bytes per argument`,
);
export const QUEUES_FULL = errorReply('ERR too much data in the queued transactions of all clients; retry later');
export const WATCH_FULL = errorReply(`ERR a connection can watch at most ${WATCHED_KEYS_MAX} keys with a total size of 1 MiB`);
export const TOO_MANY_UNAUTHENTICATED = errorReply(
  `NOAUTH Authentication required: more than ${UNAUTHENTICATED_COMMANDS_MAX} commands before AUTH`,
);
