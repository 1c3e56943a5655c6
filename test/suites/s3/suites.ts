/**
 * Runs the test suite of versitygw while members are killed. The tests that fail must be exactly those in
 * expected-failures.json. Most tests don't retry, so one that fails during an outage is repeated once while all members are up.
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { ServiceAddress } from '../../support/service-address.ts';
import type { LocalCluster } from '../../support/local-cluster.ts';
import { table } from '../../support/report.ts';
import { S3_KEYS, S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';
import { Killer } from './killer.ts';
import { run, tools, withCluster } from './setup.ts';
import type { Measured } from './setup.ts';

const KILL_PAUSE_MS = 6000;
const SELECTED = new RegExp(process.env['TEST'] ?? '');

/** The groups of versitygw for the operations that Quorate supports. */
const GROUPS = new RegExp(
  '^(Authentication|PresignedAuth|(Create|Head|Delete)Bucket|ListBuckets|GetBucketLocation|(Put|Post|Head|Get|Delete|Copy)Object|' +
    'DeleteObjects|GetObjectAttributes|ListObjects|ListObjectsV2|ListObjectVersions_VD|(Put|Get|Delete)(Object|Bucket)Tagging|' +
    '(Put|Get|Delete)BucketCors|PreflightOPTIONS|CORSMiddleware|(Create|Abort|Completed?)MultipartUpload|UploadPart|UploadPartCopy|' +
    'ListParts|ListMultipartUploads|(Uns|S)ignedStreaming?Payload(Trailer)?)_',
);

interface Suite {
  list(): Promise<readonly string[]>;
  /** Returns why the test failed, or an empty string. The test may create files in `folder`. */
  run(name: string, host: string, folder: string): Promise<string>;
}

const SUITES: Readonly<Record<string, Suite>> = {
  versitygw: {
    list: async () => (await run(['versitygw'])).output.split('\n').filter((name) => GROUPS.test(name)),
    run: async (name, host, folder) => {
      const { output } = await run(['versitygw', name, `http://${host}`, ...Object.values(S3_KEYS)], {}, folder);
      return /^RESULT "(.*)"$/m.exec(output)?.[1] ?? `no result: ${output.slice(-500)}`;
    },
  },
};

/** A failed test can leave buckets behind, which would make later tests fail. */
async function deleteBuckets(client: S3Client): Promise<void> {
  const isEmpty = async (): Promise<boolean> => {
    const listing = await client.ask('GET /');
    for (const bucket of listing.all('Name')) {
      const versions = await client.ask(`GET /${bucket}?versions`);
      const ids = versions.all('VersionId');
      const objects = versions.all('Key').map((key, at) => `<Object><Key>${key}</Key><VersionId>${ids[at]}</VersionId></Object>`);
      await client.ask(`POST /${bucket}?delete`, `<Delete>${objects.join('')}</Delete>`);
      await client.ask(`DELETE /${bucket}`);
    }
    return listing.status === 200 && listing.all('Name').length === 0;
  };
  await eventually('all buckets are deleted', () => isEmpty().catch(() => false));
}

async function runSuite(cluster: LocalCluster, suite: Suite, expected: readonly string[], log: string) {
  const names = (await suite.list()).filter((name) => SELECTED.test(name));
  const service = await ServiceAddress.open(cluster.members.map(({ s3Port }) => s3Port));
  const [killer, failures] = [new Killer(cluster, KILL_PAUSE_MS), new Map<string, string>()];
  const attempt = async (name: string): Promise<string> => {
    await deleteBuckets(new S3Client({ s3Port: service.port }));
    return suite.run(name, `127.0.0.1:${service.port}`, cluster.folder);
  };
  let [disturbed, repeated] = [0, 0];
  writeFileSync(log, '');
  for (const name of names) {
    const [{ recoveries }, startedMs] = [killer, Date.now()];
    let failure = await attempt(name);
    const sawOutage = killer.kills > recoveries;
    if (sawOutage) disturbed += 1;
    if (failure !== '' && sawOutage && !expected.includes(name)) {
      appendFileSync(log, `REPEAT ${name}: ${failure}\n`);
      repeated += 1;
      failure = await killer.paused(() => attempt(name));
    }
    appendFileSync(log, `${failure === '' ? 'PASS' : 'FAIL'} ${name} (${Date.now() - startedMs} ms) ${failure}\n`);
    if (failure !== '') failures.set(name, failure);
  }
  const { kills } = killer;
  await killer.stop();
  service.close();
  return { names, failures, kills, disturbed, repeated };
}

export async function measureSuites(): Promise<Measured> {
  const reasons = JSON.parse(readFileSync('test/suites/s3/expected-failures.json', 'utf8')) as Record<
    string,
    Record<string, string[]>
  >;
  const [totals, causes, problems]: [(string | number)[][], (string | number)[][], string[]] = [[], [], []];
  for (const [title, suite] of Object.entries(SUITES)) {
    const [byReason, log] = [reasons[title] ?? {}, `${tools}/../${title}.txt`];
    const expected = Object.values(byReason).flat();
    console.log(`running ${title}; the results are in ${log}`);
    const { names, failures, kills, disturbed, repeated } = await withCluster((cluster) =>
      runSuite(cluster, suite, expected, log),
    );
    const unexpected = [...failures].filter(([name]) => !expected.includes(name));
    const outdated = expected.filter((name) => SELECTED.test(name) && !failures.has(name));
    problems.push(...unexpected.map(([name, failure]) => `${title} ${name}: ${failure}`));
    problems.push(...outdated.map((name) => `${title} ${name} is in expected-failures.json, but did not fail`));
    totals.push([title, names.length, names.length - failures.size, failures.size, kills, disturbed, repeated]);
    for (const [reason, tests] of Object.entries(byReason))
      causes.push([title, tests.filter((name) => failures.has(name)).length, reason]);
    if (unexpected.length > 0) causes.push([title, unexpected.length, '**Unexpected**']);
  }
  const head = ['Suite', 'Tests', 'Passed', 'Failed', 'Kills', 'Ran during an outage', 'Repeated'];
  return { text: `${table(head, totals)}\n\n${table(['Suite', 'Failed', 'Reason'], causes)}`, problems };
}
