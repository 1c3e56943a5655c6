/** Objects whose content is in several shards, from real members through the archive into other real members. */
import { randomBytes } from 'node:crypto';
import { afterAll, expect, test } from '@jest/globals';
import { Archive } from '../../../src/backup/archive/archive.ts';
import { Restorer } from '../../../src/backup/archive/restorer.ts';
import { parseClusterId } from '../../../src/base/ids.ts';
import { archiverOf, clientOf, storeOf, wordsOf } from '../../support/local-archiver.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import { useShards } from '../../support/local-shards.ts';
import { runQuorate } from '../../support/command-line.ts';
import { buildProgram } from '../../support/program.ts';
import { S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';

const clusters: LocalCluster[] = [];
afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

test('S26: the objects of two shards can be read, moved and deleted after a restore into three', async () => {
  const options = { program: buildProgram(), members: 1, interfaces: ['s3'] } as const;
  const [source, target] = [
    await LocalCluster.create({ ...options, shards: 2 }),
    await LocalCluster.prepare({ ...options, shards: 3 }),
  ];
  clusters.push(source, target);
  const [first, second] = [archiverOf(source), archiverOf(source, storeOf(source), 1)];
  for (const { round } of [first, second]) await round();
  await useShards(source, 2);
  const contents = new Map(Array.from({ length: 30 }, (_, number) => [`/files/${number}`, randomBytes(3000)]));
  const before = new S3Client(source.members[0]!);
  await before.ask('PUT /files');
  for (const [path, content] of contents) expect((await before.ask(`PUT ${path}`, content)).outcome).toBe(200);
  const timeMs = await first.ship();
  await eventually('that time is recoverable', async () => {
    for (const { round } of [second, first]) await round();
    return Date.parse(first.verifier.recoverable?.latestRecoverableTime ?? '') >= timeMs;
  });
  const { out } = await runQuorate(['archive', 'list', ...wordsOf(source)]);
  expect(out).toMatch(/all shards\n {2}Recoverable from .*\n {2}Shard 0: .*\n {2}Shard 1: \d/);
  await source.kill(source.members[1]!);

  await target.startAll();
  for (const [number, member] of target.members.entries()) {
    const cluster = { memberId: (await target.status(member))!.memberId, clusterId: parseClusterId(`copy-${number}`)! };
    const parts = { ...first.parts, archive: new Archive(storeOf(source)), member: clientOf(member), cluster };
    const restorer = new Restorer({ ...parts, target: { timeMs }, shard: { number, count: 3 }, skipsDamaged: false });
    await restorer.run(AbortSignal.abort());
    expect(restorer.report().problem).toBeNull();
  }
  await useShards(target, 3);
  const after = new S3Client(target.members[0]!);
  const chunks = () => Promise.all(target.members.map(async (member) => (await target.status(member))?.objects?.chunks ?? 0));
  const expectAll = async (): Promise<void> => {
    for (const [path, content] of contents) expect([path, (await after.ask(`GET ${path}`)).bytes]).toEqual([path, content]);
  };
  await expectAll();
  expect((await chunks()).filter((count) => count > 0)).toHaveLength(3);
  await useShards(target, 2);
  await expectAll();
  for (const path of contents.keys()) await after.ask(`DELETE ${path}`);
  await eventually('no shard has content', async () => (await chunks()).every((count) => count === 0));
});
