/**
 * Checks every member after each turn of its loop, and all disks, and throws if a rule is violated. It shares no code with the
 * members except for reading file formats and replaying the log.
 */
import type { Configuration, CoreStatus, Entry, LogBase } from '../../src/replication/consensus/core.ts';
import { isQuorum } from '../../src/replication/consensus/quorum.ts';
import type { StorageNode } from '../../src/member/storage-node.ts';
import type { MemberId } from '../../src/base/ids.ts';
import type { Identity } from '../../src/replication/log/types.ts';
import type { PeerFrame } from '../../src/replication/peers/frame.ts';
import { hold, CoreChecker } from '../support/core-checker.ts';
import type { DurableView, Observed, ObservedCore } from '../support/core-checker.ts';
import { promisedBy } from '../support/promises.ts';
import type { AnyMessage } from '../support/promises.ts';
import { ConfigurationChecker } from './configuration-checker.ts';
import { durableFilesIn } from './durable-log.ts';
import { EPOCH_MS } from './machine-clock.ts';
import { AsynchronousChecker } from './asynchronous-checker.ts';
import type { Machine, NodeProcess } from './machine.ts';
import { BootstrapChecker } from './bootstrap-checker.ts';
import { PromiseChecker } from './promise-checker.ts';
import { checkPages, checkRest } from './final-state-checker.ts';
import { LeadershipChecker } from './leadership-checker.ts';
import { ReplayChecker } from './replay-checker.ts';
import { readNewestSnapshot } from './snapshot-checker.ts';

type Serving = NonNullable<StorageNode['serving']>;

export interface WatcherWorld {
  readonly machines: readonly Machine[];
  nowMs(): number;
  count(what: string): void;
  /** True if a fault damaged the disk: its data may be gone, so nobody may rely on it. */
  isDamaged(machine: Machine): boolean;
  /** True if messages pass in both directions and the second machine runs. */
  reaches(from: Machine, to: string): boolean;
  /** How far log time may be ahead of the real time (rule S13), if most clocks are right. */
  readonly logTimeAheadMs: number;
  /** The cluster uses an asynchronous protocol, at least at times. */
  readonly isAsynchronous?: boolean;
  /** True if an asynchronous protocol waits for a majority before it acknowledges a write. */
  readonly losesNothing?: boolean;
}

export interface WatcherCounters {
  elections: number;
  /** Elections although the former leader was running and had a quorum. */
  needlessElections: number;
  installedSnapshots: number;
  truncations: number;
}

interface Period {
  readonly checker: CoreChecker;
  readonly promises: PromiseChecker;
}

export class Watcher {
  readonly counters: WatcherCounters = {
    elections: 0,
    needlessElections: 0,
    installedSnapshots: 0,
    truncations: 0,
  };
  readonly #world: WatcherWorld;
  /** One for each protocol that the cluster has used, by the index of the entry since which it applies (rule S23). */
  readonly #periods = new Map<number, Period>();
  readonly #configurations = new ConfigurationChecker();
  readonly #bootstraps = new BootstrapChecker();
  readonly #memberships = new Map<Machine, Identity['membership']>();
  readonly #seats = new LeadershipChecker();
  readonly #running = new Map<NodeProcess, { readonly machine: Machine; seen: Observed; readonly serving: Serving }>();
  /** Which machine created which id, and on which volume (rule S2). */
  readonly #ids = new Map<MemberId, Machine>();
  /** Machines whose disks were ever damaged. Only they may halt or heal. */
  readonly #touched = new Set<Machine>();
  /** Members that run or ran with an older copy of their volume. */
  readonly #past = new Set<MemberId>();
  /** Members whose volumes are gone. */
  readonly #lost = new Set<MemberId>();
  readonly #identities = new Map<Machine, MemberId>();
  /** Log time by position in the log (rule S13). */
  readonly #times = new Map<string, number>();
  readonly #stateHashes = new Map<string, { readonly hash: string; readonly machine: string }>();
  readonly #replay: ReplayChecker;
  /** The applied indexes at which a machine had drafts, like `m-0@17`. */
  readonly #drafted = new Set<string>();
  /** Null if the protocol is not asynchronous. */
  readonly asynchronous: AsynchronousChecker | null;

  constructor(world: WatcherWorld) {
    this.#world = world;
    this.#replay = new ReplayChecker((what) => world.count(what));
    this.asynchronous = world.isAsynchronous === true ? new AsynchronousChecker(world.losesNothing === true) : null;
  }

  /** The checks of the protocol that this member uses now. */
  #periodOf({ replica }: Serving): Period {
    const { protocolSince } = replica;
    const known = this.#periods.get(protocolSince);
    if (known) return known;
    const checker = new CoreChecker(replica.protocol);
    checker.leaderCommit = protocolSince;
    const period = { checker, promises: new PromiseChecker(checker) };
    this.#periods.set(protocolSince, period);
    return period;
  }

  get committedConfiguration(): Configuration | null {
    return this.#configurations.newest;
  }

  get committedIndex(): number {
    return Math.max(0, ...[...this.#periods.values()].map(({ checker }) => checker.leaderCommit));
  }

  termOfCommitted(index: number): number | null {
    // Each protocol ends with the entry that switches to the next one.
    const since = Math.max(0, ...[...this.#periods.keys()].filter((first) => first < index));
    return this.#periods.get(since)?.checker.termOfCommitted(index) ?? null;
  }

  wasRemoved(id: MemberId): boolean {
    return this.#configurations.wasRemoved(id);
  }

  get configurationChanges(): number {
    return this.#configurations.changes;
  }

  /** A fault changed the data on this disk. */
  noteDamage(machine: Machine): void {
    this.#touched.add(machine);
  }

  serves(machine: Machine, process: NodeProcess, serving: Serving): void {
    const { replica } = serving;
    const core: ObservedCore = { status: () => replica.status, termAt: (index) => replica.termAt(index) };
    const status = replica.status;
    const observe = (): Observed => ({
      core,
      commitIndex: replica.status.commitIndex,
      emittedIndex: replica.appliedIndex,
      term: replica.status.term,
    });
    const running = { machine, seen: observe(), serving };
    this.#running.set(process, running);
    hold(
      !status.healing || this.#touched.has(machine),
      `S11: ${machine.name} lost entries of its log, although no fault damaged its disk`,
    );
    this.#checkBase(machine, serving, status);
    this.#checkLevel(machine, serving);
    const before = { status, since: replica.protocolSince };
    let hadDrafts = false;
    replica.register({
      // No entry was applied since the last turn, so drafts that are gone were undone.
      propose: ({ role }) => {
        const { isEmpty } = replica.state.drafts;
        hold(isEmpty || role === 'leader', `S27: ${machine.name} has uncommitted changes, although it does not lead`);
        if (!hadDrafts || !isEmpty) return;
        this.#world.count('drafts undone');
        this.#sample(`the state of ${machine.name} after an undo`, serving);
      },
      answered: () => undefined,
      applied: (entry) => this.#applied(machine, serving, running.seen, entry),
      installed: (base) => {
        this.#installed(serving, running.seen, base);
        this.#configurations.checkBase(machine.name, base);
      },
      settle: (now) => {
        if (replica.protocolSince !== before.since) {
          running.seen = observe();
          [before.status, before.since] = [now, replica.protocolSince];
        }
        this.#turn(machine, serving, running.seen, [before.status, now]);
        before.status = now;
        hadDrafts = !replica.state.drafts.isEmpty;
        if (hadDrafts) this.#drafted.add(`${machine.name}@${replica.appliedIndex}`);
      },
    });
  }

  gone(process: NodeProcess): void {
    this.#running.delete(process);
  }

  /** Checks the id in the folder after a start, a bootstrap or a new format (rules S2, S3). */
  identityShown(machine: Machine, id: MemberId): void {
    const before = this.#identities.get(machine);
    if (before === id) return;
    this.#identities.set(machine, id);
    const owner = this.#ids.get(id);
    hold(owner === undefined || owner === machine, `S2: ${machine.name} shows id ${id}, which ${owner?.name ?? ''} drew`);
    hold(before === undefined || owner === undefined, `S2: ${machine.name} shows id ${id} again`);
    this.#ids.set(id, machine);
    this.#checkDurableIdentity(machine, id);
  }

  /** Checks that the cluster and initial members that the member reports are on its disk (rule S6). */
  membershipShown(machine: Machine, { memberId, membership }: Identity): void {
    if (membership === null || this.#memberships.get(machine) === membership) return;
    this.#memberships.set(machine, membership);
    this.#bootstraps.accepted(machine.name, memberId, membership.bootstrap);
    const durable = this.#durableIdentity(machine)?.membership?.bootstrap ?? null;
    hold(
      JSON.stringify(durable) === JSON.stringify(membership.bootstrap),
      `S6: ${machine.name} reports initial members that are not on its disk`,
    );
  }

  /** A node has set its folder aside (rule S3), and now has another id. */
  setAside(machine: Machine, former: MemberId, id: MemberId): void {
    hold(
      this.wasRemoved(former),
      `S3: ${machine.name} set aside the folder of ${former}, which no committed configuration removed`,
    );
    hold(id !== former, `S2: ${machine.name} formatted its disk again but kept the ID ${id}`);
  }

  /** Checks why a member has halted. If its disk was never damaged, it must not halt. */
  halted(machine: Machine, reason: string): void {
    hold(this.#touched.has(machine), `S11: ${machine.name} is halted, although no fault damaged its disk: ${reason}`);
  }

  pagesRefused(sender: string): void {
    this.#world.count('flawed pages refused');
    const isTouched = [...this.#touched].some(({ name }) => name === sender);
    hold(isTouched, `S40: ${sender} has sent flawed pages, although no fault damaged its disk`);
  }

  forgetVolume(machine: Machine): void {
    const id = this.#identities.get(machine);
    if (id) this.#lost.add(id);
    this.#identities.delete(machine);
  }

  frameLeaves(machine: Machine, to: MemberId, frame: PeerFrame): void {
    const { process } = machine;
    if (frame.type !== 'protocol' || !process) return;
    const running = this.#running.get(process);
    const id = machine.memberId;
    if (!running || !id || frame.bytes.length === 0) return;
    const { checker, promises } = this.#periodOf(running.serving);
    const message = running.serving.replica.protocol.codec.decode(frame.bytes) as AnyMessage;
    const disk = this.#world.isDamaged(machine) ? null : machine.durableLog();
    if (disk) checker.messageLeaves(disk, to, message);
    const { core } = running.seen;
    const promised = promisedBy(message);
    if (!promised) return;
    const { heldThrough, isElection } = promised;
    if (heldThrough > 0) {
      const term = core.termAt(heldThrough);
      if (term !== null) promises.acknowledged(id, { term, index: heldThrough }, message.term);
    } else if (isElection) {
      // With an older copy of its disk, a member may have forgotten acknowledgements that nobody else knows of, because they were
      // lost or the leader is gone (rule S12).
      if (!this.#past.has(id) || this.#isRemembered(id, promises)) promises.speaksInElection(id, core);
    }
  }

  /** The member is about to start with an older copy of its volume. */
  noteOldCopy(id: MemberId): void {
    this.#past.add(id);
  }

  /** Returns true if a running member remembers everything that this member must have. */
  #isRemembered(id: MemberId, promises: PromiseChecker): boolean {
    const bound = promises.boundOf(id);
    return [...this.#running].some(
      ([process, { serving }]) => process.isAlive && (serving.replica.memories.of(id)?.position.index ?? 0) >= bound,
    );
  }

  /**
   * The member runs with an older copy of its volume, and all others are well. By now it must know this, unless its log has
   * everything that it promised (rule S12), or no member is left that remembers it, which is documented as unsafe.
   */
  checkPast(machine: Machine, id: MemberId | null): void {
    const running = machine.process && this.#running.get(machine.process);
    if (!running || !id || machine.memberId !== id || running.serving.replica.status.healing) return;
    const { promises } = this.#periodOf(running.serving);
    if (!this.#isRemembered(id, promises)) return;
    hold(promises.keeps(id, running.seen.core), `S12: ${machine.name} serves an old copy of its disk`);
  }

  /** Checks that a new snapshot is completely on disk, with the configuration and the content of its index. */
  async snapshotTaken(machine: Machine): Promise<void> {
    const { disk, build } = machine;
    if (!disk || this.#world.isDamaged(machine)) return;
    const snapshot = await readNewestSnapshot(build, disk);
    if (!snapshot) return;
    const { base, chunks } = snapshot;
    if (snapshot.isCheckpoint) this.#world.count('checkpoints checked');
    this.#configurations.checkBase(machine.name, base);
    this.#replay.sample(`a snapshot of ${machine.name}`, base.index, base.term, chunks);
    if (this.#drafted.has(`${machine.name}@${base.index}`)) this.#world.count('snapshots of leaders with drafts');
  }

  #sample(what: string, { replica }: Serving): void {
    this.#replay.sample(what, replica.appliedIndex, replica.termAt(replica.appliedIndex), replica.state.chunks());
  }

  /** Called at the end. Compares the final states, all snapshots, and the states after undos with the committed log. */
  checkContents(): void {
    this.#replay.check((index) => this.termOfCommitted(index), this.asynchronous !== null);
  }

  /** Called a few times per second. Checks whether leaders should have stepped down. */
  checkSeats(): void {
    for (const [process, { machine, serving }] of this.#running) {
      if (!process.isAlive || process.isPaused) this.#seats.reset(process);
      else
        this.#seats.look(this.#world.nowMs(), process, machine.name, serving.replica.status, ({ name }) =>
          this.#world.reaches(machine, name),
        );
    }
  }

  /** Whether a leader other than `besides` is running and reaches a quorum. */
  hasLeader(besides: MemberId | null = null): boolean {
    return [...this.#running].some(([process, { machine, serving }]) => {
      const { role, id: own, configuration, transferTarget } = serving.replica.status;
      if (
        role !== 'leader' ||
        own === besides ||
        (besides !== null && transferTarget === besides) ||
        !process.isAlive ||
        process.isPaused
      )
        return false;
      const nameOf = (id: MemberId): string => configuration.members.find((member) => member.id === id)?.name ?? '';
      return isQuorum(configuration, (id) => id === own || this.#world.reaches(machine, nameOf(id)));
    });
  }

  /** Checks the final state, after all clients have stopped and all faults are repaired. */
  checkRest(wanted: number): void {
    const configuration = this.committedConfiguration;
    hold(configuration !== null, 'there is a cluster at the end');
    const members = configuration.members.map(({ id, name }) => {
      const machine = this.#world.machines.find((each) => each.name === name);
      const serving = machine?.memberId === id ? machine.node?.serving : null;
      if (serving) this.#sample(`the final state of ${name}`, serving);
      return {
        id,
        name,
        halt: machine?.node?.halt?.message ?? null,
        status: serving?.replica.status ?? null,
        appliedIndex: serving?.replica.appliedIndex ?? 0,
        stateHash: serving?.replica.state.stateHash ?? '',
        digest: serving && machine?.process ? checkPages(machine.process.build, name, serving.replica.state) : null,
        openCalls: machine?.node?.admission.calls ?? 0,
      };
    });
    checkRest(configuration, wanted, members);
    this.checkLogs();
  }

  /** Checks log matching between all running members. */
  checkLogs(): void {
    for (const [since, { checker }] of this.#periods) {
      const members = [...this.#running].filter(([process, { serving }]) => {
        return process.isAlive && serving.replica.protocolSince === since;
      });
      checker.checkLogMatching(members.map(([, { seen }]) => seen.core));
    }
  }

  #checkDurableIdentity(machine: Machine, id: MemberId): void {
    hold(this.#durableIdentity(machine)?.memberId === id, `S2: ${machine.name} reports an id that is not on its disk`);
  }

  #durableIdentity(machine: Machine): Identity | null {
    const file = machine.disk && durableFilesIn(machine.disk, '').find(({ name }) => name === 'identity');
    const identity = file && machine.build.decodeIdentity(file.bytes, 'identity');
    return identity?.ok === true ? identity.value : null;
  }

  #diskOf(id: MemberId): DurableView | null {
    const machine = this.#ids.get(id);
    // What the member acknowledged before its volume was lost still counts for the others.
    if (this.#lost.has(id)) return everything;
    if (!machine || this.#identities.get(machine) !== id) return null;
    return this.#world.isDamaged(machine) ? everything : machine.durableLog();
  }

  #turn(machine: Machine, serving: Serving, seen: Observed, [before, now]: readonly [CoreStatus, CoreStatus]): void {
    const isElected = now.role === 'leader' && (before.role !== 'leader' || before.term !== now.term);
    if (isElected) {
      this.counters.elections += 1;
      if (this.hasLeader(now.id)) this.counters.needlessElections += 1;
    }
    // The new end of the log may be longer than the old one.
    const termOfOldEnd = serving.replica.termAt(before.lastIndex);
    const isReplaced = serving.replica.protocol.isGapless && termOfOldEnd !== null && termOfOldEnd !== before.position.term;
    if (now.lastIndex < before.lastIndex || isReplaced) this.counters.truncations += 1;
    this.#periodOf(serving).checker.afterTurn(seen, (id) => this.#diskOf(id));
    this.#configurations.afterTurn(machine.name, serving.replica, before, now, this.committedIndex);
    if (isElected) this.checkLogs();
    if (isElected) {
      const { firstIndex, term } = now;
      this.asynchronous?.elected(term, { firstIndex, termAt: (index) => serving.replica.termAt(index) }, this.#world.nowMs());
    }
    if (isElected && now.configuration.index === 0) this.#bootstraps.formed(machine.name, now.configuration.members);
  }

  #checkBase(machine: Machine, { replica }: Serving, { firstIndex }: CoreStatus): void {
    const index = firstIndex - 1;
    const term = replica.termAt(index);
    if (term !== null)
      this.#configurations.checkBase(machine.name, { index, term, configuration: replica.configurationAt(index) });
  }

  /** Rule S16: a member must support the active feature level, which is raised only when all members support it. */
  #checkLevel(machine: Machine, { replica }: Serving): void {
    const { featureLevel } = replica.state;
    hold(
      featureLevel <= machine.build.FEATURE_LEVEL_MAX,
      `S16: ${machine.name} serves level ${featureLevel}, which its build does not support`,
    );
  }

  #installed(serving: Serving, seen: Observed, base: LogBase): void {
    this.counters.installedSnapshots += 1;
    this.#periodOf(serving).checker.installed(seen, base.index);
  }

  #applied(machine: Machine, serving: Serving, seen: Observed, entry: Entry): void {
    this.#periodOf(serving).checker.emitted(seen, entry);
    // A member that applies entries of earlier protocols again gives them another term.
    if (entry.index > serving.replica.protocolSince) {
      const { replica } = serving;
      this.#replay.applied(entry);
      this.asynchronous?.applied(entry, replica.termAt(entry.index - 1), replica.status.role === 'leader', this.#world.nowMs());
    }
    if (entry.kind !== 'command') return;
    const { state } = serving.replica;
    // A standby takes the time of the other site.
    if (!state.isStandby) this.#checkTime(serving, entry, state.timeMs);
    // Rule S15: the same entries must lead to the same state, at the same feature level.
    const key = `${entry.index}@${entry.term}/${state.featureLevel}`;
    const known = this.#stateHashes.get(key);
    if (!known) this.#stateHashes.set(key, { hash: state.stateHash, machine: machine.name });
    else hold(known.hash === state.stateHash, `S15: ${machine.name} and ${known.machine} differ after entry ${entry.index}`);
  }

  /** Log time must never decrease along the log, and must not be ahead of the clocks that are right. */
  #checkTime({ replica }: Serving, { index, term }: Entry, timeMs: number): void {
    for (let before = index - 1; before > Math.max(0, index - 8); before -= 1) {
      const earlier = this.#times.get(`${before}@${replica.termAt(before) ?? 0}`);
      if (earlier === undefined) continue;
      hold(timeMs >= earlier, `S13: log time decreases at entry ${index}`);
      break;
    }
    this.#times.set(`${index}@${term}`, timeMs);
    const aheadMs = timeMs - EPOCH_MS - this.#world.nowMs();
    hold(aheadMs <= this.#world.logTimeAheadMs, `S13: log time is ${aheadMs} ms ahead at entry ${index}`);
  }
}

/** A damaged disk is not checked: it counts as if it still had everything that was acknowledged. */
const everything: DurableView = {
  hardState: { term: 0, vote: null },
  lastIndex: 0,
  baseIndex: Number.MAX_SAFE_INTEGER,
  termAt: () => null,
};
