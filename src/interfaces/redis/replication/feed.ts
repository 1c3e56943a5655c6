/** The stream of commands that the replicas of one member share. A position in it is an offset, as in Redis: the number of earlier bytes. */
import { errorMessage } from '../../../base/error-message.ts';
import { slotsText } from '../../../base/slots.ts';
import type { Entry } from '../../../replication/consensus/core.ts';
import type { RunningMember } from '../../../member/running-member.ts';
import { holdsChanges } from '../../../storage/keyspace/changes/entry.ts';
import type { Keyspace } from '../../../storage/keyspace/keyspace.ts';
import { Pace } from '../../../storage/keyspace/budgets/pace.ts';
import { encodeCommand } from '../client/reply-parser.ts';
import { CommandOutput } from './command-output.ts';
import { CommittedEntries } from './committed-entries.ts';
import type { EntryListener } from './committed-entries.ts';
import { CHANGES_PER_FORK_MAX, RESUME_BYTES_MAX } from './limits.ts';
import { Translator } from './translator.ts';
import type { MemoryBudget } from '../../../base/memory/budget.ts';

const PING = encodeCommand(['PING']);
const BLOCK_BYTES = 64 * 1024;
/** An entry is joined, applied, encoded and appended. */
const COPIES_PER_ENTRY = 4;
const NO_MEMORY = 'the member has no memory for its commands';
export const FIRST_JSON = 'a JSON document was written, which only a full copy can bring to a replica that had none';

export interface FeedReader {
  /** It has taken everything before this. */
  readonly offset: number;
  /** There are further commands. */
  wake(): void;
  close(reason: string): void;
}

export class Feed implements EntryListener {
  /** A replica can only resume in the same feed. */
  readonly id: string;
  readonly member: RunningMember;
  readonly readers = new Set<FeedReader>();
  /** False if the feed ends first. */
  readonly isReady: Promise<boolean>;
  /** The end of the stream. */
  offset = 0;
  hasEnded = false;
  readonly #bytesMax: number;
  readonly #memory: MemoryBudget;
  readonly #stopHolding: () => void;
  /** What the budget counts for `#blocks`. */
  #countedBytes = 0;
  readonly #output: CommandOutput;
  readonly #stopFollowing: () => void;
  #setReady: (isReady: boolean) => void = () => undefined;
  #translator: Translator | null = null;
  /** The bytes from `#start` on. Only the last block isn't full. */
  #blocks: Buffer[] = [];
  #start = 0;
  /** Where the last commands for a JSON document begin. */
  #jsonOffset = -1;
  #mayCarryJson = true;

  /** @param bytesMax how far a reader may fall behind */
  constructor(member: RunningMember, id: string, bytesMax: number, memory: MemoryBudget) {
    this.#memory = memory;
    const pace = new Pace();
    pace.supervisor = member.watchdog;
    this.id = id;
    this.member = member;
    this.#bytesMax = bytesMax;
    this.#output = new CommandOutput(`quorate:${id}`, bytesMax, pace);
    this.isReady = new Promise((resolve) => (this.#setReady = resolve));
    this.#stopFollowing = CommittedEntries.of(member.replica).follow(this, bytesMax);
    this.#stopHolding = memory.holders.addClients(() => [{ bytes: this.#countedBytes, end: () => this.end(NO_MEMORY) }]);
  }

  /** The data at the end of the stream, for a new replica. Null unless the feed is ready. The caller must end it. */
  copy(): Keyspace | null {
    this.#output.forgetDatabase();
    return this.#translator?.keyspace.fork() ?? null;
  }

  /**
   * A replica without a JSON module would skip a document, and still acknowledge all later writes. Only a full copy with a document shows
   * that it has the module. So call this if the copy at this offset had none, before the replica gets any command.
   */
  forbidJson(offset: number): void {
    this.#mayCarryJson = false;
    if (this.#jsonOffset >= offset) this.end(FIRST_JSON);
  }

  has(offset: number): boolean {
    return !this.hasEnded && offset >= this.#start && offset <= this.offset;
  }

  /** The next bytes; null at the end. They never change. */
  read(offset: number): Buffer | null {
    const at = (offset - this.#start) % BLOCK_BYTES;
    const block = offset < this.offset ? this.#blocks[Math.floor((offset - this.#start) / BLOCK_BYTES)] : undefined;
    return block?.subarray(at, Math.min(BLOCK_BYTES, at + this.offset - offset)) ?? null;
  }

  ping(): void {
    this.#append(PING);
  }

  /** Call this regularly. The fork holds all pages that were replaced or moved since it was taken. */
  renewFork(): void {
    if (this.#translator?.changedKeys || this.member.volume.copiesBytes > 0)
      CommittedEntries.of(this.member.replica).renewForks();
  }

  onFork(keyspace: Keyspace): void {
    keyspace.pace.supervisor = this.member.watchdog;
    this.#translator?.keyspace.end();
    this.#translator = new Translator(keyspace, this.#output);
    this.#setReady(true);
  }

  onEntry({ index, payload }: Entry): boolean {
    const translator = this.#translator;
    if (!translator) return false;
    const problem = holdsChanges(payload)
      ? this.#translate(translator, index, payload)
      : 'an entry holds the commands of an earlier release';
    if (problem !== null) this.end(problem);
    return translator.changedKeys > CHANGES_PER_FORK_MAX;
  }

  onGap(reason: string): void {
    this.end(reason);
  }

  end(reason: string): void {
    this.hasEnded = true;
    this.#stopFollowing();
    this.#setReady(false);
    this.#translator?.keyspace.end();
    [this.#translator, this.#blocks] = [null, []];
    this.#stopHolding();
    this.#count();
    for (const reader of this.readers) reader.close(reason);
  }

  /** Returns why the stream can't continue; otherwise null. */
  #translate(translator: Translator, index: number, payload: Uint8Array): string | null {
    const before = translator.keyspace.shard;
    if ((translator.keyspace.parts.length + 1) * payload.length * COPIES_PER_ENTRY > this.#memory.commandBytes) return NO_MEMORY;
    try {
      translator.translate(index, payload);
    } catch (error) {
      // The member's own state is not affected, so it must keep serving.
      return `failed to translate entry ${index}: ${errorMessage(error)}`;
    }
    const { shard, primarySite } = translator.keyspace;
    if (primarySite?.isCopying) return 'this standby is copying the data of the primary site';
    const hasSameSlots =
      shard === before || (before?.isSharded ? slotsOf(before) : '') === (shard?.isSharded ? slotsOf(shard) : '');
    if (!hasSameSlots) return 'the shards or their slots have changed';
    const commands = this.#output.take();
    if (!commands) return `the commands for one entry exceed the limit of ${this.#bytesMax} bytes`;
    if (translator.hasChangedJson && !this.#mayCarryJson) return FIRST_JSON;
    if (translator.hasChangedJson) this.#jsonOffset = this.offset;
    if (commands.length > 0) this.#append(commands);
    return null;
  }

  #append(bytes: Buffer): void {
    for (let from = 0; from < bytes.length;) {
      const at = this.offset % BLOCK_BYTES;
      const last = at === 0 ? undefined : this.#blocks.at(-1);
      const block = last ?? Buffer.allocUnsafeSlow(BLOCK_BYTES);
      if (!last) this.#blocks.push(block);
      const copied = bytes.copy(block, at, from);
      from += copied;
      this.offset += copied;
    }
    let needed = this.offset - RESUME_BYTES_MAX;
    for (const reader of this.readers) {
      if (this.offset - reader.offset > this.#bytesMax) reader.close(`it is more than ${this.#bytesMax} bytes behind`);
      else {
        needed = Math.min(needed, reader.offset);
        reader.wake();
      }
    }
    for (; this.#start + BLOCK_BYTES <= needed; this.#start += BLOCK_BYTES) this.#blocks.shift();
    this.#count();
  }

  #count(): void {
    const bytes = this.#blocks.length * BLOCK_BYTES;
    this.#memory.add('replies', bytes - this.#countedBytes);
    this.#countedBytes = bytes;
  }
}

function slotsOf({ owned }: NonNullable<Keyspace['shard']>): string {
  return `slots ${slotsText(owned)}`;
}
