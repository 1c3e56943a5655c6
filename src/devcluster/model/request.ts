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
  /** Null for the object itself. For the `proxy` of a pod, `subpath` contains the rest of the path. */
  readonly subresource: string | null;
  readonly subpath?: string | undefined;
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
