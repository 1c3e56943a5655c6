/** Answers reads without changing the keyspace. */
import type { PausableRun } from '../../lua/engine.ts';
import { errorReply, forLazyParts, itemsOf, releaseReply } from '../../../base/reply.ts';
import type { LazyReply, Reply } from '../../../base/reply.ts';
import { CommandBudget } from '../budgets/budget.ts';
import { Command, readWaitOf } from './command.ts';
import { COPYING, damagedDisk, READ_ONLY, WRONG_TYPE } from './errors.ts';
import type { PausedScript } from './executor.ts';
import type { Keyspace } from '../keyspace.ts';
import { REPLY_BYTES_MAX, STREAMED } from '../limits.ts';
import { ReadView } from './read-view.ts';
import type { ScriptCalls } from './script-calls.ts';
import { commandRefusal } from '../shard/refusals.ts';
import type { ReplySink } from '../../../base/words.ts';
import { readDirectly } from './direct.ts';
import type { DirectCall } from './direct.ts';
import { PageDamagedError } from '../../pages/page-file.ts';
import { COLD } from '../keys/read-ahead.ts';
import { LAZY_PIECE_BYTES, replyBytes } from '../../../base/reply-size.ts';
import { SHARED_BYTES_MIN } from '../../../base/bytes.ts';

const NOT_A_READ = errorReply('ERR this command changes the keyspace');

/** A few pages of elements. */
const TRIED_REPLY_BYTES_MAX = 16 * 1024;

export class Reader {
  readonly budget: CommandBudget;
  readonly view: ReadView;
  readonly #keyspace: Keyspace;
  readonly calls: ScriptCalls;

  constructor(keyspace: Keyspace, calls: ScriptCalls) {
    this.#keyspace = keyspace;
    this.calls = calls;
    this.budget = new CommandBudget(keyspace, true);
    this.view = new ReadView(keyspace, this.budget);
    this.view.callFromScript = (words, database, isReadOnly) => {
      const command = calls.prepare(words, database, isReadOnly, keyspace.featureLevel);
      if (command.type !== 'command') return command;
      this.view.database = database;
      return this.budget.withOwnReply(() => this.#run(command));
    };
    this.view.directFromScript = (words, out, script) => {
      const call = calls.prepareDirect(words, script);
      if (!call || call.command.isWrite || !keyspace.readAhead.hasKeyOf(call) || !this.#readDirectly(call, out, this.view.nowMs))
        return false;
      calls.ranDirectly(call);
      return true;
    };
  }

  /** See direct.ts. */
  readDirectly(call: DirectCall, out: ReplySink, nowMs: number): boolean {
    const { readAhead } = this.#keyspace;
    if (!readAhead.isPatient) return this.#readDirectly(call, out, nowMs);
    return readAhead.hasKeyOf(call) && readAhead.attempt(() => this.#readDirectly(call, out, nowMs)) === true;
  }

  #readDirectly(call: DirectCall, out: ReplySink, nowMs: number): boolean {
    try {
      return readDirectly(this.#keyspace, call, out, Math.max(nowMs, this.#keyspace.nowMs), this.view);
    } catch (error) {
      if (error instanceof PageDamagedError) return false;
      throw error;
    }
  }

  /**
   * @param nowMs the current time, from which TTL is computed
   * @param replyBytesMax a longer reply is replaced by REPLY_TOO_LONG; scripts ignore it. Only with STREAMED may the reply be lazy
   */
  read(command: Command, nowMs: number, replyBytesMax = REPLY_BYTES_MAX): Reply {
    const { readAhead } = this.#keyspace;
    if (!readAhead.isPatient) return this.#read(command, nowMs, replyBytesMax);
    const { found, missed } = this.view;
    const reply = readAhead.attempt(() => withFirstPiece(this.#read(command, nowMs, replyBytesMax)), releaseReply);
    if (!reply) Object.assign(this.view, { found, missed });
    return reply ?? COLD;
  }

  /** Runs a read only to find its pages. It ends once its reply is long. */
  tryRead(command: Command): void {
    this.#read(command, this.#keyspace.nowMs, TRIED_REPLY_BYTES_MAX);
  }

  #read(command: Command, nowMs: number, replyBytesMax: number): Reply {
    const refusal = this.calls.enter(command) ?? (this.#keyspace.shard?.isSharded && commandRefusal(command));
    if (refusal) return refusal;
    this.budget.reset(Math.min(replyBytesMax, REPLY_BYTES_MAX));
    this.view.mayStream = replyBytesMax === STREAMED && !command.definition.isScript;
    this.view.prefersRetry = replyBytesMax < REPLY_BYTES_MAX && !command.definition.isScript && !this.#keyspace.pages.isCached;
    this.view.begin(command.database, Math.max(nowMs, this.#keyspace.nowMs));
    if (!this.#keyspace.isStandby) return this.#run(command);
    return this.#keyspace.primarySite?.isCopying ? COPYING : this.#keyspace.readAt(this.view.nowMs, () => this.#run(command));
  }

  /** Like `read`, for a script that takes long. The keyspace must not change until it has ended. */
  start(script: Command, nowMs: number): PausedScript {
    const started: PausableRun[] = [];
    this.budget.onPausableRun = (run) => started.push(run);
    const early = this.read(script, nowMs);
    this.budget.onPausableRun = null;
    const resume = () => started[0]?.resume();
    return () => {
      const result = this.#keyspace.isStandby ? this.#keyspace.readAt(this.view.nowMs, resume) : resume();
      return result === undefined ? early : result && this.budget.endScript(result);
    };
  }

  /** Returns the command that repeats a blocked read after new entries arrive. It doesn't share memory with the client's input. */
  repeated(command: Command): Command {
    const { definition, database } = command;
    // A key of another type makes the read fail, so it won't be repeated.
    if (!this.#keyspace.haveType(command.keys, 'stream')) return command;
    const { found, missed } = this.view;
    const words = readWaitOf(command).repeated(this.view.begin(database, this.#keyspace.nowMs));
    Object.assign(this.view, { found, missed });
    return Command.arrived(definition, words, database).kept();
  }

  #run(command: Command): Reply {
    const { action, keys, definition, arguments: words } = command;
    if (action.type === 'write' && this.#keyspace.isStandby) return action.onStandby?.(this.view) ?? READ_ONLY;
    if (action.type !== 'read') return action.type === 'invalid' ? action.reply : NOT_A_READ;
    this.#keyspace.pace.count(words.length);
    try {
      this.#keyspace.countUse(command, this.view.nowMs);
      return this.#keyspace.haveType(keys, definition.valueType) ? action.run(this.view) : WRONG_TYPE;
    } catch (error) {
      // A read changes nothing, so all other keys stay usable (rule S32).
      if (error instanceof PageDamagedError) return damagedDisk(error);
      throw error;
    } finally {
      this.#keyspace.settle();
    }
  }
}

function readFirstPiece(reply: LazyReply): void {
  if (reply.encodedBytes === undefined) return;
  let left = 2 * LAZY_PIECE_BYTES + (reply.shape === 'bulk' ? SHARED_BYTES_MIN : 0);
  for (const item of itemsOf(reply)) if ((left -= replyBytes(item)) <= 0) break;
}

/** Reads the start of a streamed reply. Its connection prepares the later pieces, and all of a reply whose size is unknown. */
function withFirstPiece(reply: Reply): Reply {
  try {
    forLazyParts(reply, readFirstPiece);
    return reply;
  } catch (error) {
    releaseReply(reply);
    if (error instanceof PageDamagedError) return damagedDisk(error);
    throw error;
  }
}
