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

export function identityEnvironment({ s3, azure, gcs }: ArchiveStorage): Readonly<Record<string, string>> {
  const tokenFile = `${TOKEN_PATH}/${TOKEN_FILE}`;
  const variables: Readonly<Record<string, string | undefined>> = {
    ...(s3?.webIdentity && { AWS_ROLE_ARN: s3.webIdentity.roleArn, AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile }),
    AWS_ENDPOINT_URL_STS: s3?.stsEndpoint,
    ...(azure?.workloadIdentity && {
      AZURE_TENANT_ID: azure.workloadIdentity.tenantId,
      AZURE_CLIENT_ID: azure.workloadIdentity.clientId,
      AZURE_AUTHORITY_HOST: azure.workloadIdentity.authorityHost,
      AZURE_FEDERATED_TOKEN_FILE: tokenFile,
    }),
    ...(gcs?.workloadIdentity && {
      QUORATE_GCS_IDENTITY_PROVIDER: gcs.workloadIdentity.provider,
      QUORATE_GCS_STS_ENDPOINT: gcs.workloadIdentity.stsEndpoint,
      QUORATE_GCS_TOKEN_FILE: tokenFile,
    }),
    ...(gcs?.gkeIdentity && { GCE_METADATA_HOST: 'metadata.google.internal' }),
  };
  return Object.fromEntries(Object.entries(variables).filter((entry): entry is [string, string] => entry[1] !== undefined));
}

/** Undefined if the pod needs no token from us. */
function audienceOf({ s3, azure, gcs }: ArchiveStorage): string | undefined {
  if (azure?.workloadIdentity) return azure.workloadIdentity.audience;
  if (gcs?.workloadIdentity) return `https://iam.googleapis.com/${gcs.workloadIdentity.provider}`;
  return s3?.webIdentity?.audience;
}

/** Because of its audience, the API server doesn't accept this token. */
export function identityMounts(storage: ArchiveStorage): readonly Mount[] {
  const audience = audienceOf(storage);
  if (audience === undefined) return [];
  const serviceAccountToken = { audience, expirationSeconds: TOKEN_SECONDS, path: TOKEN_FILE };
  return [
    { name: 'identity', mountPath: TOKEN_PATH, readOnly: true, source: { projected: { sources: [{ serviceAccountToken }] } } },
  ];
}
