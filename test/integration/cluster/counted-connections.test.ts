/** Rule S17: what the clients of the other ports keep counts in the member's budget. */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { EtcdClient } from '../../support/etcd-client.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';

const KIB = 1024;
let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.create({ program: buildProgram(), members: 1, interfaces: ['etcd'], sentinelMasterNames: 'main' });
});
afterAll(() => cluster.stop());

async function countedKib(): Promise<number> {
  return Math.floor(((await cluster.status(cluster.members[0]!))?.memory?.connections ?? NaN) / KIB);
}

const untilNothingCounts = () => eventually('nothing is counted', async () => (await countedKib()) === 0);

test('S17: etcd watches count until their connection closes', async () => {
  const etcd = await new EtcdClient(cluster.members[0]!.etcdPort).logIn('default', PASSWORD);
  const beforeKib = await countedKib();
  const calls = Array.from({ length: 20 }, () => etcd.watch('key'));
  await eventually('all are created', () => calls.every(({ responses }) => responses[0]?.created));
  expect((await countedKib()) - beforeKib).toBe(20 * 9);
  etcd.session.destroy();
  await untilNothingCounts();
});

test('S17: Sentinel connections count until they close', async () => {
  const address = { host: '127.0.0.1', port: cluster.members[0]!.sentinelPort, password: PASSWORD };
  const clients = await Promise.all(Array.from({ length: 20 }, () => RespClient.connect(address)));
  expect(await countedKib()).toBe(20 * 10);
  for (const client of clients) client.close();
  await untilNothingCounts();
});
