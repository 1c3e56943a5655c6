/** A pod waits for a missing Secret without saying so in its status. */
import { bucketOf } from '../../api/archive-fields.ts';
import type { ArchiverReport } from '../../api/archiver-calls.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { refuse } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import { SECRETS } from '../../system/kubernetes/resources.ts';

type Report = Result<ArchiverReport, string> | undefined;

/** If there is no report, and a Secret of the archiver doesn't exist, that becomes the reason. */
export async function namingMissingSecret(
  api: Pick<KubernetesApi, 'find'>,
  { metadata: { namespace }, spec, status }: StorageCluster,
  report: Report,
  signal: AbortSignal,
): Promise<Report> {
  const field = spec.restoreFrom !== undefined && status?.clusterId === undefined ? 'restoreFrom' : 'backup';
  const storage = spec[field]?.storage;
  if (report?.ok !== false || storage === undefined) return report;
  const { credentialsSecret, caSecret, proxySecret } = bucketOf(storage) ?? {};
  const named = { encryptionSecret: storage.encryptionSecret, credentialsSecret, caSecret, proxySecret };
  try {
    for (const [key, name] of Object.entries(named))
      if (name !== undefined && (await api.find(SECRETS, { namespace, name }, { signal })) === null)
        return refuse(`Secret ${name} does not exist; create it, or correct ${key} in spec.${field}.storage`);
  } catch (error) {
    if (!isKubernetesApiError(error) || signal.aborted) throw error;
  }
  return report;
}
