/** The commands queued between MULTI and EXEC, and the watched keys (rule S14). */
import { ownCopies, ownCopy } from '../../../base/bytes.ts';
import type { Command, CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { Key } from '../../../storage/keyspace/keys/key.ts';
import type { WatchedKey } from '../../../storage/keyspace/commands/operation.ts';
import { assert, present } from '../../../base/assert.ts';
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { Capabilities } from '../../../member/calls/command-service.ts';
import { COPIES_PER_REQUEST } from '../../../base/memory/budget.ts';
import { ARGUMENT_BYTES_OVERHEAD } from '../../../storage/keyspace/limits.ts';
import { parseDatabase } from './authentication.ts';
import { CommandPacker } from './packed-command.ts';
import { copiedBytesMax, readKeyCount } from './copied-bytes.ts';
import { sentArguments } from '../restricted-scripts.ts';
import { commandBytes } from '../../../storage/keyspace/commands/command.ts';
import { replyBytes } from '../../../base/reply-size.ts';
import { COMMAND_OBJECTS_MAX, PackedCommands } from '../../../storage/keyspace/commands/queued-commands.ts';
import type { QueuedCommands } from '../../../storage/keyspace/commands/queued-commands.ts';

export const WATCHED_KEYS_MAX = 65_536;
export const WATCHED_BYTES_MAX = 1024 * 1024;
const WATCHED_KEY_OVERHEAD_BYTES = 256;

/** Limit for the replies of session commands in one transaction: COMMAND returns 16 KiB, and any number of them could be queued. */
export const LOCAL_REPLY_BYTES_MAX = 4 * 1024 * 1024;
const LOCAL_REPLIES_TOO_LONG = errorReply(
  `ERR replies exceed the limit of ${LOCAL_REPLY_BYTES_MAX} bytes for commands that don't access keys; run this command outside MULTI`,
);

type Queued =
  | { readonly type: 'data'; readonly command: () => Command }
  /** Answered by the session itself, after the data commands have taken effect. */
  | { readonly type: 'local'; readonly run: () => Reply; readonly words: CommandArguments };

function nameOf([name]: CommandArguments): string {
  return name?.toString('latin1').toLowerCase() ?? '';
}

export class Transaction {
  /** The number of the database for the next queued command. A queued SELECT changes it. */
  database: number;
  hasWrites = false;
  /** Of its data commands. */
  words = 0;
  /** It has CLIENT TRACKING or CACHING, which only run after its reads. */
  mayChangeTracking = false;
  #queued: Queued[] = [];
  #packer = new CommandPacker();
  #length = 0;
  #bytes = 0;
  #dataBytes = 0;
  #readKeys = 0;
  #aborted = false;
  #hasLocal = false;

  constructor(database = 0) {
    this.database = database;
  }

  /** A command was rejected while queuing, so EXEC must not run the others. */
  get aborted(): boolean {
    return this.#aborted;
  }

  /** Whether it has commands that the session runs itself, such as SELECT. */
  get hasLocal(): boolean {
    return this.#hasLocal;
  }

  /** Size of the queue in memory. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The share of the data commands in `bytes`. */
  get dataBytes(): number {
    return this.#dataBytes;
  }

  /** It is copied as any request is, but the log doesn't get the objects of its words. */
  get runningBytes(): number {
    return (1 + COPIES_PER_REQUEST) * this.#bytes - ARGUMENT_BYTES_OVERHEAD * this.words;
  }

  /** See `copiedBytesMax`. */
  get copiedBytes(): number {
    return copiedBytesMax(this.#readKeys);
  }

  /** Aborts the transaction and releases the queue. */
  abort(): void {
    this.#aborted = true;
    this.#queued = [];
    this.#packer = new CommandPacker();
    this.#bytes = 0;
  }

  get length(): number {
    return this.#length;
  }

  /** Visits all queued commands, in order, with their names in lower case. */
  forEachQueued(visit: (name: string, words: CommandArguments, position: number) => void): void {
    for (const [position, queued] of this.#queued.entries()) {
      const words = queued.type === 'data' ? sentArguments(queued.command()) : queued.words;
      visit(nameOf(words), words, position);
    }
  }

  /** The data commands, in order. This unpacks a few, so use it only once the transaction may start. */
  get commands(): QueuedCommands {
    const packed = this.#queued.filter((queued) => queued.type === 'data');
    if (packed.length <= COMMAND_OBJECTS_MAX) return packed.map(({ command }) => command());
    return new PackedCommands(packed.length, (at) => present(packed[at], 'a transaction has each of its commands').command());
  }

  queueData(command: Command): void {
    const bytes = commandBytes(command.arguments);
    this.#queue({ type: 'data', command: this.#packer.pack(command) }, bytes);
    this.#dataBytes += bytes;
    this.words += command.arguments.length;
    this.hasWrites ||= command.action.type === 'write';
    this.#readKeys += readKeyCount(command);
  }

  queueLocal(run: () => Reply, words: CommandArguments, capabilities: Capabilities | null = null): void {
    this.#hasLocal = true;
    const name = nameOf(words);
    this.mayChangeTracking ||= name === 'client' && ['tracking', 'caching'].includes(nameOf(words.slice(1)));
    const database = name === 'select' ? parseDatabase(words[1], capabilities) : null;
    if (typeof database === 'number') this.database = database;
    const kept = ownCopies(words);
    this.#queue({ type: 'local', run, words: kept }, commandBytes(words));
  }

  /**
   * Returns the replies of EXEC: combines those of the data commands with those of the session's own commands, in the order in
   * which they were queued.
   */
  merge(dataReplies: readonly Reply[]): readonly Reply[] {
    let next = 0;
    let localBytes = 0;
    const replies = this.#queued.map((queued) => {
      if (queued.type === 'local') {
        if (localBytes > LOCAL_REPLY_BYTES_MAX) return LOCAL_REPLIES_TOO_LONG;
        const own = queued.run();
        localBytes += replyBytes(own);
        return own;
      }
      const reply = dataReplies[next];
      next += 1;
      assert(reply !== undefined, 'a transaction that took effect has a reply for each of its commands');
      return reply;
    });
    assert(next === dataReplies.length, 'a transaction has no reply beyond those of its commands');
    return replies;
  }

  #queue(queued: Queued, bytes: number): void {
    this.#length += 1;
    if (this.#aborted) return;
    this.#bytes += bytes;
    this.#queued.push(queued);
  }
}

/**
 * Watched keys with the revision of their last change when first watched. Watching a key again must not replace the earlier one.
 */
export class WatchSet {
  #keys = new Map<string, WatchedKey>();
  #bytes = 0;
  /** Increases with each `clear`, so that a late answer to an earlier WATCH is ignored. */
  #era = 0;
  /** A WATCH failed or exceeded the limit, so we would miss changes of its keys, and EXEC must abort (rule S14). */
  inDoubt = false;

  get size(): number {
    return this.#keys.size;
  }

  get memoryBytes(): number {
    return 2 * this.#bytes + this.#keys.size * WATCHED_KEY_OVERHEAD_BYTES;
  }

  get epoch(): number {
    return this.#era;
  }

  get watches(): readonly WatchedKey[] {
    return [...this.#keys.values()];
  }

  /** True if these keys fit within the limits. */
  hasRoom(keys: readonly Buffer[]): boolean {
    let bytes = this.#bytes;
    for (const key of keys) bytes += key.length;
    return this.#keys.size + keys.length <= WATCHED_KEYS_MAX && bytes <= WATCHED_BYTES_MAX;
  }

  /** Copies the key, which is a view into a larger buffer that would otherwise stay in memory. */
  add({ bytes, database, position }: Key, modRevision: number): void {
    const name = `${database} ${bytes.toString('latin1')}`;
    if (this.#keys.has(name)) return;
    this.#keys.set(name, { key: new Key(ownCopy(bytes), database, position), modRevision });
    this.#bytes += bytes.length;
  }

  clear(): void {
    this.#keys = new Map();
    this.#bytes = 0;
    this.#era += 1;
    this.inDoubt = false;
  }
}
