/** Writes what a check could read as the file of `quorate snapshot save`. */
import { BUILD_VERSION } from '../../base/build.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { publish } from '../../replication/log/durable-file.ts';
import { encodeOrigin } from '../../replication/log/saved-snapshot.ts';
import { encodeSnapshot } from '../../replication/log/snapshot-codec.ts';
import type { CheckedFolder } from './check-folder.ts';

/** The file only gets its name once it is durable. @throws if nothing is readable, DiskError */
export async function saveReadable({ member, state, check }: CheckedFolder, disk: Disk, name: string): Promise<void> {
  const { clusterId, generation, log } = member;
  const facts = log.type === 'whole' ? log.facts : log.salvaged;
  if (!state || !check.content || !facts) throw new Error('nothing can be read, so no snapshot was saved');
  const origin = encodeOrigin({
    clusterId,
    generation,
    takenFrom: member.name ?? member.memberId,
    version: BUILD_VERSION,
    takenAtMs: state.timeMs,
  });
  const base = {
    index: Math.max(check.content.index, facts.configuration.index),
    term: facts.last.term,
    configuration: facts.configuration,
  };
  const part = `${name}.part`;
  await disk.remove(part);
  const file = await disk.open(part, { create: true });
  try {
    await file.write(0, [origin]);
    let offset = origin.length;
    for await (const piece of encodeSnapshot({ base, featureLevel: state.featureLevel }, state.chunks({ isReusing: true }))) {
      await file.write(offset, [piece]);
      offset += piece.length;
    }
    await file.datasync();
    await publish(disk, '', part, name);
  } catch (error) {
    await disk.remove(part);
    throw error;
  } finally {
    await file.close();
  }
}
