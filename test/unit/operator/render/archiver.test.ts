import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { loadAll } from 'js-yaml';
import type { ArchiveStorage } from '../../../../src/api/archive-fields.ts';
import { LABEL_VALUES, LABELS } from '../../../../src/api/storage-cluster.ts';
import { valueAt } from '../../../../src/base/json.ts';
import { labelSelectorOf, selects } from '../../../../src/api/label-selector.ts';
import type { Deployment, PodTemplateSpec } from '../../../../src/system/kubernetes/objects.ts';
import { archiverDeployment } from '../../../../src/operator/render/archiver.ts';
import { archiverLabels } from '../../../../src/operator/render/names.ts';
import { podTemplate } from '../../../../src/operator/render/pod-template.ts';
import { field } from '../../../support/model-api.ts';
import { healthy, voters } from '../../../support/operator-observation.ts';
import { firstShard } from '../../../../src/operator/shard.ts';
import type { CompanionResources } from '../../../../src/api/companion-resources.ts';

const s3 = { bucket: 'backups', credentialsSecret: 's3' };

function rendered(storage: ArchiveStorage, readyReplicas = 0, type = 'Recreate') {
  const { cluster } = healthy(3, { backup: { storage } }).shard;
  const members: PodTemplateSpec = podTemplate(firstShard(cluster), { imageRepository: 'quorate' });
  return {
    members,
    archiver: archiverDeployment(cluster, members, { spec: { strategy: { type } }, status: { readyReplicas } } as Deployment)!
      .spec,
  };
}

test('a pod that archives to S3 is only stopped when its successor is ready', () => {
  const { archiver } = rendered({ s3 }, 1);
  expect(archiver['strategy']).toEqual({ type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } });
  expect(field(archiver, 'template.spec.containers.0.readinessProbe.httpGet.path')).toBe('/readyz');
  expect(rendered({ s3 }, 0, 'RollingUpdate').archiver['strategy']).toEqual(archiver['strategy']);
  for (const other of [rendered({ s3 }, 0), rendered({ volume: { claimName: 'archive' } }, 1)])
    expect(other.archiver['strategy']).toEqual({ type: 'Recreate' });
});

test('the archiver of a further shard knows all members that this shard can have', () => {
  const { cluster } = healthy(3, { backup: { storage: { s3 } } }).shard;
  const members = voters(8).map((member, ordinal) => ({ ...member, name: `orders-shard-1-${ordinal}` }));
  const template: PodTemplateSpec = podTemplate(firstShard(cluster), { imageRepository: 'quorate' });
  const archiver = archiverDeployment(cluster, template, null, 1);
  expect(JSON.stringify(archiver).match(/(?<=--address=)[-\w]+/g)).toEqual(members.map(({ name }) => name));
});

test('the archiver gets the variables of a proxy', () => {
  const variables = ['HTTPS_PROXY', 'HTTP_PROXY', 'NO_PROXY'].map((key) => ({
    name: key,
    valueFrom: { secretKeyRef: { name: 'proxy', key, optional: true } },
  }));
  const { archiver } = rendered({ s3: { ...s3, proxySecret: 'proxy' } });
  expect(field(archiver, 'template.spec.containers.0.env')).toEqual(expect.arrayContaining(variables));
});

/** The examples of the guide, with their defaults. */
const [withRole, withToken] = [
  ...readFileSync('docs/guides/back-up.md', 'utf8').matchAll(/```yaml(\nstorage:\n {2}serviceAccountName.*?)```/gs),
].map(([, yaml = '']) => rendered(field(loadAll(yaml)[0], 'storage') as ArchiveStorage));

test('with IRSA or Pod Identity, only the archiver gets the service account, and no keys', () => {
  const pod = field(withRole?.archiver, 'template.spec');
  expect(pod).toMatchObject({ serviceAccountName: 'orders-archiver', automountServiceAccountToken: false });
  expect(JSON.stringify(pod)).not.toMatch(/--credentials|AWS_/);
  expect(JSON.stringify(withRole?.members)).not.toContain('orders-archiver');
});

test('with webIdentity, the archiver gets a token for STS, and the variables that name it', () => {
  const pod = field(withToken?.archiver, 'template.spec');
  const env = field(pod, 'containers.0.env') as { name: string; value: string }[];
  expect(Object.fromEntries(env.map(({ name, value }) => [name, value]))).toMatchObject({
    AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/backups',
    AWS_WEB_IDENTITY_TOKEN_FILE: '/etc/quorate/identity/token',
    AWS_ENDPOINT_URL_STS: 'https://sts.example.com',
    NODE_EXTRA_CA_CERTS: '/etc/quorate/s3-ca/ca.crt',
  });
  expect(field(pod, 'containers.0.volumeMounts')).toContainEqual({
    name: 'identity',
    mountPath: '/etc/quorate/identity',
    readOnly: true,
  });
  const serviceAccountToken = { audience: 'sts.amazonaws.com', expirationSeconds: 3600, path: 'token' };
  expect(field(pod, 'volumes')).toContainEqual({ name: 'identity', projected: { sources: [{ serviceAccountToken }] } });
});

const [onAzure, onGke, federated] = [
  ...readFileSync('docs/guides/back-up.md', 'utf8').matchAll(/^ {2}((azure|gcs):\n( {4}.*\n)+)/gm),
]
  .map(([, yaml = '']) => loadAll(yaml)[0] as ArchiveStorage)
  .map((storage) => field(rendered(storage, 1).archiver, 'template.spec'));

const variablesOf = (pod: unknown) =>
  Object.fromEntries(
    (field(pod, 'containers.0.env') as { name: string; value: string }[]).map(({ name, value }) => [name, value]),
  );
const tokenOf = (pod: unknown) => /"audience":"([^"]*)"/.exec(JSON.stringify(pod))?.[1];

test('on Azure, the archiver gets a token for Microsoft Entra, and the variables that name it', () => {
  expect(field(onAzure, 'containers.0.args.2')).toMatch(/^azure:\/\/shop\/backups\/\w+\/\w+$/);
  expect(tokenOf(onAzure)).toBe('api://AzureADTokenExchange');
  expect(variablesOf(onAzure)).toMatchObject({
    AZURE_TENANT_ID: 'TENANT',
    AZURE_CLIENT_ID: 'CLIENT',
    AZURE_FEDERATED_TOKEN_FILE: '/etc/quorate/identity/token',
  });
});

test("the archiver asks Google's metadata server only with gkeIdentity, and otherwise gets a token for the provider", () => {
  const provider = 'projects/123/locations/global/workloadIdentityPools/shop/providers/cluster';
  expect(field(onGke, 'containers.0.args.2')).toMatch(/^gs:\/\/backups\//);
  expect(variablesOf(onGke)).toHaveProperty('GCE_METADATA_HOST');
  expect(tokenOf(onGke)).toBeUndefined();
  expect(variablesOf(federated)).not.toHaveProperty('GCE_METADATA_HOST');
  expect(variablesOf(federated)).toMatchObject({
    QUORATE_GCS_IDENTITY_PROVIDER: provider,
    QUORATE_GCS_TOKEN_FILE: '/etc/quorate/identity/token',
  });
  expect(tokenOf(federated)).toBe(`https://iam.googleapis.com/${provider}`);
});

test('the archiver has the service account of the members, unless it has its own', () => {
  const { cluster } = healthy(3, { backup: { storage: { s3 } }, podTemplate: { spec: { serviceAccountName: 'orders' } } }).shard;
  const members: PodTemplateSpec = podTemplate(firstShard(cluster), { imageRepository: 'quorate' });
  const pods = [members.spec, field(archiverDeployment(cluster, members, null), 'spec.template.spec')];
  expect(pods.map((pod) => field(pod, 'serviceAccountName'))).toEqual(['orders', 'orders']);
  // Unless the operator owns this alias, the API server restores a removed name from it.
  expect(pods.map((pod) => field(pod, 'serviceAccount'))).toEqual(['orders', 'orders']);
});

test('the egress policies in the docs select all pods of the cluster, and the archivers of all shards', () => {
  const [, manifests = ''] = /## Egress\n.*?```yaml\n(.*?)```/s.exec(readFileSync('docs/security.md', 'utf8')) ?? [];
  const { members, archiver } = rendered({ s3 });
  const pods = {
    member: members.metadata?.labels,
    first: field(archiver, 'template.metadata.labels') as Record<string, string>,
    further: archiverLabels('orders', 12),
    link: { [LABELS.cluster]: 'orders', [LABELS.component]: LABEL_VALUES.componentLink },
    foreign: archiverLabels('carts'),
  };
  const selected = loadAll(manifests).map((policy) => {
    const selector = labelSelectorOf(valueAt(policy, 'spec', 'podSelector')) ?? [];
    return Object.entries(pods).flatMap(([name, labels]) => (selects(selector, labels) ? name : []));
  });
  expect(selected).toEqual([
    ['member', 'first', 'further', 'link'],
    ['first', 'further'],
  ]);
});

function podWith(version: string, resources?: CompanionResources): unknown {
  const limits = { memory: '8Gi', 'ephemeral-storage': '10Mi' };
  const { cluster } = healthy(3, {
    version,
    backup: { storage: { s3 }, resources },
    podTemplate: { spec: { resources: { limits } } },
  }).shard;
  const members: PodTemplateSpec = podTemplate(firstShard(cluster), { imageRepository: 'quorate' });
  return field(archiverDeployment({ ...cluster, status: { ...cluster.status, version } }, members, null)?.spec, 'template.spec');
}

test.each([
  [undefined, { requests: { cpu: '50m', memory: '256Mi' }, limits: { memory: '8Gi' } }],
  [
    { limits: { cpu: '20m', memory: '300Mi' } },
    { requests: { cpu: '20m', memory: '256Mi' }, limits: { cpu: '20m', memory: '300Mi' } },
  ],
  [{ requests: { memory: '9Gi' } }, { requests: { cpu: '50m', memory: '9Gi' }, limits: { memory: '9Gi' } }],
])('the archiver has its own resources, and a disk for its copy: %j', (chosen, expected) => {
  expect(field(podWith('0.6.0', chosen), 'containers.0.resources')).toEqual(expected);
  expect(field(podWith('0.6.0', chosen), 'volumes')).toContainEqual({ name: 'data', emptyDir: {} });
});

test('the archiver is told its scratch space', () => {
  const resources = { requests: { 'ephemeral-storage': '40Gi' } };
  expect(field(podWith('0.6.0', resources), 'containers.0.args')).toContain('--scratch-size=40Gi');
  expect(JSON.stringify(podWith('0.6.0'))).not.toContain('--scratch-size');
});

test("the disk for the copy doesn't collide with a volume of the user", () => {
  const spec = { volumes: [{ name: 'scratch', emptyDir: {} }], volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }] };
  const { cluster } = healthy(3, { version: '0.6.0', backup: { storage: { s3 } }, podTemplate: { spec } }).shard;
  const members: PodTemplateSpec = podTemplate(firstShard(cluster), { imageRepository: 'quorate' });
  const archiver = archiverDeployment({ ...cluster, status: { ...cluster.status, version: '0.6.0' } }, members, null);
  const mounts = field(archiver?.spec, 'template.spec.containers.0.volumeMounts');
  expect(JSON.stringify(mounts).match(/scratch/g)).toHaveLength(2);
  expect(mounts).toContainEqual({ name: 'data', mountPath: '/data' });
});
