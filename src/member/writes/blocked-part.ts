/**
 * Blocked commands of this member's clients, such as BLPOP on an empty list. The log decides who gets which element, and every
 * member learns the result by applying the log, so the reply comes from this member's own state. That's why a change of the
 * leader doesn't affect a blocked client. If this member fails, the leader removes its commands (waiter-probes.ts).
 */
import type { CoreStatus, Entry } from '../../replication/consensus/core.ts';
import type { WaiterId } from '../../storage/keyspace/listeners/announcement.ts';
import { waitOf } from '../../storage/keyspace/commands/command.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import { UNBLOCKED } from '../../storage/keyspace/commands/errors.ts';
import type { StopWaitingOperation } from '../../storage/keyspace/commands/operation.ts';
import type { Random } from '../../base/random.ts';
import { NULL_ARRAY } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { isBlockedReply } from '../calls/outcome-reply.ts';
import type { Outcome, OutcomeCallback, Ticket } from '../calls/command-service.ts';
import type { WaiterProbe } from '../../replication/peers/frame.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { CommandHandler } from './command-handler.ts';
import type { ProbeCallback } from './open-probes.ts';

interface Blocked {
  readonly command: Command;
  readonly done: OutcomeCallback;
  readonly via: Ticket['via'];
  /** The term in which it was last submitted. */
  term: number;
  /** The command is in the log, and waits there. */
  isWaiting: boolean;
  /** The command has been in the log. From then on, its client keeps waiting even if there is no leader. */
  hasWaited: boolean;
  /** A snapshot has replaced log entries that may contain the command, and the reply to it. */
  isCovered: boolean;
  /** The client has ended the wait. It gets this reply if the command would have to be submitted again. */
  ending: Reply | null;
  /** In log time. The log counts the timeout from the start again whenever the command is submitted. */
  readonly deadlineMs: number;
  submissions: number;
}

/** Ends the wait. `none`: the client is gone. */
export type StopWaiting = (reply: StopWaitingOperation['reply']) => void;

export class BlockedPart implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #commands: CommandHandler;
  /** Distinguishes this process from earlier ones of the same member. */
  readonly #process: number;
  readonly #open = new Map<number, Blocked>();
  #requests = 0;
  #isForgetting = false;
  /** Calls to repeat on the next tick, because there was no leader. */
  #retries: (() => void)[] = [];
  readonly #cancellations: Cancellations;

  constructor(replica: Replica, commands: CommandHandler, random: Random) {
    this.#replica = replica;
    this.#commands = commands;
    this.#cancellations = new Cancellations(commands);
    this.#process = random.uint32();
  }

  begin(command: Command, done: OutcomeCallback, ticket?: Ticket): StopWaiting {
    this.#requests += 1;
    const request = this.#requests;
    const { timeoutMs } = waitOf(command);
    const deadlineMs = timeoutMs === 0 ? Number.POSITIVE_INFINITY : this.#replica.timeMs() + timeoutMs;
    const progress = { term: 0, submissions: 0, isWaiting: false, hasWaited: false, isCovered: false, ending: null };
    const blocked = { command, done, via: ticket?.via, deadlineMs, ...progress };
    this.#open.set(request, blocked);
    this.#submit(request, blocked, ticket);
    return (reply) => this.#stop(request, reply);
  }

  onProbe(from: PeerAddress, { request, appliedIndexMin, waiters }: WaiterProbe): void {
    const answer: ProbeCallback = (isAlive) =>
      void this.#replica.network.send(from, 'control', { type: 'waiter-answer', request, isAlive });
    if (this.#replica.appliedIndex < appliedIndexMin) answer(false);
    else this.confirm(waiters, answer);
  }

  /** Finds out whether the clients of all these commands still wait, also those of other shards (rule S35). It may call back at once. */
  confirm(waiters: WaiterProbe['waiters'], done: ProbeCallback): void {
    const open = waiters.flatMap(({ process, request }) => (process === this.#process && this.#open.get(request)) || []);
    const links = new Set(open.flatMap(({ via }) => via ?? []));
    let areAlive = open.length === waiters.length;
    let missing = links.size;
    if (missing === 0) done(areAlive);
    for (const link of links)
      link.probe((isAlive) => {
        areAlive &&= isAlive;
        missing -= 1;
        if (missing === 0) done(areAlive);
      });
  }

  /** Called on every tick. */
  expire(): void {
    const { state, status } = this.#replica;
    if (this.#retries.length > 0 && status.leader) for (const retry of this.#retries.splice(0)) retry();
    this.#cancellations.tick();
    for (const [request, { submissions, ending, deadlineMs }] of this.#open)
      if (submissions > 1 && !ending && deadlineMs <= this.#replica.timeMs()) this.#stop(request, 'timeout');
    // Commands of an earlier process of this member wait for clients that are gone.
    if (this.#isForgetting || !status.leader || !state.hasEarlierWaiters(status.id, this.#process)) return;
    this.#isForgetting = true;
    this.#commands.write({ type: 'forget-waiters', member: status.id, currentProcess: this.#process }, () => {
      this.#isForgetting = false;
    });
  }

  propose(status: CoreStatus): void {
    this.#cancellations.repeat(status);
  }

  applied(entry: Entry): void {
    if (entry.kind === 'noop') this.#submitLost(entry.term);
    if (entry.kind !== 'command' || this.#open.size === 0) return;
    for (const announcement of this.#replica.state.announcements) {
      if (announcement.type !== 'served' && announcement.type !== 'forgotten') continue;
      const { member, process, request } = announcement.waiter;
      const blocked = process === this.#process && member === this.#replica.status.id ? this.#open.get(request) : undefined;
      if (!blocked) continue;
      if (announcement.type === 'served') this.#finish(request, { type: 'replied', reply: announcement.reply });
      else this.#submit(request, blocked);
    }
  }

  /** The log of a new leader may lack commands that began to wait under the previous one, if the protocol is asynchronous. */
  #submitLost(term: number): void {
    for (const [request, blocked] of [...this.#open]) {
      const isLost = blocked.isWaiting && blocked.term < term && !this.#replica.state.isWaiting(this.#idOf(request));
      if (isLost) this.#submit(request, blocked);
    }
  }

  /** A snapshot replaced entries that may have served commands. Their replies are lost. */
  installed(): void {
    for (const [request, blocked] of [...this.#open]) {
      if (this.#replica.state.isWaiting(this.#idOf(request))) continue;
      if (blocked.isWaiting) this.#missed(request);
      else blocked.isCovered = true;
    }
  }

  #missed(request: number): void {
    this.#finish(request, { type: 'unknown', message: 'this member has missed the reply to a blocked command' });
    // The command's log entry may be newer than the snapshot. Cancel it, because its client already has a reply.
    this.#cancel(request, 'none');
  }

  /** Called when the member stops. */
  abandon(message: string): void {
    this.#retries = [];
    this.#cancellations.abandon();
    for (const request of [...this.#open.keys()]) this.#finish(request, { type: 'unknown', message });
  }

  #idOf(request: number): WaiterId {
    return { member: this.#replica.status.id, process: this.#process, request };
  }

  #submit(request: number, blocked: Blocked, ticket?: Ticket): void {
    if (this.#open.get(request) !== blocked) return;
    if (blocked.ending) {
      this.#finish(request, { type: 'replied', reply: blocked.ending });
      return;
    }
    blocked.isWaiting = false;
    blocked.isCovered = false;
    blocked.submissions += 1;
    blocked.term = this.#replica.status.term;
    const done: OutcomeCallback = (outcome) => {
      // It may have been served before the leader's answer arrived.
      if (this.#open.get(request) !== blocked) return;
      const isInLog = this.#replica.state.isWaiting(this.#idOf(request));
      const hasBegun = outcome.type === 'replied' && isBlockedReply(outcome.reply);
      if (hasBegun && blocked.isCovered && !isInLog) {
        // The leader's answer predates the snapshot, and the wait may have ended before the snapshot was taken.
        this.#missed(request);
      } else if (hasBegun || (isInLog && outcome.type === 'unknown')) {
        blocked.isWaiting = true;
        blocked.hasWaited = true;
      } else if (outcome.type === 'refused' && blocked.ending) {
        this.#finish(request, { type: 'replied', reply: blocked.ending });
      } else if (outcome.type === 'refused' && blocked.hasWaited) {
        this.#retries.push(() => this.#submit(request, blocked));
      } else {
        this.#finish(request, outcome);
        // The command may still be committed. Cancel it, because its client already has a reply.
        if (outcome.type === 'unknown') this.#cancel(request, 'none');
      }
    };
    this.#commands.write({ type: 'blocking', waiter: this.#idOf(request), command: blocked.command }, done, ticket);
  }

  #stop(request: number, reply: StopWaitingOperation['reply']): void {
    const blocked = this.#open.get(request);
    if (!blocked) return;
    blocked.ending = reply === 'error' ? UNBLOCKED : NULL_ARRAY;
    if (reply === 'none') this.#finish(request, { type: 'unknown', message: 'the client is gone' });
    this.#cancel(request, reply);
  }

  #cancel(request: number, reply: StopWaitingOperation['reply']): void {
    this.#cancellations.send({ type: 'stop-waiting', waiter: this.#idOf(request), reply }, this.#replica.status.term);
  }

  #finish(request: number, outcome: Outcome): void {
    const blocked = this.#open.get(request);
    if (!blocked) return;
    this.#open.delete(request);
    blocked.done(outcome);
  }
}

/**
 * Ends the waits of blocked commands. A cancellation is repeated until the leader confirms it; cancelling twice has no effect. Repeated
 * ones go before this member's other writes, because a push could otherwise give its element to a client that is known to be gone.
 */
class Cancellations {
  readonly #commands: CommandHandler;
  /** The term in which each one was sent; null if that attempt has failed. */
  readonly #open = new Map<StopWaitingOperation, number | null>();
  /** When failed ones are sent again: `soon` is with the next write or after the next tick. */
  #repeat: 'never' | 'soon' | 'now' = 'never';
  #leaderTerm = 0;

  constructor(commands: CommandHandler) {
    this.#commands = commands;
  }

  send(operation: StopWaitingOperation, term: number): void {
    this.#commands.write(operation, this.#attempt(operation, term));
  }

  tick(): void {
    if (this.#repeat === 'soon') this.#repeat = 'now';
  }

  /** Repeats those that have failed, or that an earlier leader got. Call this in each turn, before writes are proposed. */
  repeat({ leader, term }: CoreStatus): void {
    if (this.#open.size === 0 || !leader) return;
    const isDue = this.#repeat === 'now' || (this.#repeat === 'soon' && this.#commands.hasUnsentWrites);
    if (term === this.#leaderTerm && !isDue) return;
    this.#leaderTerm = term;
    this.#repeat = 'never';
    const unsent = [...this.#open].filter(([, sentIn]) => sentIn !== term);
    this.#commands.writeFirst(unsent.map(([operation]) => ({ operation, done: this.#attempt(operation, term) })));
  }

  abandon(): void {
    this.#open.clear();
  }

  /** Returns the callback for the outcome of this attempt. */
  #attempt(operation: StopWaitingOperation, term: number): OutcomeCallback {
    this.#open.set(operation, term);
    return ({ type }) => {
      if (type === 'replied') this.#open.delete(operation);
      else if (this.#open.get(operation) === term) {
        this.#open.set(operation, null);
        if (this.#repeat === 'never') this.#repeat = 'soon';
      }
    };
  }
}
