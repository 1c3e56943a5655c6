/**
 * The StorageCluster that `quorate-dev` applies by default. It is a copy of examples/orders.yaml, because the bundle may run
 * without the repository.
 */
import { API_VERSION, KIND } from '../../api/storage-cluster.ts';
import { UsageError } from '../../system/command.ts';
import { objectsIn, objectsOf } from '../kubectl/files.ts';
import type { ReadObject } from '../kubectl/files.ts';
import { numberAt, objectAt } from '../../base/json.ts';

/** The default image repository of the chart. */
export const IMAGE_REPOSITORY = 'quorate';

export const EXAMPLE = {
  apiVersion: API_VERSION,
  kind: KIND,
  metadata: { name: 'orders' },
  spec: {
    replicas: 3,
    version: '0.7.0',
    storage: { size: '10Gi', retention: { whenScaled: 'Retain', whenDeleted: 'Retain' } },
    podTemplate: { spec: { resources: { requests: { cpu: '100m' }, limits: { memory: '512Mi' } } } },
  },
};

export interface Example {
  readonly objects: readonly ReadObject[];
  /** The name of the first StorageCluster, which the live view shows. */
  readonly name: string;
  readonly namespace: string;
  readonly members: number;
  /** No option has asked for it. */
  readonly isDefault: boolean;
}

/** @param members the number of members; null to use the number in the file @throws UsageError, KubectlError */
export async function exampleOf(
  file: string | undefined,
  members: number | null,
  stdin: AsyncIterable<Buffer | string>,
): Promise<Example> {
  const read = file === undefined ? objectsOf('the example', [EXAMPLE]) : await objectsIn([file], stdin);
  const clusters = read.filter(({ object }) => object.kind === KIND);
  const [first] = clusters;
  if (first === undefined) throw new UsageError(`--example ${file ?? ''}: the file contains no ${KIND}`);
  const objects = members === null ? read : read.map((one) => (one === first ? withMembers(one, members) : one));
  const { metadata } = first.object;
  return {
    objects,
    isDefault: file === undefined && members === null,
    name: metadata.name,
    namespace: metadata.namespace ?? 'default',
    members: members ?? numberAt(first.object, 'spec', 'replicas') ?? REPLICAS_DEFAULT,
  };
}

/** The default value in the CRD. */
const REPLICAS_DEFAULT = 3;

function withMembers(read: ReadObject, replicas: number): ReadObject {
  return { ...read, object: { ...read.object, spec: { ...objectAt(read.object, 'spec'), replicas } } };
}
