import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { afterEach, expect, test } from '@jest/globals';
import { SocketOutput } from '../../../../../src/interfaces/redis/sessions/socket-output.ts';
import { decodeForwardAnswers, encodeForwardAnswers } from '../../../../../src/member/writes/forwarding.ts';
import { arrayReply, bulkReply, integerReply, materialize, OK } from '../../../../../src/base/reply.ts';
import type { LazyReply, Reply } from '../../../../../src/base/reply.ts';
import { encodeReply, ReplyEncoder } from '../../../../../src/interfaces/redis/resp/encoder.ts';
import { processHeap } from '../../../../../src/system/garbage.ts';
import { eventually } from '../../../../support/system.ts';
import { newTlsFiles } from '../../../../support/tls.ts';

const sockets: Socket[] = [];
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

/** Sends the replies as a connection does, to a client that doesn't read yet. */
async function send(replies: readonly Reply[]): Promise<{ client: Socket; socket: Socket; output: SocketOutput }> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [socket] = (await once(server, 'connection')) as [Socket];
  server.close();
  sockets.push(client, socket);
  socket.on('error', () => socket.destroy());
  const output = new SocketOutput(socket, { bytesSent: 0 }, () => undefined);
  const encoder = new ReplyEncoder();
  for (const reply of replies) encoder.write(reply, 2);
  output.send(encoder.take(output));
  output.finish(() => socket.end());
  return { client, socket, output };
}

function lazy(shape: LazyReply['shape'], length: number, items: readonly Reply[]): LazyReply {
  return { type: 'lazy', shape, length, iterate: () => items.values() };
}

test.each(['array', 'set', 'map', 'pairs'] as const)('a lazy %s is encoded like the complete one', (shape) => {
  const items = [bulkReply('a'), integerReply(1), bulkReply('b'), integerReply(-2)];
  const reply = lazy(shape, shape === 'array' || shape === 'set' ? 4 : 2, items);
  for (const protocol of [2, 3] as const) expect(encodeReply(reply, protocol)).toEqual(encodeReply(materialize(reply), protocol));
  const [answer] = decodeForwardAnswers(encodeForwardAnswers([{ request: 1, outcome: { type: 'replied', reply } }]));
  expect(answer?.outcome).toEqual({ type: 'replied', reply: materialize(reply) });
});

test('long and lazy replies arrive in order with the others, and their values stay intact', async () => {
  const text = 'abcdefg'.repeat(100_000);
  const long = bulkReply(text);
  const numbers = Array.from({ length: 30_000 }, (_, at) => at);
  const nested = lazy('array', 2, [long, lazy('array', numbers.length, numbers.map(integerReply))]);
  const { client } = await send([OK, long, arrayReply([nested, OK]), long, OK]);
  const received = Buffer.concat(await client.toArray()).toString();
  const bulk = `$${text.length}\r\n${text}\r\n`;
  const list = `*${numbers.length}\r\n${numbers.map((number) => `:${number}\r\n`).join('')}`;
  expect(received === `+OK\r\n${bulk}*2\r\n*2\r\n${bulk}${list}+OK\r\n${bulk}+OK\r\n`).toBe(true);
  expect(encodeReply(long, 2).length).toBe(bulk.length);
});

test('a lazy reply is created only as the client reads, and ends when the client is gone', async () => {
  const item = bulkReply(Buffer.alloc(1000));
  const length = 1_000_000;
  let created = 0;
  let hasEnded = false;
  function* iterate(): Generator<Reply> {
    try {
      for (; created < length; created += 1) yield item;
    } finally {
      hasEnded = true;
    }
  }
  const { client, output } = await send([{ type: 'lazy', shape: 'array', length, iterate }]);
  let before = -1;
  await eventually('the socket is full', () => {
    const isStuck = created > 0 && created === before;
    before = created;
    return isStuck;
  });
  expect(output.unreadBytes).toBeLessThan(256 * 1024);
  client.destroy();
  await eventually('the iteration has ended', () => hasEnded);
  expect(created).toBeLessThan(length / 10);
});

test('S17: TLS encrypts a backlog of short messages in parts', async () => {
  const files = newTlsFiles();
  const server = createTlsServer({ cert: files['tls.crt'], key: files['tls.key'] }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connectTls({ port: (server.address() as AddressInfo).port, host: '127.0.0.1', ca: files['ca.crt'] });
  const [socket] = (await once(server, 'secureConnection')) as [Required<Socket>];
  server.close();
  sockets.push(client, socket);
  const counts: number[] = [];
  const writev = socket._writev.bind(socket);
  socket._writev = (chunks, done) => {
    counts.push(chunks.length);
    writev(chunks, done);
  };
  const output = new SocketOutput(socket, { bytesSent: 0 }, () => undefined);
  const messages = Array.from({ length: 10_000 }, (_, at) => Buffer.from(String(at).padEnd(1024)));
  for (const message of messages) output.send(message);
  output.finish(() => socket.end());
  expect(Buffer.concat(await client.toArray()).equals(Buffer.concat(messages))).toBe(true);
  expect(Math.max(...counts)).toBe(1024);
});

test('S17: the output for a client that was ended is freed, although waiting commands keep its connection', async () => {
  const { socket, output } = await send([bulkReply(Buffer.alloc(32 * 2 ** 20))]);
  const sendLong = () => {
    const bytes = Buffer.alloc(32 * 2 ** 20);
    output.sendPart({ bytes, isShared: true });
    return new WeakRef(bytes.buffer);
  };
  const parts = [sendLong(), sendLong()];
  socket.destroy();
  await once(socket, 'close');
  parts.push(sendLong());
  await sleep(10);
  processHeap().collect('major');
  expect(parts.map((part) => part.deref() === undefined)).toEqual([true, true, true]);
  expect(output.unreadBytes).toBeGreaterThan(0);
});
