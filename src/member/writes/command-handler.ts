/**
 * The operations that wait for a turn: those that other members have forwarded, and those of this member that couldn't run on their
 * arrival. The leader runs them (leader.ts), and other members forward them once (rule S14).
 *
 * They wait longer only for space, in the log or at the leader (each follower has a share of its memory), and for a slow script.
 * If the term changes, those that were not sent are rejected. Their connection still has them and knows their order (client-calls.ts).
 */
import type { CoreStatus, Entry, Member } from '../../consensus/core.ts';
import type { Operation } from '../../store/operation.ts';
import type { Clock } from '../../base/clock.ts';
import type { MemberId } from '../../base/ids.ts';
import { forPart } from '../calls/command-service.ts';
import type { Arrival, Executed, Outcome, OutcomeCallback, Ticket } from '../calls/command-service.ts';
import { earlyDeadlineError } from './early-deadlines.ts';
import { ForwardTable } from './forward-table.ts';
import { FROZEN, isClientWrite } from './freeze.ts';
import type { Freeze } from './freeze.ts';
import { AnswerAssembler, receiveForwardRequests, forwardRequestFrame } from './forwarding.ts';
import type { ForwardedRequest } from './forwarding.ts';
import type { NodeLimits } from '../../api/node-settings.ts';
import { FORWARDED_WAIT_MS, RUN_MS_PER_TURN } from '../limits.ts';
import { AnswerOutbox } from './answer-outbox.ts';
import type { Watchdog } from '../watchdog.ts';
import type { Admission } from './admission.ts';
import { addsData, commandsOf, operationBytes, waitingPart } from './operations.ts';
import type { OrderedOperation, WaitingOperation } from './operations.ts';
import type { ForwardAnswerFrame } from '../../net/peer/frame.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica.ts';
import type { ReplicaComponent } from '../replica-component.ts';
import type { Leader, LeaderParts } from './leader.ts';
import type { TimeAhead } from './log-time.ts';
import { COPIES_PER_REQUEST } from '../../base/memory/budget.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';
import { NO_MEMORY_FOR_COMMAND } from '../../store/errors.ts';
import { LONG_ARGUMENT_BYTES_MIN } from '../../store/limits.ts';
import { spanOf, withoutRun } from '../runs/sent-run.ts';
import type { Capacity } from '../capacity.ts';
import { shortFirst } from './short-first.ts';
import type { VolumeKeeper } from '../volume/volume-keeper.ts';
import type { DamageKeeper } from '../integrity/damage-keeper.ts';
import type { Reply } from '../../base/reply.ts';
import { errorReply } from '../../base/reply.ts';

/** Why writes that need more space are rejected (rule S17). */
export type Fullness = 'no' | 'memory' | 'disk';

/** The share of the leader's memory pool that the commands of all followers may take. */
const FORWARDED_SHARE = 1 / 4;
/** Such as the end of a blocked command's wait, which later writes rely on. */
const ALWAYS_ACCEPTED_BYTES_MAX = 4096;
/** From this feature level on, every member knows runs and tickets. */
const RUNS_LEVEL = 4;

const QUORUM_DAMAGED = errorReply(
  'ERR a majority of the members cannot apply writes, because their disks are damaged; nothing was changed',
);

export class CommandHandler implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #leader: Leader;
  readonly #clock: Clock;
  readonly #watchdog: Watchdog;
  readonly #limits: NodeLimits;
  readonly #forwards: ForwardTable;
  readonly #admission: Admission;
  readonly #memory: MemoryBudget;
  readonly #freeze: Freeze;
  readonly #capacity: Capacity;
  readonly #firstFeatureLevel: number;
  /** Writes of local clients that were not sent yet: forwarded to the leader, or moved to `#writes` if this member leads. */
  #arrived: WaitingOperation[] = [];
  /** The term that `#writes` are meant for. */
  #term = 0;
  #writes: WaitingOperation[] = [];
  /** They go before `#writes`. */
  readonly #undone: WaitingOperation[] = [];
  readonly #answers: AnswerOutbox;
  readonly #assemblers = new Map<MemberId, AnswerAssembler>();
  /** The size of the operations that each follower has forwarded, until their outcome. */
  readonly #forwardedBytes = new Map<MemberId, number>();
  readonly #volume: VolumeKeeper;
  readonly #damageKeeper: DamageKeeper;
  #tickInFlight = false;
  /** Nothing that waits here has to go first, and no write needs a check. */
  #mayOvertake = false;

  /** @param firstFeatureLevel for a cluster that this process has helped to create; otherwise 1 */
  constructor(
    leader: Leader,
    { replica, numbers, ports, limits, admission, memory, freeze, capacity, watchdog, volume, damageKeeper }: LeaderParts,
    firstFeatureLevel: number,
  ) {
    this.#watchdog = watchdog;
    this.#replica = replica;
    this.#leader = leader;
    this.#admission = admission;
    this.#memory = memory;
    this.#freeze = freeze;
    this.#capacity = capacity;
    this.#volume = volume;
    this.#damageKeeper = damageKeeper;
    this.#clock = ports.clock;
    this.#limits = limits;
    this.#firstFeatureLevel = firstFeatureLevel;
    this.#forwards = new ForwardTable(numbers, limits.scriptMsMax);
    this.#answers = new AnswerOutbox((to, frame) => replica.network.send(to, 'bulk', frame));
    leader.onUndone = (write) => {
      this.#undone.push(write);
      this.keepOrder();
    };
  }

  /** See `ShardService.executeNow`. */
  executeNow(operation: Arrival, done: OutcomeCallback, ticket?: Ticket): Executed | null {
    if (!this.#mayOvertake || !this.#leader.isReady) return null;
    const { isFast } =
      operation.type === 'run' ? operation.run : (operation.type === 'command' ? operation : operation.command).definition;
    // The command may be slow, and then the other members have to learn at once that this one is busy (rule S18).
    if (!isFast && this.#replica.network.isFlushed?.() === false) return null;
    this.#leader.catchUp(this.#clock.monotonicMs());
    const executed = this.#leader.execute({ operation, done, ticket }, true);
    return executed.count > 0 ? executed : null;
  }

  /** No later write may run before the next turn: it could serve a blocked command that has ended, or abort an earlier EXEC. */
  keepOrder(): void {
    this.#mayOvertake = false;
    this.#replica.wake();
  }

  get fullness(): Fullness {
    const { dataBytes, evictableBytes } = this.#replica.state;
    if (dataBytes - evictableBytes >= this.dataBytesMax) return 'memory';
    return this.#volume.isFull ? 'disk' : 'no';
  }

  get dataBytesMax(): number {
    return this.#capacity.limitOf(this.#replica.state);
  }

  write(operation: OrderedOperation, done: OutcomeCallback, ticket?: Ticket): void {
    this.#arrived.push({ operation, done, ticket });
    if (operation.type === 'stop-waiting' || (operation.type === 'transaction' && operation.watches.length > 0)) this.keepOrder();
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
      else write.done({ type: 'refused', code: 'LOADING', message: 'the leader lost its connection to this member' });
    }
  }

  /** @throws MalformedBytesError */
  onForwardRequest(from: PeerAddress, bytes: Uint8Array): void {
    const { term, requests } = receiveForwardRequests(bytes, this.#replica.state.catalog);
    const status = this.#replica.status;
    const deadlineMs = this.#clock.monotonicMs() + FORWARDED_WAIT_MS;
    const pages = this.#readAhead(requests);
    for (const { request, operation, ticket } of requests) {
      if (status.role !== 'leader' || status.term !== term) {
        this.#answer(from, request, {
          type: 'refused',
          code: 'LOADING',
          message: 'the command was forwarded to a former leader',
        });
        continue;
      }
      const bytes = operationBytes(operation);
      const count = operation.type === 'run' ? operation.run.count : 1;
      if (!this.#hasRoomFor(from.id, bytes / count, status)) {
        this.#answer(from, request, { type: 'replied', reply: NO_MEMORY_FOR_COMMAND });
        continue;
      }
      this.#admission.enter(bytes, count);
      this.#countForwarded(from.id, bytes);
      const done: OutcomeCallback = (outcome, part) => {
        this.#admission.leave(part?.bytes ?? bytes, part?.count ?? count);
        this.#countForwarded(from.id, -(part?.bytes ?? bytes));
        this.#answer(from, request, outcome, spanOf(part));
      };
      this.#writes.push({ operation, done, deadlineMs, pages, ticket, origin: { member: from.id, request } });
    }
    this.#replica.wake();
  }

  #readAhead(requests: readonly Pick<WaitingOperation, 'operation'>[]): { readonly areLoading: boolean } {
    const { readAhead } = this.#replica.state;
    const search = (): void =>
      requests.forEach(({ operation }) =>
        operation.type === 'space' ? readAhead.rehearse(operation) : readAhead.commands(commandsOf(operation)),
      );
    const loading = readAhead.isWorthwhile ? readAhead.load(search) : null;
    const pages = { areLoading: loading !== null };
    void loading?.then(() => {
      pages.areLoading = false;
      this.#replica.wake();
    });
    return pages;
  }

  #countForwarded(from: MemberId, bytes: number): void {
    this.#forwardedBytes.set(from, (this.#forwardedBytes.get(from) ?? 0) + bytes);
  }

  /** How much one follower may have forwarded before it has to wait for an answer. */
  #shareBytes({ configuration }: CoreStatus): number {
    const allBytes = Math.min(this.#limits.requestBytesMax, FORWARDED_SHARE * this.#memory.poolBytes);
    return allBytes / Math.max(1, configuration.members.length);
  }

  #hasRoomFor(from: MemberId, bytes: number, status: CoreStatus): boolean {
    if (bytes <= ALWAYS_ACCEPTED_BYTES_MAX) return true;
    // A follower keeps to its share, but forgets the commands that a slow leader doesn't answer in time.
    if (this.#memory.isShort && (this.#forwardedBytes.get(from) ?? 0) >= this.#shareBytes(status)) return false;
    // It has checked that the command would fit here, but not whether other long ones arrive at the same time.
    return (
      bytes <= LONG_ARGUMENT_BYTES_MIN || (1 + COPIES_PER_REQUEST) * bytes <= this.#memory.spareBytes - this.#admission.bytes
    );
  }

  /** @throws MalformedBytesError */
  onForwardAnswer(from: MemberId, frame: ForwardAnswerFrame): void {
    const assembler = this.#assemblers.get(from) ?? new AnswerAssembler();
    this.#assemblers.set(from, assembler);
    for (const { request, outcome, span } of assembler.push(frame)) this.#forwards.answered(from, request, outcome, span);
    if (this.#arrived.length > 0) this.#replica.wake();
  }

  /** A connection to or from this member broke, so its answers may be lost. */
  onUnreachable(id: MemberId): void {
    this.#assemblers.delete(id);
    this.#forwards.unreachable(id, this.#clock.monotonicMs());
  }

  /** Called on every tick. */
  expire(nowMs: number): void {
    const leader = this.#replica.status.leader?.id;
    if (leader && this.#watchdog.isBusy(leader)) this.#forwards.postpone(leader, nowMs);
    this.#forwards.expire(nowMs);
    this.#refuseLate(nowMs);
    const { stopReason } = this.#volume;
    if (stopReason !== null && this.#replica.status.role === 'leader')
      this.#refuseUnsent(`the leader cannot write, because ${stopReason}`, 'OOM');
    if (this.#answers.retry(nowMs)) this.#replica.wake();
    this.#expireKeys();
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
    this.#refuseUnsent(message);
  }

  propose(status: CoreStatus): void {
    this.#mayOvertake = false;
    this.#leader.observe(status);
    if (this.#undone.length > 0) this.#writes = [...this.#undone.splice(0), ...this.#writes];
    if (status.term !== this.#term) this.#refuseUnsent('the leader changed');
    this.#term = status.term;
    if (status.role === 'leader') this.#runWaiting();
    else if (status.leader && this.#writes.length === 0) this.#forward(status.leader, status);
    else this.#refuseUnsent(status.leader ? 'this member no longer leads' : 'this member currently has no leader');
  }

  #runWaiting(): void {
    const leader = this.#leader;
    if (leader.isReady && this.#replica.state.timeMs === 0) this.#beginCluster();
    if (!leader.isReady) return;
    const ahead = this.#replica.timeAhead();
    const writeError = this.#freeze.rejectsWrites ? FROZEN : this.#damageKeeper.refusesWrites ? QUORUM_DAMAGED : null;
    const isComplete = this.#writes.length + this.#arrived.length === 0 || this.#runAll(ahead, writeError);
    this.#mayOvertake = isComplete && !ahead && !writeError && this.#volume.fullReason === null && this.#arrived.length === 0;
  }

  /** False if some writes have to wait for a later turn. */
  #runAll(ahead: TimeAhead | null, writeError: Reply | null): boolean {
    const mayReject = writeError !== null || ahead !== null || this.#volume.fullReason !== null;
    const waiting = shortFirst(this.#arrived.length === 0 ? this.#writes : [...this.#writes, ...this.#arrived]);
    const writes = mayReject ? waiting.flatMap(singlesOf) : waiting;
    this.#writes = [];
    this.#arrived = [];
    const endMs = this.#clock.monotonicMs() + RUN_MS_PER_TURN;
    let hasBegun = false;
    const cold: WaitingOperation[] = [];
    const coldMembers = new Set<string | undefined>();
    for (let position = 0, write = writes[0]; write; write = writes[(position += 1)]) {
      const { operation } = write;
      // To all others, that is the same as a delay in the network.
      if (write.pages?.areLoading) coldMembers.add(write.origin?.member);
      if (coldMembers.size > 0 && coldMembers.has(write.origin?.member)) {
        cold.push(write);
        continue;
      }
      const isLate = hasBegun && this.#clock.monotonicMs() >= endMs;
      if (isLate || !this.#leader.isReady) {
        this.#writes = [...cold, ...writes.slice(position), ...this.#writes];
        if (isLate) this.#replica.wake();
        return false;
      }
      hasBegun = true;
      const rejection = mayReject && this.#rejectionOf(operation, ahead, writeError);
      if (rejection) {
        write.done(rejection);
        continue;
      }
      const { count } = this.#leader.execute(write);
      if (operation.type === 'run' && count < operation.run.count)
        writes[position--] = waitingPart(write, operation.run.slice(count));
    }
    if (cold.length > 0) this.#writes = [...cold, ...this.#writes];
    return true;
  }

  /** No key may expire early (rule S13). While the disk is full, only writes that need no more space are accepted (rule S17). */
  #rejectionOf(single: OrderedOperation, ahead: TimeAhead | null, writeError: Reply | null): Outcome | null {
    const operation = single.type === 'run' ? withoutRun(single.run) : single;
    const reply = writeError && isClientWrite(operation) ? writeError : ahead && earlyDeadlineError(operation, ahead);
    if (reply) return { type: 'replied', reply };
    const message = this.#volume.fullReason;
    return message !== null && addsData(operation, this.#replica.state) ? { type: 'refused', code: 'OOM', message } : null;
  }

  /** A new cluster has no earlier version to go back to, so its first entry raises the feature level (rule S16). */
  #beginCluster(): void {
    const { commonFeatureLevel, state } = this.#replica;
    const level = Math.min(this.#firstFeatureLevel, commonFeatureLevel);
    if (level > 1 && state.drafts.isEmpty)
      this.#leader.execute({ operation: { type: 'raise-feature-level', level }, done: () => undefined });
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

  settle(): void {
    if (!this.#answers.isEmpty) this.#answers.flush(this.#clock.monotonicMs());
  }

  #forward(leader: Member, status: CoreStatus): void {
    if (this.#arrived.length === 0) return;
    const isOld = this.#replica.state.featureLevel < RUNS_LEVEL;
    if (isOld) this.#arrived = this.#arrived.flatMap(withoutRuns);
    const nowMs = this.#clock.monotonicMs();
    const { term } = status;
    const shareBytes = this.#shareBytes(status);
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
    this.#arrived = shortFirst(this.#arrived);
    for (const { operation, done, ticket } of this.#arrived) {
      if (this.#forwards.bytes >= shareBytes) break;
      sent += 1;
      const { request } = this.#forwards.begin(operation, leader.id, term, nowMs, done);
      requests.push({ request, operation, ticket: isOld ? undefined : ticket });
      bytes += operationBytes(operation);
      if (bytes >= this.#limits.entryBytesMax) flush();
    }
    this.#arrived = this.#arrived.slice(sent);
    flush();
  }

  #refuseUnsent(message: string, code: 'LOADING' | 'OOM' = 'LOADING'): void {
    const unsent = [...this.#undone.splice(0), ...this.#writes, ...this.#arrived];
    this.#writes = [];
    this.#arrived = [];
    for (const { done } of unsent) done({ type: 'refused', code, message });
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
      done({
        type: 'refused',
        code: 'LOADING',
        message: this.#leader.hasPausedScript
          ? 'the leader is running a slow script'
          : 'timed out waiting for space in the log of the leader',
      });
  }

  /** Removes expired keys even if nobody reads them, keys above the limit, and the parts of an entry that was never finished, to free their memory. */
  #expireKeys(): void {
    const { status, state } = this.#replica;
    if (status.role !== 'leader' || this.#tickInFlight || this.#replica.isStopped || state.isStandby) return;
    const deadlineMs = state.nextDeadlineMs();
    const hasLeftovers = (state.hasParts && state.drafts.isEmpty) || this.#leader.mustEvict || state.hasBacklog;
    if (!hasLeftovers && (deadlineMs === null || deadlineMs > this.#replica.timeMs())) return;
    this.#tickInFlight = true;
    const done = ({ type }: Outcome): void => {
      this.#tickInFlight = false;
      if (type === 'replied' && state === this.#replica.state && state.featureLevel > 1 && state.hasBacklog)
        this.#clock.schedule(0, () => this.#expireKeys());
    };
    const propose = (): void => {
      if (this.#replica.status.role === 'leader') this.proposeOperation({ type: 'tick' }, done);
      else this.#tickInFlight = false;
    };
    const loading = state.readAhead.loadForTick(this.#replica.timeMs());
    if (loading) void loading.then(propose);
    else propose();
  }

  /** For operations of the leader itself, such as a step of a shard or raising the feature level. They are never forwarded. */
  proposeOperation(operation: Operation, done: OutcomeCallback): void {
    this.#writes.push({ operation, done });
    this.#replica.wake();
  }

  #answer(to: PeerAddress, request: number, outcome: Outcome, span?: number): void {
    this.#answers.add(to, request, outcome, span);
    this.#replica.wake();
  }
}

function singlesOf(waiting: WaitingOperation): WaitingOperation | WaitingOperation[] {
  const { operation } = waiting;
  return operation.type === 'run' && operation.run.count > 1
    ? operation.run.singles().map((run) => waitingPart(waiting, run))
    : waiting;
}

function withoutRuns(waiting: WaitingOperation): WaitingOperation | WaitingOperation[] {
  const { operation, done } = waiting;
  if (operation.type !== 'run') return waiting;
  return operation.run.singles().map((single) => ({ operation: withoutRun(single), done: forPart(done, single) }));
}
