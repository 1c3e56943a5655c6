/**
 * A member's view of the shards: which slots its own shard serves, where the others are, and the connections to them.
 *
 * An asynchronous protocol applies entries before a majority has them, and may discard them later. So everything here that others can see
 * is based on the committed state of the shard (rule S25).
 */
import { isDeepStrictEqual } from 'node:util';
import type { ShardReport } from '../../api/shards.ts';
import type { CoreStatus, Entry } from '../../replication/consensus/core.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import type { ShardOperation } from '../../storage/keyspace/commands/operation.ts';
import { NO_SLOT } from '../../storage/keyspace/shard/refusals.ts';
import type { ShardState } from '../../storage/keyspace/shard/shard-state.ts';
import type { ShardStep } from '../../storage/keyspace/shard/steps.ts';
import type { Address } from '../../base/address-book.ts';
import type { Random } from '../../base/random.ts';
import { highestEpoch, joinRanges, rangeAround, SlotMap } from '../../base/slots.ts';
import type { SlotClaim } from '../../base/slots.ts';
import type { ShardLink, ShardLinkEvents } from '../../replication/peers/shard-link.ts';
import type { Outcome, OutcomeCallback } from '../calls/command-service.ts';
import type { Log } from '../status/log.ts';
import { clusterAddressOf } from '../settings/node-config.ts';
import type { NodeConfig } from '../settings/node-config.ts';
import type { WaitingReads } from '../reads/waiting-reads.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { CommandHandler } from '../writes/command-handler.ts';
import { Dispatcher } from './dispatcher.ts';
import { ASK_FOR_CLAIMS_MS, STANDBY_CLAIMS_MS, THROTTLE_PERIOD_MS } from './limits.ts';
import { LinkServer } from './link-server.ts';
import { Mover } from './mover.ts';
import { RemoteShard } from './remote-shard.ts';
import type { LocalNode } from './local-node.ts';
import type { Subscriptions } from '../channels/subscriptions.ts';
import type { KeyChanges } from '../channels/key-changes.ts';
import { unlessDamaged } from '../../storage/pages/page-file.ts';

export interface ShardPartOptions {
  readonly replica: Replica;
  readonly commands: CommandHandler;
  readonly waitingReads: WaitingReads;
  readonly config: NodeConfig;
  readonly target: LocalNode;
  readonly random: Random;
  readonly log: Log;
  readonly subscriptions: Subscriptions;
}

/** Something that happens once the log is committed up to an index. */
interface Pending {
  readonly index: number;
  readonly run: (isCommitted: boolean) => void;
}

/** The name that the operator gives a member: that of its cluster, its shard and its ordinal. */
const MEMBER_NAME = /^(.+)(-shard-\d+-\d+)$/;
const NO_BYTES = Buffer.alloc(0);
/** Anyone can ask for the status, and adding up the slots takes about a millisecond. */
const LOAD_REUSE_MS = 1000;

export class ShardPart implements ReplicaComponent {
  readonly number: number;
  readonly name: string;
  readonly random: Random;
  readonly changes: KeyChanges;
  /** Null if the shard has never had a directory. */
  committed: ShardState | null = null;
  /** The latest claims that this member knows, from its own log and from other shards. */
  map = SlotMap.initial;
  /** Increases whenever requests may have to go elsewhere. */
  routesVersion = 0;
  isStopping = false;
  /** Requests that this member sent to another shard for its clients. A repeated request counts again. */
  forwarded = 0;
  /** MOVED replies to cluster clients. */
  redirections = 0;
  readonly #parts: ShardPartOptions;
  readonly #mover: Mover;
  readonly #remotes = new Map<number, RemoteShard>();
  #members = new Map<number, readonly string[]>();
  #servers: LinkServer[] = [];
  #pending: Pending[] = [];
  /** The last applied state that was noted. */
  #noted: ShardState | null = null;
  #appliedTerm = 0;
  #isSweeping = false;
  /** On a standby: the claims of its own log, and when it last forgot all others. */
  #ownClaims: { readonly map: SlotMap; readonly atMs: number } | null = null;
  #askedForClaims = { times: 0, atMs: 0 };
  #load: { readonly atMs: number; readonly owned: object; readonly parts: ShardReport['load'] } | null = null;

  constructor(parts: ShardPartOptions) {
    this.#parts = parts;
    this.number = parts.config.shard;
    this.name = parts.config.name;
    this.random = parts.random;
    this.changes = parts.subscriptions.keyChanges;
    this.#mover = new Mover(this, parts.replica, parts.target, parts.log);
    this.installed();
  }

  /** The applied state, which may not be committed yet. */
  get state(): ShardState | null {
    return this.#parts.replica.state.shard;
  }

  /** The claims for the members of other shards. They get them again whenever this is another object. */
  get sharedMap(): SlotMap {
    return this.#ownClaims?.map ?? this.map;
  }

  get isSharded(): boolean {
    return this.committed ? this.committed.isSharded : this.number > 0;
  }

  get isLeader(): boolean {
    return this.#parts.replica.status.role === 'leader';
  }

  /** The name of this shard's leader. */
  get leader(): string | null {
    return this.#parts.replica.status.leader?.name ?? null;
  }

  /** All shards in the directory. */
  get numbers(): readonly number[] {
    return this.#members.size > 0 ? [...this.#members.keys()] : [this.number];
  }

  /** The shards that have slots. */
  get owners(): readonly number[] {
    return [...new Set(this.map.claims.map(({ shard }) => shard))];
  }

  /** Why clients can't use this member yet; null if they can. */
  get problem(): string | null {
    const { committed, number } = this;
    if (committed && committed.number !== number)
      return `the data belongs to shard ${committed.number}, but \`shard\` is ${number}`;
    return committed || number === 0 ? null : 'waiting for the directory of the shards';
  }

  /** The shard for a slot. Commands without keys run here, unless this shard has no slots: it may then lack scripts and functions. */
  ownerOf(slot: number): number {
    if (slot === NO_SLOT && (this.committed?.owned.length ?? 0) > 0) return this.number;
    return this.map.claimOf(Math.max(0, slot)).shard;
  }

  /** Whether a request for this slot may start now. */
  admits(slot: number, isWrite: boolean): boolean {
    const { committed } = this;
    if (committed?.number !== this.number || !committed.serves(slot)) return false;
    if (!isWrite || committed.outgoing?.phase !== 'throttled' || !rangeAround(committed.outgoing.slots, slot)) return true;
    return this.#parts.target.clock.monotonicMs() % THROTTLE_PERIOD_MS < THROTTLE_PERIOD_MS / 4;
  }

  membersOf(shard: number): readonly string[] {
    if (shard !== this.number) return this.#members.get(shard) ?? [];
    return this.#parts.replica.status.configuration.members.filter(({ role }) => role === 'voter').map(({ name }) => name);
  }

  clusterAddressOf(member: string): Address | null {
    return clusterAddressOf(this.#parts.config, member);
  }

  repeatedOf(command: Command): Command | undefined {
    return this.#parts.waitingReads.repeatedOf(command);
  }

  remote(shard: number): RemoteShard {
    const known = this.#remotes.get(shard);
    if (known) return known;
    const remote = new RemoteShard(shard, {
      catalog: this.#parts.replica.state.catalog,
      clock: this.#parts.target.clock,
      changes: this.changes,
      network: () => this.#parts.replica.network,
      membersOf: (number) => this.membersOf(number),
      learn: ({ claims, zones }) => {
        this.#learn(claims);
        if (zones) this.#parts.target.zones.learn(shard, zones);
      },
      rerouted: () => (this.routesVersion += 1),
    });
    this.#remotes.set(shard, remote);
    return remote;
  }

  accept(link: ShardLink): ShardLinkEvents {
    const server = new LinkServer(link, this.#parts.target, this);
    this.#servers.push(server);
    return server;
  }

  /** Only on the leader. Calls back once a majority has the step on disk, whatever the protocol. */
  commit(operation: ShardOperation, done: OutcomeCallback): void {
    const { commands, replica } = this.#parts;
    commands.proposeOperation(operation, (outcome) => {
      const run = (isCommitted: boolean): void =>
        done(isCommitted ? outcome : { type: 'unknown', message: 'the leader stopped or was replaced' });
      if (outcome.type === 'replied') this.#pending.push({ index: replica.appliedIndex, run });
      else done(outcome);
    });
  }

  async commitStep(step: ShardStep): Promise<Outcome> {
    if (this.#parts.replica.isStopped) return { type: 'refused', code: 'LOADING', message: 'this member is stopping' };
    return new Promise((resolve) => this.commit({ type: 'shard', step, payload: NO_BYTES }, resolve));
  }

  /** Null while a new leader may not have applied what earlier leaders committed. */
  report(): ShardReport | null {
    const { committed, number } = this;
    const { replica, target } = this.#parts;
    if (this.isLeader && (!replica.status.settled || this.#appliedTerm !== replica.status.term)) return null;
    const claims =
      this.problem === null ? (committed?.map ?? SlotMap.initial).claims.filter(({ shard }) => shard === number) : [];
    const [nowMs, owned] = [target.clock.monotonicMs(), committed?.owned ?? SlotMap.initial];
    if (this.#load?.owned !== owned || nowMs - this.#load.atMs >= LOAD_REUSE_MS)
      this.#load = { atMs: nowMs, owned, parts: replica.state.loadOf(joinRanges(claims), replica.timeMs()) };
    const outgoing = committed?.outgoing;
    return {
      number,
      directory: committed?.directory.id ?? null,
      owned: claims.map(({ first, last, epoch }) => ({ first, last, epoch })),
      highestEpoch: highestEpoch(committed?.map.claims ?? []),
      load: this.#load.parts,
      outgoing: outgoing
        ? { target: outgoing.target, slots: outgoing.slots, phase: outgoing.phase, problem: this.#mover.problem }
        : null,
      ...this.#objectShards(),
    };
  }

  /** The same state decides whether an upload may begin, so a shard that is missing here can't get content from this directory. */
  #objectShards(): Pick<ShardReport, 'objectShards'> {
    const { spaces, catalog } = this.#parts.replica.state;
    const view = spaces.view('objects');
    if (this.number !== 0 || !this.state || view.bytes === 0) return {};
    // If that can't be read, any shard may have content.
    const all = new Map(this.state.directory.shards.map(({ number }) => [number, 0]));
    const used = unlessDamaged(all, () => catalog.spaces.objects.usedShards?.(view)) ?? new Map<number, number>();
    const numbers = [...new Set([...used.keys(), ...this.state.openShards])].filter((number) => number !== 0);
    return { objectShards: numbers.map((number) => ({ number, blobs: used.get(number) ?? 0 })) };
  }

  /** Snapshots contain only committed entries. The steps that were still pending may not be among them. */
  installed(): void {
    for (const { run } of this.#pending.splice(0)) run(false);
    this.#noted = this.state;
    this.#adopt(this.#noted);
  }

  applied({ index, term }: Entry): void {
    this.#appliedTerm = term;
    const { state } = this;
    if (state === this.#noted) return;
    this.#noted = state;
    this.#pending.push({ index, run: (isCommitted) => isCommitted && this.#adopt(state) });
  }

  settle({ commitIndex }: CoreStatus): void {
    if (this.#pending.length === 0) return;
    const due = this.#pending.filter(({ index }) => index <= commitIndex);
    this.#pending = this.#pending.filter(({ index }) => index > commitIndex);
    for (const { run } of due) run(true);
    this.#mover.check(this.#parts.target.clock.monotonicMs());
  }

  onTick(nowMs: number): void {
    for (const [number, remote] of this.#remotes) if (!remote.expire(nowMs)) this.#remotes.delete(number);
    this.#servers = this.#servers.filter(({ isClosed }) => !isClosed);
    for (const server of this.#servers) server.expire(nowMs);
    this.notify();
    this.#forgetClaims(nowMs);
    this.#askForClaims(nowMs);
    this.#mover.check(nowMs);
    this.#sweep();
  }

  /** Keeps the connections that bring the changes of other shards. While one is missing, all keys count as changed. */
  checkChanges(): void {
    if (!this.changes.wantsAllShards) return;
    const links = this.owners.filter((shard) => shard !== this.number).map((shard) => this.remote(shard).link());
    if (links.some((link) => !link?.isWatching)) this.changes.publish(null, false);
  }

  /** Tells the connected members of other shards about a new leader. */
  notify(): void {
    for (const server of this.#servers) server.notify();
  }

  /** Asks the members of other shards to use another member. Returns whether some are still connected. */
  release(): boolean {
    if (!this.isStopping) {
      this.isStopping = true;
      for (const server of this.#servers) server.releaseWaiting();
    }
    return this.#servers.some(({ isClosed }) => !isClosed);
  }

  abandon(): void {
    for (const { run } of this.#pending.splice(0)) run(false);
    for (const remote of this.#remotes.values()) remote.close();
  }

  #adopt(state: ShardState | null): void {
    const before = this.committed;
    this.committed = state;
    if (!state) return;
    if (state.directory !== before?.directory)
      this.#members = new Map(
        state.directory.shards.map(({ number, members }) => [number, members.map((name) => this.#inThisSite(name))]),
      );
    if (state.map !== before?.map) this.#learn(state.map.claims);
    if (state.isSharded !== before?.isSharded) this.routesVersion += 1;
  }

  /** The directory of a standby comes from the primary, whose cluster may have another name. */
  #inThisSite(member: string): string {
    const [cluster, rest] = [MEMBER_NAME.exec(this.name)?.[1], MEMBER_NAME.exec(member)?.[2]];
    return cluster === undefined || rest === undefined ? member : cluster + rest;
  }

  /** A copy can replace the shards of a standby with another history, in which the claims that were learned before are wrong. */
  #forgetClaims(nowMs: number): void {
    if (!this.#parts.replica.state.isStandby || !this.committed) this.#ownClaims = null;
    else if (nowMs - (this.#ownClaims?.atMs ?? -Infinity) >= STANDBY_CLAIMS_MS) {
      const { map } = this.committed;
      this.#ownClaims = { map: SlotMap.initial.merge(map.claims), atMs: nowMs };
      if (!isDeepStrictEqual(map.claims, this.map.claims)) [this.map, this.routesVersion] = [map, this.routesVersion + 1];
    }
  }

  #learn(claims: readonly SlotClaim[]): void {
    const before = this.map;
    this.map = before.merge(claims);
    if (this.map !== before) this.routesVersion += 1;
  }

  /** Normally, the old owner of a slot reports that it has moved. While a shard has an outage, the others are asked in turn. */
  #askForClaims(nowMs: number): void {
    const { times, atMs } = this.#askedForClaims;
    if (nowMs - atMs < ASK_FOR_CLAIMS_MS || ![...this.#remotes.values()].some(({ hasOutage }) => hasOutage)) return;
    this.#askedForClaims = { times: times + 1, atMs: nowMs };
    const { numbers } = this;
    const dispatcher = new Dispatcher(this.#parts.target, this.#parts.target.connectLocally());
    dispatcher.send({ type: 'describe' }, () => dispatcher.close(), numbers[times % numbers.length]);
  }

  /** Deletes the keys of slots that have moved away, in small steps. */
  #sweep(from?: number): void {
    const { state } = this.#parts.replica;
    if (this.#isSweeping || !this.isLeader || state.isStandby || (from === undefined && !state.needsSweep)) return;
    this.#isSweeping = true;
    void this.commitStep(from === undefined ? { type: 'sweep' } : { type: 'sweep', from }).then((outcome) => {
      this.#isSweeping = false;
      if (outcome.type !== 'replied' || outcome.reply.type === 'error') return;
      this.#sweep(outcome.reply.type === 'integer' ? Number(outcome.reply.value) : undefined);
    });
  }
}
