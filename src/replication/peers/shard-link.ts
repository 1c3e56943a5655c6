/**
 * A connection between members of different shards, on the peer port. Unlike those within a shard, it carries messages in both directions.
 * The handshake proves that both ends know the secret, which all shards of a cluster share (rule S19):
 *
 *   dialer   → hello   SHARD_HELLO, its name, the name that it expects, a nonce
 *   acceptor → answer  a nonce, its proof
 *   dialer   → proof
 */
import { createHmac } from 'node:crypto';
import { ByteReader, ByteWriter, MalformedBytesError, partsLength } from '../../base/bytes.ts';
import type { BytePart } from '../../base/bytes.ts';
import { equalsInConstantTime } from '../../system/constant-time.ts';
import { LONG_FRAME_BYTES_MAX } from './frame.ts';
import { generateNonce, HANDSHAKE_BYTES_MAX } from './handshake.ts';
import { FrameSplitter, lengthPrefixed } from './length-prefix.ts';
import type { LinkEvents, PeerLink } from './link.ts';
import type { MemberNetworkOptions } from './network.ts';

/** The first byte of the hello. Members of the same shard send the version of their handshake there. */
export const SHARD_HELLO = 0x81;

export interface ShardLink {
  /** Messages arrive in order. Those that are sent before the first one has arrived from the acceptor are lost. */
  send(message: Uint8Array): void;
  /** Sends one message, and copies only its first part. */
  sendParts(parts: readonly BytePart[]): void;
  destroy(): void;
  /** Sent bytes that are still buffered in this process. */
  readonly waitingBytes: number;
}

/** Never called from within a method of the link. */
export interface ShardLinkEvents {
  /** The bytes are overwritten after this call: see `keepReceived`. It may throw MalformedBytesError, which closes the connection. */
  onMessage(message: Buffer): void;
  /** More of a long message has arrived. Other messages may wait behind it for seconds. */
  onProgress?(): void;
  onClosed(): void;
}

type Options = Pick<MemberNetworkOptions, 'secret' | 'random'>;

/** Returns the proof of one side. */
function prover(secret: string, hello: Uint8Array, nonce: Uint8Array): (side: 'dialer' | 'acceptor') => Buffer {
  return (side) =>
    createHmac('sha256', secret)
      .update(new ByteWriter().text(`quorate shard ${side}`).bytes(hello).bytes(nonce).view())
      .digest();
}

class Connection implements ShardLink, LinkEvents {
  link: PeerLink | null = null;
  events: ShardLinkEvents | null = null;
  /** Handles the next unit of the handshake; null once that is complete. */
  handshake: ((unit: Buffer) => void) | null = null;
  onConnected = (): void => undefined;
  #splitter = new FrameSplitter(HANDSHAKE_BYTES_MAX);

  get waitingBytes(): number {
    return this.link?.waitingBytes ?? 0;
  }

  send(message: Uint8Array): void {
    if (this.handshake === null) this.link?.write(lengthPrefixed(message));
  }

  sendParts([first, ...rest]: readonly BytePart[]): void {
    if (this.handshake !== null || !first) return;
    this.link?.write(lengthPrefixed(first.bytes, partsLength(rest)));
    for (const { bytes, isShared } of rest) this.link?.write(bytes, isShared);
  }

  destroy(): void {
    this.link?.destroy();
  }

  onData(chunk: Buffer): void {
    if (this.link?.isDestroyed !== false) return;
    try {
      this.#splitter.push(chunk);
      for (let unit = this.#next(); unit; unit = this.#next()) {
        if (this.handshake) this.#completeHandshake(this.handshake, unit);
        else this.events?.onMessage(unit);
      }
      if (this.#splitter.isInLongUnit) this.events?.onProgress?.();
    } catch (error) {
      if (!(error instanceof MalformedBytesError)) throw error;
      this.destroy();
    }
  }

  onClosed(): void {
    this.events?.onClosed();
  }

  #next(): Buffer | null {
    return this.link?.isDestroyed === false ? this.#splitter.next() : null;
  }

  #completeHandshake(handshake: (unit: Buffer) => void, unit: Buffer): void {
    const [own, rest] = [Buffer.from(unit), this.#splitter.rest()];
    this.handshake = null;
    handshake(own);
    this.#splitter = new FrameSplitter(LONG_FRAME_BYTES_MAX);
    this.#splitter.push(rest);
  }
}

/** Null if the name has no address, or the secret can't be read. The caller closes the link if no message arrives in time. */
export function dialShard(
  { secret: readSecret, random, transport }: MemberNetworkOptions,
  names: { readonly own: string; readonly other: string },
  events: ShardLinkEvents,
): ShardLink | null {
  const secret = readSecret();
  if (secret === null) return null;
  const hello = new ByteWriter().uint8(SHARD_HELLO).text(names.own).text(names.other).bytes(generateNonce(random)).toBuffer();
  const connection = new Connection();
  connection.events = events;
  connection.onConnected = () => connection.link?.write(lengthPrefixed(hello));
  connection.handshake = (unit) => {
    const reader = new ByteReader(unit);
    const proofOf = prover(secret, hello, reader.bytes());
    if (!equalsInConstantTime(reader.bytes(), proofOf('acceptor')))
      throw new MalformedBytesError('the peer does not know the shared secret');
    connection.send(proofOf('dialer'));
  };
  connection.link = transport.dial(names.other, connection);
  return connection.link && connection;
}

/**
 * Continues a connection whose first unit was a shard's hello.
 *
 * @param accepted called once the dialer has proved that it knows the secret
 * @throws MalformedBytesError if the dialer is rejected at once
 */
export function acceptShard(
  link: PeerLink,
  hello: Buffer,
  { secret: readSecret, random }: Options,
  ownName: string,
  accepted: (link: ShardLink) => ShardLinkEvents,
): LinkEvents {
  const reader = new ByteReader(hello, 1);
  const [name, expected, secret] = [reader.text(), reader.text(), readSecret()];
  if (link.mayBe?.(name) === false) throw new MalformedBytesError('the certificate is not valid for the name of the member');
  if (expected !== ownName) throw new MalformedBytesError('a member of another shard expected someone else at this address');
  if (secret === null) throw new MalformedBytesError('this member cannot read its peer secret');
  const nonce = generateNonce(random);
  const proofOf = prover(secret, Buffer.from(hello), nonce);
  const connection = new Connection();
  connection.link = link;
  connection.handshake = (unit) => {
    if (!equalsInConstantTime(unit, proofOf('dialer'))) throw new MalformedBytesError('the peer does not know the shared secret');
    connection.events = accepted(connection);
  };
  link.write(lengthPrefixed(new ByteWriter().bytes(nonce).bytes(proofOf('acceptor')).view()));
  return connection;
}
