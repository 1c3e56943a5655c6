/** Finds the ends of replies that this program has encoded. */
import { assert } from '../../../base/assert.ts';

const CARRIAGE_RETURN = 0x0d;
const MINUS = 0x2d;
const ZERO = 0x30;
const [BULK, VERBATIM, ARRAY, SET, MAP] = Buffer.from('$=*~%');

/** Returns the end of `count` replies that begin at `start`. */
export function endOfReplies(bytes: Buffer, start: number, count: number): number {
  let at = start;
  for (let left = count; left > 0; left -= 1) {
    assert(at < bytes.length, 'each command of a run has a reply');
    const mark = bytes[at];
    const isNull = bytes[at + 1] === MINUS;
    let length = 0;
    for (at += 1; at < bytes.length && bytes[at] !== CARRIAGE_RETURN; at += 1) length = length * 10 + (bytes[at] ?? 0) - ZERO;
    at += 2;
    if (isNull) continue;
    if (mark === BULK || mark === VERBATIM) at += length + 2;
    else if (mark === ARRAY || mark === SET) left += length;
    else if (mark === MAP) left += 2 * length;
  }
  return at;
}
