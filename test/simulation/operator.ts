/**
 * A small operator that follows the same rules as the real one. It changes one member at a time, based on committed
 * configurations only (S1). It replaces members with lost or fenced disks only after their removal is committed (S9), lets
 * removed disks return with new ids (S3), and raises the feature level once all members support it (S16). Its connection to the
 * nodes' admin ports delays answers and, during faults, loses some.
 */
import type { Configuration, ConfigurationChange, Member } from '../../src/replication/consensus/core.ts';
import type { MemberId } from '../../src/base/ids.ts';
import { FIRST_GENERATION } from '../../src/base/ids.ts';
import type { ProtocolName } from '../../src/base/protocol-name.ts';
import type { Random } from '../../src/base/random.ts';
import type { StorageNode } from '../../src/member/storage-node.ts';
import type { Machine } from './machine.ts';
import type { World } from './world.ts';
import { CLUSTER_ID } from './cluster-id.ts';

type Serving = NonNullable<StorageNode['serving']>;

const CLUSTER = { clusterId: CLUSTER_ID, generation: FIRST_GENERATION };
const ASK_TIMEOUT_MS = 8000;
const MACHINES_MAX = 7;

export class Operator {
  readonly #world: World;
  readonly #random: Random;
  /** Desired number of members: those with the lowest ordinals. */
  wanted: number;
  /** Machines whose member must be replaced, whatever its state (the annotation `quorate.io/replace`). */
  readonly replace = new Set<Machine>();
  /** Machines whose pods are about to be deleted. */
  readonly #lowering = new Set<Machine>();
  /** Whether the volume of a removed member is kept. */
  keepsVolumes = true;
  /** How long the process of a removed member may continue before its pod is deleted. */
  lingersMs = 0;
  /** A removal was requested, and its outcome is still unknown. */
  isRemoving = false;
  /** The size currently follows a script, so nothing else may change it. */
  isScripted = false;
  /** From now on, no member may go back to the first build. */
  raisesLevel = false;

  constructor(world: World, random: Random) {
    this.#world = world;
    this.#random = random;
    this.wanted = world.plan.members;
  }

  async run(): Promise<void> {
    for (;;) {
      await this.#world.scheduler.sleep(200 + this.#random.fraction() * 800);
      this.#raisePods();
      await this.#reconcile();
    }
  }

  isWanted(machine: Machine): boolean {
    return this.#world.machines.indexOf(machine) < this.wanted;
  }

  /** Rule S7: members of the committed configuration must run, wanted or not. Pods are deleted only after the removal. */
  mayRun(machine: Machine): boolean {
    const members = this.#world.watcher.committedConfiguration?.members ?? [];
    return this.isWanted(machine) || members.some(({ name }) => name === machine.name);
  }

  /** Pods are created first (rule S7), except on machines that a fault keeps down. */
  #raisePods(): void {
    const { world } = { world: this.#world };
    while (world.machines.length < Math.min(this.wanted, MACHINES_MAX)) {
      world.addMachine(this.raisesLevel ? world.builds.second : world.builds.first);
    }
    for (const machine of world.machines) if (this.mayRun(machine) && world.mayStart(machine)) machine.start();
  }

  async #reconcile(): Promise<void> {
    for (const machine of this.#world.machines) {
      if (this.#world.bootstrap.has(machine)) continue;
      if (machine.node?.state === 'awaiting-membership' && machine.node.halt === null && this.isWanted(machine)) {
        await this.#ask(machine, (node) => node.join({ ...CLUSTER, leader: null }));
      }
    }
    const leader = await this.#confirmedLeader();
    const serving = leader?.node?.serving;
    if (!leader || !serving) return;
    const { configuration, committedConfiguration } = serving.replica.status;
    // Rule S1: wait until the latest configuration is committed before starting another change.
    if (configuration.index !== committedConfiguration.index) return;
    this.#wipeRemovedMembers(committedConfiguration);
    await this.#tellRemovedMembersTheLeader(serving.replica.status.id, leader.name, committedConfiguration);
    const change = await this.#nextChange(leader, serving, committedConfiguration);
    if (change) await this.#change(leader, change, committedConfiguration.index);
    else await this.#raiseLevel(leader, serving);
  }

  async #confirmedLeader(): Promise<Machine | null> {
    for (const machine of this.#world.machines) {
      if (machine.node?.serving?.replica.status.role !== 'leader') continue;
      const confirmed = await this.#ask(machine, async (node) => (await node.serving?.admin.confirmLeadership()) ?? false);
      if (confirmed === true && machine.isUp) return machine;
    }
    return null;
  }

  async #nextChange(leader: Machine, serving: Serving, configuration: Configuration): Promise<ConfigurationChange | null> {
    const { members } = configuration;
    // Broken members first: while they still count, removing a healthy one may not leave a quorum.
    const leaving = members.filter((member) => this.#isToBeReplaced(member) || this.#isSurplus(member));
    leaving.sort((one, other) => Number(this.#takesPart(one)) - Number(this.#takesPart(other)));
    for (const member of leaving) {
      const removal = await this.#removal(leader, serving, member);
      if (removal) return removal;
    }
    const progress = new Map(serving.replica.status.progress.map((each) => [each.id, each]));
    const learner = members.find(({ id, role }) => role === 'learner' && progress.get(id)?.caughtUp === true);
    if (learner) return { type: 'promote', id: learner.id };
    const protocol = this.#wantedProtocol();
    if (protocol !== null && protocol !== serving.replica.protocol.guarantees.protocol)
      return { type: 'switch-protocol', protocol };
    const newcomer = this.#world.machines.find((machine) => this.#isNewcomer(machine, configuration));
    const id = newcomer?.memberId;
    return newcomer && id ? { type: 'add-learner', id, name: newcomer.name } : null;
  }

  /** Rule S9: true if the volume is gone or has another id, or if the member or a user requests it. */
  #isToBeReplaced({ id, name }: Member): boolean {
    const machine = this.#machineNamed(name);
    if (!machine) return true;
    const isGivenUp = this.replace.has(machine) || machine.isUnreadable;
    if (isGivenUp && (machine.memberId === id || machine.shownId === id)) return true;
    const { node } = machine;
    if (!node) return machine.shownId === null && machine.isUp;
    return node.dataFolder.identity.memberId !== id || node.halt?.needsReplacement === true;
  }

  #takesPart({ id }: Member): boolean {
    return (this.#world.machineOf(id)?.node?.serving ?? null) !== null;
  }

  #isDamaged({ name }: Member): boolean {
    const machine = this.#machineNamed(name);
    return machine !== null && this.#world.faults.isDamaged(machine);
  }

  #isSurplus({ name }: Member): boolean {
    const machine = this.#machineNamed(name);
    return machine !== null && !this.isWanted(machine);
  }

  #isNewcomer(machine: Machine, { members, removed }: Configuration): boolean {
    const { node, memberId } = machine;
    if (!node?.serving || !memberId || !this.isWanted(machine)) return false;
    if (this.replace.has(machine) || removed.some(({ id }) => id === memberId)) return false;
    return !members.some(({ id, name }) => id === memberId || name === machine.name);
  }

  /**
   * Removes a member only if the up-to-date voters without it are a quorum of the new configuration. A leader first transfers
   * leadership.
   */
  async #removal(leader: Machine, serving: Serving, { id, role, name }: Member): Promise<ConfigurationChange | null> {
    const { status } = serving.replica;
    const rest = status.committedConfiguration.members.filter((member) => member.role === 'voter' && member.id !== id);
    // A leader reports only the progress of the others. It has all committed entries itself.
    const caughtUp = rest.filter(
      (member) => member.id === status.id || status.progress.some((each) => each.id === member.id && each.caughtUp),
    );
    if (role === 'voter' && caughtUp.length * 2 <= rest.length) return null;
    // Members may not know yet that a fault damaged their disk, and only a minority of disks may be damaged.
    const damaged = rest.filter((member) => this.#isDamaged(member));
    if (role === 'voter' && damaged.length * 2 >= rest.length) return null;
    if (leader.name !== name) {
      // With fewer than three clocks, nobody can tell which one is wrong.
      if (rest.length < 3) this.#world.faults.wrongClock?.time.correct();
      return { type: 'remove', id };
    }
    this.#world.counters.count('verb: transfer before removal');
    await this.#ask(leader, async (node) => node.serving?.admin.transferLeadership(null));
    return null;
  }

  async #change(leader: Machine, change: ConfigurationChange, expectedIndex: number): Promise<void> {
    const { world } = { world: this.#world };
    world.trace(leader, 'request of the operator', { ...change, expectedIndex });
    this.isRemoving = change.type === 'remove';
    const result = await this.#ask(leader, async (node) => node.serving?.admin.changeConfiguration(change, expectedIndex));
    this.isRemoving = false;
    world.trace(leader, 'answer to the operator', { result });
    if (result?.ok === true) {
      world.counters.count(`verb: ${change.type}`);
      if (change.type === 'remove') this.#afterRemoval(change.id);
    } else if (change.type === 'remove' && world.watcher.wasRemoved(change.id)) this.#afterRemoval(change.id);
  }

  /**
   * After a committed removal: replaces the volume if the member can't serve again, and deletes its pod if it is no longer
   * wanted.
   */
  #afterRemoval(id: MemberId): void {
    const { world } = { world: this.#world };
    const machine = world.machines.find((each) => each.memberId === id || each.shownId === id);
    if (!machine) return;
    const mustBeWiped = this.replace.delete(machine) || machine.isUnreadable || machine.node?.halt?.needsReplacement === true;
    if (this.isWanted(machine)) {
      if (mustBeWiped) {
        machine.loseVolume();
        world.volumeLost(machine);
        machine.start();
      }
      return;
    }
    this.#scaleDown(machine, mustBeWiped);
  }

  /** Deletes the pod some time after its member was removed. */
  #scaleDown(machine: Machine, mustBeWiped: boolean): void {
    const { world } = { world: this.#world };
    this.#lowering.add(machine);
    world.scheduler.after(this.lingersMs, () => {
      this.#lowering.delete(machine);
      if (this.mayRun(machine)) return;
      machine.die('killed');
      if (this.keepsVolumes && !mustBeWiped) return;
      machine.loseVolume();
      world.volumeLost(machine);
    });
  }

  /**
   * Members that should be replaced may already have been removed for another reason, such as a smaller size. Nothing else would
   * handle their volumes.
   */
  #wipeRemovedMembers({ members }: Configuration): void {
    for (const machine of this.#world.machines) {
      if (members.some(({ name }) => name === machine.name)) continue;
      // The operator may learn about the removal after the member has set its folder aside, when nobody knows it by its old id
      // any more.
      if (machine.isUp && !this.mayRun(machine) && !this.#lowering.has(machine)) this.#scaleDown(machine, false);
      const isBroken = machine.isUnreadable || machine.node?.halt?.needsReplacement === true;
      if (!this.replace.has(machine) && !isBroken) continue;
      this.replace.delete(machine);
      machine.loseVolume();
      this.#world.volumeLost(machine);
      if (this.isWanted(machine)) machine.start();
    }
  }

  /**
   * Rule S3: a removed member asks the leader about its removal, but may not know who leads. The operator tells it, and the member
   * then sets its folder aside.
   */
  async #tellRemovedMembersTheLeader(leaderId: MemberId, leaderName: string, { removed }: Configuration): Promise<void> {
    for (const machine of this.#world.machines) {
      const { node, memberId } = machine;
      if (!node?.serving || !this.isWanted(machine) || !removed.some(({ id }) => id === memberId)) continue;
      this.#world.counters.count('removed members that were told the leader');
      await this.#ask(machine, (asked) => asked.join({ ...CLUSTER, leader: { id: leaderId, name: leaderName } }));
    }
  }

  async #raiseLevel(leader: Machine, serving: Serving): Promise<void> {
    const level = serving.replica.state.featureLevel;
    if (!this.raisesLevel || level >= this.#world.builds.second.FEATURE_LEVEL_MAX) return;
    const result = await this.#ask(leader, (node) => node.raiseFeatureLevel(level + 1));
    if (result?.ok === true) this.#world.counters.count(`verb: raise feature level to ${level + 1}`);
  }

  /** Whether all members use the last protocol of the plan. */
  get hasSwitched(): boolean {
    const last = this.#world.plan.switches?.at(-1)?.protocol;
    const members = this.#world.watcher.committedConfiguration?.members ?? [];
    return (
      last === undefined ||
      members.every(({ id }) => this.#world.machineOf(id)?.node?.serving?.replica.protocol.guarantees.protocol === last)
    );
  }

  /** Null until the plan switches protocols for the first time. */
  #wantedProtocol(): ProtocolName | null {
    const { plan, scheduler } = this.#world;
    return plan.switches?.findLast(({ atMs }) => atMs <= scheduler.nowMs)?.protocol ?? null;
  }

  #machineNamed(name: string): Machine | null {
    return this.#world.machines.find((machine) => machine.name === name) ?? null;
  }

  /** Returns null without an answer: the request or its answer was lost, or the process has ended. */
  async #ask<Value>(machine: Machine, act: (node: StorageNode) => Promise<Value>): Promise<Value | null> {
    const { scheduler } = this.#world;
    return new Promise((resolve) => {
      scheduler.after(ASK_TIMEOUT_MS, () => resolve(null));
      const die = this.#world.faults.isUnderWay ? this.#random.below(20) : -1;
      if (die === 0) return;
      scheduler.after(this.#random.fraction() * 5, () => {
        const { process } = machine;
        process?.deliver(() => {
          const node = process.node;
          if (!node) return;
          act(node).then(
            (value) => die === 1 || scheduler.after(this.#random.fraction() * 5, () => resolve(value)),
            (error: unknown) => {
              // The caller is told about a failing disk; any other error is a bug.
              if (error instanceof process.build.DiskError) resolve(null);
              else this.#world.failed(machine, error);
            },
          );
        });
        if (!process) resolve(null);
      });
    });
  }
}
