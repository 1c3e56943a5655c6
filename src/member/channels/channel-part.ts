/**
 * Publish/subscribe for the whole cluster: clients get the messages of all members, whichever member they are connected to. Messages
 * go directly to the other members, without the log. As in Redis, they are lost to clients that are not connected at that moment.
 * A member that misses one disconnects its subscribers (delivery-watch.ts).
 *
 * Messages that a transaction or a script publishes, and keyspace notifications, come with the log entry that causes them. Calls
 * name the newest such entry, and wait for it (`HeldCalls`).
 */
import type { CoreStatus, Entry, Member } from '../../replication/consensus/core.ts';
import { isQuorum } from '../../replication/consensus/quorum.ts';
import type { Clock } from '../../base/clock.ts';
import type { MemberId } from '../../base/ids.ts';
import { FRAME_BYTES_MAX } from '../../replication/peers/frame.ts';
import type { ChannelAnswerFrame, ChannelCallsFrame } from '../../replication/peers/frame.ts';
import { CHANNEL_TIMEOUT_MS, ORPHAN_WAIT_MS } from '../settings/limits.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { Watchdog } from '../replica/watchdog.ts';
import type { RequestNumbers } from '../writes/request-numbers.ts';
import {
  answerCall,
  callBytes,
  decodeCalls,
  decodeResults,
  encodeCalls,
  encodeResults,
  flagsOf,
  isListing,
  mayListAll,
  mergeResults,
  NO_RESULT,
  UNANSWERED,
} from './channel-call.ts';
import type { ChannelCall, ChannelResult, MessageCall } from './channel-call.ts';
import type { Subscriptions } from './subscriptions.ts';

/** The leader announces such entries at once, so a member that keeps up applies them much sooner. */
export const CALL_HOLD_MS_MAX = 100;
const HELD_BYTES_MAX = 16 * 1024 * 1024;

interface Held {
  readonly afterIndex: number;
  readonly sinceMs: number;
  readonly bytes: number;
  readonly run: () => void;
}

export type ChannelCallback = (result: ChannelResult) => void;

/** Further calls of a turn go into another round. A member closes the connection if a frame exceeds FRAME_BYTES_MAX. */
const ROUND_BYTES_MAX = FRAME_BYTES_MAX / 4;
/** Leaves room for the header of the frame. A longer answer is replaced by an empty one, which counts as missing. */
const ANSWER_BYTES_MAX = FRAME_BYTES_MAX - 1024;

interface Waiting {
  readonly call: ChannelCall;
  /** @param answeredBy includes this member */
  readonly done: (result: ChannelResult, answeredBy: ReadonlySet<MemberId>) => void;
}

/** Calls that were sent together, until all members have answered. */
interface Round {
  readonly missing: Set<MemberId>;
  readonly answeredBy: Set<MemberId>;
  /** The size of the configuration, including the members that the round doesn't wait for. */
  readonly members: number;
  /** It has messages of this member's clients (rule S36). */
  readonly needsQuorum: boolean;
  readonly askedAtMs: number;
  readonly waiting: readonly Waiting[];
  results: readonly ChannelResult[];
}

export class ChannelPart implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #numbers: RequestNumbers;
  readonly #clock: Clock;
  readonly #subscriptions: Subscriptions;
  readonly #watchdog: Pick<Watchdog, 'killScripts'>;
  #waiting: Waiting[] = [];
  readonly #held = new HeldCalls();
  /** As the leader, this member has applied an entry in this turn that published something. */
  #hasPublished = false;
  #isAskingFirst = false;
  readonly #rounds = new Map<number, Round>();
  /** Members whose last answer is overdue, and when they last missed a deadline. They get messages while their queue has room. */
  readonly #silent = new Map<MemberId, number>();

  constructor(
    replica: Replica,
    numbers: RequestNumbers,
    clock: Clock,
    subscriptions: Subscriptions,
    watchdog: Pick<Watchdog, 'killScripts'>,
  ) {
    this.#watchdog = watchdog;
    this.#replica = replica;
    this.#numbers = numbers;
    this.#clock = clock;
    this.#subscriptions = subscriptions;
  }

  /** Asks all members. A member that can't be reached or doesn't answer in time isn't counted. */
  call(call: ChannelCall, done: Waiting['done']): void {
    this.#waiting.push({ call, done });
    this.#replica.wake();
  }

  /** @throws MalformedBytesError */
  onCalls(from: PeerAddress, { request, afterIndex, bytes }: ChannelCallsFrame): void {
    const calls = decodeCalls(Buffer.from(bytes));
    this.#held.publishedIndex = Math.max(this.#held.publishedIndex, afterIndex);
    if (request === UNANSWERED) {
      for (const call of calls) answerCall(this.#subscriptions, call);
      return;
    }
    const nowMs = this.#clock.monotonicMs();
    this.#held.add(bytes.length, nowMs, () => {
      const results = encodeResults(calls.map((call) => answerCall(this.#subscriptions, call, this.#watchdog)));
      const answer = results.length <= ANSWER_BYTES_MAX ? results : encodeResults([]);
      this.#replica.network.send(from, 'bulk', { type: 'channel-answer', request, bytes: answer });
    });
    this.#held.release(this.#replica.appliedIndex, nowMs);
  }

  /** @throws MalformedBytesError */
  onAnswer(from: MemberId, { request, bytes }: ChannelAnswerFrame): void {
    this.#silent.delete(from);
    const round = this.#rounds.get(request);
    if (!round?.missing.has(from)) return;
    const results = decodeResults(bytes);
    round.results = round.results.map((result, at) => mergeResults(result, results[at] ?? NO_RESULT));
    round.answeredBy.add(from);
    this.#answered(request, round, from);
  }

  onUnreachable(id: MemberId): void {
    for (const [request, round] of [...this.#rounds]) if (round.missing.has(id)) this.#answered(request, round, id);
  }

  /** Called on every tick. */
  expire(nowMs: number): void {
    for (const [request, round] of [...this.#rounds]) {
      const lacksQuorum = round.needsQuorum && !this.#isQuorum(round.answeredBy);
      if (nowMs - round.askedAtMs < (lacksQuorum ? ORPHAN_WAIT_MS : CHANNEL_TIMEOUT_MS)) continue;
      const { members } = this.#replica.status.configuration;
      for (const id of round.missing) this.#silent.set(id, nowMs);
      for (const id of this.#silent.keys()) if (!members.some((member) => member.id === id)) this.#silent.delete(id);
      this.#finish(request, round);
    }
    this.#askFirstQuestion();
  }

  #askFirstQuestion(): void {
    const question = this.#subscriptions.firstQuestion;
    const { leader } = this.#replica.status;
    if (!question || !leader || this.#isAskingFirst) return;
    this.#isAskingFirst = true;
    this.call(question.call, (result, answeredBy) => {
      this.#isAskingFirst = false;
      if (!answeredBy.has(leader.id)) return;
      this.#subscriptions.firstQuestion = null;
      question.learn(result);
    });
  }

  #isQuorum(members: ReadonlySet<MemberId>): boolean {
    return isQuorum(this.#replica.status.configuration, (voter) => members.has(voter));
  }

  #isOwnMessage(call: ChannelCall): boolean {
    return this.#subscriptions.delivery?.isOwn(call) === true;
  }

  applied(entry: Entry): void {
    const { kind, index } = entry;
    if (kind !== 'command' || index <= this.#subscriptions.publishedThrough) return;
    const { announcements, notifiedEvents } = this.#replica.state;
    for (const announcement of announcements) {
      if (announcement.type === 'message' || announcement.type === 'event') {
        this.#held.publishedIndex = Math.max(this.#held.publishedIndex, index);
        this.#hasPublished = this.#replica.status.role === 'leader';
      }
      if (announcement.type === 'message') this.#publish({ ...announcement, type: 'publish' }, entry);
      else if (announcement.type === 'event') {
        const { database, event, key } = announcement;
        const keyChannel = Buffer.concat([Buffer.from(`__keyspace@${database}__:`), key]);
        if (notifiedEvents.onKeyChannels)
          this.#publish({ type: 'event', channel: keyChannel, message: Buffer.from(event) }, entry);
        if (notifiedEvents.onEventChannels)
          this.#publish({ type: 'event', channel: Buffer.from(`__keyevent@${database}__:${event}`), message: key }, entry);
      }
    }
  }

  #publish(call: MessageCall, entry: Entry): void {
    this.#subscriptions.publish(call.channel, call.message, call.type === 'publish' && call.isSharded);
    this.#subscriptions.delivery?.relay(call, entry);
  }

  settle(status: CoreStatus, appliedIndex: number): void {
    // Followers must know of the entry before their clients get its replies, which use the same lane.
    if (this.#hasPublished) this.#send(status, UNANSWERED, []);
    this.#hasPublished = false;
    const waiting = this.#waiting;
    if (waiting.length === 0 && this.#held.isIdle) return;
    const nowMs = this.#clock.monotonicMs();
    if (waiting.length > 0) {
      this.#waiting = [];
      for (const calls of splitIntoRounds(waiting)) this.#held.add(0, nowMs, () => this.#beginRound(calls));
    }
    this.#held.release(appliedIndex, nowMs);
  }

  /** Returns the members that the calls were sent to. */
  #send({ id, configuration }: CoreStatus, request: number, calls: readonly ChannelCall[]): readonly Member[] {
    const frame = { type: 'channel-calls', request, afterIndex: this.#held.publishedIndex, bytes: encodeCalls(calls) } as const;
    const hasMessages = calls.some(({ type }) => type === 'publish' || type === 'event');
    const send = (member: Member): boolean =>
      this.#replica.network.send(
        member,
        'bulk',
        hasMessages && this.#silent.has(member.id) ? { ...frame, isUnawaited: true } : frame,
      );
    return configuration.members.filter((member) => member.id !== id && send(member));
  }

  #beginRound(waiting: readonly Waiting[]): void {
    const request = this.#numbers.next();
    const { id, configuration } = this.#replica.status;
    const asked = this.#send(
      this.#replica.status,
      request,
      waiting.map(({ call }) => call),
    );
    const askedAtMs = this.#clock.monotonicMs();
    const askedIds = asked.map((member) => member.id);
    const awaited = askedIds.filter((each) => this.#waitsFor(each, waiting, askedAtMs));
    const needsQuorum = waiting.some(({ call }) => this.#isOwnMessage(call));
    const round = {
      missing: new Set(needsQuorum && !this.#isQuorum(new Set([id, ...awaited])) ? askedIds : awaited),
      answeredBy: new Set([id]),
      members: 1 + configuration.members.filter((member) => member.id !== id).length,
      needsQuorum,
      askedAtMs,
      waiting,
      results: waiting.map(({ call }) => answerCall(this.#subscriptions, call, this.#watchdog)),
    };
    if (round.missing.size === 0) this.#finish(request, round);
    else this.#rounds.set(request, round);
  }

  /**
   * Messages wait for a silent member only if there is no majority without it. Calls about clients and scripts do, because it may be back, and CLIENT KILL fails without its answer.
   * Only CLIENT LIST doesn't right after a missed deadline: listings are sent one at a time, and each would take another second.
   */
  #waitsFor(id: MemberId, [first]: readonly Waiting[], nowMs: number): boolean {
    const missedAtMs = this.#silent.get(id);
    if (missedAtMs === undefined) return true;
    if (first?.call.type === 'kill-scripts') return true;
    return first?.call.type === 'clients' && (!isListing(first.call) || nowMs - missedAtMs >= CHANNEL_TIMEOUT_MS);
  }

  abandon(): void {
    this.#held.release(Number.POSITIVE_INFINITY, this.#clock.monotonicMs());
    for (const [request, round] of [...this.#rounds]) this.#finish(request, round);
    for (const { call, done } of this.#waiting.splice(0))
      done({ ...NO_RESULT, ...flagsOf(true, this.#isOwnMessage(call)) }, new Set());
  }

  #answered(request: number, round: Round, from: MemberId): void {
    round.missing.delete(from);
    if (round.missing.size === 0) this.#finish(request, round);
  }

  #finish(request: number, { waiting, results, answeredBy, members, needsQuorum }: Round): void {
    this.#rounds.delete(request);
    const isPartial = answeredBy.size < members;
    const lacksQuorum = needsQuorum && isPartial && !this.#isQuorum(answeredBy);
    for (const [at, { call, done }] of waiting.entries()) {
      const result = results[at] ?? NO_RESULT;
      done(isPartial ? { ...result, ...flagsOf(true, lacksQuorum && this.#isOwnMessage(call)) } : result, answeredBy);
    }
  }
}

/** Keeps the order. Calls whose answers can be long or slow get a round of their own, which keeps messages from sharing their wait. */
function splitIntoRounds(waiting: readonly Waiting[]): readonly (readonly Waiting[])[] {
  const rounds: Waiting[][] = [];
  let bytes = 0;
  for (const each of waiting) {
    const size = mayListAll(each.call) || each.call.type === 'kill-scripts' ? Infinity : callBytes(each.call);
    const last = rounds.at(-1);
    if (last && bytes + size <= ROUND_BYTES_MAX) {
      last.push(each);
      bytes += size;
    } else {
      rounds.push([each]);
      bytes = size;
    }
  }
  return rounds;
}

/**
 * Keeps a plain PUBLISH from overtaking the messages of earlier transactions and scripts, which this member only delivers when it applies
 * their entry. Calls wait in order. A member that is far behind delivers them at once, because publishers wait for every member.
 */
export class HeldCalls {
  /** The newest entry that has published something, as far as this member knows. */
  publishedIndex = 0;
  #held: Held[] = [];
  #bytes = 0;
  /** While this member is far behind: an entry that shows whether it still is, by how long it takes to be applied. */
  #behind: { readonly index: number; readonly sinceMs: number } | null = null;

  /** Whether `release` has nothing to do. */
  get isIdle(): boolean {
    return this.#held.length === 0 && this.#behind === null;
  }

  /** `run` is called by `release`, once the entry at `publishedIndex` is applied. */
  add(bytes: number, nowMs: number, run: () => void): void {
    this.#held.push({ afterIndex: this.publishedIndex, sinceMs: nowMs, bytes, run });
    this.#bytes += bytes;
  }

  release(appliedIndex: number, nowMs: number): void {
    // Under steady load, even a member that keeps up may never have applied the newest entry.
    if (this.#behind && appliedIndex >= this.#behind.index) {
      const keepsUp = appliedIndex >= this.publishedIndex || nowMs - this.#behind.sinceMs < CALL_HOLD_MS_MAX;
      this.#behind = keepsUp ? null : { index: this.publishedIndex, sinceMs: nowMs };
    }
    if (this.#held.length === 0) return;
    const first = this.#held.findIndex(({ afterIndex }) => afterIndex > appliedIndex);
    const sinceMs = this.#held[first]?.sinceMs;
    if (sinceMs !== undefined && (nowMs - sinceMs >= CALL_HOLD_MS_MAX || this.#bytes > HELD_BYTES_MAX))
      this.#behind ??= { index: this.publishedIndex, sinceMs: nowMs };
    for (const { bytes, run } of this.#held.splice(0, first === -1 || this.#behind ? this.#held.length : first)) {
      this.#bytes -= bytes;
      run();
    }
  }
}
