/** The storage tests of the Kubernetes API server, and a real API server whose storage fails over. */
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Agent, request } from 'undici';
import { freePorts, LocalCluster } from '../support/local-cluster.ts';
import { eventually } from '../support/system.ts';
import { newTlsFiles } from '../support/tls.ts';
import { addressesOf, killLeader, KILLS, run } from './suite.ts';
import type { Suite } from './suite.ts';

export async function runStorageTests(suite: Suite): Promise<void> {
  const members = Number(process.env['MEMBERS'] || 1);
  const start = async (): Promise<LocalCluster> =>
    LocalCluster.create({ program: suite.program, members, interfaces: ['etcd'], hasPassword: false });
  // With so many clusters, another socket sometimes takes a port before its member listens.
  const create = async (): Promise<LocalCluster> => start().catch(start);
  // The next one starts while a test runs.
  let next = create();
  let clusters = 0;
  const starter = createServer((socket) => {
    const closed = new Promise((resolve) => socket.on('error', resolve).on('close', resolve).resume());
    const cluster = next;
    next = cluster.then(create);
    clusters += 1;
    const stopped = cluster.then(async (started) => {
      socket.write(`${addressesOf(started).join(' ')}\n`);
      await closed;
      await started.stop();
    });
    suite.cleanups.push(async () => stopped);
  });
  suite.cleanups.push(
    async () => (await next).stop(),
    () => starter.close(),
  );
  await once(starter.listen(0, '127.0.0.1'), 'listening');
  const env = { CLUSTER_STARTER: `127.0.0.1:${(starter.address() as AddressInfo).port}` };
  const args = ['-test.v', '-test.timeout=30m', `-test.run=${process.env['TEST'] ?? ''}`];
  const { ok, output } = await run(suite.tool('storage.test'), args, { env, timeout: 0 });
  writeFileSync(join(suite.folder, 'storage.log'), output);
  for (const [what, indent] of [
    ['Tests', ''],
    ['Subtests', ' +'],
  ] as const) {
    const named = (result: string): string[] =>
      [...output.matchAll(new RegExp(`^${indent}--- ${result}: (\\S+)`, 'gm'))].map(([, name]) => name!);
    const [passed, failed, skipped] = [named('PASS'), named('FAIL'), named('SKIP')];
    suite.report(
      what,
      [`${passed.length} passed, ${skipped.length} skipped, ${failed.length} failed`, ...failed].join(' '),
      ok && passed.length > 0,
    );
  }
  suite.report('Clusters that they used', `${clusters}, each with ${members === 1 ? 'one member' : `${members} members`}`);
}

interface ConfigMap {
  readonly metadata: { readonly name: string; readonly resourceVersion: string; readonly continue?: string };
  readonly data: { readonly count: string };
  readonly items: readonly ConfigMap[];
}

const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const WRITERS = 4;

/** It connects to the members with TLS. */
async function startApiServer(suite: Suite, cluster: LocalCluster): Promise<string> {
  const file = (name: string, text: string | Buffer): string => (
    writeFileSync(join(suite.folder, name), text),
    join(suite.folder, name)
  );
  const key = file(
    'key.pem',
    generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs1', format: 'pem' }),
  );
  const [port] = await freePorts(1);
  const flags = {
    'etcd-servers': addressesOf(cluster)
      .map((address) => `https://${address}`)
      .join(),
    'etcd-cafile': join(cluster.tlsFolder(cluster.members[0]!), 'ca.crt'),
    'etcd-compaction-interval': '10s',
    ...{ 'bind-address': '127.0.0.1', 'advertise-address': '127.0.0.1', 'secure-port': port, 'endpoint-reconciler-type': 'none' },
    ...{
      'cert-dir': suite.folder,
      'token-auth-file': file('tokens.csv', 'token,admin,1,system:masters\n'),
      'authorization-mode': 'RBAC',
    },
    ...{
      'service-account-key-file': key,
      'service-account-signing-key-file': key,
      'service-account-issuer': 'https://localhost',
    },
    'service-cluster-ip-range': '10.96.0.0/24',
  };
  suite.start(
    'kube-apiserver',
    suite.tool('kube-apiserver'),
    Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
  );
  return `https://127.0.0.1:${port}`;
}

export async function runApiServer(suite: Suite): Promise<void> {
  const cluster = await suite.quorate({ tls: newTlsFiles({ clients: 'Require', http: 'AcceptBoth' }) });
  const server = await startApiServer(suite, cluster);
  const dispatcher = new Agent({ connect: { rejectUnauthorized: false } });
  suite.cleanups.push(async () => dispatcher.destroy());
  const headers = { authorization: 'Bearer token', 'content-type': 'application/json' };
  const call = async (method: 'GET' | 'POST' | 'PUT', path: string, body?: object) => {
    const answer = await request(server + path, { method, dispatcher, headers, body: body ? JSON.stringify(body) : null });
    const text = await answer.body.text();
    return { status: answer.statusCode, object: (text.startsWith('{') ? JSON.parse(text) : {}) as ConfigMap };
  };
  const isReady = async (): Promise<boolean> => (await call('GET', '/readyz').catch(() => null))?.status === 200;
  const kubectl = async (...args: string[]) =>
    run(suite.tool('kubectl'), [
      '-s',
      server,
      '--token=token',
      '--insecure-skip-tls-verify',
      `--cache-dir=${suite.folder}`,
      ...args,
    ]);
  await eventually('the API server is ready', isReady);
  await eventually(
    'there is a counter',
    async () => (await call('POST', CONFIG_MAPS, { metadata: { name: 'counter' }, data: { count: '0' } })).status === 201,
  );
  const applied = await kubectl('apply', '--server-side', '-f', 'crds');
  await eventually('the definitions are served', async () => (await kubectl('get', 'storageclusters')).ok);
  suite.report('`kubectl apply` of our CRDs', applied.ok ? 'succeeds' : applied.output, applied.ok);

  const { resourceVersion } = (await call('GET', CONFIG_MAPS)).object.metadata;
  const watch = await request(`${server}${CONFIG_MAPS}?watch=1&resourceVersion=${resourceVersion}`, { dispatcher, headers });
  const watched: string[] = [];
  createInterface(watch.body)
    .on('error', () => undefined)
    .on('line', (line) => watched.push((JSON.parse(line) as { object: ConfigMap }).object.metadata.resourceVersion));
  const tally = { created: [] as string[], versions: [] as string[], increments: 0, failed: 0, longestMs: 0, isDone: false };
  const write = async (method: 'POST' | 'PUT', path: string, body: object): Promise<boolean> => {
    const startMs = performance.now();
    const { status, object } = await call(method, path, body);
    tally.longestMs = Math.max(tally.longestMs, performance.now() - startMs);
    if (status < 300) tally.versions.push(object.metadata.resourceVersion);
    else if (status !== 409) tally.failed += 1;
    return status < 300;
  };
  const writing = Array.from({ length: WRITERS }, async (_, writer) => {
    for (let count = 0; !tally.isDone; count += 1) {
      const name = `map-${writer}-${count}`;
      if (await write('POST', CONFIG_MAPS, { metadata: { name } })) tally.created.push(name);
      const { status, object } = await call('GET', `${CONFIG_MAPS}/counter`);
      if (status !== 200) continue;
      if (await write('PUT', `${CONFIG_MAPS}/counter`, { ...object, data: { count: String(Number(object.data.count) + 1) } }))
        tally.increments += 1;
    }
  });
  for (let count = 0; count < KILLS; count += 1) await killLeader(cluster);
  tally.isDone = true;
  await Promise.all(writing);
  const { versions, failed, longestMs, created, increments } = tally;
  const writes = `${versions.length} succeeded, ${failed} got an error; the slowest took ${longestMs.toFixed(0)} ms`;
  suite.report(`Writes of ${WRITERS} clients while our leader is killed ${KILLS} times`, writes, versions.length > 0);
  const newest = String(Math.max(...versions.map(Number)));
  await eventually('the watch is up to date', () => watched.includes(newest), 30_000);
  const seen = new Set(watched);
  const [missed, disordered] = [
    versions.filter((each) => !seen.has(each)),
    watched.filter((each, at) => Number(each) <= Number(watched[at - 1])),
  ];
  suite.report(
    'One watch during that time',
    `${watched.length} events, ${missed.length} missing, ${disordered.length} repeated or out of order`,
    missed.length + disordered.length === 0,
  );

  for (const member of cluster.members) await cluster.kill(member);
  await cluster.startAll();
  await eventually(
    'the API server writes again',
    async () => (await call('POST', CONFIG_MAPS, { metadata: { generateName: 'later-' } })).status === 201,
  );
  const listed = new Set((await kubectl('get', 'configmaps', '--chunk-size=100', '-o', 'name')).output.split('\n'));
  const lost = created.filter((name) => !listed.has(`configmap/${name}`)).length;
  suite.report('Objects after all members were killed and restarted', `${lost} of ${created.length} lost`, lost === 0);
  const count = Number((await call('GET', `${CONFIG_MAPS}/counter`)).object.data.count);
  suite.report(
    'A counter that the clients increase with optimistic locking',
    `${count} after ${increments} acknowledged increments`,
    count >= increments && count <= increments + failed,
  );
  const compacted = await cluster.metric(await cluster.leader(), 'quorate_etcd_compact_revision');
  suite.report('The API server has compacted the history', `up to revision ${compacted}`, compacted > 0);
}
