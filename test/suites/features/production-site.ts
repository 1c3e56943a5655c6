/** What examples/production.yaml needs on kind. Each worker is a zone, and a second cluster is the bucket. */
import { readFileSync } from 'node:fs';
import { loadAll } from 'js-yaml';
import { LABELS, PORTS } from '../../../src/api/storage-cluster.ts';
import { present } from '../../../src/base/assert.ts';
import { objectAt, withFieldAt } from '../../../src/base/json.ts';
import { passwordHash } from '../../../src/api/users/users-file.ts';
import { apply, createNamespace, installOperator, kubectl, waitFor } from '../../e2e/support/kubernetes.ts';
import type { TestCluster } from '../../e2e/support/kubernetes.ts';
import { S3_KEYS, S3Client } from '../../support/s3-client.ts';
import { VERSION } from '../../support/versions.ts';

const ZONE = 'topology.kubernetes.io/zone';
export const WORKERS = '--selector=!node-role.kubernetes.io/control-plane';
export const SMALL = { cpu: '50m', memory: '256Mi' };

export async function workers(): Promise<string[]> {
  return (await kubectl('get', 'nodes', WORKERS, '--output=jsonpath={.items[*].metadata.name}')).split(' ');
}

/** Returns its credentials. */
async function createBucket(bucket: TestCluster): Promise<object> {
  await kubectl('create', 'namespace', bucket.namespace);
  const spec = { resources: { requests: SMALL } };
  await bucket.create({ version: VERSION, interfaces: { s3: { enabled: true } }, podTemplate: { spec } });
  await bucket.ready(3);
  const keys = { ...S3_KEYS, secretAccessKey: passwordHash(await bucket.password()) };
  const [address] = await bucket.exposePort('outside', { [LABELS.cluster]: bucket.name }, { name: 's3', port: PORTS.s3 });
  const { host, port } = present(address, 'a node has an address');
  await waitFor(
    'the bucket',
    async () => (await new S3Client({ s3Port: port }, keys, host).ask('PUT /backups')).status === 200 || null,
  );
  return { AWS_ACCESS_KEY_ID: keys.accessKeyId, AWS_SECRET_ACCESS_KEY: keys.secretAccessKey };
}

/** Applies the Secrets and the schedule. Returns the spec of the example. */
export async function prepareSite({ namespace }: TestCluster, bucket: TestCluster): Promise<Record<string, unknown>> {
  await kubectl('delete', 'namespace', namespace, bucket.namespace, '--ignore-not-found', '--wait=true');
  await installOperator();
  await createNamespace(namespace);
  for (const node of await workers()) await kubectl('label', 'node', node, '--overwrite', `${ZONE}=${node}`);
  const secrets = {
    's3-credentials': await createBucket(bucket),
    'archive-key': { key: 'a key that has at least 32 characters' },
  };
  for (const [name, stringData] of Object.entries(secrets))
    await apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace }, stringData });
  const [example, schedule] = loadAll(readFileSync('examples/production.yaml', 'utf8'));
  await apply(withFieldAt(objectAt(schedule), ['metadata', 'namespace'], namespace));
  const forKind = {
    'podTemplate.spec.resources.requests': SMALL,
    'backup.storage.s3.endpoint': `http://${bucket.name}.${bucket.namespace}.svc:${PORTS.s3}`,
    update: { canary: { deadlineSeconds: 60 } },
  };
  return Object.entries(forKind).reduce(
    (spec, [path, value]) => withFieldAt(spec, path.split('.'), value),
    objectAt(example, 'spec'),
  );
}

export async function clearSite(...clusters: TestCluster[]): Promise<void> {
  await kubectl('delete', 'namespace', ...clusters.map(({ namespace }) => namespace), '--ignore-not-found', '--wait=false');
  await kubectl('label', 'nodes', WORKERS, `${ZONE}-`);
}
