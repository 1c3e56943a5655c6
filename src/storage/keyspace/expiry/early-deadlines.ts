/** While log time is ahead of the clocks (rule S13), a key with an absolute expiry time would expire early, or at once. */
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';

/** A script may use only the seconds of TIME. */
const TIME_ROUNDING_MS = 1000;

export interface TimeAhead {
  readonly clockMs: number;
  readonly aheadMs: number;
  /** When the clocks will have caught up with log time. */
  readonly caughtUpMs: number;
}

/** @param isFromLogTime it may have been computed from log time, as by a script that has called TIME */
export function isEarly(deadlineMs: number | null, { clockMs, aheadMs, caughtUpMs }: TimeAhead, isFromLogTime = false): boolean {
  return (
    deadlineMs !== null &&
    deadlineMs > clockMs &&
    deadlineMs < (isFromLogTime ? clockMs + aheadMs - TIME_ROUNDING_MS : caughtUpMs)
  );
}

export function expiresEarly(code: 'ERR' | 'EXECABORT', { clockMs, aheadMs, caughtUpMs }: TimeAhead): Reply {
  return errorReply(
    `${code} the key would expire early, because clocks were set back and the ` +
      `cluster's time is ${Math.round(aheadMs / 1000)} s ahead; for the next ${Math.ceil((caughtUpMs - clockMs) / 1000)} s, use a relative expiry time, or have an admin set the time back`,
  );
}
