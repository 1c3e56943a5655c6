import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, test } from '@jest/globals';
import { StreamingServer, trustConnection } from '../../../src/system/streaming-server.ts';
import { freePorts } from '../../support/ports.ts';

test('a client that has the whole body may send its next request before the response has ended', async () => {
  const server = new StreamingServer(
    async (request, response) => {
      trustConnection(request.socket);
      response.writeHead(200, { 'content-length': 2 }).write(request.url);
      if (request.url === '/1') await once(request.socket, 'data');
      response.end();
    },
    () => undefined,
    undefined,
  );
  const [port = 0] = await freePorts(1);
  await server.listen({ host: '127.0.0.1', port }, () => undefined);
  const socket = connect(port, '127.0.0.1');
  let received = '';
  socket.write('GET /1 HTTP/1.1\r\n\r\n');
  for await (const bytes of socket) {
    received += String(bytes);
    if (received.endsWith('/1')) socket.write('GET /2 HTTP/1.1\r\n\r\n');
    if (received.endsWith('/2')) break;
  }
  await server.close(0);
  expect(received).toMatch(/\/2$/);
});
