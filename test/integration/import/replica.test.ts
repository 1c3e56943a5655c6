import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { expect, test } from '@jest/globals';
import { endpointOf } from '../../../src/tools/import/endpoint.ts';
import { Replica } from '../../../src/tools/import/replica.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { eventually } from '../../support/system.ts';

const COMMAND = '*1\r\n$4\r\nPING\r\n';

test('an import accepts a snapshot and commands that arrive together with the reply to PSYNC', async () => {
  const offsets: number[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    socket.on('data', (request: Buffer) => {
      const lines = request.toString().trim().split('\r\n');
      if (lines.includes('ACK')) socket.destroy();
      else if (!lines.includes('PSYNC')) socket.write('+OK\r\n');
      else {
        offsets.push(Number(lines.at(-1)));
        socket.write(offsets.length === 1 ? `+FULLRESYNC id 100\r\n$3\r\nRDB${COMMAND}` : '+CONTINUE\r\n');
      }
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const source = endpointOf(`redis://127.0.0.1:${(server.address() as AddressInfo).port}`, null, undefined);
  let replica: Replica | undefined;
  try {
    replica = await Replica.connect({ source, clock: systemClock, spoolFolder: tmpdir(), warn: () => undefined });
    expect([String(await replica.snapshot.read()), String(await replica.commands.read())]).toEqual(['RDB', COMMAND]);
    expect(replica.applied).toBe(100);
    await eventually('the replica resumes', () => offsets.length > 1);
    expect(offsets[1]).toBe(100 + COMMAND.length + 1);
  } finally {
    replica?.close();
    server.close();
  }
});
