/** Finds the commands that wait for a key, and limits how much they can occupy (rule S17). */
import { createHash } from 'node:crypto';
import { awaitedKeys } from '../commands/command.ts';
import type { Command } from '../commands/command.ts';
import type { Key } from '../keys/key.ts';

/** Maximum number of keys that commands can wait for in total. Each one uses about 400 bytes, apart from its name. */
const KEYS_MAX = 100_000;
/** For all arguments of these commands. */
const BYTES_MAX = 16 * 1024 * 1024;
/** V8 hashes strings of 16 Ki characters or more by their length alone, so a `Map` of such keys would take quadratic time. */
const PLAIN_KEY_BYTES_MAX = 1024;

/** Identifies a key among those of all databases. */
export function keyId({ database, bytes }: Pick<Key, 'database' | 'bytes'>): string {
  if (bytes.length <= PLAIN_KEY_BYTES_MAX) return `${database} ${bytes.toString('latin1')}`;
  return `${database}#${createHash('sha256').update(bytes).digest('base64')}`;
}

function bytesOf(command: Command): number {
  return command.arguments.reduce((bytes, word) => bytes + word.length, 0);
}

export class WaitingByKey<Waiting extends { readonly command: Command }> {
  readonly #byKey = new Map<string, Set<Waiting>>();
  #keys = 0;
  #bytes = 0;

  /** A key counts once for each command that names it. */
  get keyCount(): number {
    return this.#keys;
  }

  /** The oldest first. @param id from `keyId` */
  get(id: string): ReadonlySet<Waiting> | undefined {
    return this.#byKey.get(id);
  }

  hasRoomFor(command: Command): boolean {
    return this.#keys + command.keys.length <= KEYS_MAX && this.#bytes + bytesOf(command) <= BYTES_MAX;
  }

  add(waiting: Waiting): void {
    this.#keys += waiting.command.keys.length;
    this.#bytes += bytesOf(waiting.command);
    for (const id of awaitedKeys(waiting.command).map(keyId))
      this.#byKey.set(id, (this.#byKey.get(id) ?? new Set()).add(waiting));
  }

  /** It must have been added, with the same command. */
  remove(waiting: Waiting): void {
    this.#keys -= waiting.command.keys.length;
    this.#bytes -= bytesOf(waiting.command);
    for (const id of awaitedKeys(waiting.command).map(keyId)) {
      const others = this.#byKey.get(id);
      others?.delete(waiting);
      if (others?.size === 0) this.#byKey.delete(id);
    }
  }
}
