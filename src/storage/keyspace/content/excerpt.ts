/**
 * An excerpt is a keyspace with all that a member can read of the wanted ranges (rule S32). It may lack keys, but those that it has are exactly
 * as the named entry has left them. It has no damage itself, so it can take the entries that its member has stopped at.
 */
import { asBuffer, MalformedBytesError } from '../../../base/bytes.ts';
import type { Steps } from '../../../base/steps.ts';
import { walkTable } from '../../layers/checked-walk.ts';
import { covers } from '../../layers/cut.ts';
import type { Interval } from '../../layers/layer.ts';
import { unlessDamaged } from '../../pages/page-file.ts';
import type { Place } from '../../pages/place.ts';
import { TREE_START } from '../../pages/walk.ts';
import type { Reading } from '../../pages/walk.ts';
import type { Change } from '../changes/decode.ts';
import { applyEntry, isPart, joinParts, withPart } from '../changes/entry.ts';
import { Entry } from '../keys/entry.ts';
import { Key } from '../keys/key.ts';
import { Keyspace } from '../keyspace.ts';
import { cutOut } from './salvage.ts';
import { walkContent } from './walk.ts';
import type { ContentGap } from './walk.ts';
import { coversRow, walkRows } from './wanted.ts';
import type { Wanted } from './wanted.ts';

export class Excerpt {
  readonly keyspace: Keyspace;
  readonly #source: Keyspace;
  readonly #wanted: Wanted;
  /** A key that is missing here may exist. */
  readonly #unknown: Interval[] = [];
  #parts: Buffer[];

  /** @param source a fork. The excerpt takes over its values, and ends with it */
  constructor(source: Keyspace, wanted: Wanted) {
    [this.#source, this.#wanted, this.#parts] = [source, wanted, [...source.parts]];
    this.keyspace = new Keyspace(source.catalog, source.pages);
    [this.keyspace.link, this.keyspace.revision] = [source.link, source.revision];
  }

  *read(): Reading<void> {
    const [source, { positions, rows }] = [this.#source, this.#wanted];
    for (const { number, records } of source.databases) {
      for (const { first, last } of positions) {
        const record = (place: Place): boolean => {
          if (place.order <= last) this.#addKey(number, new Entry(place, source.pages));
          return place.order <= last;
        };
        yield* walkTable(records, { ...TREE_START, order: first }, { record, gap: (gap) => this.#unknown.push(gap) });
      }
    }
    for (const range of rows) {
      const [{ tree }, target] = [
        source.spaces.table(range.space, range.table),
        this.keyspace.spaces.table(range.space, range.table),
      ];
      const addRow = (rank: number): void => {
        const row = tree.at(rank);
        if (row) target.set(row.key, row.value);
      };
      yield* walkRows(
        tree.records,
        range,
        (rank) => unlessDamaged(undefined, () => addRow(rank)),
        () => undefined,
      );
    }
    const inValues: ContentGap[] = [];
    yield* walkContent(this.keyspace, { gap: (gap) => inValues.push(gap) });
    this.#unknown.push(...inValues.map(({ from }) => ({ first: from.order, last: from.order })));
    if (inValues.length > 0) cutOut(this.keyspace, inValues);
  }

  #addKey(database: number, entry: Entry): void {
    const name = unlessDamaged(null, () => entry.key);
    const key = name && new Key(name, database, entry.position);
    if (!key) this.#unknown.push({ first: entry.position, last: entry.position });
    else if (entry.lacksPages) this.keyspace.restoreEntry(key, entry.value, entry.deadlineMs, entry.revision);
    else this.keyspace.restoreRecord(key, entry);
  }

  /** Applies what committed entries do to the wanted ranges. @throws MalformedBytesError if that depends on the rest of the data */
  *advance(entries: readonly { readonly index: number; readonly payload: Uint8Array }[]): Steps<void> {
    for (const { index, payload } of entries) {
      this.#parts = isPart(payload) ? withPart(this.#parts, asBuffer(payload)) : [];
      const entry = isPart(payload) ? joinParts(this.#parts) : asBuffer(payload);
      this.keyspace.beginChanges();
      if (entry) applyEntry(this.keyspace, index, entry, null, (change) => this.#admits(change));
      yield;
    }
  }

  #admits(change: Change): boolean {
    const [{ keyspace }, { positions, rows }] = [this, this.#wanted];
    switch (change.kind) {
      case 'nextRevision':
      case 'flush':
      case 'swap':
        return true;
      case 'put':
        return covers(positions, change.position);
      case 'putTrees':
        return covers(positions, change.key.position);
      case 'patch':
        if (covers(positions, change.key.position) && !covers(this.#unknown, change.key.position)) return true;
        return keyspace.held(change.key) !== undefined;
      case 'move':
      case 'copy':
        return this.#admitsTransfer(change);
      case 'row':
        return coversRow(rows, change.space, change.row);
      case 'copyRow':
        if (!coversRow(rows, change.space, change.to)) return false;
        if (keyspace.spaces.table(change.space, change.from.table).has(change.from.key)) return true;
        keyspace.spaces.table(change.space, change.to.table).delete(change.to.key);
        return false;
      case 'clear':
      case 'resume':
      case 'setTimeBack':
      case 'giveUp':
        throw new MalformedBytesError('a change concerns all data');
      default:
        return 'key' in change && keyspace.held(change.key) !== undefined;
    }
  }

  #admitsTransfer({ kind, from, to }: Extract<Change, { kind: 'move' | 'copy' }>): boolean {
    const { keyspace } = this;
    const isWanted = covers(this.#wanted.positions, to.position);
    if (isWanted && keyspace.held(from)) return true;
    if (kind === 'move') keyspace.discard(from);
    keyspace.discard(to);
    if (isWanted) this.#unknown.push({ first: to.position, last: to.position });
    return false;
  }
}
