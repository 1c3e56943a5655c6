/** Finds out which volumes have to be replaced, and how far a volume change has come. */
import type { ConfigurationStatus } from '../../../api/storage-cluster.ts';
import type { VolumeChangeStatus } from '../../../api/volume-change.ts';
import type { ClaimObservation, MemberObservation, Observation } from '../observation.ts';
import { crowdedMembers, widestSpread } from '../members/spread.ts';
import { grantedSize, isShrinking, isSmaller, lackOfRoom, largestOf, newVolumeSize, sizeKept } from './volume-size.ts';

/** Only while `status.volumeChange` is set: without an edit of the spec, claims may differ from it on purpose. */
export interface VolumeChange {
  /** `status.volumeChange`, brought up to date. */
  readonly record: VolumeChangeStatus;
  /** By the name of the member: why its volume has to be replaced. */
  readonly unfit: ReadonlyMap<string, string>;
  /** Those of them that `spec.replicas` includes. */
  readonly remaining: readonly string[];
  /** Whether a new claim would fit, and hold the data. */
  readonly mayReplace: boolean;
  /** One more member than `spec.replicas` keeps the number of copies while another one is replaced. */
  readonly needsExtraMember: boolean;
  /** There is no room for it, or it would keep the scheduler from spreading the others. */
  readonly movesWithoutExtra: boolean;
  readonly isCrowded: boolean;
  /** All volumes fit, but one of these members has to move again to restore the spread. */
  readonly misplaced: readonly MemberObservation[];
  readonly isComplete: boolean;
}

export function volumeChangeOf(observation: Observation, configuration: ConfigurationStatus | null): VolumeChange | null {
  const { shard, statefulSet, members } = observation;
  const recorded = shard.status.volumeChange;
  if (recorded === undefined) return null;
  const { replicas, update } = shard.cluster.spec;
  const { misplacedClaims = [], onlySpreads = false } = recorded;
  const isVoter = ({ name }: MemberObservation): boolean =>
    configuration?.members.some((each) => each.name === name && each.role === 'voter') === true;
  const [staying, extra] = [
    members.filter(({ ordinal }) => ordinal < replicas),
    members.filter(({ ordinal }) => ordinal >= replicas),
  ];
  const unfit = onlySpreads ? new Map<string, string>() : differencesOf(observation);
  const differing = staying.filter(({ name }) => unfit.has(name));
  for (const { name, claim } of replicas > 1 ? staying : [])
    if (misplacedClaims.includes(claim?.uid ?? '')) unfit.set(name, `${name} shares its zone or node with another member`);
  const remaining = staying.map(({ name }) => name).filter((name) => unfit.has(name));
  const record = updatedRecord(observation, recorded, differing);
  const isReady = hasWantedTemplate(observation);
  const mayReplace = isReady && (!isShrinking(shard) || lackOfRoom(observation) === null);
  const areHealthy = staying.every((member) => isVoter(member) && member.pod?.ready === true && !member.pod.terminating);
  const hasExtraPod = statefulSet === null ? extra.some(({ pod }) => pod !== null) : statefulSet.replicas > replicas;
  const hasNoRoom = recorded.noRoomFor !== undefined && replicas > 1;
  // It only starts while the others run, or it could take the place of one of them.
  const isExtraUseful = hasExtraPod
    ? differing.length > 0 || (!areHealthy && !onlySpreads && extra.some(isVoter))
    : differing.length > 0 && areHealthy && mayReplace && update.strategy !== 'Paused';
  const isExtraGone = !hasExtraPod && extra.every(({ name, pod, claim }) => !pod && !(claim && name === record.extraMember));
  const crowded = crowdedMembers(observation, record.spread);
  const hasMoved = isReady && remaining.length === 0 && areHealthy && isExtraGone;
  // The scheduler may have no better place. No extra member proves that another volume can be had.
  const misplaced =
    hasMoved && misplacedClaims.length < replicas - 1 ? crowded.filter(({ claim }) => claim?.hasProvisioner === true) : [];
  return {
    record,
    unfit,
    remaining,
    mayReplace,
    needsExtraMember: configuration !== null && isExtraUseful && !hasNoRoom,
    movesWithoutExtra: isExtraGone && (hasNoRoom || differing.length === 0),
    isCrowded: crowded.length > 0,
    misplaced,
    isComplete: hasMoved && misplaced.length === 0,
  };
}

function updatedRecord(
  observation: Observation,
  { noRoomFor, ...recorded }: VolumeChangeStatus,
  differing: readonly MemberObservation[],
): VolumeChangeStatus & { readonly spread: NonNullable<VolumeChangeStatus['spread']> } {
  const { volumeSize, spread } = recorded;
  return {
    ...recorded,
    spread: widestSpread(observation, spread),
    ...(volumeSize !== undefined && { volumeSize: largestOf([volumeSize, ...differing.map(grantedSize)]) }),
    // A pod with another template may find room.
    ...(noRoomFor !== undefined && noRoomFor === (observation.statefulSet?.updateRevision ?? noRoomFor) && { noRoomFor }),
  };
}

function hasWantedTemplate(observation: Observation): boolean {
  const { statefulSet, shard } = observation;
  if (statefulSet?.state !== 'current' || statefulSet.claimClass !== (shard.cluster.spec.storage.storageClassName ?? null))
    return false;
  if (isSmaller(statefulSet.claimSize, newVolumeSize(observation))) return false;
  return !isShrinking(shard) || !isSmaller(sizeKept(shard), statefulSet.claimSize);
}

function differencesOf(observation: Observation): Map<string, string> {
  const { members, statefulSet } = observation;
  const isReady = hasWantedTemplate(observation);
  const differences = new Map<string, string>();
  for (const { name, claim } of members) {
    // An admission policy may change new claims, which must not be replaced again and again.
    const isNew = isReady && (claim?.createdAtMs ?? 0) > (statefulSet?.createdAtMs ?? Infinity);
    const reason = claim === null || isNew ? null : differenceOf(observation, claim);
    if (reason !== null) differences.set(name, `the volume of ${name} ${reason}`);
  }
  return differences;
}

function differenceOf({ shard }: Observation, claim: ClaimObservation): string | null {
  const { size, storageClassName } = shard.cluster.spec.storage;
  const own = claim.storageClassName ?? '';
  const isLeft =
    storageClassName === undefined
      ? shard.status.volumeChange?.formerClasses.includes(own) === true && claim.hasDefaultClass !== true
      : own !== storageClassName;
  if (isLeft) return `has the StorageClass ${own || 'none'} instead of ${storageClassName ?? 'the default one'}`;
  const isTooLarge = isShrinking(shard) && isSmaller(sizeKept(shard), claim.requested);
  return cannotGrow(claim, size) || isTooLarge ? `has ${claim.requested ?? ''} instead of ${size}` : null;
}

function cannotGrow(claim: ClaimObservation, size: string): boolean {
  return isSmaller(claim.requested, size) && (claim.growable === false || claim.volumeName === null);
}

/** Why a claim that a scale-in has kept can't be used again: the members have moved to other volumes since then. */
export function missedChange(
  { shard, statefulSet, members }: Observation,
  configuration: ConfigurationStatus | null,
  { name, claim }: MemberObservation,
): string | null {
  if (claim?.fromTemplate !== true || claim.restored || statefulSet === null) return null;
  if ((claim.createdAtMs ?? Infinity) >= (statefulSet.createdAtMs ?? 0)) return null;
  const listed = members.filter((member) => configuration?.members.some((each) => each.name === member.name));
  const used = listed.flatMap((member) => member.claim ?? []);
  const { storage } = shard.cluster.spec;
  if (used.length === 0) return null;
  if ([storage, ...used].every(({ storageClassName }) => storageClassName !== claim.storageClassName))
    return `the kept volume of ${name} has the former StorageClass ${claim.storageClassName ?? 'none'}`;
  const isTooLarge = isSmaller(largestOf([sizeKept(shard), ...used.map(({ requested }) => requested)]), claim.requested);
  return isTooLarge || cannotGrow(claim, storage.size)
    ? `the kept volume of ${name} has the former size ${claim.requested ?? ''}`
    : null;
}
