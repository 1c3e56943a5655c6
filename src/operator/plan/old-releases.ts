/** Released members, archivers and operators put some facts only into texts and gates. No other part of the operator reads those. */
import { EMPTY_ARCHIVE, EMPTY_ARCHIVE_CODE } from '../../api/archiver-calls.ts';
import type { ArchiverReport } from '../../api/archiver-calls.ts';
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import type { DataSize } from '../../api/sizing.ts';

export function problemCodeOf({ problem, problemCode }: ArchiverReport): string | undefined {
  return problemCode ?? (problem?.endsWith(EMPTY_ARCHIVE) === true ? EMPTY_ARCHIVE_CODE : undefined);
}

/** An upgrade of the operator must not restart a trial. */
export function recordedCanaryOf({ canary, blockedBy }: StorageClusterStatus): StorageClusterStatus['canary'] {
  const { member, since } = blockedBy?.find(({ gate }) => gate === 'Canary') ?? {};
  return canary ?? (member === undefined || since === undefined ? undefined : { member, since });
}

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
