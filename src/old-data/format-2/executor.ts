/**
 * Runs log entries of data format 2, which hold commands: those of release 0.2.0, and those of a later release at feature level 1. Every member
 * runs them, and nothing is undone. So their results must never change, including where a limit stops them (rule S16).
 */
import { crc32 } from 'node:zlib';
import { assert } from '../../base/assert.ts';
import { arrayReply, NULL } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { sentBytesMax } from '../../storage/keyspace/commands/command.ts';
import type { Command, CommandArguments, ReadAction, ScanAction } from '../../storage/keyspace/commands/command.ts';
import { decodeBatch, originsIn } from '../../storage/keyspace/commands/batch-codec.ts';
import type { AppliedCommands } from '../../storage/keyspace/catalog.ts';
import type { Keyspace } from '../../storage/keyspace/keyspace.ts';
import { ScriptCalls } from '../../storage/keyspace/commands/script-calls.ts';
import { LIMIT_ERRORS, REPLY_TOO_LONG } from '../../storage/keyspace/commands/errors.ts';
import { Executor } from '../../storage/keyspace/commands/executor.ts';
import { KEY_STEPS } from '../../storage/keyspace/limits.ts';
import type { Operation } from '../../storage/keyspace/commands/operation.ts';
import { ReadView } from '../../storage/keyspace/commands/read-view.ts';
import { ScanBudget } from '../../storage/keyspace/budgets/walk.ts';
import { Format2Budget } from './budget.ts';
import {
  BUDGET_ERRORS,
  CALL_REPLY_TOO_LONG,
  COMMAND_BYTES_MAX,
  SCRIPT_SKIPPED_KEY_STEPS,
  SCRIPT_WALK_TOO_LONG,
  SKIPPED_AFTER_LIMIT,
  WALK_STEPS_PER_ELEMENT,
  WALK_STEPS_PER_ENTRY_MAX,
  WALK_TOO_LONG,
  WASTED_REPLIES_MAX,
} from './limits.ts';
import { callError } from './sizes.ts';
import type { QueuedCommands } from '../../storage/keyspace/commands/queued-commands.ts';

/** If at least this much space is left, no single command can exceed the limit (rule S17). */
const ROOM_FOR_ANY_COMMAND = 4 * COMMAND_BYTES_MAX;

/** One for each keyspace that has met such an entry. */
const executors = new WeakMap<Keyspace, Format2Executor>();

/** See `Catalog.applyOldEntry`. */
export function applyOldEntry(keyspace: Keyspace, index: number, payload: Uint8Array, isAnswered: boolean): AppliedCommands {
  const executor = executors.get(keyspace) ?? new Format2Executor(keyspace, new ScriptCalls(keyspace));
  executors.set(keyspace, executor);
  const { budget } = keyspace;
  const replies = executor.apply(index, payload, isAnswered);
  keyspace.budget = budget;
  const outcomes = (isAnswered ? originsIn(payload) : []).flatMap(({ position, ...origin }) => {
    const reply = replies[position];
    return reply ? [{ ...origin, reply: () => reply }] : [];
  });
  return { replies, outcomes };
}

class Format2Executor extends Executor {
  protected readonly budget = new Format2Budget(this.keyspace);
  /** Counts the steps of all transactions in the current entry. */
  #walk = new ScanBudget();
  /** The same for the scripts of the current operation, so that they don't fail because of other clients. */
  #scriptWalk: ScanBudget | null = null;
  /** Replies to the scripts of the current operation that were too long. */
  #wastedReplies = 0;
  /** The feature level that the members had, which the hash covers. The keyspace has a higher one. */
  #level = 1;

  /**
   * @param isAnswered whether a client gets the replies. If not, commands that only scan keys don't run
   * @returns one reply for each operation
   */
  apply(index: number, payload: Uint8Array, isAnswered: boolean): Reply[] {
    const { keyspace } = this;
    const { timeMs, dataBytesMax, operations } = decodeBatch(payload, keyspace.catalog);
    assert(index > keyspace.index, 'entries are applied in the order of their indexes');
    keyspace.hash.add(index);
    keyspace.hash.add(crc32(payload));
    keyspace.beginCommands(index);
    this.budget.beginEntry(dataBytesMax);
    this.isAnswered = isAnswered;
    this.#walk = new ScanBudget(WALK_STEPS_PER_ENTRY_MAX);
    this.#level = 1;
    this.expire(
      timeMs,
      operations.some(({ type }) => type === 'tick'),
    );
    return operations.map((operation) => this.run(operation));
  }

  override run(operation: Operation): Reply {
    this.#scriptWalk = null;
    this.#wastedReplies = 0;
    if (operation.type === 'forget-history') this.budget.beginEntry(Infinity);
    if (operation.type === 'raise-feature-level') this.keyspace.hash.add((this.#level = Math.max(this.#level, operation.level)));
    return super.run(operation);
  }

  protected beginOperation(isServingWaiter: boolean): void {
    this.keyspace.beginOperation(isServingWaiter);
    this.budget.beginOperation();
  }

  protected runAlone(command: Command): Reply {
    return this.runCommand(command);
  }

  /** Skips the writes after a command that exceeds a limit. They could delete what that command failed to copy or return. */
  protected runQueued(commands: QueuedCommands): Reply {
    const run = (command: Command): Reply =>
      this.budget.hasExceededLimit && command.action.type === 'write' ? SKIPPED_AFTER_LIMIT : this.#runPart(command);
    return this.budget.beginTransaction() ?? arrayReply(commands.map(run));
  }

  protected runForScript(words: CommandArguments, database: number, isReadOnly: boolean): Reply {
    this.budget.beginCall();
    const command = callError(words, database) ?? this.calls.prepare(words, database, isReadOnly, 1);
    if (command.type !== 'command') return command;
    if (this.#wastedReplies >= WASTED_REPLIES_MAX) return CALL_REPLY_TOO_LONG;
    this.budget.isInScript = true;
    const reply = this.#runPart(command);
    this.budget.isInScript = false;
    if (reply === CALL_REPLY_TOO_LONG) this.#wastedReplies += 1;
    return reply;
  }

  /** Runs a command of a transaction or script. */
  #runPart(command: Command): Reply {
    const reply = this.runCommand(command);
    if (reply.type !== 'error' || !(LIMIT_ERRORS.has(reply) || BUDGET_ERRORS.has(reply))) return reply;
    // Outside of scripts, only the member that answers runs a scan, so nothing may depend on its reply.
    const { action } = command;
    if (this.budget.isInScript || action.type !== 'read' || !action.wholeKeyspace) this.budget.hasExceededLimit = true;
    return reply === REPLY_TOO_LONG ? CALL_REPLY_TOO_LONG : reply;
  }

  protected runRead(action: ReadAction): Reply {
    return this.budget.runRead(action, this.keyspace);
  }

  protected runScan({ run }: ScanAction, command: Command): Reply {
    const { budget, keyspace } = this;
    const { isInScript } = budget;
    if (!isInScript && !this.isAnswered) return NULL;
    const walk = isInScript
      ? (this.#scriptWalk ??= new ScanBudget(WALK_STEPS_PER_ENTRY_MAX, SCRIPT_SKIPPED_KEY_STEPS))
      : this.#walk;
    const tooLong = isInScript ? SCRIPT_WALK_TOO_LONG : WALK_TOO_LONG;
    const stepsBefore = walk.steps;
    // Preparing a pattern takes time even if no key is compared with it.
    for (const argument of command.arguments) if (!walk.step(argument.length * KEY_STEPS)) return tooLong;
    const reply = budget.withScanReply(() => run(new ReadView(keyspace, budget, walk).begin(command.database, keyspace.nowMs)));
    // Only the scans of scripts run on every member, so only they may count as work of the entry.
    if (isInScript) budget.countElements(Math.ceil((walk.steps - stepsBefore) / WALK_STEPS_PER_ELEMENT));
    return walk.canContinue ? reply : tooLong;
  }

  protected countCommand(command: Command): void {
    this.keyspace.pace.count(command.arguments.length);
  }

  protected hasRoomFor(command: Command, grows: boolean): boolean {
    const { budget } = this;
    if (grows && !budget.hasRoom(ROOM_FOR_ANY_COMMAND) && !budget.hasRoom(sentBytesMax(command))) return false;
    return !budget.isInScript || command.keys.length === 0 || budget.mayScriptWrite;
  }

  protected override hasRoomForAll(bytes: number): boolean {
    return this.budget.hasRoom(ROOM_FOR_ANY_COMMAND) || this.budget.hasRoom(bytes);
  }
}
