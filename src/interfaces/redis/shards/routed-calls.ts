/**
 * The calls of one connection to a cluster with any number of shards. For a plain client, this member forwards them to the right shard. A
 * cluster client is redirected to its leader, as in Redis Cluster.
 */
import type { Command } from '../../../storage/keyspace/commands/command.ts';
import { slotAt } from '../../../storage/keyspace/keys/key.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { NO_SLOT } from '../../../storage/keyspace/shard/refusals.ts';
import { seenFrom } from '../../../base/address-book.ts';
import { errorReply, integerReply, NULL_ARRAY } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { decodeResults, flagsOf, mayListAll, mergeResults, NO_RESULT } from '../../../member/channels/channel-call.ts';
import type { ChannelCall, ChannelResult } from '../../../member/channels/channel-call.ts';
import type { ChannelCallback } from '../../../member/channels/channel-part.ts';
import type {
  Arrival,
  CommandService,
  Executed,
  OrderedRun,
  Outcome,
  OutcomeCallback,
  ReadAfterWrite,
  ShardService,
  Write,
} from '../../../member/calls/command-service.ts';
import { AllShards, concernsAllShards, countOf } from './all-shards.ts';
import { Dispatcher } from '../../../member/shards/dispatcher.ts';
import type { DispatchRules } from '../../../member/shards/dispatcher.ts';
import { DESCRIBE_MS } from '../../../member/shards/limits.ts';
import { runOf, slotOfRequest } from '../../../member/shards/requests.ts';
import type { ShardRequest, Stream } from '../../../member/shards/requests.ts';
import type { ShardPart } from '../../../member/shards/shard-part.ts';
import type { LocalNode } from '../../../member/shards/local-node.ts';
import { topologyOf } from '../../../member/shards/topology.ts';
import type { ClusterClient, Topology } from '../../../member/shards/topology.ts';
import { Run } from '../../../storage/keyspace/commands/run.ts';

const ALL_SHARDS_IN_TRANSACTION = errorReply('CROSSSLOT The transaction contains a command that runs on all shards');

export class RoutedCalls implements CommandService, DispatchRules {
  readonly cluster: ClusterClient | null;
  readonly #clusterHost: string | null;
  readonly #node: LocalNode;
  readonly #local: ShardService;
  readonly #dispatcher: Dispatcher;
  /** The stream that read the latest watched revisions. They mean nothing to another shard. */
  #watchedOn: Stream | null = null;
  /** For WAIT: by shard, the stream of the oldest write that it reports on. */
  readonly #writtenOn = new Map<number, Stream>();
  /** WAIT has reported on all writes so far, so the next write starts a new series. */
  #isReported = false;
  /** It has written since writes were slowed. Connections that only read keep their pipelines. */
  #isSlowed = false;
  /** A message that reached only some shards would disconnect the subscribers of the others, so it outlives its connection. */
  #openMessages = 0;
  #isClosed = false;

  /** @param clusterHost where the client has reached the port for clients of Redis Cluster; null for a plain client */
  constructor(node: LocalNode, clusterHost: string | null) {
    this.#clusterHost = clusterHost;
    this.#node = node;
    this.#local = node.connectLocally();
    this.#dispatcher = new Dispatcher(node, this.#local, this);
    const cluster: ClusterClient = {
      readsFromFollowers: false,
      describe: (done) => this.#describe(done),
      readAllShards: (command, done) => this.#runOnAll(command, { type: 'read', command }, done),
    };
    this.cluster = clusterHost === null ? null : cluster;
  }

  executeNow(request: Arrival, done: OutcomeCallback): Executed | null {
    const shards = this.#node.shards();
    // A plain client's next command would probably be for another shard, and have to wait for this one.
    if (!shards?.isLeader || (shards.isSharded && (!this.cluster || slotOfRequest(request) < 0))) return null;
    if (request.type !== 'run' && concernsAllShards(request.type === 'command' ? request : request.command)) return null;
    const executed = this.#dispatcher.executeNow(request, done, this.cluster && shards.number);
    if (executed) this.sending(request, shards.number, this.#dispatcher.gate);
    return executed;
  }

  write(operation: Write | ReadAfterWrite | OrderedRun, done: OutcomeCallback): void {
    if (this.cluster) this.#sendForCluster(operation, done);
    else if (operation.type === 'read-after-write' || operation.type === 'run') this.#dispatcher.send(operation, done);
    else if (operation.type === 'transaction' && this.#sharded() && operation.commands.some(concernsAllShards))
      this.#node.clock.schedule(0, () => done({ type: 'replied', reply: ALL_SHARDS_IN_TRANSACTION }));
    else if (concernsAllShards(operation)) this.#runOnAll(operation, operation, done);
    else this.#dispatcher.send(operation, done);
  }

  read(command: Command | Run, done: OutcomeCallback, replyBytesMax?: () => number): void {
    const request: ShardRequest =
      command instanceof Run ? { type: 'read-run', run: command, replyBytesMax } : { type: 'read', command, replyBytesMax };
    if (this.cluster) this.#sendForCluster(request, done);
    else if (request.type === 'read' && concernsAllShards(request.command)) this.#runOnAll(request.command, request, done);
    else this.#dispatcher.send(request, done);
  }

  lastTouches(keys: readonly Key[], done: OutcomeCallback): void {
    this.#dispatcher.send({ type: 'last-touches', keys }, done);
  }

  waitForReplicas(count: number, timeoutMs: number, done: (held: number) => void): () => void {
    this.#isReported = true;
    const shards = this.#sharded();
    if (!shards || this.#writtenOn.size === 0) return this.#local.waitForReplicas(count, timeoutMs, done);
    let isCancelled = false;
    this.#ask({ type: 'replicas', count, timeoutMs }, [...this.#writtenOn.keys()], (outcomes) => {
      if (!isCancelled) done(Math.min(...outcomes.map((outcome) => (outcome.type === 'replied' ? countOf(outcome.reply) : 0))));
    });
    return () => (isCancelled = true);
  }

  callChannels(given: ChannelCall, done: ChannelCallback): boolean {
    // Without the directory, a message would miss the other shards.
    const delivery = this.#node.shards()?.problem === null ? this.subscriptions.delivery : null;
    if (given.type === 'publish' && !delivery) return false;
    const call = given.type === 'publish' && delivery ? delivery.numbered(given) : given;
    const shards = this.#sharded();
    if (!shards || (this.cluster && call.type === 'clients')) return this.#local.callChannels(call, done);
    // Other connections may wait for the same list, so that call must outlive this connection.
    const own = mayListAll(call) ? new Dispatcher(this.#node, this.#node.connectLocally()) : null;
    const { numbers, number } = shards;
    const messages = call.type === 'publish' ? 1 : 0;
    this.#openMessages += messages;
    const finish = (outcomes: readonly Outcome[]): void => {
      own?.close();
      this.#openMessages -= messages;
      if (messages > 0 && this.#isClosed) this.close();
      const isUnconfirmed = messages > 0 && !hasResult(outcomes[numbers.indexOf(number)]);
      done({ ...resultOf(outcomes), ...flagsOf(false, isUnconfirmed) });
    };
    this.#ask({ type: 'channels', call }, numbers, finish, own ?? this.#dispatcher);
    return true;
  }

  redirect(request: ShardRequest, slot: number, shards: ShardPart): Reply | 'wait' | null {
    if (!this.cluster || this.#isServedHere(request, slot, shards)) return null;
    const shard = shards.ownerOf(slot);
    const isOwn = shard === shards.number;
    const leader = isOwn ? shards.leader : (shards.remote(shard).link()?.notice?.leader ?? null);
    const address = leader === null ? null : shards.clusterAddressOf(leader);
    if (!address) return isOwn ? null : 'wait';
    shards.redirections += 1;
    return errorReply(`MOVED ${slot} ${seenFrom(this.#clusterHost ?? address.host, address).host}:${address.port}`);
  }

  #isServedHere(request: ShardRequest, slot: number, shards: ShardPart): boolean {
    const isRead = request.type === 'read' || request.type === 'read-after-write' || runOf(request)?.writes === 0;
    return shards.ownerOf(slot) === shards.number && (shards.isLeader || (isRead && this.cluster?.readsFromFollowers === true));
  }

  sending(request: ShardRequest, shard: number, stream: Stream): Reply | null {
    const shards = this.#node.shards();
    if (shards && shard !== shards.number) shards.forwarded += runOf(request)?.count ?? 1;
    switch (request.type) {
      case 'last-touches':
        // If earlier keys were watched elsewhere, the transaction can't succeed.
        if (request.keys.length > 0)
          this.#watchedOn = this.#watchedOn === null || this.#watchedOn === stream ? stream : NO_STREAM;
        return null;
      case 'replicas':
        // Only the member that took the writes knows whether a failover has discarded them.
        return this.#node.mayDiscardWrites() && this.#writtenOn.get(shard) !== stream ? integerReply(0) : null;
      case 'transaction':
        if (request.watches.length > 0 && this.#watchedOn !== stream) return NULL_ARRAY;
        return this.#wrote(shard, stream);
      case 'run':
        return request.run.writes > 0 ? this.#wrote(shard, stream) : null;
      case 'command':
        return this.#wrote(shard, stream);
      default:
        return null;
    }
  }

  reachShards(done: () => void): boolean {
    if (this.#sharded()) this.#describe(() => done());
    return this.#sharded() !== null;
  }

  forgetWatches(): void {
    this.#watchedOn = null;
  }

  stopWaiting(reply: 'timeout' | 'error'): void {
    this.#dispatcher.stopWaiting(reply);
  }

  close(): void {
    this.#isClosed = true;
    if (this.#openMessages === 0) this.#dispatcher.close();
  }

  get subscriptions(): CommandService['subscriptions'] {
    return this.#local.subscriptions;
  }

  isOverloaded(): boolean {
    const { admission } = this.#node;
    this.#isSlowed &&= admission.areWritesSlowed;
    return (this.#isSlowed && admission.isBacklogged) || this.#local.isOverloaded();
  }

  isReady(): boolean {
    return this.#local.isReady();
  }

  facts(): ReturnType<CommandService['facts']> {
    return this.#local.facts();
  }

  capabilities(): ReturnType<CommandService['capabilities']> {
    return this.#local.capabilities();
  }

  zone(): string | null {
    return this.#local.zone();
  }

  halt(): ReturnType<CommandService['halt']> {
    return this.#local.halt();
  }

  /**
   * A cluster client sends commands without keys, such as FLUSHALL, to the shard that it means, even if that has no slots. Until a shard
   * has a directory, it would accept any key, so it runs nothing.
   */
  #sendForCluster(request: ShardRequest, done: OutcomeCallback): void {
    const problem = this.#node.shards()?.problem ?? null;
    if (problem === null) for (const each of this.#byRedirection(request)) this.#dispatcher.send(each, done, this.#node.shard);
    else this.#node.clock.schedule(0, () => done({ type: 'refused', code: 'LOADING', message: problem }));
  }

  /** A redirection names a slot, so each command of a run needs its own. */
  #byRedirection(request: ShardRequest): readonly ShardRequest[] {
    const shards = this.#sharded();
    if (!shards || (request.type !== 'run' && request.type !== 'read-run')) return [request];
    const staysHere = request.run.commands.every(({ position }) => this.#isServedHere(request, slotAt(position), shards));
    return staysHere ? [request] : request.run.singles().map((run) => ({ ...request, run }));
  }

  /** Null if there is only one shard. */
  #sharded(): ShardPart | null {
    const shards = this.#node.shards();
    return shards?.isSharded ? shards : null;
  }

  #wrote(shard: number, stream: Stream): null {
    this.#isSlowed = this.#node.admission.areWritesSlowed;
    if (this.#isReported) this.#writtenOn.clear();
    this.#isReported = false;
    if (!this.#writtenOn.has(shard)) this.#writtenOn.set(shard, stream);
    return null;
  }

  /** @param request the operation as a request, if there is only one shard */
  #runOnAll(operation: Write, request: ShardRequest, done: OutcomeCallback): void {
    const runOn = (shards: ShardPart, except?: number): Promise<Outcome> =>
      new AllShards(this.#node, this.#dispatcher).run(operation, shards, except);
    // This member may have been behind, for example after a restart. Once it has applied the command, it knows about all shards before it.
    const confirm = (outcome: Outcome): void => {
      const shards = this.#sharded();
      if (!shards || outcome.type !== 'replied') done(outcome);
      else void runOn(shards, request.type === 'read' ? undefined : shards.ownerOf(NO_SLOT)).then(done);
    };
    const awaitApplied = (outcome: Outcome): void => {
      if (request.type === 'read' || outcome.type !== 'replied') confirm(outcome);
      else this.#local.lastTouches([], () => confirm(outcome));
    };
    const shards = this.#sharded();
    if (shards) void runOn(shards).then(done);
    else this.#dispatcher.send(request, awaitApplied);
  }

  /** The outcomes are in the order of `numbers`. */
  #ask(
    request: ShardRequest,
    numbers: readonly number[],
    done: (outcomes: readonly Outcome[]) => void,
    dispatcher = this.#dispatcher,
  ): void {
    const outcomes: Outcome[] = [];
    let missing = numbers.length;
    for (const [at, shard] of numbers.entries()) {
      const add = (outcome: Outcome): void => {
        outcomes[at] = outcome;
        missing -= 1;
        if (missing === 0) done(outcomes);
      };
      dispatcher.send(request, add, shard);
    }
  }

  /** Has its own dispatcher, so that a shard that doesn't answer can't hold up the client's next commands. */
  #describe(done: (topology: Topology | null) => void): void {
    const numbers = this.#node.shards()?.numbers ?? [0];
    const dispatcher = new Dispatcher(this.#node, this.#node.connectLocally());
    let missing = numbers.length;
    const finish = (): void => {
      missing = 0;
      cancelTimeout();
      dispatcher.close();
      const shards = this.#node.shards();
      done(shards && topologyOf(shards, this.#node.zones));
    };
    const cancelTimeout = this.#node.clock.schedule(DESCRIBE_MS, finish);
    const answered = (): void => {
      missing -= 1;
      if (missing === 0) finish();
    };
    for (const shard of numbers) dispatcher.send({ type: 'describe' }, answered, shard);
  }
}

/** Stands for several streams. */
const NO_STREAM: Stream = { send: () => undefined, stopWaiting: () => undefined, close: () => undefined };

function hasResult(outcome: Outcome | undefined): boolean {
  return outcome?.type === 'replied' && outcome.reply.type === 'bulk';
}

/** A shard that didn't answer isn't counted. */
function resultOf(outcomes: readonly Outcome[]): ChannelResult {
  const results = outcomes.flatMap((each) =>
    each.type === 'replied' && each.reply.type === 'bulk' ? decodeResults(each.reply.bytes) : [NO_RESULT],
  );
  return results.length === 0 ? NO_RESULT : results.reduce(mergeResults);
}
