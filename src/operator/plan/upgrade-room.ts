/** Members up to release 0.4.0 keep their data in memory. None restarts into a later release until all have room for pages. */
import { freeBytesForPages, VOLUME_BYTES_FIXED, VOLUME_LEVEL } from '../../api/sizing.ts';
import type { Facts } from './facts.ts';
import { answerOf } from './observation.ts';
import { gate } from './proposal.ts';
import type { Gate } from './proposal.ts';
import { roundedUp } from './volume-size.ts';

/** A snapshot, and a log that may be as long. */
const OLD_BYTES_PER_DATA_BYTE = 2;
const FILE_SYSTEM_SHARE = 0.93;

export function upgradeRoomGate({ cluster, observation, statefulSet }: Facts): Gate | null {
  const { version, image } = cluster.spec;
  // An image without such a tag may be of any release.
  const mayGetPages = !/(^|:v?)0\.[1-4]\./.test(version ?? image ?? '');
  const [short] = observation.members
    .flatMap((member) => answerOf(member) ?? [])
    .filter(
      ({ featureLevelMax, diskFreeBytes, dataBytes }) =>
        featureLevelMax < VOLUME_LEVEL && (diskFreeBytes ?? Infinity) < freeBytesForPages(dataBytes),
    );
  if (!mayGetPages || !short || statefulSet?.rolledBack) return null;
  const { name, dataBytes, objects } = short;
  const freeBytes = freeBytesForPages(dataBytes);
  const size = roundedUp(
    (freeBytes + OLD_BYTES_PER_DATA_BYTE * dataBytes + (objects?.chunkBytes ?? 0) + VOLUME_BYTES_FIXED) / FILE_SYSTEM_SHARE,
  );
  const message = `The upgrade needs ${roundedUp(freeBytes)} of free space on each volume, which ${name} lacks.`;
  return gate('VolumeSize', null, message, `Raise spec.storage.size to ${size}, or delete data.`);
}
