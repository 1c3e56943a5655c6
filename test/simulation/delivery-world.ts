/** What the checks of jobs and messages need from a simulation. */
import { ClientConnection } from './client-connection.ts';
import type { Machine } from './machine.ts';
import type { Network } from './network.ts';

export const DELIVERY_TIMEOUT_MS = 8000;

export interface DeliveryWorld {
  readonly network: Network;
  readonly machines: readonly Machine[];
  /** Whether a failover may have discarded acknowledged writes, with the jobs and messages in them. */
  mayLoseWrites(): boolean;
  count(what: string): void;
}

export function connectTo(network: Network, client: string, host: string): ClientConnection {
  return new ClientConnection(network, { host: client, isAlive: true, deliver: (act) => act() }, host, DELIVERY_TIMEOUT_MS);
}
