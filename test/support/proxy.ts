/** A web proxy that leads every name to one local port. */
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { connect } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';

export interface TestProxy {
  readonly url: string;
  /** The hosts that clients have asked for. */
  readonly hosts: string[];
  close(): void;
}

export async function startProxy(port: number): Promise<TestProxy> {
  const hosts: string[] = [];
  const tunnels: Socket[] = [];
  const server = createServer((call, response) => {
    const { host, pathname, search } = new URL(call.url ?? '');
    hosts.push(host);
    const options = {
      host: '127.0.0.1',
      port,
      path: pathname + search,
      method: call.method,
      headers: call.headers,
      agent: false,
    };
    call.pipe(request(options, (answer) => answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers))));
  });
  server.on('connect', (call, client: Socket) => {
    hosts.push(call.url ?? '');
    const target = connect(port, '127.0.0.1');
    for (const socket of [client, target]) tunnels.push(socket.on('error', () => socket.destroy()));
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    client.pipe(target).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    hosts,
    close: () => {
      for (const socket of tunnels) socket.destroy();
      server.close().closeAllConnections();
    },
  };
}
