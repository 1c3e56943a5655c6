/** What differs in Valkey, replayed by a small server so that the test needs no Valkey. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { encodeCommand } from '../../../src/wire/resp/reply-parser.ts';
import { runQuorate } from '../../support/command-line.ts';
import { startQuorate } from '../redis/import-servers.ts';

/** The signature, the end, and no checksum. */
const EMPTY_SNAPSHOT = Buffer.concat([Buffer.from('VALKEY080'), Buffer.from([255]), Buffer.alloc(8)]);
const COMMANDS = Buffer.concat([
  encodeCommand(['SET', 'lock', 'ann']),
  encodeCommand(['SET', 'lock', 'bob', 'ifeq', 'ann']),
  encodeCommand(['SET', 'ifeq', 'ifeq']),
]);

test('an import asks Valkey for its current file format, and applies SET with IFEQ', async () => {
  let hasVersion = false;
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    socket.on('data', (request: Buffer) => {
      const lines = request.toString().split('\r\n');
      hasVersion ||= lines.includes('version');
      if (lines.includes('ACK')) return;
      if (lines.includes('INFO')) socket.write(`+master_repl_offset:${COMMANDS.length}\r\n`);
      else if (!lines.includes('PSYNC')) socket.write('+OK\r\n');
      else
        socket.write(Buffer.concat([Buffer.from(`+FULLRESYNC id 0\r\n$${EMPTY_SNAPSHOT.length}\r\n`), EMPTY_SNAPSHOT, COMMANDS]));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const target = await startQuorate();
  const source = `redis://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { code } = await runQuorate(['import', source, '--to', target.address, '--once']);
  server.close();
  expect({ code, hasVersion, values: await target.run('MGET lock ifeq') }).toEqual({
    code: 0,
    hasVersion: true,
    values: 'bob ifeq',
  });
});
