/**
 * Ports for programs that tests start, kill and start again. Ports that the system chooses won't do: while the program isn't listening,
 * the system can give them to another test or to an outgoing connection.
 */
import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';
import type { Server } from 'node:net';

/** Below the node ports of Kubernetes, and below the ports that Linux and macOS choose. */
const FIRST_PORT = 20_000;
const BLOCKS = 312;
const BLOCK_PORTS = 32;

const unused: number[] = [];

/** Null if the port is in use. */
function listen(port: number): Promise<Server | null> {
  return new Promise((resolve) => {
    const server = createServer().unref();
    server.once('error', () => resolve(null));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

/** A process reserves a block until it ends, by listening on its first port. */
async function reserveBlock(): Promise<number[]> {
  const start = randomInt(BLOCKS);
  for (let tried = 0; tried < BLOCKS; tried += 1) {
    const first = FIRST_PORT + ((start + tried) % BLOCKS) * BLOCK_PORTS;
    if (await listen(first)) return Array.from({ length: BLOCK_PORTS - 1 }, (_, offset) => first + 1 + offset);
  }
  throw new Error(`all ${BLOCKS * BLOCK_PORTS} ports from ${FIRST_PORT} on are reserved by running tests`);
}

/** Returns free ports that no other call gets while this process runs, even in another process. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = unused.pop();
    if (port === undefined) {
      unused.push(...(await reserveBlock()));
      continue;
    }
    const server = await listen(port);
    if (!server) continue;
    await new Promise((resolve) => server.close(resolve));
    ports.push(port);
  }
  return ports;
}
