/** Measures the memory of the members while large objects stream in and out, and compares the throughput with SeaweedFS. */
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { statfsSync } from 'node:fs';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { performance } from 'node:perf_hooks';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { AwsClient } from 'aws4fetch';
import { mapConcurrently } from '../../../src/base/semaphore.ts';
import { memoryMibOf } from '../../support/process-usage.ts';
import { table } from '../../support/report.ts';
import { S3_KEYS, S3Client } from '../../support/s3-client.ts';
import { BUCKET, S3_CREDENTIALS, startS3Server } from '../../support/s3-server.ts';
import { withCluster } from './setup.ts';
import type { Measured } from './setup.ts';

const [MIB, GIB] = [2 ** 20, 2 ** 30];
const STREAMED_GIB = Number(process.env['GIB'] || 10);
const BLOCK = randomBytes(MIB);

/** Sends `body`, and passes the response to `receive`. */
async function transfer(
  keys: typeof S3_KEYS,
  url: string,
  size: number | null,
  body: Iterable<Buffer>,
  receive: (bytes: Buffer) => void,
) {
  const method = size === null ? 'GET' : 'PUT';
  const signed = await new AwsClient({ ...keys, service: 's3', region: 'us-east-1' }).sign(url, { method });
  const call = request(url, { method, headers: { ...Object.fromEntries(signed.headers), 'content-length': size ?? 0 } });
  const [[response]] = (await Promise.all([once(call, 'response'), pipeline(Readable.from(body), call)])) as [
    [IncomingMessage],
    unknown,
  ];
  if (response.statusCode !== 200) throw new Error(`${method} ${url}: ${Buffer.concat(await response.toArray()).toString()}`);
  for await (const bytes of response) receive(bytes as Buffer);
  return response.headers.etag;
}

/** Every MiB is different. */
function* contentOf(size: number): Generator<Buffer> {
  for (let at = 0; at < size; at += MIB) yield Buffer.concat([randomBytes(8), BLOCK], Math.min(MIB, size - at));
}

export function measureMemory(): Promise<Measured> {
  return withCluster(async (cluster) => {
    const { bavail, bsize } = statfsSync(cluster.folder);
    if (bavail * bsize < (3 * STREAMED_GIB + 10) * GIB)
      throw new Error(`${cluster.folder} has no room for three copies; set GIB`);
    const peakOf = (pid: number) => Math.round(memoryMibOf(pid, 'VmHWM'));
    const rows: (string | number)[][] = [];
    const record = (what: string): void =>
      console.log(rows[rows.push([what, ...cluster.members.map((member) => peakOf(cluster.processId(member)))]) - 1]);
    const [first, second] = cluster.members.map((member) => new S3Client(member).endpoint);
    await new S3Client(cluster.members[0]!).ask('PUT /long');
    record('At the start');
    const sizes = [0.1, 0.4, 0.5].map((share) => Math.round(share * STREAMED_GIB * 1024) * MIB);
    const [etags, problems]: [(string | undefined)[], string[]] = [[], []];
    const total = (at: number) => (sizes.slice(0, at + 1).reduce((sum, size) => sum + size) / GIB).toFixed(1);
    for (const [at, size] of sizes.entries()) {
      etags.push(await transfer(S3_KEYS, `${first}/long/${at}`, size, contentOf(size), () => undefined));
      record(`After ${total(at)} GiB in`);
    }
    for (const at of sizes.keys()) {
      const md5 = createHash('md5');
      await transfer(S3_KEYS, `${second}/long/${at}`, null, [], (bytes) => md5.update(bytes));
      if (`"${md5.digest('hex')}"` !== etags[at]) problems.push(`object ${at} has changed`);
      record(`After ${total(at)} GiB out`);
    }
    return {
      text: table(['Peak memory so far, in MiB', 'Member that receives', 'Member that returns', 'Third member'], rows),
      problems,
    };
  });
}

const LOADS = [
  { name: '64 MiB, one at a time', size: 64 * MIB, count: 6, running: 1 },
  { name: '4 MiB, 8 at a time', size: 4 * MIB, count: 96, running: 8 },
  { name: '16 KiB, 16 at a time', size: 16 * 1024, count: 1000, running: 16 },
];

/** The better of two rounds. */
async function throughput(keys: typeof S3_KEYS, bucket: string): Promise<readonly string[]> {
  const results: string[] = [];
  for (const { size, count, running } of LOADS) {
    const urls = Array.from({ length: count }, (_, at) => `${bucket}/${size}-${at}`);
    for (const isPut of [true, false]) {
      let seconds = Infinity;
      for (let round = 0; round < 2; round += 1) {
        const startedMs = performance.now();
        await mapConcurrently(urls, running, (url) =>
          transfer(keys, url, isPut ? size : null, isPut ? contentOf(size) : [], () => undefined),
        );
        seconds = Math.min(seconds, (performance.now() - startedMs) / 1000);
      }
      results.push(
        size < MIB ? `${Math.round(count / seconds)} per second` : `${Math.round((count * size) / MIB / seconds)} MiB/s`,
      );
    }
  }
  return results;
}

export async function measureThroughput(): Promise<Measured> {
  const columns: (readonly string[])[] = [];
  for (const members of [3, 1])
    await withCluster(async (cluster) => {
      const client = new S3Client(await cluster.leader());
      await client.ask(`PUT /${BUCKET}`);
      columns.push(await throughput(S3_KEYS, `${client.endpoint}/${BUCKET}`));
    }, members);
  const server = await startS3Server('SeaweedFS', 1024);
  try {
    columns.push(await throughput(S3_CREDENTIALS, `${server.endpoint}/${BUCKET}`));
  } finally {
    await server.stop();
  }
  const names = LOADS.flatMap(({ name }) => [`PUT ${name}`, `GET ${name}`]);
  const rows = names.map((name, at) => [name, ...columns.map((column) => column[at] ?? '')]);
  return { text: table(['', 'Quorate, three members', 'Quorate, one member', 'SeaweedFS, one copy'], rows), problems: [] };
}
