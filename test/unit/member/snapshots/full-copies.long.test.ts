/** What a cluster has accepted fits a new member and a restore with the same volume (rule S17). */
import { crc32 } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { assert, present } from '../../../../src/base/assert.ts';
import { FIRST_GENERATION } from '../../../../src/base/ids.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { RestoreScratch } from '../../../../src/server/restore-scratch.ts';
import { installRestored, RestoreUpload } from '../../../../src/server/restore-upload.ts';
import { CLUSTER, NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

const VOLUME_BYTES = 8 * 1024 * 1024;
/** The proportions of a pod with 512Mi of memory and a volume of 1Gi. */
const LIMITS = {
  ...{ dataBytesMax: undefined, snapshotLogBytes: VOLUME_BYTES / 32, cacheBytesMax: VOLUME_BYTES / 6 },
  ...{ logMemoryBytesMax: VOLUME_BYTES / 32, trailingBytesMax: VOLUME_BYTES / 64 },
};
/** Numbered keys with a TTL compress well, and their deadlines arrive in order. So those fill most of the volume, in full pages. */
const SCRIPT =
  "for n = ARGV[1], ARGV[1] + 49 do redis.call('set', string.rep('catalog/', 50) .. 1e6 + n, 1, 'ex', 86400) end return 1";

async function twoEmptyMembers(): Promise<[NodeGroup, GroupMember, GroupMember]> {
  const group = new NodeGroup(2, LIMITS, () => ({ capacityBytes: VOLUME_BYTES }));
  for (const member of group.members) await group.start(member);
  return [group, group.member('node-1'), group.member('node-2')];
}

async function join(group: NodeGroup, first: GroupMember, second: GroupMember): Promise<void> {
  const { admin, replica } = group.servingOf(first);
  const { clusterId, generation } = present(first.node?.dataFolder.identity.membership, 'it is a member');
  await second.node?.join({ clusterId, generation, leader: null });
  await group.until('the leader takes changes', () => replica.status.settled);
  void admin.changeConfiguration(
    { type: 'add-learner', id: group.idOf(second), name: second.name },
    replica.status.configuration.index,
  );
  await group.until('it has all keys', () => second.node?.serving?.replica.state.keys === replica.state.keys);
  expect([second.logged.includes('pages-adopted'), second.logged.includes('snapshot-not-received')]).toEqual([true, false]);
}

test('a volume that is full of TTLs fits a new member, a restore, and the second member after that', async () => {
  const [group, first, second] = await twoEmptyMembers();
  const members = [{ id: group.idOf(first), name: first.name }];
  await first.node?.bootstrap({ clusterId: CLUSTER, generation: FIRST_GENERATION, epoch: 1, members });
  await group.until('it is ready', () => first.node?.readiness().ready === true);
  await group.time.advance(1100);
  let reply = '1';
  for (let count = 0; reply === '1'; count += 50) {
    reply = await group.run(first, 'EVAL', SCRIPT, '0', `${count}`);
    await group.time.advance(50);
  }
  const { state } = group.servingOf(first).replica;
  expect([reply, state.pages.store.usedBytes > VOLUME_BYTES / 2]).toEqual([expect.stringContaining('OOM'), true]);
  await join(group, first, second);

  const [restored, one, other] = await twoEmptyMembers();
  const node = present(one.node, 'it runs');
  const scratch = await RestoreScratch.open({ disk: one.disk, random: new SeededRandom(1) }, LIMITS.cacheBytesMax, true);
  const upload = new RestoreUpload(scratch);
  let [offset, checksum] = [0, 0];
  for (const chunk of state.chunks()) {
    expect(await upload.receive({ offset, dataBytes: state.dataBytes }, chunk, 0.43 * VOLUME_BYTES)).toMatchObject({ ok: true });
    [offset, checksum] = [offset + chunk.length, crc32(chunk, checksum)];
  }
  const loaded = upload.finish({ crc32: checksum });
  assert(loaded.ok, 'the backup is whole');
  const request = { memberId: restored.idOf(one), clusterId: CLUSTER, index: 1000 };
  void node.restore(request.memberId, () => installRestored(node.ports, node.config, request, loaded.value, scratch));
  await restored.until('it is ready', () => node.readiness().ready);
  expect(restored.servingOf(one).replica.state.keys).toBe(state.keys);
  await join(restored, one, other);
});
