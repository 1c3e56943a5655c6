/** Releases up to 0.3.0 put some facts only into texts and gates. No other part of the operator reads those. */
import { EMPTY_ARCHIVE, EMPTY_ARCHIVE_CODE } from '../../api/archiver-calls.ts';
import type { ArchiverReport } from '../../api/archiver-calls.ts';
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';

export function problemCodeOf({ problem, problemCode }: ArchiverReport): string | undefined {
  return problemCode ?? (problem?.endsWith(EMPTY_ARCHIVE) === true ? EMPTY_ARCHIVE_CODE : undefined);
}

/** An upgrade of the operator must not restart a trial. */
export function recordedCanaryOf({ canary, blockedBy }: StorageClusterStatus): StorageClusterStatus['canary'] {
  const { member, since } = blockedBy?.find(({ gate }) => gate === 'Canary') ?? {};
  return canary ?? (member === undefined || since === undefined ? undefined : { member, since });
}
