/** The clients for Azure and Google against a server that gives the answers in the vendors' docs, and those of a wrong endpoint. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Server, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { azureCredentials } from '../../../../src/backup/archive/buckets/azure-credentials.ts';
import { AzureStore } from '../../../../src/backup/archive/buckets/azure-store.ts';
import type { BucketOptions } from '../../../../src/backup/archive/buckets/calls.ts';
import { gcsCredentials } from '../../../../src/backup/archive/buckets/gcs-credentials.ts';
import { GcsStore } from '../../../../src/backup/archive/buckets/gcs-store.ts';
import { openBucket } from '../../../../src/backup/archive/buckets/open.ts';
import { Tokens } from '../../../../src/backup/archive/buckets/tokens.ts';
import { systemClock } from '../../../../src/system/clock.ts';
import { allowOnlyLoopback } from '../../../support/buckets/loopback-only.ts';

type Answer = (response: ServerResponse) => void;

let server: Server;
/** The last one is repeated. */
let answers: Answer[];
let calls: { readonly url: string; readonly headers: string; readonly body: string }[];
let nowMs: number;
let tokensIssued: number;
const outside: string[] = [];
afterAll(allowOnlyLoopback((host) => outside.push(host)));

beforeEach(async () => {
  [answers, calls, nowMs, tokensIssued] = [[], [], 0, 0];
  server = createServer((call, response) => {
    void text(call).then((body) => {
      calls.push({ url: decodeURIComponent(call.url!), headers: JSON.stringify(call.headers), body });
      (answers.length > 1 ? answers.shift() : answers[0])!(response);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
});
afterEach(() => {
  server.close().closeAllConnections();
  expect(outside).toEqual([]);
});

const answer =
  (status: number, headers: Record<string, string>, body = ''): Answer =>
  (response) =>
    response.writeHead(status, { 'content-length': body.length, ...headers }).end(body);
const page = (status: number) => answer(status, { 'content-type': 'text/html' }, '<html><body>Welcome</body></html>');
const json = (status: number, body: object) => answer(status, { 'content-type': 'application/json' }, JSON.stringify(body));
const xml = (status: number, body: string, headers = {}) =>
  answer(status, { 'content-type': 'application/xml', ...headers }, `<?xml version="1.0" encoding="utf-8"?>${body}`);

/** Pauses take no real time. */
function optionsWith(more: Partial<BucketOptions> = {}): BucketOptions {
  const schedule = (delayMs: number, run: () => void) => {
    nowMs += delayMs;
    return systemClock.schedule(0, run);
  };
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { prefix: 'shop', endpoint, clock: { ...systemClock, monotonicMs: () => nowMs, schedule }, ...more };
}

const azure = {
  name: 'Azure',
  store: (more?: Partial<BucketOptions>) =>
    new AzureStore({
      ...optionsWith(more),
      account: 'tester',
      container: 'backups',
      credentials: azureCredentials({ AZURE_STORAGE_SAS_TOKEN: '?sv=1&sig=hidden' }),
    }),
  headers: { etag: '"1"' },
  error: (status: number, code: string) =>
    xml(status, `<Error><Code>${code}</Code><Message>It failed.\nRequestId:1\nTime:now</Message></Error>`, {
      'x-ms-error-code': code,
    }),
  list: (names: readonly string[], next = '') => {
    const blobs = names.map((name) => {
      const properties = `<Properties></Properties>${name.endsWith('/') ? '<Metadata><hdi_isfolder>true</hdi_isfolder></Metadata>' : ''}`;
      return `<Blob><Name>shop/${name.replace(/\/$/, '')}</Name>${properties}</Blob>`;
    });
    return xml(
      200,
      `<EnumerationResults ContainerName="backups"><Blobs>${blobs.join('')}</Blobs><NextMarker>${next}</NextMarker></EnumerationResults>`,
    );
  },
  stored: answer(201, {}),
};

const gcs = {
  name: 'Google',
  store: (more?: Partial<BucketOptions>) => {
    const connect = () => {
      const token = `token-${(tokensIssued += 1)}`;
      return async () => token;
    };
    const tokens = new Tokens({ failure: '', advice: '', connect });
    return new GcsStore({ ...optionsWith(more), bucket: 'backups', credentials: () => tokens });
  },
  headers: { 'x-goog-generation': '1' },
  error: (code: number, reason: string) =>
    json(code, { error: { code, message: reason, errors: [{ reason, message: reason }] } }),
  list: (names: readonly string[], next?: string) =>
    json(200, {
      kind: 'storage#objects',
      nextPageToken: next,
      ...(names.length > 0 && { items: names.map((name) => ({ name: `shop/${name}` })) }),
    }),
  stored: json(200, { size: '7' }),
};

describe.each([azure, gcs])('$name', ({ store, headers, error, list, stored }) => {
  const content = answer(200, headers, 'content');

  test('a list continues after an empty page, repeats a failed one, and leaves out folders', async () => {
    answers = [list(['log/', 'log/1'], 'second'), list([], 'third'), error(503, 'ServerBusy'), list(['log/2'])];
    expect(await store().list('log/', 'log/0')).toEqual(['log/1', 'log/2']);
    expect(calls.map(({ url }) => /second|third/.exec(url)?.[0])).toEqual([undefined, 'second', 'third', 'third']);
    expect(calls[0]!.url).toMatch(/(startFrom|startOffset)=shop\/log\/0/);
  });

  test.each([408, 429, 500, 503])('a read outlasts ten answers with status %d', async (status) => {
    answers = [...Array.from({ length: 10 }, () => error(status, 'ServerBusy')), content];
    expect(String(await store().get('log/1'))).toBe('content');
  });

  test('a read gives up in the end, with a message that stays the same', async () => {
    answers = [error(503, 'ServerBusy')];
    await expect(store().get('log/1')).rejects.toThrow(/HTTP 503: ServerBusy[^\n]*$/);
    expect(nowMs).toBeLessThan(120_000);
  });

  test('a missing permission is reported at once, with the field to check', async () => {
    answers = [error(403, 'AuthorizationPermissionMismatch')];
    await expect(store().get('log/1')).rejects.toThrow(/HTTP 403.*check storage\.(azure\.container|gcs\.bucket)/);
    expect(calls).toHaveLength(1);
  });

  test('a removal that is refused says why', async () => {
    answers = [error(403, 'RetentionPolicyNotMet')];
    await expect(store().remove('log/1')).rejects.toMatchObject({
      code: 'STORAGE_REFUSED',
      message: expect.stringContaining('HTTP 403: RetentionPolicyNotMet'),
    });
  });

  test('an upload to a busy server fails in a way that a backup waits for', async () => {
    answers = [error(503, 'ServerBusy')];
    await expect(store().put('log/1', Buffer.from('content'))).rejects.toMatchObject({ code: 'STORAGE_UNAVAILABLE' });
  });

  test('an upload is repeated whole, and carries its checksum', async () => {
    answers = [error(500, 'InternalError'), stored];
    await store().put('log/1', Buffer.from('content'));
    expect(calls.map(({ body }) => body.includes('content'))).toEqual([true, true]);
    expect(calls[1]!.headers + calls[1]!.body).toContain('mgNkuembtIDdJeHwKEyFVQ==');
  });

  test('a download that breaks off or stalls is repeated', async () => {
    const start = (response: ServerResponse, then?: () => void) =>
      response.writeHead(200, { ...headers, 'content-length': 7 }).write('con', then);
    answers = [(response) => start(response, () => response.destroy()), (response) => start(response), content];
    expect(String(await store({ callMs: 2000 }).get('log/1'))).toBe('content');
  });

  test('a server that stays silent is named as such', async () => {
    answers = [() => undefined];
    await expect(store({ callMs: 100 }).list()).rejects.toThrow('no complete answer within 0.1 s');
  });

  test.each([200, 404, 502])('a web page with status %d is no empty archive, no missing object and no change', async (status) => {
    answers = [page(status)];
    const wrong = store();
    for (const call of [
      () => wrong.list(),
      () => wrong.get('log/1'),
      () => wrong.remove('log/1'),
      () => wrong.put('log/1', Buffer.from('content')),
    ]) {
      calls = [];
      const message = await call().then(() => 'no error', String);
      expect(message).toMatch(/check storage\.\w+\.endpoint/);
      expect(message).not.toContain('hidden');
      expect(calls.length).toBeLessThanOrEqual(3);
    }
  });
});

test('Azure: only a missing blob counts as missing, not a missing container', async () => {
  answers = [azure.error(404, 'BlobNotFound')];
  expect(await azure.store().get('log/1')).toBeNull();
  await azure.store().remove('log/1');
  answers = [azure.error(404, 'ContainerNotFound')];
  await expect(azure.store().get('log/1')).rejects.toThrow('storage.azure.container');
  await expect(azure.store().remove('log/1')).rejects.toThrow('storage.azure.container');
});

test('Google: an object is missing only if the bucket is there and does not list it', async () => {
  const notFound = answer(404, { 'content-type': 'text/html' }, 'No such object: backups/shop/log/1');
  answers = [notFound, gcs.list(['log/10'])];
  expect(await gcs.store().get('log/1')).toBeNull();
  answers = [notFound, gcs.list(['log/1']), answer(200, gcs.headers, 'new')];
  expect(String(await gcs.store().get('log/1'))).toBe('new');
  answers = [notFound, gcs.list(['log/1']), notFound];
  await expect(gcs.store().get('log/1')).rejects.toThrow('which is listed');
  answers = [gcs.error(404, 'The specified bucket does not exist.')];
  await expect(gcs.store().get('log/1')).rejects.toThrow('storage.gcs.bucket');
});

test('Google: a rejected token is replaced', async () => {
  answers = [gcs.error(401, 'authError'), gcs.list([])];
  await gcs.store().list();
  expect(calls.map(({ headers }) => /token-\d/.exec(headers)?.[0])).toEqual(['token-1', 'token-2']);
});

test('without a source of credentials, nothing is asked, and the error names the fields', () => {
  expect(azureCredentials({})).toThrow(/credentialsSecret.*workloadIdentity/);
  expect(gcsCredentials({})).toThrow(/credentialsSecret.*gkeIdentity.*workloadIdentity/);
  expect(azureCredentials({ AZURE_STORAGE_KEY: 'a2V5' }, () => '')).toThrow('storage.azure.credentialsSecret');
});

test.each([
  ['is missing', ''],
  ['is cut off', '{"type":"service_account","private_key":"hidden'],
  ['would send a file elsewhere', '{"type":"external_account","audience":"a","subject_token_type":"b"}'],
])('a key for Google that %s is refused, and not quoted', (_, key) => {
  expect(gcsCredentials({}, () => key)).toThrow(/^credentials.json in storage.gcs.credentialsSecret must be the JSON key[\w ]*$/);
});

test.each([
  ['azure://tester/backups/a/b/', 'azure://tester/backups/a/b'],
  ['gs://my_bucket.example/a', 'gs://my_bucket.example/a'],
  ['s3://backups', 's3://backups/'],
  ['azure://tester', undefined],
  ['gs://backups/../other', undefined],
  ['https://backups/a', undefined],
])('the address %s names %s', async (address, location) => {
  const access = { endpoint: optionsWith().endpoint, region: 'us-east-1', secret: undefined, env: {} };
  expect((await openBucket(address, access))?.location).toBe(location);
});
