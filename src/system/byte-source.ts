/** Reads exact amounts from a stream of buffers, without copying them. */
export class ByteSource {
  readonly #iterator: AsyncIterator<Buffer>;
  #rest: Buffer = Buffer.alloc(0);

  constructor(stream: AsyncIterable<Buffer>) {
    this.#iterator = stream[Symbol.asyncIterator]();
  }

  /** At least one byte, and at most `bytesMax`; null at the end. */
  async next(bytesMax: number): Promise<Buffer | null> {
    while (this.#rest.length === 0) {
      const next = await this.#iterator.next();
      if (next.done === true) return null;
      this.#rest = next.value;
    }
    const piece = this.#rest.subarray(0, bytesMax);
    this.#rest = this.#rest.subarray(piece.length);
    return piece;
  }

  /** Null if the stream ends earlier. Many tiny pieces are joined, because each has a cost of its own. */
  async take(bytes: number): Promise<Buffer[] | null> {
    let pieces: Buffer[] = [];
    for (let left = bytes; left > 0;) {
      const piece = await this.next(left);
      if (piece === null) return null;
      if (pieces.push(piece) === PIECES_MAX) pieces = [Buffer.concat(pieces)];
      left -= piece.length;
    }
    return pieces;
  }

  /** The next line without its end; null if the stream ends before it starts, or if it is longer than `bytesMax`. */
  async line(bytesMax: number): Promise<string | null> {
    let text = '';
    while (text.length <= bytesMax) {
      const piece = await this.next(Infinity);
      if (piece === null) return text === '' ? null : text;
      const end = piece.subarray(0, bytesMax + 2).indexOf('\n');
      text += piece.toString('latin1', 0, end === -1 ? bytesMax + 1 : end);
      if (end === -1) continue;
      this.#rest = piece.subarray(end + 1);
      return text.replace(/\r$/, '');
    }
    return null;
  }

  /** Ends the iteration of the stream. */
  async close(): Promise<void> {
    await this.#iterator.return?.();
  }
}

const PIECES_MAX = 256;
