/** The parts of a command: its definition in the command table, its parsed arguments, and the action that runs it. */
import { ownCopies } from '../../../base/bytes.ts';
import { assert, present } from '../../../base/assert.ts';
import type { Reply } from '../../../base/reply.ts';
import type { Announcement } from '../listeners/announcement.ts';
import type { Collection } from '../values/collection.ts';
import type { ValueType } from '../values/collections.ts';
import { entryBytes } from '../keys/entry.ts';
import type { Entry } from '../keys/entry.ts';
import type { KeyUsage } from '../eviction/key-usage.ts';
import type { EvictionSettings } from '../eviction/settings.ts';
import { Key } from '../keys/key.ts';
import type { EventClass } from '../listeners/notifications.ts';
import type { Scripts } from './scripts.ts';
import type { StringValue, Value } from '../values/value.ts';
import type { Budget } from '../budgets/budget.ts';
import { ARGUMENT_BYTES_OVERHEAD, LONG_ARGUMENT_BYTES_MIN } from '../limits.ts';
import type { ReplySink, Words } from '../../../base/words.ts';
import type { KeyCursor } from '../keys/key-cursor.ts';
import type { Pages } from '../../pages/pages.ts';

/** The command's name, then its arguments. */
export type CommandArguments = readonly Buffer[];

/** What a running script may do. */
export interface ScriptAccess {
  readonly database: number;
  readonly isReadOnly: boolean;
  /** Whether its user certainly may run this command with one key. */
  allowsKey(name: string, words: Words): boolean;
}

/** The keyspace as seen by a command that reads only the keys in its arguments. Expired keys are not visible. */
export interface KeyspaceView {
  /** The current time for TTL and similar commands. */
  readonly nowMs: number;
  readonly budget: Budget;
  /** For new collections. Their pages are freed when the command ends, unless it stores them. */
  readonly pages: Pages;
  /** The reply may be lazy: it goes straight to a client's connection, or belongs to a transaction. */
  readonly mayStream?: boolean;
  /** The data is cold, and REPLY_TOO_LONG makes the caller try again with room for any reply. Only a streamed one can wait for pages. */
  readonly prefersRetry?: boolean;
  find(key: Key): Entry | undefined;
  /** The value's bytes. Later changes of the value don't affect them. */
  bytesOf(value: StringValue): Buffer;
  /** Like `bytesOf`, for a part of the value. */
  partOf(value: StringValue, start: number, end: number): Buffer;
  readonly scripts: Scripts;
  /** How many databases a command may name. */
  readonly databaseCount: number;
  readonly eviction: EvictionSettings;
  /** Null unless eviction is enabled. */
  readonly usage: KeyUsage | null;
  /** Runs a command for a script. An error is an error reply, worded as in Redis. */
  callFromScript(words: CommandArguments, database: number, isReadOnly: boolean): Reply;
  /** The same on the direct path (direct.ts). False, without any effect, if the command has to take the general one. */
  directFromScript(words: Words, out: ReplySink, script: ScriptAccess): boolean;
  /** A random integer from 0 to `count` - 1.  */
  draw(count: number): number;
}

/** The keyspace as seen by a command that scans all keys, such as SCAN. */
export interface WholeKeyspaceView extends KeyspaceView {
  readonly liveKeys: number;
  /** Entries ordered by position (see key.ts), starting at `position`; with `prefix`, only keys that start with it. */
  entriesFrom(position: number, prefix?: Buffer): Iterable<Entry>;
  /** Like `entriesFrom`, but includes the keys that have expired and aren't removed yet, so that a walk can end among them. */
  heldFrom(position: number): Iterable<Entry>;
  isExpired(entry: Entry): boolean;
  /** Announces that about this many of those will be read, so that their pages are loaded together. */
  expectEntries(position: number, count: number): void;
  /** A lazy reply with the keys as they are now. Only if `mayStream`. */
  streamedKeys(matches: (key: Buffer) => boolean): Reply;
  /** The position of a random key. */
  randomPosition(): number;
}

/** The keyspace as seen by a write. Check everything that can fail before the first change: only scripts and transactions are undone. */
export interface KeyspaceWriter extends KeyspaceView {
  /** The current command is a blocked one that runs again because its key has changed. */
  readonly isServingWaiter: boolean;
  /** Call this before changing a collection from `find`. After a change, the command must store it or remove its key. */
  changeable<Kind extends Collection>(collection: Kind): Kind;
  /** Stores a value. */
  put(key: Key, value: Value, deadlineMs: number | null): void;
  /** For direct commands: stores the string from `start` to `end`. It must fit into the record, and so must the key's current value. */
  storeShort(key: KeyCursor, value: Buffer, start: number, end: number, deadlineMs: number | null): void;
  /** Like `put`, for a change that can't end the wait of any command. */
  putQuietly(key: Key, value: Value, deadlineMs: number | null): void;
  /** Stores a collection, or removes the key if no element is left. */
  putOrRemove(key: Key, collection: Collection, deadlineMs: number | null): void;
  /** False if the key didn't exist. */
  remove(key: Key): boolean;
  /** Removes all keys of a database. */
  removeAll(database: number): void;
  /** Gives the value and the deadline of an existing key to another one, without logging the value again. */
  transfer(kind: 'move' | 'copy', from: Key, to: Key): void;
  /** SWAPDB. */
  swap(first: number, second: number): void;
  /**
   * Bytes that release 0.2.0 had to copy for a change of this value, because replies to the current log entry shared them. Pass them to
   * `spendGeneratedBytes`.
   */
  bytesCopiedByChange(value: StringValue): number;
  subscribersOf(channel: Buffer, isSharded: boolean): number;
  announce(announcement: Announcement): void;
  /** False if `notify` does nothing. */
  readonly notifies: boolean;
  /** Announces a keyspace notification, with the class and the name that Redis uses. */
  notify(eventClass: EventClass, event: string, key: Key): void;
}

export interface ReadAction {
  readonly type: 'read';
  readonly wholeKeyspace: false;
  /** For XREAD with BLOCK. */
  readonly wait: ReadWait | null;
  /** Returns NULL_ARRAY if the command has to wait. */
  readonly run: (view: KeyspaceView) => Reply;
}

/** A read waits on the member that its client is connected to, which repeats it when one of the streams has changed. */
export interface ReadWait {
  /** 0: wait until there is something to return. */
  readonly timeoutMs: number;
  /** The words of the repeated command: `$` means the last entry at this time. */
  readonly repeated: (view: KeyspaceView) => CommandArguments;
}

/** Scans keys that are not in the command's arguments. */
export interface ScanAction {
  readonly type: 'read';
  readonly wholeKeyspace: true;
  readonly run: (view: WholeKeyspaceView) => Reply;
}

export interface WriteAction {
  readonly type: 'write';
  /** Rejected while memory or disk is full (rule S17). */
  readonly grows: boolean;
  /** It grows only to move data, or to read it in a group, so it may exceed the limit for data (worker-reserve.ts). */
  readonly rearranges?: boolean;
  /** The length of the element that it adds, if that consists of several arguments. */
  readonly addedBytes?: number;
  /** For commands that can block. */
  readonly wait: Wait | null;
  /** Returns BLOCKED if the command has to wait. If it then changes something while `isServingWaiter`, it runs forever. */
  readonly run: (writer: KeyspaceWriter) => Reply;
  /** What a standby runs instead, for a command that may not need to write (rule S28). */
  readonly onStandby?: (view: KeyspaceView) => Reply;
}

export interface Wait {
  /** The command runs again when one of its keys gets a value of this type. */
  readonly type: ValueType;
  /** 0 to wait indefinitely. */
  readonly timeoutMs: number;
  /** The consumer group. If one command finds nothing for its group, the later ones can't either. */
  readonly group?: string;
  /** Whether the wait ends because of this changed key. It saves running a command that looks at many keys. */
  readonly endsAt?: (view: KeyspaceView, key: Key) => boolean;
  /** The command also runs again at this log time, which it moves each time. Only the leader knows it; a new one starts with 0. */
  readonly retry?: { atMs: number };
  /** The keys that it waits for, if that isn't all of them. */
  readonly keys?: readonly Key[];
  /**
   * The reply in a transaction or script, where commands never block. After a timeout, the reply is always NULL_ARRAY, as in
   * Redis.
   */
  readonly nothing: Reply;
}

/** The result of a command that waits for one of its keys. It runs again when one of them changes. */
export const BLOCKED: Reply = { type: 'simple', text: 'BLOCKED' };

export interface InvalidAction {
  readonly type: 'invalid';
  readonly reply: Reply;
}

export type Action = ReadAction | ScanAction | WriteAction | InvalidAction;

/**
 * Finds the keys of a command whose arguments determine their positions.
 *
 * @param words the command's words, at least those before `at`
 * @param length the number of words
 * @returns whether the word at this index is a key
 */
export type KeyFinder = (words: CommandArguments, at: number, length: number) => boolean;

/** Where the keys of a command are. */
export interface KeyPositions {
  /** Position of the first key; 0 if the command has none. */
  readonly firstKey: number;
  /** Position of the last key; negative if counted from the end. */
  readonly lastKey: number;
  readonly step: number;
  /** Replaces the three positions. */
  readonly findKeys?: KeyFinder;
  /** The option with which the command reads keys that it doesn't name, such as BY of SORT; null if it has none. */
  readonly patternOptionOf?: (words: CommandArguments) => string | null;
}

/** What the COMMAND command returns about a command. */
export interface CommandInformation extends KeyPositions {
  /** Lower case. */
  readonly name: string;
  /** Number of arguments including the name; negative for a minimum. */
  readonly arity: number;
  readonly flags: readonly string[];
  /** ACL categories in addition to those that the flags imply. */
  readonly categories: readonly string[];
  /** The command exists once the cluster has reached this feature level (rule S16). */
  readonly sinceFeatureLevel: number;
}

export interface CommandDefinition extends CommandInformation {
  /** Identifies the command in the log. */
  readonly opcode: number;
  /** Its time depends only on its arguments. */
  readonly isFast: boolean;
  /** EVAL, FCALL and their relatives. */
  readonly isScript: boolean;
  /** It counts as a use of its keys, which protects them from eviction. */
  readonly usesKeys: boolean;
  /** Whether the command may add an element with this argument as its name: a member of a set, or a field of a hash. */
  readonly isNameAt: (at: number) => boolean;
  /** The deadline that the command sets, if it names a valid one as a Unix time; otherwise null. */
  readonly absoluteDeadlineOf: (command: Command) => number | null;
  /** The first argument when the command is decoded from the log. */
  readonly nameBytes: Buffer;
  /** The type that the values of its keys must have; the command fails with WRONGTYPE otherwise. Null: any, or checked by `run`. */
  readonly valueType: ValueType | null;
  /**
   * Checks everything that the client sent, except for the number of arguments, which was checked before. This happens before the
   * command is proposed (rule S15).
   *
   * @param keys in the order of the arguments
   * @param database the number of the selected database
   */
  readonly parse: (command: CommandArguments, keys: readonly Key[], database: number) => Action;
  /** For a command with options that feature level 1 lacked: `parse` without them, for the scripts in old entries (rule S16). */
  readonly parseAtLevel1: CommandDefinition['parse'] | null;
}

/** A command with its keys. The member that receives it computes their positions, which are then stored in the log. */
export class Command {
  readonly type = 'command';
  readonly definition: CommandDefinition;
  readonly arguments: CommandArguments;
  readonly keys: readonly Key[];
  /** The number of the database that it runs in. */
  readonly database: number;
  #action: Action | null = null;

  constructor(definition: CommandDefinition, parts: CommandArguments, keys: readonly Key[], database = 0) {
    this.definition = definition;
    this.arguments = parts;
    this.keys = keys;
    this.database = database;
  }

  /** Creates a command that a client sent, and computes the positions of its keys. */
  static arrived(definition: CommandDefinition, words: CommandArguments, database = 0): Command {
    let keys: Key[] | null = null;
    for (let at = 1; at < words.length; at += 1) {
      const word = words[at];
      if (word && isKeyAt(definition, at, words.length, words)) keys = withKey(keys, new Key(word, database));
    }
    return new Command(definition, words, keys ?? [], database);
  }

  /** A copy that doesn't refer to the entry's bytes, for a command that has to wait. */
  kept(): Command {
    const words = ownCopies(this.arguments);
    return Command.arrived(this.definition, words, this.database);
  }

  /** Parsed on first use. */
  get action(): Action {
    this.#action ??= this.definition.parse(this.arguments, this.keys, this.database);
    return this.#action;
  }
}

/** Arity as in Redis: it includes the name, and a negative number is a minimum. */
export function fitsArity(arity: number, length: number): boolean {
  return arity >= 0 ? length === arity : length >= -arity;
}

/**
 * Whether the argument at this index is a key.
 *
 * @param words the command's words, at least those before `at`
 */
export function isKeyAt(
  { firstKey, lastKey, step, findKeys }: KeyPositions,
  at: number,
  length: number,
  words: CommandArguments,
): boolean {
  if (findKeys) return findKeys(words, at, length);
  const last = lastKey < 0 ? length + lastKey : lastKey;
  return firstKey > 0 && at >= firstKey && at <= last && (at - firstKey) % step === 0;
}

export function keyAt(keys: readonly Key[], at: number): Key {
  return present(keys[at], 'a command has all keys that its definition lists');
}

export function invalid(reply: Reply): InvalidAction {
  return { type: 'invalid', reply };
}

export function read(run: (view: KeyspaceView) => Reply, wait: ReadWait | null = null): ReadAction {
  return { type: 'read', wholeKeyspace: false, wait, run };
}

export function readAll(run: (view: WholeKeyspaceView) => Reply): ScanAction {
  return { type: 'read', wholeKeyspace: true, run };
}

/** A write that may add data. It fails while memory is full. */
export function growingWrite(run: (writer: KeyspaceWriter) => Reply): WriteAction {
  return { type: 'write', grows: true, wait: null, run };
}

/** Like `growingWrite`, for a command that also works while memory is full, as long as the reserve lasts. */
export function rearrangingWrite(run: (writer: KeyspaceWriter) => Reply): WriteAction {
  return { type: 'write', grows: true, rearranges: true, wait: null, run };
}

/** A write that blocks until it has something to return. @param grows it moves that to another key */
export function blocking(wait: Wait, grows: boolean, run: (writer: KeyspaceWriter) => Reply): WriteAction {
  return { type: 'write', grows, rearranges: grows, wait, run };
}

/** A write that adds no data, and works while memory is full. */
export function write(run: (writer: KeyspaceWriter) => Reply): WriteAction {
  return { type: 'write', grows: false, wait: null, run };
}

/** Like `write`, for a command that also works on a standby. */
export function writeOrRead(run: WriteAction['run'], onStandby: (view: KeyspaceView) => Reply): WriteAction {
  return { type: 'write', grows: false, wait: null, run, onStandby };
}

/** Whether there is room for a new deadline, which stores the key again. */
export function hasRoomForDeadline(writer: KeyspaceWriter, key: Key, current: Entry): boolean {
  return current.deadlineMs !== null || writer.budget.hasRoom(entryBytes(key.bytes.length, 0, true));
}

/** Upper bound for what a command adds to the data if it stores each argument once, in accounted bytes. */
export function sentBytesMax(command: Command): number {
  const { arguments: words, keys } = command;
  let bytes = 0;
  for (const key of keys) bytes += entryBytes(key.bytes.length, 0, true);
  for (let at = 1; at < words.length; at += 1) {
    const length = words[at]?.length ?? 0;
    bytes += entryBytes(0, length, false);
    // A long name is in up to two trees, and is copied on its way there.
    if (isLongName(command, at)) bytes += 5 * length;
  }
  return bytes;
}

export function isLongName({ arguments: words, keys, definition }: Command, at: number): boolean {
  const word = words[at];
  return (word?.length ?? 0) > LONG_ARGUMENT_BYTES_MIN && (definition.isNameAt(at) || keys.some(({ bytes }) => bytes === word));
}

/** The memory that a command needs. */
export function commandBytes(command: CommandArguments): number {
  let bytes = 0;
  for (const argument of command) bytes += argument.length + ARGUMENT_BYTES_OVERHEAD;
  return bytes;
}

export function mayWait({ action }: Command): boolean {
  return (action.type === 'write' || (action.type === 'read' && !action.wholeKeyspace)) && action.wait !== null;
}

/** The keys whose changes can end the wait of a blocked command. */
export function awaitedKeys({ action, keys }: Command): readonly Key[] {
  return (action.type === 'write' ? action.wait?.keys : undefined) ?? keys;
}

/** How a blocked write waits. */
export function waitOf({ action }: Command): Wait {
  assert(action.type === 'write' && action.wait !== null, 'only commands that can wait are blocked');
  return action.wait;
}

/** How a blocked read waits. */
export function readWaitOf({ action }: Command): ReadWait {
  assert(action.type === 'read' && !action.wholeKeyspace && action.wait !== null, 'only reads that can wait are blocked');
  return action.wait;
}

/** Appends a key. Most commands have one, and the first `push` to an empty array would allocate room for 17. */
export function withKey(keys: Key[] | null, key: Key): Key[] {
  keys?.push(key);
  return keys ?? [key];
}
