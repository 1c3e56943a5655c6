/** Runs the commands of docs/guides/without-kubernetes.md as the page shows them. */
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { derivedPort } from '../../../src/tools/standalone/ports.ts';
import { programFolder, Reading } from '../../docs/reading.ts';
import { Shell } from '../../docs/shell.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { freePorts } from '../../support/ports.ts';
import { buildProgram } from '../../support/program.ts';
import { RespClient } from '../../support/resp-client.ts';
import type { CallOutcome } from '../../support/resp-client.ts';
import { S3Client } from '../../support/s3-client.ts';
import { askStore, ServedStore } from '../../support/served-store.ts';
import { eventually } from '../../support/system.ts';

let program: string;
const open: { stop(): Promise<unknown> }[] = [];

/** Where a reader's `quorate serve` listens. */
const SERVED_HTTP = `localhost:${derivedPort(6379, 'http')}`;

beforeAll(() => {
  program = buildProgram();
});
afterEach(async () => {
  for (const each of open.splice(0).reverse()) await each.stop();
});

async function ask(member: LocalMember, ...words: string[]): Promise<CallOutcome> {
  const client = await RespClient.connect({ host: '127.0.0.1', port: member.clientPort, password: PASSWORD });
  try {
    return await client.call(...words);
  } finally {
    client.close();
  }
}

function shellIn(cluster: LocalCluster, replacements: readonly (readonly [string, string])[]): Shell {
  const folder = join(cluster.folder, 'work');
  mkdirSync(folder);
  const path = `${programFolder(cluster.folder, program)}:${process.env['PATH'] ?? ''}`;
  const shell = new Shell({ folder, env: { PATH: path }, replacements });
  open.push({ stop: () => shell.close() });
  return shell;
}

/** Starts `quorate serve` in a new folder, into which it first moves the data of `member`. */
async function serve(cluster: LocalCluster, member: LocalMember | null, ...words: string[]) {
  const [port = 0] = await freePorts(1);
  const folder = mkdtempSync(join(cluster.folder, 'served-'));
  if (member) renameSync(member.folder, join(folder, member.name));
  const store = new ServedStore([process.execPath, program, 'serve', '--port', String(port), '--dir', '.', ...words], folder);
  open.push(store);
  return { port, secretFile: join(folder, 'cluster-secret'), store: await store.ready() };
}

function numbered(cluster: LocalCluster, number: number): LocalMember {
  return present(cluster.members[number - 1], 'members are counted from 1');
}

test('without Kubernetes, the best of the remaining folders is recovered, and a new member joins', async () => {
  const cluster = await LocalCluster.create({ program, members: 5 });
  open.push(cluster);
  const reading = new Reading('recovery by hand');
  expect(await ask(await cluster.leader(), 'SET', 'kept', 'yes')).toMatchObject({ reply: { text: 'OK' } });
  const [recovered, other] = [numbered(cluster, 2), numbered(cluster, 3)];
  await eventually('both members have all entries', async () => {
    const all = await Promise.all([...cluster.members].map((member) => cluster.status(member)));
    const ends = all.map((status) => status?.replication?.durableIndex);
    return ends.every((end) => end === ends[0]);
  });
  // Kill all members at once. Otherwise the remaining majority could elect another leader, whose first entry would make its log the most
  // recent.
  await Promise.all(cluster.members.map((member) => cluster.kill(member)));
  for (const number of [1, 4, 5]) renameSync(numbered(cluster, number).folder, `${numbered(cluster, number).folder}.lost`);

  const shell = shellIn(cluster, [
    ['quorate-data/member-2', recovered.folder],
    ['quorate-data/member-3', other.folder],
    ['CLUSTER_ID', 'local-test'],
  ]);
  await shell.run(reading.next('quorate recover'));
  await shell.run(reading.next('--confirm'));
  expect(reading.unread).toEqual([]);
  const first = await serve(cluster, recovered);
  const second = await serve(cluster, null, '--join', `127.0.0.1:${first.port}`, '--secret-file', first.secretFile);
  expect(second.store.output).toContain('2 members');
  expect(await askStore(second, 'GET', 'kept')).toBe('yes');
});

test('a snapshot of a running cluster is saved and restored into a new cluster', async () => {
  const cluster = await LocalCluster.create({ program });
  const fresh = await LocalCluster.prepare({ program });
  open.push(cluster, fresh);
  const reading = new Reading('backup by hand');
  const leader = await cluster.leader();
  await ask(leader, 'SET', 'kept', 'yes');
  const first = numbered(fresh, 1);
  const shell = shellIn(cluster, [
    [SERVED_HTTP, `localhost:${leader.httpPort}`],
    ['quorate-data/cluster-secret', join(cluster.folder, 'admin-token')],
    ['restored/member-1', first.folder],
  ]);
  await shell.run(reading.next('snapshot save'));
  await shell.run(reading.next('snapshot restore'));
  expect(reading.unread).toEqual([]);
  expect(readFileSync(join(cluster.folder, 'work', 'orders.snapshot')).length).toBeGreaterThan(0);
  expect(await askStore(await serve(fresh, first), 'GET', 'kept')).toBe('yes');
});

test('an archive restores objects, and the commands for snapshot files leave them out only on request', async () => {
  const options = { program, members: 1, interfaces: ['s3'] } as const;
  const [cluster, fresh] = await Promise.all([LocalCluster.create(options), LocalCluster.prepare(options)]);
  open.push(cluster, fresh);
  const reading = new Reading('archive by hand');
  const [old, first] = [numbered(cluster, 1), numbered(fresh, 1)];
  const content = 'a photo'.repeat(10_000);
  await new S3Client(old).ask('PUT /files');
  await new S3Client(old).ask('PUT /files/photo', content);
  const shell = shellIn(cluster, [
    [SERVED_HTTP, `localhost:${old.httpPort}`],
    ['localhost:8180', `localhost:${first.httpPort}`],
    ['--token-file admin-token', '--token-file ../admin-token'],
    ['quorate-data/cluster-secret', '../admin-token'],
    ['/var/backups/orders', 'archive'],
  ]);
  await Promise.all([shell.run(reading.next('archive run')), fresh.start(first)]);
  shell.call('5f0c2a9e71d4b386', (await fresh.status(first))!.memberId);
  await shell.run(reading.next('archive seed'));
  expect(reading.unread).toEqual([]);
  expect((await new S3Client(await fresh.leader()).ask('GET /files/photo')).bytes.toString()).toBe(content);

  await fresh.kill(first);
  rmSync(first.folder, { recursive: true });
  for (const command of [
    `snapshot save --address localhost:${old.httpPort} --token-file ../admin-token --out saved`,
    'archive export archive --out exported',
    `snapshot restore saved --data ${first.folder} --name ${first.name}`,
  ]) {
    expect(await shell.ask(`! quorate ${command}`)).toContain('cannot hold the content of S3 objects (found 1)');
    await shell.ask(`quorate ${command} --without-objects`);
  }
  expect(await shell.ask('! kubectl-quorate restore orders saved')).toContain('add --keys-only');
  await fresh.start(first);
  expect((await new S3Client(await fresh.leader()).ask('GET /files/photo')).outcome).toBe('NoSuchKey');
});
