/** Operations on a running cluster, run to convergence on the model of Kubernetes (operator-world.ts), which checks every pass. */
import { describe, expect, test } from '@jest/globals';
import { CLAIMS, PODS, STATEFUL_SETS, VOLUMES } from '../../../src/system/kubernetes/resources.ts';
import { OperatorWorld } from '../../support/operator-world.ts';

const base = { version: '0.1.0', storage: { size: '10Gi' } } as const;

async function bootstrapped(spec: object = {}): Promise<OperatorWorld> {
  const world = new OperatorWorld();
  world.create({ ...base, ...spec });
  await world.untilReady('replicas' in spec ? Number(spec.replicas) : 3);
  return world;
}

const claimOf = (world: OperatorWorld, ordinal: number) => world.objects.find(CLAIMS, `data-orders-shard-0-${ordinal}`);
const volumeOf = (world: OperatorWorld, ordinal: number) => claimOf(world, ordinal)?.spec?.volumeName ?? '';
const podUids = (world: OperatorWorld) => world.objects.all(PODS).map(({ metadata }) => metadata.uid);

/** Waits until the cluster is ready and this member has a new id. */
async function untilReplaced(world: OperatorWorld, ordinal: number, id: string): Promise<void> {
  const name = `orders-shard-0-${ordinal}`;
  await world.until(
    `${name} replaced`,
    () =>
      world.status.phase === 'Ready' &&
      world.status.configuration?.members.some(
        (listed) => listed.name === name && listed.id !== id && listed.role === 'voter',
      ) === true &&
      world.volumesLeft.length === 0,
  );
  expect(world.status.configuration?.members.map((member) => member.id)).not.toContain(id);
}

/** Expects matching writes in this order; other writes may come in between. */
function expectInOrder(writes: readonly string[], ...wanted: readonly RegExp[]): void {
  let from = 0;
  for (const pattern of wanted) {
    const found = writes.findIndex((write, position) => position >= from && pattern.test(write));
    expect([String(pattern), found >= 0 ? 'found in order' : writes]).toEqual([String(pattern), 'found in order']);
    from = found + 1;
  }
}

describe('S9: a dead member is replaced', () => {
  test.each<[string, (world: OperatorWorld) => void, boolean]>([
    ['its Node is gone', (world) => world.removeMachine(world.machineOf(1)), true],
    ['its Node is tainted out-of-service', (world) => world.taintMachine(world.machineOf(1)), true],
    ['its volume is gone', (world) => world.destroyVolume(1), false],
    ['its pod is marked', (world) => world.annotatePod(1, { 'quorate.io/replace': 'true' }), true],
    ['the resource names it', (world) => world.annotate({ 'quorate.io/replace': 'orders-shard-0-1' }), true],
    ['the resource names its id', (world) => world.annotate({ 'quorate.io/replace': world.node(1).disk.memberId }), true],
  ])(
    '%s: it is removed, a new member on a new volume becomes a voter, and the old volume is released',
    async (_name, happen, isKept) => {
      const world = await bootstrapped();
      const id = world.node(1).disk.memberId;
      const volume = volumeOf(world, 1);
      happen(world);
      await untilReplaced(world, 1, id);
      expect(world.disruptions[0]).toBe('remove by orders-shard-0-0');
      expect(world.disruptions.filter((action) => action.startsWith('remove'))).toHaveLength(1);
      expect(volumeOf(world, 1)).not.toBe(volume);
      // The first patch may be the one that protects the volume of every member.
      const { writes } = world.objects;
      const kept = isKept ? [new RegExp(`^patch PersistentVolume ${volume}$`)] : [];
      expectInOrder(
        writes,
        ...kept,
        /^delete PersistentVolumeClaim data-orders-shard-0-1$/,
        /^delete Pod orders-shard-0-1$/,
        ...kept,
      );
      world.round();
      expect(world.volumes()).not.toContain(volume);
      expect(await world.writesOf(20)).toEqual([]);
    },
  );

  test('its volume is kept until the new member has caught up', async () => {
    const world = await bootstrapped();
    const volume = volumeOf(world, 1);
    const id = world.node(1).disk.memberId;
    world.removeMachine(world.machineOf(1));
    await world.until('its claim was recreated', () => volumeOf(world, 1) !== volume && volumeOf(world, 1) !== '');
    expect(world.objects.find(VOLUMES, volume)).toMatchObject({ spec: { persistentVolumeReclaimPolicy: 'Retain' } });
    expect(world.status.retainedVolumes).toContainEqual({
      volume,
      member: 'orders-shard-0-1',
      memberId: id,
    });
    await untilReplaced(world, 1, id);
  });

  test('a leader transfers leadership before it is replaced', async () => {
    const world = await bootstrapped();
    const id = world.node(0).disk.memberId;
    world.annotate({ 'quorate.io/replace': 'orders-shard-0-0' });
    await untilReplaced(world, 0, id);
    expect(world.disruptions.slice(0, 2)).toEqual(['transfer from orders-shard-0-0', 'remove by orders-shard-0-1']);
  });

  test('if all members must be replaced, this happens one at a time, and there is always a quorum', async () => {
    const world = await bootstrapped();
    const ids = [0, 1, 2].map((ordinal) => world.node(ordinal).disk.memberId);
    world.annotate({ 'quorate.io/replace': 'orders-shard-0-0,orders-shard-0-1,orders-shard-0-2' });
    await world.until(
      'all replaced',
      () => world.status.phase === 'Ready' && [0, 1, 2].every((ordinal) => !ids.includes(world.node(ordinal).disk.memberId)),
      300,
    );
    expect(world.disruptions.filter((action) => action.startsWith('remove'))).toHaveLength(3);
  });

  test('a pod that is merely unready is reported, and all other steps wait', async () => {
    const world = await bootstrapped();
    world.node(1).silent = true;
    world.objects.change(PODS, 'orders-shard-0-1', {
      status: { conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: '2026-01-01T00:00:30Z' }] },
    });
    world.passTime(120_000);
    await world.pass();
    expect(world.status.blockedBy).toMatchObject([{ gate: 'DeadMemberEvidence', member: 'orders-shard-0-1' }]);
    expect(world.disruptions).toEqual([]);
  });

  test('a member that loses its machine during a scale-in is replaced first, then scaling continues', async () => {
    const world = await bootstrapped({ replicas: 5 });
    const id = world.node(1).disk.memberId;
    world.removeMachine(world.machineOf(1));
    world.change({ replicas: 3 });
    await world.untilReady(3);
    await world.until('volume released', () => world.volumesLeft.length === 0);
    expect(world.status.configuration?.members.map((member) => member.id)).not.toContain(id);
  });
});

describe('volumes grow', () => {
  test('claims and template get the new size without restarts, and status shows the progress', async () => {
    const world = await bootstrapped();
    const pods = podUids(world);
    world.setResizing(false);
    world.change({ storage: { size: '20Gi' } });
    await world.until('the gate says that the driver is resizing the volume', () =>
      [0, 1, 2].every((ordinal) =>
        world.status.blockedBy?.some(({ gate, member }) => gate === 'VolumeResize' && member === `orders-shard-0-${ordinal}`),
      ),
    );
    expect(world.status.members?.map(({ volumeSize }) => volumeSize)).toEqual(['10Gi', '10Gi', '10Gi']);
    world.setResizing(true);
    await world.until('grown', () => world.status.members?.every(({ volumeSize }) => volumeSize === '20Gi') === true);
    await world.untilReady(3);
    expect(podUids(world)).toEqual(pods);
    expect(world.disruptions).toEqual([]);
    const set = world.objects.find(STATEFUL_SETS, 'orders-shard-0');
    expect(set?.spec.volumeClaimTemplates?.[0]?.spec?.resources?.requests).toEqual({ storage: '20Gi' });
    world.change({ replicas: 5 });
    await world.untilReady(5);
    expect(claimOf(world, 4)?.spec?.resources?.requests).toEqual({ storage: '20Gi' });
    expect(await world.writesOf(20)).toEqual([]);
  });

  test('claims that a user created without our labels also grow, and their deletion is reported', async () => {
    const world = new OperatorWorld();
    for (const ordinal of [0, 1, 2]) {
      const metadata = { name: `data-orders-shard-0-${ordinal}`, namespace: 'shop' };
      const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '10Gi' } } };
      world.objects.put(CLAIMS, { metadata, ...{ spec } });
    }
    world.create(base);
    await world.untilReady(3);
    world.change({ storage: { size: '20Gi' } });
    await world.pass();
    expect(world.condition('Ready')).toBe('False Updating');
    await world.untilReady(3);
    expect(world.objects.all(CLAIMS).map(({ status }) => status?.capacity?.storage)).toEqual(['20Gi', '20Gi', '20Gi']);
    world.objects.terminate(CLAIMS, 'data-orders-shard-0-1');
    await world.pass();
    expect(world.condition('Degraded')).toBe('True VolumesTerminating');
  });

  test('volumes grow even if every member is down, because a full disk may be the reason', async () => {
    const world = await bootstrapped();
    world.isChecked = false;
    for (const ordinal of [0, 1, 2]) world.node(ordinal).silent = true;
    world.change({ storage: { size: '20Gi' } });
    await world.until('grown', () => [0, 1, 2].every((ordinal) => claimOf(world, ordinal)?.status?.capacity?.storage === '20Gi'));
    expect(world.condition('Ready')).toBe('Unknown MembersUnreachable');
  });

  test('if the StorageClass cannot expand volumes, a gate says so, and no claim is changed', async () => {
    const world = await bootstrapped();
    world.setClass({ allowVolumeExpansion: false });
    world.change({ storage: { size: '20Gi' } });
    await world.until('said', () => world.status.blockedBy?.some(({ gate }) => gate === 'VolumeExpansion') === true);
    const template = () => world.objects.find(STATEFUL_SETS, 'orders-shard-0')?.spec.volumeClaimTemplates?.[0];
    await world.until('new claims would be larger', () => template()?.spec?.resources?.requests?.['storage'] === '20Gi');
    await world.until('all else is done', () => world.condition('Updated').startsWith('True'));
    expect(world.condition('Ready')).toBe('False Updating');
    expect(await world.writesOf(20)).toEqual([]);
    expect(claimOf(world, 0)?.spec?.resources?.requests).toEqual({ storage: '10Gi' });
  });

  test('recreating the StatefulSet while scaling loses no pod', async () => {
    const world = await bootstrapped();
    world.change({ replicas: 5 });
    await world.until('a fourth pod', () => world.pods().length === 4);
    const pods = podUids(world);
    world.change({ storage: { size: '20Gi' } });
    await world.untilReady(5);
    expect(podUids(world)).toEqual(expect.arrayContaining(pods));
    expect(world.disruptions).toEqual([]);
  });
});

describe('pauses and maintenance', () => {
  test('while spec.paused is set, only status and role labels are written; other changes follow later', async () => {
    const world = await bootstrapped();
    world.change({ paused: true });
    await world.until('said', () => world.condition('Progressing') === 'False Paused');
    world.change({ paused: true, version: '0.1.1', replicas: 5 });
    world.isChecked = false;
    world.loseVolume(1);
    const writes = await world.writesOf(20);
    // Updating the label that the leader's Service selects by doesn't count as a change to the cluster (S21).
    expect(writes.filter((write) => !/^(status|patch Pod) /.test(write))).toEqual([]);
    expect(world.condition('Ready')).toBe('False MembersNotReady');
    world.change({ paused: false });
    await world.untilReady(5);
    expect(world.status.version).toBe('0.1.1');
  });

  test('with strategy Paused, no pod is updated; with OnDelete, each pod is updated when it is deleted', async () => {
    const world = await bootstrapped({ update: { strategy: 'Paused' } });
    world.change({ version: '0.1.1' });
    await world.until('said', () => world.condition('Updated') === 'False UpdatePaused');
    expect((await world.writesOf(20)).filter((write) => / Pod /.test(write))).toEqual([]);
    world.change({ update: { strategy: 'OnDelete' } });
    await world.until('said', () => world.condition('Updated') === 'False AwaitingPodDeletion');
    world.objects.remove(PODS, 'orders-shard-0-2');
    await world.until('one pod is updated', () => world.status.updatedReplicas === 1 && world.status.ready === '3/3');
    expect(world.disruptions).toEqual([]);
    world.change({ update: { strategy: 'Rolling' } });
    await world.untilReady(3);
    expect(world.disruptions.filter((action) => action.startsWith('evict'))).toHaveLength(2);
  });

  test('a member under maintenance transfers leadership, and is updated once the maintenance ends', async () => {
    const world = await bootstrapped();
    world.annotate({ 'quorate.io/maintenance': 'orders-shard-0-0=no-leadership' });
    await world.until('drained', () => world.status.leader === 'orders-shard-0-1');
    world.annotate({ 'quorate.io/maintenance': 'orders-shard-0-0' });
    const [pod] = podUids(world);
    world.change({ version: '0.1.1' });
    await world.until('the others are new', () => world.status.updatedReplicas === 2 && world.status.ready === '3/3');
    expect((await world.writesOf(20)).filter((write) => / Pod /.test(write))).toEqual([]);
    expect(podUids(world)[0]).toBe(pod);
    expect(world.condition('Updated')).toBe('False UpdateBlocked');
    world.annotate({ 'quorate.io/maintenance': null });
    await world.untilReady(3);
    expect(world.status.version).toBe('0.1.1');
  });

  test('a size that changes during hibernation grows the volumes at once, and the cluster resumes on them', async () => {
    const world = await bootstrapped();
    world.isChecked = false;
    world.change({ hibernate: true });
    await world.until('hibernated', () => world.pods().length === 0 && world.status.phase === 'Hibernated');
    world.change({ storage: { size: '20Gi' } });
    const claims = () => world.objects.all(CLAIMS);
    await world.until('requested', () => claims().every(({ spec }) => spec?.resources?.requests?.storage === '20Gi'));
    expect(world.pods()).toEqual([]);
    world.change({ hibernate: false });
    await world.untilReady(3);
    // A file system only grows while it is mounted.
    expect(claims().map(({ status }) => status?.capacity?.storage)).toEqual(['20Gi', '20Gi', '20Gi']);
  });

  test('a cluster that hibernated with 3 members resumes with these 3, and then adds 2', async () => {
    const world = await bootstrapped();
    const ids = world.status.configuration?.members.map(({ id }) => id) ?? [];
    world.isChecked = false;
    world.change({ hibernate: true });
    await world.until('hibernated', () => world.pods().length === 0 && world.status.phase === 'Hibernated');
    world.change({ hibernate: false, replicas: 5 });
    await world.untilReady(5);
    expect(world.status.configuration?.members.map(({ id }) => id)).toEqual(expect.arrayContaining(ids));
    expect(world.nodes.groups).toHaveLength(1);
  });
});
