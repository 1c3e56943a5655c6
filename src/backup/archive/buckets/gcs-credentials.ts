/**
 * The credentials for Google Cloud Storage: a file with a key, a federated identity, or the metadata server of GKE. Only a source that is
 * configured explicitly is asked, because outside GKE's workload identity, the metadata server has the account of the machine.
 */
import { readFileSync } from 'node:fs';
import * as z from 'zod';
import type { Environment } from '../../../api/settings.ts';
import { Compute, ExternalAccountClient, JWT, UserRefreshClient } from './gcs-library.ts';
import { Tokens } from './tokens.ts';

const SCOPES = ['https://www.googleapis.com/auth/devstorage.read_write'];
const KEY_ENTRY = 'credentials.json';
const NO_SOURCE =
  'no credentials for Google Cloud Storage; set credentialsSecret, gkeIdentity or workloadIdentity in storage.gcs ' +
  '(without Kubernetes: --credentials, GOOGLE_APPLICATION_CREDENTIALS or GCE_METADATA_HOST)';

const serviceAccount = z.object({
  type: z.literal('service_account'),
  client_email: z.string(),
  private_key: z.string(),
  token_uri: z.url().default('https://oauth2.googleapis.com/token'),
});
const externalAccount = z.looseObject({
  type: z.literal('external_account'),
  audience: z.string(),
  subject_token_type: z.string(),
});
const user = z.object({
  type: z.literal('authorized_user'),
  client_id: z.string(),
  client_secret: z.string(),
  refresh_token: z.string(),
});
const anyFile = z.discriminatedUnion('type', [serviceAccount, externalAccount, user]);
type CredentialsFile = z.output<typeof anyFile>;

interface Client {
  getAccessToken(): Promise<{ readonly token?: string | null }>;
}

/**
 * Uses the first source that is configured, and never falls back to another one.
 * @param secret reads an entry of the Secret with the key, which is empty if it is missing
 */
export function gcsCredentials(env: Environment, secret?: (name: string) => string): () => Tokens {
  const read = (name: string): string => env[name] ?? '';
  // With the other types, whoever can write the Secret could have the pod's files sent anywhere.
  if (secret !== undefined)
    return fromFile(
      () => secret(KEY_ENTRY),
      serviceAccount,
      `${KEY_ENTRY} in storage.gcs.credentialsSecret`,
      'the JSON key of a service account',
    );
  const path = read('GOOGLE_APPLICATION_CREDENTIALS');
  if (path !== '')
    return fromFile(() => readFileSync(path, 'utf8'), anyFile, path, 'a JSON file with credentials for Google Cloud');
  const [provider, metadataHost] = [read('QUORATE_GCS_IDENTITY_PROVIDER'), read('GCE_METADATA_HOST')];
  if (provider !== '') {
    const file: CredentialsFile = {
      type: 'external_account',
      audience: `//iam.googleapis.com/${provider}`,
      subject_token_type: 'urn:ietf:params:oauth:token-type:jwt',
      token_url: `${(read('QUORATE_GCS_STS_ENDPOINT') || 'https://sts.googleapis.com').replace(/\/$/, '')}/v1/token`,
      credential_source: { file: read('QUORATE_GCS_TOKEN_FILE') },
    };
    const advice = "check the provider's issuer and conditions, storage.serviceAccountName, and storage.gcs.workloadIdentity";
    const tokens = tokensOf(() => clientOf(file), `the provider ${provider}`, advice);
    return () => tokens;
  }
  if (metadataHost === '')
    return () => {
      throw new Error(NO_SOURCE);
    };
  const advice = 'check that the node pool has workload identity, and that no NetworkPolicy or proxy is in the way';
  const tokens = tokensOf(() => new Compute(), `the metadata server ${metadataHost}`, advice);
  return () => tokens;
}

/** Reads the file at each call, so that the key can be rotated. */
function fromFile(read: () => string, schema: z.ZodType<CredentialsFile>, name: string, expected: string): () => Tokens {
  let last: { readonly text: string; readonly tokens: Tokens } | undefined;
  return () => {
    const text = read();
    if (last?.text === text) return last.tokens;
    const { data: file } = schema.safeParse(jsonOf(text));
    if (file === undefined) throw new Error(`${name} must be ${expected}`);
    last = { text, tokens: tokensOf(() => clientOf(file), name, 'check that these credentials are still valid') };
    return last.tokens;
  };
}

/** The parser's error would quote the key. */
function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text.trim());
  } catch {
    return null;
  }
}

function clientOf(file: CredentialsFile): Client {
  if (file.type === 'authorized_user') return UserRefreshClient.fromJSON(file);
  if (file.type === 'external_account') {
    const client = ExternalAccountClient.fromJSON(file);
    if (client === null) throw new Error('the credentials are not those of an external account');
    return client;
  }
  const client = new JWT({ email: file.client_email, key: file.private_key, scopes: SCOPES });
  // Unlike Google's libraries for other languages, this one ignores the address in the key.
  client.transporter.interceptors.request.add({ resolved: (call) => Promise.resolve({ ...call, url: new URL(file.token_uri) }) });
  return client;
}

function tokensOf(create: () => Client, source: string, advice: string): Tokens {
  return new Tokens({
    failure: `failed to get a token with ${source}`,
    advice,
    connect() {
      const client = create();
      return async () => (await client.getAccessToken()).token;
    },
    statusOf: (error) => (error as { readonly status?: number }).status,
  });
}
