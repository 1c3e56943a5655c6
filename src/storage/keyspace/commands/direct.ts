/**
 * The direct path, for the commands that make up most traffic. A direct command has one key, reads its arguments where they arrived, and
 * writes its reply straight into the output. It only handles the usual case. For anything else, including every error, it returns false
 * before it has changed or written anything, and the general command runs instead. Both must have the same effect, byte for byte.
 */
import type { ReplySink, Words } from '../../../base/words.ts';
import type { Budget } from '../budgets/budget.ts';
import type { KeyspaceWriter } from './command.ts';
import { Key, positionIn, slotAt } from '../keys/key.ts';
import { CURSOR_KEY_BYTES_MAX } from '../keys/key-cursor.ts';
import type { KeyCursor } from '../keys/key-cursor.ts';
import type { Keyspace } from '../keyspace.ts';
import type { ReadView } from './read-view.ts';

/** A longer command or value is left to the general path, which limits the memory of replies. */
export const DIRECT_BYTES_MAX = 64 * 1024;

/** More than an argument adds to the data, besides twice its length. */
const ACCOUNTED_WORD_BYTES_MAX = 512;

/** The key has not expired, and the number of words fits the command's arity. */
export interface DirectCommand {
  readonly isWrite: boolean;
  readonly run: (words: Words, key: KeyCursor, out: ReplySink, writer: KeyspaceWriter) => boolean;
}

export function directRead(run: (words: Words, key: KeyCursor, out: ReplySink) => boolean): DirectCommand {
  return { isWrite: false, run };
}

/** It may add its arguments to the data. */
export function directWrite(run: DirectCommand['run']): DirectCommand {
  return { isWrite: true, run };
}

/** The row of a command that has a direct version. */
export interface DirectDefinition {
  readonly name: string;
  readonly arity: number;
  readonly direct: DirectCommand;
}

/** A direct command with its arguments. One object serves all calls of runs or of a script in turn. */
export class DirectCall {
  readonly words: Words;
  command = NO_COMMAND;
  database = 0;
  position = 0;

  constructor(words: Words) {
    this.words = words;
  }

  get slot(): number {
    return slotAt(this.position);
  }

  /** Call this when `words` holds a new command. False if it is too long. @param position that of its key, if it is known */
  prepare(direct: DirectCommand, database: number, position?: number): boolean {
    const { words } = this;
    if (words.lengthOf(1) > CURSOR_KEY_BYTES_MAX || words.endOf(words.count - 1) - words.startOf(0) > DIRECT_BYTES_MAX)
      return false;
    this.command = direct;
    this.database = database;
    this.position = position ?? positionIn(words.bytes, words.startOf(1), words.endOf(1));
    return true;
  }
}

const NO_COMMAND = directRead(() => false);

/** The key of a direct command as an object, for the functions that it shares with the general one. */
export function keyOf(words: Words, { database, position }: KeyCursor): Key {
  return new Key(words.viewOf(1), database, position);
}

/** Null unless this shard serves the key, and it hasn't expired by this time (rules S13 and S25). */
function cursorFor(keyspace: Keyspace, call: DirectCall, nowMs: number): KeyCursor | null {
  const { shard } = keyspace;
  if (shard?.isSharded && !shard.serves(call.slot)) return null;
  const { words } = call;
  const key = keyspace.cursorAt(call.database, call.position, words.bytes, words.startOf(1), words.endOf(1));
  keyspace.pace.count(words.count);
  return key.deadlineMs !== null && key.deadlineMs <= nowMs ? null : key;
}

/** @param lookups counts the keys that were found and missed */
export function readDirectly(
  keyspace: Keyspace,
  call: DirectCall,
  out: ReplySink,
  nowMs: number,
  lookups: Pick<ReadView, 'found' | 'missed'> | null,
): boolean {
  const key = keyspace.isStandby ? null : cursorFor(keyspace, call, nowMs);
  if (!key || !call.command.run(call.words, key, out, keyspace)) return false;
  if (key.exists) keyspace.usage?.use(key, nowMs);
  if (lookups && key.exists) lookups.found += 1;
  else if (lookups) lookups.missed += 1;
  return true;
}

/** Only on the leader, as part of an operation. */
export function writeDirectly(keyspace: Keyspace, call: DirectCall, out: ReplySink, budget: Budget): boolean {
  const { words } = call;
  const sentBytes = words.endOf(words.count - 1) - words.startOf(1);
  // The key is also stored with its deadline, and counts twice.
  const bytesMax = 2 * sentBytes + 4 * words.lengthOf(1) + words.count * ACCOUNTED_WORD_BYTES_MAX;
  if (!keyspace.takesDirectWrites || keyspace.entrySpace.room.isFull || !budget.hasRoom(bytesMax)) return false;
  const key = cursorFor(keyspace, call, keyspace.nowMs);
  const existed = key?.exists === true;
  const hasRun = key !== null && call.command.run(words, key, out, keyspace);
  if (hasRun && existed) keyspace.usage?.use(call, keyspace.nowMs);
  keyspace.settle();
  return hasRun;
}
