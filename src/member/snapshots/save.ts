/**
 * A copy of the state for `quorate snapshot save`. It contains everything that was acknowledged before the call. The leader
 * confirms with a quorum that it leads, applies what was committed by then, and sends a snapshot. That uses no memory,
 * however slowly the client reads it.
 */
import { BUILD_VERSION } from '../../base/build.ts';
import type { Clock } from '../../base/clock.ts';
import { freeMemory } from '../../base/free-memory.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { DiskError } from '../../replication/log/disk.ts';
import { encodeOrigin } from '../../replication/log/saved-snapshot.ts';
import type { Membership } from '../../replication/log/types.ts';
import type { AdminHandler } from '../membership/admin-handler.ts';
import type { Replica } from '../replica/replica.ts';
import type { SnapshotTaker } from './taker.ts';
import type { OutgoingSnapshot } from './outgoing.ts';

export const CONCURRENT_SAVES_MAX = 4;

const READ_BYTES = 256 * 1024;
/** With a digest, a piece takes longer. */
const DIGESTED_READ_BYTES = 64 * 1024;
const APPLIED_CHECK_MS = 10;

export interface SnapshotCopy {
  /** The copy contains all entries up to this index. */
  readonly index: number;
  /** Of the state in memory from which the snapshot was taken. */
  readonly stateHash: string;
  /** The complete file. A piece is only valid until the next one is requested. */
  readonly bytes: AsyncIterable<Uint8Array>;
  /** That of the content, once all bytes are read; null if it wasn't asked for, or is unknown. */
  readonly digest: () => string | null;
  /** Must be called after the bytes have been read, or if they won't be read. */
  readonly end: () => void;
}

export interface SnapshotSaverParts {
  readonly replica: Replica;
  readonly admin: AdminHandler;
  readonly clock: Clock;
  readonly membership: Membership;
  readonly name: string;
  readonly taker: Pick<SnapshotTaker, 'open'>;
}

/** `snapshot-failed`: the member has stopped, or its entry was replaced, before the snapshot could begin. */
export type SaveRefusalReason = 'not-leader' | 'busy' | 'snapshot-failed' | 'standby-copying';

export class SnapshotSaver {
  readonly #parts: SnapshotSaverParts;
  /** Number of calls that have not ended. */
  #calls = 0;
  readonly #sources = new Set<OutgoingSnapshot>();

  constructor(parts: SnapshotSaverParts) {
    this.#parts = parts;
  }

  async save(wantsDigest = false): Promise<Result<SnapshotCopy, SaveRefusalReason>> {
    if (this.#calls >= CONCURRENT_SAVES_MAX) return refuse('busy');
    this.#calls += 1;
    const copy = await this.#begin(wantsDigest);
    if (!copy.ok) this.#calls -= 1;
    return copy;
  }

  async #begin(wantsDigest: boolean): Promise<Result<SnapshotCopy, SaveRefusalReason>> {
    const { replica, admin, clock, taker } = this.#parts;
    const confirmedIndex = await admin.confirmIndex();
    // While clients write, the leader always has committed entries that it hasn't applied yet.
    while (confirmedIndex !== null && replica.appliedIndex < confirmedIndex && !replica.isStopped)
      await new Promise<void>((resolve) => clock.schedule(APPLIED_CHECK_MS, resolve));
    if (confirmedIndex === null || replica.isStopped) return refuse(replica.status.role === 'leader' ? 'busy' : 'not-leader');
    const awaitsCopy = (): boolean => replica.state.awaitsCopy;
    if (awaitsCopy()) return refuse('standby-copying');
    const snapshot = await taker.open(confirmedIndex);
    if (!awaitsCopy()) return snapshot ? succeed(this.#copyOf(snapshot, wantsDigest)) : refuse('snapshot-failed');
    await snapshot?.close();
    return refuse('standby-copying');
  }

  #copyOf(source: OutgoingSnapshot, wantsDigest: boolean): SnapshotCopy {
    this.#sources.add(source);
    let ended = false;
    const end = (): void => {
      if (!ended) this.#calls -= 1;
      ended = true;
      void this.#close(source);
    };
    const digest = wantsDigest
      ? source.digest(() => new Promise((resolve) => this.#parts.clock.schedule(0, resolve)))
      : undefined;
    const bytes = this.#read(source, digest ? DIGESTED_READ_BYTES : READ_BYTES);
    return { index: source.base.index, stateHash: source.stateHash, bytes, digest: () => digest?.() ?? null, end };
  }

  async *#read(source: OutgoingSnapshot, pieceBytes: number): AsyncGenerator<Uint8Array, void, undefined> {
    const { clock, membership, name } = this.#parts;
    const { clusterId, generation } = membership;
    yield encodeOrigin({ clusterId, generation, takenFrom: name, version: BUILD_VERSION, takenAtMs: clock.wallMs() });
    for (;;) {
      if (!this.#sources.has(source)) throw new DiskError('ENOSPC', 'the backup was cancelled, because the disk is full');
      const piece = await source.read(pieceBytes);
      if (piece.length === 0) return;
      yield piece;
      freeMemory(piece);
    }
  }

  /** Replaced pages use disk space while they are being sent. Writes come first (rule S17), and the oldest backups hold the most. */
  async cancelOldest(): Promise<void> {
    const oldest = Math.min(...[...this.#sources].map(({ base }) => base.index));
    await Promise.all([...this.#sources].filter(({ base }) => base.index === oldest).map((source) => this.#close(source)));
  }

  async #close(source: OutgoingSnapshot): Promise<void> {
    if (this.#sources.delete(source)) await source.close();
  }
}
