/**
 * Keeps the memory budget informed of the pages and the log, and tells the other members what this one can take (rule S17). A follower
 * can't refuse an entry, so the leader has to respect the limits of all.
 */
import type { WriteLimit } from '../../api/node-status.ts';
import type { Clock } from '../../base/clock.ts';
import type { MemberId } from '../../base/ids.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';
import type { CoreStatus } from '../../replication/consensus/core.ts';
import type { MemoryFrame } from '../../replication/peers/frame.ts';
import { REPORT_AGE_MS_MAX, REPORT_MS } from '../settings/limits.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { SnapshotTaker } from '../snapshots/taker.ts';

/** Members that support this feature level can read why another one needs slower writes. */
const CAUSES_LEVEL = 6;

/** The cache stays small for this long after a write has borrowed its memory. By then, the write has run again. */
const LOAN_MS = 2000;
/** From this feature level on, all members shrink their caches for a long entry. */
const LENDING_LEVEL = 6;

/** The share of the pool that may be written in a second while the log is too long, and when that has not helped. */
const SLOWED_SHARE = 1 / 16;
const STALLED_SHARE = 1 / 128;

/** @param unreplayableBytes how far the log since the last checkpoint or snapshot exceeds what a start could read */
export function writePaceOf({ poolBytes, grantedBytes, overrunBytes }: MemoryBudget, unreplayableBytes: number): number {
  if (unreplayableBytes > grantedBytes / 2) return poolBytes * STALLED_SHARE;
  return unreplayableBytes > 0 || overrunBytes > 0 ? poolBytes * SLOWED_SHARE : Infinity;
}

export interface MemoryKeeperParts {
  readonly replica: Replica;
  readonly budget: MemoryBudget;
  readonly clock: Clock;
  readonly taker: Pick<SnapshotTaker, 'unreplayableBytes' | 'isRunning'>;
  /** Whether the process has a memory limit. Without one, the others needn't care. */
  readonly isLimited: boolean;
  /** Gives the cache the size that the budget allows. */
  readonly resizeCache: () => void;
  readonly hasPausedWrite: () => boolean;
}

export class MemoryKeeper implements ReplicaComponent {
  /** See `WriteRate`. */
  writeLimit: WriteLimit | null = null;
  readonly #parts: MemoryKeeperParts;
  readonly #reports = new Map<MemberId, MemoryFrame & { readonly atMs: number }>();
  #told = { writeBytesPerSecondMax: Infinity, isCongested: false, atMs: -Infinity };
  #loanEndMs = 0;

  constructor(parts: MemoryKeeperParts) {
    this.#parts = parts;
    this.settle(parts.replica.status);
  }

  settle({ logMemoryBytes }: CoreStatus): void {
    const { budget, replica } = this.#parts;
    // The unused room in pages doesn't count, so that it never makes a long command fail.
    budget.cacheableBytes = Math.min(replica.state.pages.store.usedBytes, replica.state.dataBytes);
    // The first parts of a long entry stay until its last one is applied.
    budget.set('log', Math.max(logMemoryBytes, replica.state.partsBytes) + replica.state.drafts.undoMemoryBytes);
    // The last part needs a copy of them all.
    if (2 * replica.state.partsBytes > budget.capacityBytes) this.borrowCache();
  }

  /** Call this between operations. */
  borrowCache(): void {
    const { budget, clock, resizeCache } = this.#parts;
    budget.isCacheBorrowed = true;
    this.#loanEndMs = clock.monotonicMs() + LOAN_MS;
    resizeCache();
  }

  onReport(from: MemberId, report: MemoryFrame): void {
    this.#reports.set(from, { ...report, atMs: this.#parts.clock.monotonicMs() });
  }

  onTick(nowMs: number): void {
    const { budget, taker, replica } = this.#parts;
    budget.relieve();
    budget.isCacheBorrowed &&= nowMs < this.#loanEndMs || this.#parts.hasPausedWrite();
    budget.doOthersLend = replica.state.featureLevel >= LENDING_LEVEL;
    const bytesPerSecond = writePaceOf(budget, taker.isRunning ? taker.unreplayableBytes : 0);
    this.writeLimit = bytesPerSecond < Infinity ? { member: replica.status.id, bytesPerSecond, reason: 'memory' } : null;
    budget.othersSpareBytes = Infinity;
    budget.areOthersCongested = false;
    for (const [id, report] of this.#reports) {
      if (nowMs - report.atMs > REPORT_AGE_MS_MAX) this.#reports.delete(id);
      budget.othersSpareBytes = Math.min(budget.othersSpareBytes, report.spareBytes);
      budget.areOthersCongested ||= report.isCongested === true;
    }
  }

  /** Called on every tick. @param limit the lowest that this member needs, for any reason. It travels in the same frame */
  report(nowMs: number, limit: WriteLimit | null): void {
    const { budget, replica, isLimited } = this.#parts;
    const [told, writeBytesPerSecondMax] = [this.#told, limit?.bytesPerSecond ?? Infinity];
    const { isCongested } = budget.replies;
    const hasChanged = writeBytesPerSecondMax !== told.writeBytesPerSecondMax || isCongested !== told.isCongested;
    const slowsOthers = (limit !== null && limit.reason !== 'memory') || told.writeBytesPerSecondMax < Infinity;
    const matters = isLimited || slowsOthers || isCongested || told.isCongested;
    if (!matters || (!hasChanged && nowMs - told.atMs < REPORT_MS)) return;
    this.#told = { writeBytesPerSecondMax, isCongested, atMs: nowMs };
    const { network, status } = replica;
    const frame = { type: 'memory', spareBytes: budget.spareBytes, writeBytesPerSecondMax, isCongested } as const;
    const cause = limit?.reason && { member: limit.member, reason: limit.reason };
    for (const member of status.configuration.members) {
      const readsCause = (network.supportedLevels(member.id)?.max ?? 0) >= CAUSES_LEVEL;
      if (member.id !== status.id) network.send(member, 'control', readsCause ? { ...frame, cause } : frame);
    }
  }

  /** The member has closed its data. */
  stop(): void {
    const { budget } = this.#parts;
    budget.cacheableBytes = budget.cacheBytes = 0;
    budget.othersSpareBytes = Infinity;
    budget.areOthersCongested = budget.isCacheBorrowed = false;
    budget.set('log', 0);
  }
}
