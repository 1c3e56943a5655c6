/**
 * Tests the operation of a running cluster: a machine fails for good, volumes must grow, the cluster hibernates. If the storage
 * can't expand volumes, or only while a pod uses them, the tests do what the volume driver would do.
 */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { present } from '../../src/base/assert.ts';
import type { MemberStatus } from '../../src/api/storage-cluster.ts';
import { createNamespace, deleteNamespace, waitFor } from './kubernetes.ts';
import type { Kubernetes } from './kubernetes.ts';
import { LoadedCluster } from './load.ts';
import { TestCluster } from './test-cluster.ts';
import { VERSION } from '../support/versions.ts';

export interface OperationsOptions {
  /** The minimum number of acknowledged writes for a meaningful result. */
  readonly writesMin: number;
}

const NAMESPACE = 'e2e-operations';
const CLASS = 'e2e-growing';
const OUT_OF_SERVICE = 'node.kubernetes.io/out-of-service';
const STOCK_SELECTOR = '--selector=quorate.io/cluster=stock';

const spec = {
  replicas: 3,
  version: VERSION,
  storage: { size: '1Gi', storageClassName: CLASS, retention: { whenDeleted: 'Delete' } },
  podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
};

interface Claim {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly volumeName?: string; readonly resources: { readonly requests: { readonly storage: string } } };
  readonly status: { readonly capacity?: { readonly storage: string } };
}

interface StatefulSet {
  readonly metadata: { readonly uid: string };
  readonly spec: { readonly volumeClaimTemplates: readonly Claim[] };
}

/** Defines the tests. Call this in a test file. */
export function operations(kubernetes: Kubernetes, { writesMin }: OperationsOptions): void {
  const stock = new TestCluster(kubernetes, NAMESPACE, 'stock');
  let loaded: LoadedCluster;

  const members = async (): Promise<readonly MemberStatus[]> => present((await stock.get()).status?.members, 'members in status');
  /** A member that does not lead. */
  const aFollower = async (): Promise<MemberStatus> =>
    present(
      (await members()).find(({ role }) => role === 'Follower'),
      'a follower',
    );
  const podUids = () => stock.uids('pods', STOCK_SELECTOR);
  const volumeOf = async (member: string): Promise<string> =>
    present((await stock.object<Claim>('pvc', `data-${member}`)).spec.volumeName, 'its claim is bound');
  const claims = () => stock.list<Claim>('pvc', STOCK_SELECTOR);
  const statefulSet = () => stock.object<StatefulSet>('statefulset', 'stock-shard-0');

  /** Resizes volumes as a volume driver does: first the volume, then the status of its claim. */
  const resizeAsDriver = async (): Promise<void> => {
    for (const { metadata, spec: asked, status } of await claims()) {
      const { storage } = asked.resources.requests;
      if (status.capacity?.storage === storage || asked.volumeName === undefined) continue;
      const capacity = { capacity: { storage } };
      await kubernetes.kubectl('patch', 'pv', asked.volumeName, '--type=merge', '--patch', JSON.stringify({ spec: capacity }));
      const patch = JSON.stringify({ status: capacity });
      await stock.kubectl('patch', 'pvc', metadata.name, '--subresource=status', '--type=merge', '--patch', patch);
    }
  };

  describe('operating a StorageCluster', () => {
    beforeAll(async () => {
      await kubernetes.kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
      await kubernetes.installOperator();
      await createNamespace(kubernetes, NAMESPACE);
      await kubernetes.apply({
        apiVersion: 'storage.k8s.io/v1',
        kind: 'StorageClass',
        metadata: { name: CLASS },
        provisioner: kubernetes.provisioner,
        volumeBindingMode: 'WaitForFirstConsumer',
        reclaimPolicy: 'Delete',
        allowVolumeExpansion: true,
      });
      await stock.create(spec);
      await stock.ready(3);
      loaded = await LoadedCluster.connect(stock, writesMin);
    });

    afterAll(async () => {
      await deleteNamespace(kubernetes, NAMESPACE);
      await kubernetes.kubectl('delete', 'storageclass', CLASS, '--ignore-not-found');
    });

    describe('S9: a member whose machine is off for good', () => {
      test('is replaced on another machine with a new id and volume, and then its old volume is released', async () => {
        const dead = await aFollower();
        const machine = present(dead.node, 'the node that it runs on');
        const volume = await volumeOf(dead.name);
        await loaded.underLoad('dead-member', async (load) => {
          // NoSchedule, so that other pods on the node keep running. The member's volume still counts as unreachable.
          await kubernetes.taint(machine, OUT_OF_SERVICE);
          try {
            await stock.kubectl('delete', 'pod', dead.name, '--wait=false');
            await waitFor('status records its volume before the claim is deleted', async () => {
              const { status } = await stock.get();
              return status?.retainedVolumes?.some((kept) => kept.volume === volume && kept.memberId === dead.memberId) === true
                ? true
                : null;
            });
            await load.acknowledgeMore(50);
            const { status } = await stock.ready(3, undefined, 300_000);
            const replacement = present(
              status?.members?.find(({ name }) => name === dead.name),
              'a member of that name',
            );
            expect(replacement.memberId).not.toBe(dead.memberId);
            expect(replacement.node).not.toBe(machine);
            expect(await volumeOf(dead.name)).not.toBe(volume);
            expect(status?.configuration?.members.map(({ id }) => id)).not.toContain(dead.memberId);
          } finally {
            await kubernetes.untaint(machine, OUT_OF_SERVICE);
          }
        });
        await waitFor('the old volume is released and gone', async () => {
          const kept = (await stock.get()).status?.retainedVolumes ?? [];
          const left = await stock.list('pv');
          return kept.every((one) => one.volume !== volume) && left.every(({ metadata }) => metadata.name !== volume)
            ? true
            : null;
        });
        await waitFor('there is an event for each step', async () => {
          const reasons = (await stock.list<{ readonly reason: string }>('events')).map(({ reason }) => reason);
          return ['ReplacingMember', 'RemoveMember', 'DeleteClaim', 'ReleaseVolume'].every((reason) => reasons.includes(reason))
            ? true
            : null;
        });
      });
    });

    describe('growing volumes', () => {
      test('claims and template grow without restarts while a member is down, and the member is not replaced', async () => {
        const down = await aFollower();
        const machine = present(down.node, 'the node that it runs on');
        await kubernetes.cordon(machine);
        try {
          await stock.deletePod(down.name);
          const { uid } = (await statefulSet()).metadata;
          const pods = await waitFor('its pod is recreated', async () => {
            const uids = await podUids();
            return uids.length === 3 ? uids : null;
          });
          await stock.patch({ storage: { size: '2Gi' } });
          await waitFor('every claim requests the new size', async () =>
            (await claims()).every((claim) => claim.spec.resources.requests.storage === '2Gi') ? true : null,
          );
          await waitFor('status reports that the driver is resizing the volumes', async () => {
            const gates = (await stock.get()).status?.blockedBy ?? [];
            return gates.some(({ gate }) => gate === 'VolumeResize') ? true : null;
          });
          await waitFor('the StatefulSet is recreated with the new size', async () => {
            const set = await statefulSet();
            const size = set.spec.volumeClaimTemplates[0]?.spec.resources.requests.storage;
            return set.metadata.uid !== uid && size === '2Gi' ? true : null;
          });
          await waitFor('status reports the new size for every volume', async () => {
            await resizeAsDriver();
            return (await members()).every(({ volumeSize }) => volumeSize === '2Gi') ? true : null;
          });
          expect(await podUids()).toEqual(pods);
        } finally {
          await kubernetes.uncordon(machine);
        }
        const { status } = await stock.ready(3);
        expect(status?.members?.find(({ name }) => name === down.name)?.memberId).toBe(down.memberId);
      });

      test("if the StorageClass can't expand volumes, no claim is changed, and a gate says what to do", async () => {
        const { fixedClass } = kubernetes;
        const fixed = new TestCluster(kubernetes, NAMESPACE, 'fixed');
        await fixed.create({ ...spec, replicas: 1, storage: { ...spec.storage, storageClassName: fixedClass } });
        await fixed.ready(1);
        await fixed.patch({ storage: { size: '2Gi' } });
        const gate = await waitFor('the gate is closed', async () => {
          const { status } = await fixed.get();
          return status?.blockedBy?.find((blocked) => blocked.gate === 'VolumeExpansion') ?? null;
        });
        expect(gate.message).toContain(`StorageClass ${fixedClass}`);
        expect(gate.unblock).toContain('quorate.io/replace');
        // The cluster serves, but does not match its spec.
        await waitFor('status is 1/1 but not Ready', async () => {
          const { status } = await fixed.get();
          const ready = status?.conditions?.find(({ type }) => type === 'Ready');
          return status?.ready === '1/1' && ready?.status === 'False' && ready.reason === 'Updating' ? true : null;
        });
        await fixed.remove();
      });
    });

    describe('S7: a hibernated cluster', () => {
      test('keeps its data when it resumes with 5 members instead of 3', async () => {
        const before = await members();
        await stock.patch({ hibernate: true });
        await waitFor('all pods are deleted, and the phase is Hibernated', async () => {
          const pods = (await stock.kubectl('get', 'pods', STOCK_SELECTOR, '--output=name')).trim();
          return pods === '' && (await stock.get()).status?.phase === 'Hibernated' ? true : null;
        });
        expect(await claims()).toHaveLength(3);
        await stock.patch({ hibernate: false, replicas: 5 });
        const { status } = await stock.ready(5, undefined, 300_000);
        const ids = status?.configuration?.members.map(({ id }) => id);
        expect(ids).toEqual(expect.arrayContaining(before.map(({ memberId }) => memberId)));
        const sizes = (await claims()).map((claim) => claim.spec.resources.requests.storage);
        expect(sizes).toEqual(['2Gi', '2Gi', '2Gi', '2Gi', '2Gi']);
        await loaded.verify();
      });
    });
  });
}
