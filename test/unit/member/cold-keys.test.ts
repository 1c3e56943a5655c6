/** With more data than the cache holds, pages are read while the member does other work. */
import { expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { PAGE_BYTES } from '../../../src/pages/layout.ts';
import { MemberClient } from '../../support/member-client.ts';
import { NodeGroup } from '../../support/node-group.ts';
import type { GroupMember } from '../../support/node-group.ts';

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
  ['GET', (key: number) => `SET k${key} ${VALUE}`, (key: number) => `GET k${key}`],
  ['GETRANGE of a long value', (key: number) => `SET k${key} ${VALUE.repeat(3)}`, (key: number) => `GETRANGE k${key} 0 1799`],
  ['HGET of a large hash', (key: number) => `HSET h f${key} ${VALUE}`, (key: number) => `HGET h f${key}`],
])('a pipeline of %s never blocks the thread', async (_, load, read) => {
  const { leader, run, countsOf } = await withColdData(1, load);
  await run(some(3, read));
  const before = countsOf(leader);
  expect(await run(some(200, read))).toEqual(new Array(200).fill(VALUE));
  expect(countsOf(leader).readAhead - before.readAhead).toBeGreaterThan(50);
  expect(countsOf(leader).misses - before.misses).toBeLessThan(5);
});

test('a follower loads the pages of entries before it applies them', async () => {
  const { group, run, countsOf } = await withColdData(3, (key) => `SET k${key} ${VALUE}`);
  const follower = present(group.followers()[0], 'of three');
  const before = countsOf(follower);
  for (const command of some(100, (key) => `SET k${key} ${VALUE.toUpperCase()}`)) await run([command]);
  expect(countsOf(follower).readAhead - before.readAhead).toBeGreaterThan(25);
  expect(countsOf(follower).misses - before.misses).toBeLessThan(5);
  expect(await group.run(follower, 'GET', 'k97')).toBe(VALUE.toUpperCase());
});

test('the leader loads the pages of forwarded writes before it runs them, and keeps their order', async () => {
  const { group, leader, countsOf } = await withColdData(3, (key) => `SET k${key} ${VALUE}`);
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
  const { group, leader, run } = await withColdData(1, (key) => `SET k${key} ${VALUE}`);
  await run([...some(20, (key) => `GET k${key}`), 'SET hot 1']);
  const { file } = group.servingOf(leader).replica.state.pages.cache;
  const readLater = file.readLater.bind(file);
  file.readLater = (...read) => new Promise((resolve) => group.time.schedule(2000, () => resolve(readLater(...read))));
  const waiting = await new MemberClient(group, leader).send(...some(40, (key) => `STRLEN k${key + 1}`).slice(20));
  expect(await run(['GET hot'])).toEqual(['1']);
  expect(waiting.take()).toEqual([]);
  await group.time.advance(20_000);
  expect(waiting.take()).toEqual(new Array(20).fill(':1800'));
});
