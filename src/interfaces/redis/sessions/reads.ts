/**
 * The reads of one session. They run without waiting as long as the client reads its replies. Otherwise a read may only return a short
 * reply. One that would return more has no effect, and runs again as soon as there is room, together with all reads after it, in
 * the same order (rule S14).
 */
import type { Command } from '../../../storage/keyspace/commands/command.ts';
import { REPLY_BYTES_MAX, STREAMED } from '../../../storage/keyspace/limits.ts';
import { LONG_REPLY_BYTES } from '../../../base/memory/reply-room.ts';
import type { ClientState } from './client-state.ts';
import { CROWDED } from '../../../member/calls/command-service.ts';
import type { OutcomeCallback } from '../../../member/calls/command-service.ts';
import type { SessionEnvironment } from '../server-commands/local-command.ts';
import { keepCommand } from './packed-command.ts';
import { Run } from '../../../storage/keyspace/commands/run.ts';
import { releaseReply } from '../../../base/reply.ts';

/** No further command starts while the client has this many unread bytes. */
const UNREAD_BYTES_SOFT_MAX = 1024 * 1024;

interface PostponedRead {
  readonly command: () => Command | Run;
  readonly done: OutcomeCallback;
  readonly reservedBytes: number;
  readonly beforeRun: (() => void) | undefined;
}

export class SessionReads {
  readonly #client: ClientState;
  readonly #environment: SessionEnvironment;
  /** Reads without an outcome. */
  #open = 0;
  #postponed: PostponedRead[] = [];
  #isWaiting = false;
  /** The next read may return a reply of any length. */
  #hasRoom = false;
  #isClosed = false;

  constructor(client: ClientState, environment: SessionEnvironment) {
    this.#client = client;
    this.#environment = environment;
  }

  /** Whether so many replies are unread that no command may start. */
  get isBehind(): boolean {
    return this.#client.unreadBytes() >= Math.min(UNREAD_BYTES_SOFT_MAX, this.#environment.limits.clientUnreadBytesMax / 4);
  }

  /** @param reservedBytes the room for the reply that the session has waited for before the command started, and that `done` releases */
  read(command: Command | Run, done: OutcomeCallback, reservedBytes: number, beforeRun?: () => void): void {
    const run = command instanceof Run ? command : undefined;
    this.#open += run?.count ?? 1;
    const { service } = this.#environment;
    service.read(
      command,
      (outcome, part = run) => {
        this.#open -= part?.count ?? 1;
        if (this.#hasRoom) this.#useRoom();
        const isCrowded = outcome.type === 'refused' && outcome.code === CROWDED;
        const isEarly = outcome.type === 'replied' && this.#postponed.length > 0;
        if (isEarly) releaseReply(outcome.reply);
        if (isCrowded || isEarly) this.#postpone({ command: kept(part ?? command), done, reservedBytes, beforeRun });
        else done(outcome, part);
        this.resume();
      },
      () => {
        beforeRun?.();
        return this.#replyBytesMax(reservedBytes);
      },
    );
  }

  /** It gives its room back meanwhile. Otherwise it could wait for that very room, or keep it after the connection has closed. */
  #postpone(read: PostponedRead): void {
    this.#environment.registry.unread.release(read.reservedBytes);
    this.#postponed.push(read);
  }

  /** Call when the client has read replies. */
  resume(): void {
    if (this.#postponed.length === 0 || this.#open > 0 || this.#isWaiting || this.isBehind) return;
    this.#isWaiting = true;
    const { unread } = this.#environment.registry;
    unread.whenRoom(() => {
      this.#isWaiting = false;
      if (this.#isClosed) return;
      this.#hasRoom = true;
      unread.reserve(REPLY_BYTES_MAX);
      for (const { command, done, reservedBytes, beforeRun } of this.#postponed.splice(0)) {
        unread.reserve(reservedBytes);
        this.read(command(), done, reservedBytes, beforeRun);
      }
    });
  }

  /** The connection is closed: reads that have not run yet return nothing. */
  close(): void {
    this.#isClosed = true;
    this.#postponed = [];
    if (this.#hasRoom) this.#useRoom();
  }

  #useRoom(): void {
    this.#hasRoom = false;
    this.#environment.registry.unread.release(REPLY_BYTES_MAX);
  }

  #replyBytesMax(reservedBytes: number): number {
    if (this.#isClosed || this.#postponed.length > 0) return 0;
    const { unread, memory } = this.#environment.registry;
    // One confirmation releases all reads of a pipeline, which would add their replies in one step.
    if (this.isBehind && memory.isShort && !this.#hasRoom) return 0;
    if (this.#hasRoom || !(this.isBehind || unread.isCrowded)) return STREAMED;
    // It has reserved room for short values only.
    if (reservedBytes > 0 && unread.shortReplyBytesBeside(this.#client.unreadBytes()) >= LONG_REPLY_BYTES) return STREAMED;
    const { clientUnreadBytesMax } = this.#environment.limits;
    return Math.max(
      // The process may have grown since that room was reserved.
      memory.isNearLimit ? 0 : reservedBytes,
      Math.min(unread.shortReplyBytesBeside(this.#client.unreadBytes()), clientUnreadBytesMax / 2 - this.#client.unreadBytes()),
    );
  }
}

function kept(read: Command | Run): () => Command | Run {
  return read instanceof Run ? () => read : keepCommand(read, true);
}
