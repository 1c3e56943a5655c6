/**
 * Linearizable reads, answered by the member that received them (Raft thesis §6.4). The leader confirms its term once for all
 * reads of a turn. Any other member asks the leader for the index of such a confirmation, waits until it has applied that index,
 * and answers from its own state, so the data is never sent between members. If that member and the leader are a majority, its request
 * is the confirmation.
 *
 * Reads wait in a queue and are answered in the order of their arrival (rule S14). An index that was confirmed later is also
 * valid for every earlier read. After a change of leader or term, the member asks again with a new request number, and drops
 * answers to old request numbers or from old terms.
 *
 * Reads that need no round trip (local-reads.ts) go before the waiting reads of other connections.
 *
 * With an asynchronous protocol, every member confirms reads itself, based on the last message from the leader. Only a connection that
 * has just written asks the leader, so that it sees its own writes.
 */
import type { Answer, CoreStatus, Member } from '../../replication/consensus/core.ts';
import { isQuorum } from '../../replication/consensus/quorum.ts';
import { mayWait } from '../../storage/keyspace/commands/command.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import type { Key } from '../../storage/keyspace/keys/key.ts';
import { REPLY_BYTES_MAX } from '../../storage/keyspace/limits.ts';
import type { MemberId } from '../../base/ids.ts';
import { arrayReply, integerReply } from '../../base/reply.ts';
import { replyBytes } from '../../base/reply-size.ts';
import type { Clock } from '../../base/clock.ts';
import type { ReadIndexAnswer, ReadIndexRequest } from '../../replication/peers/frame.ts';
import { forPart, outcomeOfRead } from '../calls/command-service.ts';
import type { Outcome, OutcomeCallback, ReadRun, Ticket } from '../calls/command-service.ts';
import { HOLD_MS, READ_INDEX_RETRY_MS, READ_TIMEOUT_MS, WORK_PER_TURN } from '../settings/limits.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { RequestNumbers } from '../writes/request-numbers.ts';
import { SCRIPT_TIMED_OUT } from '../../storage/keyspace/budgets/budget.ts';
import type { Watchdog } from '../replica/watchdog.ts';
import type { Leader, LeaderParts } from '../writes/leader.ts';
import { DIRECT_BYTES_MAX } from '../../storage/keyspace/commands/direct.ts';
import type { Run } from '../../storage/keyspace/commands/run.ts';
import { RunCursor } from '../runs/cursor.ts';
import type { DamageKeeper } from '../integrity/damage-keeper.ts';
import type { CommandHandler } from '../writes/command-handler.ts';
import { HANDING_OVER } from '../writes/rounds.ts';
import type { Reply } from '../../base/reply.ts';
import { Attempts } from '../../storage/pages/attempts.ts';
import { ColdRequests } from '../cache/cold-requests.ts';
import { COLD } from '../../storage/keyspace/keys/read-ahead.ts';
import { HeldReplies } from './held-replies.ts';
import { TIME_CALL } from './local-reads.ts';
import type { LocalReads } from './local-reads.ts';
import { countOf } from './read-call.ts';
import type { Confirmation, ReadCall } from './read-call.ts';
import type { ReadCounts } from './read-counts.ts';

interface Read {
  readonly call: ReadCall;
  readonly done: OutcomeCallback;
  /** The reads of one connection are answered in order. */
  readonly connection: unknown;
  /** Set once it has missed pages. For a run, they belong to its first command. */
  readonly attempts?: Attempts;
}

/** A read, or the rest of a run, that has to wait: for its pages if `cold` is set, and otherwise for a later turn. */
interface Unanswered {
  readonly read: Read;
  readonly cold?: Attempts | undefined;
}

/** A confirmed read that waits for its pages. */
interface ColdRead {
  readonly read: Read;
  readonly group: ReadGroup;
}

/** An open request for an index. `leader` is null if this member confirms it itself: as the leader, or with an asynchronous protocol. */
interface Question {
  readonly request: number;
  readonly leader: MemberId | null;
  readonly term: number;
  readonly askedAtMs: number;
}

/** The reads that arrived in one turn. */
interface ReadGroup {
  reads: Read[];
  arrivedAtMs: number;
  /** The leader needn't be asked. */
  readonly isLocal: boolean;
  question: Question | null;
  confirmation: Confirmation | null;
}

/** A follower that asked this leader for an index. */
interface Requester {
  readonly to: PeerAddress;
  readonly request: number;
  /** The follower was in this term after its reads had arrived. */
  readonly term: number;
}

/**
 * Number of followers' requests that may wait for the next confirmation. Further ones are rejected, and the followers ask again.
 */
export const ASKERS_MAX = 1024;

export class ReadHandler implements ReplicaComponent {
  /** Members that have ever asked this one for a read that may wait for a stream. Such a read can wait forever. */
  readonly streamReaders = new Set<MemberId>();
  readonly #replica: Replica;
  readonly #leader: Leader;
  readonly #watchdog: Watchdog;
  readonly #numbers: RequestNumbers;
  readonly #clock: Clock;
  readonly #commands: Pick<CommandHandler, 'write'>;
  readonly #damageKeeper: DamageKeeper;
  /** The leader is answering a read that has met damage here. Later ones wait, to keep the order. */
  #isForwarding = false;
  readonly #local: LocalReads;
  readonly #counts: ReadCounts;
  #asksForTime = false;
  readonly #held: HeldReplies;
  #arrived: Read[] = [];
  #queue: ReadGroup[] = [];
  readonly #cold: ColdRequests<ColdRead>;
  #askers: Requester[] = [];
  readonly #confirming = new Map<number, { readonly term: number; readonly askers: readonly Requester[] }>();
  /** When an entry that advances log time was last requested, and for which reads; null while no read needs one. */
  #ticked: { readonly atMs: number; readonly group: ReadGroup } | null = null;
  /** The last turn reached WORK_PER_TURN, so confirmed reads wait for the next turn. */
  #isExhausted = false;
  /** The confirmation of the last read that timed out. */
  #missed: Confirmation | null = null;

  constructor(
    leader: Leader,
    { replica, numbers, ports: { clock }, watchdog, memory, damageKeeper, readCounts }: LeaderParts,
    commands: Pick<CommandHandler, 'write'>,
    local: LocalReads,
  ) {
    this.#local = local;
    this.#counts = readCounts;
    this.#held = new HeldReplies(leader, memory, {
      hasRoom: () => replica.wake(),
      refused: (connection, message) => this.#refuseUnanswered(connection, message),
    });
    this.#leader = leader;
    this.#watchdog = watchdog;
    this.#replica = replica;
    this.#numbers = numbers;
    this.#clock = clock;
    this.#commands = commands;
    this.#damageKeeper = damageKeeper;
    this.#cold = new ColdRequests(replica, ({ read: { call } }) =>
      call.type === 'read' ? call.command : call.type === 'read-run' ? call.run : null,
    );
  }

  /** Whether a read has timed out because this member lacked entries, and it still lacks them. */
  get isBehind(): boolean {
    const { status, appliedIndex } = this.#replica;
    return this.#missed?.term === status.term && this.#missed.index > appliedIndex;
  }

  read(call: ReadCall, done: OutcomeCallback, ticket?: Ticket): void {
    this.#arrived.push({ call, done, connection: ticket?.connection ?? call });
    this.#replica.wake();
  }

  onIndexRequest(from: PeerAddress, { term, request, mayWaitForStream }: ReadIndexRequest): void {
    if (mayWaitForStream) this.streamReaders.add(from.id);
    const { role, term: ownTerm } = this.#replica.status;
    const asker = { to: from, request, term };
    if (role !== 'leader' || term !== ownTerm || this.#askers.length >= ASKERS_MAX) {
      this.#tell(asker, term, null);
      return;
    }
    this.#askers.push(asker);
    this.#replica.wake();
  }

  onIndexAnswer(from: MemberId, answer: ReadIndexAnswer): void {
    const isCurrentTerm = answer.term === this.#replica.status.term;
    const position = this.#queue.findIndex(({ question }) => question?.request === answer.request && question.leader === from);
    if (position === -1 || !isCurrentTerm) return;
    if (answer.index === null) return;
    const confirmation = { index: answer.index, timeMs: answer.timeMs, term: answer.term };
    this.#local.onLeaderConfirmed(confirmation, this.#queue[position]?.question?.askedAtMs ?? -Infinity);
    this.#confirm(position, confirmation);
    this.#replica.wake();
  }

  /** Requests to this member, or its answers, are lost: ask again. */
  onUnreachable(id: MemberId): void {
    this.#forget((question) => question.leader === id);
  }

  /** Called on every tick. */
  expire(nowMs: number): void {
    if (this.#local.keepLease(nowMs) && !this.#asksForTime) {
      this.#asksForTime = true;
      this.read(TIME_CALL, () => (this.#asksForTime = false));
    }
    this.#forget(({ leader, askedAtMs }) => leader !== null && nowMs - askedAtMs >= READ_INDEX_RETRY_MS);
    // Wait longer for a slow leader than for a missing one.
    const patienceMs = this.#replica.status.leader ? READ_TIMEOUT_MS : HOLD_MS;
    const isLate = (group: ReadGroup): boolean => nowMs - group.arrivedAtMs >= patienceMs;
    if (this.#ticked) this.#replica.wake();
    // A slow command is no failure, so reads wait for its end.
    const isSlow = this.#leader.hasPausedScript || this.#watchdog.isBusy(this.#replica.status.leader?.id);
    if (isSlow) for (const group of this.#queue) group.arrivedAtMs = nowMs;
    if (this.#isExhausted || !this.#queue.some(isLate)) return;
    const late = this.#queue.filter(isLate);
    this.#queue = this.#queue.filter((group) => !isLate(group));
    this.#ticked = null;
    this.#missed = late[0]?.confirmation ?? this.#missed;
    for (const group of late) refuse(group.reads, this.#causeOfDelay(group));
  }

  #causeOfDelay({ confirmation }: ReadGroup): string {
    const { appliedIndex } = this.#replica;
    return confirmation && confirmation.index > appliedIndex
      ? `this member is catching up: it has applied entry ${appliedIndex} of ${confirmation.index}`
      : 'no leader confirmed the read in time';
  }

  propose(status: CoreStatus): void {
    if (!this.#cold.isEmpty) this.#requeue(this.#cold.takeLoaded());
    if (this.#arrived.length + this.#queue.length + this.#askers.length === 0) return;
    const isLeader = status.role === 'leader';
    const arrived = this.#arrived;
    this.#arrived = [];
    const leaderId = isLeader ? null : (status.leader?.id ?? null);
    this.#forget(
      ({ leader, term }, { isLocal }) => term !== status.term || (leader !== leaderId && !(isLocal && leader === null)),
    );
    if (this.#isAsynchronous) this.#forgetDiscarded(status.term);
    if (arrived.length > 0) {
      if (status.leader) this.#enqueue(arrived, status);
      else refuse(arrived, 'this member currently has no leader');
    }
    if (!isLeader) {
      for (const asker of this.#askers) this.#tell(asker, status.term, null);
      this.#askers = [];
    } else if (this.#askers.length > 0) this.#askers = this.#askers.filter((asker) => !this.#answerAtOnce(asker, status));
    const group = this.#unasked();
    const areLocal = this.#queue.every((each) => each.isLocal || !isUnasked(each));
    if (group && status.leader && !isLeader && !areLocal) this.#ask(group, status.leader, status.term);
    else if (this.#isAsynchronous) {
      if (group && status.leader) this.#askCore(group, status.term, true);
      if (this.#askers.length > 0) this.#askCore(null, status.term, false);
    } else if (isLeader && (group || this.#askers.length > 0)) this.#askCore(group, status.term, false);
  }

  /**
   * If the follower and this leader are a majority, no other leader can have existed when the reads arrived, because both were still in
   * this term afterwards. That saves a round of heartbeats. It says nothing about the reads of other members.
   */
  #answerAtOnce(asker: Requester, { id, term, settled, configuration, commitIndex }: CoreStatus): boolean {
    if (this.#isAsynchronous || !settled || asker.term !== term) return false;
    if (!isQuorum(configuration, (voter) => voter === id || voter === asker.to.id)) return false;
    this.#replica.step({ type: 'commit-awaited', by: asker.to.id });
    this.#tell(asker, term, commitIndex);
    return true;
  }

  get #isAsynchronous(): boolean {
    return this.#replica.protocol.isAsynchronous === true;
  }

  /**
   * The next leader may have discarded entries up to a confirmed index, so it may take a long time until the log reaches that index
   * again.
   */
  #forgetDiscarded(term: number): void {
    for (const group of this.#queue)
      if (group.confirmation && group.confirmation.term < term) group.confirmation = group.question = null;
  }

  answered(answer: Answer): void {
    const round = this.#confirming.get(answer.request);
    if (!round) return;
    this.#confirming.delete(answer.request);
    const index = answer.type === 'read-ready' ? answer.index : null;
    for (const asker of round.askers) this.#tell(asker, round.term, index);
    const position = this.#queue.findIndex(({ question }) => question?.request === answer.request && question.leader === null);
    if (position === -1) return;
    if (index !== null) this.#confirm(position, { index, timeMs: this.#replica.timeMs(), term: round.term });
    else this.#forget(({ request }) => request === answer.request);
  }

  /** Answers the reads at the head of the queue whose index is confirmed and applied. */
  settle(_status: CoreStatus, appliedIndex: number): void {
    const { state } = this.#replica;
    const workMax = state.work + WORK_PER_TURN;
    this.#isExhausted = false;
    for (;;) {
      const head = this.#queue[0];
      if (!head?.confirmation || head.confirmation.index > appliedIndex || this.#leader.hasPausedScript) return;
      const left = this.#answer(head, this.#replica.readTimeMs(head.confirmation), workMax);
      head.reads = left;
      this.#isExhausted = state.work >= workMax;
      if (left.length > 0 && this.#mustWait) return;
      if (left.length > 0 && !this.#isExhausted) {
        this.#advanceLogTime(head);
        return;
      }
      if (this.#ticked?.group === head) this.#ticked = null;
      if (left.length === 0) this.#queue.shift();
      if (this.#isExhausted) {
        // Writes, heartbeats and other connections come first.
        this.#replica.wake();
        return;
      }
    }
  }

  abandon(message: string): void {
    this.#requeue(this.#cold.take());
    refuse(this.#arrived, message);
    this.#arrived = [];
    for (const { reads } of this.#queue) refuse(reads, message);
    this.#queue = [];
    this.#confirming.clear();
    this.#askers = [];
  }

  /** They keep their confirmations, and go before all other reads. */
  #requeue(cold: readonly ColdRead[]): void {
    const arrivedAtMs = this.#clock.monotonicMs();
    if (cold.length > 0)
      this.#queue = [...cold.map(({ read, group }) => ({ ...group, reads: [read], arrivedAtMs })), ...this.#queue];
  }

  #enqueue(arrived: Read[], status: CoreStatus): void {
    const arrivedAtMs = this.#clock.monotonicMs();
    const count = countReads(arrived);
    this.#counts.all += count;
    if (count > 0) this.#local.onClientRead(arrivedAtMs);
    const reads = this.#confirmLocally(arrived, status, arrivedAtMs);
    const isLocal = this.#isAsynchronous && (status.role === 'leader' || !reads.some(({ call }) => call.followsWrites === true));
    if (isLocal || reads !== arrived) this.#counts.local += isLocal ? count : count - countReads(reads);
    if (reads.length > 0) this.#queue.push({ reads, arrivedAtMs, isLocal, question: null, confirmation: null });
  }

  /** Returns the other reads. */
  #confirmLocally(arrived: Read[], status: CoreStatus, arrivedAtMs: number): Read[] {
    const confirmation = this.#isAsynchronous ? null : this.#local.confirm(status);
    if (!confirmation) return arrived;
    const waiting = new Set<unknown>();
    for (const { reads } of this.#queue) for (const { connection } of reads) waiting.add(connection);
    const [reads, others]: [Read[], Read[]] = [[], []];
    let { index } = confirmation;
    for (const read of arrived) {
      const needed = waiting.size > 0 && waiting.has(read.connection) ? Infinity : this.#local.indexFor(read.call, status);
      if (needed === Infinity) {
        others.push(read);
        waiting.add(read.connection);
      } else {
        reads.push(read);
        index = Math.max(index, needed);
      }
    }
    // If these have to wait themselves, earlier reads keep their place. Otherwise a steady load would starve them.
    const mustQueue = this.#isExhausted || this.#mustWait || index > this.#replica.appliedIndex;
    const place = mustQueue ? this.#queue.findLastIndex((group) => group.confirmation) + 1 : 0;
    const group = { reads, arrivedAtMs, isLocal: false, question: null, confirmation: { ...confirmation, index } };
    if (reads.length > 0) this.#queue.splice(place, 0, group);
    return others;
  }

  /** Drops matching requests in flight, so that they are sent again under a new number. */
  #forget(which: (question: Question, group: ReadGroup) => boolean): void {
    for (const group of this.#queue) {
      if (group.question === null || group.confirmation !== null || !which(group.question, group)) continue;
      group.question = null;
      this.#replica.wake();
    }
  }

  /** The newest group without a request; its index is valid for all earlier ones. Null if there is none. */
  #unasked(): ReadGroup | null {
    return this.#queue.findLast(isUnasked) ?? null;
  }

  /** @param group null for the reads of other members */
  #askCore(group: ReadGroup | null, term: number, mayBeStale: boolean): void {
    const request = this.#numbers.next();
    this.#confirming.set(request, { term, askers: mayBeStale ? [] : this.#askers });
    if (!mayBeStale) this.#askers = [];
    if (group) this.#asked(group, { request, leader: null, term, askedAtMs: this.#clock.monotonicMs() });
    this.#replica.step({ type: 'read', request, mayBeStale });
  }

  #ask(group: ReadGroup, leader: Member, term: number): void {
    const request = this.#numbers.next();
    const mayWaitForStream = this.#queue.some((each) => isUnasked(each) && each.reads.some(isBlocking));
    this.#asked(group, { request, leader: leader.id, term, askedAtMs: this.#clock.monotonicMs() });
    // If the request cannot be sent or is lost, `expire` makes us ask again.
    this.#replica.network.send(leader, 'control', { type: 'read-index-request', term, request, mayWaitForStream });
  }

  /** Assigns the request to this group and to all earlier groups without one. */
  #asked(group: ReadGroup, question: Question): void {
    for (const each of this.#queue) {
      if (isUnasked(each)) each.question = question;
      if (each === group) return;
    }
  }

  /**
   * A confirmed index is valid for all groups that share the request. If the leader confirmed it, it is valid for all earlier groups,
   * too.
   */
  #confirm(position: number, confirmation: Confirmation): void {
    const question = this.#queue[position]?.question;
    const isByLeader = question?.leader !== null || this.#replica.status.role === 'leader';
    this.#queue.forEach((group, at) => {
      const isEarlier = at <= position && (isByLeader || group.isLocal);
      if (isEarlier || group.question?.request === question?.request) group.confirmation ??= confirmation;
    });
  }

  #tell({ to, request }: Requester, term: number, index: number | null): void {
    const timeMs = this.#replica.timeMs();
    this.#replica.network.send(to, 'control', { type: 'read-index-answer', term, request, index, timeMs });
  }

  /** Answers in order. Returns the remaining reads: the first one needs a later log time, the turn has used up its steps, or replies wait for a commit. */
  #answer(group: ReadGroup, nowMs: number, workMax: number): Read[] {
    const { state } = this.#replica;
    const { reads } = group;
    let position = -1;
    for (const read of reads) {
      position += 1;
      if (state.work >= workMax || this.#mustWait) return reads.slice(position);
      if (!this.#cold.isEmpty && this.#cold.holds(read.connection, { read, group })) continue;
      const { call } = read;
      const rest =
        call.type === 'read-run'
          ? this.#readRun(read, call, nowMs, workMax)
          : call.type === 'read'
            ? this.#read(read, call.command, nowMs, call.replyBytesMax)
            : this.#readRevisions(read, call.keys, nowMs);
      if (rest?.cold) this.#cold.add(read.connection, { read: { ...rest.read, attempts: rest.cold }, group }, rest.cold);
      else if (rest) return [rest.read, ...reads.slice(position + 1)];
    }
    return [];
  }

  #readRevisions(read: Read, keys: readonly Key[], nowMs: number): Unanswered | null {
    const { state } = this.#replica;
    const { readAhead } = state;
    const cold = readAhead.patiently(read.attempts, () => keys.forEach((key) => readAhead.hasRevision(key)));
    if (cold) return { read, cold };
    if (state.mustTickBeforeWatch(keys, nowMs)) return { read };
    const outcome = { type: 'replied', reply: arrayReply(keys.map((key) => integerReply(state.modRevision(key)))) } as const;
    if (keys.length === 0) read.done(outcome);
    else this.#release(read.connection, null, outcome, read.done);
    return null;
  }

  #readRun(read: Read, whole: ReadRun, nowMs: number, workMax: number): Unanswered | null {
    const { state } = this.#replica;
    const [{ done, connection }, { run, replyBytesMax }] = [read, whole];
    const restFrom = (place: number, cold?: Attempts): Unanswered | null => {
      if (place === 0 || place >= run.count) return place === 0 ? { read, cold } : null;
      const rest = run.slice(place);
      return { read: { call: { ...whole, run: rest }, done: forPart(done, rest), connection }, cold };
    };
    let cold: Attempts | undefined;
    const cursor = new RunCursor(run, (outcome, part) => this.#release(connection, part, outcome, done, part));
    let bytesMax = 0;
    while (cursor.next && state.work < workMax && !this.#mustWait) {
      if (cursor.isBetweenParts) bytesMax = replyBytesMax?.() ?? REPLY_BYTES_MAX;
      const hasRoom = bytesMax >= 2 * DIRECT_BYTES_MAX;
      const call = hasRoom ? cursor.directCall() : null;
      const attempts = cursor.done === 0 ? read.attempts : undefined;
      const direct = call !== null && state.readAhead.patiently(attempts, () => state.readDirectly(call, cursor.output, nowMs));
      if (direct === true) {
        cursor.wroteReply();
        continue;
      }
      const command = cursor.command();
      const limit = bytesMax;
      const reply = direct || this.#attempt(command, nowMs, () => limit, attempts);
      if (reply instanceof Attempts) cold = reply;
      if (reply instanceof Attempts || reply === 'tick') break;
      if (!reply) {
        cursor.endPart();
        // A leader sends all of them on, to keep their order.
        const end = this.#replica.status.role === 'leader' ? run.count : cursor.done + 1;
        this.#readElsewhere(connection, command, forPart(done, run.slice(cursor.done, end)));
        return restFrom(end);
      }
      const outcome = outcomeOfRead(reply, bytesMax);
      cursor.add(outcome, outcome.type === 'refused' ? run.count - cursor.done : 1);
      if (!hasRoom) cursor.endPart();
    }
    cursor.endPart();
    return restFrom(cursor.done, cold);
  }

  /** `tick` if log time has to advance first. See also `#readIntact`. */
  #attempt(command: Command, nowMs: number, replyBytesMax: () => number, attempts?: Attempts): Reply | Attempts | 'tick' | null {
    const { state } = this.#replica;
    return state.readAhead.patiently(attempts, () => {
      if (!state.readAhead.hasKeys(command)) return COLD;
      if (state.mustTickFirst(command, nowMs)) return 'tick';
      const bytesMax = replyBytesMax();
      const isQuick = !command.definition.isScript || this.#watchdog.tryQuickly(command);
      return isQuick ? this.#readIntact(command, nowMs, bytesMax) : SCRIPT_TIMED_OUT;
    });
  }

  #read(read: Read, command: Command, nowMs: number, limit?: () => number): Unanswered | null {
    const { state } = this.#replica;
    const { done, attempts, connection } = read;
    let replyBytesMax = REPLY_BYTES_MAX;
    const reply = this.#attempt(command, nowMs, () => (replyBytesMax = limit?.() ?? REPLY_BYTES_MAX), attempts);
    if (reply === 'tick') return { read };
    if (reply instanceof Attempts) return { read, cold: reply };
    if (!reply) this.#readElsewhere(connection, command, done);
    else if (reply !== SCRIPT_TIMED_OUT) this.#release(connection, command, outcomeOfRead(reply, replyBytesMax), done);
    else {
      const paused = state.startRead(command, nowMs);
      this.#release(connection, null, { type: 'replied', reply }, (outcome) => {
        this.#watchdog.continueRead(paused, outcome.type === 'replied' ? null : outcome, done);
      });
    }
    return null;
  }

  /** Null if it has met damage, and another member may have the answer (rule S32). */
  #readIntact(command: Command, nowMs: number, replyBytesMax: number): Reply | null {
    const { state, status } = this.#replica;
    const { damageCount } = state.pages.cache;
    const reply = state.read(command, nowMs, replyBytesMax);
    if (state.pages.cache.damageCount === damageCount || reply.type !== 'error' || mayWait(command)) return reply;
    return status.role !== 'leader' || this.#damageKeeper.expectsHandover ? null : reply;
  }

  #readElsewhere(connection: unknown, command: Command, done: OutcomeCallback): void {
    if (this.#replica.status.role === 'leader') {
      this.#release(connection, null, HANDING_OVER, done);
      return;
    }
    this.#isForwarding = true;
    this.#commands.write({ type: 'read-after-write', command }, (outcome) => {
      this.#isForwarding = false;
      // They must not see an earlier state than it has.
      for (const group of this.#queue) group.confirmation = group.question = null;
      this.#replica.wake();
      done(outcome.type === 'unknown' ? { type: 'refused', code: 'LOADING', message: outcome.message } : outcome);
    });
  }

  /**
   * On the leader, the read may have seen changes that aren't committed yet (rules S27, S39).
   *
   * @param read null if any change may concern it
   */
  #release(connection: unknown, read: Command | Run | null, outcome: Outcome, done: OutcomeCallback, part?: Run): void {
    const { drafts } = this.#replica.state;
    const isConcerned = read ? drafts.concern(read) : !drafts.isEmpty;
    if (!isConcerned && !this.#held.has(connection)) {
      done(outcome, part);
      return;
    }
    this.#held.add(connection, {
      bytes: outcome.type === 'replied' ? replyBytes(outcome.reply) : 0,
      finish: (message) => done(message === null ? outcome : { type: 'refused', code: 'LOADING', message }, part),
    });
  }

  /** They must not overtake an earlier read of their connection, which runs again. */
  #refuseUnanswered(connection: unknown, message: string): void {
    const later = this.#cold.take(({ read }) => read.connection === connection).map(({ read }) => read);
    const others = (reads: readonly Read[]): Read[] => {
      for (const read of reads) if (read.connection === connection) later.push(read);
      return reads.filter((read) => read.connection !== connection);
    };
    for (const group of this.#queue) group.reads = others(group.reads);
    this.#arrived = others(this.#arrived);
    refuse(later, message);
  }

  get #mustWait(): boolean {
    return this.#isForwarding || this.#held.isFull;
  }

  /**
   * Rule S13: an expired key is deleted by a log entry before any client learns that it is gone. The confirmed index and time of
   * the read do not change, so one entry is enough even if more keys expire meanwhile. The request for this entry may get lost,
   * so we repeat it until log time has advanced here.
   */
  #advanceLogTime(group: ReadGroup): void {
    const nowMs = this.#clock.monotonicMs();
    if (this.#ticked && nowMs - this.#ticked.atMs < READ_INDEX_RETRY_MS) return;
    this.#ticked = { atMs: nowMs, group };
    this.#commands.write({ type: 'tick' }, () => undefined);
  }
}

function countReads(reads: readonly Read[]): number {
  let count = 0;
  for (const { call } of reads) count += countOf(call);
  return count;
}

/** XREAD with BLOCK. */
function isBlocking({ call }: Read): boolean {
  return call.type === 'read' && mayWait(call.command);
}

function isUnasked(group: ReadGroup): boolean {
  return group.confirmation === null && group.question === null;
}

/** A read changes nothing, so it is always safe to retry. */
function refuse(reads: readonly Read[], message: string): void {
  for (const { done } of reads) done({ type: 'refused', code: 'LOADING', message });
}
