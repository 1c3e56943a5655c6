/** Rule S16: members of release 0.6.0 agree with those of this build, although they know feature levels below 5. */
import { afterEach, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { readRedis, writeRedis } from '../../releases/contents.ts';
import { expectEqualStates } from '../../releases/equal-states.ts';
import { stringCommands } from '../../releases/redis-data.ts';
import { buildRelease } from '../../releases/releases.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';

let cluster: LocalCluster;
afterEach(() => cluster.stop());

async function writeAsLeader(member: LocalMember, prefix: string): Promise<void> {
  await eventually(`${member.name} leads`, async () => {
    const to = (await cluster.status(member))?.memberId;
    await cluster.admin(await cluster.leader(), ADMIN_PATHS.transferLeadership, { to });
    return (await cluster.leader()) === member;
  });
  await writeRedis(member, stringCommands(prefix));
}

async function expectAgreementAtLevel5(): Promise<void> {
  await expectEqualStates(cluster);
  const contents = await readRedis(await cluster.leader());
  for (const member of cluster.members)
    expect([(await cluster.status(member))?.featureLevel, await readRedis(member)]).toEqual([5, contents]);
}

test('a new cluster that this build leads first starts at level 5, and can be rolled back', async () => {
  cluster = await LocalCluster.prepare({ program: buildRelease('0.6.0'), featureLevels: [5] });
  const old = cluster.member('member-3');
  const updated = cluster.members.filter((member) => member !== old);
  await Promise.all([cluster.start(old), ...updated.map((member) => cluster.start(member, buildProgram()))]);
  await cluster.createCluster();
  await writeAsLeader(cluster.member('member-1'), '{first}:');
  await expectAgreementAtLevel5();
  for (const member of updated) await cluster.kill(member);
  await Promise.all(updated.map((member) => cluster.start(member)));
  await expectAgreementAtLevel5();
});

test.each([1, 4, 5])('a member that is updated at level %i follows 0.6.0, and raises it to 5 as the leader', async (level) => {
  cluster = await LocalCluster.create({ program: buildRelease('0.6.0'), featureLevels: [level] });
  const [old, updated] = [cluster.member('member-1'), cluster.member('member-3')];
  await writeAsLeader(old, '{first}:');
  await writeRedis(updated, [['SAVE']]);
  await cluster.kill(updated);
  await cluster.start(updated, buildProgram());
  await writeRedis(old, stringCommands('{second}:'));
  await expectEqualStates(cluster);
  await writeAsLeader(updated, '{third}:');
  await writeAsLeader(old, '{fourth}:');
  await expectAgreementAtLevel5();
});
