/** By default, the volume limits the data, and the memory only that of a cache (rule S17). */
import { crc32 } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { restoreRequest } from '../../../../src/api/admin-calls.ts';
import { misfitOf } from '../../../../src/backup/sites/decide.ts';
import { describeSite } from '../../../../src/backup/sites/site-state.ts';
import { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { NodeHttpBackend } from '../../../../src/server/http-backend.ts';
import { NodeMetrics } from '../../../../src/server/metrics.ts';
import { keyspaceChunks } from '../../../../src/storage/keyspace/snapshot/writer.ts';
import { Driver, stateAt } from '../../storage/keyspace/driver.ts';
import { present } from '../../../../src/base/assert.ts';
import { Capacity } from '../../../../src/member/volume/capacity.ts';
import { defaultLimits } from '../../../../src/member/settings/limits.ts';
import { EvictionSettings, UNLIMITED_BYTES } from '../../../../src/storage/keyspace/eviction/settings.ts';
import { PAGE_BYTES } from '../../../../src/storage/pages/layout.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import { CompressedLimit } from '../../../../src/member/volume/compressed-limit.ts';

const [MIB, GIB] = [2 ** 20, 2 ** 30];
const VALUE = 'v'.repeat(32 * 1024);

/** One member whose memory has room for 1 MiB. */
async function start(featureLevel = 5, dataBytesMax?: number) {
  const volume = { capacityBytes: 12 * MIB };
  const group = await NodeGroup.create(1, { dataBytesMax, snapshotLogBytes: MIB / 2 }, () => volume, undefined, featureLevel);
  const member = present(group.leader(), 'a leader');
  Object.assign(present(member.node, 'it runs').config, { memoryLimitBytes: 2.5 * MIB });
  await group.time.advance(1100);
  let keys = 0;
  /** Writes this many MiB, and returns how many the member then holds. */
  const write = async (mebibytes: number): Promise<number> => {
    for (let left = 32 * mebibytes; left > 0; left -= 1) {
      await group.run(member, 'SET', `key${(keys += 1)}`, VALUE);
      await group.time.advance(50);
    }
    await group.time.advance(1100);
    return Math.round(group.servingOf(member).replica.state.dataBytes / MIB);
  };
  return { group, member, volume, write, client: new MemberClient(group, member) };
}

test('the data takes 60% of the volume, and more once that has grown', async () => {
  const { volume, write } = await start();
  expect(await write(9)).toBe(7);
  volume.capacityBytes = 16 * MIB;
  expect(await write(4)).toBe(10);
});

test('a limit that was set stays', async () => {
  expect(await (await start(5, MIB)).write(2)).toBe(1);
});

test('a cache evicts at the size of its memory, unless maxmemory asks for more', async () => {
  const { client, write } = await start();
  await client.send('CONFIG SET maxmemory-policy allkeys-lru');
  expect(await write(3)).toBe(1);
  await client.send('CONFIG SET maxmemory 2mb', 'CONFIG SET maxmemory 9mb');
  expect(await write(3)).toBe(2);
  expect(client.take()).toEqual(['+OK', '+OK', expect.stringContaining('the members allow at most')]);
});

test('choosing a policy evicts nothing of data that already exceeds the memory', async () => {
  const { client, write } = await start();
  await write(3);
  await client.send('CONFIG SET maxmemory-policy allkeys-lru');
  expect(await write(0)).toBe(3);
  await client.send('CONFIG SET maxmemory 0');
  expect(await write(6)).toBe(7);
});

test.each([
  [5, ['maxmemory 0 maxmemory-policy allkeys-lru']],
  [5, ['maxmemory-policy allkeys-lru', 'maxmemory 0']],
  [6, ['maxmemory 0 maxmemory-policy allkeys-lru']],
  [6, ['maxmemory 0', 'maxmemory-policy allkeys-lru']],
])('at feature level %i, a cache keeps more than its memory after CONFIG SET %j', async (level, settings) => {
  const { group, member, client, write } = await start(level);
  for (const setting of settings) await client.send(`CONFIG SET ${setting}`);
  expect(await write(3)).toBe(3);
  expect(group.servingOf(member).replica.state.eviction.bytesMax === UNLIMITED_BYTES).toBe(level === 6);
});

test('with maxmemory 0, the limit of a cache follows its volume, also after a restart', async () => {
  const { group, member, client, write } = await start(6);
  await client.send('CONFIG SET maxmemory 0 maxmemory-policy allkeys-lru');
  const before = group.servingOf(member).space.dataBytesMax;
  await group.stop(member);
  member.disk = member.disk.fork({ capacityBytes: 1024 * MIB });
  await group.start(member);
  await group.time.advance(3000);
  await write(0);
  expect(group.servingOf(member).space.dataBytesMax).toBeGreaterThan(80 * before);
});

test('a configured limit of 0 lets a cache use the volume', async () => {
  const { client, write } = await start(6, 0);
  await client.send('CONFIG SET maxmemory-policy allkeys-lru');
  expect(await write(3)).toBe(3);
});

test('objects and keys share the volume', () => {
  const capacity = new Capacity({ limits: defaultLimits(null) } as never);
  const state = { dataBytes: 0, eviction: EvictionSettings.none };
  // The file system of a volume of 10Gi.
  capacity.measured(9.7 * GIB, 9.2 * GIB, 0);
  expect(capacity.limitOf(state)).toBeGreaterThan(4 * GIB);
  expect(capacity.reserveBytes(state)).toBe(256 * MIB);
  capacity.measured(9.7 * GIB, 1.5 * GIB, 0);
  expect(capacity.limitOf(state) / GIB).toBeCloseTo(1, 1);
});

test.each([
  [4, 4, false, 12.25],
  [15, 15, false, 0.25],
  [100, 26, true, 0.25],
])('on 10Gi, a chosen limit of %i GiB gives %i GiB to data that compresses', (chosen, expected, followsVolume, reserve) => {
  const capacity = new Capacity({ limits: { ...defaultLimits(null), dataBytesMax: chosen * GIB } } as never, 10 * GIB);
  const state = new Driver(stateAt(5)).state;
  expect(capacity.reserveBytes(state) / GIB).toBe(reserve);
  Object.defineProperty(state, 'dataBytes', { value: 7.5 * GIB });
  Object.defineProperty(state.pages, 'counts', { value: { own: (2 * GIB) / PAGE_BYTES } });
  capacity.watch(() => state);
  expect([Math.round(capacity.limitOf(state) / GIB), capacity.followsVolume(state)]).toEqual([expected, followsVolume]);
});

test('used_memory reaches maxmemory when writes begin to fail', async () => {
  const { client, write } = await start();
  const fillAfter = async (mebibytes: number): Promise<number> => {
    await write(mebibytes);
    await client.send('INFO memory');
    const [, used, most] = /used_memory:(\d+).*maxmemory:(\d+)/s.exec(client.take().join()) ?? [];
    return Number(used) / Number(most);
  };
  expect(await fillAfter(3.7)).toBeCloseTo(0.5, 1);
  expect(await fillAfter(5)).toBeCloseTo(1, 1);
});

/** Measures a file system of 100 GiB, and returns the limit. All sizes are in GiB. */
function limitFor(evicts: boolean): (data: number, stored: number, spare?: number) => number {
  const limit = new CompressedLimit(0);
  return (data, stored, spare = 98 - stored) => {
    limit.measured(
      { totalBytes: 100 * GIB, spareBytes: spare * GIB, dataBytes: data * GIB, storedBytes: stored * GIB },
      evicts,
      true,
    );
    return limit.bytes / GIB;
  };
}

test('the limit follows the compression and the free space, but not reads or deletes', () => {
  const measure = limitFor(false);
  expect(measure(0, 0)).toBeCloseTo(43, 0);
  expect(measure(140, 35)).toBeCloseTo(280, -1);
  const full = measure(280, 70);
  expect([measure(280, 73), measure(200, 73)]).toEqual([full, full]);
  expect(measure(150, 75)).toBe(150);
  expect(measure(40, 20, 10)).toBe(150);
  expect(measure(40, 20, 5)).toBeCloseTo(50, 0);
});

test('with eviction, the limit falls slowly when the data stops compressing', () => {
  const measure = limitFor(true);
  measure(280, 70);
  let data = measure(280, 80);
  expect(data).toBeGreaterThan(279);
  for (let second = 0; second < 200; second += 1) data = measure(data, 80);
  expect(data).toBeCloseTo(262.5, 0);
});

test.each<[string, EvictionSettings, boolean]>([
  ['its own maxmemory', new EvictionSettings({ policy: 'allkeys-lru' }, { bytesMax: 4 * MIB }), true],
  ['no eviction yet', EvictionSettings.none, true],
  ['the default limit of a cache', new EvictionSettings({ policy: 'allkeys-lru' }), false],
])('a cache accepts a restore or a primary above its memory, with %s: %s', async (_name, eviction, isAccepted) => {
  const group = new NodeGroup(1, { dataBytesMax: undefined }, () => ({ capacityBytes: 64 * MIB }));
  group.eviction = { policy: 'allkeys-lru' };
  const member = present(group.members[0], 'a member');
  await group.start(member);
  const node = present(member.node, 'it runs');
  node.capacity.measured(64 * MIB, 64 * MIB, 0);
  Object.assign(node.config, { memoryLimitBytes: 2.5 * MIB });
  const backend = new NodeHttpBackend({
    node,
    metrics: new NodeMetrics(),
    adminToken: () => null,
    stop: () => undefined,
    interfaces: [],
  });
  const driver = new Driver(stateAt(5));
  for (let key = 0; key < 64; key += 1) driver.run('SET', `key${key}`, VALUE);
  const keyspace = Object.assign(driver.state.fork(), { eviction });
  const bytes = Buffer.concat(Array.from(keyspaceChunks(keyspace, true), (chunk) => Buffer.from(chunk)));
  const source = describeSite(new StateMachine(keyspace), { clusterId: 'east', generation: { number: 1, id: '0' } });
  const standby = { state: source, featureLevelMax: 6, confirmed: { index: 0, timeMs: 0 }, ...node.capacity.following };
  expect(misfitOf(standby, source) ?? 'fits').toMatch(isAccepted ? 'fits' : 'raise the memory limit');
  const memberId = group.idOf(member);
  expect(await backend.restoreState({ memberId, dataBytes: keyspace.dataBytes, offset: 0 }, bytes)).toMatchObject({ ok: true });
  const outcomes: object[] = [];
  const request = restoreRequest.parse({ memberId, clusterId: 'restored', index: 100, crc32: crc32(bytes) });
  void backend.restore(request).then((outcome) => outcomes.push(outcome));
  await group.until('the restore has ended', () => outcomes.length > 0);
  expect(outcomes).toMatchObject([isAccepted ? { ok: true } : { message: expect.stringContaining('limits.dataBytesMax') }]);
});

test.each([
  [100, 50, 20, 'raise spec.storage.size'],
  [100, 20, 5, 'fits'],
  [15, 20, 5, 'the limit here is 16106127360'],
  [4, 20, 5, 'the limit here is 4294967296'],
])('a standby on 10Gi with a chosen limit of %i GiB, and a primary with %i GiB in %i GiB: %s', (chosen, data, stored, text) => {
  const capacity = new Capacity({ limits: { ...defaultLimits(null), dataBytesMax: chosen * GIB } } as never, 10 * GIB);
  const state = describeSite(new Driver(stateAt(5)).state, { clusterId: 'east', generation: { number: 1, id: '0' } });
  const standby = { state, featureLevelMax: 6, confirmed: { index: 0, timeMs: 0 }, ...capacity.following };
  expect(misfitOf(standby, { ...state, dataBytes: data * GIB, storedBytes: stored * GIB }) ?? 'fits').toMatch(text);
});
