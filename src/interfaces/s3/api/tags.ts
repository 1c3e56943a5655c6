/** The tags of objects and buckets, with the limits of Amazon S3. */
import type { Pairs } from '../objects/records.ts';
import { S3Error } from '../http/errors.ts';
import { splitAt, uriDecode } from '../http/request.ts';
import type { XmlElement } from '../http/xml.ts';
import { NO_CONTENT, readBucket, readObject, readXml, versionHeaders, versionNameOf, write, xmlAnswer } from './call.ts';
import type { Answer, Handler } from './call.ts';

const TAGS_MAX = { object: 10, bucket: 50 } as const;
const TAG_TEXT = /^[\p{L}\p{Z}\p{N}_.:/=+@-]*$/u;

/** @throws S3Error */
export function checkTags(tags: Pairs, owner: keyof typeof TAGS_MAX): Pairs {
  if (tags.length > TAGS_MAX[owner]) throw new S3Error('BadRequest', `each ${owner} can have at most ${TAGS_MAX[owner]} tags`);
  if (tags.some(([name, value]) => name.length === 0 || name.length > 128 || value.length > 256))
    throw new S3Error('InvalidTag', 'a tag key must be 1 to 128 characters, and a tag value at most 256');
  if (!tags.flat().every((text) => TAG_TEXT.test(text)))
    throw new S3Error('InvalidTag', 'tags can contain only letters, digits, spaces and _ . : / = + - @');
  if (new Map(tags).size < tags.length) throw new S3Error('InvalidTag', 'tag keys must be unique');
  return tags;
}

/** The tags in the child `TagSet` or `Tags` of an element. @throws S3Error */
export function tagsIn(parent: XmlElement, owner: keyof typeof TAGS_MAX): Pairs {
  const elements = [...parent.all('TagSet'), ...parent.all('Tags')].flatMap((set) => set.all('Tag'));
  return checkTags(
    elements.map((tag) => [tag.textOf('Key') ?? '', tag.textOf('Value') ?? '']),
    owner,
  );
}

/** Parses the header `x-amz-tagging`. @throws S3Error */
export function parseTags(header: string): Pairs {
  const tags = header
    .split('&')
    .filter((tag) => tag !== '')
    .map((tag) => splitAt(tag.replaceAll('+', ' '), '='))
    .map(([name, value]) => [uriDecode(name, 'InvalidArgument'), uriDecode(value, 'InvalidArgument')] as const);
  if (tags.some(([name]) => name === '') || new Map(tags).size < tags.length)
    throw new S3Error('InvalidArgument', 'x-amz-tagging must be URL-encoded parameters with unique names');
  return checkTags(tags, 'object');
}

function tagsAnswer(tags: Pairs = [], versionId?: string): Answer {
  return xmlAnswer('Tagging', { TagSet: { Tag: tags.map(([Key, Value]) => ({ Key, Value })) } }, versionHeaders({ versionId }));
}

export const getTags: Handler = async (call) => {
  const { head, versionId } = await readObject(call, versionNameOf(call));
  return tagsAnswer(head.tags, versionId);
};

export const putTags: Handler = async (call) => {
  const tags = tagsIn(await readXml(call.openBody(), 'Tagging'), 'object');
  return { headers: versionHeaders(await write(call, { type: 'tag', ...versionNameOf(call), tags })) };
};

export const deleteTags: Handler = async (call) => {
  const reply = await write(call, { type: 'tag', ...versionNameOf(call), tags: [] });
  return { ...NO_CONTENT, headers: versionHeaders(reply) };
};

export const getBucketTags: Handler = (call) =>
  readBucket(call, call.bucket, (_, { tags = [] }) => {
    if (tags.length === 0) throw new S3Error('NoSuchTagSet', 'the bucket has no tags');
    return tagsAnswer(tags);
  });

export const putBucketTags: Handler = async (call) => {
  const tags = tagsIn(await readXml(call.openBody(), 'Tagging'), 'bucket');
  await write(call, { type: 'configure-bucket', bucket: call.bucket, tags });
  return NO_CONTENT;
};

export const deleteBucketTags: Handler = async (call) => {
  await write(call, { type: 'configure-bucket', bucket: call.bucket, tags: [] });
  return NO_CONTENT;
};
