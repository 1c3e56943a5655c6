/** A folder in an S3 bucket. Objects are small, so four plain calls are enough: no multipart uploads, no conditional writes. */
import { createHash } from 'node:crypto';
import { AwsV4Signer } from 'aws4fetch';
import { request } from 'undici';
import type { Dispatcher } from 'undici';
import type { Environment } from '../../api/settings.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { backoffMs } from '../../base/timing.ts';
import { agentThrough, proxyFor } from '../../system/proxy.ts';
import { systemRandom } from '../../system/random.ts';
import type { ObjectStore } from './store.ts';

const CALL_MS = 60_000;
const BACKOFF = { firstMs: 200, maxMs: 8000 };
const ATTEMPTS_MIN = 3;
const READ_RETRY_MS = 90_000;

/** By the start of the region's name: the partitions of AWS that have a domain of their own. */
const AWS_DOMAINS: readonly (readonly [prefix: string, domain: string])[] = [
  ['cn-', 'amazonaws.com.cn'],
  ['eusc-', 'amazonaws.eu'],
];

interface Failure {
  readonly text: string;
  readonly mayPass: boolean;
  /** The source of the credentials has said that it is busy, so its address is right. */
  readonly isBusy?: boolean;
}

/** By the code of the error. */
const ADVICE: Readonly<Record<string, string>> = {
  NoSuchBucket: 'check storage.s3.bucket',
  InvalidBucketName: 'check storage.s3.bucket',
  PermanentRedirect: 'check storage.s3.region (--region)',
  AuthorizationHeaderMalformed: 'check storage.s3.region (--region)',
  InvalidAccessKeyId: 'check storage.s3.credentialsSecret and storage.s3.endpoint',
  SignatureDoesNotMatch: 'check storage.s3.credentialsSecret',
  AccessDenied: 'check storage.s3.bucket, storage.prefix, and the permissions of the credentials or the role',
};

export interface S3Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/** The source of temporary credentials has failed in a way that a retry may fix. */
export class CredentialsUnavailableError extends Error {
  override readonly name = 'CredentialsUnavailableError';
  readonly code = 'CREDENTIALS_UNAVAILABLE';
  /** The source has said so. Otherwise, the configuration may be wrong. */
  readonly isBusy: boolean;

  constructor(message: string, isBusy: boolean, options?: ErrorOptions) {
    super(message, options);
    this.isBusy = isBusy;
  }
}

export interface S3Options {
  readonly bucket: string;
  /** Without a slash at either end; empty for the whole bucket. */
  readonly prefix: string;
  readonly endpoint: string | undefined;
  readonly region: string;
  /** Called for each request, so that credentials can be rotated. */
  readonly credentials: () => S3Credentials | Promise<S3Credentials>;
  readonly clock: Clock;
  /** For HTTPS_PROXY, HTTP_PROXY and NO_PROXY. */
  readonly env?: Environment;
  /** Names in each page of a list; the server's maximum by default. */
  readonly pageSize?: number;
}

export class S3Store implements ObjectStore {
  readonly location: string;
  readonly #options: S3Options;
  readonly #prefix: string;
  #agent: Dispatcher | undefined;
  #hasAnswered = false;

  constructor(options: S3Options) {
    this.#options = options;
    this.#prefix = options.prefix === '' ? '' : `${options.prefix}/`;
    this.location = `s3://${options.bucket}/${options.prefix}`;
  }

  async put(name: string, bytes: Buffer): Promise<void> {
    await this.#call('PUT', `/${this.#prefix}${name}`, bytes);
  }

  async get(name: string): Promise<Buffer | null> {
    return this.#call('GET', `/${this.#prefix}${name}`);
  }

  async remove(name: string): Promise<void> {
    await this.#call('DELETE', `/${this.#prefix}${name}`);
  }

  async list(folder = '', after?: string): Promise<readonly string[]> {
    const names: string[] = [];
    const query = new URLSearchParams({
      'list-type': '2',
      prefix: this.#prefix + folder,
      ...(after !== undefined && { 'start-after': this.#prefix + after }),
      'max-keys': String(this.#options.pageSize ?? 1000),
    });
    for (;;) {
      const page = String(await this.#call('GET', `?${query.toString()}`));
      if (!page.includes('</ListBucketResult>'))
        throw new Error(`${this.location}: the answer is not a list of objects; check the endpoint`);
      names.push(...textsOf(page, 'Key').map((key) => key.slice(this.#prefix.length)));
      if (textsOf(page, 'IsTruncated')[0] !== 'true') return names;
      const [token] = textsOf(page, 'NextContinuationToken');
      if (token === undefined) throw new Error(`${this.location}: the server does not support ListObjectsV2`);
      query.set('continuation-token', token);
    }
  }

  /** Null if the object doesn't exist. */
  async #call(method: string, path: string, body?: Buffer): Promise<Buffer | null> {
    const { clock } = this.#options;
    const startedAtMs = clock.monotonicMs();
    for (let failures = 1; ; failures += 1) {
      const outcome = await this.#attempt(method, path, body);
      if (outcome.ok) return outcome.value;
      // A restore must outlast a busy server. But a wrong endpoint needs a quick error, and the archiver repeats its writes itself.
      const isPatient = method === 'GET' && (this.#hasAnswered || outcome.reason.isBusy === true);
      const hasTimeLeft = isPatient ? clock.monotonicMs() - startedAtMs < READ_RETRY_MS : failures < ATTEMPTS_MIN;
      if (!outcome.reason.mayPass || !hasTimeLeft)
        throw new Error(`${method} in ${this.location} failed: ${outcome.reason.text}`);
      await new Promise<void>((resolve) => clock.schedule(backoffMs(BACKOFF, failures, systemRandom), resolve));
    }
  }

  async #attempt(method: string, path: string, body: Buffer | undefined): Promise<Result<Buffer | null, Failure>> {
    const credentials = await this.#credentials();
    if (!credentials.ok) return credentials;
    const { url, headers } = await this.#sign(credentials.value, method, path, body);
    try {
      const answer = await request(url, {
        method,
        dispatcher: (this.#agent ??= agentThrough(proxyFor(url, this.#options.env ?? {}), {}, {})),
        headers: Object.fromEntries(headers),
        body: body ?? null,
        signal: AbortSignal.timeout(CALL_MS),
      });
      const bytes = Buffer.from(await answer.body.arrayBuffer());
      const [code] = answer.statusCode < 300 ? [] : textsOf(bytes.toString(), 'Code');
      // The error page of a proxy has no code, and doesn't show that the endpoint is right.
      this.#hasAnswered ||= answer.statusCode < 300 || code !== undefined;
      if (answer.statusCode < 300) return succeed(bytes);
      if (code === 'NoSuchKey' && method !== 'PUT') return succeed(null);
      const mayPass = answer.statusCode >= 500 || answer.statusCode === 429 || code === 'RequestTimeout';
      const advice = code !== undefined && Object.hasOwn(ADVICE, code) ? `; ${ADVICE[code] ?? ''}` : '';
      return refuse({ text: failureText(answer.statusCode, bytes.toString()) + advice, mayPass });
    } catch (error) {
      const reason = errorMessage(error);
      const advice = reason.includes('certificate')
        ? 'storage.s3.caSecret (NODE_EXTRA_CA_CERTS)'
        : 'storage.s3.endpoint (--endpoint)';
      return refuse({ text: `${reason}; check ${advice}`, mayPass: true });
    }
  }

  async #credentials(): Promise<Result<S3Credentials, Failure>> {
    try {
      return succeed(await this.#options.credentials());
    } catch (error) {
      if (!(error instanceof CredentialsUnavailableError)) throw error;
      return refuse({ text: error.message, mayPass: true, isBusy: error.isBusy });
    }
  }

  async #sign(
    credentials: S3Credentials,
    method: string,
    path: string,
    body: Buffer | undefined,
  ): Promise<{ url: URL; headers: Headers }> {
    const { bucket, region, endpoint = awsEndpoint('s3', region) } = this.#options;
    const headers = {
      'x-amz-content-sha256': createHash('sha256')
        .update(body ?? '')
        .digest('hex'),
      // Buckets with Object Lock require it.
      ...(body && { 'content-md5': createHash('md5').update(body).digest('base64') }),
    };
    const url = `${endpoint.replace(/\/$/, '')}/${bucket}${path}`;
    return new AwsV4Signer({ ...credentials, service: 's3', region, method, url, headers }).sign();
  }
}

export function awsEndpoint(service: 's3' | 'sts', region: string): string {
  const [, domain = 'amazonaws.com'] = AWS_DOMAINS.find(([prefix]) => region.startsWith(prefix)) ?? [];
  return `https://${service}.${region}.${domain}`;
}

/** @param xml an error of S3 or STS */
export function failureText(status: number, xml: string): string {
  return [`HTTP ${status}`, ...['Code', 'Message'].flatMap((tag) => textsOf(xml, tag))].join(': ');
}

/** Our names contain no characters that XML escapes. */
export function textsOf(xml: string, tag: string): readonly string[] {
  return [...xml.matchAll(new RegExp(`<${tag}>([^<]*)</${tag}>`, 'g'))].map(([, text = '']) => text.replaceAll('&amp;', '&'));
}
