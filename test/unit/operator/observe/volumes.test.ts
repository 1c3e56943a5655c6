/** Observing volumes and nodes: a failed or incomplete read must never count as evidence of a lost volume (S9). */
import { describe, expect, test } from '@jest/globals';
import type { Clock } from '../../../../src/base/clock.ts';
import type { KubernetesApi } from '../../../../src/system/kubernetes/api.ts';
import type { PersistentVolumeClaim } from '../../../../src/system/kubernetes/objects.ts';
import { NODES, STORAGE_CLASSES, VOLUMES } from '../../../../src/system/kubernetes/resources.ts';
import { observeVolumes, VolumesCache, VOLUMES_CHECK_INTERVAL_MS } from '../../../../src/operator/observe/volumes.ts';
import { clusterOf } from '../../../support/operator-observation.ts';
import { failure, ModelObjects } from '../../../support/model-objects.ts';

const claim = (changes: object = {}): PersistentVolumeClaim => ({
  metadata: { name: 'data-orders-shard-0-0', namespace: 'shop', uid: 'claim-uid', resourceVersion: '1' },
  spec: { volumeName: 'volume', storageClassName: 'fast', resources: { requests: { storage: '10Gi' } } },
  status: { phase: 'Bound' },
  ...changes,
});
const onHost = (...values: readonly string[]) => ({
  required: { nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values }] }] },
});

class Cluster {
  readonly objects = new ModelObjects();
  nowMs = 0;
  readonly memory = new VolumesCache();
  readonly clock: Clock = { monotonicMs: () => this.nowMs, wallMs: () => this.nowMs, schedule: () => () => undefined };

  volume(spec: object): void {
    const required = { capacity: { storage: '10Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/data' } };
    this.objects.put(VOLUMES, {
      metadata: { name: 'volume' },
      ...{ spec: { persistentVolumeReclaimPolicy: 'Delete', ...required, ...spec } },
    });
  }

  async look(isSuspect = true, of = claim(), api: KubernetesApi = this.objects.api(), size = '10Gi') {
    const world = { api, clock: this.clock, volumes: this.memory };
    const cluster = clusterOf({ storage: { size } });
    const found = await observeVolumes(world, cluster, [of], () => isSuspect, new AbortController().signal);
    return found.get(of.metadata.name);
  }
}

describe('S9: the state of a volume', () => {
  test('is gone if it does not exist, or if a new one with its name belongs to another claim', async () => {
    const cluster = new Cluster();
    expect(await cluster.look()).toMatchObject({ volume: { kind: 'gone' } });
    cluster.volume({ claimRef: { uid: 'another' } });
    expect(await cluster.look()).toMatchObject({ volume: { kind: 'gone' } });
    cluster.volume({ claimRef: { uid: 'claim-uid' } });
    expect(await cluster.look()).toMatchObject({ volume: { kind: 'present', reclaimPolicy: 'Delete', unreachable: null } });
  });

  test.each<[string, object]>([
    ['is not bound', { spec: {} }],
    ['waits for the volume that it names', { status: { phase: 'Pending' } }],
  ])('is unknown, never gone, if a claim %s', async (_name, changes) => {
    expect(await new Cluster().look(true, claim(changes))).toMatchObject({ volume: { kind: 'unknown' } });
  });

  test('is unreachable only if every node that could mount it is deleted or out of service', async () => {
    const cluster = new Cluster();
    const { objects } = cluster;
    cluster.volume({ nodeAffinity: onHost('a', 'b') });
    objects.put(NODES, { metadata: { name: 'a', labels: { 'kubernetes.io/hostname': 'a' } } });
    expect(await cluster.look()).toMatchObject({ volume: { unreachable: null } });
    objects.change(NODES, 'a', { spec: { taints: [{ key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' }] } });
    expect(await cluster.look()).toMatchObject({ volume: { unreachable: null } });
    objects.change(NODES, 'a', { spec: { taints: [{ key: 'node.kubernetes.io/out-of-service', effect: 'NoExecute' }] } });
    expect(await cluster.look()).toMatchObject({
      volume: { unreachable: expect.stringMatching(/\ba\b.*\bb\b/) },
    });
  });

  test("is found by the hostname label if the node's name differs", async () => {
    const cluster = new Cluster();
    cluster.volume({ nodeAffinity: onHost('ip-10-0-0-7') });
    cluster.objects.put(NODES, { metadata: { name: 'pool-7.internal', labels: { 'kubernetes.io/hostname': 'ip-10-0-0-7' } } });
    expect(await cluster.look()).toMatchObject({ volume: { unreachable: null } });
  });

  const having = (key: string, value: string, operator = 'In') => ({ matchExpressions: [{ key, operator, values: [value] }] });
  const [ZONE, LVM] = ['topology.kubernetes.io/zone', 'topology.topolvm.io/node'];
  const named = { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['gone'] }] };

  test.each<[string, readonly object[], boolean]>([
    ['a deleted node by its name', [named], true],
    ["a deleted node by its driver's label", [having(LVM, 'gone')], true],
    ["an existing node by its driver's label", [having(LVM, 'a')], false],
    ["a node that doesn't have its driver's label yet", [having(LVM, 'b')], false],
    ['a zone without nodes', [having(ZONE, 'empty')], false],
    ['a deleted node or a zone', [named, having(ZONE, 'empty')], false],
    ['a label that no node has', [having('example.com/rack', 'gone')], false],
    ['all nodes but one', [having('kubernetes.io/hostname', 'gone', 'NotIn')], false],
    ['nothing', [], false],
  ])('if it is tied to %s', async (_name, nodeSelectorTerms, isLost) => {
    const cluster = new Cluster();
    cluster.objects.put(NODES, { metadata: { name: 'a', labels: { [LVM]: 'a', [ZONE]: 'north' } } });
    cluster.objects.put(NODES, { metadata: { name: 'b', labels: { [ZONE]: 'south' } } });
    cluster.volume({ nodeAffinity: { required: { nodeSelectorTerms } } });
    expect(await cluster.look()).toMatchObject({ volume: { unreachable: isLost ? expect.stringContaining('node gone') : null } });
  });

  test('is unknown without permission to read it', async () => {
    const cluster = new Cluster();
    cluster.volume({ nodeAffinity: onHost('a') });
    const api = cluster.objects.api();
    const forbidden = () => Promise.reject(failure('forbidden', 'no right'));
    expect(await cluster.look(true, claim(), { ...api, list: forbidden })).toMatchObject({
      volume: { kind: 'present', unreachable: null },
    });
    expect(await cluster.look(true, claim(), { ...api, find: forbidden }, '20Gi')).toEqual({
      volume: { kind: 'unknown' },
      growable: null,
      classMissing: false,
    });
    await expect(cluster.look(true, claim(), { ...api, find: () => Promise.reject(failure('timeout', 'late')) })).rejects.toThrow(
      'late',
    );
  });
});

describe('S20: idle clusters cause few reads', () => {
  test('a volume is read every few minutes, and each time if its member does not participate', async () => {
    const cluster = new Cluster();
    cluster.volume({});
    const readsOf = async (isSuspect: boolean) => {
      const before = cluster.objects.reads;
      await cluster.look(isSuspect);
      return cluster.objects.reads - before;
    };
    expect([await readsOf(false), await readsOf(false), await readsOf(true)]).toEqual([1, 0, 1]);
    cluster.nowMs = VOLUMES_CHECK_INTERVAL_MS;
    expect([await readsOf(false), await readsOf(false)]).toEqual([1, 0]);
  });

  test('a class is read only while a volume has to grow', async () => {
    const cluster = new Cluster();
    cluster.volume({});
    cluster.objects.put(STORAGE_CLASSES, {
      metadata: { name: 'fast' },
      ...{ provisioner: 'example.com/disk', allowVolumeExpansion: true },
    });
    expect(await cluster.look(false)).toMatchObject({ growable: null });
    expect(await cluster.look(false, claim(), cluster.objects.api(), '20Gi')).toMatchObject({ growable: true });
  });
});
