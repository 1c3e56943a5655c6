/** Writes data through the interfaces of a member, and reads all of it back in a form that can be stored and compared. */
import { createHash } from 'node:crypto';
import { assert } from '../../src/base/assert.ts';
import { PASSWORD } from '../support/local-cluster.ts';
import type { LocalMember } from '../support/local-cluster.ts';
import { describeReply, RespClient } from '../support/resp-client.ts';
import type { RespReply } from '../support/resp-client.ts';
import { S3Client } from '../support/s3-client.ts';
import { allCommands, level2Commands, LOADED_SHA } from './redis-data.ts';
import type { Words } from './redis-data.ts';

/** Each key, object and so on, by name. Long values are replaced by their digest. */
export type Contents = Record<string, string>;

/** Keys that `readRedis` leaves out, because their writes may or may not have happened. */
export const UNCERTAIN = 'uncertain:';

const READS: Readonly<Record<string, Words>> = {
  string: ['GET'],
  list: ['LRANGE', 0, -1],
  set: ['SMEMBERS'],
  hash: ['HGETALL'],
  zset: ['ZRANGE', 0, -1, 'WITHSCORES'],
  stream: ['XRANGE', '-', '+'],
  'ReJSON-RL': ['JSON.GET'],
};

export function connectTo({ clientPort }: LocalMember): Promise<RespClient> {
  return RespClient.connect({
    host: '127.0.0.1',
    port: clientPort,
    password: PASSWORD,
    connectTimeoutMs: 60_000,
    commandTimeoutMs: 60_000,
  });
}

/** @throws if a command fails */
export async function writeRedis(member: LocalMember, commands: Iterable<Words>): Promise<void> {
  const client = await connectTo(member);
  try {
    for (const words of commands) await client.ask(...words);
  } finally {
    client.close();
  }
}

export function itemsOf(reply: RespReply | undefined): readonly RespReply[] {
  return reply?.type === 'array' ? reply.items : [];
}

export function textOf(reply: RespReply | undefined): string {
  if (reply === undefined) return '';
  if (reply.type === 'array') return `[${reply.items.map(textOf).join(',')}]`;
  return reply.type === 'bulk' ? reply.bytes.toString('latin1') : describeReply(reply);
}

export function shortened(text: string): string {
  return text.length <= 400 ? text : `${text.length} bytes, ${createHash('sha256').update(text).digest('hex')}`;
}

export async function readRedis(member: LocalMember, databases: readonly number[] = [0]): Promise<Contents> {
  const client = await connectTo(member);
  const contents: Contents = {};
  try {
    for (const database of databases) {
      await client.ask('SELECT', database);
      const names = itemsOf(await client.ask('KEYS', '*')).map(textOf);
      const read = async (name: string): Promise<void> => {
        contents[`redis ${database} ${shortened(name)}`] = shortened(await readKey(client, Buffer.from(name, 'latin1')));
      };
      await Promise.all(names.filter((name) => !name.startsWith(UNCERTAIN)).map(read));
    }
    return contents;
  } finally {
    client.close();
  }
}

async function readKey(client: RespClient, key: Buffer): Promise<string> {
  const type = textOf(await client.ask('TYPE', key));
  const [command = '', ...rest] = READS[type] ?? [];
  const value = await client.ask(command, key, ...rest);
  const items = itemsOf(value).map(textOf);
  const parts = [type, textOf(await client.ask('PEXPIRETIME', key))];
  if (type === 'set') parts.push(...items.toSorted());
  else if (type === 'hash')
    parts.push(...items.flatMap((field, at) => (at % 2 === 0 ? `${field}=${items[at + 1]}` : [])).toSorted());
  else parts.push(textOf(value));
  if (type === 'hash')
    parts.push(
      ...(await fieldDeadlines(
        client,
        key,
        items.filter((_, at) => at % 2 === 0),
      )),
    );
  if (type === 'stream') {
    // Without idle times and the lag, which are computed.
    for (const group of itemsOf(await client.ask('XINFO', 'GROUPS', key))) parts.push(...itemsOf(group).slice(0, 8).map(textOf));
    for (const pending of itemsOf(await client.ask('XPENDING', key, 'workers', '-', '+', 100)))
      parts.push(...itemsOf(pending).toSpliced(2, 1).map(textOf));
  }
  return parts.join(' ');
}

/** None at feature level 1, which answers with an error. */
async function fieldDeadlines(client: RespClient, key: Buffer, fields: readonly string[]): Promise<readonly string[]> {
  const outcome = await client.call('HPEXPIRETIME', key, 'FIELDS', fields.length, ...fields);
  assert(outcome.type === 'replied', `HPEXPIRETIME: ${outcome.type}`);
  const deadlines = itemsOf(outcome.reply).map(textOf);
  return deadlines.flatMap((deadline, at) => (deadline === '-1' ? [] : `${fields[at]}@${deadline}`)).toSorted();
}

export async function readScripts(member: LocalMember): Promise<Contents> {
  const client = await connectTo(member);
  try {
    const [library] = itemsOf(await client.ask('FUNCTION', 'LIST', 'LIBRARYNAME', 'orders', 'WITHCODE'));
    return {
      'redis script': textOf(await client.ask('SCRIPT', 'EXISTS', LOADED_SHA)),
      'redis library': shortened(textOf(itemsOf(library).at(-1))),
      'redis function': textOf(await client.ask('FCALL_RO', 'count_orders', 1, '{first}:orders')),
    };
  } finally {
    client.close();
  }
}

const S3_ATTEMPTS_MAX = 3;

/** Repeats a read after status 503, as SDKs do: on a busy machine, it can time out, or meet an election. */
async function askS3(member: LocalMember, ...request: Parameters<S3Client['ask']>): ReturnType<S3Client['ask']> {
  for (let attempt = 1; ; attempt += 1) {
    const response = await new S3Client(member).ask(...request);
    if (response.status !== 503 || !request[0].startsWith('GET ') || attempt === S3_ATTEMPTS_MAX) return response;
  }
}

export async function s3(member: LocalMember, ...request: Parameters<S3Client['ask']>): ReturnType<S3Client['ask']> {
  const response = await askS3(member, ...request);
  if (response.status >= 300) throw new Error(`${request[0]}: ${response.outcome}: ${response.all('Message').join()}`);
  return response;
}

export async function writeS3(member: LocalMember, bucket: string): Promise<void> {
  const headers = { 'x-amz-meta-colour': 'red', 'x-amz-tagging': 'kind=note', 'content-type': 'text/plain' };
  await s3(member, `PUT /${bucket}`);
  await s3(member, `PUT /${bucket}/small`, 'small', headers);
  for (const name of ['folder/large', 'other', 'deleted'])
    await s3(member, `PUT /${bucket}/${name}`, `${bucket}/${name} `.repeat(8000));
  await s3(member, `DELETE /${bucket}/deleted`);
  const [upload] = (await s3(member, `POST /${bucket}/parts?uploads`)).all('UploadId');
  const part = await s3(member, `PUT /${bucket}/parts?partNumber=1&uploadId=${upload}`, 'part '.repeat(8000));
  const parts = `<Part><PartNumber>1</PartNumber><ETag>${part.headers.get('etag')}</ETag></Part>`;
  await s3(member, `POST /${bucket}/parts?uploadId=${upload}`, `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`);
}

const VERSIONED = '-versioned';

/** An object from before versioning, replaced and deleted versions, and a delete marker. */
async function writeVersions(member: LocalMember, bucket: string): Promise<void> {
  await s3(member, `PUT /${bucket}`);
  await s3(member, `PUT /${bucket}/changed`, 'without a version');
  await s3(member, `PUT /${bucket}?versioning`, '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>');
  const { headers } = await s3(member, `PUT /${bucket}/changed`, 'deleted for good');
  for (const content of [`${bucket} older `.repeat(8000), 'newest']) await s3(member, `PUT /${bucket}/changed`, content);
  await s3(member, `DELETE /${bucket}/changed?versionId=${headers.get('x-amz-version-id')}`);
  await s3(member, `PUT /${bucket}/hidden`, 'behind a delete marker');
  await s3(member, `DELETE /${bucket}/hidden`);
}

async function readVersions(member: LocalMember, bucket: string): Promise<Contents> {
  const listing = await s3(member, `GET /${bucket}?versions`);
  const [ids, latest] = [listing.all('VersionId'), listing.all('IsLatest')];
  const contents: Contents = { [`s3 ${bucket}`]: (await s3(member, `GET /${bucket}?versioning`)).all('Status').join() };
  for (const [at, key] of listing.all('Key').entries()) {
    const { status, bytes } = await askS3(member, `GET /${bucket}/${key}?versionId=${ids[at]}`);
    contents[`s3 ${bucket}/${key} ${ids[at]}`] = `${latest[at]} ${status === 200 ? shortened(bytes.toString()) : status}`;
  }
  return contents;
}

export async function readS3(member: LocalMember): Promise<Contents> {
  const contents: Contents = {};
  for (const bucket of (await s3(member, 'GET /')).all('Name')) {
    if (bucket.endsWith(VERSIONED)) Object.assign(contents, await readVersions(member, bucket));
    for (const key of (await s3(member, `GET /${bucket}?list-type=2`)).all('Key')) {
      const { bytes, headers } = await s3(member, `GET /${bucket}/${key}`);
      const tags = await s3(member, `GET /${bucket}/${key}?tagging`);
      const kept = ['etag', 'last-modified', 'content-type', 'x-amz-meta-colour'].map((name) => headers.get(name));
      contents[`s3 ${bucket}/${key}`] = [shortened(bytes.toString()), ...kept, ...tags.all('Key'), ...tags.all('Value')].join(
        ' ',
      );
    }
  }
  return contents;
}

interface EtcdReply {
  readonly token?: string;
  readonly ID?: string;
  readonly kvs?: readonly { readonly key: string }[];
  readonly leases?: readonly { readonly ID: string }[];
  readonly grantedTTL?: string;
  readonly keys?: readonly string[];
}

/** Uses the JSON gateway, which expects buffers in base64. */
export async function etcd({
  etcdPort,
}: LocalMember): Promise<(path: string, fields: Record<string, unknown>) => Promise<EtcdReply>> {
  const headers: Record<string, string> = { 'content-type': 'application/json' };
  const call = async (path: string, fields: Record<string, unknown>): Promise<EtcdReply> => {
    const encoded = Object.entries(fields).map(([name, value]) => [
      name,
      Buffer.isBuffer(value) ? value.toString('base64') : value,
    ]);
    const body = JSON.stringify(Object.fromEntries(encoded));
    const response = await fetch(`http://127.0.0.1:${etcdPort}/v3/${path}`, { method: 'POST', headers, body });
    const text = await response.text();
    assert(response.ok, `${path}: ${text}`);
    return JSON.parse(text) as EtcdReply;
  };
  headers['authorization'] = (await call('auth/authenticate', { name: 'default', password: PASSWORD })).token ?? '';
  return call;
}

export async function writeEtcd(member: LocalMember, prefix: string): Promise<void> {
  const call = await etcd(member);
  const key = (name: string): Buffer => Buffer.from(`/${prefix}/${name}`);
  for (const [at, name] of ['changed', 'changed', 'deleted'].entries())
    await call('kv/put', { key: key(name), value: Buffer.from(`${at}`) });
  await call('kv/deleterange', { key: key('deleted') });
  const { ID } = await call('lease/grant', { TTL: 5_000_000_000 });
  await call('kv/put', { key: key('leased'), value: Buffer.from('leased'), lease: ID });
}

export async function readEtcd(member: LocalMember): Promise<Contents> {
  const call = await etcd(member);
  const { kvs = [] } = await call('kv/range', { key: Buffer.of(0), range_end: Buffer.of(0) });
  const { leases = [] } = await call('lease/leases', {});
  const rows = kvs.map((row) => [`etcd ${shortened(atob(row.key))}`, shortened(JSON.stringify(row))] as const);
  return Object.fromEntries([...rows, ['etcd leases', JSON.stringify(leases)] as const]);
}

/** What a snapshot file holds. */
export async function readAllButS3(member: LocalMember): Promise<Contents> {
  const parts = await Promise.all([readRedis(member, [0, 3]), readScripts(member), readEtcd(member)]);
  return Object.fromEntries(parts.flatMap((part) => Object.entries(part)));
}

/** Runs `allCommands`, also in a second database, and writes etcd keys. */
export async function writeAllButS3(member: LocalMember, name: string, featureLevel: number): Promise<void> {
  const commands = [...allCommands(`{${name}}:`), ...(featureLevel > 1 ? level2Commands(`{${name}}:`) : [])];
  await writeRedis(member, [...commands, ['SELECT', 3], ['SET', name, 'in another database']]);
  await writeEtcd(member, name);
}

/** Fills all interfaces with what the feature level allows. `name` is a valid name for a bucket. */
export async function writeEverything(member: LocalMember, name: string, featureLevel: number): Promise<void> {
  await writeAllButS3(member, name, featureLevel);
  await writeS3(member, name);
  if (featureLevel > 1) await writeVersions(member, name + VERSIONED);
}
