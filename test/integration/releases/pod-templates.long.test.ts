/** Kubernetes restarts a member if its pod template changes. This compares with the code of the release, which nobody can update. */
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import type { StorageClusterSpecInput } from '../../../src/api/storage-cluster.ts';
import { podTemplate } from '../../../src/operator/render/pod-template.ts';
import { withSources } from '../../releases/releases.ts';
import { firstShard } from '../../../src/operator/shard.ts';
import { clusterOf } from '../../support/operator-observation.ts';

const SPECS: readonly StorageClusterSpecInput[] = [
  {},
  { auth: { enabled: false }, limits: { dataBytesMax: '64Mi', clientsMax: 50, scriptSecondsMax: 9 }, databases: 32 },
  { shards: 2, interfaces: { s3: { enabled: true }, etcd: { enabled: true, clientCASecretName: 'etcd-ca' } } },
  { interfaces: { sentinel: { enabled: true, masterNames: ['orders'] } }, service: { type: 'LoadBalancer' } },
  { tls: { clients: 'Require', clientCASecretName: 'ca', clientCertificates: 'Required' } },
  { replication: { protocol: 'PrimaryReplica', minReplicasToAck: 1 }, eviction: { policy: 'allkeys-lru', prefixes: ['a:'] } },
  { replication: { reads: 'Lease' }, sites: { self: 'west', primary: 'east', peer: { address: 'east:7948' }, keySecret: 'key' } },
  { inheritedMetadata: { labels: { team: 'shop' } }, podTemplate: { spec: { sidecars: [{ name: 'agent', image: 'agent:1' }] } } },
  ...['512Mi', '2Gi', '16Gi'].map((memory) => ({ podTemplate: { spec: { resources: { limits: { memory } } } } })),
];

const CASES = SPECS.flatMap((spec) =>
  [false, true].map((openshift) => ({
    spec: { ...spec, version: '0.3.0' },
    settings: { imageRepository: 'quorate', openshift },
  })),
);

/** Release 0.3.0 renders a cluster, and later ones render a shard. */
const FIRST_SHARD = {
  '0.3.0': 'const firstShard = (cluster) => cluster;',
  '0.4.0': "import { firstShard } from './src/operator/shard.ts';",
  '0.5.0': "import { firstShard } from './src/operator/shard.ts';",
  '0.6.0': "import { firstShard } from './src/operator/shard.ts';",
};

const RENDER = `
import { podTemplate } from './src/operator/render/pod-template.ts';
import { clusterOf } from './test/support/operator-observation.ts';
console.log(JSON.stringify(${JSON.stringify(CASES)}.map(({ spec, settings }) => podTemplate(firstShard(clusterOf(spec)), settings))));`;

test.each(['0.3.0', '0.4.0', '0.5.0', '0.6.0'] as const)('an operator upgrade from %s restarts no member', (release) => {
  const released = withSources(release, (cwd) =>
    execFileSync(process.execPath, ['--input-type=module'], { cwd, input: FIRST_SHARD[release] + RENDER, encoding: 'utf8' }),
  );
  const current = JSON.stringify(CASES.map(({ spec, settings }) => podTemplate(firstShard(clusterOf(spec)), settings)));
  expect(JSON.parse(current)).toEqual(JSON.parse(released));
});
