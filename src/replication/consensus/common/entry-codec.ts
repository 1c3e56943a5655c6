/** Log entries in messages between members. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import type { ByteReader, ByteWriter } from '../../../base/bytes.ts';
import { decodeConfiguration } from '../configuration.ts';
import type { Entry, EntryKind, LogPosition } from '../core.ts';
import { allocatePayload } from '../../../base/entry-memory.ts';

const entryKinds: readonly EntryKind[] = ['noop', 'command', 'configuration'];
/** The smallest entry: term, kind and payload length. */
const ENTRY_BYTES_MIN = 8 + 1 + 4;

/** The index is not written, because it follows from the other fields of the message. */
export function writeEntry(writer: ByteWriter, { term, kind, payload }: Entry): void {
  writer.uint53(term).uint8(entryKinds.indexOf(kind)).bytes(payload);
}

/** @throws MalformedBytesError */
export function readEntry(reader: ByteReader, index: number): Entry {
  const term = reader.uint53();
  const kindCode = reader.uint8();
  const kind = entryKinds[kindCode];
  if (!kind) throw new MalformedBytesError(`unsupported entry kind ${kindCode}`);
  const length = reader.uint32();
  if (length > reader.remaining) throw new MalformedBytesError(`an entry of ${length} bytes does not fit into the message`);
  const payload = allocatePayload(length);
  reader.copyTo(payload);
  if (kind === 'configuration' && decodeConfiguration(payload).index !== index)
    throw new MalformedBytesError('a configuration entry contains the wrong index');
  return { index, term, kind, payload };
}

/** @throws MalformedBytesError */
export function readMany(reader: ByteReader, read: (position: number) => Entry): Entry[] {
  const count = reader.uint32();
  // Check the count before allocating memory for the entries: it may be wrong or hostile.
  if (count * ENTRY_BYTES_MIN > reader.remaining) throw new MalformedBytesError(`${count} entries do not fit into the message`);
  const entries: Entry[] = [];
  while (entries.length < count) entries.push(read(entries.length));
  return entries;
}

export function writePosition(writer: ByteWriter, { term, index }: LogPosition): void {
  writer.uint53(term).uint53(index);
}

export function readPosition(reader: ByteReader): LogPosition {
  return { term: reader.uint53(), index: reader.uint53() };
}

export function writeEntries(writer: ByteWriter, entries: readonly Entry[]): void {
  writer.uint32(entries.length);
  for (const entry of entries) writeEntry(writer, entry);
}

/**
 * Reads consecutive entries of a log without gaps. Their terms never decrease, and are at most `termMax`.
 *
 * @throws MalformedBytesError
 */
export function readEntriesAfter(reader: ByteReader, previous: LogPosition, termMax: number): Entry[] {
  let before = previous;
  const entries = readMany(reader, () => {
    const entry = readEntry(reader, before.index + 1);
    if (entry.term < before.term) throw new MalformedBytesError('the terms of the entries are out of order');
    before = entry;
    return entry;
  });
  if (before.term > termMax) throw new MalformedBytesError('an entry has a later term than its message');
  return entries;
}
