/** Runs and the direct path are only faster: they give the same replies, log and state as single commands on the general path. */
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { present } from '../../../../../src/base/assert.ts';
import { SeededRandom } from '../../../../../src/base/random.ts';
import type { Random } from '../../../../../src/base/random.ts';
import { CATALOG } from '../../../../../src/catalog.ts';
import { DirectCall } from '../../../../../src/storage/keyspace/commands/direct.ts';
import { Keyspace } from '../../../../../src/storage/keyspace/keyspace.ts';
import { StateMachine } from '../../../../../src/storage/keyspace/state-machine.ts';
import { Permissions } from '../../../../../src/member/users/permissions.ts';
import { parseRules } from '../../../../../src/api/users/rules.ts';
import { digestOf } from '../../../../simulation/replay-checker.ts';
import { MemberClient } from '../../../../support/member-client.ts';
import { NodeGroup } from '../../../../support/node-group.ts';
import { encodeCommand } from '../../../../support/resp-client.ts';
import { HOLD_MS } from '../../../../../src/member/settings/limits.ts';
import { InputRuns } from '../../../../../src/interfaces/redis/sessions/input-runs.ts';

const STEP_MS = 200;
const RULES = ['+@all ~*', '+@all -incr %R~s* %W~s1* ~n* ~c* ~step (+get ~{*)', '+@all -@hash ~s* ~step %W~c*'];

afterEach(() => void jest.restoreAllMocks());

function pick<Item>(random: Random, items: readonly Item[]): Item {
  return items[random.below(items.length)]!;
}

/** Usual commands, and all that is close to them but has to take the general path. */
function randomCommand(random: Random, onlyReads = false): string[] {
  const keyOf = (prefix: string): string =>
    random.below(8) > 0
      ? `${prefix}${random.below(4)}`
      : pick(random, ['s1', 'n1', 'ch0', 'cl0', '', '{s}1', '{}{a}', 'a{b', '\xff\r\n', 's'.repeat(255), 's'.repeat(256)]);
  const value = (): string => pick(random, ['a', 'b', 'c']).repeat(pick(random, [0, 1, 1, 5, 5, 40, 300, 1024, 1025, 3000]));
  const number = (): string =>
    pick(random, ['1', '7', '-3', '0', '-0', '01', '+1', '', '1.5', '2147483647', '-999999999999999', '9223372036854775807']);
  const time = (unitMs: number): string =>
    random.below(4) > 0 ? String(Math.ceil((STEP_MS * (1 + random.below(3))) / unitMs)) : number();
  const field = (): string => `f${random.below(pick(random, [3, 400]))}`;
  const options = (): string[] =>
    Array.from({ length: pick(random, [0, 0, 1, 1, 2, 3]) }, () =>
      pick(random, [
        ['NX'],
        ['xx'],
        ['EX', time(1000)],
        ['px', time(1)],
        ['PX', time(1)],
        ['KEEPTTL'],
        ['GET'],
        ['EX'],
        ['N\x18'],
      ]),
    ).flat();
  const reads = [
    () => ['GET', keyOf('s')],
    () => ['get', keyOf('n')],
    () => ['HGET', keyOf('ch'), field()],
    () => pick(random, [['GET'], ['GET', 's1', 's2'], ['GE\x14', 's1'], ['STRLEN', keyOf('s')], ['PING']]),
  ];
  const writes = [
    () => ['SET', keyOf('s'), value(), ...options()],
    () => ['sEt', keyOf('n'), number(), ...options()],
    () =>
      pick(random, [
        ['SETEX', keyOf('s'), time(1000), value()],
        ['PSETEX', keyOf('s'), time(1), value()],
      ]),
    () => [pick(random, ['INCR', 'DECR']), keyOf('n')],
    () => [pick(random, ['INCRBY', 'DECRBY']), keyOf('n'), number()],
    () => [pick(random, ['HSET', 'HMSET']), keyOf('ch'), field(), value(), ...pick(random, [[], [], ['odd'], [field(), 'v']])],
    () => [pick(random, ['LPUSH', 'RPUSH']), keyOf('cl'), value()],
    () => ['SADD', keyOf('cs'), field()],
    () => ['ZADD', keyOf('cz'), ...pick(random, [[], [], ['INCR'], ['XX', 'CH'], ['NX', 'XX']]), number(), field()],
    () => [
      'XADD',
      keyOf('cx'),
      ...pick(random, [[], ['MAXLEN', '5'], ['NOMKSTREAM']]),
      pick(random, ['*', '*', '1-1']),
      'f',
      value(),
    ],
    () =>
      pick(random, [
        ['DEL', keyOf('s')],
        ['APPEND', keyOf('s'), value()],
        ['PEXPIRE', keyOf('ch'), time(1)],
        ['HPEXPIRE', keyOf('ch'), time(1), 'FIELDS', '1', field()],
        ['SELECT', String(random.below(2))],
        ['HELLO', String(2 + random.below(2))],
      ]),
  ];
  return pick(random, onlyReads ? reads : [...reads, ...writes])();
}

/** Calls its arguments as two commands, and shows the types of the results. */
const SCRIPT = `redis.setresp(tonumber(ARGV[1]))
  local first, second = redis.pcall(unpack(ARGV, 3, 2 + ARGV[2])), redis.pcall(unpack(ARGV, 3 + ARGV[2]))
  return {type(first), type(second), first or false, second or false}`;

function randomPipeline(random: Random, onlyReads: boolean): string[][] {
  return Array.from({ length: 1 + random.below(40) }, (_, position) => {
    const command = randomCommand(random, onlyReads);
    // A script on a follower may ask for a tick, whose time would depend on the round trips before it.
    if (onlyReads ? position > 0 : random.below(8) > 0) return command;
    const name = onlyReads || random.below(4) === 0 ? 'EVAL_RO' : 'EVAL';
    const keys = pick(random, [['0'], ['1', 's1']]);
    return [name, SCRIPT, ...keys, pick(random, ['2', '3']), String(command.length), ...command, ...randomCommand(random)];
  });
}

function sendInPieces(random: Random, { session }: MemberClient, commands: readonly string[][]): void {
  const bytes = Buffer.concat(commands.map((words) => encodeCommand(words.map((word) => Buffer.from(word, 'latin1')))));
  const lengthMax = pick(random, [30, 1000, 100_000]);
  for (let at = 0, end: number; at < bytes.length; at = end) {
    end = at + 1 + random.below(lengthMax);
    session.receive(bytes.subarray(at, end));
  }
}

function clientsOf(group: NodeGroup) {
  const leader = present(group.leader(), 'there is a leader');
  const follower = group.members.find((member) => member !== leader)!;
  return { leader, follower, onLeader: new MemberClient(group, leader), onFollower: new MemberClient(group, follower) };
}

async function play(seed: number) {
  const random = new SeededRandom(seed);
  const group = await NodeGroup.create(3);
  const { follower, onLeader, onFollower } = clientsOf(group);
  const applied = jest.spyOn(group.servingOf(follower).replica.state, 'apply');
  const rules = parseRules(RULES[seed % RULES.length]!);
  if (!rules.ok) throw new Error(rules.reason);
  for (const { session } of seed % 2 === 0 ? [onLeader, onFollower] : [])
    session.client.user = {
      name: 'app',
      isEnabled: true,
      rules: rules.value,
      permissions: new Permissions(rules.value),
    } as never;
  if (seed % 3 === 0) await new MemberClient(group, follower).send('CONFIG SET notify-keyspace-events KEAn');
  if (seed > 4) await new MemberClient(group, follower).send('CONFIG SET maxmemory-policy allkeys-lru');
  const replies: string[] = [];
  for (let step = 0; step < 40; step += 1) {
    // The first write opens the entry on both paths. The direct one would also do that for a write that turns out to be invalid.
    sendInPieces(random, onLeader, [['SET', 'step', String(step)], ...randomPipeline(random, false)]);
    await group.time.advance(STEP_MS / 2);
    sendInPieces(random, onFollower, randomPipeline(random, true));
    await group.time.advance(STEP_MS / 2);
    replies.push(onLeader.takeOutput(), onFollower.takeOutput());
  }
  const states = group.members.map((member) => group.servingOf(member).replica.state);
  return {
    replies,
    log: applied.mock.calls.map(([, payload]) => Buffer.from(payload).toString('latin1')),
    states: states.map((state) => [
      state.stateHash,
      digestOf(state.chunks()),
      state.dataBytes,
      state.counts,
      state.crossSlotCalls,
    ]),
    statistics: [onLeader, onFollower].map(({ registry: { commands, commandsBegun, blocks } }) => ({
      calls: Object.fromEntries(
        [...commands.commands].map(([name, { calls, failed, rejected }]) => [name, [calls, failed, rejected]]),
      ),
      errors: Object.fromEntries(commands.errors),
      commandsBegun,
      lentBlocks: blocks.lent,
    })),
  };
}

test.each([1, 2, 3, 4, 5, 6])('random commands in random pieces have the same effect on both paths, seed %i', async (seed) => {
  const stored = jest.spyOn(Keyspace.prototype, 'storeShort');
  const read = jest.spyOn(StateMachine.prototype, 'readDirectly');
  const inScripts = jest.spyOn(CATALOG, 'directDefinitionOf');
  const direct = await play(seed);
  expect(direct.statistics.map(({ lentBlocks }) => lentBlocks)).toEqual([0, 0]);
  for (const spy of [stored, read, inScripts])
    expect(spy.mock.results.filter(({ value }) => value !== false).length).toBeGreaterThan(20);

  jest.clearAllMocks();
  jest.spyOn(InputRuns.prototype, 'next').mockReturnValue(null);
  jest.spyOn(DirectCall.prototype, 'prepare').mockReturnValue(false);
  jest.spyOn(Keyspace.prototype, 'storesInPlace', 'get').mockReturnValue(false);
  const general = await play(seed);
  expect([stored.mock.calls.length, read.mock.calls.length]).toEqual([0, 0]);
  for (const [step, replies] of general.replies.entries()) expect([step, direct.replies[step]]).toEqual([step, replies]);
  expect(direct).toEqual(general);
});

describe('reads that share a confirmation on a follower', () => {
  test('need one question to the leader', async () => {
    const group = await NodeGroup.create(3);
    const { onLeader, onFollower } = clientsOf(group);
    await onLeader.send('SET a 1', 'SET b 2');
    let questions = 0;
    group.passes = ({ frame }) => (questions += Number(frame.type === 'read-index-request')) >= 0;
    await onFollower.send(...Array.from({ length: 30 }, () => ['GET a', 'GET b']).flat());
    expect(onFollower.take().join('')).toBe('12'.repeat(30));
    expect(questions).toBe(1);
  });

  test('S14: get their error with the first one if there is no leader', async () => {
    const group = await NodeGroup.create(3);
    const { onFollower } = clientsOf(group);
    group.passes = () => false;
    await group.time.advance(5000);
    onFollower.write('GET a', 'GET b', 'STRLEN c');
    await group.time.advance(HOLD_MS + 200);
    expect(onFollower.take()).toEqual(Array.from({ length: 3 }, () => expect.stringMatching(/^-LOADING /)));
  });

  test('S14: do not include one that arrived after the question', async () => {
    const group = await NodeGroup.create(3);
    const { follower, onLeader, onFollower } = clientsOf(group);
    await onLeader.send('SET a old');
    await group.time.advance(200);
    const held: (() => void)[] = [];
    const serving = group.servingOf(follower);
    const onFrame = serving.onFrame.bind(serving);
    jest.spyOn(serving, 'onFrame').mockImplementation((...frame) => void held.push(() => onFrame(...frame)));
    await onFollower.send('GET a', 'GET a');
    const answers = held.splice(0);
    await onLeader.send('SET a new');
    expect(onLeader.take()).toEqual(['+OK', '+OK']);
    onFollower.write('GET a');
    for (const deliver of answers) deliver();
    await group.time.advance(10);
    expect(onFollower.take()).toEqual(['old', 'old']);
    jest.restoreAllMocks();
    for (const deliver of held) deliver();
    await group.time.advance(100);
    expect(onFollower.take()).toEqual(['new']);
  });
});

test('the slow log has each direct command, and a closed connection gives its blocks back', async () => {
  const group = await NodeGroup.create(3);
  const { onLeader } = clientsOf(group);
  onLeader.registry.slowLog.threshold = 0;
  await onLeader.send('SET a 1', 'SET b 2', 'GET a');
  expect(onLeader.registry.slowLog.latest(5).map(({ words }) => words.join(' '))).toEqual(['GET a', 'SET b 2', 'SET a 1']);
  onLeader.write('PING', 'GET a');
  expect(onLeader.registry.blocks.lent).toBe(1);
  onLeader.session.disconnect();
  expect(onLeader.registry.blocks.lent).toBe(0);
  await group.time.advance(10);
  expect(onLeader.registry.blocks.lent).toBe(0);
});
