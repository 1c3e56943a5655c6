import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import {
  API_VERSION,
  defaultSpec,
  KIND,
  parseMetadata,
  parseSpec,
  parseStatus,
  parseStorageCluster,
} from '../../../src/api/storage-cluster.ts';

const root = new URL('../../../', import.meta.url);
const metadata = { name: 'orders', namespace: 'default', uid: 'u-1', resourceVersion: '1', generation: 1 };

describe('parsing a spec that the API server has not validated', () => {
  test('an empty spec gets all defaults', () => {
    expect(parseSpec({ version: '0.1.0' })).toEqual({
      ok: true,
      value: {
        replicas: 3,
        shards: 1,
        version: '0.1.0',
        imagePullPolicy: 'IfNotPresent',
        replication: { protocol: 'Raft' },
        storage: { size: '10Gi', retention: { whenScaled: 'Retain', whenDeleted: 'Retain' } },
        tls: { clients: 'AcceptBoth', members: 'Require', http: 'Require', caOverlapSeconds: 3600 },
        update: { strategy: 'Rolling', canary: { steadySeconds: 10, deadlineSeconds: 600 } },
        paused: false,
        hibernate: false,
        auth: { enabled: true },
        limits: {},
        podTemplate: {
          metadata: {},
          spec: {
            resources: { requests: { cpu: '100m' }, limits: { memory: '512Mi' } },
            terminationGracePeriodSeconds: 30,
          },
        },
      },
    });
  });

  test.each([
    ['replicas', { version: '0.1.0', replicas: 4 }],
    ['replicas', { version: '0.1.0', replicas: 0 }],
    ['replication.protocol', { version: '0.1.0', replication: { protocol: 'Gossip' } }],
    ['storage.size', { version: '0.1.0', storage: { size: '10GB' } }],
    ['storage.size', { version: '0.1.0', storage: { size: '0' } }],
    ['podTemplate.spec.resources.limits.cpu', { version: '0.1.0', podTemplate: { spec: { resources: { limits: { cpu: 0 } } } } }],
    ['update.strategy', { version: '0.1.0', update: { strategy: 'Now' } }],
    ['adoptClusterId', { version: '0.1.0', adoptClusterId: '../etc' }],
    ['version', { version: 'latest; rm' }],
    ['version', {}],
    ['version', null],
    ['hibernate', { version: '0.1.0', hibernate: 'yes' }],
    [
      'podTemplate.spec.securityContext.runAsUser',
      { version: '0.1.0', podTemplate: { spec: { securityContext: { runAsUser: 0 } } } },
    ],
  ])('an invalid value is rejected with the name of its field, spec.%s', (field, spec) => {
    const parsed = parseSpec(spec);
    expect(parsed).toEqual({ ok: false, reason: expect.stringContaining(`spec.${field}:`) });
  });

  test.each([1, '1'])('cpu: %j is valid, as in a pod', (cpu) => {
    const parsed = parseSpec({ version: '0.1.0', podTemplate: { spec: { resources: { requests: { cpu }, limits: { cpu } } } } });
    expect(parsed).toMatchObject({
      ok: true,
      value: { podTemplate: { spec: { resources: { requests: { cpu: '1' }, limits: { cpu: '1' } } } } },
    });
  });

  test('unknown fields of a newer CRD are dropped', () => {
    const parsed = parseSpec({ version: '0.1.0', backups: { every: '1h' } });
    expect(parsed.ok && Object.keys(parsed.value)).not.toContain('backups');
  });

  test('affinity and spread constraints are not changed', () => {
    const affinity = { nodeAffinity: { required: [{ deep: ['x', 1, null] }] } };
    const topologySpreadConstraints = [{ maxSkew: 1, labelSelector: { matchLabels: { a: 'b' } } }];
    const spec = defaultSpec({ podTemplate: { spec: { affinity, topologySpreadConstraints } } });
    expect(spec.podTemplate.spec).toMatchObject({ affinity, topologySpreadConstraints });
  });

  test.each(['orders', 'single', 'cache', 'files/cluster'])('examples/%s.yaml is valid', (name) => {
    const example = load(readFileSync(new URL(`examples/${name}.yaml`, root), 'utf8')) as {
      spec: unknown;
      kind: string;
      apiVersion: string;
    };
    expect(example).toMatchObject({ kind: KIND, apiVersion: API_VERSION });
    expect(parseSpec(example.spec)).toMatchObject({ ok: true });
  });
});

describe('a status is parsed completely or not at all', () => {
  const bootstrap = { epoch: 1, members: [{ id: '00000000000000a1', name: 'orders-shard-0-0' }] };

  test('S6: a missing status is an empty one', () => {
    expect(parseStatus(undefined)).toEqual({ ok: true, value: {} });
  });

  test('S5, S6: clusterId, generation and bootstrap are parsed as they were written', () => {
    const status = { clusterId: 'c-1', generation: { number: 1, id: '0000000000000000' }, bootstrap };
    expect(parseStatus(status)).toEqual({ ok: true, value: status });
  });

  test.each([
    ['bootstrap.members.0.id', { bootstrap: { epoch: 1, members: [{ id: 'A1', name: 'x' }] } }],
    ['bootstrap.epoch', { bootstrap: { ...bootstrap, epoch: 0 } }],
    ['clusterId', { clusterId: '' }],
    ['generation.id', { generation: { number: 1, id: '' } }],
  ])('S6: with an invalid %s, the whole status is rejected, so no cluster is created from partial data', (field, status) => {
    expect(parseStatus(status)).toEqual({ ok: false, reason: expect.stringContaining(`status.${field}:`) });
  });

  test('unknown roles and phases of a newer operator become Unknown, and the rest is valid', () => {
    const member = { name: 'orders-shard-0-0', role: 'Witness', ready: true, volumeUid: 'volume-1' };
    expect(parseStatus({ phase: 'Resharding', members: [member] })).toEqual({
      ok: true,
      value: { members: [{ ...member, role: 'Unknown' }] },
    });
  });

  test('unknown gates and reasons of a newer operator are kept', () => {
    const blockedBy = [{ gate: 'FromTheFuture', since: '2026-01-01T00:00:00Z', message: 'm', unblock: 'u' }];
    expect(parseStatus({ blockedBy })).toEqual({ ok: true, value: { blockedBy } });
  });
});

describe('parsing a resource', () => {
  test('keeps the metadata that the operator needs', () => {
    const parsed = parseStorageCluster({
      apiVersion: API_VERSION,
      kind: KIND,
      metadata: { ...metadata, managedFields: [] },
      spec: { version: '0.1.0' },
    });
    expect(parsed).toMatchObject({ ok: true, value: { metadata, spec: { replicas: 3 } } });
    expect(parsed.ok && 'status' in parsed.value).toBe(false);
  });

  test.each([
    [null, 'StorageCluster'],
    [{ metadata: {}, spec: { version: '0.1.0' } }, 'metadata.name'],
    [{ metadata, spec: { replicas: 2 } }, 'spec.replicas'],
    [{ metadata, spec: { version: '0.1.0' }, status: { term: 'x' } }, 'status.term'],
  ])('%j is rejected with the name of %s', (resource, field) => {
    expect(parseStorageCluster(resource)).toEqual({ ok: false, reason: expect.stringContaining(field) });
  });

  test('metadata without a UID is rejected, because children are owned by UID', () => {
    expect(parseMetadata({ ...metadata, uid: undefined })).toMatchObject({ ok: false });
  });
});
