/** A real API server of Kubernetes on a StorageCluster whose members are killed. */
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Agent, request } from 'undici';
import { freePorts } from '../../support/ports.ts';
import { eventually } from '../../support/system.ts';
import { MEMBERS, startStorageCluster } from './storage-cluster.ts';
import { KILLS, run } from './suite.ts';
import type { Suite } from './suite.ts';

interface ConfigMap {
  readonly metadata: { readonly name: string; readonly resourceVersion: string; readonly continue?: string };
  readonly data: { readonly count: string };
  readonly items: readonly ConfigMap[];
}

const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const WRITERS = 4;
const PAUSE_MS = 100;
const FOLLOWER_KILLS = 2;

/** It logs in with a client certificate. */
async function startApiServer(
  suite: Suite,
  { cluster, url, client }: Awaited<ReturnType<typeof startStorageCluster>>,
): Promise<string> {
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
    'etcd-servers': url,
    'etcd-cafile': file('etcd-ca.crt', await cluster.authorities()),
    'etcd-certfile': file('etcd-client.crt', client.certificate),
    'etcd-keyfile': file('etcd-client.key', client.key),
    'etcd-compaction-interval': '10s',
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'secure-port': port,
    'endpoint-reconciler-type': 'none',
    'cert-dir': suite.folder,
    'token-auth-file': file('tokens.csv', 'token,admin,1,system:masters\n'),
    'authorization-mode': 'RBAC',
    'service-account-key-file': key,
    'service-account-signing-key-file': key,
    'service-account-issuer': 'https://localhost',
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
  const storage = await startStorageCluster(suite);
  const { cluster } = storage;
  const stranger = ['--endpoints', storage.url, '--insecure-skip-tls-verify', 'get', '--prefix', '/registry'];
  const isRejected = (await run(suite.tool('etcdctl'), stranger)).output.includes('user name is empty');
  suite.report('`etcdctl get` without a certificate or password', isRejected ? 'is rejected' : 'is not rejected', isRejected);
  const server = await startApiServer(suite, storage);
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
      await sleep(PAUSE_MS);
      const name = `map-${writer}-${count}`;
      if (await write('POST', CONFIG_MAPS, { metadata: { name } })) tally.created.push(name);
      const { status, object } = await call('GET', `${CONFIG_MAPS}/counter`);
      if (status !== 200) continue;
      if (await write('PUT', `${CONFIG_MAPS}/counter`, { ...object, data: { count: String(Number(object.data.count) + 1) } }))
        tally.increments += 1;
    }
  });
  for (let count = 0; count < KILLS + FOLLOWER_KILLS; count += 1) {
    const leader = await cluster.leader();
    await storage.kill(count < KILLS ? leader : MEMBERS.filter((member) => member !== leader)[count - KILLS]!);
  }
  tally.isDone = true;
  await Promise.all(writing);
  const { versions, failed, longestMs, created, increments } = tally;
  const writes = `${versions.length} succeeded, ${failed} got an error; the slowest took ${longestMs.toFixed(0)} ms`;
  suite.report(
    `Writes of ${WRITERS} clients during ${KILLS} leader kills and ${FOLLOWER_KILLS} follower kills`,
    writes,
    versions.length > 0,
  );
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

  await storage.kill(...MEMBERS);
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
  const compacted = Number(/^quorate_etcd_compact_revision (\d+)/m.exec(await storage.metricsOf(await cluster.leader()))?.[1]);
  suite.report('The API server has compacted the history', `up to revision ${compacted}`, compacted > 0);
}
