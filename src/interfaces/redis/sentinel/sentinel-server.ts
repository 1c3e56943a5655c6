/** The TCP server for Sentinel clients. They need no password, so each may only use a little memory and time (rule S19). */
import { createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import { connectionBytes } from '../../../system/connections/connection-memory.ts';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { seenFrom } from '../../../base/address-book.ts';
import type { Address } from '../../../base/address-book.ts';
import { errorReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { voterIds } from '../../../replication/consensus/quorum.ts';
import type { InterfaceParts } from '../../../member/interface.ts';
import type { ChannelResult } from '../../../member/channels/channel-call.ts';
import { TICK_MS } from '../../../member/settings/limits.ts';
import type { StorageNode } from '../../../member/storage-node.ts';
import type { TlsGate } from '../../../system/tls/gate.ts';
import { listen } from '../../../system/listen.ts';
import { localHostOf } from '../../../system/socket-addresses.ts';
import { encodeReply } from '../resp/encoder.ts';
import { RespParser } from '../resp/parser.ts';
import { admit } from '../sessions/certificates.ts';
import { eventsBetween } from './events.ts';
import { SentinelSession } from './sentinel-session.ts';
import { instanceIdOf } from './view.ts';
import type { SentinelView, SentinelViews } from './view.ts';

/** The second word of the call that asks the leader to transfer its leadership. */
export const FAILOVER_CALL = 'failover';

/** Names of masters that clients have asked for, besides the configured ones. The oldest is forgotten first. */
const LEARNED_NAMES_MAX = 32;
/** For the incomplete command of a connection, and for its unread replies. */
const CONNECTION_BYTES_MAX = 16 * 1024;
const UNREAD_BYTES_MAX = 256 * 1024;
/** For input and replies of all connections. Beyond it, those with more than their share are closed. */
const HELD_BYTES_MAX = 16 * 1024 * 1024;
const COMMANDS_PER_TURN = 16;
const KEEP_ALIVE_MS = 300_000;
const DEFAULT_MASTER_NAME = 'mymaster';

type Parts = Pick<InterfaceParts, 'node' | 'log' | 'tls' | 'findUser'> & { readonly views: SentinelViews };

/** Answers the call of a member that got SENTINEL FAILOVER. Counts 1 if this member leads, and has begun the transfer. */
export function answerFailover({ serving }: StorageNode): ChannelResult {
  const status = serving?.replica.status;
  const mayTransfer =
    status?.role === 'leader' &&
    status.progress.some(({ id, caughtUp }) => caughtUp && id !== status.id && voterIds(status.configuration).includes(id));
  if (mayTransfer) void serving?.admin.transferLeadership(null);
  return { counts: [Number(mayTransfer)], names: [] };
}

export class SentinelServer {
  readonly #parts: Parts;
  readonly #server: Server;
  readonly #gate: TlsGate | undefined;
  readonly #masterNames: readonly string[];
  readonly #learnedNames = new Set<string>();
  /** The one that has been silent longest comes first. */
  readonly #connections = new Map<Socket, Connection>();
  #lastId = 0;
  #cancelWatch: () => void = () => undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#masterNames = parts.node.config.sentinelMasterNames?.split(',') ?? [DEFAULT_MASTER_NAME];
    const sockets = { noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS, allowHalfOpen: true };
    this.#server = createServer(sockets, (socket) => this.#accept(socket));
    this.#gate = parts.tls?.addGate('clients', { refusal: '-ERR this port requires TLS\r\n' }, parts.node.config.clientCaFile);
    this.#gate?.guard(this.#server);
  }

  async listen(address: Address): Promise<void> {
    await listen(this.#server, address);
    this.#server.on('error', ({ message }) =>
      this.#parts.log.error({ event: 'client-server-failed', error: message }, 'the Sentinel server failed'),
    );
    this.#watch(this.#parts.views.current());
  }

  close(): void {
    this.#cancelWatch();
    this.#server.close();
    this.#gate?.closeWaiting();
    for (const socket of this.#connections.keys()) socket.destroy();
  }

  #watch(before: SentinelView): void {
    const now = this.#parts.views.current();
    for (const { channel, text } of eventsBetween(before, now)) {
      const names = [...this.#masterNames, ...this.#learnedNames];
      for (const connection of this.#connections.values())
        connection.publish(channel, (shown) => names.map((name) => text(name, shown)));
    }
    this.#limitMemory();
    this.#cancelWatch = this.#parts.node.ports.clock.schedule(TICK_MS, () => this.#watch(now));
  }

  #limitMemory(): void {
    let bytes = 0;
    for (const connection of this.#connections.values()) bytes += connection.heldBytes;
    if (bytes <= HELD_BYTES_MAX) return;
    const share = HELD_BYTES_MAX / this.#connections.size;
    for (const [socket, { heldBytes }] of this.#connections) if (heldBytes > share) socket.destroy();
  }

  #accept(socket: Socket): void {
    const { node, views, findUser } = this.#parts;
    const admitted = admit(socket, node.config.clientCertificates);
    if (!admitted.ok) {
      socket
        .on('error', () => socket.destroy())
        .resume()
        .write(admitted.reason);
      socket.destroySoon();
      return;
    }
    const bytes = connectionBytes(socket);
    const isFull = this.#connections.size >= node.config.limits.clientsMax || !node.memory.hasRoomToKeep(bytes);
    const [oldest] = isFull ? this.#connections.keys() : [];
    // Otherwise, idle connections could lock out all clients. Those that lose theirs connect again.
    if (oldest) this.#connections.delete(oldest.destroy());
    const localHost = localHostOf(socket);
    const shown = (address: Address): Address => seenFrom(localHost, address);
    const session = new SentinelSession((this.#lastId += 1), {
      findUser,
      certificateName: admitted.value,
      context: () => ({ view: views.current(), ownId: instanceIdOf(node.config.name), masterNames: this.#masterNames, shown }),
      clients: () => this.#connections.size,
      noteMasterName: (name) => this.#learn(name),
      failOver: () => this.#failOver(),
    });
    const connection = new Connection(socket, session, shown);
    this.#connections.set(socket, connection);
    socket.on('data', () => this.#connections.delete(socket) && this.#connections.set(socket, connection));
    node.memory.add('connections', bytes);
    socket.on('close', () => {
      node.memory.add('connections', -bytes);
      this.#connections.delete(socket);
    });
  }

  /** Clients split messages at spaces, so a name with one could forge an address. */
  #learn(name: string): void {
    if (this.#masterNames.includes(name) || !/^[!-~]+$/.test(name)) return;
    this.#learnedNames.delete(name);
    const [oldest = ''] = this.#learnedNames.add(name);
    if (this.#learnedNames.size > LEARNED_NAMES_MAX) this.#learnedNames.delete(oldest);
  }

  async #failOver(): Promise<Reply> {
    const { serving } = this.#parts.node;
    const words = ['sentinel', FAILOVER_CALL].map((word) => Buffer.from(word));
    const result =
      serving &&
      (await new Promise<ChannelResult>((done) => serving.channels.call({ type: 'clients', origin: '', words }, done)));
    return result?.counts[0] ? OK : errorReply('NOGOODSLAVE No suitable replica to promote');
  }
}

class Connection {
  readonly #socket: Socket;
  readonly #session: SentinelSession;
  readonly #shown: (address: Address) => Address;
  readonly #parser = new RespParser();
  /** Since the last complete command. */
  #receivedBytes = 0;
  #isWaiting = false;
  #hasInputEnded = false;

  constructor(socket: Socket, session: SentinelSession, shown: (address: Address) => Address) {
    this.#socket = socket;
    this.#session = session;
    this.#shown = shown;
    socket.on('error', () => socket.destroy());
    socket.on('data', (bytes: Buffer) => {
      this.#receivedBytes += bytes.length;
      this.#parser.push(bytes);
      this.#advance();
    });
    socket.on('end', () => {
      this.#hasInputEnded = true;
      this.#advance();
    });
  }

  get heldBytes(): number {
    return this.#parser.heldBytes + this.#socket.readableLength + this.#socket.writableLength;
  }

  publish(channel: string, texts: (shown: (address: Address) => string) => readonly string[]): void {
    if (!this.#session.isSubscribed) return;
    const shown = (address: Address): string => `${this.#shown(address).host} ${address.port}`;
    this.#send(this.#session.messagesFor(channel, () => texts(shown)));
  }

  #advance(): void {
    for (let count = 0; !this.#isWaiting && this.#socket.writable; count += 1) {
      const words = count < COMMANDS_PER_TURN ? this.#parser.nextCommand() : undefined;
      if (words === null) {
        this.#awaitInput();
        return;
      }
      if (words) this.#receivedBytes = 0;
      const result = words ? words.length > 0 && this.#session.execute(words) : nextTurn(null);
      if (result instanceof Promise) void this.#await(result);
      else if (result) this.#send(result);
      if (this.#session.hasQuit) this.#socket.destroySoon();
    }
  }

  #awaitInput(): void {
    const refusal =
      this.#receivedBytes > CONNECTION_BYTES_MAX
        ? `a command to a sentinel can have at most ${CONNECTION_BYTES_MAX} bytes`
        : this.#parser.refusal;
    if (refusal !== null) this.#send([errorReply(`ERR ${refusal}`)]);
    if (refusal !== null || this.#hasInputEnded) this.#socket.destroySoon();
  }

  /** Reads nothing meanwhile, so replies keep their order, and other connections get their turn. */
  async #await(result: Promise<Reply | null>): Promise<void> {
    this.#isWaiting = true;
    this.#socket.pause();
    const reply = await result;
    if (reply) this.#send([reply]);
    this.#isWaiting = false;
    this.#socket.resume();
    this.#advance();
  }

  #send(replies: readonly Reply[]): void {
    for (const reply of replies) if (this.#socket.writable) this.#socket.write(encodeReply(reply, this.#session.protocol));
    if (this.#socket.writableLength > UNREAD_BYTES_MAX) this.#socket.destroy();
  }
}
