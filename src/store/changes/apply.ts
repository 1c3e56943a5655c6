/** Applies the changes that a leader has recorded (kinds.ts). Nothing here decides anything: no limit, no time, no command. */
import { ByteReader, MalformedBytesError } from '../../base/bytes.ts';
import { primarySiteFrom } from '../../base/primary-site.ts';
import { readReply } from '../../base/reply-codec.ts';
import { SPACE_NAMES } from '../../base/space.ts';
import type { Announcement, WaiterId } from '../announcement.ts';
import { decodeBatch } from '../batch-codec.ts';
import { Collection } from '../collection.ts';
import { collectionOf, storedValue, TYPES } from '../collections.ts';
import { DATABASES_MAX } from '../../base/databases.ts';
import { ElementTree } from '../element-tree.ts';
import type { Entry } from '../entry.ts';
import { Key } from '../key.ts';
import type { Keyspace } from '../keyspace.ts';
import { NotifiedEvents } from '../notifications.ts';
import type { ForwardedOutcome } from '../operation.ts';
import { SORT_KEYS } from '../../pages/slots.ts';
import { SCRIPT_KINDS } from '../scripts.ts';
import { setTimeBack } from '../set-time-back.ts';
import { ShardState } from '../shard/shard-state.ts';
import { StateHash } from '../state-hash.ts';
import { EMPTY_VALUE, writeIntoValue } from '../value.ts';
import type { Value } from '../value.ts';
import type { ChangeReader } from './bytes.ts';
import { ANNOUNCEMENTS, CHANGE, EDIT } from './kinds.ts';
import { LIBRARY_ELEMENTS } from '../pace.ts';
import { CURSOR_KEY_BYTES_MAX } from '../key-cursor.ts';
import { COMPACT_VALUE_BYTES_MAX } from '../limits.ts';
import { sweep } from '../sweeps.ts';
import { applyLoss, readLoss } from '../content/loss.ts';

/**
 * @param outcomes receives those of forwarded operations; null if nobody waits for them
 * @throws MalformedBytesError if the changes don't fit the keyspace, which is then unusable
 */
export function applyChanges(keyspace: Keyspace, reader: ChangeReader, outcomes: ForwardedOutcome[] | null): void {
  while (!reader.isAtEnd) {
    const kind = reader.byte();
    keyspace.pace.count(1);
    if (kind === CHANGE.nextRevision) keyspace.nextRevision();
    else if (kind === CHANGE.put) applyPut(keyspace, reader);
    else if (kind <= CHANGE.patch) {
      const key = readKey(reader);
      const deadlineMs = reader.byte() === 0 ? null : reader.number();
      keyspace.store(key, readValue(kind, keyspace, key, reader), deadlineMs);
    } else if (kind === CHANGE.outcome) readOutcome(reader, outcomes);
    else applyOther(kind, keyspace, reader);
    keyspace.settle();
  }
}

function readOutcome(reader: ChangeReader, outcomes: ForwardedOutcome[] | null): void {
  if (!outcomes) {
    reader.skip();
    reader.number();
    reader.skip();
    return;
  }
  const member = reader.textLike(outcomes.at(-1)?.member ?? '');
  const request = reader.number();
  const start = reader.skip();
  const end = reader.offset;
  outcomes.push({ member, request, reply: () => readReply(new ByteReader(reader.view(start, end))) });
}

/** Most changes store a short string, which goes from the entry to its page without any object. */
function applyPut(keyspace: Keyspace, reader: ChangeReader): void {
  const database = readDatabase(reader);
  const position = readPosition(reader);
  const keyStart = reader.skip();
  const keyEnd = reader.offset;
  const deadlineMs = reader.byte() === 0 ? null : reader.number();
  const type = known(TYPES[reader.byte()]);
  const start = reader.skip();
  const end = reader.offset;
  const isShort = type === 'string' && end - start <= COMPACT_VALUE_BYTES_MAX && keyEnd - keyStart <= CURSOR_KEY_BYTES_MAX;
  const at = isShort && keyspace.storesInPlace ? keyspace.cursorAt(database, position, reader.input, keyStart, keyEnd) : null;
  if (at?.isShortOrMissing) keyspace.storeShort(at, reader.input, start, end, deadlineMs);
  else {
    const value = known(storedValue(type, reader.view(start, end), keyspace.pages));
    keyspace.store(new Key(reader.view(keyStart, keyEnd), database, position), value, deadlineMs);
  }
}

function readValue(kind: number, keyspace: Keyspace, key: Key, reader: ChangeReader): Value {
  if (kind === CHANGE.putTrees) {
    const [type, header] = [known(TYPES[reader.byte()]), Buffer.from(reader.bytes())];
    const trees = Array.from({ length: reader.number() }, () => edit(ElementTree.temporary(keyspace.pages), reader, keyspace));
    return known(type === 'string' ? undefined : collectionOf(type, keyspace.pages, { packed: null, trees, header }));
  }
  const before = keyspace.held(key);
  if (kind === CHANGE.patch) {
    if (keyspace.mayLack?.(key.position) === true) known(before);
    let value = before?.type === 'string' ? before.string : EMPTY_VALUE;
    for (let left = reader.number(); left > 0; left -= 1)
      value = writeIntoValue(value, reader.number(), reader.bytes(), keyspace.pages);
    return value;
  }
  const collection = keyspace.changeable(collectionIn(before));
  if (kind === CHANGE.splice) {
    let packed = known(collection.packed);
    for (let left = reader.number(); left > 0; left -= 1)
      packed = packed.spliceBytes(reader.number(), reader.number(), reader.bytes());
    collection.packed = packed.withCount(reader.number());
  } else {
    collection.header = Buffer.from(reader.bytes());
    for (const tree of collection.trees) edit(tree, reader, keyspace, collection.type === 'list');
  }
  return collection;
}

function collectionIn(entry: Entry | undefined): Collection {
  const value = entry?.value;
  return known(value instanceof Collection ? value : undefined);
}

function edit(tree: ElementTree, reader: ChangeReader, { pace }: Keyspace, isSequence = false): ElementTree {
  for (let kind = reader.byte(); kind !== EDIT.end; kind = reader.byte()) {
    const place = reader.number();
    pace.count(1);
    if (kind === EDIT.set) tree.set(place, reader.bytes(), reader.bytes());
    else if (kind === EDIT.delete) tree.delete(place, reader.bytes());
    else if (kind === EDIT.insertAt) tree.insertAt(place, reader.bytes());
    else if (kind === EDIT.replaceAt) tree.replaceAt(place, reader.bytes());
    else if (kind === EDIT.deleteAt) tree.deleteAt(place);
    else if (kind === EDIT.deleteRange) deleteRange(tree, place, reader.number(), isSequence);
    else throw new MalformedBytesError(`unsupported edit ${kind}`);
  }
  return tree;
}

function deleteRange(tree: ElementTree, rank: number, count: number, isSequence: boolean): void {
  if (rank + count > tree.size) throw new MalformedBytesError('a change reaches beyond the end of a collection');
  tree.deleteRange(rank, count, isSequence);
}

function applyOther(kind: number, keyspace: Keyspace, reader: ChangeReader): void {
  switch (kind) {
    case CHANGE.remove:
    case CHANGE.expire:
    case CHANGE.evict:
      known(keyspace.discard(readKey(reader), kind) ?? keyspace.mayLack);
      if (kind === CHANGE.expire) keyspace.expiredKeys += 1;
      return;
    case CHANGE.move:
    case CHANGE.copy: {
      const [from, to] = [readKey(reader), readKey(reader)];
      keyspace.carry(kind === CHANGE.move ? 'move' : 'copy', from, to, known(keyspace.held(from)));
      return;
    }
    case CHANGE.flush:
      keyspace.removeAll(readDatabase(reader));
      return;
    case CHANGE.swap:
      keyspace.exchange(readDatabase(reader), readDatabase(reader));
      return;
    case CHANGE.touchMissing:
      keyspace.touchMissing();
      return;
    case CHANGE.putRow:
    case CHANGE.removeRow: {
      const [space, name, key] = [known(SPACE_NAMES[reader.number()]), reader.text(), reader.bytes()];
      const [table, value] = [keyspace.spaces.table(space, name), kind === CHANGE.putRow ? reader.bytes() : null];
      const { size } = table;
      if (value) table.set(key, value);
      else table.delete(key);
      if (table.size !== size) keyspace.noteRow(space, name, key, value);
      return;
    }
    case CHANGE.copyRow: {
      const space = known(SPACE_NAMES[reader.number()]);
      const from = { table: reader.text(), key: reader.bytes() };
      const to = { table: reader.text(), key: reader.bytes() };
      if (!keyspace.spaces.shareRow(space, from, to)) throw new MalformedBytesError('a change copies a row that does not exist');
      return;
    }
    case CHANGE.putScript: {
      const scriptKind = known(SCRIPT_KINDS[reader.byte()]);
      if (scriptKind === 'library') keyspace.pace.count(LIBRARY_ELEMENTS);
      if (!keyspace.scripts.restore(scriptKind, reader.bytes()))
        throw new MalformedBytesError('a library in the log cannot be loaded');
      return;
    }
    case CHANGE.removeScript:
      keyspace.scripts.drop(reader.text());
      return;
    case CHANGE.removeLibrary:
      keyspace.scripts.deleteLibrary(reader.text());
      return;
    case CHANGE.putWaiter: {
      const deadline = reader.number();
      const [operation] = decodeBatch(reader.bytes(), keyspace.catalog).operations;
      const { waiter, command } = known(operation?.type === 'blocking' ? operation : undefined);
      keyspace.waiters.add({ id: waiter, command: command.kept(), deadlineMs: deadline === 0 ? null : deadline - 1 });
      return;
    }
    case CHANGE.removeWaiter:
      keyspace.waiters.remove(known(keyspace.waiters.get(readWaiter(reader))));
      return;
    case CHANGE.notifiedEvents:
      keyspace.notifiedEvents = known(NotifiedEvents.parse(reader.text()));
      return;
    case CHANGE.eviction:
      keyspace.eviction = known(keyspace.eviction.with(reader.text()));
      return;
    case CHANGE.shard:
      keyspace.shard = ShardState.fromText(reader.text());
      return;
    case CHANGE.slotWrites: {
      const first = reader.number();
      keyspace.setSlotWrites(
        first,
        Array.from({ length: reader.number() }, () => reader.number()),
      );
      return;
    }
    case CHANGE.featureLevel:
      keyspace.featureLevel = reader.number();
      return;
    case CHANGE.primarySite:
      keyspace.primarySite = primarySiteFrom(reader.text());
      return;
    case CHANGE.clear:
      keyspace.clear();
      return;
    case CHANGE.resume:
      keyspace.resume(
        reader.number(),
        { term: reader.number(), count: reader.number() },
        new StateHash(reader.number(), reader.number()),
      );
      return;
    case CHANGE.setTimeBack:
      setTimeBack(keyspace, reader.number(), reader.number());
      return;
    case CHANGE.sweep:
      if (!sweep(keyspace, readKey(reader), reader.number()))
        throw new MalformedBytesError('a change sweeps a key that is not a large sorted set');
      return;
    case CHANGE.giveUp:
      applyLoss(keyspace, readLoss(readDatabase(reader), reader));
      return;
    case CHANGE.announce:
      keyspace.announce(readAnnouncement(reader));
      return;
    default:
      throw new MalformedBytesError(`unsupported change ${kind}`);
  }
}

export function readAnnouncement(reader: ChangeReader): Announcement {
  const type = known(ANNOUNCEMENTS[reader.byte()]);
  switch (type) {
    case 'event':
      return { type, database: reader.number(), event: reader.text(), key: reader.bytes() };
    case 'message':
      return { type, channel: reader.bytes(), message: reader.bytes(), isSharded: reader.byte() === 1 };
    case 'served':
      return { type, waiter: readWaiter(reader), reply: readReply(new ByteReader(reader.bytes())) };
    case 'forgotten':
      return { type, waiter: readWaiter(reader) };
    case 'check':
      return { type, text: reader.text() };
    case 'slots':
      return { type };
    case 'space':
      return { type, space: known(SPACE_NAMES[reader.byte()]) };
    case 'stream':
      return { type, database: reader.number(), key: reader.byte() === 1 ? reader.bytes() : null };
  }
}

function readKey(reader: ChangeReader): Key {
  const database = readDatabase(reader);
  const position = readPosition(reader);
  return new Key(reader.bytes(), database, position);
}

function readPosition(reader: ChangeReader): number {
  const position = reader.number();
  if (position >= SORT_KEYS) throw new MalformedBytesError(`a change has a key at ${position}, which is out of range`);
  return position;
}

function readDatabase(reader: ChangeReader): number {
  const database = reader.number();
  if (database >= DATABASES_MAX) throw new MalformedBytesError(`there is no database ${database}`);
  return database;
}

function readWaiter(reader: ChangeReader): WaiterId {
  return { member: reader.text(), process: reader.number(), request: reader.number() };
}

function known<Found>(found: Found | null | undefined): Found {
  if (found === undefined || found === null) throw new MalformedBytesError('a change refers to something that does not exist');
  return found;
}
