import { Command } from '../../store/command.ts';
import { copyBytes } from '../../base/bytes.ts';
import { BufferView, ownCopies } from '../../base/bytes.ts';
import { SLAB_BYTES_MAX } from '../../system/socket-input.ts';

/**
 * Returns a function that returns the command. If it has to wait, only its bytes are kept until then: a command with thousands of
 * arguments needs several times their length, because each is an object.
 */
export function keepCommand(command: Command, mustWait: boolean): () => Command {
  return mustWait ? unpackerOf(command) : () => command;
}

/** For a command that may wait or stay queued for ever. Its words would keep all input that arrived with them, uncounted (rule S17). */
export function withoutOtherInput(words: Buffer[]): Buffer[] {
  return words.every(({ buffer }) => buffer.byteLength <= SLAB_BYTES_MAX) ? words : ownCopies(words);
}

/** Copies the bytes of a command. The returned function restores it on the first call. */
export function packCommand(original: Command): () => Command {
  const unpack = unpackerOf(original);
  let command: Command | null = null;
  return () => (command ??= unpack());
}

/**
 * The function doesn't keep its result. V8 frees objects that have lived long, like this function after a wait, only in a full
 * collection, and the words would stay in memory until then.
 */
function unpackerOf({ definition, arguments: words, database }: Command): () => Command {
  let length = 0;
  for (const word of words) length += word.length;
  const bytes = Buffer.allocUnsafeSlow(length);
  const lengths = new Uint32Array(words.length);
  let [at, end] = [0, 0];
  // Saves a native call for each short word, which `Buffer.concat` would make.
  for (const word of words) {
    copyBytes(word, 0, bytes, end, word.length);
    lengths[at++] = word.length;
    end += word.length;
  }
  return () => Command.arrived(definition, wordsIn(bytes, lengths), database);
}

function wordsIn({ buffer, byteOffset }: Buffer, lengths: Uint32Array): Buffer[] {
  const words: Buffer[] = [];
  let start = byteOffset;
  for (const length of lengths) {
    words.push(new BufferView(buffer, start, length));
    start += length;
  }
  return words;
}
