/**
 * The credentials for Google Cloud Storage: a file with a key, a federated identity, or the metadata server of GKE. Only a source that is
 * configured explicitly is asked, because outside GKE's workload identity, the metadata server has the account of the machine.
 */
import { readFileSync } from 'node:fs';
import type { AwsClientOptions, PluggableAuthClientOptions } from 'google-auth-library';
import { request } from 'undici';
import * as z from 'zod';
import type { Environment } from '../../../api/settings.ts';
import { AwsClient, IdentityPoolClient, JWT, OAuth2Client, PluggableAuthClient, UserRefreshClient } from './gcs-library.ts';
import { TOKEN_CALL_MS, Tokens } from './tokens.ts';

const SCOPES = ['https://www.googleapis.com/auth/devstorage.read_write'];
const transporterOptions = { timeout: TOKEN_CALL_MS };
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
  credential_source: z.looseObject({}),
});
const user = z.object({
  type: z.literal('authorized_user'),
  client_id: z.string(),
  client_secret: z.string(),
  refresh_token: z.string(),
});
const anyFile = z.discriminatedUnion('type', [serviceAccount, externalAccount, user]);
type CredentialsFile = z.output<typeof anyFile>;

const metadataToken = z.object({ access_token: z.string(), expires_in: z.number() });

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
  const advice = 'check that the node pool has workload identity, and that no NetworkPolicy blocks the server';
  const tokens = tokensOf(() => metadataClient(metadataHost), `the metadata server ${metadataHost}`, advice);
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
  if (file.type === 'authorized_user')
    return new UserRefreshClient({
      clientId: file.client_id,
      clientSecret: file.client_secret,
      refreshToken: file.refresh_token,
      transporterOptions,
    });
  if (file.type === 'external_account') {
    // The library's `fromJSON` would make this choice too, but prints a warning into our logs.
    const { environment_id: aws, executable } = file.credential_source;
    const options = { ...file, transporterOptions };
    if (aws) return new AwsClient(options as AwsClientOptions);
    return executable ? new PluggableAuthClient(options as PluggableAuthClientOptions) : new IdentityPoolClient(options);
  }
  const client = new JWT({ email: file.client_email, key: file.private_key, scopes: SCOPES, transporterOptions });
  // Unlike Google's libraries for other languages, this one ignores the address in the key.
  client.transporter.interceptors.request.add({ resolved: (call) => Promise.resolve({ ...call, url: new URL(file.token_uri) }) });
  return client;
}

/** The library's own client would ask through HTTPS_PROXY, and could get the token of the proxy's machine. */
function metadataClient(host: string): Client {
  const client = new OAuth2Client();
  client.refreshHandler = async () => {
    const url = `${host.includes('://') ? '' : 'http://'}${host}/computeMetadata/v1/instance/service-accounts/default/token`;
    const { statusCode: status, body } = await request(url, {
      headers: { 'metadata-flavor': 'Google' },
      signal: AbortSignal.timeout(TOKEN_CALL_MS),
    });
    const { data } = metadataToken.safeParse(jsonOf(await body.text()));
    if (data === undefined) throw Object.assign(new Error(`HTTP ${status} without a token`), { status });
    return { access_token: data.access_token, expiry_date: Date.now() + 1000 * data.expires_in };
  };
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
  });
}
