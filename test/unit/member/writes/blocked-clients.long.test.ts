/** Clients that wait for an element or for the entries of a stream: first come, first served, whoever leads. */
import { describe, expect, test } from '@jest/globals';
import { RAFT } from '../../../../src/replication/consensus/raft/raft.ts';
import { keyId } from '../../../../src/storage/keyspace/listeners/waiting-by-key.ts';
import type { CommandService } from '../../../../src/member/calls/command-service.ts';
import { NodeService } from '../../../../src/member/calls/node-service.ts';
import { present } from '../../../../src/base/assert.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import { commandOf } from '../../../support/commands.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';

test('clients of all members get elements in the order in which they began to wait', async () => {
  const group = await NodeGroup.create(3);
  const [first, second, third] = group.members;
  const outcomes: ReturnType<NodeGroup['begin']>[] = [];
  for (const member of [second!, first!, third!, second!]) {
    outcomes.push(group.begin(member, 'BLPOP', 'queue', '0'));
    await group.time.advance(50);
  }
  await group.run(first!, 'RPUSH', 'queue', 'a', 'b', 'c');
  await group.until('three clients have an element', () => outcomes.slice(0, 3).every((outcome) => outcome() !== null));
  expect(outcomes.map((outcome) => outcome() && textOf(outcome()))).toEqual(['queue a', 'queue b', 'queue c', null]);
  await group.run(third!, 'RPUSH', 'queue', 'd');
  await group.until('the last one has an element', () => outcomes[3]!() !== null);
  expect(await group.run(first!, 'EXISTS', 'queue')).toBe('0');
});

test('a blocked client keeps its place when the leader fails', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const [follower, other] = group.followers();
  const outcome = group.begin(follower!, 'BLPOP', 'queue', '0');
  await group.time.advance(50);
  const later = group.begin(other!, 'BLPOP', 'queue', '0');
  await group.time.advance(50);
  await group.kill(leader);
  await group.until('there is a new leader', () => group.leader() !== null && group.leader() !== leader);
  expect(await group.run(other!, 'RPUSH', 'queue', 'element')).toBe('1');
  await group.until('the first client has it', () => outcome() !== null);
  expect(textOf(outcome())).toBe('queue element');
  expect(later()).toBeNull();
});

test('nothing is lost to the clients of a member that has failed', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const [follower, other] = group.followers();
  group.begin(follower!, 'BLPOP', 'queue', '0');
  group.begin(leader, 'BLPOP', 'queue', '0');
  await group.time.advance(100);
  await group.kill(follower!);
  expect(await group.run(leader, 'RPUSH', 'other', 'x')).toBe('1');
  await group.kill(leader);
  await group.start(follower!);
  await group.until('there is a new leader', () => group.leader() !== null && group.leader() !== leader);
  expect(await group.run(other!, 'RPUSH', 'queue', 'element')).toBe('1');
  expect(await group.run(other!, 'LRANGE', 'queue', '0', '-1')).toBe('element');
});

test('nothing is lost to the clients of a member that had failed before the leader started', async () => {
  const group = await NodeGroup.create(3);
  const [first, second, third] = group.members;
  group.begin(third!, 'BLPOP', 'queue', '0');
  await group.time.advance(100);
  for (const member of [third!, first!, second!]) await group.kill(member);
  for (const member of [first!, second!]) await group.start(member);
  await group.until('there is a new leader', () => group.leader() !== null);
  await group.time.advance(1000);
  expect(await group.run(first!, 'RPUSH', 'queue', 'element')).toBe('1');
  expect(await group.run(first!, 'LLEN', 'queue')).toBe('1');
});

describe.each(PROTOCOL_NAMES)('with %s, nothing is lost to a client that has only just begun to wait', (protocol) => {
  test.each(['leader', 'follower'])('on a %s that fails', async (role) => {
    for (const delayMs of [1, 2, 10]) {
      const group = await NodeGroup.create(3, {}, undefined, protocol);
      await group.time.advance(200);
      const [leader, follower] = [group.leader()!, group.followers()[0]!];
      const [failing, surviving] = role === 'leader' ? [leader, follower] : [follower, leader];
      group.begin(failing, 'BLPOP', 'queue', '0');
      await group.time.advance(delayMs);
      await group.kill(failing);
      // The write arrives as soon as there is a leader.
      while (group.leader() === null) await group.time.advance(1);
      expect(await group.run(group.leader()!, 'RPUSH', 'queue', 'element')).toBe('1');
      await group.time.advance(200);
      expect(await group.run(surviving, 'LLEN', 'queue')).toBe('1');
    }
  });
});

test.each(['leader', 'follower'])('nothing is lost to the clients of a silent %s whose connections stay open', async (role) => {
  const group = await NodeGroup.create(3);
  const silent = role === 'leader' ? group.leader()! : group.followers()[0]!;
  group.begin(silent, 'BLPOP', 'queue', '0');
  await group.time.advance(1000);
  group.passes = ({ from, to }) => from !== silent.name && to !== silent.name;
  if (role === 'follower') await group.time.advance(600);
  await group.until('another member leads', () => ![null, silent].includes(group.leader()));
  expect(await group.run(group.leader()!, 'RPUSH', 'queue', 'element')).toBe('1');
  expect(await group.run(group.leader()!, 'LLEN', 'queue')).toBe('1');
});

test('a command that would wait for too many keys fails', async () => {
  const group = await NodeGroup.create(1);
  const [member] = group.members;
  const keys = Array.from({ length: 30_000 }, (_, key) => `k${key}`);
  for (let client = 0; client < 3; client += 1) group.begin(member!, 'BLPOP', ...keys, '0');
  expect(await group.run(member!, 'BLPOP', ...keys, '0')).toBe('ERR too many keys that blocked commands wait for');
  expect(await group.run(member!, 'BLPOP', 'queue', '0.1')).toBe('null-array');
});

test.each([
  ['BLPOP', (keys: string[]) => ['BLPOP', ...keys, '0']],
  ['XREAD', (keys: string[]) => ['XREAD', 'BLOCK', '0', 'STREAMS', ...keys, ...keys.map(() => '$')]],
])('%s fails if the commands that wait would have too many bytes', async (_, wordsOf) => {
  const group = await NodeGroup.create(1);
  const [member] = group.members;
  const words = wordsOf(Array.from({ length: 100 }, (_, key) => String(key).padStart(60_000, 'k')));
  const waiting = [group.connect(member!), group.connect(member!)];
  for (const service of waiting) service[words[0] === 'XREAD' ? 'read' : 'write'](commandOf(...words), () => undefined);
  await group.time.advance(1000);
  expect(await group.run(member!, ...words)).toBe('ERR too many keys that blocked commands wait for');
  waiting[0]!.close();
  await group.time.advance(100);
  const next = group.begin(member!, ...words);
  await group.time.advance(1000);
  expect(next()).toBeNull();
});

test('long keys that differ only at their end have their own waiters', async () => {
  const group = await NodeGroup.create(1);
  const [member] = group.members;
  const keys = ['a', 'b'].map((end) => end.padStart(20_000, 'k'));
  const outcomes = keys.map((key) => group.begin(member!, 'BLPOP', key, '0'));
  await group.time.advance(100);
  await group.run(member!, 'RPUSH', keys[1]!, 'element');
  expect(outcomes.map((outcome) => textOf(outcome()))).toEqual(['none', `${keys[1]} element`]);
  // V8 would give them the same hash.
  expect(keys.map((key) => keyId({ database: 0, bytes: Buffer.from(key) }).length < 16_384)).toEqual([true, true]);
});

describe.each(PROTOCOL_NAMES)('with %s, a client disconnects while the leader is silent', (protocol) => {
  test.each([0, 100, 200, 300, 400])('after %i ms; a later push through its member stays in the list', async (delayMs) => {
    const group = await NodeGroup.create(3, {}, undefined, protocol);
    await group.time.advance(200);
    const silent = present(group.leader(), 'a leader');
    const followers = group.followers();
    const workers = followers.map((member) => group.connect(member));
    workers.forEach((worker, at) => worker.write(commandOf('BLPOP', `queue${at}`, '0'), () => undefined));
    await group.time.advance(1000);
    group.passes = ({ from, to }) => from !== silent.name && to !== silent.name;
    await group.time.advance(delayMs);
    for (const worker of workers) worker.close();
    while (group.leader() === null || group.leader() === silent) await group.time.advance(1);
    await group.time.advance(5);
    const pushes = followers.map((member, at) => group.begin(member, 'RPUSH', `queue${at}`, 'job'));
    await group.time.advance(1000);
    expect(pushes.map((outcome) => textOf(outcome()))).toEqual(['1', '1']);
    expect(await group.run(followers[0]!, 'EXISTS', 'queue0', 'queue1')).toBe('2');
  });
});

test('a blocked BLMOVE does not hold up the clients that wait for its destination', async () => {
  const group = await NodeGroup.create(1);
  const [member] = group.members;
  group.begin(member!, 'BLMOVE', 'source', 'destination', 'LEFT', 'RIGHT', '0');
  const outcome = group.begin(member!, 'BLPOP', 'destination', '0');
  await group.time.advance(100);
  await group.run(member!, 'RPUSH', 'destination', 'job');
  expect(textOf(outcome())).toBe('destination job');
});

test('a command that has to wait anew keeps its timeout', async () => {
  const group = await NodeGroup.create(3);
  const follower = group.followers()[0]!;
  const outcome = group.begin(follower, 'BLPOP', 'queue', '5');
  await group.time.advance(2000);
  // For this long, the leader takes the member for failed.
  group.passes = ({ from }) => from !== follower.name;
  await group.time.advance(750);
  group.passes = () => true;
  await group.time.advance(2000);
  expect(outcome()).toBeNull();
  await group.time.advance(500);
  expect(textOf(outcome())).toBe('null-array');
});

test('a client that disconnects gets no element, and a timeout ends the wait', async () => {
  const group = await NodeGroup.create(3);
  const [follower] = group.followers();
  const service = group.connect(follower!);
  service.write(commandOf('BLPOP', 'queue', '0'), () => undefined);
  const short = group.begin(follower!, 'BLPOP', 'queue', '0.5');
  await group.time.advance(100);
  service.close();
  await group.until('the other client waited for long enough', () => short() !== null);
  await group.run(follower!, 'RPUSH', 'queue', 'element');
  expect(await group.run(follower!, 'LLEN', 'queue')).toBe('1');
  expect(new NodeService(follower!.node!, 1).admission.calls).toBe(0);
});

test('a client that gives up while its member is cut off takes no element afterwards', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const [follower] = group.followers();
  const service = group.connect(follower!);
  const replies: string[] = [];
  service.write(commandOf('BLPOP', 'queue', '0'), (outcome) => replies.push(textOf(outcome)));
  await group.time.advance(100);
  group.isolate(follower!);
  await group.time.advance(3000);
  service.stopWaiting('timeout');
  // The member finds the leader again before it receives the entries that it missed.
  group.passes = ({ frame }) => frame.type !== 'protocol' || RAFT.codec.decode(frame.bytes).type !== 'append-request';
  group.heal();
  await group.time.advance(500);
  group.passes = () => true;
  await group.time.advance(3000);
  await group.run(leader, 'RPUSH', 'queue', 'element');
  expect(await group.run(leader, 'LLEN', 'queue')).toBe('1');
  expect(replies).toEqual(['null-array']);
});

test('a client that gives up while its command is on its way to a failed leader takes no element', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const [follower] = group.followers();
  const service = group.connect(follower!);
  const replies: string[] = [];
  service.write(commandOf('BLPOP', 'queue', '0'), (outcome) => replies.push(textOf(outcome)));
  service.stopWaiting('timeout');
  await group.kill(leader);
  await group.time.advance(3000);
  await group.run(follower!, 'RPUSH', 'queue', 'element');
  expect(await group.run(follower!, 'LLEN', 'queue')).toBe('1');
  expect(replies).toEqual(['null-array']);
});

describe('XREAD with BLOCK', () => {
  test('returns the entries that are added after it began to wait, on any member', async () => {
    const group = await NodeGroup.create(3);
    const [first, second] = group.members;
    await group.run(first!, 'XADD', 'stream', '1-0', 'field', 'old');
    const outcomes = group.members.map((member) => group.begin(member, 'XREAD', 'BLOCK', '0', 'STREAMS', 'stream', '$'));
    await group.time.advance(100);
    await group.run(second!, 'SET', 'other', 'x');
    expect(outcomes.map((outcome) => outcome())).toEqual([null, null, null]);
    await group.run(second!, 'XADD', 'stream', '2-0', 'field', 'new');
    await group.until('all clients have it', () => outcomes.every((outcome) => outcome() !== null));
    expect(outcomes.map((outcome) => textOf(outcome()))).toEqual(Array(3).fill('stream 2-0 field new'));
  });

  test('ends after its timeout, or when its client is unblocked or gone', async () => {
    const group = await NodeGroup.create(1);
    const [member] = group.members;
    const { admission } = new NodeService(member!.node!, 1);
    const command = commandOf('XREAD', 'BLOCK', '500', 'STREAMS', 'stream', '$');
    const replies: string[] = [];
    const read = (): CommandService => {
      const service = group.connect(member!);
      service.read(command, (outcome) => replies.push(textOf(outcome)));
      return service;
    };
    const [unblocked, gone] = [read(), read(), read()];
    await group.time.advance(200);
    expect(replies).toEqual([]);
    unblocked.stopWaiting('error');
    gone.close();
    await group.time.advance(10);
    expect(replies).toEqual(['UNBLOCKED client unblocked via CLIENT UNBLOCK', 'UNKNOWN']);
    await group.time.advance(400);
    expect(replies.slice(2)).toEqual(['null-array']);
    expect(admission.calls).toBe(0);
  });

  test('misses no entry, whenever it is added', async () => {
    const group = await NodeGroup.create(3);
    const [follower] = group.followers();
    const leader = present(group.leader(), 'a leader');
    for (let delayMs = 0; delayMs < 8; delayMs += 1) {
      const last = `${delayMs}-1`;
      const outcome = group.begin(follower!, 'XREAD', 'BLOCK', '0', 'STREAMS', 'stream', last);
      await group.time.advance(delayMs);
      await group.run(leader, 'XADD', 'stream', `${delayMs + 1}-1`, 'field', 'value');
      await group.until('the client has the entry', () => outcome() !== null, 100);
    }
  });
});

describe('XREADGROUP with BLOCK', () => {
  test('every client gets its chance when a stream changes, and an entry goes to one client of each group', async () => {
    const group = await NodeGroup.create(3);
    const [first, second, third] = group.members;
    for (const name of ['left', 'right']) await group.run(first!, 'XGROUP', 'CREATE', 'stream', name, '$', 'MKSTREAM');
    const outcomes: ReturnType<NodeGroup['begin']>[] = [];
    for (const [member, name] of [
      [first, 'left'],
      [second, 'left'],
      [third, 'right'],
    ] as const) {
      outcomes.push(group.begin(member!, 'XREADGROUP', 'GROUP', name, 'me', 'BLOCK', '0', 'STREAMS', 'stream', '>'));
      await group.time.advance(50);
    }
    await group.run(second!, 'XADD', 'stream', '1-0', 'field', 'value');
    await group.until('both groups have the entry', () => outcomes[0]!() !== null && outcomes[2]!() !== null);
    expect(outcomes.map((outcome) => outcome() && textOf(outcome()))).toEqual([
      'stream 1-0 field value',
      null,
      'stream 1-0 field value',
    ]);
    await group.run(second!, 'DEL', 'stream');
    await group.until('the last client has an error', () => outcomes[1]!() !== null);
    expect(textOf(outcomes[1]!())).toMatch(/^NOGROUP /);
  });
});
