/** Lists objects in pages that all show the same revision. */
import { apiVersionOf } from '../../api/api-version.ts';
import { ApiFailure, badRequest, expired } from './failure.ts';
import { numberAt, stringAt } from '../../base/json.ts';
import type { JsonObject } from '../../base/json.ts';
import type { StoredObject } from './objects.ts';
import { collectionOf } from './resource-type.ts';
import type { ResourceType } from './resource-type.ts';
import { selects } from '../../api/label-selector.ts';
import { parseFieldSelector, parseLabelSelector, selectsFields } from './selectors.ts';
import type { Selector } from '../../api/label-selector.ts';
import type { FieldSelector } from './selectors.ts';
import type { Store } from './store.ts';
import { asServed } from './writes.ts';

export type Query = Readonly<Record<string, string>>;

export interface Selection {
  readonly labels: Selector;
  readonly fields: FieldSelector;
}

/** @throws ApiFailure 400 */
export function selectionOf(type: ResourceType, query: Query): Selection {
  return {
    labels: parseLabelSelector(query['labelSelector']),
    fields: parseFieldSelector(query['fieldSelector'], type),
  };
}

export function isSelected(selection: Selection, object: StoredObject): boolean {
  return selects(selection.labels, object.metadata.labels) && selectsFields(selection.fields, object);
}

const TOO_OLD =
  'The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter.';

interface Continuation {
  readonly revision: number;
  /** The next page starts after this key. */
  readonly after: string;
}

function encodeToken({ revision, after }: Continuation): string {
  return Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv: revision, start: after }), 'utf8').toString('base64url');
}

function decodeToken(text: string): Continuation {
  try {
    const token: unknown = JSON.parse(Buffer.from(text, 'base64url').toString('utf8'));
    const [revision, after] = [numberAt(token, 'rv'), stringAt(token, 'start')];
    if (revision !== undefined && after !== undefined) return { revision, after };
  } catch {
    // Treat this like a token with missing fields, which is handled below.
  }
  throw badRequest('continue key is not valid');
}

export function listPage(store: Store, type: ResourceType, namespace: string | null, query: Query): JsonObject {
  const selection = selectionOf(type, query);
  const continuation = (query['continue'] ?? '') === '' ? null : decodeToken(query['continue'] ?? '');
  const revision = continuation?.revision ?? exactRevision(store, query) ?? store.revision;
  const collection = collectionOf(type);
  const all = revision === store.revision ? store.list(collection, namespace) : store.listAt(collection, namespace, revision);
  if (all === null) throw expired(continuation === null ? tooOld(revision, store) : TOO_OLD);
  const found = all
    .map((object) => asServed(type, object))
    .filter((object) => isSelected(selection, object) && (continuation === null || pageKey(object) > continuation.after));
  const limit = Number(query['limit'] ?? '0');
  const page = limit > 0 ? found.slice(0, limit) : found;
  const last = page.at(-1);
  const isLastPage = page.length === found.length || last === undefined;
  const isPlain = selection.labels.length === 0 && selection.fields.length === 0;
  return {
    kind: type.listKind,
    apiVersion: apiVersionOf(type),
    metadata: {
      resourceVersion: String(revision),
      // Lists of custom objects always contain this field.
      ...(isLastPage ? (type.custom ? { continue: '' } : {}) : { continue: encodeToken({ revision, after: pageKey(last) }) }),
      ...(isLastPage || !isPlain ? {} : { remainingItemCount: found.length - page.length }),
    },
    items: type.custom ? page : page.map(({ apiVersion: _apiVersion, kind: _kind, ...rest }) => rest),
  };
}

/** Joins the parts with NUL because, unlike `/`, it sorts before every character of a name. */
function pageKey({ metadata }: StoredObject): string {
  return `${metadata.namespace ?? ''}\u0000${metadata.name}`;
}

function exactRevision(store: Store, query: Query): number | null {
  const text = query['resourceVersion'] ?? '';
  if (text === '' || text === '0') return null;
  const revision = revisionOf(text);
  if (revision > store.revision) throw tooLarge(revision, store);
  return query['resourceVersionMatch'] === 'Exact' ? revision : null;
}

/** @throws ApiFailure 400 if the text is not a revision */
export function revisionOf(text: string): number {
  if (!/^\d+$/.test(text)) throw badRequest(`Invalid value: ${JSON.stringify(text)}: invalid resource version`);
  return Number(text);
}

export function tooLarge(revision: number, store: Store): ApiFailure {
  const message = `Too large resource version: ${revision}, current: ${store.revision}`;
  const causes = [{ reason: 'ResourceVersionTooLarge', message: 'Too large resource version' }];
  return new ApiFailure(504, 'Timeout', message, { causes, retryAfterSeconds: 1 });
}

export function tooOld(revision: number, store: Store): string {
  return `too old resource version: ${revision} (${store.compactedRevision})`;
}
