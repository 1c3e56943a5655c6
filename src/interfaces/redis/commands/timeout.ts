/** The timeout of commands that wait. */
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { parseFloat64 } from './collections.ts';

const NOT_A_TIMEOUT = errorReply('ERR timeout is not a float or out of range');
const OUT_OF_RANGE = errorReply('ERR timeout is out of range');
const NEGATIVE = errorReply('ERR timeout is negative');

/** Converts seconds, possibly with a fraction, to milliseconds. 0 means that there is no timeout. */
export function parseTimeout(bytes: Buffer): number | Reply {
  const seconds = parseFloat64(bytes);
  if (seconds === null) return NOT_A_TIMEOUT;
  const timeoutMs = Math.ceil(seconds * 1000);
  if (timeoutMs < 0) return NEGATIVE;
  return Number.isSafeInteger(timeoutMs) ? timeoutMs : OUT_OF_RANGE;
}
