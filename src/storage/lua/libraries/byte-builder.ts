/** Builds a string from many short pieces, faster than a TextBuilder and at the same cost for the script. */
import { countPiece, newString } from '../language/memory.ts';

/** Most results fit. Nothing that uses a builder calls Lua, so one exists at a time. */
const shared = Buffer.alloc(16 * 1024);

export class ByteBuilder {
  #bytes = shared;
  #length = 0;
  #pieces = 0;

  /** Adds a whole piece. @throws ScriptStopped */
  add(piece: string): void {
    this.writeUntil(piece, 0, null);
    this.endPiece();
  }

  /** Adds a piece of one byte. @throws ScriptStopped */
  addByte(byte: number): void {
    this.writeByte(byte);
    this.endPiece();
  }

  writeByte(byte: number): void {
    if (this.#length === this.#bytes.length) this.#grow(1);
    this.#bytes[this.#length++] = byte;
  }

  /** Copies the text from `start` on. Returns the position of the first byte for which `stops` has a 1, or the length of the text. */
  writeUntil(text: string, start: number, stops: Uint8Array | null): number {
    const end = text.length;
    if (this.#length + end - start > this.#bytes.length) this.#grow(end - start);
    const bytes = this.#bytes;
    let length = this.#length;
    let at = start;
    for (; at < end; at += 1) {
      const byte = text.charCodeAt(at);
      if (stops !== null && stops[byte] === 1) break;
      bytes[length++] = byte;
    }
    this.#length = length;
    return at;
  }

  /** @throws ScriptStopped */
  endPiece(): void {
    countPiece(++this.#pieces, this.#length);
  }

  text(): string {
    return newString(this.#bytes.toString('latin1', 0, this.#length));
  }

  #grow(moreBytes: number): void {
    const larger = Buffer.allocUnsafe(Math.ceil(1.5 * (this.#length + moreBytes)));
    this.#bytes.copy(larger, 0, 0, this.#length);
    this.#bytes = larger;
  }
}
