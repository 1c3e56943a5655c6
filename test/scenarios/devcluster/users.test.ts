/** Users on a devcluster, with node-redis as the application. */
import { expect, test } from '@jest/globals';
import { createClient } from 'redis';
import { createNamespace, waitFor } from '../kubernetes.ts';
import { TestCluster } from '../test-cluster.ts';
import { startedDevcluster } from './kubernetes.ts';
import { VERSION } from '../../support/versions.ts';

const kubernetes = startedDevcluster();
const shop = new TestCluster(kubernetes, 'e2e-users', 'shop');

async function binding(): Promise<Record<string, string>> {
  const { data } = await shop.object<{ data: Record<string, string> }>('secret', 'shop-user-cart');
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]));
}

test('a user is added, gets a new password and is removed, and no pod restarts', async () => {
  await createNamespace(kubernetes, shop.namespace);
  await shop.create({ replicas: 3, version: VERSION, storage: { size: '1Gi' } });
  const { status } = await shop.ready(3);
  expect(status?.binding).toEqual({ name: 'shop-binding' });
  const pods = await shop.uids('pods');
  const [follower] = await shop.expose(status?.members?.find(({ name }) => name !== status.leader)?.name);
  const connect = (values: Record<string, string>) => {
    const url = Object.assign(new URL(values['tls-uri']!), { hostname: follower!.host, port: follower!.port }).href;
    const socket = { tls: true, ca: values['ca.crt']!, servername: values['host']!, reconnectStrategy: false } as const;
    return createClient({ url, socket })
      .on('error', () => undefined)
      .connect();
  };
  const change = async (spec: object): Promise<void> => {
    await shop.patch(spec);
    await shop.ready(3);
  };

  const cart = { name: 'cart', rules: '~cart:* +@all -@dangerous' };
  await change({ users: [cart] });
  const first = await binding();
  const client = await waitFor('the NodePort is open', () => connect(first));
  await expect(client.get('other')).rejects.toThrow('NOPERM');
  await expect(client.eval("redis.call('set', 'cart:1', 'a') redis.call('set', 'other', 'b')")).rejects.toThrow("can't access");
  expect([await client.get('cart:1'), await client.dbSize()]).toEqual(['a', 1]);

  const metadata = { name: 'mine', namespace: shop.namespace };
  await kubernetes.apply({ apiVersion: 'v1', kind: 'Secret', metadata, stringData: { password: 'p@ss wörd/#\n' } });
  await change({ users: [{ ...cart, passwordSecretRef: { name: 'mine' } }] });
  const second = await binding();
  expect(second['password']).toBe('p@ss wörd/#');
  for (const values of [first, second]) (await connect(values)).destroy();
  await change({ auth: { previousPasswordSeconds: 0 } });
  await expect(connect(first)).rejects.toThrow('WRONGPASS');

  expect(await client.aclWhoAmI()).toBe('cart');
  const blocked = client.blPop('cart:jobs', 0).catch(() => 'closed');
  await change({ users: [] });
  expect(await blocked).toBe('closed');
  await expect(connect(second)).rejects.toThrow('WRONGPASS');
  const secrets = (await shop.list('secrets')).map((secret) => secret.metadata.name);
  expect(secrets.filter((name) => /cart|mine/.test(name))).toEqual(['mine']);
  expect(await shop.uids('pods')).toEqual(pods);
});
