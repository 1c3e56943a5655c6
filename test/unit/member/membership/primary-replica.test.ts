/**
 * Members with primary-replica replication acknowledge writes early, and a failover can discard them. Clients must not notice any other
 * difference.
 */
import { describe, expect, test } from '@jest/globals';
import type { CommandService } from '../../../../src/member/calls/command-service.ts';
import { Key } from '../../../../src/storage/keyspace/keys/key.ts';
import { present } from '../../../../src/base/assert.ts';
import { commandOf } from '../../../support/commands.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

interface Members {
  readonly group: NodeGroup;
  readonly primary: GroupMember;
  readonly replica: GroupMember;
  readonly other: GroupMember;
}

async function threeMembers(): Promise<Members> {
  const group = await NodeGroup.create(3, {}, undefined, 'PrimaryReplica');
  const [replica, other] = group.followers();
  return {
    group,
    primary: present(group.leader(), 'a primary'),
    replica: present(replica, 'a replica'),
    other: present(other, 'a replica'),
  };
}

/** From now on, the primary sends nothing that replicates its log. Clients still reach it. */
function stopStream({ group, primary }: Members): void {
  group.passes = ({ from, frame }) => from !== primary.name || frame.type !== 'protocol';
}

async function untilAnotherLeads({ group, primary }: Members): Promise<GroupMember> {
  await group.until('another member takes over', () => ![null, primary].includes(group.leader()));
  return present(group.leader(), 'a primary');
}

async function told(group: NodeGroup, call: (done: Parameters<CommandService['write']>[1]) => void): Promise<string> {
  const texts: string[] = [];
  call((outcome) => texts.push(textOf(outcome)));
  await group.until('the call has an outcome', () => texts.length > 0);
  return present(texts[0], 'an outcome');
}

function waitForReplicas(group: NodeGroup, calls: CommandService): Promise<string> {
  return told(group, (done) =>
    calls.waitForReplicas(2, 500, (held) => done({ type: 'replied', reply: { type: 'integer', value: BigInt(held) } })),
  );
}

test('a returning primary rolls back what only it had, and has the data of the others', async () => {
  const members = await threeMembers();
  const { group, primary } = members;
  expect(await group.run(primary, 'SET', 'a', 'kept')).toBe('OK');
  await group.time.advance(500);
  group.isolate(primary);
  expect(await group.run(primary, 'SET', 'a', 'lost')).toBe('OK');
  expect(await group.run(primary, 'GET', 'a')).toBe('lost');
  const next = await untilAnotherLeads(members);
  expect(await group.run(next, 'GET', 'a')).toBe('kept');
  expect(await group.run(next, 'SET', 'b', 'new')).toBe('OK');
  group.heal();
  await group.until('the former primary follows', () => primary.node?.serving?.replica.status.leader?.name === next.name);
  expect(primary.logged).toContain('rolled-back');
  expect(group.servingOf(primary).replica.status.discardedCommands).toBe(1);
  for (const member of group.members) expect(await group.run(member, 'MGET', 'a', 'b')).toBe('kept new');
});

test('a primary without a majority stops accepting writes before another one can take over', async () => {
  const members = await threeMembers();
  const { group, primary } = members;
  group.isolate(primary);
  await group.time.advance(800);
  const write = group.begin(primary, 'SET', 'a', 'late');
  await untilAnotherLeads(members);
  expect(textOf(write())).not.toBe('OK');
});

describe('reads', () => {
  test('replicas answer them without asking the primary', async () => {
    const { group, primary, replica } = await threeMembers();
    expect(await group.run(primary, 'SET', 'a', '1')).toBe('OK');
    await group.time.advance(500);
    group.passes = ({ frame }) => frame.type !== 'read-index-request';
    expect(await group.run(replica, 'GET', 'a')).toBe('1');
  });

  test('a connection sees its own writes on any member', async () => {
    const { group, replica } = await threeMembers();
    const calls = group.connect(replica);
    for (const value of ['1', '2', '3']) {
      expect(await told(group, (done) => calls.write(commandOf('SET', 'a', value), done))).toBe('OK');
      expect(await told(group, (done) => calls.read(commandOf('GET', 'a'), done))).toBe(value);
    }
  });

  test('a replica that hears nothing from the primary stops answering', async () => {
    const { group, replica } = await threeMembers();
    group.isolate(replica);
    await group.time.advance(1100);
    const read = group.begin(replica, 'GET', 'a');
    await group.time.advance(50);
    expect(textOf(read())).not.toBe('null');
  });
});

test('WAIT counts the replicas that have the write on disk', async () => {
  const members = await threeMembers();
  const { group, primary } = members;
  const wait = async (): Promise<number> => {
    const counts: number[] = [];
    group.connect(primary).waitForReplicas(2, 300, (count) => counts.push(count));
    await group.until('WAIT ends', () => counts.length > 0);
    return present(counts[0], 'a count');
  };
  await group.run(primary, 'SET', 'a', '1');
  expect(await wait()).toBe(2);
  stopStream(members);
  await group.run(primary, 'SET', 'a', '2');
  expect(await wait()).toBe(0);
});

test('WAIT returns 0 after a failover, because the write may be gone', async () => {
  const members = await threeMembers();
  const { group, primary, replica } = members;
  const calls = group.connect(replica);
  const wait = (): Promise<string> => waitForReplicas(group, calls);
  expect(await told(group, (done) => calls.write(commandOf('SET', 'a', '1'), done))).toBe('OK');
  expect(await wait()).toBe('2');
  await group.kill(primary);
  await untilAnotherLeads(members);
  expect(await wait()).toBe('0');
  expect(await told(group, (done) => calls.write(commandOf('SET', 'a', '2'), done))).toBe('OK');
  expect(await wait()).toBe('1');
});

test('WAIT returns 0 if a failover discarded an earlier write, although the latest one is replicated', async () => {
  const members = await threeMembers();
  const { group, primary, replica } = members;
  const calls = group.connect(replica);
  const set = (key: string): Promise<string> => told(group, (done) => calls.write(commandOf('SET', key, '1'), done));
  await group.time.advance(500);
  stopStream(members);
  expect(await set('lost')).toBe('OK');
  await group.kill(primary);
  const next = await untilAnotherLeads(members);
  expect(await set('kept')).toBe('OK');
  expect(await group.run(next, 'MGET', 'lost', 'kept')).toBe('null 1');
  expect(await waitForReplicas(group, calls)).toBe('0');
  expect(await waitForReplicas(group, calls)).toBe('0');
  expect(await set('lost')).toBe('OK');
  expect(await waitForReplicas(group, calls)).toBe('1');
});

test('a client of a replica keeps waiting for an element if the failover discarded its command', async () => {
  const members = await threeMembers();
  const { group, primary, replica, other } = members;
  stopStream(members);
  const pop = group.begin(replica, 'BLPOP', 'queue', '0');
  await group.time.advance(50);
  await group.kill(primary);
  await untilAnotherLeads(members);
  expect(await group.run(other, 'RPUSH', 'queue', 'element')).toBe('1');
  await group.until('the client has it', () => pop() !== null);
  expect(textOf(pop())).toBe('queue element');
});

test('a transaction aborts after a failover, because the watched change may be gone', async () => {
  const members = await threeMembers();
  const { group, primary, replica } = members;
  const calls = group.connect(replica);
  const exec = async (revision: number): Promise<string> => {
    const watches = [{ key: new Key(Buffer.from('a'), 0), modRevision: revision }];
    return told(group, (done) => calls.write({ type: 'transaction', watches, commands: [commandOf('SET', 'b', 'x')] }, done));
  };
  const watch = async (): Promise<number> =>
    Number(await told(group, (done) => calls.lastTouches([new Key(Buffer.from('a'), 0)], done)));
  expect(await exec(await watch())).toBe('OK');
  const revision = await watch();
  await group.kill(primary);
  await untilAnotherLeads(members);
  expect(await exec(revision)).toBe('null-array');
  expect(await exec(await watch())).toBe('OK');
});
