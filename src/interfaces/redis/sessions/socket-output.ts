/**
 * Sends the replies of a connection. Long output is written in parts, so that `unreadBytes` shows how fast the client reads, and its
 * memory is freed as soon as it is written. Lazy replies are encoded only as fast as the client reads them.
 */
import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { TLSSocket } from 'node:tls';
import type { Holders } from '../../../base/memory/holders.ts';
import type { BytePart } from '../../../base/bytes.ts';
import type { Clock } from '../../../base/clock.ts';
import { freeMemory } from '../../../base/free-memory.ts';
import type { LazyOutput, OutputSink } from '../resp/encoder.ts';
import { STALLED_CLIENT_BYTES, STALLED_CLIENT_MS } from '../../../member/settings/limits.ts';
import { LAZY_PIECE_BYTES } from '../../../base/reply-size.ts';
import { shortenWrites } from '../../../system/tls/short-writes.ts';
import { PlainWriter } from '../../../system/plain-writer.ts';
import { isPageError } from '../../../storage/pages/page-file.ts';
import type { OutputPart } from './shared-messages.ts';

const PART_BYTES = STALLED_CLIENT_BYTES;
/** The lowest high-water mark of a socket in any release of Node.js. */
const DRAIN_BYTES_MIN = 16 * 1024;

/** Ends a client that keeps old data on disk by not reading it. */
export interface StallWatch {
  readonly clock: Clock;
  readonly holders?: Holders;
  stalled(): void;
}

export class SocketOutput implements OutputSink {
  readonly #socket: Socket;
  readonly #plain: PlainWriter;
  readonly #counters: { bytesSent: number };
  readonly #long: (BytePart | LazyOutput)[] = [];
  /** Bytes that have not been passed to the socket yet. A lazy reply counts as one piece. */
  #waitingBytes = 0;
  /** Nothing was sent since `unreadBytes` was 0. Each command asks several times, and the socket's state is rarely in the CPU cache. */
  #isEmpty = true;
  readonly #onSent: () => void;
  readonly #watch: StallWatch | undefined;
  #finish: () => void = () => undefined;
  #willNotify = false;
  #isAbandoned = false;
  /** How many of `#long` are lazy. They keep old data on disk, which the limits for unread replies don't count. */
  #lazy = 0;
  #releaseReader: (() => void) | undefined;

  /**
   * @param counters counts what arrives as an OutputSink; the session counts the output that it returns
   * @param onSent called after long output, because the socket emits no `drain` if the last part is short
   */
  constructor(socket: Socket, counters: { bytesSent: number }, onSent: () => void, watch?: StallWatch) {
    this.#watch = watch;
    this.#counters = counters;
    this.#socket = socket;
    this.#plain = new PlainWriter(socket);
    this.#onSent = onSent;
    if (socket instanceof TLSSocket) shortenWrites(socket);
  }

  get unreadBytes(): number {
    if (this.#isEmpty) return 0;
    const bytes = this.#waitingBytes + this.#socket.writableLength;
    this.#isEmpty = bytes === 0;
    return bytes;
  }

  send(bytes: Buffer): void {
    const written = bytes.length <= PART_BYTES ? this.#writePlainly(bytes, bytes.length) : 0;
    if (written < bytes.length) this.#stream(written === 0 ? bytes : bytes.subarray(written));
  }

  sendBorrowed(bytes: Buffer, length: number): void {
    this.#counters.bytesSent += length;
    const written = this.#writePlainly(bytes, length);
    if (written < length) this.#stream(Buffer.from(bytes.subarray(written, length)));
  }

  #writePlainly(bytes: Uint8Array, length: number, drainBytesMin = DRAIN_BYTES_MIN): number {
    if (this.#waitingBytes > 0) return 0;
    const written = this.#plain.write(bytes, length);
    // The stream would emit `drain` after that much.
    if (written > 0 && length >= drainBytesMin && !this.#willNotify) {
      this.#willNotify = true;
      process.nextTick(() => {
        this.#willNotify = false;
        this.#onSent();
      });
    }
    return written;
  }

  #stream(bytes: Buffer): void {
    this.#isEmpty = false;
    if (this.#waitingBytes === 0 && bytes.length <= PART_BYTES) this.#socket.write(bytes);
    else this.#enqueue({ bytes, isShared: false }, bytes.length);
  }

  /** Even a short part is queued, unless the socket takes it at once: together they are long output, and the session waits for `onSent`. */
  sendPart(part: BytePart): void {
    const { bytes, isShared } = part;
    this.#counters.bytesSent += bytes.length;
    const written = bytes.length <= PART_BYTES ? this.#writePlainly(bytes, bytes.length, 0) : 0;
    if (written < bytes.length)
      this.#enqueue(written === 0 ? part : { bytes: bytes.subarray(written), isShared }, bytes.length - written);
    else if (!isShared) freeMemory(bytes);
  }

  sendLazy(pieces: LazyOutput): void {
    if (this.#socket.destroyed) {
      pieces.hold?.release();
      return;
    }
    pieces.hold?.claim();
    this.#enqueue(pieces, LAZY_PIECE_BYTES);
  }

  #enqueue(output: BytePart | LazyOutput, bytes: number): void {
    this.#isEmpty = false;
    this.#waitingBytes += bytes;
    if (this.#isAbandoned) return;
    if (!('bytes' in output)) this.#countLazy(1);
    if (this.#long.push(output) === 1) void this.#sendParts();
  }

  #countLazy(change: number): void {
    if (this.#lazy === 0) this.#releaseReader = this.#watch?.holders?.addReader(() => this.#watch?.stalled());
    this.#lazy += change;
    if (this.#lazy === 0) this.#releaseReader?.();
  }

  /** Calls `done` when everything has been passed to the socket. */
  finish(done: () => void): void {
    if (this.#waitingBytes === 0) done();
    else this.#finish = done;
  }

  async #sendParts(): Promise<void> {
    for (let [output] = this.#long; output; [output] = this.#long) {
      if (!(await ('bytes' in output ? this.#writeInParts(output) : this.#writeLazy(output).catch(unlessPagesFailed)))) {
        this.#abandon();
        return;
      }
      this.#long.shift();
      if ('bytes' in output) continue;
      output.hold?.release();
      this.#countLazy(-1);
    }
    this.#finish();
    this.#onSent();
  }

  /** The socket has failed, so nothing more is sent. The budget takes the output for freed, while commands that still wait keep this object. */
  #abandon(): void {
    this.#isAbandoned = true;
    this.#socket.destroy();
    this.#releaseReader?.();
    for (const output of this.#long.splice(0)) if (!('bytes' in output)) output.hold?.release();
  }

  async #writeInParts({ bytes, isShared, tlsWriteBytesMax = PART_BYTES }: OutputPart): Promise<boolean> {
    const partBytes = this.#socket instanceof TLSSocket ? Math.min(PART_BYTES, tlsWriteBytesMax) : PART_BYTES;
    for (let at = 0; at < bytes.length; at += partBytes) {
      const part = bytes.subarray(at, at + partBytes);
      this.#waitingBytes -= part.length;
      if (!(await this.#write(part))) return false;
    }
    if (!isShared) freeMemory(bytes);
    return true;
  }

  async #writeLazy(pieces: LazyOutput): Promise<boolean> {
    if (pieces.hold && !(await this.#prepare(pieces))) return false;
    for (const piece of pieces) {
      this.#counters.bytesSent += piece.bytes.length;
      this.#waitingBytes += piece.bytes.length;
      if (!(await this.#writeInParts(piece))) return false;
      // If the client reads quickly, writes complete without a turn of the event loop.
      await nextTurn();
      if (!(await this.#prepare(pieces))) return false;
    }
    this.#waitingBytes -= LAZY_PIECE_BYTES;
    return true;
  }

  /** Waits for the data of the next piece. False if the connection is closed. */
  async #prepare({ hold }: LazyOutput): Promise<boolean> {
    while (!this.#socket.destroyed && (await hold?.prepare?.()) === false) await nextTurn();
    return !this.#socket.destroyed;
  }

  /** False if the connection is closed. */
  #write(part: Uint8Array): Promise<boolean> {
    return new Promise((resolve) => {
      const cancel = this.#watch?.clock.schedule(STALLED_CLIENT_MS, () => this.#onStalled());
      this.#socket.write(part, (error) => {
        cancel?.();
        resolve(!error);
      });
    });
  }

  #onStalled(): void {
    if (this.#lazy > 0) this.#watch?.stalled();
  }
}

/** The start of the reply is already sent, so the client can only learn of this by losing its connection. */
function unlessPagesFailed(error: unknown): false {
  if (isPageError(error)) return false;
  throw error;
}
