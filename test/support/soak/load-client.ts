/** A Redis client for heavy loads. It only counts replies and keeps their errors, so that it needs far less time than the member. */
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { SecureContext } from 'node:tls';
import type { RespAddress } from '../resp-client.ts';

export type Words = readonly (string | Buffer | number)[];

const [LINE_FEED, RETURN, BULK, ARRAY, MINUS, ZERO] = [0x0a, 0x0d, 0x24, 0x2a, 0x2d, 0x30];

export class LoadClient {
  readonly socket: Socket;
  readonly #onError: (message: string) => void;
  /** The items that are still expected, including nested ones. */
  #missing = 0;
  #skipped = 0;
  /** Of the line that is being read. */
  #kind = 0;
  #length = 0;
  #error = '';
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
        if (typeof word !== 'object') text += `$${`${word}`.length}\r\n${word}\r\n`;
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

  /** It uses no globals and few strings, because each global takes a slow detour in Jest. */
  #read(bytes: Buffer): void {
    let at = this.#skipped;
    while (at < bytes.length) {
      const byte = bytes[at++] ?? 0;
      if (this.#kind === 0) this.#kind = byte;
      else if (byte === LINE_FEED) at += this.#takeLine();
      else if (byte === RETURN) continue;
      else if (this.#kind === MINUS) this.#error += bytes.toString('latin1', at - 1, at);
      else this.#length = byte === MINUS || this.#length < 0 ? -1 : (10 * this.#length + byte - ZERO) | 0;
    }
    this.#skipped = at - bytes.length;
    if (this.#missing === 0 && this.#skipped === 0) this.#done?.();
  }

  /** Returns how many bytes follow it. */
  #takeLine(): number {
    const kind = this.#kind;
    const length = this.#length;
    this.#kind = this.#length = 0;
    this.#missing += kind === ARRAY && length > 0 ? length - 1 : -1;
    if (kind === MINUS) this.#onError(this.#error);
    this.#error = '';
    return kind === BULK && length >= 0 ? length + 2 : 0;
  }
}
