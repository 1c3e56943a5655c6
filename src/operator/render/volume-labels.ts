/** The labels of a volume that the operator keeps. They outlive the namespace, and say to which cluster the data belongs (S5, S9). */
import { LABELS } from '../../api/constants.ts';
import { FIRST_GENERATION } from '../../base/ids.ts';
import { parentIdOf } from '../shard.ts';
import type { Shard } from '../shard.ts';

/** As a merge patch: null stands for a label that the volume must not have. */
type VolumeLabels = Readonly<Record<string, string | null>>;

export const NO_VOLUME_LABELS: VolumeLabels = {
  [LABELS.keptFor]: null,
  [LABELS.cluster]: null,
  [LABELS.clusterId]: null,
  [LABELS.generation]: null,
};

export function volumeLabels({ cluster, clusterId, status }: Shard): VolumeLabels {
  return {
    ...NO_VOLUME_LABELS,
    [LABELS.keptFor]: parentIdOf(cluster),
    [LABELS.cluster]: cluster.metadata.name,
    [LABELS.clusterId]: status.clusterId ?? clusterId,
    ...generationLabel(status.generation?.number),
  };
}

export function generationLabel(generation: number = FIRST_GENERATION.number): Readonly<Record<string, string>> {
  return generation === FIRST_GENERATION.number ? {} : { [LABELS.generation]: String(generation) };
}

export function hasLabels(stored: Readonly<Record<string, string>> | undefined, wanted: VolumeLabels): boolean {
  return Object.entries(wanted).every(([label, value]) => (stored?.[label] ?? null) === value);
}
