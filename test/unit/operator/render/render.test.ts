import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { evictionSettings } from '../../../../src/api/eviction-field.ts';
import { NODE_SETTINGS } from '../../../../src/api/node-settings.ts';
import { settingsIn } from '../../../../src/api/settings.ts';
import { REPLICA_COUNTS } from '../../../../src/api/storage-cluster.ts';
import { podSpecSchema } from '../../../../src/api/pod-template.ts';
import { disruptionBudget, needsDisruptionBudget } from '../../../../src/operator/render/disruption-budget.ts';
import { sharedChildren } from '../../../../src/operator/render/shared.ts';
import { containsFields } from '../../../../src/operator/render/holds.ts';
import { ordinalOf, ordinalOfClaim, selectorLabels, selectorText, shardNamed } from '../../../../src/operator/render/names.ts';
import { podTemplate } from '../../../../src/operator/render/pod-template.ts';
import { secret } from '../../../../src/operator/render/secrets.ts';
import { statefulSet } from '../../../../src/operator/render/stateful-set.ts';
import { clusterOf, formedStatus, voters } from '../../../support/operator-observation.ts';
import { firstShard } from '../../../../src/operator/shard.ts';

const settings = { imageRepository: 'registry.example/quorate' };
const golden: unknown = JSON.parse(readFileSync(new URL('golden/default.json', import.meta.url), 'utf8'));
const owner = {
  apiVersion: 'quorate.io/v1alpha1',
  kind: 'StorageCluster',
  name: 'orders',
  uid: 'uid-of-orders',
  controller: true,
  blockOwnerDeletion: true,
};

describe('the pod template', () => {
  // Any difference restarts every member of every cluster when the operator is upgraded, so it must be intended.
  test('matches the golden file', () => {
    expect(podTemplate(firstShard(clusterOf()), settings)).toEqual(golden);
  });

  test('makes a restarted member wait for a majority until the cluster has left PrimaryReplica', () => {
    const templateWith = (protocol: string) =>
      podTemplate(firstShard(clusterOf({}, { ...formedStatus(voters(3)), protocol })), settings);
    expect(JSON.stringify(templateWith('PrimaryReplica'))).toContain('{"name":"QUORATE_MIN_REPLICAS_TO_ACK","value":"3"}');
    expect(templateWith('Raft')).toEqual(golden);
  });

  test('passes on a limit of 0, with which a cache uses its volume', () => {
    const template = podTemplate(firstShard(clusterOf({ limits: { dataBytesMax: '0' } })), settings);
    expect(JSON.stringify(template)).toContain('DATA_BYTES_MAX","value":"0"}');
  });

  test('has the settings for leases and scripts only if they differ from the defaults', () => {
    const text = JSON.stringify(
      podTemplate(firstShard(clusterOf({ replication: { reads: 'Lease' }, limits: { scriptSecondsMax: 30 } })), settings),
    );
    expect(text).toContain('{"name":"QUORATE_READS","value":"Lease"}');
    expect(text).toContain('{"name":"QUORATE_LIMITS_SCRIPT_MS_MAX","value":"30000"}');
    expect(podTemplate(firstShard(clusterOf({ replication: { reads: 'Quorum' } })), settings)).toEqual(golden);
  });

  test('passes spec.eviction to the member, without anything that Kubernetes would expand', () => {
    const eviction = { policy: 'volatile-lfu', databases: [0, 3], prefixes: ['a,b', '$(QUORATE_NAME)$$"é'] } as const;
    const text = JSON.stringify(podTemplate(firstShard(clusterOf({ eviction })), settings));
    const variables = [...text.matchAll(/\{"name":"QUORATE_EVICTION.*?"\}/g)].map(
      ([json]) => Object.values(JSON.parse(json) as object) as [string, string],
    );
    const given = settingsIn(Object.fromEntries(variables), Object.keys(NODE_SETTINGS));
    expect(evictionSettings.parse(given['eviction'])).toEqual(eviction);
    expect(variables.join()).not.toContain('$');
  });

  test('passes spec.databases to the member', () => {
    expect(JSON.stringify(podTemplate(firstShard(clusterOf({ databases: 32 })), settings))).toContain(
      '{"name":"QUORATE_DATABASES","value":"32"}',
    );
  });

  test('does not depend on replicas or status', () => {
    for (const replicas of REPLICA_COUNTS) {
      const status = { ...formedStatus(voters(replicas)), leader: 'orders-shard-0-1', term: replicas, featureLevel: 2 };
      const cluster = clusterOf(
        { replicas, hibernate: replicas === 7, storage: { retention: { whenDeleted: 'Delete' } } },
        status,
      );
      expect(podTemplate(firstShard(cluster), settings)).toEqual(golden);
      const set = statefulSet(firstShard(cluster), settings, { replicas, claims: null, kept: null });
      expect(set.metadata.annotations).toEqual(
        statefulSet(firstShard(clusterOf()), settings, { replicas: 3, claims: null, kept: null }).metadata.annotations,
      );
    }
  });

  test('takes image, resources and placement from the resource, and always meets the restricted standard', () => {
    const cluster = clusterOf({
      version: undefined,
      image: 'mirror/quorate@sha256:1',
      auth: { enabled: false },
      limits: { dataBytesMax: '64Mi', clientsMax: 50 },
      podTemplate: {
        metadata: { labels: { team: 'shop' }, annotations: { note: 'x' } },
        spec: {
          resources: { limits: { memory: '1Gi' } },
          nodeSelector: { disk: 'fast' },
          affinity: {},
          securityContext: { runAsUser: 1000 },
          terminationGracePeriodSeconds: 60,
        },
      },
    });
    const template = podTemplate(firstShard(cluster), settings);
    expect(template).toMatchObject({
      metadata: { labels: { team: 'shop', 'quorate.io/cluster': 'orders' }, annotations: { note: 'x' } },
      spec: {
        nodeSelector: { disk: 'fast' },
        affinity: {},
        terminationGracePeriodSeconds: 60,
        securityContext: { runAsUser: 1000, runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
        containers: [
          {
            image: 'mirror/quorate@sha256:1',
            resources: { requests: { cpu: '100m', memory: '1Gi' }, limits: { memory: '1Gi' } },
          },
        ],
      },
    });
    const text = JSON.stringify(template);
    expect(text).not.toContain('QUORATE_CLIENT_PASSWORD_FILE');
    expect(text).toContain('{"name":"QUORATE_LIMITS_DATA_BYTES_MAX","value":"67108864"}');
    expect(text).toContain('{"name":"QUORATE_LIMITS_CLIENTS_MAX","value":"50"}');
  });

  test('uses every field of spec.podTemplate.spec', () => {
    const { spec, ...cluster } = clusterOf();
    const read = new Set<string>();
    const podSpec = new Proxy(spec.podTemplate.spec, {
      get: (fields, name) => {
        read.add(String(name));
        return Reflect.get(fields, name) as unknown;
      },
    });
    podTemplate(firstShard({ ...cluster, spec: { ...spec, podTemplate: { ...spec.podTemplate, spec: podSpec } } }), settings);
    expect([...read].sort()).toEqual(Object.keys(podSpecSchema.shape).sort());
  });
});

describe('the StatefulSet', () => {
  test('S4: uses Parallel and OnDelete, and its claims are never deleted by Kubernetes', () => {
    const set = statefulSet(firstShard(clusterOf({ storage: { storageClassName: 'fast' } })), settings, {
      replicas: 4,
      claims: { size: '5Gi', storageClassName: 'fast', labels: {} },
      kept: null,
    });
    expect(set).toMatchObject({
      metadata: { name: 'orders-shard-0', namespace: 'shop', ownerReferences: [owner] },
      spec: {
        replicas: 4,
        serviceName: 'orders-members',
        podManagementPolicy: 'Parallel',
        updateStrategy: { type: 'OnDelete' },
        persistentVolumeClaimRetentionPolicy: { whenScaled: 'Retain', whenDeleted: 'Retain' },
        volumeClaimTemplates: [
          { metadata: { name: 'data' }, spec: { storageClassName: 'fast', resources: { requests: { storage: '5Gi' } } } },
        ],
      },
    });
  });
});

describe('other children', () => {
  const children = new Map(
    [...sharedChildren(clusterOf()), disruptionBudget(firstShard(clusterOf()))].map((object) => [
      `${object.kind} ${object.metadata.name}`,
      object,
    ]),
  );

  test('are the following, each owned by the resource', () => {
    expect([...children.keys()]).toEqual([
      'Service orders-members',
      'NetworkPolicy orders-members',
      'Service orders',
      'Service orders-leader',
      'PodDisruptionBudget orders-members',
    ]);
    for (const { metadata } of children.values()) expect(metadata.ownerReferences).toEqual([owner]);
  });

  test('S21: the headless Service publishes unready addresses; the leader Service follows the role label', () => {
    expect(children.get('Service orders-members')?.spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true });
    expect(children.get('Service orders-leader')?.spec).toMatchObject({
      selector: { 'quorate.io/cluster': 'orders', 'quorate.io/role': 'leader' },
    });
    expect(children.get('Service orders')?.spec).not.toHaveProperty('publishNotReadyAddresses');
  });

  test('S19: only members of this cluster can connect to the peer port', () => {
    const { ingress } = children.get('NetworkPolicy orders-members')?.spec ?? {};
    const rules = ingress as readonly { readonly from?: unknown; readonly ports: readonly { readonly port: number }[] }[];
    const peerRules = rules.filter(({ ports }) => ports.some(({ port }) => port === 7946));
    expect(peerRules).toMatchObject([{ from: [{ podSelector: { matchLabels: { 'quorate.io/cluster': 'orders' } } }] }]);
    expect(rules.filter(({ from }) => from === undefined).flatMap(({ ports }) => ports.map(({ port }) => port))).toEqual([
      6379, 6380, 8080,
    ]);
  });

  test('S8: one disruption at a time; no budget for one member, unless the cluster is still shrinking to one', () => {
    expect(children.get('PodDisruptionBudget orders-members')?.spec).toMatchObject({
      maxUnavailable: 1,
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
    });
    expect(needsDisruptionBudget(firstShard(clusterOf({ replicas: 1 }, formedStatus(voters(1)))))).toBe(false);
    expect(needsDisruptionBudget(firstShard(clusterOf({ replicas: 1 }, formedStatus(voters(3)))))).toBe(true);
  });

  test('Secrets contain the generated value, and the client password is kept as long as the volumes', () => {
    const { metadata, data } = secret(clusterOf(), 'client', 'opensesame');
    expect(metadata).toMatchObject({ name: 'orders-client', ownerReferences: [] });
    const deleted = clusterOf({ storage: { retention: { whenDeleted: 'Delete' } } });
    expect(secret(deleted, 'client', 'x').metadata.ownerReferences).toEqual([owner]);
    expect(secret(clusterOf(), 'admin', 'x').metadata.ownerReferences).toEqual([owner]);
    expect(Buffer.from(data.password ?? '', 'base64').toString()).toBe('opensesame');
  });
});

test('S4: no object has a finalizer, so that no deletion waits for an operator', () => {
  const made = [
    ...sharedChildren(clusterOf()),
    disruptionBudget(firstShard(clusterOf())),
    statefulSet(firstShard(clusterOf()), settings, { replicas: 3, claims: null, kept: null }),
    secret(clusterOf(), 'peer', 'x'),
  ];
  expect(made).toHaveLength(7);
  expect(JSON.stringify(made)).not.toContain('finalizers');
});

describe('names', () => {
  test.each([
    ['orders-shard-0-0', 0],
    ['orders-shard-0-12', 12],
    ['orders-shard-0-01', null],
    ['orders-shard-1-0', null],
    ['orders-2-shard-0-0', null],
  ])('%s has ordinal %s', (name, ordinal) => {
    expect(ordinalOf(shardNamed('orders', 0), name)).toBe(ordinal);
    expect(ordinalOfClaim(shardNamed('orders', 0), `data-${name}`)).toBe(ordinal);
  });

  test('status.selector has the text form that the scale subresource needs', () => {
    expect(selectorText(selectorLabels(shardNamed('orders', 0)))).toBe(
      'app.kubernetes.io/component=storage,quorate.io/cluster=orders,quorate.io/shard=0',
    );
  });
});

describe('S20: comparing a stored object with the desired state', () => {
  test.each<[string, unknown, unknown, boolean]>([
    ['additional defaults', { a: 1, b: 2 }, { a: 1 }, true],
    ['a changed field', { a: 2 }, { a: 1 }, false],
    ['a longer list', { a: [1, 2] }, { a: [1] }, false],
    ['a list item of another manager', { ports: [{ name: 'a' }, { name: 'b' }] }, { ports: [{ name: 'b' }] }, true],
    ['a missing list item', { ports: [{ name: 'a' }] }, { ports: [{ name: 'b' }] }, false],
    ['defaults in list items', { a: [{ n: 'x', protocol: 'TCP' }] }, { a: [{ n: 'x' }] }, true],
    ['an equal quantity in another unit', { limits: { memory: '1Gi' } }, { limits: { memory: '1024Mi' } }, true],
    ['another quantity', { limits: { memory: '2Gi' } }, { limits: { memory: '1Gi' } }, false],
    ['a label that only looks like a quantity', { labels: { v: '1' } }, { labels: { v: '1000m' } }, false],
    ['an empty object that is left out', {}, { affinity: {} }, true],
    ['a missing field', {}, { a: 1 }, false],
  ])('%s', (_name, stored, wanted, expected) => {
    expect(containsFields(stored, wanted)).toBe(expected);
  });
});
