/**
 * The file format of `quorate snapshot save`: first a header with its own checksum, which contains where and when the snapshot
 * was taken, then a snapshot file as members store it. Magic and format version come first, so that a file from a newer build is
 * reported as such instead of as damaged.
 */
import { crc32 } from 'node:zlib';
import { ByteReader, ByteWriter, MalformedBytesError } from '../../base/bytes.ts';
import { parseClusterId } from '../../base/ids.ts';
import type { ClusterId, Generation } from '../../base/ids.ts';
import type { DiskFile } from './disk.ts';
import { ChecksummedReader, readChunks, readHeader } from './snapshot-codec.ts';
import type { SnapshotHeader } from './types.ts';

export const SAVED_FORMAT_VERSION = 2;

const MAGIC = Buffer.from('QRT-SAVE', 'latin1');
const PREFIX_BYTES = MAGIC.length + 2 + 4;
const ORIGIN_BYTES_MAX = 4096;

/** Where and when a snapshot was taken. */
export interface SavedOrigin {
  readonly clusterId: ClusterId;
  readonly generation: Generation;
  /** The name of the leader that provided it, and its build. */
  readonly takenFrom: string;
  readonly version: string;
  /** According to the wall clock of that member, in milliseconds since the Unix epoch. */
  readonly takenAtMs: number;
}

/** The beginning of the file. A snapshot file follows. */
export function encodeOrigin(origin: SavedOrigin): Buffer {
  const body = new ByteWriter();
  body.text(origin.clusterId).uint53(origin.generation.number).text(origin.generation.id);
  body.text(origin.takenFrom).text(origin.version).uint53(origin.takenAtMs);
  const writer = new ByteWriter().raw(MAGIC).uint16(SAVED_FORMAT_VERSION).uint32(body.length).raw(body.view());
  return writer.uint32(crc32(writer.view())).toBuffer();
}

export interface SavedSnapshot {
  readonly origin: SavedOrigin;
  readonly header: SnapshotHeader;
  readonly fileBytes: number;
  /** Release 0.1.0 wrote the file. Only src/old-data/format-1 can read its state. */
  readonly isFormat1: boolean;
  /**
   * The state. Each chunk is verified before it is returned, and the end of the file after the last one. @throws
   * MalformedBytesError
   */
  readonly chunks: AsyncGenerator<Buffer, void, undefined>;
}

/**
 * @throws MalformedBytesError or UnknownSnapshotFormatError if the file is not a saved snapshot, damaged, or from a later build;
 * DiskError
 */
export async function readSavedSnapshot(file: Pick<DiskFile, 'size' | 'read'>): Promise<SavedSnapshot> {
  const fileBytes = await file.size();
  let offset = 0;
  const read = async (length: number): Promise<Buffer> => {
    const bytes = await file.read(offset, length);
    offset += bytes.length;
    return bytes;
  };
  const { origin, version } = await readOrigin(new ChecksummedReader(read, fileBytes));
  const reader = new ChecksummedReader(read, fileBytes - offset);
  const header = await readHeader(reader);
  return { origin, header, fileBytes, isFormat1: version === 1, chunks: readChunks(reader) };
}

async function readOrigin(reader: ChecksummedReader): Promise<{ readonly origin: SavedOrigin; readonly version: number }> {
  const prefix = new ByteReader(await reader.take(PREFIX_BYTES));
  if (!prefix.raw(MAGIC.length).equals(MAGIC)) throw new MalformedBytesError('the file is not a saved snapshot');
  const version = prefix.uint16();
  if (version !== SAVED_FORMAT_VERSION && version !== 1) {
    throw new MalformedBytesError(
      `unsupported snapshot file format ${version}; this version supports 1 to ${SAVED_FORMAT_VERSION}`,
    );
  }
  const length = prefix.uint32();
  if (length > ORIGIN_BYTES_MAX)
    throw new MalformedBytesError(`invalid length of the origin header: ${length} bytes (at most ${ORIGIN_BYTES_MAX})`);
  const body = new ByteReader(await reader.take(length));
  const expected = reader.checksum;
  if (new ByteReader(await reader.take(4)).uint32() !== expected) {
    throw new MalformedBytesError('the checksum of the origin header does not match');
  }
  const clusterId = parseClusterId(body.text());
  if (!clusterId) throw new MalformedBytesError('invalid cluster ID');
  const generation = { number: body.uint53(), id: body.text() };
  const origin = { clusterId, generation, takenFrom: body.text(), version: body.text(), takenAtMs: body.uint53() };
  body.end();
  return { origin, version };
}
