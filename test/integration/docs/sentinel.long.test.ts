/** Runs the commands of docs/guides/migrate.md that take Valkey with Sentinel to three members and back, while a client writes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { memberName, membersServiceName, shardNamed } from '../../../src/operator/render/names.ts';
import { programFolder, Reading } from '../../docs/reading.ts';
import { Shell } from '../../docs/shell.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { programOf, startValkey } from '../../support/newer-servers.ts';
import { freePorts } from '../../support/ports.ts';
import { buildProgram } from '../../support/program.ts';
import { ServiceAddress } from '../../support/service-address.ts';
import { eventually } from '../../support/system.ts';

const HOST = '127.0.0.1';
const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const clean of cleanups.splice(0).reverse()) await clean();
});

function kept(client: Redis): Redis {
  cleanups.push(() => client.disconnect());
  return client.on('error', () => undefined);
}

const connect = (port: number): Redis => kept(new Redis({ host: HOST, port, password: PASSWORD }));

async function startServer(...options: string[]): Promise<number> {
  const passwords = ['--requirepass', PASSWORD, '--masterauth', PASSWORD];
  const server = await startValkey([...passwords, '--repl-diskless-sync-delay', '0', ...options]);
  cleanups.push(() => server.stop());
  return server.port;
}

async function startSentinel(folder: string, port: number, primary: number): Promise<void> {
  const file = join(folder, `sentinel-${port}.conf`);
  const master = `sentinel monitor mymaster ${HOST} ${primary} 2\nsentinel auth-pass mymaster "${PASSWORD}"`;
  writeFileSync(file, `bind ${HOST}\nport ${port}\nrequirepass "${PASSWORD}"\n${master}\n`);
  const child = spawn(programOf('valkey', 'valkey-server'), [file, '--sentinel'], { cwd: folder, stdio: 'ignore' });
  const exited = once(child, 'exit');
  cleanups.push(() => child.kill('SIGKILL') && exited);
  await connect(port).ping();
}

/** Appends numbers to a list, several at a time, through whichever master the sentinels name. */
class Application {
  readonly #key: string;
  readonly #acknowledged: string[] = [];
  readonly #loops: Promise<void>[];
  #isStopped = false;

  constructor(key: string, sentinelPorts: readonly number[]) {
    const sentinels = sentinelPorts.map((port) => ({ host: HOST, port }));
    const client = kept(new Redis({ sentinels, name: 'mymaster', password: PASSWORD, sentinelPassword: PASSWORD }));
    cleanups.push(() => (this.#isStopped = true));
    this.#key = key;
    let count = 0;
    this.#loops = Array.from({ length: 4 }, async () => {
      while (!this.#isStopped) {
        const number = String((count += 1));
        if (await client.rpush(key, number).catch(() => 0)) this.#acknowledged.push(number);
        await sleep(2);
      }
    });
  }

  async writesMore(): Promise<void> {
    const goal = this.#acknowledged.length + 100;
    await eventually(`${this.#key} grows`, () => this.#acknowledged.length >= goal, 60_000);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }

  /** The acknowledged writes that the server lacks. */
  async missingIn(server: Redis): Promise<readonly string[]> {
    const acknowledged = [...this.#acknowledged];
    const stored = new Set(await server.lrange(this.#key, 0, -1));
    return acknowledged.filter((number) => !stored.has(number));
  }
}

test('a Sentinel setup moves to a cluster and back under load, and keeps every acknowledged write', async () => {
  const program = buildProgram();
  const cluster = await LocalCluster.create({ program, sentinelMasterNames: 'mymaster' });
  cleanups.push(() => cluster.stop());
  const service = await ServiceAddress.open(cluster.members.map(({ clientPort }) => clientPort));
  cleanups.push(() => service.close());
  const primary = await startServer();
  const replica = await startServer('--replicaof', HOST, String(primary));
  const sentinels = await freePorts(3);
  await Promise.all(sentinels.map((port) => startSentinel(cluster.folder, port, primary)));
  // The first leader is killed below, so this member follows during the way back.
  const member = await cluster.leader();
  const pod = `${memberName(shardNamed('orders', 0), 0)}.${membersServiceName('orders')}`;
  const ports = { [pod]: member.clientPort, orders: service.port, 'old-0': primary, 'old-1': replica };
  writeFileSync(join(cluster.folder, 'orders.password'), PASSWORD);
  const shell = new Shell({
    folder: cluster.folder,
    env: { PATH: `${programFolder(cluster.folder, program)}:${process.env['PATH'] ?? ''}` },
    replacements: [
      ...sentinels.map((port, at) => [`sentinel-${at}:26379`, `${HOST}:${port}`] as const),
      ...Object.entries(ports).flatMap(([name, port]) =>
        [':', ' '].map((separator) => [`${name}${separator}6379`, `${HOST}${separator}${port}`] as const),
      ),
    ],
  });
  cleanups.push(() => shell.close());
  const reading = new Reading('a Sentinel setup');
  const application = new Application('all-the-time', sentinels);
  const follow = async (words: string): Promise<void> => {
    await application.writesMore();
    await shell.run(reading.next(words));
  };

  for (const words of ['announce()', 'quorate import', 'announce orders']) await follow(words);
  await application.writesMore();
  expect(await application.missingIn(connect(service.port))).toEqual([]);

  const moved = new Application(
    'in-between',
    cluster.members.map(({ sentinelPort }) => sentinelPort),
  );
  await moved.writesMore();
  await cluster.kill(member);
  await moved.writesMore();
  await cluster.start(member);
  await moved.stop();

  for (const words of ['REPLICAOF orders', 'announce old-0']) await follow(words);
  await application.writesMore();
  await application.stop();
  const [first, second] = [connect(primary), connect(replica)];
  expect([await application.missingIn(first), await moved.missingIn(first), reading.unread]).toEqual([[], [], []]);
  await eventually(
    'the replica has all writes',
    async () => (await application.missingIn(second).catch(() => null))?.length === 0,
    60_000,
  );
});
