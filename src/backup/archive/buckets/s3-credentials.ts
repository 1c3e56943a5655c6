/**
 * The credentials for S3: static keys, or temporary ones of a workload identity. Only a source that is configured explicitly is
 * asked. In particular, the role of the machine is never used, because all pods on it would share that.
 */
import { request } from 'undici';
import type { Environment } from '../../../api/settings.ts';
import { errorMessage } from '../../../base/error-message.ts';
import { agentThrough, proxyFor } from '../../../system/proxy.ts';
import { CredentialsUnavailableError, isTransient } from './calls.ts';
import { awsEndpoint, failureText, textsOf } from './s3-store.ts';
import type { S3Credentials } from './s3-store.ts';

const CALL_MS = 10_000;
const ANSWER_BYTES_MAX = 1024 * 1024;
const NO_SOURCE =
  'no credentials for S3; set storage.s3.credentialsSecret, storage.s3.webIdentity, or a storage.serviceAccountName that has an IAM role ' +
  '(without Kubernetes: --credentials, AWS_ACCESS_KEY_ID, or AWS_ROLE_ARN with AWS_WEB_IDENTITY_TOKEN_FILE)';

/** Codes with which STS asks for a retry, although the status is 400. */
const BUSY_CODES: ReadonlySet<string> = new Set([
  'IDPCommunicationError',
  'Throttling',
  'ThrottlingException',
  'RequestLimitExceeded',
]);

type Provider = () => Promise<S3Credentials & { readonly expiration?: Date }>;

export interface CredentialSources {
  /** Reads an entry of the Secret with the keys; empty if it is missing. Absent without such a Secret. */
  readonly secret?: ((name: string) => string) | undefined;
  readonly env: Environment;
  readonly region: string;
}

/** Uses the first source that is configured, and never falls back to another one. */
export async function s3Credentials({ secret, env, region }: CredentialSources): Promise<Provider> {
  const read = (name: string): string => env[name] ?? '';
  if (secret !== undefined || read('AWS_ACCESS_KEY_ID') !== '') return async () => staticKeys(secret ?? read);
  const [roleArn, webIdentityTokenFile] = [read('AWS_ROLE_ARN'), read('AWS_WEB_IDENTITY_TOKEN_FILE')];
  if (roleArn !== '' && webIdentityTokenFile !== '') {
    const { fromTokenFile } = await import('@aws-sdk/credential-provider-web-identity');
    const endpoint = read('AWS_ENDPOINT_URL_STS') || awsEndpoint('sts', region);
    const init = { roleArn, webIdentityTokenFile, roleSessionName: read('AWS_ROLE_SESSION_NAME') || 'quorate-archiver' };
    return unexpired(
      () => fromTokenFile({ ...init, roleAssumerWithWebIdentity: (role) => assumeRole(endpoint, role, env) }),
      `failed to assume the role ${roleArn} at ${endpoint}`,
      "check the role's trust policy, storage.serviceAccountName, and webIdentity, stsEndpoint and caSecret in storage.s3",
    );
  }
  const agent = read('AWS_CONTAINER_CREDENTIALS_FULL_URI');
  if (agent === '') return () => Promise.reject(new Error(NO_SOURCE));
  const { fromHttp } = await import('@aws-sdk/credential-provider-http');
  const options = {
    awsContainerCredentialsFullUri: agent,
    awsContainerAuthorizationTokenFile: read('AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE'),
    // Otherwise, the SDK would take these from the environment of the process, and prefer its own address.
    awsContainerCredentialsRelativeUri: '',
    awsContainerAuthorizationToken: read('AWS_CONTAINER_AUTHORIZATION_TOKEN'),
  };
  return unexpired(
    () => fromHttp({ ...options, timeout: CALL_MS, maxRetries: 0 }),
    `failed to get credentials from the Pod Identity agent at ${agent}`,
    'check the association of storage.serviceAccountName, and that no NetworkPolicy blocks the agent',
  );
}

function staticKeys(read: (name: string) => string): S3Credentials {
  const [accessKeyId, secretAccessKey] = [read('AWS_ACCESS_KEY_ID'), read('AWS_SECRET_ACCESS_KEY')];
  if (accessKeyId === '' || secretAccessKey === '')
    throw new Error('the S3 credentials (storage.s3.credentialsSecret) lack AWS_ACCESS_KEY_ID or AWS_SECRET_ACCESS_KEY');
  const sessionToken = read('AWS_SESSION_TOKEN');
  return { accessKeyId, secretAccessKey, ...(sessionToken === '' ? {} : { sessionToken }) };
}

/**
 * A provider renews its credentials before they expire. If that fails, it keeps returning them, even after they have expired, and
 * waits minutes for its next attempt. A new provider tries at once, and reports the cause.
 */
function unexpired(create: () => Provider, failure: string, advice: string): Provider {
  let provider: Provider | undefined;
  return async () => {
    try {
      const used = (provider ??= create());
      const credentials = await used();
      if ((credentials.expiration?.getTime() ?? Infinity) > Date.now()) return credentials;
      if (provider === used) provider = create();
      return await provider();
    } catch (cause) {
      // Even a rejection may pass: a token can be newer than the keys that STS knows, or be replaced at that moment.
      const isBusy = cause instanceof CredentialsUnavailableError && cause.isBusy;
      throw new CredentialsUnavailableError(`${failure}: ${errorMessage(cause)}; ${advice}`, isBusy, { cause });
    }
  };
}

/** The SDK's client for STS would enlarge the bundle that every member loads, and would ignore the proxy. */
async function assumeRole(
  endpoint: string,
  role: { readonly RoleArn: string; readonly RoleSessionName: string; readonly WebIdentityToken: string },
  env: Environment,
): ReturnType<Provider> {
  const { RoleArn, RoleSessionName } = role;
  const form = { Action: 'AssumeRoleWithWebIdentity', Version: '2011-06-15', RoleArn, RoleSessionName };
  const dispatcher = agentThrough(proxyFor(new URL(endpoint), env), {}, { maxResponseSize: ANSWER_BYTES_MAX });
  try {
    const answer = await request(endpoint, {
      method: 'POST',
      dispatcher,
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
      body: new URLSearchParams({ ...form, WebIdentityToken: role.WebIdentityToken.trim() }).toString(),
      signal: AbortSignal.timeout(CALL_MS),
    });
    const xml = await answer.body.text();
    if (answer.statusCode !== 200) {
      const [code] = textsOf(xml, 'Code');
      // The error page of a proxy has no code.
      const isBusy = code !== undefined && (isTransient(answer.statusCode) || BUSY_CODES.has(code));
      throw new CredentialsUnavailableError(failureText(answer.statusCode, xml), isBusy);
    }
    const value = (tag: string): string => {
      const text = textsOf(xml, tag)[0]?.trim() ?? '';
      if (text === '') throw new Error(`the answer has no ${tag}`);
      return text;
    };
    const keys = { accessKeyId: value('AccessKeyId'), secretAccessKey: value('SecretAccessKey') };
    const expiration = new Date(value('Expiration'));
    if (Number.isNaN(expiration.getTime())) throw new Error('the answer has an invalid Expiration');
    return { ...keys, sessionToken: value('SessionToken'), expiration };
  } finally {
    await dispatcher.destroy();
  }
}
