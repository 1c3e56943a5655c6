/** Recovers a running member that lacks a chunk, while the other members that respond have no intact copy either (rule S26). */
import { rmSync, statSync, truncateSync } from 'node:fs';
import { afterAll, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { BLOCK_BYTES } from '../../../src/interfaces/s3/chunks/blocks.ts';
import type { MemberFolder } from '../../../src/backup/recovery/folder-report.ts';
import { LocalCluster, TOKEN } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { chunkFiles, S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';

const INTACT_OBJECTS = 20;
let cluster: LocalCluster;

afterAll(() => cluster.stop());

const largeFileOf = (member: LocalMember): string => chunkFiles(member).find((file) => statSync(file).size > BLOCK_BYTES)!;

async function recover(member: LocalMember, others: readonly LocalMember[]): Promise<unknown> {
  const headers = { authorization: `Bearer ${TOKEN}` };
  const folder = await fetch(`http://127.0.0.1:${member.httpPort}${ADMIN_PATHS.folder}`, { headers });
  const { log } = (await folder.json()) as MemberFolder;
  const survivors = await Promise.all(
    others.map(async (each) => ({ id: (await cluster.status(each))!.memberId, name: each.name })),
  );
  const last = log.type === 'whole' && log.facts.last;
  const order = { clusterId: 'local-test', last, dropped: [], acceptsDamage: false, quorumIsLost: true, survivors };
  return (await cluster.admin(member, ADMIN_PATHS.recover, order)).body;
}

test('neither an empty member nor a damaged copy prevents a recovery, and intact chunks are never reported as lost', async () => {
  // Two of four are no quorum.
  cluster = await LocalCluster.create({ program: buildProgram(), members: 4, interfaces: ['s3'] });
  const [best, damaged, empty, gone] = cluster.members as [LocalMember, LocalMember, LocalMember, LocalMember];
  const s3 = new S3Client(best);
  await s3.ask('PUT /files');
  await s3.ask('PUT /files/large', Buffer.alloc(4 * BLOCK_BYTES));
  for (let count = 0; count < INTACT_OBJECTS; count += 1) await s3.ask(`PUT /files/${count}`, Buffer.alloc(70_000));
  await eventually('all members have everything', async () => {
    const all = await Promise.all(cluster.members.map((member) => cluster.status(member)));
    return all.every((each) => each?.objects?.missingChunks === 0 && each.objects.objects === INTACT_OBJECTS + 1);
  });
  await Promise.all([cluster.kill(empty), cluster.kill(gone)]);
  rmSync(empty.folder, { recursive: true });
  await cluster.start(empty);
  await eventually('the quorum is lost', async () => (await cluster.status(best))?.replication?.leader === null);
  rmSync(largeFileOf(best));
  truncateSync(largeFileOf(damaged), 2.5 * BLOCK_BYTES);

  expect(await recover(best, [damaged, empty])).toMatchObject({ s3: { lostNames: ['"s3://files/large"'] } });
  await eventually(
    'the lost chunk is reported',
    async () => ((await cluster.status(best))?.objects?.chunksWithoutCopies ?? 0) > 0,
  );
  expect((await cluster.status(best))?.objects?.chunksWithoutCopies).toBe(1);
});
