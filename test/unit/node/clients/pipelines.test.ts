/** Commands that a session answers itself, in a pipeline behind open commands (rules S14 and S17). */
import { expect, test } from '@jest/globals';
import { WAITING_REPLIES_MAX } from '../../../../src/node/clients/reply-queue.ts';
import { arrayReply, NULL_ARRAY, OK } from '../../../../src/shared/reply.ts';
import { Conversation, replied } from './scripted-service.ts';

const KIB = 1024;
const COMMITTED = replied(arrayReply([OK]));

test('a command after EXEC starts only when the SELECT of that transaction has run', () => {
  const client = new Conversation().warmUp().say('MULTI', 'SELECT 1', 'SET a 1', 'EXEC', 'SET b 2');
  expect(client.service.submitted).toEqual(['transaction [] SET a 1']);
  client.service.end('transaction [] SET a 1', COMMITTED);
  expect([client.service.submitted.at(-1), client.session.client.database]).toEqual(['write SET b 2', 1]);
});

test('a SELECT after EXEC replaces that of the transaction', () => {
  const client = new Conversation().warmUp().say('MULTI', 'SELECT 1', 'SET a 1', 'EXEC', 'SELECT 2');
  client.service.end('transaction [] SET a 1', COMMITTED);
  expect(client.session.client.database).toBe(2);
});

test('RESET after EXEC ends the subscriptions of that transaction', () => {
  const client = new Conversation({ password: 'secret' }).say('AUTH secret', 'MULTI', 'SET a 1', 'PSUBSCRIBE *', 'EXEC', 'RESET');
  client.service.end('transaction [] SET a 1', COMMITTED);
  expect(client.heard().at(-1)).toBe('+RESET');
  expect(client.service.subscriptions.publish(Buffer.from('news'), Buffer.from('private'))).toBe(0);
});

test('transactions with only data commands are submitted together', () => {
  const client = new Conversation().warmUp().say('MULTI', 'SET a 1', 'EXEC', 'MULTI', 'SET b 1', 'EXEC');
  expect(client.service.submitted).toEqual(['transaction [] SET a 1', 'transaction [] SET b 1']);
});

test.each([
  ['many replies', 'PING', 50 * WAITING_REPLIES_MAX, 1],
  ['long replies', `ECHO ${'x'.repeat(32 * KIB)}`, 100, 2],
])('reading pauses while %s wait behind a blocked command', (_, command, count, linesPerReply) => {
  const client = new Conversation().say('BLPOP jobs 0');
  client.session.receive(Buffer.from(`${command}\r\n`.repeat(count)));
  expect(client.session.wantsInput).toBe(false);
  client.service.end('write BLPOP jobs 0', replied(NULL_ARRAY));
  let lines = 0;
  for (let heard = client.heard(); heard.length > 0; heard = client.heard()) {
    lines += heard.length;
    client.session.resume();
  }
  expect([lines, client.session.wantsInput]).toEqual([1 + count * linesPerReply, true]);
});

test('messages count towards the bytes that a connection may have in flight', () => {
  const client = new Conversation({ limits: { pipelineBytesMax: 100 * KIB } }).warmUp();
  for (let sent = 0; sent < 10; sent += 1) client.say(`PUBLISH news ${'x'.repeat(30 * KIB)}`);
  expect(client.service.submitted).toEqual(['publish', 'publish', 'publish']);
});
