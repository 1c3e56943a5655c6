/**
 * Receives a snapshot from another member: an offer, then chunks in order. The whole is verified and made durable; only then is it
 * passed on. A newer offer replaces an older one. If it offers the same snapshot, the transfer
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
import type { DurableSnapshot, IncomingSnapshot } from './incoming.ts';

/** Number of frames that may wait to be processed; the sender keeps fewer in flight. */
export const CHUNKS_WAITING_MAX = 16;

export interface ReceivedSnapshot {
  readonly from: PeerAddress;
  readonly leaderTerm: number;
  readonly base: LogBase;
  readonly state: StateMachine;
}

export interface SnapshotReceiverParts {
  /** Rejects if the snapshot can't be taken. */
  readonly accept: (offer: SnapshotOffer) => Promise<IncomingSnapshot>;
  readonly clock: Clock;
  readonly reply: (to: PeerAddress, receipt: SnapshotReceipt) => void;
  /** Resolves with whether the snapshot was installed. */
  readonly received: (snapshot: DurableSnapshot, from: PeerAddress, leaderTerm: number) => Promise<boolean>;
  readonly failed: (from: PeerAddress, reason: string) => void;
}

interface Incoming {
  readonly from: PeerAddress;
  readonly offer: SnapshotOffer;
  readonly sink: IncomingSnapshot;
  /** The sender was told which chunks are missing, but has not sent them yet. */
  requestedMissing: boolean;
}

export class SnapshotReceiver {
  readonly #parts: SnapshotReceiverParts;
  readonly #waiting: { readonly from: PeerAddress; readonly frame: SnapshotOffer | SnapshotChunk }[] = [];
  #incoming: Incoming | null = null;
  /** Completely received, and now being verified and restored. */
  #installing: Incoming | null = null;
  #progressAtMs = 0;
  /** When the last offer or chunk arrived; null once its snapshot is restored. */
  #neededAtMs: number | null = null;
  #working = false;
  #stopped = false;

  constructor(parts: SnapshotReceiverParts) {
    this.#parts = parts;
  }

  get active(): boolean {
    return this.#incoming !== null;
  }

  get isWorking(): boolean {
    return this.#working;
  }

  /** Whether another member is trying to send a snapshot, even if each attempt fails. This one can't answer reads until then. */
  get isNeeded(): boolean {
    return (
      this.#neededAtMs !== null && (this.#working || this.#parts.clock.monotonicMs() - this.#neededAtMs <= TRANSFER_STALL_MS)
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
    void this.#work();
  }

  /**
   * Called once a second. Deletes an abandoned partial snapshot, and tells a sender that its snapshot is still being installed.
   */
  expire(nowMs: number): void {
    if (this.#installing) this.#acknowledge(this.#installing);
    if (!this.#working && this.#incoming && nowMs - this.#progressAtMs > PARTIAL_AGE_MS_MAX) void this.#abandon();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#waiting.length = 0;
    await this.#abandon();
  }

  async #work(): Promise<void> {
    if (this.#working) return;
    this.#working = true;
    try {
      for (let next = this.#waiting.shift(); next; next = this.#waiting.shift()) await this.#take(next.from, next.frame);
    } finally {
      this.#working = false;
    }
  }

  async #take(from: PeerAddress, frame: SnapshotOffer | SnapshotChunk): Promise<void> {
    if (frame.type === 'snapshot-offer' || this.#incoming) this.#neededAtMs = this.#parts.clock.monotonicMs();
    try {
      if (frame.type === 'snapshot-offer') await this.#begin(from, frame);
      else await this.#write(from, frame);
    } catch (error) {
      this.#reply(from, frame.transfer, 0, 'refused');
      await this.#abandon();
      this.#parts.failed(from, errorMessage(error));
    }
  }

  async #begin(from: PeerAddress, offer: SnapshotOffer): Promise<void> {
    const current = this.#incoming;
    const isStalled = this.#parts.clock.monotonicMs() - this.#progressAtMs > TRANSFER_STALL_MS;
    // A member that missed a switch of protocols asks everybody, and their streams differ.
    const isRival = current?.offer.term === offer.term && current.from.id !== from.id;
    if (current && (offer.term < current.offer.term || isRival) && !isStalled) {
      this.#reply(from, offer.transfer, 0, 'refused');
      return;
    }
    if (current && isSameSnapshot(current.offer, offer)) {
      this.#incoming = { from, offer, sink: current.sink, requestedMissing: false };
    } else {
      await this.#abandon();
      this.#incoming = { from, offer, sink: await this.#parts.accept(offer), requestedMissing: false };
    }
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
    if (!incoming.sink.isComplete) {
      this.#acknowledge(incoming);
      return;
    }
    this.#installing = incoming;
    try {
      await this.#complete(incoming);
    } finally {
      this.#installing = null;
    }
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
    await incoming?.sink.abandon().catch((error: unknown) => this.#parts.failed(incoming.from, errorMessage(error)));
  }

  #reply(to: PeerAddress, transfer: number, receivedBytes: number, state: SnapshotReceipt['state']): void {
    this.#parts.reply(to, { type: 'snapshot-receipt', transfer, receivedBytes, state });
  }
}

function isSameSnapshot(left: SnapshotOffer, right: SnapshotOffer): boolean {
  const samePosition = left.position.term === right.position.term && left.position.index === right.position.index;
  return samePosition && left.checksum === right.checksum;
}
