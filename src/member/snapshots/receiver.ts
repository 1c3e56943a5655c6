/**
 * Receives pages or a snapshot from another member: an offer, then chunks in order. The whole is verified and made durable; only then
 * is it passed on. A newer offer replaces an older one. If it offers the same snapshot, the transfer
 * continues after the bytes already written. A chunk out of order is dropped, and the sender is told
 * where to continue.
 */
import type { LogBase } from '../../replication/consensus/core.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { Clock } from '../../base/clock.ts';
import type { SnapshotChunk, SnapshotOffer, SnapshotReceipt } from '../../replication/peers/frame.ts';
import type { PeerAddress } from '../ports.ts';
import { PARTIAL_AGE_MS_MAX, TRANSFER_STALL_MS } from './sender.ts';
import { freeMemory } from '../../base/free-memory.ts';
import type { DurableCopy, IncomingCopy } from './incoming.ts';
import { UnusablePagesError } from './incoming-pages.ts';
import type { MemberId } from '../../base/ids.ts';
import { TICK_MS } from '../settings/limits.ts';
import type { Log } from '../status/log.ts';

/** Number of frames that may wait to be processed; the sender keeps fewer in flight. */
export const CHUNKS_WAITING_MAX = 16;
/** A new member only connects to a follower with its first receipt, so that is repeated, once a tick. */
const REPLY_ATTEMPTS_MAX = 40;

export interface ReceivedSnapshot {
  readonly from: PeerAddress;
  readonly leaderTerm: number;
  readonly base: LogBase;
  readonly state: StateMachine;
}

export interface SnapshotReceiverParts {
  /** Rejects if the copy can't be taken. Null if it isn't needed. */
  readonly accept: (offer: SnapshotOffer) => Promise<IncomingCopy | null>;
  readonly clock: Clock;
  /** False if there is no connection. */
  readonly reply: (to: PeerAddress, receipt: SnapshotReceipt) => boolean;
  /** Resolves with whether the snapshot was installed. */
  readonly received: (copy: DurableCopy, from: PeerAddress, leaderTerm: number) => Promise<boolean>;
  readonly log: Log;
}

interface Incoming {
  readonly from: PeerAddress;
  readonly offer: SnapshotOffer;
  readonly sink: IncomingCopy;
  /** The sender was told which chunks are missing, but has not sent them yet. */
  requestedMissing: boolean;
}

export class SnapshotReceiver {
  readonly #parts: SnapshotReceiverParts;
  readonly #waiting: { readonly from: PeerAddress; readonly frame: SnapshotOffer | SnapshotChunk }[] = [];
  #incoming: Incoming | null = null;
  /** Its sender is unreachable, so another one may take over at once. */
  #isCut = false;
  #progressAtMs = 0;
  /** When the last offer or chunk arrived; null once its snapshot is restored. */
  #neededAtMs: number | null = null;
  #working: Promise<void> | null = null;
  #cancelReply: () => void = () => undefined;
  #stopped = false;

  constructor(parts: SnapshotReceiverParts) {
    this.#parts = parts;
  }

  get active(): boolean {
    return this.#incoming !== null;
  }

  get isWorking(): boolean {
    return this.#working !== null;
  }

  /** Whether another member is trying to send a snapshot, even if each attempt fails. This one can't answer reads until then. */
  get isNeeded(): boolean {
    return (
      this.#neededAtMs !== null && (this.isWorking || this.#parts.clock.monotonicMs() - this.#neededAtMs <= TRANSFER_STALL_MS)
    );
  }

  onFrame(from: PeerAddress, frame: SnapshotOffer | SnapshotChunk): void {
    if (this.#stopped) return;
    if (this.#waiting.length >= CHUNKS_WAITING_MAX) {
      this.#reply(from, frame.transfer, 0, 'refused');
      return;
    }
    // Copy the bytes: the receive buffer is overwritten after this call.
    const kept = frame.type === 'snapshot-chunk' ? { ...frame, bytes: Buffer.from(frame.bytes) } : frame;
    this.#waiting.push({ from, frame: kept });
    this.#working ??= this.#work();
  }

  onUnreachable(id: MemberId): void {
    this.#isCut ||= this.#incoming?.from.id === id;
  }

  /**
   * Called once a second. Deletes an abandoned partial snapshot, and tells a sender that its last chunk is still being processed.
   */
  expire(nowMs: number): void {
    if (this.#working && this.#incoming) this.#acknowledge(this.#incoming);
    if (!this.#working && this.#incoming && nowMs - this.#progressAtMs > PARTIAL_AGE_MS_MAX) void this.#abandon();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#waiting.length = 0;
    await this.#abandon();
    // The last receipt must leave before the network closes.
    await this.#working;
    await this.#abandon();
    this.#cancelReply();
  }

  async #work(): Promise<void> {
    try {
      for (let next = this.#waiting.shift(); next; next = this.#waiting.shift()) await this.#take(next.from, next.frame);
    } finally {
      this.#working = null;
    }
  }

  async #take(from: PeerAddress, frame: SnapshotOffer | SnapshotChunk): Promise<void> {
    if (frame.type === 'snapshot-offer' || this.#incoming) this.#neededAtMs = this.#parts.clock.monotonicMs();
    try {
      if (frame.type === 'snapshot-offer') await this.#begin(from, frame);
      else await this.#write(from, frame);
    } catch (error) {
      this.#reply(from, frame.transfer, 0, error instanceof UnusablePagesError ? 'unusable' : 'refused');
      await this.#abandon();
      this.#report(from, error);
    }
  }

  async #begin(from: PeerAddress, offer: SnapshotOffer): Promise<void> {
    const current = this.#incoming;
    const isStalled = this.#isCut || this.#parts.clock.monotonicMs() - this.#progressAtMs > TRANSFER_STALL_MS;
    // A member that missed a switch of protocols asks everybody, and their streams differ.
    const isRival = current?.offer.term === offer.term && current.from.id !== from.id;
    if (current && (offer.term < current.offer.term || isRival) && !isStalled) {
      this.#reply(from, offer.transfer, 0, 'refused');
      return;
    }
    const isResumed = current && isSameSnapshot(current.offer, offer);
    if (!isResumed) await this.#abandon();
    const sink = isResumed ? current.sink : await this.#parts.accept(offer);
    if (!sink) {
      this.#neededAtMs = null;
      this.#reply(from, offer.transfer, 0, 'installed');
      return;
    }
    [this.#incoming, this.#isCut] = [{ from, offer, sink, requestedMissing: false }, false];
    await this.#continueTransfer(this.#incoming);
  }

  async #write(from: PeerAddress, chunk: SnapshotChunk): Promise<void> {
    const incoming = this.#incoming;
    if (incoming?.from.id !== from.id || incoming.offer.transfer !== chunk.transfer) {
      this.#reply(from, chunk.transfer, 0, 'refused');
      return;
    }
    if (chunk.offset !== incoming.sink.receivedBytes) {
      if (!incoming.requestedMissing) this.#reply(from, chunk.transfer, incoming.sink.receivedBytes, 'missing');
      incoming.requestedMissing = true;
      return;
    }
    incoming.requestedMissing = false;
    await incoming.sink.write(chunk.bytes);
    freeMemory(chunk.bytes);
    await this.#continueTransfer(incoming);
  }

  async #continueTransfer(incoming: Incoming): Promise<void> {
    this.#progressAtMs = this.#parts.clock.monotonicMs();
    // After a stop, it has been abandoned.
    if (this.#incoming !== incoming) return;
    if (incoming.sink.isComplete) await this.#complete(incoming);
    else this.#acknowledge(incoming);
  }

  #acknowledge({ from, offer, sink }: Incoming): void {
    this.#reply(from, offer.transfer, sink.receivedBytes, 'receiving');
  }

  async #complete({ from, offer, sink }: Incoming): Promise<void> {
    const snapshot = await sink.complete();
    this.#incoming = null;
    const isInstalled = await this.#parts.received(snapshot, from, offer.term);
    this.#neededAtMs = null;
    this.#reply(from, offer.transfer, 0, isInstalled ? 'installed' : 'refused');
  }

  async #abandon(): Promise<void> {
    const incoming = this.#incoming;
    this.#incoming = null;
    // The next start deletes what is left.
    await incoming?.sink.abandon().catch((error: unknown) => this.#report(incoming.from, error));
  }

  #report({ name }: PeerAddress, error: unknown): void {
    const code = error instanceof UnusablePagesError ? error.code : undefined;
    this.#parts.log.warn(
      { event: 'snapshot-not-received', from: name, code, reason: errorMessage(error) },
      'failed to receive snapshot',
    );
  }

  #reply(to: PeerAddress, transfer: number, receivedBytes: number, state: SnapshotReceipt['state'], attempt = 1): void {
    const { reply, clock } = this.#parts;
    this.#cancelReply();
    if (reply(to, { type: 'snapshot-receipt', transfer, receivedBytes, state }) || attempt === REPLY_ATTEMPTS_MAX) return;
    this.#cancelReply = clock.schedule(TICK_MS, () => this.#reply(to, transfer, receivedBytes, state, attempt + 1));
  }
}

export function logReceived(
  log: Log,
  { index, term }: LogBase,
  from: PeerAddress,
  outcome: Record<'installed' | 'isPages', boolean>,
): void {
  log.info(
    { event: 'snapshot-received', index, term, ...outcome, from: from.name },
    outcome.isPages ? 'received pages' : 'received a snapshot',
  );
}

function isSameSnapshot(left: SnapshotOffer, right: SnapshotOffer): boolean {
  const samePosition = left.position.term === right.position.term && left.position.index === right.position.index;
  return samePosition && left.checksum === right.checksum;
}
