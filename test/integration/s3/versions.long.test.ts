/** Versioning and lifecycle rules through the S3 API. */
import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { parseClusterId } from '../../../src/base/ids.ts';
import { passwordHash } from '../../../src/api/users/users-file.ts';
import { archiverOf, seedMember } from '../../support/local-archiver.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { chunkFiles, S3Client } from '../../support/s3-client.ts';
import type { S3Response } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';

const options = {
  program: buildProgram(),
  members: 1,
  interfaces: ['s3'],
  limits: { garbageGraceMs: 1000 },
  users: 'user app on >secret ~s3://* +get +set',
} as const;
const clusters: LocalCluster[] = [];
let s3: S3Client;

const idOf = ({ headers }: S3Response): string => headers.get('x-amz-version-id') ?? 'none';
const setVersioning = (bucket: string, status: string) =>
  s3.ask(`PUT /${bucket}?versioning`, `<VersioningConfiguration><Status>${status}</Status></VersioningConfiguration>`);
const setRule = (bucket: string, rule: string, client = s3) =>
  client.ask(`PUT /${bucket}?lifecycle`, `<LifecycleConfiguration><Rule>${rule}</Rule></LifecycleConfiguration>`);
const ENABLED = '<Status>Enabled</Status>';
const ONE_DAY = `${ENABLED}<Expiration><Days>1</Days></Expiration>`;

async function emptyMember() {
  const cluster = await LocalCluster.prepare(options);
  clusters.push(cluster);
  const member = cluster.members[0]!;
  await cluster.start(member);
  return { cluster, member, memberId: (await cluster.status(member))!.memberId };
}

async function createVersioned(bucket: string): Promise<void> {
  await s3.ask(`PUT /${bucket}`);
  expect((await setVersioning(bucket, 'Enabled')).outcome).toBe(200);
}

beforeAll(async () => {
  const { cluster, member, memberId } = await emptyMember();
  const identity = { clusterId: 'local-test', generation: { number: 1, id: '0'.repeat(16) }, epoch: 1 };
  await cluster.admin(member, ADMIN_PATHS.bootstrap, {
    ...identity,
    members: [{ id: memberId, name: member.name }],
  });
  await cluster.leader();
  s3 = new S3Client(member);
});

afterAll(() => Promise.all(clusters.map((cluster) => cluster.stop())));

test('objects from before versioning become null versions', async () => {
  await s3.ask('PUT /old');
  await s3.ask('PUT /old/a', 'before');
  await setVersioning('old', 'Enabled');
  const id = idOf(await s3.ask('PUT /old/a', 'after'));
  expect(String((await s3.ask('GET /old/a?versionId=null')).bytes)).toBe('before');
  await setVersioning('old', 'Suspended');
  await s3.ask('PUT /old/a', 'suspended');
  expect((await s3.ask('GET /old?versioning')).all('Status')).toEqual(['Suspended']);
  expect((await s3.ask('GET /old?versions')).all('VersionId')).toEqual(['null', id]);
  expect((await s3.ask('GET /old?versions&key-marker=a&version-id-marker=null')).all('VersionId')).toEqual([id]);
});

test('a delete marker hides an object until it is deleted itself', async () => {
  await createVersioned('marks');
  const first = idOf(await s3.ask('PUT /marks/a', 'first'));
  const marker = idOf(await s3.ask('DELETE /marks/a'));
  const hidden = await s3.ask('GET /marks/a');
  expect([hidden.outcome, idOf(hidden), hidden.headers.get('x-amz-delete-marker')]).toEqual(['NoSuchKey', marker, 'true']);
  expect((await s3.ask(`GET /marks/a?versionId=${marker}`)).outcome).toBe('MethodNotAllowed');
  expect((await s3.ask('GET /marks/a?versionId=null')).outcome).toBe('NoSuchVersion');
  expect((await s3.ask('GET /marks')).all('Key')).toEqual([]);
  expect((await s3.ask('DELETE /marks')).outcome).toBe('BucketNotEmpty');
  expect((await s3.ask('PUT /marks/a', 'x', { 'if-match': '*' })).outcome).toBe('NoSuchKey');
  const second = idOf(await s3.ask('PUT /marks/a', 'second', { 'if-none-match': '*' }));
  const objects = [second, marker].map((id) => `<Object><Key>a</Key><VersionId>${id}</VersionId></Object>`);
  expect((await s3.ask('POST /marks?delete', `<Delete>${objects.join('')}</Delete>`)).all('DeleteMarkerVersionId')).toEqual([
    marker,
  ]);
  expect(idOf(await s3.ask('HEAD /marks/a'))).toBe(first);
});

test('copies, tags and multipart uploads work with versions', async () => {
  await createVersioned('kinds');
  const first = idOf(await s3.ask('PUT /kinds/a', 'first'));
  const source = { 'x-amz-copy-source': `/kinds/a?versionId=${first}` };
  const upload = `/kinds/a?uploadId=${(await s3.ask('POST /kinds/a?uploads')).all('UploadId').join()}`;
  await s3.ask('PUT /kinds/a', 'second');
  const [etag] = (await s3.ask(`PUT ${upload}&partNumber=1`, null, source)).all('ETag');
  const parts = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`;
  const joined = idOf(await s3.ask(`POST ${upload}`, parts));
  expect(idOf(await s3.ask(`POST ${upload}`, parts))).toBe(joined);
  const copied = await s3.ask('PUT /kinds/a', null, source);
  expect(copied.headers.get('x-amz-copy-source-version-id')).toBe(first);
  for (const id of [joined, idOf(copied)]) expect(String((await s3.ask(`GET /kinds/a?versionId=${id}`)).bytes)).toBe('first');
  await s3.ask(
    `PUT /kinds/a?tagging&versionId=${first}`,
    '<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>',
  );
  expect((await s3.ask(`GET /kinds/a?tagging&versionId=${first}`)).all('Value')).toEqual(['v']);
  expect((await s3.ask('GET /kinds/a?tagging')).all('Value')).toEqual([]);
  expect(idOf(await s3.ask(`GET /kinds/a?attributes&versionId=${first}`, null, { 'x-amz-object-attributes': 'ETag' }))).toBe(
    first,
  );
});

test('a listing of versions continues after a version that was deleted since', async () => {
  await createVersioned('pages');
  for (const line of ['PUT a', 'PUT a', 'DELETE a', 'PUT b/1', 'DELETE b/2', 'PUT c'])
    await s3.ask(line.replace(' ', ' /pages/'));
  const seen: string[] = [];
  for (let query: string | null = ''; query !== null;) {
    const page = await s3.ask(`GET /pages?versions&delimiter=/&max-keys=1${query}`);
    const [[key], [id = '']] = [page.all('NextKeyMarker'), page.all('NextVersionIdMarker')];
    seen.push([...page.all('Key'), ...page.all('Size'), ...page.all('Prefix')].join(''));
    if (id !== '') await s3.ask(`DELETE /pages/${key}?versionId=${id}`);
    query = key === undefined ? null : `&key-marker=${key}&version-id-marker=${id}`;
  }
  expect(seen).toEqual(['a', 'a0', 'a0', 'b/', 'c0']);
});

test('lifecycle rules are returned as they were given, and expire objects', async () => {
  await s3.ask('PUT /rules');
  const tag = '<Tag><Key>k</Key><Value>v</Value></Tag>';
  for (const filter of [`<Filter><And><Prefix>a</Prefix>${tag}</And></Filter>`, '<Filter></Filter>', '<Prefix>a</Prefix>']) {
    await setRule('rules', `<ID>a b</ID>${filter}${ONE_DAY}`);
    expect((await s3.ask('GET /rules?lifecycle')).all('Rule')).toEqual([`<ID>a b</ID>${filter}${ONE_DAY}`]);
  }
  for (const line of ['PUT /rules/a', 'HEAD /rules/a'])
    expect((await s3.ask(line)).headers.get('x-amz-expiration')).toMatch(/^expiry-date=".* 00:00:00 GMT", rule-id="a%20b"$/);
  await s3.ask('PUT /rules/b');
  await setRule('rules', `<Prefix>a</Prefix>${ENABLED}<Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration>`);
  await eventually('the object expires', async () => (await s3.ask('GET /rules')).all('Key').join() === 'b');
  await s3.ask('DELETE /rules?lifecycle');
  expect((await s3.ask('GET /rules?lifecycle')).outcome).toBe('NoSuchLifecycleConfiguration');
});

test.each([
  [`${ONE_DAY}<Transition><Days>1</Days></Transition>`, 'NotImplemented'],
  [`${ONE_DAY}<Filter><Suffix>a</Suffix></Filter>`, 'MalformedXML'],
  [`${ONE_DAY}<Filter>a</Filter>`, 'MalformedXML'],
  [`${ONE_DAY}<Filter/><Prefix>a</Prefix>`, 'MalformedXML'],
  [`${ENABLED}<Expiration><Days>0</Days></Expiration>`, 'InvalidArgument'],
  [`${ENABLED}<Expiration><Date>2030-01-01T01:00:00Z</Date></Expiration>`, 'InvalidArgument'],
  [`${ENABLED}<Expiration><Date>2030-02-30T00:00:00Z</Date></Expiration>`, 'InvalidArgument'],
  [ENABLED, 'InvalidRequest'],
])('the rule %s is rejected with %s', async (rule, code) => {
  expect((await setRule('old', rule)).outcome).toBe(code);
});

test('a user that may not delete objects cannot set a rule that does', async () => {
  const app = new S3Client(clusters[0]!.members[0]!, { accessKeyId: 'app', secretAccessKey: passwordHash('secret') });
  expect((await setRule('old', ONE_DAY, app)).outcome).toBe('AccessDenied');
});

test('an old version keeps its content through garbage collection, an archive and a restore', async () => {
  const [source, content] = [clusters[0]!, randomBytes(70_000)];
  await createVersioned('kept');
  const id = idOf(await s3.ask('PUT /kept/a', content));
  const files = chunkFiles(source.members[0]!).length;
  const brief = idOf(await s3.ask('PUT /kept/a', randomBytes(70_000)));
  await s3.ask('DELETE /kept/a');
  await s3.ask(`DELETE /kept/a?versionId=${brief}`);
  await eventually('the deleted version is swept', () => chunkFiles(source.members[0]!).length === files);
  const { parts, round } = archiverOf(source);
  await round();
  const { cluster, member, memberId } = await emptyMember();
  const [archive, ids] = [parts.archive, { memberId, clusterId: parseClusterId('copy')! }];
  await seedMember(archive, {}, member, ids);
  await cluster.leader();
  for (const client of [s3, new S3Client(member)])
    expect((await client.ask(`GET /kept/a?versionId=${id}`)).bytes).toEqual(content);
});

test('a delete or a write whose version or condition would be ignored changes nothing', async () => {
  await createVersioned('careful');
  await s3.ask('PUT /careful/a', 'kept');
  await s3.ask('PUT /careful/source', 'other');
  const early = 'Mon, 01 Jan 2001 00:00:00 GMT';
  for (const [line, headers, outcome] of [
    ['DELETE /careful/a?versionId=', {}, 'InvalidArgument'],
    ['DELETE /careful/a', { 'if-none-match': '*' }, 'NotImplemented'],
    ['DELETE /careful/a', { 'if-unmodified-since': early }, 'NotImplemented'],
    ['PUT /careful/a', { 'if-unmodified-since': early }, 'NotImplemented'],
    ['PUT /careful/a', { 'content-range': 'bytes 2-3/4' }, 'NotImplemented'],
    ['PUT /careful/a', { 'x-amz-copy-source': 'careful/source?versionId=' }, 'InvalidArgument'],
  ] as const)
    expect([line, headers, (await s3.ask(line, null, headers)).outcome]).toEqual([line, headers, outcome]);
  for (const [element, code] of [
    ['<Size>1</Size>', 'NotImplemented'],
    [`<LastModifiedTime>${early}</LastModifiedTime>`, 'NotImplemented'],
    ['<VersionID>null</VersionID>', 'NotImplemented'],
    ['<VersionId/>', 'InvalidArgument'],
    ['<ETag/>', 'PreconditionFailed'],
  ]) {
    const answer = await s3.ask('POST /careful?delete', `<Delete><Object><Key>a</Key>${element}</Object></Delete>`);
    expect([element, answer.all('Code')]).toEqual([element, [code]]);
  }
  expect(String((await s3.ask('GET /careful/a')).bytes)).toBe('kept');
  expect((await s3.ask('GET /careful?versions&key-marker=&version-id-marker=')).all('Key')).toEqual(['a', 'source']);
});

test('a repeated completion succeeds only with the same ETags', async () => {
  await createVersioned('twice');
  const upload = `/twice/a?uploadId=${(await s3.ask('POST /twice/a?uploads')).all('UploadId').join()}`;
  const completion = async (number: number): Promise<string> => {
    const etag = (await s3.ask(`PUT ${upload}&partNumber=${number}`, `part ${number}`)).headers.get('etag');
    return `<CompleteMultipartUpload><Part><PartNumber>${number}</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`;
  };
  const [first, second] = [await completion(1), await completion(2)];
  const outcomes = [];
  const odd = first.replace(/<ETag>.*<\/ETag>/, '<ETag>abc</ETag>');
  for (const body of [odd, first, first, second]) outcomes.push((await s3.ask(`POST ${upload}`, body)).outcome);
  expect(outcomes).toEqual(['InvalidPart', 200, 200, 'NoSuchUpload']);
});
