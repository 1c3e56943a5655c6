/**
 * The header of a segment: 512 bytes with their own checksum. It contains the owner and the number of the segment, and where the
 * log ended when the segment was created. A segment gets its final name only after the header and the first batch are durable. So
 * neither can be torn in a file with a final name: any damage to them is corruption (rule S11).
 */
import { crc32 } from 'node:zlib';
import { assert } from '../../base/assert.ts';
import { ByteReader, ByteWriter, MalformedBytesError } from '../../base/bytes.ts';
import type { Generation } from '../../base/ids.ts';

export const SEGMENT_HEADER_BYTES = 512;
export const SEGMENT_SUFFIX = '.wal';
export const SALT_BYTES = 16;

const MAGIC = Buffer.from('QRT-WAL\0', 'latin1');
const CHECKSUM_AT = SEGMENT_HEADER_BYTES - 4;

export interface SegmentOwner {
  readonly clusterId: string;
  readonly generation: Generation;
  readonly memberId: string;
}

export interface SegmentHeader {
  /** Format version: the active feature level (rule S16). */
  readonly featureLevel: number;
  readonly owner: SegmentOwner;
  /** 1, 2, 3 …: the position among the segments, which is also in the file name. */
  readonly sequence: number;
  /** Number of the last batch before this segment. Its own first batch has the next number. */
  readonly follows: number;
  /**
   * Last index of the log when this segment was created. Without older segments, a snapshot must contain everything up to here.
   */
  readonly originIndex: number;
  /** Size of the file when it got its name. If the file is shorter now, its end is lost. */
  readonly allocatedBytes: number;
  /** Random, so that a batch is never accepted if it belongs to another segment or an earlier version of this one. */
  readonly salt: Buffer;
}

export type HeaderReading =
  | { readonly type: 'header'; readonly header: SegmentHeader }
  | { readonly type: 'unknown-format'; readonly featureLevel: number }
  | { readonly type: 'damaged'; readonly message: string };

export function segmentName(sequence: number): string {
  return String(sequence).padStart(12, '0') + SEGMENT_SUFFIX;
}

export function encodeSegmentHeader(header: SegmentHeader): Buffer {
  const { owner } = header;
  const writer = new ByteWriter(SEGMENT_HEADER_BYTES);
  writer.raw(MAGIC).uint16(header.featureLevel);
  writer.text(owner.clusterId).uint53(owner.generation.number).text(owner.generation.id).text(owner.memberId);
  writer.uint53(header.sequence).uint53(header.follows).uint53(header.originIndex).uint53(header.allocatedBytes);
  writer.raw(header.salt);
  assert(writer.length <= CHECKSUM_AT, 'a segment header fits into 512 bytes');
  writer.raw(Buffer.alloc(CHECKSUM_AT - writer.length));
  return writer.uint32(crc32(writer.view())).toBuffer();
}

/** Magic, version and checksum are at the same position in all formats, so that we can distinguish later formats from damage. */
export function readSegmentHeader(bytes: Buffer, levels: { readonly min: number; readonly max: number }): HeaderReading {
  if (bytes.length < SEGMENT_HEADER_BYTES) return { type: 'damaged', message: 'the file is shorter than a segment header' };
  const reader = new ByteReader(bytes.subarray(0, SEGMENT_HEADER_BYTES));
  if (!reader.raw(MAGIC.length).equals(MAGIC))
    return { type: 'damaged', message: 'the file does not start with a segment header' };
  if (bytes.readUInt32LE(CHECKSUM_AT) !== crc32(bytes.subarray(0, CHECKSUM_AT))) {
    return { type: 'damaged', message: "the checksum of the segment's header does not match" };
  }
  const featureLevel = reader.uint16();
  if (featureLevel < levels.min || featureLevel > levels.max) return { type: 'unknown-format', featureLevel };
  try {
    return { type: 'header', header: readFields(reader, featureLevel) };
  } catch (error) {
    if (error instanceof MalformedBytesError) return { type: 'damaged', message: error.message };
    throw error;
  }
}

function readFields(reader: ByteReader, featureLevel: number): SegmentHeader {
  const clusterId = reader.text();
  const generation = { number: reader.uint53(), id: reader.text() };
  const owner = { clusterId, generation, memberId: reader.text() };
  const [sequence, follows, originIndex, allocatedBytes] = [reader.uint53(), reader.uint53(), reader.uint53(), reader.uint53()];
  return { featureLevel, owner, sequence, follows, originIndex, allocatedBytes, salt: Buffer.from(reader.raw(SALT_BYTES)) };
}
