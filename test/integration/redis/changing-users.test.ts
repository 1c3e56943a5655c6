/** What happens to open connections when users change, and where users differ from those of Redis. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { passwordHash } from '../../../src/api/users/users-file.ts';
import { StateMachine } from '../../../src/storage/keyspace/state-machine.ts';
import { waitFor } from '../../scenarios/kubernetes.ts';
import { runQuorate } from '../../support/command-line.ts';
import { declaredUsers } from '../../support/users.ts';
import { snapshotOf } from '../../unit/storage/keyspace/driver.ts';
import { startClientServer } from './local-client-server.ts';
import type { LocalClientServer } from './local-client-server.ts';
import { RespConnection } from './resp-connection.ts';
import { CATALOG } from '../../../src/catalog.ts';
import { memoryPages } from '../../support/memory-pages.ts';

let local: LocalClientServer;
let connection: RespConnection;

const declare = (...lines: string[]): void => local.server.registry.setUsers(declaredUsers(...lines));
const ask = async (line: string): Promise<string> => (await connection.call(...line.split(' '))).raw.toString().trim();

beforeEach(async () => {
  local = await startClientServer({ passwords: () => ['root'] });
  // These tests only check whether a blocked connection is closed.
  local.service.stopWaiting = () => undefined;
  declare('app on >p ~* &* +@all');
  connection = await RespConnection.open(local.port);
  expect(await ask('AUTH app p')).toBe('+OK');
});

afterEach(() => local.stop());

test.each([
  ['PING', 'other on >p'],
  ['PING', 'app off >p ~* &* +@all'],
  ['SUBSCRIBE a b', 'app on >p &a +@all'],
  ['PSUBSCRIBE a*', 'app on >p &a? +@all'],
  ['SSUBSCRIBE a', 'app on >p &* +@all -ssubscribe'],
  ['MONITOR', 'app on >p ~a* +@all'],
  ['BLPOP a 0', 'app on >p %R~a +@all'],
  ['SET a 1; SUBSCRIBE a', 'app on >p ~a +@all'],
])('after %s, the connection is closed when the users become: %s', async (sent, users) => {
  // A write stays open, so the command after it has to wait.
  local.service.write = () => undefined;
  const lines = sent.split('; ');
  connection.send(`${lines.join('\r\n')}\r\n`);
  await waitFor('the commands arrived', async () => local.server.registry.commandsBegun > lines.length || null);
  declare('app on >new ~* &* +@all -flushall');
  expect(local.disconnections).toEqual([]);
  declare(users);
  expect(local.disconnections).toEqual(['access-revoked']);
  await connection.closed;
});

test('RESET does not let a blocked command outlive its user', async () => {
  connection.send('BLPOP a 0\r\nRESET\r\n');
  await waitFor('the commands arrived', async () => local.server.registry.commandsBegun === 2 || null);
  declare();
  expect(local.disconnections).toEqual(['access-revoked']);
});

test('new rules apply to open connections and abort their transactions, but a new password does not', async () => {
  for (const [users, reply] of [
    ['app on >q ~* &* +@all', /^\*1/],
    ['app on >q ~b +@all', /^-EXECABORT/],
  ] as const) {
    await ask('MULTI');
    await ask('SET a 1');
    declare(users);
    expect(await ask('EXEC')).toMatch(reply);
  }
  expect(await ask('GET a')).toMatch(/^-NOPERM/);
});

test('S15: a member without any users denies the same commands of a script', async () => {
  const follower = StateMachine.empty(CATALOG, memoryPages());
  local.service.onApplied = (index, payload) => follower.apply(index, payload);
  declare('app on >p ~ä* +@all');
  expect(await ask("EVAL redis.call('set','ä',1);redis.call('set','b',1) 0")).toMatch(/^-ERR The user/);
  expect(follower.keys).toBe(1);
  expect(snapshotOf(follower)).toEqual(snapshotOf(local.service.state));
});

test('commands that show the data of other clients need access to all keys', async () => {
  declare('app on >p ~a* +@all');
  for (const line of ['MONITOR', 'SLOWLOG GET']) expect(await ask(line)).toMatch(/^-NOPERM/);
});

test('ACL lists users but does not change them', async () => {
  for (const line of ['SETUSER app off', 'DELUSER app', 'LOAD', 'SAVE'])
    expect(await ask(`ACL ${line}`)).toMatch(/^-ERR.*spec.users/);
  expect(await ask('ACL LIST')).toContain(`user app on #${passwordHash('p')} ~* &* +@all`);
  expect(await ask('ACL GENPASS 9')).toMatch(/^\$3\r\n[0-9a-f]{3}$/);
  expect(await ask('ACL CAT')).toMatch(/^\*22\r\n.*keyspace.*scripting.*json/s);
  expect(await ask('ACL CAT hyperloglog')).toMatch(/^\*3\r\n.*pfadd/s);
  expect(await ask('CLIENT INFO')).toContain(' user=app ');
  expect(await ask('CLIENT KILL USER app SKIPME no')).toBe(':1');
});

test.each(['--raw', '--resp3'])('quorate cli %s --user authenticates as that user, and needs a password', async (option) => {
  const words = ['cli', '-p', String(local.port), option, '--user', 'app', 'ACL', 'WHOAMI'];
  expect(await runQuorate(words, { env: { REDISCLI_AUTH: 'p' } })).toEqual({ code: 0, out: 'app\n', err: '' });
  expect(await runQuorate(words)).toMatchObject({ code: 2, err: expect.stringContaining('REDISCLI_AUTH') });
});
