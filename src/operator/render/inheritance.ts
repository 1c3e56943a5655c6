/**
 * Adds `spec.inheritedMetadata` to the metadata of an object or a template. An annotation records the added keys, so that they can
 * be removed later. A key that the object has from elsewhere keeps its value.
 */
import * as z from 'zod';
import type { InheritedMetadata } from '../../api/inherited-metadata.ts';
import { jsonOrText, objectAt } from '../../base/json.ts';
import type { JsonObject } from '../../base/json.ts';
import type { StatefulSet } from '../../system/kubernetes/objects.ts';
import { hashOf } from './applied.ts';

export const INHERITED_ANNOTATION = 'quorate.io/inherited';
/** On a StatefulSet: revisions, separated by commas, whose template differs from the current one only in what it inherits. */
export const SAME_REVISIONS_ANNOTATION = 'quorate.io/same-revisions';
export const REVISION_LABEL = 'controller-revision-hash';

type Entries = Readonly<Record<string, string>>;

export interface Metadata {
  readonly labels?: Entries | undefined;
  readonly annotations?: Entries | undefined;
}

const recordSchema = z.object({ labels: z.array(z.string()), annotations: z.array(z.string()) });

export function recordOf(metadata: Metadata | undefined): string | undefined {
  return metadata?.annotations?.[INHERITED_ANNOTATION];
}

function recordedKeys(metadata: Metadata | undefined): z.output<typeof recordSchema> {
  return recordSchema.safeParse(jsonOrText(recordOf(metadata) ?? '')).data ?? { labels: [], annotations: [] };
}

function without(entries: Entries | undefined, keys: readonly string[]): Entries {
  return Object.fromEntries(Object.entries(entries ?? {}).filter(([key]) => !keys.includes(key)));
}

/**
 * Replaces what the metadata has inherited so far.
 * @param stored the object that this metadata is applied to. An apply may not remove its inherited keys, so they stay in the record.
 */
export function inheriting<Given extends Metadata>(given: Given, inherited: InheritedMetadata, stored?: Metadata): Given {
  if (inherited === undefined && recordOf(given) === undefined) return given;
  const [before, left] = [recordedKeys(given), recordedKeys(stored)];
  const merge = (part: keyof Metadata) => {
    const own = without(given[part], [...before[part], INHERITED_ANNOTATION]);
    const foreign = Object.keys(without(stored?.[part], left[part]));
    const added = without(inherited?.[part], [...Object.keys(own), ...foreign]);
    const keys = new Set([...Object.keys(added), ...left[part].filter((key) => !Object.hasOwn(own, key))]);
    return { entries: { ...added, ...own }, keys: [...keys].sort() };
  };
  const [labels, annotations] = [merge('labels'), merge('annotations')];
  // With the hash, every change of a value also changes the record.
  const record = JSON.stringify({ labels: labels.keys, annotations: annotations.keys, hash: hashOf(inherited ?? {}) });
  const all = {
    ...annotations.entries,
    ...(labels.keys.length + annotations.keys.length > 0 && { [INHERITED_ANNOTATION]: record }),
  };
  return { ...given, labels: labels.entries, annotations: Object.keys(all).length === 0 ? undefined : all };
}

export function inheritingTemplate(template: JsonObject, inherited: InheritedMetadata): JsonObject {
  const metadata = objectAt(template, 'metadata') as Metadata;
  const changed = inheriting(metadata, inherited);
  return changed === metadata ? template : { ...template, metadata: changed };
}

export function sameRevisionsOf(statefulSet: StatefulSet | null): readonly string[] {
  return statefulSet?.metadata.annotations?.[SAME_REVISIONS_ANNOTATION]?.split(',') ?? [];
}
