/**
 * The keys of the etcd API with their history, in four tables of a space:
 *
 *   keys      key → its current version
 *   replaced  (key, revision) → the version that this revision replaced or deleted
 *   changes   (revision, position) → the key that changed
 *   state     name → a number, such as the current revision
 *
 * Each value is stored once, and a key without history takes a single row. A revision changes a key at most once (checks.ts).
 */
import { present } from '../../../base/assert.ts';
import type { SpaceCopier, SpaceView, TableView } from '../../../base/space.ts';
import { EVENT_TYPE } from '../messages/messages.ts';
import type { Event, KeyValue } from '../messages/messages.ts';
import { NO_BYTES } from '../messages/schema.ts';
import { visitsOf } from './budget.ts';
import type { Budget } from './budget.ts';
import { contains } from './key-range.ts';
import type { KeyRange } from './key-range.ts';
import { COMPACTION_STEP_CHANGES } from './limits.ts';

/** As in etcd, the first write has revision 2. */
const FIRST_REVISION = 1;
export const NUMBER_BYTES = 6;
const POSITION_BYTES = 3;
/** The create revision, the mod revision, the version and the lease. */
const VERSION_HEADER_BYTES = 3 * NUMBER_BYTES + 8;

const STATE_KEYS = {
  revision: Buffer.from('revision'),
  compacted: Buffer.from('compacted'),
  /** How many changes of the compacted revision have had their previous version removed. */
  trimmed: Buffer.from('trimmed'),
  leadership: Buffer.from('leadership'),
  leaderSinceMs: Buffer.from('leader-since'),
};

export interface Change {
  readonly revision: number;
  readonly type: number;
  readonly key: Buffer;
}

export class StoreView {
  readonly space: SpaceView;
  readonly #keys: TableView;
  readonly #replaced: TableView;
  readonly #changes: TableView;

  constructor(space: SpaceView) {
    this.space = space;
    this.#keys = space.table('keys');
    this.#replaced = space.table('replaced');
    this.#changes = space.table('changes');
  }

  /** 0 if it was never set. */
  number(name: keyof typeof STATE_KEYS): number {
    return this.space.table('state').get(STATE_KEYS[name])?.readUIntBE(0, NUMBER_BYTES) ?? 0;
  }

  get revision(): number {
    return this.number('revision') || FIRST_REVISION;
  }

  /** The oldest revision that clients can read and watch; 0 before the first compaction. */
  get compactRevision(): number {
    return this.number('compacted');
  }

  get keyCount(): number {
    return this.#keys.size;
  }

  get changeCount(): number {
    return this.#changes.size;
  }

  /** Whether the last compaction still has rows to remove. */
  get isCompacting(): boolean {
    return this.#changes.rankOf(numberBytes(this.compactRevision + 1)) > this.number('trimmed');
  }

  get(key: Buffer): KeyValue | null {
    const stored = this.#keys.get(key);
    return stored ? decodeVersion(key, stored) : null;
  }

  /** @param revision must not be compacted */
  getAt(key: Buffer, revision: number): KeyValue | null {
    const current = this.get(key);
    if (current && current.modRevision <= revision) return current;
    const after = replacedKey(key, revision + 1);
    const row = this.#replaced.at(this.#replaced.rankOf(after));
    if (!row?.key.subarray(0, -NUMBER_BYTES).equals(after.subarray(0, -NUMBER_BYTES))) return null;
    const replaced = decodeVersion(key, row.value);
    return replaced.modRevision <= revision ? replaced : null;
  }

  count(range: KeyRange): number {
    return countRows(this.#keys, range.from, range.to);
  }

  /** The current keys, in order. @param withValues if false, the values are empty */
  *scan({ from, to, isSingle }: KeyRange, withValues: boolean): Generator<KeyValue, void, undefined> {
    const bytesMax = withValues ? undefined : VERSION_HEADER_BYTES;
    if (isSingle) {
      const stored = this.#keys.get(from);
      if (stored) yield decodeVersion(from, withValues ? stored : stored.subarray(0, bytesMax));
    } else for (const { key, value } of this.#keys.range(from, to, bytesMax)) yield decodeVersion(key, value);
  }

  /**
   * The keys of a range that changed after a revision, in order. It scans the later changes or the range, whichever is shorter.
   *
   * @throws EtcdError
   */
  changedAfter(range: KeyRange, revision: number, budget: Budget): Buffer[] {
    if (range.isSingle) return (this.get(range.from)?.modRevision ?? Infinity) > revision ? [range.from] : [];
    const [from, to] = [replacedKey(range.from, 0), range.to && replacedKey(range.to, 0)];
    const changed = new Set<string>();
    if (this.countChangesFrom(revision + 1) <= this.count(range) + countRows(this.#replaced, from, to)) {
      for (const change of this.changesFrom(revision + 1)) {
        budget.visit(visitsOf(change));
        if (contains(range, change.key)) changed.add(change.key.toString('latin1'));
      }
    } else {
      for (const kv of this.scan(range, false)) {
        budget.visit(visitsOf(kv));
        if (kv.modRevision > revision) changed.add(kv.key.toString('latin1'));
      }
      for (const row of this.#replaced.range(from, to, 0)) {
        budget.visit(visitsOf(row));
        if (row.key.readUIntBE(row.key.length - NUMBER_BYTES, NUMBER_BYTES) > revision) changed.add(keyOfReplaced(row.key));
      }
    }
    return [...changed].sort().map((key) => Buffer.from(key, 'latin1'));
  }

  /** Current and replaced versions. */
  get versionCount(): number {
    return this.#keys.size + this.#replaced.size;
  }

  /** For each version, the revision that wrote it, and the one that replaced or deleted it. */
  *lifetimes(): Generator<readonly [from: number, until: number], void, undefined> {
    const from = (version: Buffer): number => version.readUIntBE(NUMBER_BYTES, NUMBER_BYTES);
    for (const { value } of this.#keys.range(null, null, VERSION_HEADER_BYTES)) yield [from(value), Infinity];
    for (const { key, value } of this.#replaced.range(null, null, VERSION_HEADER_BYTES))
      yield [from(value), key.readUIntBE(key.length - NUMBER_BYTES, NUMBER_BYTES)];
  }

  /** @param number counts in the order of `lifetimes` */
  versionAt(number: number): KeyValue {
    const isCurrent = number < this.#keys.size;
    const { key, value } = present(
      isCurrent ? this.#keys.at(number) : this.#replaced.at(number - this.#keys.size),
      'the version exists',
    );
    return decodeVersion(isCurrent ? key : Buffer.from(keyOfReplaced(key), 'latin1'), value);
  }

  countChangesFrom(revision: number): number {
    return countRows(this.#changes, numberBytes(revision), null);
  }

  *changesFrom(revision: number): Generator<Change, void, undefined> {
    for (const { key, value } of this.#changes.range(numberBytes(revision), null))
      yield { revision: key.readUIntBE(0, NUMBER_BYTES), type: value.readUInt8(0), key: value.subarray(1) };
  }

  /** As in etcd, an event of the oldest revision has no previous version. @param change must not be compacted */
  eventOf({ revision, type, key }: Change, withPrevious: boolean): Event {
    const replaced = withPrevious && revision > this.compactRevision && this.#replaced.get(replacedKey(key, revision));
    const prevKv = replaced ? decodeVersion(key, replaced) : null;
    if (type === EVENT_TYPE.PUT) return { type, kv: present(this.getAt(key, revision), 'a change has its version'), prevKv };
    return { type, kv: { key, createRevision: 0, modRevision: revision, version: 0, value: NO_BYTES, lease: 0n }, prevKv };
  }
}

export class Store extends StoreView {
  override readonly space: SpaceCopier;
  /** Null until the first change of a revision. */
  #open: { readonly revision: number; changes: number } | null = null;
  #reservedBytes = 0;

  constructor(space: SpaceCopier) {
    super(space);
    this.space = space;
  }

  /** Call this before keys are overwritten or deleted, which copies their values into the history. False if they don't fit. */
  reserveHistory(keys: Iterable<Buffer>): boolean {
    const { workingBytes } = this.space;
    if (workingBytes === Infinity) return true;
    for (const key of keys) {
      this.#reservedBytes += this.bytesToReplace(key);
      if (this.#reservedBytes > workingBytes) return false;
    }
    return true;
  }

  /** The working memory that overwriting or deleting this key needs. */
  bytesToReplace(key: Buffer): number {
    return this.space.bytesToCopy({ table: 'keys', key });
  }

  setNumber(name: keyof typeof STATE_KEYS, value: number): void {
    this.space.table('state').set(STATE_KEYS[name], numberBytes(value));
  }

  /** The next change starts a new revision. */
  endRevision(): void {
    this.#open = null;
  }

  /** @param before the result of `get` */
  put(key: Buffer, value: Buffer, lease: bigint, before: KeyValue | null): void {
    const modRevision = this.#record(EVENT_TYPE.PUT, key, before !== null);
    const [createRevision, version] = before ? [before.createRevision, before.version + 1] : [modRevision, 1];
    this.space.table('keys').set(key, encodeVersion({ key, createRevision, modRevision, version, value, lease }));
    if (before?.lease && before.lease !== lease) this.space.table('lease-keys').delete(leaseKey(before.lease, key));
    if (lease && before?.lease !== lease) this.space.table('lease-keys').set(leaseKey(lease, key), NO_BYTES);
  }

  delete(before: Pick<KeyValue, 'key' | 'lease'>): void {
    this.#record(EVENT_TYPE.DELETE, before.key, true);
    this.space.table('keys').delete(before.key);
    if (before.lease) this.space.table('lease-keys').delete(leaseKey(before.lease, before.key));
  }

  /** Adds a change and the version that it replaces to the history. Returns its revision. */
  #record(type: number, key: Buffer, exists: boolean): number {
    if (!this.#open) {
      this.#open = { revision: this.revision + 1, changes: 0 };
      this.setNumber('revision', this.#open.revision);
    }
    const { revision, changes } = this.#open;
    this.#open.changes += 1;
    const position = Buffer.allocUnsafe(NUMBER_BYTES + POSITION_BYTES);
    position.writeUIntBE(changes, position.writeUIntBE(revision, 0, NUMBER_BYTES), POSITION_BYTES);
    const change = Buffer.allocUnsafe(1 + key.length);
    change.set(key, change.writeUInt8(type));
    this.space.table('changes').set(position, change);
    if (exists) this.space.copyRow({ table: 'keys', key }, { table: 'replaced', key: replacedKey(key, revision) });
    return revision;
  }

  /** Older revisions become unreadable at once. `continueCompaction` frees their memory. */
  beginCompaction(revision: number): void {
    this.setNumber('compacted', revision);
    this.setNumber('trimmed', 0);
  }

  /** Keeps the changes of the compacted revision for watches, but not the versions they replaced: a full store needs that memory. */
  continueCompaction(): void {
    const { compactRevision } = this;
    const changes = this.space.table('changes');
    let trimmed = this.number('trimmed');
    for (let left = COMPACTION_STEP_CHANGES; left > 0; left -= 1) {
      const change = changes.at(trimmed);
      const revision = change?.key.readUIntBE(0, NUMBER_BYTES) ?? Infinity;
      if (!change || revision > compactRevision) break;
      this.space.table('replaced').delete(replacedKey(change.value.subarray(1), revision));
      if (revision < compactRevision) changes.delete(change.key);
      else trimmed += 1;
      if (this.space.isEntryLarge) break;
    }
    this.setNumber('trimmed', trimmed);
  }
}

export function countRows(table: TableView, from: Buffer, to: Buffer | null): number {
  return Math.max(0, (to ? table.rankOf(to) : table.size) - table.rankOf(from));
}

/** Big-endian, so that byte order is numeric order. Clients can name revisions that are larger than any real one. */
export function numberBytes(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(NUMBER_BYTES);
  bytes.writeUIntBE(Math.min(value, 2 ** (8 * NUMBER_BYTES) - 1), 0, NUMBER_BYTES);
  return bytes;
}

export function leaseKey(lease: bigint, key = NO_BYTES): Buffer {
  const bytes = Buffer.allocUnsafe(8 + key.length);
  bytes.set(key, bytes.writeBigInt64BE(lease));
  return bytes;
}

/** Escapes zero bytes and ends the key with two of them, so that rows sort by key first and by revision second. */
function replacedKey(key: Buffer, revision: number): Buffer {
  const escaped = key.includes(0) ? Buffer.from(key.toString('latin1').replaceAll('\0', '\0\xff'), 'latin1') : key;
  const bytes = Buffer.allocUnsafe(escaped.length + 2 + NUMBER_BYTES);
  bytes.set(escaped);
  bytes.writeUIntBE(revision, bytes.writeUInt16BE(0, escaped.length), NUMBER_BYTES);
  return bytes;
}

function keyOfReplaced(row: Buffer): string {
  return row.toString('latin1', 0, row.length - 2 - NUMBER_BYTES).replaceAll('\0\xff', '\0');
}

function encodeVersion({ createRevision, modRevision, version, lease, value }: KeyValue): Buffer {
  const bytes = Buffer.allocUnsafe(VERSION_HEADER_BYTES + value.length);
  let at = bytes.writeUIntBE(createRevision, 0, NUMBER_BYTES);
  at = bytes.writeUIntBE(modRevision, at, NUMBER_BYTES);
  at = bytes.writeUIntBE(version, at, NUMBER_BYTES);
  bytes.set(value, bytes.writeBigInt64BE(lease, at));
  return bytes;
}

function decodeVersion(key: Buffer, bytes: Buffer): KeyValue {
  return {
    key,
    createRevision: bytes.readUIntBE(0, NUMBER_BYTES),
    modRevision: bytes.readUIntBE(NUMBER_BYTES, NUMBER_BYTES),
    version: bytes.readUIntBE(2 * NUMBER_BYTES, NUMBER_BYTES),
    value: bytes.subarray(VERSION_HEADER_BYTES),
    lease: bytes.readBigInt64BE(3 * NUMBER_BYTES),
  };
}
