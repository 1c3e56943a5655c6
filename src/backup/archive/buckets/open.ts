/** Opens the folder in a bucket that an address names. Each cloud's code is loaded only when it is used. */
import type { Environment } from '../../../api/settings.ts';
import { systemClock } from '../../../system/clock.ts';
import type { ObjectStore } from '../store.ts';

export const BUCKET_ADDRESSES = 's3://BUCKET/FOLDER, gs://BUCKET/FOLDER or azure://ACCOUNT/CONTAINER/FOLDER';

export interface BucketAccess {
  readonly endpoint: string | undefined;
  /** Only for S3. */
  readonly region: string;
  /** Reads an entry of the Secret with the credentials; empty if it is missing. Absent without such a Secret. */
  readonly secret: ((name: string) => string) | undefined;
  readonly env: Environment;
}

export function isBucketAddress(address: string): boolean {
  return /^(s3|gs|azure):\/\//.test(address);
}

/** Null if the address is none of BUCKET_ADDRESSES, or has characters that would have to be escaped. */
export async function openBucket(address: string, { endpoint, region, secret, env }: BucketAccess): Promise<ObjectStore | null> {
  const [, scheme, account, bucket, path = ''] =
    /^(?:(s3|gs):\/\/|azure:\/\/([a-z0-9]+)\/)([-.\w]+)((?:\/\w[-.\w]*)*)\/?$/.exec(address) ?? [];
  if (bucket === undefined) return null;
  const common = { prefix: path.slice(1), endpoint, clock: systemClock };
  if (account !== undefined) {
    const [{ AzureStore }, { azureCredentials }] = await Promise.all([
      import('./azure-store.ts'),
      import('./azure-credentials.ts'),
    ]);
    return new AzureStore({ ...common, account, container: bucket, credentials: azureCredentials(env, secret) });
  }
  if (scheme === 'gs') {
    const [{ GcsStore }, { gcsCredentials }] = await Promise.all([import('./gcs-store.ts'), import('./gcs-credentials.ts')]);
    return new GcsStore({ ...common, bucket, credentials: gcsCredentials(env, secret) });
  }
  const [{ S3Store }, { s3Credentials }] = await Promise.all([import('./s3-store.ts'), import('./s3-credentials.ts')]);
  return new S3Store({ ...common, bucket, region, env, credentials: await s3Credentials({ secret, env, region }) });
}
