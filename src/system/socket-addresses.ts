/** The two ends of a connection, as Redis shows them: `10.0.0.1:6379` or `[fd00::1]:6379`. */
import type { Socket } from 'node:net';
import { addressOf, addressText } from '../base/address-book.ts';

export function remoteAddressOf({ remoteAddress, remotePort }: Socket): string {
  return textOf(remoteAddress, remotePort);
}

export function localAddressOf({ localAddress, localPort }: Socket): string {
  return textOf(localAddress, localPort);
}

/** The host under which the other side has reached this process. */
export function localHostOf(socket: Socket): string {
  return addressOf(localAddressOf(socket))?.host ?? 'localhost';
}

/** On a port that accepts both families, the system reports IPv4 addresses as `::ffff:10.0.0.1`. */
function textOf(host = '?', port = 0): string {
  return addressText({ host: host.replace(/^::ffff:(?=\d+\.)/, ''), port });
}
