/** The fields of a StorageCluster that name a bucket for its archive, and the credentials for it. */
import * as z from 'zod';
import { field, objectName } from './schema.ts';

const endpoint = () =>
  z
    .string()
    .max(512)
    .regex(/^https?:\/\/[^/@?# ]+\/?$/)
    .optional();

const webIdentitySchema = z.object({
  roleArn: field(
    z
      .string()
      .max(2048)
      .regex(/^arn:[^ $]+$/),
    'Role to assume, such as arn:aws:iam::123456789012:role/backups.',
  ),
  audience: field(z.string().min(1).max(253).default('sts.amazonaws.com'), 'Audience of the token.'),
});

const s3Schema = z.object({
  bucket: field(objectName(), 'Name of the bucket, which must exist.'),
  endpoint: field(endpoint(), 'URL of the server, such as https://s3.example.com; Amazon S3 by default.'),
  region: field(
    z
      .string()
      .max(64)
      .regex(/^[-a-zA-Z0-9_]+$/)
      .optional(),
    'Region of the bucket; us-east-1 by default.',
  ),
  credentialsSecret: field(
    objectName().optional(),
    'Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and optionally AWS_SESSION_TOKEN. Without it, the archiver uses webIdentity, or the IAM role of its service account.',
  ),
  webIdentity: field(
    webIdentitySchema.optional(),
    "Exchanges a token of the archiver's service account for temporary credentials. Not needed with IRSA or EKS Pod Identity.",
  ),
  stsEndpoint: field(endpoint(), "URL of the server that exchanges the token; by default, AWS STS in the bucket's region."),
  caSecret: field(
    objectName().optional(),
    'Secret with the key ca.crt, if a private CA has issued the certificate of the S3 or STS server. The archiver reads it when it starts.',
  ),
  proxySecret: field(
    objectName().optional(),
    'Secret with any of the keys HTTPS_PROXY, HTTP_PROXY and NO_PROXY, if the server can only be reached through a proxy. The archiver reads it when it starts.',
  ),
});

export const s3Field = field(s3Schema.optional(), 'A bucket in S3-compatible storage.', {
  rules: [
    {
      rule: '!has(self.credentialsSecret) || !has(self.webIdentity)',
      message: 'set either s3.credentialsSecret or s3.webIdentity, but not both',
    },
  ],
});

const connectionFields = {
  caSecret: field(objectName().optional(), 'Like s3.caSecret.'),
  proxySecret: field(objectName().optional(), 'Like s3.proxySecret.'),
};

const text = (pattern: RegExp, lengthMax: number) => z.string().max(lengthMax).regex(pattern);

const azureSchema = z.object({
  account: field(text(/^[a-z0-9]{3,24}$/, 24), 'Name of the storage account.'),
  container: field(text(/^[a-z0-9][-a-z0-9]{1,61}[a-z0-9]$/, 63), 'Name of the container, which must exist.'),
  endpoint: field(
    text(/^https?:\/\/[^/@?# $]+(\/[a-z0-9]*)?$/, 512).optional(),
    'URL of the account; by default, https://ACCOUNT.blob.core.windows.net.',
  ),
  credentialsSecret: field(objectName().optional(), 'Secret with the key AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.'),
  workloadIdentity: field(
    z
      .object({
        tenantId: field(text(/^[-.a-zA-Z0-9]+$/, 253), 'ID of the Microsoft Entra tenant.'),
        clientId: field(text(/^[-a-zA-Z0-9]+$/, 64), 'Client ID of the managed identity or application.'),
        audience: field(z.string().min(1).max(253).default('api://AzureADTokenExchange'), 'Audience of the token.'),
        authorityHost: field(text(/^https:\/\/[^/@?# $]+\/?$/, 512).optional(), 'By default, https://login.microsoftonline.com.'),
      })
      .optional(),
    "Exchanges a token of the archiver's service account for one of this identity.",
  ),
  ...connectionFields,
});

export const azureField = field(azureSchema.optional(), 'A container in Azure Blob Storage.', {
  rules: [
    {
      rule: 'has(self.credentialsSecret) != has(self.workloadIdentity)',
      message: 'set either azure.credentialsSecret or azure.workloadIdentity, but not both',
    },
  ],
});

const gcsSchema = z.object({
  bucket: field(text(/^[a-z0-9][-_.a-z0-9]+[a-z0-9]$/, 222), 'Name of the bucket, which must exist.'),
  endpoint: field(endpoint(), 'URL of the server; by default, https://storage.googleapis.com.'),
  credentialsSecret: field(objectName().optional(), 'Secret whose entry credentials.json is the key of a service account.'),
  gkeIdentity: field(z.boolean().optional(), "If true, the archiver gets its tokens from GKE's metadata server."),
  workloadIdentity: field(
    z
      .object({
        provider: field(
          text(/^projects\/[0-9]+\/locations\/[-a-z0-9]+\/workloadIdentityPools\/[-a-z0-9]+\/providers\/[-a-z0-9]+$/, 256),
          'projects/NUMBER/locations/global/workloadIdentityPools/POOL/providers/NAME.',
        ),
        stsEndpoint: field(endpoint(), 'By default, https://sts.googleapis.com.'),
      })
      .optional(),
    "Exchanges a token of the archiver's service account at this provider, outside GKE.",
  ),
  ...connectionFields,
});

export const gcsField = field(gcsSchema.optional(), 'A bucket in Google Cloud Storage.', {
  rules: [
    {
      rule: '(has(self.credentialsSecret) ? 1 : 0) + (has(self.workloadIdentity) ? 1 : 0) + (has(self.gkeIdentity) && self.gkeIdentity ? 1 : 0) == 1',
      message: 'set exactly one of gcs.credentialsSecret, gcs.gkeIdentity and gcs.workloadIdentity',
    },
  ],
});
