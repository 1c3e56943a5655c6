/** The CustomResourceDefinitions of Backup and ScheduledBackup. */
import type * as z from 'zod';
import {
  BACKUP_NAMES,
  backupSpecSchema,
  backupStatusSchema,
  SCHEDULED_BACKUP_NAMES,
  scheduledBackupSpecSchema,
  scheduledBackupStatusSchema,
} from './backup.ts';
import { resourceDefinition, structuralSchema } from './custom-resource-definition.ts';
import type { JsonObject, ResourceNames } from './custom-resource-definition.ts';

interface Definition extends ResourceNames {
  readonly description: string;
  readonly nameLengthMax: number;
  readonly spec: z.ZodType;
  readonly status: z.ZodType;
  readonly columns: readonly JsonObject[];
}

export function backupDefinition(): JsonObject {
  return definitionOf({
    ...BACKUP_NAMES,
    description: 'A named state of a StorageCluster in its archive, verified by restoring it.',
    nameLengthMax: 253,
    spec: backupSpecSchema,
    status: backupStatusSchema,
    columns: [
      { name: 'Phase', type: 'string', jsonPath: '.status.phase' },
      { name: 'Time', type: 'string', jsonPath: '.status.time' },
      { name: 'Keys', type: 'integer', jsonPath: '.status.keys' },
      { name: 'Full', type: 'boolean', jsonPath: '.status.full' },
      { name: 'Kept', type: 'boolean', jsonPath: '.status.kept' },
    ],
  });
}

export function scheduledBackupDefinition(): JsonObject {
  return definitionOf({
    ...SCHEDULED_BACKUP_NAMES,
    description: 'Creates Backups of a StorageCluster on a schedule.',
    // The name becomes the value of a label.
    nameLengthMax: 63,
    spec: scheduledBackupSpecSchema,
    status: scheduledBackupStatusSchema,
    columns: [
      { name: 'Schedule', type: 'string', jsonPath: '.spec.schedule' },
      { name: 'Status', type: 'string', jsonPath: '.status.conditions[?(@.type=="Ready")].reason' },
      { name: 'Last success', type: 'date', jsonPath: '.status.lastSuccessfulTime' },
      { name: 'Next', type: 'string', jsonPath: '.status.nextScheduleTime' },
    ],
  });
}

function definitionOf({ description, nameLengthMax, spec, status, columns, ...names }: Definition): JsonObject {
  const properties = {
    apiVersion: { description: 'Version of this resource.', type: 'string' },
    kind: { description: `${names.kind}.`, type: 'string' },
    metadata: { type: 'object', properties: { name: { type: 'string', maxLength: nameLengthMax } } },
    spec: structuralSchema(spec),
    // Without a status, deployment tools would consider a new resource ready.
    status: { ...structuralSchema(status), default: { observedGeneration: 0 } },
  };
  return resourceDefinition(names, {
    additionalPrinterColumns: [
      { name: 'Cluster', type: 'string', jsonPath: '.spec.cluster' },
      ...columns,
      { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
    ],
    schema: { openAPIV3Schema: { description, type: 'object', properties, required: ['spec'] } },
    subresources: { status: {} },
  });
}
