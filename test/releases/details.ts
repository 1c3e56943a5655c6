/** Extends contents.ts for the releases from 0.4.0 on. The samples of earlier releases have no record of what this file reads. */
import { eventually } from '../support/system.ts';
import { EtcdClient } from '../support/etcd-client.ts';
import { PASSWORD } from '../support/local-cluster.ts';
import type { LocalMember } from '../support/local-cluster.ts';
import type { RespClient, RespReply } from '../support/resp-client.ts';
import { connectTo, etcd, itemsOf, readAllButS3, readRedis, readS3, s3, shortened, textOf, UNCERTAIN } from './contents.ts';
import { writeEverything, writeRedis } from './contents.ts';
import type { Contents } from './contents.ts';
import { detailCommands, SCRIPT_KEY } from './detail-commands.ts';

/** The feature level of release 0.4.0. */
export const DETAILS_LEVEL = 3;

/** The first word of some names in `Contents`. A restore compacts etcd's history, and a snapshot file has no S3 objects. */
export type Part = 's3' | 'history';

const DATABASES = Array.from({ length: 16 }, (_, number) => number);
const SETTINGS = '-settings';

/** Fills all interfaces with what the release of this feature level has stored. */
export async function writeContents(member: LocalMember, name: string, featureLevel: number): Promise<void> {
  await writeEverything(member, name, featureLevel);
  if (featureLevel < DETAILS_LEVEL) return;
  await writeRedis(member, detailCommands(name));
  await writeHistory(member, name);
  await writeBucket(member, name + SETTINGS);
}

export async function readContents(member: LocalMember, featureLevel: number, ...omitted: readonly Part[]): Promise<Contents> {
  const hasDetails = featureLevel >= DETAILS_LEVEL;
  const readers = [readAllButS3];
  if (hasDetails) readers.push(readDatabases, readLibraries, readLeases);
  if (hasDetails && !omitted.includes('history')) readers.push(readHistory);
  if (!omitted.includes('s3')) readers.push(readS3, readBuckets);
  const parts = await Promise.all(readers.map((read) => read(member)));
  return Object.fromEntries(parts.flatMap((part) => Object.entries(part)));
}

export function without(contents: Contents, ...omitted: readonly Part[]): Contents {
  return Object.fromEntries(Object.entries(contents).filter(([name]) => !omitted.some((part) => name.startsWith(`${part} `))));
}

/** The keys of the databases that `readAllButS3` leaves out, and the lookups for all keys. */
async function readDatabases(member: LocalMember): Promise<Contents> {
  const others = DATABASES.filter((database) => database !== 0 && database !== 3);
  const contents = await readRedis(member, others);
  const client = await connectTo(member);
  try {
    for (const database of DATABASES) {
      await client.ask('SELECT', database);
      const names = itemsOf(await client.ask('KEYS', '*')).map(textOf);
      const read = async (name: string): Promise<void> => {
        const replies = await lookUp(client, Buffer.from(name, 'latin1'));
        if (replies.length > 0) contents[`lookup ${database} ${shortened(name)}`] = shortened(replies.map(textOf).join(' '));
      };
      await Promise.all(names.filter((name) => !name.startsWith(UNCERTAIN)).map(read));
    }
    return contents;
  } finally {
    client.close();
  }
}

/** Counts, ranks and lookups use other stored structures than a read of the whole value. */
async function lookUp(client: RespClient, key: Buffer): Promise<readonly RespReply[]> {
  const ask = (command: string, ...rest: readonly (string | number)[]): Promise<RespReply> => client.ask(command, key, ...rest);
  const names = async (command: string, ...rest: readonly number[]): Promise<readonly string[]> =>
    itemsOf(await ask(command, ...rest))
      .map(textOf)
      .toSorted();
  switch (textOf(await ask('TYPE'))) {
    case 'list':
      return Promise.all([ask('LLEN'), ask('LINDEX', 3), ask('LINDEX', -2), ask('LRANGE', 600, 602)]);
    case 'set':
      return Promise.all([ask('SCARD'), ask('SMISMEMBER', ...(await names('SMEMBERS')), 'missing')]);
    case 'hash':
      return Promise.all([ask('HLEN'), ask('HMGET', ...(await names('HKEYS')), 'missing')]);
    case 'zset': {
      const members = await names('ZRANGE', 0, -1);
      return Promise.all([ask('ZCARD'), ask('ZMSCORE', ...members), ask('ZRANK', members.at(-1) ?? ''), ask('ZCOUNT', 0, 50)]);
    }
    case 'stream':
      // The two sizes of the radix tree describe how the entries are stored.
      return itemsOf(await client.ask('XINFO', 'STREAM', key, 'FULL', 'COUNT', 0)).toSpliced(2, 4);
    case 'ReJSON-RL':
      return Promise.all([ask('JSON.OBJKEYS', '$.*'), ask('JSON.ARRLEN', '$.*'), ask('JSON.GET', '$.members["element 7"]')]);
    default:
      if (key.includes(SCRIPT_KEY)) return [await client.ask('EVALSHA_RO', textOf(await ask('GET')), 1, key)];
      return [await ask(key.includes(':counted:') ? 'PFCOUNT' : 'STRLEN')];
  }
}

async function readLibraries(member: LocalMember): Promise<Contents> {
  const client = await connectTo(member);
  try {
    const contents: Contents = {};
    for (const library of itemsOf(await client.ask('FUNCTION', 'LIST', 'WITHCODE')).map(itemsOf)) {
      const name = textOf(library[1]);
      const result = name === 'orders' ? '' : textOf(await client.ask('FCALL_RO', name, 0));
      contents[`library ${name}`] = `${shortened(textOf(library.at(-1)))} ${result}`;
    }
    return contents;
  } finally {
    client.close();
  }
}

/** At feature level 3, each overwrite and each deletion logs a copy of a row. */
async function writeHistory(member: LocalMember, prefix: string): Promise<void> {
  const call = await etcd(member);
  const key = (name: string): Buffer => Buffer.from(`/${prefix}/${name}`);
  const put = (name: string, length: number, lease?: string) =>
    call('kv/put', { key: key(name), value: Buffer.alloc(length, `${prefix} ${length} `), lease });
  for (const length of [100_000, 0, 1025, 70_000]) await put('large', length);
  for (const length of [10, 20]) await put('long '.repeat(3000), length);
  for (const [at, length] of [5, 2000, 70_000].entries()) await put(`range/${at}`, length);
  await call('kv/deleterange', { key: key('range/'), range_end: key('range0') });
  await put('range/1', 7);
  const encoded = (name: string): string => key(name).toString('base64');
  const puts = Array.from({ length: 100 }, (_, at) => ({ request_put: { key: encoded(`many/${at}`), value: encoded(`${at}`) } }));
  await call('kv/txn', { success: [...puts, { request_delete_range: { key: encoded('range/1') } }] });
  for (const name of ['kept', 'revoked']) {
    const { ID } = await call('lease/grant', { TTL: 4_000_000_000 });
    for (const length of [3, 9000]) await put(`${name}/${length}`, length, ID);
    await put(`${name}/detached`, 1, ID);
    await put(`${name}/detached`, 2);
    if (name === 'revoked') await call('lease/revoke', { ID });
  }
}

/** Changes keys of `writeContents`, so that a log copies rows that are in a snapshot. */
export async function editEtcd(member: LocalMember, prefix: string): Promise<void> {
  const call = await etcd(member);
  await call('kv/put', { key: Buffer.from(`/${prefix}/large`), value: Buffer.alloc(50_000, 'edited ') });
  await call('kv/deleterange', { key: Buffer.from(`/${prefix}/kept/9000`) });
}

async function readLeases(member: LocalMember): Promise<Contents> {
  const call = await etcd(member);
  const contents: Contents = {};
  for (const { ID } of (await call('lease/leases', {})).leases ?? []) {
    const { grantedTTL, keys = [] } = await call('lease/timetolive', { ID, keys: true });
    contents[`lease ${ID}`] = [grantedTTL, ...keys.map(atob).toSorted()].join(' ');
  }
  return contents;
}

function describe(message: unknown): string {
  return JSON.stringify(message, function (this: Record<string, unknown>, name, value: unknown) {
    const original = this[name];
    if (Buffer.isBuffer(original)) return shortened(original.toString('latin1'));
    return typeof value === 'bigint' ? String(value) : value;
  });
}

/** For each revision that isn't compacted: its events with the previous values, and a read of its first key at that revision. */
async function readHistory({ etcdPort }: LocalMember): Promise<Contents> {
  const client = await new EtcdClient(etcdPort).logIn('default', PASSWORD);
  try {
    const last = (await client.range('/')).header?.revision;
    const watchFrom = async (startRevision: number) => {
      const { responses } = client.watch('\0', '\0', { startRevision, prevKv: true });
      await eventually('a watch has reached the last revision', () =>
        responses.some(({ canceled, events }) => canceled || events.at(-1)?.kv?.modRevision === last),
      );
      return { compacted: responses.at(-1)?.compactRevision ?? 0, events: responses.flatMap(({ events }) => events) };
    };
    const whole = await watchFrom(1);
    const { events } = whole.compacted > 0 ? await watchFrom(whole.compacted + 1) : whole;
    const contents: Contents = { 'history compacted': String(whole.compacted) };
    for (const revision of new Set(events.map(({ kv }) => kv?.modRevision ?? 0))) {
      const own = events.filter(({ kv }) => kv?.modRevision === revision);
      const { kvs } = await client.range(own[0]?.kv?.key.toString() ?? '', '', { revision });
      contents[`history ${revision}`] = shortened(describe([own, kvs]));
    }
    return contents;
  } finally {
    client.session.destroy();
  }
}

/** A bucket with all settings, an open upload, a long key, a copy, and versions from before and after a suspension. */
async function writeBucket(member: LocalMember, bucket: string): Promise<void> {
  const versioning = (status: string) =>
    s3(member, `PUT /${bucket}?versioning`, `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>`);
  const cors = '<CORSRule><AllowedOrigin>https://example.com</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule>';
  const rule =
    '<ID>old</ID><Status>Enabled</Status><Filter><Prefix>old/</Prefix></Filter><Expiration><Days>9</Days></Expiration>';
  await s3(member, `PUT /${bucket}`);
  await s3(member, `PUT /${bucket}?cors`, `<CORSConfiguration>${cors}</CORSConfiguration>`);
  await s3(member, `PUT /${bucket}?lifecycle`, `<LifecycleConfiguration><Rule>${rule}</Rule></LifecycleConfiguration>`);
  await s3(member, `PUT /${bucket}?tagging`, '<Tagging><TagSet><Tag><Key>team</Key><Value>shop</Value></Tag></TagSet></Tagging>');
  await versioning('Enabled');
  for (const length of [0, 1024, 1025]) await s3(member, `PUT /${bucket}/sizes`, Buffer.alloc(length, bucket));
  await s3(member, `PUT /${bucket}/${'k'.repeat(1024)}`, 'a long key', { 'x-amz-meta-colour': 'blue '.repeat(300).trim() });
  await s3(member, `PUT /${bucket}/copy`, null, { 'x-amz-copy-source': `/${bucket}/sizes` });
  await versioning('Suspended');
  await s3(member, `PUT /${bucket}/sizes`, 'while versioning is suspended');
  const [upload] = (await s3(member, `POST /${bucket}/open?uploads`)).all('UploadId');
  await s3(member, `PUT /${bucket}/open?partNumber=2&uploadId=${upload}`, 'open '.repeat(8000));
}

async function readBuckets(member: LocalMember): Promise<Contents> {
  const contents: Contents = {};
  const read = async (path: string, ...elements: readonly string[]) => {
    const response = await s3(member, `GET /${path}`);
    const texts = elements.length > 0 ? elements.flatMap((element) => response.all(element)) : [response.bytes.toString()];
    contents[`s3 GET ${shortened(path)}`] = shortened(texts.join(' '));
    return response;
  };
  for (const bucket of (await s3(member, 'GET /')).all('Name').filter((name) => name.endsWith(SETTINGS))) {
    await read(`${bucket}?cors`, 'AllowedOrigin', 'AllowedMethod');
    await read(`${bucket}?lifecycle`, 'ID', 'Status', 'Prefix', 'Days');
    await read(`${bucket}?tagging`, 'Key', 'Value');
    await read(`${bucket}?versioning`, 'Status');
    const versions = await read(`${bucket}?versions`, 'Key', 'VersionId', 'IsLatest', 'LastModified', 'ETag', 'Size');
    for (const [at, key] of versions.all('Key').entries())
      await read(`${bucket}/${key}?versionId=${versions.all('VersionId')[at]}`);
    for (const upload of (await read(`${bucket}?uploads`, 'Key', 'UploadId', 'Initiated')).all('UploadId'))
      await read(`${bucket}/open?uploadId=${upload}`, 'PartNumber', 'ETag', 'Size');
  }
  return contents;
}
