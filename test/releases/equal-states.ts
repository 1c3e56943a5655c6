import { expect } from '@jest/globals';
import { ADMIN_PATHS, logPage } from '../../src/api/admin-calls.ts';
import { FEATURE_LEVEL_MAX } from '../../src/base/build.ts';
import type { LocalCluster, LocalMember } from '../support/local-cluster.ts';
import { eventually } from '../support/system.ts';
import { UNCERTAIN, writeRedis } from './contents.ts';

/** Writes to the members of shard 0, and compares their state hashes after that entry. */
export async function expectEqualStates(cluster: LocalCluster): Promise<void> {
  const page = async (member: LocalMember, after: number | null) =>
    logPage.parse((await cluster.admin(member, ADMIN_PATHS.log, { after })).body);
  const members = cluster.members.filter(({ shard }) => shard === 0);
  // A member that catches up with a snapshot has no hashes of the entries in it.
  const { lastIndex: before } = await page(await cluster.leader(), null);
  for (const member of members) {
    await eventually(`${member.name} has caught up`, async () => {
      const status = await cluster.status(member);
      return status?.ready === true && (status.replication?.appliedIndex ?? -1) >= before;
    });
  }
  const leader = await cluster.leader();
  await writeRedis(leader, [['INCR', `${UNCERTAIN}counter`]]);
  const { lastIndex } = await page(leader, null);
  const hashes = new Set<string | undefined>();
  for (const member of members) {
    await eventually(`${member.name} has applied the write`, async () => (await page(member, null)).lastIndex >= lastIndex);
    hashes.add((await page(member, lastIndex - 1)).entries?.[0]?.stateHash);
    const status = await cluster.status(member);
    expect([status?.halt, status?.divergence ?? null]).toEqual([null, null]);
  }
  expect([...hashes]).toEqual([expect.stringMatching(/^[0-9a-f]{16}$/)]);
}

/** Raises the feature level of shard 0 to the highest one of this build, one level at a time. */
export async function raiseFeatureLevel(cluster: LocalCluster): Promise<void> {
  await eventually('the feature level is the highest', async () => {
    const leader = await cluster.leader();
    const level = (await cluster.status(leader))?.featureLevel ?? 0;
    if (level < FEATURE_LEVEL_MAX) await cluster.admin(leader, ADMIN_PATHS.raiseFeatureLevel, { level: level + 1 });
    return level === FEATURE_LEVEL_MAX;
  });
}
