/**
 * Rule S16 for `quorate serve` on several machines. A member converts an old folder when it starts, and there is no way back. Machines
 * that don't answer may still serve with the old release, so it only starts once a majority of the members has left that release.
 */
import { join } from 'node:path';
import { ACTIVE_LEVEL_MIN } from '../../base/build.ts';
import { readFolderLevel } from '../../old-data/folder-level.ts';
import { readIdentity } from '../../replication/log/data-folder.ts';
import { DiskError } from '../../replication/log/disk.ts';
import { openNodeDisk } from '../../replication/log/node-disk.ts';
import type { Discovery } from './discovery.ts';
import type { SeenMember } from './membership.ts';
import type { StoreFolder } from './store-folder.ts';

/**
 * What the local members have to wait for; null if they may start.
 * @param seen the members on other machines that answer
 */
export async function fullStopWait(
  folder: StoreFolder,
  discovery: Discovery,
  seen: readonly SeenMember[],
): Promise<string | null> {
  const own = folder.members().length;
  const isMajority = (reached: number): boolean => own + reached > discovery.others.length - reached;
  // A folder that is behind its cluster has nothing to go back to.
  if (isMajority(0) || seen.some(({ status }) => status.featureLevel >= ACTIVE_LEVEL_MIN)) return null;
  const clusterId = await unconvertedClusterIn(folder);
  if (clusterId === null) return null;
  discovery.clusterId = clusterId;
  await discovery.listen();
  // Earlier releases have no TLS.
  const answers = await Promise.all(
    discovery.others.map(({ host, ports }) => discovery.exchange({ host, port: ports.discovery })),
  );
  const reached = answers.flatMap((answer) => (answer.ok ? answer.value : []));
  const missing = discovery.others.filter(({ name }) => !reached.includes(name));
  if (isMajority(discovery.others.length - missing.length)) return null;
  const hosts = [...new Set(missing.map(({ host }) => host))].join(', ');
  return `start this release on ${hosts} too. The data is converted once a majority of the members is upgraded; until then, the previous release can still use it`;
}

/** The ID of the cluster if one of the members would convert its folder. */
async function unconvertedClusterIn(folder: StoreFolder): Promise<string | null> {
  for (const name of folder.members()) {
    const disk = openNodeDisk(join(folder.path, name));
    try {
      if ((await readFolderLevel(disk))?.needsConversion !== true) continue;
      const identity = await readIdentity(disk);
      if (identity.ok && identity.value.membership !== null) return identity.value.membership.clusterId;
    } catch (error) {
      // Its member reports that.
      if (!(error instanceof DiskError)) throw error;
    }
  }
  return null;
}
