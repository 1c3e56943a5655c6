/** Connects client sessions to the member that currently serves, or rejects their commands with a reason. */
import type { Halt } from '../../api/node-status.ts';
import { BUILD_VERSION } from '../../base/build.ts';
import type { Clock } from '../../base/clock.ts';
import { quorumSize } from '../../replication/consensus/quorum.ts';
import { mayWait } from '../../storage/keyspace/commands/command.ts';
import type { StopWaiting } from '../writes/blocked-part.ts';
import type { ChannelCall } from '../channels/channel-call.ts';
import type { ChannelCallback } from '../channels/channel-part.ts';
import type { Subscriptions } from '../channels/subscriptions.ts';
import type { Admission } from '../writes/admission.ts';
import type { WriteGaps } from './write-gaps.ts';
import { ClientCalls, HeldCallsTimer } from './client-calls.ts';
import type { ClientRequest, RequestTarget } from './client-calls.ts';
import { describeHalt } from './outcome-reply.ts';
import type {
  Arrival,
  Capabilities,
  ClientLink,
  Executed,
  NodeFacts,
  OutcomeCallback,
  ShardService,
  Ticket,
} from './command-service.ts';
import type { ShardPart } from '../shards/shard-part.ts';
import type { LocalNode } from '../shards/local-node.ts';
import type { StorageNode } from '../storage-node.ts';
import type { Zones } from '../zones.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';
import { isReadCall } from '../reads/read-call.ts';

export class NodeService implements RequestTarget, LocalNode {
  readonly shard: number;
  readonly clock: Clock;
  readonly catalog: Catalog;
  readonly admission: Admission;
  readonly memory: MemoryBudget;
  readonly writeGaps: WriteGaps;
  readonly zones: Zones;
  readonly #node: StorageNode;
  readonly #processId: number;
  readonly #holding: HeldCallsTimer;

  constructor(node: StorageNode, processId: number) {
    this.shard = node.config.shard;
    this.clock = node.ports.clock;
    this.catalog = node.catalog;
    this.writeGaps = node.writeGaps;
    this.admission = node.admission;
    this.memory = node.memory;
    this.zones = node.zones;
    this.#node = node;
    this.#processId = processId;
    this.#holding = new HeldCallsTimer(this.clock);
  }

  connectLocally(via?: ClientLink): ShardService {
    return new ClientCalls(this, this.#holding, via);
  }

  shards(): ShardPart | null {
    return this.#node.serving?.shards ?? null;
  }

  executeNow(request: Arrival, done: OutcomeCallback, ticket: Ticket): Executed | null {
    return this.#node.serving?.commands.executeNow(request, done, ticket) ?? null;
  }

  readsLocally(): boolean {
    const replica = this.#node.serving?.replica;
    return replica !== undefined && (replica.protocol.isAsynchronous === true || replica.localReadIndex !== null);
  }

  leaderTerm(): number | null {
    const status = this.#node.serving?.replica.status;
    return status?.leader && status.transferTarget === null ? status.term : null;
  }

  mayDiscardWrites(): boolean {
    return this.#node.serving?.replica.protocol.isAsynchronous === true;
  }

  unavailableReason(): string {
    const { serving, halt } = this.#node;
    if (halt) return describeHalt(halt);
    return serving ? 'this member currently has no leader' : 'this member has not loaded its data yet';
  }

  waitForReplicas(count: number, timeoutMs: number, done: (held: number) => void): () => void {
    const { serving, ports } = this.#node;
    return serving ? serving.replicas.wait(count, timeoutMs, done) : ports.clock.schedule(0, () => done(0));
  }

  execute(request: ClientRequest, done: OutcomeCallback, ticket?: Ticket): StopWaiting | null {
    const { serving } = this.#node;
    if (!serving) {
      const message = this.unavailableReason();
      this.clock.schedule(0, () => done({ type: 'refused', code: 'LOADING', message }));
    } else if (request.type === 'read' && mayWait(request.command)) return serving.waitingReads.begin(request, done);
    else if (isReadCall(request)) serving.reads.read(request, done, ticket);
    else if (request.type === 'command' && mayWait(request)) return serving.blocked.begin(request, done, ticket);
    else serving.commands.write(request, done, ticket);
    return null;
  }

  get subscriptions(): Subscriptions {
    return this.#node.subscriptions;
  }

  callChannels(call: ChannelCall, done: ChannelCallback): boolean {
    const { serving } = this.#node;
    serving?.channels.call(call, done);
    return serving !== null;
  }

  isReady(): boolean {
    return this.#node.readiness().ready;
  }

  halt(): Halt | null {
    return this.#node.halt;
  }

  zone(): string | null {
    return this.zones.own;
  }

  capabilities(): Capabilities | null {
    const { serving, subscriptions } = this.#node;
    return serving?.hasState && subscriptions.firstQuestion === null ? serving.replica.state : null;
  }

  facts(): NodeFacts | null {
    const { serving, dataFolder, config, ports, startedAtMs } = this.#node;
    if (!serving) return null;
    const { status, appliedIndex, state } = serving.replica;
    const { members } = status.configuration;
    const clusterId = dataFolder.identity.membership?.clusterId ?? '';
    const voters = members.filter((member) => member.role === 'voter').length;
    const majority = quorumSize(voters) - 1;
    const isAsynchronous = this.mayDiscardWrites();
    return {
      version: BUILD_VERSION,
      memberId: status.id,
      memberName: config.name,
      clusterId,
      role: status.role === 'leader' ? 'leader' : 'follower',
      leaderName: status.leader?.name ?? null,
      term: status.term,
      history: isAsynchronous ? `${clusterId}/${status.term}` : clusterId,
      replicasPerWrite: isAsynchronous ? Math.min(config.minReplicasToAck, majority) : majority,
      isLoading: serving.isLoading,
      commitIndex: status.commitIndex,
      appliedIndex,
      voters,
      learners: members.filter((member) => member.role === 'learner').length,
      shards: state.shard?.directory.shards.length ?? 1,
      databases: state.databases,
      dataBytes: state.dataBytes,
      evictableBytes: state.evictableBytes,
      dataBytesMax: serving.space.dataBytesMax,
      memberDataBytesMax: this.#node.capacity.ceilingBytes,
      evictionBytes: this.#node.capacity.baseBytes,
      evictionPolicy: state.eviction.policy,
      ...state.counts,
      volume: serving.volume,
      cache: serving.pageKeeper,
      uptimeSeconds: Math.max(0, Math.floor((ports.clock.wallMs() - startedAtMs) / 1000)),
      tcpPort: config.clientPort,
      processId: this.#processId,
      timeMs: serving.replica.timeMs(),
      featureLevel: state.featureLevel,
      databaseCount: state.databaseCount,
      configuredDatabases: state.configuredDatabases,
      notifiedEvents: state.notifiedEvents.text,
      onlyReads: (sha) => state.onlyReads(sha),
    };
  }
}
