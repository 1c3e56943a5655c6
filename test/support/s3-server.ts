/** Real S3 servers on loopback, each with one bucket. Both check signatures. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AwsClient } from 'aws4fetch';
import { freePorts } from './ports.ts';
import { eventually } from './system.ts';

export const S3_SERVERS = ['SeaweedFS', 'rclone'] as const;
export const BUCKET = 'backups';
export const S3_CREDENTIALS = { accessKeyId: 'tester', secretAccessKey: 'a-secret/of+the-tests' };
export const S3_ENVIRONMENT = {
  AWS_ACCESS_KEY_ID: S3_CREDENTIALS.accessKeyId,
  AWS_SECRET_ACCESS_KEY: S3_CREDENTIALS.secretAccessKey,
};

export interface S3Server {
  readonly endpoint: string;
  stop(): Promise<void>;
}

export async function startS3Server(name: (typeof S3_SERVERS)[number], volumeMib = 64): Promise<S3Server> {
  const host = '127.0.0.1';
  const programs = execFileSync('test/support/s3-servers.sh', { encoding: 'utf8' }).trim();
  const folder = mkdtempSync(join(tmpdir(), 'quorate-s3-'));
  const ports = await freePorts(8);
  const portFlags = ['s3', 'master', 'volume', 'filer'].flatMap((part, at) => [
    `-${part}.port=${ports[2 * at]}`,
    `-${part}.port.grpc=${ports[2 * at + 1]}`,
  ]);
  const [program = '', ...words] =
    name === 'rclone'
      ? ['rclone', 'serve', 's3', folder, `--addr=${host}:${ports[0]}`, `--auth-key=${Object.values(S3_CREDENTIALS).join(',')}`]
      : [
          'weed',
          'server',
          '-s3',
          `-dir=${folder}`,
          `-ip=${host}`,
          '-master.telemetry=false',
          `-master.volumeSizeLimitMB=${volumeMib}`,
          '-volume.max=32',
          '-s3.port.iceberg=0',
          '-s3.port.lance=0',
          ...portFlags,
        ];
  const child = spawn(join(programs, program), words, {
    cwd: folder,
    env: { ...S3_ENVIRONMENT, HOME: folder },
    stdio: 'ignore',
    detached: true,
  });
  const exited = once(child, 'exit');
  const stop = async (): Promise<void> => {
    // The programs from PyPI may be scripts that start the server.
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, 'SIGKILL');
    await exited;
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  };
  const endpoint = `http://${host}:${ports[0]}`;
  const client = new AwsClient({ ...S3_CREDENTIALS, service: 's3', region: 'us-east-1', retries: 0 });
  const put = (path: string, body: string | null) =>
    client.fetch(`${endpoint}/${path}`, { method: 'PUT', body }).catch(() => null);
  try {
    await eventually(`${name} stores objects`, async () => {
      if (child.exitCode !== null) throw new Error(`${name} exited with ${child.exitCode}`);
      await put(BUCKET, null);
      return (await put(`${BUCKET}/probe`, 'ready'))?.ok === true;
    });
  } catch (error) {
    await stop();
    throw error;
  }
  return { endpoint, stop };
}
