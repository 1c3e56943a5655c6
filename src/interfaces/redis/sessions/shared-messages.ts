/**
 * A long message is encoded once, and all its subscribers refer to these bytes. Each counts its share of them. The shares of those that have
 * read it are counted for the server, until the last one has (rule S17).
 */
import type { BytePart } from '../../../base/bytes.ts';
import type { Reply } from '../../../base/reply.ts';
import { encodeReply } from '../resp/encoder.ts';
import type { RespVersion } from '../resp/encoder.ts';

/** A shorter message is copied, because it then leaves in one write with its neighbours. */
export const SHARED_MESSAGE_BYTES_MIN = 2048;

/** What a subscriber needs to refer to a message. */
const REFERENCE_BYTES = 64;

/** TLS encrypts a copy for each subscriber. All of them together get this much at a time, but each at least one record. */
const ENCRYPTED_BYTES_MAX = 8 * 1024 * 1024;
const TLS_RECORD_BYTES = 16 * 1024;

export interface OutputPart extends BytePart {
  /** The most that one write over TLS may take. */
  readonly tlsWriteBytesMax?: number;
}

export interface SharedMessage {
  readonly part: OutputPart;
  readonly shareBytes: number;
  readers: number;
  /** The shares of those that have read it. */
  leftBytes: number;
}

/** The subscribers of a message get the same items, one after the other. */
const encodings = new WeakMap<readonly Reply[], Partial<Record<RespVersion, SharedMessage>>>();

export function sharedMessage(items: readonly Reply[], protocol: RespVersion, subscribers: number): SharedMessage {
  const known = encodings.get(items) ?? {};
  encodings.set(items, known);
  if (known[protocol]) return known[protocol];
  const bytes = encodeReply({ type: 'push', items }, protocol);
  const shareBytes = Math.min(bytes.length, REFERENCE_BYTES + Math.ceil(bytes.length / subscribers));
  const tlsWriteBytesMax = Math.max(TLS_RECORD_BYTES, Math.floor(ENCRYPTED_BYTES_MAX / subscribers));
  return (known[protocol] = { part: { bytes, isShared: true, tlsWriteBytesMax }, shareBytes, readers: 0, leftBytes: 0 });
}

/** The shared messages that one client hasn't read. */
export class SharedMessages {
  readonly #server: { leftMessageBytes: number };
  /** Oldest first. */
  readonly #unread: SharedMessage[] = [];
  #bytes = 0;
  #shareBytes = 0;

  constructor(server: { leftMessageBytes: number }) {
    this.#server = server;
  }

  add(message: SharedMessage): void {
    message.readers += 1;
    this.#unread.push(message);
    this.#bytes += message.part.bytes.length;
    this.#shareBytes += message.shareBytes;
  }

  /** How much counts of all that the client hasn't read. Call it with 0 when the connection closes. */
  countOf(unreadBytes: number): number {
    if (this.#bytes === 0) return unreadBytes;
    let read = 0;
    for (const message of this.#unread) {
      if (this.#bytes - message.part.bytes.length < unreadBytes) break;
      this.#leave(message);
      read += 1;
    }
    if (read > 0) this.#unread.splice(0, read);
    return Math.max(0, unreadBytes - this.#bytes) + this.#shareBytes;
  }

  #leave(message: SharedMessage): void {
    this.#bytes -= message.part.bytes.length;
    this.#shareBytes -= message.shareBytes;
    message.readers -= 1;
    const leftBytes = message.readers === 0 ? 0 : Math.min(message.part.bytes.length, message.leftBytes + message.shareBytes);
    this.#server.leftMessageBytes += leftBytes - message.leftBytes;
    message.leftBytes = leftBytes;
  }
}
