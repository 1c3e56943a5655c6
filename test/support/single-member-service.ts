/**
 * The real keyspace behind the interface that client sessions use, without a log or peers. Commands are applied in the next turn of the
 * event loop.
 */
import { BLOCKED, mayWait, waitOf } from '../../src/storage/keyspace/commands/command.ts';
import type { Command } from '../../src/storage/keyspace/commands/command.ts';
import type { Key } from '../../src/storage/keyspace/keys/key.ts';
import { REPLY_BYTES_MAX } from '../../src/storage/keyspace/limits.ts';
import type { Operation } from '../../src/storage/keyspace/commands/operation.ts';
import { Keyspace } from '../../src/storage/keyspace/keyspace.ts';
import { StateMachine } from '../../src/storage/keyspace/state-machine.ts';
import { answerCall } from '../../src/member/channels/channel-call.ts';
import type { ChannelCall } from '../../src/member/channels/channel-call.ts';
import type { ChannelCallback } from '../../src/member/channels/channel-part.ts';
import { Subscriptions } from '../../src/member/channels/subscriptions.ts';
import { forPart, outcomeOfRead } from '../../src/member/calls/command-service.ts';
import type {
  CommandService,
  NodeFacts,
  OrderedRun,
  Outcome,
  OutcomeCallback,
  ReadAfterWrite,
  Write,
} from '../../src/member/calls/command-service.ts';
import { NEW_CLUSTER_FEATURE_LEVEL } from '../../src/base/build.ts';
import { arrayReply, integerReply } from '../../src/base/reply.ts';
import type { Reply } from '../../src/base/reply.ts';
import { CATALOG } from '../../src/catalog.ts';
import { memoryPages } from './memory-pages.ts';
import { withoutRun } from '../../src/member/runs/sent-run.ts';
import { Run } from '../../src/storage/keyspace/commands/run.ts';

type Call = () => void;

const MEMBER = '0'.repeat(16);

export class SingleMemberService implements CommandService {
  readonly cluster = null;
  readonly forgetWatches = (): void => undefined;
  readonly state: StateMachine;
  readonly subscriptions = new Subscriptions();
  /** Tests can replace it to fix the time. */
  nowMs: () => number = () => Date.now();
  /** If false, no state is open. */
  isOpen = true;
  /** If set, every call ends with this outcome. */
  failure: Exclude<Outcome, { readonly type: 'replied' }> | null = null;
  /** Called with each log entry after it was applied. */
  onApplied: ((index: number, payload: Buffer) => void) | null = null;
  readonly #dataBytesMax: number;
  #index = 0;
  #requests = 0;
  readonly #blocked = new Map<number, OutcomeCallback>();
  #calls: Call[] = [];

  constructor(dataBytesMax = 256 * 1024 * 1024) {
    const keyspace = new Keyspace(CATALOG, memoryPages());
    keyspace.featureLevel = NEW_CLUSTER_FEATURE_LEVEL;
    this.state = new StateMachine(keyspace);
    this.#dataBytesMax = dataBytesMax;
  }

  write(operation: Write | ReadAfterWrite | OrderedRun, done: OutcomeCallback): void {
    if (operation.type === 'run')
      for (const single of operation.run.singles()) this.write(withoutRun(single), forPart(done, single));
    else if (operation.type === 'read-after-write') this.read(operation.command, done);
    else if (operation.type === 'command' && mayWait(operation)) this.#beginBlocking(operation, done);
    else this.#call(done, () => this.#apply(operation));
  }

  read(command: Command | Run, done: OutcomeCallback, replyBytesMax = (): number => REPLY_BYTES_MAX): void {
    if (command instanceof Run) {
      for (const single of command.singles()) this.read(single.commandAt(0), forPart(done, single), replyBytesMax);
      return;
    }
    let bytesMax = 0;
    const run = (): Reply => {
      const nowMs = this.nowMs();
      if (this.state.mustTickFirst(command, nowMs)) this.#apply({ type: 'tick' });
      bytesMax = replyBytesMax();
      return this.state.read(command, nowMs, bytesMax);
    };
    this.#call((outcome) => done(outcome.type === 'replied' ? outcomeOfRead(outcome.reply, bytesMax) : outcome), run);
  }

  #beginBlocking(command: Command, done: OutcomeCallback): void {
    setImmediate(() => {
      this.#requests += 1;
      const waiter = { member: MEMBER, process: 1, request: this.#requests };
      const reply = this.#apply({ type: 'blocking', waiter, command });
      if (reply !== BLOCKED) {
        done({ type: 'replied', reply });
        return;
      }
      this.#blocked.set(waiter.request, done);
      const { timeoutMs } = waitOf(command);
      if (timeoutMs > 0) setTimeout(() => this.#apply({ type: 'tick' }), timeoutMs + 1).unref();
    });
  }

  callChannels(call: ChannelCall, done: ChannelCallback): boolean {
    setImmediate(() => done(answerCall(this.subscriptions, call)));
    return true;
  }

  stopWaiting(): void {
    throw new Error('NodeGroup runs the tests that end a wait');
  }

  lastTouches(keys: readonly Key[], done: OutcomeCallback): void {
    this.#call(done, () => {
      if (this.state.mustTickBeforeWatch(keys, this.nowMs())) this.#apply({ type: 'tick' });
      return arrayReply(keys.map((key) => integerReply(this.state.modRevision(key))));
    });
  }

  waitForReplicas(count: number, timeoutMs: number, done: (held: number) => void): () => void {
    const timer = setTimeout(() => done(0), count === 0 ? 0 : timeoutMs);
    return () => clearTimeout(timer);
  }

  executeNow(): null {
    return null;
  }

  isOverloaded(): boolean {
    return false;
  }

  isReady(): boolean {
    return true;
  }

  close(): void {
    // Commands that were already started are still carried out.
  }

  zone(): null {
    return null;
  }

  halt(): null {
    return null;
  }

  capabilities() {
    return this.facts();
  }

  facts(): NodeFacts | null {
    if (!this.isOpen) return null;
    return {
      version: '0.0.0-test',
      memberId: '0123456789abcdef',
      memberName: 'alone',
      clusterId: 'test',
      role: 'leader',
      leaderName: 'alone',
      term: 1,
      history: '',
      replicasPerWrite: 0,
      isLoading: false,
      commitIndex: this.#index,
      appliedIndex: this.#index,
      voters: 1,
      learners: 0,
      shards: 1,
      databases: this.state.databases,
      dataBytes: this.state.dataBytes,
      dataBytesMax: this.state.eviction.limit(this.#dataBytesMax),
      memberDataBytesMax: this.#dataBytesMax,
      evictableBytes: this.state.evictableBytes,
      evictionPolicy: this.state.eviction.policy,
      ...this.state.counts,
      uptimeSeconds: 1,
      tcpPort: 6379,
      processId: process.pid,
      timeMs: this.nowMs(),
      featureLevel: this.state.featureLevel,
      databaseCount: this.state.databaseCount,
      configuredDatabases: this.state.configuredDatabases,
      notifiedEvents: this.state.notifiedEvents.text,
      onlyReads: (sha) => this.state.onlyReads(sha),
    };
  }

  #apply(operation: Operation): Reply {
    this.#index += 1;
    const { drafts } = this.state;
    const hasTick = operation.type === 'tick';
    drafts.begin({ term: 1, timeMs: this.nowMs(), dataBytesMax: Number.MAX_SAFE_INTEGER, hasTick });
    const reply = drafts.run(operation);
    for (const payload of drafts.seal(Infinity).payloads) {
      this.state.apply(this.#index, payload);
      this.onApplied?.(this.#index, payload);
    }
    for (const announcement of this.state.announcements) {
      if (announcement.type === 'message') this.subscriptions.publish(announcement.channel, announcement.message);
      if (announcement.type !== 'served') continue;
      const { request } = announcement.waiter;
      this.#blocked.get(request)?.({ type: 'replied', reply: announcement.reply });
      this.#blocked.delete(request);
    }
    return reply;
  }

  #call(done: OutcomeCallback, answer: () => Reply): void {
    if (this.#calls.length === 0) setImmediate(() => this.#turn());
    this.#calls.push(() => done(this.failure ?? { type: 'replied', reply: answer() }));
  }

  #turn(): void {
    const calls = this.#calls;
    this.#calls = [];
    for (const call of calls) call();
  }
}
