/** Changes of a running cluster under load: its volumes, the resources of its pods, and an update that waits for its window. */
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { apply, createNamespace, installOperator, KIND, kubectl, TestCluster, waitFor } from '../../e2e/support/kubernetes.ts';
import { LoadedCluster } from '../../scenarios/load.ts';
import { VERSION } from '../../support/versions.ts';

jest.setTimeout(600_000);

const NAMESPACE = 'e2e-day-two';
const CLASS = 'e2e-day-two';
const MIB = 2 ** 20;
const MEMBERS = [0, 1, 2].map((ordinal) => `stone-shard-0-${ordinal}`);

const stone = new TestCluster(NAMESPACE, 'stone');
let loaded: LoadedCluster;

async function column(kind: string, path: string): Promise<readonly string[]> {
  return (await stone.kubectl('get', kind, `--output=jsonpath={.items[*].${path}}`)).split(' ');
}

const podUids = async () => column('pods', 'metadata.uid');
const restarts = async () => column('pods', 'status.containerStatuses[0].restartCount');
const followedMib = async (member: string) => ((await stone.nodeStatus(member)).cache?.memoryLimitBytes ?? 0) / MIB;

async function setResources(resources: object): Promise<void> {
  await stone.patch({ podTemplate: { spec: { resources } } });
  await stone.ready(3);
}

beforeAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
  await installOperator();
  await createNamespace(NAMESPACE);
  await stone.create({
    replicas: 3,
    version: VERSION,
    storage: { size: '4Gi', retention: { whenDeleted: 'Delete', whenScaled: 'Delete' } },
    update: { canary: { steadySeconds: 2 } },
    podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
  });
  await stone.ready(3, VERSION);
  loaded = await LoadedCluster.connect(stone, 200);
}, 300_000);

afterAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false');
  await kubectl('delete', 'storageclass', CLASS, '--ignore-not-found');
});

test('more memory and CPU restart no member, and less memory restarts each', async () => {
  await loaded.underLoad('resize', async (load) => {
    const before = await podUids();
    await setResources({ requests: { cpu: '30m' }, limits: { memory: '768Mi' } });
    expect(await Promise.all(MEMBERS.map(followedMib))).toEqual([768, 768, 768]);
    expect(await column('pods', 'status.containerStatuses[0].resources.requests.cpu')).toEqual(['30m', '30m', '30m']);
    expect([await podUids(), await restarts()]).toEqual([before, ['0', '0', '0']]);
    await load.acknowledgeMore(200);
    await setResources({ limits: { memory: '512Mi' } });
    expect((await podUids()).filter((uid) => before.includes(uid))).toEqual([]);
  });
});

test('a member follows a limit that someone else sets, and the operator leaves it', async () => {
  const [member = ''] = MEMBERS;
  const before = await podUids();
  const patch = { spec: { containers: [{ name: 'node', resources: { limits: { memory: '640Mi' } } }] } };
  await stone.kubectl('patch', 'pod', member, '--subresource=resize', `--patch=${JSON.stringify(patch)}`);
  await waitFor('the member has the new limit', async () => ((await followedMib(member)) === 640 ? true : null));
  await stone.patch({ update: { canary: { steadySeconds: 1 } } });
  await stone.ready(3);
  expect([await podUids(), await followedMib(member)]).toEqual([before, 640]);
});

test('an update waits for its maintenance window', async () => {
  const before = await podUids();
  const opensMs = Math.ceil((Date.now() + 20_000) / 60_000) * 60_000;
  // This zone is nine hours ahead all year.
  const [minute, hour] = [new Date(opensMs).getUTCMinutes(), (new Date(opensMs).getUTCHours() + 9) % 24];
  await stone.patch({
    maintenanceWindows: [{ schedule: `${minute} ${hour} * * *`, timeZone: 'Asia/Tokyo', durationMinutes: 30 }],
    podTemplate: { metadata: { annotations: { 'e2e.example/roll': '1' } } },
  });
  const gate = await waitFor('the update waits', async () => {
    const { status } = await stone.get();
    return status?.blockedBy?.find((each) => each.gate === 'MaintenanceWindow') ?? null;
  });
  expect(gate.message).toContain(new Date(opensMs).toISOString().replace('.000', ''));
  await waitFor('all pods are new', async () => ((await podUids()).some((uid) => before.includes(uid)) ? null : true));
  await stone.ready(3);
  for (const time of await column('pods', 'metadata.creationTimestamp')) expect(Date.parse(time)).toBeGreaterThanOrEqual(opensMs);
});

test('the members move to smaller volumes of another StorageClass', async () => {
  await apply({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: CLASS },
    provisioner: KIND.provisioner,
    volumeBindingMode: 'WaitForFirstConsumer',
  });
  await loaded.underLoad('volumes', async () => {
    await stone.patch({ storage: { size: '2Gi', storageClassName: CLASS } });
    await stone.ready(3, VERSION, 480_000);
    await waitFor('the extra claim is gone', async () => ((await column('pvc', 'metadata.name')).length === 3 ? true : null));
    expect(await column('pvc', 'spec.storageClassName')).toEqual([CLASS, CLASS, CLASS]);
    expect(await column('pvc', 'status.capacity.storage')).toEqual(['2Gi', '2Gi', '2Gi']);
  });
  await loaded.verify();
});
