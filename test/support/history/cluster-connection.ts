/** A client for Redis Cluster in a workload: an unmodified ioredis, which follows redirections by itself. */
import { Cluster } from 'ioredis';
import { errorMessage } from '../../../src/base/error-message.ts';
import type { CallOutcome, RespAddress, RespReply } from '../resp-client.ts';

export interface ClusterAccess {
  readonly first: RespAddress;
  /** Where the test reaches an announced `host:port`; null if it can connect directly. */
  readonly reach: (announced: string) => RespAddress | null;
}

export class ClusterConnection {
  readonly #client: Cluster;

  constructor({ first, reach }: ClusterAccess, password: string | undefined) {
    this.#client = new Cluster([first], { natMap: reach, redisOptions: password === undefined ? {} : { password } });
    // Connections to removed members close. Only errors of commands reach an application.
    this.#client.on('error', () => undefined);
  }

  open(): Promise<boolean> {
    return Promise.resolve(true);
  }

  /** Every exception becomes an error reply, so that the workload reports it. */
  async call(...[name = '', ...words]: readonly string[]): Promise<CallOutcome> {
    try {
      return { type: 'replied', reply: replyOf(name, await this.#client.call(name, ...words)) };
    } catch (error) {
      return { type: 'replied', reply: { type: 'error', message: errorMessage(error) } };
    }
  }

  close(): void {
    this.#client.disconnect();
  }
}

function replyOf(command: string, value: unknown): RespReply {
  if (typeof value === 'number') return { type: 'integer', value };
  if (typeof value !== 'string') return { type: 'null' };
  return command === 'SET' ? { type: 'simple', text: value } : { type: 'bulk', bytes: Buffer.from(value) };
}
