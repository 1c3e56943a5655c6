/** Links over TCP, with or without TLS. */
import { connect, createServer } from 'node:net';
import type { Server, Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { freeMemory, OWN_MEMORY_BYTES_MIN } from '../../shared/free-memory.ts';
import { readBorrowed } from '../../system/socket-input.ts';
import type { MemberTls } from '../../tls/member-tls.ts';
import { lookupMember } from './host-lookup.ts';
import type { LinkEvents, PeerLink, PeerTransport } from './link.ts';

const KEEP_ALIVE_DELAY_MS = 5000;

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

class TcpLink implements PeerLink {
  readonly #socket: Socket;
  readonly #tls: MemberTls | undefined;
  #corked = false;

  constructor(socket: Socket, tls: MemberTls | undefined) {
    this.#socket = socket;
    this.#tls = tls;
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
    return this.#socket.writableLength;
  }

  get sentBytes(): number {
    return this.#socket.bytesWritten - this.#socket.writableLength;
  }

  get remoteAddress(): string {
    return this.#socket.remoteAddress ?? 'unknown';
  }

  /** Everything sent in one turn of the event loop leaves in one system call. */
  write(bytes: Uint8Array): void {
    const socket = this.#socket;
    if (!this.#corked) {
      this.#corked = true;
      socket.cork();
      process.nextTick(() => this.flush());
    }
    // Long buffers would otherwise cause frequent garbage collections of the whole heap.
    if (bytes.length >= OWN_MEMORY_BYTES_MIN) socket.write(bytes, () => freeMemory(bytes));
    else socket.write(bytes);
  }

  flush(): void {
    this.#corked = false;
    this.#socket.uncork();
  }

  end(bytes: Uint8Array): void {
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
