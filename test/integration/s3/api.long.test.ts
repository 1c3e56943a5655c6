/** The S3 API on three members. Each test writes through one member and reads through another. */
import { createHash, createHmac, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { get } from 'node:https';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { crc32 } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { passwordHash } from '../../../src/api/users/users-file.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { RespClient } from '../../support/resp-client.ts';
import { responseOf, S3_KEYS, S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';

const MIB = 1024 * 1024;
const md5 = (bytes: Buffer | string) => createHash('md5').update(bytes).digest('hex');
const crcOf = (bytes: Buffer) => Buffer.from(crc32(bytes).toString(16).padStart(8, '0'), 'hex').toString('base64');
const tls = newTlsFiles({ clients: 'AcceptBoth', members: 'Require', http: 'AcceptBoth' });

let cluster: LocalCluster;
let writer: S3Client;
let reader: S3Client;

beforeAll(async () => {
  const users = 'user app on >secret %R~s3://files/shared/* ~s3://files/app/* +@all\nuser cache on >secret ~* +get';
  cluster = await LocalCluster.create({ program: buildProgram(), interfaces: ['s3'], users, tls });
  [writer, reader] = [new S3Client(cluster.members[0]!), new S3Client(cluster.members[1]!)];
  expect((await writer.ask('PUT /files')).outcome).toBe(200);
});

afterAll(() => cluster.stop());

test.each([0, 1024, 1025, 65_536, 65_537, 256 * 1024, 4 * MIB + 1])(
  'an object of %i bytes is returned with its metadata',
  async (size) => {
    const content = randomBytes(size);
    const headers = { 'content-type': 'image/png', 'x-amz-meta-colour': 'red' };
    expect((await writer.ask(`PUT /files/a%20%2B%C3%A4/${size}`, content, headers)).headers.get('etag')).toBe(
      `"${md5(content)}"`,
    );
    const read = await reader.ask(`GET /files/a%20%2B%C3%A4/${size}`);
    expect(md5(read.bytes)).toBe(md5(content));
    expect(Object.fromEntries(read.headers)).toMatchObject(headers);
  },
);

test('metadata of up to 2 KiB is stored, however many headers it has', async () => {
  const headers = Object.fromEntries(Array.from({ length: 300 }, (_, at) => [`x-amz-meta-${at}`, 'v']));
  expect((await writer.ask('PUT /files/described', 'x', headers)).outcome).toBe(200);
  expect((await writer.ask('PUT /files/described', 'x', { 'x-amz-meta-a': 'v'.repeat(2048) })).outcome).toBe('MetadataTooLarge');
  expect(Object.fromEntries((await reader.ask('HEAD /files/described')).headers)).toMatchObject(headers);
});

test('a multipart upload joins its parts, and ranges may span parts, chunks and blocks', async () => {
  const parts = [randomBytes(5 * MIB), randomBytes(300_000)];
  const whole = Buffer.concat(parts);
  const kind = { 'x-amz-checksum-algorithm': 'CRC32', 'x-amz-checksum-type': 'FULL_OBJECT' };
  const upload = `/files/joined?uploadId=${(await writer.ask('POST /files/joined?uploads', null, kind)).all('UploadId').join()}`;
  for (const [at, part] of parts.entries()) await (at === 0 ? writer : reader).ask(`PUT ${upload}&partNumber=${at + 1}`, part);
  expect((await reader.ask(`GET ${upload}`)).all('Size')).toEqual(['5242880', '300000']);
  const complete = (etags: readonly string[]) => {
    const listed = etags.map((etag, at) => `<Part><PartNumber>${at + 1}</PartNumber><ETag>"${etag}"</ETag></Part>`);
    return writer.ask(`POST ${upload}`, `<CompleteMultipartUpload>${listed.join('')}</CompleteMultipartUpload>`);
  };
  expect((await complete([md5('other')])).outcome).toBe('InvalidPart');
  // The second call is the retry of a client that has lost the first response.
  for (const _ of [1, 2]) expect((await complete(parts.map(md5))).all('ChecksumCRC32')).toEqual([crcOf(whole)]);
  for (const [start, end] of [
    [0, 1],
    [262_143, 262_145],
    [4 * MIB - 1, 5 * MIB + 2],
    [5 * MIB, whole.length],
  ] as const) {
    const read = await reader.ask('GET /files/joined', null, { range: `bytes=${start}-${end - 1}` });
    expect([read.status, md5(read.bytes)]).toEqual([206, md5(whole.subarray(start, end))]);
  }
  expect((await reader.ask('GET /files/joined', null, { range: `bytes=${whole.length}-` })).outcome).toBe('InvalidRange');
  await writer.ask('PUT /files/copy', null, { 'x-amz-copy-source': '/files/joined' });
  await writer.ask('DELETE /files/joined');
  expect((await reader.ask('GET /files/joined')).outcome).toBe('NoSuchKey');
  expect(md5((await reader.ask('GET /files/copy')).bytes)).toBe(md5(whole));
});

test('of concurrent conditional writes on all members, exactly one succeeds', async () => {
  const race = async (condition: Record<string, string>) => {
    const contents = Array.from({ length: 9 }, (_, at) => randomBytes(at % 2 === 0 ? 70_000 : 2000));
    const clients = contents.map((_, at) => new S3Client(cluster.members[at % 3]!));
    const answers = await Promise.all(clients.map((client, at) => client.ask('PUT /files/lock', contents[at], condition)));
    expect(answers.map(({ status }) => status).sort()).toEqual([200, ...Array<number>(8).fill(412)]);
    const winner = contents[answers.findIndex(({ status }) => status === 200)]!;
    expect((await reader.ask('GET /files/lock')).bytes).toEqual(winner);
    return md5(winner);
  };
  const etag = await race({ 'if-match': await race({ 'if-none-match': '*' }) });
  expect((await reader.ask('GET /files/lock', null, { 'if-none-match': `"${etag}"` })).outcome).toBe(304);
});

test('status 412 names the condition that has failed', async () => {
  await writer.ask('PUT /files/taken', 'first');
  const uploadId = (await writer.ask('POST /files/taken?uploads')).all('UploadId').join();
  await writer.ask(`PUT /files/taken?uploadId=${uploadId}&partNumber=1`, 'part');
  const parts = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${md5('part')}</ETag></Part></CompleteMultipartUpload>`;
  const [past, future] = [new Date(0).toUTCString(), new Date(2 ** 42).toUTCString()];
  const copy = { 'x-amz-copy-source': '/files/taken', 'x-amz-metadata-directive': 'REPLACE' };
  for (const [line, body, condition, value, more] of [
    ['PUT /files/taken', 'inline', 'If-None-Match', '*'],
    ['PUT /files/taken', randomBytes(MIB), 'If-None-Match', '*'],
    [`POST /files/taken?uploadId=${uploadId}`, parts, 'If-None-Match', '*'],
    ['PUT /files/taken', null, 'If-None-Match', '*', copy],
    ['PUT /files/taken', 'inline', 'If-Match', '"other"'],
    ['DELETE /files/taken', null, 'If-Match', '"other"'],
    ['GET /files/taken', null, 'If-Match', '"other"'],
    ['GET /files/taken', null, 'If-Unmodified-Since', past],
    ['PUT /files/taken', null, 'x-amz-copy-source-If-Match', '"other"', copy],
    ['PUT /files/taken', null, 'x-amz-copy-source-If-None-Match', md5('first'), copy],
    ['PUT /files/taken', null, 'x-amz-copy-source-If-Modified-Since', future, copy],
    ['PUT /files/taken', null, 'x-amz-copy-source-If-Unmodified-Since', past, copy],
  ] as const) {
    const answer = await writer.ask(line, body, { ...more, [condition]: value });
    expect({ line, status: answer.status, named: answer.all('Condition') }).toEqual({ line, status: 412, named: [condition] });
  }
  await writer.ask(`DELETE /files/taken?uploadId=${uploadId}`);
  await writer.ask('DELETE /files/taken');
});

test('listings are paged, and a bucket can only be deleted when it is empty', async () => {
  const keys = ['a', 'b/1', 'b/2', 'c&d'];
  await writer.ask('PUT /listed');
  for (const key of keys) await writer.ask(`PUT /listed/${encodeURIComponent(key)}`, key);
  const first = await reader.ask('GET /listed?list-type=2&delimiter=/&max-keys=2');
  expect([first.all('Key'), first.all('Prefix')]).toEqual([['a'], ['', 'b/']]);
  const second = await reader.ask(
    `GET /listed?list-type=2&delimiter=/&continuation-token=${first.all('NextContinuationToken').join()}`,
  );
  expect([second.all('Key'), second.all('IsTruncated')]).toEqual([['c&amp;d'], ['false']]);
  expect((await writer.ask('DELETE /listed')).outcome).toBe('BucketNotEmpty');
  await writer.ask('POST /listed/unfinished?uploads');
  const listed = keys.map((key) => `<Object><Key>${key.replace('&', '&amp;')}</Key></Object>`);
  expect((await writer.ask('POST /listed?delete', `<Delete>${listed.join('')}</Delete>`)).all('Deleted')).toHaveLength(4);
  expect((await writer.ask('DELETE /listed')).outcome).toBe(204);
  expect((await reader.ask('GET /listed')).outcome).toBe('NoSuchBucket');
});

test('a body that does not match its checksum or its trailer stores nothing', async () => {
  const content = randomBytes(5000);
  const chunked = (crc: string) =>
    Buffer.concat([Buffer.from('1388\r\n'), content, Buffer.from(`\r\n0\r\nx-amz-checksum-crc32:${crc}\r\n\r\n`)]);
  const streaming = {
    'x-amz-content-sha256': 'STREAMING-UNSIGNED-PAYLOAD-TRAILER',
    'x-amz-decoded-content-length': '5000',
    'x-amz-trailer': 'x-amz-checksum-crc32',
  };
  expect((await writer.ask('PUT /files/sum', chunked('AAAAAA=='), streaming)).outcome).toBe('BadDigest');
  expect((await writer.ask('PUT /files/sum', content, { 'x-amz-content-sha256': '0'.repeat(64) })).outcome).toBe(
    'XAmzContentSHA256Mismatch',
  );
  expect((await reader.ask('GET /files/sum')).outcome).toBe('NoSuchKey');
  expect((await writer.ask('PUT /files/sum', chunked(crcOf(content)), streaming)).outcome).toBe(200);
  expect((await reader.ask('GET /files/sum')).bytes).toEqual(content);
});

test('unsupported features are rejected and change nothing', async () => {
  await writer.ask('PUT /files/kept', 'kept');
  for (const line of ['PUT /files/kept?acl', 'DELETE /files/kept?someNewFeature', 'PUT /files?website'])
    expect((await writer.ask(line, '<a/>')).outcome).toBe('NotImplemented');
  expect((await writer.ask('PUT /files/kept', 'x', { 'x-amz-server-side-encryption': 'AES256' })).outcome).toBe('NotImplemented');
  expect((await reader.ask('GET /files/kept')).bytes.toString()).toBe('kept');
});

test('an upload may have any storage class that listings show for readable objects', async () => {
  const upload = async (name: string) => (await writer.ask('PUT /files/classy', 'x', { 'x-amz-storage-class': name })).outcome;
  expect([await upload('GLACIER'), await upload('REDUCED_REDUNDANCY')]).toEqual(['InvalidStorageClass', 200]);
  expect((await reader.ask('GET /files?prefix=classy')).all('StorageClass')).toEqual(['STANDARD']);
});

test('users can only do what their rules allow (S19)', async () => {
  const clientOf = (accessKeyId: string, password = 'secret') =>
    new S3Client(cluster.members[2]!, { accessKeyId, secretAccessKey: passwordHash(password) });
  for (const key of ['shared/a', 'private']) await writer.ask(`PUT /files/${key}`, 'text');
  const app = clientOf('app');
  const allowed = ['PUT /files/app/a', 'GET /files/shared/a', 'GET /files?prefix=app/', 'DELETE /files/app/a'];
  const denied = [
    'PUT /files/shared/a',
    'DELETE /files/shared/a',
    'GET /files/private',
    'GET /files',
    'PUT /other',
    'DELETE /files',
  ];
  for (const line of allowed) expect([line, (await app.ask(line)).status < 300]).toEqual([line, true]);
  for (const line of denied) expect([line, (await app.ask(line)).outcome]).toEqual([line, 'AccessDenied']);
  expect((await app.ask('PUT /files/app/b', null, { 'x-amz-copy-source': 'files/private' })).outcome).toBe('AccessDenied');
  expect((await app.ask('POST /files?delete', '<Delete><Object><Key>private</Key></Object></Delete>')).all('Code')).toEqual([
    'AccessDenied',
  ]);
  expect((await clientOf('cache').ask('PUT /files/private')).outcome).toBe('AccessDenied');
  expect((await clientOf('app', 'guess').ask('GET /files/shared/a')).outcome).toBe('SignatureDoesNotMatch');
  expect((await clientOf('nobody').ask('GET /')).outcome).toBe('InvalidAccessKeyId');
  expect((await responseOf(await fetch(`${reader.endpoint}/files/private`))).outcome).toBe('AccessDenied');
});

test('ACL LIST does not reveal secret keys', async () => {
  const client = await RespClient.connect({ host: '127.0.0.1', port: cluster.members[0]!.clientPort, password: PASSWORD });
  const shown = JSON.stringify(await client.ask('ACL', 'LIST'), (_, value: { type?: string; data?: number[] } | null) =>
    value?.type === 'Buffer' ? Buffer.from(value.data!).toString() : value,
  );
  client.close();
  expect(shown).toContain('user default on #');
  expect(shown).not.toContain(S3_KEYS.secretAccessKey);
});

test('a presigned URL allows only its own request, also over TLS', async () => {
  await writer.ask('PUT /files/signed', 'signed');
  const { url } = await reader.signer.sign(`${reader.endpoint}/files/signed?X-Amz-Expires=600`, { aws: { signQuery: true } });
  const [response] = (await once(get(url.replace('http', 'https'), { ca: tls['ca.crt'], agent: false }), 'response')) as [
    IncomingMessage,
  ];
  expect(Buffer.concat(await response.toArray()).toString()).toBe('signed');
  expect((await responseOf(await fetch(url, { method: 'DELETE' }))).outcome).toBe('SignatureDoesNotMatch');
  expect((await responseOf(await fetch(url, { headers: { 'x-amz-copy-source': 'a/b' } }))).outcome).toBe('AccessDenied');
});

test('headers in the query of a presigned URL take effect', async () => {
  const put = async (query: string, body = ''): Promise<string | number> => {
    const { url } = await writer.signer.sign(`${writer.endpoint}/files/moved?${query}`, {
      method: 'PUT',
      aws: { signQuery: true },
    });
    return (await responseOf(await fetch(url, { method: 'PUT', body }))).outcome;
  };
  await put('x-amz-checksum-crc32=AAAAAA%3D%3D&x-amz-sdk-checksum-algorithm=CRC32', 'kept');
  await put('x-amz-copy-source=files%2Fmoved&x-amz-metadata-directive=REPLACE');
  expect(await put('x-amz-checksum-crc32=AAAAAQ%3D%3D', 'other')).toBe('BadDigest');
  const { url } = await writer.signer.sign(`${writer.endpoint}/files/moved`, { aws: { signQuery: true } });
  expect(await (await fetch(url)).text()).toBe('kept');
});

test('a copy can get another checksum, and never has a composite one', async () => {
  const content = randomBytes(5000);
  const created = await writer.ask('POST /files/parts?uploads', null, { 'x-amz-checksum-algorithm': 'CRC32' });
  const upload = `/files/parts?uploadId=${created.all('UploadId').join()}`;
  await writer.ask(`PUT ${upload}&partNumber=1`, content);
  const part = `<Part><PartNumber>1</PartNumber><ETag>${md5(content)}</ETag></Part>`;
  const completed = await writer.ask(`POST ${upload}`, `<CompleteMultipartUpload>${part}</CompleteMultipartUpload>`);
  expect(completed.all('ChecksumType')).toEqual(['COMPOSITE']);
  const copy = async (headers: Record<string, string>, name: string) => {
    await writer.ask('PUT /files/summed', null, { 'x-amz-copy-source': 'files/parts', ...headers });
    return (await reader.ask('HEAD /files/summed', null, { 'x-amz-checksum-mode': 'ENABLED' })).headers.get(name);
  };
  expect(await copy({}, 'x-amz-checksum-crc32')).toBe(crcOf(content));
  expect(await copy({ 'x-amz-checksum-algorithm': 'SHA256' }, 'x-amz-checksum-sha256')).toBe(
    createHash('sha256').update(content).digest('base64'),
  );
});

async function postForm(key: string, content: Buffer, keys = S3_KEYS): Promise<string | number> {
  const conditions = [{ bucket: 'files' }, ['starts-with', '$key', 'forms/'], ['content-length-range', 0, 4 * MIB + 1]];
  const policy = Buffer.from(JSON.stringify({ expiration: '2999-01-01T00:00:00Z', conditions })).toString('base64');
  const signature = createHmac('sha1', keys.secretAccessKey).update(policy).digest('base64');
  const body = new FormData();
  for (const [name, value] of Object.entries({ key, policy, signature, AWSAccessKeyId: keys.accessKeyId })) body.set(name, value);
  body.set('file', new Blob([Buffer.from(content)]));
  // Makes the file much shorter than the rest of the body.
  body.set('ignored', 'x'.repeat(300_000));
  return (await responseOf(await fetch(`${writer.endpoint}/files`, { method: 'POST', body }))).outcome;
}

test.each([0, 5000, 4 * MIB, 4 * MIB + 1])('an HTML form uploads a file of %i bytes', async (size) => {
  const content = randomBytes(size);
  expect(await postForm(`forms/${size}`, content)).toBe(204);
  const read = await reader.ask(`GET /files/forms/${size}`);
  expect([read.status, md5(read.bytes)]).toEqual([200, md5(content)]);
});

test('a form can only upload what its policy and its signer allow (S19)', async () => {
  const content = Buffer.from('text');
  expect(await postForm('forms/a', Buffer.alloc(4 * MIB + 2))).toBe('EntityTooLarge');
  expect(await postForm('other', content)).toBe('AccessDenied');
  expect(await postForm('forms/a', content, { ...S3_KEYS, secretAccessKey: 'guess' })).toBe('SignatureDoesNotMatch');
  expect(await postForm('forms/a', content, { accessKeyId: 'app', secretAccessKey: passwordHash('secret') })).toBe(
    'AccessDenied',
  );
  expect((await reader.ask('GET /files/forms/a')).outcome).toBe('NoSuchKey');
});

test('a bucket keeps its tags and CORS rules, and only matching origins pass a preflight request', async () => {
  const preflight = async (origin: string) => {
    const headers = { origin, 'access-control-request-method': 'PUT' };
    const response = await responseOf(await fetch(`${writer.endpoint}/files/a`, { method: 'OPTIONS', headers }));
    return [response.outcome, response.headers.get('access-control-allow-origin')];
  };
  const rule = '<AllowedOrigin>https://*.example.com</AllowedOrigin><AllowedMethod>PUT</AllowedMethod>';
  await writer.ask('PUT /files?cors', `<CORSConfiguration><CORSRule>${rule}</CORSRule></CORSConfiguration>`);
  await writer.ask('PUT /files?tagging', '<Tagging><TagSet><Tag><Key>team</Key><Value>shop</Value></Tag></TagSet></Tagging>');
  expect(await preflight('https://a.example.com')).toEqual([200, 'https://a.example.com']);
  expect(await preflight('https://a.example.com.evil')).toEqual(['AccessForbidden', null]);
  await writer.ask('DELETE /files?cors');
  expect(await preflight('https://a.example.com')).toEqual(['AccessForbidden', null]);
  expect((await reader.ask('GET /files?tagging')).all('Value')).toEqual(['shop']);
});

test('a client that trickles its upload is disconnected', async () => {
  const limits = { slowClientGraceMs: 300 };
  const single = await LocalCluster.create({
    program: buildProgram(),
    members: 1,
    interfaces: ['s3'],
    hasPassword: false,
    limits,
  });
  const socket = connect(single.members[0]!.s3Port, '127.0.0.1').on('error', () => undefined);
  socket.resume().write('PUT /files HTTP/1.1\r\ncontent-length: 999999\r\n\r\n');
  const trickle = setInterval(() => socket.write('x'), 20);
  try {
    await eventually('the member closes the connection', () => socket.destroyed, 30_000);
    expect(socket.bytesRead).toBe(0);
  } finally {
    clearInterval(trickle);
    await single.stop();
  }
});

test('clients that disconnect, pipeline or send garbage do not affect the members', async () => {
  const { s3Port, chunkPort } = cluster.members[0]!;
  const { url } = await writer.signer.sign(`${writer.endpoint}/files/cut`, { method: 'PUT', aws: { signQuery: true } });
  const cut = `PUT ${url.slice(writer.endpoint.length)} HTTP/1.1\r\nhost: 127.0.0.1:${s3Port}\r\ncontent-length: 9999\r\n\r\nabc`;
  for (const port of [s3Port, chunkPort])
    for (const text of [cut, 'GET /%ff HTTP/1.1\r\n\r\n'.repeat(5000), '\0\0\0garbage']) {
      const socket = connect(port, '127.0.0.1').on('error', () => undefined);
      await new Promise((resolve) => socket.end(text).resume().on('close', resolve));
    }
  expect((await writer.ask('GET /files/cut')).outcome).toBe('NoSuchKey');
});
