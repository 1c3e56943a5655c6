/** Shorter buffers may come from the pool of Node.js, which has up to 64 KiB. */
export const OWN_MEMORY_BYTES_MIN = 72 * 1024;

/**
 * Frees the memory of a long buffer from `Buffer.allocUnsafe`. The garbage collector may take so long to do this that several such
 * buffers exceed the memory limit of the process. Nothing may use the buffer, or a part of it, afterwards.
 */
export function freeMemory(bytes: Uint8Array): void {
  if (bytes.buffer.byteLength >= OWN_MEMORY_BYTES_MIN) (bytes.buffer as ArrayBuffer).transfer(0);
}
