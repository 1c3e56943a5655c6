/** Links over TCP, with or without TLS. */
import { connect, createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { BytePart } from '../../base/bytes.ts';
import { freeMemory, OWN_MEMORY_BYTES_MIN } from '../../base/free-memory.ts';
import { readBorrowed } from '../../system/socket-input.ts';
import type { MemberTls } from '../../system/tls/member-tls.ts';
import { lookupMember } from './host-lookup.ts';
import type { LinkEvents, PeerLink, PeerTransport } from './link.ts';
import { MemberNetwork } from './network.ts';
import type { MemberNetworkOptions } from './network.ts';
import type { PeerHandler } from './peer-network.ts';
import type { LinkEndpoint } from './sign-of-life.ts';
import { PlainWriter } from '../../system/plain-writer.ts';

interface TcpNetworkOptions extends TcpTransportOptions, Omit<MemberNetworkOptions, 'transport'> {}

const KEEP_ALIVE_DELAY_MS = 5000;
/** More is passed to the socket in pieces. It joins all that waits into one write, reports progress only for whole ones, and TLS copies each twice. */
const PIECE_BYTES_MAX = 2 * 1024 * 1024;

export interface TcpTransportOptions {
  readonly host: string;
  readonly port: number;
  readonly resolve: (name: string) => { readonly host: string; readonly port: number } | null;
  readonly tls?: MemberTls | undefined;
}

export function dialMember(name: string, address: { readonly host: string; readonly port: number }, tls?: MemberTls): Socket {
  const target = { ...address, lookup: lookupMember };
  return tls?.dial(name, target) ?? connect(target);
}

/** The links with writes of this turn. */
let unflushed: TcpLink[] = [];

function flushAll(): void {
  const links = unflushed;
  unflushed = [];
  for (const link of links) link.flush();
}

class TcpLink implements PeerLink {
  readonly #socket: Socket;
  readonly #tls: MemberTls | undefined;
  readonly #plain: PlainWriter;
  /** What was written in this turn of the event loop. */
  #turn: BytePart[] | null = null;
  #turnBytes = 0;
  /** What has not been passed to the socket yet. */
  readonly #queue: BytePart[] = [];
  #queuedBytes = 0;
  /** How much of the first part has been passed. */
  #passedBytes = 0;

  constructor(socket: Socket, tls: MemberTls | undefined) {
    this.#socket = socket;
    this.#tls = tls;
    this.#plain = new PlainWriter(socket);
    const tune = (): void => void socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_DELAY_MS);
    if (socket.connecting) socket.once('connect', tune);
    else tune();
  }

  mayBe(member: string): boolean {
    return this.#tls?.mayBe(this.#socket, member) ?? true;
  }

  get isDestroyed(): boolean {
    return this.#socket.destroyed || this.#socket.writableEnded;
  }

  get waitingBytes(): number {
    return this.#socket.writableLength + this.#queuedBytes + this.#turnBytes;
  }

  get isWriting(): boolean {
    return this.#tls !== undefined && this.#socket.writableLength > 0;
  }

  get sentBytes(): number {
    return this.#plain.writtenBytes + this.#socket.bytesWritten - this.#socket.writableLength;
  }

  get remoteAddress(): string {
    return this.#socket.remoteAddress ?? 'unknown';
  }

  get endpoint(): LinkEndpoint | null {
    const { remoteAddress: host, remotePort: port } = this.#socket;
    return host === undefined || port === undefined ? null : { host, port, usesTls: this.#socket instanceof TLSSocket };
  }

  /** Everything sent in one turn of the event loop leaves in one system call. */
  write(bytes: Uint8Array, isShared = false): void {
    this.#turnBytes += bytes.length;
    if (this.#turn) this.#turn.push({ bytes, isShared });
    else {
      this.#turn = [{ bytes, isShared }];
      if (unflushed.push(this) === 1) process.nextTick(flushAll);
    }
  }

  flush(): void {
    const parts = this.#turn;
    if (!parts) return;
    let written = this.#queue.length > 0 || this.#turnBytes > PIECE_BYTES_MAX ? 0 : this.#writePlainly(parts);
    // Several writes of a corked socket leave together.
    const isCorked = written < this.#turnBytes && parts.length > 1;
    this.#turn = null;
    this.#turnBytes = 0;
    if (isCorked) this.#socket.cork();
    for (const { bytes, isShared } of parts) {
      const { length } = bytes;
      if (written < length) this.#stream(written === 0 ? bytes : bytes.subarray(written), isShared);
      else if (!isShared && length >= OWN_MEMORY_BYTES_MIN) freeMemory(bytes);
      written = Math.max(0, written - length);
    }
    if (isCorked) this.#socket.uncork();
  }

  #writePlainly(parts: readonly BytePart[]): number {
    const only = parts.length === 1 ? parts[0]?.bytes : undefined;
    return only ? this.#plain.write(only, only.length) : this.#plain.writeAll(parts.map(({ bytes }) => bytes));
  }

  #stream(bytes: Uint8Array, isShared: boolean): void {
    if (this.#queue.length > 0 || this.#socket.writableLength + bytes.length > PIECE_BYTES_MAX) {
      this.#queuedBytes += bytes.length;
      if (this.#queue.push({ bytes, isShared }) === 1) this.#passQueued();
    } else this.#pass(bytes, isShared);
  }

  #pass(bytes: Uint8Array, isShared: boolean): void {
    // Long buffers would otherwise cause frequent garbage collections of the whole heap.
    if (!isShared && bytes.length >= OWN_MEMORY_BYTES_MIN) this.#socket.write(bytes, () => freeMemory(bytes));
    else this.#socket.write(bytes);
  }

  /** Passes one piece to the socket, and continues when that is written. Until then, its part stays in the queue. */
  #passQueued(): void {
    let roomBytes = PIECE_BYTES_MAX - this.#socket.writableLength;
    let passed = 0;
    for (const { bytes, isShared } of this.#queue) {
      if (bytes.length > roomBytes) break;
      roomBytes -= bytes.length;
      this.#queuedBytes -= bytes.length;
      passed += 1;
      this.#pass(bytes, isShared);
    }
    this.#queue.splice(0, passed);
    const [part] = this.#queue;
    if (!part) return;
    const piece = part.bytes.subarray(this.#passedBytes, this.#passedBytes + PIECE_BYTES_MAX);
    this.#passedBytes += piece.length;
    this.#queuedBytes -= piece.length;
    this.#socket.write(piece, (error) => {
      if (error || this.#socket.destroyed) return;
      if (this.#passedBytes === part.bytes.length) {
        this.#queue.shift();
        this.#passedBytes = 0;
        if (!part.isShared && part.bytes.length >= OWN_MEMORY_BYTES_MIN) freeMemory(part.bytes);
      }
      this.#socket.cork();
      this.#passQueued();
      this.#socket.uncork();
    });
  }

  end(bytes: Uint8Array): void {
    this.flush();
    this.#socket.end(bytes);
  }

  destroy(): void {
    this.#socket.destroy();
  }

  attach(events: LinkEvents): void {
    const socket = this.#socket;
    socket.on(socket instanceof TLSSocket ? 'secureConnect' : 'connect', () => events.onConnected());
    readBorrowed(socket, (chunk) => events.onData(chunk));
    // 'close' always follows; names that do not resolve yet are normal while pods start.
    let refused = false;
    socket.on('error', (error: NodeJS.ErrnoException) => {
      refused = error.code === 'ECONNREFUSED';
    });
    socket.on('close', () => events.onClosed(refused));
  }
}

export class TcpTransport implements PeerTransport {
  readonly #options: TcpTransportOptions;
  #server: Server | null = null;

  constructor(options: TcpTransportOptions) {
    this.#options = options;
  }

  /** The port in use. It differs from the option if that was 0. */
  get port(): number {
    const address = this.#server?.address() ?? null;
    return typeof address === 'object' && address ? address.port : this.#options.port;
  }

  dial(name: string, events: LinkEvents): PeerLink | null {
    const address = this.#options.resolve(name);
    if (!address) return null;
    const { tls } = this.#options;
    const link = new TcpLink(dialMember(name, address, tls), tls);
    link.attach(events);
    return link;
  }

  async listen(accept: (link: PeerLink) => LinkEvents): Promise<void> {
    const { tls } = this.#options;
    const server = createServer({ noDelay: true }, (socket) => {
      const link = new TcpLink(socket, tls);
      link.attach(accept(link));
    });
    tls?.gates.members.guard(server);
    this.#server = server;
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(this.#options.port, this.#options.host, () => {
        server.off('error', reject);
        resolve();
      });
    });
  }

  async close(): Promise<void> {
    this.#options.tls?.gates.members.closeWaiting();
    await new Promise<void>((resolve) => (this.#server ? this.#server.close(() => resolve()) : resolve()));
  }
}

/** @throws if the port cannot be opened */
export async function openTcpNetwork(
  { host, port, resolve, tls, ...rest }: TcpNetworkOptions,
  events: PeerHandler,
): Promise<{ readonly network: MemberNetwork; readonly port: number }> {
  const transport = new TcpTransport({ host, port, resolve, tls });
  const network = await MemberNetwork.open({ ...rest, transport }, events);
  return { network, port: transport.port };
}
