/**
 * Streams pages or a snapshot to members that need them: an offer, then chunks on the bulk lane, with a limited number in flight
 * and a limited rate (rule S18), and at most one transfer per member. The receiver says where to start: after an interrupted
 * transfer of the same snapshot, where that one stopped. A transfer without progress is aborted; the core requests a new one.
 */
import type { Clock } from '../../base/clock.ts';
import { freeMemory } from '../../base/free-memory.ts';
import type { MemberId } from '../../base/ids.ts';
import type { SnapshotToSend } from '../../replication/consensus/core.ts';
import type { CopyReport, SnapshotReceipt } from '../../replication/peers/frame.ts';
import { ByteRate } from '../byte-rate.ts';
import type { PeerAddress, PeerNetwork } from '../ports.ts';
import { isUnreadable } from './outgoing.ts';
import type { OutgoingCopy } from './outgoing.ts';

export const CHUNK_BYTES = 256 * 1024;
export const CHUNKS_IN_FLIGHT_MAX = 4;
export const TRANSFER_STALL_MS = 10_000;
/** An interrupted transfer can continue for this long. */
export const PARTIAL_AGE_MS_MAX = 60_000;

export type CopyProgress = Omit<CopyReport, 'type'>;

/** A snapshot on its way to one member. It outlasts an interrupted transfer. */
interface Copy {
  readonly to: PeerAddress;
  readonly snapshot: OutgoingCopy;
  /** The chunks from `receivedBytes` on that were read. A stream can't read them again. */
  readonly chunks: Buffer[];
  receivedBytes: number;
  isReading: boolean;
  isRead: boolean;
  progressAtMs: number;
  /** That of the last transfer. */
  number: number;
  /** Null while it is interrupted. `sentChunks` counts those of `chunks`, and is null until the receiver has said where to start. */
  transfer: { sentChunks: number | null } | null;
}

export interface SnapshotSenderParts {
  /** Null if there is no snapshot with at least this index. */
  readonly open: (indexMin: number, isPages: boolean) => Promise<OutgoingCopy | null>;
  readonly network: () => PeerNetwork;
  readonly clock: Clock;
  /** For all transfers together. */
  readonly bytesPerSecond: number;
  /** Called at the end of each transfer. An interrupted one may still turn out to be delivered. */
  readonly finished: (progress: CopyProgress, isPages: boolean) => void;
}

export class SnapshotSender {
  readonly #parts: SnapshotSenderParts;
  readonly #copies = new Map<MemberId, Copy>();
  readonly #opening = new Set<MemberId>();
  readonly #rate: ByteRate;
  #transfers = 0;
  #isStopped = false;

  constructor(parts: SnapshotSenderParts) {
    this.#parts = parts;
    this.#rate = new ByteRate(parts.clock, parts.bytesPerSecond);
  }

  get copies(): CopyProgress[] {
    return [...this.#copies.values()].map((copy) => progressOf(copy, copy.transfer ? 'sending' : 'paused'));
  }

  isSendingTo(id: MemberId): boolean {
    return this.#opening.has(id) || Boolean(this.#copies.get(id)?.transfer);
  }

  /** If the data cannot be read, the transfer fails and the core requests a new one. @param isPages unless an interrupted one continues */
  async send({ to, term, indexMin }: SnapshotToSend, isPages: boolean): Promise<void> {
    if (this.isSendingTo(to.id)) return;
    const interrupted = this.#copies.get(to.id);
    if (interrupted && interrupted.snapshot.base.index < indexMin) this.#end(interrupted, 'failed');
    const copy = this.#copies.get(to.id) ?? (await this.#open(to, indexMin, isPages));
    if (!copy) {
      this.#parts.finished({ to: to.id, state: 'failed', index: 0, doneBytes: 0, totalBytes: 0 }, isPages);
      return;
    }
    this.#copies.set(to.id, copy);
    [copy.number, copy.transfer] = [(this.#transfers += 1), { sentChunks: null }];
    copy.progressAtMs = this.#parts.clock.monotonicMs();
    const { base, offer } = copy.snapshot;
    const position = { term: base.term, index: base.index };
    const frame = { type: 'snapshot-offer', transfer: copy.number, term, position, ...offer } as const;
    if (this.#isStopped) this.#end(copy, 'failed');
    else if (!this.#parts.network().send(to, 'bulk', frame)) this.#interrupt(copy);
  }

  async #open(to: PeerAddress, indexMin: number, isPages: boolean): Promise<Copy | null> {
    this.#opening.add(to.id);
    try {
      const snapshot = await this.#parts.open(indexMin, isPages);
      return (
        snapshot && {
          to,
          snapshot,
          chunks: [],
          receivedBytes: 0,
          isReading: false,
          isRead: false,
          progressAtMs: 0,
          number: 0,
          transfer: null,
        }
      );
    } catch (error) {
      if (!isUnreadable(error)) throw error;
      return null;
    } finally {
      this.#opening.delete(to.id);
    }
  }

  onReceipt(from: MemberId, { transfer: number, state, receivedBytes }: SnapshotReceipt): void {
    const copy = this.#copies.get(from);
    // A receiver of pages closes its connections, which can show before its last receipt.
    if (copy?.number !== number || !(copy.transfer || state === 'installed')) return;
    const { transfer, chunks } = copy;
    copy.progressAtMs = this.#parts.clock.monotonicMs();
    if (!transfer || (state !== 'receiving' && state !== 'missing')) {
      this.#end(copy, state === 'refused' || state === 'unusable' ? state : 'delivered');
      return;
    }
    const isFirst = transfer.sentChunks === null;
    let sentChunks = state === 'missing' ? 0 : (transfer.sentChunks ?? 0);
    for (; chunks[0] && copy.receivedBytes + chunks[0].length <= receivedBytes; sentChunks -= 1) {
      copy.receivedBytes += chunks[0].length;
      // Leaving these buffers to the garbage collector would cause a full collection every second.
      freeMemory(chunks[0]);
      chunks.shift();
    }
    transfer.sentChunks = Math.max(0, sentChunks);
    // The receiver has lost what it had of the stream.
    if (isFirst && copy.receivedBytes !== receivedBytes) this.#end(copy, 'refused');
    else void this.#fill(copy);
  }

  /** Chunks in flight are lost. The core requests a new transfer once the member responds. */
  onUnreachable(id: MemberId): void {
    const copy = this.#copies.get(id);
    if (copy) this.#interrupt(copy);
  }

  /** Aborts transfers without progress. Called periodically. */
  expire(nowMs: number): void {
    for (const copy of this.#copies.values()) {
      if (nowMs - copy.progressAtMs > PARTIAL_AGE_MS_MAX) this.#end(copy, 'failed');
      else if (nowMs - copy.progressAtMs > TRANSFER_STALL_MS) this.#interrupt(copy);
    }
  }

  /** Frees the pages that only the streams keep. */
  endStreams(): void {
    for (const copy of this.#copies.values()) if (!copy.isRead) this.#end(copy, 'failed');
  }

  endPageCopies(): void {
    for (const copy of this.#copies.values()) if (copy.snapshot.offer.pages) this.#end(copy, 'failed');
  }

  stop(): void {
    this.#isStopped = true;
    for (const copy of this.#copies.values()) this.#end(copy, 'failed');
  }

  /** Keeps up to CHUNKS_IN_FLIGHT_MAX chunks in flight. Only one call reads at a time, so that chunks are sent in order. */
  async #fill(copy: Copy): Promise<void> {
    this.#sendChunks(copy);
    if (copy.isReading) return;
    copy.isReading = true;
    try {
      while (copy.transfer && !copy.isRead && copy.chunks.length < CHUNKS_IN_FLIGHT_MAX) {
        const chunk = await copy.snapshot.read(this.#chunkBytes);
        copy.isRead = chunk.length < this.#chunkBytes;
        await this.#rate.take(chunk.length);
        if (chunk.length > 0) copy.chunks.push(chunk);
        this.#sendChunks(copy);
      }
    } catch (error) {
      if (!isUnreadable(error)) throw error;
      this.#end(copy, 'unusable');
    } finally {
      copy.isReading = false;
    }
  }

  /** At a low rate, a long chunk would look like a stalled transfer. */
  get #chunkBytes(): number {
    return Math.min(CHUNK_BYTES, Math.ceil(this.#parts.bytesPerSecond / CHUNKS_IN_FLIGHT_MAX));
  }

  #sendChunks(copy: Copy): void {
    let offset = copy.receivedBytes;
    for (const [at, bytes] of copy.chunks.entries()) {
      const { transfer } = copy;
      if (transfer?.sentChunks === at) {
        transfer.sentChunks += 1;
        const chunk = { type: 'snapshot-chunk', transfer: copy.number, offset, bytes } as const;
        if (!this.#parts.network().send(copy.to, 'bulk', chunk)) this.#interrupt(copy);
      }
      offset += bytes.length;
    }
  }

  #interrupt(copy: Copy): void {
    if (copy.receivedBytes === 0 && !copy.isRead) this.#end(copy, 'failed');
    else this.#endTransfer(copy, 'paused');
  }

  #end(copy: Copy, state: CopyProgress['state']): void {
    if (this.#copies.get(copy.to.id) !== copy) return;
    this.#copies.delete(copy.to.id);
    void copy.snapshot.close();
    this.#endTransfer(copy, state);
  }

  #endTransfer(copy: Copy, state: CopyProgress['state']): void {
    if (!copy.transfer && state !== 'delivered') return;
    copy.transfer = null;
    this.#parts.finished(progressOf(copy, state), copy.snapshot.offer.pages !== undefined);
  }
}

function progressOf({ to, snapshot, receivedBytes }: Copy, state: CopyProgress['state']): CopyProgress {
  const totalBytes = Math.max(snapshot.estimatedBytes, receivedBytes);
  return { to: to.id, state, index: snapshot.base.index, doneBytes: receivedBytes, totalBytes };
}
