/** The connection of a replica after its PSYNC or SYNC. It gets a full copy and then commands, and only sends acknowledgements. */
import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Clock } from '../../../base/clock.ts';
import { optionAt, integerAt } from '../../../storage/keyspace/commands/arguments.ts';
import type { Keyspace } from '../../../storage/keyspace/keyspace.ts';
import { rdbFile } from '../rdb/write-file.ts';
import { RespParser } from '../resp/parser.ts';
import type { Feed, FeedReader } from './feed.ts';
import { REPLICA_INPUT_BYTES_MAX, REPLICA_SILENCE_MS_MAX } from './limits.ts';
import type { Holders } from '../../../base/memory/holders.ts';
import { errorMessage } from '../../../base/error-message.ts';
import { Spool } from './spool.ts';
import type { SpoolDisk } from './spool.ts';
import { longScan } from '../../../storage/pages/long-scan.ts';
import { exportCopy } from './export-copy.ts';
import type { CopyContent } from './export-copy.ts';

/** Ends a connection's session. Resolves with its socket once earlier replies are sent; further input goes to `onInput`. */
export type TakeOver = (onInput: (bytes: Buffer) => void) => Promise<Socket>;

export interface LinkParts {
  readonly clock: Clock;
  /** Whether it sends acknowledgements. Only replicas that use PSYNC do. */
  readonly acknowledges: boolean;
  readonly spoolDisk: SpoolDisk;
  readonly holders: Holders;
  readonly closed: (reason: string) => void;
}

export class ReplicaLink implements FeedReader {
  /** With the names that Redis uses in INFO. */
  state: 'wait_bgsave' | 'send_bulk' | 'online' = 'wait_bgsave';
  offset = 0;
  acknowledgedOffset = 0;
  readonly #parts: LinkParts;
  readonly #parser = new RespParser();
  readonly #copy: Spool;
  readonly #commands: Spool;
  #socket: Socket | null = null;
  #feed: Feed | null = null;
  #isClosed = false;
  /** A replica finds the end mark of a copy only if nothing follows it, so commands wait for its acknowledgement. */
  #awaitsAcknowledgement = false;
  #heardAtMs: number;
  /** Null unless a write is in progress. */
  #writingSinceMs: number | null = null;
  #wake: () => void = () => undefined;
  #onAcknowledged: () => void = () => undefined;

  constructor(parts: LinkParts) {
    this.#parts = parts;
    // The fork costs less disk space than a file would: only the pages that writes replace.
    this.#copy = new Spool({ ...parts.spoolDisk, takeSpace: () => false });
    this.#commands = new Spool(parts.spoolDisk);
    this.#heardAtMs = parts.clock.monotonicMs();
  }

  get silentMs(): number {
    return this.#parts.clock.monotonicMs() - this.#heardAtMs;
  }

  /** The stream from this offset on is kept for the replica. */
  join(feed: Feed, offset: number): void {
    [this.#feed, this.offset] = [feed, offset];
    feed.readers.add(this);
    this.#spoolCommands(feed).catch(this.fail);
  }

  readonly fail = (error: unknown): void => this.close(errorMessage(error));

  async #spoolCommands(feed: Feed): Promise<void> {
    while (!this.#isClosed) {
      const bytes = feed.read(this.offset);
      this.offset += bytes?.length ?? 0;
      await (bytes ? this.#commands.add(bytes) : new Promise<void>((resolve) => (this.#wake = resolve)));
    }
  }

  async open(takeOver: TakeOver): Promise<void> {
    const socket = await takeOver((bytes) => this.#receive(bytes));
    this.#socket = socket;
    for (const event of ['end', 'close']) socket.once(event, () => this.close('the connection was closed'));
    if (this.#isClosed) socket.destroy();
    else if (socket.destroyed) this.close('the connection was closed');
  }

  async sendLine(line: string): Promise<void> {
    await this.#write(Buffer.from(`${line}\r\n`));
  }

  /**
   * Encodes the copy as fast as the replica takes it, and then ends its fork.
   *
   * @param endMark 40 characters; null if the replica needs the length first, for which the file is encoded twice
   * @param beforeEnd called once all of it is encoded
   */
  async spoolCopy(keyspace: Keyspace, content: CopyContent, endMark: string | null, beforeEnd: () => void): Promise<void> {
    const end = (): void => this.close('the disk has no room for the data that writes have replaced');
    const release = this.#parts.holders.addReader(end);
    const encode = content.hasLateSignature === true ? exportCopy : rdbFile;
    try {
      let length = 0;
      for await (const piece of endMark === null ? longScan(keyspace.pages, encode(keyspace, content)) : []) {
        length += piece.length;
        await nextTurn();
        if (this.#isClosed) return;
      }
      let start: string | null = endMark === null ? `$${length}\r\n` : `$EOF:${endMark}\r\n`;
      for await (const piece of longScan(keyspace.pages, encode(keyspace, content))) {
        if (piece.length > 0) {
          if (start !== null) await this.#copy.add(Buffer.from(start));
          start = null;
          await this.#copy.add(piece);
        }
        await nextTurn();
        if (this.#isClosed) return;
      }
      beforeEnd();
      if (endMark !== null) await this.#copy.add(Buffer.from(endMark));
      this.#copy.end();
    } finally {
      keyspace.end();
      release();
    }
  }

  /** @param hasEndMark see `#awaitsAcknowledgement` */
  async sendCopy(hasEndMark: boolean): Promise<void> {
    for (let bytes = await this.#copy.take(); bytes; bytes = await this.#copy.take()) {
      this.state = 'send_bulk';
      this.#awaitsAcknowledgement = hasEndMark;
      await this.#write(bytes);
    }
  }

  /** Sends the commands of the feed until the link is closed. Without a feed, it only waits for that. */
  async sendCommands(): Promise<void> {
    [this.state, this.#heardAtMs] = ['online', this.#parts.clock.monotonicMs()];
    if (!this.#feed) this.#socket?.end();
    if (this.#awaitsAcknowledgement && !this.#isClosed) await new Promise<void>((resolve) => (this.#onAcknowledged = resolve));
    for (let bytes = await this.#commands.take(); bytes; bytes = await this.#commands.take()) await this.#write(bytes);
  }

  wake(): void {
    this.#wake();
  }

  /** Call this about once a second. */
  check(): void {
    const mustSpeak = this.state === 'online' && (this.#parts.acknowledges || this.#awaitsAcknowledgement || !this.#feed);
    const stalledMs = this.#writingSinceMs === null ? 0 : this.#parts.clock.monotonicMs() - this.#writingSinceMs;
    if (Math.max(stalledMs, mustSpeak ? this.silentMs : 0) > REPLICA_SILENCE_MS_MAX)
      this.close(`it did not respond for ${REPLICA_SILENCE_MS_MAX / 1000} s`);
    // Replicas skip empty lines while they wait for the copy.
    else if (this.state === 'wait_bgsave') this.#socket?.write('\n');
  }

  close(reason: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#feed?.readers.delete(this);
    this.#socket?.destroy();
    this.#parser.close();
    this.#copy.close();
    this.#commands.close();
    this.#wake();
    this.#onAcknowledged();
    this.#parts.closed(reason);
  }

  async #write(bytes: Buffer): Promise<void> {
    const socket = this.#socket;
    if (!socket || this.#isClosed) return;
    this.#writingSinceMs = this.#parts.clock.monotonicMs();
    await new Promise((resolve) => socket.write(bytes, resolve));
    this.#writingSinceMs = null;
  }

  #receive(bytes: Buffer): void {
    if (this.#isClosed) return;
    this.#heardAtMs = this.#parts.clock.monotonicMs();
    this.#parser.push(bytes);
    for (let words = this.#parser.nextCommand(); words; words = this.#parser.nextCommand()) {
      const offset = optionAt(words, 0) === 'REPLCONF' && optionAt(words, 1) === 'ACK' ? integerAt(words, 2) : null;
      if (offset === null) continue;
      this.acknowledgedOffset = Number(offset);
      this.#awaitsAcknowledgement = false;
      this.#onAcknowledged();
    }
    if (this.#parser.refusal !== null || this.#parser.heldBytes > REPLICA_INPUT_BYTES_MAX) this.close('it sent invalid input');
  }
}
