/** A cluster without static keys is restored in place, drilled and rebuilt. One pod stands in for S3 and STS. The tests build on each other. */
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { API_VERSION, LABELS } from '../../../src/api/storage-cluster.ts';
import { apply, command, createNamespace, installOperator, kubectl, TestCluster, waitFor } from '../../e2e/support/kubernetes.ts';
import { ROLE } from '../../support/identity-server.ts';
import { buildProgram } from '../../support/program.ts';
import { newTlsFiles } from '../../support/tls.ts';
import { VERSION } from '../../support/versions.ts';

jest.setTimeout(600_000);

const namespace = 'e2e-restore';
const HOST = `storage.${namespace}.svc`;
const orders = new TestCluster(namespace, 'orders');
const endpoint = `https://${HOST}:9000`;
const s3 = { bucket: 'backups', endpoint, stsEndpoint: endpoint, caSecret: 'ca', webIdentity: { roleArn: ROLE } };
const SPEC = {
  ...{ version: VERSION, replicas: 1, storage: { size: '1Gi' } },
  backup: { logIntervalSeconds: 1, storage: { serviceAccountName: 'archiver', s3 }, drill: { schedule: '@yearly' } },
};

/** It only issues credentials for a token with the right subject and audience. */
const STAND_IN = `
const files = new Map();
process.on('SIGTERM', () => process.exit());
require('https').createServer({ key: process.env.KEY, cert: process.env.CERTIFICATE }, async (call, answer) => {
  const [body, url] = [await require('stream/consumers').buffer(call), new URL(call.url, 'https://storage')];
  const reply = (status, content) => answer.writeHead(status).end(content);
  if (call.method === 'POST') {
    const { sub, aud } = JSON.parse(Buffer.from(new URLSearchParams(String(body)).get('WebIdentityToken').split('.')[1], 'base64url'));
    if (sub !== 'system:serviceaccount:${namespace}:archiver' || String(aud) !== 'sts.amazonaws.com') return reply(403, '<Code>AccessDenied</Code>');
    const fields = { AccessKeyId: 'id', SecretAccessKey: 'secret', SessionToken: 'session', Expiration: new Date(Date.now() + 3600000).toISOString() };
    return reply(200, Object.entries(fields).map(([tag, value]) => '<' + tag + '>' + value + '</' + tag + '>').join(''));
  }
  const [name, prefix] = [url.pathname.slice('/backups/'.length), url.searchParams.get('prefix')];
  if (call.headers['x-amz-security-token'] !== 'session') return reply(403, '<Code>AccessDenied</Code>');
  if (prefix !== null) {
    const keys = [...files.keys()].filter((key) => key.startsWith(prefix)).map((key) => '<Key>' + key + '</Key>');
    return reply(200, '<ListBucketResult>' + keys.join('') + '</ListBucketResult>');
  }
  if (call.method === 'GET') return files.has(name) ? reply(200, files.get(name)) : reply(404, '<Code>NoSuchKey</Code>');
  call.method === 'PUT' ? files.set(name, body) : files.delete(name);
  reply(200);
}).listen(9000);`;

let program: string;
const quorate = (...words: readonly string[]): Promise<string> =>
  command(process.execPath, program, `--namespace=${namespace}`, ...words);
const create = (kind: string, name: string, rest: object = {}, apiVersion = 'v1') =>
  apply({ apiVersion, kind, metadata: { name, namespace, labels: { app: name } }, ...rest });
const until = (object: string, path: string, value: string) =>
  orders.kubectl('wait', object, `--for=jsonpath={.status.${path}}=${value}`, '--timeout=5m');

beforeAll(async () => {
  program = buildProgram();
  await kubectl('delete', 'namespace', namespace, '--ignore-not-found', '--wait=true');
  await installOperator();
  await createNamespace(namespace);
  const tls = newTlsFiles({}, [HOST]);
  await create('Secret', 'ca', { stringData: { 'ca.crt': tls['ca.crt'] } });
  await create('ServiceAccount', 'archiver');
  const container = {
    ...{ name: 'storage', image: `quorate:${VERSION}`, command: ['node', '-e', STAND_IN] },
    env: [
      { name: 'KEY', value: tls['tls.key'] },
      { name: 'CERTIFICATE', value: tls['tls.crt'] },
    ],
    securityContext: {
      allowPrivilegeEscalation: false,
      runAsNonRoot: true,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
  };
  await waitFor('the namespace has its service account', () => create('Pod', 'storage', { spec: { containers: [container] } }));
  await create('Service', 'storage', { spec: { selector: { app: 'storage' }, ports: [{ port: 9000 }] } });
  await orders.create(SPEC);
}, 600_000);

afterAll(() => kubectl('delete', 'namespace', namespace, '--ignore-not-found', '--wait=false'));

test('it archives with a web identity, keeps a backup, and passes a drill', async () => {
  await orders.ready(1, undefined, 400_000);
  await quorate('connect', 'orders', 'SET', 'order', 'right');
  await create('Backup', 'good', { spec: { cluster: 'orders', keep: true } }, API_VERSION);
  await until('qbackup/good', 'kept', 'true');
  await until('stc/orders', 'restoreDrill.result', 'Passed');
});

test('it is restored in place, but not to a time outside the window', async () => {
  await quorate('connect', 'orders', 'SET', 'order', 'wrong');
  const [{ metadata, status }, kept] = [await orders.get(), await orders.uids('secrets,services')];
  const words = ['restore-in-place', 'orders', `--confirm=${metadata.uid}/1`];
  await expect(quorate(...words, '--time=2020-01-01T00:00:00Z')).rejects.toThrow('restoreInPlace.time');
  expect(await quorate(...words, '--backup=good')).toContain('before-restore-');
  expect(await quorate('connect', 'orders', 'GET', 'order')).toContain('right');
  expect([(await orders.get()).status?.clusterId, await orders.uids('secrets,services')]).toEqual([status?.clusterId, kept]);
});

test('a rebuild with the same request gets the restored data, and restores nothing else', async () => {
  const { restoreInPlace } = (await orders.get()).spec;
  await orders.remove();
  await orders.kubectl('delete', 'pvc', `--selector=${LABELS.cluster}=orders`);
  await orders.create({ ...SPEC, restoreInPlace });
  expect((await orders.ready(1, undefined, 400_000)).status?.restoreInPlace?.state).toBe('Refused');
  expect(await quorate('connect', 'orders', 'GET', 'order')).toContain('right');
});
