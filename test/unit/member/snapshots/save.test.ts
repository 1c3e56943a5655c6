/** Saving a snapshot of a running cluster: only from a leader confirmed by a quorum, with every acknowledged write, from a file. */
import { describe, expect, test } from '@jest/globals';
import { readSaved } from '../../../../src/backup/recovery/saved-file.ts';
import { APPLY_BYTES_PER_TURN } from '../../../../src/member/settings/limits.ts';
import { present } from '../../../../src/base/assert.ts';
import { CONCURRENT_SAVES_MAX } from '../../../../src/member/snapshots/save.ts';
import type { SnapshotCopy } from '../../../../src/member/snapshots/save.ts';
import type { Result } from '../../../../src/base/result.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import { commandOf } from '../../../support/commands.ts';
import { completeThroughMs } from '../../../../src/server/site-calls.ts';

async function withLeader(): Promise<{ readonly group: NodeGroup; readonly leader: GroupMember }> {
  const group = await NodeGroup.create(3);
  return { group, leader: present(group.leader(), 'a leader') };
}

/** Returns the result of a save, advancing time until there is one. */
async function saveAt(group: NodeGroup, member: GroupMember): Promise<SnapshotCopy | string> {
  const ended: (SnapshotCopy | string)[] = [];
  void group
    .servingOf(member)
    .saver.save()
    .then((outcome) => ended.push(outcome.ok ? outcome.value : outcome.reason));
  await group.until('the call ends', () => ended.length > 0);
  return present(ended[0], 'it ended');
}

function copyOf(outcome: SnapshotCopy | string): SnapshotCopy {
  if (typeof outcome === 'string') throw new Error(outcome);
  return outcome;
}

async function readBack(copy: SnapshotCopy) {
  const file = await new SimulatedDisk({ hop: () => Promise.resolve() }).open('saved', { create: true });
  let offset = 0;
  for await (const bytes of copy.bytes) {
    await file.write(offset, [bytes]);
    offset += bytes.length;
  }
  copy.end();
  const saved = await readSaved(file);
  return present(saved.ok ? saved.value : null, 'the snapshot is complete');
}

describe('a saved snapshot of a running cluster', () => {
  test('contains everything that was acknowledged before, and nothing later', async () => {
    const { group, leader } = await withLeader();
    for (const key of ['a', 'b', 'c']) expect(await group.run(leader, 'SET', key, 'before')).toBe('OK');
    const copy = copyOf(await saveAt(group, leader));
    expect(await group.run(leader, 'SET', 'a', 'after')).toBe('OK');
    expect(await group.run(leader, 'SET', 'd', 'after')).toBe('OK');
    const { state, header, origin } = await readBack(copy);
    expect(state.keys).toBe(3);
    expect(state.read(commandOf('GET', 'a'), 0)).toMatchObject({ bytes: Buffer.from('before') });
    expect(header.base.index).toBe(copy.index);
    expect(header.base.configuration.members).toHaveLength(3);
    expect(origin).toMatchObject({ takenFrom: leader.name, generation: { number: 1 } });
  });

  test('succeeds while clients write more than the leader applies in one turn', async () => {
    const { group, leader } = await withLeader();
    const value = 'v'.repeat(APPLY_BYTES_PER_TURN);
    const calls = group.connect(leader);
    let isWriting = true;
    const write = (key: string): void => calls.write(commandOf('SET', key, value), () => isWriting && write(key));
    for (let key = 0; key < 8; key += 1) write(String(key));
    copyOf(await saveAt(group, leader)).end();
    isWriting = false;
  });

  test('needs no file, and later writes and checkpoints change nothing for slow downloads', async () => {
    const { group, leader } = await withLeader();
    expect(await group.run(leader, 'SET', 'a', 'before')).toBe('OK');
    const outcomes: Result<SnapshotCopy, string>[] = [];
    for (let save = 0; save < CONCURRENT_SAVES_MAX; save += 1)
      void group
        .servingOf(leader)
        .saver.save()
        .then((outcome) => outcomes.push(outcome));
    await group.until('the downloads begin', () => outcomes.length === CONCURRENT_SAVES_MAX);
    const copies = outcomes.map((outcome) => copyOf(outcome.ok ? outcome.value : outcome.reason));
    expect(leader.disk.listing().join()).not.toContain('.snapshot');
    expect(await saveAt(group, leader)).toBe('busy');
    expect(await group.run(leader, 'SET', 'a', 'after')).toBe('OK');
    await group.servingOf(leader).takeSnapshot();
    for (const copy of copies)
      expect((await readBack(copy)).state.read(commandOf('GET', 'a'), 0)).toMatchObject({ bytes: Buffer.from('before') });
    expect(typeof (await saveAt(group, leader))).toBe('object');
  });

  test('S17: a download is cancelled if a full disk needs the space of its old data', async () => {
    let capacityBytes = 2 ** 40;
    const group = await NodeGroup.create(1, {}, () => ({
      get capacityBytes() {
        return capacityBytes;
      },
    }));
    const leader = present(group.leader(), 'a leader');
    await group.run(leader, 'SET', 'a', 'old');
    const [outdated, newest] = [copyOf(await saveAt(group, leader)), await replaced()];
    async function replaced(): Promise<SnapshotCopy> {
      expect(await group.run(leader, 'SET', 'a', 'b')).toBe('OK');
      await group.servingOf(leader).takeSnapshot();
      return copyOf(await saveAt(group, leader));
    }
    capacityBytes = 0;
    await group.until('the disk is full', () => group.servingOf(leader).volume.isFull);
    await group.until('no copy holds pages', () => group.servingOf(leader).volume.copiesBytes === 0);
    await expect(readBack(outdated)).rejects.toMatchObject({ code: 'ENOSPC' });
    expect((await readBack(newest)).state.keys).toBe(1);
  });

  test('S1: is not returned by a follower, or by an isolated leader', async () => {
    const { group, leader } = await withLeader();
    const [follower] = group.followers();
    expect(await saveAt(group, present(follower, 'a follower'))).toBe('not-leader');
    expect(await group.run(leader, 'SET', 'k', 'v')).toBe('OK');
    group.isolate(leader);
    expect(group.servingOf(leader).replica.status.role).toBe('leader');
    expect(await saveAt(group, leader)).toBe('not-leader');
    group.heal();
    // Rejected calls must not count as open copies.
    await group.until('there is a leader again', () => group.leader() !== null);
    const next = present(group.leader(), 'a leader');
    await group.until('a snapshot can be saved again', () => group.servingOf(next).replica.status.settled);
    expect((await readBack(copyOf(await saveAt(group, next)))).state.keys).toBe(1);
  });
});

test('a standby gives no backup of an incomplete copy', async () => {
  const { group, leader } = await withLeader();
  const { commands, replica } = group.servingOf(leader);
  const text = JSON.stringify({ history: '', epoch: 0, site: null, cluster: null, isCopying: true });
  await group.run(leader, 'SET', 'k', '1');
  commands.proposeOperation({ type: 'primary-site', text, payload: Buffer.alloc(0) }, () => undefined);
  await group.until('the copy has begun', () => replica.state.primarySite !== null);
  expect(await saveAt(group, leader)).toBe('standby-copying');
});

test.each([
  ['before its first copy', [], 'standby-copying'],
  ['only if it has no data of its own', ['SET', 'k', '1'], expect.objectContaining({ index: expect.any(Number) })],
])('a standby gives no backup %s', async (_name, write, expected) => {
  const { group, leader } = await withLeader();
  const { commands, replica } = group.servingOf(leader);
  if (write.length > 0) await group.run(leader, ...write);
  const text = JSON.stringify({ history: 'a', epoch: 0, site: null, cluster: null });
  commands.proposeOperation({ type: 'primary-site', text, payload: Buffer.alloc(0) }, () => undefined);
  await group.until('it has stopped writing', () => replica.state.primarySite !== null);
  expect(completeThroughMs(replica.state, null) > 0).toBe(write.length > 0);
  expect(await saveAt(group, leader)).toEqual(expected);
});
