/** Finds the handler of a request. Unsupported features are rejected, never ignored. */
import { S3Error } from '../http/errors.ts';
import { authorize } from './access.ts';
import type { Access } from './access.ts';
import { createBucket, deleteBucket, listBuckets, listObjects, withBucket, withoutSetting } from './buckets.ts';
import { checkName, parseVersionId, REGION, xmlAnswer } from './call.ts';
import type { Answer, Call, Handler } from './call.ts';
import { deleteCors, getCors, putCors } from './cors.ts';
import { deleteLifecycle, getLifecycle, putLifecycle } from './lifecycle-rules.ts';
import { abortUpload, completeUpload, createUpload, listParts, listUploads, putPart } from './multipart.ts';
import { getAttributes, getObject } from './object-reads.ts';
import { deleteObject, deleteObjects, putObject } from './object-writes.ts';
import { deleteBucketTags, deleteTags, getBucketTags, getTags, putBucketTags, putTags } from './tags.ts';
import { getVersioning, listVersions, putVersioning } from './versioning.ts';

/** The permission that a request needs for its bucket or object; null if the handler checks that, or if every user may send it. */
type Route = readonly [Access | null, Handler];

/** By method, target and the parameter that selects the operation. */
export const ROUTES: ReadonlyMap<string, Route> = new Map(
  Object.entries<Route>({
    'GET service': [null, listBuckets],
    'PUT bucket': ['set', createBucket],
    'DELETE bucket': ['del', deleteBucket],
    'HEAD bucket': [null, withBucket({ headers: { 'x-amz-bucket-region': REGION } })],
    'GET bucket location': [null, withBucket(xmlAnswer('LocationConstraint', ''))],
    'GET bucket versioning': [null, getVersioning],
    'PUT bucket versioning': ['set', putVersioning],
    'GET bucket policy': [null, withoutSetting('NoSuchBucketPolicy')],
    'GET bucket cors': ['get', getCors],
    'PUT bucket cors': ['set', putCors],
    'DELETE bucket cors': ['set', deleteCors],
    'GET bucket tagging': ['get', getBucketTags],
    'PUT bucket tagging': ['set', putBucketTags],
    'DELETE bucket tagging': ['set', deleteBucketTags],
    'GET bucket lifecycle': [null, getLifecycle],
    'PUT bucket lifecycle': ['set', putLifecycle],
    'DELETE bucket lifecycle': ['set', deleteLifecycle],
    'GET bucket object-lock': [null, withoutSetting('ObjectLockConfigurationNotFoundError')],
    'GET bucket': [null, listObjects],
    'GET bucket versions': [null, listVersions],
    'GET bucket uploads': [null, listUploads],
    'POST bucket delete': [null, deleteObjects],
    'GET object': ['get', getObject],
    'HEAD object': ['get', getObject],
    'PUT object': ['set', putObject],
    'DELETE object': ['del', deleteObject],
    'GET object attributes': ['get', getAttributes],
    'GET object tagging': ['get', getTags],
    'PUT object tagging': ['set', putTags],
    'DELETE object tagging': ['set', deleteTags],
    'POST object uploads': ['set', createUpload],
    'PUT object uploadId': ['set', putPart],
    'GET object uploadId': ['set', listParts],
    'POST object uploadId': ['set', completeUpload],
    'DELETE object uploadId': ['set', abortUpload],
  }),
);

/**
 * Parameters that select an operation. They have no value, and Amazon S3 keeps adding new ones. Every unknown parameter without a
 * value therefore counts as an operation: otherwise, such a request would overwrite or delete its object.
 */
const OPERATION =
  /^(uploadId|uploads|versions|versioning|lifecycle|location|delete|tagging|cors|attributes|acl|policy|retention|legal-hold)$/;
const MAY_BE_EMPTY =
  /^(prefix|delimiter|start-after|versionId|partNumber|encoding-type|max-.*|.*marker|.*token|response-.*|x-.*)$/i;

const UNSUPPORTED_HEADERS = /^x-amz-(server-side-encryption|copy-source-server-side|object-lock-|grant-|write-offset|if-match-)/;

function routeOf({ method, bucket, key, parameters }: Call) {
  const target = key === '' ? (bucket === '' ? 'service' : 'bucket') : 'object';
  const operations = parameters.filter(([name, value]) => OPERATION.test(name) || (value === '' && !MAY_BE_EMPTY.test(name)));
  const name = [method, target, ...operations.map(([parameter]) => parameter)].join(' ');
  return { name, target, operations, route: ROUTES.get(name) };
}

/** For metrics. Null if the operation is not supported. */
export function operationOf(call: Call): string | null {
  const { name, route } = routeOf(call);
  return route ? name : null;
}

export function answerCall(call: Call): Promise<Answer> {
  const { name, target, operations, route } = routeOf(call);
  if (!route && operations.length === 0 && name !== 'POST bucket')
    throw new S3Error('MethodNotAllowed', `${call.method} is not allowed here`);
  if (!route) throw new S3Error('NotImplemented', `this operation is not supported: ${name}`);
  if (target !== 'service') checkName(call);
  const [access, handler] = route;
  if (access !== null) authorize(call.user, access, call);
  checkFeatures(call, name);
  return handler(call);
}

function checkFeatures({ headers, query, user }: Call, route: string): void {
  if ((parseVersionId(query.get('versionId')) ?? 'null') !== 'null' && route === 'PUT object')
    throw new S3Error('InvalidArgument', 'a version cannot be overwritten, so a PUT cannot have a versionId');
  if (route === 'PUT object' && query.has('partNumber')) throw new S3Error('InvalidArgument', 'partNumber requires uploadId');
  if (route === 'PUT object' && headers.has('content-range'))
    throw new S3Error('NotImplemented', 'a PUT replaces the whole object, so it cannot have a Content-Range');
  const unsupported = [...headers.keys(), ...query.keys()].find((name) => UNSUPPORTED_HEADERS.test(name.toLowerCase()));
  if (unsupported !== undefined) throw new S3Error('NotImplemented', `the header ${unsupported} is not supported`);
  for (const name of ['x-amz-expected-bucket-owner', 'x-amz-source-expected-bucket-owner'])
    if ((headers.get(name) ?? user.name) !== user.name) throw new S3Error('AccessDenied', `${name} must be the name of the user`);
  if (!['', 'private', 'bucket-owner-full-control'].includes(headers.get('x-amz-acl') ?? ''))
    throw new S3Error(
      'NotImplemented',
      'ACLs are not supported; set permissions in the rules of users, or share objects with presigned URLs',
    );
  // Tools copy the class from listings, which can show REDUCED_REDUNDANCY. Such uploads get all their copies, too.
  if (!['', 'STANDARD', 'REDUCED_REDUNDANCY'].includes(headers.get('x-amz-storage-class') ?? ''))
    throw new S3Error('InvalidStorageClass', 'the only storage class is STANDARD');
}
