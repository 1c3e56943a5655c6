/** Reads and writes the lifecycle rules of buckets, with the checks of Amazon S3. */
import { DAY_MS, rulesOf } from '../objects/lifecycle.ts';
import { KEY_BYTES_MAX, LIFECYCLE_DAYS_MAX } from '../objects/records.ts';
import type { LifecycleRule } from '../objects/records.ts';
import { S3Error } from '../http/errors.ts';
import type { XmlElement, XmlFields } from '../http/xml.ts';
import { authorize, keysUnder } from './access.ts';
import { isoTime, NO_CONTENT, readBucket, readXml, write, xmlAnswer } from './call.ts';
import type { Handler } from './call.ts';
import { checkTags } from './tags.ts';

/** As in Amazon S3. */
const RULES_MAX = 1000;
const RULE_ID_LENGTH_MAX = 255;
const NONCURRENT_KEPT_MAX = 100;
/** As JSON. The rules must fit into one operation. */
const RULES_BYTES_MAX = 240 * 1024;

const CONDITIONS = ['Prefix', 'Tag', 'ObjectSizeGreaterThan', 'ObjectSizeLessThan'];
const ACTIONS = ['Expiration', 'NoncurrentVersionExpiration', 'AbortIncompleteMultipartUpload'];

export const getLifecycle: Handler = (call) =>
  readBucket(call, call.bucket, (view) => {
    const rules = rulesOf(view, call.bucket);
    if (rules.length === 0) throw new S3Error('NoSuchLifecycleConfiguration', 'the bucket has no lifecycle rules');
    // As in release 0.2.0, every user may learn that there are none.
    authorize(call.user, 'get', { bucket: call.bucket, key: '' });
    // The AWS provider of Terraform waits until it reads this default back.
    const headers = { 'x-amz-transition-default-minimum-object-size': 'all_storage_classes_128K' };
    return xmlAnswer('LifecycleConfiguration', { Rule: rules.map(describeRule) }, headers);
  });

export const putLifecycle: Handler = async (call) => {
  const document = await readXml(call.openBody(), 'LifecycleConfiguration');
  const elements = document.all('Rule');
  if (elements.length === 0 || elements.length > RULES_MAX || elements.length < document.children.length)
    throw new S3Error('MalformedXML', `LifecycleConfiguration must consist of 1 to ${RULES_MAX} rules`);
  const rules = elements.map((element) => parseRule(element, call.copies.node.ports.random.hex(16)));
  if (new Set(rules.map(({ id }) => id)).size < rules.length) throw new S3Error('InvalidArgument', 'rule IDs must be unique');
  if (Buffer.byteLength(JSON.stringify(rules)) > RULES_BYTES_MAX)
    throw new S3Error('InvalidRequest', `the lifecycle rules must be at most ${RULES_BYTES_MAX} bytes in total`);
  // A rule deletes on behalf of its author.
  for (const { prefix = '' } of rules) authorize(call.user, 'del', keysUnder(call.bucket, prefix));
  await write(call, { type: 'set-lifecycle', bucket: call.bucket, rules });
  return {};
};

export const deleteLifecycle: Handler = async (call) => {
  await write(call, { type: 'set-lifecycle', bucket: call.bucket, rules: [] });
  return NO_CONTENT;
};

/** A condition that was ignored would expire too much, so unknown and repeated elements are errors. */
function checked(element: XmlElement | undefined, names: readonly string[]): XmlElement | undefined {
  if (!element) return undefined;
  if (element.text.trim() !== '') throw new S3Error('MalformedXML', `${element.name} cannot contain text`);
  for (const { name, children } of element.children) {
    if (!names.includes(name)) throw new S3Error('MalformedXML', `${element.name} cannot contain ${name}`);
    if (name !== 'Tag' && element.all(name).length > 1)
      throw new S3Error('MalformedXML', `${element.name} can have only one ${name}`);
    if (name === 'Prefix' && children.length > 0) throw new S3Error('MalformedXML', 'Prefix can contain only text');
  }
  return element;
}

function numberIn(parent: XmlElement | undefined, name: string, min: number, max: number): number | undefined {
  const text = parent?.textOf(name)?.trim();
  if (text === undefined) return undefined;
  if (!/^-?\d{1,19}$/.test(text)) throw new S3Error('MalformedXML', `${name} must be a whole number`);
  if (Number(text) < min || Number(text) > max)
    throw new S3Error('InvalidArgument', `${name} must be ${min} to ${max} (got ${text})`);
  return Number(text);
}

function daysIn(action: XmlElement | undefined, name: string): number | undefined {
  if (action && action.textOf(name) === undefined) throw new S3Error('MalformedXML', `${action.name} must have ${name}`);
  return numberIn(action, name, 1, LIFECYCLE_DAYS_MAX);
}

function parseRule(element: XmlElement, defaultId: string): LifecycleRule {
  if (element.children.some(({ name }) => name.endsWith('Transition')))
    throw new S3Error('NotImplemented', 'transitions are not supported, because the only storage class is STANDARD');
  checked(element, ['ID', 'Status', 'Prefix', 'Filter', ...ACTIONS]);
  const [id, status] = [element.textOf('ID') || defaultId, element.textOf('Status')?.trim()];
  if (id.length > RULE_ID_LENGTH_MAX)
    throw new S3Error('InvalidArgument', `a rule ID must be at most ${RULE_ID_LENGTH_MAX} characters`);
  if (status !== 'Enabled' && status !== 'Disabled') throw new S3Error('MalformedXML', 'Status must be Enabled or Disabled');
  if (!element.children.some(({ name }) => ACTIONS.includes(name)))
    throw new S3Error('InvalidRequest', `a rule must have at least one of ${ACTIONS.join(', ')}`);
  const noncurrent = checked(element.all('NoncurrentVersionExpiration')[0], ['NoncurrentDays', 'NewerNoncurrentVersions']);
  const abort = checked(element.all('AbortIncompleteMultipartUpload')[0], ['DaysAfterInitiation']);
  const rule = {
    id,
    isEnabled: status === 'Enabled',
    ...parseFilter(element),
    ...parseExpiration(checked(element.all('Expiration')[0], ['Days', 'Date', 'ExpiredObjectDeleteMarker'])),
    noncurrentDays: daysIn(noncurrent, 'NoncurrentDays'),
    noncurrentKept: numberIn(noncurrent, 'NewerNoncurrentVersions', 1, NONCURRENT_KEPT_MAX),
    uploadDays: daysIn(abort, 'DaysAfterInitiation'),
  };
  if ((abort || rule.removesMarkers) && (rule.tags.length > 0 || (rule.sizeAbove ?? rule.sizeBelow) !== undefined))
    throw new S3Error('InvalidRequest', 'a rule for multipart uploads or delete markers cannot filter by tags or sizes');
  return rule;
}

function parseFilter(rule: XmlElement): Pick<LifecycleRule, 'form' | 'prefix' | 'tags' | 'sizeAbove' | 'sizeBelow'> {
  const filter = checked(rule.all('Filter')[0], [...CONDITIONS, 'And']);
  if (filter && rule.textOf('Prefix') !== undefined)
    throw new S3Error('MalformedXML', 'a rule cannot have both Filter and Prefix');
  if (filter && filter.children.length > 1) throw new S3Error('MalformedXML', 'a Filter with several conditions must use And');
  const and = checked(filter?.all('And')[0], CONDITIONS);
  const parent = and ?? filter ?? rule;
  const prefix = parent.textOf('Prefix');
  if (Buffer.byteLength(prefix ?? '') > KEY_BYTES_MAX)
    throw new S3Error('InvalidArgument', `a prefix must be at most ${KEY_BYTES_MAX} bytes`);
  const tags = parent.all('Tag').map((tag) => [tag.textOf('Key') ?? '', tag.textOf('Value') ?? ''] as const);
  const sizeAbove = numberIn(parent, 'ObjectSizeGreaterThan', 0, Number.MAX_SAFE_INTEGER);
  const sizeBelow = numberIn(parent, 'ObjectSizeLessThan', (sizeAbove ?? 0) + 1, Number.MAX_SAFE_INTEGER);
  return { form: and ? 'And' : filter ? 'Filter' : 'Prefix', prefix, tags: checkTags(tags, 'object'), sizeAbove, sizeBelow };
}

function parseExpiration(expiration: XmlElement | undefined): Pick<LifecycleRule, 'days' | 'dateMs' | 'removesMarkers'> {
  if (!expiration) return {};
  const [date, markers] = [expiration.textOf('Date')?.trim(), expiration.textOf('ExpiredObjectDeleteMarker')?.trim()];
  if (markers !== undefined && markers !== 'true' && markers !== 'false')
    throw new S3Error('MalformedXML', 'ExpiredObjectDeleteMarker must be true or false');
  // Some clients send `false` along with Days or Date.
  const count = expiration.children.length;
  if (count !== 1 && !(count === 2 && markers === 'false'))
    throw new S3Error('MalformedXML', 'Expiration must have one of Days, Date and ExpiredObjectDeleteMarker');
  return {
    days: numberIn(expiration, 'Days', 1, LIFECYCLE_DAYS_MAX),
    dateMs: date === undefined ? undefined : parseDate(date),
    removesMarkers: markers === undefined ? undefined : markers === 'true',
  };
}

function parseDate(text: string): number {
  const day = /^(\d{4}-\d\d-\d\d)(T00:00:00(\.0+)?(Z|\+00:?00)?)?$/.exec(text)?.[1] ?? '';
  const dateMs = Date.parse(day);
  if (dateMs % DAY_MS !== 0 || !isoTime(dateMs).startsWith(day))
    throw new S3Error('InvalidArgument', 'Date must be midnight UTC in ISO 8601, such as 2030-01-01T00:00:00Z');
  return dateMs;
}

function describeRule(rule: LifecycleRule): XmlFields {
  const { form, days, dateMs, removesMarkers, noncurrentDays, uploadDays } = rule;
  const conditions = {
    Prefix: rule.prefix,
    Tag: rule.tags.map(([Key, Value]) => ({ Key, Value })),
    ObjectSizeGreaterThan: rule.sizeAbove,
    ObjectSizeLessThan: rule.sizeBelow,
  };
  const expiration = {
    Days: days,
    Date: dateMs === undefined ? undefined : isoTime(dateMs),
    ExpiredObjectDeleteMarker: removesMarkers,
  };
  const noncurrent = { NoncurrentDays: noncurrentDays, NewerNoncurrentVersions: rule.noncurrentKept };
  return {
    ID: rule.id,
    ...(form === 'Prefix' ? conditions : { Filter: form === 'And' ? { And: conditions } : conditions }),
    Status: rule.isEnabled ? 'Enabled' : 'Disabled',
    Expiration: (days ?? dateMs ?? removesMarkers) === undefined ? undefined : expiration,
    NoncurrentVersionExpiration: noncurrentDays === undefined ? undefined : noncurrent,
    AbortIncompleteMultipartUpload: uploadDays === undefined ? undefined : { DaysAfterInitiation: uploadDays },
  };
}
