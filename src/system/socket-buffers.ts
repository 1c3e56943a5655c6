/** The kernel's buffers of a TCP socket. They count towards a pod's memory, and Node.js can neither read nor limit their size. */
import { fstatSync } from 'node:fs';
import { Socket } from 'node:net';
import { kernelText } from './charged-memory.ts';

/** By inode. The table of all sockets is read once per turn. */
let queues: Map<number, number> | null = null;

function readQueues(): Map<number, number> {
  setImmediate(() => (queues = null));
  const table = kernelText('/proc/self/net/tcp') + kernelText('/proc/self/net/tcp6');
  const rows = [...table.matchAll(/ (\w{8}):(\w{8})(?: +\S+){4} +(\d+)/g)];
  return new Map(rows.map(([, unsent, unread, inode]) => [Number(inode), Number(`0x${unsent}`) + Number(`0x${unread}`)]));
}

/** In both directions; 0 except on Linux. */
export function bufferedBytes(socket: Socket & { readonly _handle?: { readonly fd?: number } | null }): number {
  const descriptor = socket._handle?.fd ?? -1;
  return descriptor < 0 ? 0 : ((queues ??= readQueues()).get(fstatSync(descriptor).ino) ?? 0);
}

/** After a usual close, the kernel would keep the unsent bytes for minutes. */
export function closeAndDiscard(socket: Socket): void {
  const below: unknown = Reflect.get(socket, '_parent');
  const plain = below instanceof Socket ? below : socket;
  // A socket that has begun to shut down can't be reset.
  if (!plain.destroyed && !socket.writableEnded) plain.resetAndDestroy();
  socket.destroy();
}
