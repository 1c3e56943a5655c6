/** A follower's side of forwarding: it sends each write to the leader once, and learns the outcome from an answer or from the log (rule S14). */
import { AnswerAssembler, forwardRequestFrame } from './forwarding.ts';
import { isShort, shortFirst } from './short-first.ts';
import type { WaitingOperation } from './operations.ts';
import type { CoreStatus, Entry, Member } from '../../replication/consensus/core.ts';
import type { LeaderParts } from './leader.ts';
import type { ForwardedRequest } from './forwarding.ts';
import type { Replica } from '../replica/replica.ts';
import { ForwardTable } from './forward-table.ts';
import type { MemberId } from '../../base/ids.ts';
import { operationBytes } from './operations.ts';
import type { ForwardAnswerFrame } from '../../replication/peers/frame.ts';
import type { Clock } from '../../base/clock.ts';
import { forwardedBytesMax } from './forwarded-writes.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';

/** While fewer requests are open, short writes don't wait for the share that long ones have used up. They then take 1 MiB at most. */
const SHORT_REQUESTS_MAX = 1024;

export class Forwarder implements ReplicaComponent {
  readonly #parts: LeaderParts;
  readonly #replica: Replica;
  readonly #clock: Clock;
  readonly #forwards: ForwardTable;
  readonly #assemblers = new Map<MemberId, AnswerAssembler>();
  #hasUnsent = false;

  constructor(parts: LeaderParts) {
    this.#parts = parts;
    this.#replica = parts.replica;
    this.#clock = parts.ports.clock;
    this.#forwards = new ForwardTable(parts.numbers, parts.limits.scriptMsMax);
  }

  /** Returns the writes that have to wait for room at the leader. */
  send(writes: WaitingOperation[], leader: Member, status: CoreStatus): WaitingOperation[] {
    if (writes.length === 0) return writes;
    const waiting = shortFirst(writes);
    const nowMs = this.#clock.monotonicMs();
    const { term } = status;
    const shareBytes = forwardedBytesMax(this.#parts, status);
    let requests: ForwardedRequest[] = [];
    let bytes = 0;
    let isReachable = true;
    const flush = (): void => {
      if (requests.length === 0) return;
      const frame = forwardRequestFrame(term, requests);
      // If a frame could not be sent, later ones must not be sent either, to keep the order.
      isReachable &&= this.#replica.network.send(leader, 'bulk', frame);
      if (!isReachable) for (const { request } of requests) this.#forwards.notSent(request);
      requests = [];
      bytes = 0;
    };
    let sent = 0;
    for (const write of waiting) {
      if (this.#forwards.bytes >= shareBytes && !(isShort(write) && this.#forwards.count < SHORT_REQUESTS_MAX)) break;
      const { operation, done, ticket } = write;
      sent += 1;
      const { request } = this.#forwards.begin(operation, leader.id, term, nowMs, done);
      requests.push({ request, operation, ticket });
      bytes += operationBytes(operation);
      if (bytes >= this.#parts.limits.entryBytesMax) flush();
    }
    flush();
    this.#hasUnsent = sent < waiting.length;
    return waiting.slice(sent);
  }

  /** @throws MalformedBytesError */
  onForwardAnswer(from: MemberId, frame: ForwardAnswerFrame): void {
    const assembler = this.#assemblers.get(from) ?? new AnswerAssembler();
    this.#assemblers.set(from, assembler);
    for (const { request, outcome, span } of assembler.push(frame)) this.#forwards.answered(from, request, outcome, span);
    if (this.#hasUnsent) this.#replica.wake();
  }

  /** A connection to or from this member broke, so its answers may be lost. */
  onUnreachable(id: MemberId): void {
    this.#assemblers.delete(id);
    this.#forwards.unreachable(id, this.#clock.monotonicMs());
  }

  /** Called on every tick. */
  expire(nowMs: number): void {
    const leader = this.#replica.status.leader?.id;
    if (leader && this.#parts.watchdog.isBusy(leader)) this.#forwards.postpone(leader, nowMs);
    this.#forwards.expire(nowMs);
  }

  roleChanged({ leader, term }: CoreStatus, nowMs: number): void {
    if (leader) this.#forwards.followed(term, nowMs, this.#replica.protocol.isGapless);
  }

  /** Nothing that was forwarded under the old protocol can take effect any more. */
  onProtocolSwitched(): void {
    this.#forwards.passed(Number.POSITIVE_INFINITY);
  }

  abandon(message: string): void {
    this.#forwards.abandon(message);
  }

  awaits(): boolean {
    return this.#forwards.bytes > 0;
  }

  applied(entry: Entry): void {
    if (this.#forwards.bytes === 0) return;
    const { state, status, protocol } = this.#replica;
    for (const { member, request, reply } of entry.kind === 'command' ? state.outcomes : [])
      if (member === status.id && this.#forwards.isOpen(request)) this.#forwards.applied(request, reply());
    if (protocol.isGapless) this.#forwards.passed(entry.term);
  }

  installed(): void {
    this.#forwards.covered();
  }
}
