import { Command } from '../../../storage/keyspace/commands/command.ts';
import { copyBytes } from '../../../base/bytes.ts';
import { BufferView, ownCopies } from '../../../base/bytes.ts';
import { willAllocate } from '../../../base/memory/allocations.ts';
import { ARGUMENT_BYTES_OVERHEAD } from '../../../storage/keyspace/limits.ts';
import { SLAB_BYTES_MAX } from '../../../system/socket-input.ts';

/**
 * Returns a function that returns the command. If it has to wait, only its bytes are kept until then: a command with thousands of
 * arguments needs several times their length, because each is an object.
 */
export function keepCommand(command: Command, mustWait: boolean): () => Command {
  return mustWait ? new CommandPacker().pack(command) : () => command;
}

/** For a command that may wait or stay queued for ever. Its words would keep all input that arrived with them, uncounted (rule S17). */
export function withoutOtherInput(words: Buffer[]): Buffer[] {
  return words.every(({ buffer }) => buffer.byteLength <= SLAB_BYTES_MAX) ? words : ownCopies(words);
}

const LENGTH_BYTES = 4;
const SHARED_BYTES_MAX = 64 * 1024;

/** Copies the bytes of commands. Short ones share an allocation, which would otherwise be several times their size. */
export class CommandPacker {
  #bytes: Buffer | null = null;
  #end = 0;

  /**
   * The returned function restores the command, and doesn't keep it. V8 frees objects that have lived long, like this function after a
   * wait, only in a full collection, and the words would stay in memory until then.
   */
  pack({ definition, arguments: words, database }: Command): () => Command {
    let length = 0;
    for (const word of words) length += LENGTH_BYTES + word.length;
    if (!this.#bytes || this.#end + length > this.#bytes.length) {
      const sharedBytes = length > SLAB_BYTES_MAX ? 0 : Math.min(SHARED_BYTES_MAX, 2 * this.#end, 64 * length);
      [this.#bytes, this.#end] = [Buffer.allocUnsafeSlow(length + sharedBytes), 0];
    }
    const [bytes, start] = [this.#bytes, this.#end];
    // Saves a native call for each short word, which `Buffer.concat` would make.
    for (const word of words) {
      copyBytes(word, 0, bytes, bytes.writeUInt32LE(word.length, this.#end), word.length);
      this.#end += LENGTH_BYTES + word.length;
    }
    return () => Command.arrived(definition, wordsIn(bytes, start, start + length), database);
  }
}

function wordsIn(bytes: Buffer, start: number, end: number): Buffer[] {
  const { buffer, byteOffset } = bytes;
  const words: Buffer[] = [];
  for (let at = start; at < end;) {
    const length = bytes.readUInt32LE(at);
    words.push(new BufferView(buffer, byteOffset + at + LENGTH_BYTES, length));
    at += LENGTH_BYTES + length;
  }
  willAllocate(words.length * ARGUMENT_BYTES_OVERHEAD);
  return words;
}
