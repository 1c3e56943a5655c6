/** Rule S16: a member that is loading its data must not mistake the level of its empty state for the cluster's. */
import { expect, jest, test } from '@jest/globals';
import { FEATURE_LEVEL_MAX } from '../../../../../src/base/build.ts';
import { OK } from '../../../../../src/base/reply.ts';
import { HOLD_CHECK_MS, HOLD_MS } from '../../../../../src/member/settings/limits.ts';
import { ClientRegistry } from '../../../../../src/interfaces/redis/sessions/client-state.ts';
import { VirtualTime } from '../../../../support/virtual-time.ts';
import { Conversation, replied } from './scripted-service.ts';

function loading() {
  const time = new VirtualTime();
  const client = new Conversation({ registry: new ClientRegistry(time) });
  const facts = { ...client.service.facts()!, featureLevel: FEATURE_LEVEL_MAX, databaseCount: 32, configuredDatabases: 32 };
  client.service.isOpen = false;
  const load = async () => {
    jest.spyOn(client.service, 'facts').mockReturnValue(facts);
    await time.advance(HOLD_CHECK_MS);
  };
  return { time, client, load };
}

test.each([
  'HEXPIRE h 10 FIELDS 1 f',
  'JSON.GET a',
  'GET a',
  'MULTI',
  'MIGRATE 127.0.0.1 invalid-port a 0 10',
  'SET a 1 IFEQ 0',
  'SELECT 20',
  'MOVE a 20',
  'client pause 10',
  'config set maxmemory-policy allkeys-lru',
  'CONFIG SET slowlog-max-len 5 MAXMEMORY 1000',
])('if the level stays unknown, %s gets LOADING, and later commands do not run', async (command) => {
  const { time, client } = loading();
  expect(client.say(command, 'SET b 1').heard()).toEqual([]);
  await time.advance(HOLD_MS);
  const refusal = expect.stringMatching(/^-LOADING .*safe to retry/);
  expect(client.heard()).toEqual([refusal, refusal]);
  expect(client.service.submitted).toEqual([]);
  expect(client.session.isOver).toBe(true);
});

test("CONFIG SET of the member's own settings does not wait", () => {
  expect(loading().client.say('CONFIG SET slowlog-max-len 5').heard()).toEqual(['+OK']);
});

test('the handshake of a client does not wait, and neither does an unknown command', () => {
  const replies = loading().client.say('PING', 'SELECT 3', 'CLIENT SETNAME a', 'NOSUCH').heard();
  expect(replies).toEqual(['+PONG', '+OK', '+OK', expect.stringMatching(/^-ERR unknown command/)]);
});

test('the error of a halted member names the cause', async () => {
  const { time, client } = loading();
  jest
    .spyOn(client.service, 'halt')
    .mockReturnValue({ reason: 'HigherGeneration', message: 'it was replaced', needsReplacement: true });
  client.say('GET a');
  await time.advance(HOLD_MS);
  expect(client.heard()).toEqual([expect.stringMatching(/^-LOADING .*HigherGeneration/)]);
});

test('a pipeline keeps its order', async () => {
  const { client, load } = loading();
  client.say('HEXPIRE h 10 FIELDS 1 f', 'RENAME h g');
  await load();
  expect(client.service.submitted).toEqual(['write HEXPIRE h 10 FIELDS 1 f', 'write RENAME h g']);
});

test('a transaction writes to the database that it has selected', async () => {
  const { client, load } = loading();
  const write = jest.spyOn(client.service, 'write');
  client.say('MULTI', 'SELECT 20', 'SET k v', 'EXEC');
  await load();
  expect(write.mock.calls.map(([operation]) => operation)).toMatchObject([{ commands: [{ database: 20 }] }]);
});

test('a queued SELECT that had no effect fails, even if the level has risen by EXEC', async () => {
  const { client, load } = loading();
  client.service.isOpen = true;
  client.say('MULTI', 'SELECT 20', 'SET k v', 'EXEC').heard();
  await load();
  client.service.open[0]!.end(replied({ type: 'array', items: [OK] }));
  expect(client.heard()).toEqual(['*2', '-ERR DB index is out of range', '+OK']);
});

test('CONFIG SET behind another command is replicated', async () => {
  const { client, load } = loading();
  client.say('GET a', 'CONFIG SET maxmemory-policy allkeys-lru');
  await load();
  client.service.end('read GET a');
  expect(client.service.submitted).toEqual(['read GET a', expect.stringMatching(/^evict .*allkeys-lru/)]);
});

test('a command does not run after its client has left', async () => {
  const { client, load } = loading();
  client.say('HEXPIRE h 10 FIELDS 1 f').session.disconnect();
  await load();
  expect(client.service.submitted).toEqual([]);
});
