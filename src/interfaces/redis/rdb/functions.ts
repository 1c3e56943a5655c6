/** The payload of FUNCTION DUMP and FUNCTION RESTORE: the source of each library as in an RDB file, then a version and a checksum. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { Crc64 } from './crc64.ts';
import { LENGTH_32, MISSING_BYTES, RdbInput } from './input.ts';

const LIBRARY = 0xf5;
/** The first version with functions, so every Redis that has them accepts it. */
const VERSION = 10;
const CHECKSUM_BYTES = 8;
const TRAILER_BYTES = 2 + CHECKSUM_BYTES;

function checksumOf(bytes: Buffer): Buffer {
  const checksum = new Crc64();
  checksum.update(bytes);
  return checksum.digest();
}

export function dumpLibraries(sources: readonly Buffer[]): Buffer {
  const parts = sources.flatMap((source) => {
    const head = Buffer.from([LIBRARY, LENGTH_32, 0, 0, 0, 0]);
    head.writeUInt32BE(source.length, 2);
    return [head, source];
  });
  const content = Buffer.concat([...parts, Buffer.from([VERSION, 0])]);
  return Buffer.concat([content, checksumOf(content)]);
}

/**
 * The sources of the libraries. Null if the payload is damaged, or if they have more than `bytesMax` together.
 *
 * @param countMax reading stops at the first library beyond this number, which is the last one returned
 */
export function librariesOfDump(payload: Buffer, bytesMax: number, countMax: number): readonly Buffer[] | null {
  if (payload.length < TRAILER_BYTES) return null;
  if (!checksumOf(payload.subarray(0, -CHECKSUM_BYTES)).equals(payload.subarray(-CHECKSUM_BYTES))) return null;
  const input = new RdbInput();
  input.push(payload.subarray(0, -TRAILER_BYTES));
  input.refill();
  const sources: Buffer[] = [];
  let left = bytesMax;
  try {
    while (input.hasUnread && sources.length <= countMax) {
      if (input.byte() !== LIBRARY) return null;
      const source = input.string(left);
      left -= source.length;
      sources.push(source);
      input.mark();
    }
  } catch (error) {
    if (error === MISSING_BYTES || error instanceof MalformedBytesError) return null;
    throw error;
  }
  return sources;
}
