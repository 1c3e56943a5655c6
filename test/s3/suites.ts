/** The test suites of versitygw and minio-go. A test may only fail if expected-failures.json says why. */
import { readFileSync, writeFileSync } from 'node:fs';
import { table } from '../support/report-page.ts';
import { S3_KEYS } from '../support/s3-client.ts';
import { run, tools, withCluster } from './setup.ts';
import type { Measured } from './setup.ts';

/** The groups of versitygw for operations that we support. */
const GROUPS =
  '^(Authentication|PresignedAuth|(Create|Head|Delete)Bucket|ListBuckets|GetBucketLocation|(Put|Head|Get|Delete|Copy)Object|DeleteObjects|' +
  'GetObjectAttributes|ListObjects|ListObjectsV2|ListObjectVersions_VD|(Put|Get|Delete)ObjectTagging|(Create|Abort|Complete)MultipartUpload|' +
  'CompletedMultipartUpload|UploadPart|UploadPartCopy|ListParts|ListMultipartUploads|(Uns|S)ignedStreaming?Payload(Trailer)?)_';

/** By test: why it has failed; empty if it has passed. */
type Results = ReadonlyMap<string, string>;

async function versitygw(host: string): Promise<Results> {
  const { output } = await run(['versitygw', `http://${host}`, S3_KEYS.accessKeyId, S3_KEYS.secretAccessKey, GROUPS]);
  return new Map([...output.matchAll(/^RESULT (\S+) "(.*)"$/gm)].map(([, name = '', failure = '']) => [name, failure]));
}

async function minio(host: string): Promise<Results> {
  const keys = { ACCESS_KEY: S3_KEYS.accessKeyId, SECRET_KEY: S3_KEYS.secretAccessKey };
  const { code, output } = await run(['minio-go'], {
    ...keys,
    SERVER_ENDPOINT: host,
    ENABLE_HTTPS: '0',
    ENABLE_KMS: '0',
    MINT_MODE: 'full',
    RUN_ON_FAIL: '1',
  });
  if (code !== 0) throw new Error(`minio-go exited with ${code}: ${output.slice(-2000)}`);
  const results = new Map<string, string>();
  for (const line of output.split('\n').filter((each) => each.startsWith('{'))) {
    const { name = '', status, message, error } = JSON.parse(line) as Partial<Record<string, string>>;
    const test = name.replace('minio-go: ', '');
    if (!results.get(test))
      results.set(test, status === 'PASS' ? '' : status === 'NA' ? 'NotImplemented' : `${message}: ${error}`);
  }
  return results;
}

export async function measureSuites(): Promise<Measured> {
  const expected = JSON.parse(readFileSync('test/s3/expected-failures.json', 'utf8')) as Record<string, Record<string, string[]>>;
  const [rows, problems]: [(string | number)[][], string[]] = [[], []];
  for (const [suite, runSuite] of Object.entries({ versitygw, 'minio-go': minio })) {
    const results = await withCluster((cluster) => runSuite(`127.0.0.1:${cluster.members[0]!.s3Port}`));
    const failed = [...results].filter(([, failure]) => failure !== '');
    writeFileSync(`${tools}/../${suite}.txt`, failed.map((each) => `${each.join(': ')}\n`).join(''));
    const reasons = Object.entries(expected[suite] ?? {});
    const unexpected = failed.filter(([name]) => !reasons.some(([, names]) => names.includes(name)));
    if (results.size === 0) problems.push(`${suite} ran no test`);
    problems.push(...unexpected.map(([name, failure]) => `${suite} ${name}: ${failure}`));
    rows.push([suite, `passed, out of ${results.size}`, results.size - failed.length]);
    for (const [reason, names] of reasons)
      rows.push(['', `failed: ${reason}`, failed.filter(([name]) => names.includes(name)).length]);
    if (unexpected.length > 0) rows.push(['', 'failed unexpectedly', unexpected.length]);
  }
  return { text: table(['Suite', 'Result', 'Tests'], rows), problems };
}
