/** Clients of the etcd API that log in with a certificate, as a Kubernetes API server does. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { issueAuthority, issueCertificate } from '../../../src/system/tls/issue.ts';
import type { KeyPair } from '../../../src/system/tls/issue.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';

const [ofMembers, ofClients, other] = [issueAuthority(Date.now()), issueAuthority(Date.now()), issueAuthority(Date.now())];
const tls = newTlsFiles({ clients: 'Require', http: 'AcceptBoth' }, ['127.0.0.1'], ofMembers);
const clients: EtcdClient[] = [];
let cluster: LocalCluster;

function certificate(name: string, authority: KeyPair = ofClients, lifetimeMs = 3_600_000): ConnectionOptions {
  const { certificate: cert, key } = issueCertificate(authority, ['client'], Date.now(), lifetimeMs, name);
  return { cert, key };
}

function clientWith(options: ConnectionOptions): EtcdClient {
  clients.push(new EtcdClient(cluster.members[0]!.etcdPort, tls['ca.crt'], '127.0.0.1', options));
  return clients.at(-1)!;
}

const problem = async (): Promise<string | null | undefined> => (await cluster.status(cluster.members[0]!))?.tls?.problem;

beforeAll(async () => {
  const users = 'user app on >secret ~/app/* +get +set\nuser retired off >secret ~* +get';
  cluster = await LocalCluster.create({ program: buildProgram(), members: 1, interfaces: ['etcd'], tls, users, clientCa: '' });
});

afterAll(async () => {
  for (const { session } of clients) session.destroy();
  await cluster.stop();
});

test('until its client CA is valid, a member reports that and accepts no certificate', async () => {
  expect(await problem()).toContain('cannot use the client CA');
  await expect(clientWith(certificate('default', ofMembers)).range('a')).rejects.toThrow('client certificate rejected');
  writeFileSync(cluster.clientCaFile, ofClients.certificate);
  await eventually('the CA is loaded', async () => (await problem()) === null);
});

test('the common name selects the user, and a token takes precedence', async () => {
  const client = clientWith(certificate('app'));
  await client.put('/app/a', '1');
  await expect(client.put('/other', '1')).rejects.toThrow('permission denied');
  await (await client.logIn('default', PASSWORD)).put('/other', '1');
  expect((await (await clientWith({}).logIn('app', 'secret')).range('/app/a')).count).toBe(1);
});

test.each([
  ['no certificate', {}, 'user name is empty'],
  ["a certificate from the members' CA", certificate('default', ofMembers), 'client certificate rejected'],
  ['an expired certificate', certificate('app', ofClients, -1000), 'CERT_HAS_EXPIRED'],
  ['the name of an unknown user', certificate('nobody'), 'there is no user "nobody"'],
  ['the name of a disabled user', certificate('retired'), 'there is no user "retired"'],
])('a client with %s is rejected, even if it resumes its TLS session', async (_title, options, error) => {
  const first = clientWith(options);
  const ticket = once(first.session.socket, 'session');
  await expect(first.range('/app/a')).rejects.toThrow(error);
  const [session] = (await ticket) as [Buffer];
  await expect(clientWith({ ...options, session }).range('/app/a')).rejects.toThrow(error);
});

test('adding a CA keeps connections open, and removing one locks out its clients', async () => {
  const old = clientWith(certificate('app'));
  const ticket = once(old.session.socket, 'session');
  const watch = old.watch('/app/a');
  const [session] = (await ticket) as [Buffer];
  writeFileSync(cluster.clientCaFile, ofClients.certificate + other.certificate);
  await eventually('the new CA is accepted', async () =>
    clientWith(certificate('app', other))
      .range('/app/a')
      .then(
        () => true,
        () => false,
      ),
  );
  expect((await old.range('/app/a')).count).toBe(1);
  writeFileSync(cluster.clientCaFile, other.certificate);
  expect(await watch.ended).toBe('the connection was lost');
  await expect(clientWith({ ...certificate('app'), session }).range('/app/a')).rejects.toThrow('client certificate rejected');
});
