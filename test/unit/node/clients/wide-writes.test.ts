import { expect, test } from '@jest/globals';
import { ClientRegistry } from '../../../../src/node/clients/client-state.ts';
import { TURNS_PER_ENTRY, WAIT_MS_MAX } from '../../../../src/node/clients/wide-writes.ts';
import { ENTRY_WORDS_MAX } from '../../../../src/node/writes/batching.ts';
import { Conversation, stillClock } from './scripted-service.ts';

/** A member whose event loop the test turns. */
function member(turnMs = 0): { readonly connect: () => Conversation; readonly nextEntry: () => void } {
  const tasks: (() => void)[] = [];
  let nowMs = 0;
  const schedule = (_delayMs: number, task: () => void): (() => void) => {
    tasks.push(task);
    return () => undefined;
  };
  const registry = new ClientRegistry({ ...stillClock, schedule, monotonicMs: () => nowMs });
  const nextEntry = (): void => {
    for (let turn = 0; turn < TURNS_PER_ENTRY; turn += 1) {
      nowMs += turnMs;
      for (const task of tasks.splice(0)) task();
    }
  };
  return { connect: () => new Conversation({ registry }).warmUp(), nextEntry };
}

const wide = (key: string, words = ENTRY_WORDS_MAX): string => `SADD ${key}${' m'.repeat(words - 2)}`;
const keysOf = ({ service }: Conversation): unknown[] => service.submitted.map((line) => line.split(' ')[2]);

test('wide writes of all connections start one entry at a time, without waiting for replies', () => {
  const { connect, nextEntry } = member();
  const clients = [connect(), connect(), connect()] as const;
  clients[0].say(wide('a'), wide('b'), 'SET after 1');
  clients[1].say(wide('c', ENTRY_WORDS_MAX / 2), wide('d', ENTRY_WORDS_MAX / 2));
  clients[2].say('SET short 1');
  expect(clients.map(keysOf)).toEqual([['a'], [], ['short']]);
  nextEntry();
  expect(clients.map(keysOf)).toEqual([['a', 'b', 'after'], [], ['short']]);
  nextEntry();
  expect(clients[1].service.submitted).toEqual(['c', 'd'].map((key) => `write ${wide(key, ENTRY_WORDS_MAX / 2)}`));
});

test('a write with more words than an entry starts alone, and one of a client that is gone never starts', () => {
  const { connect, nextEntry } = member();
  const clients = [connect(), connect(), connect()];
  for (const client of clients) client.say(wide('a', 3 * ENTRY_WORDS_MAX));
  clients[1]?.session.disconnect();
  nextEntry();
  expect(clients.map(keysOf)).toEqual([['a'], [], []]);
  nextEntry();
  expect(clients.map(keysOf)).toEqual([['a'], [], ['a']]);
});

test('on a busy member, a wide write starts in every turn', () => {
  const { connect, nextEntry } = member(WAIT_MS_MAX);
  const client = connect().say(...Array.from({ length: 10 }, () => wide('a')));
  nextEntry();
  expect(client.service.submitted).toHaveLength(1 + TURNS_PER_ENTRY);
});

test('MONITOR shows all words of a write that had to wait', () => {
  const { connect, nextEntry } = member();
  const [monitor, client] = [connect(), connect()];
  monitor.say('MONITOR').heard();
  client.say(wide('a'), wide('b'));
  nextEntry();
  for (const key of ['a', 'b']) client.service.end(`write ${wide(key)}`);
  expect(monitor.heard().map((line) => line.match(/"m"/g)?.length)).toEqual([ENTRY_WORDS_MAX - 2, ENTRY_WORDS_MAX - 2]);
});
