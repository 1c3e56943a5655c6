/**
 * An outgoing connection to a peer: handshake as the dialer, then outgoing frames. Reconnects with a back-off until it is closed.
 */
import { equalsInConstantTime } from '../../system/constant-time.ts';
import { encodeFrame, encodeFrameStart, FRAME_BYTES_MAX } from './frame.ts';
import type { Lane } from './frame.ts';
import {
  decodeHelloAnswer,
  decodeRemembered,
  encodeHello,
  encodeProof,
  HANDSHAKE_BYTES_MAX,
  generateNonce,
  isGenerationMismatch,
  SECRET_UNREADABLE,
  proofOf,
  refusalOf,
} from './handshake.ts';
import type { PeerIdentity, AcknowledgedPosition } from './handshake.ts';
import { MalformedBytesError, partsLength } from '../../base/bytes.ts';
import { FrameSplitter, lengthPrefixed } from './length-prefix.ts';
import type { PeerLink } from './link.ts';
import type { MemberNetworkOptions } from './network.ts';
import type { OutgoingFrame, PeerAddress, PeerHandler } from './peer-network.ts';
import { signOfLifeFor } from './sign-of-life.ts';
import type { SignOfLife } from './sign-of-life.ts';

export const DIAL_TIMEOUT_MS = 2000;
export const REDIAL_DELAY_MS_MIN = 50;
export const REDIAL_DELAY_MS_MAX = 1000;
/**
 * A connection that was open for at least this long is redialled immediately, which shows whether the peer's process still
 * exists. A younger one backs off: otherwise two processes with the same id, which replace each other's connection, would redial
 * without a pause.
 */
export const STEADY_MS = 200;
/**
 * If a connection accepts no bytes for this long while frames are waiting, the peer is unreachable: close the connection and
 * reconnect. A busy leader is waited for, because the writes that were forwarded to it would get an unknown outcome.
 */
export const STALL_MS = 3000;

/**
 * When a peer reconnects to us, our own connection to it is considered dead if it is older than this: it ended when the peer's
 * previous process did. A younger one was opened in response to this very reconnection. Without this rule, a peer that returns
 * under another address after a power failure would receive nothing for minutes, until TCP gives up: heartbeats fit into the
 * kernel's buffer, so nothing seems to stall.
 */
export const STALE_CONNECTION_AGE_MS = 5000;

/** Bytes that may wait in this process for each lane; a frame that does not fit is dropped, as on a real network. */
export const QUEUE_BYTES_MAX: Record<Lane, number> = { control: 1024 * 1024, bulk: 96 * 1024 * 1024 };

/** Longer messages of the protocol, and forwarded requests and answers, are not copied into their frame. */
const COPIED_BYTES_MAX = 16 * 1024;

/** Events of an outgoing connection. */
interface DialEvents {
  opened(identity: PeerIdentity): void;
  /** The peer's address refused the connection. */
  refused(): void;
}

type State = 'dialling' | 'hello-sent' | 'proof-sent' | 'open' | 'waiting' | 'closed';

export class PeerConnection {
  readonly peer: PeerAddress;
  readonly #lane: Lane;
  readonly #options: MemberNetworkOptions;
  readonly #events: PeerHandler;
  readonly #dialling: DialEvents;
  #state: State = 'waiting';
  #link: PeerLink | null = null;
  #splitter = new FrameSplitter(HANDSHAKE_BYTES_MAX);
  #hello: Buffer = Buffer.alloc(0);
  #proof: Buffer = Buffer.alloc(0);
  #identity: PeerIdentity | null = null;
  #redialDelayMs = REDIAL_DELAY_MS_MIN;
  #openedAtMs = 0;
  #isRefused = false;
  /** Where a long message lies in the stream of the current link. It doesn't count towards QUEUE_BYTES_MAX. */
  #long = { start: 0, end: 0 };
  #cancelTimer: () => void = () => undefined;

  constructor(peer: PeerAddress, lane: Lane, options: MemberNetworkOptions, events: PeerHandler, dialling: DialEvents) {
    this.peer = peer;
    this.#lane = lane;
    this.#options = options;
    this.#events = events;
    this.#dialling = dialling;
    this.#dial();
  }

  get hasWaitingBytes(): boolean {
    return this.#state === 'open' && this.#link?.isWriting === true;
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  /** True if the peer's address refused the last connection. */
  get isRefused(): boolean {
    return this.#isRefused;
  }

  /** Null unless the connection is open. */
  get signOfLife(): SignOfLife | null {
    const endpoint = this.isOpen ? this.#link?.endpoint : null;
    return endpoint ? signOfLifeFor(endpoint, this.#proof) : null;
  }

  /** @param share the part of the lane's queue that may be in use */
  send(frame: OutgoingFrame, share: number): boolean {
    const link = this.#link;
    if (this.#state !== 'open' || !link || link.isDestroyed) return false;
    const restBytes = frame.rest ? partsLength(frame.rest) : 0;
    if (!this.#admit(link, frame, restBytes, share * QUEUE_BYTES_MAX[this.#lane])) return false;
    const { featureLevel } = this.#events.identity();
    const sentAtMs = this.#options.clock.wallMs();
    const mayBeLong = frame.type === 'protocol' || frame.type === 'forward-request' || frame.type === 'forward-answer';
    if (mayBeLong && (restBytes > 0 || frame.bytes.length > COPIED_BYTES_MAX)) {
      link.write(encodeFrameStart(frame, featureLevel, sentAtMs, restBytes));
      // The bytes of an answer may be a stored value.
      link.write(frame.bytes, frame.type === 'forward-answer');
      for (const { bytes, isShared } of frame.rest ?? []) link.write(bytes, isShared);
    } else link.write(encodeFrame(frame, featureLevel, sentAtMs));
    return true;
  }

  /** Whether the queue has room for the frame. */
  #admit(link: PeerLink, frame: OutgoingFrame, restBytes: number, bytesMax: number): boolean {
    // The first frame of an answer was admitted for all of them.
    if (frame.type === 'forward-answer' && frame.offset > 0) return true;
    const bytes = frame.type === 'forward-answer' ? frame.totalBytes : 'bytes' in frame ? frame.bytes.length + restBytes : 0;
    const isLong = bytes > FRAME_BYTES_MAX;
    const { waitingBytes } = link;
    if (!isLong && waitingBytes <= bytesMax) return true;
    const { sentBytes } = link;
    const longBytes = Math.max(0, this.#long.end - Math.max(this.#long.start, sentBytes));
    // A second long message of the protocol may well be a repetition, with a copy of the same entry.
    const countedBytes = isLong && frame.type === 'protocol' ? waitingBytes : waitingBytes - longBytes;
    if (countedBytes > bytesMax) return false;
    const start = sentBytes + waitingBytes;
    if (isLong && bytes > longBytes) this.#long = { start, end: start + bytes };
    return true;
  }

  flush(): void {
    this.#link?.flush?.();
  }

  /** The peer has reconnected to us, so it is reachable now. See also STALE_CONNECTION_AGE_MS. */
  reconnectIfStale(): void {
    if (this.#state === 'waiting') {
      this.#cancelTimer();
      this.#dial();
      return;
    }
    const ageMs = this.#options.clock.monotonicMs() - this.#openedAtMs;
    if (this.#state === 'open' && ageMs >= STALE_CONNECTION_AGE_MS) this.#link?.destroy();
  }

  close(): void {
    this.#state = 'closed';
    this.#cancelTimer();
    this.#link?.destroy();
    this.#link = null;
  }

  #dial(): void {
    const link = this.#options.transport.dial(this.peer.name, {
      onConnected: () => link && this.#sendHello(link),
      onData: (chunk) => link && this.#onData(link, chunk),
      onClosed: (refused) => link && this.#onClose(link, refused),
    });
    if (!link) {
      this.#retryLater();
      return;
    }
    this.#state = 'dialling';
    this.#splitter = new FrameSplitter(HANDSHAKE_BYTES_MAX);
    this.#link = link;
    this.#long = { start: 0, end: 0 };
    this.#cancelTimer = this.#options.clock.schedule(DIAL_TIMEOUT_MS, () => link.destroy());
  }

  #sendHello(link: PeerLink): void {
    this.#isRefused = false;
    this.#hello = encodeHello({
      identity: this.#events.identity(),
      lane: this.#lane,
      expected: this.peer.id,
      nonce: generateNonce(this.#options.random),
    });
    this.#state = 'hello-sent';
    link.write(lengthPrefixed(this.#hello));
  }

  #onData(link: PeerLink, chunk: Buffer): void {
    if (link !== this.#link) return;
    try {
      this.#splitter.push(chunk);
      for (let unit = this.#splitter.next(); unit; unit = this.#splitter.next()) this.#onHandshake(link, unit);
    } catch (error) {
      if (!(error instanceof MalformedBytesError)) throw error;
      this.#events.onRefused(this.peer, 'wrong-secret', `malformed handshake: ${error.message}`);
      link.destroy();
    }
  }

  #onHandshake(link: PeerLink, unit: Buffer): void {
    if (this.#state === 'hello-sent') this.#onAnswer(link, unit);
    else if (this.#state === 'proof-sent') this.#onWelcome(decodeRemembered(unit).remembered);
    else throw new MalformedBytesError('received unexpected data during the handshake');
  }

  #onAnswer(link: PeerLink, unit: Buffer): void {
    const answer = decodeHelloAnswer(unit);
    if (answer.type === 'refused') {
      // A peer that rejects us hasn't authenticated itself, so only report the rejection.
      this.#events.onRefused(this.peer, isGenerationMismatch(answer) ? 'not-serving' : answer.code, answer.message);
      link.destroy();
      return;
    }
    const secret = this.#options.secret();
    if (secret === null) {
      this.#events.onRefused(this.peer, SECRET_UNREADABLE.code, SECRET_UNREADABLE.message);
      link.destroy();
      return;
    }
    if (!equalsInConstantTime(answer.proof, proofOf(secret, 'acceptor', this.#hello, answer.identity, answer.nonce))) {
      this.#events.onRefused(this.peer, 'wrong-secret', 'the peer does not know the shared secret');
      link.destroy();
      return;
    }
    const proof = proofOf(secret, 'dialer', this.#hello, answer.identity, answer.nonce);
    const refusal = refusalOf(this.#events.identity(), answer.identity);
    if (refusal) {
      // Our proof tells the other side that we belong to another generation, as its proof told us.
      if (isGenerationMismatch(refusal)) link.end(lengthPrefixed(encodeProof(null, proof)));
      else link.destroy();
      this.#events.onRefused({ name: this.peer.name, id: answer.identity.id }, refusal.code, refusal.message);
      return;
    }
    this.#identity = answer.identity;
    this.#proof = proof;
    this.#state = 'proof-sent';
    link.write(lengthPrefixed(encodeProof(this.#events.remembered(answer.identity.id), proof)));
  }

  #onWelcome(remembered: AcknowledgedPosition | null): void {
    this.#cancelTimer();
    this.#state = 'open';
    this.#openedAtMs = this.#options.clock.monotonicMs();
    this.#redialDelayMs = REDIAL_DELAY_MS_MIN;
    if (this.#identity) this.#dialling.opened(this.#identity);
    this.#events.onAcknowledgedPosition(this.peer, remembered);
    this.#watchForStall();
  }

  #watchForStall(): void {
    let lastSentBytes = -1;
    const check = (): void => {
      const link = this.#link;
      if (this.#state !== 'open' || !link) return;
      if (link.waitingBytes > 0 && link.sentBytes === lastSentBytes && !this.#events.isBusyLeader?.(this.peer.id)) {
        link.destroy();
        return;
      }
      lastSentBytes = link.sentBytes;
      this.#cancelTimer = this.#options.clock.schedule(STALL_MS, check);
    };
    this.#cancelTimer = this.#options.clock.schedule(STALL_MS, check);
  }

  #onClose(link: PeerLink, refused: boolean): void {
    if (link !== this.#link) return;
    const wasOpen = this.#state === 'open';
    const wasSteady = wasOpen && this.#options.clock.monotonicMs() - this.#openedAtMs >= STEADY_MS;
    this.#link = null;
    if (this.#state === 'closed') return;
    this.#cancelTimer();
    if (wasOpen) this.#events.onUnreachable(this.peer.id);
    this.#isRefused = refused;
    if (refused) this.#dialling.refused();
    if (wasSteady) this.#redialAfter(0);
    else this.#retryLater();
  }

  #retryLater(): void {
    const delayMs = this.#redialDelayMs;
    this.#redialDelayMs = Math.min(REDIAL_DELAY_MS_MAX, delayMs * 2);
    this.#redialAfter(delayMs);
  }

  #redialAfter(delayMs: number): void {
    this.#state = 'waiting';
    this.#cancelTimer = this.#options.clock.schedule(delayMs, () => this.#dial());
  }
}
