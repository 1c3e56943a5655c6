/**
 * Passes calls to the other shards, such as the messages that transactions and scripts publish, and keyspace notifications. None arrives
 * twice. If one is lost, the members there notice it (channels/delivery-watch.ts).
 */
import type { ChannelCall } from '../channels/channel-call.ts';
import { Dispatcher } from './dispatcher.ts';
import type { LocalNode } from './local-node.ts';

export class Relay {
  readonly #target: LocalNode;
  /** One for each shard, so that one that can't be reached doesn't hold up the others. */
  readonly #dispatchers = new Map<number, Dispatcher>();

  constructor(target: LocalNode) {
    this.#target = target;
  }

  get isNeeded(): boolean {
    return this.#target.shards()?.isSharded === true;
  }

  send(call: ChannelCall): void {
    const shards = this.#target.shards();
    // A full member must still report what it has dropped. One that is stopping waits until it has no open calls.
    if (!shards || (call.type === 'positions' ? shards.isStopping : this.#target.admission.isFull)) return;
    for (const shard of shards.numbers) {
      if (shard === shards.number) continue;
      const dispatcher = this.#dispatchers.get(shard) ?? new Dispatcher(this.#target, this.#target.connectLocally());
      this.#dispatchers.set(shard, dispatcher);
      dispatcher.send({ type: 'channels', call }, () => undefined, shard);
    }
  }
}
