/** Lists buckets, objects and etcd keys through their own APIs. Like Redis keys, they need the permission to read the password. */
import { once } from 'node:events';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { AwsV4Signer } from 'aws4fetch';
import * as z from 'zod';
import { DEFAULT_USER, passwordHash } from '../../api/users/users-file.ts';
import type { InterfaceName } from '../../api/interfaces.ts';
import type { StoredStorageCluster } from '../../system/kubernetes/objects.ts';
import { parseXml } from '../../interfaces/s3/http/xml.ts';
import type { XmlElement } from '../../interfaces/s3/http/xml.ts';
import type { Access } from '../inspect/access.ts';
import { openMemberPort } from '../inspect/tunnel.ts';
import { HttpError } from './http-error.ts';
import { CONSOLE_LIMITS } from './limits.ts';
import { limitStream, permittedPassword } from './member-data.ts';
import { shownName } from './shown-text.ts';
import type { ObjectRow, Views } from './views.ts';
import { podFor } from '../inspect/connection-target.ts';

interface Search {
  readonly prefix: string;
  /** The `cursor` of the previous page. */
  readonly after?: string | undefined;
}

/** Lists the buckets if `bucket` is absent, and otherwise one level of its folders. */
export async function listObjects(
  access: Access,
  stored: StoredStorageCluster,
  { bucket, prefix, after }: Search & { readonly bucket?: string | undefined },
): Promise<Views['objects']> {
  const secretAccessKey = passwordHash((await permittedPassword(access, stored)) ?? '');
  const list = async (root: string, query: Readonly<Record<string, string | number>>): Promise<XmlElement> => {
    const pairs = Object.entries({ ...query, prefix, ...(after !== undefined && { 'continuation-token': after }) });
    const path = `/${bucket ?? ''}?${pairs.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&')}`;
    const keys = { accessKeyId: DEFAULT_USER, secretAccessKey, service: 's3', region: 'us-east-1' };
    const { headers } = await new AwsV4Signer({ ...keys, url: `http://localhost${path}` }).sign();
    const { status, body } = await send(access, stored, 's3', { path, headers: Object.fromEntries(headers) });
    if (status === 200) return parseXml(body, root);
    throw new HttpError(status === 404 ? 404 : 502, parseXml(body, 'Error').textOf('Message') ?? `HTTP ${status}`);
  };
  const row = (name = '', more: Partial<ObjectRow>): ObjectRow => ({ name: shownName(Buffer.from(name)), ...more });
  if (bucket === undefined) {
    const page = await list('ListAllMyBucketsResult', { 'max-buckets': CONSOLE_LIMITS.keysPerPage });
    const rows = (page.all('Buckets')[0]?.all('Bucket') ?? []).map((each) => {
      const name = each.textOf('Name') ?? '';
      return row(name, { modifiedAt: each.textOf('CreationDate'), opens: { bucket: name, prefix: '' } });
    });
    return { rows, cursor: page.textOf('ContinuationToken') ?? null };
  }
  const page = await list('ListBucketResult', { 'list-type': 2, delimiter: '/', 'max-keys': CONSOLE_LIMITS.keysPerPage });
  const folders = page.all('CommonPrefixes').map((each) => each.textOf('Prefix') ?? '');
  const rows = [
    ...folders.map((folder) => row(folder, { opens: { bucket, prefix: folder } })),
    ...page
      .all('Contents')
      .map((each) => row(each.textOf('Key'), { bytes: Number(each.textOf('Size')), modifiedAt: each.textOf('LastModified') })),
  ];
  return { rows, cursor: page.textOf('NextContinuationToken') ?? null };
}

/** The gateway sends numbers as strings, and omits empty fields. */
const rangeResponse = z.object({
  kvs: z
    .array(
      z.object({ key: z.base64(), version: z.coerce.number(), mod_revision: z.coerce.number(), lease: z.string().optional() }),
    )
    .default([]),
  more: z.boolean().default(false),
});

export async function listEtcdKeys(
  access: Access,
  stored: StoredStorageCluster,
  { prefix, after }: Search,
): Promise<Views['etcd']> {
  const password = await permittedPassword(access, stored);
  const post = async (path: string, message: object, headers: Readonly<Record<string, string>> = {}): Promise<unknown> => {
    const { status, body } = await send(access, stored, 'etcd', { path: `/v3/${path}`, headers, body: JSON.stringify(message) });
    if (status === 200) return JSON.parse(body);
    throw new HttpError(502, z.object({ message: z.string() }).parse(JSON.parse(body)).message);
  };
  const login = password === null ? { token: '' } : await post('auth/authenticate', { name: DEFAULT_USER, password });
  const { token } = z.object({ token: z.string() }).parse(login);
  // In etcd, the range from a zero byte to a zero byte covers all keys. UTF-8 has no byte 255, so the increment can't overflow.
  const start = Buffer.from(prefix || '\0');
  const end = prefix === '' ? start : Buffer.from(start.map((byte, at) => (at === start.length - 1 ? byte + 1 : byte)));
  const key = after === undefined ? start : Buffer.concat([Buffer.from(after, 'base64'), Buffer.of(0)]);
  const range = {
    key: key.toString('base64'),
    range_end: end.toString('base64'),
    limit: CONSOLE_LIMITS.keysPerPage,
    keys_only: true,
  };
  const { kvs, more } = rangeResponse.parse(await post('kv/range', range, token === '' ? {} : { authorization: token }));
  return {
    rows: kvs.map((kv) => ({
      name: shownName(Buffer.from(kv.key, 'base64')),
      version: kv.version,
      revision: kv.mod_revision,
      // In hex, as in etcdctl.
      lease: kv.lease === undefined ? null : BigInt(kv.lease).toString(16),
    })),
    cursor: more ? (kvs.at(-1)?.key ?? null) : null,
  };
}

/** Sends one request to a ready member: a POST if it has a body, otherwise a GET. */
async function send(
  access: Access,
  stored: StoredStorageCluster,
  api: InterfaceName,
  { path, headers, body }: { readonly path: string; readonly headers: Readonly<Record<string, string>>; readonly body?: string },
): Promise<{ readonly status: number; readonly body: string }> {
  const stream = await openMemberPort(access.server, stored, await podFor(access, stored, undefined, access), api);
  const method = body === undefined ? 'GET' : 'POST';
  const sent = request({ method, path, headers: { ...headers, host: 'localhost' }, createConnection: () => stream });
  const cancel = limitStream(stream, access.clock);
  try {
    // After the response has started, an error also ends its body.
    const [response] = (await once(sent.on('error', () => undefined).end(body), 'response')) as [IncomingMessage];
    return { status: response.statusCode ?? 0, body: await text(response) };
  } finally {
    cancel();
    stream.destroy();
  }
}
