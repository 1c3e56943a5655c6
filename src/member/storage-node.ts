/**
 * The lifecycle of a storage node: its data folder, the running member once the cluster is known, and the status of both. A node
 * that cannot serve keeps running and reports the reason (rules S11, S12, S15, S16), so that users and the operator can see it.
 */
import type { BootstrapRequest, JoinRequest, RecoverRequest } from '../api/admin-calls.ts';
import type { Halt, NodeState } from '../api/node-status.ts';
import type { ZoneList } from '../api/zones.ts';
import { errorMessage } from '../base/error-message.ts';
import { present } from '../base/assert.ts';
import { FEATURE_LEVEL_MAX, NEW_CLUSTER_FEATURE_LEVEL } from '../base/build.ts';
import type { MemberId } from '../base/ids.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import { CURRENT_FOLDER, openDataFolder } from '../replication/log/data-folder.ts';
import type { DataFolder, MembershipRefusal } from '../replication/log/data-folder.ts';
import { isNoSpace } from '../replication/log/errno.ts';
import { untilSpace } from '../replication/log/until-space.ts';
import type { LogDamage } from '../replication/log/types.ts';
import { Subscriptions } from './channels/subscriptions.ts';
import { Admission } from './writes/admission.ts';
import { Freeze } from './writes/freeze.ts';
import { VotersWait } from './writes/voters-wait.ts';
import { WriteGaps } from './calls/write-gaps.ts';
import type { AdminRefusalReason } from './membership/admin-handler.ts';
import { RECOVER_LEADERLESS_MS, TICK_MS } from './settings/limits.ts';
import type { Log } from './status/log.ts';
import type { NodeConfig } from './settings/node-config.ts';
import { NodeService } from './calls/node-service.ts';
import { recordPoison, POISON_STARTS_MAX, readPoison } from './integrity/poison.ts';
import type { Poison } from './integrity/poison.ts';
import { readinessOf } from './status/readiness.ts';
import type { Readiness } from './status/readiness.ts';
import type { NodePorts } from './ports.ts';
import { canRepair, openMember } from './open-member.ts';
import { keepEvidence } from './integrity/evidence.ts';
import { describeDivergence } from './integrity/state-hashes.ts';
import type { Divergence } from './integrity/state-hashes.ts';
import type { Reopening, RunningMember, RunningMemberEvents } from './running-member.ts';
import type { Catalog } from '../storage/keyspace/catalog.ts';
import { MemoryBudget } from '../base/memory/budget.ts';
import { fenceReasonOf, fenceText } from '../replication/log/fence.ts';
import { discardData, repairPages } from './integrity/page-repair.ts';
import { OwnCatchUp } from './snapshots/catch-up.ts';
import { Capacity } from './volume/capacity.ts';
import { Damage } from './integrity/damage.ts';
import { Zones } from './zones.ts';

/** How long a shutdown waits for a new leader, and then for open calls. */
export const TRANSFER_MS_MAX = 5000;
export const DRAIN_MS_MAX = 5000;
/** The pause before each attempt to open the data on a full volume. */
const RESTART_MS = 1000;

const QUORUM_UNKNOWN =
  'this member is halted, so it cannot tell whether the other members still have a quorum; ' +
  'use `kubectl quorate recover`, or make sure that none of them has a leader and set "quorumIsLost" to true';

export interface StorageNodeParts {
  readonly config: NodeConfig;
  readonly catalog: Catalog;
  readonly ports: NodePorts;
  readonly dataFolder: DataFolder;
  /** Its size; by default, the member measures that later. */
  readonly volumeBytes?: number;
  readonly log: Log;
  /**
   * Called when the process must exit because nothing may be acknowledged any more (rule S10) or an entry cannot be applied (rule
   * S15).
   */
  readonly fatal: (reason: string) => void;
}

export class StorageNode {
  readonly config: NodeConfig;
  readonly catalog: Catalog;
  readonly ports: NodePorts;
  readonly startedAtMs: number;
  /** Kept while `#serving` is replaced: calls wait while the member reopens its data. */
  readonly admission: Admission;
  readonly memory: MemoryBudget;
  readonly capacity: Capacity;
  readonly writeGaps: WriteGaps;
  readonly ownCatchUp: OwnCatchUp;
  readonly subscriptions: Subscriptions;
  readonly spaceListeners = new Set<() => void>();
  readonly freeze = new Freeze();
  readonly votersWait = new VotersWait();
  readonly damage: Damage;
  readonly zones: Zones;
  readonly #log: Log;
  readonly #fatal: (reason: string) => void;
  #dataFolder: DataFolder;
  #serving: RunningMember | null = null;
  #halt: Halt | null = null;
  #stopping = false;
  #isExiting = false;
  #lacksSpace = false;
  /** Set when an operation on the data folder failed, so that its content is unknown and the process must exit. */
  #failed: Error | null = null;
  #poison: Poison | null = null;
  #divergence: string | null = null;
  #firstFeatureLevel = 0;
  /** The last queued operation. Operations that open, close or change the serving member run one at a time. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(parts: StorageNodeParts) {
    this.config = parts.config;
    this.catalog = parts.catalog;
    this.ports = parts.ports;
    this.#log = parts.log;
    this.#fatal = parts.fatal;
    this.#dataFolder = parts.dataFolder;
    const { requestsMax, requestBytesMax } = parts.config.limits;
    this.capacity = new Capacity(parts.config, parts.volumeBytes);
    this.capacity.watch(() => this.serving?.replica.state);
    this.capacity.followCrowding(() => this.serving?.volumeKeeper.crowded.limitBytes ?? Infinity);
    this.memory = new MemoryBudget(this.capacity.memoryShares, this.ports.clock);
    this.subscriptions = new Subscriptions(this.memory.cacheShareBytes, this.memory);
    this.ownCatchUp = new OwnCatchUp(this.ports.clock);
    this.damage = new Damage(this.ports.disk, parts.log);
    this.zones = new Zones(parts.config, this.ports.disk, parts.log);
    this.writeGaps = new WriteGaps(this.ports.clock);
    this.admission = new Admission(requestsMax, requestBytesMax, this.memory);
    this.startedAtMs = parts.ports.clock.wallMs();
  }

  get dataFolder(): DataFolder {
    return this.#dataFolder;
  }

  get serving(): RunningMember | null {
    return this.#serving;
  }

  /** The free space that objects have to leave. */
  get objectReserveBytes(): number {
    return Math.max(this.capacity.reserveBytes(this.#serving?.replica.state), this.#serving?.volume.reservedFreeBytes ?? 0);
  }

  /** Set once a divergence of the members' states was detected (rule S15). */
  get divergence(): string | null {
    return this.#divergence;
  }

  /** Why this member can't write at all; null if it can. */
  get stopReason(): string | null {
    return this.#serving?.space.stopReason ?? (this.#lacksSpace ? 'its volume has no room to open its data' : null);
  }

  get halt(): Halt | null {
    return this.#halt;
  }

  get state(): NodeState {
    if (this.#stopping) return 'stopping';
    if (this.#halt) return 'halted';
    if (!this.#serving) return this.#dataFolder.identity.membership ? 'joining' : 'awaiting-membership';
    const { id, configuration } = this.#serving.replica.status;
    return configuration.members.some((member) => member.id === id) ? 'member' : 'joining';
  }

  /** Opens the member if the data folder belongs to a cluster. A new folder waits for `found` or `join`. */
  async start(): Promise<void> {
    await this.#runExclusively(() => this.#load().catch((error: unknown) => this.#restartAfter(error)));
  }

  /**
   * After a lack of space, it does what a new process would do, until that succeeds. So it trusts only what is durable (rule S10), and
   * still answers probes. @throws all other errors
   */
  async #restartAfter(error: unknown): Promise<void> {
    if (!isNoSpace(error)) throw error;
    const { disk, random, clock } = this.ports;
    const restart = async (): Promise<void> => {
      await this.#closeForReplay();
      await new Promise<void>((resolve) => clock.schedule(RESTART_MS, resolve));
      if (this.#stopping) return;
      const opened = await openDataFolder(disk, random);
      if (!opened.ok) throw new Error(`${opened.reason.file}: ${opened.reason.message}`);
      this.#dataFolder = opened.value;
      await this.#dropAside(0);
      if (!this.#halt) await this.#load();
    };
    this.#onNoSpace(error);
    await untilSpace(restart, clock, 0, (next) => this.#onNoSpace(next)).catch((last: unknown) => this.#unlessNoSpace(last));
    this.#lacksSpace = false;
  }

  /** A folder that was set aside stays only while the volume has as much to spare as it takes (rule S3). */
  async #dropAside(spareBytes: number): Promise<void> {
    const { asideFolder, asideBytes } = this.#dataFolder;
    if (asideFolder === null || spareBytes > asideBytes) return;
    await this.#dataFolder.deleteAside().then(
      () =>
        this.#log.warn(
          { event: 'aside-deleted', asideFolder },
          'deleted an older data folder, because the volume needs the space',
        ),
      (error: unknown) =>
        this.#log.warn({ event: 'aside-kept', reason: errorMessage(error) }, 'failed to delete an older data folder'),
    );
  }

  /** Returns whether to wait for space. */
  #onNoSpace(error: unknown): boolean {
    if (!this.#lacksSpace)
      this.#log.error({ event: 'writes-stopped', reason: errorMessage(error) }, 'the volume is full; waiting for space');
    this.#lacksSpace = true;
    return !this.#stopping;
  }

  #unlessNoSpace(error: unknown): void {
    if (!isNoSpace(error)) throw error;
  }

  async #load(): Promise<void> {
    const poison = await readPoison(this.ports.disk, CURRENT_FOLDER);
    this.#poison = poison.ok ? poison.value : null;
    await this.freeze.load(this.ports.disk);
    const { fenced, membership, memberId } = this.#dataFolder.identity;
    this.#log.info(
      { event: 'data-folder-opened', memberId, name: this.config.name, clusterId: membership?.clusterId ?? null },
      'opened the data folder',
    );
    const announced = (membership && this.ports.announcedGeneration?.(membership.clusterId)) ?? 0;
    if (fenced !== null) {
      this.#halted(haltOf(fenceReasonOf(fenced), fenced));
    } else if (membership && membership.generation.number < announced) {
      await this.#fence('HigherGeneration', `this cluster has a newer generation: ${announced}`);
    } else if (this.#poison && this.#poison.starts >= POISON_STARTS_MAX) {
      const { index, starts, message } = this.#poison;
      const text = `entry ${index} could not be applied in ${starts} consecutive starts: ${message}`;
      this.#halted({ reason: 'PoisonEntry', message: text, needsReplacement: false });
    } else if (membership) await this.#open();
  }

  async bootstrap(request: BootstrapRequest): Promise<Result<null, MembershipRefusal>> {
    const members = request.members.map(({ id, name }) => ({ id, name, role: 'voter' as const }));
    const bootstrap = { epoch: request.epoch, configuration: { index: 0, members, removed: [] } };
    return this.#runExclusivelyOrExit(async () => {
      const accepted = await this.#dataFolder.bootstrap(request.clusterId, request.generation, bootstrap);
      if (!accepted.ok) return refuse(accepted.reason);
      this.#firstFeatureLevel = request.featureLevel ?? NEW_CLUSTER_FEATURE_LEVEL;
      await this.#dataFolder.beginWithProtocol(request.protocol ?? this.config.protocol);
      if (!this.#serving && !this.#halt) await this.#open();
      return succeed(null);
    });
  }

  async join(request: JoinRequest): Promise<Result<null, MembershipRefusal>> {
    return this.#runExclusivelyOrExit(async () => {
      await this.#stopIfOlder(request);
      const accepted = await this.#dataFolder.join(request.clusterId, request.generation);
      if (!accepted.ok) return refuse(accepted.reason);
      await this.#dataFolder.beginWithProtocol(request.protocol ?? this.config.protocol);
      if (!this.#serving && !this.#halt) await this.#open();
      if (request.leader) this.#serving?.membership.setKnownLeader(request.leader);
      return succeed(null);
    });
  }

  async setFrozen(isFrozen: boolean): Promise<void> {
    const { disk } = this.ports;
    await this.#runExclusively(() => (isFrozen ? this.freeze.begin(disk) : this.freeze.end(disk)));
    this.#serving?.commands.keepOrder();
    if (isFrozen) this.freeze.settle(this.#serving?.leader);
  }

  async awaitVoters(votersMin: number): Promise<void> {
    await this.#runExclusively(() => this.votersWait.set(this.ports.disk, votersMin));
    this.#serving?.commands.keepOrder();
  }

  /** They apply at once, also while the member takes minutes to open its data. */
  setZones(zones: ZoneList): void {
    this.zones.ofShard = zones;
    if (!this.#stopping) this.#begin(() => this.zones.save());
  }

  /** Whether this member is empty and has this ID. A restore gives it a new ID, so a request can succeed only once. */
  acceptsRestore(id: string): boolean {
    const { memberId, membership, fenced } = this.#dataFolder.identity;
    return memberId === id && membership === null && fenced === null;
  }

  /** Returns false, and changes nothing, unless `acceptsRestore`. @param install writes a new data folder */
  async restore(id: string, install: () => Promise<DataFolder>): Promise<boolean> {
    return this.#runExclusivelyOrExit(async () => {
      if (this.#stopping || !this.acceptsRestore(id)) return false;
      this.#dataFolder = await install();
      await this.#open();
      return true;
    });
  }

  /** A caller with the admin token reported a higher generation of our cluster (rule S5). */
  async #stopIfOlder({ clusterId, generation }: JoinRequest): Promise<void> {
    const { membership } = this.#dataFolder.identity;
    if (membership?.clusterId !== clusterId || generation.number <= membership.generation.number) return;
    await this.#fence('HigherGeneration', `this cluster has a newer generation: ${generation.number} (${generation.id})`);
  }

  /** Nothing replaces the data folder while `read` runs. */
  async inspect<Report>(read: () => Promise<Report>): Promise<Report> {
    return this.#runExclusively(read);
  }

  /**
   * Rule S5: someone decided that the quorum is permanently lost, and this member continues alone. If it is rejected, nothing has
   * changed.
   *
   * @param rewrite starts a new generation in the closed data folder
   */
  async recover<Recovered extends object>(
    request: RecoverRequest,
    rewrite: () => Promise<Result<Recovered, string>>,
  ): Promise<Result<Recovered, string>> {
    // There may be no leader only because an election is in progress.
    while (this.#isAwaitingLeader) await new Promise<void>((resolve) => this.ports.clock.schedule(TICK_MS, resolve));
    return this.#runExclusivelyOrExit(async () => {
      if (this.#stopping) return refuse('this member is stopping');
      const leader = this.#serving?.replica.status.leader ?? null;
      if (leader !== null) return refuse(`there is still a quorum: ${leader.name} is the leader`);
      if (this.#halt?.reason === 'HigherGeneration')
        return refuse(`${this.#halt.message}; start the member that was recovered then, because it has the newer writes`);
      if (!this.#serving && request.quorumIsLost !== true) return refuse(QUORUM_UNKNOWN);
      await this.#close();
      const { disk, random } = this.ports;
      const recovered = await rewrite();
      if (recovered.ok) {
        const opened = await openDataFolder(disk, random);
        this.#dataFolder = present(opened.ok ? opened.value : null, 'the folder has just been written');
        [this.#halt, this.#divergence, this.#poison] = [null, null, null];
        this.#log.warn(
          { event: 'recovered', ...recovered.value },
          'recovered: this member is now the only member of the cluster',
        );
      }
      if (this.#halt === null) await this.#open();
      return recovered;
    });
  }

  get #isAwaitingLeader(): boolean {
    const serving = this.#serving;
    if (!serving || this.#stopping) return false;
    return serving.replica.status.leader === null && serving.leaderlessMs < RECOVER_LEADERLESS_MS;
  }

  /** Rule S16: allowed only if every member of the latest configuration supports the level. */
  async raiseFeatureLevel(
    level: number,
  ): Promise<Result<null, AdminRefusalReason | 'feature-level-unsupported' | 'feature-level-skipped'>> {
    const serving = this.#serving;
    if (serving?.replica.status.role !== 'leader') return refuse('not-leader');
    const { state, status, network } = serving.replica;
    if (level <= state.featureLevel) return succeed(null);
    if (level !== state.featureLevel + 1) return refuse('feature-level-skipped');
    const supports = (id: MemberId): boolean => {
      const max = id === status.id ? FEATURE_LEVEL_MAX : network.supportedLevels(id)?.max;
      return max !== undefined && max >= level;
    };
    if (!status.configuration.members.every((member) => supports(member.id))) return refuse('feature-level-unsupported');
    return new Promise((resolve) => {
      serving.commands.proposeOperation({ type: 'raise-feature-level', level }, (outcome) => {
        // A standby replies with an error, because it gets its level from the primary (rule S28).
        if (outcome.type === 'replied')
          resolve(outcome.reply.type === 'error' ? refuse('feature-level-unsupported') : succeed(null));
        else resolve(refuse(outcome.type === 'unknown' ? 'unknown' : 'not-leader'));
      });
    });
  }

  readiness(): Readiness {
    return readinessOf(this);
  }

  /**
   * The first step of a shutdown: reports the node as not ready, and transfers leadership if another voter can take over. Never
   * throws.
   */
  async prepareStop(): Promise<void> {
    this.#stopping = true;
    const serving = this.#serving;
    if (!serving) return;
    const { status } = serving.replica;
    const others = status.configuration.members.some((member) => member.role === 'voter' && member.id !== status.id);
    if (status.role !== 'leader' || !others) return;
    const timeout = new Promise<null>((resolve) => this.ports.clock.schedule(TRANSFER_MS_MAX, () => resolve(null)));
    const result = await Promise.race([serving.admin.transferLeadership(null), timeout]);
    this.#log.info(
      { event: 'leadership-handed-over', handedOver: result?.ok ?? false },
      'tried to transfer leadership before stopping',
    );
  }

  /** Waits for open calls and closes the log. Call `prepareStop` first. */
  async stop(): Promise<void> {
    this.#stopping = true;
    await this.#serving?.drain(DRAIN_MS_MAX);
    await this.#runExclusively(async () => this.#close());
  }

  async #open(reopening?: Reopening): Promise<void> {
    const { membership } = this.#dataFolder.identity;
    if (!membership) return;
    await this.#dataFolder.beginWithProtocol(this.config.protocol);
    await this.votersWait.load(this.ports.disk);
    // The data folder may be a new one.
    await this.zones.save();
    const { identity } = this.#dataFolder;
    const { config, ports, admission, subscriptions, spaceListeners, freeze, catalog, ownCatchUp, capacity } = this;
    const isStopping = (): boolean => this.#stopping;
    const failed = (error: Error): void => this.#events().pagesFailed(error);
    const { damage } = this;
    const repairParts = { config, catalog, damage, identity, membership, ports, ownCatchUp, log: this.#log, isStopping, failed };
    const isRepaired = await repairPages(repairParts, damage.isRepairing);
    if (isRepaired) await damage.clear();
    else if (damage.isRepairing) damage.failedAtMs = ports.clock.monotonicMs();
    damage.isRepairing = false;
    // Without its data, the log would count as damaged.
    if (!isRepaired && isStopping()) return;
    const target = new NodeService(this, 0);
    const clients = { admission, memory: this.memory, capacity, subscriptions, spaceListeners, freeze, ownCatchUp, target };
    const parts = {
      config,
      catalog: this.catalog,
      membership,
      folder: CURRENT_FOLDER,
      ports,
      ...clients,
      log: this.#log,
      firstFeatureLevel: this.#firstFeatureLevel,
      damage,
      hasDiverged: () => this.#divergence !== null,
      zones: this.zones,
      votersWait: this.votersWait,
      makeRoom: (spareBytes: number) => this.#dropAside(spareBytes),
      overflow: reopening?.overflow ?? null,
    };
    let opened = await openMember({ ...parts, identity, events: this.#events() });
    if (!opened.ok && canRepair(opened.reason)) {
      // Save this before the damaged part is overwritten, so that the next start still knows that acknowledged entries were lost
      // (rule S11).
      await this.#dataFolder.recordLoss(opened.reason.damage.newestTerm);
      opened = await openMember({ ...parts, identity: this.#dataFolder.identity, events: this.#events() });
    }
    if (!opened.ok) {
      await this.#damaged(opened.reason.damage);
      return;
    }
    this.#serving = opened.value;
    const { lastIndex, term } = opened.value.replica.status;
    this.#log.info({ event: 'log-opened', lastIndex, term, appliedIndex: opened.value.replica.appliedIndex }, 'opened the log');
  }

  async #damaged(damage: LogDamage): Promise<void> {
    const message = `${damage.file} at byte ${damage.offset}: ${damage.message}`;
    switch (damage.type) {
      case 'unknown-format':
        this.#halted({ reason: 'UnknownFormat', message, needsReplacement: false });
        return;
      case 'foreign':
        this.#halted({ reason: 'ForeignFolder', message, needsReplacement: false });
        return;
      case 'corrupt':
      case 'gap':
        // The damage may hide our newest vote, so this id must never vote again, whatever the next start finds (rule S11).
        await this.#dataFolder.fence(fenceText('LogCorrupt', message));
        this.#halted({ reason: 'LogCorrupt', message, needsReplacement: true });
        return;
    }
  }

  #halted(halt: Halt): void {
    this.#halt = halt;
    this.#log.error({ event: 'halted', reason: halt.reason, message: halt.message }, 'member halted');
  }

  async #close(): Promise<void> {
    const serving = this.#serving;
    this.#serving = null;
    await serving?.stop();
  }

  /** The entries that are applied again publish nothing. */
  async #closeForReplay(serving = this.#serving): Promise<void> {
    this.#serving = null;
    if (!serving) return;
    this.subscriptions.publishedThrough = Math.max(this.subscriptions.publishedThrough, serving.replica.appliedIndex);
    await serving.stop();
  }

  #events(): RunningMemberEvents {
    return {
      removed: (id, removedAt) => this.#begin(async () => this.#startOver(id, removedAt)),
      outdatedVolume: (message) => this.#begin(async () => this.#fence('OutdatedVolume', message)),
      higherGeneration: (message) => this.#begin(async () => this.#fence('HigherGeneration', message)),
      poisoned: (index, error) => this.#begin(async () => this.#onPoison(index, error)),
      diverged: (divergence) => this.#begin(async () => this.#onDivergence(divergence)),
      healed: () => this.#begin(async () => this.#onHealed()),
      protocolSwitched: async (choice) => this.#dataFolder.switchProtocol(choice),
      rolledBack: () => this.#begin(async () => this.#reopen()),
      needsReopening: (discardsData) => {
        const serving = this.#serving;
        this.#begin(async () => (serving === this.#serving ? this.#reload(discardsData) : undefined));
      },
      needsOtherPages: (reopening) => this.#openPagesAgain(reopening),
      pagesFailed: (error) => (isNoSpace(error) ? this.#restartFor(error) : this.#exitFor(error)),
      logFailed: (error) =>
        isNoSpace(error) ? this.#restartFor(error) : this.#fatal(`failed to write the log: ${error.message}`),
    };
  }

  /**
   * Rule S3: a confirmed leader reported that this member was removed. Moves the old data folder aside and joins again under a
   * new id.
   */
  async #startOver(id: MemberId, removedAt: number): Promise<void> {
    const { identity } = this.#dataFolder;
    if (this.#stopping || !this.#serving || !identity.membership) return;
    // The report may arrive more than once. By then, the data folder may already have a new id.
    if (identity.memberId !== id) return;
    const { clusterId, generation } = identity.membership;
    this.#log.warn(
      { event: 'removed', memberId: identity.memberId, removedAt },
      'this member was removed from the cluster; moving its data folder aside',
    );
    const reserveBytes = this.#serving.volume.reservedFreeBytes;
    await this.#close();
    const outcome = await this.#dataFolder.setAside(reserveBytes);
    this.#dataFolder = outcome.fresh;
    await this.damage.clear();
    const { memberId } = outcome.fresh.identity;
    this.#log.info(
      { event: 'data-folder-replaced', memberId, asideFolder: outcome.asideFolder, oldBytes: outcome.oldBytes },
      'created a new data folder with a new ID',
    );
    await this.#dataFolder.join(clusterId, generation);
    if (identity.protocol) await this.#dataFolder.beginWithProtocol(identity.protocol);
    await this.#open();
  }

  /** Applies the log again, without the entries that a failover has discarded. */
  async #reopen(): Promise<void> {
    if (this.#stopping || !this.#serving) return;
    this.#log.warn({ event: 'rolled-back' }, 'a new leader lacks writes that were applied here; applying the log without them');
    const { appliedIndex } = this.#serving.replica;
    await this.#close();
    await this.#open();
    // The log on disk now ends where the histories diverge.
    this.subscriptions.publishedThrough = Math.min(appliedIndex, this.serving?.replica.status.lastIndex ?? 0);
  }

  /** The state may have half of a change, so nothing gets to see it any more (rule S32). */
  #openPagesAgain(reopening: Reopening): void {
    const serving = this.#serving;
    if (!serving) return;
    this.#serving = null;
    this.damage.isRepairing = reopening.needsCopy === true;
    this.#log.warn({ event: 'pages-reopening', reason: reopening.reason }, 'opening the data again');
    this.#begin(async () => {
      await serving.stop();
      await this.damage.save();
      if (!this.#stopping && !this.#halt) await this.#open(reopening);
      this.subscriptions.publishedThrough = Math.max(this.subscriptions.publishedThrough, serving.replica.appliedIndex);
      this.serving?.spaceChanges.installed();
    });
  }

  /** Starts from the data of another member, as after a restart. */
  async #reload(discardsData: boolean): Promise<void> {
    if (this.#stopping || !this.#serving) return;
    this.#log.info({ event: 'snapshot-reloading', discardsData }, 'opening the data again, to start from a copy');
    const { appliedIndex } = this.#serving.replica;
    await this.#close();
    if (discardsData) await discardData(this.ports.disk);
    // The report that the copy has ended can't reach a closed member.
    else this.ownCatchUp.onReport(null);
    await this.#open();
    // The log may have overtaken the snapshot during its transfer.
    this.subscriptions.publishedThrough = appliedIndex;
    this.serving?.spaceChanges.installed();
  }

  async #onHealed(): Promise<void> {
    await this.#dataFolder.recordRecovery();
    this.#log.info(
      { event: 'log-healed', memberId: this.#dataFolder.identity.memberId },
      'restored the entries that the damaged log had lost',
    );
  }

  /** Rule S15: a member in the minority stops serving. Without a majority, all members continue and report the divergence. */
  async #onDivergence(divergence: Divergence): Promise<void> {
    const message = describeDivergence(divergence);
    this.#divergence ??= message;
    this.#log.error({ event: 'state-differs', ...divergence }, 'members have different states');
    await keepEvidence(this.ports.disk, CURRENT_FOLDER, divergence).catch((error: unknown) => this.#unlessNoSpace(error));
    if (divergence.verdict === 'minority') await this.#fence('StateDiverged', message);
  }

  async #fence(reason: 'OutdatedVolume' | 'HigherGeneration' | 'StateDiverged', message: string): Promise<void> {
    if (this.#halt || this.#stopping) return;
    const halt = async (): Promise<void> => {
      if (!this.#halt) this.#halted(haltOf(reason, message));
      await this.#close();
    };
    // On a full volume, the member halts at once, and records that later.
    const record = (): Promise<void> =>
      this.#dataFolder.fence(fenceText(reason, message)).then(halt, async (error: unknown) => {
        if (isNoSpace(error)) await halt();
        throw error;
      });
    await untilSpace(record, this.ports.clock, RESTART_MS, () => !this.#stopping);
  }

  async #onPoison(index: number, error: unknown): Promise<void> {
    const message = errorMessage(error);
    const poison = await recordPoison(this.ports.disk, CURRENT_FOLDER, this.#poison, index, message);
    this.#fatal(`failed to apply entry ${index} (${poison.starts} consecutive starts): ${message}`);
  }

  /** The state may be half changed, so nothing gets to see it any more (rule S32). */
  #exitFor(error: Error): void {
    if (this.#isExiting) return;
    this.#isExiting = true;
    this.#serving = null;
    this.#fatal(`cannot use the pages: ${error.message}`);
  }

  /** Nothing to do if the member is being closed anyway. */
  #restartFor(error: Error): void {
    if (!this.#serving) return;
    const closed = Promise.allSettled([this.#closeForReplay()]);
    this.#begin(async () => {
      await closed;
      throw error;
    });
  }

  /** Starts an operation without waiting for it. */
  #begin(act: () => Promise<void>): void {
    // `#runExclusivelyOrExit` has already reported the error as fatal.
    this.#runExclusivelyOrExit(act).catch(() => null);
  }

  /**
   * After a failure here the content of the disk is unknown: the process exits, and the next start opens whatever is on disk
   * (rule S10). After a lack of space, this process does that.
   */
  async #runExclusivelyOrExit<Value>(act: () => Promise<Value>): Promise<Value> {
    return this.#runExclusively(async () => {
      // An earlier operation failed; do nothing more until the process exits.
      if (this.#failed !== null) throw this.#failed;
      try {
        return await act();
      } catch (error) {
        await this.#restartAfter(error).catch((failure: unknown) => {
          this.#failed = failure instanceof Error ? failure : new Error(String(failure));
          this.#fatal(`cannot use the data folder: ${this.#failed.message}`);
          throw this.#failed;
        });
        throw error;
      }
    });
  }

  async #runExclusively<Value>(act: () => Promise<Value>): Promise<Value> {
    const turn = this.#last.then(act);
    this.#last = turn.catch(() => null);
    return turn;
  }
}

/** A different state is evidence of a bug, so a person should examine the member before it is replaced. */
function haltOf(reason: Halt['reason'], message: string): Halt {
  return { reason, message, needsReplacement: reason !== 'StateDiverged' };
}
