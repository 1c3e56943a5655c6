/** The state of each connected client and the counters of all, for CLIENT LIST and INFO. */
import type { DeclaredUser } from '../../../api/users/users-file.ts';
import type { Command } from '../../../storage/keyspace/commands/command.ts';
import { Permissions } from '../../../member/users/permissions.ts';
import type { Clock } from '../../../base/clock.ts';
import type { RespVersion } from '../resp/encoder.ts';
import type { ChannelResult } from '../../../member/channels/channel-call.ts';
import type { SubscriptionKind, Subscriptions } from '../../../member/channels/subscriptions.ts';
import { AclLog } from '../server-commands/acl-log.ts';
import type { User } from '../../../member/users/user.ts';
import { CommandStatistics } from './command-statistics.ts';
import { Microseconds } from './microseconds.ts';
import { RecentRate } from './recent-rate.ts';
import { SharedCalls } from './shared-calls.ts';
import { LARGE_BYTES_DEFAULT, SlowLog } from '../server-commands/slow-log.ts';
import type { ReplyRoom } from '../../../base/memory/reply-room.ts';
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { Redirects } from '../tracking/redirects.ts';
import type { Tracker } from '../tracking/tracker.ts';
import { TrackingTable } from '../tracking/tracking-table.ts';
import { ClientPause } from './client-pause.ts';
import { BlockPool } from '../../../base/block-pool.ts';
import { MemoryBudget } from '../../../base/memory/budget.ts';

/** Each caller of PUBSUB needs a reply of its own, which takes milliseconds if there are many names. */
const CHANNEL_LISTING_CALLERS_MAX = 8;

/** For the replies that wait for their round. Further ones get memory of their own, which is slower. */
const REPLY_BLOCKS_MAX = 256;

export interface ClientState {
  /** Unique and increasing since the start of the process. */
  readonly id: number;
  /** `host:port` of the client. */
  readonly address: string;
  /** `host:port` of this member. */
  readonly localAddress: string;
  readonly openedAtMs: number;
  lastCommandAtMs: number;
  /** In lower case, with the subcommand: `client|list`. */
  lastCommand: string;
  authenticated: boolean;
  /** Null for the default user, whose commands are not checked. */
  user: User | null;
  /** Applies the current rules of its user, which may close the connection. */
  usersChanged: () => void;
  protocol: RespVersion;
  /** The number of the selected database. */
  database: number;
  name: string;
  libraryName: string;
  libraryVersion: string;
  /** The names of the channels and patterns, in Latin-1. */
  readonly subscriptions: Readonly<Record<SubscriptionKind, Set<string>>>;
  /** Set by CLIENT NO-EVICT and NO-TOUCH, and only shown by CLIENT LIST. */
  noEvict: boolean;
  noTouch: boolean;
  /** Null unless CLIENT TRACKING is on. */
  tracker: Tracker | null;
  /** Sends a message that belongs to no command. */
  push: (message: Reply) => void;
  /** Whether a write has begun and has no outcome yet, unless it is blocked. */
  isWriting: () => boolean;
  /** Set by CLIENT REPLY; `skip` suppresses one reply. */
  replies: 'on' | 'off' | 'skip';
  /** Commands queued since MULTI; -1 outside a transaction. */
  queuedCommands: number;
  queuedBytes: number;
  watchedKeys: number;
  /** The client is waiting for the reply to WAIT or to a command such as BLPOP. */
  isBlocked: boolean;
  /** Null if the client is not blocked, or waits for WAIT. */
  blockedCommand: Command | null;
  /** CLIENT UNBLOCK; null if no command can be unblocked. */
  unblock: ((reply: 'timeout' | 'error') => void) | null;
  /** Received bytes that are not yet part of a command, and reply bytes that the client has not read yet. */
  heldBytes: () => number;
  unreadBytes: () => number;
  /** Passes its output to the socket now. */
  flush: () => void;
  /** Closes the connection immediately because of its unread bytes. */
  disconnectSlowReader: () => void;
  /** Closes the connection: immediately, or after the reply if the client killed itself. Null: a client of another member. */
  kill: (killer: ClientState | null) => void;
}

/** RESET. */
export function resetClient(client: ClientState, authenticated: boolean): void {
  client.name = '';
  client.protocol = 2;
  client.database = 0;
  client.replies = 'on';
  client.noEvict = false;
  client.noTouch = false;
  client.authenticated = authenticated;
  client.user = null;
  client.tracker?.stop();
}

export class ClientRegistry {
  /** Differs from those of all other members, even if two have drawn the same offset for IDs. */
  readonly identity: string;
  readonly clock: Clock;
  readonly #startedAtMs: number;
  readonly #clients = new Map<number, ClientState>();
  readonly #microseconds = new Microseconds();
  readonly commands = new CommandStatistics();
  readonly slowLog = new SlowLog();
  readonly largeRequests = new SlowLog(LARGE_BYTES_DEFAULT);
  readonly largeReplies = new SlowLog(LARGE_BYTES_DEFAULT);
  readonly pause: ClientPause;
  readonly redirects: Redirects;
  /** Null until a client has used CLIENT TRACKING. */
  tracking: TrackingTable | null = null;
  /** A listing is expensive for the other members, so callers that wait at the same time share one. */
  readonly listings = new SharedCalls<ChannelResult>();
  /** The same for PUBSUB. The result is null if the member hasn't opened its data. */
  readonly channelListings = new SharedCalls<ChannelResult | null>(CHANNEL_LISTING_CALLERS_MAX);
  readonly aclLog = new AclLog();
  /** The clients that run MONITOR, and how to send them a line. */
  readonly monitors = new Map<ClientState, (line: string) => void>();
  readonly rates: { readonly commands: RecentRate; readonly received: RecentRate; readonly sent: RecentRate };
  readonly memory: MemoryBudget;
  readonly unread: ReplyRoom;
  readonly blocks = new BlockPool(REPLY_BLOCKS_MAX);
  #users: ReadonlyMap<string, User> = new Map();
  #lastId: number;
  connectionsOpened = 0;
  commandsBegun = 0;
  /** Size of the commands that wait for EXEC, over all connections. */
  queuedBytes = 0;
  connectionsRefused = 0;
  protocolErrors = 0;
  slowReadersDisconnected = 0;
  bytesReceived = 0;
  bytesSent = 0;

  /** @param idOffset distinguishes the IDs from those of other members */
  constructor(clock: Clock, unreadBytesMax = Infinity, idOffset = 0, memory = MemoryBudget.unlimited(clock)) {
    this.memory = memory;
    this.identity = `${idOffset}/${clock.wallMs()}`;
    this.#lastId = idOffset;
    this.clock = clock;
    this.pause = new ClientPause(clock);
    this.redirects = new Redirects(this, clock);
    this.unread = memory.replies;
    this.unread.configuredBytes = unreadBytesMax;
    this.#startedAtMs = clock.monotonicMs();
    const rate = (): RecentRate => new RecentRate(this.#startedAtMs);
    this.rates = { commands: rate(), received: rate(), sent: rate() };
  }

  get count(): number {
    return this.#clients.size;
  }

  /** The users of the users file, by name. */
  get users(): ReadonlyMap<string, User> {
    return this.#users;
  }

  /** The hash of a password is the secret key for the S3 API, so ACL must not show it then. */
  hidesPasswordHashes = false;

  /** Replaces all users, also for open connections. */
  setUsers(users: readonly DeclaredUser[]): void {
    this.#users = new Map(users.map((user) => [user.name, { ...user, permissions: new Permissions(user.rules) }]));
    for (const client of this.all()) client.usersChanged();
  }

  get uptimeMs(): number {
    return this.nowMs() - this.#startedAtMs;
  }

  nowMs(): number {
    return this.clock.monotonicMs();
  }

  /** The time of this machine, for what it reports about itself. */
  wallMs(): number {
    return this.clock.wallMs();
  }

  /** Log time in microseconds; every call returns a later time. */
  microseconds(timeMs: number): number {
    return this.#microseconds.next(timeMs, this.nowMs());
  }

  open(address: string, localAddress: string, authenticated: boolean): ClientState {
    this.#lastId += 1;
    this.connectionsOpened += 1;
    const nowMs = this.nowMs();
    const client: ClientState = {
      id: this.#lastId,
      address,
      localAddress,
      openedAtMs: nowMs,
      lastCommandAtMs: nowMs,
      lastCommand: 'NULL',
      authenticated,
      user: null,
      usersChanged: () => undefined,
      protocol: 2,
      database: 0,
      name: '',
      libraryName: '',
      libraryVersion: '',
      subscriptions: { channel: new Set(), pattern: new Set(), shard: new Set() },
      noEvict: false,
      noTouch: false,
      tracker: null,
      push: () => undefined,
      isWriting: () => false,
      replies: 'on',
      queuedCommands: -1,
      queuedBytes: 0,
      watchedKeys: 0,
      isBlocked: false,
      blockedCommand: null,
      unblock: null,
      heldBytes: () => 0,
      unreadBytes: () => 0,
      flush: () => undefined,
      disconnectSlowReader: () => undefined,
      kill: () => undefined,
    };
    this.unread.readers.add(client);
    this.#clients.set(client.id, client);
    return client;
  }

  /** The table may use half as much memory as the subscriptions. */
  trackingWith({ keyChanges, bytesMax }: Subscriptions): TrackingTable {
    return (this.tracking ??= new TrackingTable(keyChanges, bytesMax / 2, this.memory));
  }

  /** CONFIG RESETSTAT. */
  resetStatistics(): void {
    this.commands.reset();
    this.connectionsOpened = 0;
    this.commandsBegun = 0;
    this.connectionsRefused = 0;
    this.protocolErrors = 0;
    this.slowReadersDisconnected = 0;
    this.bytesReceived = 0;
    this.bytesSent = 0;
  }

  close(client: ClientState): void {
    this.unread.readers.delete(client);
    this.#clients.delete(client.id);
    this.monitors.delete(client);
  }

  /** All clients, in the order in which they connected. */
  all(): readonly ClientState[] {
    return [...this.#clients.values()];
  }

  byId(id: number): ClientState | null {
    return this.#clients.get(id) ?? null;
  }
}

/** Rejects characters that could forge a field or a line in the output of CLIENT LIST. */
export function nameRefusal(name: Buffer, subject: string): Reply | null {
  const isPrintable = name.every((byte) => byte >= 0x21 && byte <= 0x7e);
  return isPrintable ? null : errorReply(`ERR ${subject} cannot contain spaces, newlines or special characters.`);
}
