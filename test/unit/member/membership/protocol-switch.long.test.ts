/** A running cluster switches from one replication protocol to another (rule S23). */
import { describe, expect, test } from '@jest/globals';
import type { AdminRefusalReason } from '../../../../src/member/membership/admin-handler.ts';
import type { Outcome } from '../../../../src/member/calls/command-service.ts';
import { present } from '../../../../src/base/assert.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import type { Result } from '../../../../src/base/result.ts';
import { commandOf } from '../../../support/commands.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

/** Increments a counter through this member, one command after the other, until it is stopped. */
class Incrementing {
  readonly replies: string[] = [];
  longestMs = 0;
  #isStopped = false;
  #isWaiting = false;
  readonly #group: NodeGroup;

  constructor(group: NodeGroup, member: GroupMember) {
    this.#group = group;
    const connection = group.connect(member);
    const next = (): void => {
      const startedAtMs = group.time.monotonicMs();
      this.#isWaiting = true;
      connection.write(commandOf('INCR', 'counter'), (outcome: Outcome) => {
        this.replies.push(textOf(outcome));
        this.longestMs = Math.max(this.longestMs, group.time.monotonicMs() - startedAtMs);
        this.#isWaiting = false;
        if (!this.#isStopped) group.time.schedule(1, next);
      });
    };
    next();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#group.until('the last reply arrives', () => !this.#isWaiting);
  }
}

function protocolOf(group: NodeGroup, member: GroupMember): ProtocolName {
  return group.servingOf(member).replica.protocol.guarantees.protocol;
}

async function switchTo(group: NodeGroup, protocol: ProtocolName): Promise<Result<number, AdminRefusalReason>> {
  const { admin, replica } = group.servingOf(present(group.leader(), 'a leader'));
  const results: Result<number, AdminRefusalReason>[] = [];
  void admin
    .changeConfiguration({ type: 'switch-protocol', protocol }, replica.status.configuration.index)
    .then((settled) => results.push(settled));
  await group.until('the change has an outcome', () => results.length > 0);
  return present(results[0], 'an outcome');
}

async function untilAllUse(group: NodeGroup, protocol: ProtocolName): Promise<void> {
  await group.until(`all members use ${protocol} and follow a leader`, () =>
    // A member doesn't serve while it opens a copy.
    group
      .running()
      .every(
        (member) =>
          member.node?.serving && protocolOf(group, member) === protocol && group.servingOf(member).replica.status.leader,
      ),
  );
}

/** Each protocol is left once and entered once. The second test also switches back. */
const pairs = PROTOCOL_NAMES.map((from, position) => [from, present(PROTOCOL_NAMES.at(position - 1), 'another one')] as const);

describe.each(pairs)('from %s to %s', (from, to) => {
  test('clients of every member notice only a short wait, and no write is lost or executed twice', async () => {
    const group = await NodeGroup.create(3, {}, undefined, from);
    const clients = group.members.map((member) => new Incrementing(group, member));
    await group.time.advance(200);
    expect((await switchTo(group, to)).ok).toBe(true);
    await untilAllUse(group, to);
    await group.time.advance(500);
    for (const client of clients) await client.stop();
    const replies = clients.flatMap((client) => client.replies).map(Number);
    expect(replies.sort((one, other) => one - other)).toEqual(replies.map((_, position) => position + 1));
    expect(Math.max(...clients.map(({ longestMs }) => longestMs))).toBeLessThan(1500);
  });

  test('all members can restart afterwards, and switch back', async () => {
    const group = await NodeGroup.create(3, {}, undefined, from);
    for (let written = 0; written < 20; written += 1) await group.run(present(group.leader(), 'a leader'), 'INCR', 'a');
    await switchTo(group, to);
    await untilAllUse(group, to);
    expect(await group.run(present(group.leader(), 'a leader'), 'INCR', 'a')).toBe('21');
    for (const member of group.running()) await group.kill(member);
    for (const member of group.members) await group.start(member);
    await untilAllUse(group, to);
    expect(await group.run(present(group.leader(), 'a leader'), 'INCR', 'a')).toBe('22');
    expect((await switchTo(group, from)).ok).toBe(true);
    await untilAllUse(group, from);
    for (const member of group.members) expect(await group.run(member, 'GET', 'a')).toBe('22');
  });

  test('a member that was down continues from a snapshot', async () => {
    const group = await NodeGroup.create(3, {}, undefined, from);
    const missing = present(group.followers()[0], 'a follower');
    await group.kill(missing);
    await group.run(present(group.leader(), 'a leader'), 'SET', 'a', '1');
    await switchTo(group, to);
    await untilAllUse(group, to);
    await group.run(present(group.leader(), 'a leader'), 'SET', 'a', '2');
    await group.start(missing);
    await untilAllUse(group, to);
    expect(await group.run(missing, 'GET', 'a')).toBe('2');
    // It votes again: without it, there would be no majority.
    await group.kill(
      present(
        group.running().find((member) => member !== missing),
        'another member',
      ),
    );
    await group.until('there is a leader', () => group.leader() !== null);
    expect(await group.run(missing, 'INCR', 'a')).toBe('3');
  });

  test.each([0, 2, 3, 8, 100, 255, 300])('all members are killed %d ms after the request', async (delayMs) => {
    const group = await NodeGroup.create(3, {}, undefined, from);
    for (let written = 0; written < 5; written += 1) await group.run(present(group.leader(), 'a leader'), 'INCR', 'a');
    const { admin, replica } = group.servingOf(present(group.leader(), 'a leader'));
    void admin.changeConfiguration({ type: 'switch-protocol', protocol: to }, replica.status.configuration.index);
    await group.time.advance(delayMs);
    for (const member of group.running()) await group.kill(member);
    for (const member of group.members) await group.start(member);
    await group.until('there is a leader', () => group.leader() !== null);
    await group.time.advance(3000);
    const protocols = new Set(group.members.map((member) => protocolOf(group, member)));
    expect(protocols.size).toBe(1);
    expect(await group.run(present(group.leader(), 'a leader'), 'INCR', 'a')).toBe('6');
    // Replicas of an asynchronous protocol answer with data that is up to a second old.
    await group.time.advance(1000);
    for (const member of group.members) expect(await group.run(member, 'GET', 'a')).toBe('6');
  });
});

test('switching to the current protocol is rejected', async () => {
  const group = await NodeGroup.create(3);
  expect(await switchTo(group, 'Raft')).toEqual({ ok: false, reason: 'same-protocol' });
});
