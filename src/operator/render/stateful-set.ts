/**
 * The StatefulSet of a shard: Parallel and OnDelete, so that only the planner decides when a pod restarts (decision 1). The
 * retention policy of its claims is always Retain, because Kubernetes would delete them depending on replica counts instead of
 * membership (S4).
 */
import { ANNOTATIONS, LABELS } from '../../api/storage-cluster.ts';
import { APPLIED_ANNOTATION, childLabels, CLAIM_TEMPLATE, membersServiceName, selectorLabels, statefulSetName } from './names.ts';
import { hashOf, renderedObject } from './applied.ts';
import type { RenderedObject } from './applied.ts';
import type { JsonObject } from '../../base/json.ts';
import { inheriting, inheritingTemplate, SAME_REVISIONS_ANNOTATION } from './inheritance.ts';
import { imageOf, podTemplate } from './pod-template.ts';
import { runningTemplateOf } from './running-template.ts';
import { OPENSHIFT_ANNOTATION, VERSION_IMAGE_ANNOTATION } from './settings.ts';
import type { RenderSettings } from './settings.ts';
import type { Shard } from '../shard.ts';
import { ASKED_STORAGE_ANNOTATION, askedStorageOf } from './asked-storage.ts';

/**
 * Settings that do not come from the resource: the number of pods that the plan needs now, and the size in an immutable claim
 * template.
 */
export interface StatefulSetShape {
  readonly replicas: number;
  /** Null: there is no StatefulSet yet, so use the value of the resource. */
  readonly claims: StoredClaimTemplate | null;
  /** Replaces `storage.size` in a new claim template. */
  readonly claimSize?: string | undefined;
  /** The VolumeAttributesClass of a new claim template. */
  readonly attributesClass?: string | undefined;
  /** The previous template after a rollback, and the annotation with its reason; null: use the template of the resource. */
  readonly kept: KeptTemplate | null;
  /** Revisions whose pods need no restart for this template. */
  readonly sameRevisions?: readonly string[];
}

/** The claim template of an existing StatefulSet, which is immutable. */
export interface StoredClaimTemplate {
  readonly size: string | null;
  readonly storageClassName?: string | undefined;
  readonly attributesClass?: string | undefined;
  /** From the StatefulSet (asked-storage.ts). */
  readonly asked?: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

export interface KeptTemplate {
  readonly template: JsonObject;
  readonly note: string;
  /** The desired template hasn't failed, but is withheld from new pods. */
  readonly isHeld?: true;
}

export const WITHHELD_ANNOTATION = 'quorate.io/withheld';

export function statefulSet(shard: Shard, settings: RenderSettings, shape: StatefulSetShape): RenderedObject {
  const { cluster } = shard;
  const { name } = cluster.metadata;
  const kept = shape.kept?.template ?? runningTemplateOf(shard);
  const template = kept ? inheritingTemplate(kept, undefined) : podTemplate(shard, settings);
  const spec = {
    replicas: shape.replicas,
    serviceName: membersServiceName(name),
    podManagementPolicy: 'Parallel',
    updateStrategy: { type: 'OnDelete' },
    persistentVolumeClaimRetentionPolicy: { whenScaled: 'Retain', whenDeleted: 'Retain' },
    revisionHistoryLimit: 10,
    selector: { matchLabels: selectorLabels(shard) },
    template: inheritingTemplate(template, cluster.spec.inheritedMetadata),
    volumeClaimTemplates: [claimTemplate(shard, shape)],
  };
  const object = renderedObject(cluster, { apiVersion: 'apps/v1', kind: 'StatefulSet', name: statefulSetName(shard) }, spec);
  // The hash does not include replicas, the size of claims and inherited metadata: none of them makes the pods outdated.
  const annotations = {
    [APPLIED_ANNOTATION]: hashOf({ labels: object.metadata.labels, template }),
    [ASKED_STORAGE_ANNOTATION]: JSON.stringify(askedStorageOf(cluster.spec, shape.claims)),
    ...(shape.kept === null ? {} : { [shape.kept.isHeld ? WITHHELD_ANNOTATION : ANNOTATIONS.rolledBack]: shape.kept.note }),
    ...((kept === null || shape.kept?.isHeld) && cluster.spec.image === undefined
      ? { [VERSION_IMAGE_ANNOTATION]: imageOf(shard, settings) }
      : {}),
    ...(shape.sameRevisions?.length ? { [SAME_REVISIONS_ANNOTATION]: shape.sameRevisions.join(',') } : {}),
    ...(settings.openshift === true ? { [OPENSHIFT_ANNOTATION]: 'true' } : {}),
  };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/**
 * Omits `app.kubernetes.io/instance`: Argo CD treats objects with that label and without an owner as its own and prunes them.
 * Claims lose their owner, the StatefulSet, when it is deleted or recreated.
 */
export function claimLabels(shard: Shard): Readonly<Record<string, string>> {
  const labels = Object.entries(childLabels(shard.cluster.metadata.name)).filter(([label]) => label !== LABELS.instance);
  return { ...Object.fromEntries(labels), ...selectorLabels(shard) };
}

function claimTemplate(shard: Shard, shape: StatefulSetShape): JsonObject {
  const { claims: stored, claimSize } = shape;
  const { attributesClass } = stored ?? shape;
  const { storage } = shard.cluster.spec;
  const { storageClassName } = stored ?? storage;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: stored
      ? { name: CLAIM_TEMPLATE, labels: stored.labels, ...(stored.annotations && { annotations: stored.annotations }) }
      : inheriting({ name: CLAIM_TEMPLATE, labels: claimLabels(shard) }, shard.cluster.spec.inheritedMetadata),
    spec: {
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: stored?.size ?? claimSize ?? storage.size } },
      ...(storageClassName === undefined ? {} : { storageClassName }),
      ...(attributesClass === undefined ? {} : { volumeAttributesClassName: attributesClass }),
    },
  };
}
