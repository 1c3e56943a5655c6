/** Reads the payload of DUMP and RESTORE: the type and value as in an RDB file, then a version and a checksum. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { Crc64 } from './crc64.ts';
import type { ValuePart } from './events.ts';
import { MISSING_BYTES, RdbInput } from './input.ts';
import type { InputLimits } from './input.ts';
import { isOutOfRange } from './parser.ts';
import { valueReader } from './values.ts';

const CHECKSUM_BYTES = 8;
export const TRAILER_BYTES = 2 + CHECKSUM_BYTES;
const VALKEY_SINCE = 80;

export function hasChecksum(payload: Buffer): boolean {
  const checksum = new Crc64();
  checksum.update(payload.subarray(0, -CHECKSUM_BYTES));
  return payload.length >= TRAILER_BYTES && checksum.digest().equals(payload.subarray(-CHECKSUM_BYTES));
}

export function versionOfDump(payload: Buffer): number {
  return payload.readUInt16LE(payload.length - TRAILER_BYTES);
}

/** @throws MalformedBytesError if the payload is damaged or has an unknown format */
export function* partsOfDump(payload: Buffer, limits?: InputLimits): Generator<ValuePart> {
  if (payload.length <= TRAILER_BYTES) throw new MalformedBytesError('a payload of RESTORE is too short');
  const version = versionOfDump(payload);
  const input = new RdbInput(limits);
  input.push(payload.subarray(0, -TRAILER_BYTES));
  input.refill();
  try {
    const read = valueReader(input.byte(), { isValkey: version >= VALKEY_SINCE });
    for (let part = read(input); part !== null; part = read(input)) {
      input.mark();
      yield part;
    }
  } catch (error) {
    if (error === MISSING_BYTES || isOutOfRange(error)) throw new MalformedBytesError('a payload of RESTORE is cut off');
    throw error;
  }
}
