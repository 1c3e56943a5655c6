/** The leader rejects a write whose key would expire early (rule S13). Scripts check each of their commands themselves. */
import type { Reply } from '../../base/reply.ts';
import { expiresEarly, isEarly } from '../../storage/keyspace/expiry/early-deadlines.ts';
import type { TimeAhead } from '../../storage/keyspace/expiry/early-deadlines.ts';
import type { OrderedOperation } from './operations.ts';
import type { QueuedCommands } from '../../storage/keyspace/commands/queued-commands.ts';

/** Returns null if the operation may be proposed. */
export function earlyDeadlineError(operation: OrderedOperation, ahead: TimeAhead): Reply | null {
  const commands: QueuedCommands =
    operation.type === 'transaction' ? operation.commands : operation.type === 'command' ? [operation] : [];
  const deadlines = commands.map((command) => command.definition.absoluteDeadlineOf(command));
  if (!deadlines.some((deadlineMs) => isEarly(deadlineMs, ahead))) return null;
  return expiresEarly(operation.type === 'transaction' ? 'EXECABORT' : 'ERR', ahead);
}
