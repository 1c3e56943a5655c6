/** A run behaves like its commands, sent one after the other, on any member and through failures (rule S14). */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { arrayReply, bulkReply, integerReply, NULL, NULL_ARRAY, OK } from '../../../../src/base/reply.ts';
import type { Reply } from '../../../../src/base/reply.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { decodeForwardRequests } from '../../../../src/member/writes/forwarding.ts';
import { encodeReply } from '../../../../src/interfaces/redis/resp/encoder.ts';
import { endOfReplies } from '../../../../src/interfaces/redis/resp/reply-end.ts';
import { Permissions } from '../../../../src/member/users/permissions.ts';
import { parseRules } from '../../../../src/api/users/rules.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup } from '../../../support/node-group.ts';

async function start(limits = {}) {
  const group = await NodeGroup.create(3, limits);
  const [leader, follower] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
  const [onLeader, onFollower] = [new MemberClient(group, leader), new MemberClient(group, follower)];
  // Short replies open the window.
  await onFollower.send(...times(30, 'GET warm'));
  onFollower.take();
  return { group, leader, follower, onLeader, onFollower };
}

const times = (count: number, ...commands: string[]): string[] => Array.from({ length: count }, () => commands).flat();
const counted = (count: number): string[] => Array.from({ length: count }, (_, at) => `:${at + 1}`);

test('a follower forwards a pipeline as one run', async () => {
  const { group, onFollower } = await start();
  const forwarded: string[] = [];
  group.passes = ({ frame }) => {
    if (frame.type === 'forward-request')
      forwarded.push(...decodeForwardRequests(frame.bytes, CATALOG).requests.map(({ operation }) => operation.type));
    return true;
  };
  await onFollower.send('SET a x', 'GET a', 'INCR a', 'SET a y EX soon', 'DEL a', 'EXISTS a');
  const notAnInteger = '-ERR value is not an integer or out of range';
  expect(onFollower.take()).toEqual(['+OK', 'x', notAnInteger, notAnInteger, ':1', ':0']);
  expect(forwarded).toEqual(['run']);
  expect(onFollower.registry.commands.commands.get('incr')).toMatchObject({ calls: 1, failed: 1 });
});

test.each([0, 1, 2, 3, 99])(
  'each command runs once if the leader fails after %i messages with entries of a run',
  async (sent) => {
    const { group, leader, follower, onFollower } = await start({ entryBytesMax: 512 });
    const left = new Map(group.followers().map(({ name }) => [name, sent]));
    group.passes = ({ from, to, frame }) => {
      if (from !== leader.name) return true;
      if (frame.type !== 'protocol') return false;
      if (frame.bytes.length > 200) left.set(to, left.get(to)! - 1);
      return left.get(to)! >= 0;
    };
    const { lastIndex } = group.servingOf(leader).replica;
    await onFollower.send(...times(60, 'INCR count'));
    expect(group.servingOf(leader).replica.lastIndex).toBeGreaterThan(lastIndex + 2);
    await group.kill(leader);
    group.passes = () => true;
    await group.time.advance(2000);
    expect(onFollower.take()).toEqual(counted(60));
    expect(await group.run(follower, 'GET', 'count')).toBe('60');
    expect(follower.node?.admission).toMatchObject({ calls: 0, bytes: 0 });
  },
);

test('if only the log answers, a read before a write fails, and one after the last write is repeated', async () => {
  const { group, leader, onFollower } = await start();
  group.passes = ({ frame }) => frame.type !== 'forward-answer';
  await onFollower.send('INCR count', 'GET count', 'INCR count', 'GET count');
  await group.kill(leader);
  group.passes = () => true;
  await group.time.advance(2000);
  expect(onFollower.take()).toEqual([':1', expect.stringMatching(/^-LOADING a later command/), ':2', '2']);
});

test('the log holds no replies of forwarded reads', async () => {
  const { group, leader, onFollower } = await start();
  await onFollower.send(`SET long ${'x'.repeat(10_000)}`);
  const { drafts } = group.servingOf(leader).replica.state;
  const { recordedBytes } = drafts;
  await onFollower.send(...times(10, 'INCR count', 'GET long'));
  expect(onFollower.take()).toHaveLength(21);
  expect(drafts.recordedBytes - recordedBytes).toBeLessThan(2000);
});

test.each(['onLeader', 'onFollower'] as const)('long replies keep their place among short ones: %s', async (where) => {
  const { group, leader, [where]: client } = await start();
  await group.run(leader, 'SET', 'long', 'x'.repeat(300_000));
  await group.run(leader, 'SET', 'middle', 'x'.repeat(20_000));
  const reads = times(8, 'GET middle', 'GET long', 'STRLEN middle');
  client.write(...reads, 'APPEND middle y', ...reads);
  await group.time.advance(500);
  const lengths = (middle: number): string[] => times(8, String(middle), '300000', `:${middle}`);
  expect(client.take().map((line) => (line.startsWith('x') ? String(line.length) : line))).toEqual([
    ...lengths(20_000),
    ':20001',
    ...lengths(20_001),
  ]);
  for (const { node } of group.members) expect(node?.admission).toMatchObject({ calls: 0, bytes: 0 });
});

test('S19: an option that reads needs that permission in a run, too', async () => {
  const { onFollower } = await start();
  const rules = parseRules('+@all %W~*');
  if (!rules.ok) throw new Error(rules.reason);
  const user = { name: 'app', isEnabled: true, rules: rules.value, permissions: new Permissions(rules.value) };
  onFollower.session.client.user = user as never;
  await onFollower.send('SET a secret', 'SET a other GET', 'GETDEL a', 'SET a 1 EX 5');
  expect(onFollower.take().map((line) => line.split(' ')[0])).toEqual(['+OK', '-NOPERM', '-NOPERM', '+OK']);
});

test.each([2, 3] as const)('the end of every kind of reply is found in RESP%i', (protocol) => {
  const tricky = bulkReply('$3\r\n*2\r\n');
  const entries = [[tricky, NULL] as const, [OK, arrayReply([])] as const];
  const replies: Reply[] = [
    ...[OK, NULL, NULL_ARRAY, tricky, bulkReply(''), integerReply(-12), arrayReply([arrayReply([tricky]), NULL_ARRAY])],
    ...(['map', 'pairs', 'keyed'] as const).map((type) => ({ type, entries })),
    { type: 'set', items: [tricky] },
    { type: 'double', value: -1.5 },
    { type: 'boolean', value: true },
    { type: 'verbatim', text: 'two\r\nlines' },
    { type: 'big-number', text: '12345678901234567890123' },
  ];
  const encoded = replies.map((reply) => encodeReply(reply, protocol));
  const ends = encoded.map((_, at) => Buffer.concat(encoded.slice(0, at + 1)).length);
  expect(ends.map((_, at) => endOfReplies(Buffer.concat(encoded), 0, at + 1))).toEqual(ends);
});

test('a follower forwards the reads of a run that arrives while an earlier write is open', async () => {
  const { group, onFollower } = await start();
  let forwarded = 0;
  group.passes = ({ frame }) => {
    if (frame.type === 'forward-request') forwarded += decodeForwardRequests(frame.bytes, CATALOG).requests.length;
    return true;
  };
  onFollower.write('SET a new');
  await group.time.advance(0);
  await onFollower.send('GET a', 'GET a');
  expect([onFollower.take(), forwarded]).toEqual([['+OK', 'new', 'new'], 2]);
});
