/**
 * Storage nodes as the operator sees them: the contents of their volumes, their admin API, and a membership that follows the real rules
 * (one leader, compare-and-set on the configuration's index, a list of removed members). Replication is not simulated, because the
 * protocols have their own tests.
 */
import { ACTIVE_LEVEL_MIN } from '../../src/base/build.ts';
import { PROTOCOLS } from '../../src/replication/consensus/protocols.ts';
import type { ProtocolName } from '../../src/base/protocol-name.ts';
import type { ChangeConfigurationRequest, BootstrapRequest, JoinRequest } from '../../src/api/admin-calls.ts';
import type { NodeMember, NodeStatus } from '../../src/api/node-status.ts';
import { sameGeneration } from '../../src/base/ids.ts';
import type { ClusterId, Generation, MemberId } from '../../src/base/ids.ts';
import { refuse, succeed } from '../../src/base/result.ts';
import type { Result } from '../../src/base/result.ts';
import type { NodeClient, NodeFailure } from '../../src/operator/observe/node-client.ts';
import { FakeShards, shardInName } from './operator-shards.ts';

/** The contents of a volume. */
export interface Disk {
  memberId: MemberId;
  formerIds: MemberId[];
  clusterId: ClusterId | null;
  generation: Generation | null;
  bootstrap: BootstrapRequest | null;
  isFrozen?: boolean;
  votersMin?: number;
}

export interface FakeNode {
  readonly name: string;
  readonly disk: Disk;
  readonly version: string;
  readonly featureLevelMax: number;
  /** Rounds since it started. A learner or a restarted voter has caught up after two. */
  age: number;
  silent: boolean;
  halt: NodeStatus['halt'];
  tls?: NodeStatus['tls'];
  users?: NodeStatus['users'];
  crossSlotCommands?: number;
}

interface Group {
  readonly clusterId: ClusterId;
  readonly generation: Generation;
  index: number;
  term: number;
  members: NodeMember[];
  removed: { id: MemberId; index: number }[];
  leader: MemberId | null;
  featureLevel: number;
  protocol: ProtocolName;
}

const CAUGHT_UP_ROUNDS = 2;

/** Running nodes by address. They can also be found by disk. */
class RunningNodes extends Map<string, FakeNode> {
  // Created on first use, because the constructor of Map may call `set` before the fields of the subclass are initialized.
  #byDisk: Map<Disk, FakeNode> | undefined;

  onDisk(disk: Disk): FakeNode | null {
    return this.#byDisk?.get(disk) ?? null;
  }

  override set(address: string, node: FakeNode): this {
    this.#byDisk ??= new Map();
    this.#byDisk.set(node.disk, node);
    return super.set(address, node);
  }

  override delete(address: string): boolean {
    const node = this.get(address);
    if (node !== undefined && this.#byDisk?.get(node.disk) === node) this.#byDisk.delete(node.disk);
    return super.delete(address);
  }
}

export class FakeNodes {
  readonly running = new RunningNodes();
  readonly groups: Group[] = [];
  readonly slots = new FakeShards();
  /** By cluster and generation. */
  readonly #groups = new Map<string, Group>();
  /** By current member id. */
  /** What every member reports. */
  usage: Partial<Pick<NodeStatus, 'dataBytes' | 'dataBytesMax' | 'isLimitedByVolume' | 'diskFreeBytes' | 'diskTotalBytes'>> = {};
  readonly #disks = new Map<MemberId, Disk>();
  readonly calls: string[] = [];
  /** Called before a configuration change is checked, so that a test can act as a second operator first. */
  beforeChange: () => void = () => undefined;
  #ids = 0;

  newDisk(): Disk {
    const disk: Disk = { memberId: this.#newId(), formerIds: [], clusterId: null, generation: null, bootstrap: null };
    this.#disks.set(disk.memberId, disk);
    return disk;
  }

  /** Gives the disk a new member id. */
  #rename(disk: Disk, changes: Partial<Disk>): void {
    this.#disks.delete(disk.memberId);
    Object.assign(disk, { memberId: this.#newId(), ...changes });
    this.#disks.set(disk.memberId, disk);
  }

  #begin(group: Group): void {
    this.groups.push(group);
    this.#groups.set(groupKey(group.clusterId, group.generation), group);
  }

  #newId(): MemberId {
    this.#ids += 1;
    return this.#ids.toString(16).padStart(16, '0') as MemberId;
  }

  groupOf(disk: Disk): Group | null {
    const { clusterId, generation } = disk;
    return clusterId === null || generation === null ? null : (this.#groups.get(groupKey(clusterId, generation)) ?? null);
  }

  /**
   * Changes a disk as `quorate recover` does (S5): the member is alone in a new generation, with a new id, and all old members are removed.
   */
  recover(disk: Disk, name: string): void {
    const old = this.groupOf(disk);
    if (old === null || disk.clusterId === null || disk.generation === null)
      throw new Error('only a disk with a member can be recovered');
    const generation = { number: disk.generation.number + 1, id: this.#newId() };
    const { clusterId, index, term, featureLevel, protocol } = old;
    disk.formerIds.unshift(disk.memberId);
    this.#rename(disk, { generation, bootstrap: null, votersMin: 2 });
    const removed = [...old.removed, ...old.members.map(({ id }) => ({ id, index: index + 1 }))];
    const members: NodeMember[] = [{ id: disk.memberId, name, role: 'voter' }];
    this.#begin({
      clusterId,
      generation,
      index: index + 1,
      term: term + 1,
      members,
      removed,
      leader: null,
      featureLevel,
      protocol,
    });
  }

  /** Does what `quorate archive seed` does, if this member is running and empty. */
  restore(id: string, cluster: string, number: number): boolean {
    const node = this.nodeWith(id as MemberId);
    if (node?.disk.clusterId !== null) return false;
    const [clusterId, generation] = [cluster as ClusterId, { number, id }];
    this.#rename(node.disk, { clusterId, generation, votersMin: 2 });
    const members: NodeMember[] = [{ id: node.disk.memberId, name: node.name, role: 'voter' }];
    this.#begin({
      clusterId,
      generation,
      index: 1,
      term: 1,
      members,
      removed: [],
      leader: null,
      featureLevel: ACTIVE_LEVEL_MIN,
      protocol: 'Raft',
    });
    return true;
  }

  nodeWith(id: MemberId): FakeNode | null {
    const disk = this.#disks.get(id);
    const node = disk === undefined ? null : this.running.onDisk(disk);
    return node === null || node.halt !== null ? null : node;
  }

  /** Simulates one round of time: groups form, leaders are elected, and removed members set their folders aside (S3). */
  round(): void {
    for (const node of this.running.values()) node.age += 1;
    for (const node of this.running.values()) this.#form(node.disk);
    for (const group of this.groups) this.#elect(group);
    for (const { disk } of this.running.values()) this.#setAside(disk);
    this.slots.round(this.groups.filter(({ leader }) => leader !== null).map(({ clusterId }) => clusterId));
  }

  #form(disk: Disk): void {
    const { bootstrap } = disk;
    if (bootstrap === null || this.groupOf(disk) !== null) return;
    const present = bootstrap.members.filter(({ id }) => {
      const other = this.nodeWith(id)?.disk;
      return other?.bootstrap !== null && other?.bootstrap.epoch === bootstrap.epoch;
    });
    if (present.length <= bootstrap.members.length / 2) return;
    const members = bootstrap.members.map(({ id, name }): NodeMember => ({ id, name, role: 'voter' }));
    const { clusterId, generation } = bootstrap;
    this.#begin({
      clusterId,
      generation,
      index: 0,
      term: 0,
      members,
      removed: [],
      leader: null,
      featureLevel: Math.min(ACTIVE_LEVEL_MIN, this.nodeWith(disk.memberId)?.featureLevelMax ?? ACTIVE_LEVEL_MIN),
      protocol: 'Raft',
    });
  }

  votersUp(group: Group): readonly NodeMember[] {
    return group.members.filter(({ id, role }) => role === 'voter' && this.nodeWith(id) !== null);
  }

  hasQuorum(group: Group): boolean {
    return this.votersUp(group).length > group.members.filter(({ role }) => role === 'voter').length / 2;
  }

  #elect(group: Group): void {
    const up = this.votersUp(group);
    if (!this.hasQuorum(group)) group.leader = null;
    else if (!up.some(({ id }) => id === group.leader)) {
      group.leader = up[0]?.id ?? null;
      group.term += 1;
    }
    // Members of this release convert their data when they start.
    const isConverted = up.some(({ id }) => (this.nodeWith(id)?.featureLevelMax ?? 0) > ACTIVE_LEVEL_MIN);
    if (isConverted) group.featureLevel = Math.max(group.featureLevel, ACTIVE_LEVEL_MIN);
  }

  #setAside(disk: Disk): void {
    const group = this.groupOf(disk);
    if (group?.leader === null || group?.removed.some(({ id }) => id === disk.memberId) !== true) return;
    disk.formerIds.push(disk.memberId);
    this.#rename(disk, { clusterId: null, generation: null, bootstrap: null });
  }

  isCaughtUp(node: FakeNode | null): boolean {
    return node !== null && node.age >= CAUGHT_UP_ROUNDS;
  }

  statusOf(node: FakeNode, confirm: boolean): NodeStatus {
    const { disk } = node;
    const group = this.groupOf(disk);
    const member = group?.members.find(({ id }) => id === disk.memberId) ?? null;
    const isLeader = group !== null && group.leader === disk.memberId;
    const state =
      node.halt !== null ? 'halted' : member !== null ? 'member' : disk.clusterId === null ? 'awaiting-membership' : 'joining';
    return {
      formatVersion: 1,
      tls: node.tls,
      users: node.users,
      name: node.name,
      memberId: disk.memberId,
      formerIds: disk.formerIds,
      state,
      halt: node.halt,
      isFrozen: disk.isFrozen,
      votersMin: disk.votersMin ?? 0,
      ready: this.isReady(node),
      readyReason: '',
      version: node.version,
      featureLevelMax: node.featureLevelMax,
      featureLevel: group?.featureLevel ?? 0,
      clusterId: disk.clusterId,
      generation: disk.generation,
      bootstrap: bootstrapOf(disk),
      replication: group === null || node.halt !== null ? null : this.#replicationOf(group, node, isLeader),
      guarantees: PROTOCOLS[group?.protocol ?? 'Raft'].guarantees,
      confirmed: confirm && isLeader && this.hasQuorum(group),
      keys: 0,
      dataBytes: 0,
      dataBytesMax: 1,
      diskFreeBytes: null,
      diskTotalBytes: null,
      ...this.usage,
      full: 'no',
      clockOffsetMs: 0,
      asideFolder: null,
      clients: 0,
      shard: group && this.slots.reportOf(this.slots.of(group.clusterId, node.name)),
      crossSlotCommands: node.crossSlotCommands,
      startedAt: '2026-01-01T00:00:00Z',
    };
  }

  #replicationOf(group: Group, node: FakeNode, isLeader: boolean): NodeStatus['replication'] {
    const configuration = { index: group.index, members: [...group.members], removed: [...group.removed] };
    const others = group.members.filter(({ id }) => id !== node.disk.memberId);
    return {
      role: isLeader ? 'leader' : 'follower',
      term: group.term,
      leader: group.members.find(({ id }) => id === group.leader) ?? null,
      firstIndex: 1,
      lastIndex: 100,
      durableIndex: 100,
      commitIndex: 100,
      appliedIndex: 100,
      settled: isLeader,
      configuration,
      committedConfiguration: configuration,
      progress: isLeader
        ? others.map(({ id }) => {
            const peer = this.nodeWith(id);
            const caughtUp = this.isCaughtUp(peer);
            return { id, matchIndex: caughtUp ? 100 : 0, active: peer !== null, caughtUp, state: 'replicate' as const };
          })
        : [],
      electionsStarted: 0,
      leadershipsWon: 0,
    };
  }

  isReady(node: FakeNode): boolean {
    const group = this.groupOf(node.disk);
    const voter = group?.members.find(({ id, role }) => id === node.disk.memberId && role === 'voter');
    if (group !== null && shardInName(node.name) > 0 && this.slots.of(group.clusterId, node.name).directory === null)
      return false;
    return node.halt === null && voter !== undefined && group?.leader !== null && this.isCaughtUp(node);
  }

  client(): NodeClient {
    const at = (host: string): FakeNode | null => {
      const node = this.running.get(host) ?? null;
      return node?.silent === true ? null : node;
    };
    const call = async (
      what: string,
      host: string,
      act: (node: FakeNode) => string | null,
    ): Promise<Result<null, NodeFailure>> => {
      const node = at(host);
      if (node === null) return refuse({ kind: 'unreachable', code: 'connection', message: 'connection refused' });
      const refusal = act(node);
      this.calls.push(`${what} ${node.name}${refusal === null ? '' : ` refused: ${refusal}`}`);
      return refusal === null
        ? succeed(null)
        : refuse({ kind: 'refused', status: 409, code: refusal, message: refusal, leader: null });
    };
    return {
      status: async ({ host }, { confirm = false }) => {
        const node = at(host);
        if (node === null) return refuse({ kind: 'unreachable', code: 'connection', message: 'connection refused' });
        return succeed(this.statusOf(node, confirm));
      },
      admin: ({ host }, made) => {
        switch (made.type) {
          case 'bootstrap':
            return call('bootstrap', host, (node) => this.#bootstrap(node.disk, made.request));
          case 'join':
            return call('join', host, (node) => this.#join(node, made.request));
          case 'change-configuration':
            return call(`${made.request.change.type} by`, host, (node) => this.#change(node.disk, made.request));
          case 'transfer-leadership':
            return call('transfer from', host, (node) => this.#transfer(node.disk, made.request.to));
          case 'freeze':
            return call(made.request.isFrozen ? 'freeze' : 'thaw', host, ({ disk }) => {
              disk.isFrozen = made.request.isFrozen;
              return null;
            });
          case 'await-voters':
            return call(`await ${made.request.votersMin} voters on`, host, ({ disk }) => {
              disk.votersMin = made.request.votersMin;
              return null;
            });
          case 'zones':
            return call('zones told to', host, () => null);
          case 'pod-gone':
            return call(`${made.request.id} is gone, reported to`, host, () => null);
          case 'raise-feature-level':
            return call(`level ${made.request.level} by`, host, (node) => this.#raise(node.disk, made.request.level));
          case 'empty-shard':
            return call('empty shard on', host, () => 'not-restorable');
          case 'directory':
          case 'move-slots':
          case 'assign-slots':
          case 'cancel-move':
            return call(`${made.type} to`, host, ({ disk, name }) => {
              const group = this.groupOf(disk);
              return group?.leader === disk.memberId
                ? this.slots.receive(this.slots.of(group.clusterId, name), made)
                : 'not-leader';
            });
        }
      },
    };
  }

  #bootstrap(disk: Disk, request: BootstrapRequest): string | null {
    if (disk.clusterId !== null) return disk.bootstrap?.epoch === request.epoch ? null : 'already-bootstrapped';
    if (!request.members.some(({ id }) => id === disk.memberId)) return 'not-listed';
    Object.assign(disk, { clusterId: request.clusterId, generation: request.generation, bootstrap: request });
    return null;
  }

  #join(node: FakeNode, request: JoinRequest): string | null {
    const { disk } = node;
    if (disk.clusterId !== null && disk.clusterId !== request.clusterId) return 'already-bootstrapped';
    if (disk.generation !== null && !sameGeneration(disk.generation, request.generation)) {
      if (disk.generation.number > request.generation.number) return 'other-generation';
      node.halt = { reason: 'HigherGeneration', message: 'there is a higher generation', needsReplacement: true };
      return 'fenced';
    }
    Object.assign(disk, { clusterId: request.clusterId, generation: request.generation });
    return null;
  }

  #change(disk: Disk, { change, expectedIndex }: ChangeConfigurationRequest): string | null {
    this.beforeChange();
    const group = this.groupOf(disk);
    if (group === null || group.leader !== disk.memberId || !this.hasQuorum(group)) return 'not-leader';
    if (group.index !== expectedIndex) return 'configuration-index-mismatch';
    if (change.type === 'add-learner') {
      if (group.members.some(({ name }) => name === change.name)) return 'name-in-use';
      if (group.removed.some(({ id }) => id === change.id)) return 'id-was-removed';
    }
    group.index += 5;
    if (change.type === 'add-learner') group.members.push({ id: change.id, name: change.name, role: 'learner' });
    else if (change.type === 'promote')
      group.members = group.members.map((member) => (member.id === change.id ? { ...member, role: 'voter' } : member));
    else if (change.type === 'switch-protocol') group.protocol = change.protocol;
    else {
      group.members = group.members.filter(({ id }) => id !== change.id);
      group.removed.push({ id: change.id, index: group.index });
    }
    return null;
  }

  #transfer(disk: Disk, to: MemberId | null): string | null {
    const group = this.groupOf(disk);
    if (group === null || group.leader !== disk.memberId || to === null) return 'not-leader';
    if (!this.isCaughtUp(this.nodeWith(to))) return 'transfer-failed';
    group.leader = to;
    group.term += 1;
    return null;
  }

  #raise(disk: Disk, level: number): string | null {
    const group = this.groupOf(disk);
    if (group === null || group.leader !== disk.memberId) return 'not-leader';
    group.featureLevel = level;
    return null;
  }
}

function groupKey(clusterId: ClusterId, { number, id }: Generation): string {
  return `${clusterId} ${number} ${id}`;
}

function bootstrapOf({ bootstrap }: Disk): NodeStatus['bootstrap'] {
  if (bootstrap === null) return null;
  return { epoch: bootstrap.epoch, members: bootstrap.members.map(({ id, name }) => ({ id, name, role: 'voter' as const })) };
}
