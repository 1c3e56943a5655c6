/**
 * Decides when volumes, memory and shards grow (`spec.autoscale`). It compares the data with the spec that is in effect, and not with what
 * the members have so far. So a decision isn't repeated while it is rolled out, and one that was erased from the status is made again.
 */
import type { AutoscaleDecisions } from '../../../api/autoscale.ts';
import type { NodeStatus } from '../../../api/node-status.ts';
import {
  DATA_VOLUME_FRACTION,
  dataBytesOfVolume,
  memoryBytesFor,
  mostDataBytesOf,
  objectFreeBytes,
  volumeFilledBy,
  hasDataLimit,
  promisesDataLimit,
} from '../../../api/sizing.ts';
import {
  DATA_MEMORY_FRACTION,
  dataBytesMaxOf,
  quantityToInteger,
  VOLUME_BYTES_FIXED,
  VOLUME_BYTES_PER_DATA_BYTE,
  volumeBytesMin,
} from '../../../api/storage-cluster.ts';
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import { timestampOf } from '../../../system/kubernetes/time.ts';
import { countAttributesChange, leastGrowth, withChangeAt } from './disk-changes.ts';
import { answerOf } from '../observation.ts';
import type { MemberObservation, Observation } from '../observation.ts';
import { misfitIn } from '../backups/misfit-text.ts';
import { sizesFor } from '../backups/restore-size.ts';
import type { DataSize } from '../../../api/sizing.ts';

const MIB = 1024 * 1024;
/** Something grows once it is this full. */
const FILL_MAX = 0.8;
/** Afterwards, it is at most this full. */
const FILL_WANTED = 0.6;
/** Volumes and memory grow by at least this factor, because each change is slow or restarts the members. */
const GROWTH_MIN = 1.5;
/** A file system that differs more from the size of its claim is still being resized, or is shared with other volumes. */
const SIZE_TOLERANCE = 0.2;

/** For this long, the archiver may still report the attempt before the last decision. */
const RESTORE_RETRY_MS = 180_000;

interface Growth {
  readonly type: 'grow';
  readonly decisions: AutoscaleDecisions;
  readonly because: string;
}

export type AutoscalePlan =
  | Growth
  /** It should grow, but can't. */
  | { readonly type: 'limited'; readonly because: string };

/** @param shards one observation for each. Null if nothing is needed. */
export function planAutoscale(
  cluster: StorageCluster,
  shards: readonly Pick<Observation, 'members' | 'statefulSet' | 'archiver'>[],
  nowMs: number,
): AutoscalePlan | null {
  const { spec, metadata } = cluster;
  if (spec.autoscale === undefined || spec.paused || spec.hibernate || metadata.deletionTimestamp !== undefined) return null;
  const kept = Math.min(shards.length, spec.autoscale.shardsMax ?? 1);
  // For example, the status was erased, or the volumes were adopted.
  if (kept > spec.shards)
    return { type: 'grow', decisions: { shards: kept }, because: `The cluster keeps ${kept} shards, because they exist.` };
  const isRolledBack = shards.some(({ statefulSet }) => (statefulSet?.rolledBack ?? null) !== null);
  const reports = shards.map(({ members }) => members.flatMap(({ node }) => (node.kind === 'answered' ? [node.status] : [])));
  const size = bytesOf(spec.storage.size);
  const isGrowable = shards.every(({ members }) => members.every(({ claim }) => claim?.growable !== false));
  const sizeMax = Math.max(size, isGrowable ? bytesOf(quantityOf(bytesOf(spec.autoscale.storageSizeMax))) : 0);
  const isHealthy = reports.every((members) => members.filter(({ ready }) => ready).length >= spec.replicas);
  const plans = [
    ...shards.map((shard) => planRestore(cluster, shard, sizeMax, nowMs)),
    planData(cluster, reports, sizeMax, isRolledBack),
    planVolumes(
      cluster,
      shards.flatMap(({ members }) => members),
      sizeMax,
    ),
    isHealthy && !isRolledBack ? planCache(cluster, reports.flat(), sizeMax) : null,
  ];
  const growth = plans.find((plan) => plan?.type === 'grow');
  if (growth !== undefined) return withFewChanges(cluster, growth, sizeMax, nowMs);
  const counted = countAttributesChange(cluster, shards, nowMs);
  if (counted === null) return plans.find((plan) => plan !== null) ?? null;
  return {
    type: 'grow',
    decisions: counted,
    because: 'The new VolumeAttributesClass counts as one of the changes that some disks limit to four a day.',
  };
}

function withFewChanges(cluster: StorageCluster, growth: Growth, sizeMax: number, nowMs: number): Growth {
  const planned = growth.decisions.storageSize;
  if (planned === undefined) return growth;
  const least = quantityOf(Math.min(sizeMax, leastGrowth(cluster, bytesOf(planned), nowMs)));
  const storageGrowthTimes = withChangeAt(cluster.status?.autoscale?.storageGrowthTimes, nowMs);
  const decisions = { ...growth.decisions, storageGrowthTimes };
  if (bytesOf(least) <= bytesOf(planned)) return { ...growth, decisions };
  const because = `${growth.because} They get ${least} instead, because some disks can only grow four times a day, and large ones less often.`;
  return { type: 'grow', decisions: { ...decisions, storageSize: least }, because };
}

/** A cluster that is rebuilt from its manifest has its first size again, and grows until its archive fits. */
function planRestore(
  { spec, status }: StorageCluster,
  { archiver, members }: Pick<Observation, 'members' | 'archiver'>,
  sizeMax: number,
  nowMs: number,
): Growth | null {
  const misfit = archiver?.ok === true && archiver.value.task === 'restore' ? misfitIn(archiver.value.problem ?? '') : null;
  const limit = members[0] && answerOf(members[0])?.dataBytesMax;
  if (misfit === null || limit === undefined) return null;
  const [size, given] = [bytesOf(spec.storage.size), bytesOf(spec.podTemplate.spec.resources.limits.memory)];
  const growing = (decisions: AutoscaleDecisions, what: string): Growth => ({
    type: 'grow',
    decisions,
    because: `The archive doesn't fit, so ${what}.`,
  });
  const volumes = (bytes: number, more: AutoscaleDecisions = {}): Growth => {
    const storageSize = quantityOf(Math.min(sizeMax, bytes));
    return growing({ storageSize, ...more }, `the volumes grow from ${spec.storage.size} to ${storageSize}`);
  };
  const isRecent = nowMs - Date.parse(status?.autoscale?.restoreRetryTime ?? '') < RESTORE_RETRY_MS;
  const restoreRetryTime = timestampOf(nowMs);
  if (misfit === 'objects') {
    return size < sizeMax && !isRecent && bytesOf(members[0]?.claim?.capacity ?? undefined) >= size
      ? volumes(2 * size, { restoreRetryTime })
      : null;
  }
  const countedBytes = countedBytesOf(misfit);
  if (countedBytes <= limit) return null;
  const neededBytes = sizesFor(spec, misfit).volumeBytes;
  const isBelowChosen = hasDataLimit(spec) && misfit.dataBytes <= dataBytesMaxOf(spec);
  if (isBelowChosen && size < Math.min(neededBytes, sizeMax)) return volumes(neededBytes / FILL_MAX);
  if (!hasDataLimit(spec)) {
    const { volumeBytes, memoryBytes } = sizesFor(spec, misfit);
    if (size < Math.min(volumeBytes, sizeMax)) return volumes(volumeBytes / FILL_MAX);
    const fitsVolume = dataBytesOfVolume(size) / DATA_MEMORY_FRACTION;
    const memory = quantityOf(Math.min(memoryBytes, bytesOf(spec.autoscale?.memoryMax), fitsVolume));
    if (bytesOf(memory) > given) return growing({ memory }, `the memory grows to ${memory}`);
    const inMemory = spec.interfaces?.s3?.enabled === true ? given * DATA_MEMORY_FRACTION : mostDataBytesOf(given);
    const expected = memoryBytes === 0 ? size * DATA_VOLUME_FRACTION : Math.min(inMemory, dataBytesOfVolume(size));
    // The member doesn't have all of that yet.
    if (countedBytes <= expected || limit < expected * (1 - SIZE_TOLERANCE)) return null;
  }
  const shards = Math.min(spec.autoscale?.shardsMax ?? 1, Math.ceil((spec.shards * countedBytes) / (limit * FILL_MAX)));
  // Once shard 0 has its data, the share of each shard is fixed.
  return shards > spec.shards && !isRecent && status?.clusterId === undefined
    ? growing({ shards, restoreRetryTime }, `it is restored into ${shards} shards`)
    : null;
}

/** The amount of uncompressed data that would fill the same share of a volume. */
function countedBytesOf(size: DataSize): number {
  return Math.round(volumeFilledBy(size) * DATA_VOLUME_FRACTION);
}

function planVolumes({ spec }: StorageCluster, members: readonly MemberObservation[], sizeMax: number): AutoscalePlan | null {
  const [fullVolume] = members.flatMap((member) => {
    // A driver may round the request up. Asking for less than the volume has would change nothing.
    const [asked, report] = [bytesOf(spec.storage.size), answerOf(member)];
    const sizes = [Math.max(asked, bytesOf(member.claim?.capacity ?? undefined)), asked];
    return sizes.flatMap((size) => (report !== null && isFull(report, size) ? [{ full: report, size }] : []));
  });
  if (fullVolume === undefined || spec.autoscale?.storageSizeMax === undefined) return null;
  const { full, size } = fullVolume;
  const observed = `The volume of ${full.name} is more than ${percent(FILL_MAX)} full${full.objects ? ', counting the reserve for the log' : ''}`;
  if (sizeMax <= size)
    return {
      type: 'limited',
      because: `${observed}. Raise spec.autoscale.storageSizeMax, and check that its StorageClass allows expansion.`,
    };
  const storageSize = quantityOf(Math.min(size * GROWTH_MIN, sizeMax));
  return {
    type: 'grow',
    decisions: { storageSize },
    because: `${observed}, so the volumes grow from ${spec.storage.size} to ${storageSize}.`,
  };
}

function isFull({ diskFreeBytes: free, diskTotalBytes: total, objects, ...member }: NodeStatus, size: number): boolean {
  if (free === null || total === null || Math.abs(total - size) > size * SIZE_TOLERANCE) return false;
  // Uploads fail once only the reserve for the log is free, so it counts as used.
  return total - (objects ? objectFreeBytes(free, member) : free) > total * FILL_MAX;
}

function planCache({ spec }: StorageCluster, reports: readonly NodeStatus[], sizeMax: number): AutoscalePlan | null {
  const { memory: given } = spec.podTemplate.spec.resources.limits;
  const hasLimit = hasDataLimit(spec);
  // If the limit for data follows the memory, more memory would only bring more data.
  const slow = reports.find(
    ({ cache, dataBytesMax }) => cache?.isTooSmall && (hasLimit || dataBytesMax > mostDataBytesOf(bytesOf(given))),
  );
  const isRolledOut = reports.every(({ cache }) => cache !== undefined && cache.memoryLimitBytes >= bytesOf(given));
  if (slow === undefined || !isRolledOut || spec.autoscale?.memoryMax === undefined) return null;
  const observed = `Commands on ${slow.name} keep waiting for pages that don't fit into its cache`;
  const memoryMax = bytesOf(spec.autoscale.memoryMax);
  const fitsVolume = hasLimit ? Infinity : dataBytesOfVolume(sizeMax - MIB) / DATA_MEMORY_FRACTION;
  const memory = quantityOf(Math.min(bytesOf(given) * GROWTH_MIN, memoryMax, fitsVolume));
  if (bytesOf(memory) <= bytesOf(given))
    return {
      type: 'limited',
      because: `${observed}. Raise spec.autoscale.${fitsVolume < memoryMax ? 'storageSizeMax' : 'memoryMax'}.`,
    };
  const because = `${observed}, so the memory grows from ${given} to ${memory}`;
  const sizeMin = hasLimit ? 0 : volumeBytesMin(bytesOf(memory) * DATA_MEMORY_FRACTION);
  if (sizeMin <= bytesOf(spec.storage.size)) return { type: 'grow', decisions: { memory }, because: `${because}.` };
  const storageSize = quantityOf(sizeMin + MIB);
  return {
    type: 'grow',
    decisions: { memory, storageSize },
    because: `${because}, and the volumes from ${spec.storage.size} to ${storageSize}.`,
  };
}

/** Whether more memory wouldn't raise the member's limit for data, as with a high `maxmemory`. */
function exceedsMemory({ cache, dataBytesMax }: NodeStatus): boolean {
  return cache !== undefined && cache.memoryLimitBytes > 0 && dataBytesMax > mostDataBytesOf(cache.memoryLimitBytes);
}

function planData(
  { spec, status }: StorageCluster,
  reports: readonly (readonly NodeStatus[])[],
  sizeMax: number,
  isRolledBack: boolean,
): AutoscalePlan | null {
  const { storageSizeMax, memoryMax, shardsMax } = spec.autoscale ?? {};
  // After a rollback, the members don't get the memory that was decided.
  const reported = reports.flat().map(({ dataBytesMax }) => dataBytesMax);
  const inMemory = isRolledBack ? Math.min(dataBytesMaxOf(spec), ...reported) : dataBytesMaxOf(spec, reports.flat());
  const isOnVolume = !promisesDataLimit(spec) && reports.flat().some(({ isLimitedByVolume }) => isLimitedByVolume);
  const size = bytesOf(spec.storage.size);
  const chosen = !hasDataLimit(spec) ? reports.flat().find(exceedsMemory)?.dataBytesMax : inMemory;
  const limit = isOnVolume ? size * DATA_VOLUME_FRACTION : (chosen ?? inMemory);
  // A cache is meant to be full.
  const data = reports.map((members) =>
    Math.max(
      0,
      ...members.map((member) => (isOnVolume ? countedBytesOf(member) : member.dataBytes) - (member.evictableBytes ?? 0)),
    ),
  );
  const [fullest, total] = [Math.max(...data), data.reduce((sum, bytes) => sum + bytes, 0)];
  if (fullest <= limit * FILL_MAX || (memoryMax ?? shardsMax ?? (isOnVolume ? storageSizeMax : undefined)) === undefined)
    return null;
  const observed = `The data of a shard exceeds ${percent(FILL_MAX)} of its limit`;
  if (isOnVolume && sizeMax > size) {
    const storageSize = quantityOf(Math.min(sizeMax, Math.max(size * GROWTH_MIN, fullest / FILL_WANTED / DATA_VOLUME_FRACTION)));
    const because = `${observed}, so the volumes grow from ${spec.storage.size} to ${storageSize}.`;
    return { type: 'grow', decisions: { storageSize }, because };
  }
  const bound = `spec.autoscale.${isOnVolume ? 'storageSizeMax' : 'memoryMax'}`;

  const { memory: given } = spec.podTemplate.spec.resources.limits;
  const most = (read: (report: NodeStatus) => number): number => Math.max(0, ...(reports[0] ?? []).map(read));
  const chunkBytes = reports.flat().reduce((bytes, { objects }) => Math.max(bytes, objects?.chunkBytes ?? 0), 0);
  const usesMore = limit > dataBytesMaxOf(spec);
  const memoryFor = (dataBytes: number): number => (usesMore ? memoryBytesFor(dataBytes) : dataBytes / DATA_MEMORY_FRACTION);
  const fitsVolume = memoryFor((sizeMax - VOLUME_BYTES_FIXED - chunkBytes) / VOLUME_BYTES_PER_DATA_BYTE);
  const wanted = Math.max(bytesOf(given) * GROWTH_MIN, memoryFor(fullest / FILL_WANTED));
  const memory = quantityOf(Math.max(0, Math.min(wanted, fitsVolume, bytesOf(memoryMax))));
  if (!isOnVolume && !isRolledBack && chosen === undefined && bytesOf(memory) > bytesOf(given)) {
    const sizeMin =
      volumeBytesMin(usesMore ? mostDataBytesOf(bytesOf(memory)) : bytesOf(memory) * DATA_MEMORY_FRACTION) + chunkBytes;
    const storageSize = sizeMin > bytesOf(spec.storage.size) ? quantityOf(sizeMin + MIB) : undefined;
    const volumes = storageSize === undefined ? '' : `, and the volumes from ${spec.storage.size} to ${storageSize}`;
    const because = `${observed}, so the memory grows from ${given} to ${memory}${volumes}.`;
    return { type: 'grow', decisions: storageSize === undefined ? { memory } : { memory, storageSize }, because };
  }

  if (most(({ objects, etcd }) => (objects?.memoryBytes ?? 0) + (etcd?.memoryBytes ?? 0)) > limit * FILL_MAX)
    return {
      type: 'limited',
      because: `${observed}, but no shard is added: the data of spec.interfaces stays in shard 0. Raise ${bound}.`,
    };
  const needed = Math.ceil(total / (limit * FILL_WANTED));
  // The shards have room together, so rebalancing helps, unless a single slot is too large.
  if (needed <= spec.shards) return null;
  if (spec.shards >= (shardsMax ?? 1)) return { type: 'limited', because: `${observed}. Raise ${bound} or shardsMax.` };
  const hasCrossSlot =
    status?.crossSlotWarning !== undefined || reports.flat().some(({ crossSlotCommands = 0 }) => crossSlotCommands > 0);
  if (spec.shards === 1 && hasCrossSlot)
    return {
      type: 'limited',
      because: `${observed}, but no shard is added: clients send commands with keys in different slots.`,
    };
  const shards = Math.min(needed, shardsMax ?? 1);
  return {
    type: 'grow',
    decisions: { shards },
    because: `${observed}, so the number of shards grows from ${spec.shards} to ${shards}.`,
  };
}

function bytesOf(quantity: string | undefined): number {
  return quantityToInteger(quantity ?? '0') ?? 0;
}

/** Rounds down to whole MiB. */
function quantityOf(bytes: number): string {
  const mebibytes = Math.floor(bytes / MIB);
  return mebibytes > 0 && mebibytes % 1024 === 0 ? `${mebibytes / 1024}Gi` : `${mebibytes}Mi`;
}

function percent(fraction: number): string {
  return `${fraction * 100}%`;
}
