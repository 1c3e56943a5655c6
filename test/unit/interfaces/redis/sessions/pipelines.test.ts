/** Commands that a session answers itself, in a pipeline behind open commands (rules S14 and S17). */
import { expect, test } from '@jest/globals';
import { WAITING_REPLIES_MAX } from '../../../../../src/interfaces/redis/sessions/reply-queue.ts';
import { arrayReply, NULL_ARRAY, OK } from '../../../../../src/base/reply.ts';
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
])('reading pauses while %s wait behind a write', (_, command, count, linesPerReply) => {
  const client = new Conversation().say('SET a 1');
  client.session.receive(Buffer.from(`${command}\r\n`.repeat(count)));
  expect(client.session.wantsInput).toBe(false);
  client.service.end('write SET a 1');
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

test('no command runs while an earlier one is blocked', () => {
  const client = new Conversation().say('BLPOP jobs 0', 'SELECT 1');
  expect(client.session.client).toMatchObject({ database: 0, lastCommand: 'blpop' });
  client.service.end('write BLPOP jobs 0', replied(NULL_ARRAY));
  expect([client.heard(), client.session.client.database]).toEqual([['*-1', '+OK'], 1]);
});

test('a blocked command stops waiting when reading pauses, because its client could leave unnoticed', () => {
  const client = new Conversation().say('BLPOP jobs 0', `ECHO ${'x'.repeat(32 * KIB)}`);
  expect(client.service.submitted).toEqual(['write BLPOP jobs 0']);
  for (let sent = 0; sent < 10; sent += 1) client.say(`ECHO ${'x'.repeat(32 * KIB)}`);
  expect([client.session.wantsInput, client.service.submitted.slice(1)]).toEqual([false, ['stop waiting: timeout']]);
});

test('the connection ends if it is unknown whether the SELECT of a transaction has taken effect', () => {
  const client = new Conversation().warmUp().say('MULTI', 'SELECT 1', 'SET a 1', 'EXEC', 'SET b 2');
  client.service.end('transaction [] SET a 1', { type: 'unknown', message: 'the leader has changed' });
  expect(client.heard().at(-1)).toMatch(/^-UNKNOWNOUTCOME/);
  expect([client.session.isOver, client.service.submitted]).toEqual([true, ['transaction [] SET a 1']]);
});

test('the output of MONITOR does not overtake earlier replies', () => {
  const client = new Conversation().say('SET a 1', 'MONITOR');
  client.service.end('write SET a 1');
  expect(client.heard()).toEqual(['+OK', '+OK']);
});
