/** Sends a stream of bytes in requests of one size. The receiver works on one of them while the next one is filled. */
import { crc32 } from 'node:zlib';

/** @param onWritten call it once the bytes have left this process */
export type SendBytes = (bytes: Buffer, offset: number, onWritten: () => void) => Promise<void>;

export class ByteSender {
  /** Of the bytes that were sent. */
  crc32: number;
  readonly #send: SendBytes;
  #buffers: readonly [Buffer, Buffer];
  #filled = 0;
  #offset = 0;
  #sending = Promise.resolve();

  constructor(requestBytes: number, send: SendBytes, crc32Before = 0) {
    this.#buffers = [Buffer.allocUnsafeSlow(requestBytes), Buffer.allocUnsafeSlow(requestBytes)];
    this.#send = send;
    this.crc32 = crc32Before;
  }

  /** A chunk may be reused once the next one is requested. @throws the failure of an earlier request */
  async add(chunks: Iterable<Buffer>): Promise<void> {
    for (const chunk of chunks) {
      for (let at = 0; at < chunk.length;) {
        const copied = chunk.copy(this.#buffers[0], this.#filled, at);
        at += copied;
        this.#filled += copied;
        if (this.#filled === this.#buffers[0].length) await this.#sendFilled();
      }
    }
  }

  /** Sends the rest, even if it is empty, and waits for the answer. */
  async flush(): Promise<void> {
    await this.#sendFilled();
    await this.#sending;
  }

  /** Resolves once no request is on its way, whatever its result. */
  async settled(): Promise<void> {
    await Promise.allSettled([this.#sending]);
  }

  async #sendFilled(): Promise<void> {
    const [full, other] = this.#buffers;
    const [bytes, offset] = [full.subarray(0, this.#filled), this.#offset];
    if (bytes.length > 0) this.crc32 = crc32(bytes, this.crc32);
    await this.#sending;
    this.#buffers = [other, full];
    this.#filled = 0;
    this.#offset += bytes.length;
    // Encoding blocks the event loop, so the bytes must be on their way first.
    await new Promise<void>((resolve) => {
      this.#sending = this.#send(bytes, offset, resolve).finally(resolve);
      // The next request reports a failure.
      this.#sending.catch(() => undefined);
    });
  }
}
