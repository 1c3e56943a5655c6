/**
 * Writes to the target over several connections, so that it can process one batch while the reply to another is in transit. All commands
 * for one key use the same connection, in order.
 */
import type { TargetWriter } from './target.ts';

export class WriterPool {
  readonly #writers: readonly TargetWriter[];
  /** Errors are handled when the writer is used again. */
  readonly #flushes = new Map<TargetWriter, Promise<void>>();
  #at = 0;

  constructor(writers: readonly [TargetWriter, ...TargetWriter[]]) {
    this.#writers = writers;
  }

  /** A writer for the next key of this database. If the current one is full, it is flushed in the background. */
  async writerFor(database: number): Promise<TargetWriter> {
    let writer = this.#current();
    if (writer.isFull) {
      const flush = writer.flush();
      flush.catch(() => undefined);
      this.#flushes.set(writer, flush);
      this.#at = (this.#at + 1) % this.#writers.length;
      writer = this.#current();
    }
    await this.#flushes.get(writer);
    this.#flushes.delete(writer);
    await writer.select(database);
    return writer;
  }

  async flush(): Promise<void> {
    await Promise.all(this.#flushes.values());
    this.#flushes.clear();
    await Promise.all(this.#writers.map((writer) => writer.flush()));
  }

  #current(): TargetWriter {
    const writer = this.#writers[this.#at];
    if (writer === undefined) throw new RangeError('the pool has no such writer');
    return writer;
  }
}
