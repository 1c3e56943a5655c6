/** What the archiver's pod needs for a workload identity. With IRSA and EKS Pod Identity, a webhook of EKS adds the token and its variables. */
import type { ArchiveStorage } from '../../api/archive-fields.ts';
import type { JsonObject } from '../../base/json.ts';

const TOKEN_PATH = '/etc/quorate/identity';
const TOKEN_FILE = 'token';
/** The kubelet replaces the token before it expires. */
const TOKEN_SECONDS = 3600;

export interface Mount {
  readonly name: string;
  readonly mountPath: string;
  readonly readOnly: true | undefined;
  readonly source: JsonObject;
}

export function identityEnvironment({ s3 }: ArchiveStorage): Readonly<Record<string, string>> {
  return {
    ...(s3?.webIdentity && { AWS_ROLE_ARN: s3.webIdentity.roleArn, AWS_WEB_IDENTITY_TOKEN_FILE: `${TOKEN_PATH}/${TOKEN_FILE}` }),
    ...(s3?.stsEndpoint !== undefined && { AWS_ENDPOINT_URL_STS: s3.stsEndpoint }),
  };
}

/** Because of its audience, the API server doesn't accept this token. */
export function identityMounts({ s3 }: ArchiveStorage): readonly Mount[] {
  if (s3?.webIdentity === undefined) return [];
  const serviceAccountToken = { audience: s3.webIdentity.audience, expirationSeconds: TOKEN_SECONDS, path: TOKEN_FILE };
  return [
    { name: 'identity', mountPath: TOKEN_PATH, readOnly: true, source: { projected: { sources: [{ serviceAccountToken }] } } },
  ];
}
