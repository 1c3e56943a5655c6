/** One cluster with all fields for a platform's rules, in a namespace that enforces the restricted Pod Security Standard. */
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { issueAuthority, issueCertificate } from '../../../src/system/tls/issue.ts';
import { apply, command, createNamespace, installOperator, kubectl, TestCluster, waitFor } from '../../e2e/support/kubernetes.ts';
import { buildProgram } from '../../support/program.ts';
import { VERSION } from '../../support/versions.ts';

jest.setTimeout(300_000);

const NAMESPACE = 'e2e-platform';
const ALL = 'pods,pvc,secrets,svc,sts,deploy,pdb,netpol';
const ours = new TestCluster(NAMESPACE, 'ours');

const running = (name: string, script: string) => ({
  name,
  image: `quorate:${VERSION}`,
  command: ['node', '-e', script],
  volumeMounts: [{ name: 'shared', mountPath: '/shared' }],
});
const sidecar = running('helper', 'process.on("SIGTERM", process.exit); setInterval(() => {}, 1000)');
const secret = (name: string, stringData: object) =>
  apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace: NAMESPACE }, stringData });
const memberUids = (): Promise<readonly string[]> => ours.uids('pods', '--selector=quorate.io/shard');
const until = (what: string, holds: () => Promise<boolean>) => waitFor(what, async () => ((await holds()) ? true : null));
const untilNone = (selector: string) =>
  until(
    `no object with ${selector}`,
    async () => (await ours.list(ALL, `--selector=quorate.io/cluster,${selector}`)).length === 0,
  );
const untilStatusSays = (text: string) => until(text, async () => JSON.stringify((await ours.get()).status).includes(text));

/** Runs `quorate cli` in the first member's pod, and returns what it prints. */
function cli(...words: readonly string[]): Promise<string> {
  const program = ['node', '/app/quorate.cjs', 'cli', '--cacert=/etc/quorate/tls/ca.crt'];
  return ours.kubectl('exec', 'ours-shard-0-0', '-c', 'node', '--', ...program, ...words).catch(String);
}

beforeAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
  await installOperator();
  await createNamespace(NAMESPACE);
  const authority = issueAuthority(Date.now());
  await secret('client-ca', { 'ca.crt': authority.certificate });
  await secret('cart', issueCertificate(authority, ['cart'], Date.now(), undefined, 'cart'));
  await secret('vault', { redis: 'from-vault' });
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  await apply({
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'archive', namespace: NAMESPACE },
    spec: claim,
  });
  await ours.create({
    version: VERSION,
    storage: { size: '1Gi', retention: { whenDeleted: 'Delete' } },
    update: { canary: { steadySeconds: 10, deadlineSeconds: 30 } },
    inheritedMetadata: { labels: { team: 'a' }, annotations: { 'example.com/owner': 'a' } },
    auth: { passwordSecretRef: { name: 'vault', key: 'redis' } },
    users: [{ name: 'cart', rules: '+acl|whoami' }],
    tls: { clients: 'Require', clientCASecretName: 'client-ca', clientCertificates: 'Required' },
    service: { ipFamilyPolicy: 'PreferDualStack', ipFamilies: ['IPv4'] },
    backup: { storage: { volume: { claimName: 'archive' } } },
    podTemplate: {
      spec: {
        resources: { requests: { cpu: '20m', memory: '128Mi' } },
        env: [{ name: 'SITE', value: 'berlin' }],
        volumes: [
          { name: 'shared', emptyDir: {} },
          { name: 'cart', secret: { secretName: 'cart' } },
        ],
        volumeMounts: ['shared', 'cart'].map((name) => ({ name, mountPath: `/${name}` })),
        initContainers: [running('first', 'fs.writeFileSync("/shared/note", "prepared")')],
        sidecars: [sidecar],
      },
    },
  });
  await ours.ready(3, VERSION);
});

afterAll(() => kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false'));

test('members and the archiver get the variable, the volume and the init container', async () => {
  await ours.kubectl('rollout', 'status', 'deployment/ours-archiver');
  for (const pod of ['ours-shard-0-0', 'deployment/ours-archiver'])
    expect(await ours.kubectl('exec', pod, '--', 'sh', '-c', 'echo $SITE $(cat /shared/note)')).toBe('berlin prepared\n');
});

test('other pods need a certificate, while the plugin needs only the password', async () => {
  const other = ['-h', `ours-shard-0-1.ours-members.${NAMESPACE}.svc`];
  expect(await cli(...other, '--cert=/cart/certificate', '--key=/cart/key', 'ACL', 'WHOAMI')).toBe('cart\n');
  expect(await cli(...other, '-a', 'from-vault', 'PING')).toContain('requires a client certificate');
  expect(await ours.password()).toBe('from-vault');
  expect(await command(process.execPath, buildProgram(), 'connect', '-n', NAMESPACE, 'ours', 'PING')).toBe('PONG\n');
});

test('a label changes on every object and disappears again, and no member restarts', async () => {
  const before = await memberUids();
  await untilNone('team!=a');
  await ours.patch({ inheritedMetadata: { labels: { team: 'b' } } });
  await untilNone('team!=b');
  await ours.patch({ inheritedMetadata: null });
  await untilNone('team');
  await ours.ready(3, VERSION);
  expect(await memberUids()).toEqual(before);
});

test('all Services get the IP family policy, and one that the network lacks is reported', async () => {
  const policies = await ours.kubectl('get', 'svc', '--output=jsonpath={.items[*].spec.ipFamilyPolicy}');
  expect(policies).toBe('PreferDualStack PreferDualStack PreferDualStack');
  await ours.patch({ service: { ipFamilyPolicy: 'RequireDualStack' } });
  await untilStatusSays('spec.ipFamilyPolicy');
  await ours.patch({ service: null });
  await ours.ready(3, VERSION);
});

test('a sidecar that crashes is rolled back after the canary', async () => {
  const before = await memberUids();
  await ours.patch({ podTemplate: { spec: { sidecars: [running('helper', 'process.exit(3)')] } } });
  await untilStatusSays('did not become healthy (its sidecar helper');
  await until('all are ready again', async () => (await ours.get()).status?.ready === '3/3');
  expect((await memberUids()).filter((uid) => before.includes(uid))).toHaveLength(2);
});
