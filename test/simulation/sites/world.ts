/** Two clusters of simulated machines with their links, 50 ms apart. */
import { ADMIN_PATHS, logRequest } from '../../../src/api/admin-calls.ts';
import {
  LINK_PATHS,
  linkAnswer,
  linkRequest,
  siteChunkRequest,
  siteChunksRequest,
  siteRequest,
} from '../../../src/api/site-calls.ts';
import type { LinkOrders, LinkReport } from '../../../src/api/site-calls.ts';
import { Link } from '../../../src/backup/sites/link.ts';
import type { SiteMember } from '../../../src/backup/sites/own-shard.ts';
import { OwnSite } from '../../../src/backup/sites/own-site.ts';
import { copyFrom } from '../../../src/backup/sites/peer.ts';
import type { Peer } from '../../../src/backup/sites/peer.ts';
import { present } from '../../../src/base/assert.ts';
import type { Clock } from '../../../src/base/clock.ts';
import { FIRST_GENERATION, parseClusterId } from '../../../src/base/ids.ts';
import type { ProtocolName } from '../../../src/base/protocol-name.ts';
import { SeededRandom } from '../../../src/base/random.ts';
import { defaultLimits } from '../../../src/member/settings/limits.ts';
import type { LogFields } from '../../../src/member/status/log.ts';
import type { StorageNode } from '../../../src/member/storage-node.ts';
import { ChunkStore } from '../../../src/interfaces/s3/chunks/chunk-store.ts';
import { SiteFiles } from '../../../src/interfaces/s3/content/site-files.ts';
import { NodeHttpBackend } from '../../../src/server/http-backend.ts';
import type { AdminOutcome } from '../../../src/server/http-server.ts';
import { NodeMetrics } from '../../../src/server/metrics.ts';
import type { StateMachine } from '../../../src/storage/keyspace/state-machine.ts';
import { hold } from '../../support/core-checker.ts';
import * as build from '../build.ts';
import { LocalTime, MachineClock } from '../machine-clock.ts';
import { Machine } from '../machine.ts';
import type { MachineWorld } from '../machine.ts';
import { Network } from '../network.ts';
import { Scheduler } from '../scheduler.ts';

const KIB = 1024;
/** Small, so that long values have parts, and that a partition of some seconds outlasts the entries of a link. */
const LIMITS = {
  ...defaultLimits(null),
  dataBytesMax: 2048 * KIB,
  entryBytesMax: 16 * KIB,
  segmentBytes: 128 * KIB,
  snapshotLogBytes: 256 * KIB,
  keptLogBytesMax: 16 * 1024,
  trailingEntries: 20,
  trailingBytesMax: 256 * KIB,
};
const ONE_WAY_MS = 25;
const CALL_MS_MAX = 3000;
const ORDERS_MS = 1000;
const WAIT_MS_MAX = 60_000;

const metrics = new NodeMetrics();
const viaJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

const contents = new WeakMap<StorageNode, { readonly store: () => Promise<ChunkStore>; readonly files: SiteFiles }>();

/** The chunks of a process. The rest of the S3 interface needs real sockets. */
export function contentOf(node: StorageNode) {
  let opened: Promise<ChunkStore> | null = null;
  const store = (): Promise<ChunkStore> => {
    const { memberId, membership } = node.dataFolder.identity;
    return (opened ??= ChunkStore.open({
      disk: node.ports.disk,
      clusterId: membership!.clusterId,
      memberId,
      reserveBytes: () => 0,
    }));
  };
  if (!contents.has(node)) contents.set(node, { store, files: new SiteFiles(node, store) });
  return contents.get(node)!;
}

function post(backend: NodeHttpBackend, path: string, body: object): Promise<AdminOutcome> {
  const { pathname, searchParams } = new URL(path, 'http://member');
  if (pathname === ADMIN_PATHS.siteChunk)
    return backend.siteChunk(siteChunkRequest.parse(Object.fromEntries(searchParams)), body as Buffer);
  if (pathname === ADMIN_PATHS.log) return backend.log(logRequest.parse(viaJson(body)));
  if (pathname === ADMIN_PATHS.siteChunks) return backend.siteChunks(siteChunksRequest.parse(viaJson(body)));
  return backend.site(siteRequest.parse(viaJson(body)));
}

export class Site {
  readonly name: string;
  /** That of the link. */
  readonly time: LocalTime;
  readonly clock: Clock;
  machines: readonly Machine[] = [];
  /** What the operator would read from the resource. */
  orders: LinkOrders = { primary: 'east' };
  /** Whether messages to this site are lost. */
  isCutOff = false;
  #running: { readonly link: Link; readonly own: OwnSite; readonly aborter: AbortController } | null = null;
  readonly #world: TwoSites;
  #clusters = 0;

  constructor(world: TwoSites, name: string) {
    this.name = name;
    this.#world = world;
    this.time = new LocalTime(world.scheduler);
    this.clock = new MachineClock(world.scheduler, this.time, (act) => act());
  }

  get other(): Site {
    return this === this.#world.east ? this.#world.west : this.#world.east;
  }

  get report(): LinkReport {
    return this.#running?.link.report(null) ?? { state: 'Starting' };
  }

  get shards(): readonly number[] {
    return [...new Set(this.machines.map(({ shard }) => shard))];
  }

  get leader(): Machine | null {
    return this.leaderOf(0);
  }

  membersOf(shard: number): readonly Machine[] {
    return this.machines.filter((machine) => machine.shard === shard);
  }

  leaderOf(shard: number): Machine | null {
    const termOf = ({ node }: Machine): number => node?.serving?.replica.status.term ?? 0;
    const leaders = this.membersOf(shard).filter(({ node }) => node?.serving?.replica.status.role === 'leader');
    return leaders.sort((left, right) => termOf(right) - termOf(left))[0] ?? null;
  }

  get state(): StateMachine | null {
    return this.leader?.node?.serving?.replica.state ?? null;
  }

  /** With empty volumes and a new cluster ID. */
  async create(): Promise<void> {
    this.#clusters += 1;
    this.machines = await this.#startShard(0);
    this.restartLink();
  }

  async addShard(shard: number): Promise<void> {
    const machines = await this.#startShard(shard);
    const hasLevel = ({ node }: Machine): boolean => node?.serving?.replica.state.featureLevel === build.FEATURE_LEVEL_MAX;
    await this.#world.until('the shard has its feature level', () => machines.every(hasLevel));
    this.machines = [...this.machines, ...machines];
  }

  removeShard(shard: number): void {
    for (const machine of this.membersOf(shard)) machine.die('killed');
    this.machines = this.machines.filter((machine) => machine.shard !== shard);
  }

  /** The clusters of the two sites have different names. */
  async #startShard(shard: number): Promise<readonly Machine[]> {
    const world = this.#world;
    const prefix = `${this.name}${this.#clusters}-shard-${shard}`;
    const machines = [0, 1, 2].map((at) => new Machine(`${prefix}-${at}`, world, build, world.random.split(), shard));
    for (const machine of machines) machine.start();
    await world.until('the new members have ids', () => machines.every(({ memberId }) => memberId !== null));
    const members = machines.map(({ memberId, name }) => ({ id: memberId!, name }));
    const request = { clusterId: parseClusterId(prefix)!, generation: FIRST_GENERATION, epoch: 1, members };
    await Promise.all(machines.map(({ node }) => node!.bootstrap(request)));
    return machines;
  }

  lose(): void {
    for (const machine of this.machines) machine.die('power-lost');
    this.stopLink();
  }

  revive(): void {
    for (const machine of this.machines) machine.start();
    if (!this.#running) this.restartLink();
  }

  stopLink(): void {
    this.#running?.aborter.abort();
    this.#running = null;
  }

  /** What the previous process has already sent may still arrive. */
  restartLink(): void {
    this.stopLink();
    const [world, aborter, { clock, name }] = [this.#world, new AbortController(), this];
    const member = (address: string): SiteMember =>
      this.#member(
        this.machines.find((each) => each.name === address)!,
        aborter.signal,
      );
    const addressesOf = (shard: number): readonly string[] => this.membersOf(shard).map((each) => each.name);
    const own = new OwnSite(addressesOf(0).map(member), clock, member);
    const say = (fields: { readonly event: string }, message: string): void => world.note(name, fields, message);
    const log = { debug: say, info: say, warn: say, error: say };
    const link = new Link({ site: name, own, peer: this.#peer(aborter.signal), clock, random: world.random.split(), log });
    this.#running = { link, own, aborter };
    world.spawn(link.run(aborter.signal));
    const order = (): void => {
      link.report(
        this.orders,
        this.shards.slice(1).map((shard) => ({ shard, addresses: addressesOf(shard) })),
      );
      if (!aborter.signal.aborted) world.scheduler.after(ORDERS_MS, order);
    };
    world.scheduler.after(world.random.below(ORDERS_MS), order);
  }

  /** Runs something in the process of a member. @throws if that is down, or doesn't answer */
  async call<Value>(
    machine: Machine | null,
    act: (backend: NodeHttpBackend, node: StorageNode) => Promise<Value>,
  ): Promise<Value> {
    await this.#world.scheduler.sleep(0.2);
    const { node, process } = machine ?? {};
    if (!node || !process) throw new Error('connection refused');
    const siteFiles = (): SiteFiles => contentOf(node).files;
    const backend = new NodeHttpBackend({
      node,
      metrics,
      adminToken: () => null,
      interfaces: [],
      siteFiles,
      stop: () => undefined,
    });
    return this.#within(new Promise((resolve) => process.deliver(() => resolve(act(backend, node)))));
  }

  #member(machine: Machine, signal: AbortSignal): SiteMember {
    const call = async <Value>(act: (backend: NodeHttpBackend) => Promise<Value>): Promise<Value> => {
      signal.throwIfAborted();
      return this.call(machine, act);
    };
    return {
      chunk: async (clusterId, chunk) => {
        const outcome = await call((backend) => backend.chunk({ clusterId: parseClusterId(clusterId)!, ...chunk }));
        return outcome.ok ? (outcome.body as Buffer) : null;
      },
      post: async (path, body) => {
        const outcome = await call((backend) => post(backend, path, body));
        if (!outcome.ok) throw new Error(outcome.message, { cause: Object.assign(new Error(), { code: outcome.code }) });
        return viaJson(outcome.body);
      },
      snapshot: () =>
        call(async (backend) => {
          const outcome = await backend.saveSnapshot();
          if (!outcome.ok) throw new Error(outcome.message);
          const pieces: Buffer[] = [];
          try {
            for await (const piece of outcome.bytes) pieces.push(Buffer.from(piece));
          } finally {
            outcome.end();
          }
          return { index: 0, stateHash: '', file: iterate(pieces) };
        }),
    };
  }

  #peer(signal: AbortSignal): Peer {
    const travel = async (to: Site): Promise<void> => {
      await this.#world.scheduler.sleep(ONE_WAY_MS);
      if (to.isCutOff) await new Promise(() => undefined);
    };
    const call = async <Value>(path: string, act: (there: { link: Link; own: OwnSite }) => Value | Promise<Value>) => {
      signal.throwIfAborted();
      await travel(this.other);
      const answer = await act(present(this.other.#running, `the other link serves ${path}`));
      await travel(this);
      return answer;
    };
    return {
      isDirect: true,
      pollMs: 100,
      read: async (request) => {
        const sent = linkRequest.parse(viaJson(request));
        return linkAnswer.parse(await this.#within(call(LINK_PATHS.read, ({ link }) => viaJson(link.answer(sent)))));
      },
      copy: async (shard) => copyFrom(await this.#within(call(LINK_PATHS.snapshot, ({ own }) => own.snapshot(shard)))),
      chunk: (...request) => this.#within(call(LINK_PATHS.chunk, ({ own }) => own.chunk(...request))),
      positions: () => this.#within(call(LINK_PATHS.positions, ({ own }) => own.positions())),
    };
  }

  #within<Value>(call: Promise<Value>): Promise<Value> {
    return new Promise((resolve, reject) => {
      const cancel = this.#world.scheduler.after(CALL_MS_MAX, () => reject(new Error('no answer')));
      call.then(resolve, reject).finally(cancel);
    });
  }
}

async function* iterate(pieces: readonly Buffer[]): AsyncGenerator<Buffer> {
  yield* pieces;
}

export class TwoSites implements MachineWorld {
  /** For the members that start from now on. */
  limits = LIMITS;
  readonly losesNothing = true;
  readonly protocol: ProtocolName;
  readonly scheduler = new Scheduler();
  readonly network: Network;
  readonly random: SeededRandom;
  readonly east: Site;
  readonly west: Site;
  /** Of the events that members and links have logged. */
  readonly counts: Record<string, number> = {};
  /** Called after every event. */
  check: () => void = () => undefined;
  #failure: { readonly error: unknown } | null = null;

  constructor(protocol: ProtocolName, seed: number) {
    this.protocol = protocol;
    this.random = new SeededRandom(seed);
    this.network = new Network(this.scheduler, this.random.split());
    [this.east, this.west] = [new Site(this, 'east'), new Site(this, 'west')];
  }

  get sites(): readonly Site[] {
    return [this.east, this.west];
  }

  /** Lets time pass until the script ends. */
  async run(script: () => Promise<void>): Promise<void> {
    const state = { isDone: false };
    this.spawn(script().then(() => void (state.isDone = true)));
    const check = (): void => {
      if (this.#failure) throw this.#failure.error;
      this.check();
    };
    while (!state.isDone) await this.scheduler.run(this.scheduler.nowMs + 10, check);
    check();
  }

  spawn(activity: Promise<unknown>): void {
    activity.catch((error: unknown) => this.failed(null, error));
  }

  async until(what: string, isTrue: () => boolean): Promise<void> {
    const endMs = this.scheduler.nowMs + WAIT_MS_MAX;
    while (!isTrue()) {
      if (this.scheduler.nowMs >= endMs)
        hold(false, `timed out waiting until ${what}: ${JSON.stringify(this.sites.map(({ report }) => report))}`);
      await this.scheduler.sleep(10);
    }
  }

  partition(isCut: boolean): void {
    for (const site of this.sites) site.isCutOff = isCut;
  }

  note(who: string, { event, ...fields }: { readonly event: string }, message: string): void {
    this.counts[event] = (this.counts[event] ?? 0) + 1;
    if (process.env['TRACE'])
      process.stderr.write(`${this.scheduler.nowMs.toFixed(0)} ${who} ${message} ${JSON.stringify(fields)}\n`);
  }

  failed(_machine: Machine | null, error: unknown): void {
    this.#failure ??= { error };
  }

  exited(machine: Machine, reason: string): void {
    this.failed(machine, new Error(`${machine.name} exited: ${reason}`));
  }

  logged(machine: Machine, fields: LogFields, message: string): void {
    if (['halted', 'state-differs', 'command-failed'].includes(fields.event)) this.exited(machine, JSON.stringify(fields));
    this.note(machine.name, fields, message);
  }

  // Frames and disks have no faults of their own here; the simulation of one cluster covers those.
  readonly served = (): void => undefined;
  readonly frameLeaves = (): number => 1;
  readonly beforeDiskOperation = (): void => undefined;
  readonly diskFault = (): null => null;
  readonly misdirect = (): null => null;
}
