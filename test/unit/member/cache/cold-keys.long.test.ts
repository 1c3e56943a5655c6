/** With more data than the cache holds, pages are read while the member does other work. */
import { expect, jest, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { Directory } from '../../../../src/storage/layers/directory.ts';
import { Watchdog } from '../../../../src/member/replica/watchdog.ts';
import { PAGE_BYTES } from '../../../../src/storage/pages/layout.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';
import { Operation } from '../../../../src/interfaces/etcd/store/machine.ts';
import { encode } from '../../../../src/interfaces/etcd/messages/protobuf.ts';
import { SpaceService } from '../../../../src/member/spaces/space-service.ts';
import { commandOf } from '../../../support/commands.ts';
import { contentsOf } from '../../../support/state-contents.ts';
import { stateProblems } from '../../../support/state-problems.ts';
import { noiseOf } from '../../../support/noise.ts';

const [KEYS, VALUE] = [1200, 'v'.repeat(1800)];
const some = (count: number, command: (key: number) => string): string[] =>
  Array.from({ length: count }, (_, at) => command((at * 97) % KEYS));

async function withColdData(size: number, load: (key: number) => string) {
  const group = await NodeGroup.create(size, { cacheBytesMax: 256 * PAGE_BYTES, segmentBytes: 1024 * 1024 });
  const leader = present(group.leader(), 'elected');
  const client = new MemberClient(group, leader);
  const run = async (commands: readonly string[]): Promise<string[]> => {
    const replies: string[] = [];
    client.write(...commands);
    await group.until('all are answered', () => replies.push(...client.take()) >= commands.length);
    await group.time.advance(100);
    return replies;
  };
  await run(some(KEYS, load));
  const countsOf = (member: GroupMember) => ({ ...group.servingOf(member).replica.state.pages.cache.counts });
  return { group, leader, run, countsOf };
}

test.each([
  ['GET', (key: number) => `SET k${key} ${noiseOf(key, 1800)}`, (key: number) => `GET k${key}`],
  ['GETRANGE of a long value', (key: number) => `SET k${key} ${noiseOf(key, 5400)}`, (key: number) => `GETRANGE k${key} 0 1799`],
  ['HGET of a large hash', (key: number) => `HSET h f${key} ${noiseOf(key, 1800)}`, (key: number) => `HGET h f${key}`],
])('a pipeline of %s never blocks the thread', async (_, load, read) => {
  const { leader, run, countsOf } = await withColdData(1, load);
  await run(some(3, read));
  const before = countsOf(leader);
  expect(await run(some(200, read))).toEqual(some(200, (key) => noiseOf(key, 1800)));
  expect(countsOf(leader).readAhead - before.readAhead).toBeGreaterThan(50);
  expect(countsOf(leader).misses - before.misses).toBeLessThan(5);
});

test('a follower loads the pages of entries before it applies them', async () => {
  const { group, run, countsOf } = await withColdData(3, (key) => `SET k${key} ${noiseOf(key, 1800)}`);
  const follower = present(group.followers()[0], 'of three');
  const before = countsOf(follower);
  for (const command of some(100, (key) => `SETRANGE k${key} 0 ${VALUE.toUpperCase()}`)) await run([command]);
  expect(countsOf(follower).readAhead - before.readAhead).toBeGreaterThan(25);
  expect(countsOf(follower).misses - before.misses).toBeLessThan(5);
  expect(await group.run(follower, 'GET', 'k97')).toBe(VALUE.toUpperCase());
});

test('the leader loads the pages of forwarded writes before it runs them, and keeps their order', async () => {
  const { group, leader, countsOf } = await withColdData(3, (key) => `SET k${key} ${noiseOf(key, 1800)}`);
  const client = new MemberClient(group, present(group.followers()[0], 'of three'));
  await group.run(leader, 'MGET', 'k1', 'k2', 'k3');
  const [before, replies] = [countsOf(leader), new Array<string>()];
  for (const command of some(60, (key) => `SETRANGE k${key} 0 x`)) await client.send(command, 'INCR order');
  await group.until('all are answered', () => replies.push(...client.take()) === 120);
  expect(replies).toEqual(Array.from({ length: 60 }, (_, at) => [':1800', `:${at + 1}`]).flat());
  expect(countsOf(leader).readAhead - before.readAhead).toBeGreaterThan(20);
  expect(countsOf(leader).misses - before.misses).toBeLessThan(5);
});

test('a connection whose keys are cached is served while another one waits for the disk', async () => {
  const { group, leader, run } = await withColdData(1, (key) => `SET k${key} ${noiseOf(key, 1800)}`);
  evictAll(group, leader);
  await run(['SET hot 1']);
  const { file } = group.servingOf(leader).replica.state.pages.cache;
  const readLater = file.readLater.bind(file);
  file.readLater = (...read) => new Promise((resolve) => group.time.schedule(2000, () => resolve(readLater(...read))));
  const waiting = await new MemberClient(group, leader).send(...some(40, (key) => `STRLEN k${key + 1}`).slice(20));
  expect(await run(['GET hot'])).toEqual(['1']);
  expect(waiting.take()).toEqual([]);
  await group.time.advance(40_000);
  expect(waiting.take()).toEqual(new Array(20).fill(':1800'));
});

/** Empties the cache as far as it can shrink. */
function evictAll(group: NodeGroup, member: GroupMember): void {
  const { cache } = group.servingOf(member).replica.state.pages;
  const { bytesMax } = cache;
  for (const bytes of [0, bytesMax]) cache.resize(bytes);
}

const strings = (key: number): string => `SET k${key} ${noiseOf(key, 1800)}`;
const list = (): string => `RPUSH l ${VALUE}`;

test.each([
  ['SCAN', strings, 'SCAN 0 COUNT 20', 21],
  ['LRANGE', list, 'LRANGE l 500 529', 30],
  ['LRANGE of long values', () => `RPUSH l ${VALUE.repeat(3)}`, 'LRANGE l 500 509', 10],
  ['LSET', list, 'LSET l 700 x', 1],
  ['HMGET', (key: number) => `HSET h f${key} ${noiseOf(key, 1800)}`, 'HMGET h f1 f2 f3 f4 f5 f6', 6],
  ['a script that reads undeclared keys', strings, "EVAL_RO for\ti=1,9\tdo\tredis.call('GET','k'..i)end 0", 1],
  ['a script that writes them', strings, "EVAL for\ti=1,9\tdo\tredis.call('SETRANGE','k'..i,0,'x')end 0", 1],
])('%s waits for the disk without holding up another connection', async (_, load, command, lines) => {
  const { group, leader, run, countsOf } = await withColdData(1, load);
  evictAll(group, leader);
  await run(['LINDEX l 100', 'HGET h f100', 'GET k100', 'SET hot 1']);
  const { pages } = group.servingOf(leader).replica.state;
  const { file } = pages.cache;
  const [readLater, before, { pins }] = [file.readLater.bind(file), countsOf(leader), pages.counts];
  file.readLater = (...read) => new Promise((resolve) => group.time.schedule(500, () => resolve(readLater(...read))));
  const waiting = await new MemberClient(group, leader).send(command);
  expect([await run(['INCR hot']), waiting.take()]).toEqual([[':2'], []]);
  await group.time.advance(15_000);
  expect(waiting.take().filter((line) => !line.startsWith('-'))).toHaveLength(lines);
  expect([countsOf(leader).misses, pages.counts.pins]).toEqual([before.misses, pins]);
});

test('a script takes effect once, however often it is attempted, even if its keys exceed the cache', async () => {
  const { group, leader, run } = await withColdData(1, strings);
  const script = "for\ti=0,999\tdo\tredis.call('INCR','n')redis.call('APPEND','k'..i,'x')end";
  await run(['MGET k1 k2 k3']);
  expect(await run([`EVAL ${script} 0`, 'GET n', 'STRLEN k0', 'STRLEN k999'])).toEqual(['$-1', '1000', ':1801', ':1801']);
  const { counts, store } = group.servingOf(leader).replica.state.pages;
  expect(store.allocator.count).toBe(counts.own + counts.held);
});

test('cold keys that expire together are removed without blocking reads of their pages', async () => {
  const { group, leader, countsOf } = await withColdData(1, (key) => `SET k${key} ${noiseOf(key, 1800)} EX 30`);
  const { state } = group.servingOf(leader).replica;
  const before = countsOf(leader);
  await group.time.advance(35_000);
  expect(state.keys).toBe(0);
  expect(countsOf(leader).readAhead - before.readAhead).toBeGreaterThan(200);
  expect(countsOf(leader).misses - before.misses).toBeLessThan(30);
});

test('all members free the space of a long range of a cold sorted set in the background', async () => {
  const members = (key: number): string => Array.from({ length: 30 }, (_, at) => `${key} m${key}-${at}`).join(' ');
  const { group, leader, run, countsOf } = await withColdData(3, (key) => `ZADD z ${members(key)}`);
  const all = [leader, ...group.followers()];
  const [{ dataBytes }, before] = [group.servingOf(leader).replica.state, all.map(countsOf)];
  expect(await run(['ZREMRANGEBYSCORE z 0 899'])).toEqual([':27000']);
  await group.time.advance(2000);
  for (const [at, member] of all.entries()) {
    expect(group.servingOf(member).replica.state.dataBytes).toBeLessThan(0.3 * dataBytes);
    expect(countsOf(member).misses - (before[at]?.misses ?? 0)).toBeLessThan(20);
  }
});

test('reads and writes of a space load their pages in the background, on every member', async () => {
  const { group, leader, countsOf } = await withColdData(3, strings);
  const follower = present(group.followers()[0], 'of three');
  const serviceOf = ({ node }: GroupMember): SpaceService => new SpaceService(present(node, 'it runs'));
  const put = (member: GroupMember, key: number) => {
    const requestPut = { key: Buffer.from(`k${key}`), value: Buffer.from(VALUE) };
    return serviceOf(member).write('etcd', encode(Operation, { txn: { success: [{ requestPut }] } }));
  };
  const finish = async <Value>(promise: Promise<Value>): Promise<Value> => {
    await group.time.advance(1000);
    return promise;
  };
  await finish(Promise.all(Array.from({ length: 600 }, (_, key) => put(leader, key))));
  const fork = group.servingOf(leader).replica.state.fork();
  const { name } = fork.spaces.stored().reduce((one, other) => (one.tree.bytes > other.tree.bytes ? one : other));
  fork.end();
  for (const member of [leader, follower]) evictAll(group, member);
  const before = [leader, follower].map(countsOf);
  for (const member of [leader, follower]) {
    const read = serviceOf(member).read('etcd', (view) => [50, 250, 450].map((rank) => view.table(name).at(rank) !== undefined));
    expect(await finish(read)).toEqual({ type: 'replied', value: [true, true, true] });
  }
  const [service, found] = [serviceOf(follower), new Array<object | null>()];
  const retry = (): void => void found.push(retried(() => present(service.local('etcd')?.table(name).at(350), 'it was put')));
  const retried = service.retriedReads(retry);
  retry();
  await group.time.advance(100);
  expect([found[0], found.at(-1)]).toEqual([null, expect.objectContaining({ order: 0 })]);
  for (let key = 0; key < 20; key += 1) expect((await finish(put(key % 2 ? leader : follower, key * 29))).type).toBe('replied');
  for (const [at, member] of [leader, follower].entries()) {
    expect(countsOf(member).readAhead - (before[at]?.readAhead ?? 0)).toBeGreaterThan(15);
    expect(countsOf(member).misses - (before[at]?.misses ?? 0)).toBeLessThan(3);
  }
});

test('INFO shows recent misses, and waits that have not blocked the thread', async () => {
  const { group, leader, run } = await withColdData(1, (key) => `SET k${key} ${noiseOf(key, 1800)}`);
  const info = async (name: string): Promise<number> =>
    Number(new RegExp(`${name}:([\\d.]+)`).exec((await run(['INFO quorate'])).join())?.[1]);
  await group.time.advance(63_000);
  expect([await info('page_cache_hit_ratio'), await info('page_wait_ratio')]).toEqual([1, 0]);
  const { file } = group.servingOf(leader).replica.state.pages.cache;
  const readLater = file.readLater.bind(file);
  file.readLater = (...call) => new Promise<void>((resolve) => group.time.schedule(600, resolve)).then(() => readLater(...call));
  evictAll(group, leader);
  await run(some(5, (key) => `GET k${key}`));
  await group.time.advance(1100);
  expect(await info('page_cache_hit_ratio')).toBeLessThan(0.9);
  expect(await info('page_wait_ratio')).toBeGreaterThanOrEqual(0.009);
  expect(await info('volume_used_bytes')).toBeGreaterThan(KEYS * VALUE.length);
});

test('a cold write through a follower holds up no other connection of that follower', async () => {
  const { group, leader, run } = await withColdData(3, strings);
  evictAll(group, leader);
  await run(['SET hot 1']);
  const [follower, { file }] = [present(group.followers()[0], 'of three'), group.servingOf(leader).replica.state.pages.cache];
  const readLater = file.readLater.bind(file);
  file.readLater = (...read) => new Promise((resolve) => group.time.schedule(500, () => resolve(readLater(...read))));
  const waiting = await new MemberClient(group, follower).send('APPEND k5 x', 'INCR hot');
  const other = await new MemberClient(group, follower).send('INCR hot');
  await group.time.advance(200);
  expect([other.take(), waiting.take()]).toEqual([[':2'], []]);
  await group.time.advance(8000);
  expect(waiting.take()).toEqual([':1801', ':3']);
});

test('S14: a late answer to the previous process of a follower is not taken for an answer to the new one', async () => {
  const { group, leader, run } = await withColdData(3, strings);
  await run(['SET k6 short']);
  await run(some(KEYS, (key) => strings(KEYS + key)));
  evictAll(group, leader);
  const [follower, { file }] = [present(group.followers()[0], 'of three'), group.servingOf(leader).replica.state.pages.cache];
  const [readLater, held] = [file.readLater.bind(file), [] as (() => void)[]];
  file.readLater = (...read) => new Promise((resolve) => held.push(() => resolve(readLater(...read))));
  const inNewProcess = async (command: string): Promise<MemberClient> => {
    await group.kill(follower);
    await group.start(follower);
    await group.until('it is ready', () => follower.node?.readiness().ready === true);
    const client = await new MemberClient(group, follower).send(command);
    await group.time.advance(100);
    return client;
  };
  await inNewProcess('APPEND k5 x');
  const client = await inNewProcess('APPEND k6 x');
  file.readLater = readLater;
  for (const release of held) release();
  await group.time.advance(1000);
  expect([client.take(), await run(['STRLEN k5'])]).toEqual([[':6'], [':1801']]);
});

test('a leader that is cut off while it cools keys undoes its uncommitted writes', async () => {
  const { group, leader } = await withColdData(3, strings);
  const { state } = group.servingOf(leader).replica;
  group.isolate(leader);
  // They exceed the cache, so they would have to cool at once.
  const pairs = some(KEYS, (key) => `new${key} ${noiseOf(KEYS + key, 1800)}`);
  await new MemberClient(group, leader).send(`MSET ${pairs.join(' ')}`);
  await group.until('the write has run', () => !state.drafts.isEmpty);
  await group.until('another member leads', () =>
    group.running().some((each) => each !== leader && group.servingOf(each).replica.status.role === 'leader'),
  );
  const other = present(
    group.running().find((each) => each !== leader),
    'of three',
  );
  await group.time.advance(10_000);
  expect(contentsOf(state)).toEqual(contentsOf(group.servingOf(other).replica.state));
  expect(stateProblems(state)).toEqual([]);
});

test('a blocking command whose client leaves while it waits for the disk takes no later element', async () => {
  const { group, leader, run } = await withColdData(1, strings);
  evictAll(group, leader);
  const { file } = group.servingOf(leader).replica.state.pages.cache;
  const readLater = file.readLater.bind(file);
  file.readLater = (...read) => new Promise((resolve) => group.time.schedule(500, () => resolve(readLater(...read))));
  const worker = group.connect(leader);
  worker.write(commandOf('BLPOP', 'jobs', '0'), () => undefined);
  await group.time.advance(50);
  worker.close();
  await group.time.advance(5000);
  expect([await run(['RPUSH jobs a']), await run(['LLEN jobs'])]).toEqual([[':1'], [':1']]);
});

test('writers that outrun cooling are slowed, and only until it has caught up', async () => {
  const { group, leader, run } = await withColdData(1, strings);
  const { cooler, replica } = group.servingOf(leader);
  const { file } = replica.state.pages.cache;
  const writeLater = file.writeLater.bind(file);
  file.writeLater = (...write) => writeLater(...write).then(() => new Promise((resolve) => group.time.schedule(300, resolve)));
  await run(some(KEYS, (key) => strings(KEYS + key)).slice(0, 400));
  expect(cooler.writeLimit?.reason).toBe('cooling');
  file.writeLater = writeLater;
  await group.time.advance(5000);
  expect(cooler.writeLimit).toBeNull();
});

test('the reads of a pipeline on a large collection wait for the disk together', async () => {
  const { group, leader } = await withColdData(1, list);
  evictAll(group, leader);
  const { file } = group.servingOf(leader).replica.state.pages.cache;
  const readLater = file.readLater.bind(file);
  file.readLater = (...read) => new Promise((resolve) => group.time.schedule(100, () => resolve(readLater(...read))));
  const client = await new MemberClient(group, leader).send(...some(12, (key) => `LINDEX l ${key}`));
  await group.time.advance(1000);
  expect(client.take()).toEqual(new Array(12).fill(VALUE));
});

test('S18: looking ahead in a pipeline of long reads takes little work', async () => {
  const { group, leader, run } = await withColdData(1, strings);
  for (let first = 0; first < 4000; first += 500)
    await run([`ZADD ranking ${Array.from({ length: 500 }, (_, at) => `${first + at} member:${first + at}`).join(' ')}`]);
  evictAll(group, leader);
  const { readAhead } = group.servingOf(leader).replica.state;
  const { tryRead } = readAhead;
  let trials = 0;
  readAhead.tryRead = (command) => {
    trials += 1;
    tryRead(command);
  };
  expect(await run(new Array(50).fill('ZRANGE ranking 0 500'))).toHaveLength(50 * 501);
  expect(trials).toBeGreaterThan(0);
  expect(trials).toBeLessThan(40);
});

test('the attempts of a write add no entries to the log', async () => {
  const { group, leader, run } = await withColdData(1, list);
  evictAll(group, leader);
  const { replica } = group.servingOf(leader);
  const { lastIndex } = replica;
  expect(await run(['LINSERT l BEFORE absent x'])).toEqual([':-1']);
  expect(replica.lastIndex).toBe(lastIndex + 1);
});

test('S30: the abandoned attempts of a transaction leave no fork behind', async () => {
  const { group, leader, run } = await withColdData(1, list);
  await run([`SET long ${noiseOf(1, 100_000)}`]);
  await group.time.advance(3000);
  evictAll(group, leader);
  const { pages } = group.servingOf(leader).replica.state;
  const { pins } = pages.counts;
  const client = await new MemberClient(group, leader).send('MULTI', 'GET long', 'LINDEX l 600', 'EXEC');
  await group.until('it is answered', () => client.takeOutput().endsWith(`${VALUE}\r\n`));
  await group.time.advance(1000);
  expect(pages.counts.pins).toBe(pins);
});

test.each([
  ['until its cache is filled', 2000, 10_000],
  ['for at most 30 s', 600_000, 31_000],
])('S21: after a start, a follower is not ready %s', async (_, readMs, readyMs) => {
  const { group } = await withColdData(3, strings);
  const follower = present(group.followers()[0], 'of three');
  void group.servingOf(follower).takeSnapshot();
  await group.time.advance(3000);
  await group.stop(follower);
  const openPages = follower.disk.openPages.bind(follower.disk);
  follower.disk.openPages = async (path) => {
    const file = await openPages(path);
    const readLater = file.readLater.bind(file);
    file.readLater = (...read) => {
      file.readLater = readLater;
      return new Promise((resolve) => group.time.schedule(readMs, () => resolve(readLater(...read))));
    };
    return file;
  };
  void group.start(follower);
  await group.time.advance(1500);
  expect(follower.node?.readiness()).toEqual({ ready: false, reason: 'filling its cache' });
  await group.until('it is ready', () => follower.node?.readiness().ready === true, readyMs);
});

test('changes of cold keys count towards the time of a replay, and reads do not', async () => {
  const { group, leader, run } = await withColdData(1, strings);
  await group.time.advance(3000);
  const { replica } = group.servingOf(leader);
  const msOf = async (commands: readonly string[]): Promise<number> => {
    const { applyingMs } = replica;
    await run(commands);
    return replica.applyingMs - applyingMs;
  };
  expect(await msOf([`EXISTS ${some(20, (key) => `k${key}`).join(' ')}`])).toBeLessThan(0.25);
  expect(await msOf([`DEL ${some(20, (key) => `k${key}`).join(' ')}`])).toBeGreaterThan(0.5);
});

test.each(['EXISTS', 'MGET', 'DEL'])(
  'S18: the member looks at the clock while %s searches the layers for many keys',
  async (name) => {
    // The values shrink so much that many searches need no disk.
    const { group, run } = await withColdData(1, (key) => `SET k${key} ${VALUE}`);
    await group.time.advance(3000);
    const [searches, looks] = [jest.spyOn(Directory.prototype, 'search'), jest.spyOn(Watchdog.prototype, 'onWork')];
    try {
      await run([`${name} ${some(KEYS, (key) => `k${key}`).join(' ')}`]);
      const order = searches.mock.invocationCallOrder;
      const ends = [...looks.mock.invocationCallOrder, Infinity];
      const gaps = ends.map((end, at) => order.filter((call) => call > (ends[at - 1] ?? 0) && call < end).length);
      expect(order.length).toBeGreaterThan(KEYS / 2);
      expect(Math.max(...gaps)).toBeLessThanOrEqual(100);
    } finally {
      jest.restoreAllMocks();
    }
  },
);
