/**
 * The web console in Chromium, with real members and the operator on a development cluster. The tests build on each other. With
 * SCREENSHOTS=FOLDER, they save every page.
 */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { connect } from 'node:tls';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { chromium } from 'playwright-core';
import type { Browser, Locator, Page } from 'playwright-core';
import { Identity } from '../../../src/devcluster/identity.ts';
import { OPERATOR_NAME, OPERATOR_NAMESPACE } from '../../../src/devcluster/session/manifests.ts';
import type { KubernetesObject, Resource } from '../../../src/system/kubernetes/api.ts';
import {
  BACKUPS,
  CLAIMS,
  DEPLOYMENTS,
  PODS,
  SCHEDULED_BACKUPS,
  SECRETS,
  STORAGE_CLUSTERS,
} from '../../../src/system/kubernetes/resources.ts';
import { present } from '../../../src/base/assert.ts';
import { programInPath } from '../../../src/system/program-path.ts';
import { operatedDevcluster } from '../../support/operated-devcluster.ts';
import type { OperatedDevcluster } from '../../support/operated-devcluster.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles, writeTlsFiles } from '../../support/tls.ts';
import { VERSION } from '../../support/versions.ts';

const ORDERS = { namespace: 'shop', name: 'orders' };
const MARKUP = '<img/src=x/onerror=alert(1)><script>alert(2)</script>';
const RBAC = { group: 'rbac.authorization.k8s.io', version: 'v1', namespaced: true };
const ROLES = { ...RBAC, plural: 'roles', kind: 'Role' };
const ROLE_BINDINGS = { ...RBAC, plural: 'rolebindings', kind: 'RoleBinding' };

let world: OperatedDevcluster;
let folder: string;
let browser: Browser;
let page: Page;
let redis: Redis;
let plugin: Awaited<ReturnType<typeof start>>;
let sharedPort: number;
const cleanups: (() => unknown)[] = [];
const pageErrors: string[] = [];

/** Runs the program as an administrator, until its first line of output. */
async function start(...words: string[]): Promise<{ child: ChildProcess; line: string }> {
  const env = { ...process.env, KUBECONFIG: world.devcluster.kubeconfigFile, BROWSER: join(folder, 'browser') };
  const child = spawn(process.execPath, [world.program, ...words], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  cleanups.push(() => child.kill('SIGKILL'));
  const [output] = (await Promise.race([once(child.stdout, 'data'), once(child, 'exit')])) as unknown[];
  return { child, line: String(output).split('\n')[0]! };
}

async function open(link: string): Promise<void> {
  for (const context of browser.contexts()) await context.close();
  page = await (await browser.newContext({ viewport: { width: 1080, height: 578 }, ignoreHTTPSErrors: true })).newPage();
  page.setDefaultTimeout(120_000);
  page.on('pageerror', (error) => pageErrors.push(error.message));
  page.on('console', (message) => message.text().includes('Content Security Policy') && pageErrors.push(message.text()));
  await page.goto(link);
}

async function screenshot(name: string): Promise<void> {
  const target = process.env['SCREENSHOTS'];
  if (target === undefined) return;
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: join(target, `console-${name}-${colorScheme}.png`) });
  }
}

const card = (name: string): Locator => page.getByRole('region', { name, exact: true });
const see = (text: string | RegExp, within: Page | Locator = page) => within.getByText(text).first().waitFor();
const follow = (name: string) => page.getByRole('link', { name, exact: true }).click();
const press = (name: string) => page.getByRole('button', { name }).click();
const create = (resource: Resource<KubernetesObject>, name: string, fields: object) =>
  world.api.create(resource, { metadata: { namespace: 'shop', name }, ...fields });

async function search(pattern: string): Promise<void> {
  await page.getByLabel('Pattern').fill(pattern);
  await press('Search');
}

async function grant(name: string, group: string, resources: string[], resourceNames: string[] = []): Promise<void> {
  await create(ROLES, name, { rules: [{ apiGroups: [group], resources, resourceNames, verbs: ['get', 'list'] }] });
  await create(ROLE_BINDINGS, name, {
    roleRef: { apiGroup: RBAC.group, kind: 'Role', name },
    subjects: [{ kind: 'ServiceAccount', namespace: 'shop', name: 'ada' }],
  });
}

function tokenOfAda(): string {
  const identity = new Identity(join(dirname(world.devcluster.kubeconfigFile), 'keys'), Date.now());
  return identity.tokenOf({ metadata: { namespace: 'shop' }, spec: { serviceAccountName: 'ada' } } as never);
}

beforeAll(async () => {
  world = await operatedDevcluster();
  cleanups.push(world.stop);
  folder = dirname(await world.kubeconfigIn('shop'));
  writeFileSync(join(folder, 'browser'), '#!/bin/sh\necho "$1" >"$0.new" && mv "$0.new" "$0.link"\n', { mode: 0o755 });
  const executablePath = present(process.env['CHROMIUM'] ?? programInPath('chromium', process.env), '`make chromium` has run');
  browser = await chromium.launch({ executablePath, args: ['--disable-gpu', '--disable-quic', '--disable-lcd-text'] });
  cleanups.push(() => browser.close());
  plugin = await start('console', '--port', '0');
});

afterEach(() => expect(pageErrors.splice(0)).toEqual([]));

afterAll(async () => {
  for (const cleanup of cleanups.reverse()) await cleanup();
});

test('the plugin opens a browser with a link that works once, and leaves no key in the address', async () => {
  await eventually('the browser has started', () => existsSync(join(folder, 'browser.link')));
  const link = readFileSync(join(folder, 'browser.link'), 'utf8').trim();
  await open(link);
  await see('No clusters');
  expect(page.url()).not.toContain('key');
  await screenshot('empty');
  const first = page;
  await first.evaluate(`void window.open('${link}')`);
  await eventually('a second tab has opened', () => first.context().pages().length === 2);
  await see('No clusters', first.context().pages()[1]);
  await first.reload();
  await see('No clusters');
  await open(link);
  await see('no longer valid');
});

test('a new cluster, its members and its plan appear without a reload', async () => {
  await open(plugin.line);
  await see('No clusters');
  await create(CLAIMS, 'archive', { spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } } });
  const backup = { storage: { volume: { claimName: 'archive' } } };
  await create(STORAGE_CLUSTERS, 'orders', { spec: { version: VERSION, replicas: 3, backup, tls: { clients: 'Require' } } });
  await follow('orders');
  await see('Ready', page.locator('h1'));
  const { data } = await world.api.get(SECRETS, { namespace: 'shop', name: 'orders-client' });
  const { status } = await world.api.get(PODS, { namespace: 'shop', name: 'orders-shard-0-0' });
  redis = new Redis({
    host: status!.podIP!,
    password: atob(data!['password']!),
    connectionName: 'checkout',
    tls: { rejectUnauthorized: false },
  });
  cleanups.push(() => redis.disconnect());
  const orders = Array.from({ length: 1_200 }, (_, number) => [`order:${number}`, 'x'.repeat(200)]);
  await eventually('the keys are written', () => redis.mset(orders.flat()).then(Boolean, () => false));
  await create(BACKUPS, 'before-upgrade', { spec: { cluster: 'orders' } });
  await card('Members').getByText('1,200').nth(2).waitFor();
  await see('Leader', card('Members'));
  await see('Up to date', card('Plan'));
  await see(/Fullest volume\d+% of [\d.]+[GT]iorders-shard-0-\d/);
  await screenshot('overview');
});

test('the pages of a search contain every matching key once', async () => {
  await follow('Keys');
  await search('nothing*');
  await see('No keys match');
  await search('order:*[0-3]');
  const names: string[] = [];
  for (let number = 1; ; number += 1) {
    await see(`Page ${number},`);
    await see(/^order:\d+$/);
    names.push(...(await page.locator('td.data').allTextContents()));
    if (await page.getByRole('button', { name: 'Next' }).isDisabled()) break;
    await press('Next');
  }
  expect(names.sort()).toEqual((await redis.keys('order:*[0-3]')).sort());
  await screenshot('keys');
});

test('a reload and the back button return to the same search and page', async () => {
  await search('order:1*');
  await press('Next');
  await see('Page 2,');
  const names = () => page.locator('td.data').allTextContents();
  const before = await names();
  await page.reload();
  await see('Page 2,');
  expect([await page.getByLabel('Pattern').inputValue(), await names()]).toEqual(['order:1*', before]);
  await page.getByLabel('Database').fill('3');
  await press('Search');
  await see('No keys match');
  await page.goBack();
  await see('Page 2,');
  expect([await page.getByLabel('Database').inputValue(), await names()]).toEqual(['0', before]);
});

test('on a phone, names with spaces are readable, and their expiry counts down in view', async () => {
  await page.setViewportSize({ width: 390, height: 700 });
  await redis.set('東京 タワー', 'value', 'EX', 8);
  await search('* *');
  await see(/^東京 タワー$/);
  await see('Expired');
  for (const shown of [page.getByText('Expired'), page.locator('.tabs a').last()]) {
    const box = await shown.boundingBox();
    expect(box!.x + box!.width).toBeLessThanOrEqual(390);
  }
  await screenshot('phone');
  await page.setViewportSize({ width: 1080, height: 578 });
});

test('markup in keys and slow commands is shown as text, and passwords are not shown', async () => {
  await redis.config('SET', 'slowlog-log-slower-than', '0');
  await redis.set(MARKUP, 'value', 'EX', 3_600);
  await search('<*');
  await see(MARKUP);
  expect(await page.locator('tbody td').allTextContents()).toEqual([
    MARKUP,
    'string',
    expect.stringMatching(/B$/),
    expect.stringMatching(/m$/),
  ]);
  await follow('Slow commands');
  await see(`${MARKUP} value`);
  expect(await page.locator('main img, main script').count()).toBe(0);
  expect(await page.content()).not.toContain(redis.options.password);
  expect(await page.content()).not.toContain('PTTL');
  await screenshot('slow');
});

test('writes that fail without a quorum appear as a gap', async () => {
  const others = world.devcluster.processes().filter(({ pod }) => /orders-shard-0-[12]$/.test(pod));
  for (const { pid } of others) process.kill(pid, 'SIGSTOP');
  try {
    const metrics = async () => (await fetch(`http://${redis.options.host!}:8080/metrics`)).text();
    await eventually('the member has no leader', async () => (await metrics()).includes('\nquorate_raft_has_leader 0'));
    await expect(redis.incr('visits')).rejects.toThrow(/LOADING|UNKNOWNOUTCOME/);
  } finally {
    for (const { pid } of others) process.kill(pid, 'SIGCONT');
  }
  await eventually('writes work again', () => redis.incr('visits').then(Boolean, () => false));
  await follow('Write gaps');
  await page.locator('.lane .gap.bad').first().waitFor();
  await see('orders-shard-0-0', card('Write gaps').locator('tbody'));
  await screenshot('gaps');
});

test('the backups and schedules of this cluster are listed, and no others', async () => {
  await create(BACKUPS, 'of-another', { spec: { cluster: 'carts' } });
  await create(SCHEDULED_BACKUPS, 'nightly', { spec: { cluster: 'orders', schedule: '0 3 * * *' } });
  await follow('Backups');
  await see(/before-upgrade.*Completed.*1,20\d/, card('Backups'));
  await see(/Recoverable until\d{4}-/);
  await see(/Last backup\d.* ago/);
  await see('0 3 * * *', card('Schedules'));
  expect(await page.content()).not.toContain('of-another');
  await screenshot('backups');
});

test('a cluster with the S3 API and the etcd API has pages that list its objects and keys', async () => {
  expect(await page.getByRole('link', { name: 'S3 API' }).count()).toBe(0);
  const files = { namespace: 'shop', name: 'files' };
  const interfaces = { s3: { enabled: true }, etcd: { enabled: true } };
  await create(STORAGE_CLUSTERS, 'files', { spec: { version: VERSION, replicas: 1, interfaces } });
  await open(`${plugin.line}/clusters/shop/files`);
  await see('Ready', page.locator('h1'));
  const { data } = await world.api.get(SECRETS, { ...files, name: 'files-binding' });
  const host = (await world.api.get(PODS, { ...files, name: 'files-shard-0-0' })).status!.podIP!;
  const s3 = new S3Client(
    { s3Port: 9000 },
    { accessKeyId: 'default', secretAccessKey: atob(data!['AWS_SECRET_ACCESS_KEY']!) },
    host,
  );
  const etcd = await new EtcdClient(2379, undefined, host).logIn('default', atob(data!['password']!));
  cleanups.push(() => etcd.session.destroy());
  const photos = Array.from({ length: 101 }, (_, number) => `2026 + ä/${100 + number}.jpg`);
  await s3.ask('PUT /photos');
  await s3.ask(`PUT /photos/${encodeURIComponent('<b>&.txt')}`, Buffer.alloc(300_000));
  await Promise.all(photos.map((name) => s3.ask(`PUT /photos/${encodeURIComponent(name)}`, 'x')));
  const nodes = photos.map((_, number) => `/nodes/${100 + number}`);
  await Promise.all([...nodes, '/nodes0', MARKUP].map((key) => etcd.put(key, 'secret value')));
  const listed = async (): Promise<string[]> => {
    await see('Page 1,');
    const names = await page.locator('td.data').allTextContents();
    if (await page.getByRole('button', { name: 'Next' }).isDisabled()) return names;
    await press('Next');
    await see('Page 2,');
    return [...names, ...(await page.locator('td.data').allTextContents())];
  };

  await follow('S3 API');
  await page.getByText('Objects102').waitFor({ timeout: 20_000 });
  await press('photos');
  await see('293Ki', card('Objects in photos'));
  expect(await listed()).toEqual(['2026 + ä/', '<b>&.txt']);
  await screenshot('s3');
  await press('2026');
  await see('100.jpg');
  await page.reload();
  await see('100.jpg');
  expect(await listed()).toEqual(photos);

  await follow('etcd API');
  await see('Keys103');
  await see('/nodes/100');
  await screenshot('etcd');
  expect(await listed()).toEqual([...nodes, '/nodes0', MARKUP]);
  await page.getByLabel('Prefix').fill('/nodes/');
  await press('Search');
  expect(await listed()).toEqual(nodes);
  expect(await page.content()).not.toContain('secret value');
});

test("the advisor's charts follow the sliders", async () => {
  await follow('Advisor');
  const line = () => page.locator('polyline').first().getAttribute('points');
  const before = await line();
  await screenshot('advisor');
  await page.getByLabel('Disk sync').press('End');
  await see('Disk sync 50 ms');
  expect(await line()).not.toBe(before);
});

test('the runbook link of every alert resolves, without signing in', async () => {
  const links = [...readFileSync('charts/quorate/files/alerts.yaml', 'utf8').matchAll(/runbook_url: (\S+)/g)];
  expect(links.length).toBeGreaterThan(8);
  await open('about:blank');
  for (const { pathname, hash } of links.map(([, link]) => new URL(link!))) {
    await page.goto(new URL(pathname + hash, plugin.line).href);
    expect(await page.locator('h2:target').count()).toBe(1);
  }
  await screenshot('runbooks');
});

test('the runbooks fit on a phone, and their links lead to the manual', async () => {
  await page.setViewportSize({ width: 390, height: 700 });
  const links = new Set(await page.evaluate<string[]>('[...document.querySelectorAll("main a")].map(({ href }) => href)'));
  expect(await page.locator('main').textContent()).not.toMatch(/\(docs\/\S+\.md/);
  const own = [...links].filter((link) => link.startsWith(new URL(plugin.line).origin));
  expect(own.length).toBeGreaterThan(20);
  for (const link of [page.url(), ...own]) {
    await page.goto(link);
    const found = await page.locator(link.includes('#') ? ':target' : 'h1').count();
    expect([link, found, await page.evaluate('document.documentElement.scrollWidth')]).toEqual([link, 1, 390]);
  }
});

test('the plan shows what the removal of a shard will delete', async () => {
  const later = [
    { type: 'tear-down', does: 'delete StatefulSet orders-shard-1', because: 'it is not needed', disruptive: false },
  ];
  await open(`${plugin.line}/clusters/shop/orders`);
  await page.route('**/api/plan*', async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, json: { ...((await response.json()) as object), later } });
  });
  await see('delete StatefulSet orders-shard-1', card('Plan'));
  await page.unrouteAll({ behavior: 'wait' });
});

test('the plan says what blocks a change, and how to unblock it', async () => {
  await world.api.mergePatch(STORAGE_CLUSTERS, ORDERS, { spec: { paused: true, replicas: 5 } });
  await open(`${plugin.line}/clusters/shop/orders`);
  await see('Blocked by Paused', card('Plan'));
  await see('To unblock', card('Plan'));
  await card('Conditions').scrollIntoViewIfNeeded();
  await screenshot('plan');
});

test('when the server is gone, the last values stay and are marked as stale', async () => {
  await see('orders-shard-0-0', card('Members'));
  plugin.child.kill();
  await see('Stale', page.locator('h1'));
  await see('the console cannot be reached');
  await see('orders-shard-0-0', page.locator('.stale'));
  await page.locator('.top').scrollIntoViewIfNeeded();
  await screenshot('stale');
});

test("the shared console shows what the user's roles allow, although it runs as an administrator", async () => {
  writeTlsFiles(folder, newTlsFiles({}, ['first']));
  sharedPort = (JSON.parse((await start('console-server', '--port', '0', '--tls-folder', folder)).line) as { port: number }).port;
  writeTlsFiles(folder, newTlsFiles({}, ['second']));
  const token = tokenOfAda();
  const statusOf = async (query: string, cluster = 'orders', namespace = 'shop'): Promise<number> => {
    const options = { headers: { authorization: `Bearer ${token}`, 'x-quorate-console': '1' }, params: { namespace, cluster } };
    return (await page.request.get(`https://localhost:${sharedPort}/api/${query}`, options)).status();
  };
  await open(`https://localhost:${sharedPort}/#/clusters/shop/orders`);
  await page.getByLabel('Kubernetes token').fill('guess');
  await press('Sign in');
  await see('rejected your credentials');
  await screenshot('sign-in');
  await page.getByLabel('Kubernetes token').fill(token);
  await press('Sign in');
  await see('system:serviceaccount:shop:ada');
  await see('No permission');
  for (const query of ['clusters', 'cluster', 'members', 'plan', 'slow', 'keys', 'objects', 'etcd', 'backups'])
    expect([query, await statusOf(query)]).toEqual([query, 403]);

  await grant('clusters', 'quorate.io', ['storageclusters']);
  await see('No live numbers', card('Members'));
  await see(/Was \w+/, page.locator('h1'));
  await see('orders-shard-0-0', card('Members'));
  expect(await statusOf('clusters', 'orders', 'default')).toBe(403);
  await follow('Backups');
  await see('No permission', card('Backups'));

  await grant('pods', '', ['pods', 'pods/proxy', 'pods/portforward']);
  await follow('Keys');
  await see('missing permission: get on secrets/orders-client');
  await screenshot('forbidden');
  expect([await statusOf('members'), await statusOf('slow')]).toEqual([200, 403]);

  await grant('password', '', ['secrets'], ['orders-client']);
  await create(STORAGE_CLUSTERS, 'open', { spec: { version: VERSION, paused: true, auth: { enabled: false } } });
  expect([await statusOf('keys'), await statusOf('keys', 'open'), await statusOf('slow', 'open')]).toEqual([200, 403, 403]);
  expect([await statusOf('objects', 'files'), await statusOf('etcd', 'files')]).toEqual([403, 403]);
  await follow('Slow commands');
  await page.locator('td.data').first().waitFor();

  await world.api.delete(ROLE_BINDINGS, { namespace: 'shop', name: 'password' });
  await see('No permission');
  expect(await page.locator('td.data').count()).toBe(0);
  expect(await page.context().storageState()).toEqual({ cookies: [], origins: [] });
  await press('Sign out');
  await see('Kubernetes token');
  expect(await page.evaluate('sessionStorage.length')).toBe(0);
});

test('the shared console asks for a new token once the API server rejects the old one', async () => {
  await page.getByLabel('Kubernetes token').fill(tokenOfAda());
  await press('Sign in');
  await see('system:serviceaccount:shop:ada');
  await page.evaluate(`sessionStorage.setItem('quorate-console', 'expired')`);
  await see('Your session has ended');
  await press('Sign in again');
  await see('Kubernetes token');
});

test('without an operator, a cluster that has lost its quorum is not shown as ready', async () => {
  await world.api.mergePatch(STORAGE_CLUSTERS, ORDERS, { spec: { paused: false, replicas: 3 } });
  await open(`https://localhost:${sharedPort}/#/clusters/shop/orders`);
  await page.getByLabel('Kubernetes token').fill(tokenOfAda());
  await press('Sign in');
  await see(/^Ready$/, page.locator('h1'));
  const operator = { namespace: OPERATOR_NAMESPACE, name: OPERATOR_NAME };
  await world.api.mergePatch(DEPLOYMENTS, operator, { spec: { replicas: 0 } });
  await eventually('the operator has stopped', () => !world.devcluster.processes().some(({ pod }) => pod.includes('quorate-')));
  const lost = world.devcluster.processes().filter(({ pod }) => /orders-shard-0-[12]$/.test(pod));
  for (const { pid } of lost) process.kill(pid, 'SIGSTOP');
  try {
    // This user may not read the Lease of the operator.
    await see('Unknown', page.locator('h1'));
    await open((await start('console', '--port', '0', '--no-open')).line);
    await see(/ordersshopUnknown/);
    await follow('orders');
    await see('no operator is running, and the status is');
    expect(await card('Conditions').locator('.good').count()).toBe(0);
    await follow('Backups');
    await see('ArchiveUnknown');
  } finally {
    for (const { pid } of lost) process.kill(pid, 'SIGCONT');
  }
});

test('the shared console loads a renewed certificate', async () => {
  await eventually('it presents the second certificate', async () => {
    const socket = connect({ host: '127.0.0.1', port: sharedPort, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    const { subjectaltname } = socket.getPeerCertificate();
    socket.destroy();
    return subjectaltname === 'DNS:second';
  });
});
