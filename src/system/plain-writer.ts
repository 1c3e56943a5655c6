/**
 * Writes to a socket with a plain system call while nothing is waiting. Node's stream creates a request, passes several layers and
 * schedules a callback for each write, which takes longer than a short command. Without a descriptor, nothing is written here.
 */
import { writeSync, writevSync } from 'node:fs';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { descriptorOf } from './descriptor.ts';
import type { WithHandle } from './descriptor.ts';

export class PlainWriter {
  /** They are missing in `socket.bytesWritten`. */
  writtenBytes = 0;
  readonly #socket: Socket & WithHandle;
  /** Null until the socket is connected; negative if it can't be used. */
  #descriptor: number | null;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#descriptor = socket instanceof TLSSocket ? -1 : null;
  }

  /** Returns how many of the first `length` bytes have left. The caller passes the rest to the stream, which also reports errors. */
  write(bytes: Uint8Array, length: number): number {
    const descriptor = this.#idleDescriptor();
    try {
      return this.#count(descriptor < 0 ? 0 : writeSync(descriptor, bytes, 0, length));
    } catch {
      return 0;
    }
  }

  /** The same for several buffers. */
  writeAll(buffers: readonly Uint8Array[]): number {
    const descriptor = this.#idleDescriptor();
    try {
      return this.#count(descriptor < 0 ? 0 : writevSync(descriptor, buffers));
    } catch {
      return 0;
    }
  }

  #count(bytes: number): number {
    this.writtenBytes += bytes;
    return bytes;
  }

  /** A closed socket has no handle, and its descriptor may already belong to a file. */
  #idleDescriptor(): number {
    const socket = this.#socket;
    if (this.#descriptor === -1 || !socket._handle || !socket.writable || socket.connecting || socket.writableLength > 0)
      return -1;
    return (this.#descriptor ??= descriptorOf(socket) ?? -1);
  }
}
