/** Tests updates on a real cluster: the canary, the rollback, pausing, and the other update strategies. */
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { createNamespace, installOperator, kubectl, TestCluster, waitFor } from '../../e2e/support/kubernetes.ts';
import { LoadedCluster } from '../../scenarios/load.ts';
import { NEXT_VERSION, VERSION } from '../../support/versions.ts';

jest.setTimeout(600_000);

const NAMESPACE = 'e2e-updates';
/** No image has this version. */
const MISSING = '9.9.9';

const paper = new TestCluster(NAMESPACE, 'paper');
const spec = {
  replicas: 3,
  version: VERSION,
  storage: { size: '1Gi', retention: { whenDeleted: 'Delete' } },
  update: { canary: { steadySeconds: 5, deadlineSeconds: 30 }, featureLevel: { soakSeconds: 0 } },
  podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
};
let loaded: LoadedCluster;

async function podUids(): Promise<readonly string[]> {
  return (await paper.kubectl('get', 'pods', '--output=jsonpath={.items[*].metadata.uid}')).split(' ').sort();
}

/** The status and reason of a condition, such as `False RolledBack`. */
async function condition(type: string): Promise<string> {
  const { status, metadata } = await paper.get();
  const found = status?.conditions?.find((candidate) => candidate.type === type);
  return found?.observedGeneration === metadata.generation ? `${found.status} ${found.reason}` : 'observed an older generation';
}

async function untilCondition(type: string, wanted: string): Promise<void> {
  await waitFor(`${type} is ${wanted}`, async () => ((await condition(type)) === wanted ? true : null));
}

async function gates(): Promise<readonly string[]> {
  return ((await paper.get()).status?.blockedBy ?? []).map(({ gate }) => gate);
}

beforeAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
  await installOperator();
  await createNamespace(NAMESPACE);
  await paper.create(spec);
  await paper.ready(3, VERSION);
  loaded = await LoadedCluster.connect(paper, 500);
}, 300_000);

afterAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false');
});

describe('the first updated follower is a canary', () => {
  test('a missing image is rolled back; the spec and the other members stay, and writes continue', async () => {
    await loaded.underLoad('rollback', async (load) => {
      const before = await podUids();
      await paper.patch({ version: MISSING });
      await waitFor('status names the canary', async () => ((await gates()).includes('Canary') ? true : null));
      expect((await podUids()).filter((uid) => before.includes(uid))).toHaveLength(2);
      await load.acknowledgeMore(50);
      await untilCondition('Updated', 'False RolledBack');
      await waitFor('all members run the previous version again', async () => {
        const { status } = await paper.get();
        return status?.ready === '3/3' && status.version === VERSION && status.updatedReplicas === 3 ? true : null;
      });
      const { spec: asked, status } = await paper.get();
      expect(asked.version).toBe(MISSING);
      expect(status?.blockedBy?.find(({ gate }) => gate === 'RolledBack')?.message).toMatch(/ImagePull|ErrImage|waiting/);
      expect((await podUids()).filter((uid) => before.includes(uid))).toHaveLength(2);
    });
    await waitFor('an event reports the rollback', async () =>
      (await paper.kubectl('get', 'events', '--output=jsonpath={.items[*].reason}')).includes('RolledBack') ? true : null,
    );
  });

  test('the next generation tries again, and a working update reaches every member', async () => {
    await loaded.underLoad('working-update', async () => {
      await paper.patch({ version: NEXT_VERSION });
      await paper.ready(3, NEXT_VERSION);
      expect(await gates()).toEqual([]);
    });
  });
});

describe('paused and manual updates', () => {
  const roll = (number: number) => ({ podTemplate: { metadata: { annotations: { 'e2e.example/roll': String(number) } } } });

  test('while spec.paused is set, nothing changes; afterwards, all pending changes are made', async () => {
    await paper.patch({ paused: true });
    await untilCondition('Progressing', 'False Paused');
    const before = await podUids();
    const set = await paper.kubectl('get', 'statefulset', 'paper-shard-0', '--output=jsonpath={.metadata.generation}');
    await paper.patch({ ...roll(1), replicas: 5 });
    await untilCondition('Progressing', 'False Paused');
    // observedGeneration shows that the operator has seen the change, so the pods can be checked now.
    expect(await podUids()).toEqual(before);
    expect(await paper.kubectl('get', 'statefulset', 'paper-shard-0', '--output=jsonpath={.metadata.generation}')).toBe(set);
    await paper.patch({ paused: false, replicas: 3 });
    await paper.ready(3);
    await untilCondition('Updated', 'True AllMembersUpdated');
    expect((await podUids()).filter((uid) => before.includes(uid))).toEqual([]);
  });

  test('with strategy Paused, no pod is updated; with OnDelete, a pod is updated when a user deletes it', async () => {
    await paper.patch({ update: { strategy: 'Paused' }, ...roll(2) });
    await untilCondition('Updated', 'False UpdatePaused');
    const before = await podUids();
    await paper.patch({ update: { strategy: 'OnDelete' } });
    await untilCondition('Updated', 'False AwaitingPodDeletion');
    expect(await podUids()).toEqual(before);
    await paper.deletePod('paper-shard-0-1');
    await waitFor('one pod uses the new template', async () => {
      const { status } = await paper.get();
      return status?.updatedReplicas === 1 && status.ready === '3/3' ? true : null;
    });
    expect((await podUids()).filter((uid) => before.includes(uid))).toHaveLength(2);
    await paper.patch({ update: { strategy: 'Rolling' } });
    await paper.ready(3);
    await untilCondition('Updated', 'True AllMembersUpdated');
    await loaded.verify();
  });
});
