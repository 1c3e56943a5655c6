/** Connection limits and errors: bad input, wrong passwords, too many clients, slow readers, server shutdown. */
import { setImmediate } from 'node:timers/promises';
import { afterEach, describe, expect, test } from '@jest/globals';
import { INPUT_MS_BETWEEN_PAUSES } from '../../../src/member/settings/limits.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { processHeap } from '../../../src/system/garbage.ts';
import { eventually } from '../../support/system.ts';
import { startClientServer } from './local-client-server.ts';
import type { LocalClientServer } from './local-client-server.ts';
import { RespConnection, encodeCommand } from './resp-connection.ts';

const MIB = 1024 * 1024;
const servers: LocalClientServer[] = [];
const connections: RespConnection[] = [];

async function start(...given: Parameters<typeof startClientServer>): Promise<LocalClientServer> {
  const server = await startClientServer(...given);
  servers.push(server);
  return server;
}

async function connect(server: LocalClientServer): Promise<RespConnection> {
  const connection = await RespConnection.open(server.port);
  connections.push(connection);
  return connection;
}

async function call(connection: RespConnection, ...words: string[]): Promise<string> {
  return (await connection.call(...words)).raw.toString();
}

afterEach(async () => {
  for (const connection of connections.splice(0)) await connection.close();
  for (const server of servers.splice(0)) await server.stop();
});

describe('invalid input', () => {
  test('a bulk length of 1 GiB is rejected before memory is allocated, and other clients are not affected', async () => {
    const server = await start();
    const other = await connect(server);
    const bad = await connect(server);
    const before = process.memoryUsage().arrayBuffers;
    bad.send('*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1073741824\r\n');
    expect((await bad.reply()).raw.toString()).toBe('-ERR Protocol error: invalid bulk length\r\n');
    await bad.closed;
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(32 * MIB);
    expect(await call(other, 'PING')).toBe('+PONG\r\n');
    expect(server.server.registry.protocolErrors).toBe(1);
  });

  test('replies to commands before a malformed frame are sent before its error', async () => {
    const connection = await connect(await start());
    connection.send(Buffer.concat([encodeCommand(['SET', 'a', '1']), encodeCommand(['GET', 'a']), Buffer.from('*1\r\n:\r\n')]));
    expect((await connection.reply()).raw.toString()).toBe('+OK\r\n');
    expect((await connection.reply()).raw.toString()).toBe('$1\r\n1\r\n');
    expect((await connection.reply()).raw.toString()).toBe("-ERR Protocol error: expected '$', got ':'\r\n");
    await connection.closed;
  });

  test('a client that sends an HTTP request is disconnected', async () => {
    const server = await start();
    const connection = await connect(server);
    connection.send('POST / HTTP/1.1\r\nHost: here\r\n\r\nSET a 1\r\n');
    await connection.closed;
    await expect(connection.reply()).rejects.toThrow('closed before a reply');
    expect(server.disconnections).toEqual(['not-redis']);
    expect(server.service.state.keys).toBe(0);
  });

  test('a value of 8 MiB is stored and returned', async () => {
    const connection = await connect(await start());
    expect((await connection.call('SET', 'big', Buffer.alloc(8 * MIB, 1))).raw.toString()).toBe('+OK\r\n');
    expect((await connection.call('STRLEN', 'big')).raw.toString()).toBe(`:${8 * MIB}\r\n`);
    expect((await connection.call('GET', 'big')).raw.length).toBeGreaterThan(8 * MIB);
  });

  test('commands sent before the client closed its sending side get replies', async () => {
    const connection = await connect(await start());
    connection.sendLast('SET a 1\r\nGET a\r\n');
    expect((await connection.reply()).raw.toString()).toBe('+OK\r\n');
    expect((await connection.reply()).raw.toString()).toBe('$1\r\n1\r\n');
    await connection.closed;
  });
});

describe('S19: passwords', () => {
  test('without the password, only AUTH, HELLO, RESET and QUIT work; with it, all commands do', async () => {
    const connection = await connect(await start({ passwords: () => ['right'] }));
    expect(await call(connection, 'GET', 'a')).toBe('-NOAUTH Authentication required.\r\n');
    expect(await call(connection, 'PING')).toBe('-NOAUTH Authentication required.\r\n');
    expect(await call(connection, 'HELLO', '3')).toMatch(/^-NOAUTH HELLO must be called with the client already authenticated/);
    expect(await call(connection, 'AUTH', 'wrong')).toBe('-WRONGPASS invalid username-password pair or user is disabled.\r\n');
    expect(await call(connection, 'AUTH', 'somebody', 'right')).toMatch(/^-WRONGPASS/);
    expect(await call(connection, 'HELLO', '2', 'AUTH', 'default', 'wrong')).toMatch(/^-WRONGPASS/);
    expect(await call(connection, 'AUTH', 'right')).toBe('+OK\r\n');
    expect(await call(connection, 'SET', 'a', '1')).toBe('+OK\r\n');
    expect(await call(connection, 'RESET')).toBe('+RESET\r\n');
    expect(await call(connection, 'GET', 'a')).toBe('-NOAUTH Authentication required.\r\n');
  });

  test('HELLO with AUTH authenticates, and selects the protocol version', async () => {
    const connection = await connect(await start({ passwords: () => ['right'] }));
    expect(await call(connection, 'hello', '3', 'auth', 'default', 'right', 'setname', 'me')).toMatch(/^%7\r\n/);
    expect(await call(connection, 'CLIENT', 'GETNAME')).toBe('$2\r\nme\r\n');
  });

  test('after a rotation, the next AUTH needs the new password', async () => {
    let password = 'old';
    const server = await start({ passwords: () => [password] });
    const before = await connect(server);
    expect(await call(before, 'AUTH', 'old')).toBe('+OK\r\n');
    password = 'new';
    expect(await call(before, 'GET', 'a')).toBe('$-1\r\n');
    const after = await connect(server);
    expect(await call(after, 'AUTH', 'old')).toMatch(/^-WRONGPASS/);
    expect(await call(after, 'AUTH', 'new')).toBe('+OK\r\n');
  });

  test('the previous password also works while it is configured', async () => {
    let passwords = ['new', 'old'];
    const server = await start({ passwords: () => passwords });
    expect(await call(await connect(server), 'AUTH', 'old')).toBe('+OK\r\n');
    expect(await call(await connect(server), 'AUTH', 'new')).toBe('+OK\r\n');
    passwords = ['new'];
    expect(await call(await connect(server), 'AUTH', 'old')).toMatch(/^-WRONGPASS/);
  });

  test('while the password cannot be read, nobody can authenticate', async () => {
    const server = await start({
      passwords: () => {
        throw new Error('the file is gone');
      },
    });
    const connection = await connect(server);
    expect(await call(connection, 'AUTH', '')).toMatch(/^-WRONGPASS/);
    expect(await call(connection, 'GET', 'a')).toMatch(/^-NOAUTH/);
    expect(server.failures.length).toBeGreaterThan(0);
  });

  test('the size of a command is limited before authentication', async () => {
    const server = await start({ passwords: () => ['right'] });
    const long = await connect(server);
    long.send('*11\r\n');
    expect((await long.reply()).raw.toString()).toBe('-ERR Protocol error: unauthenticated multibulk length\r\n');
    const big = await connect(server);
    big.send('*2\r\n$16385\r\n');
    expect((await big.reply()).raw.toString()).toBe('-ERR Protocol error: unauthenticated bulk length\r\n');
  });
});

describe('S19: unauthenticated clients', () => {
  test('S19: the oldest unauthenticated client is disconnected to make room for a new one', async () => {
    const server = await start({ passwords: () => ['right'], limits: { clientsMax: 2, clientUnreadBytesMax: 64 * MIB } });
    await connect(server);
    const known = await connect(server);
    expect(await call(known, 'AUTH', 'right')).toBe('+OK\r\n');
    const later = await connect(server);
    expect(await call(later, 'AUTH', 'right')).toBe('+OK\r\n');
    expect(server.disconnections).toEqual(['unauthenticated']);
    const third = await connect(server);
    expect((await third.reply()).raw.toString()).toBe('-ERR max number of clients reached\r\n');
  });
});

describe('S17: limits', () => {
  test('above clientsMax, new clients get an error; when a client leaves, another can connect', async () => {
    const server = await start({ limits: { clientsMax: 2, clientUnreadBytesMax: MIB } });
    const first = await connect(server);
    const second = await connect(server);
    expect(await call(first, 'PING')).toBe('+PONG\r\n');
    expect(await call(second, 'PING')).toBe('+PONG\r\n');
    const third = await connect(server);
    expect((await third.reply()).raw.toString()).toBe('-ERR max number of clients reached\r\n');
    await third.closed;
    expect(server.disconnections).toEqual(['too-many-clients']);
    expect(server.server.registry.connectionsRefused).toBe(1);
    await first.close();
    await eventually('a place is free', () => server.server.count < 2);
    expect(await call(await connect(server), 'PING')).toBe('+PONG\r\n');
  });

  test('if a client does not read its replies, the server stops reading from it, and continues later', async () => {
    const server = await start();
    const slow = await connect(server);
    const value = Buffer.alloc(256 * 1024, 7);
    await slow.call('SET', 'v', value);
    slow.pause();
    const asked = 400;
    for (let count = 0; count < asked; count += 1) slow.send(encodeCommand(['GET', 'v']));
    const other = await connect(server);
    for (let count = 0; count < 50; count += 1) expect(await call(other, 'PING')).toBe('+PONG\r\n');
    const [listed] = server.server.registry.all();
    expect(listed?.unreadBytes()).toBeLessThan(40 * MIB);
    slow.resume();
    for (let count = 0; count < asked; count += 1) expect((await slow.reply()).raw.length).toBe(value.length + 11);
    expect(server.disconnections).toEqual([]);
  });

  test('a client that pipelines reads of a long list gets all replies, but they are produced only as it reads', async () => {
    const server = await start({ limits: { clientUnreadBytesMax: 16 * MIB, unreadBytesMax: 16 * MIB } });
    const slow = await connect(server);
    await slow.call('RPUSH', 'l', ...Array.from({ length: 5 }, () => Buffer.alloc(MIB / 4, 7)));
    // Short replies open the window for the long replies that follow.
    for (let count = 0; count < 20; count += 1) expect(await call(slow, 'GET', 'nothing')).toBe('$-1\r\n');
    slow.pause();
    slow.send(Buffer.concat(Array.from({ length: 40 }, () => encodeCommand(['LRANGE', 'l', '0', '-1']))));
    const other = await connect(server);
    let unreadBytesMost = 0;
    for (let count = 0; count < 100; count += 1) {
      expect(await call(other, 'LLEN', 'l')).toBe(':5\r\n');
      unreadBytesMost = Math.max(unreadBytesMost, server.server.registry.all()[0]?.unreadBytes() ?? 0);
    }
    slow.resume();
    for (let count = 0; count < 40; count += 1) expect((await slow.reply()).raw.length).toBeGreaterThan(MIB);
    expect(server.disconnections).toEqual([]);
    expect(unreadBytesMost).toBeLessThan(8 * MIB);
  });

  test('above clientUnreadBytesMax, a client that does not read is disconnected', async () => {
    const server = await start({ limits: { clientsMax: 10, clientUnreadBytesMax: 4 * MIB } });
    const slow = await connect(server);
    const value = Buffer.alloc(3 * MIB, 7);
    await slow.call('SET', 'v', value);
    // Short replies open the window for the long replies that follow.
    for (let count = 0; count < 20; count += 1) expect(await call(slow, 'GET', 'nothing')).toBe('$-1\r\n');
    slow.pause();
    // The reply of a write can't wait.
    slow.send(Buffer.concat(Array.from({ length: 20 }, () => encodeCommand(['GETEX', 'v', 'PERSIST']))));
    await eventually('it is cut off', () => server.disconnections.length > 0);
    expect(server.disconnections).toEqual(['slow-reader']);
    expect(server.server.registry.slowReadersDisconnected).toBe(1);
    expect(await call(await connect(server), 'PING')).toBe('+PONG\r\n');
  });

  test('short replies that many clients leave unread are limited, too', async () => {
    const server = await start({ limits: { unreadBytesMax: 4 * MIB } });
    const value = Buffer.alloc(MIB / 2, 7);
    const slow = await Promise.all(Array.from({ length: 30 }, () => connect(server)));
    await slow[0]?.call('SET', 'v', value);
    for (const client of slow) {
      client.pause();
      client.send(Buffer.concat(Array.from({ length: 20 }, () => encodeCommand(['GET', 'v']))));
    }
    await eventually('some are disconnected', () => server.disconnections.length > 0);
    expect(server.disconnections).toContain('slow-reader');
    await eventually(
      'the rest fits',
      () => server.server.registry.all().reduce((sum, each) => sum + each.unreadBytes(), 0) <= 4 * MIB,
    );
    expect(await call(await connect(server), 'PING')).toBe('+PONG\r\n');
  });

  test('a single reply larger than clientUnreadBytesMax is sent, and the connection stays open', async () => {
    const server = await start({ limits: { clientsMax: 10, clientUnreadBytesMax: 4 * MIB } });
    const connection = await connect(server);
    await connection.call('SET', 'v', Buffer.alloc(3 * MIB, 7));
    expect((await connection.call('MGET', 'v', 'v')).raw.length).toBeGreaterThan(6 * MIB);
    expect((await connection.call('GET', 'v')).raw.length).toBeGreaterThan(3 * MIB);
  });
});

describe('closing the server', () => {
  test('commands in progress get their replies, then all connections are closed', async () => {
    const server = await start();
    const busy = await connect(server);
    const idle = await connect(server);
    expect(await call(idle, 'PING')).toBe('+PONG\r\n');
    expect(await call(busy, 'PING')).toBe('+PONG\r\n');
    const replied = busy.call('SET', 'last', '1');
    await eventually('the write has started', () => server.server.registry.commandsBegun === 3);
    await server.server.close(5000);
    expect((await replied).raw.toString()).toBe('+OK\r\n');
    await busy.closed;
    await idle.closed;
    expect(server.server.count).toBe(0);
    await expect(RespConnection.open(server.port)).rejects.toThrow();
  });

  test('a transaction that has begun can finish, but one that is left open does not keep the server running', async () => {
    const server = await start();
    const [finishing, forgetful] = [await connect(server), await connect(server)];
    for (const connection of [finishing, forgetful]) await call(connection, 'WATCH', 'key');
    const closed = server.server.close(60_000);
    expect([await call(finishing, 'GET', 'key'), await call(finishing, 'MULTI')]).toEqual(['$-1\r\n', '+OK\r\n']);
    await call(finishing, 'SET', 'key', 'value');
    expect(await call(finishing, 'EXEC')).toBe('*1\r\n+OK\r\n');
    await finishing.closed;
    await closed;
  });
});

test('a client that sends much input at once lets others have their turn', async () => {
  // On this clock, each piece of input uses up the time of a turn.
  let nowMs = 0;
  const server = await start({ clock: { ...systemClock, monotonicMs: () => (nowMs += INPUT_MS_BETWEEN_PAUSES) } });
  const connection = await connect(server);
  await call(connection, 'PING');
  const { registry } = server.server;
  const [command, count] = [encodeCommand(['ECHO', 'x'.repeat(1000)]), 2000];
  const endBytes = registry.bytesReceived + count * command.length;
  connection.send(Buffer.concat(Array.from({ length: count }, () => command)));
  let mostBytes = 0;
  for (let before = registry.bytesReceived; before < endBytes; before = registry.bytesReceived) {
    await setImmediate();
    mostBytes = Math.max(mostBytes, registry.bytesReceived - before);
  }
  expect(mostBytes).toBeLessThanOrEqual(64 * 1024);
  for (let left = count; left > 0; left -= 1) expect((await connection.reply()).raw.length).toBeGreaterThan(1000);
});

test('many clients that send at once take turns, and all get their replies', async () => {
  let nowMs = 0;
  const server = await start({ clock: { ...systemClock, monotonicMs: () => (nowMs += INPUT_MS_BETWEEN_PAUSES) } });
  const connections = await Promise.all(Array.from({ length: 8 }, () => connect(server)));
  for (const connection of connections) await call(connection, 'PING');
  const { registry } = server.server;
  const command = encodeCommand(['ECHO', 'hello']);
  const endBytes = registry.bytesReceived + connections.length * command.length;
  for (const connection of connections) connection.send(command);
  let mostBytes = 0;
  for (let before = registry.bytesReceived; before < endBytes; before = registry.bytesReceived) {
    await setImmediate();
    mostBytes = Math.max(mostBytes, registry.bytesReceived - before);
  }
  // One when the sockets are read, and one when the turn ends.
  expect(mostBytes).toBeLessThanOrEqual(2 * command.length);
  for (const connection of connections) expect((await connection.reply()).raw.toString()).toContain('hello');
});

test('CLIENT KILL only uses the last value of a repeated option', async () => {
  const server = await start();
  const [admin, victim] = [await connect(server), await connect(server)];
  const id = (await call(victim, 'CLIENT', 'ID')).slice(1).trim();
  expect(await call(admin, 'CLIENT', 'KILL', 'ID', '999', 'ID', id)).toBe(':1\r\n');
  await victim.closed;
});

test('a long pipeline runs to its end although its client wants no replies', async () => {
  const server = await start();
  const connection = await connect(server);
  const members = Array.from({ length: 1000 }, (_, at) => `member-${at}`);
  const writes = Array.from({ length: 60 }, (_, at) => encodeCommand(['SADD', `set-${at}`, ...members]));
  connection.send(Buffer.concat([encodeCommand(['CLIENT', 'REPLY', 'OFF']), ...writes]));
  await eventually('all writes are applied', () => server.service.state.keys === writes.length);
});

test('S17: nothing keeps closed connections in memory', async () => {
  const server = await start();
  const clients: WeakRef<object>[] = [];
  for (let round = 0; round < 20; round += 1) {
    const opened = await Promise.all(Array.from({ length: 10 }, () => RespConnection.open(server.port)));
    for (const connection of opened) await call(connection, 'PING');
    clients.push(...server.server.registry.all().map((client) => new WeakRef(client)));
    for (const connection of opened) await connection.close();
    await eventually('they are closed', () => server.server.count === 0);
  }
  processHeap().collect('major');
  expect(clients).toHaveLength(200);
  expect(clients.filter((client) => client.deref()).length).toBeLessThanOrEqual(10);
});
