/** Tests `kubectl quorate` as users run it: kubectl starts it from the PATH, against a real API server that denies it some permissions. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { present } from '../../src/base/assert.ts';
import { buildProgram } from '../support/program.ts';
import { describeOutcome, RespClient } from '../support/resp-client.ts';
import { apply, createNamespace, installOperator, kubectl, TestCluster } from './support/kubernetes.ts';
import { VERSION } from '../support/versions.ts';

const NAMESPACE = 'e2e-plugin';
const orders = new TestCluster(NAMESPACE, 'orders');
const folder = mkdtempSync(join(tmpdir(), 'quorate-plugin-'));
const env = { ...process.env, PATH: `${folder}${delimiter}${process.env['PATH'] ?? ''}` };
const spec = {
  replicas: 3,
  version: VERSION,
  storage: { size: '1Gi', retention: { whenDeleted: 'Delete' } },
  podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
};

interface Ran {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

function start(words: readonly string[]) {
  return spawn('kubectl', ['quorate', ...words], { env, stdio: ['ignore', 'pipe', 'pipe'] });
}

async function plugin(verb: string, ...words: readonly string[]): Promise<Ran> {
  const child = start([verb, '--namespace', NAMESPACE, ...words]);
  let [out, err] = ['', ''];
  child.stdout.on('data', (chunk: Buffer) => (out += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (err += chunk.toString()));
  const [code] = (await once(child, 'close')) as [number | null];
  return { code: code ?? -1, out, err };
}

async function podUids(): Promise<readonly string[]> {
  const selector = '--selector=quorate.io/cluster=orders';
  return (await orders.kubectl('get', 'pods', selector, '--output=jsonpath={.items[*].metadata.uid}')).split(' ').sort();
}

beforeAll(async () => {
  symlinkSync(buildProgram(), join(folder, 'kubectl-quorate'));
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
  await installOperator();
  await createNamespace(NAMESPACE);
  await orders.create(spec);
  await orders.ready(3);
});

afterAll(async () => {
  await kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=false');
  rmSync(folder, { recursive: true });
});

describe('connect', () => {
  test('runs a command through the port-forward with the password from the Secret, and returns large values', async () => {
    expect(await plugin('connect', 'orders', 'SET', 'greeting', 'hello world')).toEqual({ code: 0, out: 'OK\n', err: '' });
    expect(await plugin('connect', 'orders', 'GET', 'greeting')).toMatchObject({ code: 0, out: 'hello world\n' });
    const value = 'z'.repeat(100_000);
    expect(await plugin('connect', 'orders', 'SET', 'large', value)).toMatchObject({ code: 0, out: 'OK\n' });
    expect((await plugin('connect', 'orders', 'GET', 'large')).out).toBe(`${value}\n`);
    expect((await plugin('connect', '--member', 'orders-shard-0-2', 'orders', 'PING')).out).toBe('PONG\n');
  });

  test('--listen serves several clients at once, and stops on a signal', async () => {
    const child = start(['connect', '--namespace', NAMESPACE, '--listen', '0', 'orders']);
    try {
      const [line] = (await once(child.stdout, 'data')) as [Buffer];
      const port = Number(present(/^forwarding 127\.0\.0\.1:(\d+) to orders/.exec(line.toString())?.[1], 'a port'));
      const password = await orders.password();
      const clients = await Promise.all([1, 2].map(() => RespClient.connect({ host: '127.0.0.1', port, password })));
      const answers = await Promise.all(clients.map(async (client) => describeOutcome(await client.call('GET', 'greeting'))));
      expect(answers).toEqual(['"hello world"', '"hello world"']);
      for (const client of clients) client.close();
    } finally {
      const ended = once(child, 'close');
      child.kill('SIGINT');
      await ended;
    }
  });

  test('without permission to forward ports, the error names the missing permission', async () => {
    const name = 'looker';
    const metadata = { name, namespace: NAMESPACE };
    const rules = [
      { apiGroups: ['quorate.io'], resources: ['storageclusters'], verbs: ['get'] },
      { apiGroups: [''], resources: ['pods'], verbs: ['list'] },
    ];
    const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name };
    const group = 'rbac.authorization.k8s.io/v1';
    await apply({ apiVersion: 'v1', kind: 'ServiceAccount', metadata });
    await apply({ apiVersion: group, kind: 'Role', metadata, rules });
    await apply({
      apiVersion: group,
      kind: 'RoleBinding',
      metadata,
      roleRef,
      subjects: [{ kind: 'ServiceAccount', ...metadata }],
    });
    const config = JSON.parse(await kubectl('config', 'view', '--raw', '--minify', '--output=json')) as { users: object[] };
    const token = (await orders.kubectl('create', 'token', name)).trim();
    const path = join(folder, 'looker.json');
    writeFileSync(path, JSON.stringify({ ...config, users: config.users.map((user) => ({ ...user, user: { token } })) }));
    const ran = await plugin('connect', '--kubeconfig', path, '-a', await orders.password(), 'orders', 'PING');
    expect(ran.err).toBe(`error: missing permission: \`get\` on \`pods/portforward\` in namespace ${NAMESPACE}\n`);
    expect(ran.code).not.toBe(0);
  });
});

describe('logs and status', () => {
  test('logs prints the lines of all members, sorted by time; --raw prints them as JSON', async () => {
    const { code, out } = await plugin('logs', 'orders');
    expect(code).toBe(0);
    const lines = out.trim().split('\n');
    expect(new Set(lines.map((line) => line.split(' ')[0]))).toEqual(
      new Set(['orders-shard-0-0', 'orders-shard-0-1', 'orders-shard-0-2']),
    );
    const times = lines.map((line) => line.split(/ +/)[1] ?? '');
    expect(times).toEqual([...times].sort());
    const raw = (await plugin('logs', '--raw', 'orders-shard-0-0')).out.trim().split('\n');
    expect(raw.map((line) => typeof (JSON.parse(line) as { msg?: unknown }).msg)).toEqual(raw.map(() => 'string'));
  });

  test('events prints the events of the resource and its children', async () => {
    const { code, out } = await plugin('events', 'orders');
    expect(code).toBe(0);
    expect(out).toMatch(/Bootstrapping +StorageCluster\/orders/);
    expect(out).toMatch(/SuccessfulCreate +StatefulSet\/orders-shard-0/);
    expect(out).toMatch(/Scheduled +Pod\/orders-shard-0-0/);
  });

  test('status and members show the leader that the resource names', async () => {
    const leader = await orders.leader();
    expect((await plugin('status', 'orders')).out).toContain(leader);
    const { out } = await plugin('members', 'orders', '-o', 'json');
    const members = JSON.parse(out) as readonly { name: string; role: string }[];
    expect(members.find(({ role }) => role === 'Leader')?.name).toBe(leader);
  });
});

describe('restart', () => {
  test('--wait returns once every member has restarted; no write is lost, and no member restarts twice', async () => {
    const before = await podUids();
    expect(await plugin('restart', '--wait', '--timeout', '240', 'orders')).toMatchObject({ code: 0 });
    const after = await podUids();
    expect(after).toHaveLength(3);
    expect(after.filter((uid) => before.includes(uid))).toEqual([]);
    expect((await plugin('connect', 'orders', 'GET', 'greeting')).out).toBe('hello world\n');
    await orders.ready(3);
    expect(await podUids()).toEqual(after);
  });
});
