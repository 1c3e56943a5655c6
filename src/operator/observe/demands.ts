/** The fields of a pod by which the scheduler chooses a node. */
import type { Pod } from '../../system/kubernetes/objects.ts';
import { hashOf } from '../render/applied.ts';
import { claimName } from '../render/names.ts';

const PLACEMENT_FIELDS = [
  'nodeSelector',
  'affinity',
  'tolerations',
  'topologySpreadConstraints',
  'priorityClassName',
  'runtimeClassName',
  'schedulerName',
] as const;

/** Equal for pods that ask the same of a node, apart from their own data volumes. */
export function demandsOf({ metadata, spec }: Pod): string {
  const { containers = [], initContainers = [], volumes = [] } = spec ?? {};
  const claims = volumes.map(({ persistentVolumeClaim, ephemeral }) => persistentVolumeClaim?.claimName ?? ephemeral);
  return hashOf([
    PLACEMENT_FIELDS.map((field) => spec?.[field]),
    [...initContainers, ...containers].map(({ resources, ports = [] }) => [
      resources,
      ports.flatMap(({ hostPort }) => hostPort ?? []),
    ]),
    claims.filter((claim) => claim !== undefined && claim !== claimName(metadata.name)),
  ]);
}
