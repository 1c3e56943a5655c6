/** The S3 API and the etcd API in `kubectl quorate status`. */
import { bytesText } from './bytes.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Branch } from './layout.ts';
import type { Paint } from './paint.ts';
import { counted } from './time.ts';

type Interfaces = NonNullable<ClusterView['interfaces']>;

export function s3Branch(endpoint: string, s3: Interfaces['s3'], paint: Paint): Branch {
  const text = `S3 API  ${endpoint}`;
  if (s3 === undefined) return unobserved(text, paint);
  const { freeBytes, volumeUsedBytes = 0, volumeBytes = 0, chunksLost, chunksLackingCopies } = s3;
  const lines = [
    `${counted(s3.buckets, 'bucket')}, ${counted(s3.objects, 'object')}, ${counted(s3.uploads, 'multipart upload')}; ` +
      `${bytesText(s3.contentBytes)} on disk, ${bytesText(s3.memoryBytes)} in memory`,
    freeBytes !== undefined &&
      `fullest volume: ${bytesText(volumeUsedBytes)} of ${bytesText(volumeBytes)} used, ${bytesText(freeBytes)} left for objects`,
    chunksLackingCopies > 0 && paint('warning', `${counted(chunksLackingCopies, 'chunk')} with too few copies`),
    chunksLost > 0 && paint('bad', `${counted(chunksLost, 'chunk')} lost`),
  ];
  return { text, branches: lines.flatMap((line) => (line === false ? [] : { text: line })) };
}

export function etcdBranch(endpoint: string | undefined, etcd: Interfaces['etcd'], paint: Paint): Branch {
  const text = `etcd API  ${endpoint ?? paint('warning', 'not served; clients need spec.interfaces.etcd.enabled to read these keys')}`;
  if (etcd === undefined) return unobserved(text, paint);
  const { keys, leases, watches, memoryBytes, revision, compactedRevision } = etcd;
  const lines = [
    `${counted(keys, 'key')}, ${counted(leases, 'lease')}, ${counted(watches, 'watch', 'watches')}; ${bytesText(memoryBytes)} in memory`,
    `revision ${revision}, ${compactedRevision === 0 ? 'never compacted' : `compacted at ${compactedRevision}`}`,
  ];
  return { text, branches: lines.map((line) => ({ text: line })) };
}

function unobserved(text: string, paint: Paint): Branch {
  return { text, branches: [{ text: paint('unknown', 'not observed') }] };
}
