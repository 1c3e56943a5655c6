/** Reads the payload of DUMP and RESTORE: the type and value as in an RDB file, then a version and a checksum. */
import { MalformedBytesError } from '../../base/bytes.ts';
import type { ValuePart } from './events.ts';
import { MISSING_BYTES, RdbInput } from './input.ts';
import { valueReader } from './values.ts';

const TRAILER_BYTES = 10;
const VALKEY_SINCE = 80;

/** @throws MalformedBytesError if the payload is damaged or has an unknown format */
export function* partsOfDump(payload: Buffer): Generator<ValuePart> {
  if (payload.length <= TRAILER_BYTES) throw new MalformedBytesError('a payload of RESTORE is too short');
  const version = payload.readUInt16LE(payload.length - TRAILER_BYTES);
  const input = new RdbInput();
  input.push(payload.subarray(0, -TRAILER_BYTES));
  input.refill();
  try {
    const read = valueReader(input.byte(), { isValkey: version >= VALKEY_SINCE });
    for (let part = read(input); part !== null; part = read(input)) {
      input.mark();
      yield part;
    }
  } catch (error) {
    if (error === MISSING_BYTES) throw new MalformedBytesError('a payload of RESTORE is cut off');
    throw error;
  }
}
