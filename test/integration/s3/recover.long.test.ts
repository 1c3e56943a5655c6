/** `quorate recover` with objects and etcd keys. Two members are left of the cluster, and each lacks some chunks. */
import { cpSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import type { MemberFolder } from '../../../src/backup/recovery/folder-report.ts';
import { systemRandom } from '../../../src/system/random.ts';
import { openDataFolder } from '../../../src/replication/log/data-folder.ts';
import { openNodeDisk } from '../../../src/replication/log/node-disk.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { LocalCluster, PASSWORD, TOKEN } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { runProgram } from '../../support/run-program.ts';
import { chunkFiles, S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
const contentOf = (key: string) => `${key}!`.repeat(14_000);
let cluster: LocalCluster;
let [first, second]: LocalMember[] = [];
let revision = 0;

async function putInEtcd({ etcdPort }: LocalMember): Promise<number> {
  const etcd = await new EtcdClient(etcdPort).logIn('default', PASSWORD);
  return (await etcd.put('key', 'value').finally(() => etcd.session.destroy())).header!.revision;
}

function lose(member: LocalMember, ...keys: readonly string[]): void {
  for (const file of chunkFiles(member)) if (keys.some((key) => readFileSync(file).includes(contentOf(key)))) rmSync(file);
}

async function expectRecovered(member: LocalMember): Promise<void> {
  const leader = await cluster.leader();
  // The member may not have verified its chunks yet, but it must not report the intact ones as lost.
  expect((await cluster.status(leader))?.objects?.chunksWithoutCopies).toBeLessThanOrEqual(1);
  const s3 = new S3Client(leader);
  for (const key of ['first', 'second', 'both'])
    expect((await s3.ask(`GET /files/${key}`)).bytes.toString()).toBe(contentOf(key));
  expect((await s3.ask('GET /files/neither')).status).toBe(503);
  expect(readFileSync(join(member.folder, 'lost-objects.txt'), 'utf8')).toBe('"s3://files/neither"\n');
  await s3.ask('DELETE /files/neither');
  await eventually('it holds every chunk', async () => (await cluster.status(member))?.objects?.chunksLackingCopies === 0);
  expect(await putInEtcd(member)).toBeGreaterThan(revision + 1_000_000_000);
}

beforeAll(async () => {
  // Two of four are no quorum.
  cluster = await LocalCluster.create({ program, members: 4, interfaces: ['s3', 'etcd'] });
  [first, second] = cluster.members;
  const s3 = new S3Client(first!);
  await s3.ask('PUT /files');
  for (const key of ['first', 'second', 'both', 'neither']) await s3.ask(`PUT /files/${key}`, contentOf(key));
  revision = await putInEtcd(first!);
  await eventually('all members have everything', async () => {
    const all = await Promise.all(cluster.members.map((member) => cluster.status(member)));
    return all.every(
      (each) => each?.objects?.missingChunks === 0 && each.replication?.durableIndex === all[0]?.replication?.lastIndex,
    );
  });
  await Promise.all(cluster.members.map((member) => cluster.kill(member)));
  lose(first!, 'second', 'neither');
  lose(second!, 'first', 'neither');
  cpSync(first!.folder, `${first!.folder}.copy`, { recursive: true });
});

afterAll(() => cluster.stop());

test('the best folder gets the chunks that only another folder has intact, and lost objects are listed', async () => {
  for (const file of chunkFiles(first!)) if (readFileSync(file).includes(contentOf('both'))) truncateSync(file, 100);
  const { out, err } = await runProgram(program, ['recover', '--data', first!.folder, second!.folder, '--confirm', 'local-test']);
  expect(out + err).toMatch(/4 S3 objects, and copied 2 .*\nLost: .*\n {2}"s3:\/\/files\/neither"\n/);
  await cluster.start(first!);
  await expectRecovered(first!);
  await cluster.kill(first!);
});

test('a running member gets the chunks that only another running member has', async () => {
  rmSync(first!.folder, { recursive: true });
  cpSync(`${first!.folder}.copy`, first!.folder, { recursive: true });
  // A member that has halted doesn't wait for an election.
  const opened = await openDataFolder(openNodeDisk(first!.folder), systemRandom);
  if (opened.ok) await opened.value.fence('OutdatedVolume: it was copied');
  await Promise.all([cluster.start(first!), cluster.start(second!)]);
  const headers = { authorization: `Bearer ${TOKEN}` };
  const { log } = (await (
    await fetch(`http://127.0.0.1:${first!.httpPort}${ADMIN_PATHS.folder}`, { headers })
  ).json()) as MemberFolder;
  const order = {
    clusterId: 'local-test',
    last: log.type === 'whole' && log.facts.last,
    dropped: [],
    acceptsDamage: false,
    quorumIsLost: true,
    survivors: [{ id: (await cluster.status(second!))!.memberId, name: second!.name }],
  };
  await cluster.kill(second!);
  expect(JSON.stringify(await cluster.admin(first!, ADMIN_PATHS.recover, order))).toContain(
    'a survivor may have a missing chunk',
  );
  await cluster.start(second!);
  let body: unknown;
  await eventually('the survivor answers again', async () => {
    const answer = await cluster.admin(first!, ADMIN_PATHS.recover, order);
    body = answer.body;
    return answer.status === 200;
  });
  expect(body).toMatchObject({ s3: { objects: 4, copiedChunks: 1, lost: 1, lostNames: ['"s3://files/neither"'] } });
  await expectRecovered(first!);
});
