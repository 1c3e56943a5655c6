/**
 * Creates the objects that `quorate-dev` applies instead of running `helm install`: the CRD, and the chart rendered with its
 * default values.
 */
import { backupDefinition, scheduledBackupDefinition } from '../../api/backup-definitions.ts';
import { customResourceDefinition } from '../../api/custom-resource-definition.ts';
import { objectsOf } from '../kubectl/files.ts';
import type { ReadObject } from '../kubectl/files.ts';
import { storageShardDefinition } from '../../api/storage-shard.ts';
import chart from './chart-manifests.json' with { type: 'json' };

export const OPERATOR_NAMESPACE = 'quorate-system';
/** The name of the operator's Deployment. */
export const OPERATOR_NAME = 'quorate';

/** With this metadata, `helm upgrade --install quorate` adopts the installed objects. */
const HELM_METADATA = {
  labels: { 'app.kubernetes.io/managed-by': 'Helm' },
  annotations: { 'meta.helm.sh/release-name': OPERATOR_NAME, 'meta.helm.sh/release-namespace': OPERATOR_NAMESPACE },
} as const;

/** Returns the objects in the order of creation: the namespace, the CRD, and then the others in Helm's order. */
export function operatorManifests(): readonly ReadObject[] {
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: OPERATOR_NAMESPACE } };
  const ofChart = objectsOf('charts/quorate', [
    customResourceDefinition(),
    backupDefinition(),
    scheduledBackupDefinition(),
    storageShardDefinition(),
    ...chart.objects,
  ]);
  return [...objectsOf('charts/quorate', [namespace]), ...ofChart.map(ownedByHelm)];
}

function ownedByHelm({ source, object }: ReadObject): ReadObject {
  const { labels = {}, annotations = {} } = object.metadata as { readonly labels?: object; readonly annotations?: object };
  const metadata = {
    ...object.metadata,
    labels: { ...labels, ...HELM_METADATA.labels },
    annotations: { ...annotations, ...HELM_METADATA.annotations },
  };
  return { source, object: { ...object, metadata } };
}
