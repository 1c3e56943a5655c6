/**
 * Decides which writes may exceed the limit for data (rule S17). A worker needs memory before it frees any: it marks a job as taken,
 * locks it, and records its progress. Without a reserve that producers can't use, a queue that has filled the memory would stay full.
 */
import type { Reply } from '../../../base/reply.ts';
import type { CommandBudget } from './budget.ts';
import type { Command } from '../commands/command.ts';
import { OUT_OF_MEMORY } from '../commands/errors.ts';
import type { Keyspace } from '../keyspace.ts';
import { HEADROOM_SHARE } from '../limits.ts';
import type { QueuedCommands } from '../commands/queued-commands.ts';

/** Shares of the limit. Workers store their records with the same commands as other applications, so those get only half. */
const WHOLE = 2 * HEADROOM_SHARE;
const HALF = HEADROOM_SHARE;

export class WorkerReserve {
  /** Whether the current operation has taken a job or removed data. */
  hasDrained = false;
  readonly #keyspace: Keyspace;
  readonly #budget: CommandBudget;
  /** Since the data came near its limit, a queue has refused or delivered a job. A new leader can't know that, and assumes it. */
  #hasBacklog = true;
  /** Null unless the current operation has begun a script. */
  #keysBeforeScript: number | null = null;

  constructor(keyspace: Keyspace, budget: CommandBudget) {
    this.#keyspace = keyspace;
    this.#budget = budget;
  }

  get isNeeded(): boolean {
    return this.#keyspace.dataBytes > (1 - WHOLE) * this.#budget.dataBytesMax;
  }

  beginOperation(): void {
    this.hasDrained = false;
    this.#keysBeforeScript = null;
    this.#hasBacklog &&= this.isNeeded;
  }

  /** Runs a command with its share of the reserve. A script has none, but its commands do. */
  lend(command: Command, run: () => Reply): Reply {
    const keyspace = this.#keyspace;
    if (command.definition.isScript) {
      this.#keysBeforeScript = keyspace.size;
      return run();
    }
    const { dataBytes, recordedBytes } = keyspace;
    this.#budget.reserveShare = this.#shareOf(command);
    const reply = run();
    this.#budget.reserveShare = 0;
    const hasTaken = usesQueue(command) && !addsData(command) && keyspace.recordedBytes > recordedBytes;
    this.#hasBacklog ||= hasTaken || (reply === OUT_OF_MEMORY && enqueues(command));
    this.hasDrained ||= hasTaken || (!addsData(command) && keyspace.dataBytes < dataBytes);
    return reply;
  }

  #shareOf(command: Command): number {
    const keysBefore = this.#keysBeforeScript;
    if (!addsData(command)) return WHOLE;
    if (!enqueues(command)) return this.#hasBacklog || keysBefore !== null ? HALF : 0;
    // BullMQ's scripts also add to a stream to report on a job. Only a new job has a new key.
    return keysBefore === this.#keyspace.size && command.definition.valueType === 'stream' ? HALF : 0;
  }

  /** Whether to try a transaction that may add more bytes than are free. Only afterwards is it known whether the reserve `covers` it. */
  mayCover(commands: QueuedCommands, bytes: number): boolean {
    this.#hasBacklog ||= commands.some(enqueues);
    return this.#fits(bytes, WHOLE);
  }

  covers(commands: QueuedCommands): boolean {
    if (this.hasDrained || !commands.some(addsData)) return true;
    return this.#fits(0, commands.some(enqueues) ? 0 : HALF);
  }

  #fits(bytes: number, share: number): boolean {
    return this.#keyspace.dataBytes + bytes <= (1 + share) * this.#budget.dataBytesMax;
  }
}

function addsData({ action }: Command): boolean {
  return action.type === 'write' && action.grows && !action.rearranges;
}

function usesQueue({ definition: { categories }, action }: Command): boolean {
  return action.type === 'write' && (categories.includes('list') || categories.includes('stream'));
}

function enqueues(command: Command): boolean {
  return addsData(command) && usesQueue(command);
}
