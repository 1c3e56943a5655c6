/** A client connection with the Redis protocol. Replies arrive in the order of the commands; nothing is retried. */
import type { Duplex } from 'node:stream';
import { encodeCommand, RespReplyParser } from './reply-parser.ts';
import type { ReceivedReply } from './reply-parser.ts';

/** The connection was lost. If `sent` is true, the command may have been executed. */
export class ConnectionLostError extends Error {
  override readonly name = 'ConnectionLostError';
  readonly code = 'CONNECTION_LOST';
  readonly reason: string;
  readonly sent: boolean;

  constructor(reason: string, sent: boolean) {
    super(sent ? `connection lost before the reply (${reason}); the command may have been executed` : reason);
    this.reason = reason;
    this.sent = sent;
  }
}

interface Waiting {
  readonly resolve: (reply: ReceivedReply) => void;
  readonly reject: (error: ConnectionLostError) => void;
}

export class RespConnection {
  readonly #stream: Duplex;
  readonly #parser = new RespReplyParser();
  readonly #waiting: Waiting[] = [];
  readonly #onPush: (push: ReceivedReply) => void;
  #lostBecause: string | null = null;

  /** @param stream an open stream, which the connection now owns */
  constructor(stream: Duplex, onPush: (push: ReceivedReply) => void = () => undefined) {
    this.#stream = stream;
    this.#onPush = onPush;
    stream.on('data', (chunk: Buffer) => this.#read(chunk));
    stream.on('error', (error) => this.#lose(error.message));
    stream.on('end', () => this.#lose('the server closed the connection'));
    stream.on('close', () => this.#lose('the connection was closed'));
  }

  get isOpen(): boolean {
    return this.#lostBecause === null;
  }

  /** Resolves with the reply, which may be an error reply. @throws ConnectionLostError */
  ask(words: readonly (string | Uint8Array)[]): Promise<ReceivedReply> {
    if (this.#lostBecause !== null) return Promise.reject(new ConnectionLostError(this.#lostBecause, false));
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      this.#stream.write(encodeCommand(words));
    });
  }

  /** Sends several commands in one write. Resolves with their replies in the same order. @throws ConnectionLostError */
  askAll(commands: readonly (readonly (string | Uint8Array)[])[]): Promise<ReceivedReply[]> {
    if (this.#lostBecause !== null) return Promise.reject(new ConnectionLostError(this.#lostBecause, false));
    const replies = commands.map(() => new Promise<ReceivedReply>((resolve, reject) => this.#waiting.push({ resolve, reject })));
    this.#stream.write(Buffer.concat(commands.map(encodeCommand)));
    return Promise.all(replies);
  }

  close(): void {
    this.#lose('closed by this client');
  }

  #read(chunk: Buffer): void {
    this.#parser.push(chunk);
    for (;;) {
      const next = this.#parser.next();
      if (!next.ok) {
        this.#lose(next.reason);
        return;
      }
      if (next.value === null) return;
      if (next.value.type === 'push') this.#onPush(next.value);
      else if (!this.#answer(next.value)) return;
    }
  }

  #answer(reply: ReceivedReply): boolean {
    const waiting = this.#waiting.shift();
    if (waiting !== undefined) {
      waiting.resolve(reply);
      return true;
    }
    // A server that rejects the connection sends the reason before it closes.
    this.#lose(reply.type === 'error' ? reply.message : 'received an unexpected reply');
    return false;
  }

  #lose(reason: string): void {
    if (this.#lostBecause !== null) return;
    this.#lostBecause = reason;
    this.#stream.destroy();
    for (const { reject } of this.#waiting.splice(0)) reject(new ConnectionLostError(reason, true));
  }
}
