/** The operator opens no port that the namespace has closed, but an upgrade closes none that is open (S19). */
import { readFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { EMPTY_ARCHIVE_CODE } from '../../../src/api/archiver-calls.ts';
import type { StorageClusterSpecInput } from '../../../src/api/storage-cluster.ts';
import { listAt, numberAt } from '../../../src/base/json.ts';
import { refuse, succeed } from '../../../src/base/result.ts';
import { GitOpsModel } from '../../support/gitops-model.ts';
import { field } from '../../support/model-api.ts';
import type { RunningOperator } from '../../support/operator-model.ts';

const POLICIES = '/apis/networking.k8s.io/v1/namespaces/shop/networkpolicies';
const ALL_OPEN = { members: [6379, 6380, 8080], archiver: [8080], link: [8080, 7948] };
const NONE_OPEN = { members: [], archiver: [], link: [] };
const shop = { podSelector: { matchLabels: { app: 'shop' } } };
const SPEC: StorageClusterSpecInput = {
  replicas: 1,
  podTemplate: { metadata: { labels: { tier: 'data' } } },
  backup: { storage: { s3: { bucket: 'backups', credentialsSecret: 's3' } } },
  sites: { self: 'east', primary: 'east', peer: { address: 'west.example:7948' }, keySecret: 'key' },
};

let model: GitOpsModel;
let operator: RunningOperator;

function start(): void {
  const empty = succeed({ task: 'restore' as const, problem: 'empty', problemCode: EMPTY_ARCHIVE_CODE });
  operator = model.run('operator', undefined, {
    archivers: { report: async ({ status }) => (status?.clusterId ? refuse('down') : empty) },
  });
}

beforeEach(() => {
  model = new GitOpsModel();
  for (const plural of ['backups', 'scheduledbackups'])
    model.call(
      'POST',
      '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
      load(readFileSync(`crds/quorate.io_${plural}.yaml`, 'utf8')),
    );
  start();
});
afterEach(() => model.stop());

const add = (spec: object = { podSelector: {} }) => model.call('POST', POLICIES, { metadata: { name: 'theirs' }, spec });
const rulesOf = (name: string): readonly unknown[] => listAt(model.get(`${POLICIES}/orders-${name}`), 'spec', 'ingress');

function openPorts(): object {
  const portsOf = (name: string) =>
    rulesOf(name).flatMap((rule) =>
      listAt(rule, 'from').length > 0 ? [] : listAt(rule, 'ports').map((port) => numberAt(port, 'port')),
    );
  return Object.fromEntries(Object.keys(ALL_OPEN).map((name) => [name, portsOf(name)]));
}

async function sync(networkPolicy?: StorageClusterSpecInput['networkPolicy']): Promise<void> {
  model.sync({ ...SPEC, ...(networkPolicy && { networkPolicy }) });
  await model.until('all policies exist', () =>
    Object.keys(ALL_OPEN).every((name) => model.exists(`${POLICIES}/orders-${name}`)),
  );
  await model.clock.advance(25_000);
}

test('in a closed namespace, no port is ever open to everyone, and the status names the field for clients', async () => {
  add();
  const everOpen: unknown[] = [];
  model.api.store.onChange(({ collection, object }) => {
    if (collection.endsWith('networkpolicies'))
      everOpen.push(...listAt(object, 'spec', 'ingress').filter((rule) => listAt(rule, 'from').length === 0));
  });
  await sync();
  expect(everOpen).toEqual([]);
  expect(field(rulesOf('members'), '1.from')).toMatchObject([
    { podSelector: { matchLabels: { 'quorate.io/cluster': 'orders' } } },
    { podSelector: { matchLabels: { 'app.kubernetes.io/component': 'operator' } } },
  ]);
  expect(model.status.networkPolicyWarning).toMatch(/theirs.*spec\.networkPolicy\.clients/);
  await sync({ clients: [shop] });
  expect([openPorts(), model.status.networkPolicyWarning]).toEqual([NONE_OPEN, undefined]);
  expect([field(rulesOf('members'), '1.from.2'), field(rulesOf('link'), '1.from.2')]).toEqual([shop, shop]);
});

test('the ports follow the policies that come and go, for the pods that these select', async () => {
  await sync();
  const selecting = (matchLabels: object) => ({ podSelector: { matchLabels } });
  const cases: readonly (readonly [object, object])[] = [
    [selecting({ tier: 'data' }), NONE_OPEN],
    [selecting({ app: 'shop' }), ALL_OPEN],
    [selecting({ 'quorate.io/role': 'leader' }), { ...ALL_OPEN, members: [] }],
    [{ podSelector: {}, policyTypes: ['Egress'] }, ALL_OPEN],
    [
      {
        podSelector: {
          matchExpressions: [{ key: 'app.kubernetes.io/component', operator: 'NotIn', values: ['storage', 'link'] }],
        },
      },
      { ...ALL_OPEN, archiver: [] },
    ],
  ];
  for (const [spec, open] of cases) {
    add(spec);
    await model.clock.advance(25_000);
    expect([spec, openPorts()]).toEqual([spec, open]);
    model.call('DELETE', `${POLICIES}/theirs`);
  }
});

describe('policies of an earlier release in a closed namespace', () => {
  async function upgrade(networkPolicy?: StorageClusterSpecInput['networkPolicy']): Promise<void> {
    await sync(networkPolicy);
    await operator.stop();
    for (const name of model.names(POLICIES))
      model.merge(`${POLICIES}/${name}`, { metadata: { annotations: { 'quorate.io/respects-other-policies': null } } });
    add();
    start();
    await model.clock.advance(25_000);
  }

  test('stay open, and are reported until the spec names the clients', async () => {
    await upgrade();
    expect([openPorts(), model.status.networkPolicyWarning]).toEqual([
      ALL_OPEN,
      expect.stringContaining('still admits everyone'),
    ]);
    await sync({ monitoring: [] });
    expect(openPorts()).toEqual({ members: [6379, 6380], archiver: [], link: [7948] });
    await sync({ clients: [shop] });
    expect([openPorts(), model.status.networkPolicyWarning]).toEqual([{ ...NONE_OPEN, link: [7948] }, undefined]);
  });

  test('keep the ports for monitoring and the other site if the spec has named the clients before', async () => {
    await upgrade({ clients: [shop] });
    expect(openPorts()).toEqual({ ...ALL_OPEN, members: [8080] });
  });
});
