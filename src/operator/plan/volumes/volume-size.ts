/** The size of new volumes. They are only smaller than the present ones if `storage.size` was lowered, and if they can hold the data. */
import { compareQuantities, quantityToInteger } from '../../../api/quantity.ts';
import { VOLUME_BYTES_FIXED, volumeFilledBy } from '../../../api/sizing.ts';
import { answerOf } from '../observation.ts';
import type { MemberObservation, Observation } from '../observation.ts';

const MIB = 1024 * 1024;

export function isSmaller(left: string | null, right: string | null): boolean {
  return left !== null && right !== null && (compareQuantities(left, right) ?? 0) < 0;
}

export function largestOf(sizes: readonly (string | null | undefined)[]): string {
  return sizes.reduce<string>((largest, size) => (size && isSmaller(largest, size) ? size : largest), '0');
}

/** What its claim has asked for and got. A volume may be larger by chance, and a request may be a mistake. */
export function grantedSize({ claim }: MemberObservation): string {
  const [requested, capacity] = [claim?.requested ?? '0', claim?.capacity ?? '0'];
  return isSmaller(capacity, requested) ? capacity : requested;
}

/** Release 0.5.0 recorded no sizes, and always shrank the volumes. */
export function isShrinking({ cluster, status: { volumeChange } }: Observation['shard']): boolean {
  if (volumeChange === undefined) return false;
  return volumeChange.volumeSize === undefined || isSmaller(cluster.spec.storage.size, volumeChange.askedSize ?? null);
}

/** A user or a resizer may have enlarged the claims, and the data may need that. */
export function newVolumeSize({ shard, members }: Observation): string {
  const { storage, replicas } = shard.cluster.spec;
  if (isShrinking(shard)) return storage.size;
  const restored = shard.cluster.status?.restoreInPlace?.kept?.volumeSize;
  const sizes = members.filter(({ ordinal }) => ordinal < replicas).map(grantedSize);
  const smallest = sizes.find((size) => !sizes.some((other) => isSmaller(other, size)));
  return largestOf([storage.size, shard.status.volumeChange?.volumeSize ?? smallest, restored]);
}

/** The largest volume that isn't shrunk. Autoscaling would grow it again, and its decision may have been erased with the status. */
export function sizeKept({ cluster: { spec } }: Observation['shard']): string {
  const bound = spec.autoscale?.storageSizeMax ?? null;
  return bound !== null && isSmaller(spec.storage.size, bound) ? bound : spec.storage.size;
}

/** Why volumes of `storage.size` can't replace larger ones; null if they can. */
export function lackOfRoom({ shard, members }: Observation): string | null {
  const { size } = shard.cluster.spec.storage;
  if (!members.some(({ claim }) => isSmaller(size, claim?.requested ?? null))) return null;
  const reports = members.flatMap((member) => answerOf(member) ?? []);
  const dataBytes = Math.max(0, ...reports.map((report) => report.dataBytes));
  const objectBytes = Math.max(0, ...reports.map(({ objects }) => objects?.chunkBytes ?? 0));
  const neededBytes = Math.max(0, ...reports.map(volumeFilledBy)) + objectBytes + VOLUME_BYTES_FIXED;
  if (neededBytes <= (quantityToInteger(size) ?? Infinity)) return null;
  const objects = objectBytes === 0 ? '' : ` and ${roundedUp(objectBytes)} of objects`;
  return `${roundedUp(dataBytes)} of keys and values${objects} need volumes of ${roundedUp(neededBytes)}, but storage.size is ${size}.`;
}

/** To two digits, so that the status doesn't change with each write. */
export function roundedUp(bytes: number): string {
  const [amount, unit] = bytes < 10 * 1024 * MIB ? [bytes / MIB, 'Mi'] : [bytes / 1024 / MIB, 'Gi'];
  const step = 10 ** Math.max(0, Math.floor(Math.log10(Math.max(1, amount))) - 1);
  return `${Math.ceil(amount / step) * step}${unit}`;
}
