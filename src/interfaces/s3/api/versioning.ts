/** The versioning of buckets, and the list of versions. */
import { headIn, SEPARATOR } from '../objects/records.ts';
import { NULL_VERSION, positionOf, versionIdOf, versionOf } from '../objects/versions.ts';
import { S3Error } from '../http/errors.ts';
import { entriesOf, list } from './buckets.ts';
import { isoTime, ownerOf, parseVersionId, readBucket, readXml, write, xmlAnswer } from './call.ts';
import type { Call, Handler } from './call.ts';

export const getVersioning: Handler = (call) =>
  readBucket(call, call.bucket, (_, { versioning }) => xmlAnswer('VersioningConfiguration', { Status: versioning }));

export const putVersioning: Handler = async (call) => {
  const document = await readXml(call.openBody(), 'VersioningConfiguration');
  const versioning = document.textOf('Status')?.trim();
  if ((document.textOf('MfaDelete')?.trim() ?? 'Disabled') !== 'Disabled')
    throw new S3Error('NotImplemented', 'MFA delete is not supported');
  // MinIO has further elements, which exclude some keys.
  const unknown = document.children.find(({ name }) => name !== 'Status' && name !== 'MfaDelete');
  if (unknown) throw new S3Error('MalformedXML', `VersioningConfiguration cannot contain ${unknown.name}`);
  if (versioning !== 'Enabled' && versioning !== 'Suspended')
    throw new S3Error('MalformedXML', 'Status must be Enabled or Suspended');
  await write(call, { type: 'set-versioning', bucket: call.bucket, versioning });
  return {};
};

/** Where a listing resumes. If that was a null version that has been deleted since, it repeats the key rather than skip versions. */
async function startOf(call: Call, key: string, versionId: string | undefined): Promise<string> {
  if (key === '' && versionId !== undefined) throw new S3Error('InvalidArgument', 'version-id-marker requires key-marker');
  if (key === '') return '';
  if (versionId !== NULL_VERSION) return key + SEPARATOR + (versionId ?? '~');
  const found = await readBucket(call, call.bucket, (view) => versionOf(view, { bucket: call.bucket, key, versionId }));
  return key + SEPARATOR + (found ? positionOf(found.head) : '');
}

/** Without versioning, each object has a single version, `null`. */
export const listVersions: Handler = async (call) => {
  const marker = call.query.get('key-marker') ?? '';
  const versionMarker = parseVersionId(call.query.get('version-id-marker') || undefined);
  const listing = await list(call, 'versions', await startOf(call, marker, versionMarker));
  const { encode, next, countMax, fields, rows } = listing;
  const heads = rows.map(({ value }) => headIn(value));
  const objects = entriesOf(listing, {});
  const entries = heads.map((head, at) => {
    const version = { VersionId: versionIdOf(head), IsLatest: head.replacedMs === undefined, Owner: ownerOf(call) };
    return head.isMarker
      ? { DeleteMarker: { Key: encode(rows[at]?.key), LastModified: isoTime(head.modifiedMs), ...version } }
      : { Version: { ...objects[at], ...version } };
  });
  const last = next?.id ? heads.at(-1) : undefined;
  return xmlAnswer('ListVersionsResult', {
    Name: call.bucket,
    KeyMarker: encode(marker),
    VersionIdMarker: versionMarker ?? '',
    NextKeyMarker: encode(next?.key),
    NextVersionIdMarker: last && versionIdOf(last),
    MaxKeys: countMax,
    ...fields,
    '': entries,
  });
};
