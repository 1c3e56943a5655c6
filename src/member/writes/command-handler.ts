/**
 * The operations that wait for a turn: those that other members have forwarded, and those of this member that couldn't run on their
 * arrival. The leader runs them (leader.ts), and other members forward them once (rule S14).
 *
 * They wait longer only for space, in the log or at the leader (each follower has a share of its memory), for their pages, and for a slow script.
 * If the term changes, those that were not sent are rejected. Their connection still has them and knows their order (client-calls.ts).
 */
import type { CoreStatus, Member } from '../../replication/consensus/core.ts';
import type { Operation } from '../../storage/keyspace/commands/operation.ts';
import { reportVisits } from '../../storage/keyspace/commands/queued-commands.ts';
import type { Watchdog } from '../replica/watchdog.ts';
import type { Clock } from '../../base/clock.ts';
import type { Arrival, Executed, Outcome, OutcomeCallback, Ticket } from '../calls/command-service.ts';
import { earlyDeadlineError } from './early-deadlines.ts';
import { FROZEN, isClientWrite } from './freeze.ts';
import type { Freeze } from './freeze.ts';
import type { VotersWait } from './voters-wait.ts';
import { FORWARDED_WAIT_MS, RUN_MS_PER_TURN } from '../settings/limits.ts';
import { addsData, connectionOf, workOf, waitingPart } from './operations.ts';
import type { OrderedOperation, WaitingOperation } from './operations.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { Leader, LeaderParts } from './leader.ts';
import type { TimeAhead } from '../../storage/keyspace/expiry/early-deadlines.ts';
import { withoutRun } from '../runs/sent-run.ts';
import { shortFirst } from './short-first.ts';
import type { DataSpace } from '../volume/space.ts';
import type { DamageKeeper } from '../integrity/damage-keeper.ts';
import type { Reply } from '../../base/reply.ts';
import { errorReply } from '../../base/reply.ts';
import { ColdRequests } from '../cache/cold-requests.ts';
import { ForwardedWrites } from './forwarded-writes.ts';
import { Forwarder } from './forwarder.ts';
import { UpkeepTicks } from './upkeep-ticks.ts';

const QUORUM_DAMAGED = errorReply(
  'ERR a majority of the members cannot apply writes, because their disks are damaged; nothing was changed',
);

export class CommandHandler implements ReplicaComponent {
  readonly forwarder: Forwarder;
  readonly #replica: Replica;
  readonly #leader: Leader;
  readonly #clock: Clock;
  readonly #freeze: Freeze;
  readonly #votersWait: VotersWait;
  readonly #watchdog: Watchdog;
  readonly #firstFeatureLevel: number;
  /** Writes of local clients that were not sent yet: forwarded to the leader, or moved to `#writes` if this member leads. */
  #arrived: WaitingOperation[] = [];
  /** The term that `#writes` are meant for. */
  #term = 0;
  #writes: WaitingOperation[] = [];
  /** They go before `#writes`. */
  readonly #undone: WaitingOperation[] = [];
  readonly #cold: ColdRequests<WaitingOperation>;
  readonly #forwarded: ForwardedWrites;
  readonly #ticks: UpkeepTicks;
  readonly #space: DataSpace;
  readonly #damageKeeper: DamageKeeper;
  /** Nothing that waits here has to go first, and no write needs a check. */
  #mayOvertake = false;

  /** @param firstFeatureLevel for a cluster that this process has helped to create; otherwise 0 */
  constructor(leader: Leader, parts: LeaderParts, firstFeatureLevel: number) {
    const { replica, ports, freeze, space, damageKeeper } = parts;
    this.forwarder = new Forwarder(parts);
    this.#forwarded = new ForwardedWrites(parts);
    this.#ticks = new UpkeepTicks(leader, parts, this);
    this.#cold = new ColdRequests(replica, workOf);
    this.#replica = replica;
    this.#leader = leader;
    this.#freeze = freeze;
    this.#votersWait = parts.votersWait;
    this.#watchdog = parts.watchdog;
    this.#space = space;
    this.#damageKeeper = damageKeeper;
    this.#clock = ports.clock;
    this.#firstFeatureLevel = firstFeatureLevel;
    leader.onUndone = (write) => {
      this.#undone.push(write);
      this.keepOrder();
    };
  }

  /** See `ShardService.executeNow`. */
  executeNow(operation: Arrival, done: OutcomeCallback, ticket?: Ticket): Executed | null {
    if (!this.#mayOvertake || !this.#leader.isReady) return null;
    // An earlier write of this connection may have been undone, and wait for its pages now.
    if (!this.#cold.isEmpty && this.#cold.has(connectionOf({ operation, done, ticket }))) return null;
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

  write(operation: OrderedOperation, done: OutcomeCallback, ticket?: Ticket): void {
    if (operation.type === 'transaction') reportVisits(operation.commands, () => this.#watchdog.onWork(0));
    this.#arrived.push({ operation, done, ticket });
    if (operation.type === 'stop-waiting' || (operation.type === 'transaction' && operation.watches.length > 0)) this.keepOrder();
    this.#replica.wake();
  }

  /** Puts these writes before the other unsent ones of this member. Only during a turn, before `propose`. */
  writeFirst(writes: readonly { readonly operation: OrderedOperation; readonly done: OutcomeCallback }[]): void {
    this.#arrived = [...writes, ...this.#arrived];
  }

  get hasUnsentWrites(): boolean {
    return this.#arrived.length + this.#writes.length > 0 || !this.#cold.isEmpty;
  }

  /** Removes a member's blocked commands before any waiting write runs (rule S35). */
  #forgetWaiters(member: string): void {
    const writes = [...this.#cold.take(), ...this.#writes];
    this.#writes = [{ operation: { type: 'forget-waiters', member, currentProcess: 0 }, done: () => undefined }];
    for (const write of writes) {
      if (write.operation.type !== 'blocking' || write.operation.waiter.member !== member) this.#writes.push(write);
      else write.done({ type: 'refused', code: 'LOADING', message: 'the leader lost its connection to this member' });
    }
  }

  /** @throws MalformedBytesError */
  onForwardRequest(from: PeerAddress, bytes: Uint8Array): void {
    this.#forwarded.receive(from, bytes, (write) => this.#writes.push(write));
  }

  /** Called on every tick. */
  expire(nowMs: number): void {
    this.forwarder.expire(nowMs);
    this.#refuseLate(nowMs);
    const { stopReason } = this.#space;
    if (stopReason !== null && this.#replica.status.role === 'leader')
      this.#refuseUnsent(`the leader cannot write, because ${stopReason}`, 'OOM');
    this.#forwarded.retry(nowMs);
    this.#ticks.check();
  }

  abandon(message: string): void {
    this.forwarder.abandon(message);
    this.#refuseUnsent(message);
  }

  propose(status: CoreStatus): void {
    this.#mayOvertake = false;
    this.#leader.observe(status);
    if (this.#undone.length > 0 || !this.#cold.isEmpty) {
      // An undone write must not end up behind a later one of its connection that waits for pages.
      const resumed = this.#undone.length > 0 || status.role !== 'leader' ? this.#cold.take() : this.#takeReady();
      this.#writes = [...this.#undone.splice(0), ...resumed, ...this.#writes];
    }
    if (status.term !== this.#term) this.#refuseUnsent('the leader changed');
    this.#term = status.term;
    for (const member of this.#leader.probes.takeDue()) if (status.role === 'leader') this.#forgetWaiters(member);
    if (status.role === 'leader') this.#runWaiting();
    else if (status.leader && this.#writes.length === 0) this.#forward(status.leader, status);
    else this.#refuseUnsent(status.leader ? 'this member no longer leads' : 'this member currently has no leader');
  }

  /** A forwarded write that has waited for its pages until shortly before its deadline reads them with the thread blocked, instead of failing. */
  #takeReady(): WaitingOperation[] {
    const soonMs = this.#clock.monotonicMs() + FORWARDED_WAIT_MS / 4;
    const overdue = this.#cold.take(({ deadlineMs = Infinity }) => deadlineMs <= soonMs);
    return [...overdue.map((write) => ({ ...write, cannotWait: true })), ...this.#cold.takeLoaded()];
  }

  #forward(leader: Member, status: CoreStatus): void {
    if (this.#arrived.length === 0) return;
    // A write that can't be sent gets its outcome at once, and its connection may then add another.
    const unsent = this.forwarder.send(this.#arrived.splice(0), leader, status);
    this.#arrived = [...unsent, ...this.#arrived];
  }

  #runWaiting(): void {
    const leader = this.#leader;
    if (leader.isReady && this.#replica.state.timeMs === 0) this.#beginCluster();
    if (!leader.isReady) return;
    const ahead = this.#replica.timeAhead();
    const writeError = this.#writeError;
    const isComplete = this.#writes.length + this.#arrived.length === 0 || this.#runAll(ahead, writeError);
    this.#mayOvertake = isComplete && !ahead && !writeError && this.#space.fullReason === null && this.#arrived.length === 0;
  }

  get #writeError(): Reply | null {
    if (this.#freeze.rejectsWrites) return FROZEN;
    if (this.#damageKeeper.refusesWrites) return QUORUM_DAMAGED;
    return this.#votersWait.errorWith(this.#replica.status.committedConfiguration);
  }

  /** False if some writes have to wait for a later turn. */
  #runAll(ahead: TimeAhead | null, writeError: Reply | null): boolean {
    const mayReject = writeError !== null || ahead !== null || this.#space.fullReason !== null;
    const waiting = shortFirst(this.#arrived.length === 0 ? this.#writes : [...this.#writes, ...this.#arrived]);
    const writes = mayReject ? waiting.flatMap(singlesOf) : waiting;
    this.#writes = [];
    this.#arrived = [];
    const endMs = this.#clock.monotonicMs() + RUN_MS_PER_TURN;
    let hasBegun = false;
    for (let position = 0, write = writes[0]; write; write = writes[(position += 1)]) {
      const { operation } = write;
      if (!this.#cold.isEmpty) {
        const earlier = this.#takeEndedBy(operation);
        if (earlier.length > 0) writes.splice(position--, 0, ...earlier);
        if (earlier.length > 0 || (!endsWaits(operation) && this.#cold.holds(connectionOf(write), write))) continue;
      }
      const isLate = hasBegun && this.#clock.monotonicMs() >= endMs;
      if (isLate || !this.#leader.isReady) {
        this.#writes = [...writes.slice(position), ...this.#writes];
        if (isLate) this.#replica.wake();
        return false;
      }
      hasBegun = true;
      const rejection = mayReject && this.#rejectionOf(operation, ahead, writeError);
      if (rejection) {
        write.done(rejection);
        continue;
      }
      const { count, cold } = this.#leader.execute(write);
      const isPartial = operation.type === 'run' && count < operation.run.count;
      const rest = isPartial && count > 0 ? waitingPart(write, operation.run.slice(count)) : write;
      if (cold) this.#cold.add(connectionOf(write), { ...rest, attempts: cold }, cold);
      else if (isPartial) writes[position--] = rest;
    }
    return true;
  }

  /** A blocking command must run before the operation that ends its wait. Otherwise it could take an element for a client that is gone. */
  #takeEndedBy(ending: OrderedOperation): WaitingOperation[] {
    if (!endsWaits(ending)) return [];
    const isEnded = ({ operation }: WaitingOperation): boolean =>
      operation.type === 'blocking' && (ending.type !== 'stop-waiting' || ending.waiter.request === operation.waiter.request);
    return this.#cold.take(isEnded).map((write) => ({ ...write, cannotWait: true }));
  }

  /** No key may expire early (rule S13). While the disk is full, only writes that need no more space are accepted (rule S17). */
  #rejectionOf(single: OrderedOperation, ahead: TimeAhead | null, writeError: Reply | null): Outcome | null {
    const operation = single.type === 'run' ? withoutRun(single.run) : single;
    const reply = writeError && isClientWrite(operation) ? writeError : ahead && earlyDeadlineError(operation, ahead);
    if (reply) return { type: 'replied', reply };
    const message = this.#space.fullReason;
    return message !== null && addsData(operation, this.#replica.state) ? { type: 'refused', code: 'OOM', message } : null;
  }

  /** A new cluster has no earlier version to go back to, so its first entry sets the feature level, which a member of 0.6.0 waits for (rule S16). */
  #beginCluster(): void {
    const { commonFeatureLevel, state } = this.#replica;
    const level = Math.min(this.#firstFeatureLevel, commonFeatureLevel);
    if (level > 0 && state.drafts.isEmpty)
      this.#leader.execute({ operation: { type: 'raise-feature-level', level }, done: () => undefined });
  }

  settle(): void {
    this.#forwarded.flush();
  }

  #refuseUnsent(message: string, code: 'LOADING' | 'OOM' = 'LOADING'): void {
    const unsent = [...this.#undone.splice(0), ...this.#cold.take(), ...this.#writes, ...this.#arrived];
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
    const late = [...this.#cold.take(isLate), ...this.#writes.filter(isLate)];
    if (late.length === 0) return;
    this.#writes = this.#writes.filter((write) => !isLate(write));
    for (const { done } of late)
      done({
        type: 'refused',
        code: 'LOADING',
        message: this.#leader.hasPausedScript
          ? 'the leader is running a slow script'
          : 'timed out waiting for space in the log of the leader, or for its disk',
      });
  }

  /** For operations of the leader itself, such as a step of a shard or raising the feature level. They are never forwarded. */
  proposeOperation(operation: Operation, done: OutcomeCallback): void {
    this.#writes.push({ operation, done });
    this.#replica.wake();
  }
}

function singlesOf(waiting: WaitingOperation): WaitingOperation | WaitingOperation[] {
  const { operation } = waiting;
  return operation.type === 'run' && operation.run.count > 1
    ? operation.run.singles().map((run) => waitingPart(waiting, run))
    : waiting;
}

function endsWaits({ type }: OrderedOperation): boolean {
  return type === 'stop-waiting' || type === 'forget-waiters';
}
