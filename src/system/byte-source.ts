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

  async isAtEnd(): Promise<boolean> {
    return (await this.next(0)) === null;
  }

  /** Returns fewer bytes only at the end of the stream. Joins tiny pieces, because each one has an overhead. */
  async take(bytes: number): Promise<Buffer[]> {
    let pieces: Buffer[] = [];
    for (let left = bytes; left > 0;) {
      const piece = await this.next(left);
      if (piece === null) break;
      if (pieces.push(piece) === PIECES_MAX) pieces = [Buffer.concat(pieces)];
      left -= piece.length;
    }
    return pieces;
  }

  /** The next line, including its line feed. The line feed is missing if the stream ends first, or if the line exceeds `bytesMax`. */
  async line(bytesMax: number): Promise<string> {
    let text = '';
    while (!text.endsWith('\n') && text.length < bytesMax && !(await this.isAtEnd())) {
      const rest = this.#rest.subarray(0, bytesMax - text.length);
      const length = rest.indexOf('\n') + 1 || rest.length;
      text += rest.toString('latin1', 0, length);
      this.#rest = this.#rest.subarray(length);
    }
    return text;
  }

  /** Ends the iteration of the stream. */
  async close(): Promise<void> {
    await this.#iterator.return?.();
  }
}

const PIECES_MAX = 256;

export function lengthOf(pieces: readonly Buffer[]): number {
  return pieces.reduce((sum, { length }) => sum + length, 0);
}
