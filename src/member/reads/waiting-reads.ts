/**
 * XREAD with BLOCK. The first read is linearizable. If it finds nothing, this member repeats it from its own state whenever an
 * applied entry has changed one of the streams. On the leader, that state may not be committed yet, so each reply waits for it
 * (rule S27).
 */
import type { Entry } from '../../replication/consensus/core.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import { readWaitOf } from '../../storage/keyspace/commands/command.ts';
import { REPLY_TOO_LONG, TOO_MANY_WAIT, UNBLOCKED } from '../../storage/keyspace/commands/errors.ts';
import { Key } from '../../storage/keyspace/keys/key.ts';
import { keyId, WaitingByKey } from '../../storage/keyspace/listeners/waiting-by-key.ts';
import type { Clock } from '../../base/clock.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';
import { NULL_ARRAY } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { CROWDED } from '../calls/command-service.ts';
import type { Outcome, OutcomeCallback } from '../calls/command-service.ts';
import { DELAY_MS_MAX, TICK_MS } from '../settings/limits.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { StopWaiting } from '../writes/blocked-part.ts';
import type { ReadCall } from './read-call.ts';
import type { ReadHandler } from './read-handler.ts';
import { REPLY_BYTES_MAX } from '../../storage/keyspace/limits.ts';
import type { Leader } from '../writes/leader.ts';
import { WakeAllowance } from '../../base/wake-allowance.ts';
import { replyBytes } from '../../base/reply-size.ts';

interface WaitingRead {
  isWaiting: boolean;
  /** Once it waits, `$` is replaced by the last id at that time. */
  command: Command;
  readonly done: OutcomeCallback;
  readonly replyBytesMax: (() => number) | undefined;
  /** Ends the wait before it has begun. The first read still returns what it finds. */
  ending: Reply | null;
  cancelTimeout: () => void;
  /** It has a reply that waits for a commit, or for its turn. */
  isAnswered: boolean;
}

/** Equal reads share one reply. It is built when the stream changes, so trimming can't take it from those whose turn comes later. */
interface Answer {
  readonly reply: Reply;
  readonly bytes: number;
  readers: number;
}

/** With this much in answers, further reads run only when those have left. */
const ANSWER_BYTES_MAX = 4 * 1024 * 1024;
/** These don't wait for a turn, because their connection takes more memory than they do. */
const SHORT_ANSWER_BYTES = 2048;

export class WaitingReads implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #leader: Leader;
  readonly #reads: ReadHandler;
  #mustRepeat = false;
  readonly #clock: Clock;
  readonly #memory: MemoryBudget;
  readonly #open = new Set<WaitingRead>();
  /** Those whose streams have changed, in the order of their turns. */
  readonly #due = new Set<WaitingRead>();
  /** Committed replies that wait for their turn. */
  readonly #ready = new Map<WaitingRead, Answer>();
  /** Of all answers that a read still waits with. */
  #answerBytes = 0;
  readonly #allowance = new WakeAllowance();
  #isPostponed = false;
  /** Waiting reads by the keys of their streams. */
  readonly #byKey = new WaitingByKey<WaitingRead>();

  /** For commands that have begun to wait: the same with `$` replaced. */
  readonly #repeated = new WeakMap<Command, Command>();

  constructor(replica: Replica, leader: Leader, reads: ReadHandler, clock: Clock, memory: MemoryBudget) {
    this.#memory = memory;
    this.#leader = leader;
    // After the turn's entries are applied, and not in the middle of a command.
    leader.onStateChanged = () => (this.#mustRepeat = true);
    this.#replica = replica;
    this.#reads = reads;
    this.#clock = clock;
  }

  begin({ command, replyBytesMax }: ReadCall & { readonly type: 'read' }, done: OutcomeCallback): StopWaiting {
    const read: WaitingRead = {
      command,
      done,
      replyBytesMax,
      isWaiting: false,
      isAnswered: false,
      ending: null,
      cancelTimeout: () => undefined,
    };
    this.#open.add(read);
    this.#run(read);
    return (reply) => {
      if (reply === 'none') this.#finish(read, { type: 'unknown', message: 'the client is gone' });
      else {
        read.ending = reply === 'error' ? UNBLOCKED : NULL_ARRAY;
        if (read.isWaiting) this.#reply(read, read.ending);
      }
    };
  }

  repeatedOf(command: Command): Command | undefined {
    return this.#repeated.get(command);
  }

  applied(entry: Entry): void {
    if (entry.kind !== 'command' || this.#byKey.keyCount === 0) return;
    const { state } = this.#replica;
    // The state is that after the whole entry, so each read runs only once.
    const changed = new Set<string>();
    for (const announcement of state.announcements) {
      if (announcement.type === 'slots' || (announcement.type === 'stream' && !announcement.key)) {
        this.#repeatAll();
        return;
      }
      if (announcement.type !== 'stream' || !announcement.key) continue;
      const { database, key } = announcement;
      if (state.isStream(new Key(key, database))) changed.add(keyId({ database, bytes: key }));
    }
    if (changed.size > 0) this.#repeat(new Set([...changed].flatMap((id) => [...(this.#byKey.get(id) ?? [])])));
  }

  settle(): void {
    if (this.#mustRepeat && !this.#leader.hasPausedScript) this.#repeatAll();
    else if (this.#due.size + this.#ready.size > 0) this.#repeat([]);
  }

  /** A snapshot replaced entries that may have changed the streams. */
  installed(): void {
    this.#repeatAll();
  }

  /** The member stops. A read changes nothing, so it is safe to retry. */
  abandon(message: string): void {
    for (const read of [...this.#open]) this.#finish(read, { type: 'refused', code: 'LOADING', message });
  }

  /**
   * Runs it like a read that doesn't wait: its reply can be streamed, and a long one waits for room (rule S17). A session can't arrange
   * that, because it would keep the room for as long as the read then blocks.
   */
  #run(read: WaitingRead, isWoken = false, hasRoom = false): void {
    const { command } = read;
    const { replies } = this.#memory;
    const reservedBytes = hasRoom ? REPLY_BYTES_MAX : 0;
    let repeated = command;
    const beforeRun = (): number => {
      repeated = this.#replica.state.repeated(command);
      const bytesMax = read.replyBytesMax?.() ?? REPLY_BYTES_MAX;
      return hasRoom || !replies.isCrowded ? bytesMax : replies.shortReplyBytesBeside(0);
    };
    replies.reserve(reservedBytes);
    this.#reads.read({ type: 'read', command, replyBytesMax: beforeRun }, (outcome) => {
      replies.release(reservedBytes);
      // Nothing else starts the next one soon if the reply leaves for another shard, or if there is none.
      if (hasRoom) this.#clock.schedule(0, () => replies.proceed());
      if (!this.#open.has(read)) return;
      if (outcome.type === 'refused' && outcome.code === CROWDED)
        replies.whenRoom(() => {
          if (this.#open.has(read)) this.#run(read, isWoken, true);
        });
      else if (outcome.type === 'replied' && outcome.reply === NULL_ARRAY) this.#wait(read, repeated);
      // Its caller would repeat it with `$`, and skip the entries that have woken it.
      else if (isWoken && outcome.type !== 'replied') this.#reply(read, REPLY_TOO_LONG);
      else this.#finish(read, outcome);
    });
  }

  #endWait(read: WaitingRead): void {
    read.cancelTimeout();
    if (read.isWaiting) this.#byKey.remove(read);
    read.isWaiting = false;
  }

  #repeatAll(): void {
    this.#mustRepeat = this.#leader.hasPausedScript;
    const { state } = this.#replica;
    const hasStream = ({ command, isWaiting }: WaitingRead): boolean =>
      isWaiting && (state.refuses(command) || command.keys.some((key) => state.isStream(key)));
    this.#repeat([...this.#open].filter(hasStream));
  }

  #wait(read: WaitingRead, repeated: Command): void {
    const ending = read.ending ?? (this.#byKey.hasRoomFor(read.command) ? null : TOO_MANY_WAIT);
    if (ending) {
      this.#reply(read, ending);
      return;
    }
    const { timeoutMs } = readWaitOf(read.command);
    read.isWaiting = true;

    this.#repeated.set(read.command, repeated);
    read.command = repeated;
    this.#byKey.add(read);
    if (timeoutMs === 0) return;
    this.#timeOutAfter(read, Math.min(timeoutMs, DELAY_MS_MAX));
  }

  /** One whose stream has changed in time waits for its turn. With `$`, its client would miss the entry. */
  #timeOutAfter(read: WaitingRead, delayMs: number): void {
    read.cancelTimeout = this.#clock.schedule(delayMs, () => {
      if (this.#due.has(read) || this.#ready.has(read)) this.#timeOutAfter(read, TICK_MS);
      else this.#reply(read, NULL_ARRAY);
    });
  }

  #repeat(reads: Iterable<WaitingRead>): void {
    const { state } = this.#replica;
    if (this.#leader.hasPausedScript) {
      this.#mustRepeat = true;
      return;
    }
    for (const read of reads) this.#due.add(read);
    const answers = new Map<string, Answer>();
    for (const read of this.#answerBytes < ANSWER_BYTES_MAX ? this.#due : []) {
      if (!read.isAnswered) {
        const id = this.#due.size + answers.size > 1 ? idOf(read.command) : '';
        let answer = answers.get(id);
        if (!answer && this.#answerBytes >= ANSWER_BYTES_MAX) continue;
        if (!answer) {
          const reply = state.read(read.command, state.timeMs);
          answers.set(id, (answer = { reply, bytes: replyBytes(reply), readers: 0 }));
        }
        if (answer.reply === REPLY_TOO_LONG) {
          this.#endWait(read);
          this.#run(read, true);
        } else if (answer.reply !== NULL_ARRAY) this.#answer(read, answer);
      }
      this.#due.delete(read);
    }
    this.#deliver();
  }

  #answer(read: WaitingRead, answer: Answer): void {
    read.isAnswered = true;
    this.#countReader(answer, 1);
    this.#leader.whenCommitted((failure) => {
      read.isAnswered = !failure;
      if (failure) this.#mustRepeat = true;
      if (failure || !this.#open.has(read)) this.#countReader(answer, -1);
      else this.#ready.set(read, answer);
      if (!failure && answer.bytes <= SHORT_ANSWER_BYTES) this.#reply(read, answer.reply);
      if (this.#due.size + this.#ready.size > 0) this.#replica.wake();
    });
  }

  #countReader(answer: Answer, change: 1 | -1): void {
    const bytes = answer.readers === 0 || answer.readers + change === 0 ? change * answer.bytes : 0;
    answer.readers += change;
    this.#answerBytes += bytes;
    this.#memory.add('replies', bytes);
  }

  #deliver(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [read, { reply, bytes }] of this.#ready) {
      const untilMs = this.#allowance.blockedUntilMs(nowMs, this.#memory.replies.isCongested);
      if (untilMs !== null) {
        this.#postpone(untilMs - nowMs);
        return;
      }
      this.#allowance.spend(bytes);
      this.#reply(read, reply);
    }
    if (this.#due.size > 0 && this.#answerBytes < ANSWER_BYTES_MAX) this.#postpone(0);
  }

  #postpone(delayMs: number): void {
    if (this.#isPostponed) return;
    this.#isPostponed = true;
    this.#clock.schedule(delayMs, () => {
      this.#isPostponed = false;
      this.#replica.wake();
    });
  }

  #reply(read: WaitingRead, reply: Reply): void {
    this.#finish(read, { type: 'replied', reply });
  }

  #finish(read: WaitingRead, outcome: Outcome): void {
    if (!this.#open.delete(read)) return;
    this.#due.delete(read);
    const answer = this.#ready.get(read);
    if (answer) this.#countReader(answer, -1);
    this.#ready.delete(read);
    this.#endWait(read);
    read.done(outcome);
  }
}

function idOf({ keys, arguments: words }: Command): string {
  return JSON.stringify([keys[0]?.database, ...words.map((word) => word.toString('latin1'))]);
}
