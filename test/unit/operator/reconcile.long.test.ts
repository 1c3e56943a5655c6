/** Runs reconcile() to convergence through the life of a cluster, on the model of Kubernetes (operator-world.ts), which checks every pass. */
import { describe, expect, test } from '@jest/globals';
import type { StorageClusterSpecInput } from '../../../src/api/storage-cluster.ts';
import { API_OUTAGE_REPORTED_AFTER_MS } from '../../../src/operator/observe/api-outage.ts';
import {
  CLAIMS,
  NETWORK_POLICIES,
  PODS,
  SECRETS,
  SERVICES,
  STORAGE_CLUSTERS,
  VOLUMES,
} from '../../../src/system/kubernetes/resources.ts';
import { failure } from '../../support/model-objects.ts';
import { NAME, OperatorWorld } from '../../support/operator-world.ts';
import type { JsonObject } from '../../../src/base/json.ts';
import { field } from '../../support/model-api.ts';

const DEFINITION = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/storageclusters.quorate.io';
const base = { version: '0.1.0', storage: { size: '10Gi' } } as const;

function machineOfClaim(world: OperatorWorld, ordinal: number): string {
  const volume = world.objects.find(CLAIMS, `data-${NAME}-shard-0-${ordinal}`)?.spec?.volumeName ?? '';
  const affinity = world.objects.find(VOLUMES, volume)?.spec?.nodeAffinity?.required;
  return affinity?.nodeSelectorTerms[0]?.matchExpressions?.[0]?.values?.[0] ?? '';
}

async function bootstrapped(spec: object = {}): Promise<OperatorWorld> {
  const world = new OperatorWorld();
  world.create({ ...base, ...spec });
  const replicas = 'replicas' in spec ? Number(spec.replicas) : 3;
  await world.untilReady(replicas);
  return world;
}

describe('the life of a cluster', () => {
  test('a cluster is created, scaled 3 → 5 → 3 → 5, updated, hibernated, deleted and adopted', async () => {
    const world = await bootstrapped({ update: { featureLevel: { soakSeconds: 10 } } });
    const { clusterId, bootstrap } = world.status;
    expect(bootstrap?.members.map(({ name }) => name)).toEqual(['orders-shard-0-0', 'orders-shard-0-1', 'orders-shard-0-2']);
    expect(world.status).toMatchObject({ leader: 'orders-shard-0-0', quorum: '3/3', version: '0.1.0', phase: 'Ready' });
    expect(world.disruptions).toEqual([]);

    world.change({ replicas: 5 });
    await world.untilReady(5);
    const [, , , removedId] = world.status.configuration?.members.map(({ id }) => id) ?? [];
    world.change({ replicas: 3 });
    await world.untilReady(3);
    await world.until('pods were deleted', () => world.pods().length === 3);
    expect(world.claims()).toHaveLength(5);
    world.change({ replicas: 5 });
    await world.untilReady(5);
    expect(world.status.configuration?.members.map(({ id }) => id)).not.toContain(removedId);

    world.change({ version: '0.2.0' });
    await world.untilReady(5);
    expect(world.status).toMatchObject({ version: '0.2.0', featureLevel: 5 });
    await world.until('S16: the feature level rises at the end', () => world.status.featureLevel === 6);

    world.isChecked = false;
    world.change({ hibernate: true });
    await world.until('hibernated', () => world.pods().length === 0 && world.status.phase === 'Hibernated');
    expect(world.claims()).toHaveLength(5);
    world.change({ hibernate: false });
    await world.untilReady(5);

    world.delete();
    expect(world.pods()).toEqual([]);
    expect(world.claims()).toHaveLength(5);
    world.create({ ...base, version: '0.2.0', adoptClusterId: clusterId });
    await world.untilReady(3);
    expect(world.status.clusterId).toBe(clusterId);
  });

  test('S20: an idle cluster causes no writes but observedAt', async () => {
    const world = await bootstrapped();
    await world.pass();
    expect(await world.writesOf(30)).toEqual([]);
    world.passTime(300_000);
    expect(await world.writesOf(5)).toEqual([`status StorageCluster ${NAME}`]);
  });

  test('a single member is created, updated with an announced outage, and scaled to three and back', async () => {
    const world = await bootstrapped({ replicas: 1 });
    world.change({ version: '0.1.1' });
    await world.untilReady(1);
    expect(world.events).toContain('OutageAnnounced');
    world.change({ replicas: 3 });
    await world.untilReady(3);
    world.change({ replicas: 1 });
    await world.untilReady(1);
    expect(world.disruptions.filter((action) => action.startsWith('remove'))).toHaveLength(2);
  });
});

describe('rolling updates', () => {
  test('followers are updated first, then leadership is transferred, and the old leader is updated last', async () => {
    const world = await bootstrapped();
    world.change({ version: '0.1.1' });
    await world.untilReady(3);
    expect(world.disruptions).toEqual([
      'evict Pod orders-shard-0-2',
      'evict Pod orders-shard-0-1',
      'transfer from orders-shard-0-0',
      'evict Pod orders-shard-0-0',
    ]);
  });

  test('S8: a broken image stops at the first pod, and the fix reaches that pod', async () => {
    const world = await bootstrapped();
    world.change({ version: '9.9.9' });
    await world.until('blocked', () => world.status.blockedBy?.some(({ gate }) => gate === 'PodStart') === true);
    const writes = await world.writesOf(20);
    expect(writes.filter((write) => /Pod /.test(write))).toEqual([]);
    expect(world.status.phase).not.toBe('Ready');
    world.change({ version: '0.1.1' });
    await world.untilReady(3);
    expect(world.disruptions).toContain('delete Pod orders-shard-0-2');
  });

  test('S8: scaling during an update, and an update during scaling, both finish', async () => {
    const world = await bootstrapped({ replicas: 5 });
    world.change({ version: '0.1.1' });
    await world.until('one pod is deleted', () => world.disruptions.length === 1);
    world.change({ replicas: 3 });
    await world.untilReady(3);
    world.change({ replicas: 5, version: '0.2.0' });
    await world.untilReady(5);
    expect(world.status.version).toBe('0.2.0');
  });

  test('S16: a downgrade works until the feature level rises', async () => {
    const world = await bootstrapped();
    world.change({ version: '0.2.0' });
    await world.until('halfway', () => world.disruptions.length === 2);
    world.change({ version: '0.1.0' });
    await world.untilReady(3);
    expect(world.status).toMatchObject({ featureLevel: 5, version: '0.1.0' });
  });
});

describe('the condition Ready', () => {
  test('is False from a change of the version until all members run it, and at no other time', async () => {
    const world = await bootstrapped();
    world.change({ version: '0.1.1' });
    const said = new Set<string>();
    await world.until('updated', () => {
      if (world.status.observedGeneration === world.generation)
        said.add(`${world.condition('Ready')} ${world.condition('Updated').split(' ')[0]}`);
      return world.status.phase === 'Ready';
    });
    expect([...said].filter((words) => words.startsWith('True'))).toEqual(['True AllMembersReady True']);
    expect([...said]).toContain('False Updating False');
  });

  test("is False while another owner has a Service with the cluster's name", async () => {
    const world = new OperatorWorld();
    const metadata = { name: NAME, namespace: 'shop' };
    world.objects.put(SERVICES, { metadata, ...{ spec: { selector: { app: 'legacy' }, ports: [{ port: 80 }] } } });
    world.create(base);
    await world.until('all members are ready', () => world.status.ready === '3/3');
    expect(world.condition('Ready')).toBe('False NameTaken');
  });
});

test('S19: the NetworkPolicy can be disabled, so that users can apply their own', async () => {
  const world = await bootstrapped();
  const policy = () => world.objects.find(NETWORK_POLICIES, `${NAME}-members`);
  expect(policy()).not.toBeNull();
  world.change({ networkPolicy: { enabled: false } });
  await world.until('it is deleted', () => policy() === null);
  await world.untilReady(3);
  expect(await world.writesOf(10)).toEqual([]);
  world.change({ networkPolicy: { enabled: true } });
  await world.until('it is back', () => policy() !== null);
});

describe('manual changes and lost disks', () => {
  test('S7: a StatefulSet scaled to 0 by hand is scaled up at once', async () => {
    const world = await bootstrapped();
    world.isChecked = false;
    world.objects.change(
      { group: 'apps', version: 'v1', plural: 'statefulsets', kind: 'StatefulSet', namespaced: true },
      'orders-shard-0',
      {
        spec: { replicas: 0 },
      },
    );
    await world.until('raised', () => world.pods().length === 3, 3);
    await world.untilReady(3);
  });

  test('S9: a member whose volume is gone is removed first, then joins with a new id', async () => {
    const world = await bootstrapped();
    const lost = world.node(1).disk.memberId;
    world.loseVolume(1);
    await world.until('back', () => world.status.phase === 'Ready' && world.node(1).disk.memberId !== lost);
    expect(world.disruptions).toEqual(['remove by orders-shard-0-0']);
    expect(world.status.configuration?.members.map(({ id }) => id)).not.toContain(lost);
  });

  test('S9: if all claims were deleted, hibernation waits until every member is on a new volume', async () => {
    const world = await bootstrapped();
    const claims = world.objects.all(CLAIMS).map(({ metadata }) => metadata.uid);
    for (const claim of world.claims()) world.objects.terminate(CLAIMS, claim);
    await world.until(
      'kept',
      () => world.objects.all(VOLUMES).every(({ spec }) => spec?.persistentVolumeReclaimPolicy === 'Retain'),
      3,
    );
    world.change({ hibernate: true });
    const isNew = (): boolean => world.objects.all(CLAIMS).every(({ metadata }) => !claims.includes(metadata.uid));
    await world.until('asleep', () => world.pods().length === 0 && world.status.phase === 'Hibernated' && isNew());
    world.isChecked = false;
    world.change({ hibernate: false });
    await world.untilReady(3);
    expect(world.nodes.groups).toHaveLength(1);
    await world.until('old volumes are released', () => world.volumes().length === 3);
  });

  test('S9: the event says that a volume is lost if it was deleted before its claim could be restored', async () => {
    const world = await bootstrapped();
    world.isChecked = false;
    for (const claim of world.claims()) world.objects.terminate(CLAIMS, claim);
    await world.until('recorded', () => world.status.retainedVolumes?.length === 3, 3);
    for (const volume of world.volumes()) world.objects.remove(VOLUMES, volume);
    for (const pod of world.pods()) world.objects.remove(PODS, pod);
    await world.until('told', () => world.events.includes('VolumeLost'));
    expect(world.events).not.toContain('RestoreClaim');
  });

  test('S5: after deletion with --cascade=orphan and a new resource, pods serve until it names their cluster', async () => {
    const world = await bootstrapped();
    const { clusterId } = world.status;
    const pods = world.objects.all(PODS).map(({ metadata }) => metadata.uid);
    await world.objects.api().delete(STORAGE_CLUSTERS, { namespace: 'shop', name: NAME }, { propagation: 'Orphan' });
    world.round();
    world.create(base);
    await world.writesOf(20);
    expect(world.condition('Ready')).toBe('False ForeignVolumes');
    world.change({ adoptClusterId: clusterId });
    await world.untilReady(3);
    expect(world.status.clusterId).toBe(clusterId);
    expect(world.objects.all(PODS).map(({ metadata }) => metadata.uid)).toEqual(pods);
  });

  test('S6: a status erased while members run is rebuilt from them, and no cluster is created', async () => {
    const world = await bootstrapped();
    const { clusterId, configuration } = world.status;
    world.eraseStatus();
    await world.untilReady(3);
    expect(world.status).toMatchObject({ clusterId, configuration });
    expect(world.nodes.groups).toHaveLength(1);
  });

  test('S5: the operator follows a recovered member, and replaces the old ones on new volumes', async () => {
    const world = await bootstrapped();
    const { clusterId, configuration } = world.status;
    world.isChecked = false;
    world.change({ hibernate: true });
    await world.until('hibernated', () => world.pods().length === 0);
    world.recover(2);
    const volumes = world.volumes();
    world.change({ hibernate: false });
    await world.until('the status follows', () => world.status.generation?.number === 2);
    expect(world.events).toContain('GenerationRaised');
    await world.untilReady(3);
    expect(world.status).toMatchObject({ clusterId, quorum: '3/3' });
    const ids = world.status.configuration?.members.map(({ id }) => id) ?? [];
    for (const { id } of configuration?.members ?? []) expect(ids).not.toContain(id);
    // All three volumes still exist. The recovered one is in use; the others are kept, so that a user can inspect them.
    expect(world.volumes()).toEqual(expect.arrayContaining([...volumes]));
    expect(world.volumes()).toHaveLength(5);
    expect(world.volumesLeft).toEqual([]);
    await world.pass();
    expect(await world.writesOf(5)).toEqual([]);
  });

  test('S5: a snapshot restored onto a labelled claim is adopted by id, and the cluster grows to three', async () => {
    const world = await bootstrapped();
    const { clusterId } = world.status;
    world.delete();
    // A restore leaves one volume of a new generation and nothing of the earlier members.
    world.recover(0);
    for (const ordinal of [1, 2]) world.loseClaim(ordinal);
    world.isChecked = false;
    world.create({ ...base, adoptClusterId: clusterId });
    await world.untilReady(3);
    expect(world.status).toMatchObject({ clusterId, generation: { number: 2 }, quorum: '3/3' });
    expect(world.status.bootstrap).toBeUndefined();
  });

  test.each<[string, StorageClusterSpecInput, (world: OperatorWorld) => void]>([
    ['its Node is deleted', {}, (world) => world.removeMachine(machineOfClaim(world, 1))],
    ['its replacement is requested', {}, (world) => world.annotate({ 'quorate.io/replace': `${NAME}-shard-0-1` })],
    [
      'the cluster is scaled in with whenScaled Delete',
      { replicas: 5, storage: { size: '10Gi', retention: { whenScaled: 'Delete' } } },
      (world) => world.change({ replicas: 3 }),
    ],
  ])('S5: after a recovery, the volume of a member that does not answer is kept if %s', async (_name, spec, happen) => {
    const world = await bootstrapped(spec);
    world.isChecked = false;
    world.change({ hibernate: true });
    await world.until('hibernated', () => world.pods().length === 0);
    const volumes = world.volumes();
    world.recover(0);
    world.change({ hibernate: false });
    await world.until('status follows the recovery', () => {
      for (const node of world.nodes.running.values()) node.silent ||= node.disk.generation?.number === 1;
      return world.status.generation?.number === 2;
    });
    // Disable the check before pod deletion, because it still counts silent members of the old generation as members.
    world.objects.beforePodGoes = () => undefined;
    happen(world);
    await world.writesOf(60);
    expect(world.volumes()).toEqual(expect.arrayContaining([...volumes]));
  });

  test('S5: if two of three adopted volumes are lost, retry-bootstrap keeps the last one for a recovery', async () => {
    const world = await bootstrapped();
    const { clusterId } = world.status;
    world.delete();
    for (const ordinal of [1, 2]) world.loseClaim(ordinal);
    const [volume = ''] = world.volumes();
    world.isChecked = false;
    world.create({ ...base, adoptClusterId: clusterId });
    world.annotate({ 'quorate.io/retry-bootstrap': '1' });
    await world.writesOf(30);
    expect(world.status.blockedBy).toMatchObject([
      { unblock: expect.stringContaining('kubectl quorate recover orders -n shop') },
    ]);
    expect(world.objects.find(CLAIMS, `data-${NAME}-shard-0-0`)?.spec?.volumeName).toBe(volume);
    world.change({ hibernate: true });
    await world.until('hibernated', () => world.pods().length === 0);
    world.recover(0);
    world.change({ hibernate: false });
    await world.untilReady(3);
    expect(world.status).toMatchObject({ clusterId, generation: { number: 2 }, quorum: '3/3' });
    expect(world.objects.find(CLAIMS, `data-${NAME}-shard-0-0`)?.spec?.volumeName).toBe(volume);
  });

  test('S5: retained volumes are not opened without adoptClusterId, and the condition names the id and the field', async () => {
    const world = await bootstrapped();
    const { clusterId = '' } = world.status;
    world.delete();
    world.isChecked = false;
    world.create(base);
    await world.until('said', () => world.condition('Ready') === 'False ForeignVolumes');
    await world.writesOf(10);
    expect(world.pods()).toEqual([]);
    const message = world.status.conditions?.find(({ type }) => type === 'Ready')?.message ?? '';
    expect(message).toContain(clusterId);
    expect(message).toContain('spec.adoptClusterId');
    world.change({ adoptClusterId: clusterId });
    await world.untilReady(3);
  });

  test.each<[string, (world: OperatorWorld) => void]>([
    ['spec.paused is set', (world) => world.change({ paused: true })],
    [
      'evictions are rejected',
      (world) => {
        world.objects.beforePodGoes = () => {
          throw failure('other', 'more than one PodDisruptionBudget');
        };
        world.change({ version: '0.1.1' });
      },
    ],
  ])('S4: whenDeleted changed to Retain keeps the volumes and their password, although %s', async (_name, happen) => {
    const world = await bootstrapped({ storage: { size: '10Gi', retention: { whenDeleted: 'Delete' } } });
    happen(world);
    await world.writesOf(10);
    world.change({ storage: { retention: { whenDeleted: 'Retain' } } });
    await world.pass();
    expect(world.status.observedGeneration).toBe(world.generation);
    world.delete();
    expect(world.claims()).toHaveLength(3);
    expect(world.objects.all(SECRETS).map(({ metadata }) => metadata.name)).toEqual(['orders-client']);
  });

  test('S4: whenScaled Delete deletes claims after a committed removal, whenDeleted Delete with the resource', async () => {
    const world = await bootstrapped({
      replicas: 5,
      storage: { size: '10Gi', retention: { whenScaled: 'Delete', whenDeleted: 'Delete' } },
    });
    world.change({ replicas: 3 });
    await world.untilReady(3);
    await world.until('claims were deleted', () => world.claims().length === 3);
    const deletions = world.objects.writes.filter((write) => write.startsWith('delete PersistentVolumeClaim'));
    expect(deletions).toEqual([
      'delete PersistentVolumeClaim data-orders-shard-0-4',
      'delete PersistentVolumeClaim data-orders-shard-0-3',
    ]);
    world.delete();
    expect(world.claims()).toEqual([]);
  });

  test('an invalid spec is reported, and nothing is changed', async () => {
    const world = await bootstrapped();
    // As with the CRD of another release, which has other rules.
    const versions = (field(world.model.get(DEFINITION), 'spec.versions') as readonly JsonObject[]).map((version) => ({
      ...version,
      schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
    }));
    world.model.merge(DEFINITION, { spec: { versions } });
    world.change({ replicas: 4 });
    const writes = await world.writesOf(5);
    expect(writes).toEqual([`status StorageCluster ${NAME}`]);
    expect(world.condition('Degraded')).toBe('True InvalidSpec');
    world.change({ replicas: 3 });
    await world.untilReady(3);
  });

  test('S20: without permission to observe a cluster, it is not healthy; a short API failure is not reported', async () => {
    const world = await bootstrapped();
    world.objects.refuse = (resource) => (resource.kind === 'Secret' ? failure('timeout', 'late') : null);
    await expect(world.pass()).rejects.toThrow('late');
    expect(world.status).toMatchObject({ phase: 'Ready', ready: '3/3' });
    world.passTime(API_OUTAGE_REPORTED_AFTER_MS);
    await expect(world.pass()).rejects.toThrow('late');
    expect(world.condition('Ready')).toBe('Unknown NotObserved');
    expect(world.status).toMatchObject({ phase: 'Unknown', clusterId: expect.any(String) });
    expect(world.status.ready).toBeUndefined();
    world.objects.refuse = () => null;
    await world.untilReady(3);
    world.objects.refuse = (resource) => (resource.kind === 'Secret' ? failure('forbidden', 'no right') : null);
    await expect(world.pass()).rejects.toThrow('no right');
    expect(world.condition('Degraded')).toBe('True ReconcileFailed');
  });
});
