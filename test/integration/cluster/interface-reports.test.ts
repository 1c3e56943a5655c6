/** What a member reports about the S3 API and the etcd API, in its status and its metrics. */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { readNodeStatus } from '../../../src/api/node-status.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';

let cluster: LocalCluster;
let member: LocalMember;
let etcd: EtcdClient;

const get = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${member.httpPort}${path}`);

/** Waits until the metric has as many series as expected, because a rendering is reused for a moment. */
async function expectSeries(name: string, expected: readonly string[]): Promise<void> {
  let series: string[] = [];
  await eventually(`${name} has ${expected.length} series`, async () => {
    const lines = (await (await get('/metrics')).text()).split('\n');
    series = lines.filter((line) => line.startsWith(`${name}{`)).map((line) => line.slice(name.length));
    return series.length >= expected.length;
  });
  expect(series.sort()).toEqual(expected.toSorted());
}

beforeAll(async () => {
  cluster = await LocalCluster.create({ program: buildProgram(), members: 1, interfaces: ['s3', 'etcd'] });
  member = cluster.members[0]!;
  etcd = new EtcdClient(member.etcdPort);
});

afterAll(async () => {
  etcd.session.destroy();
  await cluster.stop();
});

test('S3 requests are counted by operation and status, and clients cannot invent labels', async () => {
  const s3 = new S3Client(member);
  await s3.ask('PUT /photos');
  for (const key of ['cat', 'dog']) await s3.ask(`PUT /photos/${key}`, Buffer.alloc(70_000));
  for (const line of ['GET /photos/cat', 'GET /photos/bird', 'GET /photos?invented']) await s3.ask(line);
  await fetch(`${s3.endpoint}/photos/cat`);
  await expectSeries('quorate_s3_requests_total', [
    '{operation="PUT bucket",code="200"} 1',
    '{operation="PUT object",code="200"} 2',
    '{operation="GET object",code="200"} 1',
    '{operation="GET object",code="404"} 1',
    '{operation="other",code="501"} 1',
    '{operation="other",code="403"} 1',
  ]);
  expect(await cluster.metric(member, 'quorate_s3_request_seconds_count{operation="PUT object"}')).toBe(2);
  await eventually('the disk was measured', async () => (await cluster.metric(member, 'quorate_chunk_free_bytes')) > 0);
});

test('etcd requests are counted by method and status, and streams are not timed', async () => {
  await expect(etcd.put('early', '')).rejects.toThrow('user name is empty');
  await etcd.logIn('default', PASSWORD);
  for (const value of ['one', 'two']) await etcd.put('key', value);
  await expect(etcd.range('key', '', { revision: 99 })).rejects.toThrow('future revision');
  await fetch(`http://127.0.0.1:${member.etcdPort}/v3/invented`, { method: 'POST' });
  const [closed, open] = [etcd.watch('key'), etcd.watch('key')];
  await eventually('the watches are created', () => closed.responses.length > 0 && open.responses.length > 0);
  closed.stream.destroy();
  await expectSeries('quorate_etcd_requests_total', [
    '{operation="KV/Put",code="invalidArgument"} 1',
    '{operation="Auth/Authenticate",code="ok"} 1',
    '{operation="KV/Put",code="ok"} 2',
    '{operation="KV/Range",code="outOfRange"} 1',
    '{operation="other",code="unimplemented"} 1',
    '{operation="Watch/Watch",code="cancelled"} 1',
  ]);
  expect(await cluster.metric(member, 'quorate_etcd_request_seconds_count{operation="KV/Put"}')).toBe(3);
  expect(await cluster.metric(member, 'quorate_etcd_request_seconds_count{operation="Watch/Watch"}')).toBeNaN();
});

test('the status of the member counts what both APIs store', async () => {
  expect(readNodeStatus(await (await get('/status')).json())).toMatchObject({
    value: {
      objects: {
        buckets: 1,
        objects: 2,
        chunkBytes: 140_000,
        memoryBytes: await cluster.metric(member, 'quorate_object_memory_bytes'),
      },
      etcd: { keys: 1, revision: 3, compactedRevision: 0, leases: 0, watches: 1 },
    },
  });
});
