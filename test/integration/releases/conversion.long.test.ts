/** Clusters of earlier releases are converted with all their data, also if their members are killed meanwhile. */
import { watch } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { openNodeDisk } from '../../../src/replication/log/node-disk.ts';
import { readFolderLevel } from '../../../src/old-data/folder-level.ts';
import { readRedis, UNCERTAIN, writeRedis } from '../../releases/contents.ts';
import { readContents } from '../../releases/details.ts';
import { expectEqualStates } from '../../releases/equal-states.ts';
import { stringCommands } from '../../releases/redis-data.ts';
import { FEATURE_LEVELS } from '../../releases/releases.ts';
import { useSampleDate } from '../../releases/sample-date.ts';
import { SAMPLES, unpack } from '../../releases/stored.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';

let cluster: LocalCluster;
afterEach(() => cluster.stop());
useSampleDate();

/** A member without a saved state only writes its last segment again. */
const KILLED_AT = [/pages|\.checkpoint|\.wal/, /\.checkpoint$|\.wal/];

/** Kills the member as soon as it changes such a file, once for each pattern, and then lets it start. */
async function startWithKills(member: LocalMember, patterns: readonly RegExp[]): Promise<void> {
  const starts: Promise<void>[] = [];
  for (const pattern of patterns) {
    const watchers = ['', 'snapshots', 'wal'].map((folder) => watch(join(member.folder, 'current', folder)));
    await new Promise<void>((resolve, reject) => {
      for (const watcher of watchers) watcher.on('change', (_, name) => pattern.test(String(name)) && resolve());
      const started = cluster.start(member);
      started.catch(reject);
      starts.push(started);
    });
    await cluster.kill(member);
    for (const watcher of watchers) watcher.close();
  }
  await Promise.all([...starts, cluster.start(member)]);
}

const levels = () => Promise.all(cluster.members.map(({ folder }) => readFolderLevel(openNodeDisk(folder))));

test.each([
  { release: '0.2.0', late: 1, how: 'undisturbed' },
  { release: '0.2.0', late: 3, how: 'killed' },
  { release: '0.5.0', late: 2, how: 'undisturbed' },
  { release: '0.5.0', late: 1, how: 'killed' },
] as const)('a cluster of $release with unequal tails converts $how, member-$late last', async ({ release, late, how }) => {
  cluster = await LocalCluster.prepare({ ...SAMPLES[`${release}/tails`], program: buildProgram() });
  const { last } = unpack(`${release}/tails`, cluster.folder);
  expect(await levels()).toEqual(cluster.members.map(() => ({ featureLevel: FEATURE_LEVELS[release], needsConversion: true })));
  const start = (member: LocalMember): Promise<void> => startWithKills(member, how === 'killed' ? KILLED_AT : []);
  const lateMember = cluster.member(`member-${late}`);
  await Promise.all(cluster.members.filter((member) => member !== lateMember).map(start));
  const leader = await cluster.leader();
  await eventually('the leader has applied its log', () => readRedis(leader).then(Boolean, () => false));
  await writeRedis(leader, stringCommands(UNCERTAIN));
  await start(lateMember);
  await expectEqualStates(cluster);
  for (const member of cluster.members) expect(await readContents(member, FEATURE_LEVELS[release])).toEqual(last);
  expect(await levels()).toEqual(cluster.members.map(() => ({ featureLevel: 5, needsConversion: false })));
});
