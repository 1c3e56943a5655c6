/** Someone who has only a presigned URL must not be able to harm the other clients of a member (rule S19). */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { STREAMING_CONNECTIONS_MAX } from '../../../src/system/streaming-server.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { responseOf, S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';

let cluster: LocalCluster;
let s3: S3Client;
const sockets: Socket[] = [];

async function presigned(method: string, headers: string): Promise<string> {
  const url = new URL((await s3.signer.sign(`${s3.endpoint}/files/a`, { method, aws: { signQuery: true } })).url);
  return `${method} ${url.pathname}${url.search} HTTP/1.1\r\nhost: ${url.host}\r\n${headers}\r\n`;
}

function send(request: string): Socket {
  const socket = connect(cluster.members[0]!.s3Port, '127.0.0.1').on('error', () => undefined);
  sockets.push(socket);
  socket.write(request);
  return socket;
}

const replyOn = (socket: Socket): Promise<string> =>
  new Promise((resolve) => socket.once('data', (bytes) => resolve(String(bytes))).once('close', () => resolve('closed')));

beforeAll(async () => {
  const limits = { slowClientGraceMs: 600_000 };
  cluster = await LocalCluster.create({ program: buildProgram(), members: 1, interfaces: ['s3'], limits });
  s3 = new S3Client(cluster.members[0]!);
  await s3.ask('PUT /files', null, { connection: 'close' });
});

afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

afterAll(() => cluster.stop());

test('the signature of a presigned URL is not valid in a header, where it would outlive the URL and escape its limits', async () => {
  await s3.ask('PUT /files/secret', 'content', { connection: 'close' });
  const date = new Date(Date.now() - 600_000);
  const aws = { signQuery: true, datetime: date.toISOString().replace(/[-:]|\.\d+/g, '') };
  const { url } = await s3.signer.sign(`${s3.endpoint}/files/secret?X-Amz-Expires=1`, { aws });
  const query = new URL(url).searchParams;
  const fields = ['Credential', 'SignedHeaders', 'Signature'].map((name) => `${name}=${query.get(`X-Amz-${name}`)}`);
  const headers = {
    authorization: `AWS4-HMAC-SHA256 ${fields.join(',')}`,
    date: date.toUTCString(),
    'x-amz-content-sha256': 'UNSIGNED-PAYLOAD',
    connection: 'close',
  };
  expect((await responseOf(await fetch(url, { headers }))).outcome).toBe('InvalidArgument');
});

test('connections with presigned URLs make room for new ones', async () => {
  const request = await presigned('HEAD', '');
  for (let count = 0; count < STREAMING_CONNECTIONS_MAX; count += 1) await replyOn(send(request));
  expect(await replyOn(send('GET / HTTP/1.1\r\n\r\n'))).toMatch(/^HTTP\/1.1 403/);
});

test('presigned requests that wait for a slot are limited, even if their clients have disconnected', async () => {
  const request = await presigned('PUT', 'content-length: 9\r\nexpect: 100-continue\r\n');
  for (let count = 0; count < 64; count += 1) await replyOn(send(request));
  for (let count = 0; count < STREAMING_CONNECTIONS_MAX; count += 1) await once(send(request).end().resume(), 'close');
  let reply = '';
  void replyOn(send(request)).then((text) => (reply = text));
  await eventually('the request is rejected', () => reply.startsWith('HTTP/1.1 503'), 10_000);
});
