/** The systems that `make bench` compares, each on free ports of loopback with its data in the folder for temporary files. */
import { execFile, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { DEFAULT_MEMORY_LIMIT } from '../../../src/api/pod-template.ts';
import { PROTOCOLS } from '../../../src/replication/consensus/protocols.ts';
import { present } from '../../../src/base/assert.ts';
import type { ProtocolName } from '../../../src/base/protocol-name.ts';
import { LocalCluster, PASSWORD, TOKEN } from '../../support/local-cluster.ts';
import { freePorts } from '../../support/ports.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { describeReply, RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';
import type { Guarantee } from './report.ts';
import { allocationsOf, withProbe } from './allocations.ts';
import type { Allocations } from './allocations.ts';

const run = promisify(execFile);
const CONSENSUS: Guarantee = { keepsWritesInFailover: true, hasLinearizableReads: true };
const ASYNCHRONOUS: Guarantee = { keepsWritesInFailover: false, hasLinearizableReads: false };

export interface Programs {
  /** test/bench/load */
  readonly load: string;
  /** Empty if the benchmark doesn't need it. */
  readonly etcd: string;
  readonly valkey: string;
  readonly quorate: string;
}

export interface Member {
  readonly address: string;
  readonly processId: number;
}

export interface System {
  readonly name: string;
  readonly protocol: 'resp' | 'etcd';
  readonly guarantee: Guarantee;
  readonly password?: string;
  /** Only the first member takes writes. */
  readonly hasPrimary?: true;
  /** Clients send WAITAOF after their writes. */
  readonly waitsForReplica?: boolean;
  /** @param linkMs round-trip time between members */
  start(linkMs: number): Promise<void>;
  stop(): Promise<void>;
  /** The leader or primary comes first. */
  members(): Promise<readonly Member[]>;
  backup(): Promise<void>;
  /** How much of the log each of these members has applied, in the system's own unit; NaN if it doesn't answer. */
  progress(members: readonly Member[]): Promise<readonly number[]>;
  /** How often each of these members has synced its log to disk; empty if the system doesn't say. */
  syncs(members: readonly Member[]): Promise<readonly number[]>;
  allocations?(): Promise<Allocations>;
  /** Drops all traffic between the members, or ends that. Needs a `linkMs` above 0. */
  setOutage(isOn: boolean): void;
  /** Replaces a dead leader, if the members don't do that themselves. Returns one that has the data of the new leader. */
  failOver(survivors: readonly Member[]): Promise<Member>;
}

/** What all systems share: they run programs as child processes, and `stop` kills them. */
abstract class LocalSystem {
  protected readonly programs: Programs;
  readonly #running = new Set<ChildProcess>();
  #proxyId: number | null = null;

  constructor(programs: Programs) {
    this.programs = programs;
  }

  /** Returns the process id. */
  protected run(program: string, args: readonly string[]): number {
    const child = spawn(program, args, { stdio: 'ignore' });
    this.#running.add(child);
    child.once('error', () => this.#running.delete(child));
    child.once('exit', () => this.#running.delete(child));
    return present(child.pid, `${program} starts`);
  }

  async syncs(_members: readonly Member[]): Promise<readonly number[]> {
    return [];
  }

  setOutage(isOn: boolean): void {
    process.kill(present(this.#proxyId, 'the members are linked by a proxy'), isOn ? 'SIGUSR1' : 'SIGUSR2');
  }

  async failOver([survivor]: readonly Member[]): Promise<Member> {
    return present(survivor, 'a member survives');
  }

  async stop(): Promise<void> {
    this.#proxyId = null;
    await Promise.all(
      [...this.#running].map(async (child) => {
        const gone = new Promise((resolve) => child.once('exit', resolve));
        child.kill('SIGKILL');
        await gone;
      }),
    );
  }

  /** Returns ports that forward to `ports` with this round-trip time. */
  protected async link(ports: readonly number[], linkMs: number): Promise<readonly number[]> {
    if (linkMs === 0) return ports;
    const proxyPorts = await freePorts(ports.length);
    const links = ports.map((port, index) => `127.0.0.1:${proxyPorts[index]}=127.0.0.1:${port}`);
    this.#proxyId = this.run(this.programs.load, ['delay', '-delay', `${linkMs / 2}ms`, '-links', links.join(',')]);
    return proxyPorts;
  }
}

/** The defaults are those of a StorageCluster. */
interface QuorateSettings {
  readonly protocol?: ProtocolName;
  /** Between members. */
  readonly hasTls?: boolean;
  readonly readsUnderLease?: boolean;
  readonly limits?: Readonly<Record<string, number>>;
  /** For the data of each member; temporary ones by default. */
  readonly folders?: readonly string[];
}

export class Quorate extends LocalSystem implements System {
  readonly name: string;
  readonly protocol = 'resp';
  readonly guarantee: Guarantee;
  readonly password = PASSWORD;
  readonly #settings: QuorateSettings;
  #cluster: LocalCluster | null = null;

  constructor(programs: Programs, name = 'Quorate', settings: QuorateSettings = {}) {
    super(programs);
    this.name = name;
    this.guarantee = PROTOCOLS[settings.protocol ?? 'Raft'].isAsynchronous ? ASYNCHRONOUS : CONSENSUS;
    this.#settings = settings;
  }

  async start(linkMs: number): Promise<void> {
    const { protocol = 'Raft', hasTls = true, readsUnderLease, limits, folders = [] } = this.#settings;
    this.#cluster = await LocalCluster.prepare({
      program: withProbe(this.programs.quorate),
      protocol,
      readsUnderLease,
      tls: hasTls ? newTlsFiles({ http: 'AcceptBoth' }) : undefined,
      memoryLimit: DEFAULT_MEMORY_LIMIT,
      limits: { segmentBytes: 16 * 1024 * 1024, ...limits },
      link: (ports) => this.link(ports, linkMs),
    });
    for (const [index, folder] of folders.entries())
      symlinkSync(folder, present(this.#cluster.members[index], 'a member for each folder').folder);
    await this.#cluster.startAll();
    await this.#cluster.createCluster();
    await this.#cluster.leader();
  }

  override async stop(): Promise<void> {
    await this.#cluster?.stop();
    await super.stop();
  }

  async members(): Promise<readonly Member[]> {
    const cluster = present(this.#cluster, 'started');
    const leader = await cluster.leader();
    return [leader, ...cluster.members.filter((member) => member !== leader)].map((member) => ({
      address: `127.0.0.1:${member.clientPort}`,
      processId: cluster.processId(member),
    }));
  }

  async progress(members: readonly Member[]): Promise<readonly number[]> {
    const cluster = present(this.#cluster, 'started');
    const statuses = await Promise.all(members.map((member) => cluster.status(this.#local(member))));
    return statuses.map((status) => status?.replication?.appliedIndex ?? NaN);
  }

  override async syncs(members: readonly Member[]): Promise<readonly number[]> {
    const cluster = present(this.#cluster, 'started');
    return Promise.all(members.map((member) => cluster.metric(this.#local(member), 'quorate_wal_batches')));
  }

  allocations(): Promise<Allocations> {
    const cluster = present(this.#cluster, 'started');
    return allocationsOf(cluster.members.map((member) => ({ ...member, processId: cluster.processId(member) })));
  }

  #local({ processId }: Member): LocalMember {
    const cluster = present(this.#cluster, 'started');
    return present(
      cluster.members.find((member) => cluster.processId(member) === processId),
      'a member',
    );
  }

  async backup(): Promise<void> {
    const { httpPort } = await present(this.#cluster, 'started').leader();
    const answer = await fetch(`http://127.0.0.1:${httpPort}${ADMIN_PATHS.snapshot}`, {
      headers: { authorization: `Bearer ${TOKEN}` },
    });
    if (!answer.ok) throw new Error(`the backup failed with status ${answer.status}`);
    await answer.arrayBuffer();
  }
}

interface ValkeySettings {
  readonly appendfsync?: 'always' | 'everysec';
  readonly waitsForReplica?: boolean;
  /** For the data of each server; temporary ones by default. */
  readonly folders?: readonly string[];
}

/** A primary and two replicas, which by default all sync every write. */
export class Valkey extends LocalSystem implements System {
  readonly name: string;
  readonly protocol = 'resp';
  readonly guarantee: Guarantee;
  readonly hasPrimary = true;
  readonly waitsForReplica: boolean;
  /** The address of the primary behind the link that the replicas use. */
  distantPrimary = '';
  readonly #appendfsync: string;
  readonly #folders: readonly string[];
  #members: readonly Member[] = [];

  constructor(programs: Programs, { waitsForReplica = false, folders = [], appendfsync = 'always' }: ValkeySettings = {}) {
    super(programs);
    this.#folders = folders;
    this.#appendfsync = appendfsync;
    this.name = waitsForReplica ? 'Valkey with WAITAOF' : 'Valkey';
    // A read can still return a write that no replica has yet, or come from a primary that has been replaced.
    this.guarantee = { ...ASYNCHRONOUS, keepsWritesInFailover: waitsForReplica };
    this.waitsForReplica = waitsForReplica;
  }

  async start(linkMs: number): Promise<void> {
    this.#members = await this.launch(linkMs);
  }

  protected folderOf(index: number): string {
    return this.#folders[index] ?? mkdtempSync(join(tmpdir(), 'server-'));
  }

  /** Returns when the replicas follow the first one. */
  protected async launch(linkMs: number): Promise<readonly Member[]> {
    const ports = await freePorts(3);
    const [linkPort = 0] = await this.link(ports.slice(0, 1), linkMs);
    this.distantPrimary = `127.0.0.1:${linkPort}`;
    const members = ports.map((port, index) => {
      const settings = {
        port: String(port),
        bind: '127.0.0.1',
        dir: this.folderOf(index),
        save: '',
        appendonly: 'yes',
        appendfsync: this.#appendfsync,
        'repl-diskless-sync-delay': '0',
      };
      const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]);
      if (index > 0) args.push('--replicaof', '127.0.0.1', String(linkPort));
      return { address: `127.0.0.1:${port}`, processId: this.run(this.programs.valkey, args) };
    });
    // After its first copy, a replica rewrites its log before it syncs further writes.
    const ready = ['master_link_status:up', 'aof_rewrite_in_progress:0', 'aof_rewrite_scheduled:0'];
    for (const replica of members.slice(1))
      await eventually('the replica is connected', async () => {
        const info = await askValkey(replica, 'INFO');
        return ready.every((line) => info.includes(line));
      });
    return members;
  }

  async members(): Promise<readonly Member[]> {
    return this.#members;
  }

  async progress(members: readonly Member[]): Promise<readonly number[]> {
    const answers = await Promise.all(members.map((member) => askValkey(member, 'INFO', 'replication')));
    return answers.map((answer) => Number(/^master_repl_offset:(\d+)/m.exec(answer)?.[1]));
  }

  /** Promotes the replica that has received the most, as Sentinel does. */
  override async failOver(survivors: readonly Member[]): Promise<Member> {
    for (const replica of survivors)
      await eventually('the replica has read all that the primary sent', async () =>
        (await askValkey(replica, 'INFO', 'replication')).includes('master_link_status:down'),
      );
    const offsets = await this.progress(survivors);
    const best = present(survivors[offsets.indexOf(Math.max(...offsets))], 'the replicas answer');
    await askValkey(best, 'REPLICAOF', 'NO', 'ONE');
    return best;
  }

  async backup(): Promise<void> {
    // SCHEDULE: Valkey would otherwise reject it while it rewrites its log.
    const reply = await askValkey(present(this.#members[0], 'started'), 'BGSAVE', 'SCHEDULE');
    if (!reply.startsWith('Background saving')) throw new Error(`BGSAVE failed: ${reply}`);
  }
}

/** The servers of another Valkey, with clients that send WAITAOF. This saves loading the data twice. */
export class WaitingValkey extends Valkey {
  readonly #owner: System;

  constructor(programs: Programs, owner: System) {
    super(programs, { waitsForReplica: true });
    this.#owner = owner;
  }

  override members(): Promise<readonly Member[]> {
    return this.#owner.members();
  }
}

/** Empty if the server doesn't answer. */
export async function askValkey(member: Member, ...command: readonly string[]): Promise<string> {
  const client = await RespClient.connect({ host: '127.0.0.1', port: portOf(member) }).catch(() => null);
  const outcome = await client?.call(...command);
  client?.close();
  if (outcome?.type !== 'replied') return '';
  const { reply } = outcome;
  if (reply.type === 'bulk') return reply.bytes.toString();
  return reply.type === 'simple' ? reply.text : describeReply(reply);
}

export class Etcd extends LocalSystem implements System {
  readonly name = 'etcd';
  readonly protocol = 'etcd';
  readonly guarantee = CONSENSUS;
  #members: readonly Member[] = [];

  async start(linkMs: number): Promise<void> {
    const ports = await freePorts(6);
    const peerPorts = ports.slice(3);
    const url = (port: number | undefined): string => `http://127.0.0.1:${port}`;
    const peers = (await this.link(peerPorts, linkMs)).map(url);
    this.#members = peers.map((peer, index) => {
      const args = {
        name: `member-${index}`,
        'data-dir': mkdtempSync(join(tmpdir(), 'etcd-')),
        'listen-client-urls': url(ports[index]),
        'advertise-client-urls': url(ports[index]),
        'listen-peer-urls': url(peerPorts[index]),
        'initial-advertise-peer-urls': peer,
        'initial-cluster': peers.map((each, number) => `member-${number}=${each}`).join(','),
        // The history of all keys stays in the file until it is compacted: more than the default 2 GiB with large values.
        'quota-backend-bytes': String(8 * 1024 ** 3),
        'log-level': 'error',
      };
      const processId = this.run(
        this.programs.etcd,
        Object.entries(args).map(([name, value]) => `--${name}=${value}`),
      );
      return { address: `127.0.0.1:${ports[index]}`, processId };
    });
    await this.members();
  }

  async members(): Promise<readonly Member[]> {
    let leader: Member | undefined;
    await eventually('etcd has a leader', async () => {
      const statuses = await Promise.all(this.#members.map(etcdStatus));
      const leads = statuses.map((status) => status.leader !== undefined && status.leader === status.header?.member_id);
      leader = this.#members.find((_, index) => leads[index]);
      return leader !== undefined;
    });
    return [present(leader, 'just found'), ...this.#members.filter((member) => member !== leader)];
  }

  async progress(members: readonly Member[]): Promise<readonly number[]> {
    return (await Promise.all(members.map(etcdStatus))).map(({ raftAppliedIndex }) => Number(raftAppliedIndex));
  }

  async backup(): Promise<void> {
    const [leader] = await this.members();
    await run(this.programs.load, ['backup', '-addresses', present(leader, 'has members').address]);
  }
}

export function portOf({ address }: Member): number {
  return Number(address.split(':')[1]);
}

interface EtcdStatus {
  readonly leader?: string;
  readonly raftAppliedIndex?: string;
  readonly header?: { readonly member_id?: string };
}

/** Empty if the member doesn't answer. */
async function etcdStatus({ address }: Member): Promise<EtcdStatus> {
  try {
    const answer = await fetch(`http://${address}/v3/maintenance/status`, { method: 'POST', body: '{}' });
    return (await answer.json()) as EtcdStatus;
  } catch {
    return {};
  }
}
