import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';

/** The memory of an idle client connection with its session, for the budget (rule S17). */
export function connectionBytes(socket: Socket): number {
  return (socket instanceof TLSSocket ? 48 : 10) * 1024;
}
