/** Emulators of Azure Blob Storage and Google Cloud Storage on loopback, each with one bucket. Only Azurite checks credentials. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ContainerClient, StorageSharedKeyCredential } from '@azure/storage-blob';
import type { ArchiveStorage } from '../../../src/api/archive-fields.ts';
import type { TlsFiles } from '../../../src/system/tls/files.ts';
import { freePorts } from '../ports.ts';
import { eventually } from '../system.ts';
import { writeTlsFiles } from '../tls.ts';
import { LOOPBACK_ONLY } from './loopback-only.ts';
import { TokenServer } from './token-server.ts';

export const EMULATORS = ['Azurite', 'fake-gcs-server'] as const;
export const AZURE_KEY = btoa('the key of the account in the tests');
const HOST = '127.0.0.1';

export interface EmulatedBucket {
  readonly address: string;
  readonly endpoint: string;
  /** A folder for `--credentials`. */
  readonly credentials: string;
  /** Its files. */
  readonly secret: Readonly<Record<string, string>>;
  /** With the Secret `bucket`. */
  readonly storage: ArchiveStorage;
}

export interface Emulator {
  readonly bucket: EmulatedBucket;
  stop(): Promise<void>;
}

interface Setup {
  readonly words: readonly string[];
  readonly bucket: Omit<EmulatedBucket, 'credentials'>;
  create(): Promise<unknown>;
}

function azurite(port: number, folder: string, tls?: TlsFiles): Setup {
  const endpoint = `${tls ? 'https' : 'http'}://${HOST}:${port}/tester`;
  const secure = tls ? ['--oauth=basic', `--cert=${folder}/tls.crt`, `--key=${folder}/tls.key`] : [];
  const options = { retryOptions: { maxTries: 1 }, ...(tls && { tlsOptions: { ca: tls['ca.crt'] } }) };
  const container = new ContainerClient(`${endpoint}/backups`, new StorageSharedKeyCredential('tester', AZURE_KEY), options);
  return {
    words: [`--blobHost=${HOST}`, `--blobPort=${port}`, '--disableTelemetry', '--silent', ...secure],
    bucket: {
      address: 'azure://tester/backups',
      endpoint,
      secret: { AZURE_STORAGE_KEY: AZURE_KEY },
      storage: { azure: { account: 'tester', container: 'backups', endpoint, credentialsSecret: 'bucket' } },
    },
    create: () => container.create(),
  };
}

function fakeGcs(port: number, tokens: TokenServer): Setup {
  const endpoint = `http://${HOST}:${port}`;
  return {
    words: ['-scheme=http', `-host=${HOST}`, `-port=${port}`, '-backend=memory', '-log-level=error'],
    bucket: {
      address: 'gs://backups',
      endpoint,
      secret: { 'credentials.json': tokens.serviceAccountKey },
      storage: { gcs: { bucket: 'backups', endpoint, credentialsSecret: 'bucket' } },
    },
    create: () => fetch(`${endpoint}/storage/v1/b`, { method: 'POST', body: JSON.stringify({ name: 'backups' }) }),
  };
}

/** @param tls Azurite accepts tokens only with it */
export async function startEmulator(name: (typeof EMULATORS)[number], tls?: TlsFiles): Promise<Emulator> {
  const program = execFileSync('test/support/buckets/emulators.sh', [name], { encoding: 'utf8' }).trim();
  const folder = mkdtempSync(join(tmpdir(), 'quorate-bucket-'));
  const [[port = 0], tokens] = await Promise.all([freePorts(1), new TokenServer().listen()]);
  const setup = name === 'Azurite' ? azurite(port, folder, tls) : fakeGcs(port, tokens);
  if (tls) writeTlsFiles(folder, tls);
  const credentials = join(folder, 'credentials');
  mkdirSync(credentials);
  for (const [file, text] of Object.entries(setup.bucket.secret)) writeFileSync(join(credentials, file), text);
  const env = { PATH: process.env['PATH'], HOME: folder, AZURITE_ACCOUNTS: `tester:${AZURE_KEY}`, NODE_OPTIONS: LOOPBACK_ONLY };
  const child = spawn(program, setup.words, { cwd: folder, env, stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(child, 'exit');
  const stop = async (): Promise<void> => {
    tokens.close();
    child.kill('SIGKILL');
    await exited;
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  try {
    await eventually(`${name} has a bucket`, async () => {
      if (child.exitCode !== null) throw new Error(`${name} exited with ${child.exitCode}`);
      return (await setup.create().catch(() => null)) !== null;
    });
  } catch (error) {
    await stop();
    throw error;
  }
  return { bucket: { ...setup.bucket, credentials }, stop };
}
