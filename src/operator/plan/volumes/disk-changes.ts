/**
 * Amazon EBS changes a volume four times in 24 hours, be it the size or the speed, and only once the previous change is completed. So
 * autoscaling takes larger steps the fewer changes are left, and the longer it will have to wait for the next one.
 */
import { GROWTH_TIMES_MAX } from '../../../api/autoscale.ts';
import type { AutoscaleDecisions } from '../../../api/autoscale.ts';
import { quantityToInteger } from '../../../api/quantity.ts';
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import { timestampOf } from '../../../system/kubernetes/time.ts';
import type { Observation } from '../observation.ts';
import { isSmaller } from './volume-size.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** By the number of changes in the last day. The fourth goes to the bound. */
const GROWTH_BY_CHANGE = [1, 2, 4];
/** A change can take six hours for each TiB. */
const CHANGE_MS_PER_BYTE = (6 * HOUR_MS) / 2 ** 40;
/** A step adds at least this share of the resulting size. */
const STEP_SHARE_MIN = 1 / 3;

function withinDay(times: readonly string[] | undefined, nowMs: number): readonly string[] {
  return (times ?? []).filter((time) => nowMs - Date.parse(time) < DAY_MS);
}

export function withChangeAt(times: readonly string[] | undefined, nowMs: number): readonly string[] {
  return [...withinDay(times, nowMs), timestampOf(nowMs)].slice(-GROWTH_TIMES_MAX);
}

function changesWithinDay({ status }: StorageCluster, nowMs: number): number {
  const { storageGrowthTimes, attributesChangeTimes } = status?.autoscale ?? {};
  return withinDay(storageGrowthTimes, nowMs).length + withinDay(attributesChangeTimes, nowMs).length;
}

/** The size in bytes that a growth to `plannedBytes` should reach at least. It may be infinite. */
export function leastGrowth(cluster: StorageCluster, plannedBytes: number, nowMs: number): number {
  const size = quantityToInteger(cluster.spec.storage.size) ?? 0;
  const byCount = size * (GROWTH_BY_CHANGE[changesWithinDay(cluster, nowMs)] ?? Infinity);
  const last = cluster.status?.autoscale?.storageGrowthTimes?.at(-1);
  if (last === undefined) return byCount;
  // At the pace at which the last step was used up, this one has to last until its change is completed.
  const bytesPerMs = (size * STEP_SHARE_MIN) / Math.max(HOUR_MS, nowMs - Date.parse(last));
  return Math.max(byCount, size + bytesPerMs * plannedBytes * CHANGE_MS_PER_BYTE);
}

function isAttributesClassUncounted({ spec, status }: StorageCluster): boolean {
  const { size, volumeAttributesClassName: className } = spec.storage;
  return className !== status?.autoscale?.attributesClass && isSmaller(size, spec.autoscale?.storageSizeMax ?? null);
}

/** A new VolumeAttributesClass must not take the change that the step to the bound needs. */
export function awaitsSpareChange(cluster: StorageCluster, nowMs: number): boolean {
  return isAttributesClassUncounted(cluster) && changesWithinDay(cluster, nowMs) >= GROWTH_BY_CHANGE.length;
}

/** The record of a change of attributes that is about to be made; null if there is none. */
export function countAttributesChange(
  cluster: StorageCluster,
  shards: readonly Pick<Observation, 'members'>[],
  nowMs: number,
): AutoscaleDecisions | null {
  const attributesClass = cluster.spec.storage.volumeAttributesClassName;
  if (attributesClass === undefined || !isAttributesClassUncounted(cluster) || awaitsSpareChange(cluster, nowMs)) return null;
  const claims = shards.flatMap(({ members }) => members.flatMap(({ claim }) => claim ?? []));
  if (claims.every((claim) => claim.capacity === null || claim.attributesClass?.asked === attributesClass)) return null;
  return { attributesClass, attributesChangeTimes: withChangeAt(cluster.status?.autoscale?.attributesChangeTimes, nowMs) };
}
