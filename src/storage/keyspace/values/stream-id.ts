/** Ids of stream entries: 16 bytes, the milliseconds and then the sequence number, so that they are ordered like their bytes. */

export type StreamId = Buffer;

const HALF_BYTES = 8;
export const STREAM_ID_BYTES = 2 * HALF_BYTES;
export const UINT64_MAX = 2n ** 64n - 1n;

const scratchBytes = new Uint8Array(STREAM_ID_BYTES);
/** Its methods are several times quicker than those of a Buffer. */
const scratch = new DataView(scratchBytes.buffer);

export const FIRST_ID = idOf(0n, 0n);
export const LAST_ID = idOf(UINT64_MAX, UINT64_MAX);

export function idOf(milliseconds: bigint, sequence: bigint): StreamId {
  const id = Buffer.allocUnsafe(STREAM_ID_BYTES);
  scratch.setBigUint64(0, milliseconds);
  scratch.setBigUint64(HALF_BYTES, sequence);
  id.set(scratchBytes);
  return id;
}

export function millisecondsOf(id: StreamId): bigint {
  return id.readBigUInt64BE(0);
}

export function sequenceOf(id: StreamId): bigint {
  return id.readBigUInt64BE(HALF_BYTES);
}

/** By how much a half of an id, at 0 or 8, is greater than that of another. Sequence numbers wrap around, and large results are approximate. */
export function differenceAt(id: StreamId, other: StreamId, at: number): number {
  const high = at === 0 ? id.readUInt32BE(at) - other.readUInt32BE(at) : (id.readUInt32BE(at) - other.readUInt32BE(at)) | 0;
  return high * 2 ** 32 + (id.readUInt32BE(at + 4) - other.readUInt32BE(at + 4));
}

export function isAfter(id: StreamId, other: StreamId): boolean {
  return Buffer.compare(id, other) > 0;
}

/** The next possible id; null after the last one. */
export function nextId(id: StreamId): StreamId | null {
  const [milliseconds, sequence] = [millisecondsOf(id), sequenceOf(id)];
  if (sequence < UINT64_MAX) return idOf(milliseconds, sequence + 1n);
  return milliseconds < UINT64_MAX ? idOf(milliseconds + 1n, 0n) : null;
}

/** The possible id before this one; null before the first one. */
export function previousId(id: StreamId): StreamId | null {
  const [milliseconds, sequence] = [millisecondsOf(id), sequenceOf(id)];
  if (sequence > 0n) return idOf(milliseconds, sequence - 1n);
  return milliseconds > 0n ? idOf(milliseconds - 1n, UINT64_MAX) : null;
}

export function idText(id: StreamId): string {
  // Numbers are much faster than bigints, and large enough for most ids.
  if (id.readUInt16BE(0) === 0 && id.readUInt32BE(8) === 0) return `${id.readUIntBE(2, 6)}-${id.readUInt32BE(12)}`;
  return `${millisecondsOf(id)}-${sequenceOf(id)}`;
}

/** As in Redis, a plus sign and leading zeros are accepted. */
const HALF = /^\+?[0-9]+$/;
const ID_BYTES_MAX = 127;

function parseHalf(text: string): bigint | null {
  if (!HALF.test(text)) return null;
  const value = BigInt(text.replace('+', ''));
  return value > UINT64_MAX ? null : value;
}

/**
 * Parses `<milliseconds>` or `<milliseconds>-<sequence>`; null if invalid.
 *
 * @param missing the sequence number if the text has none
 */
export function parseId(bytes: Buffer, missing = 0n): StreamId | null {
  if (bytes.length > ID_BYTES_MAX) return null;
  const text = bytes.toString('latin1');
  const dash = text.indexOf('-');
  const milliseconds = parseHalf(dash < 0 ? text : text.slice(0, dash));
  const sequence = dash < 0 ? missing : parseHalf(text.slice(dash + 1));
  return milliseconds === null || sequence === null ? null : idOf(milliseconds, sequence);
}

/** Like `parseId`, but `-` is the first id and `+` the last one. */
export function parseAnyId(bytes: Buffer, missing = 0n): StreamId | null {
  const text = bytes.length === 1 ? bytes.toString('latin1') : '';
  return text === '-' ? FIRST_ID : text === '+' ? LAST_ID : parseId(bytes, missing);
}
