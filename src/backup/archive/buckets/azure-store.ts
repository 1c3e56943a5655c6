/** A folder in a container of Azure Blob Storage. Each object is a block blob that one call uploads. */
import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { present } from '../../../base/assert.ts';
import { errorMessage } from '../../../base/error-message.ts';
import { refuse, succeed } from '../../../base/result.ts';
import { namesIn, PAGE_NAMES } from '../store.ts';
import type { ObjectStore, Page } from '../store.ts';
import type { AzureLogin } from './azure-credentials.ts';
import { ContainerClient, StorageSharedKeyCredential } from './azure-library.ts';
import { BucketCalls, bucketPages, isTransient, unreachable } from './calls.ts';
import type { BucketOptions, BucketPage, Failure, Method } from './calls.ts';

const CLIENT_OPTIONS = { retryOptions: { maxTries: 1 } };
const PERMISSIONS = 'check storage.azure.container, and the permissions of the signature or the identity';

/** By the code of the error. */
const ADVICE: Readonly<Record<string, string>> = {
  ContainerNotFound: 'check storage.azure.container',
  InvalidResourceName: 'check storage.azure.container',
  AuthenticationFailed: 'check storage.azure.account, and whether its credentials are right and have not expired',
  InvalidAuthenticationInfo: 'check storage.azure.account and its credentials',
  KeyBasedAuthenticationNotPermitted: 'use storage.azure.workloadIdentity',
  AuthorizationFailure: "check the credentials, and the account's network rules",
  AuthorizationPermissionMismatch: PERMISSIONS,
  AuthorizationResourceTypeMismatch: PERMISSIONS,
  SnapshotsPresent: "delete the blob's snapshots, and take none of an archive",
  BlobArchived: 'move the blob out of the archive tier',
};

export interface AzureOptions extends BucketOptions {
  readonly account: string;
  readonly container: string;
  /** Called for each request, so that credentials can be rotated. */
  readonly credentials: () => AzureLogin;
}

/** What the library's errors have if there was an answer. */
interface Rejection {
  readonly statusCode?: number;
  readonly response?: { readonly headers: { get(name: string): string | undefined } };
}

export class AzureStore implements ObjectStore {
  readonly location: string;
  readonly #options: AzureOptions;
  readonly #prefix: string;
  readonly #calls: BucketCalls;

  constructor(options: AzureOptions) {
    this.#options = options;
    this.#prefix = options.prefix === '' ? '' : `${options.prefix}/`;
    this.location = `azure://${options.account}/${options.container}/${options.prefix}`;
    this.#calls = new BucketCalls(this.location, options);
  }

  async put(name: string, bytes: Buffer): Promise<void> {
    // Azure rejects content that doesn't match it.
    const blobHTTPHeaders = { blobContentMD5: createHash('md5').update(bytes).digest() };
    await this.#call('PUT', (container, abortSignal) =>
      container.getBlockBlobClient(this.#prefix + name).upload(bytes, bytes.length, { blobHTTPHeaders, abortSignal }),
    );
  }

  get(name: string): Promise<Buffer | null> {
    return this.#call('GET', async (container, abortSignal) => {
      const blob = container.getBlobClient(this.#prefix + name);
      const answer = await blob.download(0, undefined, { abortSignal, maxRetryRequests: 0 }).catch(nullIfMissing);
      return answer && buffer(present(answer.readableStreamBody, 'a download has a body'));
    });
  }

  async remove(name: string): Promise<void> {
    await this.#call('DELETE', (container, abortSignal) =>
      container.deleteBlob(this.#prefix + name, { abortSignal }).catch(nullIfMissing),
    );
  }

  list(folder = '', after?: string): Promise<readonly string[]> {
    return namesIn(this.pages(folder, after));
  }

  pages(prefix: string, after?: string): AsyncIterable<Page> {
    return bucketPages((token) => this.#page(prefix, token, after));
  }

  #page(prefix: string, marker: string, after?: string): Promise<BucketPage> {
    const start = after !== undefined && { startFrom: this.#prefix + after };
    const paging = { maxPageSize: this.#options.pageSize ?? PAGE_NAMES, ...(marker !== '' && { continuationToken: marker }) };
    return this.#call('GET', async (container, abortSignal) => {
      for await (const page of container
        .listBlobsFlat({ prefix: this.#prefix + prefix, ...start, includeMetadata: true, abortSignal })
        .byPage(paging)) {
        if (!page.containerName) break;
        // An account with a hierarchical namespace also lists its folders.
        const blobs = page.segment.blobItems.filter(({ metadata }) => metadata?.['hdi_isfolder'] !== 'true');
        return { names: blobs.map(({ name }) => name.slice(this.#prefix.length)), token: page.continuationToken ?? '' };
      }
      throw new Error('the answer is not a list of blobs');
    });
  }

  #call<Value>(method: Method, act: (container: ContainerClient, deadline: AbortSignal) => Promise<Value>): Promise<Value> {
    return this.#calls.run(method, async (deadline) => {
      const login = this.#options.credentials();
      const container = await this.#container(login);
      try {
        return succeed(await act(container, deadline));
      } catch (error) {
        const isTokenRejected = login.type === 'identity' && (error as Rejection).statusCode === 401;
        if (isTokenRejected) login.tokens.forget();
        return refuse({ ...failureOf(error), ...(isTokenRejected && { mayPass: true, isAnswer: false }) });
      }
    });
  }

  async #container(login: AzureLogin): Promise<ContainerClient> {
    const { account, container, endpoint = `https://${account}.blob.core.windows.net` } = this.#options;
    const url = `${endpoint.replace(/\/$/, '')}/${container}`;
    if (login.type === 'signature') return new ContainerClient(`${url}?${login.query}`, undefined, CLIENT_OPTIONS);
    if (login.type === 'key') return new ContainerClient(url, new StorageSharedKeyCredential(account, login.key), CLIENT_OPTIONS);
    const token = { token: await login.tokens.get(), expiresOnTimestamp: Infinity };
    return new ContainerClient(url, { getToken: () => Promise.resolve(token) }, CLIENT_OPTIONS);
  }
}

/** The error page of a proxy has none. */
function codeOf(error: unknown): string | undefined {
  return (error as Rejection).response?.headers.get('x-ms-error-code');
}

/** A missing container has another code. */
function nullIfMissing(error: unknown): null {
  if (codeOf(error) === 'BlobNotFound') return null;
  throw error;
}

function failureOf(error: unknown): Failure {
  const [{ statusCode = 0 }, code] = [error as Rejection, codeOf(error)];
  // The other lines have the time and the ID of the request, which would change the status at each attempt.
  const [reason = ''] = errorMessage(error).slice(0, 300).split(/\r?\n/);
  if (statusCode < 300) return unreachable(reason, 'azure');
  if (code === undefined) return { ...unreachable(`HTTP ${statusCode}`, 'azure'), mayPass: isTransient(statusCode) };
  const advice = Object.hasOwn(ADVICE, code) ? `; ${ADVICE[code] ?? ''}` : '';
  const mayPass = isTransient(statusCode) || code === 'Md5Mismatch';
  return { text: `HTTP ${statusCode}: ${code}: ${reason}${advice}`, mayPass, isAnswer: true };
}
