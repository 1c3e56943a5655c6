/** The soak's check of progress, against a server that serves only its first write. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { expect, test } from '@jest/globals';
import { Witness } from '../../support/soak/witness.ts';
import { eventually } from '../../support/system.ts';

test.each<readonly [string, (socket: Socket) => unknown]>([
  ['never answers', () => undefined],
  ['answers LOADING', (socket) => socket.write('-LOADING no leader\r\n')],
  ['answers UNKNOWNOUTCOME', (socket) => socket.write('-UNKNOWNOUTCOME the leader changed\r\n')],
  ['closes the connection', (socket) => socket.destroy()],
])('a member that %s fails the soak, and its wait is reported', async (_, fail) => {
  let writes = 0;
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (bytes) => {
      if (bytes.includes('SMEMBERS')) socket.write('*1\r\n$1\r\n0\r\n');
      else if (!bytes.includes('SADD')) socket.write('+OK\r\n');
      else if ((writes += 1) === 1) socket.write(':1\r\n');
      else fail(socket);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const witness = new Witness({ host: '127.0.0.1', port: (server.address() as AddressInfo).port }, 'password', 'witness', 500);
    await eventually('five writes have failed', async () => writes > 5);
    await witness.stop();
    expect(witness.waitsMs).toHaveLength(2);
    expect(await witness.faults({ writesMin: 1, waitMsMax: 60_000 })).toEqual([]);
    expect(await witness.faults({ writesMin: 2, waitMsMax: 60_000 })).toEqual([expect.stringContaining('acknowledgements')]);
    expect(await witness.faults({ writesMin: 1, waitMsMax: 150 })).toContainEqual(
      expect.stringContaining(`${witness.waitsMs[1]} ms`),
    );
  } finally {
    server.close();
  }
});
