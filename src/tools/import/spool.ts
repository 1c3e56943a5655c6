/**
 * Buffers data from the source until it can be written to the target. A source disconnects replicas that read too slowly, so writing to
 * the buffer never blocks. It uses memory first, then an unlinked file that disappears after a crash.
 */
import { closeSync, ftruncateSync, openSync, readSync, unlinkSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { randomUUID } from 'node:crypto';

const MEMORY_BYTES_MAX = 16 * 1024 * 1024;
const READ_BYTES = 256 * 1024;

export class Spool {
  readonly #folder: string;
  #file: number | null = null;
  #written = 0;
  #read = 0;
  /** Data in memory, which is older than the data in the file. */
  #chunks: Buffer[] = [];
  #chunkBytes = 0;
  #end: { readonly error: Error | null } | null = null;
  #wake: (() => void) | null = null;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Number of bytes that haven't been read yet. */
  get bytes(): number {
    return this.#chunkBytes + this.#written - this.#read;
  }

  /** @throws if the disk is full */
  write(chunk: Buffer): void {
    if (this.#written === this.#read && this.#chunkBytes + chunk.length <= MEMORY_BYTES_MAX) {
      this.#chunks.push(chunk);
      this.#chunkBytes += chunk.length;
    } else {
      this.#file ??= this.#open();
      for (let at = 0; at < chunk.length;) at += writeSync(this.#file, chunk, at, chunk.length - at, this.#written + at);
      this.#written += chunk.length;
    }
    this.#wake?.();
  }

  /** Marks the end. Once all data has been read, `read` returns null or throws the error. */
  end(error: Error | null = null): void {
    this.#end ??= { error };
    this.#wake?.();
  }

  /** True if `read` has something to return without waiting. */
  get isReadable(): boolean {
    return this.bytes > 0 || this.#end !== null;
  }

  /** Waits for data. Null after the end. */
  async read(): Promise<Buffer | null> {
    while (!this.isReadable) {
      await new Promise<void>((resolve) => (this.#wake = resolve));
      this.#wake = null;
    }
    const chunk = this.#chunks.shift();
    if (chunk !== undefined) {
      this.#chunkBytes -= chunk.length;
      return chunk;
    }
    if (this.#file !== null && this.#read < this.#written) return this.#readFile(this.#file);
    if (this.#end !== null && this.#end.error !== null) throw this.#end.error;
    return null;
  }

  close(): void {
    this.end();
    this.#chunks = [];
    this.#chunkBytes = 0;
    if (this.#file !== null) closeSync(this.#file);
    this.#file = null;
    this.#read = this.#written;
  }

  #open(): number {
    const path = join(this.#folder, `quorate-import-${randomUUID()}`);
    const file = openSync(path, 'wx+', 0o600);
    unlinkSync(path);
    return file;
  }

  #readFile(file: number): Buffer {
    const bytes = Buffer.allocUnsafeSlow(Math.min(READ_BYTES, this.#written - this.#read));
    const count = readSync(file, bytes, 0, bytes.length, this.#read);
    this.#read += count;
    if (this.#read === this.#written) {
      ftruncateSync(file, 0);
      this.#read = 0;
      this.#written = 0;
    }
    return bytes.subarray(0, count);
  }
}
