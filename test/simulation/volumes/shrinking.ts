/** Space comes back without a command: within minutes, the file of pages is at most 1.5 times a fresh copy, plus a reserve. */
import { assert, present } from '../../../src/base/assert.ts';
import { describeOutcome } from '../../support/resp-client.ts';
import { MIB } from './cluster.ts';
import type { VolumeCluster } from './cluster.ts';
import { insist } from './target.ts';
import { groupsOf } from './writes.ts';

const SHRINK_MS_MAX = 300_000;

const reserveBytesOf = (volumeBytes: number): number => MIB + volumeBytes / 16;

export async function checkShrinking(
  cluster: VolumeCluster,
  values: ReadonlyMap<string, Buffer>,
  volumeBytes: number,
): Promise<void> {
  cluster.announce(`wait for the files to shrink after "${cluster.step}"`);
  const bytesMax = 1.5 * (await freshCopyBytes(cluster, values)) + reserveBytesOf(volumeBytes);
  const attempt = async (): Promise<string | null> => {
    const large = cluster.names.find((name) => cluster.pagesBytes(name) > bytesMax);
    return large === undefined ? null : `${large} has ${cluster.pagesBytes(large)}`;
  };
  await insist(cluster, `the file of pages must shrink to ${bytesMax} bytes`, attempt, SHRINK_MS_MAX);
}

/** Writes the keys to a new member, in the order in which they are stored, as a copy does. */
async function freshCopyBytes(cluster: VolumeCluster, values: ReadonlyMap<string, Buffer>): Promise<number> {
  const [listed] = await cluster.send(present(cluster.names[0], 'a member'), [['KEYS', '*']]);
  assert(listed?.type === 'replied' && listed.reply.type === 'array', 'a member lists its keys');
  const keys = listed.reply.items.flatMap((item) => (item.type === 'bulk' ? [item.bytes.toString()] : []));
  const name = `fresh-${cluster.machines.length}`;
  await cluster.addSingle(name);
  const sets = keys.map((key) => ['SET', key, present(values.get(key), 'the key was written')]);
  for (const commands of groupsOf(sets, 200)) {
    await insist(
      cluster,
      'a fresh copy must fit',
      async () => (await cluster.send(name, commands)).map(describeOutcome).find((reply) => reply !== 'OK') ?? null,
    );
  }
  await cluster.save(name);
  return cluster.pagesBytes(name);
}
