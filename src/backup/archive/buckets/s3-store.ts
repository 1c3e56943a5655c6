/** A folder in an S3 bucket. Objects are small, so four plain calls are enough: no multipart uploads, no conditional writes. */
import { createHash } from 'node:crypto';
import { AwsV4Signer } from 'aws4fetch';
import { request } from 'undici';
import type { Dispatcher } from 'undici';
import type { Environment } from '../../../api/settings.ts';
import { errorMessage } from '../../../base/error-message.ts';
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import { agentThrough, proxyFor } from '../../../system/proxy.ts';
import { namesIn, PAGE_NAMES } from '../store.ts';
import type { ObjectStore, Page } from '../store.ts';
import { BucketCalls, bucketPages, isTransient, unreachable } from './calls.ts';
import type { BucketOptions, BucketPage, Failure, Method } from './calls.ts';

/** By the start of the region's name: the partitions of AWS that have a domain of their own. */
const AWS_DOMAINS: readonly (readonly [prefix: string, domain: string])[] = [
  ['cn-', 'amazonaws.com.cn'],
  ['eusc-', 'amazonaws.eu'],
];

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

export interface S3Options extends BucketOptions {
  readonly bucket: string;
  readonly region: string;
  /** Called for each request, so that credentials can be rotated. */
  readonly credentials: () => S3Credentials | Promise<S3Credentials>;
  /** For HTTPS_PROXY, HTTP_PROXY and NO_PROXY. */
  readonly env?: Environment;
}

export class S3Store implements ObjectStore {
  readonly location: string;
  readonly #options: S3Options;
  readonly #prefix: string;
  readonly #calls: BucketCalls;
  #agent: Dispatcher | undefined;

  constructor(options: S3Options) {
    this.#options = options;
    this.#prefix = options.prefix === '' ? '' : `${options.prefix}/`;
    this.location = `s3://${options.bucket}/${options.prefix}`;
    this.#calls = new BucketCalls(this.location, options);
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

  list(folder = '', after?: string): Promise<readonly string[]> {
    return namesIn(this.pages(folder, after));
  }

  pages(prefix: string, after?: string): AsyncIterable<Page> {
    return bucketPages((token) => this.#page(prefix, token, after));
  }

  async #page(prefix: string, token: string, after?: string): Promise<BucketPage> {
    const query = new URLSearchParams({
      'list-type': '2',
      prefix: this.#prefix + prefix,
      ...(after !== undefined && { 'start-after': this.#prefix + after }),
      'max-keys': String(this.#options.pageSize ?? PAGE_NAMES),
      ...(token !== '' && { 'continuation-token': token }),
    });
    const page = String(await this.#call('GET', `?${query.toString()}`));
    if (!page.includes('</ListBucketResult>'))
      throw new Error(`${this.location}: the answer is not a list of objects; check the endpoint`);
    const names = textsOf(page, 'Key').map((key) => key.slice(this.#prefix.length));
    if (textsOf(page, 'IsTruncated')[0] !== 'true') return { names, token: '' };
    const [next = ''] = textsOf(page, 'NextContinuationToken');
    if (next === '') throw new Error(`${this.location}: the server does not support ListObjectsV2`);
    return { names, token: next };
  }

  /** Null if the object doesn't exist. */
  #call(method: Method, path: string, body?: Buffer): Promise<Buffer | null> {
    return this.#calls.run(method, (deadline) => this.#attempt(method, path, body, deadline));
  }

  async #attempt(
    method: Method,
    path: string,
    body: Buffer | undefined,
    signal: AbortSignal,
  ): Promise<Result<Buffer | null, Failure>> {
    const { url, headers } = await this.#sign(await this.#options.credentials(), method, path, body);
    try {
      const answer = await request(url, {
        method,
        dispatcher: (this.#agent ??= agentThrough(proxyFor(url, this.#options.env ?? {}), {}, {})),
        headers: Object.fromEntries(headers),
        body: body ?? null,
        signal,
      });
      const bytes = Buffer.from(await answer.body.arrayBuffer());
      if (answer.statusCode < 300) return succeed(bytes);
      const [code] = textsOf(bytes.toString(), 'Code');
      if (code === 'NoSuchKey' && method !== 'PUT') return succeed(null);
      const mayPass = isTransient(answer.statusCode) || code === 'RequestTimeout';
      const advice = code !== undefined && Object.hasOwn(ADVICE, code) ? `; ${ADVICE[code] ?? ''}` : '';
      return refuse({ text: failureText(answer.statusCode, bytes.toString()) + advice, mayPass, isAnswer: code !== undefined });
    } catch (error) {
      return refuse(unreachable(errorMessage(error), 's3'));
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
