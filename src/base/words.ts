/** Commands and replies without objects, for the direct path (storage/keyspace/commands/direct.ts). */
import { BufferView } from './bytes.ts';
import type { Reply } from './reply.ts';

export const WORDS_MAX = 64;

/** The words of a command, as offsets into some bytes. One object serves all commands in turn, but the bytes never change. */
export class Words {
  count = 0;
  #bytes: Buffer = Buffer.alloc(0);
  /** Null until a view needs it, because finding it is a call into the runtime. */
  #memory: ArrayBufferLike | null = null;
  #memoryAt = 0;
  readonly #bounds = new Int32Array(2 * WORDS_MAX);

  get bytes(): Buffer {
    return this.#bytes;
  }

  /** Begins a command without words. */
  begin(bytes: Buffer): void {
    this.count = 0;
    if (bytes === this.#bytes) return;
    this.#bytes = bytes;
    this.#memory = null;
  }

  add(start: number, end: number): void {
    const at = 2 * this.count++;
    this.#bounds[at] = start;
    this.#bounds[at + 1] = end;
  }

  startOf(word: number): number {
    return this.#bounds[2 * word] ?? 0;
  }

  endOf(word: number): number {
    return this.#bounds[2 * word + 1] ?? 0;
  }

  lengthOf(word: number): number {
    return this.endOf(word) - this.startOf(word);
  }

  /** A word of up to six letters as a number that is the same in upper and lower case; 0 for any other word. */
  codeOf(word: number): number {
    const bytes = this.#bytes;
    const start = this.startOf(word);
    const end = this.endOf(word);
    if (end - start > CODE_LETTERS_MAX) return 0;
    let code = 0;
    for (let at = start; at < end; at += 1) {
      const letter = ((bytes[at] ?? 0) | 0x20) - 0x60;
      if (letter < 1 || letter > 26) return 0;
      code = (code << 5) | letter;
    }
    return code;
  }

  viewOf(word: number): Buffer {
    if (this.#memory === null) {
      this.#memory = this.#bytes.buffer;
      this.#memoryAt = this.#bytes.byteOffset;
    }
    return new BufferView(this.#memory, this.#memoryAt + this.startOf(word), this.lengthOf(word));
  }

  views(): Buffer[] {
    const views = new Array<Buffer>(this.count);
    for (let word = 0; word < this.count; word += 1) views[word] = this.viewOf(word);
    return views;
  }
}

/** More wouldn't fit into the integers that V8 keeps without an object. */
const CODE_LETTERS_MAX = 6;

/** What `Words.codeOf` returns for this word. */
export function wordCode(word: string): number {
  const words = new Words();
  words.begin(Buffer.from(word));
  words.add(0, word.length);
  return words.codeOf(0);
}

/** Takes the reply of a direct command. */
export interface ReplySink {
  ok(): void;
  null(): void;
  /** A safe integer. */
  integer(value: number): void;
  /** The bytes may change after this call. */
  bulk(bytes: Buffer, start: number, end: number): void;
  /** Any short reply but an error. */
  reply(reply: Reply): void;
}
