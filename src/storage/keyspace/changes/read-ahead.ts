/** Looks up what an entry is going to change, so that its pages are loaded together before it is applied. */
import { readValue, readRemoved, readSwept, readWritten } from '../keys/lookups.ts';
import { changesOf, isPart, joinParts, withPart } from './entry.ts';
import type { Key } from '../keys/key.ts';
import { orderOf } from '../expiry/deadlines.ts';
import { decodeChange, decodeEdit, keyOfPut, skipEdits } from './decode.ts';
import type { ChangeReader } from './bytes.ts';
import { MalformedBytesError } from '../../../base/bytes.ts';
import type { Keyspace } from '../keyspace.ts';
import { EDIT } from './kinds.ts';
import type { Edit } from './decode.ts';
import type { ElementTree } from '../values/element-tree.ts';
import { unlessDamaged } from '../../pages/page-file.ts';

/** Searching a long entry needs a copy of it. A longer one mostly brings its own data. */
const JOINED_PARTS_MAX = 8;

export function searchEntry(keyspace: Keyspace, payload: Buffer): void {
  const { parts } = keyspace;
  try {
    const entry = isPart(payload) && parts.length < JOINED_PARTS_MAX ? joinParts(withPart([...parts], payload)) : payload;
    const reader = entry && changesOf(entry);
    if (reader) while (!reader.isAtEnd && searchChange(keyspace, reader));
  } catch (error) {
    // Applying the entry reports that.
    if (!(error instanceof MalformedBytesError)) throw error;
  }
}

/** False if the end of the change is unknown. */
function searchChange(keyspace: Keyspace, reader: ChangeReader): boolean {
  const { readAhead } = keyspace;
  const change = decodeChange(reader, null);
  if ('deadlineMs' in change) {
    const [key, deadlineMs] = [change.kind === 'put' ? keyOfPut(change, reader) : change.key, change.deadlineMs];
    const replaced = change.kind === 'put' ? change.replaced : null;
    readAhead.has(() => readWritten(keyspace, key, replaced));
    if (deadlineMs !== null)
      readAhead.has(() => keyspace.databaseAt(key.database).deadlines.tree.locate(orderOf(deadlineMs), key.bytes));
  }
  switch (change.kind) {
    case 'putTrees':
      return skipEdits(change, reader);
    case 'editTrees':
      return searchEdits(keyspace, change.key, reader);
    case 'splice':
    case 'patch':
      readAhead.has(() => readValue(keyspace, change.key, true));
      break;
    case 'remove':
    case 'expire':
    case 'evict':
      readAhead.has(() => readRemoved(keyspace, change.key, change.replaced));
      break;
    case 'move':
    case 'copy':
      for (const key of [change.from, change.to]) readAhead.hasKey(key, true);
      break;
    case 'sweep':
      readAhead.has(() => readSwept(keyspace, change.key, change.count));
      break;
    case 'row':
    case 'copyRow':
      for (const { table, key } of change.kind === 'row' ? [change.row] : [change.from, change.to])
        readAhead.has(() => keyspace.spaces.table(change.space, table).has(key));
      break;
    default:
  }
  return true;
}

/** Only the collection knows how many trees follow, so this fails if its key is cold, or isn't stored yet. */
function searchEdits(keyspace: Keyspace, key: Key, reader: ChangeReader): boolean {
  const { readAhead } = keyspace;
  // A lookup may run much later, when the tidier has moved the trees.
  const treesNow = (): readonly ElementTree[] => readValue(keyspace, key, false)?.trees ?? [];
  const trees = readAhead.has(treesNow) ? unlessDamaged([], treesNow) : [];
  for (const [at, tree] of trees.entries()) {
    let known: ElementTree | null = tree;
    const search = (edit: Edit): boolean => readAhead.has(() => readEdited(known ?? treesNow()[at], edit));
    for (let edit = decodeEdit(reader); edit; edit = decodeEdit(reader)) search(edit);
    known = null;
  }
  return trees.length > 0;
}

function readEdited(tree: ElementTree | undefined, { code, place, key, count }: Edit): void {
  if (code === EDIT.set || code === EDIT.delete) tree?.records.locate(place, key);
  else for (const rank of [place, place + count]) tree?.records.locateRank(Math.min(rank, tree.size));
}
