/** Applies the changes that a leader has recorded (kinds.ts). Nothing here decides anything: no limit, no time, no command. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import { primarySiteFrom } from '../../../base/primary-site.ts';
import { decodeBatch } from '../commands/batch-codec.ts';
import { Collection } from '../values/collection.ts';
import { collectionOf, storedValue } from '../values/collections.ts';
import { ElementTree } from '../values/element-tree.ts';
import type { Entry } from '../keys/entry.ts';
import type { Keyspace } from '../keyspace.ts';
import { NotifiedEvents } from '../listeners/notifications.ts';
import type { ForwardedOutcome } from '../commands/operation.ts';
import { setTimeBack } from '../expiry/set-time-back.ts';
import { ShardState } from '../shard/shard-state.ts';
import { EMPTY_VALUE, writeIntoValue } from '../values/value.ts';
import type { Value } from '../values/value.ts';
import type { ChangeReader } from './bytes.ts';
import { CHANGE, EDIT } from './kinds.ts';
import { LIBRARY_ELEMENTS } from '../budgets/pace.ts';
import { CURSOR_KEY_BYTES_MAX } from '../keys/key-cursor.ts';
import { COMPACT_VALUE_BYTES_MAX } from '../limits.ts';
import { sweep } from '../expiry/sweeps.ts';
import { applyLoss } from '../content/loss.ts';
import { decodeChange, decodeEdit, keyOfPut, known, skipEdits } from './decode.ts';
import type { Change, Put, Removal, RowName, ValueChange } from './decode.ts';
import { assertNever } from '../../../base/assert.ts';
import type { SpaceName } from '../../../base/space.ts';

/** For a keyspace that has only some of the keys: whether to apply a change. */
export type ChangeFilter = (change: Change) => boolean;

/**
 * @param outcomes receives those of forwarded operations; null if nobody waits for them
 * @throws MalformedBytesError if the changes don't fit the keyspace, which is then unusable
 */
export function applyChanges(
  keyspace: Keyspace,
  reader: ChangeReader,
  outcomes: ForwardedOutcome[] | null,
  admits?: ChangeFilter,
): void {
  while (!reader.isAtEnd) {
    const change = decodeChange(reader, outcomes);
    keyspace.pace.count(1);
    if (admits && !admits(change)) {
      if (!skipEdits(change, reader)) throw new MalformedBytesError('a change cannot be skipped');
    } else if (change.kind === 'nextRevision') keyspace.nextRevision();
    else if (change.kind === 'put') applyPut(keyspace, change, reader);
    else applyOther(keyspace, change, reader);
    keyspace.settle();
  }
}

/** Most changes store a short string, which goes from the entry to its page without any object. */
function applyPut(keyspace: Keyspace, put: Put, reader: ChangeReader): void {
  const { database, position, keyStart, keyEnd, deadlineMs, type, start, end, replaced } = put;
  if (replaced && keyspace.mayLeaveUnread(database, position, reader.input, keyStart, keyEnd)) {
    keyspace.storeUnread(keyOfPut(put, reader), replaced, valueOfPut(keyspace, put, reader), deadlineMs);
    return;
  }
  const isShort = type === 'string' && end - start <= COMPACT_VALUE_BYTES_MAX && keyEnd - keyStart <= CURSOR_KEY_BYTES_MAX;
  const at = isShort && keyspace.storesInPlace ? keyspace.cursorAt(database, position, reader.input, keyStart, keyEnd) : null;
  if (at?.isShortOrMissing) keyspace.storeShort(at, reader.input, start, end, deadlineMs);
  else keyspace.store(keyOfPut(put, reader), valueOfPut(keyspace, put, reader), deadlineMs);
}

function valueOfPut({ pages }: Keyspace, { type, start, end }: Put, reader: ChangeReader): Value {
  return known(storedValue(type, reader.view(start, end), pages));
}

function applyRemoval(keyspace: Keyspace, { kind, key, replaced }: Removal): void {
  if (replaced && keyspace.mayLeaveUnread(key.database, key.position, key.bytes))
    keyspace.discardUnread(key, replaced, CHANGE[kind]);
  else known(keyspace.discard(key, CHANGE[kind]) ?? keyspace.mayLack);
  if (kind === 'expire') keyspace.expiredKeys += 1;
}

function changedValue(keyspace: Keyspace, change: ValueChange, reader: ChangeReader): Value {
  const { key } = change;
  if (change.kind === 'putTrees') {
    const [type, header] = [change.type, Buffer.from(change.header)];
    const trees = Array.from({ length: change.treeCount }, () => edit(ElementTree.temporary(keyspace.pages), reader, keyspace));
    return known(type === 'string' ? undefined : collectionOf(type, keyspace.pages, { packed: null, trees, header }));
  }
  const before = keyspace.held(key);
  if (change.kind === 'patch') {
    if (keyspace.mayLack?.(key.position) === true) known(before);
    let value = before?.type === 'string' ? before.string : EMPTY_VALUE;
    for (const { offset, bytes } of change.patches) value = writeIntoValue(value, offset, bytes, keyspace.pages);
    return value;
  }
  const collection = keyspace.changeable(collectionIn(before));
  if (change.kind === 'splice') {
    let packed = known(collection.packed);
    for (const splice of change.splices) packed = packed.spliceBytes(...splice);
    collection.packed = packed.withCount(change.count);
  } else {
    collection.header = Buffer.from(change.header);
    for (const tree of collection.trees) edit(tree, reader, keyspace, collection.type === 'list');
  }
  return collection;
}

function collectionIn(entry: Entry | undefined): Collection {
  const value = entry?.value;
  return known(value instanceof Collection ? value : undefined);
}

function edit(tree: ElementTree, reader: ChangeReader, { pace }: Keyspace, isSequence = false): ElementTree {
  for (let next = decodeEdit(reader); next; next = decodeEdit(reader)) {
    const { code, place, key, value, count } = next;
    pace.count(1);
    if (code === EDIT.set) tree.set(place, key, value);
    else if (code === EDIT.delete) tree.delete(place, key);
    else if (code === EDIT.insertAt) tree.insertAt(place, value);
    else if (code === EDIT.replaceAt) tree.replaceAt(place, value);
    else if (code === EDIT.deleteAt) tree.deleteAt(place);
    else deleteRange(tree, place, count, isSequence);
  }
  return tree;
}

function deleteRange(tree: ElementTree, rank: number, count: number, isSequence: boolean): void {
  if (rank + count > tree.size) throw new MalformedBytesError('a change reaches beyond the end of a collection');
  tree.deleteRange(rank, count, isSequence);
}

function applyOther(keyspace: Keyspace, change: Exclude<Change, Put>, reader: ChangeReader): void {
  switch (change.kind) {
    case 'putTrees':
    case 'editTrees':
    case 'patch':
    case 'splice':
      keyspace.store(change.key, changedValue(keyspace, change, reader), change.deadlineMs);
      return;
    case 'remove':
    case 'expire':
    case 'evict':
      applyRemoval(keyspace, change);
      return;
    case 'move':
    case 'copy':
      keyspace.carry(change.kind, change.from, change.to, known(keyspace.held(change.from)));
      return;
    case 'flush':
      keyspace.removeAll(change.database);
      return;
    case 'swap':
      keyspace.exchange(change.first, change.second);
      return;
    case 'touchMissing':
      keyspace.touchMissing();
      return;
    case 'row':
      applyRow(keyspace, change.space, change.row, change.value);
      return;
    case 'copyRow':
      if (!keyspace.spaces.shareRow(change.space, change.from, change.to))
        throw new MalformedBytesError('a change copies a row that does not exist');
      return;
    case 'putScript':
      if (change.scriptKind === 'library') keyspace.pace.count(LIBRARY_ELEMENTS);
      if (!keyspace.scripts.restore(change.scriptKind, change.source))
        throw new MalformedBytesError('a library in the log cannot be loaded');
      return;
    case 'removeScript':
      keyspace.scripts.drop(change.text);
      return;
    case 'removeLibrary':
      keyspace.scripts.deleteLibrary(change.text);
      return;
    case 'putWaiter':
      addWaiter(keyspace, change.batch, change.deadline);
      return;
    case 'removeWaiter':
      keyspace.waiters.remove(known(keyspace.waiters.get(change.waiter)));
      return;
    case 'notifiedEvents':
      keyspace.notifiedEvents = known(NotifiedEvents.parse(change.text));
      return;
    case 'eviction':
      keyspace.eviction = known(keyspace.eviction.with(change.text));
      return;
    case 'shard':
      keyspace.shard = ShardState.fromText(change.text);
      return;
    case 'slotWrites':
      keyspace.setSlotWrites(change.first, change.counts);
      return;
    case 'featureLevel':
      keyspace.featureLevel = change.level;
      return;
    case 'primarySite':
      keyspace.primarySite = primarySiteFrom(change.text);
      return;
    case 'clear':
      keyspace.clear();
      return;
    case 'resume':
      keyspace.resume(change.timeMs, change.link, change.hash);
      return;
    case 'setTimeBack':
      setTimeBack(keyspace, change.timeMs, change.caughtUpMs);
      return;
    case 'sweep':
      if (!sweep(keyspace, change.key, change.count))
        throw new MalformedBytesError('a change sweeps a key that is not a large sorted set');
      return;
    case 'giveUp':
      applyLoss(keyspace, change.loss);
      return;
    case 'announce':
      keyspace.announce(change.announcement);
      return;
    case 'nextRevision':
    case 'outcome':
      return;
    default:
      assertNever(change);
  }
}

function applyRow(keyspace: Keyspace, space: SpaceName, { table: name, key }: RowName, value: Buffer | null): void {
  const table = keyspace.spaces.table(space, name);
  const { size } = table;
  if (value) table.set(key, value);
  else table.delete(key);
  if (table.size !== size) keyspace.noteRow(space, name, key, value);
}

function addWaiter(keyspace: Keyspace, batch: Buffer, deadline: number): void {
  const [operation] = decodeBatch(batch, keyspace.catalog).operations;
  const { waiter, command } = known(operation?.type === 'blocking' ? operation : undefined);
  keyspace.waiters.add({ id: waiter, command: command.kept(), deadlineMs: deadline === 0 ? null : deadline - 1 });
}
