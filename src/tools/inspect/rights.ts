/** Errors for missing permissions, with the verb, the resource and the namespace to grant. */
import type { KubernetesRequest, KubernetesTransport, RequestVerb, WatchRequest } from '../../system/kubernetes/api.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import { CommandError, EXIT_FORBIDDEN } from '../../system/command.ts';

/** In the terms of RBAC. */
export interface Permission {
  readonly verb: string;
  /** `pods`, `pods/proxy`, `storageclusters.quorate.io`. */
  readonly resource: string;
  /** Null: all namespaces, or a cluster-scoped kind. */
  readonly namespace: string | null;
}

/** Cluster-scoped kinds that we read. */
const CLUSTER_WIDE: ReadonlySet<string> = new Set(['persistentvolumes', 'nodes', 'namespaces', 'storageclasses.storage.k8s.io']);

export function permissionText({ verb, resource, namespace }: Permission): string {
  const where = namespace === null ? (CLUSTER_WIDE.has(resource) ? '' : ' in all namespaces') : ` in namespace ${namespace}`;
  return `missing permission: \`${verb}\` on \`${resource}\`${where}`;
}

export class MissingPermissionError extends CommandError {
  override readonly name = 'MissingPermissionError';
  readonly right: Permission;

  constructor(right: Permission, cause?: unknown) {
    super(EXIT_FORBIDDEN, permissionText(right), cause === undefined ? undefined : { cause });
    this.right = right;
  }
}

/** The API server rejected the credentials, so granting rights would not help. */
export class UnknownUserError extends CommandError {
  override readonly name = 'UnknownUserError';

  constructor(cause?: unknown) {
    super(
      EXIT_FORBIDDEN,
      'the API server rejected your credentials (401); log in again or choose another --context',
      cause === undefined ? undefined : { cause },
    );
  }
}

const verbs: Readonly<Record<RequestVerb, string>> = {
  get: 'get',
  list: 'list',
  create: 'create',
  apply: 'patch',
  patch: 'patch',
  delete: 'delete',
};

type Place = Pick<KubernetesRequest, 'resource' | 'namespace'> & { readonly subresource?: string | null };

export function permissionFor(verb: string, { resource, namespace, subresource = null }: Place): Permission {
  const { plural, group } = resource;
  const name = [plural, ...(subresource === null ? [] : [subresource])].join('/');
  return { verb, resource: group === '' ? name : `${name}.${group}`, namespace };
}

/** Converts `forbidden` errors; returns all others unchanged. */
export function withPermission(error: unknown, right: Permission): unknown {
  if (!isKubernetesApiError(error, 'forbidden')) return error;
  return error.status === 401 ? new UnknownUserError(error) : new MissingPermissionError(right, error);
}

/** Converts `forbidden` errors of `inner` to missing rights. */
export class PermissionsTransport implements KubernetesTransport {
  readonly #inner: KubernetesTransport;

  constructor(inner: KubernetesTransport) {
    this.#inner = inner;
  }

  async request(request: KubernetesRequest): ReturnType<KubernetesTransport['request']> {
    try {
      return await this.#inner.request(request);
    } catch (error) {
      throw withPermission(error, permissionFor(verbs[request.verb], request));
    }
  }

  async watch(request: WatchRequest): ReturnType<KubernetesTransport['watch']> {
    try {
      return await this.#inner.watch(request);
    } catch (error) {
      throw withPermission(error, permissionFor('watch', request));
    }
  }
}
