/** Tells `ReadAhead` what an entry is going to change. It ends at the first change that is rare or malformed. */
import { MalformedBytesError } from '../../base/bytes.ts';
import { DATABASES_MAX } from '../../base/databases.ts';
import type { ElementTree } from '../element-tree.ts';
import type { ReadAhead } from '../read-ahead.ts';
import type { ChangeReader } from './bytes.ts';
import { changesOf } from './entry.ts';
import { CHANGE, EDIT } from './kinds.ts';
import { SPACE_NAMES } from '../../base/space.ts';
import { readAnnouncement } from './apply.ts';

export function searchEntry(ahead: ReadAhead, payload: Uint8Array): void {
  try {
    const reader = changesOf(payload);
    for (let isKnown = true; reader && isKnown && !reader.isAtEnd && !ahead.isFull;) isKnown = searchChange(ahead, reader);
  } catch (error) {
    // Applying the entry reports that.
    if (!(error instanceof MalformedBytesError)) throw error;
  }
}

/** False if the end of the change is unknown. */
function searchChange(ahead: ReadAhead, reader: ChangeReader): boolean {
  const kind = reader.byte();
  if (kind === CHANGE.nextRevision) return true;
  if (kind === CHANGE.outcome) return skip(reader, 'bnb');
  if (kind === CHANGE.putRow || kind === CHANGE.removeRow || kind === CHANGE.copyRow) return searchRows(ahead, kind, reader);
  if (kind === CHANGE.announce) {
    readAnnouncement(reader);
    return true;
  }
  if (kind > CHANGE.expire && kind !== CHANGE.evict && kind !== CHANGE.sweep) return false;
  const [database, position, start] = [reader.number(), reader.number(), reader.skip()];
  if (database >= DATABASES_MAX) return false;
  const collection = ahead.key(database, position, reader.input, start, reader.offset, true);
  if (kind === CHANGE.sweep) ahead.sweep(collection, reader.number());
  if (kind > CHANGE.patch) return true;
  if (reader.byte() !== 0) reader.number();
  switch (kind) {
    case CHANGE.put:
      reader.byte();
      return skip(reader, 'b');
    case CHANGE.patch:
      return skip(reader, 'nb', reader.number());
    case CHANGE.splice:
      skip(reader, 'nnb', reader.number());
      return skip(reader, 'n');
    case CHANGE.editTrees:
      reader.skip();
      // Only the collection knows how many trees follow.
      return collection?.trees.every((tree) => searchEdits(ahead, tree, reader)) ?? false;
    default:
      return false;
  }
}

function searchRows(ahead: ReadAhead, kind: number, reader: ChangeReader): boolean {
  const space = SPACE_NAMES[reader.number()];
  if (!space) return false;
  ahead.row(space, reader.text(), reader.bytes());
  if (kind === CHANGE.copyRow) ahead.row(space, reader.text(), reader.bytes());
  else if (kind === CHANGE.putRow) reader.skip();
  return true;
}

function searchEdits(ahead: ReadAhead, tree: ElementTree, reader: ChangeReader): boolean {
  for (let kind = reader.byte(); kind !== EDIT.end; kind = reader.byte()) {
    const place = reader.number();
    if (ahead.isFull) return false;
    if (kind === EDIT.set || kind === EDIT.delete) ahead.element(tree, place, reader.bytes());
    else ahead.rank(tree, place);
    if (kind === EDIT.set || kind === EDIT.insertAt || kind === EDIT.replaceAt) reader.skip();
    else if (kind === EDIT.deleteRange) ahead.rank(tree, place + reader.number());
  }
  return true;
}

/** @param fields `n` for a number, `b` for bytes */
function skip(reader: ChangeReader, fields: string, times = 1): true {
  for (let left = times; left > 0; left -= 1)
    for (const field of fields) {
      if (field === 'n') reader.number();
      else reader.skip();
    }
  return true;
}
