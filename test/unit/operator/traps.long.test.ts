/**
 * Known mistakes of operators for stateful storage (docs/how-it-works/safety.md) that no other test covers. Each scenario runs to
 * convergence on the model of Kubernetes (operator-world.ts), which checks every pass.
 */
import { describe, expect, jest, test } from '@jest/globals';
import { CLAIMS, PODS, SECRETS, SERVICES, STATEFUL_SETS, STORAGE_CLUSTERS } from '../../../src/system/kubernetes/resources.ts';
import { CHILDREN_CHECK_INTERVAL_MS } from '../../../src/operator/observe/children.ts';
import { failure } from '../../support/model-objects.ts';
import { NAME, OperatorWorld } from '../../support/operator-world.ts';

const base = { version: '0.1.0', storage: { size: '10Gi' }, update: { canary: { steadySeconds: 1 } } } as const;

async function bootstrapped(spec: object = {}): Promise<OperatorWorld> {
  const world = new OperatorWorld();
  world.create({ ...base, ...spec });
  await world.untilReady('replicas' in spec ? Number(spec.replicas) : 3);
  return world;
}

const messageOf = (world: OperatorWorld, condition: string) =>
  world.status.conditions?.find(({ type }) => type === condition)?.message;

const listed = (world: OperatorWorld) => world.status.configuration?.members.map(({ id }) => id) ?? [];

describe('trap 1: decisions never depend on outdated reads', () => {
  test('an update that was reverted evicts nobody, even if the cache still shows it', async () => {
    const world = await bootstrapped();
    world.change({ version: '0.1.1' });
    await world.pass();
    world.round();
    const { seen } = world;
    world.change({ version: '0.1.0' });
    await world.pass();
    world.round();
    world.stale = seen;
    const writes = await world.writesOf(10);
    expect(writes.filter((write) => !write.startsWith('status '))).toEqual([]);
    expect(world.disruptions).toEqual([]);
    // If the same change is real, the operator does evict a pod.
    world.change({ version: '0.1.1' });
    world.stale = null;
    await world.until('a pod is evicted', () => world.disruptions.length === 1);
  });

  test('a scale-in that was reverted removes no member and no volume, even if the cache still shows it', async () => {
    const world = await bootstrapped({ replicas: 5, storage: { size: '10Gi', retention: { whenScaled: 'Delete' } } });
    await world.writesOf(2);
    world.change({ replicas: 3 });
    const { seen } = world;
    world.change({ replicas: 5 });
    world.stale = seen;
    const writes = await world.writesOf(10);
    expect(writes.filter((write) => !write.startsWith('status '))).toEqual([]);
    expect(listed(world)).toHaveLength(5);
    world.change({ replicas: 3 });
    world.stale = null;
    await world.untilReady(3);
  });
});

describe('trap 3: overlapping requests', () => {
  test.each([1, 60])('a replacement stored in Git and applied every %i s runs only once', async (seconds) => {
    const world = await bootstrapped();
    const [, id] = listed(world);
    const request = { 'quorate.io/replace': 'orders-shard-0-1' };
    for (let second = 0; second < 240; second += 1) {
      if (second % seconds === 0) world.annotate(request);
      // Somebody removes the annotation, and Git restores it.
      if (second === 150) world.annotate({ 'quorate.io/replace': undefined });
      await world.pass();
      world.round();
    }
    expect(listed(world)).not.toContain(id);
    expect(world.disruptions.filter((action) => action.startsWith('remove'))).toHaveLength(1);
    expect(world.status.phase).toBe('Ready');
    const next = world.node(1).disk.memberId;
    world.annotate({ 'quorate.io/replace': 'orders-shard-0-1@2' });
    await world.until('a new request is executed', () => !listed(world).includes(next));
  });

  test('scale-in, update, growth and replacement of the same ordinal are completed one after the other', async () => {
    const world = await bootstrapped({ replicas: 5 });
    const id = world.node(4).disk.memberId;
    world.annotate({ 'quorate.io/replace': `orders-shard-0-4,orders-shard-0-1` });
    world.change({ replicas: 3, version: '0.1.1', storage: { size: '20Gi' } });
    await world.until(
      'all of it',
      () =>
        world.status.phase === 'Ready' &&
        world.status.ready === '3/3' &&
        world.status.version === '0.1.1' &&
        world.pods().length === 3,
      400,
    );
    await world.untilReady(3);
    expect(listed(world)).not.toContain(id);
    expect(world.status.members?.map(({ volumeSize }) => volumeSize)).toEqual(['20Gi', '20Gi', '20Gi']);
  });
});

describe('trap 9: other actors', () => {
  test('a change based on an outdated configuration is rejected by its index, and planned again', async () => {
    const world = await bootstrapped();
    let moved = 0;
    world.nodes.beforeChange = () => {
      const [group] = world.nodes.groups;
      if (group === undefined || moved >= 2) return;
      moved += 1;
      group.index += 1;
    };
    world.change({ replicas: 5 });
    await world.untilReady(5);
    expect(moved).toBe(2);
    expect(world.nodes.calls.filter((call) => call.includes('refused: configuration-index-mismatch'))).toHaveLength(2);
    expect(world.condition('Degraded')).toBe('False AsExpected');
  });
});

describe('failures that affect no other step', () => {
  test('a Service rejected by a quota does not prevent the replacement of a dead member', async () => {
    const world = await bootstrapped();
    const id = world.node(1).disk.memberId;
    world.objects.refusedChildren.add('orders-leader');
    world.objects.remove(SERVICES, 'orders-leader');
    world.passTime(CHILDREN_CHECK_INTERVAL_MS);
    world.removeMachine(world.machineOf(1));
    await world.until('replaced', () => listed(world).length === 3 && !listed(world).includes(id));
    expect(world.condition('Degraded')).toBe('True ReconcileFailed');
  });

  test('a template rejected by a policy does not prevent the replacement of a dead member', async () => {
    const world = await bootstrapped();
    const id = world.node(1).disk.memberId;
    world.objects.refusedChildren.add('orders-shard-0');
    world.change({ podTemplate: { metadata: { labels: { team: 'payments' } } } });
    world.removeMachine(world.machineOf(1));
    await world.until('replaced', () => listed(world).length === 3 && !listed(world).includes(id));
    expect(world.condition('Degraded')).toBe('True ReconcileFailed');
  });

  test('if a policy forbids releasing a volume, updates and scaling continue, and status names the volume', async () => {
    const world = await bootstrapped();
    world.objects.rejectPatch = ({ kind }, body) =>
      kind === 'PersistentVolume' && JSON.stringify(body).includes('"persistentVolumeReclaimPolicy":"Delete"')
        ? failure('forbidden', 'PersistentVolumes must be retained')
        : null;
    const volume = world.objects.find(CLAIMS, `data-${NAME}-shard-0-2`)?.spec?.volumeName ?? '';
    world.annotate({ 'quorate.io/replace': `${NAME}-shard-0-2` });
    await world.until('refused', () => world.condition('Degraded') === 'True ReconcileFailed');
    expect(messageOf(world, 'Degraded')).toBe(
      `failed to restore the reclaim policy of the volume ${volume}: PersistentVolumes must be retained`,
    );
    world.change({ version: '0.1.1', replicas: 5 });
    await world.until('scaled and updated', () => world.status.ready === '5/5' && world.status.updatedReplicas === 5);
  });

  test('an operator without access to PersistentVolumes says so before a member is replaced on a new volume', async () => {
    const world = new OperatorWorld();
    world.objects.refuse = ({ kind }) => (kind === 'PersistentVolume' ? failure('forbidden', 'no access') : null);
    world.create(base);
    await world.untilReady(3);
    world.annotate({ 'quorate.io/replace': `${NAME}-shard-0-2` });
    const claim = `data-${NAME}-shard-0-2`;
    const gate = () => world.status.blockedBy?.find(({ unblock }) => unblock.includes(`kubectl -n shop delete pvc ${claim}`));
    await world.until('a gate says so', () => gate()?.gate === 'ClaimDeletion');
    world.objects.terminate(CLAIMS, claim);
    await world.untilReady(3);
  });

  test('while Kubernetes refuses to evict a pod, role labels follow the leader', async () => {
    const world = await bootstrapped();
    world.objects.beforePodGoes = () => {
      throw failure('throttled', 'disruption budget');
    };
    world.change({ version: '0.1.1' });
    await world.writesOf(10);
    const [group] = world.nodes.groups;
    if (group !== undefined) group.leader = world.node(1).disk.memberId;
    await world.writesOf(10);
    const leaders = world.objects.all(PODS).filter(({ metadata }) => metadata.labels?.['quorate.io/role'] === 'leader');
    expect(leaders.map(({ metadata }) => metadata.name)).toEqual([`${NAME}-shard-0-1`]);
  });

  test('S20: an internal error of the operator appears in status and as an event, and never as Ready', async () => {
    const world = await bootstrapped();
    const broken = jest.spyOn(world.nodes.running, 'get').mockImplementation(() => {
      throw new TypeError('an internal error');
    });
    await expect(world.pass()).rejects.toThrow('an internal error');
    expect(world.condition('Ready')).toBe('Unknown NotObserved');
    expect(world.condition('Degraded')).toBe('True ReconcileFailed');
    expect(world.events).toContain('ReconcileFailed');
    broken.mockRestore();
    await world.untilReady(3);
  });

  test('a resource that is deleted and created again keeps its client password', async () => {
    const world = await bootstrapped();
    const password = () => JSON.stringify(world.objects.find(SECRETS, 'orders-client')?.data);
    const before = password();
    const { clusterId } = world.status;
    world.delete();
    world.create({ ...base, adoptClusterId: clusterId });
    await world.untilReady(3);
    expect(password()).toBe(before);
    world.events.length = 0;
    world.objects.remove(SECRETS, 'orders-client');
    world.passTime(CHILDREN_CHECK_INTERVAL_MS);
    await world.until('a new password', () => password() !== before && world.objects.find(SECRETS, 'orders-client') !== null);
    expect(world.events).toContain('CreateSecret');
  });
});

describe('complaint 9: the operator never changes the spec', () => {
  test('updates, rollbacks, replacements and volume growth leave the spec unchanged', async () => {
    const world = await bootstrapped({ update: { canary: { steadySeconds: 1, deadlineSeconds: 30 } } });
    const spec = () => world.objects.find(STORAGE_CLUSTERS, NAME)?.spec;
    world.change({ version: '9.9.9', storage: { size: '20Gi' } });
    const asked = spec();
    const { generation } = world;
    await world.until('rolled back', () => world.condition('Updated') === 'False RolledBack' && world.status.ready === '3/3');
    world.annotate({ 'quorate.io/replace': 'orders-shard-0-1' });
    const id = world.node(1).disk.memberId;
    await world.until('replaced', () => world.status.ready === '3/3' && !listed(world).includes(id));
    expect(spec()).toEqual(asked);
    expect(world.generation).toBe(generation);
  });
});

describe('complaint 13: observations do not change the desired state', () => {
  test('a pod that is killed again and again does not shrink the cluster', async () => {
    const world = await bootstrapped();
    for (let kill = 0; kill < 5; kill += 1) {
      world.objects.remove(PODS, 'orders-shard-0-2');
      await world.pass();
      world.round();
    }
    await world.untilReady(3);
    expect(world.objects.find(STATEFUL_SETS, 'orders-shard-0')?.spec.replicas).toBe(3);
    expect(world.disruptions).toEqual([]);
  });
});
