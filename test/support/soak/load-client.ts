/** A Redis client for heavy loads. It only counts replies and keeps their errors, so that it needs far less time than the member. */
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { SecureContext } from 'node:tls';
import type { RespAddress } from '../resp-client.ts';

export type Words = readonly (string | Buffer | number)[];

export class LoadClient {
  readonly socket: Socket;
  readonly #onError: (message: string) => void;
  /** The items that are still expected, including nested ones. */
  #missing = 0;
  #skipped = 0;
  #line = '';
  #done: (() => void) | null = null;

  constructor(address: RespAddress, password: string, onError: (message: string) => void, secureContext?: SecureContext) {
    this.#onError = onError;
    this.socket = (secureContext ? connectTls({ ...address, secureContext }) : connect(address)).setNoDelay(true);
    this.socket.on('data', (bytes: Buffer) => this.#read(bytes));
    this.socket.on('error', () => undefined);
    this.socket.on('close', () => this.#done?.());
    this.send([['AUTH', password]]);
  }

  send(commands: readonly Words[]): void {
    this.#missing += commands.length;
    this.socket.cork();
    let text = '';
    for (const words of commands) {
      text += `*${words.length}\r\n`;
      for (const word of words) {
        if (!Buffer.isBuffer(word)) text += `$${String(word).length}\r\n${word}\r\n`;
        else if (word.length < 4096) text += `$${word.length}\r\n${word.toString('latin1')}\r\n`;
        else {
          this.socket.write(`${text}$${word.length}\r\n`, 'latin1');
          this.socket.write(word);
          text = '\r\n';
        }
      }
    }
    this.socket.write(text, 'latin1');
    this.socket.uncork();
  }

  /** Resolves when all replies have arrived; with false if the connection is closed. */
  async run(commands: readonly Words[]): Promise<boolean> {
    if (this.socket.destroyed) return false;
    this.send(commands);
    await new Promise<void>((resolve) => (this.#done = resolve));
    return !this.socket.destroyed;
  }

  #read(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      const skipped = Math.min(this.#skipped, bytes.length - at);
      this.#skipped -= skipped;
      at += skipped;
      if (skipped > 0) continue;
      const end = bytes.indexOf(0x0a, at);
      this.#line += bytes.toString('latin1', at, end < 0 ? bytes.length : end);
      if (end < 0) return;
      at = end + 1;
      this.#takeLine();
    }
    if (this.#missing === 0 && this.#skipped === 0) this.#done?.();
  }

  #takeLine(): void {
    const [kind, rest] = [this.#line[0], this.#line.slice(1, -1)];
    this.#line = '';
    this.#missing -= 1;
    if (kind === '-') this.#onError(rest);
    else if (kind === '*') this.#missing += Math.max(0, Number(rest));
    else if (kind === '$' && rest !== '-1') this.#skipped = Number(rest) + 2;
  }
}
