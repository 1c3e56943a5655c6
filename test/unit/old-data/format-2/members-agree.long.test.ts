/** S15: members that started in different ways have the same data after each entry, whatever the arguments are. */
import { expect, test } from '@jest/globals';
import { prepareCommand } from '../../../../src/interfaces/redis/command-table.ts';
import { commandOf, wordsOf } from '../../../support/commands.ts';
import { OldDriver, restore, snapshotOf } from '../../storage/keyspace/driver.ts';

/** A member, and one that started from its snapshot and answers no clients. */
class Twins {
  readonly first = new OldDriver();
  second = new OldDriver();

  restart(): void {
    this.second = new OldDriver(restore(snapshotOf(this.first.state)), this.first.timeMs, this.first.index);
    this.second.isAnswered = false;
  }

  run(...words: string[]): unknown {
    const reply = this.first.run(...words);
    this.second.run(...words);
    expect(snapshotOf(this.second.state).equals(snapshotOf(this.first.state))).toBe(true);
    return reply;
  }
}

test('S15: a script that stores a random key stores the same one on every member', () => {
  const twins = new Twins();
  for (let key = 0; key < 3000; key += 1) twins.first.run('SET', `key:${(key * 7919) % 100_003}`, 'value');
  twins.restart();
  for (let draw = 0; draw < 5; draw += 1) twins.run('EVAL', "return redis.call('SET', 'chosen', redis.call('RANDOMKEY'))", '0');
});

test('S15: PFADD changes a follower like the leader', () => {
  const twins = new Twins();
  twins.restart();
  twins.run('PFADD', 'visits', 'a', 'b', 'c');
  twins.run('PFADD', 'visits', 'd');
  expect(twins.run('PFCOUNT', 'visits')).toBe(':4');
});

test('the counts of a stream stop at the largest 64-bit number', () => {
  const twins = new Twins();
  twins.restart();
  const largest = String(2n ** 63n - 1n);
  twins.run('XADD', 'stream', '1-1', 'field', 'value');
  twins.run('XGROUP', 'CREATE', 'stream', 'group', '0', 'ENTRIESREAD', largest);
  twins.run('XREADGROUP', 'GROUP', 'group', 'me', 'STREAMS', 'stream', '>');
  twins.run('XSETID', 'stream', '1-1', 'ENTRIESADDED', largest);
  twins.run('XADD', 'stream', '1-2', 'field', 'value');
  twins.run('XADD', 'stream', 'MAXLEN', '~', '1', '1-3', 'field', 'value');
  expect(twins.run('XLEN', 'stream')).toBe(':3');
  expect(twins.run('XINFO', 'GROUPS', 'stream')).toHaveLength(1);
});

test.each(['BITOP AND target', 'SINTERSTORE target'])('%s takes 165,000 keys', (start) => {
  const words = start.split(' ').concat(new Array<string>(165_000).fill('key'));
  const prepared = prepareCommand(wordsOf(words), 1);
  expect(prepared.type === 'command' && new OldDriver().apply(prepared)).toEqual([':0']);
});

test('a client that is blocked forever, or almost, is part of a snapshot', () => {
  const driver = new OldDriver();
  const waiter = { member: '0'.repeat(16), process: 1, request: 1 };
  driver.apply({ type: 'blocking', waiter, command: commandOf('BLPOP', 'queue', '9007199254740') });
  expect(restore(snapshotOf(driver.state)).isWaiting(waiter)).toBe(true);
});

test('a large script runs again after another one has used much memory', () => {
  const driver = new OldDriver();
  const large = `local words = {${Array.from({ length: 30_000 }, (_, word) => `"w${word}"`).join(',')}} return #words`;
  const greedy = 'local parts = {} for i = 1, 25 do parts[i] = string.rep(string.char(64 + i), 1000000) end return #parts';
  expect(['EVAL', 'EVAL', 'EVAL'].map((name, at) => driver.run(name, at === 1 ? greedy : large, '0'))).toEqual([
    ':30000',
    ':25',
    ':30000',
  ]);
});
