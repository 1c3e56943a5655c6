/** The archiver of this build, with the real members of the previous release. */
import { afterAll, expect, test } from '@jest/globals';
import { parseClusterId } from '../../../src/base/ids.ts';
import { connectTo, textOf } from '../../releases/contents.ts';
import { buildRelease } from '../../releases/releases.ts';
import { archiverOf, seedMember } from '../../support/local-archiver.ts';
import { LocalCluster } from '../../support/local-cluster.ts';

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
