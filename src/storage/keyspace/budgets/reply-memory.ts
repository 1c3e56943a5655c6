/**
 * Memory for the short values of one reply. A long reply allocates it in large chunks, which are freed as soon as the reply is
 * encoded (src/base/free-memory.ts): thousands of small buffers would stay until the next garbage collection.
 */
const CHUNK_BYTES = 1024 * 1024;
/** Shorter replies produce too little garbage to matter. */
const SHORT_REPLY_BYTES = 64 * 1024;

export class ReplyMemory {
  readonly chunks: Buffer[] = [];
  #bytes = 0;
  /** Used bytes of the last chunk. */
  #used = CHUNK_BYTES;

  /** @param length at most COMPACT_VALUE_BYTES_MAX */
  allocate(length: number): Buffer {
    this.#bytes += length;
    if (this.#bytes <= SHORT_REPLY_BYTES) return Buffer.allocUnsafe(length);
    let chunk = this.chunks.at(-1);
    if (chunk === undefined || this.#used + length > CHUNK_BYTES) {
      chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
      this.chunks.push(chunk);
      this.#used = 0;
    }
    const start = this.#used;
    this.#used += length;
    return chunk.subarray(start, this.#used);
  }
}
