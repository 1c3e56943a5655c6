/**
 * The annotations on a StatefulSet whose template was rolled back (plan/canary.ts) or is withheld (plan/new-pods.ts), and the template that it
 * keeps as a result.
 */
import * as z from 'zod';
import { ANNOTATIONS } from '../../api/storage-cluster.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import type { StatefulSet } from '../../system/kubernetes/objects.ts';
import { CONTROLLER_REVISIONS } from '../../system/kubernetes/resources.ts';
import type { RolledBack } from '../plan/observation.ts';
import { hashOf } from '../render/applied.ts';
import type { JsonObject } from '../../base/json.ts';
import { WITHHELD_ANNOTATION } from '../render/stateful-set.ts';
import type { KeptTemplate } from '../render/stateful-set.ts';
import { jsonOrText } from '../../base/json.ts';
import { malformed } from '../../system/kubernetes/errors.ts';
import type { Shard } from '../shard.ts';

const noteSchema = z.object({ generation: z.int().min(0), member: z.string(), reason: z.string(), template: z.string() });

/** @param wanted the template that was rolled back */
export function noteOf({ generation, member, reason }: RolledBack, wanted: JsonObject): string {
  return JSON.stringify({ generation, member, reason: reason.slice(0, 512), template: hashOf(wanted) });
}

/** Null if there is no annotation, or if it refers to a template other than the desired one, which has not been tried yet. */
export function rolledBackOf(stored: StatefulSet | null, wanted: JsonObject): RolledBack | null {
  return readNote(stored?.metadata.annotations?.[ANNOTATIONS.rolledBack], wanted);
}

function readNote(text: string | undefined, wanted: JsonObject): RolledBack | null {
  const note = noteSchema.safeParse(jsonOrText(text ?? ''));
  if (!note.success || note.data.template !== hashOf(wanted)) return null;
  const { generation, member, reason } = note.data;
  return { generation, member, reason };
}

const withheldSchema = z.object({ revision: z.string(), template: z.string() });

export function withheldNoteOf(revision: string, wanted: JsonObject): string {
  return JSON.stringify({ revision, template: hashOf(wanted) });
}

/** The revision of the desired template, if new pods don't get it for now. */
export function withheldRevisionOf(stored: StatefulSet | null, wanted: JsonObject): string | null {
  const note = withheldSchema.safeParse(jsonOrText(stored?.metadata.annotations?.[WITHHELD_ANNOTATION] ?? '')).data;
  return note !== undefined && note.template === hashOf(wanted) ? note.revision : null;
}

/** The template of a StatefulSet that was rolled back or is held: every update has to keep it. */
export function keptTemplateOf(stored: StatefulSet | null, wanted: JsonObject): KeptTemplate | null {
  const rolledBack = rolledBackOf(stored, wanted);
  const template = stored?.spec.template;
  if (template === undefined) return null;
  if (rolledBack !== null) return { template: { ...template }, note: noteOf(rolledBack, wanted) };
  const withheld = withheldRevisionOf(stored, wanted);
  return withheld === null ? null : { template: { ...template }, note: withheldNoteOf(withheld, wanted), isHeld: true };
}

/** The same for a StatefulSet that no longer exists, from status: otherwise, all members would start with the template that failed. */
export function lastKeptTemplateOf({ status }: Shard, wanted: JsonObject): KeptTemplate | null {
  const { note, template } = status.rolledBack ?? {};
  const read = templateSchema.safeParse(jsonOrText(template ?? ''));
  return note === undefined || !read.success || readNote(note, wanted) === null ? null : { template: read.data, note };
}

/** @throws KubernetesApiError if the revision does not exist or contains no template */
export async function templateOfRevision(
  api: Pick<KubernetesApi, 'get'>,
  key: { readonly namespace: string; readonly name: string },
  signal: AbortSignal,
): Promise<JsonObject> {
  const { data } = await api.get(CONTROLLER_REVISIONS, key, { signal });
  const read = revisionSchema.safeParse(data);
  if (read.success) return withoutRevisionFields(read.data.spec.template);
  throw malformed(`revision ${key.name} contains no template`);
}

const templateSchema = z.record(z.string(), z.unknown());

const revisionSchema = z.looseObject({
  spec: z.looseObject({ template: z.looseObject({ metadata: z.looseObject({}).optional() }) }),
});

/** Removes what a revision adds to the template: a patch directive and an unset time. */
function withoutRevisionFields(template: JsonObject & { readonly metadata?: JsonObject | undefined }): JsonObject {
  const entries = Object.entries(template).filter(([name]) => name !== '$patch');
  const metadata = Object.fromEntries(Object.entries(template.metadata ?? {}).filter(([name]) => name !== 'creationTimestamp'));
  return { ...Object.fromEntries(entries), metadata };
}
