/** Patroni manages two PostgreSQL servers through the JSON gateway, with a password. Needs root, to run them as `postgres`. */
import { chmodSync, chownSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { PASSWORD } from '../../support/local-cluster.ts';
import { freePorts } from '../../support/ports.ts';
import { eventually } from '../../support/system.ts';
import { addressesOf, killLeader, KILLS, run } from './suite.ts';
import type { Suite } from './suite.ts';

const TTL_SECONDS = 20;

export async function runPatroni(suite: Suite): Promise<void> {
  const cluster = await suite.quorate({ hasPassword: true });
  const programs = `/usr/lib/postgresql/${readdirSync('/usr/lib/postgresql').at(-1)}/bin`;
  const [uid, gid] = await Promise.all(['-u', '-g'].map(async (flag) => Number((await run('id', [flag, 'postgres'])).output)));
  chmodSync(suite.folder, 0o755);
  const ports = await freePorts(4);
  const start = (number: number) => {
    const [name, port, apiPort] = [`pg-${number}`, ports[number]!, ports[2 + number]!];
    const folder = join(suite.folder, name);
    mkdirSync(folder);
    chownSync(folder, uid!, gid!);
    const login = { username: 'postgres', password: 'unused' };
    const settings = {
      ...{ scope: 'orders', name, etcd3: { hosts: addressesOf(cluster), username: 'default', password: PASSWORD } },
      restapi: { listen: `127.0.0.1:${apiPort}`, connect_address: `127.0.0.1:${apiPort}` },
      bootstrap: { dcs: { ttl: TTL_SECONDS, loop_wait: 2, retry_timeout: 8, synchronous_mode: true } },
      postgresql: {
        ...{
          listen: `127.0.0.1:${port}`,
          connect_address: `127.0.0.1:${port}`,
          data_dir: join(folder, 'data'),
          bin_dir: programs,
        },
        ...{ pgpass: join(folder, 'pgpass'), parameters: { unix_socket_directories: folder } },
        pg_hba: ['host all all 127.0.0.1/32 trust', 'host replication all 127.0.0.1/32 trust'],
        authentication: { superuser: login, replication: { ...login, username: 'replicator' } },
      },
    };
    writeFileSync(join(folder, 'patroni.yaml'), JSON.stringify(settings));
    const stopPostgres = async () =>
      run('runuser', ['-u', 'postgres', '--', join(programs, 'pg_ctl'), 'stop', '-m', 'immediate', '-D', join(folder, 'data')]);
    suite.cleanups.push(stopPostgres);
    const patroni = suite.start(name, 'patroni', [join(folder, 'patroni.yaml')], {
      uid,
      gid,
      cwd: folder,
      env: { PATH: '/usr/bin:/bin' },
    });
    const has = async (role: string): Promise<boolean> =>
      fetch(`http://127.0.0.1:${apiPort}/${role}`).then(
        ({ ok }) => ok,
        () => false,
      );
    const sql = async (text: string) =>
      run(join(programs, 'psql'), ['-h', '127.0.0.1', '-p', String(port), '-U', 'postgres', '-XAtc', text]);
    return { patroni, stopPostgres, has, sql };
  };
  const first = start(0);
  await eventually('the first server is the primary', async () => first.has('primary'));
  const second = start(1);
  await eventually('the second server is a synchronous replica', async () => second.has('synchronous'));
  suite.report('Version', (await run('patroni', ['--version'])).output.trim());
  await first.sql('create table orders (id int)');

  const tally = { written: 0, failed: 0, isDone: false };
  const writing = (async () => {
    while (!tally.isDone) {
      await sleep(100);
      if ((await first.sql('insert into orders values (1)')).ok && (await first.has('primary'))) tally.written += 1;
      else tally.failed += 1;
    }
  })();
  for (let count = 0; count < KILLS; count += 1) await killLeader(cluster);
  tally.isDone = true;
  await writing;
  const isGood = tally.failed === 0 && tally.written > 0 && (await second.has('synchronous'));
  suite.report(
    `Inserts into the primary while our leader is killed ${KILLS} times`,
    `${tally.written} succeeded, ${tally.failed} failed`,
    isGood,
  );

  const killedAtMs = performance.now();
  first.patroni.kill('SIGKILL');
  await first.stopPostgres();
  await killLeader(cluster);
  await eventually('the replica takes over', async () => (await second.sql('insert into orders values (2)')).ok);
  const seconds = ((performance.now() - killedAtMs) / 1000).toFixed(0);
  const rows = Number((await second.sql('select count(*) from orders where id = 1')).output);
  const result = `the replica accepts writes after ${seconds} s (TTL ${TTL_SECONDS} s), and has ${rows} of ${tally.written} rows`;
  suite.report('The primary and our leader are killed together', result, rows === tally.written);
}
