/** Encodes the commands of one entry after another for replicas. Those of an entry take effect together. */
import type { Pace } from '../../../storage/keyspace/budgets/pace.ts';
import { encodeCommand } from '../client/reply-parser.ts';
import type { Words } from '../rdb/restore.ts';

const MULTI = encodeCommand(['MULTI']);
const EXEC = encodeCommand(['EXEC']);
/** Short commands are joined in groups, because a buffer for each would need more memory than they do. */
const LOOSE_COMMANDS_MAX = 1024;
const BYTES_PER_ELEMENT = 32;

export class CommandOutput {
  /** An element that no list has. */
  readonly marker: string;
  readonly #bytesMax: number;
  readonly #pace: Pace;
  #joined: Buffer[] = [];
  #loose: Buffer[] = [];
  #commands = 0;
  #bytes = 0;
  #expectedBytes = 0;
  #database: number | null = null;

  /** @param bytesMax for one entry */
  constructor(marker: string, bytesMax: number, pace: Pace) {
    this.marker = marker;
    this.#bytesMax = bytesMax;
    this.#pace = pace;
  }

  /** A new replica starts here, and has selected no database yet. */
  forgetDatabase(): void {
    this.#database = null;
  }

  /** Counts a part of the next command while it is built. False if the entry is too long. */
  expect(bytes: number): boolean {
    this.#pace.count(Math.ceil(bytes / BYTES_PER_ELEMENT));
    this.#expectedBytes += bytes;
    if (this.#bytes + this.#expectedBytes > this.#bytesMax) this.#bytes = Infinity;
    return !this.#isTooLong;
  }

  /** @param database null if it makes no difference */
  add(database: number | null, words: Words): void {
    this.#pace.count(words.length);
    this.#bytes += words.reduce((sum, { length }) => sum + length + '$0\r\n\r\n'.length, 0);
    this.#expectedBytes = 0;
    if (this.#isTooLong) return;
    if (database !== null && database !== this.#database) this.#loose.push(encodeCommand(['SELECT', String(database)]));
    this.#database = database ?? this.#database;
    this.#commands += 1;
    if (this.#loose.push(encodeCommand(words)) >= LOOSE_COMMANDS_MAX) this.#joined.push(Buffer.concat(this.#loose.splice(0)));
  }

  /** Ends the entry. Null if it is too long. */
  take(): Buffer | null {
    const commands = [...this.#joined, ...this.#loose];
    const bytes = this.#isTooLong ? null : Buffer.concat(this.#commands > 1 ? [MULTI, ...commands, EXEC] : commands);
    [this.#joined, this.#loose, this.#commands, this.#bytes, this.#expectedBytes] = [[], [], 0, 0, 0];
    return bytes;
  }

  get #isTooLong(): boolean {
    return this.#bytes > this.#bytesMax;
  }
}
