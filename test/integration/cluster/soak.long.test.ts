/**
 * Rule S17: whatever clients do to three full members, none exceeds its memory, and short writes keep working.
 * SOAK_SEED, SOAK_MINUTES, SOAK_MEMORY (such as 5Gi) and SOAK_ONLY (a pattern for workloads) change the run,
 * and SOAK_TRACE=yes prints the memory and the waits of each episode, and the 99th percentiles at the end.
 */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { createSecureContext } from 'node:tls';
import { expect, test } from '@jest/globals';
import { quantityToInteger } from '../../../src/api/quantity.ts';
import { MEMORY_LIMIT_MIN, mostDataBytesOf } from '../../../src/api/sizing.ts';
import { present } from '../../../src/base/assert.ts';
import { FEATURE_LEVEL_MAX } from '../../../src/base/build.ts';
import { newTlsFiles } from '../../support/tls.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { memoryMibOf } from '../../support/process-usage.ts';
import { buildProgram } from '../../support/program.ts';
import { S3Client } from '../../support/s3-client.ts';
import { runSoak } from '../../support/soak/soak.ts';
import type { Episode, Workload } from '../../support/soak/workloads.ts';

const { SOAK_SEED = '1', SOAK_MINUTES = '0', SOAK_MEMORY = MEMORY_LIMIT_MIN, SOAK_ONLY, SOAK_TRACE } = process.env;
const MIB = 1024 * 1024;
const LIMIT_BYTES = present(quantityToInteger(SOAK_MEMORY), 'SOAK_MEMORY is a quantity');
const DURATION_MS = Number(SOAK_MINUTES) * 60_000;
const program = buildProgram();

/** A call may fail: a member may be down, or refuse it. */
async function repeat({ isOver }: Episode, clients: number, call: (client: number) => Promise<unknown>): Promise<void> {
  const loop = async (_: unknown, client: number): Promise<void> => {
    while (!isOver()) await call(client).catch(() => new Promise((resolve) => setTimeout(resolve, 200)));
  };
  await Promise.all(Array.from({ length: clients }, loop));
}

const tls = newTlsFiles({ clients: 'AcceptBoth', members: 'Require', http: 'Disabled' });

const reconnect: Workload = async ({ connect, isOver }) => {
  const context = createSecureContext({ ca: tls['ca.crt'] });
  for (let client = 0; client < 5000 && !isOver(); client += 1) {
    connect(context);
    // The witnesses run in this process, too.
    if (client % 100 === 0) await nextTurn();
  }
};

/** The pause is long enough that publishers stop waiting for these members, and too short to end their connections. */
function messagesDuringPause(cluster: LocalCluster): Workload {
  return async (episode) => {
    const clients = Array.from({ length: 12 }, () => episode.connect());
    const message = Buffer.alloc(50_000, 'm');
    const publish = async (client: number): Promise<unknown> =>
      (await clients[client]!.run(Array.from({ length: 20 }, () => ['PUBLISH', 'nobody', message]))) || sleep(200);
    const signal = (name: string): void => {
      for (const member of cluster.members.slice(1)) if (cluster.isRunning(member)) process.kill(cluster.processId(member), name);
    };
    signal('SIGSTOP');
    await Promise.all([repeat(episode, clients.length, publish), sleep(2900).then(() => signal('SIGCONT'))]);
  };
}

function otherInterfaces(cluster: LocalCluster): Record<string, Workload> {
  const memberFor = ({ random }: Episode): LocalMember => present(cluster.members[random.below(3)], 'a member');
  return {
    objects: async (episode) => {
      const [s3, content] = [new S3Client(memberFor(episode)), Buffer.alloc(2 * MIB, 'o')];
      await s3.ask('PUT /soak').catch(() => null);
      await repeat(episode, 20, async (client) => {
        await s3.ask(`PUT /soak/${client}`, content);
        await s3.ask(`GET /soak/${client}`);
      });
    },
    'large ranges of etcd': async (episode) => {
      const etcd = new EtcdClient(memberFor(episode).etcdPort);
      await etcd.logIn('default', PASSWORD).catch(() => null);
      for (let key = 0; key < 4; key += 1) await etcd.put(`soak/${key}`, 'e'.repeat(MIB / 2)).catch(() => null);
      await repeat(episode, 40, () => etcd.range('soak/', 'soak0'));
      etcd.session.destroy();
    },
  };
}

test(
  `S17: random workloads keep three full members within ${SOAK_MEMORY}: seed ${SOAK_SEED}`,
  async () => {
    const limits = { segmentBytes: 16 * MIB, dataBytesMax: mostDataBytesOf(LIMIT_BYTES) };
    const cluster = await LocalCluster.create({
      program,
      memoryLimit: SOAK_MEMORY,
      limits,
      tls,
      featureLevels: [FEATURE_LEVEL_MAX],
      interfaces: ['s3', 'etcd'],
    });
    const peaksMib: number[] = [];
    // The kernel drops the pages of Node.js itself before it kills anything.
    const programMib = Math.max(...cluster.members.map((member) => memoryMibOf(cluster.processId(member), 'RssFile')));
    const notePeak = (member: LocalMember): number => peaksMib.push(memoryMibOf(cluster.processId(member), 'VmHWM') - programMib);
    const restarted = new Set<LocalMember | undefined>();
    const restart: Workload = async (episode) => {
      const member = present(cluster.members[episode.random.below(3)], 'a member');
      notePeak(member);
      restarted.add(member);
      await cluster.kill(member);
      await repeat(episode, 1, () => new Promise((resolve) => setTimeout(resolve, 100)));
      await cluster.start(member);
    };
    const trace = async (names: readonly string[], waitsMs: readonly number[]): Promise<void> => {
      const lines = cluster.members.map(async (member) => {
        const status = await cluster.status(member);
        const parts = Object.entries(status?.memory ?? {}).map(([name, bytes]) => `${name} ${Math.round(bytes / MIB)}`);
        const [now, peak] = (['VmRSS', 'VmHWM'] as const).map((field) =>
          Math.round(memoryMibOf(cluster.processId(member), field)),
        );
        return `  ${status?.replication?.role} in term ${status?.replication?.term}: ${now}, at most ${peak} MiB; ${parts.slice(2).join(', ')}\n`;
      });
      process.stderr.write(
        `${names.join(', ')}: writes waited up to ${waitsMs.join(', ')} ms\n${(await Promise.all(lines)).join('')}`,
      );
    };
    try {
      const report = await runSoak({
        addresses: cluster.members.map(({ clientPort }) => ({ host: '127.0.0.1', port: clientPort })),
        password: PASSWORD,
        seed: Number(SOAK_SEED),
        durationMs: DURATION_MS,
        scale: Math.ceil(LIMIT_BYTES / (1024 * MIB)),
        only: SOAK_ONLY === undefined ? undefined : new RegExp(SOAK_ONLY),
        more: {
          ...otherInterfaces(cluster),
          '5,000 clients that reconnect with TLS': reconnect,
          'a restart': restart,
          'messages while members pause': messagesDuringPause(cluster),
        },
        wasRestarted: (position) => restarted.has(cluster.members[position]),
        ...(SOAK_TRACE === undefined ? {} : { onEpisode: trace }),
      });
      cluster.members.forEach(notePeak);
      if (SOAK_TRACE !== undefined) process.stderr.write(`${JSON.stringify({ ...report, peaksMib }, null, 1)}\n`);
      expect(report.faults).toEqual([]);
      expect(Math.max(...peaksMib)).toBeLessThan(LIMIT_BYTES / MIB);
    } finally {
      await cluster.stop();
    }
  },
  DURATION_MS + 30 * 60_000,
);
