/** Rule S14: if a read follows writes on the same connection, the leader answers it in order with them. */
import { expect, test } from '@jest/globals';
import type { CommandService } from '../../../../src/member/calls/command-service.ts';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import { commandOf } from '../../../support/commands.ts';

/** Sends the commands as a session does when an earlier write is pending. Outcomes are recorded in order. */
function follow(calls: CommandService, told: string[], ...lines: string[]): void {
  for (const line of lines) {
    const command = commandOf(...line.split(' '));
    const isRead = command.action.type === 'read';
    calls.write(isRead ? { type: 'read-after-write', command } : command, (outcome) => told.push(textOf(outcome)));
  }
}

test('S14: alternating writes and reads need one entry and no confirmation, on every member', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  for (const member of group.members) {
    const { lastIndex } = group.servingOf(leader).replica.status;
    const numbers = Array.from({ length: 50 }, (_, at) => String(at));
    let rounds = 0;
    group.passes = ({ frame }) => {
      if (frame.type === 'read-index-request') rounds += 1;
      return true;
    };
    const told: string[] = [];
    follow(group.connect(member), told, ...numbers.flatMap((number) => [`SET a ${number}`, 'GET a']));
    await group.until('all are answered', () => told.length === 100);
    expect(told).toEqual(numbers.flatMap((number) => ['OK', number]));
    expect(group.servingOf(leader).replica.status.lastIndex).toBe(lastIndex + 1);
    expect(rounds).toBe(0);
  }
});

test('S14: a read that arrives after its write was appended is answered separately', async () => {
  const group = await NodeGroup.create(3);
  const former = present(group.leader(), 'a leader');
  const calls = group.connect(former);
  const told: string[] = [];
  group.passes = ({ to }) => to !== former.name;
  follow(calls, told, 'SET a old');
  await group.time.advance(10);
  // Its connections stay open. Otherwise it would first append an entry that removes the blocked commands of the others.
  group.passes = ({ from, to }) => from !== former.name && to !== former.name;
  for (const follower of group.followers()) follower.handler?.onExited(group.idOf(former));
  await group.until('another leads', () => group.leader() !== former);
  expect(await group.run(present(group.leader(), 'a leader'), 'SET', 'a', 'new')).toBe('OK');

  expect(group.servingOf(former).replica.status.role).toBe('leader');
  follow(calls, told, 'GET a');
  await group.time.advance(10);
  group.passes = () => true;
  await group.until('both are answered', () => told.length === 2);
  expect(told).toEqual(['OK', 'new']);
});
