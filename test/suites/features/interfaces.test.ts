/**
 * Applies `examples/files/`, and uses the file system, the S3 API and the etcd API of this one cluster while members are killed and
 * replaced. The tests build on each other. They check that every acknowledged write can be read, but not linearizability.
 */
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import type { MemberStatus } from '../../../src/api/storage-cluster.ts';
import { present } from '../../../src/base/assert.ts';
import { sha256, startFiles, startWrites } from '../../e2e/support/interface-load.ts';
import type { Load } from '../../e2e/support/interface-load.ts';
import { command, installOperator, kubectl, TestCluster, waitFor } from '../../e2e/support/kubernetes.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { S3Client } from '../../support/s3-client.ts';

jest.setTimeout(900_000);

const NAMESPACE = 'e2e-interfaces';
const files = new TestCluster(NAMESPACE, 'files');
/** The checksums of all acknowledged files, by path. */
const allFiles = new Map<string, string>();

interface Pod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly nodeName: string };
  readonly status: Readonly<Record<'containerStatuses' | 'initContainerStatuses', readonly Container[]>>;
}

interface Container {
  readonly containerID: string;
  readonly restartCount: number;
  readonly ready: boolean;
}

/** Sends SIGKILL from the node, because `kubectl delete` would let the process stop gracefully. Waits until it runs again. */
async function kill(name: string, kind: keyof Pod['status'] = 'containerStatuses'): Promise<void> {
  const { spec, status } = await files.object<Pod>('pod', name);
  const { containerID, restartCount } = status[kind][0]!;
  const id = containerID.replace('containerd://', '');
  await command('docker', 'exec', spec.nodeName, 'ctr', '--namespace', 'k8s.io', 'tasks', 'kill', '--signal', 'KILL', id);
  await waitFor(`${name} has restarted`, async () => {
    const now = (await files.object<Pod>('pod', name)).status[kind][0]!;
    return (now.restartCount > restartCount && now.ready) || null;
  });
}

async function memberWith(role: MemberStatus['role']): Promise<MemberStatus> {
  const { status } = await files.ready(3);
  return present(
    status?.members?.find((member) => member.role === role),
    `a ${role} in status`,
  );
}

async function writers(): Promise<readonly Pod[]> {
  await files.kubectl('rollout', 'status', 'deployment/writers', '--timeout=5m');
  return (await files.list<Pod>('pods', '--selector=app=writers')).filter(({ metadata }) => !metadata.deletionTimestamp);
}

async function expectFiles({ metadata }: Pod, expected: ReadonlyMap<string, string>): Promise<void> {
  expect(expected.size).toBeGreaterThan(0);
  const output = await files.kubectl('exec', metadata.name, '-c', 'writer', '--', 'sha256sum', ...expected.keys());
  expect(output.trim().split('\n')).toEqual([...expected].map(([name, checksum]) => `${checksum}  ${name}`));
}

/** Every load must make progress before and after each fault. */
async function underLoad(loads: Readonly<Record<string, Load>>, ...faults: readonly (() => Promise<unknown>)[]): Promise<void> {
  const progress = () => Promise.all(Object.values(loads).map((load) => load.acknowledgeMore(12)));
  try {
    await progress();
    for (const fault of faults) {
      await fault();
      await progress();
    }
  } finally {
    await Promise.all(Object.values(loads).map((load) => load.stop()));
    for (const [name, { summary }] of Object.entries(loads)) console.log(`${name}: ${summary}`);
  }
}

/** Both pods write to the same folder, and then each reads the files of the other. */
async function whilePodsWrite(folder: string, ...faults: readonly (() => Promise<unknown>)[]): Promise<void> {
  const pods = await writers();
  expect(new Set(pods.map(({ spec }) => spec.nodeName)).size).toBe(2);
  const [first, second] = pods.map(({ metadata }) => startFiles(NAMESPACE, metadata.name, `/shared/files/${folder}`));
  await underLoad({ 'first pod': first!, 'second pod': second! }, ...faults);
  await expectFiles(pods[1]!, first!.acknowledged);
  await expectFiles(pods[0]!, second!.acknowledged);
  for (const [name, checksum] of [...first!.acknowledged, ...second!.acknowledged]) allFiles.set(name, checksum);
}

beforeAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
  await command('test/suites/juicefs/images.sh');
  await installOperator();
  // The namespace isn't restricted, because the sidecar is privileged.
  await kubectl('create', 'namespace', NAMESPACE);
  await files.kubectl('apply', '--filename', 'examples/files/');
  await files.ready(3, undefined, 300_000);
}, 900_000);

afterAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false');
});

test('files that two pods on different nodes have synced survive the kill of a follower and of the leader', async () => {
  await whilePodsWrite(
    'kills',
    async () => kill((await memberWith('Follower')).name),
    async () => kill((await memberWith('Leader')).name),
  );
});

test('the pods keep writing files while the members restart to enable the etcd API', async () => {
  await whilePodsWrite('update', async () => {
    await files.patch({ interfaces: { etcd: { enabled: true } }, service: { type: 'NodePort' } });
    await files.ready(3, undefined, 400_000);
  });
  expect((await files.get()).status?.endpoints).toEqual({
    s3: `http://files.${NAMESPACE}.svc:9000`,
    etcd: `http://files.${NAMESPACE}.svc:2379`,
  });
});

test('objects, etcd keys and their history survive a leader kill and the replacement of a volume', async () => {
  const { data } = await files.object<{ data: Record<string, string> }>('secret', 'files-binding');
  const { spec } = await files.object<{ spec: { ports: { name: string; nodePort: number }[] } }>('service', 'files');
  const portOf = (wanted: string): number => spec.ports.find(({ name }) => name === wanted)!.nodePort;
  const host = (await files.kubernetes.nodePortHosts())[0]!;
  const keys = { accessKeyId: atob(data['AWS_ACCESS_KEY_ID']!), secretAccessKey: atob(data['AWS_SECRET_ACCESS_KEY']!) };
  const s3 = new S3Client({ s3Port: portOf('s3') }, keys, host);
  // Each connection may reach another member.
  const withEtcd = async <Value>(use: (client: EtcdClient) => Promise<Value>): Promise<Value> => {
    const client = new EtcdClient(portOf('etcd'), undefined, host);
    client.session.setTimeout(20_000, () => client.session.destroy());
    try {
      return await use(await client.logIn('default', atob(data['password']!)));
    } finally {
      client.session.destroy();
    }
  };
  await waitFor('the bucket is created', () => s3.ask('PUT /photos'));
  const objects = startWrites([500, 20_000, 300_000, 500, 20_000, 300_000, 500, 4_500_000], async (name, content) => {
    const { outcome } = await s3.ask(`PUT /photos/${name}`, content);
    if (outcome !== 200) throw new Error(String(outcome));
  });
  const etcd = startWrites([100], async (name, value) => {
    await withEtcd((client) => client.put(name, '', { value }));
  });

  let replaced = '';
  const replaceLeader = async (): Promise<void> => {
    const before = await memberWith('Leader');
    replaced = before.name;
    await files.kubectl('annotate', 'pod', replaced, 'quorate.io/replace=true');
    const isReplaced = async () => {
      const now = (await files.get()).status?.members?.find(({ name }) => name === replaced);
      return (now?.ready === true && now.memberId !== before.memberId && now.volumeUid !== before.volumeUid) || null;
    };
    await waitFor(`${replaced} has a new volume`, isReplaced, 400_000);
    await files.ready(3);
  };
  await underLoad({ objects, etcd }, async () => kill((await memberWith('Leader')).name), replaceLeader);

  await waitFor(
    'the new member has all chunks',
    async () => (await files.nodeStatus(replaced)).objects?.missingChunks === 0 || null,
  );
  for (const [name, checksum] of objects.acknowledged) {
    const { outcome, bytes } = await s3.ask(`GET /photos/${name}`);
    expect([name, outcome, sha256(bytes)]).toEqual([name, 200, checksum]);
  }
  const { kvs, header } = await withEtcd((client) => client.range('item-', 'item.'));
  const stored = kvs.toSorted((left, right) => left.modRevision - right.modRevision);
  const checksums = stored.map(({ key, value }) => [String(key), sha256(value)] as const);
  expect(checksums.filter(([name]) => etcd.acknowledged.has(name))).toEqual([...etcd.acknowledged]);
  const history = await withEtcd(async (client) => {
    const { responses } = client.watch('item-', 'item.', { startRevision: 1 });
    return waitFor('the watch has caught up', () => {
      const events = responses.flatMap((response) => response.events);
      return Promise.resolve(events.length >= stored.length ? events.map(({ kv }) => kv) : null);
    });
  });
  expect(history).toEqual(stored);

  const { s3: observed } = await waitFor('the status has the last revision', async () => {
    const { interfaces } = (await files.get()).status ?? {};
    return interfaces?.etcd?.revision === header?.revision && interfaces?.etcd?.keys === kvs.length ? interfaces : null;
  });
  expect(observed).toMatchObject({ buckets: 2, chunksLackingCopies: 0, chunksLost: 0 });
  expect(observed?.objects).toBeGreaterThan(objects.acknowledged.size);
});

test('a pod reads its files again after its sidecar was killed', async () => {
  const pod = (await writers())[0]!;
  await kill(pod.metadata.name, 'initContainerStatuses');
  await waitFor('the files can be read', () => expectFiles(pod, allFiles).then(() => true));
});

test('the pods can be deleted, and new ones read all files without a cache', async () => {
  await files.kubectl('delete', 'pods', '--selector=app=writers', '--timeout=2m');
  await expectFiles((await writers())[0]!, allFiles);
});
