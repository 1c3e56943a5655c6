/** The calls to the API and its responses, independent of the transport. */
import type { JsonObject } from '../../base/json.ts';

export type Verb = 'get' | 'list' | 'create' | 'update' | 'patch' | 'delete' | 'deletecollection';

export const PATCH_TYPES = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml',
} as const;

export interface User {
  readonly name: string;
  readonly groups: readonly string[];
}

export interface ResourcePath {
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  /** Null for cluster-scoped kinds, and for calls across all namespaces. */
  readonly namespace: string | null;
  /** Null for the collection. */
  readonly name: string | null;
  /** Null for the object itself. */
  readonly subresource: string | null;
}

export interface ApiRequest extends ResourcePath {
  readonly verb: Verb;
  readonly query: Readonly<Record<string, string>>;
  /** The parsed JSON, or null if there is no body. */
  readonly body: unknown;
  /** The content type of the body, which determines the type of patch. */
  readonly contentType: string;
  readonly user: User;
  /** Determines the field manager if the query does not contain one. */
  readonly userAgent: string;
}

export interface ApiResponse {
  readonly code: number;
  /** JSON, or plain text for logs and similar responses. */
  readonly body: JsonObject | string;
  /** Warnings for the user, sent as `Warning` headers with code 299 (RFC 7234). */
  readonly warnings: readonly string[];
}

export const ADMIN: User = { name: 'kubernetes-admin', groups: ['system:masters', 'system:authenticated'] };

/** Returns the field manager that will own the written fields. */
export function fieldManagerOf(request: Pick<ApiRequest, 'query' | 'userAgent'>): string {
  const named = request.query['fieldManager'] ?? '';
  if (named !== '') return named;
  const product = request.userAgent.split('/')[0] ?? '';
  return product === '' ? 'unknown' : product;
}

/**
 * Parses API paths, such as `/api/v1/namespaces/shop/pods/orders-0/log` and `/apis/apps/v1/namespaces/shop/statefulsets`.
 * Returns null if the path does not belong to a resource. @throws URIError for an invalid escape sequence
 */
export function parseResourcePath(pathname: string): ResourcePath | null {
  const [root, ...rest] = pathname.split('/').filter((part) => part !== '');
  const parts = rest.map(decodeURIComponent);
  if (root === 'api') return placeBelow('', parts[0], parts.slice(1));
  if (root === 'apis') return placeBelow(parts[0] ?? '', parts[1], parts.slice(2));
  return null;
}

function placeBelow(group: string, version: string | undefined, parts: readonly string[]): ResourcePath | null {
  if (version === undefined || parts.length === 0) return null;
  // `namespaces/shop/pods` is a collection in the namespace, but `namespaces/shop/status` and `namespaces/shop/finalize` are
  // subresources of the namespace itself.
  const isOwn =
    parts[0] === 'namespaces' && group === '' && (parts.length <= 2 || parts[2] === 'status' || parts[2] === 'finalize');
  const isInside = parts[0] === 'namespaces' && !isOwn;
  const [plural, name = null, subresource = null] = isInside ? parts.slice(2) : parts;
  if (plural === undefined) return null;
  return { group, version, plural, namespace: isInside ? (parts[1] ?? null) : null, name, subresource };
}

/** Returns null for an unsupported method. */
export function verbOf(method: string, { name, subresource }: Pick<ResourcePath, 'name' | 'subresource'>): Verb | null {
  switch (method) {
    case 'GET':
      return name === null ? 'list' : 'get';
    case 'POST':
      return 'create';
    case 'PUT':
      return 'update';
    case 'PATCH':
      return 'patch';
    case 'DELETE':
      return name === null && subresource === null ? 'deletecollection' : 'delete';
    default:
      return null;
  }
}
