/** Workload identity. Every case names the stand-in as its endpoint. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { s3Credentials } from '../../../src/backup/archive/buckets/s3-credentials.ts';
import { S3Store } from '../../../src/backup/archive/buckets/s3-store.ts';
import type { Clock } from '../../../src/base/clock.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { IdentityServer, ROLE } from '../../support/identity-server.ts';
import { buildProgram } from '../../support/program.ts';
import { startProxy } from '../../support/proxy.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';

type Variables = Readonly<Record<string, string>>;

let server: IdentityServer;
let folder: string;
let aheadMs: number;
const tokenFile = (): string => join(folder, 'token');
const SOURCES = {
  'a web identity': (url: string): Variables => ({
    AWS_ROLE_ARN: ROLE,
    AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile(),
    AWS_ENDPOINT_URL_STS: url,
  }),
  'Pod Identity': (url: string): Variables => ({
    AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/v1/credentials`,
    AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: tokenFile(),
  }),
};

beforeEach(async () => {
  [server, folder, aheadMs] = [await new IdentityServer().listen(), mkdtempSync(join(tmpdir(), 'quorate-identity-')), 0];
  writeFileSync(tokenFile(), server.token);
  const now = Date.now.bind(Date);
  jest.spyOn(Date, 'now').mockImplementation(() => now() + aheadMs);
});

afterEach(() => {
  jest.restoreAllMocks();
  server.close();
  rmSync(folder, { recursive: true });
});

/** Pauses take no real time. */
let pausedMs = 0;
const clock: Clock = {
  ...systemClock,
  monotonicMs: () => pausedMs,
  schedule: (delayMs, run) => {
    pausedMs += delayMs;
    return systemClock.schedule(0, run);
  },
};

async function storeWith(env: Variables, bucket = 'backups', secret?: () => string): Promise<S3Store> {
  const credentials = await s3Credentials({ env, secret, region: 'us-east-1' });
  return new S3Store({ bucket, prefix: '', endpoint: server.url, region: 'us-east-1', credentials, clock });
}

describe.each(Object.entries(SOURCES))('with %s', (_name, variablesFor) => {
  test('calls share their credentials, which are renewed with the current token before they expire', async () => {
    const store = await storeWith(variablesFor(server.url));
    await Promise.all([store.list(), store.list(), store.list()]);
    expect(server.issued).toEqual(['KEY1']);
    writeFileSync(tokenFile(), (server.token = 'second-token'));
    aheadMs = 56 * 60_000;
    await eventually('new credentials are used', () => store.list().then(() => server.used.at(-1) === 'KEY2'));
  });

  test.each([400, 500])('a passing error with status %d is retried', async (status) => {
    server.failures.push([status, '<Code>InvalidIdentityToken</Code>'], [status, '']);
    await (await storeWith(variablesFor(server.url))).list();
    expect([server.failures, server.used]).toEqual([[], ['KEY1']]);
  });

  test('if the renewal fails, the credentials last until they expire; then the error names the fields', async () => {
    const store = await storeWith(variablesFor(server.url));
    await store.list();
    server.token = 'second-token';
    aheadMs = 56 * 60_000;
    await store.list();
    aheadMs = 61 * 60_000;
    await expect(store.list()).rejects.toThrow(/400.*storage.serviceAccountName/);
    writeFileSync(tokenFile(), server.token);
    await store.list();
    expect(server.used).toEqual(['KEY1', 'KEY1', 'KEY2']);
  });

  test('the program trusts a private authority only if it is told to', async () => {
    const tls = newTlsFiles();
    const secure = await new IdentityServer(tls).listen();
    writeFileSync(join(folder, 'ca.crt'), tls['ca.crt']);
    const words = [buildProgram(), 'archive', 'list', 's3://backups', `--endpoint=${secure.url}`];
    const errorWith = (more: Variables): Promise<string> =>
      new Promise((resolve) => {
        execFile(process.execPath, words, { env: { ...variablesFor(secure.url), ...more } }, (_error, _out, error) =>
          resolve(error),
        );
      });
    const [distrusting, trusting] = await Promise.all([
      errorWith({}),
      errorWith({ NODE_EXTRA_CA_CERTS: join(folder, 'ca.crt') }),
    ]);
    secure.close();
    expect([distrusting, trusting]).toEqual([
      expect.stringContaining('certificate'),
      expect.stringContaining('no verified backup'),
    ]);
    expect(secure.used).toEqual(['KEY1']);
  });
});

test.each([
  [400, 'IDPCommunicationError', 0],
  [400, 'Throttling', 0],
  [503, 'ServiceUnavailable', 0],
  [403, 'AccessDenied', 5],
])('of eight answers of STS with %d %s, %d are left when the first read ends', async (status, code, left) => {
  server.failures.push(...Array.from({ length: 8 }, () => [status, `<Code>${code}</Code>`] as const));
  const listed = await (await storeWith(SOURCES['a web identity'](server.url))).list().catch(String);
  expect([server.failures.length, listed]).toEqual([left, left === 0 ? [] : expect.stringContaining(code)]);
});

test('STS is reached through the proxy of the environment', async () => {
  const proxy = await startProxy(server.port);
  await (await storeWith({ ...SOURCES['a web identity']('http://sts.invalid'), HTTP_PROXY: proxy.url })).list();
  proxy.close();
  expect(proxy.hosts).toEqual(['sts.invalid']);
});

test('errors name the field: no source, an incomplete Secret, a wrong bucket', async () => {
  const identity = SOURCES['a web identity'](server.url);
  await expect((await storeWith({})).list()).rejects.toThrow(/credentialsSecret.*webIdentity.*serviceAccountName/);
  await expect((await storeWith(identity, 'backups', () => '')).list()).rejects.toThrow('storage.s3.credentialsSecret');
  expect(server.issued).toEqual([]);
  await expect((await storeWith(identity, 'typo')).list()).rejects.toThrow(/NoSuchBucket.*storage.s3.bucket/);
});
