/** Rule S3: the old folder of a member that has joined again gives way to the data. */
import { expect, test } from '@jest/globals';
import { randomBytes } from 'node:crypto';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';

const MIB = 1024 * 1024;
const VALUE_BYTES = 50_000;

async function rejoined(keysMeanwhile: number) {
  const group = await NodeGroup.create(3, { snapshotLogBytes: MIB / 4, keptLogBytesMax: 0, trailingEntries: 0 }, (position) => ({
    capacityBytes: position === 2 ? 16 * MIB : 2 ** 40,
  }));
  const member = group.member('node-3');
  if (group.leader() === member) void group.servingOf(member).admin.transferLeadership(null);
  await group.time.advance(1000);
  const leader = present(group.leader(), 'a leader');
  let keys = 0;
  const fill = async (end: number) => {
    for (; keys < end; keys += 1) {
      expect(await group.run(leader, 'SET', `key:${keys}`, randomBytes(VALUE_BYTES / 2).toString('hex'))).toBe('OK');
      await group.time.advance(100);
    }
  };
  const change = async (wanted: Parameters<ReturnType<typeof group.servingOf>['admin']['changeConfiguration']>[0]) => {
    const { admin, replica } = group.servingOf(leader);
    const changed = admin.changeConfiguration(wanted, replica.status.configuration.index);
    await group.time.advance(1000);
    expect(await changed).toMatchObject({ ok: true });
  };
  await fill(100);
  await change({ type: 'remove', id: group.idOf(member) });
  await group.until('it has set its folder aside', () => member.logged.includes('data-folder-replaced'));
  await fill(keys + keysMeanwhile);
  const aside = () => present(member.node, 'it runs').dataFolder.asideFolder;
  expect(aside()).not.toBeNull();
  await change({ type: 'add-learner', id: group.idOf(member), name: member.name });
  const untilItHasAll = () => group.until('it has all keys', () => member.node?.serving?.replica.state.keys === keys);
  return { group, member, fill, aside, untilItHasAll };
}

test('the old folder is deleted before the volume is full', async () => {
  const { group, member, fill, aside, untilItHasAll } = await rejoined(0);
  await fill(220);
  await untilItHasAll();
  expect(aside()).toBeNull();
  expect((await member.disk.list('')).filter((name) => name.startsWith('aside-'))).toEqual([]);
  expect(group.servingOf(member).volume.isFull).toBe(false);
});

test('it makes room for a copy of data that has grown meanwhile', async () => {
  const { aside, untilItHasAll } = await rejoined(120);
  await untilItHasAll();
  expect(aside()).toBeNull();
});
