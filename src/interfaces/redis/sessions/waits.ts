/** WAIT, WAITAOF, and commands that wait for an element, such as BLPOP. A connection has at most one of them at a time. */
import type { Command } from '../../../storage/keyspace/commands/command.ts';
import { STREAMED } from '../../../storage/keyspace/limits.ts';
import { arrayReply, errorReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { ClientState } from './client-state.ts';
import type { CommandService, Outcome, OutcomeCallback } from '../../../member/calls/command-service.ts';
import { outcomeReply } from '../../../member/calls/outcome-reply.ts';
import type { OrderedCalls } from './multi.ts';
import { NOT_AN_INTEGER, parseInteger } from '../server-commands/local-command.ts';

/** How long a WAIT can still last after the client has closed its sending side, because the client may be gone. */
const LAST_WAIT_MS = 1000;

interface WaitArguments {
  readonly replicas: number;
  readonly timeoutMs: number;
  /** WAITAOF also counts the leader. A write is only acknowledged once it is on disk. */
  readonly reply: (replicas: number, isKnown?: boolean) => Reply;
}

function parseWait(words: readonly Buffer[]): WaitArguments | Reply {
  const [replicas, timeout] = words.slice(-2);
  const local = words.length === 4 ? words[1] : undefined;
  if (local && parseInteger(local) === null) return NOT_AN_INTEGER;
  if (local && !['0', '1'].includes(local.toString())) return errorReply('ERR value is out of range, value must between 0 and 1');
  const reply = (held: number, isKnown = true): Reply =>
    local ? arrayReply([integerReply(Number(isKnown)), integerReply(held)]) : integerReply(held);
  const count = replicas === undefined ? null : parseInteger(replicas);
  if (count === null) return NOT_AN_INTEGER;
  const timeoutMs = timeout === undefined ? null : parseInteger(timeout);
  if (timeoutMs === null) return errorReply('ERR timeout is not an integer or out of range');
  return timeoutMs < 0 ? errorReply('ERR timeout is negative') : { replicas: count, timeoutMs, reply };
}

/** A function that is created in a method would keep that method's command in memory. */
const nothing = (): void => undefined;

export class SessionWaits {
  readonly #client: ClientState;
  readonly #service: CommandService;
  readonly #calls: OrderedCalls;
  #isLast = false;
  #writesBegun = 0;
  #writesEnded = 0;
  #newestAcknowledged = 0;
  #newestUnknown = 0;
  /** Cancels a WAIT. */
  #cancel: () => void = () => undefined;
  /** Shortens the current wait. */
  #hurry = nothing;

  constructor(client: ClientState, service: CommandService, calls: OrderedCalls) {
    this.#client = client;
    this.#service = service;
    this.#calls = calls;
  }

  /** As in Redis, no later command runs meanwhile. */
  get isWaiting(): boolean {
    return this.#client.isBlocked || this.#client.blockedCommand !== null;
  }

  get hasOpenWrites(): boolean {
    return this.#writesEnded < this.#writesBegun && this.#client.blockedCommand === null;
  }

  /** Call when reading pauses. The session then wouldn't notice that the client has left, and would take an element for nobody. */
  endBlocking(): void {
    if (this.#client.blockedCommand) this.#hurry();
  }

  /** The client has closed its sending side, or the member is stopping. */
  finishInput(): void {
    this.#isLast = true;
    if (this.isWaiting) this.#hurry();
  }

  /** The connection is closed. */
  cancel(): void {
    this.#cancel();
  }

  /** Returns the number of the last one. */
  beginWrite(count = 1): number {
    this.#writesBegun += count;
    return this.#writesBegun;
  }

  endWrite(write: number, outcome: Outcome['type'], count = 1): void {
    this.#writesEnded += count;
    if (outcome === 'replied') this.#newestAcknowledged = Math.max(this.#newestAcknowledged, write);
    else if (outcome === 'unknown') this.#newestUnknown = Math.max(this.#newestUnknown, write);
  }

  /** As in Redis, WAIT never blocks inside a transaction. */
  replyAtOnce(words: readonly Buffer[]): Reply {
    const wait = parseWait(words);
    return 'type' in wait ? wait : wait.reply(this.#service.facts()?.replicasPerWrite ?? 0);
  }

  /** Returns how many other members have the client's writes; 0 if the outcome of the newest one is unknown. */
  wait(words: readonly Buffer[]): void {
    const wait = parseWait(words);
    if ('type' in wait) {
      this.#calls.answer(wait);
      return;
    }
    this.#calls.inOrder('alone', 0, 0, () => {
      if (this.#newestUnknown > this.#newestAcknowledged) this.#calls.answer(wait.reply(0, false));
      else this.#beginWait(wait, this.#calls.begin('read', 0, 0, outcomeReply));
    });
  }

  #beginWait({ replicas, timeoutMs, reply }: WaitArguments, done: OutcomeCallback): void {
    this.#client.isBlocked = true;
    let isAnswered = false;
    const wait = (waitMs: number): void => {
      this.#cancel = this.#service.waitForReplicas(replicas, waitMs, (held) => {
        // The callback of the first wait may already be scheduled when the wait is shortened.
        if (isAnswered) return;
        isAnswered = true;
        this.#client.isBlocked = false;
        done({ type: 'replied', reply: reply(held) });
      });
    };
    const lastWaitMs = timeoutMs === 0 ? LAST_WAIT_MS : Math.min(timeoutMs, LAST_WAIT_MS);
    this.#hurry = () => {
      this.#cancel();
      wait(lastWaitMs);
    };
    wait(this.#isLast ? lastWaitMs : timeoutMs);
  }

  block(command: Command, done: OutcomeCallback): void {
    const [client, service] = [this.#client, this.#service];
    client.isBlocked = command.action.type === 'write';
    client.blockedCommand = command;
    client.unblock = (reply) => service.stopWaiting(reply);
    // A client that closed its sending side may be gone, and must not get an element.
    this.#hurry = () => {
      this.#hurry = nothing;
      service.stopWaiting('timeout');
    };
    const finish = (outcome: Outcome): void => {
      client.isBlocked = false;
      client.blockedCommand = null;
      client.unblock = null;
      this.#hurry = nothing;
      done(outcome);
    };
    // XREAD counts as blocked only once it has run. Whoever sees that can rely on its `$` being earlier than their next entry.
    const beforeRun = (): number => {
      client.isBlocked = client.blockedCommand === command;
      return STREAMED;
    };
    if (command.action.type === 'write') service.write(command, finish);
    else service.read(command, finish, beforeRun);
    if (this.#isLast) this.#hurry();
  }
}
