import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { afterEach, describe, expect, test } from '@jest/globals';
import { KeptInput, readBorrowed } from '../../../src/system/socket-input.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';

const sockets: Socket[] = [];
afterEach(() => sockets.splice(0).forEach((socket) => socket.destroy()));

async function connectedPair(hasTls: boolean): Promise<{ readonly sender: Socket; readonly accepted: Socket }> {
  const files = newTlsFiles();
  const server = hasTls ? createTlsServer({ cert: files['tls.crt'], key: files['tls.key'] }) : createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const sender = hasTls ? connectTls({ ...address, ca: files['ca.crt'] }) : connect(address);
  const [accepted] = (await once(server, hasTls ? 'secureConnection' : 'connection')) as [Socket];
  server.close();
  sockets.push(sender, accepted);
  return { sender, accepted };
}

describe.each([
  ['TCP', false],
  ['TLS', true],
])('reading a %s socket', (_, hasTls) => {
  test('reads after the first one allocate no memory', async () => {
    const { sender, accepted } = await connectedPair(hasTls);
    const memory: ArrayBufferLike[] = [];
    readBorrowed(accepted, ({ buffer }) => memory.push(buffer));
    for (let count = 1; count <= 3; count += 1) {
      sender.write('PING\r\n');
      await eventually('the bytes arrive', () => memory.length === count);
    }
    expect(memory[2]).toBe(memory[1]);
  });

  test('all bytes arrive in order, also if some were put back and reading pauses all the time', async () => {
    const { sender, accepted } = await connectedPair(hasTls);
    const sent = Buffer.from(Array.from({ length: 200_000 }, (__, number) => number).join(' '));
    accepted.unshift(sent.subarray(10, 20));
    accepted.unshift(sent.subarray(0, 10));
    sender.end(sent.subarray(20));
    const received: Buffer[] = [];
    readBorrowed(accepted, (bytes) => {
      received.push(Buffer.from(bytes));
      accepted.pause();
      setImmediate(() => accepted.resume());
    });
    await once(accepted, 'end');
    expect(Buffer.concat(received).equals(sent)).toBe(true);
  });

  test.each([1, 1024 * 1024])('a socket that is paused once, after %d bytes, makes the sender wait', async (pauseAt) => {
    const { sender, accepted } = await connectedPair(hasTls);
    const sentBytes = 64 * 1024 * 1024;
    let receivedBytes = 0;
    readBorrowed(accepted, ({ length }) => {
      if (receivedBytes < pauseAt && receivedBytes + length >= pauseAt) accepted.pause();
      receivedBytes += length;
    });
    sender.write(Buffer.alloc(sentBytes));
    await eventually('reading pauses', () => accepted.isPaused());
    for (let turn = 0; turn < 1000; turn += 1) await new Promise(setImmediate);
    expect(receivedBytes).toBeLessThan(pauseAt + 1024 * 1024);
    accepted.resume();
    await eventually('the rest arrives', () => receivedBytes === sentBytes);
  });
});

test('kept bytes stay as they are, whatever is kept later', () => {
  const input = Buffer.alloc(5000);
  const lengths = Array.from({ length: 200 }, (_, at) => (at * 131) % input.length);
  const copies = new KeptInput();
  const kept = lengths.map((length, at) => copies.keep(input.fill(at).subarray(0, length)));
  expect(kept.every((bytes, at) => bytes.equals(Buffer.alloc(lengths[at] ?? 0, at)))).toBe(true);
});

test('bytes that one connection sends slowly keep little memory, whatever others send in between', () => {
  const [slow, other] = [new KeptInput(), new KeptInput()];
  const memory = new Set<ArrayBufferLike>();
  for (let count = 0; count < 10_000; count += 1) {
    memory.add(slow.keep(Buffer.from('x')).buffer);
    other.keep(Buffer.alloc(1000));
  }
  expect([...memory].reduce((sum, { byteLength }) => sum + byteLength, 0)).toBeLessThan(20_000);
});
