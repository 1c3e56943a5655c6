/**
 * Runs storage nodes from the bundle in real processes on loopback, as `examples/local-three.sh` does. It uses free ports, and stops each
 * process that it started by its id.
 */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { createWriteStream, mkdirSync, mkdtempSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ADMIN_PATHS } from '../../src/api/admin-calls.ts';
import type { InterfaceName } from '../../src/api/interfaces.ts';
import type { NodeStatus } from '../../src/api/node-status.ts';
import { quantityToInteger } from '../../src/api/quantity.ts';
import { environmentOfMemory, MALLOC_TUNABLES } from '../../src/api/sizing.ts';
import { METRICS_REUSE_MS } from '../../src/server/http-backend.ts';
import { assert, present } from '../../src/base/assert.ts';
import type { ProtocolName } from '../../src/base/protocol-name.ts';
import { freePorts } from './ports.ts';
import { eventually } from './system.ts';
import type { TlsFiles } from '../../src/system/tls/files.ts';
import { writeTlsFiles } from './tls.ts';
import { DATA_SHARE_OF_FILE_SYSTEM } from '../../src/api/sizing.ts';
import { MEMBER_FLAGS } from '../../src/system/v8-flags.ts';

export const PASSWORD = 'a password';
export const TOKEN = 'an admin token';

const LOG_LINES_SHOWN = 10;
const PORTS_PER_MEMBER = 9;

export interface LocalMember {
  readonly name: string;
  readonly clientPort: number;
  readonly peerPort: number;
  readonly httpPort: number;
  readonly clusterPort: number;
  readonly s3Port: number;
  readonly chunkPort: number;
  readonly etcdPort: number;
  readonly sentinelPort: number;
  readonly replicaPort: number;
  readonly shard: number;
  readonly folder: string;
}

export interface LocalClusterOptions {
  /** For each shard. */
  readonly members?: number;
  /** Several shards are separate groups until LocalShards connects them. */
  readonly shards?: number;
  /** Members are called `<prefix><number>`, counted from `firstNumber`. */
  readonly namePrefix?: string;
  readonly firstNumber?: number;
  /** `local-test` by default. */
  readonly clusterId?: string;
  /** The bundle to run. Tests can start single members from another build. */
  readonly program: string;
  readonly limits?: Readonly<Record<string, number>>;
  readonly protocol?: ProtocolName;
  /** Served by the members of shard 0. With `s3`, all shards store content. */
  readonly interfaces?: readonly InterfaceName[];
  /** If set, the members of shard 0 answer Sentinel clients. */
  readonly sentinelMasterNames?: string;
  readonly minReplicasToAck?: number;
  readonly readsUnderLease?: boolean | undefined;
  /** Gives members the settings of a pod with this memory limit, such as `512Mi`. */
  readonly memoryLimit?: string;
  /** Each member gets a copy. `admin` uses plain text, so the mode for HTTP must allow that. */
  readonly tls?: TlsFiles | undefined;
  /** The authorities for client certificates on the etcd port, in PEM format. */
  readonly clientCa?: string;
  /** Where the cluster's folder is created. The default is the temporary folder. */
  readonly parentFolder?: string;
  readonly stopDelayMs?: number;
  /** The lines of a users file. */
  readonly users?: string;
  /** By shard; the highest that its members support by default. */
  readonly featureLevels?: readonly number[];
  /** If false, clients need no password. */
  readonly hasPassword?: boolean;
  /** The host under which members reach each other, and which they announce to cluster clients. The default is 127.0.0.1. */
  readonly announcedHost?: string;
  /** Returns the ports through which members reach these peer ports. By default, they connect directly. */
  readonly link?: (peerPorts: readonly number[]) => Promise<readonly number[]>;
}

export class LocalCluster {
  readonly folder: string;
  readonly members: readonly LocalMember[];
  readonly #options: LocalClusterOptions;
  readonly #processes = new Map<string, ChildProcess>();

  private constructor(folder: string, members: readonly LocalMember[], options: LocalClusterOptions) {
    this.folder = folder;
    this.members = members;
    this.#options = options;
  }

  get clientCaFile(): string {
    return join(this.folder, 'client-ca.crt');
  }

  /** Starts a cluster and waits until the members of shard 0 are ready. */
  static async create(options: LocalClusterOptions): Promise<LocalCluster> {
    const cluster = await LocalCluster.prepare(options);
    try {
      await cluster.startAll();
      await cluster.createCluster();
      await cluster.leader();
      for (const member of cluster.members.filter(({ shard }) => shard === 0))
        await eventually(`${member.name} is ready`, async () => (await cluster.status(member))?.ready === true);
    } catch (error) {
      await cluster.stop();
      throw error;
    }
    return cluster;
  }

  /** Creates the folders and files without starting any process. */
  static async prepare(options: LocalClusterOptions): Promise<LocalCluster> {
    const size = options.members ?? 3;
    const count = size * (options.shards ?? 1);
    const folder = mkdtempSync(join(options.parentFolder ?? tmpdir(), 'quorate-'));
    const ports = await freePorts(count * PORTS_PER_MEMBER);
    const members = Array.from({ length: count }, (_, index): LocalMember => {
      const port = (offset: number): number => present(ports[index * PORTS_PER_MEMBER + offset], 'enough ports');
      const name = `${options.namePrefix ?? 'member-'}${index + (options.firstNumber ?? 1)}`;
      const shard = Math.floor(index / size);
      return {
        name,
        shard,
        clientPort: port(0),
        peerPort: port(1),
        httpPort: port(2),
        clusterPort: port(3),
        s3Port: port(4),
        chunkPort: port(5),
        etcdPort: port(6),
        sentinelPort: port(7),
        replicaPort: port(8),
        folder: join(folder, `data-${index + 1}`),
      };
    });
    const peerPorts = members.map(({ peerPort }) => peerPort);
    const peers = (await options.link?.(peerPorts)) ?? peerPorts;
    const cluster = new LocalCluster(folder, members, options);
    for (const [file, text] of [
      ['peer-secret', 'a peer secret'],
      ['admin-token', TOKEN],
      ['client-password', PASSWORD],
      ['users', options.users ?? ''],
      ['client-ca.crt', options.clientCa ?? ''],
    ] as const) {
      writeFileSync(join(folder, file), text, { mode: 0o600 });
    }
    for (const member of members) writeFileSync(join(folder, `${member.name}.yaml`), cluster.#configuration(member, peers));
    if (options.tls) for (const member of members) writeTlsFiles(cluster.tlsFolder(member), options.tls);
    return cluster;
  }

  tlsFolder({ name }: LocalMember): string {
    return join(this.folder, `${name}-tls`);
  }

  member(name: string): LocalMember {
    return present(
      this.members.find((each) => each.name === name),
      'the member is one of the cluster',
    );
  }

  async startAll(): Promise<void> {
    await Promise.all(this.members.map((member) => this.start(member)));
  }

  /** Resolves when the member's HTTP interface responds. `program` can be another build than the cluster's. */
  async start(member: LocalMember, program = this.#options.program): Promise<void> {
    assert(!this.#processes.has(member.name), 'a member runs once');
    mkdirSync(member.folder, { recursive: true });
    const { memoryLimit } = this.#options;
    // With the flags, the program needn't restart.
    const child = spawn(
      process.execPath,
      [...MEMBER_FLAGS, program, 'node', '--config', join(this.folder, `${member.name}.yaml`)],
      {
        stdio: ['ignore', 'pipe', 'pipe'],
        env: {
          ...process.env,
          ...(memoryLimit === undefined ? {} : { ...MALLOC_TUNABLES, ...environmentOfMemory(memoryLimit) }),
        },
      },
    );
    const logFile = join(this.folder, `${member.name}.log`);
    const log = createWriteStream(logFile, { flags: 'a' });
    child.stdout.pipe(log, { end: false });
    child.stderr.pipe(log, { end: false });
    this.#processes.set(member.name, child);
    child.once('exit', () => {
      if (this.#processes.get(member.name) === child) this.#processes.delete(member.name);
    });
    try {
      await eventually(`${member.name} answers`, async () => (await this.status(member)) !== null);
    } catch (cause) {
      // `stop` deletes the log.
      const state = child.exitCode ?? child.signalCode ?? 'none';
      const lastLines = readFileSync(logFile, 'utf8').split('\n').slice(-LOG_LINES_SHOWN).join('\n');
      throw new Error(`${member.name} didn't start (exit status: ${state}); its log ends with:\n${lastLines}`, { cause });
    }
  }

  isRunning(member: LocalMember): boolean {
    return this.#processes.has(member.name);
  }

  processId(member: LocalMember): number {
    return present(this.#processes.get(member.name)?.pid, 'the member runs');
  }

  /** From its next start on, the member has the largest limit that its volume can promise, which leaves no room for objects. */
  reserveVolume({ name }: LocalMember, isReserved = true): void {
    const [file, { blocks, bsize }] = [join(this.folder, `${name}.yaml`), statfsSync(this.folder)];
    const config = JSON.parse(readFileSync(file, 'utf8')) as { limits: object };
    const dataBytesMax = isReserved ? Math.floor(DATA_SHARE_OF_FILE_SYSTEM * blocks * bsize) : 1e8;
    writeFileSync(file, JSON.stringify({ ...config, limits: { ...config.limits, dataBytesMax } }));
  }

  /**
   * Kills the member and resolves when its process has ended. The default is SIGKILL, which keeps the page cache, unlike a power failure.
   */
  async kill(member: LocalMember, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const child = this.#processes.get(member.name);
    if (!child) return;
    const gone = new Promise<void>((resolve) => child.once('exit', () => resolve()));
    child.kill(signal);
    await gone;
  }

  async createCluster(): Promise<void> {
    const all = await Promise.all(this.members.map(async (member) => present(await this.status(member), 'the member answers')));
    for (const member of this.members) {
      const own = all.filter((_, index) => this.members[index]?.shard === member.shard);
      const members = own.map(({ memberId, name }) => ({ id: memberId, name }));
      const { clusterId: first = 'local-test' } = this.#options;
      const clusterId = member.shard === 0 ? first : `${first}-${member.shard}`;
      const body = {
        clusterId,
        generation: { number: 1, id: '0'.repeat(16) },
        epoch: 1,
        members,
        featureLevel: this.#options.featureLevels?.[member.shard],
      };
      const answer = await this.admin(member, ADMIN_PATHS.bootstrap, body);
      assert(answer.status === 200, `bootstrap of ${member.name}: ${JSON.stringify(answer.body)}`);
    }
  }

  /** Starts the empty `member` unless it is running, adds it to the cluster of `leader` as a learner, and promotes it to a voter. */
  async join(leader: LocalMember, member: LocalMember): Promise<void> {
    if (!this.isRunning(member)) await this.start(member);
    const { memberId } = present(await this.status(member), 'the member answers');
    const { clusterId, generation } = present(await this.status(leader), 'the leader answers');
    const joined = await this.admin(member, ADMIN_PATHS.join, { clusterId, generation });
    assert(joined.status === 200, `joining ${member.name}: ${JSON.stringify(joined.body)}`);
    const change = async (change: object): Promise<boolean> => {
      const expectedIndex = (await this.status(leader))?.replication?.committedConfiguration.index;
      return (await this.admin(leader, ADMIN_PATHS.changeConfiguration, { change, expectedIndex })).status === 200;
    };
    await eventually(`${member.name} is a learner`, () => change({ type: 'add-learner', id: memberId, name: member.name }));
    await eventually(`${member.name} is a voter`, () => change({ type: 'promote', id: memberId }));
  }

  /** Null if the member doesn't respond. */
  async status(member: LocalMember, confirm = false): Promise<NodeStatus | null> {
    try {
      const answer = await fetch(`http://127.0.0.1:${member.httpPort}/status${confirm ? '?confirm=true' : ''}`);
      return (await answer.json()) as NodeStatus;
    } catch {
      return null;
    }
  }

  /** The value of a Prometheus metric without labels. Waits first, because a member reuses its last rendering for a moment. */
  async metric(member: LocalMember, name: string): Promise<number> {
    await sleep(METRICS_REUSE_MS);
    const lines = (await (await fetch(`http://127.0.0.1:${member.httpPort}/metrics`)).text()).split('\n');
    return Number(lines.find((line) => line.startsWith(`${name} `))?.slice(name.length));
  }

  async admin(
    member: LocalMember,
    path: string,
    body: object,
    token = TOKEN,
  ): Promise<{ readonly status: number; readonly body: unknown }> {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const answer = await fetch(`http://127.0.0.1:${member.httpPort}${path}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    });
    return { status: answer.status, body: await answer.json() };
  }

  /** Waits for a member that reports itself as leader and has this confirmed by a quorum. */
  async leader(shard = 0): Promise<LocalMember> {
    let found: LocalMember | null = null;
    await eventually('a confirmed leader', async () => {
      const statuses = await Promise.all(this.members.map((member) => this.status(member, true)));
      found = this.members.find((member, index) => member.shard === shard && statuses[index]?.confirmed) ?? null;
      return found !== null;
    });
    return present(found as LocalMember | null, 'just found');
  }

  async stop(): Promise<void> {
    await Promise.all(this.members.map((member) => this.kill(member)));
    rmSync(this.folder, { recursive: true, force: true });
  }

  #configuration(member: LocalMember, peerPorts: readonly number[]): string {
    const { memoryLimit } = this.#options;
    const interfaces = member.shard === 0 ? (this.#options.interfaces ?? []) : [];
    const sentinelMasterNames = member.shard === 0 ? this.#options.sentinelMasterNames : undefined;
    const hasS3 = this.#options.interfaces?.includes('s3') === true;
    return JSON.stringify({
      name: member.name,
      dataFolder: member.folder,
      host: '127.0.0.1',
      shard: member.shard,
      clientPort: member.clientPort,
      clusterPort: member.clusterPort,
      peerPort: member.peerPort,
      httpPort: member.httpPort,
      ...(interfaces.includes('s3') ? { s3Port: member.s3Port } : {}),
      ...(hasS3 ? { chunkPort: member.chunkPort } : {}),
      ...(interfaces.includes('etcd') ? { etcdPort: member.etcdPort } : {}),
      ...(sentinelMasterNames && { sentinelMasterNames, sentinelPort: member.sentinelPort, replicaPort: member.replicaPort }),
      peers: this.members.map(({ name, clusterPort, chunkPort, etcdPort, clientPort, sentinelPort, replicaPort }, index) => ({
        name,
        host: this.#options.announcedHost ?? '127.0.0.1',
        port: peerPorts[index],
        clusterPort,
        ...(hasS3 ? { chunkPort } : {}),
        ...(interfaces.includes('etcd') ? { etcdPort } : {}),
        ...(sentinelMasterNames && { clientPort, sentinelPort, replicaPort }),
      })),
      peerSecretFile: join(this.folder, 'peer-secret'),
      adminTokenFile: join(this.folder, 'admin-token'),
      clientPasswordFile: this.#options.hasPassword === false ? undefined : join(this.folder, 'client-password'),
      usersFile: this.#options.users && join(this.folder, 'users'),
      etcdClientCaFile: this.#options.clientCa === undefined ? undefined : this.clientCaFile,
      tlsFolder: this.#options.tls && this.tlsFolder(member),
      protocol: this.#options.protocol ?? 'Raft',
      stopDelayMs: this.#options.stopDelayMs ?? 0,
      minReplicasToAck: this.#options.minReplicasToAck ?? 0,
      ...(this.#options.readsUnderLease ? { reads: 'Lease' } : {}),
      memoryLimitBytes: memoryLimit === undefined ? undefined : quantityToInteger(memoryLimit),
      limits: { segmentBytes: 1024 * 1024, ...this.#options.limits },
    });
  }
}
