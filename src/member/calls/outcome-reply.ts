/** Converts an outcome to a reply. Errors start with a code, and the text says whether the command is safe to retry (S14). */
import type { Halt } from '../../api/node-status.ts';
import { BLOCKED } from '../../storage/keyspace/commands/command.ts';
import { assertNever } from '../../base/assert.ts';
import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import type { Outcome } from './command-service.ts';

/** The text for clients. */
export function describeHalt({ reason, message }: Halt): string {
  return `this member is halted (${reason}: ${message}) and rejects all commands until it is replaced or repaired`;
}

const ADVICE = {
  LOADING: 'it is safe to retry',
  CROWDED: 'it is safe to retry',
  OOM: 'it is safe to retry once there is space; deletes are accepted',
} as const;

/** Whether a reply from the leader says that the command has to wait. It may have been encoded on the way. */
export function isBlockedReply(reply: Reply): boolean {
  return reply.type === 'simple' && BLOCKED.type === 'simple' && reply.text === BLOCKED.text;
}

/** For the few commands that a session answers from the member's open data, without a call. */
export const NOT_OPEN = errorReply(`LOADING this member has not loaded its data yet; nothing was changed; ${ADVICE.LOADING}`);

export function outcomeReply(outcome: Outcome): Reply {
  switch (outcome.type) {
    case 'replied':
      return outcome.reply;
    case 'refused':
      return errorReply(`${outcome.code} ${outcome.message}; nothing was changed; ${ADVICE[outcome.code]}`);
    case 'unknown':
      return errorReply(`UNKNOWNOUTCOME ${outcome.message}; the command may have taken effect, and a retry may execute it twice`);
    default:
      return assertNever(outcome);
  }
}
