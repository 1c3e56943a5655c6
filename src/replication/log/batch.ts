/**
 * A batch contains what one sync makes durable, protected by one checksum (rule S11). Its header has the batch's number, X (all
 * batches up to X are synced), and the current term and vote. Its body is a list of records.
 *
 * The header's checksum covers the segment's salt and the body's checksum, so a batch is either valid as a whole or not. But if
 * only the body is torn, the header can still be trusted: its X then tells whether a damaged batch before it is corruption or a
 * torn tail.
 */
import { crc32 } from 'node:zlib';
import { readConfiguration, writeConfiguration } from '../consensus/configuration.ts';
import type { Entry, EntryKind, HardState, LogBase } from '../consensus/core.ts';
import { assertNever, present } from '../../base/assert.ts';
import { asBuffer, ByteReader, ByteWriter, MalformedBytesError } from '../../base/bytes.ts';
import { parseMemberId } from '../../base/ids.ts';
import type { MemberId } from '../../base/ids.ts';
import type { PeerRecord } from './types.ts';

export const BATCH_HEADER_BYTES = 56;
/** Batches start at multiples of this. */
export const BATCH_ALIGNMENT = 8;

const MARKER = Buffer.from('QRTB', 'latin1');
/** Larger payloads are written from their own buffer, without a copy. */
const COPY_BYTES_MAX = 4096;
/** Enough for a batch with one short command. */
const FIRST_CHUNK_BYTES = 1024;
const ID_BYTES = 8;
const KINDS: readonly EntryKind[] = ['noop', 'command', 'configuration'];

export type LogRecord =
  | { readonly type: 'base'; readonly base: LogBase }
  | { readonly type: 'truncate'; readonly from: number }
  /** Consecutive entries, at least one. */
  | { readonly type: 'entries'; readonly entries: readonly Entry[] }
  /** All entries up to this one are known to be committed, and come before this record. */
  | { readonly type: 'committed'; readonly through: number }
  | { readonly type: 'memory'; readonly peers: readonly PeerRecord[] };

const RECORD_BASE = 1;
const RECORD_TRUNCATE = 2;
const RECORD_ENTRIES = 3;
const RECORD_MEMORY = 4;
const RECORD_COMMITTED = 5;

/** Added to the kind of an entry that was accepted in a later term than its own. That term follows. */
const BALLOT_FLAG = 0x80;

export interface BatchHeader {
  readonly sequence: number;
  /** X in rule S11: all batches up to this one are durable. */
  readonly syncedThrough: number;
  readonly hardState: HardState;
}

export interface EncodedBatch {
  readonly chunks: readonly Uint8Array[];
  readonly bytes: number;
}

export type BatchReading =
  | { readonly type: 'batch'; readonly header: BatchHeader; readonly records: readonly LogRecord[]; readonly end: number }
  /** The header is valid, but its body is not. */
  | { readonly type: 'torn-body'; readonly header: BatchHeader }
  | { readonly type: 'none' };

/** Returns one record for each run of consecutive entries. */
export function recordEntries(entries: readonly Entry[]): LogRecord[] {
  const runs: Entry[][] = [];
  for (const entry of entries) {
    const run = runs.at(-1);
    if (run?.at(-1)?.index === entry.index - 1) run.push(entry);
    else runs.push([entry]);
  }
  return runs.map((run) => ({ type: 'entries', entries: run }));
}

/** The batches of a segment have the same salt. */
let lastSalt: { readonly bytes: Buffer | null; readonly checksum: number } = { bytes: null, checksum: 0 };

export function encodeBatch(salt: Buffer, header: BatchHeader, records: readonly LogRecord[]): EncodedBatch {
  // The header is written last, into the start of the first chunk. So a small batch is a single buffer.
  const body = new BodyWriter();
  body.small.zeros(BATCH_HEADER_BYTES);
  for (const record of records) writeRecord(body, record);
  const bodyLength = body.length - BATCH_HEADER_BYTES;
  const padding = alignUp(bodyLength) - bodyLength;
  body.small.zeros(padding);
  const chunks = body.finish();
  if (salt !== lastSalt.bytes) lastSalt = { bytes: salt, checksum: crc32(salt) };
  const saltChecksum = lastSalt.checksum;
  let bodyChecksum = saltChecksum;
  chunks.forEach((chunk, at) => {
    const part = chunk.subarray(at === 0 ? BATCH_HEADER_BYTES : 0, chunk.length - (at === chunks.length - 1 ? padding : 0));
    // zlib restarts the checksum if it gets a null pointer, which an empty buffer can have.
    if (part.length > 0) bodyChecksum = crc32(part, bodyChecksum);
  });
  const start = asBuffer(present(chunks[0], 'a batch has a header'));
  const fields = new ByteWriter(start).raw(MARKER).uint32(0).uint32(bodyChecksum).uint32(bodyLength);
  fields.uint53(header.sequence).uint53(header.syncedThrough).uint53(header.hardState.term);
  const { vote } = header.hardState;
  if (vote !== null) fields.hex(vote).boolean(true);
  fields.patchUint32(4, crc32(start.subarray(8, BATCH_HEADER_BYTES), saltChecksum));
  return { chunks, bytes: BATCH_HEADER_BYTES + bodyLength + padding };
}

/** Never throws, even on arbitrary bytes. */
export function readBatch(segment: Buffer, offset: number, salt: Buffer): BatchReading {
  const bodyAt = offset + BATCH_HEADER_BYTES;
  if (bodyAt > segment.length || !segment.subarray(offset, offset + 4).equals(MARKER)) return { type: 'none' };
  const saltChecksum = crc32(salt);
  if (segment.readUInt32LE(offset + 4) !== crc32(segment.subarray(offset + 8, bodyAt), saltChecksum)) return { type: 'none' };
  const reader = new ByteReader(segment, offset + 8);
  const bodyChecksum = reader.uint32();
  const bodyLength = reader.uint32();
  try {
    const header: BatchHeader = { sequence: reader.uint53(), syncedThrough: reader.uint53(), hardState: readHardState(reader) };
    if (bodyAt + bodyLength > segment.length) return { type: 'torn-body', header };
    const body = segment.subarray(bodyAt, bodyAt + bodyLength);
    if (crc32(body, saltChecksum) !== bodyChecksum) return { type: 'torn-body', header };
    return { type: 'batch', header, records: readRecords(body), end: bodyAt + alignUp(bodyLength) };
  } catch (error) {
    if (error instanceof MalformedBytesError) return { type: 'none' };
    throw error;
  }
}

/** Returns the valid headers between `offset` and the end of the segment, to see what follows a damaged part. */
export function findBatchHeaders(segment: Buffer, offset: number, salt: Buffer): BatchHeader[] {
  const found: BatchHeader[] = [];
  for (let at = segment.indexOf(MARKER, offset); at >= 0; at = segment.indexOf(MARKER, at + 1)) {
    if (at % BATCH_ALIGNMENT !== 0) continue;
    const reading = readBatch(segment, at, salt);
    if (reading.type !== 'none') found.push(reading.header);
  }
  return found;
}

function alignUp(length: number): number {
  return Math.ceil(length / BATCH_ALIGNMENT) * BATCH_ALIGNMENT;
}

function readHardState(reader: ByteReader): HardState {
  const term = reader.uint53();
  const id = readId(reader);
  return { term, vote: reader.boolean() ? id : null };
}

function readId(reader: ByteReader): MemberId {
  return present(parseMemberId(reader.raw(ID_BYTES).toString('hex')), 'eight bytes in hex are a member id');
}

/** Collects small values in one buffer; large payloads are passed on without a copy. */
class BodyWriter {
  readonly #chunks: Uint8Array[] = [];
  #writer = new ByteWriter(FIRST_CHUNK_BYTES);

  get length(): number {
    return this.#chunks.reduce((total, chunk) => total + chunk.length, this.#writer.length);
  }

  get small(): ByteWriter {
    return this.#writer;
  }

  payload(bytes: Uint8Array): void {
    this.#writer.uint32(bytes.length);
    if (bytes.length <= COPY_BYTES_MAX) {
      this.#writer.raw(bytes);
      return;
    }
    this.#chunks.push(this.#writer.view(), bytes);
    this.#writer = new ByteWriter();
  }

  finish(): Uint8Array[] {
    this.#chunks.push(this.#writer.view());
    return this.#chunks;
  }
}

function writeRecord(body: BodyWriter, record: LogRecord): void {
  switch (record.type) {
    case 'base':
      body.small.uint8(RECORD_BASE).uint53(record.base.index).uint53(record.base.term);
      writeConfiguration(body.small, record.base.configuration);
      return;
    case 'truncate':
      body.small.uint8(RECORD_TRUNCATE).uint53(record.from);
      return;
    case 'entries':
      writeEntries(body, record.entries);
      return;
    case 'committed':
      body.small.uint8(RECORD_COMMITTED).uint53(record.through);
      return;
    case 'memory':
      body.small.uint8(RECORD_MEMORY).uint32(record.peers.length);
      for (const { id, term, position } of record.peers) {
        body.small.hex(id).uint53(term).uint53(position.term).uint53(position.index);
      }
      return;
    default:
      assertNever(record);
  }
}

function writeEntries(body: BodyWriter, entries: readonly Entry[]): void {
  const first = present(entries[0], 'an entries record has at least one entry');
  body.small.uint8(RECORD_ENTRIES).uint53(first.index).uint32(entries.length);
  for (const { term, kind, payload, ballot } of entries) {
    body.small.uint53(term).uint8(KINDS.indexOf(kind) + (ballot === undefined ? 0 : BALLOT_FLAG));
    if (ballot !== undefined) body.small.uint53(ballot);
    body.payload(payload);
  }
}

/** @throws MalformedBytesError */
function readRecords(body: Buffer): LogRecord[] {
  const reader = new ByteReader(body);
  const records: LogRecord[] = [];
  while (reader.remaining > 0) records.push(readRecord(reader));
  return records;
}

function readRecord(reader: ByteReader): LogRecord {
  const type = reader.uint8();
  switch (type) {
    case RECORD_BASE:
      return { type: 'base', base: { index: reader.uint53(), term: reader.uint53(), configuration: readConfiguration(reader) } };
    case RECORD_TRUNCATE:
      return { type: 'truncate', from: reader.uint53() };
    case RECORD_ENTRIES:
      return { type: 'entries', entries: readEntries(reader) };
    case RECORD_COMMITTED:
      return { type: 'committed', through: reader.uint53() };
    case RECORD_MEMORY:
      return { type: 'memory', peers: readPeers(reader) };
    default:
      throw new MalformedBytesError(`record type ${type} is unknown`);
  }
}

function readEntries(reader: ByteReader): Entry[] {
  const first = reader.uint53();
  const count = reader.uint32();
  const entries: Entry[] = [];
  for (let position = 0; position < count; position += 1) {
    const term = reader.uint53();
    const code = reader.uint8();
    const kind = KINDS[code % BALLOT_FLAG];
    if (kind === undefined) throw new MalformedBytesError('an entry is of an unknown kind');
    const ballot = code >= BALLOT_FLAG ? { ballot: reader.uint53() } : {};
    // A copy, because a view would keep the whole segment in memory as long as the entry exists.
    entries.push({ index: first + position, term, kind, payload: Buffer.from(reader.bytes()), ...ballot });
  }
  return entries;
}

function readPeers(reader: ByteReader): PeerRecord[] {
  const count = reader.uint32();
  const peers: PeerRecord[] = [];
  for (let position = 0; position < count; position += 1) {
    const id = readId(reader);
    peers.push({ id, term: reader.uint53(), position: { term: reader.uint53(), index: reader.uint53() } });
  }
  return peers;
}
