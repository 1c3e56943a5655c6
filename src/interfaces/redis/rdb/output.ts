/** Writes the primitives of the RDB format. Long strings aren't copied, so they must not change until the output is used. */
import { ByteWriter } from '../../../base/bytes.ts';

/** The size of a piece. Writers pause when they have filled one, which takes about a millisecond. */
export const PIECE_BYTES = 64 * 1024;

const scratch = Buffer.alloc(9);

export class RdbOutput {
  #pieces: Buffer[] = [];
  #piecesBytes = 0;
  #open = new ByteWriter();

  get size(): number {
    return this.#piecesBytes + this.#open.length;
  }

  get isFull(): boolean {
    return this.size >= PIECE_BYTES;
  }

  byte(value: number): this {
    this.#open.uint8(value);
    return this;
  }

  /** A length, or another number without a sign. */
  number(value: number | bigint): this {
    if (value < 2 ** 6) return this.byte(Number(value));
    if (value < 2 ** 14) return this.byte(0x40 | (Number(value) >> 8)).byte(Number(value) & 0xff);
    scratch[0] = value < 2 ** 32 ? 0x80 : 0x81;
    const end = value < 2 ** 32 ? scratch.writeUInt32BE(Number(value), 1) : scratch.writeBigUInt64BE(BigInt(value), 1);
    return this.raw(scratch.subarray(0, end));
  }

  /** Milliseconds since the Unix epoch. -1 means never. */
  time(milliseconds: number): this {
    return this.raw(scratch.subarray(0, scratch.writeBigInt64LE(BigInt(milliseconds))));
  }

  double(value: number): this {
    this.#open.float64(value);
    return this;
  }

  string(bytes: Buffer): this {
    return this.number(bytes.length).raw(bytes);
  }

  /** Like `string`, for a short part of a buffer. */
  part(bytes: Buffer, start: number, end: number): this {
    this.number(end - start).#open.copy(bytes, end - start, start);
    return this;
  }

  raw(bytes: Buffer): this {
    if (bytes.length < PIECE_BYTES) {
      this.#open.raw(bytes);
      return this;
    }
    this.#endPiece();
    for (let at = 0; at < bytes.length; at += PIECE_BYTES) this.#pieces.push(bytes.subarray(at, at + PIECE_BYTES));
    this.#piecesBytes += bytes.length;
    return this;
  }

  /** All that was written since the last call. */
  take(): readonly Buffer[] {
    this.#endPiece();
    const pieces = this.#pieces;
    [this.#pieces, this.#piecesBytes] = [[], 0];
    return pieces;
  }

  #endPiece(): void {
    if (this.#open.length === 0) return;
    this.#pieces.push(this.#open.view());
    this.#piecesBytes += this.#open.length;
    this.#open = new ByteWriter(this.#open.length >= PIECE_BYTES ? PIECE_BYTES * (9 / 8) : undefined);
  }
}
