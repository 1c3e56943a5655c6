/** `kubectl quorate` against three real members, reached as in a real cluster: through the API server, with a user's permissions. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { V1PolicyRule } from '@kubernetes/client-node';
import { load } from 'js-yaml';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { API_VERSION, KIND, parseStorageCluster } from '../../../src/api/storage-cluster.ts';
import { downloadSnapshot } from '../../../src/backup/snapshot-file.ts';
import { MemberAdmin } from '../../../src/tools/inspect/member-admin.ts';
import type { Advice } from '../../../src/tools/inspect/view/advice-text.ts';
import type { ExplainView } from '../../../src/tools/inspect/view/explain-text.ts';
import type { StoredStorageCluster } from '../../../src/system/kubernetes/objects.ts';
import { issueAuthority } from '../../../src/system/tls/issue.ts';
import { sharedChildren } from '../../../src/operator/render/shared.ts';
import { selectorLabels, shardNamed } from '../../../src/operator/render/names.ts';
import { present } from '../../../src/base/assert.ts';
import { KubeconfigFile, runQuorate } from '../../support/command-line.ts';
import type { Ran } from '../../support/command-line.ts';
import { FakeApiServer } from '../../support/fake-api-server.ts';
import type { FakeRequest } from '../../support/fake-api-server.ts';
import { LocalCluster, PASSWORD, TOKEN } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { newTlsFiles } from '../../support/tls.ts';
import { eventually } from '../../support/system.ts';

const NAMESPACE = 'shop';
const PLAIN = { clients: 'Disabled', members: 'Disabled', http: 'Disabled' } as const;
const authority = issueAuthority(Date.now());
const tls = newTlsFiles(PLAIN, ['*.orders-members.shop.svc'], authority);
const program = buildProgram();
const server = new FakeApiServer();
let cluster: LocalCluster;
let kubeconfig: KubeconfigFile;

function run(words: readonly string[], env: Readonly<Record<string, string>> = {}, input = ''): Promise<Ran> {
  return runQuorate(words, { env: { ...kubeconfig.env, ...env }, input, program: 'kubectl quorate' });
}

/** Creates the objects and status that the operator would have written. */
function putObjects(): void {
  const put = (collection: string, object: object): void => {
    server.objects.put(collection, object as Parameters<typeof server.objects.put>[1]);
  };
  const clusterObject = server.objects.get('quorate.io/v1alpha1/storageclusters', NAMESPACE, 'orders');
  if (clusterObject !== undefined) return;
  put('quorate.io/v1alpha1/storageclusters', {
    apiVersion: API_VERSION,
    kind: KIND,
    metadata: { name: 'orders', namespace: NAMESPACE, generation: 1 },
    spec: { version: '0.1.0' },
    status: { clusterId: 'local-test', generation: { number: 1, id: '0'.repeat(16) }, observedAt: new Date().toISOString() },
  });
  for (const [at, member] of cluster.members.entries()) {
    put('v1/pods', {
      metadata: { name: member.name, namespace: NAMESPACE, labels: selectorLabels(shardNamed('orders', 0)) },
      spec: { nodeName: `worker-${at}` },
      status: { phase: 'Running', podIP: `10.0.0.${at + 1}`, conditions: [{ type: 'Ready', status: 'True' }] },
    });
    server.podOrigins.set(member.name, `http://127.0.0.1:${member.httpPort}`);
    server.podPorts.set(member.name, member.clientPort);
  }
  const secret = (name: string, key: string, value: string): void =>
    put('v1/secrets', { metadata: { name, namespace: NAMESPACE }, data: { [key]: Buffer.from(value).toString('base64') } });
  secret('orders-admin', 'token', TOKEN);
  secret('orders-ca', 'ca.crt', tls['ca.crt']);
  secret('orders-client', 'password', PASSWORD);
}

function deny(matches: (request: FakeRequest) => boolean): void {
  server.fail({ type: 'answer', status: 403, reason: 'Forbidden' }, matches, Number.MAX_SAFE_INTEGER);
}

function deleteAfterFirstCall({ name }: LocalMember): void {
  let calls = 0;
  const isLate = ({ place }: FakeRequest) =>
    ['proxy', 'portforward'].includes(place.subresource ?? '') && place.name!.includes(name) && (calls += 1) > 1;
  server.fail({ type: 'answer', status: 404, reason: 'NotFound' }, isLate, Number.MAX_SAFE_INTEGER);
}

beforeAll(async () => {
  cluster = await LocalCluster.create({ program, namePrefix: 'orders-shard-0-', firstNumber: 0, tls });
  await server.start();
  kubeconfig = new KubeconfigFile(server.url);
  putObjects();
});

beforeEach(() => server.forgive());

afterAll(async () => {
  await cluster.stop();
  await server.stop();
  kubeconfig.remove();
});

async function follower(): Promise<LocalMember> {
  const leader = await cluster.leader();
  return present(
    cluster.members.find(({ name }) => name !== leader.name),
    'three members have followers',
  );
}

describe('members', () => {
  test('shows one confirmed leader, two followers, and their log positions', async () => {
    const leader = await cluster.leader();
    const { code, out } = await run(['members', 'orders', '-o', 'json']);
    expect(code).toBe(0);
    const rows = JSON.parse(out) as { name: string; role: string; term: number; lastIndex: number; lag: number | null }[];
    expect(rows.map(({ name }) => name)).toEqual(cluster.members.map(({ name }) => name));
    expect(rows.filter(({ role }) => role === 'Leader').map(({ name }) => name)).toEqual([leader.name]);
    expect(rows.filter(({ role }) => role === 'Follower')).toHaveLength(2);
    for (const row of rows) {
      expect(row.term).toBeGreaterThan(0);
      expect(row.lastIndex).toBeGreaterThan(0);
    }
  });

  test('a member that does not answer is Unknown, with the reason, and the others are shown', async () => {
    const silent = await follower();
    server.podOrigins.delete(silent.name);
    try {
      const { code, out } = await run(['members', 'orders']);
      expect(code).toBe(0);
      const line = out.split('\n').find((text) => text.startsWith(silent.name));
      expect(line).toMatch(/Unknown +\? .*starting or stopping/);
      expect(out).toContain('Leader');
    } finally {
      server.podOrigins.set(silent.name, `http://127.0.0.1:${silent.httpPort}`);
    }
  });

  test('without `get` on `pods/proxy`, the error names it, with exit code 4', async () => {
    deny(({ place }) => place.subresource === 'proxy');
    expect(await run(['members', 'orders'])).toEqual({
      code: 4,
      out: '',
      err: 'error: missing permission: `get` on `pods/proxy` in namespace shop\n',
    });
  });
});

test('check waits for a new pass each time, and gives up nothing of intact members', async () => {
  const ends = new Set<unknown>();
  for (const turn of [1, 2]) {
    const { code, out } = await run(['check', 'orders']);
    expect([code, out]).toEqual([0, 'orders: all pages are intact, and all members have the same content\n']);
    expect(ends.add((await cluster.status(await cluster.leader()))?.check?.comparedAt).size).toBe(turn);
  }
  expect(await run(['check', 'orders', '--give-up-damaged-keys'])).toMatchObject({
    code: 1,
    err: expect.stringContaining('nothing was changed'),
  });
});

describe('promote', () => {
  test('transfers leadership, and prints the previous leader', async () => {
    const before = await cluster.leader();
    const next = await follower();
    const { code, out, err } = await run(['promote', next.name]);
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out).toBe(`${next.name} is now the leader of orders; the previous leader was ${before.name}\n`);
    await eventually('the promoted member leads', async () => (await cluster.leader()).name === next.name);
    expect((await run(['promote', next.name])).out).toBe(`${next.name} is already the leader of orders\n`);
  });

  test.each([
    ['an unknown member', ['promote', 'orders-shard-0-9'], 3, 'orders has no member orders-shard-0-9; its members are'],
    ['an invalid member name', ['promote', 'orders'], 2, 'MEMBER must be a name like orders-shard-0-1 (got orders)'],
    [
      'an unknown cluster',
      ['promote', 'order-shard-0-1'],
      3,
      'there is no StorageCluster order in namespace shop, did you mean orders?',
    ],
  ])('%s', async (_, words, code, message) => {
    const ran = await run(words);
    expect(ran.code).toBe(code);
    expect(ran.err).toContain(message);
  });

  test.each([
    ['of another authority', newTlsFiles(PLAIN, ['*.orders-members.shop.svc'])],
    ['for another cluster', newTlsFiles(PLAIN, ['*.carts-members.shop.svc'], authority)],
  ])('S19: a server with a certificate %s never gets the token', async (_which, files) => {
    let received = '';
    const other = createTlsServer({ cert: files['tls.crt'], key: files['tls.key'] }, (socket) =>
      socket.on('error', () => undefined).once('data', (bytes) => ((received += String(bytes)), socket.destroy())),
    );
    await once(other.listen(0, '127.0.0.1'), 'listening');
    server.tunnelPort = (other.address() as AddressInfo).port;
    const before = server.requests.length;
    try {
      for (const words of [
        ['promote', (await follower()).name],
        ['check', 'orders'],
        ['backup', 'orders', join(cluster.folder, 'never')],
      ])
        expect(await run(words)).toMatchObject({ err: expect.stringContaining('failed to verify') });
      expect(received + JSON.stringify(server.requests.slice(before))).not.toContain(TOKEN);
    } finally {
      server.tunnelPort = undefined;
      other.close();
    }
  });

  test('S19: with a wrong token the member rejects it, and nothing changes', async () => {
    const before = await cluster.leader();
    const data = { token: Buffer.from('a wrong token').toString('base64') };
    const secret = { metadata: { name: 'orders-admin', namespace: NAMESPACE } };
    server.objects.put('v1/secrets', { ...secret, ...{ data } });
    try {
      const { code, err } = await run(['promote', (await follower()).name]);
      expect(code).toBe(1);
      expect(err).toContain(`${before.name} rejected`);
      expect(err).not.toContain('a wrong token');
      expect((await cluster.leader()).name).toBe(before.name);
    } finally {
      server.objects.put('v1/secrets', { ...secret, ...{ data: { token: Buffer.from(TOKEN).toString('base64') } } });
    }
  });

  test.each([
    [
      'secrets',
      ({ place }: FakeRequest) => place.collection === 'v1/secrets',
      'missing permission: `get` on `secrets` in namespace shop',
    ],
    [
      'forward ports',
      ({ place }: FakeRequest) => place.subresource === 'portforward',
      'missing permission: `get` on `pods/portforward` in namespace shop',
    ],
    [
      'pods',
      ({ place }: FakeRequest) => place.collection === 'v1/pods',
      'missing permission: `list` on `pods` in namespace shop',
    ],
  ])('without permission to %s, the error names that permission', async (_, matches, message) => {
    deny(matches);
    const { code, err } = await run(['promote', (await follower()).name]);
    expect({ code, err }).toEqual({ code: 4, err: `error: ${message}\n` });
  });
});

describe('explain', () => {
  const explained = async (): Promise<ExplainView> => {
    const { code, out } = await run(['explain', 'orders', '-o', 'json']);
    expect(code).toBe(0);
    return JSON.parse(out) as ExplainView;
  };
  /** Kinds of the objects that the plan creates or changes. */
  const plannedKinds = async (): Promise<readonly string[]> =>
    (await explained()).steps.flatMap(({ does }) => /Service|NetworkPolicy|Secret|StatefulSet/.exec(does) ?? []);

  test('plans to tell their zones only to the members that lack them, without reading nodes', async () => {
    const zones = cluster.members.map(({ name }, at) => ({ name, zone: `zone-${at}` }));
    const told = async () => (await explained()).steps.flatMap(({ does }) => /^tell (\S+) the zones/.exec(does)?.[1] ?? []);
    const [last, ...others] = cluster.members.toReversed();
    for (const member of others) await cluster.admin(member, ADMIN_PATHS.zones, { zones });
    expect(await told()).toEqual([last!.name]);
    await cluster.admin(last!, ADMIN_PATHS.zones, { zones });
    expect(await told()).toEqual([]);
  });

  test('plans from the status of the members, and creates the missing objects', async () => {
    expect(await explained()).toMatchObject({ source: 'planned', unseen: [] });
    expect(await plannedKinds()).toEqual(expect.arrayContaining(['Service', 'NetworkPolicy', 'StatefulSet']));
  });

  test('names missing permissions, and plans no steps for objects that it cannot read', async () => {
    deny(({ place }) => place.collection === 'v1/secrets' || place.collection === 'v1/services');
    const { unseen } = await explained();
    expect(unseen.filter((right) => / `(secrets|services)` /.test(right))).toHaveLength(2);
    const kinds = await plannedKinds();
    expect(kinds).toContain('NetworkPolicy');
    expect(kinds).not.toContain('Service');
    expect(kinds).not.toContain('Secret');
  });

  test('plans no change if the API server normalized an object, but one if the operator did not apply it', async () => {
    const stored = server.objects.get('quorate.io/v1alpha1/storageclusters', NAMESPACE, 'orders');
    const parsed = parseStorageCluster(stored);
    if (!parsed.ok) throw new Error(parsed.reason);
    const rendered = present(
      sharedChildren(parsed.value).find(({ kind }) => kind === 'NetworkPolicy'),
      'a cluster has a NetworkPolicy',
    );
    const collection = 'networking.k8s.io/v1/networkpolicies';
    const put = (annotations: Readonly<Record<string, string>>) =>
      server.objects.put(collection, {
        ...rendered,
        metadata: { ...rendered.metadata, annotations, generation: 1 },
        spec: { written: 'its own way' },
      } as Parameters<typeof server.objects.put>[1]);
    put(rendered.metadata.annotations);
    try {
      expect(await plannedKinds()).not.toContain('NetworkPolicy');
      put({ ...rendered.metadata.annotations, 'quorate.io/applied': 'something else' });
      expect(await plannedKinds()).toContain('NetworkPolicy');
    } finally {
      server.objects.remove(collection, NAMESPACE, rendered.metadata.name);
    }
  });

  test('reports whether an operator is running', async () => {
    const collection = 'quorate.io/v1alpha1/storageclusters';
    const stored = server.objects.get(collection, NAMESPACE, 'orders') as StoredStorageCluster;
    const lease = { namespace: 'quorate-system', name: 'quorate' };
    const status = { ...(stored.status as object), operator: `${lease.namespace}/${lease.name}` };
    server.objects.put(collection, { ...stored, status } as Parameters<typeof server.objects.put>[1]);
    try {
      expect(await explained()).toMatchObject({ operatorRunning: false });
      const spec = { holderIdentity: 'quorate-0', renewTime: new Date().toISOString() };
      server.objects.put('coordination.k8s.io/v1/leases', { metadata: lease, spec });
      expect(await explained()).toMatchObject({ operatorRunning: true });
    } finally {
      server.objects.put(collection, stored as Parameters<typeof server.objects.put>[1]);
    }
  });

  test('if only this terminal cannot reach the members, shows what the operator recorded, and no outage', async () => {
    const origins = [...server.podOrigins];
    server.podOrigins.clear();
    try {
      const { blockedBy, notes } = await explained();
      expect(blockedBy).toEqual([]);
      expect(notes.join()).toContain("your terminal can't reach the members");
    } finally {
      for (const [name, origin] of origins) server.podOrigins.set(name, origin);
    }
  });

  test('without access to the members, shows what the operator recorded', async () => {
    deny(({ place }) => place.subresource === 'proxy');
    expect(await explained()).toMatchObject({
      source: 'recorded',
      steps: [],
      unseen: ['missing permission: `get` on `pods/proxy` in namespace shop'],
    });
  });
});

describe('connect', () => {
  test('runs one command through a port-forward, with the password from the Secret', async () => {
    expect(await run(['connect', 'orders', 'SET', 'greeting', 'hello world'])).toEqual({ code: 0, out: 'OK\n', err: '' });
    expect((await run(['connect', '--no-raw', 'orders', 'GET', 'greeting'])).out).toBe('"hello world"\n');
    const value = 'x'.repeat(100_000);
    expect((await run(['connect', 'orders', 'SET', 'large', value])).out).toBe('OK\n');
    expect((await run(['connect', 'orders', 'GET', 'large'])).out).toBe(`${value}\n`);
  });

  test('export takes the same way, and writes an RDB file', async () => {
    await run(['connect', 'orders', 'SET', 'exported', 'yes']);
    const out = join(kubeconfig.folder, 'orders.rdb');
    expect(await run(['export', 'orders', '--out', out])).toMatchObject({ code: 0, err: '' });
    expect(readFileSync(out, 'latin1')).toMatch(/^REDIS0009.*exported/s);
  });

  test('options come before the cluster, and everything after it is the command', async () => {
    const ran = await run(['-n', NAMESPACE, 'connect', '-3', '--member', 'orders-shard-0-2', 'orders', 'ECHO', '--help']);
    expect(ran).toEqual({ code: 0, out: '--help\n', err: '' });
  });

  test('without `get` on secrets, the error says what to do, and -a PASSWORD works', async () => {
    deny(({ place }) => place.collection === 'v1/secrets');
    const { code, err } = await run(['connect', 'orders', 'PING']);
    expect(code).toBe(4);
    expect(err).toContain(
      'missing permission: `get` on `secrets` in namespace shop; or pass the password with -a or REDISCLI_AUTH',
    );
    expect((await run(['connect', 'orders', 'PING'], { REDISCLI_AUTH: PASSWORD })).out).toBe('PONG\n');
  });

  test('without `get` on `pods/portforward`, the error names it', async () => {
    deny(({ place }) => place.subresource === 'portforward');
    const { code, err } = await run(['connect', 'orders', 'PING']);
    expect({ code, err }).toEqual({
      code: 4,
      err: 'error: missing permission: `get` on `pods/portforward` in namespace shop\n',
    });
  });

  test('--listen forwards a local port, and chooses a member for each connection', async () => {
    const child = spawn(process.execPath, [program, 'connect', '--listen', '0', 'orders'], {
      env: { ...process.env, ...kubeconfig.env },
    });
    try {
      let out = '';
      child.stdout.on('data', (chunk: Buffer) => (out += chunk.toString()));
      const portIn = (text: string): string => /127\.0\.0\.1:(\d+)/.exec(text)?.[1] ?? '';
      await eventually('the port is printed', () => portIn(out) !== '');
      const port = portIn(out);
      for (const count of [1, 2]) {
        const ran = await run(['cli', '-p', port, '-a', PASSWORD, 'INCR', 'through-listen']);
        expect(ran).toEqual({ code: 0, out: `${count}\n`, err: '' });
      }
    } finally {
      child.kill('SIGINT');
    }
  });
});

describe('restore', () => {
  const LIBRARY = "#!lua name=shop\nredis.register_function('answer', function() return 42 end)";
  const ask = async (...words: readonly string[]): Promise<string> => (await run(['connect', 'orders', ...words])).out.trim();
  const askIn = async (database: number, command: string): Promise<string | undefined> =>
    (await run(['connect', 'orders'], {}, `SELECT ${database}\n${command}\n`)).out.trim().split('\n').at(-1);
  const restore = (...flags: readonly string[]): Promise<Ran> =>
    run(['restore', 'orders', join(cluster.folder, 'saved'), ...flags]);
  const empty = async (): Promise<void> => {
    for (const words of [['FLUSHALL'], ['FUNCTION', 'FLUSH'], ['SCRIPT', 'FLUSH']]) expect(await ask(...words)).toBe('OK');
  };
  let sha: string;

  beforeAll(async () => {
    await empty();
    await askIn(3, 'SET key saved');
    await ask('FUNCTION', 'LOAD', LIBRARY);
    sha = await ask('SCRIPT', 'LOAD', 'return 7');
    const addresses = cluster.members.map(({ httpPort }) => ({ host: '127.0.0.1', port: httpPort }));
    await downloadSnapshot(addresses, TOKEN, join(cluster.folder, 'saved'), false, () => undefined);
  });
  beforeEach(empty);

  test('brings back the keys of all databases, the functions and the loaded scripts', async () => {
    expect((await restore()).code).toBe(0);
    expect([await askIn(3, 'GET key'), await ask('FCALL', 'answer', '0'), await ask('EVALSHA', sha, '0')]).toEqual([
      'saved',
      '42',
      '7',
    ]);
  });

  test.each([3, 15])('changes nothing if database %d has a key, unless it may overwrite', async (database) => {
    await askIn(database, 'SET key newer');
    expect([(await restore()).code, await askIn(database, 'GET key'), await ask('FUNCTION', 'LIST')]).toEqual([1, 'newer', '']);
    expect([(await restore('--overwrite')).code, await askIn(3, 'GET key')]).toEqual([0, 'saved']);
  });

  test('changes nothing if the cluster has another library of the same name, unless it may overwrite', async () => {
    await ask('FUNCTION', 'LOAD', LIBRARY.replace('42', '43'));
    expect([(await restore()).code, await ask('FCALL', 'answer', '0'), await askIn(3, 'DBSIZE')]).toEqual([1, '43', '0']);
    expect([(await restore('--overwrite')).code, await ask('FCALL', 'answer', '0')]).toEqual([0, '42']);
  });
});

test('linked as kubectl-quorate, the program is the plugin; as kubectl_complete-quorate, its completion', async () => {
  const call = async (name: string, ...words: string[]): Promise<string> => {
    const link = join(kubeconfig.folder, name);
    if (!existsSync(link)) symlinkSync(program, link);
    const { stdout } = await promisify(execFile)(link, words, { env: { ...process.env, ...kubeconfig.env }, timeout: 30_000 });
    return stdout;
  };
  expect(await call('kubectl-quorate', 'help')).toContain('Usage: kubectl quorate ');
  expect(await call('kubectl_complete-quorate', 'sta')).toMatch(/^status\t.*\n:4\n$/);
  expect(await call('kubectl_complete-quorate', 'status', 'or')).toBe('orders\tStorageCluster\n:4\n');
});

/** This must be the last test that uses the other two members. */
test('recover is rejected while there is a quorum; without one, the last member continues with all data', async () => {
  const recover = async (confirm: readonly string[] = ['--confirm', 'local-test']) => {
    const { code, out, err } = await run(['recover', 'orders', '--json', ...confirm]);
    return { code, err, ...(out === '' ? {} : (JSON.parse(out) as object)) };
  };
  const refused = await run(['recover', 'orders', '--confirm', 'local-test']);
  expect({ code: refused.code, out: refused.out }).toEqual({ code: 1, out: '' });
  expect(refused.err).toContain((await cluster.leader()).name);
  expect((await run(['connect', 'orders', 'SET', 'kept', 'yes'])).out).toBe('OK\n');
  const left = await follower();
  const before = present(await cluster.status(left), 'it answers');
  await eventually('it has everything', async () => {
    const ends = await Promise.all(
      cluster.members.map(async (member) => (await cluster.status(member))?.replication?.durableIndex),
    );
    return ends.every((end) => end !== undefined && end === ends[0]);
  });
  const [gone, emptied] = cluster.members.filter((each) => each !== left) as [LocalMember, LocalMember];
  const replaying = { ...(await cluster.status(gone)), state: 'joining', replication: null };
  for (const member of [gone, emptied]) await cluster.kill(member);
  rmSync(emptied.folder, { recursive: true });
  await cluster.start(emptied);
  await eventually('there is no leader', async () => (await cluster.status(left))?.replication?.leader === null);

  const returning = createServer((_, response) =>
    response.setHeader('content-type', 'application/json').end(JSON.stringify(replaying)),
  );
  await once(returning.listen(0, '127.0.0.1'), 'listening');
  server.podOrigins.set(gone.name, `http://127.0.0.1:${(returning.address() as AddressInfo).port}`);
  server.fail({ type: 'answer', status: 404, reason: 'NotFound' }, ({ place }) => place.name?.includes(gone.name) === true, 1);
  const overtaken = await recover().finally(() => returning.close());
  expect(overtaken).toMatchObject({ code: 1, err: expect.stringContaining(`${gone.name} has come back`) });
  server.objects.remove('v1/pods', NAMESPACE, gone.name);

  const clusters = 'quorate.io/v1alpha1/storageclusters';
  const stored = present(server.objects.get(clusters, NAMESPACE, 'orders'), 'the object was stored');
  const recoveredBefore = { clusterId: 'local-test', generation: { number: 2, id: 'a'.repeat(16) } };
  server.objects.put(clusters, { ...stored, ...{ status: recoveredBefore } });
  expect(await recover()).toMatchObject({ code: 1, refusal: { code: 'already-recovered' } });
  server.objects.put(clusters, stored);

  deleteAfterFirstCall(left);
  expect(await recover([])).toMatchObject({ code: 1, err: expect.stringContaining(`inspect the data of ${left.name}`) });
  server.forgive();
  deleteAfterFirstCall(emptied);
  expect(await recover([])).toMatchObject({ code: 0, err: '', verdict: { best: left.name }, recovered: null });
  expect((await cluster.status(left))?.memberId).toBe(before.memberId);
  expect((await run(['recover', 'orders', '--confirm', 'another'])).code).toBe(1);

  const claims = 'v1/persistentvolumeclaims';
  server.objects.put(claims, { metadata: { namespace: NAMESPACE, name: `data-${left.name}` } });
  server.objects.put('v1/secrets', { metadata: { namespace: NAMESPACE, name: 'orders-members-tls' } });
  server.forgive();
  const sent = jest.spyOn(MemberAdmin.prototype, 'recover');
  const done = await recover();
  expect(done).toMatchObject({ code: 0, err: '' });
  expect(sent.mock.lastCall).toMatchObject([left.name, { survivors: [] }]);
  const claim = server.objects.get(claims, NAMESPACE, `data-${left.name}`);
  expect(claim?.metadata.labels).toEqual({ 'quorate.io/generation': '2' });
  expect(server.objects.get('v1/secrets', NAMESPACE, 'orders-members-tls')).toMatchObject({
    data: { 'generation-local-test': btoa('2\n') },
  });
  await eventually('it leads alone', async () => (await cluster.status(left, true))?.confirmed === true);
  const status = present(await cluster.status(left), 'it answers');
  expect(status).toMatchObject({ generation: { number: 2 }, formerIds: [before.memberId] });
  expect(done).toMatchObject({ recovered: { memberId: status.memberId, name: left.name } });
  expect((await run(['connect', 'orders', 'GET', 'kept'])).out).toBe('yes\n');
});

test('the Role in docs/reference/kubectl-plugin.md allows everything that the plugin requests', async () => {
  const others = [
    'status',
    'status orders',
    'events orders',
    'logs orders',
    'restart orders',
    `backup orders ${kubeconfig.folder}/x`,
  ];
  for (const words of others) await run(words.split(' '));
  const page = readFileSync('docs/reference/kubectl-plugin.md', 'utf8');
  const { rules } = load(/^```yaml\n([^`]*?kind: Role\n.*?)```/ms.exec(page)?.[1] ?? '') as {
    rules: readonly Required<V1PolicyRule>[];
  };
  const granted = new Set(
    rules.flatMap(({ apiGroups, resources, verbs }) =>
      apiGroups.flatMap((group) => resources.flatMap((resource) => verbs.map((verb) => `${verb} ${group}/${resource}`))),
    ),
  );
  const verbs: Readonly<Record<string, string>> = { POST: 'create', PATCH: 'patch' };
  const needed = server.requests
    .filter(({ place }) => place.namespace === NAMESPACE)
    .map(({ method, place: { collection, name, subresource } }) => {
      const [group = '', , plural = ''] = collection.startsWith('v1/') ? ['', '', collection.slice(3)] : collection.split('/');
      const verb = verbs[method] ?? (name === null ? 'list' : 'get');
      return `${verb} ${group}/${plural}${subresource === null ? '' : `/${subresource}`}`;
    });
  expect(new Set(needed).size).toBeGreaterThan(10);
  expect([...new Set(needed)].filter((right) => !granted.has(right))).toEqual([]);
});

test('advise --live measures the workload, and compares its predictions with the members', async () => {
  const end = new AbortController();
  const advising = run(['advise', '--live', 'orders', '-o', 'json']).finally(() => end.abort());
  for (let key = 0; !end.signal.aborted; key += 1) await run(['connect', 'orders', 'SET', `advised-${key}`, 'x']);
  const { code, out } = await advising;
  expect(code).toBe(0);
  const { live, needs, manifest } = JSON.parse(out) as Advice;
  expect(needs.workload.writesPerSecond).toBeGreaterThan(0);
  expect(live?.comparisons.map(({ name }) => name)).toEqual(['Time to commit', 'Writes per log entry']);
  for (const { predicted, measured } of live?.comparisons ?? []) expect(Math.min(predicted, measured)).toBeGreaterThan(0);
  expect(manifest).toMatchObject({ metadata: { name: 'orders' }, spec: { version: '0.1.0', replicas: 3 } });
});
