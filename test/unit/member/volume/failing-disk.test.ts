/**
 * Trap 18, with complete nodes: after a failed sync, the disk's contents are uncertain, so the process exits without trying again
 * (rule S10). It also exits if its pages can't be written (rule S32).
 */
import { randomBytes } from 'node:crypto';
import { describe, expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { FIRST_GENERATION, parseClusterId } from '../../../../src/base/ids.ts';
import { PAGES_FILE } from '../../../../src/replication/log/data-folder.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

const CLUSTER_ID = present(parseClusterId('orders'), 'a cluster id');

/** Makes every later sync of the log fail. */
async function breakDisk(group: NodeGroup, member: GroupMember): Promise<{ readonly syncs: () => number }> {
  await group.stop(member);
  let isBroken = false;
  let syncs = 0;
  member.disk = member.disk.fork({
    fault: ({ kind, path }) => {
      if (!isBroken || kind !== 'datasync' || !path.startsWith('current/wal/')) return null;
      syncs += 1;
      return 'EIO';
    },
  });
  await group.start(member);
  await group.until('it follows or leads', () => group.servingOf(member).replica.status.leader !== null);
  await group.time.advance(1000);
  isBroken = true;
  return { syncs: () => syncs };
}

describe('a failed sync', () => {
  test('S10: ends the process, and writes that depend on it are never acknowledged (trap 18)', async () => {
    const group = await NodeGroup.create(1);
    const alone = present(group.members[0], 'a member');
    const { syncs } = await breakDisk(group, alone);
    const outcome = group.begin(alone, 'SET', 'key', 'value');
    await group.until('the node reports why it must exit', () => alone.fatal.length > 0);
    expect(alone.fatal[0]).toMatch(/EIO|injected/);
    await group.time.advance(2000);
    expect(outcome()?.type).not.toBe('replied');
    // A second sync would succeed without writing anything, because the kernel has marked the pages clean.
    expect(syncs()).toBe(1);
    expect(alone.fatal).toHaveLength(1);
  });

  test('S10: ends only the follower with the failed disk; the others continue', async () => {
    const group = await NodeGroup.create(3);
    const follower = present(group.followers()[0], 'a follower');
    await breakDisk(group, follower);
    await group.until('there is a leader', () => group.leader() !== null);
    const leader = present(group.leader(), 'a leader');
    expect(leader).not.toBe(follower);
    expect(await group.run(leader, 'SET', 'key', 'value')).toBe('OK');
    await group.until('the follower reports why it must exit', () => follower.fatal.length > 0);
    await group.kill(follower);
    expect(await group.run(leader, 'SET', 'key', 'again')).toBe('OK');
  });

  test('S10: ends the process even while a removed member moves its folder aside, and rejects calls', async () => {
    let isBroken = false;
    const group = await NodeGroup.create(3, {}, () => ({
      fault: ({ kind, path }) => (isBroken && kind === 'syncFolder' && path === '' ? 'EIO' : null),
    }));
    const leader = present(group.leader(), 'a leader');
    const follower = present(group.followers()[0], 'a follower');
    const { replica, admin } = group.servingOf(leader);
    const id = group.idOf(follower);
    const { clusterId, generation } = present(follower.node?.dataFolder.identity.membership, 'it is a member');
    isBroken = true;
    void admin.changeConfiguration({ type: 'remove', id }, replica.status.configuration.index);
    await group.until('it reports why it must exit', () => follower.fatal.length > 0);
    const asked = present(follower.node, 'the node runs').join({ clusterId, generation, leader: null });
    await expect(asked).rejects.toThrow(/EIO|injected/);
    expect(follower.fatal).toHaveLength(1);
  });

  test('S10: ends the process even while the cluster is created; the next start opens what is on disk', async () => {
    const group = new NodeGroup(1, {}, () => ({
      fault: ({ kind, path }) => (kind === 'datasync' && path.startsWith('current/wal/') ? 'EIO' : null),
    }));
    const alone = present(group.members[0], 'a member');
    await group.start(alone);
    const members = [{ id: group.idOf(alone), name: alone.name }];
    const request = { clusterId: CLUSTER_ID, generation: FIRST_GENERATION, epoch: 1, members };
    await expect(present(alone.node, 'the node runs').bootstrap(request)).rejects.toThrow();
    expect(alone.fatal).toHaveLength(1);
    await group.kill(alone);
    await group.start(alone);
    await group.until('it leads', () => group.leader() === alone);
  });
});

describe('pages that cannot be written', () => {
  test('S32: end the leader in the middle of a script, and no other member gets the first half', async () => {
    const broken = new Set<number>();
    const group = await NodeGroup.create(3, {}, (at) => ({
      fault: ({ kind, path }) => (broken.has(at) && kind === 'write' && path.startsWith(PAGES_FILE) ? 'EIO' : null),
    }));
    const leader = present(group.leader(), 'a leader');
    const follower = present(group.followers()[0], 'a follower');
    await group.run(leader, 'SET', 'original', randomBytes(30_000).toString('base64'));
    broken.add(group.members.indexOf(leader));
    // The cache keeps the pages that it can't write, and has no room for all of these.
    const copies = "for i = 1, 200 do redis.call('copy', 'original', 'copy' .. i) end";
    const outcome = group.begin(follower, 'EVAL', `redis.call('incr', 'begun') ${copies} redis.call('incr', 'ended')`, '0');
    await group.until('the leader reports why it must exit', () => leader.fatal.length > 0);
    expect(leader.fatal).toEqual([expect.stringContaining('failed to write pages')]);
    await group.time.advance(100);
    await group.kill(leader);
    await group.until('the script has an outcome', () => group.leader() !== null && outcome() !== null);
    expect(await group.run(follower, 'MGET', 'begun', 'ended')).toBe('null null');
    expect(textOf(outcome())).toBe('LOADING');
  });
});
