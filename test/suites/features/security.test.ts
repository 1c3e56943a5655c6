/** Attacks from another namespace and from a member's pod (docs/security.md), while NetworkPolicies are enforced. The tests run in order. */
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import type { PersistentVolume, Pod, Secret } from '../../../src/system/kubernetes/objects.ts';
import { memberLabels, selectorLabels, selectorText, shardNamed } from '../../../src/operator/render/names.ts';
import { present } from '../../../src/base/assert.ts';
import {
  apply,
  command,
  createNamespace,
  installOperator,
  kubectl,
  OPERATOR_NAMESPACE,
  TestCluster,
  waitFor,
} from '../../e2e/support/kubernetes.ts';
import { VERSION } from '../../support/versions.ts';

jest.setTimeout(600_000);

const VICTIM = 'e2e-victim';
const HOSTILE = 'e2e-hostile';
const ATTACKER = readFileSync('test/e2e/support/attacker.cjs', 'utf8');
const cluster = new TestCluster(VICTIM, 'vault');

/** The attacker copies every label that a policy accepts. */
const sources = {
  'fake-member': { namespace: HOSTILE, labels: { ...selectorLabels(shardNamed('vault', 0)), app: 'shop' } },
  'fake-operator': {
    namespace: HOSTILE,
    labels: { 'app.kubernetes.io/part-of': 'quorate', 'app.kubernetes.io/component': 'operator' },
  },
  shop: { namespace: VICTIM, labels: { app: 'shop' } },
};
type Source = keyof typeof sources;

interface Attempt {
  readonly host: string;
  readonly port: number;
  readonly tls?: boolean;
  readonly send?: string;
}

async function attempt(source: Source, attempts: readonly Attempt[]): Promise<readonly (string | null)[]> {
  const words = ['--namespace', sources[source].namespace, 'exec', source, '--', 'node', '--eval', ATTACKER];
  return JSON.parse(await kubectl(...words, JSON.stringify(attempts))) as (string | null)[];
}

const request = (method: string, path: string, header = '', body = '') =>
  `${method} ${path} HTTP/1.1\r\nHost: vault\r\nContent-Length: ${body.length}\r\n${header}\r\n${body}`;
const statusOf = (answer: string | null) => Number(answer?.split(' ')[1]);

/** Every TCP port on which these pods listen, according to their kernel. */
async function listeners(namespace: string, selector: string): Promise<readonly Attempt[]> {
  const listed = await kubectl('--namespace', namespace, 'get', 'pods', `--selector=${selector}`, '--output=json');
  const found: Attempt[] = [];
  for (const { metadata, status } of (JSON.parse(listed) as { items: Pod[] }).items) {
    if (metadata.deletionTimestamp !== undefined) continue;
    const sockets = await kubectl('--namespace', namespace, 'exec', metadata.name, '--', 'sh', '-c', 'cat /proc/net/tcp*');
    const ports = [...sockets.matchAll(/:(\w{4}) 0+:0000 0A /g)].map(([, hex = '']) => Number.parseInt(hex, 16));
    const host = present(status?.podIP, 'a running pod has an address');
    found.push(...ports.sort((left, right) => left - right).map((port) => ({ host, port })));
  }
  return found;
}

/** Exactly the targets with these ports accept connections. A policy takes a moment to have an effect. */
async function expectOpen(source: Source, targets: readonly Attempt[], ports: readonly number[]): Promise<void> {
  const check = async () => {
    const answers = await attempt(source, targets);
    expect(targets.filter((_, index) => answers[index] !== null)).toEqual(targets.filter(({ port }) => ports.includes(port)));
    return true;
  };
  await waitFor(`${source} reaches only the ports [${ports.join(', ')}]`, check, 60_000);
}

async function upgrade(...values: readonly string[]): Promise<void> {
  const words = ['upgrade', 'quorate', 'charts/quorate', '--namespace', OPERATOR_NAMESPACE, '--reset-values'];
  await command('helm', ...words, ...values.flatMap((value) => ['--set', value]), '--wait', '--timeout', '3m');
}

async function startSource(name: string, { namespace, labels }: (typeof sources)[Source]): Promise<void> {
  const securityContext = {
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  };
  const containers = [{ name: 'shell', image: `quorate:${VERSION}`, command: ['sleep', 'infinity'], securityContext }];
  await apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, labels },
    spec: { containers, securityContext: { runAsNonRoot: true }, terminationGracePeriodSeconds: 1 },
  });
  await kubectl('--namespace', namespace, 'wait', 'pod', name, '--for=condition=Ready', '--timeout=180s');
}

async function enableBackups(): Promise<void> {
  const metadata = { name: 'archive', namespace: VICTIM };
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  await apply({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec });
  await apply({ apiVersion: 'v1', kind: 'Secret', metadata, data: { key: btoa(btoa('0123456789abcdef'.repeat(2))) } });
  await cluster.patch({ backup: { storage: { volume: { claimName: 'archive' }, encryptionSecret: 'archive' } } });
}

const operatorListeners = () => listeners(OPERATOR_NAMESPACE, 'app.kubernetes.io/component=operator');
const service = { host: `vault.${VICTIM}.svc`, port: 6379 };
let members: readonly Attempt[];
const onPort = (wanted: number) => members.filter(({ port }) => port === wanted);

beforeAll(async () => {
  await kubectl('delete', 'namespace', VICTIM, HOSTILE, '--ignore-not-found', '--wait=true');
  await command('test/e2e/kind/network-policies.sh', 'on');
  await installOperator();
  for (const namespace of [VICTIM, HOSTILE]) await createNamespace(namespace);
  await cluster.create({
    version: VERSION,
    storage: { size: '1Gi', retention: { whenDeleted: 'Delete' } },
    podTemplate: {
      spec: {
        resources: { requests: { cpu: '20m', memory: '128Mi' } },
        // IDs like those that OpenShift assigns.
        securityContext: { runAsUser: 1_000_680_000, fsGroup: 1_000_680_000 },
      },
    },
  });
  await cluster.ready(3);
  await Promise.all(Object.entries(sources).map(([name, source]) => startSource(name, source)));
  members = await listeners(VICTIM, selectorText(memberLabels('vault')));
}, 1_200_000);

afterAll(async () => {
  await upgrade();
  await command('test/e2e/kind/network-policies.sh', 'off');
  await kubectl('delete', 'namespace', VICTIM, HOSTILE, '--ignore-not-found', '--wait=false');
});

describe('with the default policy', () => {
  test('members listen on three ports, and forged labels do not open the peer port', async () => {
    expect(members.map(({ port }) => port)).toEqual([1, 2, 3].flatMap(() => [6379, 6380, 7946, 8080]));
    for (const source of ['fake-member', 'fake-operator'] as const)
      await expectOpen(source, [...members, service], [6379, 6380, 8080]);
  });

  test('commands need the password', async () => {
    const lines = [
      'GET a',
      'SET a b',
      'FLUSHALL',
      'INFO',
      'CONFIG GET *',
      'EVAL return 0',
      'SUBSCRIBE a',
      'HELLO 3',
      'AUTH guess',
    ];
    const attempts = [false, true].flatMap((tls) => lines.map((line) => ({ ...service, tls, send: `${line}\r\n` })));
    expect(await attempt('fake-member', attempts)).toEqual(attempts.map(() => expect.stringMatching(/^-(NOAUTH|WRONGPASS) /)));
    expect(await attempt('fake-member', [{ ...service, send: `AUTH ${await cluster.password()}\r\n` }])).toEqual(['+OK\r\n']);
  });

  test("every admin call is rejected without a token, and with the clients' password", async () => {
    const headers = ['', `Authorization: Bearer ${await cluster.password()}\r\n`];
    // All of these at once would be more connections than a member keeps open.
    for (const header of headers) {
      const requests = Object.values(ADMIN_PATHS).flatMap((path) => ['GET', 'POST'].map((verb) => request(verb, path, header)));
      for (const member of onPort(8080)) {
        for (const tls of [false, true]) {
          const answers = await attempt(
            'fake-operator',
            requests.map((send) => ({ ...member, tls, send })),
          );
          expect(answers.filter((answer) => ![401, 403].includes(statusOf(answer)))).toEqual([]);
        }
      }
    }
  });

  test('metrics of members and of the operator are public, and the operator has no other port', async () => {
    const operator = await operatorListeners();
    expect(operator.map(({ port }) => port)).toEqual([8080]);
    const attempts = [...onPort(8080), ...operator].map((target) => ({ ...target, send: request('GET', '/metrics') }));
    expect((await attempt('fake-member', attempts)).map(statusOf)).toEqual([200, 200, 200, 200]);
    const paths = ['/', '/debug/pprof', '/../var/run/secrets/kubernetes.io/serviceaccount/token'];
    const probes = operator.flatMap((target) => paths.map((path) => ({ ...target, send: request('GET', path) })));
    expect((await attempt('fake-member', probes)).map(statusOf)).toEqual([404, 404, 404]);
  });

  test("the attacker's service account cannot read the Secrets, or reach the members through the API server", async () => {
    const account = `--as=system:serviceaccount:${HOSTILE}:default`;
    for (const path of ['secrets/vault-admin', 'pods/vault-shard-0-0:8080/proxy/status'])
      await expect(kubectl(account, 'get', '--raw', `/api/v1/namespaces/${VICTIM}/${path}`)).rejects.toThrow(/Forbidden/);
  });
});

test('without a policy, the peer port is reachable, but garbage on any port crashes no member', async () => {
  await cluster.patch({ networkPolicy: { enabled: false } });
  await expectOpen('fake-member', members, [6379, 6380, 7946, 8080]);
  const send = `*99999999999\r\n${'\u00ff'.repeat(500)}\r\n\r\n`;
  await attempt(
    'fake-member',
    members.flatMap((target) => [false, true].map((tls) => ({ ...target, tls, send }))),
  );
  await cluster.ready(3);
  const pods = await cluster.list<Pod>('pods', `--selector=${selectorText(memberLabels('vault'))}`);
  expect(pods.map(({ status }) => status?.containerStatuses?.[0]?.restartCount)).toEqual([0, 0, 0]);
});

describe('with narrowed policies', () => {
  test('the attacker reaches no port, while the application gets through', async () => {
    const clients = [{ podSelector: { matchLabels: { app: 'shop' } } }];
    await cluster.patch({ networkPolicy: { enabled: true, clients, monitoring: [] } });
    for (const source of ['fake-member', 'fake-operator'] as const) await expectOpen(source, [...members, service], []);
    await expectOpen('shop', [...members, service], [6379, 6380]);
  });

  test('the archiver takes a backup and reports it to the operator, and the attacker cannot reach it', async () => {
    await enableBackups();
    expect((await cluster.ready(3)).status?.backup?.lastBackupTime).toEqual(expect.any(String));
    const archiver = await listeners(VICTIM, 'app.kubernetes.io/component=archiver');
    expect(archiver.map(({ port }) => port)).toEqual([8080]);
    await expectOpen('fake-operator', archiver, []);
  });

  test('the API server gets through once an ipBlock allows it', async () => {
    const words = ['get', 'nodes', '--selector=node-role.kubernetes.io/control-plane'];
    const address = await kubectl(...words, '--output=jsonpath={.items[0].status.addresses[0].address}');
    await expect(cluster.nodeStatus('vault-shard-0-0')).rejects.toThrow(/dial tcp/);
    await cluster.patch({ networkPolicy: { monitoring: [{ ipBlock: { cidr: `${address}/32` } }] } });
    await waitFor('the proxy reaches the member', () => cluster.nodeStatus('vault-shard-0-0'));
    await expectOpen('fake-member', members, []);
  });

  test('an operator with its own policy and no cluster-wide rights is unreachable, and still scales the cluster', async () => {
    const before = await cluster.uids('pods', '--selector=statefulset.kubernetes.io/pod-name=vault-shard-0-0');
    await upgrade(
      'networkPolicy.create=true',
      'rbac.clusterWide=false',
      `watchNamespaces={${VICTIM}}`,
      'nodeImage.repository=elsewhere',
    );
    const operator = await waitFor('only the new operator runs', async () => {
      const found = await operatorListeners();
      return found.length === 1 ? found : null;
    });
    await expectOpen('fake-operator', operator, []);
    await command('helm', 'test', 'quorate', '--namespace', OPERATOR_NAMESPACE);
    await cluster.patch({ replicas: 1 });
    await cluster.ready(1);
    expect(await cluster.uids('pods', `--selector=${selectorText(memberLabels('vault'))}`)).toEqual(before);
  });
});

describe("with control of one member's pod", () => {
  const INTRUDER = readFileSync('test/e2e/support/intruder.cjs', 'utf8');
  const POD = 'vault-shard-0-0';
  const neighbour = new TestCluster(VICTIM, 'ledger');
  const namesake = new TestCluster('e2e-namesake', 'vault');
  const inPod = (...words: readonly string[]) => cluster.kubectl('exec', POD, '--', ...words);
  const run = async (script: string, ...words: readonly string[]) =>
    JSON.parse(await inPod('node', '--eval', script, ...words)) as (string | null)[];
  const hostOf = ({ name, namespace }: TestCluster, ordinal = 0) => `${name}-shard-0-${ordinal}.${name}-members.${namespace}.svc`;
  const volumes = async () =>
    (await cluster.list<PersistentVolume>('pv')).filter(({ spec }) => spec?.claimRef?.namespace === VICTIM);

  async function useCredentials(host: string) {
    const targets = [
      { host, port: 6379, send: 'AUTH $PASSWORD\r\n' },
      { host, port: 8080, send: request('POST', ADMIN_PATHS.log, 'Authorization: Bearer $TOKEN\r\n', '{"after":0}') },
    ];
    const [redis, admin = null] = await run(INTRUDER, 'present', JSON.stringify(targets));
    const [peer] = await run(ATTACKER, JSON.stringify([{ host, port: 7946 }]));
    return { redis: redis?.split(/\s/)[0], admin: statusOf(admin), reachesPeerPort: peer !== null };
  }

  async function forge(forgery: { status: object; emptyGaps?: number; reads: number }): Promise<void> {
    expect(await run(INTRUDER, 'forge', JSON.stringify(forgery))).toBe(forgery.reads);
  }

  /** The status of a confirmed leader, whose configuration has only itself and `others`. */
  async function asLeader(others: readonly object[]): Promise<object> {
    const status = await cluster.nodeStatus(POD);
    const own = { id: status.memberId, name: POD, role: 'voter' };
    const configuration = { index: 1e6 - others.length, members: [own, ...others], removed: [] };
    const leading = { role: 'leader', term: 1e6, settled: true, configuration, committedConfiguration: configuration };
    return { ...status, confirmed: true, replication: { ...status.replication, ...leading } };
  }

  beforeAll(async () => {
    await upgrade();
    await createNamespace(namesake.namespace);
    const { version, storage, podTemplate } = (await cluster.get()).spec;
    for (const other of [neighbour, namesake]) await other.create({ version, storage, podTemplate, replicas: 1 });
    await cluster.patch({ replicas: 3, networkPolicy: null });
    await enableBackups();
    await Promise.all([cluster.ready(3), neighbour.ready(1), namesake.ready(1)]);
  });

  afterAll(async () => {
    await kubectl('delete', 'namespace', namesake.namespace, '--wait=false');
    await cluster.remove();
    for (const { metadata } of await volumes())
      await kubectl('patch', 'pv', metadata.name, '--patch={"spec":{"persistentVolumeReclaimPolicy":"Delete"}}').catch(String);
  });

  test('its credentials open every port of its own cluster, and none of another cluster', async () => {
    for (const ordinal of [1, 2])
      expect(await useCredentials(hostOf(cluster, ordinal))).toEqual({ redis: '+OK', admin: 200, reachesPeerPort: true });
    for (const other of [neighbour, namesake])
      expect(await useCredentials(hostOf(other))).toEqual({ redis: '-WRONGPASS', admin: 401, reachesPeerPort: false });
  });

  test('its certificate cannot issue others, and no other cluster trusts it', async () => {
    const certificate = new X509Certificate(await inPod('cat', '/etc/quorate/tls/tls.crt'));
    const authorities = await Promise.all([cluster, neighbour, namesake].map((each) => each.authorities()));
    expect(authorities.map((text) => certificate.verify(new X509Certificate(text).publicKey))).toEqual([true, false, false]);
    expect(certificate.ca).toBe(false);
  });

  test('it finds neither the key of the authority, nor the archive or its key', async () => {
    const found = await inPod('sh', '-c', 'cat /etc/quorate/*/* /proc/1/environ /proc/mounts');
    const has = async (secret: string, key: string) =>
      found.includes(atob((await cluster.object<Secret>('secret', secret)).data?.[key] ?? ''));
    expect(await has('vault-members-tls', 'tls.key')).toBe(true);
    expect([await has('vault-ca-key', 'tls.key'), await has('archive', 'key')]).toEqual([false, false]);
    expect(found).not.toContain('archive');
  });

  test('it has no privileges, and no credentials for the Kubernetes API', async () => {
    expect(await inPod('cat', '/proc/1/status')).toMatch(/CapBnd:\s+0+\n.*NoNewPrivs:\s+1\n/s);
    await expect(inPod('touch', '/tmp/file')).rejects.toThrow(/Read-only/);
    await expect(inPod('ls', '/var/run/secrets')).rejects.toThrow(/No such file/);
    const send = request('GET', `/api/v1/namespaces/${VICTIM}/secrets/vault-ca-key`);
    const targets = JSON.stringify([{ host: 'kubernetes.default.svc', port: 443, tls: true, send }]);
    expect([...(await run(ATTACKER, targets)), ...(await run(INTRUDER, 'present', targets))].map(statusOf)).toEqual([403, 401]);
  });

  test('a huge status neither crashes the operator nor keeps it from managing other clusters', async () => {
    const restarts = () => kubectl('--namespace', OPERATOR_NAMESPACE, 'get', 'pods', '--output=jsonpath={..restartCount}');
    const sum = (counts: string) => counts.split(' ').reduce((total, count) => total + Number(count), 0);
    const before = sum(await restarts());
    // Just below 1 MiB, and just below the operator's limit.
    for (const emptyGaps of [340_000, 85_000]) await forge({ status: {}, emptyGaps, reads: 2 });
    await namesake.patch({ networkPolicy: { clients: [] } });
    await namesake.ready(1);
    expect((await cluster.get()).status?.members?.[0]).toMatchObject({ name: POD, role: 'Unknown' });
    expect(sum(await restarts())).toBeLessThanOrEqual(before);
  });

  test('a forged member with a high ordinal creates no pods', async () => {
    const name = 'vault-shard-0-16';
    const others = (await cluster.get()).status?.configuration?.members.filter((member) => member.name !== POD) ?? [];
    await forge({ status: await asLeader([...others, { id: 'f'.repeat(16), name, role: 'learner' }]), reads: 6 });
    await waitFor(
      'the operator believes it',
      async () => (await cluster.get()).status?.members?.find((each) => each.name === name) ?? null,
    );
    expect(await cluster.kubectl('get', 'statefulset', 'vault-shard-0', '--output=jsonpath={.spec.replicas}')).toBe('3');
  });

  test('a forged recovery makes the operator replace the other members, but it keeps their volumes', async () => {
    const isOther = ({ spec, status }: PersistentVolume) =>
      status?.phase === 'Bound' && /vault-shard-0-[12]/.test(spec?.claimRef?.name ?? '');
    const names = (await volumes()).filter(isOther).map(({ metadata }) => metadata.name);
    await forge({ status: { ...(await asLeader([])), generation: { number: 2, id: 'f'.repeat(16) } }, reads: 1 });
    await waitFor('both volumes are released and kept', async () => {
      const kept = (await volumes()).filter(({ metadata }) => names.includes(metadata.name));
      const states = kept.map(({ spec, status }) => [status?.phase, spec?.persistentVolumeReclaimPolicy].join());
      expect(states).toEqual(['Released,Retain', 'Released,Retain']);
      return true;
    });
    for (const other of [neighbour, namesake]) await other.ready(1);
  });
});
