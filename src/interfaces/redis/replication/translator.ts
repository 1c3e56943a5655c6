/**
 * Turns committed entries into commands for Redis. A change only makes sense with the state before it, and the member's own keyspace may be
 * ahead. So the entries are applied to a fork, with this class in the place of the leader's recorder: like that, it can't miss a change.
 */
import { assertNever } from '../../../base/assert.ts';
import { CHANGE } from '../../../storage/keyspace/changes/kinds.ts';
import { ChangeRecorder } from '../../../storage/keyspace/changes/recorder.ts';
import { UndoLog } from '../../../storage/keyspace/changes/undo-log.ts';
import { Collection } from '../../../storage/keyspace/values/collection.ts';
import { KeyRecord } from '../../../storage/keyspace/keys/entry.ts';
import type { Entry, RecordFacts } from '../../../storage/keyspace/keys/entry.ts';
import { EvictionSettings } from '../../../storage/keyspace/eviction/settings.ts';
import { slotAt } from '../../../storage/keyspace/keys/key.ts';
import { Key } from '../../../storage/keyspace/keys/key.ts';
import type { KeyCursor } from '../../../storage/keyspace/keys/key-cursor.ts';
import type { Keyspace } from '../../../storage/keyspace/keyspace.ts';
import type { ScriptKind } from '../../../storage/keyspace/commands/scripts.ts';
import { StateMachine } from '../../../storage/keyspace/state-machine.ts';
import { LargeValue, valueBytes } from '../../../storage/keyspace/values/value.ts';
import type { StringValue, Value } from '../../../storage/keyspace/values/value.ts';
import { HashValue } from '../../../storage/keyspace/values/hash.ts';
import { JSON_TYPE } from '../../../storage/keyspace/values/json.ts';
import type { JsonValue } from '../../../storage/keyspace/values/json.ts';
import type { ListValue } from '../../../storage/keyspace/values/list.ts';
import type { SetValue } from '../../../storage/keyspace/values/set.ts';
import type { SortedSetValue } from '../../../storage/keyspace/values/sorted-set.ts';
import { StreamValue } from '../../../storage/keyspace/values/stream.ts';
import { rangeAround } from '../../../base/slots.ts';
import type { Words } from '../rdb/restore.ts';
import { dumpOf } from '../rdb/write-value.ts';
import type { CommandOutput } from './command-output.ts';
import { fieldDeadlineCommands, hashCommands, listCommands, setCommands, sortedSetCommands } from './element-commands.ts';
import { jsonCommands } from './json-commands.ts';
import { streamCommands } from './stream-commands.ts';
import type { EditFormat } from '../../../storage/keyspace/values/element-tree.ts';
import { serialOf } from '../../../storage/keyspace/values/stored-values.ts';

export class Translator extends ChangeRecorder {
  readonly keyspace: Keyspace;
  /** The number of keys that were changed. */
  changedKeys = 0;
  /** Whether the last entry has changed a JSON document. */
  hasChangedJson = false;
  readonly #state: StateMachine;
  readonly #output: CommandOutput;
  readonly #undo = new UndoLog();
  /** The last change removed this key. If the next one stores its value, that is a RENAME or MOVE. */
  #removed: { readonly key: Key; readonly serial: number } | null = null;

  /** @param keyspace a fork of the committed state, which this class changes */
  constructor(keyspace: Keyspace, output: CommandOutput) {
    super();
    // Otherwise it would count uses of keys a second time, in the table that it shares with the member.
    keyspace.eviction = EvictionSettings.none;
    this.keyspace = keyspace;
    this.#state = new StateMachine(keyspace);
    this.#output = output;
  }

  /** Adds the commands for the next entry to the output. */
  translate(index: number, payload: Uint8Array): void {
    this.hasChangedJson = false;
    this.keyspace.beginRecording(this.#undo, this);
    this.#state.apply(index, payload);
    this.keyspace.endRecording();
    this.#sendRemoval();
    this.keyspace.pages.commit(this.#undo.journal);
    this.#undo.clear();
    this.out.clear();
  }

  /** Commands have to name each element. */
  override get editFormat(): EditFormat {
    return 'single-elements';
  }

  override put(key: Key, before: Entry | undefined, value: Value, deadlineMs: number | null): void {
    if (this.#removed && this.#removed.serial === serialOf(value) && serialOf(value) !== 0 && this.#isOwn(key))
      this.#move(this.#removed.key, key);
    else this.#send(key, this.#isOwn(key) ? this.#commandsFor(key.bytes, before, value, deadlineMs) : []);
    if (value instanceof Collection) value.trackEdits(this.editFormat);
    // The next change of a stream is compared with this version.
    if (value instanceof StreamValue) this.keyspace.pages.savepoint();
  }

  override putShort(at: KeyCursor, value: Buffer, start: number, end: number, deadlineMs: number | null): void {
    const key = new Key(at.keyBytes.subarray(at.keyStart, at.keyEnd), at.database, at.position);
    this.put(key, undefined, value.subarray(start, end), deadlineMs);
  }

  override remove(_kind: number, key: Key, before: RecordFacts): void {
    this.#sendRemoval();
    this.changedKeys += 1;
    if (this.#isOwn(key)) this.#removed = { key, serial: before instanceof KeyRecord ? before.serial : 0 };
  }

  override record(kind: number, first = 0, second = 0): void {
    if (kind !== CHANGE.flush && kind !== CHANGE.swap) return;
    this.#sendRemoval();
    if (kind === CHANGE.swap) this.#output.add(null, ['SWAPDB', String(first), String(second)]);
    // FLUSHALL flushes every database, and the replica may have fewer.
    else if (this.keyspace.databaseAt(first).records.size > 0) this.#output.add(first, ['FLUSHDB']);
  }

  override putScript(kind: ScriptKind, source: Buffer): void {
    if (kind === 'library') this.#output.add(null, ['FUNCTION', 'LOAD', 'REPLACE', source]);
  }

  override text(kind: number, text: string): void {
    if (kind === CHANGE.removeLibrary) this.#output.add(null, ['FUNCTION', 'DELETE', text]);
  }

  /** Keys that another shard is sending, or that have moved there, aren't part of this one. */
  #isOwn({ position }: Key): boolean {
    const { shard } = this.keyspace;
    return shard === null || rangeAround(shard.owned, slotAt(position)) !== null;
  }

  #send({ database }: Key, commands: Iterable<Words>): void {
    this.#sendRemoval();
    this.changedKeys += 1;
    for (const words of commands) this.#output.add(database, words);
  }

  #sendRemoval(): void {
    if (this.#removed) this.#output.add(this.#removed.key.database, ['DEL', this.#removed.key.bytes]);
    this.#removed = null;
  }

  /** Only MOVE changes the database, and it keeps the name. */
  #move(from: Key, to: Key): void {
    this.#removed = null;
    if (from.database === to.database) this.#send(from, [['RENAME', from.bytes, to.bytes]]);
    else {
      this.#send(to, [['DEL', to.bytes]]);
      this.#send(from, [['MOVE', from.bytes, String(to.database)]]);
    }
  }

  *#commandsFor(key: Buffer, before: Entry | undefined, value: Value, deadlineMs: number | null): Iterable<Words> {
    this.hasChangedJson ||= typeOf(value) === JSON_TYPE;
    const edits = value instanceof Collection ? this.#edits(key, before, value) : patches(key, before, value);
    if (edits) {
      yield* edits;
      if (deadlineMs !== (before?.type === typeOf(value) ? before.deadlineMs : null))
        yield deadlineMs === null ? ['PERSIST', key] : ['PEXPIREAT', key, String(deadlineMs)];
    } else if (value instanceof Collection) yield* this.#whole(key, value, deadlineMs);
    else yield ['SET', key, valueBytes(value), ...(deadlineMs === null ? [] : ['PXAT', String(deadlineMs)])];
  }

  /** Null if the whole collection has to be sent. That includes all packed ones, which are short. */
  #edits(key: Buffer, before: Entry | undefined, collection: Collection): Iterable<Words> | null {
    if (collection.packed || !collection.hasEditsSince(before)) return null;
    const { type } = collection;
    switch (type) {
      case 'hash':
        return hashCommands(key, collection as HashValue);
      case 'set':
        return setCommands(key, collection as SetValue);
      case 'zset':
        return sortedSetCommands(key, collection as SortedSetValue);
      case 'list':
        return listCommands(key, collection as ListValue, this.#output.marker);
      case 'stream':
        return streamCommands(key, before?.storedValue(this.keyspace.pages) as StreamValue, collection as StreamValue);
      case JSON_TYPE:
        return jsonCommands(key, collection as JsonValue);
      default:
        return assertNever(type);
    }
  }

  *#whole(key: Buffer, collection: Collection, deadlineMs: number | null): Iterable<Words> {
    const payload = dumpOf(collection, 'common', (bytes) => this.#output.expect(bytes));
    if (payload) yield ['RESTORE', key, String(deadlineMs ?? 0), payload, 'REPLACE', 'ABSTTL'];
    if (collection instanceof HashValue && collection.mayHaveDeadlines)
      for (const [field] of collection.from()) yield* fieldDeadlineCommands(key, collection, field);
  }
}

function typeOf(value: Value): string {
  return value instanceof Collection ? value.type : 'string';
}

/** Null if the whole string has to be sent. */
function patches(key: Buffer, before: Entry | undefined, value: StringValue): readonly Words[] | null {
  const writes = value instanceof LargeValue ? value.patchesSince(before) : null;
  if (!writes) return null;
  const commands = writes.map(({ offset, bytes }): Words => ['SETRANGE', key, String(offset), bytes]);
  return before && before.type !== 'string' ? [['DEL', key], ...commands] : commands;
}
