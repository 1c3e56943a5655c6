/** Rule S5, with complete nodes: a member halts permanently once it has proof that its cluster has a higher generation. */
import { describe, expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import type { Generation } from '../../../../src/base/ids.ts';
import { parseClusterId } from '../../../../src/base/ids.ts';
import type { Result } from '../../../../src/base/result.ts';
import type { Recovered } from '../../../../src/backup/recovery/recover.ts';
import type { Outcome } from '../../../../src/member/calls/command-service.ts';
import { NodeService } from '../../../../src/member/calls/node-service.ts';
import type { RecoverRequest } from '../../../../src/api/admin-calls.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import { commandOf } from '../../../support/commands.ts';
import { inspectMember, recoverMember } from '../../../../src/backup/recovery/recover-own.ts';

const NEXT: Generation = { number: 2, id: 'a'.repeat(16) };

describe('S5: a join request with a higher generation', () => {
  test('stops a member of a lower generation for good, and leaves its data in place', async () => {
    const group = await NodeGroup.create(3);
    const leader = present(group.leader(), 'a leader');
    expect(await group.run(leader, 'SET', 'k', 'v')).toBe('OK');
    const node = present(leader.node, 'it runs');
    const { clusterId, generation } = present(node.dataFolder.identity.membership, 'it is a member');
    // Its own generation or a lower one has no effect.
    expect((await node.join({ clusterId, generation, leader: null })).ok).toBe(true);
    expect(await node.join({ clusterId, generation: { number: 0, id: 'f'.repeat(16) }, leader: null })).toMatchObject({
      ok: false,
      reason: { reason: 'other-generation' },
    });
    expect(node.halt).toBeNull();
    const other = present(parseClusterId('another-cluster'), 'an id');
    expect(await node.join({ clusterId: other, generation: NEXT, leader: null })).toMatchObject({
      ok: false,
      reason: { reason: 'other-cluster' },
    });
    expect(node.halt).toBeNull();
    expect(await node.join({ clusterId, generation: NEXT, leader: null })).toMatchObject({
      ok: false,
      reason: { reason: 'fenced' },
    });
    expect(node.halt).toMatchObject({ reason: 'HigherGeneration', needsReplacement: true });
    expect(node.serving).toBeNull();
    expect(node.readiness()).toMatchObject({ ready: false, reason: expect.stringMatching(/^halted: /) });
    const service = new NodeService(node, 1);
    const heard: Outcome[] = [];
    service.connectLocally().read(commandOf('GET', 'k'), (outcome) => heard.push(outcome));
    await group.until('it answers', () => heard.length > 0);
    expect(heard[0]).toMatchObject({ type: 'refused', code: 'LOADING', message: expect.stringMatching(/HigherGeneration/) });
    expect(service.facts()).toBeNull();
    expect(service.halt()).toMatchObject({ reason: 'HigherGeneration' });
    await group.stop(leader);
    await group.start(leader);
    expect(leader.node?.halt?.reason).toBe('HigherGeneration');
    expect(await leader.disk.list('current/wal')).not.toEqual([]);
    expect(leader.node?.dataFolder.identity.membership?.generation).toEqual(generation);
  });
});

describe('S5: a user recovers the remaining member', () => {
  /** All members have the key `k`. `left` is the member that will remain. */
  async function withOneLeft(size: number): Promise<{ readonly group: NodeGroup; readonly left: GroupMember }> {
    const group = await NodeGroup.create(size);
    const leader = present(group.leader(), 'a leader');
    const left = group.followers()[0] ?? leader;
    expect(await group.run(leader, 'SET', 'k', 'v')).toBe('OK');
    await group.until('it is applied', () => group.servingOf(left).replica.state.keys === 1);
    return { group, left };
  }

  async function orderFor({ node }: GroupMember): Promise<RecoverRequest> {
    const report = await inspectMember(present(node, 'it runs'));
    if (report.type !== 'member') throw new Error(report.message);
    const facts = present(
      report.log.type === 'whole' ? report.log.facts : report.log.salvaged,
      'the log has an undamaged beginning',
    );
    return { clusterId: report.clusterId, last: facts.last, dropped: facts.knownIds, acceptsDamage: false };
  }

  /** Advances time until the call returns. */
  async function recover(group: NodeGroup, { node }: GroupMember, order: RecoverRequest): Promise<Result<Recovered, string>> {
    const ended: Result<Recovered, string>[] = [];
    void recoverMember(present(node, 'it runs'), order, null).then((result) => ended.push(result));
    await group.until('the call returns', () => ended.length > 0);
    return present(ended[0], 'it returned');
  }

  test('during an election, the recovery waits, and is rejected once there is a new leader', async () => {
    const { group, left } = await withOneLeft(3);
    await group.kill(present(group.leader(), 'a leader'));
    await group.until('nobody leads', () => group.servingOf(left).replica.status.leader === null);
    const result = await recover(group, left, await orderFor(left));
    expect(result).toMatchObject({ ok: false, reason: expect.stringContaining('there is still a quorum') });
    expect(await group.run(present(group.leader(), 'a new leader'), 'GET', 'k')).toBe('v');
  });

  test('it continues alone with all its data; while there is a quorum, the recovery is rejected', async () => {
    const { group, left } = await withOneLeft(3);
    const node = present(left.node, 'it runs');
    const before = group.idOf(left);
    expect((await recover(group, left, await orderFor(left))).ok).toBe(false);
    for (const member of group.running().filter((each) => each !== left)) await group.kill(member);
    await group.until('nobody leads', () => group.servingOf(left).replica.status.leader === null);
    const order = await orderFor(left);
    const another = { ...order, last: { ...order.last, index: order.last.index + 1 } };
    expect((await recover(group, left, another)).ok).toBe(false);
    expect(group.idOf(left)).toBe(before);
    expect(await recover(group, left, order)).toMatchObject({ ok: true, value: { keys: 1, generation: { number: 2 } } });
    await group.until('it leads', () => group.leader() === left);
    expect(await group.run(left, 'GET', 'k')).toBe('v');
    expect(await group.run(left, 'SET', 'k', 'w')).toBe('OK');
    expect(group.servingOf(left).replica.status.configuration.members).toMatchObject([{ name: left.name, role: 'voter' }]);
    expect(node.dataFolder.identity.formerIds).toEqual([before]);
  });

  test('S37: under an operator, it rejects writes until enough voters have the data, also after a restart', async () => {
    const { group, left } = await withOneLeft(3);
    const others = group.running().filter((each) => each !== left);
    for (const member of group.running()) await group.kill(member);
    group.hasOperator = true;
    await group.start(left);
    expect(await recover(group, left, await orderFor(left))).toMatchObject({ ok: true });
    const outcome = async () => {
      await group.until('it leads', () => group.leader() === left);
      expect(await group.run(left, 'GET', 'k')).toBe('v');
      return group.run(left, 'SET', 'new', 'v');
    };
    expect(await outcome()).toMatch(/NOREPLICAS/);
    await left.node?.awaitVoters(3);
    await group.kill(left);
    await group.start(left);
    for (const other of others) {
      expect(await outcome()).toMatch(/NOREPLICAS/);
      other.disk = new SimulatedDisk();
      await group.start(other);
      const { clusterId, generation } = present(left.node?.dataFolder.identity.membership, 'it is a member');
      await other.node?.join({ clusterId, generation, leader: null });
      const [id, { admin, replica }] = [group.idOf(other), group.servingOf(left)];
      for (const change of [
        { type: 'add-learner', id, name: other.name },
        { type: 'promote', id },
      ] as const) {
        expect(await outcome()).toMatch(/NOREPLICAS/);
        const changed = admin.changeConfiguration(change, replica.status.configuration.index);
        await group.time.advance(2000);
        expect(await changed).toMatchObject({ ok: true });
      }
    }
    expect(await outcome()).toBe('OK');
  });

  test('S37: the operator can end the wait of a single member for good', async () => {
    const { group, left } = await withOneLeft(3);
    for (const member of group.running()) await group.kill(member);
    group.hasOperator = true;
    await group.start(left);
    await recover(group, left, await orderFor(left));
    await group.until('it leads', () => group.leader() === left);
    await left.node?.awaitVoters(0);
    expect(await group.run(left, 'SET', 'k', 'w')).toBe('OK');
    await group.stop(left);
    await group.start(left);
    await group.until('it leads', () => group.leader() === left);
    expect(await group.run(left, 'SET', 'k', 'x')).toBe('OK');
  });

  test('a member that was halted by a higher generation cannot be recovered, because both would serve', async () => {
    const { group, left } = await withOneLeft(3);
    const others = group.running().filter((each) => each !== left);
    for (const member of others) await group.kill(member);
    await group.until('there is no leader', () => group.servingOf(left).replica.status.leader === null);
    expect(await recover(group, left, await orderFor(left))).toMatchObject({ ok: true });
    await group.until('it leads', () => group.leader() === left);
    expect(await group.run(left, 'SET', 'k', 'acknowledged')).toBe('OK');

    // An old member returns and learns of the new generation. Then the recovered member restarts.
    const old = present(others[0], 'two others');
    await group.start(old);
    const { clusterId, generation } = present(left.node?.dataFolder.identity.membership, 'it is a member');
    await old.node?.join({ clusterId, generation, leader: null });
    expect(old.node?.halt?.reason).toBe('HigherGeneration');
    await group.kill(left);
    const again = { ok: false, reason: expect.stringMatching(/generation\b.* 2\b/) };
    expect(await recover(group, old, await orderFor(old))).toMatchObject(again);
    await group.stop(old);
    await group.start(old);
    expect(await recover(group, old, await orderFor(old))).toMatchObject(again);
    await group.start(left);
    await group.until('it leads again', () => group.leader() === left);
    expect(await group.run(left, 'GET', 'k')).toBe('acknowledged');
  });

  test('S11: a member with a damaged log continues from its undamaged part if the user accepts the loss', async () => {
    const { group, left } = await withOneLeft(1);
    for (let key = 0; key < 10; key += 1) expect(await group.run(left, 'SET', `k${key}`, 'v'.repeat(1000))).toBe('OK');
    await group.time.advance(200);
    await group.stop(left);
    const segment = (await left.disk.list('current/wal')).toSorted().at(-1);
    left.disk.flipBit(`current/wal/${present(segment, 'a segment')}`, 8_000, 1);
    await group.start(left);
    const node = present(left.node, 'it runs');
    expect(node.halt?.reason).toBe('LogCorrupt');
    const order = { ...(await orderFor(left)), quorumIsLost: true };
    expect((await recover(group, left, order)).ok).toBe(false);
    // A halted member can't tell whether the others have a quorum, so the caller has to confirm it.
    const unconfirmed = await recover(group, left, { ...order, acceptsDamage: true, quorumIsLost: false });
    expect(unconfirmed).toMatchObject({ ok: false, reason: expect.stringContaining('quorumIsLost') });
    expect(node.halt?.reason).toBe('LogCorrupt');
    expect(await recover(group, left, { ...order, acceptsDamage: true })).toMatchObject({ ok: true });
    expect(node.halt).toBeNull();
    await group.until('it leads', () => group.leader() === left);
    expect(await group.run(left, 'GET', 'k')).toBe('v');
    expect(await group.run(left, 'SET', 'k', 'w')).toBe('OK');
  });
});
