import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { ReadAhead } from '../../../../src/backup/archive/read-ahead.ts';
import { awsEndpoint, S3Store } from '../../../../src/backup/archive/buckets/s3-store.ts';
import type { S3Options } from '../../../../src/backup/archive/buckets/s3-store.ts';
import { systemClock } from '../../../../src/system/clock.ts';
import { startProxy } from '../../../support/proxy.ts';

let server: Server;
let port: number;
/** Pauses take no real time. */
let nowMs: number;
let callTimesMs: number[];
let failure: { readonly untilMs: number; readonly status: number; readonly body: string };

beforeEach(async () => {
  [nowMs, callTimesMs, failure] = [0, [], { untilMs: 0, status: 0, body: '' }];
  server = createServer((_call, response) => {
    callTimesMs.push(nowMs);
    if (nowMs < failure.untilMs) response.writeHead(failure.status).end(failure.body);
    else response.end('content');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  ({ port } = server.address() as AddressInfo);
});
afterEach(() => server.close().closeAllConnections());

function store(options: Partial<S3Options> = {}): S3Store {
  const schedule = (delayMs: number, run: () => void) =>
    systemClock.schedule(0, () => {
      nowMs += delayMs;
      run();
    });
  return new S3Store({
    ...{ bucket: 'backups', prefix: '', endpoint: `http://127.0.0.1:${port}`, region: 'us-east-1' },
    credentials: () => ({ accessKeyId: 'id', secretAccessKey: 'secret' }),
    clock: { ...systemClock, monotonicMs: () => nowMs, schedule },
    ...options,
  });
}

test('a read outlasts a minute of SlowDown, with growing pauses', async () => {
  failure = { untilMs: 60_000, status: 503, body: '<Code>SlowDown</Code>' };
  expect(String(await store().get('log/1'))).toBe('content');
  expect(callTimesMs[1]).toBeLessThan(500);
  expect(callTimesMs.length).toBeLessThan(25);
});

test('a read gives up in the end, and names the answer', async () => {
  failure = { untilMs: Infinity, status: 503, body: '<Code>SlowDown</Code>' };
  await expect(store().get('log/1')).rejects.toThrow('HTTP 503: SlowDown');
  expect(nowMs).toBeLessThan(120_000);
});

test.each([
  ['wrong credentials', 403, '<Code>AccessDenied</Code>', 1],
  ['an endpoint that has never answered like S3', 502, 'Bad Gateway', 3],
])('%s: the error comes at once', async (_, status, body, calls) => {
  failure = { untilMs: Infinity, status, body };
  await expect(store().get('log/1')).rejects.toThrow(`HTTP ${status}`);
  expect(callTimesMs).toHaveLength(calls);
});

test('the server is reached through the proxy of the environment', async () => {
  const proxy = await startProxy(port);
  const content = await store({ endpoint: 'http://s3.invalid', env: { HTTP_PROXY: proxy.url } }).get('log/1');
  proxy.close();
  expect([String(content), proxy.hosts]).toEqual(['content', ['s3.invalid']]);
});

test.each([
  ['s3', 'eu-central-1', 'https://s3.eu-central-1.amazonaws.com'],
  ['s3', 'cn-north-1', 'https://s3.cn-north-1.amazonaws.com.cn'],
  ['sts', 'cn-northwest-1', 'https://sts.cn-northwest-1.amazonaws.com.cn'],
  ['sts', 'eusc-de-east-1', 'https://sts.eusc-de-east-1.amazonaws.eu'],
] as const)('the default address of %s in %s is %s', (service, region, address) => {
  expect(awsEndpoint(service, region)).toBe(address);
});

test('objects are read ahead once, and a failure shows only when its object is needed', async () => {
  const started: number[] = [];
  const ahead = new ReadAhead(async (key: number) => (started.push(key) === 3 ? Promise.reject(new Error('lost')) : key));
  ahead.expect([1, 2, 3]);
  expect(await ahead.take(1)).toBe(1);
  ahead.expect([2, 3, 4]);
  expect([await ahead.take(2), started]).toEqual([2, [1, 2, 3, 4]]);
  await expect(ahead.take(3)).rejects.toThrow('lost');
  expect(await ahead.take(3)).toBe(3);
});
