/**
 * Watches the time while a command runs (rule S18). A script that takes long is run again with pauses, so that the member keeps working.
 * For all other slow work, the member tells the others that it is busy, and they don't take its silence for a failure.
 */
import { SCRIPT_TIMED_OUT } from '../../storage/keyspace/budgets/budget.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import type { PausedScript } from '../../storage/keyspace/commands/executor.ts';
import type { Supervisor } from '../../storage/keyspace/budgets/pace.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { MemberId } from '../../base/ids.ts';
import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import {
  BLOCKED_MS_MAX,
  BUSY_MS_MAX,
  BUSY_NOTICE_MS,
  QUICK_SCRIPT_MS,
  SCRIPT_SLICE_MS,
  SIGN_OF_LIFE_MS,
} from '../settings/limits.ts';
import type { NodePorts } from '../ports.ts';
import type { Replica } from './replica.ts';
import type { PausedMemory } from '../../storage/lua/engine.ts';
import { ScriptMemory } from '../memory/script-memory.ts';
import { willAllocate } from '../../base/memory/allocations.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';
import type { TimeAhead } from '../../storage/keyspace/expiry/early-deadlines.ts';
import type { PausedRead } from '../../storage/keyspace/state-machine.ts';
import type { Outcome, OutcomeCallback } from '../calls/command-service.ts';

/** A simulated clock stands still while a script runs, so the script's questions count too. */
const QUICK_QUESTIONS_MAX = 20_000;
const SLICE_QUESTIONS_MAX = 2000;
/** A script with cold keys gets longer for an attempt, because in slices it would read them one by one, while all writes wait. */
const COLD_SCRIPT_MS = 5 * QUICK_SCRIPT_MS;

/** About what a script can allocate between two questions. */
const BYTES_PER_QUESTION = 256 * 1024;

const NOTHING_HELD: PausedMemory = { mostBytes: 0, keptBytes: 0 };

const KILLED = errorReply('ERR Script killed by user with SCRIPT KILL or FUNCTION KILL; nothing was changed');

const NO_MEMORY = errorReply('ERR the script needs more memory than this member has left; nothing was changed');

const STOPPING = errorReply('LOADING this member is stopping; nothing was changed; it is safe to retry');

export class Watchdog implements Supervisor {
  subscribersOf: Supervisor['subscribersOf'] = () => 0;
  whileBlocked: NodePorts['whileBlocked'];
  readonly #replica: Replica;
  readonly #clock: Clock;
  readonly #scriptMsMax: number;
  readonly #memory: MemoryBudget;
  readonly #scriptMemory: ScriptMemory;
  /** Until when each of them is busy. */
  readonly #busyPeers = new Map<MemberId, number>();
  /** Since when the event loop has been waiting; null if it isn't known to wait. */
  #busySinceMs: number | null = null;
  #hasAnnounced = false;
  readonly #slowScripts = new WeakSet<Command>();
  /** Ends one of the paused scripts with a reply. */
  readonly #paused = new Set<(reply: Reply) => void>();
  /** For the running script. Its time counts from its first question, because most scripts never ask. */
  #limit = { ms: 0, questions: 0, pauseMs: 0, pauseQuestions: 0 };
  #askedSinceMs: number | null = null;
  #askedMs = 0;
  #questions = 0;
  #heldAtPause = NOTHING_HELD;

  constructor(replica: Replica, clock: Clock, scriptMsMax: number, memory: MemoryBudget) {
    this.#memory = memory;
    this.#scriptMemory = new ScriptMemory(memory);
    this.#replica = replica;
    this.#clock = clock;
    this.#scriptMsMax = scriptMsMax;
  }

  /** Call this before a script's first attempt. False if that has already turned out to be slow. */
  tryQuickly(script: Command): boolean {
    this.#allow(QUICK_SCRIPT_MS, QUICK_QUESTIONS_MAX);
    return !this.#slowScripts.has(script);
  }

  wasSlow(script: Command): void {
    this.#slowScripts.add(script);
  }

  /** For the scripts of a transaction. */
  allowWithoutPause(): void {
    this.#allow(Math.min(this.#scriptMsMax, BUSY_MS_MAX / 2));
  }

  #allow(ms: number, questions = Infinity, pauseMs = Infinity, pauseQuestions = Infinity): void {
    this.#limit = { ms, questions, pauseMs, pauseQuestions };
    this.#askedSinceMs = null;
    this.#questions = 0;
  }

  /**
   * Runs a script in later turns of the event loop, until it ends, is killed or reaches its time limit. Waiting for memory counts as time.
   *
   * @returns a function that drops it without a call of `done`
   */
  runSlowly(resume: PausedScript, done: (reply: Reply, hasEnded: boolean, error?: unknown) => void, isWrite = true): () => void {
    const share = { isWrite };
    const deadlineMs = this.#clock.monotonicMs() + this.#scriptMsMax;
    const drop = (): void => {
      cancel();
      this.#paused.delete(stop);
      this.#scriptMemory.note(share, null);
    };
    const stop = (reply: Reply, hasEnded = false, error?: unknown): void => {
      drop();
      done(reply, hasEnded, error);
    };
    const runSlice = (): void => {
      const startedMs = this.#clock.monotonicMs();
      if (this.#scriptMemory.mustEnd(share)) {
        stop(NO_MEMORY);
        return;
      }
      if (startedMs < deadlineMs && !this.#scriptMemory.mayResume(share)) {
        cancel = this.#clock.schedule(SCRIPT_SLICE_MS, runSlice);
        return;
      }
      // It can't pause everywhere, for example not in the comparator of a sort.
      this.#allow(Math.min(deadlineMs - startedMs, BUSY_MS_MAX / 2), Infinity, SCRIPT_SLICE_MS, SLICE_QUESTIONS_MAX);
      let reply: Reply | null;
      try {
        reply = startedMs < deadlineMs ? resume() : SCRIPT_TIMED_OUT;
      } catch (error) {
        stop(errorReply(`ERR internal error (${errorMessage(error)}); nothing was changed`), false, error);
        return;
      }
      if (reply) {
        stop(reply, reply !== SCRIPT_TIMED_OUT);
        return;
      }
      this.#scriptMemory.note(share, this.#heldAtPause);
      cancel = this.#clock.schedule(this.#clock.monotonicMs() > startedMs ? 0 : SCRIPT_SLICE_MS, runSlice);
    };
    let cancel = this.#clock.schedule(0, runSlice);
    this.#paused.add(stop);
    this.#scriptMemory.note(share, NOTHING_HELD);
    return drop;
  }

  /** Like `runSlowly`, for a script that only reads. @param failure why the state that it began with must not be seen */
  continueRead(script: PausedRead, failure: Outcome | null, done: OutcomeCallback): void {
    const finish = (outcome: Outcome): void => {
      script.end();
      done(outcome);
    };
    if (failure) finish(failure);
    else this.runSlowly(script.resume, (reply) => finish({ type: 'replied', reply }), false);
  }

  /** SCRIPT KILL. Returns the number of scripts that were running. */
  killScripts(): number {
    const paused = [...this.#paused];
    for (const stop of paused) stop(KILLED);
    return paused.length;
  }

  /** Ends the scripts that only read. */
  abandon(): void {
    for (const stop of [...this.#paused]) stop(STOPPING);
  }

  mayScriptContinue(): boolean {
    const nowMs = this.#clock.monotonicMs();
    this.#noteWork(nowMs, 0);
    willAllocate(BYTES_PER_QUESTION);
    this.#askedMs = nowMs - (this.#askedSinceMs ??= nowMs);
    this.#questions += 1;
    const isColdTry = this.#limit.questions === QUICK_QUESTIONS_MAX && this.#replica.state.readAhead.isCold;
    return this.#askedMs < (isColdTry ? COLD_SCRIPT_MS : this.#limit.ms) && this.#questions < this.#limit.questions;
  }

  timeAhead(): TimeAhead | null {
    return this.#replica.timeAhead();
  }

  commandBytes(): number {
    return this.#memory.commandBytes;
  }

  mayBorrowCache(): boolean {
    return this.#memory.mayBorrowCache;
  }

  isCongested(): boolean {
    return this.#memory.replies.isCongested || this.#memory.areOthersCongested;
  }

  shouldScriptPause(): boolean {
    return this.#askedMs >= this.#limit.pauseMs || this.#questions >= this.#limit.pauseQuestions;
  }

  shouldMeasureScript(): boolean {
    return this.#scriptMemory.needsMeasurements;
  }

  onScriptPause(memory: PausedMemory): void {
    this.#heldAtPause = memory;
  }

  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }

  onWork(expectedMs: number): void {
    this.#noteWork(this.#clock.monotonicMs(), expectedMs);
  }

  /** For work outside of commands, which is usually too short to look at the clock. */
  expect(ms: number): void {
    if (ms >= BUSY_NOTICE_MS) this.onWork(ms);
  }

  /** Call this after the thread has waited for the disk. */
  onDiskAnswer(nowMs: number): void {
    this.#noteWork(nowMs, 0);
    const blockedMs = nowMs - (this.#busySinceMs ?? nowMs);
    if (blockedMs <= BLOCKED_MS_MAX) this.whileBlocked?.(blockedMs);
  }

  #noteWork(nowMs: number, expectedMs: number): void {
    if (this.#busySinceMs === null) {
      this.#busySinceMs = nowMs;
      this.#clock.schedule(0, () => {
        // Long work is followed by more, such as sending its entry. With TLS, a notice for that would be stuck behind this one.
        if (this.#hasAnnounced) this.#announce(Math.min(SIGN_OF_LIFE_MS, Math.floor((this.#clock.monotonicMs() - nowMs) / 2)));
        [this.#busySinceMs, this.#hasAnnounced] = [null, false];
      });
    }
    if (this.#hasAnnounced || nowMs - this.#busySinceMs + expectedMs < BUSY_NOTICE_MS) return;
    this.#hasAnnounced = true;
    this.#announce(BUSY_MS_MAX);
  }

  #announce(forMs: number): void {
    if (this.#replica.isStopped) return;
    const { network, status } = this.#replica;
    for (const member of status.configuration.members)
      if (member.id !== status.id) network.send(member, 'control', { type: 'busy', forMs });
    network.flush();
  }

  onBusy(peer: MemberId, forMs: number): void {
    if (forMs === 0) this.#busyPeers.delete(peer);
    else this.#busyPeers.set(peer, this.#clock.monotonicMs() + Math.min(forMs, BUSY_MS_MAX));
  }

  /** Only a leader is worth a long wait. Without a follower, the others can continue. */
  onSignOfLife(peer: MemberId): void {
    if (peer !== this.#replica.status.leader?.id) return;
    this.#busyPeers.set(peer, Math.max(this.#busyPeers.get(peer) ?? 0, this.#clock.monotonicMs() + SIGN_OF_LIFE_MS));
  }

  isBusy(peer: MemberId | undefined): boolean {
    return peer !== undefined && this.#busyPeers.has(peer);
  }

  /** Call this before each tick of the core. */
  beforeTick(nowMs: number): void {
    for (const [id, untilMs] of this.#busyPeers) {
      if (nowMs < untilMs) this.#replica.enqueue({ type: 'peer-busy', id });
      else this.#busyPeers.delete(id);
    }
  }
}
