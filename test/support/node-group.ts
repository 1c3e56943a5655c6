/**
 * Runs the real storage nodes in one process, on virtual time, each with a simulated disk. Tests can observe and cut the network between
 * them. The other parts of a node's process (sockets, HTTP) are left out.
 */
import { openDataFolder } from '../../src/replication/log/data-folder.ts';
import type { CommandService, Outcome } from '../../src/member/calls/command-service.ts';
import { dataBytesMaxOfMemory } from '../../src/api/sizing.ts';
import { defaultLimits } from '../../src/member/settings/limits.ts';
import type { LogEvent, LogFields } from '../../src/member/status/log.ts';
import type { NodeLimits } from '../../src/api/node-settings.ts';
import { NodeService } from '../../src/member/calls/node-service.ts';
import type { PeerAddress, PeerHandler, PeerNetwork } from '../../src/member/ports.ts';
import type { RunningMember } from '../../src/member/running-member.ts';
import { StorageNode } from '../../src/member/storage-node.ts';
import { assert, present } from '../../src/base/assert.ts';
import { MalformedBytesError } from '../../src/base/bytes.ts';
import type { EvictionChoice } from '../../src/base/eviction-policy.ts';
import { FIRST_GENERATION, parseClusterId } from '../../src/base/ids.ts';
import type { MemberId } from '../../src/base/ids.ts';
import { SeededRandom } from '../../src/base/random.ts';
import type { Reply } from '../../src/base/reply.ts';
import { decodeFrame, encodeFrame } from '../../src/replication/peers/frame.ts';
import type { Lane, PeerFrame } from '../../src/replication/peers/frame.ts';
import { SimulatedDisk } from './simulated-disk.ts';
import type { SimulatedDiskOptions } from './simulated-disk.ts';
import type { Clock } from '../../src/base/clock.ts';
import type { ProtocolName } from '../../src/base/protocol-name.ts';
import { VirtualTime } from './virtual-time.ts';
import { commandOf } from './commands.ts';
import type { OutgoingFrame } from '../../src/replication/peers/peer-network.ts';
import { FEATURE_LEVEL_MAX, NEW_CLUSTER_FEATURE_LEVEL } from '../../src/base/build.ts';
import type { Replica } from '../../src/member/replica/replica.ts';
import { CATALOG } from '../../src/catalog.ts';
import { RoutedCalls } from '../../src/interfaces/redis/shards/routed-calls.ts';
import { wholeFrame } from './encoded-message.ts';
import { SMALL_CACHE_BYTES } from './memory-pages.ts';

export const CLUSTER = present(parseClusterId('group'), 'a cluster id');
const LATENCY_MS = 1;

/** Options for each member's disk, by its position from 0. */
export type DiskOptions = (position: number) => SimulatedDiskOptions;

export interface SentFrame {
  readonly from: string;
  readonly to: string;
  readonly frame: PeerFrame;
}

export interface GroupMember {
  readonly name: string;
  disk: SimulatedDisk;
  node: StorageNode | null;
  handler: PeerHandler | null;
  /** The error of its wall clock. */
  clockErrorMs: number;
  /** Time that it has spent computing. Only its own monotonic clock shows it. */
  busyMs: number;
  /** Errors that would have stopped the process. */
  readonly fatal: string[];
  readonly logged: LogEvent[];
  /** The fields of its errors, as JSON. */
  readonly errors: string[];
}

export class NodeGroup {
  readonly time = new VirtualTime();
  /** The protocol of members that start from now on. */
  protocol: ProtocolName;
  /** The same for their settings for eviction. */
  eviction: EvictionChoice | undefined;
  reads: 'Quorum' | 'Lease' = 'Quorum';
  hasOperator = false;
  readonly members: GroupMember[];
  /** Return false to drop the frame. */
  passes: (sent: SentFrame) => boolean = () => true;
  readonly #limits: NodeLimits;
  readonly #cut = new Set<string>();
  /** Pairs that have exchanged their saved state since both were started (rule S12). */
  readonly #met = new Set<string>();
  #starts = 0;

  constructor(
    size: number,
    limits: Partial<NodeLimits> = {},
    diskOptions: DiskOptions = () => ({}),
    protocol: ProtocolName = 'Raft',
  ) {
    this.protocol = protocol;
    this.#limits = {
      ...defaultLimits(null),
      dataBytesMax: dataBytesMaxOfMemory('512Mi'),
      segmentBytes: 64 * 1024,
      cacheBytesMax: SMALL_CACHE_BYTES,
      ...limits,
    };
    this.members = Array.from({ length: size }, (_, position) => ({
      name: `node-${position + 1}`,
      disk: new SimulatedDisk(diskOptions(position)),
      node: null,
      handler: null,
      clockErrorMs: 0,
      busyMs: 0,
      fatal: [],
      logged: [],
      errors: [],
    }));
  }

  /** Starts the members and creates the cluster. Resolves when it has a leader. */
  static async create(
    size: number,
    limits: Partial<NodeLimits> = {},
    diskOptions?: DiskOptions,
    protocol?: ProtocolName,
    featureLevel = NEW_CLUSTER_FEATURE_LEVEL,
  ): Promise<NodeGroup> {
    return new NodeGroup(size, limits, diskOptions, protocol).bootstrap(featureLevel);
  }

  /** The same for a group whose settings were changed first. */
  async bootstrap(featureLevel = NEW_CLUSTER_FEATURE_LEVEL): Promise<this> {
    for (const member of this.members) await this.start(member);
    const members = this.members.map((member) => ({ id: this.idOf(member), name: member.name }));
    for (const { node } of this.members) {
      await node?.bootstrap({ clusterId: CLUSTER, generation: FIRST_GENERATION, epoch: 1, members, featureLevel });
    }
    await this.until('there is a leader that everybody follows', () => {
      const leader = this.leader();
      const isReady = (replica?: Replica): boolean =>
        replica?.status.leader?.name === leader?.name && (replica?.state.timeMs ?? 0) > 0;
      return leader !== null && this.running().every(({ node }) => isReady(node?.serving?.replica));
    });
    return this;
  }

  idOf(member: GroupMember): MemberId {
    return present(member.node, 'the node runs').dataFolder.identity.memberId;
  }

  member(name: string): GroupMember {
    return present(
      this.members.find((each) => each.name === name),
      'the member is one of the group',
    );
  }

  running(): GroupMember[] {
    return this.members.filter(({ node }) => node !== null);
  }

  servingOf(member: GroupMember): RunningMember {
    return present(member.node?.serving, `${member.name} serves`);
  }

  leader(): GroupMember | null {
    const leaders = this.members.filter(({ node }) => node?.serving?.replica.status.role === 'leader');
    return leaders.sort((left, right) => this.#termOf(right) - this.#termOf(left))[0] ?? null;
  }

  followers(): GroupMember[] {
    return this.running().filter((member) => member !== this.leader());
  }

  #termOf(member: GroupMember): number {
    return member.node?.serving?.replica.status.term ?? 0;
  }

  async start(member: GroupMember): Promise<void> {
    this.#starts += 1;
    const random = new SeededRandom(this.#starts * 7919);
    const opened = await openDataFolder(member.disk, random);
    assert(opened.ok, 'the folder opens');
    const log = ({ event }: LogFields): void => void member.logged.push(event);
    const error = (fields: LogFields): void => {
      member.errors.push(JSON.stringify(fields));
      log(fields);
    };
    const node = new StorageNode({
      catalog: CATALOG,
      config: {
        name: member.name,
        dataFolder: '',
        host: '',
        clientPort: 0,
        peerPort: 0,
        httpPort: 0,
        peers: [],
        peerSecretFile: '',
        adminTokenFile: '',
        clientPasswordFile: null,
        shard: 0,
        logLevel: 'info',
        protocol: this.protocol,
        minReplicasToAck: 0,
        stopDelayMs: 0,
        eviction: this.eviction,
        reads: this.reads,
        hasOperator: this.hasOperator,
        limits: this.#limits,
      },
      ports: {
        disk: member.disk,
        clock: this.#clockOf(member),
        random,
        openNetwork: async (handler) => this.#open(member, handler),
      },
      dataFolder: opened.value,
      log: { debug: log, info: log, warn: log, error },
      fatal: (reason) => member.fatal.push(reason),
    });
    member.node = node;
    await node.start();
  }

  #clockOf(member: GroupMember): Clock {
    const { time } = this;
    return {
      wallMs: () => time.wallMs() + member.clockErrorMs,
      monotonicMs: () => time.monotonicMs() + member.busyMs,
      schedule: (delayMs, callback) => time.schedule(delayMs, callback),
    };
  }

  /** Stops the member without notifying anyone, like a killed process. Its disk keeps everything that was written. */
  async kill(member: GroupMember): Promise<void> {
    const { disk } = member;
    disk.freeze();
    const id = this.idOf(member);
    this.#forget(member);
    for (const other of this.members) if (other !== member) other.handler?.onExited(id);
    await this.time.advance(0);
    member.disk = disk.fork();
    member.node = null;
  }

  async stop(member: GroupMember): Promise<void> {
    const { node } = member;
    let stopped = false;
    void node?.stop().then(() => (stopped = true));
    await this.until(`${member.name} stops`, () => stopped);
    this.#forget(member);
    member.node = null;
  }

  #forget(member: GroupMember): void {
    member.handler = null;
    for (const pair of [...this.#met]) if (pair.split('>').includes(member.name)) this.#met.delete(pair);
    for (const other of this.members) if (other.node && other !== member) other.handler?.onUnreachable(this.idOf(member));
  }

  /** Cuts the network between these two members in both directions, until `heal`. */
  cut(left: GroupMember, right: GroupMember): void {
    this.#cut.add(pairOf(left.name, right.name));
    left.handler?.onUnreachable(this.idOf(right));
    right.handler?.onUnreachable(this.idOf(left));
  }

  isolate(member: GroupMember): void {
    for (const other of this.members) if (other !== member) this.cut(member, other);
  }

  heal(): void {
    this.#cut.clear();
  }

  #open(member: GroupMember, handler: PeerHandler): PeerNetwork {
    member.handler = handler;
    const isOpen = (): boolean => member.handler === handler;
    return {
      send: (to, lane, frame) => isOpen() && this.#send(member, to, lane, frame),
      dialShard: () => null,
      flush: () => undefined,
      supportedLevels: () => ({ min: 1, max: FEATURE_LEVEL_MAX }),
      setPeers: (peers) => {
        for (const peer of peers) this.time.schedule(LATENCY_MS, () => isOpen() && this.#meet(member, peer));
      },
      close: async () => {
        if (isOpen()) this.#forget(member);
      },
    };
  }

  #meet(from: GroupMember, address: PeerAddress): GroupMember | null {
    const to = this.members.find(({ name }) => name === address.name);
    if (!to?.handler || !from.handler || this.#cut.has(pairOf(from.name, to.name))) return null;
    const [own, other] = [from.handler.identity(), to.handler.identity()];
    if (other.id !== address.id || other.clusterId !== own.clusterId) return null;
    if (!this.#met.has(pairOf(from.name, to.name))) {
      this.#met.add(pairOf(from.name, to.name));
      from.handler.onAcknowledgedPosition({ id: other.id, name: to.name }, to.handler.remembered(own.id));
      to.handler.onAcknowledgedPosition({ id: own.id, name: from.name }, from.handler.remembered(other.id));
    }
    return to;
  }

  #send(from: GroupMember, address: PeerAddress, _lane: Lane, frame: OutgoingFrame): boolean {
    const to = this.#meet(from, address);
    if (!to || !from.handler) return false;
    const sender = { id: from.handler.identity().id, name: from.name };
    const whole = wholeFrame(frame);
    if (!this.passes({ from: from.name, to: to.name, frame: whole })) return true;
    const bytes = Buffer.from(encodeFrame(whole, from.handler.identity().featureLevel, this.#clockOf(from).wallMs()));
    const handler = to.handler;
    this.time.schedule(LATENCY_MS, () => {
      if (to.handler !== handler || this.#cut.has(pairOf(from.name, to.name))) return;
      const received = decodeFrame(bytes.subarray(4));
      try {
        handler?.onFrame(sender, received.frame, received.sentAtMs);
      } catch (error) {
        // The real network closes the connection, and the members connect again.
        if (!(error instanceof MalformedBytesError)) throw error;
      }
    });
    return true;
  }

  async until(what: string, holds: () => boolean, patienceMs = 30_000): Promise<void> {
    const endMs = this.time.monotonicMs() + patienceMs;
    while (!holds()) {
      if (this.time.monotonicMs() >= endMs) throw new Error(`timed out waiting for: ${what}`);
      await this.time.advance(10);
    }
  }

  /** Opens a client connection. */
  connect(member: GroupMember): CommandService {
    return new RoutedCalls(new NodeService(present(member.node, 'the node runs'), 1), null);
  }

  /**
   * Starts a command, without the retries that clients get from src/member/calls/client-calls.ts. The returned function gives the outcome,
   * or null while there is none.
   */
  begin(member: GroupMember, ...words: string[]): () => Outcome | null {
    const service = new NodeService(present(member.node, 'the node runs'), 1);
    let outcome: Outcome | null = null;
    const done = (result: Outcome): void => void (outcome = result);
    const command = commandOf(...words);
    service.execute(command.action.type === 'read' ? { type: 'read', command } : command, done);
    return () => outcome;
  }

  async outcome(member: GroupMember, ...words: string[]): Promise<Outcome> {
    const outcome = this.begin(member, ...words);
    await this.until(`${words.join(' ')} on ${member.name} has an outcome`, () => outcome() !== null);
    return present(outcome(), 'there is an outcome');
  }

  /** Returns the reply as text, or the code of an outcome without a reply. */
  async run(member: GroupMember, ...words: string[]): Promise<string> {
    return textOf(await this.outcome(member, ...words));
  }
}

export function textOf(outcome: Outcome | null): string {
  if (outcome === null) return 'none';
  if (outcome.type !== 'replied') return outcome.type === 'unknown' ? 'UNKNOWN' : outcome.code;
  return replyText(outcome.reply);
}

function replyText(reply: Reply): string {
  switch (reply.type) {
    case 'bulk':
      return Buffer.from(reply.bytes).toString();
    case 'integer':
      return String(reply.value);
    case 'simple':
      return reply.text;
    case 'error':
      return reply.message;
    case 'array':
      return reply.items.map(replyText).join(' ');
    case 'keyed':
      return reply.entries.flat().map(replyText).join(' ');
    default:
      return reply.type;
  }
}

function pairOf(left: string, right: string): string {
  return [left, right].sort().join('>');
}
