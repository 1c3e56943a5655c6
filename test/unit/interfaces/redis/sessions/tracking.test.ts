import { expect, test } from '@jest/globals';
import { bulkReply, integerReply } from '../../../../../src/base/reply.ts';
import { LatencyHistogram } from '../../../../../src/interfaces/redis/sessions/latency-histogram.ts';
import { Conversation, replied } from './scripted-service.ts';

const invalidation = (key: string): string => `>2\r\n$10\r\ninvalidate\r\n*1\r\n$${key.length}\r\n${key}\r\n`;

function tracking(options = ''): {
  readonly conversation: Conversation;
  readonly send: (text: string) => string;
  readonly change: (...keys: string[]) => string;
} {
  const conversation = new Conversation();
  const output = (): string => conversation.session.takeOutput().toString();
  const send = (text: string): string => {
    conversation.session.receive(Buffer.from(text === '' ? '\r\n' : `${text}\r\n`));
    return output();
  };
  const change = (...keys: string[]): string => {
    conversation.service.subscriptions.keyChanges.publish(keys, true);
    return output();
  };
  send(`HELLO 3\r\nCLIENT TRACKING ON ${options}`);
  return { conversation, send, change };
}

test('an invalidation waits for the reply with the old value, but not for a blocked command', () => {
  const { conversation, send, change } = tracking();
  send('MULTI\r\nGET a\r\nGET b\r\nEXEC');
  expect(change('a')).toBe('');
  conversation.service.open[0]?.end(replied({ type: 'array', items: [bulkReply('x'), bulkReply('y')] }));
  expect(send('BLPOP queue 0')).toBe(`*2\r\n$1\r\nx\r\n$1\r\ny\r\n${invalidation('a')}`);
  expect(change('b', 'a')).toBe(invalidation('b'));
});

test('invalidations that have waited for a reply name one key each, as in Redis', () => {
  const { conversation, send, change } = tracking();
  send('MULTI\r\nGET a\r\nGET b\r\nEXEC');
  change('a', 'b');
  conversation.service.open[0]?.end(replied({ type: 'array', items: [integerReply(1), integerReply(2)] }));
  expect(send('')).toBe(`*2\r\n:1\r\n:2\r\n${invalidation('a')}${invalidation('b')}`);
});

test.each([
  ['its write explains the change', 1, 1, ''],
  ['another client has changed the key, too', 2, 1, invalidation('a')],
  ['its write has changed nothing', 1, 0, invalidation('a')],
])('with NOLOOP, a client misses no change if %s', (_title, changes, deleted, expected) => {
  const { conversation, send, change } = tracking('BCAST NOLOOP');
  let output = send('DEL a');
  for (let count = 0; count < changes; count += 1) output += change('a');
  conversation.service.open[0]?.end(replied(integerReply(deleted)));
  expect((output + send('')).replace(/:\d\r\n$/, '')).toBe(expected);
});

test('a full table invalidates its oldest keys, and a closed connection leaves nothing behind', () => {
  const { conversation, send } = tracking();
  const { registry, service, session } = conversation;
  const [table, tracker] = [registry.tracking, session.client.tracker];
  for (let count = 0; count < 2000 && tracker; count += 1) table?.remember(tracker, `${count} `.padEnd(10_000, 'x'));
  expect(send('')).toMatch(/^>2\r\n\$10\r\ninvalidate\r\n\*1\r\n\$10000\r\n0 x/);
  expect((table?.keys ?? Infinity) * 10_000).toBeLessThan(service.subscriptions.bytesMax / 2);
  session.disconnect();
  expect([table?.keys, table?.items, table?.clients, service.subscriptions.keyChanges.isWanted]).toEqual([0, 0, 0, false]);
});

test('a missing batch of another member invalidates all keys of its target', () => {
  const { conversation, send } = tracking();
  const receive = (number: number): string => {
    const batch = { target: conversation.session.client.id, number, names: ['a'], isLast: false };
    conversation.registry.redirects.receive('other', Buffer.from(JSON.stringify([batch])));
    return send('');
  };
  expect([0, 2, 3].map(receive)).toEqual([invalidation('a'), '>2\r\n$10\r\ninvalidate\r\n_\r\n', invalidation('a')]);
});

test('the histogram of latencies counts up to powers of two, and its percentiles are at most an eighth too high', () => {
  const histogram = new LatencyHistogram();
  for (let microseconds = 1; microseconds <= 1000; microseconds += 1) histogram.add(microseconds);
  expect([...histogram.cumulative()]).toEqual(Array.from({ length: 11 }, (_, bits) => [2 ** bits, Math.min(1000, 2 ** bits)]));
  expect([0.005, 0.3, 0.5, 1].map((share) => histogram.percentile(share))).toEqual([5, 320, 512, 1024]);
  histogram.add(1e12);
  expect(histogram.percentile(1)).toBe(2 ** 31);
});
