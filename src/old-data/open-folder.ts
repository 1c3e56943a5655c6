/** Opens the data folder of any release, before the member opens its ports. */
import { once } from 'node:events';
import type { Address } from '../base/address-book.ts';
import { succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import { openDataFolder } from '../replication/log/data-folder.ts';
import type { DataFolder } from '../replication/log/data-folder.ts';
import type { FolderDamage } from '../replication/log/types.ts';
import type { Log } from '../member/status/log.ts';
import { processHeap } from '../system/garbage.ts';
import { createHttpServer } from '../system/http-server.ts';
import { convertFolder } from './convert-folder.ts';
import type { ConversionParts } from './convert-folder.ts';
import { readFolderLevel } from './folder-level.ts';
import { migrateFolder } from './format-1/migrate.ts';

/**
 * Answers the startup probe during a conversion. Otherwise, the kubelet would interrupt a long one again and again. The folder must be
 * locked. @throws DiskError
 */
export async function openAnyFolder(
  parts: ConversionParts,
  httpAddress: Address,
  log: Log,
): Promise<Result<DataFolder, FolderDamage>> {
  const opened = await openDataFolder(parts.disk, parts.random);
  if (!opened.ok) return opened;
  const { identity } = opened.value;
  const level = await readFolderLevel(parts.disk);
  if (!identity.isFormat1 && level?.needsConversion !== true) return opened;
  log.info(
    { event: 'data-folder-migrating', featureLevel: level?.featureLevel },
    'converting the data folder of an earlier release',
  );
  const server = createHttpServer({}, ({ url }, response) => {
    response.writeHead(url === '/healthz' ? 200 : 503).end('converting the data of an earlier release\n');
  });
  await once(server.listen(httpAddress), 'listening');
  try {
    const migrated = identity.isFormat1 ? await migrateFolder(parts, identity) : opened;
    const converted = migrated.ok ? await convertFolder(parts) : succeed(null);
    return converted.ok ? migrated : converted;
  } finally {
    // The member loads the data again.
    processHeap().collect('major');
    server.close().closeAllConnections();
  }
}
