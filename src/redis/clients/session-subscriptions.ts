/** SUBSCRIBE, PSUBSCRIBE, SSUBSCRIBE and their opposites, for one connection. */
import { CHANNEL_TOO_LONG } from '../../store/errors.ts';
import { CHANNEL_BYTES_MAX, PATTERN_BYTES_MAX } from '../../store/limits.ts';
import { bulkReply, errorReply, integerReply, NULL } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import type { Subscriber, SubscriptionKind, Subscriptions } from '../../member/channels/subscriptions.ts';
import type { ClientState } from './client-state.ts';

/** For all subscriptions of a connection together. */
const SUBSCRIPTIONS_MAX = 65_536;
const TOO_MANY = errorReply(`ERR a connection can have at most ${SUBSCRIPTIONS_MAX} subscriptions`);
const PATTERN_TOO_LONG = errorReply(`ERR pattern exceeds the limit of ${PATTERN_BYTES_MAX} bytes`);

const noRoom = (bytesMax: number): Reply =>
  errorReply(`OOM the subscriptions of this member would exceed ${bytesMax} bytes; unsubscribe, or raise limits.dataBytesMax`);

const PREFIXES: Readonly<Record<SubscriptionKind, string>> = { channel: '', pattern: 'p', shard: 's' };

export class SessionSubscriptions {
  readonly #client: ClientState;
  readonly #subscriptions: Subscriptions;
  readonly #subscriber: Subscriber;

  constructor(client: ClientState, subscriptions: Subscriptions, subscriber: Subscriber) {
    this.#client = client;
    this.#subscriptions = subscriptions;
    this.#subscriber = subscriber;
  }

  /** With RESP2, a client with subscriptions may only send commands about them. */
  get count(): number {
    const { channel, pattern, shard } = this.#client.subscriptions;
    return channel.size + pattern.size + shard.size;
  }

  /** Returns one reply for each name. */
  subscribe(kind: SubscriptionKind, names: readonly Buffer[]): readonly Reply[] {
    if (this.count + names.length > SUBSCRIPTIONS_MAX) return [TOO_MANY];
    if (kind === 'pattern' && names.some(({ length }) => length > PATTERN_BYTES_MAX)) return [PATTERN_TOO_LONG];
    if (names.some(({ length }) => length > CHANNEL_BYTES_MAX)) return [CHANNEL_TOO_LONG];
    const own = this.#client.subscriptions[kind];
    const added = new Set(names.map((name) => name.toString('latin1')).filter((text) => !own.has(text)));
    if (!this.#subscriptions.hasRoomFor(kind, added)) return [noRoom(this.#subscriptions.bytesMax)];
    return names.map((name) => {
      const text = name.toString('latin1');
      if (!own.has(text)) this.#subscriptions.add(kind, name, this.#subscriber);
      own.add(text);
      return this.#confirm(`${PREFIXES[kind]}subscribe`, kind, bulkReply(name));
    });
  }

  /** @param names if empty, all of this kind end */
  unsubscribe(kind: SubscriptionKind, names: readonly Buffer[]): readonly Reply[] {
    const own = this.#client.subscriptions[kind];
    const ended = names.length > 0 ? names.map((name) => name.toString('latin1')) : [...own];
    const event = `${PREFIXES[kind]}unsubscribe`;
    if (ended.length === 0) return [this.#confirm(event, kind, NULL)];
    return ended.map((text) => {
      if (own.delete(text)) this.#subscriptions.remove(kind, text, this.#subscriber);
      return this.#confirm(event, kind, bulkReply(Buffer.from(text, 'latin1')));
    });
  }

  endAll(): void {
    for (const kind of ['channel', 'pattern', 'shard'] as const) this.unsubscribe(kind, []);
  }

  /** As in Redis, shard channels are counted separately. */
  #confirm(event: string, kind: SubscriptionKind, name: Reply): Reply {
    const { channel, pattern, shard } = this.#client.subscriptions;
    const count = kind === 'shard' ? shard.size : channel.size + pattern.size;
    return { type: 'push', items: [bulkReply(event), name, integerReply(count)] };
  }
}
