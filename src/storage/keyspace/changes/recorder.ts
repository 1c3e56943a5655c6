/** Encodes what the leader's commands do to the keyspace (kinds.ts). The keyspace calls it, so no command can forget a change. */
import { assertNever } from '../../../base/assert.ts';
import { ByteWriter } from '../../../base/bytes.ts';
import { OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { writeReply } from '../../../base/reply-codec.ts';
import { SPACE_NAMES } from '../../../base/space.ts';
import type { RowName, SpaceName } from '../../../base/space.ts';
import type { Announcement, WaiterId } from '../listeners/announcement.ts';
import { encodeBatch } from '../commands/batch-codec.ts';
import { Collection } from '../values/collection.ts';
import type { CollectionType } from '../values/collection.ts';
import { TYPES } from '../values/collections.ts';
import type { Element } from '../values/element-tree.ts';
import type { Entry, RecordFacts } from '../keys/entry.ts';
import type { Key } from '../keys/key.ts';
import type { Origin } from '../commands/operation.ts';
import type { Packed } from '../values/packed.ts';
import { SCRIPT_KINDS } from '../commands/scripts.ts';
import type { ScriptKind } from '../commands/scripts.ts';
import { LargeValue } from '../values/value.ts';
import type { Value } from '../values/value.ts';
import type { Waiter } from '../listeners/waiters.ts';
import { ChangeMarks } from './change-marks.ts';
import { ChangeWriter } from './bytes.ts';
import { ANNOUNCEMENTS, CHANGE, COUNTED_TREES_LEVEL, EDIT, REPLACES_LEVEL } from './kinds.ts';
import { writeReplaced } from './replaced.ts';
import type { Replaced } from './replaced.ts';
import type { KeyCursor } from '../keys/key-cursor.ts';
import { DIRECT_BYTES_MAX } from '../commands/direct.ts';
import type { EditFormat } from '../values/element-tree.ts';

export class ChangeRecorder {
  readonly out = new ChangeWriter();
  readonly marks = new ChangeMarks();
  /** It records only what members of this level can apply (rule S16). */
  featureLevel = 0;

  /** For a change that consists of its kind and some numbers. */
  record(kind: number, ...numbers: readonly number[]): void {
    this.out.byte(kind);
    this.marks.markKind(kind);
    for (const number of numbers) this.out.number(number);
  }

  get editFormat(): EditFormat {
    return 'with-ranges';
  }

  /** Records the smallest change that turns `before` into this value. Call it before the value is stored. */
  put(key: Key, before: Entry | undefined, value: Value, deadlineMs: number | null): void {
    if (value instanceof Collection) {
      if (value.packed) this.#putPacked(key, before, value, value.packed, deadlineMs);
      else this.#putTrees(key, before, value, deadlineMs);
      value.trackEdits(this.editFormat);
      return;
    }
    const patches = value instanceof LargeValue ? value.patchesSince(before) : null;
    if (patches) {
      this.#begin(CHANGE.patch, key, deadlineMs).number(patches.length);
      for (const { offset, bytes } of patches) this.out.number(offset).bytes(bytes);
      return;
    }
    const out = this.#beginPut(key, before, deadlineMs).byte(0);
    if (value instanceof LargeValue) out.inPieces(value.length, value.pieces());
    else if (value.length > DIRECT_BYTES_MAX) out.bytes(value);
    // A view of a short value would keep the whole input of its connection in memory.
    else out.part(value, 0, value.length);
  }

  /** The same as `put`, for a short string. */
  putShort(key: KeyCursor, value: Buffer, start: number, end: number, deadlineMs: number | null): void {
    this.marks.markKey(key.position);
    this.#replaces(key.exists ? key.shortFacts : 'missing');
    const out = this.out.byte(CHANGE.put).number(key.database).number(key.position).part(key.keyBytes, key.keyStart, key.keyEnd);
    if (deadlineMs === null) out.byte(0);
    else out.byte(1).number(deadlineMs);
    out.byte(0).part(value, start, end);
  }

  #putPacked(key: Key, before: Entry | undefined, { type }: Collection, packed: Packed, deadlineMs: number | null): void {
    const splices = before?.type === type ? packed.splicesSince((bytes) => before.hasBytes(bytes)) : null;
    if (!splices) {
      this.#beginPut(key, before, deadlineMs).byte(TYPES.indexOf(type)).bytes(packed.bytes);
      return;
    }
    this.#begin(CHANGE.splice, key, deadlineMs).number(splices.length);
    for (const { start, removedBytes, inserted } of splices) this.out.number(start).number(removedBytes).bytes(inserted);
    this.out.number(packed.count);
  }

  #putTrees(key: Key, before: Entry | undefined, collection: Collection, deadlineMs: number | null): void {
    const { out } = this;
    const { type, header, trees } = collection;
    const isEdit = collection.hasEditsSince(before);
    if (isEdit && this.featureLevel >= COUNTED_TREES_LEVEL)
      this.#begin(CHANGE.editCountedTrees, key, deadlineMs).bytes(header).number(trees.length);
    else if (isEdit) this.#begin(CHANGE.editTrees, key, deadlineMs).bytes(header);
    else this.#begin(CHANGE.putTrees, key, deadlineMs).byte(TYPES.indexOf(type)).bytes(header).number(trees.length);
    for (const tree of trees) {
      if (isEdit && tree.edits) out.append(tree.edits);
      let rank = 0;
      for (const element of isEdit ? [] : tree.from()) this.#element(type, rank++, element);
      out.byte(EDIT.end);
    }
  }

  /** Records a new collection with trees in several changes, and pauses after each. The caller may then begin another entry. */
  *putInSlices(
    key: Key,
    collection: Collection,
    deadlineMs: number | null,
    sliceBytes: number,
  ): Generator<void, void, undefined> {
    const { out } = this;
    const { type, header, trees } = collection;
    const endTrees = (count: number): void => Array.from({ length: count }).forEach(() => out.byte(EDIT.end));
    this.#begin(CHANGE.putTrees, key, deadlineMs).byte(TYPES.indexOf(type)).bytes(header).number(trees.length);
    for (const [position, tree] of trees.entries()) {
      let rank = 0;
      for (const element of tree.from()) {
        this.#element(type, rank++, element);
        if (out.length < sliceBytes) continue;
        endTrees(trees.length - position);
        yield;
        this.#begin(CHANGE.editTrees, key, deadlineMs).bytes(header);
        endTrees(position);
      }
      out.byte(EDIT.end);
    }
  }

  #element(type: CollectionType, rank: number, { order, key, value }: Element): void {
    if (type === 'list') this.out.byte(EDIT.insertAt).number(rank).bytes(value);
    else this.out.byte(EDIT.set).number(order).bytes(key).bytes(value);
  }

  /** @param kind `remove`, `expire` or `evict` */
  remove(kind: number, key: Key, before: RecordFacts): void {
    this.#replaces(before);
    this.keys(kind, key);
  }

  keys(kind: number, first: Key, second?: Key): void {
    this.out.byte(kind);
    this.#key(first);
    if (second) this.#key(second);
  }

  row(space: SpaceName, table: string, key: Buffer, value: Buffer | null): void {
    this.record(value ? CHANGE.putRow : CHANGE.removeRow, SPACE_NAMES.indexOf(space));
    this.marks.markSpace(space);
    // Spaces may reuse their buffers.
    this.out.text(table).bytes(Buffer.from(key));
    if (value) this.out.bytes(Buffer.from(value));
  }

  copyRow(space: SpaceName, from: RowName, to: RowName): void {
    this.record(CHANGE.copyRow, SPACE_NAMES.indexOf(space));
    this.marks.markSpace(space);
    for (const { table, key } of [from, to]) this.out.text(table).bytes(Buffer.from(key));
  }

  text(kind: number, text: string): void {
    this.marks.markKind(kind);
    this.out.byte(kind).text(text);
  }

  putScript(kind: ScriptKind, source: Buffer): void {
    this.out.byte(CHANGE.putScript).byte(SCRIPT_KINDS.indexOf(kind)).bytes(source);
  }

  putWaiter({ id, command, deadlineMs }: Waiter): void {
    this.record(CHANGE.putWaiter, deadlineMs === null ? 0 : deadlineMs + 1);
    this.out.bytes(encodeBatch({ timeMs: 0, operations: [{ type: 'blocking', waiter: id, command }] }));
  }

  removeWaiter(id: WaiterId): void {
    this.out.byte(CHANGE.removeWaiter);
    this.#waiter(id);
  }

  outcome({ member, request }: Origin, encodedReply: Buffer): void {
    this.out.byte(CHANGE.outcome).ascii(member).number(request).bytes(encodedReply);
  }

  announce(announcement: Announcement): void {
    const out = this.out.byte(CHANGE.announce).byte(ANNOUNCEMENTS.indexOf(announcement.type));
    switch (announcement.type) {
      case 'event':
        out.number(announcement.database).text(announcement.event).bytes(announcement.key);
        return;
      case 'message':
        out.bytes(announcement.channel).bytes(announcement.message).byte(Number(announcement.isSharded));
        return;
      case 'served':
        this.#waiter(announcement.waiter).bytes(encodedReply(announcement.reply));
        return;
      case 'forgotten':
        this.#waiter(announcement.waiter);
        return;
      case 'check':
        out.text(announcement.text);
        return;
      case 'slots':
        return;
      case 'space':
        out.byte(SPACE_NAMES.indexOf(announcement.space));
        return;
      case 'stream':
        out.number(announcement.database).byte(Number(announcement.key !== null));
        if (announcement.key) out.bytes(announcement.key);
        return;
      default:
        assertNever(announcement);
    }
  }

  #replaces(replaced: Replaced): void {
    if (this.featureLevel >= REPLACES_LEVEL) writeReplaced(this.out.byte(CHANGE.replaces), replaced);
  }

  #beginPut(key: Key, before: Entry | undefined, deadlineMs: number | null): ChangeWriter {
    this.#replaces(before ?? 'missing');
    return this.#begin(CHANGE.put, key, deadlineMs);
  }

  #begin(kind: number, key: Key, deadlineMs: number | null): ChangeWriter {
    this.out.byte(kind);
    if (deadlineMs === null) return this.#key(key).byte(0);
    return this.#key(key).byte(1).number(deadlineMs);
  }

  #key({ database, position, bytes }: Key): ChangeWriter {
    this.marks.markKey(position);
    return this.out.number(database).number(position).bytes(bytes);
  }

  #waiter({ member, process, request }: WaiterId): ChangeWriter {
    return this.out.text(member).number(process).number(request);
  }
}

const ENCODED_OK = Buffer.from(encode(OK));

export function encodedReply(reply: Reply): Buffer {
  return reply === OK ? ENCODED_OK : encode(reply);
}

function encode(reply: Reply): Buffer {
  const writer = new ByteWriter(32);
  writeReply(writer, reply);
  return writer.view();
}
