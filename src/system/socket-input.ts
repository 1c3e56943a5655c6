/**
 * Reads all sockets into one buffer. For each `data` event, Node.js allocates 64 KiB, copies what it read into another allocation,
 * and passes that through a stream. For a short command, this takes longer than executing it.
 *
 * Node.js offers a buffer of our own (`onread`), but only for sockets that we create, not for accepted ones. So this module sets the
 * fields that the option would set. If a release of Node.js lacks them, `data` events are used.
 */
import { Socket } from 'node:net';
import { BufferView } from '../shared/bytes.ts';

const shared = Buffer.allocUnsafeSlow(64 * 1024);
const memory = shared.buffer;

const fields = Object.getOwnPropertySymbols(new Socket());
const BUFFER = fields.find(({ description }) => description === 'kBuffer');
const CALLBACK = fields.find(({ description }) => description === 'kBufferCb');

/**
 * Like `socket.on('data', onData)`, including `pause` and `resume`.
 *
 * @param onData must copy what it keeps, because the next read of any socket overwrites the bytes
 */
export function readBorrowed(socket: Socket, onData: (bytes: Buffer) => void): void {
  let hasTried = false;
  socket.on('data', (bytes: Buffer) => {
    // Bytes that the stream has buffered come first.
    if (!hasTried && socket.readableLength === 0) {
      hasTried = true;
      useSharedBuffer(socket, onData);
    }
    onData(bytes);
  });
}

function useSharedBuffer(socket: Socket, onData: (bytes: Buffer) => void): void {
  const handle: unknown = Reflect.get(socket, '_handle');
  const useUserBuffer: unknown = typeof handle === 'object' && handle !== null && Reflect.get(handle, 'useUserBuffer');
  if (!BUFFER || !CALLBACK || typeof useUserBuffer !== 'function') return;
  Reflect.set(socket, BUFFER, shared);
  Reflect.set(socket, CALLBACK, (length: number) => {
    onData(new BufferView(memory, 0, length));
    return true;
  });
  useUserBuffer.call(handle, shared);
}

/** Much smaller than the pool of Node.js, because an idle connection may keep the slab of its last command in memory. */
const SLAB_BYTES = 8 * 1024;
let slab = new ArrayBuffer(0);
let slabUsed = 0;

/** A copy that later reads don't overwrite. Short copies share an allocation. */
export function keepBytes(bytes: Buffer): Buffer {
  const { length } = bytes;
  const copy = length > SLAB_BYTES / 4 ? Buffer.allocUnsafeSlow(length) : fromSlab(length);
  copy.set(bytes);
  return copy;
}

function fromSlab(length: number): Buffer {
  if (slabUsed + length > slab.byteLength) {
    slab = Buffer.allocUnsafeSlow(SLAB_BYTES).buffer;
    slabUsed = 0;
  }
  slabUsed += length;
  return new BufferView(slab, slabUsed - length, length);
}
