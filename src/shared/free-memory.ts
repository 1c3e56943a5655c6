const OWN_MEMORY_BYTES_MIN = 72 * 1024;

/** False for the short buffers that `Buffer.allocUnsafe` takes from its pool, which has up to 64 KiB. */
export function hasOwnMemory({ buffer }: Uint8Array): boolean {
  return buffer.byteLength >= OWN_MEMORY_BYTES_MIN;
}

/**
 * Frees the memory of a long buffer from `Buffer.allocUnsafe`. The garbage collector may take so long to do this that several such
 * buffers exceed the memory limit of the process. Nothing may use the buffer, or a part of it, afterwards.
 */
export function freeMemory(bytes: Uint8Array): void {
  // Node.js 20 lacks this method, so there the garbage collector frees the memory.
  const { transfer } = bytes.buffer as { transfer?: (length: number) => ArrayBuffer };
  if (hasOwnMemory(bytes)) transfer?.call(bytes.buffer, 0);
}
