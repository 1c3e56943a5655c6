/** Finds out which volumes don't fit a changed StorageClass or a lowered size, and whether new ones could hold the data. */
import { compareQuantities, quantityToInteger } from '../../api/quantity.ts';
import { DATA_VOLUME_FRACTION, VOLUME_BYTES_FIXED } from '../../api/sizing.ts';
import type { ConfigurationStatus } from '../../api/storage-cluster.ts';
import { memberName } from '../render/names.ts';
import { answerOf } from './observation.ts';
import type { ClaimObservation, Observation } from './observation.ts';

const MIB = 1024 * 1024;

/** Only while `status.volumeChange` is set: without an edit of the spec, claims may differ from it on purpose. */
export interface VolumeChange {
  /** By the name of the member: why its volume has to be replaced. */
  readonly unfit: ReadonlyMap<string, string>;
  /** Those of them that `spec.replicas` includes. */
  readonly remaining: readonly string[];
  /** Whether a new claim would fit, and hold the data. */
  readonly mayReplace: boolean;
  /** One more member than `spec.replicas` keeps the number of copies while another one is replaced. */
  readonly needsExtraMember: boolean;
  readonly isComplete: boolean;
}

export function isSmaller(left: string | null, right: string | null): boolean {
  return left !== null && right !== null && (compareQuantities(left, right) ?? 0) < 0;
}

export function volumeChangeOf(observation: Observation, configuration: ConfigurationStatus | null): VolumeChange | null {
  const { shard, statefulSet, members } = observation;
  const record = shard.status.volumeChange;
  if (record === undefined) return null;
  const { replicas } = shard.cluster.spec;
  const isReady = hasWantedTemplate(observation);
  const unfit = new Map<string, string>();
  for (const { name, claim } of members) {
    // An admission policy may change new claims, which must not be replaced again and again.
    const isNew = isReady && (claim?.createdAtMs ?? 0) > (statefulSet?.createdAtMs ?? Infinity);
    const reason = claim === null || isNew ? null : differenceOf(observation, claim);
    if (reason !== null) unfit.set(name, `the volume of ${name} ${reason}`);
  }
  const wanted = Array.from({ length: replicas }, (_, ordinal) => memberName(shard, ordinal));
  const remaining = wanted.filter((name) => unfit.has(name));
  const areVoters = wanted.every((name) => configuration?.members.some((each) => each.name === name && each.role === 'voter'));
  const hasExtraPod = statefulSet === null || statefulSet.replicas > replicas;
  const hasExtraClaim = members.some(({ name, ordinal, claim }) => name === record.extraMember && ordinal >= replicas && claim);
  return {
    unfit,
    remaining,
    mayReplace: isReady && lackOfRoom(observation) === null,
    needsExtraMember: configuration !== null && (remaining.length > 0 || (hasExtraPod && !areVoters)),
    isComplete: isReady && remaining.length === 0 && areVoters && !hasExtraPod && !hasExtraClaim,
  };
}

function hasWantedTemplate({ statefulSet, shard }: Observation): boolean {
  const { size, storageClassName = null } = shard.cluster.spec.storage;
  if (statefulSet?.state !== 'current' || statefulSet.claimClass !== storageClassName) return false;
  return !isSmaller(statefulSet.claimSize, size) && !isSmaller(sizeKept(shard), statefulSet.claimSize);
}

/** The largest volume that isn't shrunk. Autoscaling would grow it again, and its decision may have been erased with the status. */
export function sizeKept({ cluster: { spec } }: Observation['shard']): string {
  const bound = spec.autoscale?.storageSizeMax ?? null;
  return bound !== null && isSmaller(spec.storage.size, bound) ? bound : spec.storage.size;
}

function differenceOf({ shard }: Observation, claim: ClaimObservation): string | null {
  const { size, storageClassName } = shard.cluster.spec.storage;
  const own = claim.storageClassName ?? '';
  // Only Kubernetes knows the default class.
  const isLeft =
    storageClassName === undefined ? shard.status.volumeChange?.formerClasses.includes(own) : own !== storageClassName;
  if (isLeft === true) return `has the StorageClass ${own || 'none'} instead of ${storageClassName ?? 'the default one'}`;
  const cannotGrow = isSmaller(claim.requested, size) && (claim.growable === false || claim.volumeName === null);
  return cannotGrow || isSmaller(sizeKept(shard), claim.requested) ? `has ${claim.requested ?? ''} instead of ${size}` : null;
}

/** Why volumes of `storage.size` can't replace larger ones; null if they can. */
export function lackOfRoom({ shard, members }: Observation): string | null {
  const { size } = shard.cluster.spec.storage;
  if (!members.some(({ claim }) => isSmaller(size, claim?.requested ?? null))) return null;
  const reports = members.flatMap((member) => answerOf(member) ?? []);
  const dataBytes = Math.max(0, ...reports.map((report) => report.dataBytes));
  const objectBytes = Math.max(0, ...reports.map(({ objects }) => objects?.chunkBytes ?? 0));
  const neededBytes = dataBytes / DATA_VOLUME_FRACTION + objectBytes + VOLUME_BYTES_FIXED;
  if (neededBytes <= (quantityToInteger(size) ?? Infinity)) return null;
  const objects = objectBytes === 0 ? '' : ` and ${roundedUp(objectBytes)} of objects`;
  return `${roundedUp(dataBytes)} of keys and values${objects} need volumes of ${roundedUp(neededBytes)}, but storage.size is ${size}.`;
}

/** To two digits, so that the status doesn't change with each write. */
function roundedUp(bytes: number): string {
  const [amount, unit] = bytes < 10 * 1024 * MIB ? [bytes / MIB, 'Mi'] : [bytes / 1024 / MIB, 'Gi'];
  const step = 10 ** Math.max(0, Math.floor(Math.log10(Math.max(1, amount))) - 1);
  return `${Math.ceil(amount / step) * step}${unit}`;
}
