/**
 * Members that don't support `ACTIVE_LEVEL_MIN` can't work with those of this release (S16). The operator leaves them running, and only stops
 * and starts them all together. Once all are stopped, they get the image of the spec, and convert their data when they start.
 */
import { ACTIVE_LEVEL_MIN } from '../../../base/build.ts';
import type { NodeStatus } from '../../../api/node-status.ts';
import { freeBytesForPages, VOLUME_BYTES_FIXED } from '../../../api/sizing.ts';
import type { ClusterObservation } from '../cluster-observation.ts';
import { answerOf } from '../observation.ts';
import type { Observation } from '../observation.ts';
import { gate } from '../proposal.ts';
import type { Gate } from '../proposal.ts';
import type { Step } from '../step.ts';
import { roundedUp } from '../volumes/volume-size.ts';

/** Members that don't support this level keep their data in memory. */
const PAGES_LEVEL = 4;
/** A snapshot, and a log that may be as long. */
const OLD_BYTES_PER_DATA_BYTE = 2;
const FILE_SYSTEM_SHARE = 0.93;

export function oldMembersOf({ members }: Observation): readonly NodeStatus[] {
  return members.flatMap((member) => answerOf(member) ?? []).filter(({ featureLevelMax }) => featureLevelMax < ACTIVE_LEVEL_MIN);
}

/** Null if the shard has no old members. */
export function fullStopGate(observation: Observation): Gate | null {
  const [old] = oldMembersOf(observation);
  if (old === undefined) return null;
  const hold = observation.shard.cluster.spec.update.featureLevel?.hold === true ? ', remove spec.update.featureLevel.hold' : '';
  return gate(
    'FullStop',
    null,
    `${old.name} runs version ${old.version}. This operator does not update, scale or repair members older than 0.6.0.`,
    `Set spec.version or spec.image to the new release${hold}, set spec.hibernate to true, wait until the pods are gone, and set it to false. To avoid the downtime, update them to 0.6.0 with the operator of that release.`,
  );
}

/** Keeps the members running for as long as one of them could not convert its data. */
export function upgradeRoomGate(observation: Observation): Gate | null {
  if (observation.shard.cluster.keptImage === undefined) return null;
  const short = oldMembersOf(observation).find(
    ({ featureLevelMax, diskFreeBytes, dataBytes }) =>
      featureLevelMax < PAGES_LEVEL && (diskFreeBytes ?? Infinity) < freeBytesForPages(dataBytes),
  );
  if (short === undefined) return null;
  const { name, dataBytes, objects } = short;
  const freeBytes = freeBytesForPages(dataBytes);
  const size = roundedUp(
    (freeBytes + OLD_BYTES_PER_DATA_BYTE * dataBytes + (objects?.chunkBytes ?? 0) + VOLUME_BYTES_FIXED) / FILE_SYSTEM_SHARE,
  );
  const message = `The upgrade needs ${roundedUp(freeBytes)} of free space on each volume, which ${name} lacks.`;
  return gate('VolumeSize', null, message, `Raise spec.storage.size to ${size}, or delete data.`);
}

/**
 * The old image can't read converted data, so no wake-up and no canary may return to it. The record of shard 0 goes last, because the
 * members keep their image for as long as it exists (observe/kept-image.ts).
 */
export function conversionSteps({ cluster, shards }: ClusterObservation): readonly Step[] {
  const { keptImage, spec } = cluster;
  if (keptImage === undefined || spec.paused || spec.update.featureLevel?.hold === true) return [];
  const isStopped = ({ statefulSet, members }: Observation): boolean =>
    (statefulSet?.replicas ?? 0) === 0 && members.every(({ pod }) => pod === null);
  if (!shards.every(isStopped)) return [];
  const because = `all members are stopped, and cannot return to ${keptImage} once they have converted their data`;
  const recorded = shards.filter(({ shard }) => shard.status.lastHealthyTemplate !== undefined).toReversed();
  return recorded.map(({ shard: { holder } }) => ({ type: 'forget-template', holder, because }));
}
