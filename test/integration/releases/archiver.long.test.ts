/** The archiver of this build, with the real members of the previous release. */
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { SMALL_SNAPSHOT_BYTES } from '../../../src/backup/archive/snapshot-policy.ts';
import { timeText } from '../../../src/backup/archive/timeline.ts';
import { parseClusterId } from '../../../src/base/ids.ts';
import { connectTo, textOf } from '../../releases/contents.ts';
import { buildRelease } from '../../releases/releases.ts';
import { archiverOf, seedMember, wordsOf } from '../../support/local-archiver.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import { runProgram } from '../../support/run-program.ts';

const clusters: LocalCluster[] = [];
afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

async function call(cluster: LocalCluster, ...words: readonly string[]): Promise<string> {
  const client = await connectTo(await cluster.leader());
  const outcome = await client.call(...words).finally(() => client.close());
  return outcome.type === 'replied' ? textOf(outcome.reply) : outcome.type;
}

test.each(['0.6.0'] as const)('a member of %s is archived, and another one accepts the restore', async (release) => {
  const options = { program: buildRelease(release), members: 1 };
  const [source, target] = [await LocalCluster.create(options), await LocalCluster.prepare(options)];
  clusters.push(source, target);
  const { archive, round } = archiverOf(source);
  await call(source, 'SET', 'long', 'x'.repeat(500_000));
  await round();
  await call(source, 'APPEND', 'long', 'after the backup');
  await round();
  const member = target.members[0]!;
  await target.start(member);
  const { memberId } = (await target.status(member))!;
  await seedMember(archive, {}, member, { memberId, clusterId: parseClusterId('copy')! });
  expect(await call(target, 'GETRANGE', 'long', '-17', '-1')).toBe('xafter the backup');
});

test('release 0.6.0 restores the time of a point, and a snapshot that the archiver has written from its copy', async () => {
  const program = buildRelease('0.6.0');
  const source = await LocalCluster.create({ program, members: 1 });
  clusters.push(source);
  const { round, verifier, timeline } = archiverOf(source);
  await call(source, 'SETRANGE', 'long', String(SMALL_SNAPSHOT_BYTES), 'x');
  await round();
  await call(source, 'SET', 'second', '');
  await round('point');
  await call(source, 'SET', 'third', '');
  await verifier.run(timeline().folder, [{ uid: 'full', name: 'full', isFull: true }]);
  const exported = async (...target: readonly string[]): Promise<string> => {
    const words = ['archive', 'export', ...wordsOf(source), '--out', join(source.folder, `${target[0]}.snapshot`), ...target];
    const { out, err } = await runProgram(program, words);
    return out + err;
  };
  const [point] = timeline().points ?? [];
  expect([await exported('--time', timeText(point?.timeMs ?? 0)), await exported('--backup', 'full')]).toEqual([
    expect.stringContaining('contains 2 keys'),
    expect.stringContaining('contains 3 keys'),
  ]);
});
