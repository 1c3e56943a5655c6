/** The file descriptor of a socket, which Node.js keeps in a private field. */
import type { Server, Socket } from 'node:net';

export interface WithHandle {
  readonly _handle?: { readonly fd?: number } | null;
}

/** Null if the socket is closed, or if this release of Node.js lacks the field, as on Windows. */
export function descriptorOf(socket: (Socket | Server) & WithHandle): number | null {
  const descriptor = socket._handle?.fd ?? -1;
  return descriptor < 0 ? null : descriptor;
}
