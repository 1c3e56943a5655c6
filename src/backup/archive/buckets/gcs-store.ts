/** A folder in a bucket of Google Cloud Storage, through its JSON API. Each object is uploaded by one call. */
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { isArrayBuffer } from 'node:util/types';
import * as z from 'zod';
import { errorMessage } from '../../../base/error-message.ts';
import { jsonOrText } from '../../../base/json.ts';
import { refuse, succeed } from '../../../base/result.ts';
import { namesIn, PAGE_NAMES } from '../store.ts';
import type { ObjectStore, Page } from '../store.ts';
import { BucketCalls, bucketPages, isTransient, unreachable } from './calls.ts';
import type { BucketOptions, BucketPage, Failure, Method } from './calls.ts';
import { storage } from './gcs-library.ts';
import type { Tokens } from './tokens.ts';

/** By the status of the answer. */
const ADVICE: Readonly<Record<number, string>> = {
  401: 'check the credentials in storage.gcs',
  403: 'check storage.gcs.bucket, and the roles of the service account or the identity',
  404: 'check storage.gcs.bucket',
};

const errorBody = z.object({ error: z.object({ message: z.string() }) });

export interface GcsOptions extends BucketOptions {
  readonly bucket: string;
  /** Called for each request, so that credentials can be rotated. */
  readonly credentials: () => Tokens;
}

interface CallOptions {
  readonly rootUrl: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  readonly retry: false;
}

/** What the library's errors have if there was an answer. */
interface Rejection {
  readonly response?: { readonly status: number; readonly data: unknown };
}

export class GcsStore implements ObjectStore {
  readonly location: string;
  readonly #options: GcsOptions;
  readonly #prefix: string;
  readonly #calls: BucketCalls;
  readonly #objects = storage('v1').objects;

  constructor(options: GcsOptions) {
    this.#options = options;
    this.#prefix = options.prefix === '' ? '' : `${options.prefix}/`;
    this.location = `gs://${options.bucket}/${options.prefix}`;
    this.#calls = new BucketCalls(this.location, options);
  }

  async put(name: string, bytes: Buffer): Promise<void> {
    // Google rejects content that doesn't match it.
    const requestBody = { name: this.#prefix + name, md5Hash: createHash('md5').update(bytes).digest('base64') };
    await this.#call('PUT', async (options) => {
      const media = { mimeType: 'application/octet-stream', body: Readable.from([bytes]) };
      const { data } = await this.#objects.insert({ bucket: this.#options.bucket, requestBody, media }, options);
      if (data.size !== String(bytes.length)) throw new Error('the answer does not confirm the upload');
    });
  }

  get(name: string): Promise<Buffer | null> {
    const object = { bucket: this.#options.bucket, object: this.#prefix + name, alt: 'media' };
    return this.#unlessMissing('GET', name, async (options) => {
      const { data, headers } = await this.#objects.get(object, { ...options, responseType: 'arraybuffer' });
      // Despite their type, they can be an instance of a class.
      const isObject = new Headers(headers as Record<string, string>).has('x-goog-generation');
      if (!isObject || !isArrayBuffer(data)) throw new Error('the answer is not an object');
      return Buffer.from(data);
    });
  }

  async remove(name: string): Promise<void> {
    const object = { bucket: this.#options.bucket, object: this.#prefix + name };
    await this.#unlessMissing('DELETE', name, async (options) => {
      const { data } = await this.#objects.delete(object, { ...options, responseType: 'text' });
      if (String(data).trimStart().startsWith('<')) throw new Error('the answer is a web page');
    });
  }

  list(folder = '', after?: string): Promise<readonly string[]> {
    return namesIn(this.pages(folder, after));
  }

  pages(prefix: string, after?: string): AsyncIterable<Page> {
    return bucketPages((token) => this.#page(prefix, token, after));
  }

  #page(start: string, token: string, after?: string): Promise<BucketPage> {
    const query = {
      bucket: this.#options.bucket,
      prefix: this.#prefix + start,
      maxResults: this.#options.pageSize ?? PAGE_NAMES,
      fields: 'kind,nextPageToken,items(name)',
      ...(after !== undefined && { startOffset: this.#prefix + after }),
      ...(token !== '' && { pageToken: token }),
    };
    return this.#call('GET', async (options) => {
      const { data } = await this.#objects.list(query, options);
      if (data.kind !== 'storage#objects') throw new Error('the answer is not a list of objects');
      // Google's console stores a folder as an object whose name ends with a slash.
      const names = (data.items ?? []).flatMap(({ name }) =>
        name && !name.endsWith('/') ? name.slice(this.#prefix.length) : [],
      );
      return { names, token: data.nextPageToken ?? '' };
    });
  }

  /** A missing object, a missing bucket and a wrong endpoint all have the status 404, so a list has to confirm the first. */
  async #unlessMissing<Value>(
    method: Method,
    name: string,
    act: (options: CallOptions) => Promise<Value>,
  ): Promise<Value | null> {
    const attempt = (): Promise<Value | null> =>
      this.#call(method, (options) =>
        act(options).catch((error: unknown) => {
          if ((error as Rejection).response?.status === 404) return null;
          throw error;
        }),
      );
    const value = await attempt();
    if (value !== null || !(await this.#page(name, '')).names.includes(name)) return value;
    // It may have been written in between.
    const second = await attempt();
    if (second === null) throw new Error(`${method} in ${this.location} failed: HTTP 404 for ${name}, which is listed`);
    return second;
  }

  #call<Value>(method: Method, act: (options: CallOptions) => Promise<Value>): Promise<Value> {
    const { credentials, endpoint: rootUrl = 'https://storage.googleapis.com' } = this.#options;
    return this.#calls.run(method, async (signal) => {
      const tokens = credentials();
      const headers = { authorization: `Bearer ${await tokens.get()}` };
      try {
        return succeed(await act({ rootUrl, headers, signal, retry: false }));
      } catch (error) {
        const isTokenRejected = (error as Rejection).response?.status === 401;
        if (isTokenRejected) tokens.forget();
        return refuse({ ...failureOf(error), ...(isTokenRejected && { mayPass: true, isAnswer: false }) });
      }
    });
  }
}

function failureOf(error: unknown): Failure {
  const { response } = error as Rejection;
  if (response === undefined) return unreachable(errorMessage(error), 'gcs');
  const { status, data } = response;
  // For a download or a removal, the library doesn't parse the error, which can also be plain text. The error page of a proxy is HTML.
  const raw = isArrayBuffer(data) ? Buffer.from(data).toString() : typeof data === 'string' ? data : undefined;
  const text = errorBody.safeParse(raw === undefined ? data : jsonOrText(raw)).data?.error.message ?? raw;
  if (!text || text.trimStart().startsWith('<')) return { ...unreachable(`HTTP ${status}`, 'gcs'), mayPass: isTransient(status) };
  const advice = ADVICE[status] === undefined ? '' : `; ${ADVICE[status]}`;
  return {
    text: `HTTP ${status}: ${text.replaceAll(/\s+/g, ' ').slice(0, 400)}${advice}`,
    mayPass: isTransient(status),
    isAnswer: true,
  };
}
