/**
 * While log time is ahead of the clocks (rule S13), a key with an absolute expiry time would expire early, or at once. The leader
 * rejects such writes.
 */
import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import type { OrderedOperation } from './operations.ts';
import type { TimeAhead } from './log-time.ts';
import type { QueuedCommands } from '../../store/queued-commands.ts';

/** Returns null if the operation may be proposed. */
export function earlyDeadlineError(operation: OrderedOperation, { clockMs, aheadMs, caughtUpMs }: TimeAhead): Reply | null {
  const commands: QueuedCommands =
    operation.type === 'transaction' ? operation.commands : operation.type === 'command' ? [operation] : [];
  const deadlines = commands.map((command) => command.definition.absoluteDeadlineOf(command));
  if (!deadlines.some((deadlineMs) => deadlineMs !== null && deadlineMs > clockMs && deadlineMs < caughtUpMs)) return null;
  return errorReply(
    `${operation.type === 'transaction' ? 'EXECABORT' : 'ERR'} the key would expire early, because clocks were set back and the ` +
      `cluster's time is ${Math.round(aheadMs / 1000)} s ahead; for the next ${Math.ceil((caughtUpMs - clockMs) / 1000)} s, use a relative expiry time, or have an admin set the time back`,
  );
}
