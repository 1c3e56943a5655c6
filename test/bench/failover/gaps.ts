/**
 * Measures how long writes stop when the leader fails, and how often a leader is replaced without a reason. Three members run as real
 * processes on loopback. For each member, a client increments its own counter, one command at a time, and tries another member after an
 * error.
 */
import type { ProtocolName } from '../../../src/base/protocol-name.ts';
import { spawn } from 'node:child_process';
import { cpus } from 'node:os';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { present } from '../../../src/base/assert.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';
import { percentile } from '../../support/report.ts';

/** `kill` sends SIGKILL, `stop` SIGTERM and `freeze` SIGSTOP. `transfer` uses the admin call that transfers leadership. */
export const DISRUPTIONS = ['kill', 'stop', 'transfer', 'freeze'] as const;
export type Disruption = (typeof DISRUPTIONS)[number];

export interface Gaps {
  readonly disruption: Disruption;
  /** The time from the disruption until any member acknowledged a write that was sent after it. One value per round. */
  readonly anyClientMs: readonly number[];
  /** The longest time without an acknowledgement for one client. One value per client and round. */
  readonly eachClientMs: readonly number[];
}

export interface Rest {
  readonly seconds: number;
  readonly busyProcesses: number;
  /** The number of elections without any disruption. */
  readonly elections: number;
}

const PAUSE_MS = 5;
/** After a gap in the leader's messages, members keep a longer election timeout for up to 20 seconds. */
const QUIET_BEFORE_FREEZE_MS = 22_000;

/** A client that retries forever. */
class Writer {
  readonly #cluster: LocalCluster;
  readonly #key: string;
  #turn: number;
  #stopped = false;
  #roundMs = Infinity;
  #acknowledgedMs = performance.now();
  /** When the first write that was sent in this round was acknowledged. */
  firstMs: number | null = null;
  /** The longest gap in this round. */
  longestGapMs = 0;
  readonly done: Promise<void>;

  constructor(cluster: LocalCluster, home: number) {
    this.#cluster = cluster;
    this.#turn = home;
    this.#key = `writer-${home}`;
    this.done = this.#run();
  }

  beginRound(nowMs: number): void {
    this.#roundMs = nowMs;
    this.firstMs = null;
    this.longestGapMs = 0;
  }

  stop(): void {
    this.#stopped = true;
  }

  async #run(): Promise<void> {
    let client = await this.#connect();
    while (!this.#stopped) {
      if (client?.isOpen !== true) client = await this.#connect();
      const sentMs = performance.now();
      const outcome = await client?.call('INCR', this.#key);
      if (outcome?.type === 'replied' && outcome.reply.type === 'integer') {
        const nowMs = performance.now();
        this.longestGapMs = Math.max(this.longestGapMs, nowMs - this.#acknowledgedMs);
        this.#acknowledgedMs = nowMs;
        if (sentMs > this.#roundMs) this.firstMs ??= nowMs;
      } else {
        client?.close();
        this.#turn += 1;
      }
      await pause(PAUSE_MS);
    }
    client?.close();
  }

  async #connect(): Promise<RespClient | null> {
    const { members } = this.#cluster;
    const { clientPort: port } = present(members[this.#turn % members.length], 'a member');
    return RespClient.connect({ host: '127.0.0.1', port, password: PASSWORD }).catch(() => {
      this.#turn += 1;
      return null;
    });
  }
}

async function pause(delayMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, delayMs));
}

/** Waits until all members run, follow one leader and have caught up with its log. */
async function settled(cluster: LocalCluster): Promise<{ readonly leader: LocalMember; readonly term: number }> {
  let found: { leader: LocalMember; term: number } | null = null;
  await eventually(
    'all members follow one leader',
    async () => {
      const all = await Promise.all(cluster.members.map((member) => cluster.status(member)));
      const leaders = new Set(all.map((status) => status?.replication?.leader?.name));
      const leading = all.find((status) => status?.replication?.role === 'leader')?.replication;
      const isCaughtUp = leading?.progress.every(({ caughtUp, state }) => caughtUp && state === 'replicate') ?? false;
      if (leaders.size !== 1 || !leading?.leader || !isCaughtUp) return false;
      found = { leader: cluster.member(leading.leader.name), term: leading.term };
      return true;
    },
    60_000,
  );
  return present(found as { leader: LocalMember; term: number } | null, 'just found');
}

async function disrupt(cluster: LocalCluster, leader: LocalMember, disruption: Disruption, isOver: () => boolean): Promise<void> {
  if (disruption === 'transfer') await cluster.admin(leader, ADMIN_PATHS.transferLeadership, { to: null });
  else if (disruption === 'freeze') {
    process.kill(cluster.processId(leader), 'SIGSTOP');
    await eventually('a client writes again', isOver, 60_000).finally(() => process.kill(cluster.processId(leader), 'SIGCONT'));
  } else await cluster.kill(leader, disruption === 'kill' ? 'SIGKILL' : 'SIGTERM');
}

export async function measureGaps(
  program: string,
  disruption: Disruption,
  rounds: number,
  protocol: ProtocolName = 'Raft',
): Promise<Gaps> {
  const cluster = await LocalCluster.create({ program, protocol });
  const writers = cluster.members.map((_, home) => new Writer(cluster, home));
  const [anyClientMs, eachClientMs]: [number[], number[]] = [[], []];
  try {
    for (let round = 0; round < rounds; round += 1) {
      if (disruption === 'freeze') await pause(QUIET_BEFORE_FREEZE_MS);
      const { leader } = await settled(cluster);
      // Start each round at a different point of the heartbeat interval.
      await pause(200 + 17 * (round % 12));
      const startedMs = performance.now();
      for (const writer of writers) writer.beginRound(startedMs);
      await disrupt(cluster, leader, disruption, () => writers.some(({ firstMs }) => firstMs !== null));
      await eventually('every client writes again', () => writers.every(({ firstMs }) => firstMs !== null), 60_000);
      anyClientMs.push(Math.min(...writers.map(({ firstMs }) => firstMs ?? Infinity)) - startedMs);
      eachClientMs.push(...writers.map(({ longestGapMs }) => longestGapMs));
      if (!cluster.isRunning(leader)) await cluster.start(leader);
    }
  } finally {
    for (const writer of writers) writer.stop();
    await Promise.all(writers.map(({ done }) => done));
    await cluster.stop();
  }
  return { disruption, anyClientMs, eachClientMs };
}

/** @param busyPerCore how many busy processes per core to run next to the members */
export async function countElections(program: string, seconds: number, busyPerCore: number): Promise<Rest> {
  const cluster = await LocalCluster.create({ program });
  const busyProcesses = busyPerCore * cpus().length;
  const busy = Array.from({ length: busyProcesses }, () => spawn(process.execPath, ['-e', 'for (;;);'], { stdio: 'ignore' }));
  const writers = cluster.members.map((_, home) => new Writer(cluster, home));
  try {
    const before = await settled(cluster);
    await pause(seconds * 1000);
    const after = await settled(cluster);
    return { seconds, busyProcesses, elections: after.term - before.term };
  } finally {
    for (const process of busy) process.kill('SIGKILL');
    for (const writer of writers) writer.stop();
    await Promise.all(writers.map(({ done }) => done));
    await cluster.stop();
  }
}

/** `p50 / p99 / max` */
export function spreadOf(valuesMs: readonly number[]): string {
  return [0.5, 0.99, 1].map((fraction) => Math.round(percentile(valuesMs, fraction))).join(' / ');
}
