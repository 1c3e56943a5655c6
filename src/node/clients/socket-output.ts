/**
 * Sends the replies of a connection. Long output is written in parts, so that `unreadBytes` shows how fast the client reads, and its
 * memory is freed as soon as it is written.
 */
import type { Socket } from 'node:net';
import { freeMemory } from '../../shared/free-memory.ts';

const PART_BYTES = 256 * 1024;

export class SocketOutput {
  readonly #socket: Socket;
  readonly #long: Buffer[] = [];
  /** Bytes that have not been passed to the socket yet. */
  #waitingBytes = 0;
  /** Nothing was sent since `unreadBytes` was 0. Each command asks several times, and the socket's state is rarely in the CPU cache. */
  #isEmpty = true;
  readonly #onSent: () => void;
  #finish: () => void = () => undefined;

  /** @param onSent called after long output, because the socket emits no `drain` if the last part is short */
  constructor(socket: Socket, onSent: () => void) {
    this.#socket = socket;
    this.#onSent = onSent;
  }

  get unreadBytes(): number {
    if (this.#isEmpty) return 0;
    const bytes = this.#waitingBytes + this.#socket.writableLength;
    this.#isEmpty = bytes === 0;
    return bytes;
  }

  send(output: Buffer): void {
    this.#isEmpty = false;
    if (this.#waitingBytes === 0 && output.length <= PART_BYTES) {
      this.#socket.write(output);
      return;
    }
    this.#waitingBytes += output.length;
    this.#long.push(output);
    if (this.#long.length === 1) void this.#sendParts();
  }

  /** Calls `done` when everything has been passed to the socket. */
  finish(done: () => void): void {
    if (this.#waitingBytes === 0) done();
    else this.#finish = done;
  }

  async #sendParts(): Promise<void> {
    for (let [output] = this.#long; output; [output] = this.#long) {
      for (let at = 0; at < output.length; at += PART_BYTES) {
        const part = output.subarray(at, at + PART_BYTES);
        this.#waitingBytes -= part.length;
        if (!(await this.#write(part))) return;
      }
      freeMemory(output);
      this.#long.shift();
    }
    this.#finish();
    this.#onSent();
  }

  /** False if the connection is closed. */
  #write(part: Buffer): Promise<boolean> {
    return new Promise((resolve) => {
      this.#socket.write(part, (error) => resolve(!error));
    });
  }
}
