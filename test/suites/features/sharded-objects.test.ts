/** The content of objects in several shards, with the operator's pods, ports and certificates. The tests build on each other. */
import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { sha256 } from '../../e2e/support/interface-load.ts';
import { createNamespace, installOperator, kubectl, TestCluster, waitFor } from '../../e2e/support/kubernetes.ts';
import { S3Client } from '../../support/s3-client.ts';
import { VERSION } from '../../support/versions.ts';

jest.setTimeout(600_000);

const NAMESPACE = 'e2e-sharded-objects';
const OBJECTS = 40;
const cluster = new TestCluster(NAMESPACE, 'wide');
const checksums = new Map<string, string>();
let s3: S3Client;

async function chunksIn(member: string): Promise<number> {
  return (await cluster.nodeStatus(member)).objects?.chunks ?? 0;
}

async function expectAll(): Promise<void> {
  for (const [path, checksum] of checksums) expect([path, sha256((await s3.ask(`GET ${path}`)).bytes)]).toEqual([path, checksum]);
}

beforeAll(async () => {
  await installOperator();
  await createNamespace(NAMESPACE);
  await cluster.create({
    ...{ version: VERSION, replicas: 1, shards: 2, storage: { size: '2Gi' }, service: { type: 'NodePort' } },
    ...{ interfaces: { s3: { enabled: true } }, tls: { members: 'Require' } },
  });
  await cluster.kubectl('wait', 'stc/wide', '--for=condition=Ready', '--timeout=5m');
  const { data } = await cluster.object<{ data: Record<string, string> }>('secret', 'wide-binding');
  const { spec } = await cluster.object<{ spec: { ports: { name: string; nodePort: number }[] } }>('service', 'wide');
  const keys = { accessKeyId: atob(data['AWS_ACCESS_KEY_ID']!), secretAccessKey: atob(data['AWS_SECRET_ACCESS_KEY']!) };
  const s3Port = spec.ports.find(({ name }) => name === 's3')!.nodePort;
  s3 = new S3Client({ s3Port }, keys, (await cluster.kubernetes.nodePortHosts())[0]);
}, 600_000);

afterAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false');
});

test('uploads go to both shards', async () => {
  await waitFor('the bucket is created', () => s3.ask('PUT /photos'));
  for (let number = 0; number < OBJECTS; number += 1) {
    const [path, content] = [`/photos/${number}`, randomBytes(100_000)];
    expect((await s3.ask(`PUT ${path}`, content)).outcome).toBe(200);
    checksums.set(path, sha256(content));
  }
  const [first, second] = [await chunksIn('wide-shard-0-0'), await chunksIn('wide-shard-1-0')];
  expect([first > 0, second > 0, first + second]).toEqual([true, true, OBJECTS]);
  await expectAll();
});

test('a shard is removed only after its content has moved', async () => {
  await cluster.patch({ shards: 1 });
  await waitFor('the shard is gone', async () => (await cluster.list('storageshards')).length === 0 || null, 300_000);
  await cluster.ready(1);
  expect(await chunksIn('wide-shard-0-0')).toBe(OBJECTS);
  await expectAll();
});
