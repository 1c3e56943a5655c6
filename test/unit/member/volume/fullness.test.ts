/** Rule S17: all members say when writes are refused for lack of space, and a cache evicts instead. */
import { createHash } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { FULL_HOLD_MS } from '../../../../src/member/volume/fullness.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup } from '../../../support/node-group.ts';

const MIB = 2 ** 20;
const noise = (key: string, length: number): string =>
  createHash('shake128', { outputLength: length }).update(key).digest('base64').slice(0, length);

/** Three members, filled with values of this length until one is refused. */
async function filled(valueBytes: number) {
  const group = await NodeGroup.create(3, { dataBytesMax: MIB });
  const leader = present(group.leader(), 'a leader');
  let count = 0;
  const add = (bytes = valueBytes): Promise<string> => group.run(leader, 'SET', `key${(count += 1)}`, 'v'.repeat(bytes));
  const said = async (afterMs = 200): Promise<string[]> => {
    await group.time.advance(afterMs);
    return [...new Set(group.members.map((member) => group.servingOf(member).space.fullness))];
  };
  while ((await add()) === 'OK') expect(await said(0)).toEqual(['no']);
  expect(group.servingOf(leader).replica.state.dataBytes).toBeLessThan(MIB);
  return { group, leader, add, said };
}

test('all members say that writes fail just below the limit, until there is room', async () => {
  const { group, leader, add, said } = await filled(30_000);
  expect(await said()).toEqual(['memory']);
  expect(await said(2 * FULL_HOLD_MS)).toEqual(['memory']);
  await group.run(leader, 'DEL', 'key1', 'key2', 'key3', 'key4');
  expect(await said()).toEqual(['no']);
  expect(await add()).toBe('OK');
});

test('they keep saying so while deletes only make room for single writes', async () => {
  const { group, leader, add, said } = await filled(30_000);
  for (let number = 1; number <= 12; number += 1) {
    await group.run(leader, 'DEL', `key${number}`);
    expect(await said(1000)).toEqual(['memory']);
    expect([await add(), await add()]).toEqual(['OK', expect.stringMatching(/^OOM/)]);
  }
  await group.run(leader, 'DEL', 'key13');
  expect(await said(FULL_HOLD_MS + 200)).toEqual(['no']);
});

test('one large write that has failed is forgotten', async () => {
  const { said } = await filled(600_000);
  expect(await said()).toEqual(['memory']);
  expect(await said(FULL_HOLD_MS)).toEqual(['no']);
});

test('all members say that the disks of the followers stop writes, until those have room', async () => {
  const volumes = [0, 1, 2].map(() => ({ capacityBytes: 1024 * MIB }));
  const group = await NodeGroup.create(3, {}, (at) => present(volumes[at], 'of three'));
  const leader = present(group.leader(), 'a leader');
  const others = volumes.filter((_, at) => group.members[at] !== leader);
  const allSay = (fullness: string) => () => group.members.every((each) => group.servingOf(each).space.fullness === fullness);
  for (const volume of others) volume.capacityBytes = MIB;
  await group.until('all say so', allSay('disk'));
  expect(group.leader()).toBe(leader);
  expect(await group.run(leader, 'SET', 'key', 'v')).toBe('OOM');
  for (const volume of others) volume.capacityBytes = 1024 * MIB;
  await group.until('none says so', allSay('no'));
  expect(await group.run(leader, 'SET', 'key', 'v')).toBe('OK');
});

test('a cache evicts instead of refusing when its limit is more than its disk holds', async () => {
  const group = await NodeGroup.create(1, { dataBytesMax: 64 * MIB, snapshotLogBytes: MIB }, () => ({ capacityBytes: 10 * MIB }));
  const member = present(group.leader(), 'a leader');
  await new MemberClient(group, member).send('CONFIG SET maxmemory-policy allkeys-lru');
  for (let number = 0; number < 300; number += 1) {
    expect(await group.run(member, 'SET', `key${number}`, noise(`key${number}`, 40_000))).toBe('OK');
    await group.time.advance(20);
  }
  expect(group.servingOf(member).replica.state.dataBytes).toBeGreaterThan(4 * MIB);
  expect(group.servingOf(member).space.fullness).toBe('no');
});
