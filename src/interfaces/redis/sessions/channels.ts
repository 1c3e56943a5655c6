/**
 * The commands about channels: SUBSCRIBE and its relatives, PUBLISH outside of transactions, and PUBSUB. MONITOR is a subscription, too,
 * and SCRIPT KILL reaches all members as a message does.
 */
import { helpReply } from '../command-row.ts';
import { NOT_BUSY } from '../commands/scripts.ts';
import { assert, present } from '../../../base/assert.ts';
import { PATTERN_BYTES_MAX, CHANNEL_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { arrayReply, bulkReply, errorReply, integerReply, OK, NULL } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { callBytes } from '../../../member/channels/channel-call.ts';
import type { ChannelCall, ChannelResult } from '../../../member/channels/channel-call.ts';
import type { SubscriptionKind, Subscriber, Subscriptions } from '../../../member/channels/subscriptions.ts';
import type { ClientRegistry, ClientState } from './client-state.ts';
import type { CommandService } from '../../../member/calls/command-service.ts';
import { describeHalt, NOT_OPEN, outcomeReply } from '../../../member/calls/outcome-reply.ts';
import type { OrderedCalls } from './multi.ts';
import { unknownSubcommand, wrongArity } from '../server-commands/local-command.ts';
import type { SessionEnvironment } from '../server-commands/local-command.ts';
import { replyBytes } from '../../../base/reply-size.ts';
import { PUBSUB_SUBCOMMANDS } from '../server-commands/control-commands.ts';
import { CHANNEL_TOO_LONG } from '../../../storage/keyspace/commands/errors.ts';

/** For all subscriptions of a connection together. */
const SUBSCRIPTIONS_MAX = 65_536;
const TOO_MANY = errorReply(`ERR a connection can have at most ${SUBSCRIPTIONS_MAX} subscriptions`);
const PATTERN_TOO_LONG = errorReply(`ERR pattern exceeds the limit of ${PATTERN_BYTES_MAX} bytes`);

const NO_ROOM = errorReply('ERR this member has no memory for further subscriptions; unsubscribe, or raise the memory limit');

const UNCONFIRMED = outcomeReply({ type: 'unknown', message: 'the message did not reach a majority of the members' });

const PREFIXES: Readonly<Record<SubscriptionKind, string>> = { channel: '', pattern: 'p', shard: 's' };

interface SubscriptionCommand {
  readonly kind: SubscriptionKind;
  readonly ends: boolean;
}

export const subscriptionCommands: ReadonlyMap<string, SubscriptionCommand> = new Map([
  ['subscribe', { kind: 'channel', ends: false }],
  ['unsubscribe', { kind: 'channel', ends: true }],
  ['psubscribe', { kind: 'pattern', ends: false }],
  ['punsubscribe', { kind: 'pattern', ends: true }],
  ['ssubscribe', { kind: 'shard', ends: false }],
  ['sunsubscribe', { kind: 'shard', ends: true }],
]);

/** With more messages waiting behind it, a change of subscriptions is confirmed without the leader's answer. */
const HELD_BYTES_MAX = 256 * 1024;

/** Sends a message to the client. @param subscribers how many get the same one */
type Push = (reply: Reply, subscribers?: number) => void;

export class SessionChannels {
  readonly #client: ClientState;
  readonly #service: CommandService;
  readonly #registry: ClientRegistry;
  readonly #push: Push;
  readonly #calls: OrderedCalls;
  readonly #subscriptions: SessionSubscriptions;
  readonly #subscriber: Subscriber & { sinceMs: number };
  #isClosed = false;
  /** While a change of subscriptions waits for the leader: the messages that must follow its replies. */
  #unconfirmed: { readonly messages: Reply[]; bytes: number; readonly confirm: () => void } | null = null;

  constructor(client: ClientState, { service, registry }: SessionEnvironment, calls: OrderedCalls, push: Push) {
    this.#client = client;
    this.#service = service;
    this.#registry = registry;
    this.#push = push;
    this.#calls = calls;
    this.#subscriber = {
      push: (items, subscribers) => this.#deliver({ type: 'push', items }, subscribers),
      disconnect: () => client.kill(null),
      sinceMs: 0,
      isClusterClient: service.cluster !== null,
    };
    this.#subscriptions = new SessionSubscriptions(client, service.subscriptions, this.#subscriber);
  }

  get isSubscribed(): boolean {
    return this.#subscriptions.count > 0;
  }

  monitor(): void {
    this.#calls.inOrder('alone', 0, 0, () => {
      this.#calls.answer(OK);
      this.#registry.monitors.set(this.#client, (text) => this.#push({ type: 'simple', text }));
    });
  }

  endAll(): void {
    this.#subscriptions.endAll();
    this.#registry.monitors.delete(this.#client);
  }

  close(): void {
    this.#isClosed = true;
    this.endAll();
  }

  /** As in Redis, there is one reply for each channel, and every script that starts after it counts the subscriber. */
  changeSubscriptions(words: readonly Buffer[]): void {
    const change = this.#changeOf(words);
    this.#calls.inOrder('alone', 0, 0, () => {
      const replies = change();
      const messages: Reply[] = [];
      let resume = (): void => undefined;
      const answer = (): void => {
        this.#unconfirmed = null;
        for (const reply of replies) this.#calls.answer(reply);
        for (const message of messages) this.#push(message);
        resume();
      };
      const confirm = (): void => {
        if (this.#unconfirmed?.confirm === confirm && !this.#isClosed) answer();
      };
      if (this.#service.subscriptions.observer?.whenCounted(confirm)) {
        this.#unconfirmed = { messages, bytes: 0, confirm };
        resume = this.#calls.pause();
      } else answer();
    });
  }

  #deliver(message: Reply, subscribers: number): void {
    const waiting = this.#unconfirmed;
    if (!waiting) this.#push(message, subscribers);
    else {
      waiting.messages.push(message);
      waiting.bytes += replyBytes(message);
      if (waiting.bytes > HELD_BYTES_MAX) waiting.confirm();
    }
  }

  /** SCRIPT KILL and FUNCTION KILL outside of transactions. They don't wait for earlier commands, which may wait for the script. */
  killScripts(): void {
    const replied = new Promise<ChannelResult | null>((answer) => {
      if (!this.#service.callChannels({ type: 'kill-scripts' }, answer)) answer(null);
    });
    this.#calls.inOrder('message', 0, 0, () => {
      const done = this.#calls.begin('message', 0, 0, outcomeReply);
      void replied.then((result) => done({ type: 'replied', reply: !result ? NOT_OPEN : result.counts[0] ? OK : NOT_BUSY }));
    });
  }

  /** The change for a transaction. There, each command has one reply, so those for several channels are in an array. */
  queuedChange(words: readonly Buffer[]): () => Reply {
    const change = this.#changeOf(words.map((word) => Buffer.from(word)));
    return () => {
      const replies = change();
      return replies.length === 1 ? present(replies[0], 'just counted') : arrayReply(replies);
    };
  }

  #changeOf([, ...names]: readonly Buffer[]): () => readonly Reply[] {
    const { kind, ends } = present(subscriptionCommands.get(this.#client.lastCommand), 'the session found this command');
    return () => {
      // A transaction can finish after its connection has closed, and nobody would end its subscriptions.
      if (this.#isClosed) return [];
      if (ends) return this.#subscriptions.unsubscribe(kind, names);
      const halt = this.#service.halt();
      if (halt) return [outcomeReply({ type: 'refused', code: 'LOADING', message: describeHalt(halt) })];
      if (!this.isSubscribed) this.#subscriber.sinceMs = this.#registry.nowMs();
      return this.#subscriptions.subscribe(kind, names);
    };
  }

  /** PUBLISH and SPUBLISH outside of transactions. */
  publish(words: readonly Buffer[]): void {
    const [, channel, message] = words.map((word) => Buffer.from(word));
    assert(channel !== undefined && message !== undefined, 'the number of arguments was checked before');
    const isSharded = this.#client.lastCommand === 'spublish';
    this.#call({ type: 'publish', isSharded, channel, message }, ({ counts, isUnconfirmed }) =>
      isUnconfirmed ? UNCONFIRMED : integerReply(counts[0] ?? 0),
    );
  }

  /** PUBSUB. */
  inspect(words: readonly Buffer[]): void {
    const parsed = parsePubsub(words);
    if ('type' in parsed) this.#calls.answer(parsed);
    else this.#call(...parsed);
  }

  #call(call: ChannelCall, reply: (result: ChannelResult) => Reply): void {
    const key = listingKeyOf(call);
    // Every member sends all its names, which the window can't tell from a reply such as that of NUMPAT.
    const phase = key === null ? 'message' : 'alone';
    const bytes = callBytes(call);
    this.#calls.inOrder(phase, bytes, 0, () => {
      const done = this.#calls.begin(phase, bytes, 0, outcomeReply);
      const send = (answer: (result: ChannelResult | null) => void): void => {
        if (!this.#service.callChannels(call, answer)) answer(null);
      };
      const answer = (result: ChannelResult | null): void => done({ type: 'replied', reply: result ? reply(result) : NOT_OPEN });
      if (key === null) send(answer);
      else this.#registry.channelListings.call(key, send, answer, () => this.#isClosed);
    });
  }
}

/** Equal for calls that list the same names; null for other calls. */
function listingKeyOf(call: ChannelCall): string | null {
  if (call.type === 'patterns') return call.type;
  return call.type === 'channels' ? `${call.type} ${call.isSharded} ${call.pattern?.toString('latin1') ?? '*'}` : null;
}

/** The only commands that a RESP2 client with subscriptions may send. */
const ALLOWED = new Set([...subscriptionCommands.keys(), 'ping', 'quit', 'reset']);

/** The error for a command that a RESP2 client with subscriptions sends; null if the command is allowed. */
export function refusalWhileSubscribed(name: string): Reply | null {
  if (ALLOWED.has(name)) return null;
  const allowed = '(P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET';
  return errorReply(`ERR Can't execute '${name}': only ${allowed} are allowed in this context`);
}

/** What PUBSUB asks all members, and how to reply; or the reply if nothing has to be asked. */
function parsePubsub(words: readonly Buffer[]): Reply | readonly [ChannelCall, (result: ChannelResult) => Reply] {
  const [, subcommand = Buffer.alloc(0), ...rest] = words;
  const name = subcommand.toString('latin1', 0, 32).toLowerCase();
  const isSharded = name.startsWith('shard');
  switch (name) {
    case 'channels':
    case 'shardchannels': {
      const pattern = rest[0] ?? null;
      if (rest.length > 1) return wrongArity(`pubsub|${name}`);
      if (pattern && pattern.length > PATTERN_BYTES_MAX) return errorReply(`ERR pattern exceeds ${PATTERN_BYTES_MAX} bytes`);
      return [{ type: 'channels', isSharded, pattern }, ({ names }) => arrayReply(names.map(bulkReply))];
    }
    case 'numsub':
    case 'shardnumsub':
      return [
        { type: 'count', isSharded, channels: rest },
        ({ counts }) => arrayReply(rest.flatMap((channel, at) => [bulkReply(channel), integerReply(counts[at] ?? 0)])),
      ];
    case 'numpat':
      if (rest.length > 0) return wrongArity('pubsub|numpat');
      return [{ type: 'patterns' }, ({ names }) => integerReply(names.length)];
    case 'help':
      return helpReply('PUBSUB', PUBSUB_SUBCOMMANDS);
    default:
      return unknownSubcommand('pubsub', subcommand);
  }
}

/** SUBSCRIBE, PSUBSCRIBE, SSUBSCRIBE and their opposites, for one connection. */
class SessionSubscriptions {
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
    if (!this.#subscriptions.hasRoomFor(kind, added)) return [NO_ROOM];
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
