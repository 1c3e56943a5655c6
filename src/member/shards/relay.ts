/**
 * Passes the messages that transactions and scripts publish, and keyspace notifications, to the other shards. The members of the own shard
 * get them from the log. As with all messages, some may be lost in a failure, but none arrives twice.
 */
import type { ChannelCall } from '../channels/channel-call.ts';
import { Dispatcher } from './dispatcher.ts';
import type { LocalNode } from './local-node.ts';

export class Relay {
  readonly #target: LocalNode;
  #dispatcher: Dispatcher | null = null;

  constructor(target: LocalNode) {
    this.#target = target;
  }

  send(call: ChannelCall): void {
    const shards = this.#target.shards();
    if (!shards?.isSharded || !shards.isLeader || this.#target.admission.isFull) return;
    this.#dispatcher ??= new Dispatcher(this.#target, this.#target.connectLocally());
    for (const shard of shards.numbers)
      if (shard !== shards.number) this.#dispatcher.send({ type: 'channels', call }, () => undefined, shard);
  }
}
