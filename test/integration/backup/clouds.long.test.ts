/** The bundled program against emulators of Azure and Google Cloud, with each kind of credentials. It may connect only to loopback. */
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ContainerSASPermissions, generateBlobSASQueryParameters, StorageSharedKeyCredential } from '@azure/storage-blob';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { readSnapshotFile } from '../../../src/backup/snapshot-file.ts';
import { AZURE_KEY, startEmulator } from '../../support/buckets/emulator.ts';
import type { Emulator } from '../../support/buckets/emulator.ts';
import { LOOPBACK_ONLY } from '../../support/buckets/loopback-only.ts';
import { CLIENT, PROVIDER, TENANT, TokenServer } from '../../support/buckets/token-server.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { startProxy } from '../../support/proxy.ts';
import { runProgram } from '../../support/run-program.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';

type Variables = Readonly<Record<string, string>>;

const [program, tls] = [buildProgram(), newTlsFiles({}, ['127.0.0.1', 'localhost'])];
let cluster: LocalCluster;
let client: Redis;
let tokens: TokenServer;
let emulator: Emulator;
const path = (file: string): string => join(cluster.folder, file);

beforeAll(async () => {
  [cluster, tokens] = await Promise.all([LocalCluster.create({ program, members: 1 }), new TokenServer(tls).listen()]);
  client = new Redis({ host: '127.0.0.1', port: (await cluster.leader()).clientPort, password: PASSWORD });
  for (let key = 0; key < 20; key += 1) await client.set(`large:${key}`, randomBytes(500_000));
  writeFileSync(path('ca.crt'), tls['ca.crt']);
  writeFileSync(path('key.json'), tokens.serviceAccountKey);
});
beforeEach(() => writeFileSync(path('token'), (tokens.subjectToken = 'first-token')));
afterAll(async () => {
  client.disconnect();
  tokens.close();
  await cluster.stop();
});

const environmentWith = (login: Variables): Variables => ({
  ...login,
  NODE_OPTIONS: LOOPBACK_ONLY,
  NODE_EXTRA_CA_CERTS: path('ca.crt'),
});
const place = (address = emulator.bucket.address) => [`${address}/shop/orders`, `--endpoint=${emulator.bucket.endpoint}`];
const archive = (login: Variables, ...words: readonly string[]) =>
  runProgram(program, ['archive', ...words], '', environmentWith(login));

function signature(): string {
  const values = {
    containerName: 'backups',
    permissions: ContainerSASPermissions.parse('rl'),
    expiresOn: new Date(Date.now() + 3_600_000),
  };
  return generateBlobSASQueryParameters(values, new StorageSharedKeyCredential('tester', AZURE_KEY)).toString();
}

describe.each([
  {
    name: 'Azurite' as const,
    identity: (): Variables => ({
      AZURE_TENANT_ID: TENANT,
      AZURE_CLIENT_ID: CLIENT,
      AZURE_FEDERATED_TOKEN_FILE: path('token'),
      AZURE_AUTHORITY_HOST: tokens.url,
    }),
    others: (): readonly Variables[] => [{ AZURE_STORAGE_KEY: AZURE_KEY }, { AZURE_STORAGE_SAS_TOKEN: signature() }],
    wrongKey: (): Variables => ({ AZURE_STORAGE_KEY: btoa('wrong') }),
  },
  {
    name: 'fake-gcs-server' as const,
    identity: (): Variables => ({
      QUORATE_GCS_IDENTITY_PROVIDER: PROVIDER,
      QUORATE_GCS_TOKEN_FILE: path('token'),
      QUORATE_GCS_STS_ENDPOINT: tokens.url,
    }),
    others: (): readonly Variables[] => [{ GOOGLE_APPLICATION_CREDENTIALS: path('key.json') }, { GCE_METADATA_HOST: tokens.url }],
    wrongKey: (): Variables => {
      const other = JSON.parse(emulator.bucket.secret['credentials.json']!) as object;
      writeFileSync(path('wrong.json'), JSON.stringify({ ...other, token_uri: `${tokens.url}/token` }));
      return { GOOGLE_APPLICATION_CREDENTIALS: path('wrong.json') };
    },
  },
])('with $name', ({ name, identity, others, wrongKey }) => {
  beforeAll(async () => void (emulator = await startEmulator(name, tls)));
  afterAll(() => emulator.stop());

  test('an archiver with a workload identity renews its token from the current file, and archives every write', async () => {
    // The libraries renew a token five minutes before it expires.
    tokens.lifetimeSeconds = 302;
    const access = [`--address=127.0.0.1:${(await cluster.leader()).httpPort}`, `--token-file=${path('admin-token')}`];
    const words = [program, 'archive', 'run', ...place(), ...access, '--log-interval=1'];
    const archiver = spawn(process.execPath, words, { env: environmentWith(identity()), stdio: ['ignore', 'pipe', 'inherit'] });
    try {
      let log = '';
      archiver.stdout.on('data', (chunk) => (log += String(chunk)));
      await eventually('a verified backup', () => log.includes('backup-verified'));
      writeFileSync(path('token'), (tokens.subjectToken = 'second-token'));
      const before = tokens.issued.length;
      await eventually('a new token', async () => (await client.incr('writes')) > 0 && tokens.issued.length > before);
      await client.set('last', name);
      archiver.kill('SIGTERM');
      expect(await once(archiver, 'exit')).toEqual([0, null]);
    } finally {
      archiver.kill('SIGKILL');
      tokens.lifetimeSeconds = 3600;
    }
    const before = tokens.issued.length;
    expect(await archive(identity(), 'export', ...place(), `--out=${path(name)}`)).toMatchObject({ code: 0 });
    expect((await readSnapshotFile(path(name))).state.keys).toBe(22);
    expect(tokens.issued).toHaveLength(before + 1);
  });

  test('the other kinds of credentials read the archive', async () => {
    for (const login of others())
      expect(await archive(login, 'list', ...place())).toMatchObject({ out: expect.stringMatching(/2\d keys/) });
  });

  test('the bucket and the source of tokens are reached through a proxy, but never the metadata server', async () => {
    const { port } = new URL(emulator.bucket.endpoint);
    const [toBucket, toTokens] = [await startProxy(Number(port)), await startProxy(Number(new URL(tokens.url).port))];
    const direct = others().at(-1)!;
    const throughProxy = await archive({ ...direct, HTTPS_PROXY: toBucket.url, HTTP_PROXY: toBucket.url }, 'list', ...place());
    const named = place().map((word) => word.replace('127.0.0.1', 'localhost'));
    await archive({ ...identity(), HTTPS_PROXY: toTokens.url, NO_PROXY: 'localhost' }, 'list', ...named);
    for (const proxy of [toBucket, toTokens]) proxy.close();
    expect(throughProxy).toMatchObject({ code: 0 });
    expect(new Set(toBucket.hosts)).toEqual(new Set([`127.0.0.1:${port}`]));
    expect(new Set(toTokens.hosts)).toEqual(new Set([new URL(tokens.url).host]));
  });

  test('a read outlasts a busy source of tokens', async () => {
    tokens.failures.push(503, 503, 429, 500);
    expect(await archive(identity(), 'list', ...place())).toMatchObject({ code: 0 });
    expect(tokens.failures).toEqual([]);
  });

  test('an untrusted identity, a wrong key and a missing bucket are errors that say what to check', async () => {
    const missing = await archive(identity(), 'list', ...place(`${emulator.bucket.address}2`));
    expect(missing).toMatchObject({ code: 1, err: expect.stringMatching(/check storage\.(azure\.container|gcs\.bucket)/) });
    expect(await archive(wrongKey(), 'list', ...place())).toMatchObject({
      code: 1,
      err: expect.stringMatching(/check .*credentials/),
    });
    tokens.subjectToken = 'another';
    const untrusted = await archive(identity(), 'list', ...place());
    expect(untrusted).toMatchObject({ code: 1, err: expect.stringMatching(/not trusted.*storage.serviceAccountName/) });
  });
});
