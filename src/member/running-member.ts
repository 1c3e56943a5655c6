/**
 * A running member of a cluster with an open log: it connects the replica and its parts, the network and snapshots, and drives
 * them with a periodic tick. The storage node starts it once the cluster is known.
 */
import type { EntriesToRead, SnapshotToSend } from '../replication/consensus/core.ts';
import { FEATURE_LEVEL_MAX, FEATURE_LEVEL_MIN } from '../base/build.ts';
import type { MemberId } from '../base/ids.ts';
import type { WriteAheadLog, Identity, Membership } from '../replication/log/types.ts';
import type { PeerFrame } from '../replication/peers/frame.ts';
import type { PeerIdentity, RefusalCode } from '../replication/peers/handshake.ts';
import { AdminHandler } from './membership/admin-handler.ts';
import { FullHandover } from './membership/full-handover.ts';
import { ChannelPart } from './channels/channel-part.ts';
import { DeliveryWatch } from './channels/delivery-watch.ts';
import { SubscriberCounts } from './channels/subscriber-counts.ts';
import { BlockedPart } from './writes/blocked-part.ts';
import { CommandHandler } from './writes/command-handler.ts';
import { CommitTimes } from './writes/commit-times.ts';
import { HOLD_MS, TICK_MS } from './settings/limits.ts';
import { routeFrame } from './replica/frame-routes.ts';
import { MembershipWatch } from './membership/membership-watch.ts';
import { isOutdatedVolume } from './membership/peer-memories.ts';
import { ProtocolSwitch } from './membership/protocol-switch.ts';
import type { PeerAddress, PeerHandler, NodePorts } from './ports.ts';
import { CommitNotices } from './reads/commit-notices.ts';
import { LocalReads } from './reads/local-reads.ts';
import { ReadCounts } from './reads/read-counts.ts';
import { ReadHandler } from './reads/read-handler.ts';
import { shareUses } from './reads/shared-uses.ts';
import { WaitingReads } from './reads/waiting-reads.ts';
import { WaitHandler } from './membership/wait-handler.ts';
import { Replica } from './replica/replica.ts';
import { RequestNumbers } from './writes/request-numbers.ts';
import { Scrubber } from './integrity/scrubber.ts';
import { StateHashes } from './integrity/state-hashes.ts';
import { SnapshotReceiver } from './snapshots/receiver.ts';
import { SnapshotSaver } from './snapshots/save.ts';
import { CopySources } from './snapshots/sources.ts';
import type { Zones } from './zones.ts';
import { SnapshotTaker } from './snapshots/taker.ts';
import { LogTail } from './snapshots/log-tail.ts';
import { Relay } from './shards/relay.ts';
import { ShardPart } from './shards/shard-part.ts';
import { SpaceChanges } from './spaces/space-service.ts';
import type { ShardLink, ShardLinkEvents } from '../replication/peers/shard-link.ts';
import { StandbyScripts } from './calls/standby-scripts.ts';
import { Watchdog } from './replica/watchdog.ts';
import { Leader } from './writes/leader.ts';
import { WriteRate } from './writes/write-rate.ts';
import type { Subscriptions } from './channels/subscriptions.ts';
import type { CoreInForce } from './replica/core-host.ts';
import type { Divergence, StateHashEvents } from './integrity/state-hashes.ts';
import type { Log } from './status/log.ts';
import type { CreateCore, ProtocolEvents } from './membership/protocol-switch.ts';
import type { NodeConfig } from './settings/node-config.ts';
import type { ReplicaParts } from './replica/replica.ts';
import type { LocalNode } from './shards/local-node.ts';
import type { Admission } from './writes/admission.ts';
import type { Freeze } from './writes/freeze.ts';
import type { VotersWait } from './writes/voters-wait.ts';
import type { Catalog } from '../storage/keyspace/catalog.ts';
import { EvictionSettings } from '../storage/keyspace/eviction/settings.ts';
import { CHANGES_CHECK_MS, ChangeSource } from './channels/key-changes.ts';
import type { FrameTargets } from './replica/frame-routes.ts';
import type { MemoryBudget } from '../base/memory/budget.ts';
import { MemoryKeeper } from './memory/memory-keeper.ts';
import type { SavedStates } from '../replication/log/saved-states.ts';
import { PageDamagedError, PagesUnwritableError } from '../storage/pages/page-file.ts';
import type { MemberPages } from './cache/member-pages.ts';
import { PageKeeper } from './cache/page-keeper.ts';
import { Checkpointer } from './snapshots/checkpointer.ts';
import { CatchUp } from './snapshots/catch-up.ts';
import type { OwnCatchUp } from './snapshots/catch-up.ts';
import { LogKeeper } from './snapshots/log-keeper.ts';
import { SnapshotInstaller } from './snapshots/installer.ts';
import type { Capacity } from './volume/capacity.ts';
import { VolumeAccount } from './volume/account.ts';
import { PeerVolumes } from './volume/peer-volumes.ts';
import type { Space } from './volume/space.ts';
import { Tidier } from './volume/tidier.ts';
import { VolumeKeeper } from './volume/volume-keeper.ts';
import type { Overflow } from './volume/volume-keeper.ts';
import { UNCLAIMED_SECONDS_MIN } from '../storage/pages/leases.ts';
import { ContentCheck } from './integrity/content-check.ts';
import { DamageKeeper } from './integrity/damage-keeper.ts';
import { DigestVotes } from './integrity/digest-votes.ts';
import { RangeWalker } from './integrity/range-walker.ts';
import type { Damage } from './integrity/damage.ts';
import { EXCERPT_ROOM_BYTES_MIN, ExcerptFetch } from './integrity/excerpt-fetch.ts';
import { ExcerptSource } from './integrity/excerpt-source.ts';
import { RangeRepair } from './integrity/range-repair.ts';
import { GiveUp } from './integrity/give-up.ts';
import { deflateOf } from './ports.ts';
import { Cooler } from './volume/cooler.ts';

export interface Reopening {
  readonly reason: string;
  /** Whether another member has to send the pages. Otherwise they come from the checkpoint and the log. */
  readonly needsCopy?: boolean;
  readonly overflow?: Overflow;
}

/** Events that the storage node must handle immediately. */
export interface RunningMemberEvents extends ProtocolEvents {
  /** A confirmed leader reports that this id was removed (rule S3). May be called more than once. */
  removed(id: MemberId, removedAt: number): void;
  outdatedVolume(message: string): void;
  higherGeneration(message: string): void;
  poisoned(index: number, error: unknown): void;
  /** The states of members differ (rule S15). */
  diverged(divergence: Divergence): void;
  /** The entries that a damaged disk had lost are on disk again (rule S11). */
  healed(): void;
  /** A failover discarded entries that this member had applied. It must be opened again, to apply its log without them. */
  rolledBack(): void;
  /** It must be opened again, to start from a snapshot. If that has yet to arrive, its data must make room first. */
  needsReopening(discardsData: boolean): void;
  /** It has stopped, and its pages must be opened again (rule S32). */
  needsOtherPages(reopening: Reopening): void;
  /** The pages can't be synced or written, so the member must open them again or exit (rules S10, S32). */
  pagesFailed(error: Error): void;
}

export interface RunningMemberParts {
  readonly config: NodeConfig;
  readonly catalog: Catalog;
  readonly identity: Identity;
  readonly membership: Membership;
  readonly folder: string;
  readonly ports: NodePorts;
  readonly admission: Admission;
  readonly memory: MemoryBudget;
  readonly freeze: Freeze;
  readonly votersWait: VotersWait;
  /** Frees what else is on the volume, if it has only this much to spare. It never rejects. */
  readonly makeRoom: (spareBytes: number) => Promise<void>;
  readonly ownCatchUp: OwnCatchUp;
  readonly capacity: Capacity;
  readonly subscriptions: Subscriptions;
  readonly spaceListeners: ReadonlySet<() => void>;
  readonly target: LocalNode;
  /** The level that a new cluster starts with, if this process has helped to create it; otherwise 0 (rule S16). */
  readonly firstFeatureLevel: number;
  readonly damage: Damage;
  /** Whether its content has differed from that of others, although no majority has outvoted it. */
  readonly hasDiverged: () => boolean;
  readonly zones: Zones;
  /** Why the data is being opened again, if that is the reason. */
  readonly overflow: Overflow | null;
  readonly log: Log;
  readonly events: RunningMemberEvents;
}

/** The result of opening the log and the newest snapshot (open-member.ts). */
interface OpenedParts {
  readonly inForce: CoreInForce;
  readonly createCore: CreateCore;
  readonly state: ReplicaParts['state'];
  readonly log: WriteAheadLog;
  readonly saved: SavedStates;
  readonly pages: MemberPages;
  readonly appliedIndex: number;
  readonly peerMemory: ReplicaParts['peerMemory'];
}

export class RunningMember implements PeerHandler {
  readonly replica: Replica;
  readonly leader: Leader;
  readonly watchdog: Watchdog;
  readonly commands: CommandHandler;
  readonly commitTimes: CommitTimes;
  readonly blocked: BlockedPart;
  readonly channels: ChannelPart;
  readonly reads: ReadHandler;
  readonly readCounts = new ReadCounts();
  readonly waitingReads: WaitingReads;
  readonly replicas: WaitHandler;
  readonly admin: AdminHandler;
  readonly shards: ShardPart;
  readonly membership: MembershipWatch;
  readonly saver: SnapshotSaver;
  readonly tail: LogTail;
  readonly catchUp: CatchUp;
  readonly volume: VolumeAccount;
  readonly volumeKeeper: VolumeKeeper;
  readonly space: Space;
  readonly writeRate: WriteRate;
  readonly scrubber: Scrubber;
  readonly giveUp: GiveUp;
  readonly excerptFetch: ExcerptFetch;
  readonly #rangeRepair: RangeRepair;
  readonly #excerptSource: ExcerptSource;
  readonly check: ContentCheck;
  readonly damageKeeper: DamageKeeper;
  readonly memory: MemoryKeeper;
  readonly pageKeeper: PageKeeper;
  readonly cooler: Cooler;
  readonly spaceChanges: SpaceChanges;
  /** Number of rejected peer connections since the start. */
  peerRefusals = 0;
  readonly #parts: RunningMemberParts;
  readonly #log: WriteAheadLog;
  readonly #pages: MemberPages;
  readonly #localReads: LocalReads;
  readonly #hashes: StateHashes;
  readonly #subscribers: SubscriberCounts;
  readonly #delivery: DeliveryWatch;
  readonly #changes: ChangeSource;
  readonly #scripts: StandbyScripts;
  readonly #copies: CopySources;
  readonly #receiver: SnapshotReceiver;
  readonly #taker: SnapshotTaker;
  readonly #logKeeper: LogKeeper;
  readonly #peerVolumes: PeerVolumes;
  readonly #tidier: Tidier;
  readonly #fullHandover: FullHandover;
  readonly #frameTargets: FrameTargets;
  readonly protocolSwitch: ProtocolSwitch;
  #ticks = 0;
  #cancelTick: () => void = () => undefined;
  #leaderSeenAtMs: number;
  #electionsStarted = 0;
  #leadershipsWon = 0;
  #healed = false;
  /** The last index of the log when it was complete again. */
  #repairedIndex: number | null = null;
  #replayed = false;
  #stopped = false;

  constructor(parts: RunningMemberParts, opened: OpenedParts) {
    const { clock } = parts.ports;
    const { limits } = parts.config;
    this.#parts = parts;
    this.#log = opened.log;
    this.#pages = opened.pages;
    const { saved, pages } = opened;
    this.#leaderSeenAtMs = clock.monotonicMs();
    const replicaEvents = {
      roleChanged: () => this.#onRoleChanged(),
      configurationChanged: () => this.#keepConnections(),
      poisoned: (index: number, error: unknown) => parts.events.poisoned(index, error),
      featureLevelRaised: (level: number) => parts.log.info({ event: 'feature-level-raised', level }, 'feature level raised'),
      pagesFailed: (error: Error, index: number | null) => this.#onPagesFailed(error, index),
      rolledBack: () => parts.events.rolledBack(),
      snapshotWanted: (wanted: SnapshotToSend) => void this.#copies.send(wanted),
      entriesWanted: (wanted: EntriesToRead) => void this.#logKeeper.read(wanted),
      otherProtocol: (from: PeerAddress, since: number, asks: boolean) => this.protocolSwitch.onOtherProtocol(from, since, asks),
      frame: (from: PeerAddress, frame: PeerFrame) => routeFrame(this.#frameTargets, from, frame),
    };

    this.replica = new Replica({ ...opened, clock, limits, events: replicaEvents });
    const numbers = new RequestNumbers(parts.ports.random.split());
    this.watchdog = new Watchdog(this.replica, clock, limits.scriptMsMax, parts.memory);
    this.watchdog.whileBlocked = parts.ports.whileBlocked;
    this.#adopt(opened.state);
    const [{ replica }, { memory }, { segmentBytes }] = [this, parts, limits];
    const checkpointer = new Checkpointer(replica);
    const writers = { checkpointer, pages, random: parts.ports.random, sentIndexes: () => this.#copies.indexes };
    this.tail = new LogTail({ replica, kept: opened.log.kept, bytesMax: limits.trailingBytesMax, clock, log: parts.log });
    const beforeSave = (index: number): Promise<void> => this.tail.saveThrough(index);
    this.#taker = new SnapshotTaker({ replica, ...writers, beforeSave, log: opened.log, limits, memory, report: parts.log });
    this.volume = new VolumeAccount({
      disk: parts.ports.disk,
      replica,
      pages,
      log: opened.log,
      segmentBytes,
    });
    this.#peerVolumes = new PeerVolumes(replica, this.volume);
    this.space = this.volumeKeeper = new VolumeKeeper({
      ...{ replica, account: this.volume, peers: this.#peerVolumes, taker: this.#taker, log: opened.log, segmentBytes },
      ...{ overflow: parts.overflow, capacity: parts.capacity, makeRoom: parts.makeRoom, clock },
      report: parts.log,
      endCopies: () => this.#endCopies(),
      mayChange: () => this.cooler.mayChange(),
    });
    const sources = () => [this.memory, this.cooler, this.catchUp];
    this.writeRate = new WriteRate({ sources, claims: memory.claims, clock, log: parts.log });
    this.admin = new AdminHandler(this.replica, numbers);
    const { damage } = parts;
    const walker = new RangeWalker({
      ...{ replica, clock, holders: memory.holders, bytesPerSecond: limits.scrubBytesPerSecond },
      onGap: (gap) => damage.onGap(gap),
    });
    this.damageKeeper = new DamageKeeper({
      ...{ replica, damage, pages, admin: this.admin, walker, clock, backlogBytesMax: limits.logMemoryBytesMax / 2 },
      isCatchingUp: () => this.needsSnapshot || parts.ownCatchUp.progress !== null || replica.status.healing,
      save: () => void this.#taker.takeNew(),
      reopen: (source) => {
        replica.stop();
        parts.events.needsOtherPages({ reason: damage.text ?? '', needsCopy: source === 'copy' });
      },
    });
    replica.mayApply = () => !this.damageKeeper.isStopped && this.volumeKeeper.mayApply();
    const eviction = parts.config.eviction ? new EvictionSettings(parts.config.eviction) : EvictionSettings.none;
    const leaderParts = {
      ...parts,
      replica: this.replica,
      numbers,
      limits,
      eviction,
      watchdog: this.watchdog,
      space: this.space,
      borrowCache: () => this.memory.borrowCache(),
      damageKeeper: this.damageKeeper,
      readCounts: this.readCounts,
    };
    this.leader = new Leader(leaderParts);
    this.#tidier = new Tidier({
      replica,
      leader: this.leader,
      account: this.volume,
      keeper: this.volumeKeeper,
      clock,
      log: parts.log,
    });
    this.cooler = new Cooler({
      replica,
      leader: this.leader,
      account: this.volume,
      keeper: this.volumeKeeper,
      ports: parts.ports,
    });
    this.commands = new CommandHandler(this.leader, leaderParts, parts.firstFeatureLevel);
    this.commitTimes = new CommitTimes(clock);
    this.blocked = new BlockedPart(this.replica, this.commands, parts.ports.random.split());
    this.leader.probes.confirmOwn = (waiters, done) => this.blocked.confirm(waiters, done);
    this.#localReads = new LocalReads(replica, clock, parts.config.reads === 'Lease');
    this.reads = new ReadHandler(this.leader, leaderParts, this.commands, this.#localReads);
    this.waitingReads = new WaitingReads(this.replica, this.leader, this.reads, clock, parts.memory);
    this.#fullHandover = new FullHandover(this.replica, this.admin, clock);
    this.replicas = new WaitHandler(this.replica, numbers, clock);
    this.channels = new ChannelPart(this.replica, numbers, clock, parts.subscriptions, this.watchdog);
    const relay = new Relay(parts.target);
    this.#delivery = new DeliveryWatch({ ...parts, replica, numbers, clock, relay, shard: parts.config.shard });
    this.#subscribers = new SubscriberCounts(this.replica, numbers, parts.subscriptions, this.watchdog);
    const { commands, waitingReads } = this;
    this.shards = new ShardPart({ ...parts, replica, commands, waitingReads, random: parts.ports.random });
    this.#changes = new ChangeSource(replica, this.reads, parts.subscriptions.keyChanges);
    this.#scripts = new StandbyScripts(replica);
    this.replica.register(this.#scripts, this.shards, this.#changes, this.#delivery);
    // In this order, so that the blocked commands of departed clients are removed before writes are proposed.
    this.replica.register(this.blocked, this.channels, this.commands, commands.forwarder, this.leader, this.commitTimes);
    this.replica.register(this.reads, this.waitingReads, this.replicas, this.admin, this.#subscribers);
    this.replica.register(new CommitNotices(this.replica, this.reads.streamReaders));
    const differences: StateHashEvents = {
      diverged: (divergence) => parts.events.diverged(divergence),
      otherDiffers: (id, index) => {
        this.#copies.suspect(id);
        parts.log.error({ event: 'state-differs', id, index }, 'the data of another member differs from the majority');
      },
    };
    this.#hashes = new StateHashes(replica, differences);
    const votes = new DigestVotes(replica, clock, differences);
    const repairing = {
      ...{ replica, leader: this.leader, damage, damageKeeper: this.damageKeeper, holders: memory.holders, numbers, clock },
      log: parts.log,
      save: () => this.#taker.takeNew(),
      roomBytes: () => Math.max(EXCERPT_ROOM_BYTES_MIN, this.space.roomFor('received-pages')),
    };
    const excerptFetch = (this.excerptFetch = new ExcerptFetch(repairing));
    this.#excerptSource = new ExcerptSource(repairing);
    this.#rangeRepair = new RangeRepair({ ...repairing, fetch: excerptFetch });
    this.giveUp = new GiveUp({ ...repairing, fetch: excerptFetch, repair: this.#rangeRepair });
    this.check = new ContentCheck({
      save: () => {
        if (this.volume.replacedBytes > 0) this.volumeKeeper.save();
      },
      replica,
      commands,
      walker,
      votes,
      freeze: parts.freeze,
      disk: parts.ports.disk,
      clock,
      log: parts.log,
    });
    this.replica.register(this.#hashes, this.check);
    this.membership = new MembershipWatch(this.replica, this.admin, (id, removedAt) => parts.events.removed(id, removedAt));
    this.#copies = new CopySources({
      ...{ replica, clock, space: this.space, zones: parts.zones, log: parts.log, bytesPerSecond: limits.snapshotBytesPerSecond },
      open: (indexMin, isPages) => (isPages ? this.#taker.openPages(indexMin) : this.#taker.open(indexMin)),
      isDamaged: () => damage.isKnown,
      isSuspect: parts.hasDiverged,
    });
    this.#receiver = new SnapshotReceiver({
      accept: (offer) => installer.accept(offer),
      clock,
      reply: (to, receipt) => replica.network.send(to, 'control', receipt),
      received: (copy, from, leaderTerm) => installer.install(copy, from, leaderTerm),
      log: parts.log,
    });
    this.pageKeeper = new PageKeeper({
      ...{ replica, store: pages.store, clock, memory, limits, watchdog: this.watchdog },
      log: parts.log,
      damaged: (error) => damage.onPage(error),
    });
    const isLimited = Boolean(parts.config.memoryLimitBytes);
    this.memory = new MemoryKeeper({
      ...{ replica, budget: memory, clock, taker: this.#taker, isLimited },
      resizeCache: () => this.pageKeeper.resizeCache(),
      hasPausedWrite: () => this.leader.hasPausedScript,
    });
    this.saver = new SnapshotSaver({
      replica: this.replica,
      admin: this.admin,
      clock,
      membership: parts.membership,
      name: parts.config.name,
      taker: this.#taker,
    });
    this.scrubber = new Scrubber({
      disk: parts.ports.disk,
      log: opened.log,
      saved,
      clock,
      bytesPerSecond: limits.scrubBytesPerSecond,
      report: parts.log,
      replace: () => this.#taker.takeNew(),
      damage,
    });
    this.replica.register(checkpointer, this.#taker, this.tail, this.memory);
    this.protocolSwitch = new ProtocolSwitch({
      ...{ replica: this.replica, clock, createCore: opened.createCore, events: parts.events, report: parts.log },
      sendSnapshot: (wanted) => void this.#copies.send(wanted),
      switched: () => {
        this.leader.onProtocolSwitched();
        this.commands.forwarder.onProtocolSwitched();
        this.admin.abandon('switching-protocol');
        // After a snapshot, nothing that the old protocol wrote is needed any more.
        void this.#taker.takeNew();
      },
    });
    this.replica.register(this.protocolSwitch);
    const { reads, replicas, membership, channels, watchdog } = this;
    const internal = { hashes: this.#hashes, receiver: this.#receiver, copies: this.#copies, subscribers: this.#subscribers };
    const others = {
      blocked: this.blocked,
      probes: this.leader.probes,
      memory: this.memory,
      writeRate: this.writeRate,
      volumes: this.#peerVolumes,
      damageKeeper: this.damageKeeper,
      votes,
      excerptSource: this.#excerptSource,
      excerptFetch,
      scripts: this.#scripts,
      ownCatchUp: parts.ownCatchUp,
    };
    this.#frameTargets = { replica, commands, reads, replicas, membership, channels, watchdog, ...others, ...internal };
    this.spaceChanges = new SpaceChanges(this.replica, parts.spaceListeners);
    this.replica.register(this.spaceChanges);
    const copying = { replica, copies: this.#copies, space: this.space, limits, log: parts.log };
    this.#logKeeper = new LogKeeper({ ...copying, kept: opened.log.kept });
    this.catchUp = new CatchUp({ ...copying, keeper: this.#logKeeper });
    this.replica.register(this.catchUp);
    const installer = new SnapshotInstaller({
      ...{ ...copying, pages, disk: parts.ports.disk, catalog: parts.catalog, clock, taker: this.#taker },
      segmentBytes,
      roomBytes: () => this.space.roomFor('received-pages'),
      deflate: deflateOf(parts.ports),
      adopt: (state) => this.#adopt(state),
      needsReopening: (discardsData) => parts.events.needsReopening(discardsData),
    });
  }

  async start(): Promise<void> {
    await this.volume.measure();
    await this.check.start();
    await this.#parts.damage.onOpened(this.replica.state, this.#pages.checkpointPin !== null);
    const network = await this.#parts.ports.openNetwork(this);
    this.replica.start(this.#log, network);
    this.#keepConnections();
    this.#scheduleTick();
  }

  /** Milliseconds since this member last had a leader; 0 while it has one. */
  get leaderlessMs(): number {
    return this.replica.status.leader ? 0 : this.#parts.ports.clock.monotonicMs() - this.#leaderSeenAtMs;
  }

  /** Progress of applying the log after a start; null once everything committed before the start is applied. */
  get replay(): { readonly appliedIndex: number; readonly commitIndex: number } | null {
    const { appliedIndex, status } = this.replica;
    return this.#replayed || appliedIndex >= status.commitIndex ? null : { appliedIndex, commitIndex: status.commitIndex };
  }

  /** Whether its cache is still filling after a start, and a leader elsewhere can serve the clients meanwhile. */
  get isWarming(): boolean {
    return this.replica.status.role === 'follower' && this.#pages.isWarmingAt(this.#parts.ports.clock.monotonicMs());
  }

  get needsSnapshot(): boolean {
    return this.#receiver.isNeeded;
  }

  /** Whether this member has just started and can't answer yet. Without a leader, it soon says no, so that clients get errors. */
  get isLoading(): boolean {
    if (this.replica.status.leader) return this.replay !== null || !this.hasState;
    return !this.#replayed && this.leaderlessMs < HOLD_MS;
  }

  /** Before its first entry, a member may not even know the others, so it would acknowledge messages that nobody gets (rule S36). */
  get hasState(): boolean {
    return this.replica.appliedIndex > 0;
  }

  /** Whether it has a lease now, as the leader or from the leader. */
  get holdsLease(): boolean {
    const { replica } = this;
    return this.#parts.config.reads === 'Lease' && replica.protocol.isAsynchronous !== true && replica.localReadIndex !== null;
  }

  get electionsStarted(): number {
    return this.#electionsStarted;
  }

  get leadershipsWon(): number {
    return this.#leadershipsWon;
  }

  get coldSegments(): WriteAheadLog['coldSegments'] {
    return this.#log.coldSegments;
  }

  get logDiskBytes(): number {
    return this.#log.diskBytes;
  }

  get logBatches(): number {
    return this.#log.batches;
  }

  get logSyncs(): WriteAheadLog['syncs'] {
    return this.#log.syncs;
  }

  /** Takes a checkpoint now, regardless of the size of the log. */
  async takeSnapshot(): Promise<void> {
    await this.#taker.take();
  }

  /** Call this before a planned stop. Without a quorum, the checkpoint may never be committed, so it waits for at most `graceMs`. */
  saveForRestart(graceMs: number): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.#parts.ports.clock.schedule(graceMs, resolve);
      void this.#taker.takeIfWorthwhile().then(cancel).then(resolve);
    });
  }

  /** Takes a checkpoint unless the newest one has this index. False if that fails. */
  saveThrough(index: number): Promise<boolean> {
    return this.#taker.saveThrough(index);
  }

  identity(): PeerIdentity {
    const { identity, membership, config } = this.#parts;
    return {
      clusterId: membership.clusterId,
      generation: membership.generation,
      id: identity.memberId,
      name: config.name,
      featureLevelMin: FEATURE_LEVEL_MIN,
      featureLevelMax: FEATURE_LEVEL_MAX,
      featureLevel: this.replica.state.featureLevel,
    };
  }

  remembered(id: MemberId): ReturnType<PeerHandler['remembered']> {
    return this.replica.memories.of(id);
  }

  /** Rule S12: before any other frame, a peer sends what it remembers of our disk. */
  onAcknowledgedPosition(from: PeerAddress, remembered: ReturnType<PeerHandler['remembered']>): void {
    if (!remembered || this.#stopped) return;
    const { termAtStart } = this.replica;
    const { term, position: own, healing } = this.replica.status;
    // Entries known to be lost to damage do not indicate an older disk (rule S11); an older term still does.
    const last = healing ? remembered.position : own;
    if (!isOutdatedVolume({ term, termAtStart, last }, remembered)) return;
    const { position } = remembered;
    this.#parts.events.outdatedVolume(
      `this disk is outdated: in term ${remembered.term}, ${from.name} recorded that this member had synced entry ${position.index} (term ${position.term}), ` +
        `but the disk ends at entry ${own.index} (term ${own.term}), and its current term is ${term}`,
    );
  }

  onFrame(from: PeerAddress, frame: PeerFrame, sentAtMs: number): void {
    if (this.#stopped) return;
    this.replica.onFrame(from, frame, sentAtMs);
  }

  onUnreachable(id: MemberId): void {
    this.replica.onUnreachable(id);
    this.commands.forwarder.onUnreachable(id);
    this.leader.probes.onUnreachable(id);
    this.channels.onUnreachable(id);
    this.#scripts.onUnreachable(id);
    this.reads.onUnreachable(id);
    this.#copies.sender.onUnreachable(id);
    this.#receiver.onUnreachable(id);
  }

  onInboundClosed(id: MemberId): void {
    this.commands.forwarder.onUnreachable(id);
    this.leader.probes.onUnreachable(id);
  }

  onSignOfLife(id: MemberId): void {
    this.watchdog.onSignOfLife(id);
  }

  isBusyLeader(id: MemberId): boolean {
    return id === this.replica.status.leader?.id && this.watchdog.isBusy(id);
  }

  onExited(id: MemberId): void {
    this.watchdog.onBusy(id, 0);
    this.#subscribers.onExited(id);
    this.replica.enqueue({ type: 'leader-exited', id });
  }

  onShardLink(link: ShardLink): ShardLinkEvents {
    return this.shards.accept(link);
  }

  onRefused(peer: { readonly name: string; readonly id: MemberId | null }, code: RefusalCode, message: string): void {
    if (this.#stopped) return;
    this.peerRefusals += 1;
    this.#parts.log.warn({ event: 'peer-rejected', peer: peer.name, code, message }, 'peer connection rejected');
    if (code === 'higher-generation') this.#parts.events.higherGeneration(message);
  }

  /** Returns this member's lease, and waits until all calls are answered, including those forwarded by other members, for at most `graceMs`. */
  async drain(graceMs: number): Promise<void> {
    const { clock } = this.#parts.ports;
    const deadlineMs = clock.monotonicMs() + graceMs;
    const tick = (): Promise<void> => new Promise((resolve) => clock.schedule(TICK_MS, resolve));
    if (this.#localReads.giveUpLeases()) await tick();
    while ((this.shards.release() || this.#parts.admission.calls > 0) && clock.monotonicMs() < deadlineMs) await tick();
  }

  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#cancelTick();
    this.replica.stop();
    this.leader.abandon('this member is stopping');
    this.watchdog.abandon();
    this.commands.abandon('this member is stopping');
    this.blocked.abandon('this member is stopping');
    this.channels.abandon();
    this.#delivery.abandon();
    this.#changes.abandon();
    this.#subscribers.abandon();
    this.reads.abandon('this member is stopping');
    this.waitingReads.abandon('this member is stopping');
    this.replicas.abandon();
    this.admin.abandon();
    this.shards.abandon();
    this.#copies.sender.stop();
    await this.#receiver.stop();
    this.replica.network.flush();
    await this.scrubber.stop();
    await this.check.stop();
    await this.#taker.stop();
    await this.replica.network.close();
    await this.#log.close();
    await this.#pages.close();
    this.memory.stop();
    this.writeRate.stop();
  }

  /** Writes come first (rule S17). */
  #endCopies(): void {
    this.#parts.memory.holders.endReaders();
    this.#pages.store.leases.endUnclaimed(UNCLAIMED_SECONDS_MIN);
    this.#copies.sender.endStreams();
    void this.saver.cancelOldest();
  }

  /** The next replay stops before the entry, until it can be applied. */
  #onPagesFailed(error: Error, index: number | null): void {
    const { damage, events } = this.#parts;
    const reason = error.message;
    if (error instanceof PageDamagedError) {
      damage.stoppedAtIndex = index;
      events.needsOtherPages({ reason });
    } else if (error instanceof PagesUnwritableError && index !== null)
      events.needsOtherPages({ reason, overflow: { index, roomBytes: this.volumeKeeper.roomBeforeBytes } });
    else events.pagesFailed(error);
  }

  #scheduleTick(): void {
    this.#cancelTick = this.#parts.ports.clock.schedule(TICK_MS, () => {
      if (this.#stopped || this.replica.isBroken) return;
      this.#scheduleTick();
      this.#onTick();
    });
  }

  #onTick(): void {
    const nowMs = this.#parts.ports.clock.monotonicMs();
    this.#ticks += 1;
    if (this.replica.status.leader) this.#leaderSeenAtMs = nowMs;
    this.watchdog.beforeTick(nowMs);
    this.replica.onTick();
    this.#taker.checkMemory();
    this.cooler.onTick(nowMs);
    this.memory.onTick(nowMs);
    this.writeRate.onTick(nowMs);
    this.memory.report(nowMs, this.writeRate.own);
    this.pageKeeper.onTick();
    this.volumeKeeper.onTick(nowMs);
    this.#peerVolumes.onTick(nowMs);
    this.#tidier.onTick();
    this.#copies.onTick(nowMs);
    this.#logKeeper.onTick(nowMs);
    this.catchUp.onTick(nowMs);
    this.leader.expire(nowMs, this.writeRate);
    this.commands.expire(nowMs);
    this.blocked.expire();
    this.channels.expire(nowMs);
    this.#delivery.onTick(nowMs);
    this.#scripts.expire();
    this.#subscribers.onTick();
    this.reads.expire(nowMs);
    this.replicas.expire(nowMs);
    this.shards.onTick(nowMs);
    if (!this.replica.isStopped) this.damageKeeper.onTick(nowMs);
    this.#rangeRepair.onTick(nowMs);
    shareUses(this.replica);
    if (this.#ticks % (CHANGES_CHECK_MS / TICK_MS) === 0) {
      this.#changes.check();
      this.shards.checkChanges();
    }
    if (this.#ticks % TICKS_PER_SECOND !== 0) return;
    this.membership.check(this.leaderlessMs);
    this.#checkHealed();
    this.#checkReplay();
    this.#copies.sender.expire(nowMs);
    this.#receiver.expire(nowMs);
    this.#excerptSource.expire(nowMs);
    this.scrubber.check(nowMs);
    this.check.onSecond(nowMs);
    this.pageKeeper.onSecond();
    this.readCounts.onSecond();
    this.#tidier.onSecond(nowMs);
    void this.#checkDisk();
  }

  /** Once a leader reports the commit index, the log after the snapshot is applied, which may take a while. */
  #checkReplay(): void {
    const { replay } = this;
    if (replay) this.#parts.log.info({ event: 'log-replaying', ...replay }, 'applying the log');
    if (replay || this.#replayed || this.replica.status.leader === null) return;
    this.#replayed = true;
    // Users restart the members to clear this count.
    this.replica.state.resetCrossSlotCalls();
  }

  /** The repair ends only when all missing entries are on disk. Before that, a crash could lose the restored entries again. */
  #checkHealed(): void {
    const { lostThroughTerm } = this.#parts.identity;
    if (lostThroughTerm === null || this.#healed) return;
    const { healing, lastIndex, durableIndex } = this.replica.status;
    if (healing) return;
    this.#repairedIndex ??= lastIndex;
    if (durableIndex < this.#repairedIndex) return;
    this.#healed = true;
    this.#parts.events.healed();
  }

  async #checkDisk(): Promise<void> {
    const { volume } = this;
    await this.volumeKeeper.measure();
    if (this.#stopped) return;
    this.#taker.check();
    const couldOthersWrite = this.#peerVolumes.fullMember === null && !this.#peerVolumes.isBinding;
    if (this.volumeKeeper.stopReason !== null || (volume.isFull && couldOthersWrite && !this.#taker.mayFreeSpace))
      await this.#fullHandover.attempt();
  }

  #onRoleChanged(): void {
    const { role, term, leader } = this.replica.status;
    if (role === 'candidate') this.#electionsStarted += 1;
    if (role === 'leader') this.#leadershipsWon += 1;
    this.#parts.log.info({ event: 'role-changed', role, term, leader: leader?.name ?? null }, 'role changed');
    this.shards.notify();
    this.commands.forwarder.roleChanged(this.replica.status, this.#parts.ports.clock.monotonicMs());
  }

  #keepConnections(): void {
    const { id, configuration } = this.replica.status;
    this.replica.network.setPeers(configuration.members.filter((member) => member.id !== id));
  }

  #adopt(state: ReplicaParts['state']): void {
    const { config, membership } = this.#parts;
    state.superviseBy(this.watchdog, this.#parts.capacity.baseBytes, config.databases);
    state.belongTo(membership.clusterId);
    state.workInBackground();
  }
}

const TICKS_PER_SECOND = 1000 / TICK_MS;
