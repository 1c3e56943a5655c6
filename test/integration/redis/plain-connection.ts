/** A connection whose replies and pushes are plain values. An error is its text after `-`, and a map is a flat array. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { RespConnection } from '../../../src/interfaces/redis/client/connection.ts';
import type { ReceivedReply } from '../../../src/interfaces/redis/client/reply-parser.ts';

export type Plain = string | number | null | readonly Plain[];

function plainOf(reply: ReceivedReply): Plain {
  if ('items' in reply) return reply.items.map(plainOf);
  if ('entries' in reply) return reply.entries.flat().map(plainOf);
  if ('bytes' in reply) return reply.bytes.toString();
  if ('value' in reply) return Number(reply.value);
  return 'message' in reply ? `-${reply.message}` : 'text' in reply ? reply.text : null;
}

export class PlainConnection {
  readonly pushes: Plain[] = [];
  readonly #connection: RespConnection;

  private constructor(socket: ReturnType<typeof connect>, onPush: (push: Plain) => void) {
    this.#connection = new RespConnection(socket, (push) => {
      this.pushes.push(plainOf(push));
      // After the replies that came before it, whose promises are already resolved.
      setImmediate(() => onPush(plainOf(push)));
    });
  }

  /** It uses RESP3. */
  static async open(port: number, password?: string, onPush: (push: Plain) => void = () => undefined): Promise<PlainConnection> {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    await once(socket, 'connect');
    const opened = new PlainConnection(socket, onPush);
    await opened.call(['HELLO', '3', ...(password === undefined ? [] : ['AUTH', 'default', password])]);
    return opened;
  }

  get isOpen(): boolean {
    return this.#connection.isOpen;
  }

  /** @param command a text is split at its spaces */
  async call(command: string | readonly string[]): Promise<Plain> {
    return plainOf(await this.#connection.ask(typeof command === 'string' ? command.split(' ') : command));
  }

  close(): void {
    this.#connection.close();
  }
}
