/** Whether new members would accept the data of a test restore. A restore in place and a drill both depend on that (S29). */
import type { CheckResult } from '../../../api/archiver-calls.ts';
import { interfacesOf } from '../../../api/interfaces.ts';
import {
  DATA_SHARE_OF_FILE_SYSTEM,
  DATA_VOLUME_FRACTION,
  dataBytesMaxOfMemory,
  dataBytesOfVolume,
  hasDataLimit,
  promisesDataLimit,
  STORED_SHARE,
  VOLUME_BYTES_FIXED,
} from '../../../api/sizing.ts';
import type { SizedMember } from '../../../api/sizing.ts';
import { dataBytesMaxOf, quantityToInteger } from '../../../api/storage-cluster.ts';
import type { StorageCluster } from '../../../api/storage-cluster.ts';

/** What a file system leaves of its volume at least. */
const FILE_SYSTEM_SHARE = DATA_VOLUME_FRACTION / DATA_SHARE_OF_FILE_SYSTEM;

export interface NewMembers {
  /** With the spec that they get. */
  readonly cluster: StorageCluster;
  readonly volumeSize: string;
  /** They may be down, have larger volumes, or have another limit because of CONFIG SET. */
  readonly oldMembers: readonly SizedMember[];
}

function volumeBytesOf({ volumeSize }: NewMembers): number {
  return quantityToInteger(volumeSize) ?? 0;
}

function fileSystemBytesOf(members: NewMembers): number {
  const [volumeBytes, seen] = [volumeBytesOf(members), members.oldMembers.flatMap(({ diskTotalBytes }) => diskTotalBytes ?? [])];
  return Math.max(FILE_SYSTEM_SHARE * volumeBytes, seen.length === 0 ? 0 : Math.min(volumeBytes, ...seen));
}

function isLimitedByMemory({ eviction, limits }: StorageCluster['spec'], keepsLimit: boolean): boolean {
  return !keepsLimit && (eviction?.policy ?? 'noeviction') !== 'noeviction' && limits.dataBytesMax === undefined;
}

function chosenBytesOf(spec: StorageCluster['spec']): number {
  return hasDataLimit(spec) ? dataBytesMaxOf(spec) : Infinity;
}

/** What an empty member accepts. @param keepsLimit as in `CheckResult` */
export function restorableBytesOf(members: NewMembers, keepsLimit = false): number {
  const [{ cluster, oldMembers }, volumeBytes] = [members, volumeBytesOf(members)];
  const { spec } = cluster;
  if (promisesDataLimit(spec)) return dataBytesMaxOf(spec);
  if (isLimitedByMemory(spec, keepsLimit)) {
    const limits = oldMembers.map(({ dataBytesMax }) => ({ dataBytesMax }));
    const leastBytes = dataBytesMaxOfMemory(spec.podTemplate.spec.resources.limits.memory);
    return Math.max(leastBytes, Math.min(dataBytesMaxOf(spec, limits), dataBytesOfVolume(volumeBytes)));
  }
  // Their limit may reflect how well their data compresses, which says nothing about the archive.
  const plainBytes = Math.min(dataBytesMaxOf(spec, oldMembers), DATA_SHARE_OF_FILE_SYSTEM * fileSystemBytesOf(members));
  return Math.min(chosenBytesOf(spec), Math.floor(Math.max(plainBytes, DATA_VOLUME_FRACTION * volumeBytes)));
}

/** Null if it fits. */
export function misfitOf(members: NewMembers, check: CheckResult): string | null {
  const { dataBytes = 0, storedBytes = Infinity, objects = 0, contentBytes = 0, keepsLimit = false } = check;
  const { spec } = members.cluster;
  const [dataBytesMax, isCache] = [restorableBytesOf(members, keepsLimit), isLimitedByMemory(spec, keepsLimit)];
  // Compressed data may exceed the limit, as long as it takes less than this on disk.
  const storableBytes = isCache || dataBytes > chosenBytesOf(spec) ? 0 : STORED_SHARE.tolerated * volumeBytesOf(members);
  if (dataBytes > dataBytesMax && storedBytes + contentBytes >= storableBytes)
    return `a member would get ${dataBytes} bytes of data, but holds ${dataBytesMax}; raise ${isCache ? 'the memory limit' : 'spec.storage.size'} or spec.limits.dataBytesMax`;
  if (objects > 0 && !interfacesOf(spec).includes('s3')) return 'the data has S3 objects; set spec.interfaces.s3.enabled';
  const roomBytes = fileSystemBytesOf(members) - Math.max(VOLUME_BYTES_FIXED, Math.min(dataBytes, storedBytes));
  return contentBytes === 0 || contentBytes <= roomBytes
    ? null
    : `a member would get ${contentBytes} bytes of S3 objects; raise spec.storage.size (${spec.storage.size})`;
}
