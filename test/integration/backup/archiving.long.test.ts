/** Archives real members step by step, through failovers, gaps and damage, and restores the result. */
import { execFileSync } from 'node:child_process';
import { afterEach, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { Archive } from '../../../src/backup/archive/archive.ts';
import { Archiver, FAILING_AFTER_MS } from '../../../src/backup/archive/archiver.ts';
import { restore } from '../../../src/backup/archive/restore.ts';
import type { RestoreTarget } from '../../../src/backup/archive/choose-backup.ts';
import type { ObjectStore } from '../../../src/backup/archive/store.ts';
import { parseClusterId } from '../../../src/base/ids.ts';
import { PROTOCOL_NAMES } from '../../../src/base/protocol-name.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { waitFor } from '../../scenarios/kubernetes.ts';
import { archiverOf, seedMember, storeOf } from '../../support/local-archiver.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import type { LocalClusterOptions } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
const clusters: LocalCluster[] = [];
afterEach(() => Promise.all(clusters.splice(0).map((cluster) => cluster.stop())));

async function started(options: Partial<LocalClusterOptions> = {}): Promise<LocalCluster> {
  clusters.push(await LocalCluster.create({ program, members: 1, ...options }));
  return clusters.at(-1)!;
}

const restored = (cluster: LocalCluster, target: RestoreTarget = {}) => restore(new Archive(storeOf(cluster)), target);

async function keysAt(cluster: LocalCluster, target?: RestoreTarget): Promise<readonly string[]> {
  return [...(await restored(cluster, target)).state.contents()].map(({ key }) => key.toString()).sort();
}

async function call(cluster: LocalCluster, command: string, ...words: readonly string[]): Promise<unknown> {
  const client = new Redis({
    host: '127.0.0.1',
    port: (await cluster.leader()).clientPort,
    password: PASSWORD,
    retryStrategy: () => null,
  });
  return client
    .on('error', () => undefined)
    .call(command, ...words)
    .finally(() => client.disconnect());
}

const set = (cluster: LocalCluster, key: string, value = '') =>
  waitFor(`${key} is written`, () => call(cluster, 'SET', key, value));

test('each time can be restored after a failover and a switch to each protocol, with two archivers', async () => {
  const cluster = await started({ members: 3 });
  const [one, other] = [archiverOf(cluster), archiverOf(cluster)];
  const times = [await one.round()];
  await other.round();
  const protocols = ['MultiPaxos', 'PrimaryReplica', 'ThreePhaseCommit', 'Raft'];
  for (const protocol of protocols) {
    await eventually(`the cluster uses ${protocol}`, async () => {
      const leader = await cluster.leader();
      const { replication, guarantees } = (await cluster.status(leader))!;
      await cluster.admin(leader, ADMIN_PATHS.changeConfiguration, {
        change: { type: 'switch-protocol', protocol },
        expectedIndex: replication?.committedConfiguration.index,
      });
      return guarantees.protocol === protocol;
    });
    await set(cluster, protocol);
    if (protocol === 'Raft') await cluster.kill(await cluster.leader());
    times.push(await one.round());
  }
  await other.round();
  for (const [count, timeMs] of times.entries())
    expect(await keysAt(cluster, { timeMs })).toEqual(protocols.slice(0, count).sort());
  expect([one.verifier.recoverable?.gaps, one.timeline().backups.length]).toEqual([[], 1]);
  await expect(restored(cluster, { timeMs: Date.now() + 3_600_000 })).rejects.toThrow('cannot restore to');
});

test('every type of value, small and large, passes verification in the log and in a backup', async () => {
  const cluster = await started();
  const { round, timeline } = archiverOf(cluster);
  await round();
  const script = `for i = 1, ARGV[1] do
    local function call(command, key, ...) redis.call(command, key .. ARGV[1], ...) end
    call('HSET', 'hash', i, i) call('LPUSH', 'list', i) call('SADD', 'set', i) call('ZADD', 'sorted', math.random(), i)
    call('XADD', 'stream', '*', 'n', i) call('APPEND', 'text', i) call('PFADD', 'count', i) call('SETEX', i, 3600, i)
    if i % 3 == 0 then call('SPOP', 'set') call('RPOP', 'list') call('HDEL', 'hash', i - 1) call('DEL', i) end
  end`;
  for (const count of ['5', '3000']) await call(cluster, 'EVAL', script, '0', count);
  await call(cluster, 'XGROUP', 'CREATE', 'stream3000', 'group', '0');
  await call(cluster, 'XREADGROUP', 'GROUP', 'group', 'reader', 'COUNT', '500', 'STREAMS', 'stream3000', '>');
  await call(cluster, 'FUNCTION', 'LOAD', "#!lua name=library\nredis.register_function('one', function() return 1 end)");
  await round();
  const fromLog = await restored(cluster);
  await round('second');
  const fromBackup = await restored(cluster, { backup: 'second' });
  expect(timeline().backups.map(({ keys }) => keys)).toEqual([0, await call(cluster, 'DBSIZE')]);
  expect(Buffer.concat([...fromLog.state.chunks()]).equals(Buffer.concat([...fromBackup.state.chunks()]))).toBe(true);
});

test('a recovered cluster starts a new timeline, and times before the recovery stay restorable', async () => {
  const cluster = await started({ members: 2 });
  const { round, archive } = archiverOf(cluster);
  const member = await cluster.leader();
  await set(cluster, 'a');
  const timeMs = await round();
  for (const each of cluster.members) await cluster.kill(each);
  execFileSync(process.execPath, [program, 'recover', '--data', member.folder, '--confirm', 'local-test']);
  await cluster.start(member);
  await set(cluster, 'b');
  await round();
  expect(archive.timelines.flatMap(({ backups }) => backups.map(({ generation }) => generation.number))).toEqual([1, 2]);
  expect([await keysAt(cluster, { timeMs }), await keysAt(cluster)]).toEqual([['a'], ['a', 'b']]);
});

test('entries that the members have dropped are a gap, which a new backup ends', async () => {
  const cluster = await started({ limits: { trailingBytesMax: 4096 } });
  const before = await archiverOf(cluster).round();
  // As on a full volume.
  for (const member of cluster.members)
    await cluster.admin(member, ADMIN_PATHS.log, { after: null, hold: { reader: 'archiver', after: null } });
  await set(cluster, 'missed', 'x'.repeat(5000));
  const restarted = archiverOf(cluster);
  const inGap = await restarted.ship();
  await expect(restored(cluster)).rejects.toThrow('gap');
  await restarted.round();
  expect(restarted.verifier.recoverable?.gaps).toHaveLength(1);
  await expect(restored(cluster, { timeMs: inGap })).rejects.toThrow('cannot restore to');
  expect([await keysAt(cluster, { timeMs: before }), await keysAt(cluster)]).toEqual([[], ['missed']]);
});

test('a changed snapshot never becomes a backup, and a changed entry fails the comparison of hashes', async () => {
  const cluster = await started();
  const store = storeOf(cluster);
  let changed = '/snapshots/';
  const put: ObjectStore['put'] = (name, bytes) =>
    store.put(name, name.includes(changed) ? Buffer.from(bytes.toString('latin1').replace('right', 'wrong'), 'latin1') : bytes);
  const archiver = archiverOf(cluster, { ...store, put });
  await set(cluster, 'a', 'right');
  await expect(archiver.round()).rejects.toMatchObject({ code: 'ARCHIVE_DAMAGED' });
  expect([archiver.verifier.recoverable, (await store.list()).filter((name) => !name.includes('/log/'))]).toEqual([
    undefined,
    [],
  ]);
  changed = '/log/';
  await archiver.round();
  await set(cluster, 'b', 'right');
  await archiver.ship();
  await expect(restored(cluster)).rejects.toThrow('state hash');
  await archiver.round();
  expect([archiver.verifier.recoverable?.gaps?.length, await keysAt(cluster)]).toEqual([1, ['a', 'b']]);
});

test('retention keeps the start of the window restorable, and a deleted backup is replaced', async () => {
  const cluster = await started();
  const { archive, round, timeline } = archiverOf(cluster);
  await round('old');
  await set(cluster, 'a');
  await round('base');
  await set(cluster, 'b');
  const timeMs = await round('base');
  await set(cluster, 'c');
  await round('new');
  await archive.prune(timeline(), timeMs);
  await expect(restored(cluster, { backup: 'old' })).rejects.toThrow(
    /not found; check restoreFrom.backup \(the newest are .*base/,
  );
  expect([await keysAt(cluster, { backup: 'base' }), await keysAt(cluster, { timeMs })]).toEqual([['a'], ['a', 'b']]);
  await archive.prune(timeline(), Infinity);
  const left = [...(await storeOf(cluster).list())].sort();
  expect([left.length, await keysAt(cluster)]).toEqual([2, ['a', 'b', 'c']]);
  await storeOf(cluster).remove(left[1]!);
  await archive.refresh();
  await round();
  expect(await keysAt(cluster)).toEqual(['a', 'b', 'c']);
});

test('failing storage is reported, and the log is uploaded without a gap when it works again', async () => {
  const cluster = await started();
  const store = storeOf(cluster);
  let [isFull, aheadMs] = [false, 0];
  const put: ObjectStore['put'] = async (name, bytes) => {
    if (!isFull) return store.put(name, bytes);
    aheadMs += FAILING_AFTER_MS;
    throw new Error('no space');
  };
  const clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + aheadMs };
  const archiver = new Archiver({ ...archiverOf(cluster, { ...store, put }).parts, clock, recoveryWindowMs: 3_600_000 });
  const aborter = new AbortController();
  const running = archiver.run(aborter.signal);
  try {
    await eventually('a backup', () => archiver.report().recoverable !== undefined);
    isFull = true;
    await set(cluster, 'meanwhile');
    await eventually('the problem is reported', () => archiver.report().problem === 'no space');
    isFull = false;
    await eventually('the problem is gone', () => archiver.report().problem === null);
  } finally {
    aborter.abort();
    await running;
  }
  expect([archiver.report().recoverable?.gaps, await keysAt(cluster)]).toEqual([[], ['meanwhile']]);
});

test('an empty member accepts complete data once, with any protocol and without blocked commands', async () => {
  const source = await started();
  await set(source, 'a', 'x'.repeat(300_000));
  call(source, 'BLPOP', 'jobs', '0').catch(() => null);
  const archiver = archiverOf(source);
  await eventually('the client is blocked', async () =>
    String(await call(source, 'INFO', 'clients')).includes('blocked_clients:1'),
  );
  await set(source, 'b');
  await archiver.round();
  expect((await restored(source)).state.waitingMembers.size).toBe(0);
  for (const protocol of PROTOCOL_NAMES) {
    const cluster = await LocalCluster.prepare({ program, members: 2, protocol });
    clusters.push(cluster);
    const [first, second] = [cluster.member('member-1'), cluster.member('member-2')];
    await cluster.start(first);
    const target = async () => ({
      memberId: (await cluster.status(first))!.memberId,
      clusterId: parseClusterId(protocol)!,
      protocol,
    });
    const incomplete = await cluster.admin(first, ADMIN_PATHS.restore, { ...(await target()), index: 1, crc32: 1 });
    expect(incomplete).toMatchObject({ status: 409, body: { code: 'not-restorable' } });
    await seedMember(new Archive(storeOf(source)), { clusterId: 'local-test' }, first, await target());
    await expect(seedMember(new Archive(storeOf(source)), { clusterId: 'local-test' }, first, await target())).rejects.toThrow(
      'only an empty member',
    );
    await call(cluster, 'RPUSH', 'jobs', 'one');
    await cluster.kill(first);
    await cluster.start(first);
    await cluster.join(first, second);
    await eventually('the second member has the data', async () => (await cluster.status(second))?.keys === 3);
    if (protocol === 'Raft') await archiverOf(cluster, storeOf(source)).round();
    await cluster.stop();
  }
  expect((await restored(source)).backup.clusterId).toBe('Raft');
  expect([await keysAt(source, { clusterId: 'local-test' }), await keysAt(source, { clusterId: 'Raft' })]).toEqual([
    ['a', 'b'],
    ['a', 'b', 'jobs'],
  ]);
});
