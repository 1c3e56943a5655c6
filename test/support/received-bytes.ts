/**
 * Collects a client's input until it can be decoded. The buffer doubles when it is full: joining all input for each chunk of 64 KiB would
 * copy 14 GiB for a reply of 42 MiB.
 */
export class ReceivedBytes {
  #buffer: Buffer = Buffer.alloc(0);
  #start = 0;
  #end = 0;

  /** Later input never overwrites these bytes, so replies may keep views of them. */
  get unread(): Buffer {
    return this.#buffer.subarray(this.#start, this.#end);
  }

  add(chunk: Buffer): void {
    if (this.#start === this.#end) {
      this.#buffer = chunk;
      this.#start = 0;
      this.#end = chunk.length;
      return;
    }
    if (this.#end + chunk.length > this.#buffer.length) {
      const { unread } = this;
      this.#buffer = Buffer.allocUnsafe(2 * unread.length + chunk.length);
      this.#start = 0;
      this.#end = unread.copy(this.#buffer);
    }
    this.#end += chunk.copy(this.#buffer, this.#end);
  }

  skip(bytes: number): void {
    this.#start += bytes;
  }
}
