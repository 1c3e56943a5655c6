/** Real etcd restores what `etcdctl snapshot save` got from a member, and must then answer like that member. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import * as api from '../../../src/interfaces/etcd/messages/messages.ts';
import { SNAPSHOTS_MAX } from '../../../src/interfaces/etcd/server/limits.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { programOf } from '../../support/newer-servers.ts';
import { freePorts } from '../../support/ports.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';

const stops: (() => unknown)[] = [];
let cluster: LocalCluster;
let ours: EtcdClient;

const etcdctl = (...words: string[]) => promisify(execFile)(programOf('etcd', 'etcdctl'), words);
const compact = (client: EtcdClient, revision: number) =>
  client.call('KV/Compact', [api.CompactionRequest, api.EmptyResponse], { revision, physical: true });
const remove = (client: EtcdClient, key: string, end = '') =>
  client.call('KV/DeleteRange', [api.DeleteRangeRequest, api.DeleteRangeResponse], {
    key: Buffer.from(key),
    rangeEnd: Buffer.from(end),
  });

function connect(port: number): EtcdClient {
  const client = new EtcdClient(port);
  stops.push(() => client.session.destroy());
  return client;
}

async function restoredEtcd(name: string): Promise<EtcdClient> {
  const [file, folder] = [join(cluster.folder, `${name}.db`), join(cluster.folder, name)];
  await etcdctl(
    '--endpoints',
    `127.0.0.1:${cluster.members[0]!.etcdPort}`,
    '--user',
    `default:${PASSWORD}`,
    'snapshot',
    'save',
    file,
  );
  // This checks the structure of every page, and the restore checks the hash.
  await etcdctl('snapshot', 'status', file);
  const [port = 0, peerPort] = await freePorts(2);
  const [url, peerUrl] = [`http://127.0.0.1:${port}`, `http://127.0.0.1:${peerPort}`];
  const member = ['--data-dir', folder, '--initial-cluster', `default=${peerUrl}`, '--initial-advertise-peer-urls', peerUrl];
  await etcdctl('snapshot', 'restore', file, ...member);
  const urls = ['--listen-client-urls', url, '--advertise-client-urls', url, '--listen-peer-urls', peerUrl];
  const etcd = spawn(programOf('etcd', 'etcd'), [...member, ...urls], { stdio: 'ignore' });
  const exited = once(etcd, 'exit');
  stops.push(() => etcd.kill('SIGKILL') && exited);
  await eventually('etcd is ready', () =>
    fetch(`${url}/health`).then(
      ({ ok }) => ok,
      () => false,
    ),
  );
  return connect(port);
}

/** As text, because comparing thousands of buffers is slow. */
async function keysAt(client: EtcdClient, revision: number): Promise<string> {
  const { header, kvs } = await client.range('\0', '\0', { revision });
  return [header?.revision, ...kvs.map(describe)].join('\n');
}

function describe(kv: api.KeyValue | null): string {
  return kv ? [kv.key.toString('hex'), kv.createRevision, kv.modRevision, kv.version, kv.lease, kv.value].join() : 'none';
}

async function historyFrom(client: EtcdClient, startRevision: number, last: number): Promise<string[]> {
  const { responses } = client.watch('\0', '\0', { startRevision, prevKv: true });
  await eventually('the watch has caught up', () => responses.at(-1)?.events.at(-1)?.kv?.modRevision === last);
  return responses.flatMap(({ events }) => events.map(({ type, kv, prevKv }) => `${type} ${describe(kv)} ${describe(prevKv)}`));
}

beforeAll(async () => {
  const users = 'user app on >secret ~* +@all';
  cluster = await LocalCluster.create({ program: buildProgram(), members: 1, interfaces: ['etcd'], users });
  ours = await connect(cluster.members[0]!.etcdPort).logIn('default', PASSWORD);
});

afterAll(async () => {
  for (const stop of stops.toReversed()) await stop();
  await cluster.stop();
});

test('the snapshot of an empty store can be restored', async () => {
  expect(await keysAt(await restoredEtcd('empty'), 0)).toBe(await keysAt(ours, 0));
});

test('etcd serves the same keys, revisions, history and leases, and can change and compact them', async () => {
  await ours.call('Lease/LeaseGrant', [api.LeaseGrantRequest, api.LeaseResponse], { id: 7n, ttl: 3600 });
  // With a page for each key, the tree has two levels of branches.
  for (let batch = 0; batch < 3; batch += 1) {
    const puts = Array.from({ length: 100 }, (_, at) => ({
      key: Buffer.from(`k${at}-${batch}`),
      value: Buffer.alloc(2100, 'v'),
    }));
    await ours.call('KV/Txn', [api.TxnRequest, api.TxnResponse], { success: puts.map((requestPut) => ({ requestPut })) });
  }
  for (const key of ['z\0ero', 'twice', 'twice', 'gone']) await ours.put(key, 'old');
  await ours.put('leased', 'x'.repeat(300_000), { lease: 7n });
  await remove(ours, 'gone');
  const compacted = (await ours.put('k1-1', 'at the compaction')).header!.revision;
  await remove(ours, 'k2', 'k3');
  for (const key of ['z\0ero', 'twice', 'gone', 'k2-0']) await ours.put(key, 'new');
  const last = (await remove(ours, 'twice')).header!.revision;
  await compact(ours, compacted);

  const etcd = await restoredEtcd('full');
  for (let revision = compacted; revision <= last; revision += 1)
    expect(await keysAt(etcd, revision)).toBe(await keysAt(ours, revision));
  await expect(keysAt(etcd, compacted - 1)).rejects.toThrow('compacted');
  expect(await historyFrom(etcd, compacted, last)).toEqual(await historyFrom(ours, compacted, last));
  const lease = await etcd.call('Lease/LeaseTimeToLive', [api.LeaseTimeToLiveRequest, api.LeaseTimeToLiveResponse], {
    id: 7n,
    keys: true,
  });
  expect([lease.grantedTtl, lease.keys.join()]).toEqual([3600, 'leased']);
  for (const client of [etcd, ours]) {
    await remove(client, 'k', 'l');
    await compact(client, (await client.put('z\0ero', 'third')).header!.revision);
  }
  expect(await keysAt(etcd, 0)).toBe(await keysAt(ours, 0));
});

test('a snapshot lacks the writes after its start, and only a few run at once', async () => {
  for (const key of ['a', 'b', 'c']) await ours.put(key, 'x'.repeat(1_000_000));
  await ours.put('last', 'before the start');
  const reader = await connect(cluster.members[0]!.etcdPort).logIn('default', PASSWORD);
  const calls = Array.from({ length: SNAPSHOTS_MAX }, () =>
    reader.open('Maintenance/Snapshot', api.Empty, api.SnapshotResponse).send({}),
  );
  await Promise.all(calls.map(({ stream }) => once(stream.pause().end(), 'response')));
  await expect(ours.call('Maintenance/Snapshot', [api.Empty, api.SnapshotResponse], {})).rejects.toThrow('already sending');
  await ours.put('last', 'after the start');
  for (const { stream } of calls) stream.resume();
  for (const { ended, responses } of calls) {
    expect(await ended).toBe('');
    const file = Buffer.concat(responses.map(({ blob }) => blob));
    expect([file.includes('before the start'), file.includes('after the start')]).toEqual([true, false]);
  }
});

test('other users cannot take a snapshot', async () => {
  const app = await connect(cluster.members[0]!.etcdPort).logIn('app', 'secret');
  await expect(app.call('Maintenance/Snapshot', [api.Empty, api.SnapshotResponse], {})).rejects.toThrow('permission denied');
});
