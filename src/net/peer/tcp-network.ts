/** The network between members over TCP, as production opens it. */
import { MemberNetwork } from './network.ts';
import type { MemberNetworkOptions } from './network.ts';
import type { PeerHandler } from './peer-network.ts';
import { TcpTransport } from './tcp-transport.ts';
import type { TcpTransportOptions } from './tcp-transport.ts';

export interface TcpNetworkOptions extends TcpTransportOptions, Omit<MemberNetworkOptions, 'transport'> {}

/** @throws if the port cannot be opened */
export async function openTcpNetwork(
  { host, port, resolve, tls, ...rest }: TcpNetworkOptions,
  events: PeerHandler,
): Promise<{ readonly network: MemberNetwork; readonly port: number }> {
  const transport = new TcpTransport({ host, port, resolve, tls });
  const network = await MemberNetwork.open({ ...rest, transport }, events);
  return { network, port: transport.port };
}
