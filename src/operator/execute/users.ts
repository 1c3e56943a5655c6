/** Writes the Secrets of users. */
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { SECRETS } from '../../system/kubernetes/resources.ts';
import { assertNever } from '../../base/assert.ts';
import type { UserAction } from '../plan/step.ts';
import { childLabels, ownerReference, secretName } from '../render/names.ts';
import { ownersOfSecret, secret } from '../render/secrets.ts';
import type { ReconcileContext } from '../world.ts';

/** 256 bits, like ACL GENPASS. */
const PASSWORD_HEX_DIGITS = 64;

export async function carryOutOnUsers(
  { api, memory, random }: Pick<ReconcileContext, 'api' | 'memory' | 'random'>,
  cluster: StorageCluster,
  step: UserAction,
  signal: AbortSignal,
): Promise<void> {
  const key = { namespace: cluster.metadata.namespace, name: step.name };
  memory.userSecrets(cluster.metadata.uid).delete(step.name);
  switch (step.type) {
    case 'generate-password': {
      const generated = secret(cluster, 'client', random.hex(PASSWORD_HEX_DIGITS));
      await api.create(SECRETS, { ...generated, metadata: { ...generated.metadata, ...key } }, { signal });
      return;
    }
    case 'own-password':
      await api.mergePatch(
        SECRETS,
        key,
        { metadata: { uid: step.uid, ownerReferences: ownersOfSecret(cluster, 'client') } },
        { signal },
      );
      return;
    case 'write-user-secret': {
      const isPassword = step.name === secretName(cluster.metadata.name, 'client');
      const ownerReferences = isPassword ? ownersOfSecret(cluster, 'client') : [ownerReference(cluster)];
      const data = Object.fromEntries(
        Object.entries(step.values).map(([name, value]) => [name, Buffer.from(value).toString('base64')]),
      );
      if (step.replaced === null) {
        const metadata = { ...key, labels: childLabels(cluster.metadata.name), ownerReferences };
        const created = { apiVersion: 'v1', kind: 'Secret', metadata, type: step.secretType, data };
        await api.create(SECRETS, created, { signal });
        return;
      }
      const { resourceVersion, keys } = step.replaced;
      const removed = Object.fromEntries(keys.map((name) => [name, null]));
      await api.mergePatch(
        SECRETS,
        key,
        { metadata: { resourceVersion, ownerReferences }, data: { ...removed, ...data } },
        { signal },
      );
      return;
    }
    case 'delete-user-secret':
      await api.delete(SECRETS, key, { preconditions: { uid: step.uid }, signal });
      return;
    default:
      assertNever(step);
  }
}
