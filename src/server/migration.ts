/** Migrates a data folder of release 0.1.0 before the node opens its ports. */
import { once } from 'node:events';
import { migrateFolder } from '../backup/recovery/format-1/migrate.ts';
import type { Address } from '../base/address-book.ts';
import type { Result } from '../base/result.ts';
import { systemClock } from '../system/clock.ts';
import { createHttpServer } from '../system/http-server.ts';
import { processHeap } from '../system/garbage.ts';
import { systemRandom } from '../system/random.ts';
import type { DataFolder } from '../disk/data-folder.ts';
import type { Disk } from '../disk/disk.ts';
import type { FolderDamage, Identity } from '../disk/types.ts';

/** Answers the startup probe meanwhile. Otherwise, the kubelet would interrupt a long migration again and again. */
export async function migrateWhileProbed(
  disk: Disk,
  identity: Identity,
  httpAddress: Address,
): Promise<Result<DataFolder, FolderDamage>> {
  const server = createHttpServer({}, ({ url }, response) => {
    response.writeHead(url === '/healthz' ? 200 : 503).end('migrating the data of release 0.1.0\n');
  });
  await once(server.listen(httpAddress), 'listening');
  try {
    return await migrateFolder({ disk, clock: systemClock, random: systemRandom }, identity);
  } finally {
    // The data is loaded three times: from the original, from the copy, and by the member.
    processHeap().collect('major');
    server.close().closeAllConnections();
  }
}
