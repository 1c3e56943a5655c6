/** Servers that applications use while they are killed: Quorate, or with SERVER=redis, a single Redis for comparison. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LocalCluster, PASSWORD } from '../support/local-cluster.ts';
import { startValkey } from '../support/newer-servers.ts';
import { startRedisServer } from '../support/redis-server.ts';
import { killLeader, transfer } from './clients/measure.ts';
import { PROGRAM } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';

/** As long as `killLeader` waits before it restarts a member. */
const RESTART_AFTER_MS = 500;

const isRedis = process.env['SERVER'] === 'redis';

export interface Server {
  readonly ports: readonly number[];
  /** Kills the process that orders the writes. Resolves when it is back. */
  kill(): Promise<void>;
  transfer(): Promise<void>;
}

/** The server stops when the run ends. */
export async function startServer(run: Run, hasPassword: boolean, members = 3): Promise<Server> {
  if (isRedis) return startSingle(run, hasPassword, startRedisServer);
  // With a memory limit, members get the same settings for Node.js as in a pod.
  const cluster = await LocalCluster.create({ program: PROGRAM, hasPassword, members, memoryLimit: '1Gi' });
  run.defer(() => cluster.stop());
  return {
    ports: cluster.members.map(({ clientPort }) => clientPort),
    kill: () => killLeader(cluster),
    transfer: () => transfer(cluster),
  };
}

/** A single Valkey without a password. It shows which failures also happen without Quorate. */
export function startControl(run: Run): Promise<Server> {
  return startSingle(run, false, startValkey);
}

/** It syncs every write, so it also keeps them when it is killed. */
async function startSingle(run: Run, hasPassword: boolean, start: typeof startValkey): Promise<Server> {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-redis-'));
  const options = [
    '--appendonly',
    'yes',
    '--appendfsync',
    'always',
    '--dir',
    folder,
    '--requirepass',
    hasPassword ? PASSWORD : '',
  ];
  let redis = await start(options);
  run.defer(() => rmSync(folder, { recursive: true, force: true }));
  run.defer(() => redis.stop());
  const { port } = redis;
  return {
    ports: [port, port, port],
    kill: async () => {
      await redis.stop();
      await sleep(RESTART_AFTER_MS);
      redis = await start(options, port);
    },
    transfer: () => Promise.resolve(),
  };
}
