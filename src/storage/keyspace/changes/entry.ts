/**
 * Log entries of format 3. One begins with its time and its place in the chain of such entries, and its changes follow. An entry that is
 * too long for the log is split into parts, and takes effect with the last one.
 */
import { crc32 } from 'node:zlib';
import { asBuffer, MalformedBytesError } from '../../../base/bytes.ts';
import type { Keyspace } from '../keyspace.ts';
import type { ForwardedOutcome } from '../commands/operation.ts';
import { INTEGER_BYTES, readInteger, writeInteger } from '../../pages/record.ts';
import { applyChanges } from './apply.ts';
import type { ChangeFilter } from './apply.ts';
import { ChangeReader, ChangeWriter } from './bytes.ts';
import { BYTES_PER_ELEMENT } from '../budgets/pace.ts';
import { allocatePayload } from '../../../base/entry-memory.ts';
import { willAllocate } from '../../../base/memory/allocations.ts';

/** The first byte of a payload. Lower ones are batches of commands (batch-codec.ts). */
const WHOLE = 5;
const PART = 6;

/** The first byte, then the checksum and the length of the whole entry, and the offset of the part. */
const PART_HEADER_BYTES = 1 + 4 + INTEGER_BYTES + INTEGER_BYTES;

/**
 * Identifies the last entry of changes that took effect. Each entry names the one on whose state it was computed, because Multi-Paxos can
 * drop an entry and keep the next one (rule S27).
 */
export interface ChainLink {
  readonly term: number;
  /** How many such entries there have been. */
  readonly count: number;
}

export const NO_LINK: ChainLink = { term: 0, count: 0 };

export function holdsChanges(payload: Uint8Array): boolean {
  return payload[0] === WHOLE || payload[0] === PART;
}

export function isPart(payload: Uint8Array): boolean {
  return payload[0] === PART;
}

/** Ends the entry whose changes the keyspace already has. Returns its payloads for the log. */
export function sealEntry(keyspace: Keyspace, term: number, changes: ChangeWriter, payloadBytesMax: number): Buffer[] {
  const { nowMs, link } = keyspace;
  header.clear();
  header.byte(WHOLE).number(nowMs).number(term).number(link.term).number(link.count);
  const totalBytes = header.length + changes.length;
  keyspace.pace.count(Math.floor(totalBytes / BYTES_PER_ELEMENT));
  if (totalBytes <= payloadBytesMax) {
    const whole = allocatePayload(totalBytes);
    changes.copyTo(whole, header.copyTo(whole, 0));
    endEntry(keyspace, term, crc32(whole));
    return [whole];
  }
  willAllocate(totalBytes);
  const pieces = [...header.pieces(), ...changes.pieces()];
  const checksum = pieces.reduce((sum, piece) => crc32(piece, sum), 0);
  endEntry(keyspace, term, checksum);
  return partsOf(pieces, checksum, totalBytes, payloadBytesMax);
}

const header = new ChangeWriter();

function partsOf(pieces: readonly Buffer[], checksum: number, totalBytes: number, payloadBytesMax: number): Buffer[] {
  const payloads: Buffer[] = [];
  let payload: Buffer = Buffer.alloc(0);
  let filled = 0;
  let offset = 0;
  for (const piece of pieces) {
    for (let at = 0; at < piece.length;) {
      if (filled === payload.length) {
        payloads.push((payload = allocatePayload(PART_HEADER_BYTES + Math.min(payloadBytesMax, totalBytes - offset))));
        filled = writePartHeader(payload, checksum, totalBytes, offset);
      }
      const copied = piece.copy(payload, filled, at);
      at += copied;
      filled += copied;
      offset += copied;
    }
  }
  return payloads;
}

function writePartHeader(payload: Buffer, checksum: number, totalBytes: number, offset: number): number {
  payload[0] = PART;
  return writeInteger(payload, writeInteger(payload, payload.writeUInt32LE(checksum, 1), totalBytes), offset);
}

/**
 * Applies a whole entry, unless its predecessor didn't take effect.
 *
 * @throws MalformedBytesError
 */
export function applyEntry(
  keyspace: Keyspace,
  index: number,
  entry: Buffer,
  outcomes: ForwardedOutcome[] | null,
  admits?: ChangeFilter,
): void {
  const reader = new ChangeReader(entry);
  if (reader.byte() !== WHOLE) throw new MalformedBytesError('the parts of an entry contain no changes');
  const timeMs = reader.number();
  const term = reader.number();
  const afterTerm = reader.number();
  const afterCount = reader.number();
  const { link } = keyspace;
  if (afterTerm !== link.term || afterCount !== link.count) return;
  keyspace.pace.count(Math.floor(entry.length / BYTES_PER_ELEMENT));
  keyspace.index = index;
  keyspace.advanceTime(timeMs);
  applyChanges(keyspace, reader, outcomes, admits);
  keyspace.waiters.forgetChanges();
  // The last entry of a copy sets the link and the hash itself.
  if (keyspace.link === link) endEntry(keyspace, term, crc32(entry));
}

/** A reader at the first change; null unless the payload is a whole entry of changes. @throws MalformedBytesError */
export function changesOf(payload: Uint8Array): ChangeReader | null {
  if (payload[0] !== WHOLE) return null;
  const reader = new ChangeReader(asBuffer(payload));
  reader.byte();
  for (let left = HEADER_NUMBERS; left > 0; left -= 1) reader.number();
  return reader;
}

/** The log time of a whole entry of changes; 0 for any other payload. */
export function timeOf(payload: Uint8Array): number {
  return payload[0] === WHOLE ? new ChangeReader(asBuffer(payload).subarray(1)).number() : 0;
}

/** The time, the term, and the link. */
const HEADER_NUMBERS = 4;

/** The state hash covers the changes, and the number of keys that they leave (rule S15). */
function endEntry(keyspace: Keyspace, term: number, checksum: number): void {
  keyspace.link = { term, count: keyspace.link.count + 1 };
  keyspace.hash.add(checksum);
  keyspace.hash.add(keyspace.size);
}

/**
 * Adds a part to those that were applied before it. Parts that it doesn't continue belong to an entry that was never finished.
 *
 * @returns the parts of the entry so far; none if its start is missing
 */
export function withPart(parts: Buffer[], part: Buffer): Buffer[] {
  if (part.length <= PART_HEADER_BYTES) throw new MalformedBytesError('a part of an entry is empty');
  const last = parts.at(-1);
  if (offsetOf(part) === 0) return [part];
  if (!last || last.readUInt32LE(1) !== part.readUInt32LE(1) || endOf(last) !== offsetOf(part)) return [];
  parts.push(part);
  return parts;
}

/** Returns the whole entry, and empties the list; null if parts are still missing. */
export function joinParts(parts: Buffer[]): Buffer | null {
  const last = parts.at(-1);
  if (!last || endOf(last) !== readInteger(last, 1 + 4)) return null;
  willAllocate(endOf(last));
  const entry = Buffer.allocUnsafeSlow(endOf(last));
  for (let part = parts.pop(); part; part = parts.pop()) part.copy(entry, offsetOf(part), PART_HEADER_BYTES);
  return entry;
}

function offsetOf(part: Buffer): number {
  return readInteger(part, 1 + 4 + INTEGER_BYTES);
}

function endOf(part: Buffer): number {
  return offsetOf(part) + part.length - PART_HEADER_BYTES;
}
