/**
 * The follower's side of forwarding: which operations were sent to which leader, and their outcome (rule S14). If that leader fails before it
 * answers, the log decides: an entry names the forwarded operations that it contains, and an entry of a later term rules out the others.
 */
import type { MemberId } from '../../base/ids.ts';
import type { Reply } from '../../base/reply.ts';
import { RequestMap } from '../../base/request-map.ts';
import { operationBytes } from './operations.ts';
import type { OrderedOperation } from './operations.ts';
import type { Outcome, OutcomeCallback } from '../calls/command-service.ts';
import type { ForwardedRequest } from './forwarding.ts';
import { BLOCKED_MS_MAX, BUSY_MS_MAX, FORMER_LEADER_WAIT_MS, FORWARD_TIMEOUT_MS, ORPHAN_WAIT_MS } from '../settings/limits.ts';
import type { RequestNumbers } from './request-numbers.ts';
import { loggedPart, Unanswered, WHOLE } from '../runs/sent-run.ts';

interface Forwarded {
  readonly leader: MemberId;
  readonly term: number;
  deadlineMs: number;
  /** The request or its answer may be lost, and a leader that is often busy would then postpone the deadline forever. */
  deadlineMsMax: number;
  /** Whether a snapshot has replaced log entries that may contain the operation. */
  isCovered: boolean;
  readonly bytes: number;
  readonly done: OutcomeCallback;
  /** Null unless it is a run. */
  readonly parts: Unanswered | null;
}

const NOT_REPLICATED: Outcome = {
  type: 'refused',
  code: 'LOADING',
  message: 'the leader failed before it replicated the command',
};

export class ForwardTable {
  readonly #open = new RequestMap<number, Forwarded>();
  readonly #numbers: RequestNumbers;
  readonly #scriptMsMax: number;
  #bytes = 0;
  /** No open operation has an earlier term. */
  #termMin = Infinity;

  constructor(numbers: RequestNumbers, scriptMsMax = 0) {
    this.#scriptMsMax = scriptMsMax;
    this.#numbers = numbers;
  }

  /** Total size of the operations without an answer. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Their number. */
  get count(): number {
    return this.#open.size;
  }

  begin(operation: OrderedOperation, leader: MemberId, term: number, nowMs: number, done: OutcomeCallback): ForwardedRequest {
    const request = this.#numbers.next();
    const command = operation.type === 'read-after-write' ? operation.command : operation;
    const isScript = command.type === 'command' && command.definition.isScript;
    const deadlineMs = nowMs + FORWARD_TIMEOUT_MS + (isScript ? this.#scriptMsMax : 0);
    const deadlineMsMax = deadlineMs + BLOCKED_MS_MAX;
    const bytes = operationBytes(operation);
    this.#bytes += bytes;
    this.#termMin = Math.min(this.#termMin, term);
    const parts = operation.type === 'run' ? new Unanswered(operation.run) : null;
    this.#open.set(request, { leader, term, deadlineMs, deadlineMsMax, isCovered: false, bytes, done, parts });
    return { request, operation };
  }

  /** The frame was not sent, so nothing was executed. */
  notSent(request: number): void {
    this.#finish(request, { type: 'refused', code: 'LOADING', message: 'the leader cannot be reached from this member' });
  }

  answered(from: MemberId, request: number, outcome: Outcome, span = WHOLE): void {
    if (this.#open.get(request)?.leader === from) this.#finish(request, outcome, span);
  }

  isOpen(request: number): boolean {
    return this.#open.get(request) !== undefined;
  }

  /** An entry with this operation was applied. */
  applied(request: number, reply: Reply): void {
    const part = this.#open.get(request)?.parts ? loggedPart(reply) : { span: WHOLE, reply };
    if (part) this.#finish(request, { type: 'replied', reply: part.reply }, part.span);
  }

  /** An entry of this term was applied. In a log without gaps, no entry of an earlier term can follow. */
  passed(term: number): void {
    if (term <= this.#termMin) return;
    this.#termMin = Infinity;
    for (const [request, forwarded] of this.#open.entries()) {
      if (forwarded.term >= term || forwarded.isCovered) this.#termMin = Math.min(this.#termMin, forwarded.term);
      else this.#finish(request, NOT_REPLICATED);
    }
  }

  /** A snapshot was installed. Only the leader can tell whether it includes the open operations. */
  covered(): void {
    for (const forwarded of this.#open.values()) forwarded.isCovered = true;
  }

  /** The connection to this member broke, so its answers may be lost. */
  unreachable(leader: MemberId, nowMs: number): void {
    for (const forwarded of this.#open.values()) {
      if (forwarded.leader !== leader) continue;
      forwarded.deadlineMs = Math.min(forwarded.deadlineMs, nowMs + ORPHAN_WAIT_MS);
      forwarded.deadlineMsMax = Math.min(forwarded.deadlineMsMax, nowMs + BUSY_MS_MAX);
    }
  }

  /**
   * A leader of this term exists. Former leaders still answer requests that they accepted, but they do so soon (FORMER_LEADER_WAIT_MS).
   * With `logDecides`, the new leader's first entry determines the outcome. This is worth a longer wait, because many applications stop
   * if the outcome is unknown.
   */
  followed(term: number, nowMs: number, logDecides = false): void {
    for (const forwarded of this.#open.values()) {
      const waitMs = logDecides && !forwarded.isCovered ? ORPHAN_WAIT_MS : FORMER_LEADER_WAIT_MS;
      if (forwarded.term < term) forwarded.deadlineMs = Math.min(forwarded.deadlineMs, nowMs + waitMs);
    }
  }

  /** This leader has said that it is busy, so its answers come later. */
  postpone(leader: MemberId, nowMs: number): void {
    for (const forwarded of this.#open.values())
      if (forwarded.leader === leader) forwarded.deadlineMs = Math.max(forwarded.deadlineMs, nowMs + ORPHAN_WAIT_MS);
  }

  expire(nowMs: number): void {
    this.#giveUp(
      ({ deadlineMs, deadlineMsMax }) => nowMs >= Math.min(deadlineMs, deadlineMsMax),
      'the leader did not answer in time',
    );
  }

  abandon(message: string): void {
    this.#giveUp(() => true, message);
  }

  #giveUp(which: (forwarded: Forwarded) => boolean, message: string): void {
    for (const [request, forwarded] of this.#open.entries()) {
      if (!which(forwarded)) continue;
      this.#finish(request, { type: 'unknown', message });
    }
  }

  #finish(request: number, outcome: Outcome, span = WHOLE): void {
    const forwarded = this.#open.get(request);
    if (!forwarded) return;
    const parts = forwarded.parts?.take(span);
    if (forwarded.parts?.isEmpty !== false) {
      this.#open.take(request);
      this.#bytes -= forwarded.bytes;
    }
    if (parts) for (const part of parts) forwarded.done(outcome, part);
    else forwarded.done(outcome);
  }
}
