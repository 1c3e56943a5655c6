/** The cluster and the environment that all parts of `make suite NAME=s3` use. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { LocalCluster } from '../../support/local-cluster.ts';
import { PROGRAM } from '../../support/runner.ts';
import { S3_KEYS } from '../../support/s3-client.ts';

/** Where tools.sh and test/support/s3-servers.sh install their programs. */
export const tools = resolve('node_modules/.cache/s3-tools/bin');
const servers = resolve('node_modules/.cache/s3-servers/bin');

export interface Measured {
  readonly text: string;
  readonly problems: readonly string[];
}

export const AWS_ENVIRONMENT = {
  AWS_ACCESS_KEY_ID: S3_KEYS.accessKeyId,
  AWS_SECRET_ACCESS_KEY: S3_KEYS.secretAccessKey,
  AWS_DEFAULT_REGION: 'us-east-1',
};

export async function withCluster<Value>(use: (cluster: LocalCluster) => Promise<Value>, members = 3): Promise<Value> {
  const limits = { segmentBytes: 16 * 1024 * 1024, garbageGraceMs: 10_000 };
  const cluster = await LocalCluster.create({ program: PROGRAM, members, interfaces: ['s3'], memoryLimit: '512Mi', limits });
  try {
    return await use(cluster);
  } finally {
    await cluster.stop();
  }
}

/** The program inherits no settings from this machine, such as proxies or other credentials. */
export async function run(words: readonly string[], environment: Readonly<Record<string, string>> = {}, cwd = '.') {
  const [command = '', ...rest] = words;
  const child = spawn(command, rest, {
    env: {
      PATH: `${tools}:${servers}:${process.env['PATH']}`,
      LANG: 'C.UTF-8',
      TMPDIR: process.env['TMPDIR'],
      ...AWS_ENVIRONMENT,
      ...environment,
    },
    cwd,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (bytes: Buffer) => (output += bytes.toString()));
  const [code] = (await once(child, 'close')) as [number | null];
  return { code, output };
}
