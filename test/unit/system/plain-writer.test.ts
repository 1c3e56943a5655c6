import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { afterEach, expect, test } from '@jest/globals';
import { SocketOutput } from '../../../src/interfaces/redis/sessions/socket-output.ts';
import { PlainWriter } from '../../../src/system/plain-writer.ts';

const sockets: Socket[] = [];
afterEach(() => sockets.splice(0).forEach((socket) => socket.destroy()));

async function connectedPair() {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const receiver = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [sender] = (await once(server, 'connection')) as [Socket];
  server.close();
  sockets.push(sender, receiver);
  return { sender, receiver };
}

test('an idle socket is written without its stream', async () => {
  const { sender, receiver } = await connectedPair();
  const writer = new PlainWriter(sender);
  expect([writer.write(Buffer.from('abcdef'), 3), writer.writeAll([Buffer.from('x'), Buffer.from('yz')])]).toEqual([3, 3]);
  expect([writer.writtenBytes, sender.bytesWritten]).toEqual([6, 0]);
  sender.end();
  expect(Buffer.concat(await receiver.toArray()).toString()).toBe('abcxyz');
});

test('nothing overtakes what waits in the stream, bypasses TLS, or goes to a closed descriptor', async () => {
  const [waiting, secure, closed] = [await connectedPair(), await connectedPair(), await connectedPair()];
  const writers = [waiting.sender, new TLSSocket(secure.sender, { isServer: true }), closed.sender].map(
    (socket) => new PlainWriter(socket),
  );
  expect(writers[2]?.write(Buffer.from('a'), 1)).toBe(1);
  waiting.sender.cork();
  waiting.sender.write('first');
  closed.sender.destroy();
  expect(writers.map((writer) => writer.write(Buffer.from('b'), 1))).toEqual([0, 0, 0]);
});

test('replies from a reused buffer arrive whole and in order when the kernel takes only a part', async () => {
  const { sender, receiver } = await connectedPair();
  const output = new SocketOutput(sender, { bytesSent: 0 }, () => undefined);
  const [block, sent] = [Buffer.alloc(16_001), randomBytes(16_001 * 1000)];
  for (let at = 0; at < sent.length; at += block.length) output.sendBorrowed(block, sent.copy(block, 0, at));
  expect(output.unreadBytes).toBeGreaterThan(0);
  expect(output.unreadBytes).toBeLessThan(sent.length);
  output.finish(() => sender.end());
  expect(Buffer.concat(await receiver.toArray()).equals(sent)).toBe(true);
});
