/** A Redis server to import from, and our client server to import into. Each test gets new ones. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { afterEach } from '@jest/globals';
import { runQuorate } from '../../support/command-line.ts';
import type { Ran, RunOptions } from '../../support/command-line.ts';
import { startRedisServer } from '../../support/redis-server.ts';
import { RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';
import { startClientServer } from '../redis/local-client-server.ts';

export interface Server {
  readonly port: number;
  readonly address: string;
  /** Runs a command whose words are separated by spaces. The items of an array are joined in the same way. */
  readonly run: (command: string) => Promise<string>;
}

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

export async function startRedis(...options: readonly string[]): Promise<Server> {
  const server = await startRedisServer(['--repl-diskless-sync-delay', '0', ...options]);
  cleanups.push(() => server.stop());
  return serverAt(server.port);
}

export async function startQuorate(): Promise<Server> {
  const server = await startClientServer();
  cleanups.push(() => server.stop());
  return serverAt(server.port);
}

export async function serverAt(port: number, password?: string): Promise<Server> {
  const client = await RespClient.connect({ host: '127.0.0.1', port, commandTimeoutMs: 60_000 });
  cleanups.push(() => client.close());
  if (password !== undefined) await client.ask('AUTH', password);
  return { port, address: `redis://127.0.0.1:${port}`, run: async (command) => textOf(await client.ask(...command.split(' '))) };
}

function textOf(reply: Awaited<ReturnType<RespClient['ask']>>): string {
  if (reply.type === 'bulk') return reply.bytes.toString();
  if (reply.type === 'integer') return String(reply.value);
  if (reply.type === 'array') return reply.items.map(textOf).join(' ');
  return reply.type === 'simple' ? reply.text : reply.type;
}

export async function runAll(server: Server, ...commands: readonly string[]): Promise<void> {
  for (const command of commands) await server.run(command);
}

/** Starts a live import, and waits until the target has `key`. Returns a function that presses Ctrl-C. */
export async function startImport(
  words: readonly string[],
  { target, key, ...options }: RunOptions & { readonly target: Server; readonly key: string },
): Promise<() => Promise<Ran>> {
  const stop = new AbortController();
  const running = runQuorate(['import', ...words], { ...options, signal: stop.signal });
  const finish = (): Promise<Ran> => {
    stop.abort();
    return running;
  };
  cleanups.push(finish);
  await eventually(`${key} is copied`, async () => (await target.run(`EXISTS ${key}`)) === '1', 30_000);
  return finish;
}

export interface Proxy {
  readonly address: string;
  /** Called before a request is forwarded, and can delay it. */
  onRequest: (request: string) => Promise<void> | void;
  /** Closes all connections. */
  readonly disconnect: () => void;
  /** Also refuses new connections. */
  readonly stop: () => void;
}

export async function startProxy({ port }: Server): Promise<Proxy> {
  const sockets = new Set<Socket>();
  const server = createServer((client) => {
    const upstream = connect(port, '127.0.0.1');
    for (const socket of [client, upstream]) {
      sockets.add(socket);
      socket.on('error', () => undefined).on('close', () => [client, upstream].map((each) => each.destroy()));
    }
    upstream.pipe(client);
    let forwarded: Promise<unknown> = Promise.resolve();
    client.on('data', (chunk: Buffer) => {
      forwarded = forwarded.then(() => proxy.onRequest(chunk.toString('latin1'))).then(() => upstream.write(chunk));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy: Proxy = {
    address: `redis://127.0.0.1:${(server.address() as AddressInfo).port}`,
    onRequest: () => undefined,
    disconnect: () => {
      for (const socket of sockets) socket.destroy();
    },
    stop: () => {
      server.close();
      proxy.disconnect();
    },
  };
  cleanups.push(proxy.stop);
  return proxy;
}
