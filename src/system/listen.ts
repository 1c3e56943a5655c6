import { once } from 'node:events';
import type { AddressInfo, ListenOptions, Server } from 'node:net';

/** Resolves with the open port, which the system chooses if `port` is 0. Rejects if it cannot be opened. */
export async function listen(server: Server, address: ListenOptions): Promise<number> {
  await once(server.listen(address), 'listening');
  return (server.address() as AddressInfo).port;
}
