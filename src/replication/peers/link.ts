/**
 * An ordered byte stream between two members. Production uses TCP (`tcp-transport.ts`), and the simulator provides its own links.
 * Handshake, frames and reconnections are the same code on both.
 */
import type { LinkEndpoint } from './sign-of-life.ts';

export interface PeerLink {
  /** The link may free the memory of `bytes` once they are sent, unless they are shared. Bytes written after the end are silently lost. */
  write(bytes: Uint8Array, isShared?: boolean): void;
  /** For a link that collects the writes of a turn: sends them now. */
  flush?(): void;
  /** Writes these bytes, then closes the connection. */
  end(bytes: Uint8Array): void;
  /** Closes the connection immediately; `onClosed` follows after this call has returned. */
  destroy(): void;
  readonly isDestroyed: boolean;
  /** Written bytes that are still buffered in this process. */
  readonly waitingBytes: number;
  /** An earlier write isn't complete, so `flush` wouldn't send the next one at once. */
  readonly isWriting?: boolean;
  /** Bytes that have left this process. */
  readonly sentBytes: number;
  /** Address of the other end, for logs. */
  readonly remoteAddress: string;
  /** Where a link that this member has opened leads to; null while it isn't connected. */
  readonly endpoint?: LinkEndpoint | null;
  /** False if the other end has presented a certificate that is not valid for this member. */
  mayBe?(member: string): boolean;
}

/** None of these callbacks runs during a call to the link or the transport. */
export interface LinkEvents {
  /** Only on the side that opened the connection. */
  onConnected(): void;
  /** The chunk is overwritten after this call. */
  onData(chunk: Buffer): void;
  /**
   * Called once, whichever side closed the connection. `refused`: the remote machine rejected it; a timeout is not a rejection.
   */
  onClosed(refused: boolean): void;
}

export interface PeerTransport {
  /** Null if the name has no address now. Names are resolved each time, because a new pod has a new address. */
  dial(name: string, events: LinkEvents): PeerLink | null;
  /** Calls `accept` for each incoming connection. @throws if it cannot listen */
  listen(accept: (link: PeerLink) => LinkEvents): Promise<void>;
  /** Stops listening. Open connections stay open; close them first. */
  close(): Promise<void>;
}
