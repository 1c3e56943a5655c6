/**
 * Lets a server accept TLS and plain text on one port. The first bytes of a connection show which of the two it uses. The server
 * gets a TLS connection only after its handshake, so this limits what unfinished handshakes can cost (rule S19).
 */
import type { Server, Socket } from 'node:net';
import { createServer } from 'node:tls';
import type { SecureContextOptions, Server as TlsServer, TLSSocket } from 'node:tls';
import type { Clock } from '../../base/clock.ts';
import { HANDSHAKE_MS_MAX } from './connect.ts';
import { contextOptionsOf } from './files.ts';
import type { TlsSettings } from './files.ts';

export interface GateOptions {
  readonly clock: Clock;
  /** Connections that have not reached the server yet. Above this limit, the oldest one stops waiting. */
  readonly waitingMax: number;
  /** Whether the other side must present a certificate of a trusted authority. */
  readonly isMutual: boolean;
  /** Whether clients may present a certificate of the authorities in `trustClients`. The server checks the result. */
  readonly asksForCertificate?: boolean;
  /** Sent before a connection in plain text is rejected. */
  readonly refusal: string;
  /** Offered in the handshake, such as `h2`. */
  readonly alpnProtocols?: readonly string[];
}

export interface GatePolicy {
  readonly acceptsTls: boolean;
  readonly acceptsPlainText: boolean;
}

/** A TLS record has a type, a version and a length; a handshake message has a type and a length (RFC 8446, 5.1 and 4). */
const HANDSHAKE_RECORD = Buffer.from([0x16, 0x03]);
const RECORD_HEADER_BYTES = 5;
const MESSAGE_HEADER_BYTES = 4;
const RECORD_BYTES_MAX = 16_384;

interface Waiting {
  readonly socket: Socket;
  /** Called when the connection has waited too long. */
  readonly giveUp: () => void;
  readonly cancelTimeout: () => void;
}

export class TlsGate {
  readonly #options: GateOptions;
  readonly #tls: TlsServer;
  /** By their addresses, which a TLS socket shares with the socket below it. Oldest first. */
  readonly #waiting = new Map<string, Waiting>();
  /** Connections whose first message is complete. */
  readonly #greeted = new Set<Socket>();
  readonly #plainText = new Set<Socket>();
  /** Connections with a certificate of the client authorities. */
  readonly #certified = new Set<Socket>();
  #clientAuthorities: readonly string[] = [];
  #policy: GatePolicy = { acceptsTls: false, acceptsPlainText: false };
  #pass: (socket: Socket) => void = (socket) => socket.destroy();
  #isScheduled = false;

  constructor(options: GateOptions) {
    this.#options = options;
    const { isMutual, asksForCertificate = false } = options;
    const alpn = options.alpnProtocols ? { ALPNProtocols: [...options.alpnProtocols] } : {};
    this.#tls = createServer(
      { requestCert: isMutual || asksForCertificate, rejectUnauthorized: !asksForCertificate, ...alpn },
      (socket) => this.#passTls(socket),
    );
  }

  /** Number of open connections without TLS. */
  get plainTextCount(): number {
    return this.#plainText.size;
  }

  /** Applies to new connections. Open ones are closed only if they use plain text and that is no longer accepted. */
  configure(settings: TlsSettings, policy: GatePolicy): void {
    // An empty list rejects all certificates. Without a list, Node.js would trust the public authorities.
    const trusted = this.#options.asksForCertificate ? { ca: [...this.#clientAuthorities] } : {};
    this.#tls.setSecureContext({ ...contextOptionsOf(settings), ...trusted });
    this.#policy = policy;
    if (!policy.acceptsPlainText) for (const socket of this.#plainText) socket.destroy();
  }

  /** Clients that ask for this name get another certificate. */
  addCertificate(name: string, options: SecureContextOptions): void {
    this.#tls.addContext(name, options);
  }

  /** Returns true if the authorities changed; call `configure` then. Removing one disconnects all clients with a certificate. */
  trustClients(authorities: readonly string[]): boolean {
    const before = this.#clientAuthorities;
    this.#clientAuthorities = authorities;
    if (before.some((each) => !authorities.includes(each))) {
      // Handshakes in progress still use the old authorities.
      this.closeWaiting();
      for (const socket of this.#certified) socket.destroy();
    }
    return before.join('') !== authorities.join('');
  }

  /** Puts the gate in front of the `connection` listeners that `server` has now. */
  guard(server: Server): void {
    const listeners = server.listeners('connection');
    this.#pass = (socket) => listeners.forEach((listener) => listener.call(server, socket));
    server.removeAllListeners('connection');
    server.on('connection', (socket) => this.#accept(socket));
  }

  /** Closes the connections that have not reached the server. Call it when the server stops listening. */
  closeWaiting(): void {
    for (const { socket } of this.#waiting.values()) socket.destroy();
  }

  #accept(socket: Socket): void {
    socket.on('error', () => socket.destroy());
    const key = addressesOf(socket);
    if (socket.remotePort === undefined) return void socket.destroy();
    let received = Buffer.alloc(0);
    let hasSent = false;
    const close = (): void => void socket.destroy();
    const stopReading = (): void => {
      socket.off('data', onData).off('end', close).pause().unshift(received);
      // The remaining listeners would keep it for as long as the connection lasts.
      received = Buffer.alloc(0);
    };
    const onData = (bytes: Buffer): void => {
      hasSent = true;
      received = Buffer.concat([received, bytes]);
      const greeting = greetingOf(received);
      if (greeting === 'incomplete') return;
      stopReading();
      if (greeting === 'plain-text') this.#passPlainText(key, socket);
      else if (greeting === 'tls' && this.#policy.acceptsTls) this.#queueHandshake(socket);
      else close();
    };
    const giveUp = (): void => {
      this.#stopWaiting(key, socket);
      if (hasSent || !this.#policy.acceptsPlainText) return void socket.destroy();
      // TLS clients send first, but a connection pool may keep a plain connection idle.
      stopReading();
      this.#passPlainText(key, socket);
    };
    socket.on('data', onData).on('end', close);
    socket.once('close', () => {
      this.#stopWaiting(key, socket);
      this.#greeted.delete(socket);
      this.#plainText.delete(socket);
    });
    const [oldest] = this.#waiting.values();
    if (this.#waiting.size >= this.#options.waitingMax) oldest?.giveUp();
    this.#waiting.get(key)?.giveUp();
    this.#waiting.set(key, { socket, giveUp, cancelTimeout: this.#options.clock.schedule(HANDSHAKE_MS_MAX, giveUp) });
  }

  #stopWaiting(key: string, socket: Socket): void {
    const waiting = this.#waiting.get(key);
    if (waiting?.socket !== socket) return;
    waiting.cancelTimeout();
    this.#waiting.delete(key);
  }

  #passPlainText(key: string, socket: Socket): void {
    if (socket.destroyed) return;
    socket.resume();
    // It counts as waiting until the other side has read the refusal and closes the connection.
    if (!this.#policy.acceptsPlainText) return void socket.end(this.#options.refusal);
    this.#stopWaiting(key, socket);
    this.#plainText.add(socket);
    this.#pass(socket);
  }

  #passTls(socket: TLSSocket): void {
    socket.on('error', () => socket.destroy());
    const key = addressesOf(socket);
    const waiting = this.#waiting.get(key);
    if (waiting === undefined) return void socket.destroy();
    this.#stopWaiting(key, waiting.socket);
    socket.disableRenegotiation();
    if (this.#options.asksForCertificate && socket.authorized)
      this.#certified.add(socket.once('close', () => this.#certified.delete(socket)));
    this.#pass(socket);
  }

  #queueHandshake(socket: Socket): void {
    this.#greeted.add(socket);
    if (!this.#isScheduled) setImmediate(() => this.#startHandshake());
    this.#isScheduled = true;
  }

  /** A handshake takes about a millisecond. With one for each turn of the event loop, a flood can't delay the heartbeats. */
  #startHandshake(): void {
    const [socket] = this.#greeted;
    this.#isScheduled = socket !== undefined;
    if (socket === undefined) return;
    setImmediate(() => this.#startHandshake());
    this.#greeted.delete(socket);
    if (!socket.destroyed) this.#tls.emit('connection', socket);
  }
}

function addressesOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return [localAddress, remoteAddress, remotePort].join(' ');
}

/** `tls`: a complete ClientHello. It must fit into one record, or clients could choose when the expensive work happens. */
function greetingOf(bytes: Buffer): 'incomplete' | 'plain-text' | 'tls' | 'malformed' {
  if (!startsLikeTls(bytes)) return 'plain-text';
  if (bytes.length < RECORD_HEADER_BYTES + MESSAGE_HEADER_BYTES) return 'incomplete';
  const recordBytes = bytes.readUInt16BE(RECORD_HEADER_BYTES - 2);
  const messageBytes = MESSAGE_HEADER_BYTES + bytes.readUIntBE(RECORD_HEADER_BYTES + 1, 3);
  if (recordBytes > RECORD_BYTES_MAX || messageBytes > recordBytes) return 'malformed';
  return bytes.length < RECORD_HEADER_BYTES + recordBytes ? 'incomplete' : 'tls';
}

/** Whether the first bytes of a connection can be those of a TLS handshake. */
export function startsLikeTls(bytes: Buffer): boolean {
  return bytes.subarray(0, HANDSHAKE_RECORD.length).equals(HANDSHAKE_RECORD.subarray(0, bytes.length));
}
