/** Uploads from HTML forms (`PostObject`). The form is translated to a `PutObject`, so that both have the same checks. */
import { RequestBody } from '../http/body.ts';
import { S3Error } from '../http/errors.ts';
import type { Form } from '../http/form.ts';
import type { SizeRange } from '../http/form-policy.ts';
import { uriEncode } from '../http/request.ts';
import type { S3Request } from '../http/request.ts';
import { parseXml } from '../http/xml.ts';
import { locationOf, xmlAnswer } from './call.ts';
import type { Answer, Call } from './call.ts';
import { STORED_HEADERS } from './object-headers.ts';
import { COPY_SOURCE } from './object-writes.ts';
import { answerCall } from './routes.ts';
import { tagsIn } from './tags.ts';

export function isFormUpload({ method, bucket, key, parameters }: S3Request): boolean {
  return method === 'POST' && bucket !== '' && key === '' && parameters.length === 0;
}

export async function uploadForm(post: Omit<Call, 'openBody'>, form: Form, sizes: SizeRange): Promise<Answer> {
  const { fields } = form;
  const [key = '', headers] = [fields.get('key'), headersOf(fields)];
  if (key === '') throw new S3Error('InvalidArgument', 'the form must have a key field before its file');
  const source = { headers, payloadHash: 'UNSIGNED-PAYLOAD', chain: null, stream: limited(form.file, sizes) };
  const openBody = (): RequestBody => new RequestBody({ ...source, sizeMax: Math.min(form.fileBytesMax, sizes.max) });
  const call = { ...post, method: 'PUT', key, headers, openBody };
  const stored = (await answerCall(call)).headers ?? {};
  const result = { Location: locationOf(call), Bucket: call.bucket, Key: key, ETag: String(stored.etag) };
  const redirect = fields.get('success_action_redirect') ?? fields.get('redirect') ?? '';
  if (URL.canParse(redirect)) {
    const url = new URL(redirect);
    for (const name of ['Bucket', 'Key', 'ETag'] as const) url.searchParams.append(name.toLowerCase(), result[name]);
    return { status: 303, headers: { ...stored, location: url.href } };
  }
  const [status, located] = [fields.get('success_action_status'), { ...stored, location: result.Location }];
  if (status === '201') return { ...xmlAnswer('PostResponse', result, located), status: 201 };
  return { status: status === '200' ? 200 : 204, headers: located };
}

function headersOf(fields: Form['fields']): ReadonlyMap<string, string> {
  if (fields.has(COPY_SOURCE)) throw new S3Error('InvalidArgument', 'a form cannot copy an object');
  const kept = [...fields].filter(([name]) => name.startsWith('x-amz-') || [...STORED_HEADERS, 'content-md5'].includes(name));
  const headers = new Map(kept.map(([name, value]) => [name, Buffer.from(value).toString('latin1')]));
  const [acl, tagging] = [fields.get('acl'), fields.get('tagging')];
  if (acl !== undefined) headers.set('x-amz-acl', acl);
  if (tagging !== undefined) {
    const tags = tagsIn(parseXml(tagging, 'Tagging'), 'object');
    headers.set('x-amz-tagging', tags.map((tag) => tag.map(uriEncode).join('=')).join('&'));
  }
  return headers;
}

async function* limited(file: Form['file'], { min, max }: SizeRange): AsyncGenerator<Buffer, void, undefined> {
  let bytes = 0;
  for await (const piece of file) {
    bytes += piece.length;
    if (bytes > max) throw new S3Error('EntityTooLarge', `the policy allows a file of at most ${max} bytes`);
    yield piece;
  }
  if (bytes < min) throw new S3Error('EntityTooSmall', `the policy requires a file of at least ${min} bytes (got ${bytes})`);
}
