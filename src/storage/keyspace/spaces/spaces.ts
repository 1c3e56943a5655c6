/** The tables of all spaces (src/base/space.ts). Redis commands and slot moves never see them. */
import { crc32 } from 'node:zlib';
import { assert } from '../../../base/assert.ts';
import { bulkReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { SPACE_NAMES, TABLE_KEY_BYTES_MAX, TABLE_VALUE_BYTES_MAX } from '../../../base/space.ts';
import type { Row, RowName, SpaceCopier, SpaceName, SpaceView, Table } from '../../../base/space.ts';
import type { Announcement } from '../listeners/announcement.ts';
import { ElementTree } from '../values/element-tree.ts';
import type { SpaceOperation } from '../commands/operation.ts';
import type { ShardState } from '../shard/shard-state.ts';
import type { StateHash } from '../changes/state-hash.ts';
import type { Budget } from '../budgets/budget.ts';
import type { ChangeRecorder } from '../changes/recorder.ts';
import type { Catalog } from '../catalog.ts';
import { LargeValue } from '../values/value.ts';
import type { Pages } from '../../pages/pages.ts';
import type { TreeRoot } from '../../pages/tree.ts';

/** An ElementTree sorts by order and then by key. Rows are sorted by key alone. */
const ORDER = 0;

/** Entries of format 2 count a copied value three times: read, stored and recorded. */
const COPIES_WITHOUT_SHARING = 3;

/** What an operation needs from the rest of the state. */
interface ApplyContext {
  readonly catalog: Catalog;
  readonly nowMs: number;
  readonly hash: StateHash;
  readonly shard: ShardState | null;
  readonly hashesChanges: boolean;
  readonly budget: Budget;
  readonly isEntryLarge: boolean;
  announce(announcement: Announcement): void;
  noteRow(space: SpaceName, table: string, key: Buffer, value: Buffer | null): void;
}

export interface StoredTable {
  readonly space: SpaceName;
  readonly name: string;
  readonly tree: ElementTree;
}

export class Spaces {
  /** What all tables count towards the limit for data (rule S17). */
  bytes = 0;
  /** Counts the changed rows. Not part of the state. */
  #changes = 0;
  /** Set while the leader records its changes. */
  changes: ChangeRecorder | null = null;
  /** Called for each row that is added. */
  onNewRow: ((space: SpaceName, table: string, key: Buffer) => void) | null = null;
  /** Set while an operation runs. */
  context: ApplyContext | null = null;
  /** Set while an operation of format 2 runs. */
  #hash: StateHash | null = null;
  readonly #tables = new Map<SpaceName, Map<string, SpaceTable>>();

  readonly #pages: Pages;

  constructor(pages: Pages) {
    this.#pages = pages;
  }

  /** Other handles for the same tables. They may only change them through a fork, or in place of these. */
  openIn(pages: Pages): Spaces {
    const copy = new Spaces(pages);
    for (const [space, tables] of this.#tables) for (const [name, { tree }] of tables) copy.open(space, name, tree.records);
    return copy;
  }

  /** Adds a table that has no rows here from its root. */
  open(space: SpaceName, name: string, root: TreeRoot): void {
    if (root.size === 0) return;
    this.#tablesOf(space).set(name, new SpaceTable(this, space, name, new ElementTree(this.#pages, root)));
    this.bytes += root.weight;
  }

  /** Takes the tables of a space that has no rows here from other spaces with the same pages, in constant time for each. */
  takeFrom(other: Spaces, space: SpaceName): void {
    assert(other.#pages === this.#pages, 'tables only move between the keyspaces of one restore');
    for (const [name, { tree }] of other.#tablesOf(space)) {
      this.open(space, name, tree.records);
      other.bytes -= tree.bytes;
    }
    other.#tables.delete(space);
  }

  /** Removes all rows, in constant time for each table. It isn't recorded. */
  clear(): void {
    for (const { tree } of this.stored()) tree.records.clear();
    this.bytes = 0;
  }

  #tablesOf(space: SpaceName): Map<string, SpaceTable> {
    const tables = this.#tables.get(space) ?? new Map<string, SpaceTable>();
    this.#tables.set(space, tables);
    return tables;
  }

  table(space: SpaceName, name: string): SpaceTable {
    const tables = this.#tablesOf(space);
    let table = tables.get(name);
    if (!table) tables.set(name, (table = new SpaceTable(this, space, name, new ElementTree(this.#pages))));
    return table;
  }

  /** The log gets only the names of the rows. False if `from` doesn't exist. */
  shareRow(space: SpaceName, from: RowName, to: RowName): boolean {
    const value = this.table(space, from.table).tree.getStored(ORDER, from.key);
    if (value === undefined) return false;
    const { tree } = this.table(space, to.table);
    const before = tree.bytes;
    if (tree.set(ORDER, to.key, value)) this.onNewRow?.(space, to.table, to.key);
    this.changes?.copyRow(space, from, to);
    this.bytes += tree.bytes - before;
    this.#changes += 1;
    return true;
  }

  /** The view reflects later changes to this state. */
  view(space: SpaceName): SpaceView {
    return new View(this, space, this.#tablesOf(space));
  }

  /** The non-empty tables, in an order that doesn't depend on when they were created. */
  stored(): StoredTable[] {
    return SPACE_NAMES.flatMap((space) =>
      [...(this.#tables.get(space) ?? [])]
        .filter(([, table]) => table.size > 0)
        .sort(([left], [right]) => (left < right ? -1 : 1))
        .map(([name, { tree }]) => ({ space, name, tree })),
    );
  }

  apply({ space, payload }: SpaceOperation, state: ApplyContext, isAnswered: boolean): Reply {
    const writer = new Writer(this, space, this.#tablesOf(space), state, isAnswered);
    this.#hash = state.hashesChanges ? state.hash : null;
    this.context = state;
    const changesBefore = this.#changes;
    const reply = bulkReply(state.catalog.spaces[space].apply(writer, payload));
    this.#hash = this.context = null;
    if (this.#changes > changesBefore) state.announce({ type: 'space', space });
    return reply;
  }

  /** The state hash covers every change (rule S15). */
  changed(grownBytes: number, tableChecksum: number, key: Buffer, value: Buffer | null): void {
    this.bytes += grownBytes;
    this.#changes += 1;
    if (!this.#hash) return;
    this.#hash.add(checksumOf(key, tableChecksum));
    if (value) this.#hash.add(checksumOf(value, value.length));
  }
}

/** zlib returns 0 for some empty buffers, depending on how they were allocated. */
function checksumOf(bytes: Buffer, seed: number): number {
  return bytes.length === 0 ? seed : crc32(bytes, seed);
}

/** A class, because V8 is slow to create an object literal that has a getter. */
class View implements SpaceView {
  protected readonly spaces: Spaces;
  protected readonly space: SpaceName;
  readonly #tables: ReadonlyMap<string, SpaceTable>;

  constructor(spaces: Spaces, space: SpaceName, tables: ReadonlyMap<string, SpaceTable>) {
    this.spaces = spaces;
    this.space = space;
    this.#tables = tables;
  }

  get bytes(): number {
    let bytes = 0;
    for (const { tree } of this.#tables.values()) bytes += tree.bytes;
    return bytes;
  }

  table(name: string): SpaceTable {
    return this.#tables.get(name) ?? this.spaces.table(this.space, name);
  }
}

class Writer extends View implements SpaceCopier {
  readonly timeMs: number;
  readonly isAnswered: boolean;
  readonly #state: ApplyContext;

  constructor(
    spaces: Spaces,
    space: SpaceName,
    tables: ReadonlyMap<string, SpaceTable>,
    state: ApplyContext,
    isAnswered: boolean,
  ) {
    super(spaces, space, tables);
    this.timeMs = state.nowMs;
    this.isAnswered = isAnswered;
    this.#state = state;
  }

  hasRoom(bytes: number): boolean {
    return this.#state.budget.hasRoom(bytes);
  }

  /** The hash of an entry of format 2 covers every value. */
  get #sharesRows(): boolean {
    return !this.#state.hashesChanges;
  }

  copyRow(from: RowName, to: RowName): void {
    if (this.#sharesRows) this.spaces.shareRow(this.space, from, to);
    else {
      const value = this.table(from.table).get(from.key);
      if (value) this.table(to.table).set(to.key, value);
    }
  }

  bytesToCopy({ table, key }: RowName): number {
    const value = this.table(table).tree.getStored(ORDER, key);
    if (value === undefined) return 0;
    if (!this.#sharesRows) return COPIES_WITHOUT_SHARING * value.length;
    // A long value goes from page to page.
    return value instanceof LargeValue ? 0 : value.length;
  }

  get isEntryLarge(): boolean {
    return this.#state.isEntryLarge;
  }

  get workingBytes(): number {
    return this.#state.budget.workingBytes ?? Infinity;
  }

  isShardOpen(shard: number): boolean {
    return this.#state.shard?.openShards.includes(shard) === true;
  }
}

class SpaceTable implements Table {
  readonly tree: ElementTree;
  readonly #spaces: Spaces;
  readonly #space: SpaceName;
  readonly #name: string;
  readonly #checksum: number;

  constructor(spaces: Spaces, space: SpaceName, name: string, tree: ElementTree) {
    this.#space = space;
    this.#name = name;
    this.#spaces = spaces;
    this.#checksum = crc32(name);
    this.tree = tree;
  }

  get size(): number {
    return this.tree.size;
  }

  get(key: Buffer): Buffer | undefined {
    return this.tree.get(ORDER, key);
  }

  has(key: Buffer): boolean {
    return this.tree.has(ORDER, key);
  }

  rankOf(key: Buffer): number {
    return this.tree.rankOf(ORDER, key);
  }

  at(rank: number): Row | undefined {
    return this.tree.at(rank);
  }

  *range(from: Buffer | null, to: Buffer | null, valueBytesMax?: number): Generator<Row, void, undefined> {
    for (const row of this.tree.from(from ? this.rankOf(from) : 0, false, valueBytesMax)) {
      if (to && row.key.compare(to) >= 0) return;
      yield row;
    }
  }

  set(key: Buffer, value: Buffer): void {
    assert(key.length <= TABLE_KEY_BYTES_MAX && value.length <= TABLE_VALUE_BYTES_MAX, 'a space checks the length of its rows');
    const before = this.tree.bytes;
    if (this.tree.set(ORDER, key, value)) {
      this.#spaces.onNewRow?.(this.#space, this.#name, key);
      this.#spaces.context?.noteRow(this.#space, this.#name, key, value);
    }
    this.#spaces.changes?.row(this.#space, this.#name, key, value);
    this.#spaces.changed(this.tree.bytes - before, this.#checksum, key, value);
  }

  delete(key: Buffer): boolean {
    const before = this.tree.bytes;
    if (!this.tree.delete(ORDER, key)) return false;
    this.#spaces.context?.noteRow(this.#space, this.#name, key, null);
    this.#spaces.changes?.row(this.#space, this.#name, key, null);
    this.#spaces.changed(this.tree.bytes - before, this.#checksum, key, null);
    return true;
  }
}
