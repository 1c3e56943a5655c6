/** Members put the sizes of a restore that doesn't fit only into a text (server/restore-upload.ts). */
import type { DataSize } from '../../../api/sizing.ts';

/** What didn't fit into the member, according to the problem of a restore. With several old shards, more data may follow. */
export function misfitIn(problem: string): (DataSize & { readonly dataBytesMax: number }) | 'objects' | null {
  const [, bytes, limit] = /the data has (\d{1,16}) bytes, but limits\.dataBytesMax is (\d{1,16})/.exec(problem) ?? [];
  const [, stored] = /it takes about (\d{1,16}) bytes on disk/.exec(problem) ?? [];
  if (bytes !== undefined)
    return {
      dataBytes: Number(bytes),
      dataBytesMax: Number(limit),
      ...(stored !== undefined && { storedBytes: Number(stored) }),
    };
  return problem.includes('the volume has no room for the objects') ? 'objects' : null;
}
