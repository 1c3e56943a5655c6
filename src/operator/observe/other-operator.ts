/**
 * Two installations may watch the same cluster, each with its own Lease, and would revert each other's changes. Therefore the
 * operator that manages a cluster writes its name to status, and others leave the cluster alone until the Lease of that name is
 * no longer renewed (the release was renamed or moved), or until the cluster has not been observed for ten minutes.
 */
import * as z from 'zod';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import type { StoredStorageCluster } from '../../system/kubernetes/objects.ts';
import { LEASES } from '../../system/kubernetes/resources.ts';

/** Twice the interval in which `observedAt` is refreshed. */
export const OPERATOR_GONE_AFTER_MS = 600_000;
/** Longer than a restart of the other operator and than the clock difference between two machines. */
export const LEASE_ABANDONED_AFTER_MS = 60_000;
/** How often to check whether the other operator still exists. */
export const OTHER_OPERATOR_REQUEUE_MS = 60_000;

const claimSchema = z.object({ operator: z.string(), observedAt: z.string() });

/** @param own null for an operator without a name, which never shares a cluster */
export async function otherOperatorOf(
  api: Pick<KubernetesApi, 'find'>,
  { status }: StoredStorageCluster,
  own: string | null,
  nowMs: number,
  signal: AbortSignal,
): Promise<string | null> {
  const claim = claimSchema.safeParse(status);
  if (own === null || !claim.success || claim.data.operator === own) return null;
  const { operator, observedAt } = claim.data;
  if (nowMs - Date.parse(observedAt) >= OPERATOR_GONE_AFTER_MS) return null;
  return (await isOperatorRunning(api, operator, nowMs, signal)) ? operator : null;
}

/** @param operator namespace and name of its Lease. If the Lease cannot be read, the operator is assumed to exist. */
export async function isOperatorRunning(
  api: Pick<KubernetesApi, 'find'>,
  operator: string,
  nowMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const [namespace = '', name = ''] = operator.split('/');
  if (namespace === '' || name === '') return true;
  try {
    const lease = await api.find(LEASES, { namespace, name }, { signal });
    return lease !== null && nowMs - Date.parse(lease.spec?.renewTime ?? '') < LEASE_ABANDONED_AFTER_MS;
  } catch (error) {
    if (!isKubernetesApiError(error)) throw error;
    return true;
  }
}
