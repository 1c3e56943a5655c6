/**
 * Decodes the states and log entries of data format 1, which release 0.1.0 wrote. It had only strings, in one database. The files
 * around them (segments and snapshots) have the same format as today.
 */
import { Command, fitsArity } from '../../storage/keyspace/commands/command.ts';
import { commandTable } from '../../interfaces/redis/command-table.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import { Key } from '../../storage/keyspace/keys/key.ts';
import { KEY_BYTES_MAX } from '../../storage/keyspace/budgets/old-limits.ts';
import { VALUE_BYTES_MAX } from '../format-2/limits.ts';
import type { Tombstone } from '../../storage/keyspace/keys/tombstones.ts';
import { ByteReader, MalformedBytesError } from '../../base/bytes.ts';
import { Format1Keyspace } from './keyspace.ts';
import type { Batch, Step } from './keyspace.ts';

const STATE_HEADER_BYTES = 53;
const TOMBSTONE_BYTES = 16;
const KEY_HEADER_BYTES = 24;

const COMMAND = 1;
const TRANSACTION = 2;
const TICK = 3;

/** @param watched see `Format1Keyspace`. @throws MalformedBytesError */
export async function readState(
  catalog: Catalog,
  chunks: AsyncIterator<Buffer>,
  watched: readonly Key[] = [],
): Promise<Format1Keyspace> {
  let unread: Buffer = Buffer.alloc(0);
  const take = async (length: number): Promise<ByteReader> => {
    const pieces = [unread];
    for (let bytes = unread.length; bytes < length;) {
      const next = await chunks.next();
      if (next.done === true) throw new MalformedBytesError('unexpected end of the data');
      pieces.push(next.value);
      bytes += next.value.length;
    }
    const joined = pieces.length === 1 ? unread : Buffer.concat(pieces);
    unread = joined.subarray(length);
    return new ByteReader(joined.subarray(0, length));
  };
  const takeTombstones = async (count: number): Promise<Tombstone[]> => {
    const reader = await take(count * TOMBSTONE_BYTES);
    return Array.from({ length: count }, () => ({ position: reader.uint53(), revision: reader.uint53() }));
  };

  const header = readVersion(await take(STATE_HEADER_BYTES));
  const [timeMs, index] = [header.uint53(), header.uint53()];
  // The feature level, which was always 1, and the state hash.
  header.skip(12);
  const [floor, youngCount, oldCount, keys] = [header.uint53(), header.uint32(), header.uint32(), header.uint53()];
  const keyspace = new Format1Keyspace(catalog, watched);
  keyspace.deleted.restore(floor, await takeTombstones(youngCount), await takeTombstones(oldCount));
  if (index > 0) {
    keyspace.beginCommands(index);
    keyspace.advanceTime(timeMs);
  }
  for (let left = keys; left > 0; left -= 1) {
    const item = await take(KEY_HEADER_BYTES);
    const [deadlineMs, touch, keyBytes, valueBytes] = [item.uint53(), item.uint53(), item.uint32(), item.uint32()];
    if (keyBytes > KEY_BYTES_MAX || valueBytes > VALUE_BYTES_MAX) throw new MalformedBytesError('a key or value is too long');
    const body = await take(keyBytes + valueBytes);
    keyspace.restoreString(new Key(body.raw(keyBytes)), body.raw(valueBytes), deadlineMs === 0 ? null : deadlineMs, touch);
  }
  // Reading to the end also verifies the checksum of the file.
  if (unread.length > 0 || (await chunks.next()).done !== true) throw new MalformedBytesError('bytes follow a state');
  return keyspace;
}

/** @throws MalformedBytesError */
export function readBatch(payload: Uint8Array): Batch {
  const reader = readVersion(new ByteReader(payload));
  const timeMs = reader.uint53();
  const steps = readList(reader, readStep);
  reader.end();
  return { timeMs, hasTick: steps.includes(null), steps: steps.filter((step) => step !== null) };
}

function readVersion(reader: ByteReader): ByteReader {
  const version = reader.uint8();
  if (version !== 1) throw new MalformedBytesError(`expected data format 1 (got ${version})`);
  return reader;
}

/** Null for a tick. */
function readStep(reader: ByteReader): Step | null {
  const type = reader.uint8();
  if (type === TICK) return null;
  if (type === COMMAND) return { watches: [], commands: [readCommand(reader)] };
  if (type !== TRANSACTION) throw new MalformedBytesError(`unsupported operation ${type}`);
  const watches = readList(reader, () => ({ modRevision: reader.uint53(), key: new Key(reader.bytes()) }));
  return { watches, commands: readList(reader, readCommand) };
}

function readCommand(reader: ByteReader): Command {
  const words = readList(reader, () => reader.bytes());
  const name = words[0]?.toString('latin1').toLowerCase() ?? '';
  const definition = commandTable.get(name);
  if (!definition || !fitsArity(definition.arity, words.length)) throw new MalformedBytesError(`invalid command '${name}'`);
  return Command.arrived(definition, words);
}

function readList<Item>(reader: ByteReader, readItem: (reader: ByteReader) => Item): Item[] {
  const items: Item[] = [];
  for (let left = reader.uint32(); left > 0; left -= 1) items.push(readItem(reader));
  return items;
}
