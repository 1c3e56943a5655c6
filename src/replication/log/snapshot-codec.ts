/**
 * The format of a snapshot file. It starts with a magic number, the format version (the active feature level, rule S16) and the
 * length of the header, followed by the header and its checksum. Then come the chunks, each with a length and a checksum. The
 * file ends with a chunk of length 0 and a trailer: the number of chunks and bytes, and a checksum of everything before it.
 */
import { crc32 } from 'node:zlib';
import { readConfiguration, writeConfiguration } from '../consensus/configuration.ts';
import { assert } from '../../base/assert.ts';
import { ByteReader, ByteWriter, MalformedBytesError } from '../../base/bytes.ts';
import { FEATURE_LEVEL_MAX, FEATURE_LEVEL_MIN } from '../../base/build.ts';
import { joinedCrc32 } from '../../base/joined-crc32.ts';
import type { SnapshotHeader } from './types.ts';

/** Chunk boundaries are preserved: a reader gets the same chunks that were written. */
export const SNAPSHOT_CHUNK_BYTES_MAX = 64 * 1024 * 1024;
export const SNAPSHOT_HEADER_BYTES_MAX = 1024 * 1024;

const MAGIC = Buffer.from('QRT-SNAP', 'latin1');
export const PREFIX_BYTES = MAGIC.length + 2 + 4;
export const CHUNK_PREFIX_BYTES = 8;
export const TRAILER_BYTES = 4 + 8 + 8 + 4;

/** Reads the next bytes of a file. */
export type ReadExactly = (length: number) => Promise<Buffer>;

function encodeHeader(header: SnapshotHeader): Buffer {
  const body = new ByteWriter();
  body.uint53(header.base.index).uint53(header.base.term);
  writeConfiguration(body, header.base.configuration);
  const writer = new ByteWriter();
  writer.raw(MAGIC).uint16(header.featureLevel).uint32(body.length).raw(body.view());
  writer.uint32(crc32(writer.view()));
  return writer.toBuffer();
}

function encodeChunkPrefix(chunk: Uint8Array, checksum: number): Buffer {
  assert(chunk.length > 0 && chunk.length <= SNAPSHOT_CHUNK_BYTES_MAX, 'a snapshot chunk has 1 byte to SNAPSHOT_CHUNK_BYTES_MAX');
  return new ByteWriter(CHUNK_PREFIX_BYTES).uint32(chunk.length).uint32(checksum).toBuffer();
}

/** @param checksum of all bytes before the trailer */
function encodeTrailer(chunkCount: number, bodyBytes: number, checksum: number): Buffer {
  const writer = new ByteWriter(TRAILER_BYTES).uint32(0).uint53(chunkCount).uint53(bodyBytes);
  return writer.uint32(crc32(writer.view(), checksum)).toBuffer();
}

/** Yields the complete file in chunks. Empty chunks are omitted. A chunk is passed on without a copy, after its prefix. */
export async function* encodeSnapshot(
  header: SnapshotHeader,
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const head = encodeHeader(header);
  let checksum = crc32(head);
  let chunkCount = 0;
  let bodyBytes = 0;
  yield head;
  for await (const chunk of chunks) {
    if (chunk.length === 0) continue;
    const own = crc32(chunk);
    const prefix = encodeChunkPrefix(chunk, own);
    checksum = joinedCrc32(crc32(prefix, checksum), own, chunk.length);
    chunkCount += 1;
    bodyBytes += chunk.length;
    yield prefix;
    yield chunk;
  }
  yield encodeTrailer(chunkCount, bodyBytes, checksum);
}

/** Reads a file in order, and calculates the checksum of everything read so far. */
export class ChecksummedReader {
  /** Of the bytes that were taken last. */
  lastChecksum = 0;
  #checksum = 0;
  #taken = 0;
  readonly #read: ReadExactly;
  readonly #totalBytes: number;

  constructor(read: ReadExactly, totalBytes: number) {
    this.#read = read;
    this.#totalBytes = totalBytes;
  }

  get checksum(): number {
    return this.#checksum;
  }

  get remaining(): number {
    return this.#totalBytes - this.#taken;
  }

  async take(length: number): Promise<Buffer> {
    // Checked before memory is allocated, because a damaged length can have any value.
    if (length > this.remaining)
      throw new MalformedBytesError(`expected ${length} more bytes, but only ${this.remaining} are left`);
    const bytes = await this.#read(length);
    if (bytes.length !== length) throw new MalformedBytesError('unexpected end of file');
    this.lastChecksum = crc32(bytes);
    this.#checksum = joinedCrc32(this.#checksum, this.lastChecksum, length);
    this.#taken += length;
    return bytes;
  }
}

/** @throws MalformedBytesError, UnknownSnapshotFormatError */
export async function readHeader(reader: ChecksummedReader): Promise<SnapshotHeader> {
  const prefix = new ByteReader(await reader.take(PREFIX_BYTES));
  if (!prefix.raw(MAGIC.length).equals(MAGIC)) throw new MalformedBytesError('not a snapshot file');
  const featureLevel = prefix.uint16();
  if (featureLevel < FEATURE_LEVEL_MIN || featureLevel > FEATURE_LEVEL_MAX) throw new UnknownSnapshotFormatError(featureLevel);
  const length = prefix.uint32();
  if (length > SNAPSHOT_HEADER_BYTES_MAX)
    throw new MalformedBytesError(`invalid header length: ${length} bytes (at most ${SNAPSHOT_HEADER_BYTES_MAX})`);
  const body = new ByteReader(await reader.take(length));
  const expected = reader.checksum;
  if (new ByteReader(await reader.take(4)).uint32() !== expected)
    throw new MalformedBytesError("the header's checksum does not match");
  const base = { index: body.uint53(), term: body.uint53(), configuration: readConfiguration(body) };
  body.end();
  return { base, featureLevel };
}

/** Returns the chunks, each after verifying it, then verifies the trailer. @throws MalformedBytesError */
export async function* readChunks(reader: ChecksummedReader): AsyncGenerator<Buffer, void, undefined> {
  let chunkCount = 0;
  let bodyBytes = 0;
  for (;;) {
    const length = new ByteReader(await reader.take(4)).uint32();
    if (length === 0) break;
    if (length > SNAPSHOT_CHUNK_BYTES_MAX)
      throw new MalformedBytesError(`invalid chunk length: ${length} bytes (at most ${SNAPSHOT_CHUNK_BYTES_MAX})`);
    const checksum = new ByteReader(await reader.take(4)).uint32();
    const chunk = await reader.take(length);
    if (reader.lastChecksum !== checksum) throw new MalformedBytesError(`the checksum of chunk ${chunkCount} does not match`);
    chunkCount += 1;
    bodyBytes += length;
    yield chunk;
  }
  const counts = new ByteReader(await reader.take(16));
  if (counts.uint53() !== chunkCount || counts.uint53() !== bodyBytes) throw new MalformedBytesError('chunks are missing');
  const expected = reader.checksum;
  if (new ByteReader(await reader.take(4)).uint32() !== expected)
    throw new MalformedBytesError('the checksum of the file does not match');
  // The length of a stream is not known.
  if (reader.remaining !== 0 && reader.remaining !== Infinity)
    throw new MalformedBytesError(`${reader.remaining} unexpected bytes at the end`);
}

export class UnknownSnapshotFormatError extends Error {
  override readonly name = 'UnknownSnapshotFormatError';
  readonly code = 'UNKNOWN_SNAPSHOT_FORMAT';

  constructor(featureLevel: number) {
    super(`unsupported snapshot format ${featureLevel}; this version supports ${FEATURE_LEVEL_MIN} to ${FEATURE_LEVEL_MAX}`);
  }
}
