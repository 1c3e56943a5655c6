/** Rule S17: a write that needs more than the pool gets the memory of the cache, on every member. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

const MIB = 2 ** 20;
const SHARES = { cacheShareBytes: 16 * MIB, poolBytes: 4 * MIB };
const LIMITS = { cacheBytesMax: 16 * MIB, dataBytesMax: 100 * MIB, logMemoryBytesMax: MIB, trailingBytesMax: MIB / 2 };
const RELEASE = `local due = redis.call('ZRANGE', 'later', 0, -1)
redis.call('DEL', 'later')
for _, job in ipairs(due) do redis.call('RPUSH', 'now', job) end
return #due`.replaceAll(/\s/g, '\t');

async function withFullCaches(featureLevel = 6) {
  const group = await NodeGroup.create(3, LIMITS, undefined, undefined, featureLevel);
  const leader = present(group.leader(), 'elected');
  const memoryOf = ({ node }: GroupMember) => present(node, 'it runs').memory;
  for (const member of group.members) memoryOf(member).shares = SHARES;
  const run = async (command: string): Promise<string | undefined> => {
    const [client, replies] = [await new MemberClient(group, leader).send(command), new Array<string>()];
    await group.until('it is answered', () => replies.push(...client.take()) > 0, 60_000);
    return replies[0];
  };
  for (let file = 0; file < 64; file += 1) await run(`SET file:${file} ${'f'.repeat(MIB / 4)}`);
  const addJobs = async (count: number): Promise<void> => {
    for (let job = 0; job < count; job += 1) await run(`ZADD later ${job} ${String(job).padEnd(50_000, 'j')}`);
    await group.time.advance(1100);
  };
  const cacheMibs = (): number[] =>
    group.members.map((member) => group.servingOf(member).replica.state.pages.cache.bytesMax / MIB);
  return { group, run, addJobs, cacheMibs };
}

test('a script moves more due jobs than the pool holds, and the caches get their memory back', async () => {
  const { group, run, addJobs, cacheMibs } = await withFullCaches();
  await addJobs(80);
  expect(await run(`EVAL ${RELEASE} 0`)).toBe(':80');
  await group.time.advance(100);
  expect(cacheMibs()).toEqual([4, 4, 4]);
  await group.time.advance(3000);
  expect([await run('LLEN now'), cacheMibs()]).toEqual([':80', [16, 16, 16]]);
});

test('a script that needs even more fails, and changes nothing', async () => {
  const { run, addJobs } = await withFullCaches();
  await addJobs(200);
  expect(await run(`EVAL ${RELEASE} 0`)).toMatch(/^-ERR/);
  expect(await run('ZCARD later')).toBe(':200');
});

test('a DEL of more hot records than the pool holds succeeds', async () => {
  const { group, run } = await withFullCaches(4);
  const keys = Array.from({ length: 2500 }, (_, at) => `k${at}`);
  for (let at = 0; at < keys.length; at += 50)
    await run(
      `MSET ${keys
        .slice(at, at + 50)
        .map((key) => `${key} ${'v'.repeat(2900)}`)
        .join(' ')}`,
    );
  await group.time.advance(1100);
  expect(await run(`DEL ${keys.join(' ')}`)).toBe(':2500');
});
