/** One rollout for templates and volumes, with mistakes and little room, on the model of Kubernetes. */
import { describe, expect, test } from '@jest/globals';
import { DEFAULT_CLASS, LOCAL_PROVISIONER } from '../../../src/devcluster/model/cluster.ts';
import {
  CLAIMS,
  CONTROLLER_REVISIONS,
  DISRUPTION_BUDGETS,
  NODES,
  PODS,
  STORAGE_CLASSES,
} from '../../../src/system/kubernetes/resources.ts';
import { field } from '../../support/model-api.ts';
import { OperatorWorld } from '../../support/operator-world.ts';

const ZONE = 'topology.kubernetes.io/zone';
const FAST = { storage: { storageClassName: 'fast' } };
const TYPO = { podTemplate: { spec: { sidecars: [{ name: 'exporter', image: 'exporter:typo' }] } } };
const CORRECTED = { podTemplate: { spec: { sidecars: null } } };
const labelSelector = { matchLabels: { 'app.kubernetes.io/component': 'storage' } };
const IN_ZONES = {
  podTemplate: {
    spec: { topologySpreadConstraints: [{ topologyKey: ZONE, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', labelSelector }] },
  },
};
/** A node has four cores. */
const cores = (cpu: string): object => ({ podTemplate: { spec: { resources: { requests: { cpu } } } } });

/** Each node is a zone. */
async function cluster(spec: object = {}, replicas: 1 | 3 | 5 = 3, nodes = 3): Promise<OperatorWorld> {
  const world = new OperatorWorld();
  const fast = { provisioner: LOCAL_PROVISIONER, volumeBindingMode: 'WaitForFirstConsumer' };
  world.objects.put(STORAGE_CLASSES, {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'fast' },
    ...fast,
  });
  for (const [at, { metadata }] of world.objects.all(NODES).entries()) {
    if (at < nodes) world.objects.change(NODES, metadata.name, { metadata: { labels: { [ZONE]: metadata.name } } });
    else world.removeMachine(metadata.name);
  }
  world.create({ version: '0.1.0', replicas, update: { canary: { steadySeconds: 2, deadlineSeconds: 30 } }, ...spec });
  await world.untilReady(replicas);
  return world;
}

const mistaken = ({ objects }: OperatorWorld): number =>
  objects.all(PODS).filter(({ spec }) => JSON.stringify(spec).includes('typo')).length;
const classes = ({ objects }: OperatorWorld): unknown[] => objects.all(CLAIMS).map(({ spec }) => spec?.storageClassName);
const zones = (world: OperatorWorld): number => new Set([0, 1, 2].map((ordinal) => world.machineOf(ordinal))).size;
const hasGate = ({ status }: OperatorWorld, name: string): boolean =>
  status.blockedBy?.some(({ gate }) => gate === name) === true;
const drainsAllowed = ({ objects }: OperatorWorld): unknown =>
  field(objects.find(DISRUPTION_BUDGETS, 'orders-members'), 'status.disruptionsAllowed');

/** Meanwhile, a mistake must never reach a second pod. */
async function until(world: OperatorWorld, what: string, isDone: () => boolean): Promise<void> {
  const look = (): boolean => {
    expect(mistaken(world)).toBeLessThanOrEqual(1);
    return isDone();
  };
  await world.until(what, look, 600);
}

async function settle(world: OperatorWorld, ready = 'True AllMembersReady'): Promise<void> {
  await until(world, ready, () => world.condition('Ready') === ready && world.condition('Progressing').startsWith('False'));
}

function occupy({ model }: OperatorWorld, nodeName: string, name: string, cpu = '0'): void {
  const containers = [{ name: 'app', image: 'app', resources: { requests: { cpu } } }];
  model.call('POST', '/api/v1/namespaces/quorate/pods', { metadata: { name }, spec: { nodeName, containers } });
}

function cordonAll({ objects }: OperatorWorld, unschedulable: boolean): void {
  for (const { metadata } of objects.all(NODES)) objects.change(NODES, metadata.name, { spec: { unschedulable } });
}

async function hibernated(spec: object): Promise<OperatorWorld> {
  const world = await cluster(spec);
  world.isChecked = false;
  world.change({ hibernate: true });
  await world.until('it is asleep', () => world.pods().length === 0);
  return world;
}

describe('a change during a hibernation reaches all pods', () => {
  test('if the previous template no longer fits on the nodes', async () => {
    const world = await hibernated(cores('3'));
    for (const { metadata } of world.objects.all(NODES)) occupy(world, metadata.name, `on-${metadata.name}`, '2');
    world.change({ ...cores('1'), hibernate: false });
    await settle(world);
  });

  test('if Kubernetes no longer has the previous template', async () => {
    const world = await hibernated({});
    world.change({ version: '0.1.1' });
    await world.writesOf(5);
    world.objects.remove(CONTROLLER_REVISIONS, world.status.lastHealthyTemplate?.revision ?? '');
    world.change({ hibernate: false });
    await settle(world);
    expect(world.status.version).toBe('0.1.1');
  });
});

test.each([
  ['a restarted member', 3],
  ['a scale-out', 5],
])('a good update is not rolled back while no node takes %s', async (_name, replicas) => {
  const world = await cluster();
  cordonAll(world, true);
  world.change({ version: '0.1.1', replicas });
  await world.writesOf(90);
  expect(world.events).not.toContain('RolledBack');
  cordonAll(world, false);
  await settle(world);
  expect(world.status.version).toBe('0.1.1');
});

describe('a mistake in the template', () => {
  test.each([
    ['a volume change', FAST, ['fast', 'fast', 'fast']],
    ['a scale-out', { replicas: 5 }, Array.from({ length: 5 }, () => DEFAULT_CLASS)],
  ])('is rolled back during %s, which then finishes', async (_name, change, expected) => {
    const world = await cluster();
    world.change({ ...change, ...TYPO });
    await settle(world, 'False RolledBack');
    expect([mistaken(world), classes(world)]).toEqual([0, expected]);
    world.change(CORRECTED);
    await settle(world);
  });

  test.each([1, 3] as const)('can be corrected while %i members move', async (replicas) => {
    const world = await cluster({ update: {} }, replicas);
    world.change({ ...FAST, ...TYPO });
    await world.writesOf(25);
    expect([mistaken(world), world.disruptions]).toEqual([1, []]);
    world.change(CORRECTED);
    await settle(world);
    expect(new Set(classes(world))).toEqual(new Set(['fast']));
  });

  test('does not reach a member that is repaired during the trial', async () => {
    const world = await cluster({ update: {} }, 5);
    world.change(TYPO);
    await world.writesOf(10);
    const { memberId } = world.node(1).disk;
    world.loseVolume(1);
    await until(
      world,
      'the repair',
      () => !JSON.stringify(world.status.configuration).includes(memberId) && world.status.ready === '4/5',
    );
    expect(world.status.canary?.member).toBe('orders-shard-0-4');
  });

  test('reaches no pod that is lost while the maintenance window is closed', async () => {
    const world = await cluster();
    world.change({ ...TYPO, maintenanceWindows: [{ schedule: '7 7 29 2 *', durationMinutes: 5 }] });
    await world.writesOf(10);
    for (const ordinal of [1, 2])
      world.model.call(
        'DELETE',
        `/api/v1/namespaces/${world.objects.all(PODS)[0]?.metadata.namespace}/pods/orders-shard-0-${ordinal}`,
      );
    await world.writesOf(20);
    expect([mistaken(world), world.status.ready, hasGate(world, 'MaintenanceWindow')]).toEqual([0, '3/3', true]);
    world.change({ maintenanceWindows: null });
    await settle(world, 'False RolledBack');
  });

  test('reaches no pod while the rollout is paused, and no member moves', async () => {
    const world = await cluster();
    world.change({ ...FAST, ...TYPO, replicas: 5, update: { strategy: 'Paused' } });
    await until(world, 'five members', () => world.status.ready === '5/5');
    await world.writesOf(20);
    expect([mistaken(world), world.disruptions, hasGate(world, 'UpdatePaused')]).toEqual([0, [], true]);
    world.change({ ...CORRECTED, update: { strategy: 'Rolling' } });
    await settle(world);
    expect(new Set(classes(world))).toEqual(new Set(['fast']));
  });

  test.each([
    ['Paused', 'UpdatePaused', 0],
    ['Paused', 'UpdatePaused', 120],
    ['Rolling', 'RolledBack', 0],
  ])('made during a hibernation with %s ends at the gate %s, if nodes take %i s', async (strategy, gate, seconds) => {
    const world = await hibernated({ update: { strategy, canary: { steadySeconds: 2, deadlineSeconds: 30 } } });
    cordonAll(world, true);
    world.change({ ...TYPO, hibernate: false });
    await world.writesOf(seconds);
    cordonAll(world, false);
    await until(world, 'it is awake', () => world.status.ready === '3/3' && hasGate(world, gate));
    expect(mistaken(world)).toBe(0);
  });

  test('makes the cluster unavailable if it leaves no pod ready, and its correction repairs that', async () => {
    const world = await cluster({}, 1);
    world.change(TYPO);
    await world.writesOf(15);
    expect([world.condition('QuorumAvailable'), world.status.phase]).toEqual(['False NoEndpoints', 'Unavailable']);
    world.change(CORRECTED);
    await settle(world);
  });
});

test('resources that only the last node lacks are rolled back', async () => {
  const world = await cluster();
  occupy(world, world.machineOf(0), 'neighbour', '3');
  world.change(cores('2'));
  await until(world, 'the last member is on trial', () => world.status.canary?.member === 'orders-shard-0-0');
  expect(world.condition('Updated')).toBe('False UpdateInProgress');
  await settle(world, 'False RolledBack');
  expect(world.status.ready).toBe('3/3');
});

describe('the members end in three zones', () => {
  test('although the scheduler has counted the extra member', async () => {
    const world = await cluster(IN_ZONES);
    world.change(FAST);
    await until(world, 'the extra pod has a node', () => world.machineOf(3) !== '');
    for (const name of ['a', 'b', 'c']) occupy(world, world.machineOf(3), name);
    await until(world, 'a member is misplaced', () => world.status.volumeChange?.misplacedClaims !== undefined);
    world.change({ version: '0.1.1' });
    await settle(world);
    expect([zones(world), world.status.version]).toEqual([3, '0.1.1']);
  });

  test.each([true, false])(
    'after a scale-in has removed the only members of a zone, if new volumes exist: %s',
    async (hasClass) => {
      const world = await cluster({}, 1);
      for (const [replicas, unschedulable] of [
        [3, true],
        [5, false],
      ] as const) {
        world.objects.change(NODES, 'worker-3', { spec: { unschedulable } });
        world.change({ replicas });
        await world.untilReady(replicas);
      }
      expect(zones(world)).toBe(2);
      if (!hasClass) world.objects.remove(STORAGE_CLASSES, DEFAULT_CLASS);
      world.change({ replicas: 3 });
      await settle(world);
      expect(zones(world)).toBe(hasClass ? 3 : 2);
    },
  );

  test('unless a zone is closed: then the change ends with a warning', async () => {
    const world = await cluster();
    world.objects.change(NODES, 'worker-3', { spec: { unschedulable: true } });
    world.change(FAST);
    await settle(world);
    expect([zones(world), world.status.placementWarning]).toEqual([2, expect.any(String)]);
  });
});

describe('without room for an extra pod', () => {
  test('drains stay possible, and the members move without it', async () => {
    const world = await cluster(cores('3'));
    world.change({ ...FAST, version: '0.1.1' });
    await world.writesOf(15);
    expect([hasGate(world, 'ExtraMember'), drainsAllowed(world)]).toEqual([true, 1]);
    await settle(world);
    expect([classes(world), world.status.version, drainsAllowed(world)]).toEqual([['fast', 'fast', 'fast'], '0.1.1', 1]);
  });

  test('the extra member gives back the node of a member that was replaced by hand', async () => {
    const world = await cluster({ ...cores('3'), update: {} });
    world.change(FAST);
    await world.writesOf(10);
    world.annotate({ 'quorate.io/replace': 'orders-shard-0-1' });
    await until(world, 'it has the node', () => world.machineOf(3) !== '');
    await settle(world);
    expect(classes(world)).toEqual(['fast', 'fast', 'fast']);
  });

  test('a single member says what it needs, and the change can be taken back', async () => {
    const world = await cluster(cores('3'), 1, 1);
    world.change(FAST);
    await world.writesOf(60);
    expect([hasGate(world, 'ExtraMember'), world.disruptions]).toEqual([true, []]);
    world.change({ storage: { storageClassName: null } });
    await settle(world);
    expect(classes(world)).toEqual([DEFAULT_CLASS]);
  });
});

test('a mistyped class costs no member, blocks no drain, and is not blamed on the template', async () => {
  const world = await cluster();
  world.change({ version: '0.1.1', storage: { storageClassName: 'fats' } });
  await world.writesOf(70);
  expect([world.disruptions, drainsAllowed(world), hasGate(world, 'RolledBack')]).toEqual([[], 1, false]);
});

test('a mistyped class costs no member, even after there was no room for an extra one', async () => {
  const world = await cluster(cores('3'));
  world.change(FAST);
  await until(world, 'no room', () => world.status.volumeChange?.noRoomFor !== undefined);
  world.change({ storage: { storageClassName: 'fats' } });
  await world.writesOf(90);
  expect(classes(world).slice(0, 3)).not.toContain('fats');
  world.change({ storage: { storageClassName: DEFAULT_CLASS } });
  await settle(world);
  expect(new Set(classes(world))).toEqual(new Set([DEFAULT_CLASS]));
});
