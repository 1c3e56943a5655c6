/** What users delete, edit or mistype, and how the operator responds. */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { Registry } from 'prom-client';
import { passwordHash } from '../../../src/api/users/users-file.ts';
import type { JsonObject } from '../../../src/base/json.ts';
import { GitOpsModel } from '../../support/gitops-model.ts';
import { field } from '../../support/model-api.ts';

const CORE = '/api/v1/namespaces/shop';
const SERVICE = `${CORE}/services/orders`;
const SET = '/apis/apps/v1/namespaces/shop/statefulsets/orders-shard-0';
const POLICY = '/apis/networking.k8s.io/v1/namespaces/shop/networkpolicies/orders-members';
const BUDGET = '/apis/policy/v1/namespaces/shop/poddisruptionbudgets/orders-members';

let model: GitOpsModel;
let registry: Registry;

beforeEach(() => {
  model = new GitOpsModel();
  registry = new Registry();
  model.run('operator', undefined, { registry });
});

afterEach(() => model.stop());

test('every generated object that is deleted comes back within seconds', async () => {
  await model.deploy();
  const secrets = model.names(`${CORE}/secrets`).map((name) => `${CORE}/secrets/${name}`);
  expect(secrets.length).toBeGreaterThan(6);
  for (const path of [SERVICE, `${SERVICE}-leader`, `${SERVICE}-members`, POLICY, BUDGET, ...secrets]) {
    const isSecret = secrets.includes(path);
    if (!isSecret) await model.clock.advance(3000);
    model.call('DELETE', path);
    await model.until(`${path} is back`, () => model.exists(path), isSecret ? 12_000 : 1000);
  }
});

test('edits of generated objects are undone at once', async () => {
  await model.deploy();
  const ports = (model.get(SERVICE).spec['ports'] as readonly JsonObject[]).map((port, at) => ({ ...port, port: 7000 + at }));
  const ingress = (model.get(POLICY).spec['ingress'] as readonly JsonObject[]).map((rule) => ({
    from: [{ podSelector: {} }],
    ...rule,
  }));
  const edits: readonly (readonly [string, JsonObject])[] = [
    [SERVICE, { selector: { typo: 'yes' } }],
    [SERVICE, { ports }],
    [POLICY, { ingress }],
    [BUDGET, { maxUnavailable: null, minAvailable: 3 }],
  ];
  for (const [path, spec] of edits) {
    const before = model.get(path).spec;
    expect(model.merge(path, { spec }).spec).not.toEqual(before);
    await model.clock.advance(2000);
    expect(model.get(path).spec).toEqual(before);
  }
});

describe('a mistyped storage.size', () => {
  const sized = (size: string) => ({ replicas: 1, storage: { size, storageClassName: 'fixed' } }) as const;
  const templateSize = () => field(model.get(SET), 'spec.volumeClaimTemplates.0.spec.resources.requests.storage');
  const createClass = (provisioner: unknown) =>
    model.call('POST', '/apis/storage.k8s.io/v1/storageclasses', { metadata: { name: 'fixed' }, provisioner });

  test('can be taken back to the size of the volumes', async () => {
    createClass(model.get('/apis/storage.k8s.io/v1/storageclasses').items[0]?.['provisioner']);
    await model.deploy(sized('10Gi'));
    model.sync(sized('10Ti'));
    await model.until('new claims would have it', () => model.exists(SET) && templateSize() === '10Ti');
    await model.deploy(sized('10Gi'));
    expect([templateSize(), model.status.blockedBy]).toEqual(['10Gi', []]);
  });

  test('can be corrected while a claim waits for such a volume', async () => {
    createClass('kubernetes.io/no-provisioner');
    const spec = {
      capacity: { storage: '10Gi' },
      accessModes: ['ReadWriteOnce'],
      storageClassName: 'fixed',
      hostPath: { path: '/a' },
    };
    model.call('POST', '/api/v1/persistentvolumes', { metadata: { name: 'small' }, spec });
    model.sync(sized('10Ti'));
    await model.clock.advance(15_000);
    await model.deploy(sized('10Gi'));
    expect(model.status.members).toMatchObject([{ ready: true, volumeSize: '10Gi' }]);
  });
});

test('a LoadBalancer keeps the port of cluster clients, and a mesh is told not to expect plain HTTP', async () => {
  await model.deploy({ replicas: 1, service: { type: 'LoadBalancer' } });
  expect(model.get(SERVICE).spec['ports']).toMatchObject([{ port: 6379 }, { port: 6380 }]);
  expect(model.get(`${SERVICE}-members`).spec['ports']).toContainEqual(
    expect.objectContaining({ port: 8080, appProtocol: 'tcp' }),
  );
});

test('a password that ends with a newline is accepted with and without it, and both expire', async () => {
  const secret = `${CORE}/secrets/orders-client`;
  model.call('POST', `${CORE}/secrets`, { metadata: { name: 'orders-client' }, data: { password: btoa('secret\n') } });
  await model.deploy({ replicas: 1, auth: { previousPasswordSeconds: 60 } });
  const accepted = () => {
    const file = atob((model.get(`${CORE}/secrets/orders-acl`)['data'] as Record<string, string>)['users.acl']!);
    return ['secret', 'secret\n'].filter((password) => file.includes(passwordHash(password))).length;
  };
  await model.clock.advance(90_000);
  expect(accepted()).toBe(2);
  model.merge(secret, { data: { password: btoa('next') } });
  await model.clock.advance(30_000);
  expect(accepted()).toBe(2);
  await model.until('they have expired', () => accepted() === 0, 90_000);
});

describe('the status and an event warn', () => {
  const warnings = () =>
    model.get('/apis/events.k8s.io/v1/namespaces/shop/events').items.filter((event) => event['reason'] === 'MembersNotSpread');
  const changeNodes = (patchOf: (at: number) => JsonObject) =>
    model.names('/api/v1/nodes').forEach((name, at) => model.merge(`/api/v1/nodes/${name}`, patchOf(at)));
  const sharesNode = async () => (await registry.getSingleMetric('quorate_operator_members_share_node')?.get())?.values[0]?.value;
  const inZone = (zone: string) => ({ metadata: { labels: { 'topology.kubernetes.io/zone': zone } } });

  test.each<[string, (at: number) => JsonObject]>([
    ['3 of 3 members run on the node', (at) => ({ spec: { unschedulable: at > 0 } })],
    ['2 of 3 members run on the zone', (at) => inZone(`zone-${at % 2}`)],
  ])('that %s', async (text, patchOf) => {
    changeNodes(patchOf);
    await model.deploy();
    await model.until('there is an event', () => warnings().length > 0, 15_000);
    expect([model.status.placementWarning, model.status.phase]).toEqual([expect.stringContaining(text), 'Ready']);
    expect(await sharesNode()).toBe(Number(text.endsWith('node')));
  });

  test('of nothing if the members are spread', async () => {
    changeNodes((at) => inZone(`zone-${at}`));
    await model.deploy();
    expect([model.status.placementWarning, warnings()]).toEqual([undefined, []]);
  });
});
