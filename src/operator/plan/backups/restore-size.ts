/** What a cluster needs for an archive that its empty members have refused as too large. */
import {
  DATA_MEMORY_FRACTION,
  dataBytesMaxOf,
  memoryBytesFor,
  volumeBytesMin,
  volumeFilledBy,
  hasDataLimit,
} from '../../../api/sizing.ts';
import type { StorageClusterSpec } from '../../../api/storage-cluster.ts';
import { misfitIn } from './misfit-text.ts';
import { roundedUp } from '../volumes/volume-size.ts';
import type { DataSize } from '../../../api/sizing.ts';

/** For what a file system keeps of its volume, and for the next writes. */
const MARGIN = 1.1;

/** For this much data in one shard. Only the limit of a cache follows its memory. */
export function sizesFor(
  spec: StorageClusterSpec,
  size: DataSize,
): { readonly volumeBytes: number; readonly memoryBytes: number } {
  const bytes = size.dataBytes * MARGIN;
  if ((spec.eviction?.policy ?? 'noeviction') === 'noeviction' || spec.limits.dataBytesMax !== undefined)
    return { volumeBytes: MARGIN * volumeFilledBy(size), memoryBytes: 0 };
  const memoryBytes = spec.interfaces?.s3?.enabled === true ? bytes / DATA_MEMORY_FRACTION : memoryBytesFor(bytes);
  return { volumeBytes: MARGIN * volumeBytesMin(bytes), memoryBytes };
}

/** The problem of a restore, with the fields to raise if it is about the size. */
export function withNeededSize(spec: StorageClusterSpec, problem: string): string {
  const misfit = misfitIn(problem);
  if (misfit === null) return problem;
  if (misfit === 'objects') return `${problem}; raise spec.storage.size (${spec.storage.size})`;
  const { volumeBytes, memoryBytes } = sizesFor(spec, misfit);
  const memory = memoryBytes === 0 ? '' : ` and the memory limit to ${roundedUp(memoryBytes)}`;
  const raised =
    !hasDataLimit(spec) || misfit.dataBytes <= dataBytesMaxOf(spec)
      ? `spec.storage.size to at least ${roundedUp(volumeBytes)}${memory}`
      : `spec.limits.dataBytesMax to at least ${roundedUp(misfit.dataBytes * MARGIN)}`;
  return `the data has ${misfit.dataBytes} bytes, but limits.dataBytesMax is ${misfit.dataBytesMax}; raise ${raised}`;
}
