/** The operator changes certificates and modes, while members load their Secret at different times (S24). */
import { expect, test } from '@jest/globals';
import type { StorageClusterSpecInput } from '../../../src/api/storage-cluster.ts';
import { KubernetesApiError } from '../../../src/system/kubernetes/errors.ts';
import { failureOf } from '../../../src/operator/execute/step-failure.ts';
import { CERTIFICATES, SECRETS } from '../../../src/system/kubernetes/resources.ts';
import { settingsIn, TLS_CHECK_INTERVAL_MS } from '../../../src/operator/observe/tls.ts';
import { assert } from '../../../src/base/assert.ts';
import { isIssuedBy, isValidFor } from '../../../src/system/tls/files.ts';
import type { TlsFiles, TlsSettings } from '../../../src/system/tls/files.ts';
import { issueAuthority, issueCertificate } from '../../../src/system/tls/issue.ts';
import { NAMESPACE } from '../../support/model-objects.ts';
import { OperatorWorld } from '../../support/operator-world.ts';
import { newTlsFiles, secretData } from '../../support/tls.ts';

const DAY_MS = 86_400_000;
const MEMBERS = ['*.orders-members.shop.svc'];

class TlsWorld extends OperatorWorld {
  readonly loaded: TlsSettings[] = [];

  static async ready(tls: StorageClusterSpecInput['tls'] = {}): Promise<TlsWorld> {
    const world = new TlsWorld();
    world.installCertManager();
    world.create({ version: '0.1.0', tls: { caOverlapSeconds: 0, ...tls } });
    await world.untilReady(3);
    for (const ordinal of [0, 1, 2]) world.load(ordinal);
    return world;
  }

  /** Only its resource: the tests write the Secrets that it would issue. */
  installCertManager(): void {
    const { group, version, plural, kind } = CERTIFICATES;
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const spec = {
      group,
      scope: 'Namespaced',
      names: { plural, kind },
      versions: [{ name: version, served: true, storage: true, schema }],
    };
    this.model.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      metadata: { name: `${plural}.${group}` },
      spec,
    });
  }

  get deployed(): TlsSettings {
    const settings = settingsIn(this.objects.find(SECRETS, 'orders-members-tls'));
    assert(settings.ok, 'the members have valid files');
    return settings.value;
  }

  get gates(): readonly string[] {
    return (this.status.blockedBy ?? []).map(({ gate }) => gate);
  }

  putSecret(name: string, files: Partial<TlsFiles>): void {
    this.objects.put(SECRETS, { metadata: { name, namespace: NAMESPACE }, ...{ data: secretData(files) } });
  }

  load(ordinal: number): void {
    const { revision, modes, validFromMs, expiresAtMs } = (this.loaded[ordinal] = this.deployed);
    this.node(ordinal).tls = { revision, modes, validFromMs, expiresAtMs, problem: null, plainTextClients: 0 };
  }

  /** Lets these members load their Secret in turn. All the time, every member must be able to connect to every other one. */
  async settle(loading = [0, 1, 2]): Promise<void> {
    this.passTime(TLS_CHECK_INTERVAL_MS);
    for (const ordinal of Array.from({ length: 5 }, () => loading).flat()) {
      await this.writesOf(2);
      this.load(ordinal);
      for (const from of this.loaded)
        for (const to of this.loaded) {
          expect(isIssuedBy(from.chain, to.authorities)).toBe(true);
          expect([from.modes.members, to.modes.members]).not.toEqual(['Disabled', 'Require']);
        }
    }
    expect(this.disruptions).toEqual([]);
  }
}

test('a new cluster requires TLS between members, and applications get the authority but no key', async () => {
  const world = await TlsWorld.ready();
  expect(world.status.tls).toMatchObject({ members: 'Require', http: 'Require', clients: 'AcceptBoth', source: 'Operator' });
  expect(world.objects.find(SECRETS, 'orders-ca')?.data).toEqual(secretData({ 'ca.crt': world.deployed.files['ca.crt'] }));
  const hosts = ['orders', 'orders-leader.shop.svc.cluster.local', 'orders-shard-0-6.orders-members.shop.svc', 'orders.other'];
  expect(hosts.filter((host) => !isValidFor(world.deployed.certificate, host))).toEqual(['orders.other']);
});

test('external addresses are added to the certificate, once', async () => {
  const world = await TlsWorld.ready();
  const externalAddresses = ['orders.example.org', '203.0.113.7', '2001:db8::7'];
  world.change({ service: { externalAddresses } });
  await world.settle();
  expect(externalAddresses.filter((host) => !isValidFor(world.deployed.certificate, host))).toEqual([]);
  expect(await world.writesOf(3)).toEqual([]);
});

test.each([
  ['the certificate', 250],
  ['the authority', 2500],
])('%s is renewed before it expires, and clients need no new authority', async (_, days) => {
  const world = await TlsWorld.ready();
  const before = world.deployed;
  world.passTime(days * DAY_MS);
  await world.settle();
  const { expiresAtMs, chain, authorities } = world.deployed;
  expect(expiresAtMs).toBeGreaterThanOrEqual(before.expiresAtMs + days * DAY_MS);
  expect(isIssuedBy(chain, before.authorities)).toBe(true);
  expect(authorities.map(({ validTo }) => Date.parse(validTo) > expiresAtMs + 2000 * DAY_MS)).toEqual([true]);
});

test.each([1, 3, 5, 7, 9])('a deleted authority is replaced safely, even if the operator dies after write %i', async (write) => {
  const world = await TlsWorld.ready();
  const before = world.deployed;
  world.objects.remove(SECRETS, 'orders-ca-key');
  world.crash = { write, when: 'after' };
  await world.settle();
  expect([world.crashes, isIssuedBy(before.chain, world.deployed.authorities), world.gates]).toEqual([1, false, []]);
});

test('a new authority is not used while a running member may not trust it', async () => {
  const world = await TlsWorld.ready();
  const before = world.deployed.files['tls.crt'];
  world.objects.remove(SECRETS, 'orders-ca-key');
  await world.settle([0, 1]);
  expect(world.deployed.files['tls.crt']).toBe(before);
  expect(world.status.blockedBy).toMatchObject([{ gate: 'TlsRollout', message: expect.stringContaining('orders-shard-0-2') }]);
});

test('applications get time to load a new authority', async () => {
  const world = await TlsWorld.ready({ caOverlapSeconds: 3600 });
  const own = newTlsFiles({}, MEMBERS);
  world.putSecret('own', own);
  world.change({ tls: { secretName: 'own' } });
  await world.settle();
  expect([world.status.tls?.source, world.deployed.authorities.length, world.gates]).toEqual(['Operator', 2, ['TlsRollout']]);
  world.passTime(3_600_000);
  await world.settle();
  expect([world.status.tls?.source, world.deployed.files['ca.crt'], world.gates]).toEqual(['Secret', own['ca.crt'], []]);
});

test.each([
  ['Disabled', 'Require'],
  ['Require', 'Disabled'],
] as const)('members go from %s to %s, and status says so only when all have', async (from, to) => {
  const world = await TlsWorld.ready({ members: from });
  world.change({ tls: { members: to } });
  await world.settle([0, 1]);
  expect([world.status.tls?.members, world.condition('Ready')]).toEqual([from, 'False Updating']);
  await world.settle();
  expect([world.status.tls?.members, world.status.phase]).toEqual([to, 'Ready']);
});

const authority = issueAuthority(Date.now() - 9 * DAY_MS);
const expired = issueCertificate(authority, MEMBERS, Date.now() - 3 * DAY_MS, DAY_MS);
test.each([
  ['ca.crt', { 'ca.crt': '' }],
  ['ca.crt', { 'ca.crt': newTlsFiles()['ca.crt'] }],
  ['tls.key', { 'tls.key': newTlsFiles()['tls.key'] }],
  ['*.orders-members.shop.svc', newTlsFiles({}, ['orders.shop.svc'])],
  ['expired', { 'tls.crt': expired.certificate, 'tls.key': expired.key }],
])('an unusable certificate never reaches the members, and status names the cause: %s', async (cause, damage) => {
  const world = await TlsWorld.ready();
  const { revision } = world.deployed;
  world.putSecret('own', { ...newTlsFiles({}, MEMBERS, authority), ...damage });
  world.change({ tls: { secretName: 'own' } });
  await world.writesOf(3);
  expect([world.deployed.revision, world.condition('Degraded')]).toEqual([revision, 'True CertificateInvalid']);
  expect(world.status.blockedBy).toMatchObject([{ gate: 'Certificate', message: expect.stringContaining(cause) }]);
});

test('with an issuer, the operator requests a certificate, waits for it, and withdraws the request later', async () => {
  const world = await TlsWorld.ready();
  world.change({ tls: { issuerRef: { name: 'company' } } });
  await world.writesOf(2);
  expect(world.gates).toEqual(['TlsRollout']);
  expect(world.objects.find(CERTIFICATES, 'orders-issued')).toMatchObject({
    spec: { secretName: 'orders-issued', issuerRef: { name: 'company' }, dnsNames: expect.arrayContaining(MEMBERS) },
  });
  world.putSecret('orders-issued', newTlsFiles({}, MEMBERS));
  await world.settle();
  expect(world.status.tls?.source).toBe('Issuer');
  world.change({ tls: { issuerRef: null } });
  await world.settle();
  expect([world.status.tls?.source, world.objects.all(CERTIFICATES)]).toEqual(['Operator', []]);
});

test('without cert-manager, the failure says so instead of quoting the API server', () => {
  const step = { type: 'apply-child', kind: 'Certificate', name: 'orders-issued', because: 'it is missing' } as const;
  const error = new KubernetesApiError({ kind: 'not-found', status: 404, reason: '', message: '404 page not found' });
  expect(failureOf(step, error, 'shop').message).toBe('failed to apply Certificate orders-issued: cert-manager is not installed');
});

test("somebody else's Secret with the name of ours is never overwritten", async () => {
  const world = new TlsWorld();
  world.putSecret('orders-ca', { 'ca.crt': 'theirs' });
  world.create({ version: '0.1.0' });
  await world.writesOf(3);
  expect(world.gates).toContain('NameTaken');
  expect(world.objects.find(SECRETS, 'orders-ca')?.data).toEqual(secretData({ 'ca.crt': 'theirs' }));
});
