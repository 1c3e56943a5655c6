/**
 * Handles clients' writes in each turn of the loop. The leader turns everything that arrived since the last turn into log entries
 * of at most entryBytesMax (rule S18); other members forward it once (rule S14). Reads are answered by the member that received
 * them: see read-part.ts.
 *
 * Writes wait here only for space: in the log (uncommittedBytesMax) or at the leader (each follower has a share of its
 * requestBytesMax). If the term changes, writes that were not sent are rejected. Their connection still has them and knows their
 * order (client-calls.ts).
 */
import type { Answer, CoreStatus, Entry, LogBase, Member } from '../../consensus/core.ts';
import { encodeBatch, originsIn } from '../../keyspace/batch-codec.ts';
import type { Origin } from '../../keyspace/batch-codec.ts';
import type { Operation } from '../../keyspace/operation.ts';
import type { Clock } from '../../shared/clock.ts';
import type { MemberId } from '../../shared/ids.ts';
import type { Reply } from '../../shared/reply.ts';
import type { Outcome, OutcomeCallback } from '../clients/command-service.ts';
import { DataLimit } from './data-limit.ts';
import { earlyDeadlineError } from './early-deadlines.ts';
import { ForwardTable } from './forward-table.ts';
import { AnswerAssembler, decodeForwardRequests, encodeForwardRequests } from './forwarding.ts';
import type { ForwardedRequest } from './forwarding.ts';
import type { NodeLimits } from '../../api/node-settings.ts';
import { FORWARDED_WAIT_MS, GATHER_MS_MAX } from '../limits.ts';
import { AnswerOutbox } from './answer-outbox.ts';
import type { Admission } from './admission.ts';
import { addsData, operationBytes, splitIntoBatches } from './batching.ts';
import type { OrderedOperation, WaitingOperation } from './batching.ts';
import type { ForwardAnswerFrame } from '../../wire/peer/frame.ts';
import type { NodePorts, PeerAddress } from '../ports.ts';
import { Proposals } from './proposals.ts';
import type { Replica } from '../replica.ts';
import type { AwaitedEntry, ReplicaComponent } from '../replica-component.ts';
import type { RequestNumbers } from './request-numbers.ts';
import { WriteThrottler } from './write-pace.ts';

interface LocalWrite {
  readonly operation: OrderedOperation;
  readonly done: OutcomeCallback;
}

/** Why writes that need more space are rejected (rule S17). */
export type Fullness = 'no' | 'memory' | 'disk';

export class CommandHandler implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #numbers: RequestNumbers;
  readonly #clock: Clock;
  readonly #limits: NodeLimits;
  readonly #dataLimit: DataLimit;
  readonly #proposals: Proposals;
  readonly #forwards: ForwardTable;
  readonly #admission: Admission;
  /** Writes of local clients that were not sent yet: forwarded to the leader, or moved to `#writes` if this member leads. */
  #arrived: LocalWrite[] = [];
  /** The term that `#writes` are meant for. */
  #term = 0;
  #writes: WaitingOperation[] = [];
  readonly #answers: AnswerOutbox;
  readonly #assemblers = new Map<MemberId, AnswerAssembler>();
  #diskFull = false;
  /** The last proposal that the core rejected because too much is uncommitted (uncommittedBytesMax). */
  #rejectedAsBusy: number | null = null;
  #tickInFlight = false;
  readonly #throttle: WriteThrottler;
  #proposedAtMs = Number.NEGATIVE_INFINITY;
  /** A timer ends the gathering. */
  #willWake = false;

  constructor(replica: Replica, numbers: RequestNumbers, { clock, memory }: NodePorts, limits: NodeLimits, admission: Admission) {
    this.#replica = replica;
    this.#proposals = new Proposals(replica.protocol);
    this.#admission = admission;
    this.#throttle = new WriteThrottler(admission);
    this.#numbers = numbers;
    this.#clock = clock;
    this.#limits = limits;
    this.#dataLimit = new DataLimit(limits.dataBytesMax, memory);
    this.#forwards = new ForwardTable(numbers);
    this.#answers = new AnswerOutbox((to, frame) => replica.network.send(to, 'bulk', frame));
  }

  get fullness(): Fullness {
    const { dataBytes } = this.#replica.state;
    if (dataBytes >= this.#dataLimit.bytesAt(dataBytes)) return 'memory';
    return this.#diskFull ? 'disk' : 'no';
  }

  get dataBytesMax(): number {
    return this.#limits.dataBytesMax;
  }

  setDiskFull(full: boolean): void {
    this.#diskFull = full;
  }

  write(operation: OrderedOperation, done: OutcomeCallback): void {
    this.#arrived.push({ operation, done });
    this.#replica.wake();
  }

  /** Puts these writes before the other unsent ones of this member. Only during a turn, before `propose`. */
  writeFirst(writes: readonly { readonly operation: OrderedOperation; readonly done: OutcomeCallback }[]): void {
    this.#arrived = [...writes, ...this.#arrived];
  }

  get hasUnsentWrites(): boolean {
    return this.#arrived.length + this.#writes.length > 0;
  }

  /** Removes a member's blocked commands before any waiting write runs. Only for the leader, during a turn. */
  forgetWaiters(member: string, done: OutcomeCallback): void {
    const writes = this.#writes;
    this.#writes = [{ operation: { type: 'forget-waiters', member, currentProcess: 0 }, done }];
    for (const write of writes) {
      if (write.operation.type !== 'blocking' || write.operation.waiter.member !== member) this.#writes.push(write);
      else write.done?.({ type: 'refused', code: 'LOADING', message: 'the leader lost its connection to this member' });
    }
  }

  /** @throws MalformedBytesError */
  onForwardRequest(from: PeerAddress, bytes: Uint8Array): void {
    // A copy, because the receive buffer is overwritten after this call.
    const { term, requests } = decodeForwardRequests(Buffer.from(bytes));
    const status = this.#replica.status;
    const deadlineMs = this.#clock.monotonicMs() + FORWARDED_WAIT_MS;
    for (const { request, operation } of requests) {
      const answer = (outcome: Outcome): void => this.#answer(from, request, outcome);
      if (status.role !== 'leader' || status.term !== term) {
        answer({ type: 'refused', code: 'LOADING', message: 'the command was forwarded to a former leader' });
        continue;
      }
      const bytes = operationBytes(operation);
      this.#admission.enter(bytes);
      const done = (outcome: Outcome): void => {
        this.#admission.leave(bytes);
        answer(outcome);
      };
      this.#writes.push({ operation, done, deadlineMs, origin: { member: from.id, request } });
    }
    this.#replica.wake();
  }

  /** @throws MalformedBytesError */
  onForwardAnswer(from: MemberId, frame: ForwardAnswerFrame): void {
    const assembler = this.#assemblers.get(from) ?? new AnswerAssembler();
    this.#assemblers.set(from, assembler);
    for (const { request, outcome } of assembler.push(frame)) this.#forwards.answered(from, request, outcome);
    if (this.#arrived.length > 0) this.#replica.wake();
  }

  /** A connection to or from this member broke, so its answers may be lost. */
  onUnreachable(id: MemberId): void {
    this.#assemblers.delete(id);
    this.#forwards.unreachable(id, this.#clock.monotonicMs());
  }

  /** Called on every tick. */
  expire(nowMs: number): void {
    this.#throttle.tick(this.#replica.status);
    this.#dataLimit.measure(this.#replica.state.dataBytes);
    this.#proposals.expire(nowMs);
    this.#forwards.expire(nowMs);
    this.#refuseLate(nowMs);
    if (this.#answers.retry(nowMs)) this.#replica.wake();
    this.#expireKeys();
  }

  roleChanged({ role, leader, term }: CoreStatus, nowMs: number): void {
    if (leader) this.#forwards.followed(term, nowMs, this.#replica.protocol.isGapless);
    if (role !== 'leader') this.#proposals.orphan(nowMs);
  }

  /** Nothing that was proposed or forwarded under the old protocol can take effect any more. */
  onProtocolSwitched(): void {
    this.#proposals.onProtocolSwitched(this.#replica.protocol);
    this.#forwards.passed(Number.POSITIVE_INFINITY);
  }

  abandon(message: string): void {
    this.#proposals.abandon(message);
    this.#forwards.abandon(message);
    this.#refuseUnsent(message);
  }

  propose(status: CoreStatus): void {
    if (status.term !== this.#term) this.#refuseUnsent('the leader changed');
    this.#term = status.term;
    if (status.role === 'leader') {
      // During a leadership transfer, writes wait, because the transfer may fail. After a switch of protocols, they go to the next leader.
      if (status.transferTarget !== null || this.#replica.isSwitchingProtocol) return;
      if (!this.hasUnsentWrites || this.#throttle.isSpent || this.#isGathering()) return;
      for (const write of this.#arrived) this.#writes.push(write);
      this.#arrived = [];
      this.#proposeWrites();
    } else if (status.leader && this.#writes.length === 0) this.#forward(status.leader, status);
    else this.#refuseUnsent(status.leader ? 'this member no longer leads' : 'this member currently has no leader');
  }

  /**
   * While the disk writes, commands gather for the next entry. With many clients, this saves all members much of their work. A slow disk
   * doesn't hold them up for long, because the other members can commit without it.
   */
  #isGathering(): boolean {
    if (!this.#replica.isWriting) return false;
    const leftMs = this.#proposedAtMs + GATHER_MS_MAX - this.#clock.monotonicMs();
    if (leftMs <= 0) return false;
    if (!this.#willWake) {
      this.#willWake = true;
      this.#clock.schedule(leftMs, () => {
        this.#willWake = false;
        this.#replica.wake();
      });
    }
    return true;
  }

  answered(answer: Answer): void {
    if (answer.type === 'proposed') {
      this.#proposals.accepted(answer.request, answer.index, answer.term);
    } else if (answer.type === 'refused') {
      if (answer.reason === 'busy') this.#rejectedAsBusy = answer.request;
      else this.#refused(answer);
    }
  }

  awaits(entry: Entry): AwaitedEntry | null {
    return this.#proposals.awaits(entry.index, entry.term) ?? (this.#forwardedIn(entry).length > 0 ? { reads: [] } : null);
  }

  applied(entry: Entry, replies: readonly Reply[] | null): void {
    this.#proposals.applied(entry.index, entry.term, replies);
    if (this.#forwards.bytes === 0) return;
    for (const { request, position } of this.#forwardedIn(entry)) {
      const reply = replies?.[position];
      if (reply) this.#forwards.applied(request, reply);
    }
    if (this.#replica.protocol.isGapless) this.#forwards.passed(entry.term);
  }

  installed(base: LogBase): void {
    this.#proposals.covered(base.index);
    this.#forwards.covered();
  }

  /** The operations of this entry that this member forwarded, if the leader hasn't answered them yet. */
  #forwardedIn({ kind, payload }: Entry): readonly Origin[] {
    if (kind !== 'command' || this.#forwards.bytes === 0) return [];
    return originsIn(payload, this.#replica.status.id, (request) => this.#forwards.isOpen(request));
  }

  settle(): void {
    this.#answers.flush(this.#clock.monotonicMs());
  }

  #forward(leader: Member, { term, configuration }: CoreStatus): void {
    if (this.#arrived.length === 0) return;
    const nowMs = this.#clock.monotonicMs();
    const shareBytes = this.#limits.requestBytesMax / Math.max(1, configuration.members.length);
    let requests: ForwardedRequest[] = [];
    let bytes = 0;
    let isReachable = true;
    const flush = (): void => {
      if (requests.length === 0) return;
      const frame = { type: 'forward-request', bytes: encodeForwardRequests(term, requests) } as const;
      // If a frame could not be sent, later ones must not be sent either, to keep the order.
      isReachable &&= this.#replica.network.send(leader, 'bulk', frame);
      if (!isReachable) for (const { request } of requests) this.#forwards.notSent(request);
      requests = [];
      bytes = 0;
    };
    let sent = 0;
    for (const { operation, done } of this.#arrived) {
      if (this.#forwards.bytes >= shareBytes) break;
      sent += 1;
      requests.push(this.#forwards.begin(operation, leader.id, term, nowMs, done));
      bytes += operationBytes(operation);
      if (bytes >= this.#limits.entryBytesMax) flush();
    }
    this.#arrived = this.#arrived.slice(sent);
    flush();
  }

  #refuseUnsent(message: string): void {
    const unsent = [...this.#writes, ...this.#arrived];
    this.#writes = [];
    this.#arrived = [];
    for (const { done } of unsent) done?.({ type: 'refused', code: 'LOADING', message });
  }

  /**
   * Rejects writes that have waited too long. Otherwise, their clients would soon get an unknown outcome, and might retry them
   * (rule S14).
   */
  #refuseLate(nowMs: number): void {
    const isLate = ({ deadlineMs = Number.POSITIVE_INFINITY }: WaitingOperation): boolean => nowMs >= deadlineMs;
    const late = this.#writes.filter(isLate);
    if (late.length === 0) return;
    this.#writes = this.#writes.filter((write) => !isLate(write));
    for (const { done } of late)
      done?.({ type: 'refused', code: 'LOADING', message: 'timed out waiting for space in the log of the leader' });
  }

  #proposeWrites(): void {
    if (this.#writes.length === 0) return;
    const timeMs = this.#replica.stampMs();
    const batches = splitIntoBatches(this.#takeAdmitted(), this.#limits.entryBytesMax);
    for (const [position, batch] of batches.entries()) {
      if (!this.#throttle.isSpent && this.#proposeBatch(batch, timeMs)) continue;
      // This batch and all later ones wait, to keep the order.
      this.#writes = [...batches.slice(position).flat(), ...this.#writes];
      return;
    }
  }

  /** Returns false, without proposing anything, if too much is uncommitted. */
  #proposeBatch(batch: readonly WaitingOperation[], timeMs: number): boolean {
    // Reads are not logged. If there are only reads, an empty entry is appended, because only an entry newer than a read can
    // confirm it (rule S14).
    const operations: Operation[] = [];
    const origins: Origin[] = [];
    for (const { operation, origin } of batch) {
      if (operation.type === 'read-after-write') continue;
      if (origin) origins.push({ ...origin, position: operations.length });
      operations.push(operation);
    }
    const content = { timeMs, dataBytesMax: this.#dataLimit.bytesAt(this.#replica.state.dataBytes), operations };
    const payload = encodeBatch(content, origins);
    const request = this.#numbers.next();
    this.#proposals.request(request, {
      batch: content,
      waiters: batch.map(({ done }) => done),
      reads: batch.map(({ operation }) => (operation.type === 'read-after-write' ? operation.command : null)),
    });
    this.#replica.step({ type: 'propose', request, payload });
    if (this.#rejectedAsBusy === request) {
      this.#proposals.refused(request);
      return false;
    }
    this.#throttle.proposed(payload.length);
    this.#proposedAtMs = this.#clock.monotonicMs();
    return true;
  }

  /** While the disk is full, only writes that need no more space are accepted (rule S17). No key may expire early (rule S13). */
  #takeAdmitted(): readonly WaitingOperation[] {
    const writes = this.#writes;
    this.#writes = [];
    const ahead = this.#replica.timeAhead();
    if (!this.#diskFull && !ahead) return writes;
    const refused: Outcome = { type: 'refused', code: 'OOM', message: "the leader's disk is full" };
    return writes.filter(({ operation, done }) => {
      const reply = ahead && earlyDeadlineError(operation, ahead);
      if (!reply && !(this.#diskFull && addsData(operation))) return true;
      done?.(reply ? { type: 'replied', reply } : refused);
      return false;
    });
  }

  #refused(answer: Answer & { readonly type: 'refused' }): void {
    const outcome: Outcome = {
      type: 'refused',
      code: 'LOADING',
      message: `the leader did not accept the write: ${answer.reason}`,
    };
    for (const done of this.#proposals.refused(answer.request)?.waiters ?? []) done?.(outcome);
  }

  /** Removes expired keys even if nobody reads them, to free their memory. */
  #expireKeys(): void {
    const { status, state } = this.#replica;
    if (status.role !== 'leader' || this.#tickInFlight || this.#replica.isStopped) return;
    const deadlineMs = state.nextDeadlineMs();
    if (deadlineMs === null || deadlineMs > this.#replica.timeMs()) return;
    this.#tickInFlight = true;
    const done = (): void => {
      this.#tickInFlight = false;
    };
    this.#writes.push({ operation: { type: 'tick' }, done });
    this.#replica.wake();
  }

  /** Used to raise the feature level, which is replicated like any command. */
  proposeOperation(operation: Operation, done: OutcomeCallback): void {
    this.#writes.push({ operation, done });
    this.#replica.wake();
  }

  #answer(to: PeerAddress, request: number, outcome: Outcome): void {
    this.#answers.add(to, request, outcome);
    this.#replica.wake();
  }
}
