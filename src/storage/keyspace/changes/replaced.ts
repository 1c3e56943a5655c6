/**
 * What a change replaces: all that the keyspace counts of the key's earlier record, so that applying the change needs no read from the layers
 * (rule S41). A key may be cold anywhere, so the leader says this for its hot keys, too.
 *
 * One byte has the type in its upper half, and the flags below. If the key has existed, its length and the deadlines that it had follow.
 */
import { MalformedBytesError } from '../../../base/bytes.ts';
import type { RecordFacts } from '../keys/entry.ts';
import { TYPES } from '../values/collections.ts';
import type { ChangeReader, ChangeWriter } from './bytes.ts';

const MISSING = 0;
const EXISTS = 1;
const HAS_DEADLINE = 2;
const HAS_FIELD_DEADLINE = 4;

export type Replaced = RecordFacts | 'missing';

export function writeReplaced(out: ChangeWriter, replaced: Replaced): void {
  if (replaced === 'missing') {
    out.byte(MISSING);
    return;
  }
  const { type, length, deadlineMs, fieldDeadlineMs } = replaced;
  const flags = EXISTS | (deadlineMs === null ? 0 : HAS_DEADLINE) | (fieldDeadlineMs === null ? 0 : HAS_FIELD_DEADLINE);
  out.byte((type === 'string' ? 0 : TYPES.indexOf(type) << 4) | flags).number(length);
  if (deadlineMs !== null) out.number(deadlineMs);
  if (fieldDeadlineMs !== null) out.number(fieldDeadlineMs);
}

/** @throws MalformedBytesError */
export function readReplaced(reader: ChangeReader): Replaced {
  const first = reader.byte();
  if (first === MISSING) return 'missing';
  const type = TYPES[first >>> 4];
  if (!type) throw new MalformedBytesError('a change replaces a value of an unsupported type');
  return {
    type,
    length: reader.number(),
    deadlineMs: (first & HAS_DEADLINE) === 0 ? null : reader.number(),
    fieldDeadlineMs: (first & HAS_FIELD_DEADLINE) === 0 ? null : reader.number(),
  };
}
