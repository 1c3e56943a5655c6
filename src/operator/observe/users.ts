/** Reads the Secrets that concern users. The operator may not watch Secrets, so it reads them again at intervals. */
import { DEFAULT_USER } from '../../api/users/users-file.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Secret } from '../../system/kubernetes/objects.ts';
import { SECRETS } from '../../system/kubernetes/resources.ts';
import type { UserSecret, UserSecrets } from '../plan/shared/shared-observation.ts';
import { aclSecretName, bindingName, generatedPasswordName, passwordSource, recordsIn } from '../render/users.ts';
import type { ReconcileContext } from '../world.ts';
import { ownershipOf } from './children.ts';

export const PASSWORDS_CHECK_INTERVAL_MS = 30_000;

export async function observeUserSecrets(
  { api, clock, memory }: Pick<ReconcileContext, 'api' | 'clock' | 'memory'>,
  cluster: StorageCluster,
  signal: AbortSignal,
): Promise<UserSecrets> {
  const { name, namespace, uid, generation } = cluster.metadata;
  const [nowMs, { intervalMs }] = [clock.monotonicMs(), memory];
  const found = new Map<string, UserSecret | null>();
  const read = (names: readonly string[], role: 'source' | 'child'): Promise<unknown> =>
    Promise.all(
      [...new Set(names)].map(async (each) => {
        if (found.has(each)) return;
        const cache = memory.userSecrets(uid);
        const ageMsMax = role === 'source' ? Math.min(PASSWORDS_CHECK_INTERVAL_MS, intervalMs) : intervalMs;
        const last = cache.get(each);
        if (last?.generation === generation && nowMs - last.atMs < ageMsMax) {
          found.set(each, last.secret);
          return;
        }
        const stored = await api.find(SECRETS, { namespace, name: each }, { signal });
        const secret = stored && userSecretOf(cluster, stored);
        found.set(each, secret);
        // Someone else is expected to create a missing source, or to remove a Secret that is in the way.
        const isSettled = secret?.owner === 'ours' || (role === 'source' ? secret?.owner === 'other' : secret === null);
        if (isSettled) cache.set(each, { secret, generation, atMs: nowMs });
      }),
    );
  const users = [DEFAULT_USER, ...(cluster.spec.users ?? []).map((user) => user.name)];
  if (cluster.spec.auth.enabled) {
    await read([...users.map((user) => passwordSource(cluster, user).name), generatedPasswordName(name, DEFAULT_USER)], 'source');
    await read([aclSecretName(name)], 'child');
  }
  const recorded = recordsIn(found.get(aclSecretName(name))?.values).map((record) => record.name);
  const generated = recorded.filter((user) => !users.includes(user)).map((user) => generatedPasswordName(name, user));
  await read([...[...users, ...recorded].map((user) => bindingName(name, user)), ...generated], 'child');
  return found;
}

function userSecretOf(cluster: StorageCluster, stored: Secret): UserSecret {
  const { uid, resourceVersion, deletionTimestamp, ownerReferences = [] } = stored.metadata;
  const ownership = ownershipOf(cluster, stored);
  const isLeaving = deletionTimestamp !== undefined || ownership === 'earlier-life';
  const values = Object.entries(stored.data ?? {}).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()] as const);
  return {
    uid,
    resourceVersion,
    owner: isLeaving ? 'leaving' : ownership === 'ours' ? 'ours' : 'other',
    isDeletedWithCluster: ownerReferences.some((owner) => owner.uid === cluster.metadata.uid),
    values: Object.fromEntries(values),
  };
}
