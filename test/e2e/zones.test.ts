/** Tests a cluster in three zones, with a client in each of them. Workers without a zone become one each. */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { present } from '../../src/base/assert.ts';
import { LABELS } from '../../src/api/storage-cluster.ts';
import type { KubernetesObject, Pod } from '../../src/system/kubernetes/objects.ts';
import { VERSION } from '../support/versions.ts';
import { apply, createNamespace, installOperator, kubectl, TestCluster, waitFor } from './support/kubernetes.ts';

const NAMESPACE = 'e2e-zones';
const ZONE = 'topology.kubernetes.io/zone';
const WORKERS = '--selector=!node-role.kubernetes.io/control-plane';
/** Without a preference, so many connections reach the same member once in 3 billion tries. */
const CONNECTIONS = 20;
const orders = new TestCluster(NAMESPACE, 'orders');

/** Connects to the Service again and again, and prints the member that answers. */
const CLIENT = `
const { connect } = require('node:net');
setInterval(() => {
  let text = '';
  const socket = connect(6379, 'orders', () => socket.write('INFO\\r\\nQUIT\\r\\n'));
  socket.setTimeout(2000, () => socket.destroy()).on('error', () => {}).on('data', (bytes) => (text += bytes));
  socket.on('close', () => console.log(/member_name:(\\S+)/.exec(text)?.[1] ?? 'nobody'));
}, 200);
process.on('SIGTERM', () => process.exit());`;

interface Place {
  readonly member: string;
  readonly node: string;
  readonly zone: string;
}

let places: readonly Place[] = [];
const labelled: string[] = [];
const cordoned: string[] = [];

async function labelZones(): Promise<ReadonlyMap<string, string>> {
  const zones = new Map<string, string>();
  for (const { metadata } of await orders.list<KubernetesObject>('nodes', WORKERS)) {
    const { name, labels = {} } = metadata;
    zones.set(name, labels[ZONE] ?? name);
    if (labels[ZONE] !== undefined) continue;
    labelled.push(name);
    await kubectl('label', 'node', name, `${ZONE}=${name}`);
  }
  return zones;
}

function clientPod({ member, node }: Place, image: string): object {
  const securityContext = {
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    runAsNonRoot: true,
    seccompProfile: { type: 'RuntimeDefault' },
  };
  const containers = [{ name: 'client', image, command: ['node', '--eval', CLIENT], securityContext }];
  const metadata = { name: `beside-${member}`, namespace: NAMESPACE };
  return { apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName: node, containers } };
}

/** Waits until the latest connections of the client in this place have reached exactly these members. */
async function untilReaching({ member }: Place, wanted: readonly Place[]): Promise<void> {
  const names = wanted.map((place) => place.member).sort();
  await waitFor(`the client beside ${member} reaches ${names.join(' and ')}`, async () => {
    const lines = (await orders.kubectl('logs', `beside-${member}`, `--tail=${CONNECTIONS}`)).trim().split('\n');
    expect([lines.length, [...new Set(lines)].sort()]).toEqual([CONNECTIONS, names]);
    return true;
  });
}

beforeAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
  await installOperator();
  await createNamespace(NAMESPACE);
  const zones = await labelZones();
  const labelSelector = { matchLabels: { [LABELS.cluster]: orders.name } };
  const topologySpreadConstraints = [{ topologyKey: ZONE, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', labelSelector }];
  await orders.create({
    version: VERSION,
    auth: { enabled: false },
    replication: { preferredLeaderZone: 'nowhere' },
    storage: { size: '1Gi', retention: { whenDeleted: 'Delete' } },
    podTemplate: { spec: { topologySpreadConstraints, resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
  });
  await orders.ready(3);
  const pods = await orders.list<Pod>('pods');
  places = pods.map(({ metadata, spec }) => {
    const node = present(spec?.nodeName, 'a ready pod has a node');
    return { member: metadata.name, node, zone: present(zones.get(node), 'members run on workers') };
  });
  const image = present(pods[0]?.spec?.containers[0]?.image, 'a member has an image');
  await apply({ apiVersion: 'v1', kind: 'List', items: places.map((place) => clientPod(place, image)) });
});

afterAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false');
  for (const node of cordoned) await kubectl('uncordon', node);
  for (const node of labelled) await kubectl('label', 'node', node, `${ZONE}-`);
});

test('by default, each client reaches only the member in its own zone', async () => {
  expect(new Set(places.map(({ zone }) => zone)).size).toBe(3);
  for (const place of places) await untilReaching(place, [place]);
});

test('the status explains a zone without members, and the leader moves to a zone that has one', async () => {
  await waitFor('the status names the zones', async () => {
    const { status } = await orders.get();
    for (const { zone } of places) expect(status?.leaderZoneWarning).toContain(zone);
    return true;
  });
  const leader = await orders.leader();
  const { member, zone } = present(
    places.find((place) => place.member !== leader),
    'there is a follower',
  );
  await orders.patch({ replication: { preferredLeaderZone: zone } });
  await waitFor(`${member} leads`, async () => {
    const { status } = await orders.get();
    expect([status?.leader, status?.leaderZone?.state, status?.leaderZoneWarning]).toEqual([member, 'Met', undefined]);
    return true;
  });
});

test('once the member in its zone is gone, a client reaches the other zones', async () => {
  const leader = await orders.leader();
  const gone = present(
    places.find(({ member }) => member === leader),
    'a member leads',
  );
  const others = places.filter((place) => place !== gone);
  // Its volume ties the member to this node, so its next pod stays pending.
  cordoned.push(gone.node);
  await kubectl('cordon', gone.node);
  await orders.deletePod(gone.member);
  await untilReaching(gone, others);
  for (const place of others) await untilReaching(place, [place]);
});
