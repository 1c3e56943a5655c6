/**
 * Reads all sockets into one buffer. For each `data` event, Node.js allocates 64 KiB, copies what it read into another allocation,
 * and passes that through a stream. For a short command, this takes longer than executing it.
 *
 * Node.js offers a buffer of our own (`onread`), but only for sockets that we create, not for accepted ones. So this module sets the
 * fields that the option would set. If a release of Node.js lacks them, `data` events are used.
 */
import { readSync } from 'node:fs';
import { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { BufferView } from '../base/bytes.ts';
import { descriptorOf } from './descriptor.ts';

export const PIECE_BYTES_MAX = 64 * 1024;

const shared = Buffer.allocUnsafeSlow(PIECE_BYTES_MAX);
const memory = shared.buffer;
const SHORT_PIECE = shared.subarray(0, 8 * 1024);

const fields = Object.getOwnPropertySymbols(new Socket());
const BUFFER = fields.find(({ description }) => description === 'kBuffer');
const CALLBACK = fields.find(({ description }) => description === 'kBufferCb');
const NEXT_BUFFER = fields.find(({ description }) => description === 'kBufferGen');

/**
 * Like `socket.on('data', onData)`, including `pause` and `resume`.
 *
 * @param onData must copy what it keeps, because the next read of any socket overwrites the bytes
 * @param isMemoryShort for accepted sockets. Thousands of them may begin a long message at once, and then wait for its memory. So their
 *   reads are short, unless the last one was long and there is enough memory
 */
export function readBorrowed(socket: Socket, onData: (bytes: Buffer) => void, isMemoryShort?: () => boolean): void {
  let hasTried = isMemoryShort !== undefined && socket.readableLength === 0;
  if (hasTried) useSharedBuffer(socket, onData, isMemoryShort);
  socket.on('data', (bytes: Buffer) => {
    // Bytes that the stream has buffered come first.
    if (!hasTried && socket.readableLength === 0) {
      hasTried = true;
      useSharedBuffer(socket, onData, isMemoryShort);
    }
    onData(bytes);
  });
}

function useSharedBuffer(socket: Socket, onData: (bytes: Buffer) => void, isMemoryShort?: () => boolean): void {
  const handle: unknown = Reflect.get(socket, '_handle');
  const useUserBuffer: unknown = typeof handle === 'object' && handle !== null && Reflect.get(handle, 'useUserBuffer');
  if (!BUFFER || !CALLBACK || typeof useUserBuffer !== 'function') return;
  Reflect.set(socket, BUFFER, shared);
  let piece = shared;
  let lastLength = 0;
  if (isMemoryShort && NEXT_BUFFER) {
    piece = SHORT_PIECE;
    Reflect.set(socket, NEXT_BUFFER, () => {
      const isLong = lastLength >= SHORT_PIECE.length && !isMemoryShort();
      return isLong === (piece === shared) ? undefined : (piece = isLong ? shared : SHORT_PIECE);
    });
  }
  Reflect.set(socket, CALLBACK, (length: number) => {
    lastLength = length;
    onData(new BufferView(memory, 0, length));
    // After the last `data` event, the stream starts to read ahead, even if that event paused it. False stops it again.
    return !socket.isPaused();
  });
  useUserBuffer.call(handle, piece);
}

/** Reads without the event loop. Null if nothing has arrived, or if the socket uses TLS. Its end and its errors still cause their events. */
export function readNow(socket: Socket, bytesMax: number): Buffer | null {
  const descriptor = socket instanceof TLSSocket || socket.readableLength > 0 ? null : descriptorOf(socket);
  if (descriptor === null) return null;
  const bytes = Buffer.allocUnsafeSlow(bytesMax);
  try {
    const length = readSync(descriptor, bytes);
    return length === 0 ? null : bytes.subarray(0, length);
  } catch {
    return null;
  }
}

const NO_MEMORY = new ArrayBuffer(0);
export const SLAB_BYTES_MAX = 4096;

/**
 * Copies the input of one connection. Short copies share an allocation, but never with another connection: otherwise a client that
 * sends single bytes could keep a whole slab in memory with each.
 */
export class KeptInput {
  #slab = NO_MEMORY;
  #used = 0;

  keep(bytes: Buffer): Buffer {
    const { length } = bytes;
    const copy = length > SLAB_BYTES_MAX / 4 ? Buffer.allocUnsafeSlow(length) : this.#fromSlab(length);
    copy.set(bytes);
    return copy;
  }

  #fromSlab(length: number): Buffer {
    if (this.#used + length > this.#slab.byteLength) {
      // Slabs start small, because many connections send hardly anything.
      this.#slab = Buffer.allocUnsafeSlow(Math.min(SLAB_BYTES_MAX, 2 * (this.#slab.byteLength + length))).buffer;
      this.#used = 0;
    }
    this.#used += length;
    return new BufferView(this.#slab, this.#used - length, length);
  }
}
