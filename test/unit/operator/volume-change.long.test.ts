/** A changed StorageClass or a lowered size, on the model of Kubernetes. */
import { describe, expect, test } from '@jest/globals';
import { DEFAULT_CLASS, LOCAL_PROVISIONER } from '../../../src/devcluster/model/cluster.ts';
import { CLAIMS, PODS, STORAGE_CLASSES } from '../../../src/system/kubernetes/resources.ts';
import { OperatorWorld } from '../../support/operator-world.ts';

const GIB = 1024 ** 3;
const ROUNDS = 600;

async function cluster(replicas: 1 | 3 | 5, more: object = {}): Promise<OperatorWorld> {
  const world = new OperatorWorld();
  const fast = { provisioner: LOCAL_PROVISIONER, volumeBindingMode: 'WaitForFirstConsumer' };
  world.objects.put(STORAGE_CLASSES, {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'fast' },
    ...fast,
  });
  world.create({ version: '0.1.0', replicas, ...more });
  await world.untilReady(replicas);
  return world;
}

const votersOf = ({ status }: OperatorWorld): number =>
  status.configuration?.members.filter(({ role }) => role === 'voter').length ?? 0;

const removals = ({ disruptions }: OperatorWorld): number => disruptions.filter((each) => each.startsWith('remove')).length;

function claimsOf({ objects }: OperatorWorld): readonly string[] {
  return objects.all(CLAIMS).map(({ spec }) => `${spec?.storageClassName} ${spec?.resources?.requests?.storage}`);
}

const attributesOf = ({ objects }: OperatorWorld): unknown[] =>
  objects.all(CLAIMS).map(({ spec }) => spec?.volumeAttributesClassName);

/** Until every member has such a volume, and nothing else is left. There must never be fewer copies than before. */
async function expectMoved(world: OperatorWorld, replicas: number, claim: string): Promise<void> {
  const isOver = (): boolean => {
    expect(votersOf(world)).toBeGreaterThanOrEqual(replicas);
    const { observedGeneration, volumeChange, phase } = world.status;
    return observedGeneration === world.generation && volumeChange === undefined && phase === 'Ready';
  };
  await world.until('the members have moved', isOver, ROUNDS);
  expect(claimsOf(world)).toEqual(Array.from({ length: replicas }, () => claim));
  await world.until('the old volumes are gone', () => world.volumes().length === replicas);
  expect(world.pods()).toHaveLength(replicas);
  await world.writesOf(5);
  expect((await world.writesOf(10)).filter((write) => !write.includes('StorageCluster'))).toEqual([]);
}

test.each([1, 3, 5] as const)('%i members move to another class, each once', async (replicas) => {
  const world = await cluster(replicas);
  world.change({ storage: { storageClassName: 'fast' } });
  await expectMoved(world, replicas, 'fast 10Gi');
  expect(removals(world)).toBe(replicas + 1);
});

test('a class that is removed from the spec gives way to the default one', async () => {
  const world = await cluster(1, { storage: { storageClassName: 'fast' } });
  world.change({ storage: { storageClassName: null } });
  await expectMoved(world, 1, `${DEFAULT_CLASS} 10Gi`);
});

test('naming the class that the volumes have replaces nothing', async () => {
  const world = await cluster(3);
  world.change({ storage: { storageClassName: DEFAULT_CLASS } });
  await expectMoved(world, 3, `${DEFAULT_CLASS} 10Gi`);
  expect(world.disruptions).toEqual([]);
});

test('a class and a larger size may change together, although the old volumes cannot grow', async () => {
  const world = await cluster(3, { storage: { storageClassName: 'fast' } });
  world.change({ storage: { storageClassName: DEFAULT_CLASS, size: '20Gi' } });
  await expectMoved(world, 3, `${DEFAULT_CLASS} 20Gi`);
});

describe('a lowered size', () => {
  test('is refused with the numbers while the data does not fit, and applied once it does', async () => {
    const world = await cluster(3);
    world.nodes.usage = { dataBytes: 2 * GIB };
    world.change({ storage: { size: '4Gi' } });
    await world.until('it is stalled', () => world.condition('Stalled') === 'True Blocked');
    const message = '2100Mi of keys and values need volumes of 5400Mi, but storage.size is 4Gi.';
    expect(world.status.blockedBy).toMatchObject([{ gate: 'VolumeSize', message }]);
    expect(world.condition('Ready')).toBe('False Updating');
    await world.writesOf(20);
    expect(world.pods()).toHaveLength(3);
    world.nodes.usage = { dataBytes: GIB };
    await expectMoved(world, 3, `${DEFAULT_CLASS} 4Gi`);
  });

  test('removes no further member once the data has outgrown it', async () => {
    const world = await cluster(3);
    world.change({ storage: { size: '4Gi' } });
    await world.until('a member is removed', () => removals(world) === 1, ROUNDS);
    world.nodes.usage = { dataBytes: 2 * GIB };
    await world.writesOf(60);
    expect(removals(world)).toBe(1);
    world.change({ storage: { size: '10Gi' } });
    await expectMoved(world, 3, `${DEFAULT_CLASS} 10Gi`);
  });

  test('needs an edit of the size: volumes that autoscaling has grown outlast its bound', async () => {
    const world = await cluster(3, { storage: { size: '1Gi' }, autoscale: { storageSizeMax: '2Gi' } });
    world.nodes.usage = { diskTotalBytes: GIB, diskFreeBytes: GIB / 10 };
    await world.writesOf(15);
    world.nodes.usage = {};
    await world.writesOf(10);
    world.change({ autoscale: null });
    await expectMoved(world, 3, `${DEFAULT_CLASS} 1536Mi`);
    expect(world.disruptions).toEqual([]);
  });

  test('leaves the volumes that autoscaling may have grown', async () => {
    const world = await cluster(1, { autoscale: { storageSizeMax: '10Gi' } });
    world.change({ storage: { size: '4Gi' } });
    await expectMoved(world, 1, `${DEFAULT_CLASS} 10Gi`);
  });
});

describe('taking the change back', () => {
  test.each([1, 2, 4, 7, 11, 16, 22, 29, 37, 46])('works after %i seconds', async (seconds) => {
    const world = await cluster(3);
    world.change({ storage: { storageClassName: 'fast' } });
    await world.writesOf(seconds);
    world.change({ storage: { storageClassName: null } });
    await expectMoved(world, 3, `${DEFAULT_CLASS} 10Gi`);
  });

  test('works after a typing mistake, which has disturbed no member', async () => {
    const world = await cluster(3);
    world.change({ storage: { storageClassName: 'fats' } });
    const isNamed = (): boolean =>
      world.status.blockedBy?.some(({ message }) => message.includes('fats does not exist')) === true;
    await world.until('the status names the class', isNamed);
    world.change({ storage: { storageClassName: null } });
    await expectMoved(world, 3, `${DEFAULT_CLASS} 10Gi`);
    expect(removals(world)).toBe(0);
  });
});

test('a mistyped class can be corrected', async () => {
  const world = await cluster(1);
  world.change({ storage: { storageClassName: 'fats' } });
  await world.until('the extra member waits', () => world.pods().length === 2);
  world.change({ storage: { storageClassName: 'fast' } });
  await expectMoved(world, 1, 'fast 10Gi');
});

test('members that move get a new template without a restart', async () => {
  const world = await cluster(3);
  world.change({ version: '0.1.1', storage: { storageClassName: 'fast' } });
  await expectMoved(world, 3, 'fast 10Gi');
  expect([world.status.version, world.disruptions.filter((each) => each.startsWith('evict'))]).toEqual(['0.1.1', []]);
});

test('without an edit, a claim of another size stays', async () => {
  const world = await cluster(3);
  world.objects.change(CLAIMS, 'data-orders-shard-0-1', { spec: { resources: { requests: { storage: '30Gi' } } } });
  await world.writesOf(30);
  expect(world.disruptions).toEqual([]);
  expect(world.pods()).toHaveLength(3);
});

test('claims that were enlarged by hand keep their size until the spec lowers it', async () => {
  const world = await cluster(3);
  for (const name of world.claims())
    world.objects.change(CLAIMS, name, { spec: { resources: { requests: { storage: '100Gi' } } } });
  await world.writesOf(10);
  world.annotatePod(1, { 'quorate.io/replace': 'true' });
  await world.until('the member is replaced', () => removals(world) === 1 && votersOf(world) === 2);
  await world.untilReady(3);
  for (const storageClassName of [DEFAULT_CLASS, null]) {
    world.change({ storage: { storageClassName } });
    await expectMoved(world, 3, `${DEFAULT_CLASS} 100Gi`);
  }
  expect(removals(world)).toBe(1);
  world.change({ storage: { storageClassName: 'fast' } });
  await expectMoved(world, 3, 'fast 100Gi');
  world.change({ storage: { size: '5Gi' } });
  await expectMoved(world, 3, 'fast 5Gi');
});

test.each([
  [{ storageClassName: 'fast' }, 'fast 10Gi'],
  [{ size: '4Gi' }, `${DEFAULT_CLASS} 4Gi`],
])('a scale-out does not use kept volumes that have missed the change %j', async (storage, claim) => {
  const world = await cluster(3);
  for (const change of [{ replicas: 1 }, { storage }]) {
    world.change(change);
    await world.untilReady(1);
  }
  world.change({ replicas: 3 });
  await world.untilReady(3);
  await expectMoved(world, 3, claim);
});

test('a VolumeAttributesClass reaches present and new volumes without a copy', async () => {
  const world = await cluster(1);
  world.setResizing(false);
  world.change({ storage: { volumeAttributesClassName: 'gold' } });
  await world.writesOf(5);
  expect([world.condition('Ready'), world.status.blockedBy]).toMatchObject(['False Updating', [{ gate: 'VolumeAttributes' }]]);
  world.setResizing(true);
  world.change({ replicas: 3 });
  await world.untilReady(3);
  const modified = { status: { currentVolumeAttributesClassName: 'gold' } };
  expect([world.objects.all(CLAIMS), world.disruptions]).toMatchObject([[modified, modified, modified], []]);
});

test('once a volume has the VolumeAttributesClass, new ones are created with it, until the field is removed', async () => {
  const world = await cluster(1, { storage: { volumeAttributesClassName: 'gold' } });
  await world.writesOf(10);
  world.setResizing(false);
  const before = world.objects.writes.length;
  world.change({ replicas: 3 });
  await world.until('the claims exist', () => world.claims().length === 3);
  await world.writesOf(5);
  expect(attributesOf(world)).toEqual(['gold', 'gold', 'gold']);
  expect(world.objects.writes.slice(before).filter((write) => write.startsWith('patch PersistentVolumeClaim'))).toEqual([]);
  world.change({ replicas: 5, storage: { volumeAttributesClassName: null } });
  await world.untilReady(5);
  expect([attributesOf(world), world.disruptions]).toEqual([['gold', 'gold', 'gold', undefined, undefined], []]);
});

test("a VolumeAttributesClass that was never applied leaves the claims with the spec, but a user's own stays", async () => {
  const world = await cluster(3);
  world.setResizing(false);
  world.change({ storage: { volumeAttributesClassName: 'typo' } });
  await world.writesOf(3);
  expect(attributesOf(world)).toEqual(['typo', 'typo', 'typo']);
  world.change({ storage: { volumeAttributesClassName: null } });
  world.objects.change(CLAIMS, 'data-orders-shard-0-2', { spec: { volumeAttributesClassName: 'own' } });
  await world.writesOf(3);
  expect(attributesOf(world)).toEqual([undefined, undefined, 'own']);
});

test.each([1, 2])('a change of the class continues in a cluster that adopts the volumes after %i new claims', async (count) => {
  const world = await cluster(3);
  const [storage, { clusterId }] = [{ storageClassName: 'fast' }, world.status];
  world.change({ storage });
  const hasMoved = (): boolean =>
    claimsOf(world).filter((claim) => claim.startsWith('fast')).length === count && votersOf(world) === 4;
  await world.until('the change is under way', hasMoved, ROUNDS);
  await world.pass();
  world.delete();
  world.create({ version: '0.1.0', replicas: 3, storage, adoptClusterId: clusterId });
  await world.untilReady(3);
  expect(claimsOf(world)).toEqual(Array.from({ length: 3 }, () => 'fast 10Gi'));
});

test('with OnDelete, members that move keep their version', async () => {
  const world = await cluster(3, { update: { strategy: 'OnDelete' } });
  const versions = new Set<string>();
  const isOver = (): boolean => {
    for (const { version } of world.nodes.running.values()) versions.add(version);
    return world.status.volumeChange === undefined && claimsOf(world).every((claim) => claim.startsWith('fast'));
  };
  world.change({ version: '0.1.1', storage: { storageClassName: 'fast' } });
  await world.until('the members have moved', isOver, ROUNDS);
  await world.writesOf(5);
  expect([[...versions], world.status.blockedBy]).toMatchObject([['0.1.0'], [{ gate: 'PodDeletion' }]]);
  world.objects.remove(PODS, 'orders-shard-0-2');
  await world.until('a deleted pod gets the new version', () => isOver() && versions.has('0.1.1'));
});
