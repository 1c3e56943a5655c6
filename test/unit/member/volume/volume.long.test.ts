/** Rule S17: on a small volume, every write gets an answer, deleting leads out, and space comes back by itself. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { PAGES_FILE } from '../../../../src/replication/log/data-folder.ts';
import { encode } from '../../../../src/interfaces/etcd/messages/protobuf.ts';
import type { Draft } from '../../../../src/interfaces/etcd/messages/schema.ts';
import { Operation } from '../../../../src/interfaces/etcd/store/machine.ts';
import { describeNode } from '../../../../src/member/status/describe.ts';
import { PAGE_BYTES } from '../../../../src/storage/pages/layout.ts';
import type { PageFile } from '../../../../src/storage/pages/page-file.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';
import { stateProblems } from '../../../support/state-problems.ts';
import { noiseOf } from '../../../support/noise.ts';

const MIB = 2 ** 20;
const DOCUMENT = 'd'.repeat(2100);
const names = (prefix: string, from: number, count: number) => Array.from({ length: count }, (_, at) => `${prefix}${from + at}`);

async function finish<Value>(group: NodeGroup, work: Promise<Value>) {
  let isDone = false;
  const result = work.finally(() => (isDone = true));
  await group.until('it is done', () => isDone);
  return result;
}

async function start(mebibytes: readonly number[]) {
  const volumes = mebibytes.map((each) => ({ capacityBytes: each * MIB }));
  const limits = { segmentBytes: MIB / 4, cacheBytesMax: MIB };
  const group = await NodeGroup.create(volumes.length, limits, (at) => present(volumes[at], 'a volume'));
  const leader = () => present(group.leader(), 'a leader');
  const run = (...words: string[]) => group.run(leader(), ...words);
  /** Returns how many documents have fitted. */
  const fill = async (countMax = Infinity, value?: string) => {
    let count = 0;
    for (; count < countMax; count += 20) {
      if (
        (await run('MSET', ...names('doc', count, 20).flatMap((key) => [key, value ?? noiseOf(key, DOCUMENT.length)]))) !== 'OK'
      )
        break;
      await group.time.advance(10);
    }
    return count;
  };
  const volumeOf = (member: GroupMember) => present(volumes[group.members.indexOf(member)], 'a volume');
  const statusOf = (member: GroupMember) => describeNode(present(member.node, 'it runs'), false);
  return { group, leader, run, fill, volumeOf, statusOf };
}

test('a change that is too large is refused whole, and the commands around it keep their order', async () => {
  const { group, leader, run, fill } = await start([12, 12, 12]);
  const count = await fill(1500);
  for (const member of group.members) {
    const client = new MemberClient(group, member);
    const script = `for i = 0, ${count} do redis.call('set', 'doc' .. i, string.rep('x', 3000)) end`;
    const pairs = names('doc', 0, count).map((key) => `${key} ${'x'.repeat(3000)}`);
    await client.send('SET n 0', 'INCR n', `MSET ${pairs.join(' ')}`, 'INCR n', 'SETRANGE doc0 0 x', 'INCR n');
    await group.time.advance(2000);
    expect(client.take()).toEqual([
      '+OK',
      ':1',
      expect.stringMatching(/^-OOM the disk has no room to change/),
      ':2',
      ':2100',
      ':3',
    ]);
    expect(await group.run(member, 'EVAL', script, '0')).toBe('OOM');
    expect(await group.run(member, 'DBSIZE')).toBe(String(count + 1));
  }
  for (let at = 0; at < count; at += 100) expect(await run('DEL', ...names('doc', at, 100))).toBe('100');
  await group.time.advance(20_000);
  expect(stateProblems(group.servingOf(leader()).replica.state, 1)).toEqual([]);
  expect(group.members.flatMap(({ fatal }) => fatal)).toEqual([]);
});

test('on a full disk, a script may delete, and one that adds data is undone', async () => {
  const { leader, run, fill, statusOf } = await start([8]);
  await fill();
  expect(statusOf(leader()).full).toBe('disk');
  expect(await run('EVAL', "redis.call('del','doc1') redis.pcall('set','new',1)", '0')).toMatch(/OOM/);
  expect(await run('EVAL', "return redis.call('del','doc1','new')", '0')).toBe('1');
});

test('the leader refuses new data once the pages of a follower fill its smaller volume', async () => {
  const { group, run, fill, volumeOf, statusOf } = await start([32, 32, 32]);
  const small = present(group.followers()[0], 'a follower');
  volumeOf(small).capacityBytes = 10 * MIB;
  await group.time.advance(1100);
  const count = await fill();
  expect(await group.outcome(small, 'SET', 'a', 'b')).toMatchObject({
    code: 'OOM',
    message: `the disk of ${small.name} is full`,
  });
  await group.time.advance(200);
  expect(statusOf(small)).toMatchObject({ ready: true, full: 'disk', keys: count });
  for (let at = 0; at < count / 2; at += 20) expect(await run('DEL', ...names('doc', at, 20))).toBe('20');
  // The space returns with the next merges.
  await group.time.advance(3000);
  expect(await group.run(small, 'SET', 'a', 'b')).toBe('OK');
});

test('a follower without room for an entry says so, and continues once its volume has grown', async () => {
  const { group, run, volumeOf, statusOf } = await start([200, 200, 200]);
  const small = present(group.followers()[0], 'a follower');
  for (let count = 0; count < 14; count += 1) await run('APPEND', 'long', 'v'.repeat(MIB));
  await group.time.advance(1100);
  await finish(group, group.servingOf(small).takeSnapshot());
  // Too short a time for the leader to learn of it.
  volumeOf(small).capacityBytes = small.disk.usedBytes + 4 * MIB;
  expect(await run('COPY', 'long', 'copy')).toBe('1');
  await group.until('it says so', () => statusOf(small).writesStopped !== undefined);
  expect(statusOf(small)).toMatchObject({ ready: false, full: 'disk', readyReason: expect.stringContaining('cannot write') });
  await group.time.advance(1100);
  expect(await run('SET', 'later', 'v')).toBe('OK');
  volumeOf(small).capacityBytes = 200 * MIB;
  await group.until('it is ready', () => statusOf(small).ready);
  expect(await group.run(small, 'STRLEN', 'copy')).toBe(String(14 * MIB));
  expect(small.fatal).toEqual([]);
});

type Started = Awaited<ReturnType<typeof start>>;

test.each<[string, (started: Started) => Promise<unknown>]>([
  ['shorter values', ({ fill }) => fill(3000, 'done')],
  ['FLUSHALL', ({ run }) => run('FLUSHALL')],
  [
    'expiry',
    async ({ run }) => {
      for (let at = 30; at < 3000; at += 30)
        await run('EVAL', "for _,key in ipairs(KEYS) do redis.call('expire',key,2) end", '30', ...names('doc', at, 30));
    },
  ],
])('the file shrinks after %s, also across a restart', async (_, shrink) => {
  const started = await start([32]);
  const { group, run, fill } = started;
  const member = started.leader();
  await fill(3000);
  await finish(group, group.servingOf(member).takeSnapshot());
  expect(member.disk.contents(PAGES_FILE).length).toBeGreaterThan(5 * MIB);
  await shrink(started);
  await run('SET', 'last', 'v'.repeat(20_000));
  await finish(group, group.servingOf(member).takeSnapshot());
  await group.kill(member);
  await group.start(member);
  await group.time.advance(30_000);
  expect(member.disk.contents(PAGES_FILE).length).toBeLessThan(2 * MIB);
  expect(await run('GET', 'last')).toBe('v'.repeat(20_000));
  expect(stateProblems(group.servingOf(member).replica.state, 1)).toEqual([]);
});

test.each([
  ['while the member runs', false],
  ['when it starts', true],
])('a long free end of the file goes in parts, because each blocks the thread: %s', async (_, restarts) => {
  const { group, leader, run } = await start([400]);
  const member = leader();
  for (const key of names('large', 0, 40)) expect(await run('SET', key, noiseOf(key, MIB))).toBe('OK');
  await finish(group, group.servingOf(member).takeSnapshot());
  expect(member.disk.lengthOf(PAGES_FILE)).toBeGreaterThan(39 * MIB);
  const freed: number[] = [];
  const watch = (file: PageFile) => {
    const truncate = file.truncate.bind(file);
    file.truncate = (count) => {
      freed.push(member.disk.lengthOf(PAGES_FILE) - count * PAGE_BYTES);
      truncate(count);
    };
  };
  const { file } = group.servingOf(member).replica.state.pages.cache;
  if (restarts) file.truncate = () => undefined;
  else watch(file);
  await run('FLUSHALL');
  await run('SET', 'last', 'v');
  await group.time.advance(30_000);
  if (restarts) {
    await group.kill(member);
    const openPages = member.disk.openPages.bind(member.disk);
    member.disk.openPages = async (path) => {
      const opened = await openPages(path);
      watch(opened);
      return opened;
    };
    await group.start(member);
  }
  expect(member.disk.lengthOf(PAGES_FILE)).toBeLessThan(2 * MIB);
  expect(Math.max(...freed)).toBe(8 * MIB);
  await group.until('it leads', () => group.leader() === member);
  expect(await run('GET', 'last')).toBe('v');
});

test('the file shrinks after a queue is trimmed, while clients keep writing to it', async () => {
  const { group, leader, run } = await start([32, 32, 32]);
  for (let at = 0; at < 3000; at += 50) await run('RPUSH', 'queue', ...names(DOCUMENT, at, 50));
  await group.time.advance(1100);
  expect(await run('LTRIM', 'queue', '-100', '-1')).toBe('OK');
  for (let turn = 0; turn < 400; turn += 1) {
    group.begin(leader(), 'LMOVE', 'queue', 'queue', 'LEFT', 'RIGHT');
    await group.time.advance(30);
  }
  for (const member of group.members) {
    expect(group.servingOf(member).pageKeeper.report.fileBytes).toBeLessThan(3 * MIB);
    expect(await group.run(member, 'LINDEX', 'queue', '7')).toBe(`${DOCUMENT}2907`);
  }
});

test('a follower continues by itself once another program no longer takes the room for an entry', async () => {
  const { group, run, volumeOf, statusOf } = await start([200, 200, 200]);
  const small = present(group.followers()[0], 'of three');
  for (let count = 0; count < 14; count += 1) await run('APPEND', 'long', 'v'.repeat(MIB));
  await group.time.advance(5100);
  await finish(group, group.servingOf(small).takeSnapshot());
  await group.stop(small);
  await group.start(small);
  await group.time.advance(5400);
  volumeOf(small).capacityBytes = small.disk.usedBytes + 4 * MIB;
  await run('COPY', 'long', 'copy');
  await group.time.advance(5000);
  expect([small.logged.includes('pages-reopening'), small.fatal]).toEqual([true, []]);
  volumeOf(small).capacityBytes = 200 * MIB;
  await group.until('it has the copy', () => statusOf(small).keys === 2 && statusOf(small).ready, 60_000);
});

test('on a full volume, a large lease of the etcd API expires, and its history is compacted', async () => {
  const { group, leader } = await start([12]);
  const { commands, replica } = group.servingOf(leader());
  const succeeds = (operation: Draft<Operation>) =>
    finish(
      group,
      new Promise((resolve) =>
        commands.proposeOperation({ type: 'space', space: 'etcd', payload: encode(Operation, operation) }, ({ type }) =>
          resolve(type === 'replied'),
        ),
      ),
    );
  const rowsOf = (table: string) => replica.state.spaces.view('etcd').table(table).size;
  const repeat = async (operation: Draft<Operation>, isDone: () => boolean) => {
    for (let left = 2000; left > 0 && !isDone(); left -= 1) expect(await succeeds(operation)).toBe(true);
    expect(isDone()).toBe(true);
  };
  const puts = (from: number) =>
    names('k', from % 1500, 50).map((key) => ({ requestPut: { key: Buffer.from(key), value: Buffer.alloc(600), lease: 1n } }));
  await succeeds({ expire: { leadership: 1 } });
  await succeeds({ grant: { id: 1n, ttl: 5 } });
  let writes = 0;
  while (await succeeds({ txn: { success: puts(50 * writes) } })) writes += 1;
  await group.time.advance(10_000);
  await repeat({ expire: { leadership: 1 } }, () => rowsOf('leases') + rowsOf('keys') === 0);
  expect(await succeeds({ compact: { revision: writes - 2 } })).toBe(true);
  await repeat({ continueCompaction: {} }, () => rowsOf('replaced') < 2000);
});
