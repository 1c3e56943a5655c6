/** Decodes the changes of an entry (kinds.ts). Applying them (apply.ts) and reading their pages ahead (read-ahead.ts) share this. */
import type { Announcement, WaiterId } from '../listeners/announcement.ts';
import { readLoss } from '../content/loss.ts';
import { readReply } from '../../../base/reply-codec.ts';
import { ANNOUNCEMENTS, CHANGE, EDIT } from './kinds.ts';
import type { SpaceName } from '../../../base/space.ts';
import type { ForwardedOutcome } from '../commands/operation.ts';
import { ByteReader, MalformedBytesError } from '../../../base/bytes.ts';
import { SORT_KEYS } from '../../pages/slots.ts';
import type { Loss } from '../content/loss.ts';
import { SCRIPT_KINDS } from '../commands/scripts.ts';
import { Key } from '../keys/key.ts';
import { DATABASES_MAX } from '../../../base/databases.ts';
import type { ChangeReader } from './bytes.ts';
import { TYPES } from '../values/collections.ts';
import { StateHash } from './state-hash.ts';
import type { ValueType } from '../values/collections.ts';
import type { Patch } from '../values/value.ts';
import { SPACE_NAMES } from '../../../base/space.ts';
import type { ChainLink } from './entry.ts';
import { readReplaced } from './replaced.ts';
import type { Replaced } from './replaced.ts';

/** A `put`, as offsets into the entry. Most changes are puts, so one object serves all of them in turn. */
export interface Put {
  readonly kind: 'put';
  database: number;
  position: number;
  keyStart: number;
  keyEnd: number;
  deadlineMs: number | null;
  type: ValueType;
  start: number;
  end: number;
  /** Null if the entry doesn't say. */
  replaced: Replaced | null;
}

export interface Removal {
  readonly kind: (typeof REMOVALS)[number];
  readonly key: Key;
  readonly replaced: Exclude<Replaced, 'missing'> | null;
}

const REMOVALS = ['remove', 'expire', 'evict'] as const;

interface Stored {
  readonly key: Key;
  readonly deadlineMs: number | null;
}

export interface RowName {
  readonly table: string;
  readonly key: Buffer;
}

/** After `putTrees` and `editTrees`, the caller must call `decodeEdit` until the edits of each tree have ended. */
export type ValueChange = Stored &
  (
    | { readonly kind: 'putTrees'; readonly type: ValueType; readonly header: Buffer; readonly treeCount: number }
    | { readonly kind: 'editTrees'; readonly header: Buffer; readonly treeCount: number | null }
    | { readonly kind: 'patch'; readonly patches: readonly Patch[] }
    | {
        readonly kind: 'splice';
        readonly splices: readonly (readonly [start: number, removed: number, bytes: Buffer])[];
        readonly count: number;
      }
  );

export type Change =
  | Put
  | ValueChange
  | { readonly kind: 'nextRevision' | 'outcome' | 'touchMissing' | 'clear' }
  | Removal
  | { readonly kind: 'move' | 'copy'; readonly from: Key; readonly to: Key }
  | { readonly kind: 'sweep'; readonly key: Key; readonly count: number }
  | { readonly kind: 'flush'; readonly database: number }
  | { readonly kind: 'swap'; readonly first: number; readonly second: number }
  | { readonly kind: 'row'; readonly space: SpaceName; readonly row: RowName; readonly value: Buffer | null }
  | { readonly kind: 'copyRow'; readonly space: SpaceName; readonly from: RowName; readonly to: RowName }
  | { readonly kind: 'putScript'; readonly scriptKind: (typeof SCRIPT_KINDS)[number]; readonly source: Buffer }
  | { readonly kind: TextKind; readonly text: string }
  | { readonly kind: 'putWaiter'; readonly deadline: number; readonly batch: Buffer }
  | { readonly kind: 'removeWaiter'; readonly waiter: WaiterId }
  | { readonly kind: 'slotWrites'; readonly first: number; readonly counts: number[] }
  | { readonly kind: 'featureLevel'; readonly level: number }
  | { readonly kind: 'resume'; readonly timeMs: number; readonly link: ChainLink; readonly hash: StateHash }
  | { readonly kind: 'setTimeBack'; readonly timeMs: number; readonly caughtUpMs: number }
  | { readonly kind: 'giveUp'; readonly loss: Loss }
  | { readonly kind: 'announce'; readonly announcement: Announcement };

const TEXT_KINDS = ['removeScript', 'removeLibrary', 'notifiedEvents', 'eviction', 'shard', 'primarySite'] as const;
type TextKind = (typeof TEXT_KINDS)[number];

const NEXT_REVISION: Change = { kind: 'nextRevision' };
const OUTCOME: Change = { kind: 'outcome' };
const NO_BYTES: Buffer = Buffer.alloc(0);
const put: Put = {
  kind: 'put',
  database: 0,
  position: 0,
  keyStart: 0,
  keyEnd: 0,
  deadlineMs: null,
  type: 'string',
  start: 0,
  end: 0,
  replaced: null,
};

/** @param outcomes receives those of forwarded operations; null if nobody waits for them. @throws MalformedBytesError */
export function decodeChange(reader: ChangeReader, outcomes: ForwardedOutcome[] | null): Change {
  const code = reader.byte();
  if (code === CHANGE.nextRevision) return NEXT_REVISION;
  if (code === CHANGE.put) return decodePut(reader, null);
  if (code === CHANGE.replaces) return decodeReplacing(reader);
  if (code <= CHANGE.patch || code === CHANGE.editCountedTrees) return decodeValue(code, reader);
  if (code !== CHANGE.outcome) return decodeOther(code, reader);
  readOutcome(reader, outcomes);
  return OUTCOME;
}

function decodeReplacing(reader: ChangeReader): Put | Removal {
  const replaced = readReplaced(reader);
  const code = reader.byte();
  return code === CHANGE.put
    ? decodePut(reader, replaced)
    : decodeRemoval(code, reader, known(replaced === 'missing' ? null : replaced));
}

function decodeRemoval(code: number, reader: ChangeReader, replaced: Removal['replaced']): Removal {
  return { kind: known(REMOVALS.find((kind) => CHANGE[kind] === code)), key: readKey(reader), replaced };
}

function decodePut(reader: ChangeReader, replaced: Replaced | null): Put {
  put.replaced = replaced;
  put.database = readDatabase(reader);
  put.position = readPosition(reader);
  put.keyStart = reader.skip();
  put.keyEnd = reader.offset;
  put.deadlineMs = reader.byte() === 0 ? null : reader.number();
  put.type = known(TYPES[reader.byte()]);
  put.start = reader.skip();
  put.end = reader.offset;
  return put;
}

export function keyOfPut({ keyStart, keyEnd, database, position }: Put, reader: ChangeReader): Key {
  return new Key(reader.view(keyStart, keyEnd), database, position);
}

function decodeValue(code: number, reader: ChangeReader): ValueChange {
  const key = readKey(reader);
  const deadlineMs = reader.byte() === 0 ? null : reader.number();
  if (code === CHANGE.putTrees)
    return {
      kind: 'putTrees',
      key,
      deadlineMs,
      type: known(TYPES[reader.byte()]),
      header: reader.bytes(),
      treeCount: reader.number(),
    };
  if (code === CHANGE.editTrees) return { kind: 'editTrees', key, deadlineMs, header: reader.bytes(), treeCount: null };
  if (code === CHANGE.editCountedTrees)
    return { kind: 'editTrees', key, deadlineMs, header: reader.bytes(), treeCount: reader.number() };
  if (code === CHANGE.patch)
    return {
      kind: 'patch',
      key,
      deadlineMs,
      patches: readList(reader, () => ({ offset: reader.number(), bytes: reader.bytes() })),
    };
  const splices = readList(reader, () => [reader.number(), reader.number(), reader.bytes()] as const);
  return { kind: 'splice', key, deadlineMs, splices, count: reader.number() };
}

/** An edit of a tree. The fields that its code doesn't have are empty. */
export interface Edit {
  readonly code: number;
  /** An order or a rank. */
  readonly place: number;
  readonly key: Buffer;
  readonly value: Buffer;
  readonly count: number;
}

/** Null after the last edit of a tree. */
export function decodeEdit(reader: ChangeReader): Edit | null {
  const code = reader.byte();
  if (code === EDIT.end) return null;
  if (code > EDIT.deleteRange) throw new MalformedBytesError(`unsupported edit ${code}`);
  return {
    code,
    place: reader.number(),
    key: code === EDIT.set || code === EDIT.delete ? reader.bytes() : NO_BYTES,
    value: code === EDIT.set || code === EDIT.insertAt || code === EDIT.replaceAt ? reader.bytes() : NO_BYTES,
    count: code === EDIT.deleteRange ? reader.number() : 0,
  };
}

/** Passes over the edits that follow a change. False if their end is unknown. */
export function skipEdits(change: Change, reader: ChangeReader): boolean {
  if (!('treeCount' in change)) return true;
  for (let left = change.treeCount ?? 0; left > 0; left -= 1) while (decodeEdit(reader));
  return change.treeCount !== null;
}

function decodeOther(code: number, reader: ChangeReader): Change {
  switch (code) {
    case CHANGE.remove:
    case CHANGE.expire:
    case CHANGE.evict:
      return decodeRemoval(code, reader, null);
    case CHANGE.move:
    case CHANGE.copy:
      return { kind: code === CHANGE.move ? 'move' : 'copy', from: readKey(reader), to: readKey(reader) };
    case CHANGE.flush:
      return { kind: 'flush', database: readDatabase(reader) };
    case CHANGE.swap:
      return { kind: 'swap', first: readDatabase(reader), second: readDatabase(reader) };
    case CHANGE.touchMissing:
      return { kind: 'touchMissing' };
    case CHANGE.putRow:
    case CHANGE.removeRow:
      return {
        kind: 'row',
        space: known(SPACE_NAMES[reader.number()]),
        row: readRow(reader),
        value: code === CHANGE.putRow ? reader.bytes() : null,
      };
    case CHANGE.copyRow:
      return { kind: 'copyRow', space: known(SPACE_NAMES[reader.number()]), from: readRow(reader), to: readRow(reader) };
    case CHANGE.putScript:
      return { kind: 'putScript', scriptKind: known(SCRIPT_KINDS[reader.byte()]), source: reader.bytes() };
    case CHANGE.putWaiter:
      return { kind: 'putWaiter', deadline: reader.number(), batch: reader.bytes() };
    case CHANGE.removeWaiter:
      return { kind: 'removeWaiter', waiter: readWaiter(reader) };
    case CHANGE.slotWrites:
      return { kind: 'slotWrites', first: reader.number(), counts: readList(reader, () => reader.number()) };
    case CHANGE.featureLevel:
      return { kind: 'featureLevel', level: reader.number() };
    case CHANGE.clear:
      return { kind: 'clear' };
    case CHANGE.resume:
      return {
        kind: 'resume',
        timeMs: reader.number(),
        link: { term: reader.number(), count: reader.number() },
        hash: new StateHash(reader.number(), reader.number()),
      };
    case CHANGE.setTimeBack:
      return { kind: 'setTimeBack', timeMs: reader.number(), caughtUpMs: reader.number() };
    case CHANGE.sweep:
      return { kind: 'sweep', key: readKey(reader), count: reader.number() };
    case CHANGE.giveUp:
      return { kind: 'giveUp', loss: readLoss(readDatabase(reader), reader) };
    case CHANGE.announce:
      return { kind: 'announce', announcement: readAnnouncement(reader) };
    default: {
      const kind = TEXT_KINDS.find((each) => CHANGE[each] === code);
      if (!kind) throw new MalformedBytesError(`unsupported change ${code}`);
      return { kind, text: reader.text() };
    }
  }
}

function readList<Item>(reader: ChangeReader, read: () => Item): Item[] {
  const items: Item[] = [];
  for (let left = reader.number(); left > 0; left -= 1) items.push(read());
  return items;
}

function readRow(reader: ChangeReader): RowName {
  return { table: reader.text(), key: reader.bytes() };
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

function readAnnouncement(reader: ChangeReader): Announcement {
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

export function known<Found>(found: Found | null | undefined): Found {
  if (found === undefined || found === null) throw new MalformedBytesError('a change refers to something that does not exist');
  return found;
}
