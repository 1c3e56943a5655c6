import { SNAPSHOT_CHUNK_BYTES } from '../limits.ts';
import { copyBytes } from '../../../base/bytes.ts';

/** Length prefix of bytes that are stored outside a record. */
export const LENGTH_BYTES = 4;

/** Collects small pieces into chunks. Long ones become chunks of their own, without being copied. */
export class Chunks {
  #chunk: Buffer = Buffer.allocUnsafeSlow(SNAPSHOT_CHUNK_BYTES);
  #end = 0;
  readonly #full: Buffer[] = [];
  readonly #isReusing: boolean;
  /** The memory of the full chunks, and memory that may be used again. */
  readonly #lent: Buffer[] = [];
  readonly #free: Buffer[] = [];

  constructor(isReusing: boolean) {
    this.#isReusing = isReusing;
  }

  add(bytes: Buffer, from = 0, length = bytes.length): void {
    if (this.#end + length > this.#chunk.length) this.#finishChunk();
    if (length > this.#chunk.length) {
      for (let at = from; at < from + length; at += SNAPSHOT_CHUNK_BYTES)
        this.#full.push(bytes.subarray(at, Math.min(at + SNAPSHOT_CHUNK_BYTES, from + length)));
      return;
    }
    copyBytes(bytes, from, this.#chunk, this.#end, length);
    this.#end += length;
  }

  addUint32(value: number): void {
    if (this.#end + LENGTH_BYTES > this.#chunk.length) this.#finishChunk();
    this.#end = this.#chunk.writeUInt32LE(value, this.#end);
  }

  addUint53(value: number): void {
    this.addUint32(value >>> 0);
    this.addUint32(Math.floor(value / 2 ** 32));
  }

  addWithLength(bytes: Buffer): void {
    this.addUint32(bytes.length);
    this.add(bytes);
  }

  /** How many bytes still fit into the open chunk. */
  get room(): number {
    return this.#chunk.length - this.#end;
  }

  get hasFull(): boolean {
    return this.#full.length > 0;
  }

  /** The chunks that are complete. */
  *takeFull(): Generator<Buffer, void, undefined> {
    yield* this.#full.splice(0);
    this.#free.push(...this.#lent.splice(0));
  }

  takeAll(): Iterable<Buffer> {
    this.#finishChunk();
    return this.takeFull();
  }

  #finishChunk(): void {
    if (this.#end === 0) return;
    this.#full.push(this.#chunk.subarray(0, this.#end));
    if (this.#isReusing) this.#lent.push(this.#chunk);
    this.#chunk = this.#free.pop() ?? Buffer.allocUnsafeSlow(SNAPSHOT_CHUNK_BYTES);
    this.#end = 0;
  }
}
