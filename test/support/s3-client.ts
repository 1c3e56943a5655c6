/** A client for the S3 API of a local member. An independent library signs its requests. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { AwsClient } from 'aws4fetch';
import { passwordHash } from '../../src/api/users/users-file.ts';
import { PASSWORD } from './local-cluster.ts';
import { errnoOf } from '../../src/replication/log/errno.ts';
import type { LocalMember } from './local-cluster.ts';

export const S3_KEYS = { accessKeyId: 'default', secretAccessKey: passwordHash(PASSWORD) };

export interface S3Response {
  readonly status: number;
  readonly headers: Headers;
  readonly bytes: Buffer;
  /** The texts of all XML elements with this name. */
  all(name: string): string[];
  /** The code of the error, or else the status. */
  readonly outcome: string | number;
}

export class S3Client {
  readonly signer: AwsClient;
  readonly endpoint: string;

  constructor({ s3Port }: Pick<LocalMember, 's3Port'>, keys = S3_KEYS, host = '127.0.0.1') {
    this.signer = new AwsClient({ ...keys, service: 's3', region: 'us-east-1', retries: 0 });
    this.endpoint = `http://${host}:${s3Port}`;
  }

  /** @param line the method and the path, such as `GET /bucket/key` */
  async ask(line: string, body: Buffer | string | null = null, headers: Record<string, string> = {}): Promise<S3Response> {
    const [method = '', path = ''] = line.split(' ');
    // The library would ignore a clock that a test has set.
    const datetime = new Date(Date.now()).toISOString().replaceAll(/[:-]|\.\d+/g, '');
    return responseOf(await this.signer.fetch(this.endpoint + path, { method, body, headers, aws: { datetime } }));
  }
}

export async function responseOf(response: Response): Promise<S3Response> {
  const bytes = Buffer.from(await response.arrayBuffer());
  const all = (name: string) =>
    [...bytes.toString().matchAll(new RegExp(`<${name}>(.*?)</${name}>`, 'g'))].map(([, text = '']) => text);
  const { status, headers } = response;
  return { status, headers, bytes, all, outcome: status < 400 ? status : (all('Code')[0] ?? status) };
}

/** The paths of the complete chunk files of a member. */
export function chunkFiles({ folder }: LocalMember): string[] {
  return filesIn(join(folder, 'chunks')).filter((path) => /[0-9a-f]{32}\.\d+$/.test(path));
}

/** A running member may remove a subfolder after it was listed. */
function filesIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    try {
      return entry.isDirectory() ? filesIn(path) : [path];
    } catch (error) {
      if (errnoOf(error) === 'ENOENT') return [];
      throw error;
    }
  });
}
